import { maskUrlPasswords, pushAll } from '@ottla/platform'
import { configTypes, setting as defineSetting, type Setting, type SettingTexts, string } from '@ottla/platform/config'
import type { BrokerConfig, ConfigLayers } from './broker-config.ts'
import { canonicalText } from './canonical-text.ts'
import {
  brokerDefinition,
  brokerSettingOf,
  clientMetricsDefinition,
  groupDefinition,
  topicDefinition,
} from './definitions.ts'
import { UNLIMITED } from './limits.ts'
import { auditSettings } from './settings/audit.ts'
import { balancerSettings } from './settings/balancer.ts'
import { clusterLinkSettings } from './settings/cluster-links.ts'
import { topicPolicySettings } from './settings/topic-policy.ts'
import { findFormerLimit } from './topic-config.ts'

/** The source of a config value, numbered as in DescribeConfigs. */
export const configSources = {
  unknown: 0,
  dynamicTopic: 1,
  dynamicBroker: 2,
  dynamicDefaultBroker: 3,
  staticBroker: 4,
  default: 5,
  dynamicBrokerLogger: 6,
  clientMetrics: 7,
  group: 8,
} as const

const UNKNOWN_TYPE = 0
/** Stands for a setting of a topic, group or subscription that a later release has stored. */
const UNKNOWN_SETTING = defineSetting(
  string(),
  'cluster-wide',
  'This release does not know the setting, and it has no effect.',
)

export interface DescribedSynonym {
  readonly name: string
  readonly value: string | null
  readonly source: number
}

/** One entry of a DescribeConfigs response. */
export interface DescribedSetting {
  readonly name: string
  /** null for a setting that is unset, secret or unknown. */
  readonly value: string | null
  readonly isReadOnly: boolean
  readonly isSensitive: boolean
  readonly isDefault: boolean
  readonly source: number
  readonly type: number
  readonly documentation: string | null
  /** Every source of the value, in order of precedence. */
  readonly synonyms: readonly DescribedSynonym[]
}

/** The requested config keys, or null for all. */
type Names = readonly string[] | null

/** Describes this broker's settings, including dynamic ones. Internal settings are listed only if they are set. */
export function describeBrokerConfig({ layers }: BrokerConfig, names: Names = null): DescribedSetting[] {
  const listed = names ?? [...listedBrokerNames(layers)].toSorted()
  return listed.flatMap((name) => {
    const known = brokerSettingOf(name)
    const isSet = layersOf(layers).some(({ texts }) => texts.has(name))
    if (!isSet && (known === undefined || known.baseName !== name)) return []
    return [describeBrokerSetting(name, known?.setting, layers)]
  })
}

/** Describes the cluster-wide dynamic defaults, that is, the broker resource with the empty name. */
export function describeBrokerDefaults(dynamicDefault: SettingTexts, names: Names = null): DescribedSetting[] {
  const layers = { static: new Map(), dynamicDefault, dynamicBroker: new Map() }
  return [...dynamicDefault.keys()]
    .filter((name) => names === null || names.includes(name))
    .toSorted()
    .map((name) => {
      const described = describeBrokerSetting(name, brokerSettingOf(name)?.setting, layers)
      const synonyms = described.synonyms.filter(({ source }) => source !== configSources.default)
      // Kafka does not parse the values of this resource.
      return { ...described, value: displayValue(name, dynamicDefault.get(name)!), synonyms }
    })
}

/** Lists the settings of the properties file that have no effect, because the cluster stores another value for them. */
export function findHiddenSettings({ layers }: BrokerConfig) {
  return [...layers.static].flatMap(([name, text]) => {
    const setting = brokerSettingOf(name)?.setting
    if (setting === undefined) return []
    // A setting in a finer unit also hides this one.
    const names = synonymNames(name)
    for (const storedName of names.slice(0, names.indexOf(name) + 1)) {
      const stored = layers.dynamicBroker.get(storedName) ?? layers.dynamicDefault.get(storedName)
      if (stored === undefined || brokerSettingOf(storedName)?.setting.updateMode === 'read-only') continue
      if (storedName === name && canonicalText(setting, stored) === canonicalText(setting, text)) return []
      const format = (key: string, value: string) => `${key}=${displayValue(key, value) ?? '[redacted]'}`
      return [{ inFile: format(name, text), stored: format(storedName, stored) }]
    }
    return []
  })
}

