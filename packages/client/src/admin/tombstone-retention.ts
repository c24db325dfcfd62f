import type { Client } from '../client.ts'
import { succeeded } from './outcome.ts'

/** Returns `delete.retention.ms`, Infinity if the topic is not compacted, or undefined without permission to ask. */
export async function readTombstoneRetention({ admin }: Client, topic: string): Promise<number | undefined> {
  const names = ['cleanup.policy', 'delete.retention.ms']
  const outcomes = await admin.configs.describe([{ type: 'topic', name: topic }], { names })
  if (outcomes[0]?.error?.errorName === 'TOPIC_AUTHORIZATION_FAILED') return undefined
  const [policy, retentionMs] = names.map(
    (wanted) => succeeded(outcomes)[0]!.settings.find(({ name }) => name === wanted)?.value,
  )
  return policy?.includes('compact') ? Number(retentionMs ?? 0) : Infinity
}
