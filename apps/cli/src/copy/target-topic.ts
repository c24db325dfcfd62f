import { type Client, succeeded, type TopicMetadata } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { counted } from '../output/amounts.ts'
import { printNotice } from '../output/status-line.ts'

/** The topic settings that are copied to a new target. Others, such as `min.insync.replicas`, depend on the cluster. */
const CARRIED =
  /^(cleanup\.policy|compression\.type|max\.message\.bytes|(delete\.)?retention\.(ms|bytes)|m(in|ax)\.compaction\.lag\.ms)$/

/** Creates a topic with the source's partition count and its overrides for retention, compaction and size. */
export async function createLike(source: Client, like: TopicMetadata, target: Client, name: string): Promise<void> {
  const carried = (await settingsOf(source, like.name)).flatMap(({ name, value, source: origin }) =>
    origin === 'topic' && CARRIED.test(name) && value !== null ? [[name, value]] : [],
  )
  const configs = { ...Object.fromEntries(carried), 'message.timestamp.type': 'CreateTime' }
  succeeded(await target.admin.topics.create([{ name, partitions: like.partitions.length, configs }]))
  await target.retrying(() => target.topic(name, { fresh: true }))
  printNotice(`created ${name} with ${counted(like.partitions.length, 'partition')}`)
}

/**
 * Returns the target's `max.message.bytes`, and warns if the broker will overwrite the timestamps of copied records.
 */
export async function inspectTarget(target: Client, name: string): Promise<{ readonly batchBytesMax: number }> {
  const settings = new Map((await settingsOf(target, name)).map(({ name, value }) => [name, value]))
  if (settings.get('message.timestamp.type') === 'LogAppendTime') {
    printNotice(`${name} has message.timestamp.type=LogAppendTime: the copies get new timestamps`)
  }
  return { batchBytesMax: Number(settings.get('max.message.bytes') ?? 1024 * 1024) }
}

/** Returns a topic's settings, or none if the user may read and write the topic but lacks DescribeConfigs. */
async function settingsOf(client: Client, name: string) {
  try {
    return succeeded(await client.admin.configs.describe([{ type: 'topic', name }]))[0]!.settings
  } catch (error) {
    if (!(error instanceof KafkaError) || error.errorName !== 'TOPIC_AUTHORIZATION_FAILED') throw error
    printNotice(`not authorized to describe the settings of ${name}; continuing without them`)
    return []
  }
}
