import type { BrokerImage, MetadataImage } from '@ottla/metadata'
import { assert, type Random } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'

export interface PlaceableBroker {
  readonly id: number
  readonly rack: string | null
  /** Brokers that advertise the same host are assumed to be on the same machine. */
  readonly endpoints?: readonly { readonly host: string }[]
  /** A fenced broker gets replicas only if there are too few unfenced brokers. */
  readonly isFenced: boolean
}

export interface PlacementRequest {
  readonly brokers: readonly PlaceableBroker[]
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly random: Random
}

/**
 * Returns the brokers that may get new replicas: all except those that are shutting down, are being drained or have
 * only cordoned directories (KIP-1066). A broker that has finished shutting down still has its controlled shutdown
 * flag, but is included like any fenced broker, so that topics can be created during a rolling restart.
 */
export function placeableBrokers({ brokers }: MetadataImage, draining: readonly string[] = []): BrokerImage[] {
  return [...brokers.values()].filter(
    (broker) =>
      (broker.isFenced || !broker.inControlledShutdown) && !isCordoned(broker) && !draining.includes(String(broker.id)),
  )
}

export function isCordoned({ directoryIds, cordonedDirectoryIds }: BrokerImage): boolean {
  return directoryIds.length > 0 && directoryIds.every((id) => cordonedDirectoryIds.includes(id))
}

/**
 * Chooses replicas for new partitions, round-robin over racks and over the brokers within each rack, so that leaders
 * and replicas are spread evenly. Replicas that must share a rack go to different machines if possible. The first
 * replica, which will lead, is never on a fenced broker.
 */
export function placeReplicas({ brokers, partitionCount, replicationFactor, random }: PlacementRequest): number[][] {
  const active = brokers.filter((broker) => !broker.isFenced)
  if (active.length === 0) {
    throw new KafkaError(
      'INVALID_REPLICATION_FACTOR',
      'no broker can take replicas: none is registered, or all are fenced or have all their directories cordoned',
    )
  }
  if (replicationFactor > brokers.length) {
    throw new KafkaError(
      'INVALID_REPLICATION_FACTOR',
      `the replication factor is ${replicationFactor}, but the number of available brokers is ${brokers.length}`,
    )
  }
  const order = interleaveRacks(active, random)
  const fenced = interleaveRacks(
    brokers.filter((broker) => broker.isFenced),
    random,
  )
  const start = random.integer(order.length)
  const counts = new Map<PlaceableBroker, number>()
  return Array.from({ length: partitionCount }, (_, partition) =>
    replicasOf({ order, fenced, start: start + partition, replicationFactor, counts, random }),
  )
}

interface Places {
  readonly order: readonly PlaceableBroker[]
  readonly fenced: readonly PlaceableBroker[]
  readonly start: number
  readonly replicationFactor: number
  /** The number of replicas that each broker has got so far. */
  readonly counts: Map<PlaceableBroker, number>
  readonly random: Random
}

function replicasOf({ order, fenced, start, replicationFactor, counts, random }: Places): number[] {
  const leader = order[start % order.length]!
  const others = [...rotated(order, start + 1)].filter((broker) => broker !== leader)
  // Shift the followers by one after each full round, so that a leader does not always get the same followers.
  const round = Math.floor(start / order.length)
  const replicas = [leader]
  for (const candidates of [[...rotated(others, round)], [...rotated(fenced, start)]]) {
    while (replicas.length < replicationFactor && candidates.length > 0) {
      const farthest = farthestFrom(replicas, candidates)
      let chosen = farthest[0]!
      // If it were always the next suitable broker, the one after a large rack or machine would get all of its followers.
      if (farthest.length < candidates.length) {
        const emptiest = selectLowest(farthest, (broker) => counts.get(broker) ?? 0)
        chosen = emptiest[emptiest.length === 1 ? 0 : random.integer(emptiest.length)]!
      }
      replicas.push(chosen)
      candidates.splice(candidates.indexOf(chosen), 1)
    }
  }
  assert(new Set(replicas).size >= replicationFactor, 'the replicas of a partition are on different brokers')
  for (const broker of replicas) counts.set(broker, (counts.get(broker) ?? 0) + 1)
  return replicas.map(({ id }) => id)
}

/**
 * Returns the candidates that share neither a rack nor a machine with the replicas chosen so far. Falls back to those in
 * another rack, and then to those on another machine.
 */
function farthestFrom(replicas: readonly PlaceableBroker[], candidates: readonly PlaceableBroker[]): PlaceableBroker[] {
  const racks = new Set(replicas.map(({ rack }) => rack))
  const machines = new Set(replicas.map(machineOf))
  return selectLowest(candidates, (one) => (racks.has(one.rack) ? 2 : 0) + (machines.has(machineOf(one)) ? 1 : 0))
}

function selectLowest(brokers: readonly PlaceableBroker[], scoreOf: (broker: PlaceableBroker) => number) {
  const scores = brokers.map(scoreOf)
  const lowest = scores.reduce((one, other) => Math.min(one, other))
  return brokers.filter((_, index) => scores[index] === lowest)
}

export function machineOf({ id, endpoints }: PlaceableBroker): string {
  return endpoints?.[0]?.host ?? String(id)
}

function* rotated(brokers: readonly PlaceableBroker[], by: number): IterableIterator<PlaceableBroker> {
  for (let index = 0; index < brokers.length; index++) yield brokers[(index + by) % brokers.length]!
}

/** Orders brokers by taking one from each rack in turn, starting at a random broker in each rack. */
function interleaveRacks(brokers: readonly PlaceableBroker[], random: Random): PlaceableBroker[] {
  const racks = new Map<string | null, PlaceableBroker[]>()
  for (const broker of [...brokers].sort((a, b) => a.id - b.id)) {
    const rack = racks.get(broker.rack)
    if (rack === undefined) racks.set(broker.rack, [broker])
    else rack.push(broker)
  }
  const rings = [...racks.values()].map((ring) => [...rotated(ring, random.integer(ring.length))])
  const order: PlaceableBroker[] = []
  for (let turn = 0; order.length < brokers.length; turn++) {
    for (const ring of rings) {
      const broker = ring[turn]
      if (broker !== undefined) order.push(broker)
    }
  }
  return order
}
