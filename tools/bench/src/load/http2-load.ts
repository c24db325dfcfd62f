import { connect, type Socket } from 'node:net'

export interface Http2Load {
  readonly port: number
  readonly path: string
  readonly connections: number
  /** The number of requests in flight on each connection. */
  readonly streams: number
  readonly seconds: number
  /** Returns the JSON body of the POST request with this sequence number. It must be short, and in ASCII. */
  readonly body: (count: number) => string
  /** Checks the body of a response. The generator does not decode headers, so this also replaces a check of the status. */
  readonly isExpected: (response: string, count: number) => boolean
}

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const FRAME_HEADER_BYTES = 9
const [DATA, HEADERS, RST_STREAM, SETTINGS, PING, GOAWAY, WINDOW_UPDATE] = [0, 1, 3, 4, 6, 7, 8]
const [END_STREAM, ACK, END_HEADERS] = [1, 1, 4]
const WINDOW_BYTES = 2 ** 30

/**
 * Generates HTTP/2 load without TLS. It writes the frames itself, because Node's client needs about as much CPU time
 * for a request as a server does. The requests in flight must fit into the server's initial window of 64 KiB.
 */
export async function runHttp2Load(load: Http2Load): Promise<{ count: number; seconds: number }> {
  let count = 0
  const startMs = performance.now()
  const next = () => (performance.now() - startMs < load.seconds * 1000 ? count++ : undefined)
  const work = async () => {
    const socket = connect({ port: load.port, host: '127.0.0.1', noDelay: true })
    try {
      await run(socket, load, next)
    } finally {
      socket.destroy()
    }
  }
  await Promise.all(Array.from({ length: load.connections }, work))
  return { count, seconds: (performance.now() - startMs) / 1000 }
}

/** Runs one connection. Bytes are kept in Latin-1 strings, which are cheap to join and to slice. */
function run(socket: Socket, load: Http2Load, next: () => number | undefined): Promise<void> {
  const headers = encodeHeaders(load)
  const inFlight = new Map<number, { readonly count: number; response: string }>()
  let [received, pending, nextStream, consumedBytes] = ['', '', 1, 0]

  const request = () => {
    const count = next()
    if (count === undefined) return
    inFlight.set(nextStream, { count, response: '' })
    pending += encodeFrame(HEADERS, END_HEADERS, nextStream, headers)
    pending += encodeFrame(DATA, END_STREAM, nextStream, load.body(count))
    nextStream += 2
  }
  const onFrame = (type: number, flags: number, stream: number, payload: string) => {
    if (type === RST_STREAM || type === GOAWAY) {
      const code = readInteger(payload, type === GOAWAY ? 4 : 0, 4)
      if (type === GOAWAY || inFlight.has(stream)) throw new Error(`the server sent the HTTP/2 error ${code}`)
    }
    if ((type === SETTINGS || type === PING) && (flags & ACK) === 0)
      pending += encodeFrame(type, ACK, 0, type === PING ? payload : '')
    if (type !== DATA && type !== HEADERS) return
    const exchange = inFlight.get(stream)!
    if (type === DATA) {
      exchange.response += payload
      consumedBytes += payload.length
    }
    if ((flags & END_STREAM) === 0) return
    if (!load.isExpected(exchange.response, exchange.count))
      throw new Error(`the server responded with ${exchange.response}`)
    inFlight.delete(stream)
    request()
  }
  const onData = (chunk: string) => {
    received += chunk
    let at = 0
    while (received.length - at >= FRAME_HEADER_BYTES) {
      const end = at + FRAME_HEADER_BYTES + readInteger(received, at, 3)
      if (end > received.length) break
      const payload = received.slice(at + FRAME_HEADER_BYTES, end)
      onFrame(received.charCodeAt(at + 3), received.charCodeAt(at + 4), readInteger(received, at + 5, 4), payload)
      at = end
    }
    received = received.slice(at)
    if (consumedBytes < WINDOW_BYTES / 2) return
    pending += encodeFrame(WINDOW_UPDATE, 0, 0, encodeInteger(consumedBytes))
    consumedBytes = 0
  }

  return new Promise((resolve, reject) => {
    const flush = () => {
      if (inFlight.size === 0) resolve()
      else if (pending !== '') socket.write(pending, 'latin1')
      pending = ''
    }
    socket.setEncoding('latin1')
    socket.on('error', reject)
    socket.on('close', () => reject(new Error('the server closed a connection')))
    socket.on('data', (chunk: string) => {
      try {
        onData(chunk)
        flush()
      } catch (error) {
        reject(error)
      }
    })
    pending = PREFACE + encodeFrame(SETTINGS, 0, 0, '') + encodeFrame(WINDOW_UPDATE, 0, 0, encodeInteger(WINDOW_BYTES))
    for (let index = 0; index < load.streams; index++) request()
    flush()
  })
}

/** Encodes the headers with the static table of HPACK (RFC 7541, appendix A), and values of up to 126 bytes. */
function encodeHeaders({ port, path }: Http2Load): string {
  const [methodPost, schemeHttp, authority, pathName, contentType] = ['\x83', '\x86', '\x01', '\x04', '\x0f\x10']
  const literal = (name: string, value: string) => name + String.fromCharCode(value.length) + value
  return [
    methodPost,
    schemeHttp,
    literal(authority, `127.0.0.1:${port}`),
    literal(pathName, path),
    literal(contentType, 'application/json'),
  ].join('')
}

function encodeFrame(type: number, flags: number, stream: number, payload: string): string {
  return encodeInteger(payload.length * 256 + type) + String.fromCharCode(flags) + encodeInteger(stream) + payload
}

function encodeInteger(value: number): string {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255)
}

function readInteger(bytes: string, at: number, sizeBytes: number): number {
  let value = 0
  for (let index = at; index < at + sizeBytes; index++) value = value * 256 + bytes.charCodeAt(index)
  return value
}
