import type { Steps } from './assignment.ts'

/** The number of replicas or leaderships on each broker, and the ways to move one of them to another broker. */
export interface Shares<Item> {
  readonly counts: ReadonlyMap<number, number>
  /** Returns a function that finds a partition that `from` can transfer to a given broker, if there is any. */
  findTransfer(from: number): (to: number) => Item | undefined
  transfer(one: Item, from: number, to: number): void
}

/**
 * Moves replicas or leaderships from brokers with more to brokers with fewer, until the counts differ by at most
 * `tolerated` or no move is possible. If no direct move exists between two brokers, a chain of moves through other
 * brokers may be used, each with a different partition. Returns whether anything moved.
 */
export function* equalize<Item>(shares: Shares<Item>, tolerated = 1): Steps<boolean> {
  const stuck = new Set<number>()
  for (let hasMoved = false; ;) {
    const ranked = [...shares.counts].sort(([, a], [, b]) => b - a)
    const richest = ranked.find(([id]) => !stuck.has(id))
    if (richest === undefined) return hasMoved
    const [from, count] = richest
    const poor = new Set(ranked.filter(([, other]) => count - other > tolerated).map(([id]) => id))
    // The brokers still to be tried have no higher counts than this one, so balancing is finished.
    if (poor.size === 0) return hasMoved
    const { path, reached } = yield* searchPath(shares, from, ranked.map(([id]) => id).reverse(), poor)
    // If a broker that this one can reach had a path to a broker with a low count, this one would have a path too.
    if (path === undefined) for (const id of reached) stuck.add(id)
    else if (transferAlong(shares, path)) hasMoved = true
    else stuck.add(from)
  }
}

/**
 * Uses breadth-first search to find the shortest chain of moves from one broker to any of the `targets`. Brokers are
 * tried in the order of `ids`.
 */
function* searchPath<Item>(
  shares: Shares<Item>,
  from: number,
  ids: readonly number[],
  targets: ReadonlySet<number>,
): Steps<{ readonly path?: readonly number[]; readonly reached: readonly number[] }> {
  const cameFrom = new Map<number, number>([[from, from]])
  const reached = [from]
  for (const here of reached) {
    const findTo = shares.findTransfer(here)
    for (const next of ids) {
      if (cameFrom.has(next)) continue
      yield
      if (findTo(next) === undefined) continue
      cameFrom.set(next, here)
      reached.push(next)
      if (!targets.has(next)) continue
      const path = [next]
      while (path[0] !== from) path.unshift(cameFrom.get(path[0]!)!)
      return { path, reached }
    }
  }
  return { reached }
}

/** Performs a chain of moves. If one move makes a later one impossible, undoes all of them and returns false. */
function transferAlong<Item>(shares: Shares<Item>, path: readonly number[]): boolean {
  const given: [Item, number, number][] = []
  for (let index = 1; index < path.length; index++) {
    const [from, to] = [path[index - 1]!, path[index]!]
    const one = shares.findTransfer(from)(to)
    if (one === undefined) {
      for (const [back, was, is] of given.reverse()) shares.transfer(back, is, was)
      return false
    }
    shares.transfer(one, from, to)
    given.push([one, from, to])
  }
  return true
}
