/** Decides where each group continues, so that it skips no restored input whose results were lost. */
import { listChangelogOwners } from '@ottla/client/internal'
import { sqlCommandTopicOf } from '@ottla/client/service-topics'
import { UsageError } from '@ottla/record-io'
import type { SavedGroup } from '@ottla/tiered-storage/recovery'
import type { PlannedGroup, PlannedTopic } from './plan.ts'
import type { ChosenPoints } from './restore-point.ts'

const ALL_GROUPS = '*'

type Offset = SavedGroup['offsets'][number]

const offsetsOf = (group: SavedGroup) => group.shareOffsets ?? group.offsets
const placeOf = ({ topicId, partition }: Pick<Offset, 'topicId' | 'partition'>) => `${topicId} ${partition}`

/**
 * `latest` has the last saved groups of each partition of `__consumer_offsets`. Nothing records which topics a group
 * writes to, so every group goes back unless it is in `keptIds`.
 */
export function planGroups(
  latest: readonly (readonly SavedGroup[])[],
  { points, limitedBy }: ChosenPoints,
  topics: ReadonlyMap<string, PlannedTopic>,
  keptIds: readonly string[],
): { groups: PlannedGroup[]; notes: string[] } {
  const known = new Set([ALL_GROUPS, ...latest.flat().map(({ groupId }) => groupId)])
  const unknown = keptIds.find((id) => !known.has(id))
  if (unknown !== undefined) throw new UsageError(`--keep-offsets names ${unknown}, but the snapshot has no such group`)
  const plans = new Map(
    [...topics.values()].flatMap(({ plans }) => plans.map((plan) => [placeOf(plan.partition), plan])),
  )
  const owners = listChangelogOwners([...topics.values()].map(({ name }) => name))
  const groups: PlannedGroup[] = []
  const repeats: string[] = []
  const atRisk = { stateful: [] as string[], unknown: [] as string[] }
  for (const [number, saved] of latest.entries()) {
    const point = points.get(number)
    const earlierGroups = new Map(point?.groups.map((group) => [group.groupId, offsetsOf(group)]))
    for (const group of saved) {
      const { groupId } = group
      // The plan of the services decides about SQL queries, together with their state.
      const isKept =
        keptIds.includes(groupId) || keptIds.includes(ALL_GROUPS) || sqlCommandTopicOf(groupId) !== undefined
      const earlier = new Map(earlierGroups.get(groupId)?.map((each) => [placeOf(each), each.offset]))
      const choices = offsetsOf(group).flatMap((each) => {
        const topic = topics.get(each.topicId)
        if (topic === undefined || each.partition >= topic.partitions) return []
        const { startOffset = 0, endOffset = 0 } = plans.get(placeOf(each)) ?? {}
        // New records reuse the offsets of the lost ones, so a group that stayed beyond the end would skip them.
        const last = Math.min(each.offset, endOffset)
        // Below the start, `auto.offset.reset` could move the group to the end.
        const safe = Math.min(last, Math.max(earlier.get(placeOf(each)) ?? 0, startOffset))
        return [{ topic: topic.name, partition: each.partition, last, safe }]
      })
      if (choices.length === 0) continue
      const count = choices.reduce((sum, { last, safe }) => sum + last - safe, 0)
      const goesBack = !isKept && point !== undefined && !owners.has(groupId)
      const offsets = choices.map(({ last, safe, ...place }) => ({ ...place, offset: goesBack ? safe : last }))
      groups.push({ groupId, isShare: group.shareOffsets !== undefined, offsets })
      if (isKept || count === 0) continue
      if (goesBack)
        repeats.push(
          `the group ${groupId} goes back to ${new Date(point.savedMs).toISOString()}, and repeats up to ${count} more record${count === 1 ? '' : 's'}`,
        )
      else atRisk[owners.has(groupId) ? 'stateful' : 'unknown'].push(groupId)
    }
  }
  const cause = limitedBy === undefined ? '' : ` The oldest possible loss is in ${limitedBy}.`
  const notes = repeats
  if (repeats.length > 0)
    notes.push(
      `groups go back to before the loss of any tiered record.${cause} Exempt a group that writes to no topic with --keep-offsets GROUP`,
    )
  if (atRisk.unknown.length > 0)
    notes.push(
      `these groups can skip restored records, because no offsets from before the loss are known: ${atRisk.unknown.join(', ')}.${cause} If one writes to topics, move it back before it starts. This skips nothing, but repeats all its records: ottla groups reset-offsets GROUP --all-topics --to-earliest --execute`,
    )
  if (atRisk.stateful.length > 0)
    notes.push(
      `these groups can skip restored records, because their state cannot go back with them: ${atRisk.stateful.join(', ')}. Reset each application before it starts`,
    )
  return { groups, notes }
}