/** Describes the settings of a topic whose overrides are `own`. */
export function describeTopicConfig(broker: BrokerConfig, own: SettingTexts, names: Names = null): DescribedSetting[] {
  return describeInherited(topicDefinition.settings, broker, own, configSources.dynamicTopic, names)
}

/** Describes the settings of a group whose overrides are `own`. */
export function describeGroupConfig(broker: BrokerConfig, own: SettingTexts, names: Names = null): DescribedSetting[] {
  return describeInherited(groupDefinition.settings, broker, own, configSources.group, names)
}

/** Describes the settings of a client metrics subscription. */
export function describeClientMetricsConfig(own: SettingTexts, names: Names = null): DescribedSetting[] {
  return selectSettings(clientMetricsDefinition.settings, own, names).map(([name, setting]) => {
    const text = own.get(name)
    const synonyms = text === undefined ? [] : [{ name, value: text, source: configSources.clientMetrics }]
    return describe(name, setting, { value: text ?? setting.type.defaultText ?? null, synonyms, isReadOnly: false })
  })
}

function describeInherited(
  settings: ReadonlyMap<string, Setting>,
  broker: BrokerConfig,
  own: SettingTexts,
  ownSource: number,
  names: Names,
): DescribedSetting[] {
  const brokerTexts = layersOf(broker.layers).map(({ texts }) => texts)
  return selectSettings(settings, own, names).map(([name, setting]) => {
    const text = own.get(name)
    const fromBroker = setting.synonym === undefined ? [] : brokerSynonyms(setting.synonym, broker.layers)
    const fromSelf =
      setting.synonym === undefined && ownSource === configSources.group ? defaultSynonym(name, setting) : []
    const synonyms = [
      ...(text === undefined ? [] : [{ name, value: canonicalText(setting, text), source: ownSource }]),
      ...fromBroker,
      ...fromSelf,
    ]
    const value = text ?? findFormerLimit(name, brokerTexts, 'log.') ?? inheritedValue(setting, broker) ?? null
    return describe(name, setting, { value, synonyms, isReadOnly: false })
  })
}

/**
 * Returns the value that a topic or group inherits from the broker. If the broker's setting uses another unit (hours
 * instead of milliseconds), the converted value is returned.
 */
function inheritedValue(setting: Setting, broker: BrokerConfig): string | null | undefined {
  const { synonym } = setting
  if (synonym === undefined) return setting.type.defaultText
  const [first] = brokerSynonyms(synonym, broker.layers)
  if (first !== undefined && first.name === synonym) return first.value
  const coarser = coarserUnits[synonym]
  if (coarser === undefined) return brokerDefinition.settings.get(synonym)?.type.defaultText
  return coarser(broker)
}

const coarserUnits: Readonly<Record<string, (broker: BrokerConfig) => string>> = {
  'log.roll.ms': (broker) => String(broker.logRollMs),
  'log.roll.jitter.ms': (broker) => String(broker.logRollJitterMs),
  'log.retention.ms': (broker) => String(broker.logRetentionMs),
  'log.flush.interval.ms': ({ logFlushIntervalMs }) =>
    logFlushIntervalMs === Infinity ? UNLIMITED : String(logFlushIntervalMs),
}

function selectSettings(settings: ReadonlyMap<string, Setting>, own: SettingTexts, names: Names): [string, Setting][] {
  const unknown = [...own.keys()].flatMap((name): [string, Setting][] =>
    settings.has(name) ? [] : [[name, UNKNOWN_SETTING]],
  )
  return [...settings, ...unknown]
    .filter(([name, { isInternal, isLegacy }]) =>
      names === null ? own.has(name) || !(isInternal || isLegacy) : names.includes(name),
    )
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
}

/**
 * Settings that are not in Kafka's config definition: Kafka reads them directly, or does not have them. They are listed
 * only if they are set, and without a default.
 */
const UNLISTED: readonly string[] = [
  'metrics.listen',
  'min.insync.replicas.follow.file',
  'group.lag.history.enable',
  'allow.insecure.listeners',
  'socket.sendfile.enable',
  'network.threads.mode',
  'log.dir.io.timeout.ms',
  'log.direct.write.max.bytes',
  'log.truncated.retention.bytes',
  'log.truncated.retention.ms',
  'max.incremental.fetch.session.cache.bytes',
  'unclean.handover.enable',
  ...Object.keys(auditSettings),
  ...Object.keys(balancerSettings),
  ...Object.keys(clusterLinkSettings),
  ...Object.keys(topicPolicySettings),
  'group.streams.topology.description.enable',
  'super.users',
  'allow.everyone.if.no.acl.found',
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
]

