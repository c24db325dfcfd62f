import type { IncomingMessage } from 'node:http'
import type { ReadyAnswer } from '@ottla/http-server'

/**
 * The paths that producers and consumers request repeatedly. Their responses depend only on the registry's state, so
 * they can be cached.
 */
const cached = /^\/(contexts\/[^/]+\/)?(schemas\/(ids|guids)\/|subjects([/?]|$))/
const CHARACTERS_MAX = 32 * 1024 * 1024
const KEY_LENGTH_MAX = 1024

/** Caches responses to read requests until the state changes. */
export class ResponseCache {
  readonly #answers = new Map<string, ReadyAnswer>()
  #revision = -1
  #size = 0

  /** Returns the cached response, if it was computed at this revision of the state. */
  find(request: IncomingMessage, revision: number): ReadyAnswer | undefined {
    if (revision !== this.#revision || !isPlain(request)) return undefined
    return this.#answers.get(keyOf(request))
  }

  keep(request: IncomingMessage, { body, type, revision }: { body: string; type: string; revision: number }): void {
    const { url = '' } = request
    const key = keyOf(request)
    if (!isPlain(request) || !cached.test(url) || key.length > KEY_LENGTH_MAX) return
    if (revision !== this.#revision || this.#size + body.length > CHARACTERS_MAX) {
      this.#answers.clear()
      this.#size = 0
      this.#revision = revision
    }
    const headers = { 'content-type': type, 'content-length': Buffer.byteLength(body) }
    this.#answers.set(key, { body, headers })
    this.#size += body.length + key.length
  }
}

/** Whether the response depends only on the URL and the Accept header. */
function isPlain({ method, headers }: IncomingMessage): boolean {
  return method === 'GET' && headers['x-request-id'] === undefined && headers.origin === undefined
}

function keyOf({ url = '', headers }: IncomingMessage): string {
  return headers.accept === undefined ? url : `${url} ${headers.accept}`
}
