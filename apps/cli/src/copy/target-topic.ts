import { type Client, succeeded, type TopicMetadata } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { InputError } from '../errors/user-errors.ts'
import { counted } from '../output/amounts.ts'
import { printNotice } from '../output/status-line.ts'

/** The topic settings that are copied to a new target. Others, such as `min.insync.replicas`, depend on the cluster. */
const CARRIED =
  /^(cleanup\.policy|compression\.type|max\.message\.bytes|(delete\.)?retention\.(ms|bytes)|m(in|ax)\.compaction\.lag\.ms)$/

/** Creates a topic with the source's partition count and its overrides for retention, compaction and size. */
export async function createLike(source: Client, like: TopicMetadata, target: Client, name: string): Promise<void> {
  const settings = await settingsOf(source, like.name)
  // The brokers' retention could delete records that the source keeps.
  if (settings === undefined) {
    throw new InputError(
      `cannot create ${name} like ${like.name}, because this user lacks DescribeConfigs on the topic ${like.name}; grant that, or create ${name} first`,
    )
  }
  const carried = settings.flatMap(({ name, value, source: origin }) =>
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
  const described = await settingsOf(target, name)
  if (described === undefined)
    printNotice(`this user lacks DescribeConfigs on the topic ${name}, so it is not known whether it keeps timestamps`)
  const settings = new Map(described?.map(({ name, value }) => [name, value]))
  if (settings.get('message.timestamp.type') === 'LogAppendTime') {
    printNotice(`${name} has message.timestamp.type=LogAppendTime: the copies get new timestamps`)
  }
  return { batchBytesMax: Number(settings.get('max.message.bytes') ?? 1024 * 1024) }
}

/** Returns a topic's settings, or undefined if the user may read and write the topic but lacks DescribeConfigs. */
async function settingsOf(client: Client, name: string) {
  try {
    return succeeded(await client.admin.configs.describe([{ type: 'topic', name }]))[0]!.settings
  } catch (error) {
    if (!(error instanceof KafkaError) || error.errorName !== 'TOPIC_AUTHORIZATION_FAILED') throw error
    return undefined
  }
}
