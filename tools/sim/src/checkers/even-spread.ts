import { demand } from './violation.ts'

/**
 * Checks the result of balancing. Every partition must be spread over as many racks as possible and have replicas only
 * on the given brokers. Replica counts must be even within each rack, and preferred leaders across all brokers.
 */
export function checkEvenSpread(
  assignment: readonly (readonly number[])[],
  racks: ReadonlyMap<number, string | null>,
  tolerance: number,
): void {
  const replicaCounts = new Map([...racks.keys()].map((id) => [id, 0]))
  const leaderCounts = new Map(replicaCounts)
  const rackNames = new Set(racks.values())
  for (const replicas of assignment) {
    for (const id of replicas) {
      demand(racks.has(id), () => `broker ${id} should have no replicas, and is in ${replicas}`)
      replicaCounts.set(id, replicaCounts.get(id)! + 1)
    }
    leaderCounts.set(replicas[0]!, leaderCounts.get(replicas[0]!)! + 1)
    const rackCount = new Set(replicas.map((id) => racks.get(id))).size
    demand(rackCount === Math.min(rackNames.size, replicas.length), () => `${replicas} are in only ${rackCount} racks`)
  }
  const check = (what: string, all: ReadonlyMap<number, number>, ids: readonly number[]) => {
    const counts = ids.map((id) => all.get(id)!)
    const mean = [...all.values()].reduce((sum, count) => sum + count, 0) / all.size
    const gap = Math.max(...counts) - Math.min(...counts)
    demand(gap <= Math.max(1, mean * tolerance), () => `brokers ${ids} have ${counts} ${what}`)
  }
  for (const name of rackNames) {
    check(
      'replicas',
      replicaCounts,
      [...racks.keys()].filter((id) => racks.get(id) === name),
    )
  }
  check('leaders', leaderCounts, [...racks.keys()])
}
