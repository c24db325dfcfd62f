import type { Place, PlacedPartition } from './assignment.ts'
import type { Shares } from './equalize.ts'

/** A partition whose replica list the planner changes in place. */
export interface Planned extends PlacedPartition {
  readonly replicas: number[]
  /** A pinned partition counts towards the load of its brokers, but is never chosen to even out that load. */
  readonly isPinned?: boolean
  readonly sizeBytes?: number
}

/** A broker that may receive replicas. */
export interface Target extends Place {
  /** The bytes that the broker may still receive, which is negative if it is too full. By default there is no limit. */
  readonly roomBytes?: number | undefined
}

/** The move of one replica. `crowding` is negative if the partition is then spread over more racks or machines. */
export interface ReplicaChange {
  readonly from: number
  readonly to: number
  readonly crowding: number
}

/** The crowding of two replicas in one rack. It outweighs any number of shared machines, which count 1 each. */
const SAME_RACK = 1_000_000

/** Whether a change in crowding means that more replicas share a rack. */
export function reducesRackSpread(crowding: number): boolean {
  return crowding > SAME_RACK / 2
}

/** The replicas on each broker, as they will be after the moves that are planned so far. */
export class PlannedCluster<One extends Planned = Planned> implements Shares<One> {
  readonly counts = new Map<number, number>()
  /** The partitions that were transferred, in the order of their first transfer. */
  readonly changed = new Set<One>()
  readonly #places: ReadonlyMap<number, Place>
  readonly #roomBytes = new Map<number, number>()
  readonly #rackCount: number
  readonly #hostCount: number
  /** The unpinned partitions on each broker, grouped by topic. */
  readonly #held = new Map<number, Map<string, Set<One>>>()

  /** The `others` receive no replicas. They are listed so that the racks and machines of their replicas are known. */
  constructor(targets: readonly Target[], others: readonly Place[] = []) {
    const all = [...targets, ...others]
    this.#places = new Map(all.map((place) => [place.id, place]))
    this.#rackCount = new Set(all.map(({ rack }) => rack)).size
    this.#hostCount = new Set(all.map(({ host }) => host)).size
    for (const { id, roomBytes = Number.POSITIVE_INFINITY } of targets) {
      this.counts.set(id, 0)
      this.#held.set(id, new Map())
      this.#roomBytes.set(id, roomBytes)
    }
  }

  add(one: One): void {
    for (const id of one.replicas) this.#hold(one, id)
  }

  knows(id: number): boolean {
    return this.#places.has(id)
  }

  roomBytesOf(id: number): number {
    return this.#roomBytes.get(id)!
  }

  /** The source broker gains no room, because it keeps its replica until the copy is complete. */
  transfer(one: One, from: number, to: number): void {
    one.replicas[one.replicas.indexOf(from)] = to
    this.#held.get(from)?.get(one.topic)?.delete(one)
    if (this.counts.has(from)) this.counts.set(from, this.counts.get(from)! - 1)
    this.#hold(one, to)
    this.#roomBytes.set(to, this.roomBytesOf(to) - (one.sizeBytes ?? 0))
    this.changed.add(one)
  }

  /** Separates the replicas of a partition that share a rack or a machine, if possible. */
  spread(one: One): void {
    while (this.#isUneven(one, 'rack', this.#rackCount) || this.#isUneven(one, 'host', this.#hostCount)) {
      const change = this.findBestChange(one, one.replicas)
      if (change === undefined || change.crowding >= 0) return
      this.transfer(one, change.from, change.to)
    }
  }

