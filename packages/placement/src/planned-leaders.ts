import type { Place } from './assignment.ts'
import type { Shares } from './equalize.ts'
import type { Planned } from './planned-cluster.ts'

/** The partitions of which each broker is the preferred leader. A transfer only reorders a replica list. */
export class PlannedLeaders<One extends Planned = Planned> implements Shares<One> {
  readonly counts = new Map<number, number>()
  /** The partitions that were reordered, in the order of their first transfer. */
  readonly changed = new Set<One>()
  readonly #led = new Map<number, Set<One>>()

  constructor(places: readonly Place[]) {
    for (const { id } of places) {
      this.counts.set(id, 0)
      this.#led.set(id, new Set())
    }
  }

  add(one: One): void {
    const id = one.replicas[0]!
    const count = this.counts.get(id)
    if (count === undefined) return
    this.counts.set(id, count + 1)
    if (!one.isPinned) this.#led.get(id)!.add(one)
  }

  /** Finds a partition that `from` leads and the destination also has a replica of. */
  findTransfer(from: number): (to: number) => One | undefined {
    const byFollower = new Map<number, One>()
    for (const one of this.#led.get(from)!) {
      for (const id of one.replicas) if (id !== from && !byFollower.has(id)) byFollower.set(id, one)
    }
    return (to) => byFollower.get(to)
  }

  transfer(one: One, from: number, to: number): void {
    const { replicas } = one
    replicas[replicas.indexOf(to)] = from
    replicas[0] = to
    this.#led.get(from)!.delete(one)
    this.counts.set(from, this.counts.get(from)! - 1)
    this.add(one)
    this.changed.add(one)
  }
}
