import { type BrokerConfig, describeTopicConfig, topicDefinition } from '@ottla/broker-config'
import type { ConfigSetting } from '@ottla/client'
import { isLinkedSetting } from '@ottla/controller'

/**
 * These settings are copied even if they are only the source's defaults. With this cluster's defaults instead, the copy
 * could lose records that the source keeps, or reject records that the source accepts.
 */
const INHERITED = new Set([
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'delete.retention.ms',
  'min.compaction.lag.ms',
  'max.message.bytes',
  'message.timestamp.type',
  'compression.type',
  'max.compaction.lag.ms',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
])

/** With a default in place of one of these, the copy could delete records, so an invalid value blocks its topic. */
const RETAINING = /retention|^cleanup\.policy$/
const CENTURY_MS = String(100 * 365 * 24 * 3_600_000)

/**
 * Compares a topic's settings on the source with the overrides of its copy, which are `undefined` for a new topic.
 * Returns the changes, and the names of the source's overrides that are not copied.
 */
export function compareSettings(
  config: BrokerConfig,
  source: readonly ConfigSetting[],
  own: ReadonlyMap<string, string> | undefined,
) {
  const defaults = new Map(describeTopicConfig(config, new Map()).map(({ name, value }) => [name, value]))
  const wanted = new Map<string, string>()
  const skipped: string[] = []
  for (const { name, value: described, source: origin } of source) {
    if (described === null) continue
    // With -1, Redpanda keeps tombstones for ever.
    const value = name === 'delete.retention.ms' && described === '-1' ? CENTURY_MS : described
    const type = topicDefinition.settings.get(name)?.type
    if (name === 'min.insync.replicas') {
      if (own === undefined && Number(value) > Number(defaults.get(name))) wanted.set(name, value)
    } else if (!isLinkedSetting(name) || type === undefined) {
      if (origin === 'topic') skipped.push(name)
    } else if (origin === 'topic' || (INHERITED.has(name) && value !== defaults.get(name))) {
      if ('value' in type.parse(value) || RETAINING.test(name)) wanted.set(name, value)
      else skipped.push(`${name}=${value}`)
    }
  }
  const changes = [...new Set([...wanted.keys(), ...[...(own?.keys() ?? [])].filter(isLinkedSetting)])]
    .filter((name) => wanted.get(name) !== own?.get(name))
    .map((name) => ({ name, value: wanted.get(name) ?? null }))
  return { changes, skipped }
}
