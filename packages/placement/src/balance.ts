/** A broker that can hold replicas. Brokers with the same `host` are on one machine. */
export interface Place {
  readonly id: number
  readonly rack: string | null
  readonly host: string
}

export interface PlacedPartition {
  readonly topic: string
  readonly partition: number
  /** The replicas, with the preferred leader first. */
  readonly replicas: readonly number[]
}

/** A partition has more replicas than there are brokers. */
export class TooFewBrokersError extends Error {}

/**
 * Computes a balanced assignment. Each partition is spread across racks first and machines second, and replica and
 * leader counts are evened out across brokers, with as few moves as that takes. Returns all partitions in their
 * original order.
 */
export function balance(partitions: readonly PlacedPartition[], places: readonly Place[]): PlacedPartition[] {
  const cluster = new PlannedCluster(places)
  const planned = partitions.map((one) => ({ ...one, replicas: [...one.replicas] }))
  for (const one of planned) cluster.add(one)
  for (const one of planned) cluster.spread(one)
  equalize(cluster, (from) => cluster.canMove(from))
  for (const one of planned) cluster.lead(one, one.replicas[0]!)
  equalize(cluster.leaders, (from) => cluster.canLead(from))
  return planned
}

interface Planned extends PlacedPartition {
  readonly replicas: number[]
}

/**
 * The number of replicas or leaderships on each broker, together with the operation that moves one of them to another
 * broker. Balancing evens out these counts.
 */
interface Shares {
  readonly counts: ReadonlyMap<number, number>
  transfer(one: Planned, from: number, to: number): void
}

/** Finds a partition that can be transferred from one broker to another, if there is any. */
type FindTransfer = (from: number) => (to: number) => Planned | undefined

/**
 * Moves replicas or leaderships from brokers with more to brokers with fewer, until the counts differ by at most one or
 * no move is possible. If no direct move exists between two brokers, a chain of moves through other brokers may be
 * used, each with a different partition.
 */
function equalize(shares: Shares, findTransfer: FindTransfer): void {
  const stuck = new Set<number>()
  for (;;) {
    const ranked = [...shares.counts].sort(([, a], [, b]) => b - a)
    const richest = ranked.find(([id]) => !stuck.has(id))
    if (richest === undefined) return
    const [from, count] = richest
    const poor = ranked.filter(([, other]) => other <= count - 2).map(([id]) => id)
    // No broker has a count at least two below this broker's. The brokers still to be tried have no higher counts than
    // this one, so balancing is finished.
    if (poor.length === 0) return
    if (
      !transferAlong(
        shares,
        findTransfer,
        pathToAny(from, ranked.map(([id]) => id).reverse(), new Set(poor), findTransfer),
      )
    ) {
      stuck.add(from)
    }
  }
}

/**
 * Uses breadth-first search to find the shortest chain of replica or leadership moves that ends at one of the `targets`
 * brokers. Brokers with the lowest counts are tried first.
 */
function pathToAny(
  from: number,
  ids: readonly number[],
  targets: ReadonlySet<number>,
  findTransfer: FindTransfer,
): number[] {
  const cameFrom = new Map<number, number>([[from, from]])
  const open = [from]
  for (const here of open) {
    const wayTo = findTransfer(here)
    for (const next of ids) {
      if (cameFrom.has(next) || wayTo(next) === undefined) continue
      cameFrom.set(next, here)
      open.push(next)
      if (!targets.has(next)) continue
      const path = [next]
      while (path[0] !== from) path.unshift(cameFrom.get(path[0]!)!)
      return path
    }
  }
  return []
}

/**
 * Performs a chain of replica or leadership moves between brokers. If one move makes a later one impossible, undoes all
 * of them and returns false.
 */
function transferAlong(shares: Shares, findTransfer: FindTransfer, path: readonly number[]): boolean {
  const given: [Planned, number, number][] = []
  for (let index = 1; index < path.length; index++) {
    const [from, to] = [path[index - 1]!, path[index]!]
    const one = findTransfer(from)(to)
    if (one === undefined) {
      for (const [back, was, is] of given.reverse()) shares.transfer(back, is, was)
      return false
    }
    shares.transfer(one, from, to)
    given.push([one, from, to])
  }
  return path.length > 1
}

class PlannedCluster implements Shares {
  readonly counts = new Map<number, number>()
  readonly leaders: Shares & { readonly counts: Map<number, number> }
  readonly #places: ReadonlyMap<number, Place>
  /** The partitions on each broker, grouped by topic. */
  readonly #held = new Map<number, Map<string, Set<Planned>>>()
  readonly #led = new Map<number, Set<Planned>>()