  /**
   * Finds a replica that can move to another broker without reducing its partition's spread across racks and machines.
   * Prefers the topic of which the destination broker has the fewest replicas compared with the source broker.
   */
  findTransfer(from: number): (to: number) => One | undefined {
    const isOpen = this.#findOpenRacks(from)
    return (to) => {
      const roomBytes = this.roomBytesOf(to)
      if (to === from || roomBytes < 0 || !isOpen(to)) return undefined
      const others = this.#held.get(to)!
      let found: One | undefined
      let most = Number.NEGATIVE_INFINITY
      for (const [topic, ones] of this.#held.get(from)!) {
        const more = ones.size - (others.get(topic)?.size ?? 0)
        if (more <= most) continue
        for (const one of ones) {
          if ((one.sizeBytes ?? 0) > roomBytes || !this.#keepsSpread(one, from, to)) continue
          found = one
          most = more
          break
        }
      }
      return found
    }
  }

  /** Returns a function that lists all replicas that can move from `from` to a broker without reducing their spread. */
  listTransfers(from: number): (to: number) => One[] {
    const isOpen = this.#findOpenRacks(from)
    return (to) => {
      const found: One[] = []
      if (!isOpen(to)) return found
      for (const ones of this.#held.get(from)!.values()) {
        for (const one of ones) if (this.#keepsSpread(one, from, to)) found.push(one)
      }
      return found
    }
  }

  /**
   * Picks the move of one of the replicas in `from` that is best for the partition's spread across racks and machines.
   * Among equal moves, picks the one to the least loaded broker.
   */
  findBestChange(one: One, from: readonly number[]): ReplicaChange | undefined {
    let best: (ReplicaChange & { readonly difference: number }) | undefined
    for (const id of from) {
      for (const [to, count] of this.counts) {
        if (one.replicas.includes(to) || (one.sizeBytes ?? 0) > this.roomBytesOf(to)) continue
        const crowding = this.#crowdingAdded(one, id, to)
        const difference = count - (this.counts.get(id) ?? 0)
        if (best !== undefined && (crowding - best.crowding || difference - best.difference) >= 0) continue
        best = { from: id, to, crowding, difference }
      }
    }
    return best
  }

  #hold(one: One, id: number): void {
    const topics = this.#held.get(id)
    if (topics === undefined) return
    this.counts.set(id, this.counts.get(id)! + 1)
    if (one.isPinned) return
    const ones = topics.get(one.topic)
    if (ones === undefined) topics.set(one.topic, new Set([one]))
    else ones.add(one)
  }

  /**
   * Returns a function that says whether any replica on `from` can move into a broker's rack without reducing its rack
   * spread. With one replica in each rack none can, and one scan then rules out all brokers of that rack.
   */
  #findOpenRacks(from: number): (to: number) => boolean {
    const known = new Map<string | null, boolean>()
    const scan = (to: number) => {
      for (const ones of this.#held.get(from)!.values()) {
        for (const one of ones) if (!reducesRackSpread(this.#crowdingAdded(one, from, to))) return true
      }
      return false
    }
    return (to) => {
      const { rack } = this.#places.get(to)!
      const isOpen = known.get(rack) ?? scan(to)
      known.set(rack, isOpen)
      return isOpen
    }
  }

  /**
   * Whether one rack or machine has at least two more of a partition's replicas than another. Otherwise no move can
   * improve the spread, and the search over all brokers is skipped.
   */
  #isUneven({ replicas }: One, level: 'rack' | 'host', total: number): boolean {
    const names = replicas.map((id) => this.#places.get(id)?.[level])
    const isFirst = (name: string | null | undefined, index: number) => names.indexOf(name) === index
    if (names.every(isFirst)) return false
    const distinct = names.filter(isFirst)
    const counts = distinct.map((name) => names.filter((other) => other === name).length)
    return (
      counts.reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY) -
        (distinct.length < total ? 0 : counts.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY)) >=
      2
    )
  }

  #keepsSpread(one: One, from: number, to: number): boolean {
    return !one.replicas.includes(to) && this.#crowdingAdded(one, from, to) <= 0
  }

  /**
   * Returns the change in how much a partition's replicas share racks and machines if one replica moves from broker
   * `from` to broker `to`. A negative result means a better spread.
   */
  #crowdingAdded({ replicas }: One, from: number, to: number): number {
    const before = this.#places.get(from)
    const after = this.#places.get(to)
    let added = 0
    for (const id of replicas) {
      if (id === from) continue
      const other = this.#places.get(id)
      added += closeness(after, other) - closeness(before, other)
    }
    return added
  }
}

function closeness(one: Place | undefined, other: Place | undefined): number {
  if (one === undefined || other === undefined) return 0
  return (one.rack === other.rack ? SAME_RACK : 0) + (one.host === other.host ? 1 : 0)
}
