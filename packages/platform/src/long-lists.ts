/** Replacements for spreading a list into a call, which overflows the stack at about 120,000 arguments. */

/** Like `list.push(...items)`. */
export function pushAll<T>(list: T[], items: Iterable<NoInfer<T>>): void {
  for (const item of items) list.push(item)
}

/** Like `list.splice(start, deleteCount, ...items)`, for a `start` of at least 0. */
export function spliceAll<T>(list: T[], start: number, deleteCount: number, items: Iterable<NoInfer<T>>): void {
  const tail = [...items, ...list.splice(start).slice(deleteCount)]
  pushAll(list, tail)
}

/** Like `Math.max(...values)`. */
export function maxOf(values: Iterable<number>): number {
  let max = Number.NEGATIVE_INFINITY
  for (const value of values) max = Math.max(max, value)
  return max
}

/** Like `Math.min(...values)`. */
export function minOf(values: Iterable<number>): number {
  let min = Number.POSITIVE_INFINITY
  for (const value of values) min = Math.min(min, value)
  return min
}