function listedBrokerNames(layers: ConfigLayers): Set<string> {
  const names = new Set<string>()
  for (const [name, { isInternal, isLegacy }] of brokerDefinition.settings) {
    if (!isInternal && !isLegacy && !UNLISTED.includes(name)) names.add(name)
  }
  for (const { texts } of layersOf(layers)) for (const name of texts.keys()) names.add(name)
  return names
}

function describeBrokerSetting(name: string, setting: Setting | undefined, layers: ConfigLayers): DescribedSetting {
  const synonyms = brokerSynonyms(name, layers)
  const [first] = synonyms
  // As in Kafka, a setting with a listener prefix is reported as read-only.
  const isOwnSetting = brokerDefinition.settings.has(name)
  return describe(name, setting, {
    value: first !== undefined && first.name === name ? first.value : null,
    synonyms,
    isReadOnly: !isOwnSetting || setting?.updateMode === 'read-only',
  })
}

/**
 * Lists the synonyms of a broker setting: first the setting itself, then its variants in coarser units. If the setting
 * itself has no value, Kafka lists no synonyms. For example, log.retention.ms is reported as null even when
 * log.retention.hours is set.
 */
function brokerSynonyms(name: string, layers: ConfigLayers): DescribedSynonym[] {
  const names = synonymNames(name)
  const synonyms: DescribedSynonym[] = []
  for (const { texts, source } of layersOf(layers)) {
    for (const synonym of names) {
      const text = texts.get(synonym)
      if (text !== undefined) synonyms.push({ name: synonym, value: displayValue(synonym, text), source })
    }
  }
  for (const synonym of names) {
    const setting = brokerDefinition.settings.get(synonym)
    if (setting !== undefined && !UNLISTED.includes(synonym)) pushAll(synonyms, defaultSynonym(synonym, setting))
  }
  const start = synonyms.findIndex((synonym) => synonym.name === name)
  return start === -1 ? [] : synonyms.slice(start)
}

function defaultSynonym(name: string, { type }: Setting): DescribedSynonym[] {
  const text = type.defaultText
  return typeof text === 'string' ? [{ name, value: text, source: configSources.default }] : []
}

const unitFamilies: readonly (readonly string[])[] = [
  ['log.roll.ms', 'log.roll.hours'],
  ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
  ['log.flush.interval.ms', 'log.flush.scheduler.interval.ms'],
  ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
]

function synonymNames(name: string): readonly string[] {
  const family = unitFamilies.find((names) => names.includes(name))
  if (family !== undefined) return family
  const baseName = brokerSettingOf(name)?.baseName ?? name
  return baseName === name ? [name] : [name, baseName]
}

function displayValue(name: string, text: string): string | null {
  return isSensitive(brokerSettingOf(name)?.setting) ? null : maskUrlPasswords(text)
}

/** Unknown settings count as sensitive, because one may be a plugin's password. */
function isSensitive(setting: Setting | undefined): boolean {
  return setting === undefined || setting.type.type === 'password'
}

function layersOf(layers: ConfigLayers): { texts: SettingTexts; source: number }[] {
  return [
    { texts: layers.dynamicBroker, source: configSources.dynamicBroker },
    { texts: layers.dynamicDefault, source: configSources.dynamicDefaultBroker },
    { texts: layers.static, source: configSources.staticBroker },
  ]
}

function describe(
  name: string,
  setting: Setting | undefined,
  { value, synonyms, isReadOnly }: { value: string | null; synonyms: readonly DescribedSynonym[]; isReadOnly: boolean },
): DescribedSetting {
  const source = synonyms[0]?.source ?? configSources.default
  return {
    name,
    value: isSensitive(setting) || value === null ? null : maskUrlPasswords(canonicalText(setting!, value)),
    isReadOnly,
    isSensitive: isSensitive(setting),
    isDefault: source === configSources.default,
    source,
    type: setting === undefined ? UNKNOWN_TYPE : configTypes[setting.type.type],
    documentation: setting?.text ?? null,
    synonyms,
  }
}
