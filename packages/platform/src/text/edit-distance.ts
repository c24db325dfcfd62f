/** Computes the Levenshtein distance of two strings. Stops early and returns `limit` once the distance reaches it. */
export function measureEditDistance(from: string, to: string, limit: number): number {
  if (Math.abs(from.length - to.length) >= limit) return limit
  let above = Array.from({ length: to.length + 1 }, (_, column) => column)
  for (let row = 1; row <= from.length; row++) {
    const current = [row]
    let lowest = row
    for (let column = 1; column <= to.length; column++) {
      const replaced = above[column - 1]! + (from[row - 1] === to[column - 1] ? 0 : 1)
      const cost = Math.min(replaced, above[column]! + 1, current[column - 1]! + 1)
      current.push(cost)
      if (cost < lowest) lowest = cost
    }
    if (lowest >= limit) return limit
    above = current
  }
  return Math.min(above[to.length]!, limit)
}
