/** The topics that `KAFKA_CREATE_TOPICS` and Debezium's `CREATE_TOPICS` declare. */
import { type Environment, isContainer } from '@ottla/app-kit/environment'
import type { Broker } from '@ottla/broker'
import { type Logger, messageOf, type Platform, sleepOn } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { replacedImages } from './replaced-images.ts'

type Topic = Parameters<Broker['createTopic']>[0]

const RETRY_MS = 1_000
const ENTRY = /^([\w.-]+)(?::(\d{1,9})?(?::(\d{1,4})?(?::([a-z,]*))?)?)?$/
const PERMANENT = [
  'INVALID_TOPIC_EXCEPTION',
  'INVALID_PARTITIONS',
  'INVALID_CONFIG',
  'INVALID_REQUEST',
  'POLICY_VIOLATION',
]

/** As in the original images, a malformed entry is logged and does not stop the broker. */
export function readDeclaredTopics(env: Environment, logger: Logger): Topic[] {
  // wurstmeister's manual writes a line break as $'\n'.
  const separators = (env.KAFKA_CREATE_TOPICS_SEPARATOR || ',').replace(/^\$'(\\n|\n)'$/, '\n')
  return replacedImages.flatMap(({ topicsVariable: variable }) => {
    if (variable === undefined || !(variable.startsWith('KAFKA_') || isContainer(env))) return []
    // Quotes stay in the value if a compose file lists its variables as NAME="value".
    const list = (env[variable] ?? '').replace(/["']/g, '')
    const entries = [...separators].reduce((parts, one) => parts.flatMap((part) => part.split(one)), [list])
    return entries.flatMap((entry) => {
      if (entry.trim() === '') return []
      const [, name, partitions = -1, replicas = -1, policy] = ENTRY.exec(entry.trim()) ?? []
      if (name === undefined) {
        const expected = 'name:partitions:replicas[:cleanup.policy]'
        logger.error({ variable, entry, expected }, 'cannot create a declared topic')
        return []
      }
      const configs = policy ? [{ name: 'cleanup.policy', value: policy }] : []
      return [{ name, numPartitions: Number(partitions), replicationFactor: Number(replicas), configs }]
    })
  })
}

/**
 * Resolves after one attempt for each topic, and retries in the background. A topic may need brokers that start only
 * when this one is ready.
 */
export async function createDeclaredTopics(
  topics: readonly Topic[],
  broker: Pick<Broker, 'createTopic'>,
  { clock, logger }: Pick<Platform, 'clock' | 'logger'>,
  signal: AbortSignal,
): Promise<void> {
  const create = async (topic: Topic, lastReason?: string): Promise<void> => {
    if (signal.aborted) return
    try {
      await broker.createTopic(topic)
      logger.info({ topic: topic.name }, 'a declared topic exists')
    } catch (error) {
      const fields = { topic: topic.name, reason: messageOf(error) }
      if (error instanceof KafkaError && PERMANENT.includes(error.errorName))
        return logger.error(fields, 'cannot create a declared topic')
      if (fields.reason !== lastReason) logger.warn(fields, 'cannot create a declared topic yet; retrying')
      void sleepOn(clock, RETRY_MS).then(() => create(topic, fields.reason))
    }
  }
  await Promise.all(topics.map((topic) => create(topic)))
}
