import type { Client, OffsetToSet } from '@ottla/client'
import { ConnectError } from '@ottla/connect'
import { readInternalTopic } from '../internal-topic-reader.ts'
import { decodeCheckpoint } from '../records.ts'
import { type PolicyOptions, ReplicationPolicy } from '../replication-policy.ts'
import { idOf } from './offset-translator.ts'

/**
 * Returns the offsets at which a source cluster's group can continue in the target, from its latest checkpoints. It
 * works while the source cluster is down.
 *
 * ```ts
 * const offsets = await translatedOffsets(backup, { sourceAlias: 'main', groupId: 'billing' })
 * await backup.admin.groups.commit('billing', offsets)
 * ```
 */
export async function translatedOffsets(
  target: Client,
  options: PolicyOptions & { readonly groupId: string },
): Promise<OffsetToSet[]> {
  const { checkpointsTopic } = new ReplicationPolicy(options)
  const offsets = new Map<string, OffsetToSet>()
  const exists = await readInternalTopic(target, checkpointsTopic, (record) => {
    const checkpoint = decodeCheckpoint(record)
    const { groupId, topic, partition, downstreamOffset: offset, metadata } = checkpoint
    if (groupId === options.groupId) offsets.set(idOf(checkpoint), { topic, partition, offset, metadata })
  })
  if (!exists)
    throw new ConnectError(
      `the cluster has no checkpoints of ${options.sourceAlias}: ${checkpointsTopic} does not exist`,
    )
  return [...offsets.values()]
}
