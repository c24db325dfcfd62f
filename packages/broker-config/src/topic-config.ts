import { type ConfigProblem, camelCase, type SettingTexts, UNREADABLE } from '@ottla/platform/config'
import type { BrokerConfig } from './broker-config.ts'
import { inheritedFields, type TopicConfig, topicDefinition } from './definitions.ts'

const inherited = inheritedFields(topicDefinition.settings)
const MAX_DIFFERENCE = 'message.timestamp.difference.max.ms'

/** Builds the config of a topic without overrides from the broker's settings. */
export function topicDefaultsOf(broker: Omit<BrokerConfig, 'topicDefaults'>): TopicConfig {
  const { config } = topicDefinition.read(new Map())
  const defaults: Record<string, unknown> = { ...config }
  const brokerFields = broker as unknown as Record<string, unknown>
  for (const { field, brokerField } of inherited) defaults[field] = brokerFields[brokerField]
  return Object.freeze(defaults) as TopicConfig
}

/**
 * Builds the config of a topic from its overrides. They were validated when they were set, possibly by another version
 * or by Kafka, so ranges are not checked again. A value that cannot be parsed keeps the default and is returned as a
 * problem to log.
 */
export function resolveTopicConfig(
  broker: BrokerConfig,
  own: SettingTexts,
): { config: TopicConfig; problems: ConfigProblem[] } {
  if (own.size === 0) return { config: broker.topicDefaults, problems: [] }
  const fields: Record<string, unknown> = { ...broker.topicDefaults }
  const problems: ConfigProblem[] = []
  for (const [name, text] of own) {
    const type = topicDefinition.settings.get(name)?.type
    if (type === undefined) continue
    const value = type.read(text)
    if (value === UNREADABLE) problems.push({ name, value: text, expected: type.expected })
    else fields[camelCase(name)] = value
  }
  applyFormerDifference(fields, own)
  if (fields.internalSegmentBytes !== undefined) fields.segmentBytes = fields.internalSegmentBytes
  return { config: Object.freeze(fields) as TopicConfig, problems }
}

/**
 * Uses a topic's `message.timestamp.difference.max.ms` (a Kafka 3.9 setting) as the value of
 * `message.timestamp.before.max.ms` and `message.timestamp.after.max.ms`, unless the topic sets those itself.
 */
function applyFormerDifference(fields: Record<string, unknown>, own: SettingTexts): void {
  if (!own.has(MAX_DIFFERENCE)) return
  const difference = fields.messageTimestampDifferenceMaxMs
  if (!own.has('message.timestamp.before.max.ms')) fields.messageTimestampBeforeMaxMs = difference
  if (!own.has('message.timestamp.after.max.ms')) fields.messageTimestampAfterMaxMs = difference
}
