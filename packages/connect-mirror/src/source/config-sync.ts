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
  /** The values from the files of the source's brokers. As in Kafka, they are not copied. */
  const inherited = new Map<string, readonly ConfigSetting[]>()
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
    inherited.set(
      outcome.resource.name,
      outcome.settings.filter(({ name, source }) => source === 'static-broker' && isCopied(name)),
    )
  }
  return { found, inherited, errors }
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
  const { found, inherited, errors } = await wantedConfigs(flow, topics)
  for (const [topic, error] of errors) warn(topic, error)
  const sourceNames = new Map([...found.keys()].map((topic) => [policy.remoteTopic(topic), topic]))
  const updates = (await configs.describe([...sourceNames.keys()].map(resourceOf))).flatMap((outcome) => {
    const { resource } = outcome
    const topic = sourceNames.get(resource.name)!
    if (outcome.error !== undefined) warn(resource.name, outcome.error)
    else warnOfShorterRetention(flow, resource.name, inherited.get(topic)!, outcome.settings)
    const changes = outcome.error === undefined ? changesOf(found.get(topic)!, outcome.settings) : []
    return changes.length === 0 ? [] : [{ resource, changes }]
  })
  for (const { resource, error } of await configs.alter(updates)) {
    if (error !== undefined) warn(resource.name, error)
    else logger.info({ topic: resource.name }, 'copied the configs of a topic')
  }
}

function warnOfShorterRetention(
  { logger }: Flow<SourceConfig>,
  topic: string,
  inherited: readonly ConfigSetting[],
  present: readonly ConfigSetting[],
): void {
  const limitOf = (value: unknown) => (Number(value) < 0 ? Infinity : Number(value))
  for (const { name, value: source } of inherited) {
    const target = present.find((setting) => setting.name === name)?.value
    const keepsLess =
      name === 'cleanup.policy'
        ? target?.split(',').some((policy) => !source?.includes(policy.trim()))
        : name.startsWith('retention.') && limitOf(target) < limitOf(source)
    if (keepsLess)
      logger.warn(
        { topic, config: name, source, target },
        "a remote topic deletes records that the source keeps by its brokers' settings; set this config on either topic",
      )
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
