/** Compares a task's local state with the cluster. */
import type { Client, Position, TopicPartition } from '@ottla/client'
import { checkPositions, gapOf, onVerdict } from '@ottla/client/parts'
import type { Gap } from '@ottla/platform/gaps'
import { REBUILD } from '../gaps.ts'

/**
 * Returns whether local state can be brought up to date from these positions in the topics that it mirrors. If not, it
 * is wiped and restored, which is exact and therefore no gap.
 */
export async function canResume(client: Client, saved: readonly Position[], signal?: AbortSignal): Promise<boolean> {
  const read = saved.filter(({ offset }) => offset > 0)
  return (await checkPositions(client.cluster, read, { signal })).every((verdict) =>
    onVerdict(verdict, {
      continues: () => true,
      partitionsAdded: () => true,
      unknown: ({ reason }) => reason === 'no-id',
      // A link copies the input's offsets later than the changelog, so the copies decide what the state is.
      moved: () => false,
      recreated: () => false,
      truncated: () => false,
      overtaken: () => false,
      tombstonesLost: () => false,
    }),
  )
}

/** Returns the gaps of inputs that have no committed offset, although the local state has seen them committed. */
export async function findLostOffsets(
  client: Client,
  uncommitted: readonly TopicPartition[],
  inputIds: ReadonlyMap<string, string> | undefined,
  signal: AbortSignal,
): Promise<Gap[]> {
  const known = uncommitted.flatMap(({ topic, partition }) =>
    inputIds?.has(topic) ? { topic, partition, offset: 0, topicId: inputIds.get(topic) } : [],
  )
  return (await checkPositions(client.cluster, known, { signal })).flatMap((verdict) => {
    const { topic, partition, topicId } = verdict.next
    const lost = (): Gap => ({ code: 'OFFSETS_LOST', subject: `${topic}-${partition}`, at: topicId })
    return onVerdict<Gap | []>(verdict, {
      // A topic's offsets are deleted with it.
      recreated: () => ({ ...gapOf(verdict)!, remedy: REBUILD }),
      unknown: ({ reason }) => (reason === 'missing' ? [] : lost()),
      continues: lost,
      moved: lost,
      truncated: lost,
      overtaken: lost,
      tombstonesLost: lost,
      partitionsAdded: lost,
    })
  })
}
