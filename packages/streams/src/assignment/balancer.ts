import { cheapestPlacement } from './cheapest-placement.ts'

/** Spreads groups of tasks over owners in proportion to their capacity. Each group is balanced, and so is the total. */
export class Balancer<Owner> {
  readonly #shares: { readonly owner: Owner; readonly capacity: number; total: number }[]

  constructor(owners: readonly Owner[], capacityOf: (owner: Owner) => number) {
    this.#shares = owners.map((owner) => ({ owner, capacity: capacityOf(owner), total: 0 }))
  }

  /** Assigns each task to an owner. Balance determines how many tasks each owner gets, and cost determines which. */
  spread<Task>(tasks: readonly Task[], costOf: (task: Task, owner: Owner) => number): Map<Task, Owner> {
    const costs = tasks.map((task) => this.#shares.map(({ owner }) => costOf(task, owner)))
    const placed = cheapestPlacement(costs, this.#takeQuotas(costs))
    return new Map(tasks.map((task, index) => [task, this.#shares[placed[index]!]!.owner]))
  }

  #takeQuotas(costs: readonly (readonly number[])[]): number[] {
    const candidates = this.#shares.map((share, index) => {
      const ownCosts = costs.map((row) => row[index]!).sort((left, right) => left - right)
      return { share, ownCosts, quota: 0 }
    })
    for (let left = costs.length; left > 0; left--) {
      // Among equally loaded owners, prefer the one that can take another task at the lowest cost. If the tasks do not
      // divide evenly, an extra task then stays with its current owner.
      const next = leastBy(candidates, ({ share, ownCosts, quota }) => [
        Math.floor(share.total / share.capacity),
        (share.total + 1) / share.capacity,
        Math.floor(quota / share.capacity),
        ownCosts[quota]!,
      ])!
      next.quota++
      next.share.total++
    }
    return candidates.map(({ quota }) => quota)
  }
}

/** Returns the first item with the lowest rank. Ranks are compared lexicographically. */
export function leastBy<T>(items: Iterable<T>, rankOf: (item: T) => readonly number[]): T | undefined {
  let least: { readonly item: T; readonly rank: readonly number[] } | undefined
  for (const item of items) {
    const rank = rankOf(item)
    if (least === undefined || isLower(rank, least.rank)) least = { item, rank }
  }
  return least?.item
}

function isLower(left: readonly number[], right: readonly number[]): boolean {
  const index = left.findIndex((number, at) => number !== right[at])
  return index >= 0 && left[index]! < right[index]!
}
