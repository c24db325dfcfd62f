import type { SettingTexts } from '@ottla/platform/config'
import type { BrokerConfig } from './broker-config.ts'
import { groupSessionProblem, groupValuesOutOfLimits } from './group-values.ts'
import { resolveTopicConfig } from './topic-config.ts'

/** Checks the rules that span several settings of a topic. Each value has already been validated by itself. */
export function topicRuleProblem(broker: BrokerConfig, own: SettingTexts): string | undefined {
  const { config } = resolveTopicConfig(broker, own)
  if (config.minCompactionLagMs > config.maxCompactionLagMs) {
    return `min.compaction.lag.ms (${config.minCompactionLagMs}) is larger than max.compaction.lag.ms (${config.maxCompactionLagMs})`
  }
  if (config.remoteStorageEnable && !broker.remoteLogStorageSystemEnable) {
    return 'remote.storage.enable is true and this cluster has no remote storage'
  }
  return undefined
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
  return 'without remote.storage.enable the records in remote storage are lost; set remote.log.delete.on.disable=true to accept that'
}

/** Checks a group's overrides against the broker's limits and against each other. */
export function groupRuleProblem(broker: BrokerConfig, own: SettingTexts): string | undefined {
  const [first] = groupValuesOutOfLimits(broker, own)
  if (first === undefined) return groupSessionProblem(broker, own)
  const { name, value, inForce } = first
  const [words, bound] = value < inForce ? ['at least', 'min'] : ['at most', 'max']
  return `${name} must be ${words} group.${name.replace(/\.(num\.)?/, `.${bound}.`)}, which is ${inForce}`
}
