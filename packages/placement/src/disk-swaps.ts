import type { Steps } from './assignment.ts'
import type { Planned, PlannedCluster } from './planned-cluster.ts'

/** A partition with its size averaged over time, so that the deletion of a segment does not count as an imbalance. */
export interface Weighed extends Planned {
  readonly averageBytes: number
}

/** A broker's total disk space, and the sum of the average sizes of its replicas. */
export interface DiskLoad {
  readonly id: number
  readonly totalBytes: number
  loadBytes: number
  /** The bytes that the broker gives up in this plan without getting a replica in return. */
  shedBytes: number
}

export interface DiskTolerance {
  /** The tolerated difference between the used shares of two brokers' disks, as a fraction of the cluster's share. */
  readonly fraction: number
  /** A difference between two brokers that is smaller than this is always tolerated. */
  readonly bytes: number
}

/** The most swaps in one call. It bounds the planning time, and a later plan continues with newer sizes. */
const SWAPS_MAX = 250
/** The number of replicas of different sizes that are tried as the smaller half of a swap. */
const SMALL_CANDIDATES = 8

/**
 * Evens out disk use by swapping a large replica on a fuller broker for a small replica on an emptier one. A swap
 * leaves the replica counts unchanged, so evening out the counts never undoes it. A broker that is too full to receive
 * anything only gives up replicas, until it has room again. Returns whether anything was moved.
 */
export function* swapForDisks<One extends Weighed>(
  cluster: PlannedCluster<One>,
  disks: readonly DiskLoad[],
  tolerance: DiskTolerance,
): Steps<boolean> {
  const meanUse = sumOf(disks, 'loadBytes') / sumOf(disks, 'totalBytes')
  const stuck = new Set<DiskLoad>()
  const canMoveTo =
    ({ id }: DiskLoad) =>
    (one: One) =>
      !cluster.changed.has(one) && (one.sizeBytes ?? 0) <= cluster.roomBytesOf(id)
  let swapCount = 0
  while (swapCount < SWAPS_MAX) {
    const ranked = disks.toSorted((a, b) => useOf(a) - useOf(b))
    const fuller = ranked.findLast((disk) => !stuck.has(disk))
    if (fuller === undefined) break
    stuck.add(fuller)
    const listLarge = cluster.listTransfers(fuller.id)
    for (const emptier of ranked) {
      const gap = useOf(fuller) - useOf(emptier)
      if (gap <= tolerance.fraction * meanUse) break
      // Moving this many bytes would make both disks equally full.
      const idealBytes = gap / (1 / fuller.totalBytes + 1 / emptier.totalBytes)
      if (2 * idealBytes < tolerance.bytes) continue
      yield
      const large = listLarge(emptier.id).filter(canMoveTo(emptier))
      if (large.length === 0) continue
      const isTooFull = cluster.roomBytesOf(fuller.id) + fuller.shedBytes < 0
      const small = isTooFull ? [undefined] : cluster.listTransfers(emptier.id)(fuller.id).filter(canMoveTo(fuller))
      const swap = chooseSwap(large, small, idealBytes)
      if (swap === undefined) continue
      cluster.transfer(swap.large, fuller.id, emptier.id)
      if (swap.small === undefined) fuller.shedBytes += swap.large.sizeBytes ?? 0
      else cluster.transfer(swap.small, emptier.id, fuller.id)
      fuller.loadBytes -= swap.movedBytes
      emptier.loadBytes += swap.movedBytes
      stuck.delete(fuller)
      swapCount += 1
      break
    }
  }
  return swapCount > 0
}

/**
 * Chooses the pair whose sizes differ by closest to `idealBytes`, with the smallest possible second replica. A pair is
 * rejected if it would merely reverse the imbalance, or if it copies much data to correct little. `undefined` among
 * the `smalls` stands for getting nothing in return.
 */
function chooseSwap<One extends Weighed>(larges: readonly One[], smalls: (One | undefined)[], idealBytes: number) {
  const bytesOf = (one: One | undefined) => one?.averageBytes ?? 0
  smalls.sort((a, b) => bytesOf(a) - bytesOf(b))
  const stride = Math.ceil(smalls.length / SMALL_CANDIDATES)
  for (let index = 0; index < smalls.length; index += stride) {
    const small = smalls[index]
    let best: { large: One; small: One | undefined; movedBytes: number } | undefined
    for (const large of larges) {
      const movedBytes = large.averageBytes - bytesOf(small)
      if (movedBytes > 1.5 * idealBytes || movedBytes <= large.averageBytes / 4) continue
      if (best !== undefined && Math.abs(movedBytes - idealBytes) >= Math.abs(best.movedBytes - idealBytes)) continue
      best = { large, small, movedBytes }
    }
    if (best !== undefined) return best
  }
  return undefined
}

function useOf({ loadBytes, totalBytes }: DiskLoad): number {
  return loadBytes / totalBytes
}

function sumOf(disks: readonly DiskLoad[], field: 'loadBytes' | 'totalBytes'): number {
  return disks.reduce((sum, disk) => sum + disk[field], 0)
}
