import type { IncomingMessage } from 'node:http'
import { HttpError, hasBody } from '@ottla/http-server'
import type { Services } from '../services.ts'

const BYTE_ORDER_MARK = Buffer.from([0xef, 0xbb, 0xbf])
const NOTHING = Buffer.alloc(0)

/**
 * Reads a request body, even for a GET request, and enforces the proxy's limits on it. The body's bytes count against
 * the shared memory quota until `release` is called.
 */
export class RequestBody {
  readonly #request: IncomingMessage
  readonly #services: Services
  #heldBytes = 0

  constructor(request: IncomingMessage, services: Services) {
    this.#request = request
    this.#services = services
  }

  async read(): Promise<Buffer> {
    const { headers } = this.#request
    // Checks the shared limit on buffered bytes even if the request has no body, because the response may be large.
    this.#services.quotas.bodyBytes.take(0)
    if (!hasBody(this.#request)) return NOTHING
    requireUnencoded(this.#request)
    this.#requireWithinLimit(Number(headers['content-length'] ?? 0))
    return withoutByteOrderMark(await this.#collect())
  }

  release(): void {
    this.#services.quotas.bodyBytes.release(this.#heldBytes)
    this.#heldBytes = 0
  }

  #collect(): Promise<Buffer> {
    const request = this.#request
    const { clock, limits, quotas } = this.#services
    const chunks: Buffer[] = []
    return new Promise((resolve, reject) => {
      const fail = (error: unknown) => {
        timer.cancel()
        request.off('data', onData)
        chunks.length = 0
        reject(error)
      }
      const onData = (chunk: Buffer) => {
        try {
          this.#requireWithinLimit(this.#heldBytes + chunk.length)
          quotas.bodyBytes.take(chunk.length)
          this.#heldBytes += chunk.length
          chunks.push(chunk)
        } catch (error) {
          fail(error)
        }
      }
      const onBroken = () => fail(new HttpError(400, 'the connection ended before the body did'))
      const timer = clock.setTimer(limits.bodyWithinMs, () =>
        fail(new HttpError(408, `the body did not arrive within ${limits.bodyWithinMs} ms`)),
      )
      if (request.destroyed) return onBroken()
      request.on('data', onData).on('error', onBroken)
      request.on('end', () => {
        timer.cancel()
        resolve(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks.splice(0)))
      })
    })
  }

  #requireWithinLimit(bytes: number): void {
    const { bodyBytes } = this.#services.limits
    if (bytes > bodyBytes) throw new HttpError(413, `the body is larger than ${bodyBytes} bytes`)
  }
}

export function requireUnencoded({ headers }: IncomingMessage): void {
  const encoding = headers['content-encoding'] ?? 'identity'
  if (encoding !== 'identity') throw new HttpError(415, `Content-Encoding ${encoding} is not supported`)
}

export function withoutByteOrderMark(bytes: Buffer): Buffer {
  return bytes[0] === 0xef && BYTE_ORDER_MARK.equals(bytes.subarray(0, 3)) ? bytes.subarray(3) : bytes
}
