import { asExtension, extensionIn } from '@ottla/protocol'
import {
  createTopicsApi,
  type DescribeConfigsResponse,
  describeConfigsApi,
  incrementalAlterConfigsApi,
  listConfigResourcesApi,
} from '@ottla/protocol/messages'
import { settingTime, settingTimeQuery } from '@ottla/protocol/records'
import { ConnectionError } from '../connection/connection-error.ts'
import { describeCode } from '../errors.ts'
import type { Router } from '../routing.ts'
import { Codes, type WordOf } from './codes.ts'
import { askEach, type Place } from './requests/ask-each.ts'
import { readValidateOnly } from './requests/validate-only.ts'
import { indexBy } from './results/index-by.ts'
import { type Outcome, outcomesOf } from './results/outcome.ts'
import { throwIfFailed } from './results/throw-if-failed.ts'
import type { CheckOptions } from './topics.ts'

/** The first ListConfigResources version that can list types other than client metrics. */
const TYPES_FROM = 1
const CHECK_TIMEOUT_MS = 30_000

const resourceTypes = new Codes({ topic: 2, broker: 4, 'broker-logger': 8, 'client-metrics': 16, group: 32 })

/** A resource that has settings, such as a topic, broker or group. */
export interface ConfigResource {
  /** The kind of resource, such as `topic` or `broker`. */
  readonly type: WordOf<typeof resourceTypes>
  /** A topic name, a group id, a broker id, or '' for the cluster-wide broker default. */
  readonly name: string
}

/** A change to one setting. `append` and `subtract` apply to list settings, and `delete` needs no value. */
export interface ConfigChange {
  /** The name of the setting. */
  readonly name: string
  /** `set` replaces the value, and `delete` restores the default. `append` and `subtract` change a list. */
  readonly operation: 'set' | 'delete' | 'append' | 'subtract'
  /** The value to set, append or subtract. */
  readonly value?: string
}

const operations = new Codes({ set: 0, delete: 1, append: 2, subtract: 3 })

/** The sources of a configuration value and their protocol codes. */
const sources = new Codes({
  topic: 1,
  'dynamic-broker': 2,
  'dynamic-default-broker': 3,
  'static-broker': 4,
  default: 5,
  'dynamic-broker-logger': 6,
  'client-metrics': 7,
  group: 8,
})
/** Where the value of a setting is defined. */
export type ConfigSource = WordOf<typeof sources> | 'unknown'

const types = new Codes({
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
})

/** The effective value of one setting, and its source. */
export interface ConfigSetting {
  /** The name of the setting. */
  readonly name: string
  /** `null` if the setting is sensitive or has no value. */
  readonly value: string | null
  /** Where the value comes from, such as the topic's own settings or the broker's default. */
  readonly source: ConfigSource
  /** Whether the setting cannot be changed while the broker runs. */
  readonly isReadOnly: boolean
  /** Whether the value is a secret, which the broker does not return. */
  readonly isSensitive: boolean
  /** The type of the value. */
  readonly type: WordOf<typeof types> | 'unknown'
  /** All sources that define this setting, in order of precedence. Requires `includeSynonyms`. */
  readonly synonyms: readonly {
    /** The name of the setting. */
    readonly name: string
    /** The value in that source. */
    readonly value: string | null
    /** Where the value comes from, such as the topic's own settings or the broker's default. */
    readonly source: ConfigSource
  }[]
  /** The broker's description of the setting, if it was requested. */
  readonly documentation: string | undefined
  /**
   * When the setting got its current value. Requires the option `includeTimes`. If `isExact` is false, only an upper
   * bound is known: the value was set at some point before `timeMs`.
   */
  readonly since?: {
    /** The time of the change, in milliseconds since 1970. */
    readonly timeMs: number
    /** False if the value was set at an unknown time before `timeMs`. */
    readonly isExact: boolean
  }
}

/** The options of `admin.configs.describe`. */
export interface DescribeConfigsOptions {
  /** The names of the settings to describe. Defaults to all. */
  readonly names?: readonly string[]
  /** Also reports every source that defines each setting. */
  readonly includeSynonyms?: boolean
  /** Also reports the description of each setting. */
  readonly includeDocumentation?: boolean
  /** Also reports when each dynamic setting was last changed. Only Ottla's brokers support this. */
  readonly includeTimes?: boolean
}

/** The changes to the settings of one resource. */
export interface ConfigChanges {
  /** The topic, broker or other resource that has the settings. */
  readonly resource: ConfigResource
  /** The changes to make. Other settings keep their values. */
  readonly changes: readonly ConfigChange[]
}

/**
 * Describes and alters the settings of topics, brokers, groups and client metrics. Available as `client.admin.configs`.
 *
 * @example
 * ```ts
 * import { type Client, succeeded } from '@ottla/client'
 *
 * declare const client: Client
 * succeeded(
 *   await client.admin.configs.alter([
 *     {
 *       resource: { type: 'topic', name: 'orders' },
 *       changes: [{ name: 'retention.ms', operation: 'set', value: '86400000' }],
 *     },
 *   ]),
 * )
 * ```
 */
