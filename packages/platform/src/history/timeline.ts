/**
 * A time series as a flat array in time order. Each point is three numbers: seconds since the epoch, and two values.
 */
export type Timeline = number[]

export const POINT = 3

/** Marks an unknown value. Real values are never negative. */
export const NO_VALUE = -1

/**
 * Appends a point, which has a time and two values, to a time series. Of consecutive points with equal values, only the
 * first and last are kept, so an idle topic or group costs two points. Points are merged in the same way if the second
 * value grows by one per second, as the time lag of a stopped consumer group does.
 */
export function append(line: Timeline, at: number, first: number, second: number): void {
  const last = line.length - POINT
  if (last >= 0 && at < line[last]!) return
  // The history file stores single-precision floats, and a restored value must still compare as equal.
  const isSame = (index: number, value: number) => Math.fround(line[index]!) === Math.fround(value)
  const isFlat = (index: number) => isSame(index + 1, first) && isSame(index + 2, second)
  const isAging = (index: number) =>
    isSame(index + 1, first) && line[index + 2]! > 0 && Math.abs(second - line[index + 2]! - (at - line[index]!)) <= 2
  if (last >= POINT && ((isFlat(last) && isFlat(last - POINT)) || (isAging(last) && isAging(last - POINT)))) {
    line[last] = at
    line[last + 2] = second
  } else line.push(at, first, second)
}

/**
 * Downsamples a time series by merging points that are closer together than their age divided by `density`. A merged
 * point keeps the larger values, so that a spike stays visible. Of the points before `oldest`, only the last is kept.
 */
export function thinned(line: Timeline, now: number, density: number, oldest: number): Timeline {
  const kept: Timeline = []
  for (let index = 0; index < line.length; index += POINT) {
    if (line[index + POINT]! < oldest) continue
    const [at, first, second] = [line[index]!, line[index + 1]!, line[index + 2]!]
    const last = kept.length - POINT
    // Keep two points per interval, so that a step does not turn into a slope.
    if (last >= POINT && at - kept[last - POINT]! < (2 * (now - at)) / density && isInside(line, index, now, density)) {
      kept[last + 1] = Math.max(kept[last + 1]!, first)
      kept[last + 2] = Math.max(kept[last + 2]!, second)
    } else kept.push(at, first, second)
  }
  return kept
}

function isInside(line: Timeline, index: number, now: number, density: number): boolean {
  return line[index + POINT]! - line[index]! < (2 * (now - line[index]!)) / density
}

/**
 * Resamples one column at evenly spaced times. Each result is the maximum since the previous time, or an interpolated
 * value if that interval has no point.
 */
export function resampled(line: Timeline, column: 1 | 2, times: readonly number[]): (number | null)[] {
  const step = times.length > 1 ? times[1]! - times[0]! : 1
  let next = 0
  return times.map((at) => {
    let largest: number | undefined
    for (; next < line.length && line[next]! <= at; next += POINT) {
      if (line[next]! > at - step) largest = Math.max(largest ?? NO_VALUE, line[next + column]!)
    }
    if (largest !== undefined) return largest === NO_VALUE ? null : largest
    if (next === 0 || next === line.length) return null
    const before = next - POINT
    if (line[before + column] === NO_VALUE || line[next + column] === NO_VALUE) return null
    const share = (at - line[before]!) / (line[next]! - line[before]!)
    return line[before + column]! + share * (line[next + column]! - line[before + column]!)
  })
}
