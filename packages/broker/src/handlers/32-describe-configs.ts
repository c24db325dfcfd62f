import {
  configSources,
  type DescribedSetting,
  describeBrokerConfig,
  describeBrokerDefaults,
  describeClientMetricsConfig,
  describeGroupConfig,
  describeTopicConfig,
} from '@ottla/broker-config'
import { topicNameProblem } from '@ottla/controller'
import { ConfigResourceType } from '@ottla/metadata'
import { inTurns } from '@ottla/platform'
import { asExtension, errorCodes, extensionIn, KafkaError } from '@ottla/protocol'
import { type DescribeConfigsRequest, type DescribeConfigsResponse, describeConfigsApi } from '@ottla/protocol/messages'
import { settingTime, settingTimeQuery } from '@ottla/protocol/records'
import type { NodeContext } from '../server/context.ts'
import { defineNodeHandler } from '../server/handler.ts'
import { ResponseBudget } from '../server/limits/message-limits.ts'
import type { SettingTimes } from '../setting-times.ts'
import { describeLoggers, isBrokerId } from './admin/broker-logger.ts'
import { CHUNK_LENGTH } from './admin/map-in-chunks.ts'

type Resource = DescribeConfigsRequest['resources'][number]
type Result = DescribeConfigsResponse['results'][number]

/**
 * The most elements to decode in Ottla's extension of DescribeConfigs, with which a client asks when each config was
 * last changed. The extension has no arrays, so this limits only its tagged fields.
 */
const TAGS_MAX = 100

/** Handles DescribeConfigs: returns each config's value, source and type. */
export const handler = defineNodeHandler<DescribeConfigsRequest, DescribeConfigsResponse>({
  api: describeConfigsApi,

  handle(request, context) {
    const describe = (times?: SettingTimes) => {
      const budget = new ResponseBudget('settings')
      const entries = new Entries(request, context.apiVersion)
      const results: Result[] = []
      const add = (resource: Resource) => {
        const described = result(resource, entries, context, times)
        budget.spend(described.configs.length)
        results.push(described)
      }
      const { resources } = request
      if (resources.length > CHUNK_LENGTH)
        return inTurns(context.broker.clock, resources, add).then(() => ({ results }))
      for (const resource of resources) add(resource)
      return { results }
    }
    const isTimed = extensionIn(settingTimeQuery, request, TAGS_MAX) !== undefined
    const loading = isTimed ? context.broker.settingTimes?.() : undefined
    return loading?.then(async (times) => describe((await times.catchUp()) ? times : undefined)) ?? describe()
  },

  failed({ resources }, errorCode, _context, detail) {
    const error = { errorCode, errorMessage: detail ?? '' }
    return {
      results: resources.map(({ resourceType, resourceName }) => ({ resourceType, resourceName, ...error })),
    }
  },
})

function result(resource: Resource, entries: Entries, context: NodeContext, times: SettingTimes | undefined): Result {
  const { resourceType, resourceName } = resource
  const who = { resourceType, resourceName }
  try {
    const settings = settingsOf(resource, entries, context)
    if (!Array.isArray(settings))
      return { resourceType, resourceName, errorCode: settings.code, errorMessage: settings.message, configs: [] }
    const configs = settings.map((setting) => {
      const described = entries.of(resourceType, setting)
      const time = times && timeOf(setting, resource, context.broker.brokerId, times)
      return time === undefined ? described : { ...described, unknownTags: asExtension(settingTime, time) }
    })
    return { ...who, errorCode: errorCodes.NONE, errorMessage: '', configs }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { ...who, errorCode: error.code, errorMessage: error.message, configs: [] }
  }
}