export class ConfigAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** Returns the settings of each resource. */
  async describe(
    resources: readonly ConfigResource[],
    { names, includeSynonyms = false, includeDocumentation = false, includeTimes = false }: DescribeConfigsOptions = {},
  ): Promise<Outcome<{ resource: ConfigResource }, { settings: readonly ConfigSetting[] }>[]> {
    const configurationKeys = names === undefined ? null : [...names]
    const described = await askEach<ConfigResource, { settings: ConfigSetting[] }>(this.#router, resources, {
      place: placesOf,
      ask: async (connection, asked) => {
        const wanted = asked.map((resource) => ({ ...configRequestOf(resource), configurationKeys }))
        const hasTags = connection.versionFor(describeConfigsApi) >= describeConfigsApi.request.flexibleFrom
        const unknownTags = includeTimes && hasTags ? asExtension(settingTimeQuery, {}) : []
        const request = { resources: wanted, includeSynonyms, includeDocumentation, unknownTags }
        const { results } = await connection.send(describeConfigsApi, request)
        const byResource = indexBy(results, resourceKey)
        return asked.map((resource) => {
          const result = byResource.get(resourceKey(configRequestOf(resource)))
          return result && (errorOf(result, resource) ?? { settings: result.configs.map(settingOf) })
        })
      },
    })
    return outcomesOf(
      resources.map((resource) => ({ resource })),
      described,
    )
  }

  /**
   * Returns the settings that a new topic of this name would have. Requires permission to create the topic and to
   * describe its settings. Throws TOPIC_ALREADY_EXISTS if the topic exists.
   */
  ofNewTopic(name: string): Promise<Omit<ConfigSetting, 'type' | 'documentation'>[]> {
    return this.#router.retrying(async () => {
      const topics = [{ name, numPartitions: 1, replicationFactor: 1 }]
      const response = await this.#router.send(createTopicsApi, {
        topics,
        validateOnly: true,
        timeoutMs: CHECK_TIMEOUT_MS,
      })
      const { errorCode, errorMessage, topicConfigErrorCode, configs } = response.topics[0]!
      throwIfFailed(errorCode || topicConfigErrorCode, errorMessage, `topic ${name}`)
      return (configs ?? []).map(({ name, value, readOnly: isReadOnly, isSensitive, configSource }) => {
        return { name, value, isReadOnly, isSensitive, source: sources.wordOf(configSource), synonyms: [] }
      })
    })
  }

  /** Changes the given settings and leaves the others unchanged. The changes to one resource are applied atomically. */
  async alter(
    changes: readonly ConfigChanges[],
    options: CheckOptions = {},
  ): Promise<Outcome<{ resource: ConfigResource }>[]> {
    const validateOnly = readValidateOnly(options)
    const altered = await askEach<ConfigChanges, object>(this.#router, changes, {
      place: async (items) => placesOf(items.map(({ resource }) => resource)),
      ask: async (connection, asked) => {
        const resources = asked.map(({ resource, changes }) => ({
          ...configRequestOf(resource),
          configs: changes.map(({ name, operation, value = null }) => ({
            name,
            value,
            configOperation: operations.codeOf(operation),
          })),
        }))
        const { responses } = await connection.send(incrementalAlterConfigsApi, { resources, validateOnly })
        const byResource = indexBy(responses, resourceKey)
        return asked.map(({ resource }) => {
          const result = byResource.get(resourceKey(configRequestOf(resource)))
          return result && (errorOf(result, resource) ?? {})
        })
      },
    })
    return outcomesOf(
      changes.map(({ resource }) => ({ resource })),
      altered,
    )
  }

  /**
   * Lists the configurable resources of the given types, or of all types. Brokers before Kafka 4.1 can list only client
   * metrics.
   */
  async resources(types: readonly ConfigResource['type'][] = []): Promise<ConfigResource[]> {
    return this.#router.retrying(async () => {
      const connection = await this.#router.anyConnection()
      const isOld = connection.versionFor(listConfigResourcesApi) < TYPES_FROM
      if (isOld && !(types.length === 1 && types[0] === 'client-metrics')) {
        const { host, port } = connection
        throw new ConnectionError('unsupported-version', `${host}:${port} can list client metrics only`)
      }
      const codes = types.map((type) => resourceTypes.codeOf(type))
      const response = await connection.send(listConfigResourcesApi, isOld ? {} : { resourceTypes: codes })
      throwIfFailed(response.errorCode)
      return response.configResources.flatMap(({ resourceName: name, resourceType }) => {
        const type = resourceTypes.wordOf(resourceType)
        return type === 'unknown' ? [] : [{ type, name }]
      })
    })
  }
}

/** Routes a broker's own settings to that broker, and all other resources to any broker. */
async function placesOf(resources: readonly ConfigResource[]): Promise<Place[]> {
  const isOfOne = ({ type, name }: ConfigResource) => /^broker/.test(type) && name !== ''
  return resources.map((resource) => (isOfOne(resource) ? Number(resource.name) : 'any'))
}

interface Named {
  readonly resourceType: number
  readonly resourceName: string
}

/** Converts a resource to its type code and name in a request. */
export function configRequestOf({ type, name }: ConfigResource): Named {
  return { resourceType: resourceTypes.codeOf(type), resourceName: name }
}

function resourceKey({ resourceType, resourceName }: Named): string {
  return `${resourceType} ${resourceName}`
}

function errorOf(
  result: { readonly errorCode: number; readonly errorMessage: string | null },
  resource: ConfigResource,
) {
  // Brokers send an empty message for an unknown topic.
  return describeCode(result.errorCode, `${resource.type} ${resource.name}`, result.errorMessage)
}

function settingOf(entry: DescribeConfigsResponse['results'][number]['configs'][number]): ConfigSetting {
  const { name, value, documentation } = entry
  const since = extensionIn(settingTime, entry)
  return {
    name,
    value,
    isReadOnly: entry.readOnly,
    isSensitive: entry.isSensitive,
    source: sources.wordOf(entry.configSource),
    type: types.wordOf(entry.configType),
    synonyms: entry.synonyms.map(({ name, value, source }) => ({ name, value, source: sources.wordOf(source) })),
    documentation: documentation ?? undefined,
    ...(since && { since: { timeMs: since.timeMs, isExact: since.isExact } }),
  }
}
