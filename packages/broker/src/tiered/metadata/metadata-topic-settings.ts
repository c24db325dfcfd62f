import type { BrokerConfig } from '@ottla/broker-config'
import { REMOTE_LOG_METADATA } from '../../replica/log-config.ts'

const TOPIC_PREFIX = 'remote.log.metadata.topic.'

/**
 * Describes `__remote_log_metadata` for CreateTopics, from the `rlmm.config.` settings. Also returns the names of those
 * settings that Ottla does not use. Throws if a value is invalid.
 */
export function describeMetadataTopic(config: BrokerConfig) {
  const prefix = config.remoteLogMetadataManagerImplPrefix
  const unused = new Set([...config.layers.static.keys()].filter((name) => name.startsWith(prefix)))
  const integer = (suffix: string, min: number, fallback: number) => {
    const name = prefix + TOPIC_PREFIX + suffix
    const text = config.layers.static.get(name)
    unused.delete(name)
    if (text === undefined) return fallback
    if (/^-?\d+$/.test(text) && Number.isSafeInteger(Number(text)) && Number(text) >= min) return Number(text)
    throw new RangeError(`${name}=${text}: expected an integer of at least ${min}`)
  }
  // Kafka's default is always 3, with which a single node could not use tiered storage without a further setting.
  const replicationFactor = integer('replication.factor', 1, Math.min(3, config.offsetsTopicReplicationFactor))
  const configs = {
    'cleanup.policy': 'delete',
    'retention.ms': integer('retention.ms', -1, -1),
    'retention.bytes': -1,
    'min.insync.replicas': integer('min.isr', 1, Math.min(2, replicationFactor)),
    'remote.storage.enable': false,
    'unclean.leader.election.enable': false,
    // A local segment is deleted because of a record in this topic, so that record must survive a power loss.
    'flush.messages': 1,
  }
  const topic = {
    name: REMOTE_LOG_METADATA,
    numPartitions: integer('num.partitions', 1, 50),
    replicationFactor,
    configs: Object.entries(configs).map(([name, value]) => ({ name, value: String(value) })),
  }
  return { topic, unused: [...unused] }
}
