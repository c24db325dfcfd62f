import type { SettingTexts } from '@ottla/platform/config'
import type { BrokerConfig } from './broker-config.ts'
import { groupSessionProblem, groupValuesOutOfLimits } from './group-values.ts'
import { tieredTopicProblem } from './tiering-rules.ts'
import { resolveTopicConfig } from './topic-config.ts'

/** Checks the rules that span several settings of a topic. Each value has already been validated by itself. */
export function topicRuleProblem(broker: BrokerConfig, own: SettingTexts): string | undefined {
  const { config } = resolveTopicConfig(broker, own)
  if (config.minCompactionLagMs > config.maxCompactionLagMs) {
    return `min.compaction.lag.ms (${config.minCompactionLagMs}) is larger than max.compaction.lag.ms (${config.maxCompactionLagMs})`
  }
  return tieredTopicProblem(broker, config)
}

/** Checks a group's overrides against the broker's limits and against each other. */
export function groupRuleProblem(broker: BrokerConfig, own: SettingTexts): string | undefined {
  const [first] = groupValuesOutOfLimits(broker, own)
  if (first === undefined) return groupSessionProblem(broker, own)
  const { name, value, inForce } = first
  const [words, bound] = value < inForce ? ['at least', 'min'] : ['at most', 'max']
  return `${name} must be ${words} group.${name.replace(/\.(num\.)?/, `.${bound}.`)}, which is ${inForce}`
}
