import { connect, type Socket } from 'node:net'
import { Latencies } from './statistics.ts'

export interface HttpLoad {
  readonly port: number
  readonly connections: number
  readonly seconds: number
  /** Returns the complete HTTP request with this sequence number. */
  readonly request: (count: number) => string | Buffer
}

export interface HttpLoadResult {
  readonly count: number
  readonly seconds: number
  readonly latencies: Latencies
}

const CHECKED_STATUS = 'HTTP/1.1 200'

/** Generates HTTP load with one request in flight per connection and minimal client overhead. */
export async function runHttpLoad({ port, connections, seconds, request }: HttpLoad): Promise<HttpLoadResult> {
  const latencies = new Latencies()
  let count = 0
  let sent = 0
  const startedMs = performance.now()
  const endMs = startedMs + seconds * 1000
  const work = async () => {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true })
    try {
      await run(socket, {
        next: () => (performance.now() < endMs ? request(sent++) : undefined),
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
  readonly onAnswer: (ms: number) => void
}

function run(socket: Socket, { next, onAnswer }: Exchange): Promise<void> {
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
      if (text.length < end + 4 + length) return
      if (!text.startsWith(CHECKED_STATUS)) return reject(new Error(`the server answered ${text}`))
      text = ''
      onAnswer(performance.now() - sentMs)
      send()
    })
  })
}
