import type { PartitionSample, ProgressSample } from './progress-sample.ts'

/** After a longer gap between two samples, the brokers or this process were away, and producers may be about to resend. */
const GAP_MS_MAX = 3000

/** Implements `closeWindowsWhenQuietFor`: finds out whether all sources have been fully read, without a break. */
export class QuietInput {
  readonly #quietMs: number
  /** The end offsets of all sources in the previous sample, or undefined if one of them had lag. */
  #ends: string | undefined
  #sampledMs = 0
  #sinceMs = 0

  constructor(quietMs: number) {
    this.#quietMs = quietMs
  }

  /** Returns the event time that the sources have reached if they are quiet. It stays `quietMs` behind the wall clock. */
  update(sources: readonly PartitionSample[], { atMs, wallMs }: ProgressSample): number | undefined {
    const isRead = sources.every(({ committedOffset, endOffset }) => committedOffset >= endOffset)
    const ends = isRead ? sources.map(({ endOffset }) => endOffset).join() : undefined
    if (ends === undefined || ends !== this.#ends || atMs - this.#sampledMs > GAP_MS_MAX) this.#sinceMs = atMs
    this.#ends = ends
    this.#sampledMs = atMs
    return atMs - this.#sinceMs >= this.#quietMs ? Math.floor(wallMs - this.#quietMs) : undefined
  }
}
