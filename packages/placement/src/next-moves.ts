import type { Place, Steps } from './assignment.ts'
import { type DiskLoad, swapForDisks, type Weighed } from './disk-swaps.ts'
import { equalize, type Shares } from './equalize.ts'
import { PlannedCluster, reducesRackSpread, type Target } from './planned-cluster.ts'
import { PlannedLeaders } from './planned-leaders.ts'

/** The goals of a plan, in order of priority. */
export type Goal = 'evacuation' | 'racks' | 'replicas' | 'disks' | 'leaders'

/** A partition as `planNextMoves` receives it. The planner changes `replicas` in place. */
export interface MovablePartition extends Weighed {
  /** The replicas that must move to other brokers, even if the partition is pinned. */
  readonly leaving: readonly number[]
}

export interface PlanRequest<One extends MovablePartition> {
  readonly partitions: readonly One[]
  /** The brokers that may receive replicas. One without `totalBytes` takes no part in evening out disk use. */
  readonly targets: readonly (Target & { readonly totalBytes?: number | undefined })[]
  /** The other registered brokers. */
  readonly others: readonly Place[]
  /** The goals to pursue besides evacuation. */
  readonly goals: readonly Goal[]
  /** The tolerated difference between two brokers' replica or leader counts, as a fraction of the average count. */
  readonly countTolerance: number
  /** The tolerated difference between two brokers' disk use, as a fraction of the average use. */
  readonly diskTolerance: number
  /** A smaller difference in bytes between two brokers is always tolerated. */
  readonly diskToleranceBytes: number
}

export interface NextMoves<One> {
  /** The goal that the moves serve, or `undefined` if there are none. */
  readonly goal: Goal | undefined
  /** The partitions with changed replicas, in the order in which they should move. */
  readonly moves: readonly One[]
  /** The partitions with a replica that must leave its broker but has nowhere to go. */
  readonly blocked: readonly { readonly partition: One; readonly cause: 'no-broker' | 'racks' }[]
}

/**
 * Plans the moves for the most important unmet goal. Call it again after the moves complete, until it returns no moves.
 * This loop ends, because a plan never undoes progress on a more important goal.
 */
export function* planNextMoves<One extends MovablePartition>(request: PlanRequest<One>): Steps<NextMoves<One>> {
  const { partitions, targets, others, goals, countTolerance } = request
  const cluster = new PlannedCluster<One>(targets, others)
  yield* forEach(partitions, (one) => cluster.add(one))
  const blocked = yield* evacuate(cluster, partitions)
  const planFor = (goal: Goal, changed = cluster.changed) => ({ goal, moves: [...changed], blocked })
  if (cluster.changed.size > 0) return planFor('evacuation')
  if (goals.includes('racks')) {
    yield* forEach(partitions, (one) => one.isPinned || cluster.spread(one))
    if (cluster.changed.size > 0) return planFor('racks')
  }
  if (goals.includes('replicas') && (yield* evenOutCounts(cluster, countTolerance))) return planFor('replicas')
  if (goals.includes('disks') && (yield* evenOutDisks(cluster, request))) return planFor('disks')
  if (goals.includes('leaders')) {
    const leaders = new PlannedLeaders<One>(targets)
    yield* forEach(partitions, (one) => leaders.add(one))
    if (yield* evenOutCounts(leaders, countTolerance)) return planFor('leaders', leaders.changed)
  }
  return { goal: undefined, moves: [], blocked }
}

function* evacuate<One extends MovablePartition>(
  cluster: PlannedCluster<One>,
  partitions: readonly One[],
): Steps<NextMoves<One>['blocked']> {
  const blocked: NextMoves<One>['blocked'][number][] = []
  for (const partition of partitions.filter(({ leaving }) => leaving.length > 0)) {
    let cause: 'no-broker' | 'racks' | undefined
    for (const id of partition.leaving) {
      const change = cluster.findBestChange(partition, [id])
      if (change === undefined) cause = 'no-broker'
      // The rack of an unregistered broker is unknown, so there is no earlier spread to preserve.
      else if (cluster.knows(id) && reducesRackSpread(change.crowding)) cause = 'racks'
      else cluster.transfer(partition, id, change.to)
    }
    if (cause !== undefined) blocked.push({ partition, cause })
    yield
  }
  return blocked
}

/**
 * Does nothing while the counts are within the tolerance, and otherwise makes them equal. Stopping at the tolerance
 * would let the next new topic start the moves again.
 */
function* evenOutCounts<One>(shares: Shares<One>, tolerance: number): Steps<boolean> {
  const mean = [...shares.counts.values()].reduce((sum, count) => sum + count, 0) / Math.max(1, shares.counts.size)
  if (!(yield* equalize(shares, Math.max(1, mean * tolerance)))) return false
  yield* equalize(shares)
  return true
}

/** Does nothing while disk use is within the tolerance, and otherwise brings it within half of the tolerance. */
function* evenOutDisks<One extends MovablePartition>(
  cluster: PlannedCluster<One>,
  { partitions, targets, diskTolerance: fraction, diskToleranceBytes: bytes }: PlanRequest<One>,
): Steps<boolean> {
  const byId = new Map<number, DiskLoad>()
  for (const { id, totalBytes = 0 } of targets)
    if (totalBytes > 0) byId.set(id, { id, totalBytes, loadBytes: 0, shedBytes: 0 })
  yield* forEach(partitions, ({ replicas, averageBytes }) => {
    for (const id of replicas) {
      const disk = byId.get(id)
      if (disk !== undefined) disk.loadBytes += averageBytes
    }
  })
  const disks = [...byId.values()]
  if (!(yield* swapForDisks(cluster, disks, { fraction, bytes }))) return false
  yield* swapForDisks(cluster, disks, { fraction: fraction / 2, bytes: bytes / 2 })
  return true
}

const PARTITIONS_PER_STEP = 64

function* forEach<One>(partitions: readonly One[], visit: (one: One) => unknown): Steps<void> {
  for (let index = 0; index < partitions.length; index++) {
    visit(partitions[index]!)
    if (index % PARTITIONS_PER_STEP === 0) yield
  }
}
