import { describeConfigsApi } from '@ottla/protocol/messages'
import { BATCH_HEADER_BYTES, type RecordHeader } from '@ottla/protocol/record'
import type { Cluster } from '../cluster.ts'
import { ConnectionError } from '../connection/connection-error.ts'
import { BatchWriter, batchBytesFor, type FieldBytes } from './batching/batch-writer.ts'

export interface RecordToCheck {
  readonly key: FieldBytes
  readonly value: FieldBytes
  readonly headers: readonly RecordHeader[]
  readonly timestamp: number
}

/** The settings of a topic for which a broker rejects single records. */
export interface TopicLimits {
  readonly batchBytesMax: number
  readonly requiresKey: boolean
  readonly timestampMinMs: number
  readonly timestampMaxMs: number
}

const TOPIC_RESOURCE = 2
/** Kafka's defaults, without a limit on timestamps, which differs between versions. */
const defaults = {
  'max.message.bytes': '1048588',
  'cleanup.policy': 'delete',
  'message.timestamp.type': 'CreateTime',
  'message.timestamp.before.max.ms': 'Infinity',
  'message.timestamp.after.max.ms': 'Infinity',
}

/** Fetches a topic's limits. Returns the defaults if the broker does not disclose them, for example for lack of an ACL. */
export async function fetchTopicLimits(cluster: Cluster, topic: string, timeoutMs: number): Promise<TopicLimits> {
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configurationKeys: Object.keys(defaults) }]
  const describe = async () => {
    const connection = await cluster.connection('any', 'control')
    try {
      return (await connection.send(describeConfigsApi, { resources })).results[0]?.configs ?? []
    } catch (error) {
      if (error instanceof ConnectionError && error.kind === 'unsupported-version') return []
      throw error
    }
  }
  const configs = await cluster.retrying(describe, { timeoutMs })
  const setting = (name: keyof typeof defaults) => configs.find((one) => one.name === name)?.value ?? defaults[name]
  const rangeMs = (side: 'before' | 'after') =>
    setting('message.timestamp.type') === 'CreateTime' ? Number(setting(`message.timestamp.${side}.max.ms`)) : Infinity
  return {
    batchBytesMax: Number(setting('max.message.bytes')),
    requiresKey: setting('cleanup.policy').includes('compact'),
    timestampMinMs: cluster.clock.now() - rangeMs('before'),
    timestampMaxMs: cluster.clock.now() + rangeMs('after'),
  }
}

/** Whether a broker with these limits accepts each record in a batch of its own. */
export async function acceptsEach(
  { batchBytesMax, requiresKey, timestampMinMs, timestampMaxMs }: TopicLimits,
  records: Iterable<RecordToCheck>,
  compress: (bytes: Uint8Array) => Uint8Array | Promise<Uint8Array>,
): Promise<boolean> {
  for (const { key, value, headers, timestamp } of records) {
    if (requiresKey && key === null) return false
    // -1 means that the record has no timestamp.
    if (timestamp !== -1 && (timestamp < timestampMinMs || timestamp > timestampMaxMs)) return false
    const bytesMax = batchBytesFor(key, value, headers)
    if (bytesMax <= batchBytesMax) continue
    const writer = new BatchWriter(Buffer.allocUnsafeSlow(bytesMax))
    writer.append(timestamp, key, value, headers)
    if (BATCH_HEADER_BYTES + (await compress(writer.records)).length > batchBytesMax) return false
  }
  return true
}
