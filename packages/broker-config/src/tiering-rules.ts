import type { SettingTexts } from '@ottla/platform/config'
import type { BrokerConfig } from './broker-config.ts'
import { type BrokerSettings, brokerDefinition, type TopicConfig } from './definitions.ts'
import { resolveTopicConfig } from './topic-config.ts'

/** The value of `local.retention.ms` and `local.retention.bytes` that stands for the topic's total retention. */
export const SAME_AS_TOTAL = -2
const UNLIMITED = -1
const METADATA_MANAGER = 'remote.log.metadata.manager.class.name'

/** Checks the tiered storage settings of a node at startup. The store checks its own settings when it is opened. */
export function* checkTiering(settings: BrokerSettings, texts: SettingTexts): Generator<string> {
  const hasUrl = settings.remoteLogStorageUrl !== undefined
  if (hasUrl && texts.get('remote.log.storage.system.enable')?.toLowerCase() === 'false') {
    yield 'remote.log.storage.system.enable=false: expected true or no value, because remote.log.storage.url is set'
  }
  if (!settings.remoteLogStorageSystemEnable || !settings.processRoles.includes('broker')) return
  if (!hasUrl && settings.remoteLogStorageManagerClassName === undefined) {
    yield 'remote.log.storage.url is missing: expected the store for tiered storage, such as s3://BUCKET/PREFIX'
  }
  if (
    settings.remoteLogMetadataManagerClassName !== brokerDefinition.settings.get(METADATA_MANAGER)?.type.defaultText
  ) {
    yield `${METADATA_MANAGER}=${settings.remoteLogMetadataManagerClassName} cannot be honoured: Ottla loads no Java classes, and keeps the metadata in __remote_log_metadata`
  }
}

/** Checks the settings of a tiered topic, in the same order as Kafka. */
export function tieredTopicProblem(broker: BrokerConfig, topic: TopicConfig): string | undefined {
  if (!topic.remoteStorageEnable) return undefined
  if (!broker.remoteLogStorageSystemEnable) {
    return 'remote.storage.enable is true and this cluster has no remote storage; set remote.log.storage.url on every node'
  }
  if (topic.cleanupPolicy.includes('compact')) {
    return 'remote.storage.enable needs cleanup.policy=delete or an empty policy; a compacted topic cannot be tiered'
  }
  const limits = [
    { name: 'retention.bytes', local: topic.localRetentionBytes, total: topic.retentionBytes },
    { name: 'retention.ms', local: topic.localRetentionMs, total: topic.retentionMs },
  ] as const
  for (const { name, local, total } of limits) {
    const problem = excessProblem(`local.${name}`, local, name, total)
    if (problem !== undefined) return problem
  }
  const lags = { 'retention.bytes': topic.remoteCopyLagBytes, 'retention.ms': topic.remoteCopyLagMs }
  for (const { name, local, total } of limits) {
    const lagName = name.replace('retention', 'remote.copy.lag')
    const problem = excessProblem(
      lagName,
      Math.max(lags[name], 0),
      `local.${name}`,
      local === SAME_AS_TOTAL ? total : local,
    )
    if (problem !== undefined) return problem
  }
  const different = limits.find(({ local, total }) => local !== SAME_AS_TOTAL && local !== total)
  if (!topic.remoteLogCopyDisable || different === undefined) return undefined
  return `with remote.log.copy.disable=true, local.${different.name} must be -2 or equal ${different.name}, because no more segments are copied`
}

/** Checks the broker's defaults for local retention against its defaults for total retention. */
export function localRetentionProblem(broker: BrokerConfig): string | undefined {
  return (
    excessProblem('log.local.retention.ms', broker.logLocalRetentionMs, 'log.retention.ms', broker.logRetentionMs) ??
    excessProblem(
      'log.local.retention.bytes',
      broker.logLocalRetentionBytes,
      'log.retention.bytes',
      broker.logRetentionBytes,
    )
  )
}

/**
 * As in Kafka, a topic's tiered storage can be disabled only if `remote.log.delete.on.disable` is true, which confirms
 * that the remote records may be deleted.
 */
export function tieringChangeProblem(
  broker: BrokerConfig,
  before: SettingTexts,
  after: SettingTexts,
): string | undefined {
  if (!resolveTopicConfig(broker, before).config.remoteStorageEnable) return undefined
  const { remoteStorageEnable, remoteLogDeleteOnDisable } = resolveTopicConfig(broker, after).config
  if (remoteStorageEnable || remoteLogDeleteOnDisable) return undefined
  return 'without remote.storage.enable the records in remote storage are lost; set remote.log.delete.on.disable=true to accept that, or remote.log.copy.disable=true to keep them and stop copying'
}

function excessProblem(localName: string, local: number, totalName: string, total: number): string | undefined {
  if (total < 0 || (local !== UNLIMITED && local <= total)) return undefined
  return `${localName} (${local === UNLIMITED ? '-1, no limit' : local}) must not be more than ${totalName} (${total})`
}
