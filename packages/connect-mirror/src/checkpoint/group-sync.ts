import type { CommittedOffset } from '@ottla/client'
import type { Flow } from '../flow.ts'
import type { Checkpoint } from '../records.ts'
import { partitionCounts } from '../source/replicated-topics.ts'
import { idOf, type OffsetTranslator } from './offset-translator.ts'

/** The errors with which a coordinator rejects an offset commit for a group that has members. */
const GROUP_IS_ACTIVE = ['UNKNOWN_MEMBER_ID', 'REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'NON_EMPTY_GROUP']

/**
 * Commits translated offsets in the target cluster. It never moves an offset backwards, and skips groups that have
 * members.
 */
export async function syncGroupOffsets(
  flow: Flow,
  checkpoints: ReadonlyMap<string, ReadonlyMap<string, Checkpoint>>,
  translator: OffsetTranslator,
): Promise<void> {
  const { groups } = flow.client('target').admin
  const warn = (groupId: string, error: Error) =>
    flow.logger.warn({ groupId, reason: error.message }, 'could not commit the translated offsets of a group')
  const wanted = [...checkpoints].filter(([, known]) => known.size > 0).map(([groupId]) => ({ groupId }))
  const ends = await readEndOffsets(flow, new Map([...checkpoints.values()].flatMap((known) => [...known])))
  for (const outcome of await groups.committedOf(wanted)) {
    const { groupId } = outcome
    if (outcome.error !== undefined && outcome.error.errorName !== 'GROUP_ID_NOT_FOUND') {
      warn(groupId, outcome.error)
      continue
    }
    const due = advanced(checkpoints.get(groupId)!, outcome.error === undefined ? outcome.offsets : [])
    // A remote topic that is recreated, as after a drill, loses its offsets. Its old checkpoints must not come back.
    const offsets = due
      .filter((one) => one.downstreamOffset <= (ends.get(idOf(one)) ?? -1) && !translator.contradicts(one))
      .map(({ topic, partition, downstreamOffset: offset, metadata }) => ({ topic, partition, offset, metadata }))
    if (offsets.length === 0) continue
    const rejections = (await groups.setOffsets(groupId, offsets)).flatMap(({ error }) => error ?? [])
    const problem = rejections.find(({ errorName }) => !GROUP_IS_ACTIVE.includes(errorName))
    if (problem !== undefined) warn(groupId, problem)
  }
}

/** Omits the partitions that the target does not have, or that have no leader. */
async function readEndOffsets(flow: Flow, checkpoints: ReadonlyMap<string, Checkpoint>): Promise<Map<string, number>> {
  const counts = await partitionCounts(flow, 'target')
  const wanted = [...checkpoints.values()]
    .filter(({ topic, partition }) => partition < (counts.get(topic) ?? 0))
    .map(({ topic, partition }) => ({ topic, partition, at: 'latest' as const }))
  const ends = new Map<string, number>()
  for (const end of await flow.client('target').admin.partitions.offsets(wanted)) {
    if (end.error === undefined) ends.set(idOf(end), end.offset)
    else
      flow.logger.warn({ partition: idOf(end), reason: end.error.message }, 'could not sync the offsets in a partition')
  }
  return ends
}

function advanced(checkpoints: ReadonlyMap<string, Checkpoint>, committed: readonly CommittedOffset[]) {
  const present = new Map(committed.map((one) => [idOf(one), one.offset]))
  return [...checkpoints.values()].filter((one) => one.downstreamOffset > (present.get(idOf(one)) ?? -1))
}
