import type { ConfigChange, ConfigSetting } from '@ottla/client'
import type { Flow } from '../flow.ts'
import { nameFilter } from '../name-filter.ts'
import type { SourceConfig } from '../settings.ts'
import { partitionCounts, replicatedTopics } from './replicated-topics.ts'

/** Topic config values by name. Null means that the target's default applies. */
type TopicConfigs = ReadonlyMap<string, string | null>

/** A topic that is created with these configs takes the source topic's id, and with it the source's remote segments. */
const RESTORE_PREFIX = 'remote.log.restore.'

/** Returns the configs that the remote topics should have, keyed by source topic. */
export async function wantedConfigs(flow: Flow<SourceConfig>, topics: readonly string[]) {
  const { config } = flow
  const isCopied = nameFilter(['.*'], config['config.properties.blacklist'] ?? config['config.properties.exclude'])
  const copiesDefaults = config['use.defaults.from'].toLowerCase() === 'source'
  const found = new Map<string, TopicConfigs>()
  const errors = new Map<string, Error>()
  for (const outcome of await flow.client('source').admin.configs.describe(topics.map(resourceOf))) {
    if (outcome.error !== undefined) {
      errors.set(outcome.resource.name, outcome.error)
      continue
    }
    const entries = outcome.settings
      .filter(
        ({ name, isReadOnly, isSensitive, source }) =>
          isCopied(name) &&
          !name.startsWith(RESTORE_PREFIX) &&
          !isReadOnly &&
          !isSensitive &&
          source !== 'static-broker',
      )
      .map(({ name, value, source }) => [name, source === 'default' && !copiesDefaults ? null : value] as const)
    found.set(outcome.resource.name, new Map(entries))
  }
  return { found, errors }
}

/** Updates remote topics whose configs differ from their source topics. */
export async function syncConfigs(flow: Flow<SourceConfig>): Promise<void> {
  const { policy, logger } = flow
  const { configs } = flow.client('target').admin
  const warn = (topic: string, error: Error) =>
    logger.warn({ topic, reason: error.message }, 'could not copy the configs of a topic')
  const [sources, copies] = await Promise.all([partitionCounts(flow, 'source'), partitionCounts(flow, 'target')])
  const topics = [...sources.keys()]
    .filter(replicatedTopics(flow))
    .filter((topic) => copies.has(policy.remoteTopic(topic)))
  const { found, errors } = await wantedConfigs(flow, topics)
  for (const [topic, error] of errors) warn(topic, error)
  const wanted = new Map([...found].map(([topic, values]) => [policy.remoteTopic(topic), values]))
  const updates = (await configs.describe([...wanted.keys()].map(resourceOf))).flatMap((outcome) => {
    const { resource } = outcome
    if (outcome.error !== undefined) warn(resource.name, outcome.error)
    const changes = outcome.error === undefined ? changesOf(wanted.get(resource.name)!, outcome.settings) : []
    return changes.length === 0 ? [] : [{ resource, changes }]
  })
  for (const { resource, error } of await configs.alter(updates)) {
    if (error !== undefined) warn(resource.name, error)
    else logger.info({ topic: resource.name }, 'copied the configs of a topic')
  }
}

/**
 * Computes config changes. Only configs that the target knows are compared, because the clusters may run different
 * releases.
 */
function changesOf(wanted: TopicConfigs, present: readonly ConfigSetting[]): ConfigChange[] {
  return present.flatMap(({ name, value: presentValue, source }): ConfigChange[] => {
    const value = wanted.get(name)
    if (value === undefined) return []
    if (value === null) return source === 'topic' ? [{ name, operation: 'delete' }] : []
    return source === 'topic' && value === presentValue ? [] : [{ name, operation: 'set', value }]
  })
}

function resourceOf(name: string) {
  return { type: 'topic', name } as const
}