/** Returns its errors, because throwing one for each of very many resources takes seconds. */
function settingsOf(
  resource: Resource,
  entries: Entries,
  context: NodeContext,
): DescribedSetting[] | Pick<KafkaError, 'code' | 'message'> {
  const { access, broker } = context
  // `broker.config` already includes the dynamic configs of the current metadata image.
  const { config } = broker
  const { resourceType, resourceName } = resource
  const { own } = access.settings('DESCRIBE_CONFIGS', resource)
  // An empty list of names means all configs, as null does.
  const names = resource.configurationKeys?.length ? resource.configurationKeys : null
  const shared = (describe: () => DescribedSetting[]) =>
    own.size === 0 && names === null ? entries.defaultsOf(resourceType, describe) : describe()
  switch (resourceType) {
    case ConfigResourceType.TOPIC: {
      const problem = topicNameProblem(resourceName)
      if (problem !== undefined) return { code: errorCodes.INVALID_TOPIC_EXCEPTION, message: problem }
      if (typeof access.topics.named('DESCRIBE_CONFIGS', resourceName) !== 'string') {
        return shared(() => describeTopicConfig(config, own, names))
      }
      // As in Kafka, an unknown topic gets an error code without a message.
      return { code: errorCodes.UNKNOWN_TOPIC_OR_PARTITION, message: '' }
    }
    case ConfigResourceType.BROKER:
      if (resourceName === '') return describeBrokerDefaults(own, names)
      if (isBrokerId(resourceName, broker.brokerId)) return describeBrokerConfig(config, names)
      return {
        code: errorCodes.INVALID_REQUEST,
        message: `the request is for broker '${resourceName}', but was sent to broker ${broker.brokerId}`,
      }
    case ConfigResourceType.BROKER_LOGGER:
      return describeLoggers(resourceName, names, context)
    case ConfigResourceType.CLIENT_METRICS:
      if (resourceName !== '') return describeClientMetricsConfig(own, names)
      return { code: errorCodes.INVALID_REQUEST, message: 'the name of the subscription is empty' }
    case ConfigResourceType.GROUP:
      if (resourceName !== '') return shared(() => describeGroupConfig(config, own, names))
      return { code: errorCodes.INVALID_REQUEST, message: 'the name of the group is empty' }
    default:
      return { code: errorCodes.INVALID_REQUEST, message: `resources of type ${resourceType} have no settings` }
  }
}

/**
 * Returns the time at which a config's effective value was set. The value may be the resource's own, or inherited from
 * a dynamic broker config.
 */
function timeOf({ synonyms: [inForce] }: DescribedSetting, resource: Resource, brokerId: number, times: SettingTimes) {
  switch (inForce?.source) {
    case configSources.dynamicTopic:
    case configSources.group:
    case configSources.clientMetrics:
      return times.of(resource.resourceType, resource.resourceName, inForce.name)
    case configSources.dynamicBroker:
      return times.of(ConfigResourceType.BROKER, String(brokerId), inForce.name)
    case configSources.dynamicDefaultBroker:
      return times.of(ConfigResourceType.BROKER, '', inForce.name)
    default:
      return undefined
  }
}

/**
 * Builds the config entries of one response. Inherited configs are the same for most resources, so their entries are
 * shared.
 */
class Entries {
  readonly #request: DescribeConfigsRequest
  readonly #apiVersion: number
  readonly #defaults = new Map<number, DescribedSetting[]>()
  readonly #inherited = new Map<number, Map<string, Entry>>()

  constructor(request: DescribeConfigsRequest, apiVersion: number) {
    this.#request = request
    this.#apiVersion = apiVersion
  }

  /** Returns the cached configs of a resource that has no overrides. */
  defaultsOf(resourceType: number, describe: () => DescribedSetting[]): DescribedSetting[] {
    const settings = this.#defaults.get(resourceType) ?? describe()
    this.#defaults.set(resourceType, settings)
    return settings
  }

  of(resourceType: number, setting: DescribedSetting): Entry {
    const inherits = resourceType === ConfigResourceType.TOPIC || resourceType === ConfigResourceType.GROUP
    const isOwn = setting.source === configSources.dynamicTopic || setting.source === configSources.group
    if (!inherits || isOwn) return entry(setting, this.#request, this.#apiVersion)
    const byName = this.#inherited.get(resourceType) ?? new Map<string, Entry>()
    const found = byName.get(setting.name) ?? entry(setting, this.#request, this.#apiVersion)
    this.#inherited.set(resourceType, byName.set(setting.name, found))
    return found
  }
}

type Entry = ReturnType<typeof entry>

function entry(
  setting: DescribedSetting,
  { includeSynonyms, includeDocumentation }: DescribeConfigsRequest,
  apiVersion: number,
) {
  return {
    name: setting.name,
    value: setting.value,
    readOnly: setting.isReadOnly,
    // From version 1, `configSource` replaces `isDefault`.
    isDefault: apiVersion === 0 && setting.isDefault,
    configSource: setting.source,
    isSensitive: setting.isSensitive,
    synonyms: includeSynonyms ? setting.synonyms.map(({ name, value, source }) => ({ name, value, source })) : [],
    configType: setting.type,
    documentation: includeDocumentation ? setting.documentation : null,
  }
}
