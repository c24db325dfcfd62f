import { bytesText, countText, secondsText } from './amounts.ts'

const BAR_WIDTH = 20
const RATE_WINDOW_MS = 3_000

interface Sample {
  readonly atMs: number
  readonly records: number
  readonly bytes: number
  readonly fraction: number
}

/** Counts records and bytes, and formats their recent rates for the status line. */
export class Progress {
  records = 0
  bytes = 0
  readonly #samples: Sample[]

  constructor(nowMs = performance.now()) {
    this.#samples = [{ atMs: nowMs, records: 0, bytes: 0, fraction: 0 }]
  }

  /** Returns the status text. If `fraction` is given, it includes a progress bar and the remaining time. */
  text(fraction?: number, nowMs = performance.now()): string {
    const now = { atMs: nowMs, records: this.records, bytes: this.bytes, fraction: Math.min(fraction ?? 0, 1) }
    while (this.#samples.length > 1 && nowMs - this.#samples[0]!.atMs > RATE_WINDOW_MS) this.#samples.shift()
    const before = this.#samples[0]!
    this.#samples.push(now)
    const perSecond = (name: keyof Sample) => ((now[name] - before[name]) * 1_000) / Math.max(nowMs - before.atMs, 1)
    const rates = `${countText(now.records)} records  ${countText(perSecond('records'))}/s  ${bytesText(perSecond('bytes'))}/s`
    if (fraction === undefined) return rates
    const bar = '#'.repeat(Math.floor(now.fraction * BAR_WIDTH)).padEnd(BAR_WIDTH, '-')
    const speed = perSecond('fraction')
    const left = speed > 0 ? `  ${secondsText((1 - now.fraction) / speed)} left` : ''
    return `[${bar}] ${Math.floor(now.fraction * 100)}%  ${rates}${left}`
  }
}
