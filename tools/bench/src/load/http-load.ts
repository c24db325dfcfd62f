import { connect, type Socket } from 'node:net'
import { Latencies } from '../statistics.ts'

export interface HttpLoad {
  readonly port: number
  readonly connections: number
  readonly seconds: number
  /** Returns the complete HTTP request with this sequence number. */
  readonly request: (count: number) => string | Buffer
  /** Checks the response to the request with this sequence number, in addition to its status. */
  readonly isExpected?: (response: string, count: number) => boolean
}

export interface HttpLoadResult {
  readonly count: number
  readonly seconds: number
  readonly latencies: Latencies
}

const CHECKED_STATUS = 'HTTP/1.1 200'
/** The end of a response that has no `content-length`. */
const LAST_CHUNK = '\r\n0\r\n\r\n'

/** Generates HTTP load with one request in flight per connection and minimal client overhead. */
export async function runHttpLoad(load: HttpLoad): Promise<HttpLoadResult> {
  const { port, connections, seconds, request, isExpected } = load
  const latencies = new Latencies()
  let count = 0
  let sent = 0
  const startedMs = performance.now()
  const endMs = startedMs + seconds * 1000
  const work = async () => {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true })
    let current = 0
    try {
      await run(socket, {
        next: () => {
          if (performance.now() >= endMs) return undefined
          current = sent++
          return request(current)
        },
        isExpected: (response) => isExpected?.(response, current) ?? true,
        onAnswer: (ms) => {
          latencies.add(ms)
          count += 1
        },
      })
    } finally {
      socket.destroy()
    }
  }
  await Promise.all(Array.from({ length: connections }, work))
  return { count, seconds: (performance.now() - startedMs) / 1000, latencies }
}

interface Exchange {
  readonly next: () => string | Buffer | undefined
  readonly isExpected: (response: string) => boolean
  readonly onAnswer: (ms: number) => void
}

function run(socket: Socket, { next, isExpected, onAnswer }: Exchange): Promise<void> {
  return new Promise((resolve, reject) => {
    let text = ''
    let sentMs = 0
    const send = () => {
      const request = next()
      if (request === undefined) return resolve()
      sentMs = performance.now()
      socket.write(request)
    }
    socket.setEncoding('latin1')
    socket.on('error', reject)
    socket.on('close', () => reject(new Error('the server closed a connection')))
    socket.on('connect', send)
    socket.on('data', (chunk: string) => {
      text += chunk
      const end = text.indexOf('\r\n\r\n')
      if (end < 0) return
      const length = Number(/\r\ncontent-length: (\d+)/i.exec(text)?.[1])
      if (Number.isNaN(length) ? !text.endsWith(LAST_CHUNK) : text.length < end + 4 + length) return
      if (!text.startsWith(CHECKED_STATUS) || !isExpected(text)) return reject(new Error(`the server answered ${text}`))
      text = ''
      onAnswer(performance.now() - sentMs)
      send()
    })
  })
}
