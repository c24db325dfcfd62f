import type { CommittedOffset } from '@ottla/client'
import type { Flow } from '../flow.ts'
import type { Checkpoint } from '../records.ts'
import { idOf } from './offset-translator.ts'

/** The errors with which a coordinator rejects an offset commit for a group that has members. */
const GROUP_IS_ACTIVE = ['UNKNOWN_MEMBER_ID', 'REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'NON_EMPTY_GROUP']

/**
 * Commits translated offsets in the target cluster. It never moves an offset backwards, and skips groups that have
 * members.
 */
export async function syncGroupOffsets(
  flow: Flow,
  checkpoints: ReadonlyMap<string, ReadonlyMap<string, Checkpoint>>,
): Promise<void> {
  const { groups } = flow.client('target').admin
  const warn = (groupId: string, error: Error) =>
    flow.logger.warn({ groupId, reason: error.message }, 'could not commit the translated offsets of a group')
  const wanted = [...checkpoints].filter(([, known]) => known.size > 0).map(([groupId]) => ({ groupId }))
  for (const outcome of await groups.committedOf(wanted)) {
    const { groupId } = outcome
    if (outcome.error !== undefined && outcome.error.errorName !== 'GROUP_ID_NOT_FOUND') {
      warn(groupId, outcome.error)
      continue
    }
    const offsets = advanced(checkpoints.get(groupId)!, outcome.error === undefined ? outcome.offsets : [])
    if (offsets.length === 0) continue
    const rejections = (await groups.setOffsets(groupId, offsets)).flatMap(({ error }) => error ?? [])
    const problem = rejections.find(({ errorName }) => !GROUP_IS_ACTIVE.includes(errorName))
    if (problem !== undefined) warn(groupId, problem)
  }
}

function advanced(checkpoints: ReadonlyMap<string, Checkpoint>, committed: readonly CommittedOffset[]) {
  const present = new Map(committed.map((one) => [idOf(one), one.offset]))
  return [...checkpoints]
    .filter(([id, { downstreamOffset }]) => downstreamOffset > (present.get(id) ?? -1))
    .map(([, { topic, partition, downstreamOffset: offset, metadata }]) => ({ topic, partition, offset, metadata }))
}
