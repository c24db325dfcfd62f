import type { Client, ConsumedRecord } from '@ottla/client'
import { CompactedTopicReader } from '@ottla/client/parts'

/** Starts a reader that follows one of MirrorMaker's internal topics. Returns undefined if the topic does not exist. */
export async function followInternalTopic(
  client: Client,
  topic: string,
  apply: (record: ConsumedRecord) => void,
): Promise<CompactedTopicReader | undefined> {
  const [described] = await client.admin.topics.describe([topic])
  if (described?.error?.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') return undefined
  if (described?.error !== undefined) throw described.error
  const { logger } = client.cluster
  return new CompactedTopicReader(client, {
    topic,
    partitionCount: 1,
    isolationLevel: 'read_uncommitted',
    apply,
    logger,
  })
}

/** Reads one of MirrorMaker's internal topics to the end. Returns whether the topic exists. */
export async function readInternalTopic(
  client: Client,
  topic: string,
  apply: (record: ConsumedRecord) => void,
): Promise<boolean> {
  const reader = await followInternalTopic(client, topic, apply)
  await reader?.readToEnd().finally(() => reader.close())
  return reader !== undefined
}
