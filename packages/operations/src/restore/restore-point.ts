/** Finds the newest saved offsets that are older than every lost record of the tiered topics. */
import type { RestorePoint } from '@ottla/tiered-storage/internal'
import type { ClusterSnapshot, SavedGroup } from '@ottla/tiered-storage/recovery'
import type { PlannedTopic } from './plan.ts'

export interface ChosenPoints {
  /** By partition of `__consumer_offsets`. A partition is missing if none of its points is old enough. */
  readonly points: ReadonlyMap<number, { readonly savedMs: number; readonly groups: readonly SavedGroup[] }>
  /** The partition because of which the oldest rejected point was rejected. */
  readonly limitedBy: string | undefined
}

interface TieredLog {
  readonly name: string
  /** By partition, the offset below which every record is restored, or had been deleted before the loss. */
  readonly wholeUpTo: number[]
}

export async function choosePoints(
  snapshot: Pick<ClusterSnapshot, 'listPoints' | 'read'>,
  topics: Iterable<PlannedTopic>,
  offsetsPartitions: number,
): Promise<ChosenPoints> {
  const logs = new Map<string, TieredLog>()
  for (const { id, name, configs, plans } of topics) {
    const isOn = (setting: string) => configs[setting]?.trim().toLowerCase() === 'true'
    if (isOn('remote.log.copy.disable') || (plans.length === 0 && !isOn('remote.storage.enable'))) continue
    const wholeUpTo: number[] = []
    for (const plan of plans) wholeUpTo[plan.partition.partition] = plan.firstAbortedOffset ?? plan.endOffset
    logs.set(id, { name, wholeUpTo })
  }
  const points = new Map<number, { savedMs: number; groups: readonly SavedGroup[] }>()
  let waiting = Array.from({ length: offsetsPartitions }, (_, number) => number)
  let limitedBy: string | undefined
  let noGroupsAtMs: number | undefined
  for (const name of await snapshot.listPoints()) {
    if (waiting.length === 0) break
    const part = await snapshot.read(name)
    if (part === undefined) continue
    const { savedMs, content } = part
    noGroupsAtMs ??= content.noGroupsAtMs
    excuseDeleted(logs, content)
    const lost = findLoss(logs, content)
    limitedBy = lost ?? limitedBy
    if (lost !== undefined) continue
    for (const number of waiting) {
      const groups = content.groups === null ? [] : content.groups[number]
      if (groups !== undefined) points.set(number, { savedMs, groups })
    }
    waiting = waiting.filter((number) => !points.has(number))
  }
  if (noGroupsAtMs !== undefined) {
    for (const number of waiting) points.set(number, { savedMs: noGroupsAtMs, groups: [] })
  }
  return { points, limitedBy }
}

/** Records that were deleted before their copy would otherwise hold all groups back forever. */
function excuseDeleted(logs: ReadonlyMap<string, TieredLog>, { starts }: RestorePoint): void {
  for (const [id, { wholeUpTo }] of logs) {
    for (const [number, start] of starts[id]?.entries() ?? [])
      wholeUpTo[number] = Math.max(wholeUpTo[number] ?? 0, start ?? 0)
  }
}

/** Returns a partition that may have lost a record from before the point. */
function findLoss(logs: ReadonlyMap<string, TieredLog>, { ends }: RestorePoint): string | undefined {
  for (const [id, { name, wholeUpTo }] of logs) {
    const number = ends[id]?.findIndex((end, each) => end === null || end > (wholeUpTo[each] ?? 0)) ?? -1
    if (number >= 0) return `${name}-${number}`
  }
  return undefined
}
