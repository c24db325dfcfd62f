import { type Place, type PlacedPartition, runSteps } from './assignment.ts'
import { equalize } from './equalize.ts'
import { PlannedCluster } from './planned-cluster.ts'
import { PlannedLeaders } from './planned-leaders.ts'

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
  for (const one of planned) {
    const { topic, partition, replicas } = one
    if (replicas.length > cluster.counts.size) {
      throw new TooFewBrokersError(
        `${topic}-${partition} has ${replicas.length} replicas, and there are only ${cluster.counts.size} brokers for them`,
      )
    }
    for (const id of [...replicas]) {
      if (!cluster.knows(id)) cluster.transfer(one, id, cluster.findBestChange(one, [id])!.to)
    }
    cluster.spread(one)
  }
  runSteps(equalize(cluster))
  const leaders = new PlannedLeaders(places)
  for (const one of planned) leaders.add(one)
  runSteps(equalize(leaders))
  return planned
}