  constructor(places: readonly Place[]) {
    this.#places = new Map(places.map((place) => [place.id, place]))
    const counts = new Map<number, number>()
    for (const { id } of places) {
      this.counts.set(id, 0)
      counts.set(id, 0)
      this.#held.set(id, new Map())
      this.#led.set(id, new Set())
    }
    this.leaders = {
      counts,
      transfer: (one, from, to) => {
        const { replicas } = one
        replicas[replicas.indexOf(to)] = from
        replicas[0] = to
        this.#led.get(from)!.delete(one)
        counts.set(from, counts.get(from)! - 1)
        this.lead(one, to)
      },
    }
  }

  add(one: Planned): void {
    for (const id of one.replicas) this.#hold(one, id)
  }

  lead(one: Planned, id: number): void {
    this.#led.get(id)!.add(one)
    this.leaders.counts.set(id, this.leaders.counts.get(id)! + 1)
  }

  transfer(one: Planned, from: number, to: number): void {
    one.replicas[one.replicas.indexOf(from)] = to
    this.#held.get(from)?.get(one.topic)?.delete(one)
    if (this.counts.has(from)) this.counts.set(from, this.counts.get(from)! - 1)
    this.#hold(one, to)
  }

  /**
   * Moves a partition's replicas off the brokers that are not among the target brokers. Then separates replicas that
   * share a rack or a machine, where possible.
   */
  spread(one: Planned): void {
    if (one.replicas.length > this.#places.size) {
      const { topic, partition, replicas } = one
      throw new TooFewBrokersError(
        `${topic}-${partition} has ${replicas.length} replicas, and there are only ${this.#places.size} brokers for them`,
      )
    }
    for (const id of [...one.replicas]) {
      if (!this.#places.has(id)) this.transfer(one, id, this.#bestChange(one, [id])!.to)
    }
    for (;;) {
      const change = this.#bestChange(one, one.replicas)
      if (change === undefined || change.crowding >= 0) return
      this.transfer(one, change.from, change.to)
    }
  }

  /**
   * Finds a replica that can move to another broker without reducing its partition's spread across racks and machines.
   * Prefers the topic of which the destination broker has the fewest replicas compared with the source broker.
   */
  canMove(from: number): (to: number) => Planned | undefined {
    const held = this.#held.get(from)!
    return (to) => {
      if (to === from) return undefined
      const others = this.#held.get(to)!
      let found: Planned | undefined
      let most = Number.NEGATIVE_INFINITY
      for (const [topic, ones] of held) {
        const more = ones.size - (others.get(topic)?.size ?? 0)
        if (more <= most) continue
        for (const one of ones) {
          if (one.replicas.includes(to) || this.#crowdingAdded(one, from, to) > 0) continue
          found = one
          most = more
          break
        }
      }
      return found
    }
  }

  /** Finds a partition that `from` leads and the destination also has a replica of. */
  canLead(from: number): (to: number) => Planned | undefined {
    const byFollower = new Map<number, Planned>()
    for (const one of this.#led.get(from)!) {
      for (const id of one.replicas) if (id !== from && !byFollower.has(id)) byFollower.set(id, one)
    }
    return (to) => byFollower.get(to)
  }

  #hold(one: Planned, id: number): void {
    const topics = this.#held.get(id)
    if (topics === undefined) return
    const ones = topics.get(one.topic)
    if (ones === undefined) topics.set(one.topic, new Set([one]))
    else ones.add(one)
    this.counts.set(id, this.counts.get(id)! + 1)
  }

  /**
   * Picks the replica move that most improves the partition's spread across racks and machines. Among equal moves,
   * picks the one to the least loaded broker.
   */
  #bestChange(one: Planned, from: readonly number[]) {
    let best: { from: number; to: number; crowding: number; difference: number } | undefined
    for (const id of from) {
      for (const [to, count] of this.counts) {
        if (one.replicas.includes(to)) continue
        const crowding = this.#crowdingAdded(one, id, to)
        const difference = count - (this.counts.get(id) ?? 0)
        if (best !== undefined && (crowding - best.crowding || difference - best.difference) >= 0) continue
        best = { from: id, to, crowding, difference }
      }
    }
    return best
  }

  /**
   * Returns the change in how much a partition's replicas share racks and machines if one replica moves from broker
   * `from` to broker `to`. A negative result means a better spread.
   */
  #crowdingAdded({ replicas }: Planned, from: number, to: number): number {
    const [before, after] = [this.#places.get(from), this.#places.get(to)]
    let added = 0
    for (const id of replicas) {
      if (id === from) continue
      const other = this.#places.get(id)
      added += closeness(after, other) - closeness(before, other)
    }
    return added
  }
}

/** Scores how close two brokers are. A shared rack outweighs any number of shared machines. */
function closeness(one: Place | undefined, other: Place | undefined): number {
  if (one === undefined || other === undefined) return 0
  return (one.rack === other.rack ? SAME_RACK : 0) + (one.host === other.host ? 1 : 0)
}

const SAME_RACK = 1_000_000
