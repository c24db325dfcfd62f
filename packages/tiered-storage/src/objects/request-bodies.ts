import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import { type Clock, nextTurn } from '@ottla/platform'
import { Slots } from '@ottla/storage'

/** The bytes that a transfer handles in one turn of the event loop, so that producers do not wait for a whole part. */
export const TURN_BYTES = 256 * 1024

/** Hashes and sends the bodies of requests in small slices, with a turn of the event loop between them. */
export class RequestBodies {
  readonly #clock: Clock
  readonly #hashing = new Slots(1)

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Returns a body's digest. Web Crypto would first copy the whole body on the main thread, and would then
   * occupy the threads on which logs are appended.
   */
  hash(body: Uint8Array, algorithm = 'sha256', encoding: 'hex' | 'base64' = 'hex'): Promise<string> {
    return this.#hashing.run(async () => {
      const hash = createHash(algorithm)
      for await (const slice of this.#slices(body)) hash.update(slice)
      return hash.digest(encoding)
    })
  }

  stream(body: Uint8Array): Readable {
    return Readable.from(this.#slices(body), { highWaterMark: 1 })
  }

  async *#slices(body: Uint8Array): AsyncGenerator<Uint8Array> {
    for (let position = 0; position < body.length; position += TURN_BYTES) {
      if (position > 0) await nextTurn(this.#clock)
      // The owner may have freed the buffer meanwhile, if the request has ended.
      if (position < body.length) yield body.subarray(position, position + TURN_BYTES)
    }
  }
}
