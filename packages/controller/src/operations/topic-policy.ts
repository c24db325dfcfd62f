import { type BrokerConfig, matchesTopicPattern, parseConfigRule, resolveTopicConfig } from '@ottla/broker-config'
import { isReservedTopic } from '@ottla/metadata'
import { camelCase, type SettingTexts } from '@ottla/platform/config'
import { KafkaError } from '@ottla/protocol'
import type { ControllerState } from './operation.ts'

/**
 * Returns a state in which the rules for new topics do not apply. A topic that is linked or restored may be older than
 * they are, and can change neither its name nor its partition count.
 */
export function withoutTopicRules(state: ControllerState, limits: Partial<BrokerConfig> = {}): ControllerState {
  const { image, nextOffset, random, aclIndex, ignoresCase } = state
  const config = { ...state.config, topicPolicyExemptNames: ['*'], maxPartitionsPerTopic: undefined, ...limits }
  return { image, nextOffset, random, aclIndex, ignoresCase, config, configIn: (other) => state.configIn(other) }
}

/** Throws POLICY_VIOLATION if the `topic.policy` settings do not allow this new topic. */
export function checkNewTopicPolicy(
  config: BrokerConfig,
  topic: string,
  replicationFactor: number,
  settings: SettingTexts,
): void {
  const names = config.topicPolicyNames
  if (names.length > 0 && !isExempt(config, topic) && !matchesTopicPattern(names, topic)) {
    reject(`the name of topic ${topic} matches none of topic.policy.names: ${names.join(', ')}`)
  }
  checkReplicationPolicy(config, topic, replicationFactor)
  checkConfigPolicy(config, topic, settings)
}

export function checkReplicationPolicy(config: BrokerConfig, topic: string, replicationFactor: number): void {
  const min = config.topicPolicyMinReplicationFactor
  if (replicationFactor >= min || isExempt(config, topic)) return
  reject(
    `topic ${topic} would have a replication factor of ${replicationFactor}, and topic.policy.min.replication.factor is ${min}`,
  )
}

/**
 * Checks a topic's effective settings, including inherited ones, against `topic.policy.configs`. For an existing topic,
 * `before` has its current overrides. Only the values that change are then checked, so that a topic that is older than
 * a rule can still be altered.
 */
export function checkConfigPolicy(
  config: BrokerConfig,
  topic: string,
  after: SettingTexts,
  before?: SettingTexts,
): void {
  if (config.topicPolicyConfigs.length === 0 || isExempt(config, topic)) return
  const resolve = (own: SettingTexts): Readonly<Record<string, unknown>> => resolveTopicConfig(config, own).config
  const [values, oldValues] = [resolve(after), before && resolve(before)]
  for (const text of config.topicPolicyConfigs) {
    const rule = parseConfigRule(text)
    // Only a controller of another kind, such as Apache Kafka's, can have stored a rule without validating it.
    if (rule === undefined) reject(`topic.policy.configs has the invalid rule ${text}; correct that setting`)
    const field = camelCase(rule.name)
    const value = values[field]
    if (rule.allows(value) || (oldValues !== undefined && String(oldValues[field]) === String(value))) continue
    const shown = after.get(rule.name) ?? `${value} by default`
    reject(`topic ${topic} would have ${rule.name}=${shown}, and topic.policy.configs requires ${text}`)
  }
}

/** The brokers create some topics for themselves, and could not work if a policy rejected them. */
function isExempt(config: BrokerConfig, topic: string): boolean {
  return (
    isReservedTopic(topic, config) ||
    topic === '__remote_log_metadata' ||
    matchesTopicPattern(config.topicPolicyExemptNames, topic)
  )
}

function reject(detail: string): never {
  throw new KafkaError('POLICY_VIOLATION', detail)
}
