import type { Clock } from '@ottla/platform'
import type { RemoteRead } from './remote-reads.ts'

const BYTES_MAX = 32 * 1024 * 1024
const AGE_MS_MAX = 60_000

/**
 * Keeps the remote reads that finished after their fetch had timed out, for the consumer's next fetch. Otherwise that
 * fetch would queue the same read again, and a consumer of a slow store would never get records.
 */
export class LateReads {
  readonly #clock: Clock
  /** Oldest first. `heldBytes` counts the whole buffers of which a read has parts. */
  readonly #reads = new Map<string, { readonly read: RemoteRead; readonly heldBytes: number; readonly atMs: number }>()
  #heldBytes = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  keep(key: string, read: RemoteRead): void {
    this.take(key)
    // A fetch that has joined the read may be sending the same bytes, so their buffer is not reused.
    read.buffer = undefined
    const heldBytes = read.chunks.reduce((sum, chunk) => sum + chunk.buffer.byteLength, 0)
    this.#reads.set(key, { read, heldBytes, atMs: this.#clock.monotonicMs() })
    this.#heldBytes += heldBytes
    for (const oldest of this.#reads.keys()) {
      if (this.#heldBytes <= BYTES_MAX || oldest === key) break
      this.take(oldest)
    }
  }

  take(key: string): RemoteRead | undefined {
    const kept = this.#reads.get(key)
    if (kept === undefined) return undefined
    this.#reads.delete(key)
    this.#heldBytes -= kept.heldBytes
    return this.#clock.monotonicMs() - kept.atMs <= AGE_MS_MAX ? kept.read : undefined
  }
}
