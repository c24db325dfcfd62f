import { type BrokerConfig, resolveTopicConfig, subjectStrategies } from '@ottla/broker-config'
import { ConfigResourceType, type MetadataImage, parseConfigKey } from '@ottla/metadata'
import type { SchemaPlace } from './schema-ids.ts'

/** The schema requirements for a topic's keys and values. A part is `undefined` if it is not validated. */
export interface SchemaRequirements {
  readonly key: SchemaPlace | undefined
  readonly value: SchemaPlace | undefined
}

const switches = ['confluent.key.schema.validation', 'confluent.value.schema.validation']

/**
 * The topics that require schema validation, by name. The result is cached, because configs change rarely and every
 * produce request needs it.
 */
export class ValidatedTopics {
  #configs: MetadataImage['configs'] | undefined
  #topics: ReadonlyMap<string, SchemaRequirements> = new Map()

  of({ configs }: Pick<MetadataImage, 'configs'>, broker: BrokerConfig): ReadonlyMap<string, SchemaRequirements> {
    if (configs === this.#configs) return this.#topics
    const topics = new Map<string, SchemaRequirements>()
    for (const [name, settings] of configs) {
      if (!switches.some((one) => settings.has(one))) continue
      const { resourceType, resourceName: topic } = parseConfigKey(name)
      if (resourceType !== ConfigResourceType.TOPIC) continue
      const { config } = resolveTopicConfig(broker, settings)
      const keyStrategy = subjectStrategies[config.confluentKeySubjectNameStrategy]
      const valueStrategy = subjectStrategies[config.confluentValueSubjectNameStrategy]
      const key: SchemaPlace = { topic, part: 'key', strategy: keyStrategy }
      const value: SchemaPlace = { topic, part: 'value', strategy: valueStrategy }
      const former = this.#topics.get(topic)
      topics.set(topic, {
        key: config.confluentKeySchemaValidation ? same(former?.key, key) : undefined,
        value: config.confluentValueSchemaValidation ? same(former?.value, value) : undefined,
      })
    }
    this.#configs = configs
    this.#topics = topics
    return topics
  }
}

/** Reuses the previous object if nothing changed, because schema id caches are keyed by its identity. */
function same(former: SchemaPlace | undefined, now: SchemaPlace): SchemaPlace {
  return former?.strategy === now.strategy ? former : now
}
