import type { Client, TopicToCreate } from '@ottla/client'
import { ConfigError } from '@ottla/connect-data'

/**
 * Creates a topic if it does not exist, and returns whether it did. An existing topic can be used without the
 * permission to create topics.
 */
export async function ensureTopic({ admin }: Client, topic: TopicToCreate): Promise<boolean> {
  const [described] = await admin.topics.describe([topic.name])
  if (described?.error === undefined) return false
  const [created] = await admin.topics.create([topic])
  const error = created?.error
  if (error === undefined || error.errorName === 'TOPIC_ALREADY_EXISTS') return error === undefined
  throw new ConfigError(`the topic ${topic.name} cannot be created: ${error.message}`, { cause: error })
}

export function ensureCompactedTopic(client: Client, topic: TopicToCreate): Promise<boolean> {
  return ensureTopic(client, { ...topic, configs: { ...topic.configs, 'cleanup.policy': 'compact' } })
}
