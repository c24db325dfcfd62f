import type { PlaceOffset, SourceContext, SourcePosition } from '@ottla/connect'
import type { CopySource } from './copy-source.ts'

const PROBE_EVERY_MS = 2000

/** Measures the server's time up to which the task has read all changes, and keeps it as an offset of its own. */
export class LogTime {
  completeMs: number | undefined
  readonly #context: SourceContext
  readonly #partition: SourcePosition
  #probe: { readonly timeMs: number; readonly isPassed: (offset: SourcePosition) => boolean } | undefined
  #probeAtMs = 0
  #takenMs: number | undefined

  constructor(context: SourceContext, partition: SourcePosition) {
    this.#context = context
    this.#partition = { ...partition, progress: 'log' }
  }

  async load(): Promise<void> {
    this.completeMs = this.#takenMs = (await this.#context.offsetOf(this.#partition))?.complete_ms as number | undefined
  }

  async measure(source: Pick<CopySource<never, never>, 'readTime' | 'findEnd'>, offset: () => SourcePosition) {
    const nowMs = this.#context.platform.clock.monotonicMs()
    if (this.#probe === undefined && nowMs >= this.#probeAtMs) {
      this.#probeAtMs = nowMs + PROBE_EVERY_MS
      this.#probe = { timeMs: await source.readTime(), isPassed: await source.findEnd() }
    }
    if (!this.#probe?.isPassed(offset())) return
    this.completeMs = this.#probe.timeMs
    this.#probe = undefined
  }

  /** The next connection may reach another server. */
  abandon(): void {
    this.#probe = undefined
  }

  takeOffsets(): PlaceOffset[] {
    if (this.completeMs === this.#takenMs) return []
    this.#takenMs = this.completeMs
    return [{ partition: this.#partition, offset: { complete_ms: this.completeMs! } }]
  }
}
