import { NO_VALUE, POINT, resampled, type Timeline } from './timeline.ts'

/**
 * Two series over the same evenly spaced times, in seconds since the epoch. A value is `null` if nothing was measured.
 */
export interface Chart {
  readonly times: readonly number[]
  readonly first: readonly (number | null)[]
  readonly second: readonly (number | null)[]
}

export interface ChartSpan {
  /** How far the chart reaches back from the newest point. */
  readonly seconds: number
  /** The maximum number of points in the chart; at least 2. */
  readonly points: number
}

/**
 * How to combine several time series into one. Each data point has two values: this option applies to the first, and
 * the second is always combined by taking the maximum.
 */
export type Merging = 'sum' | 'largest'

/** Merges any number of timelines, added one at a time, into one chart. */
export class ChartBuilder {
  readonly #times: readonly number[]
  readonly #first: (number | null)[]
  readonly #second: (number | null)[]

  constructor(lines: readonly Timeline[], span: ChartSpan) {
    this.#times = timesOver(lines, span)
    this.#first = this.#times.map(() => null)
    this.#second = this.#times.map(() => null)
  }

  add(line: Timeline, merging: Merging): void {
    mergeInto(this.#first, resampled(line, 1, this.#times), merging)
    mergeInto(this.#second, resampled(line, 2, this.#times), 'largest')
  }

  /**
   * Builds the chart. `isMeasured` returns whether any measurement was taken between two times; if none was, the chart
   * has a gap there.
   */
  build(isMeasured: (after: number, until: number) => boolean = () => true): Chart {
    const times = this.#times
    const step = times.length > 1 ? times[1]! - times[0]! : 1
    const isShown = times.map((at) => isMeasured(at - step, at))
    const shown = (value: number | null, index: number) =>
      value !== null && isShown[index] ? Math.round(value * 10) / 10 : null
    return { times, first: this.#first.map(shown), second: this.#second.map(shown) }
  }
}

export function mergedChart(lines: readonly Timeline[], span: ChartSpan, merging: Merging): Chart {
  const builder = new ChartBuilder(lines, span)
  for (const line of lines) builder.add(line, merging)
  return builder.build()
}

export function timelineOf({ times, first, second }: Chart): Timeline {
  return times.flatMap((at, index) => [at, first[index] ?? NO_VALUE, second[index] ?? NO_VALUE])
}

/** Returns the chart's time axis, which ends at the newest point and starts no earlier than the oldest. */
function timesOver(lines: readonly Timeline[], { seconds, points }: ChartSpan): number[] {
  let [oldest, to] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]
  for (const line of lines) {
    if (line.length === 0) continue
    oldest = Math.min(oldest, line[0]!)
    to = Math.max(to, line.at(-POINT)!)
  }
  if (to < oldest) return []
  const from = Math.max(to - seconds, oldest)
  const step = Math.max(1, Math.ceil((to - from) / (points - 1)))
  const length = Math.floor((to - from) / step) + 1
  return Array.from({ length }, (_, index) => to - (length - 1 - index) * step)
}

function mergeInto(merged: (number | null)[], values: readonly (number | null)[], merging: Merging): void {
  values.forEach((value, index) => {
    if (value === null) return
    const before = merged[index] ?? 0
    merged[index] = merging === 'sum' ? before + value : Math.max(before, value)
  })
}
