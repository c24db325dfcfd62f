import { pushAll } from '@ottla/platform'
import { type ConfigProblem, describeProblem, type SettingTexts } from '@ottla/platform/config'
import type { BrokerConfig, ConfigLayers, ConfigWarning, ResolvedSettings } from './broker-config.ts'
import { type BrokerSettings, brokerDefinition, brokerSettingOf } from './definitions.ts'
import { findKnownNames } from './known-names.ts'
import { OPEN_LISTENERS_WARNING, openListeners, openListenersProblem } from './open-listeners.ts'
import { type ProvidersOf, resolveReferences, withoutSecrets } from './references.ts'
import { checkRules, resolveBrokerSettings } from './rules.ts'
import { topicDefaultsOf } from './topic-config.ts'
import { rejectedSettings } from './unsupported-settings.ts'

export type ParsedBrokerConfig =
  | { readonly config: BrokerConfig; readonly problems: readonly []; readonly warnings: readonly ConfigWarning[] }
  | {
      readonly config: undefined
      readonly problems: readonly string[]
      readonly warnings: readonly ConfigWarning[]
    }

export interface ParseOptions {
  /** Settings that take precedence over the properties file. */
  overrides?: SettingTexts
  /** The host name of this machine, which is advertised for a listener with an empty host. */
  hostName?: string
  /** Resolves a log directory, which may be relative, to an absolute path. */
  pathOf?: (folder: string) => string
  /** Builds the config providers. Without it, any reference to a config provider is an error. */
  providersOf?: ProvidersOf
}

/**
 * Parses and validates the settings of a broker. If all are valid, the result has a `config`. Otherwise `problems` has
 * one line for each invalid setting, stating what was expected.
 */
export function parseBrokerConfig(properties: SettingTexts, options: ParseOptions = {}): ParsedBrokerConfig {
  const written = new Map<string, string>()
  for (const [name, text] of [...properties, ...(options.overrides ?? [])]) written.set(name, text.trim())
  const resolved = resolveReferences(written, options.providersOf)
  if ('problem' in resolved) return { config: undefined, problems: [resolved.problem], warnings: [] }
  const parsed = parseTexts(resolved.texts, options)
  if (parsed.config !== undefined) return parsed
  return { ...parsed, problems: parsed.problems.map((problem) => withoutSecrets(problem, resolved.secrets)) }
}

function parseTexts(texts: Map<string, string>, options: ParseOptions): ParsedBrokerConfig {
  const nodeIdNames = shareNodeId(texts)
  if (texts.has('remote.log.storage.url') && !texts.has('remote.log.storage.system.enable')) {
    texts.set('remote.log.storage.system.enable', 'true')
  }
  const { config: settings, problems } = brokerDefinition.parse(texts)
  const badValues = problemsAsWritten(problems, nodeIdNames)
  const { warnings, problems: badPrefixed } = findKnownNames(texts)
  const lines = [...badValues, ...badPrefixed].map(describeProblem)
  // Invalid values are replaced by their defaults and validation continues, so that one run reports all problems.
  const isIdentified = !problems.some(({ name }) => placeholders.has(name))
  const known = isIdentified ? settings : brokerDefinition.parse(new Map([...texts, ...placeholders])).config
  const { settings: resolved, problems: badShapes } = resolveBrokerSettings(
    known,
    texts,
    options.hostName ?? 'localhost',
    options.pathOf,
  )
  pushAll(lines, badShapes)
  // Rules that span several settings can only be checked if the node's id and roles are valid.
  if (isIdentified) pushAll(lines, checkRules(settings, resolved, texts))
  pushAll(
    lines,
    rejectedSettings(texts).map(({ name, text, because }) => `${name}=${text} cannot be honoured: ${because}`),
  )
  const open = known.allowInsecureListeners ? [] : openListeners(resolved.listeners, texts)
  if (open.length > 0 && known.allowInsecureListeners === false) lines.push(openListenersProblem(open))
  else if (open.length > 0) warnings.push({ message: OPEN_LISTENERS_WARNING, settings: open })
  // An invalid schema registry URL is only a warning, because only topics with schema validation need the registry.
  if (known.confluentSchemaRegistryUrl?.split(',').some((url) => !isHttpUrl(url.trim()))) {
    warnings.push({ message: REGISTRY_URL_WARNING, settings: ['confluent.schema.registry.url'] })
  }
  if (known.processRoles.includes('broker') && known.brokerHeartbeatIntervalMs * 2 > known.brokerSessionTimeoutMs) {
    warnings.push({
      message: HEARTBEAT_WARNING,
      settings: ['broker.heartbeat.interval.ms', 'broker.session.timeout.ms'],
    })
  }
  if (
    !known.processRoles.includes('broker') &&
    resolved.controllerListenerNames.includes(known.interBrokerListenerName?.toUpperCase() ?? '')
  ) {
    warnings.push({ message: INTER_BROKER_WARNING, settings: ['inter.broker.listener.name'] })
  }
  if (lines.length === 0) {
    const layers: ConfigLayers = { static: texts, dynamicDefault: new Map(), dynamicBroker: new Map() }
    return { config: assemble(settings, resolved, layers), problems: [], warnings }
  }
  return { config: undefined, problems: lines, warnings }
}

const HEARTBEAT_WARNING =
  'the interval is over half of the session timeout, so one lost heartbeat can fence this broker'
const INTER_BROKER_WARNING = 'a controller listener has no effect here, and Apache Kafka would not start with it'
const REGISTRY_URL_WARNING = 'not a list of http:// or https:// URLs; topics with schema validation accept no records'

function isHttpUrl(text: string): boolean {
  return /^https?:\/\//i.test(text) && URL.canParse(text)
}

/** `node.id` and `broker.id` are synonyms. If only one is set, copies its value to the other and returns both names. */
function shareNodeId(texts: Map<string, string>): { shared: string; written: string } | undefined {
  for (const [shared, written] of [
    ['node.id', 'broker.id'],
    ['broker.id', 'node.id'],
  ] as const) {
    const text = texts.get(written)
    if (text === undefined || texts.has(shared)) continue
    texts.set(shared, text)
    return { shared, written }
  }
  return undefined
}

/** Reports an invalid node id only once, under the name that the operator used. */
function problemsAsWritten(
  problems: readonly ConfigProblem[],
  names: { shared: string; written: string } | undefined,
): readonly ConfigProblem[] {
  if (names === undefined) return problems
  // If both `node.id` and `broker.id` are invalid, report `node.id`, whose message states the expected range more
  // precisely.
  const hasNodeIdProblem = problems.some(({ name }) => name === 'node.id')
  return problems
    .filter(({ name }) => !(hasNodeIdProblem && name === 'broker.id'))
    .map((problem) => (problem.name === names.shared ? { ...problem, name: names.written } : problem))
}

/**
 * Placeholders for required settings that are missing or invalid, so that the other settings can still be validated.
 */
const placeholders: SettingTexts = new Map([
  ['process.roles', 'broker,controller'],
  ['node.id', '0'],
  ['controller.listener.names', 'CONTROLLER'],
])

/**
 * Returns the config with the dynamic settings from the metadata log applied. Per-broker settings override cluster-wide
 * defaults, and read-only settings keep their startup values. A value that cannot be parsed (another version may have
 * accepted it) is not applied, and is returned as a problem to log.
 */
export function withDynamicConfigs(
  config: BrokerConfig,
  dynamic: { readonly allBrokers: SettingTexts; readonly thisBroker: SettingTexts },
): { config: BrokerConfig; problems: ConfigProblem[] } {
  const texts = new Map(config.layers.static)
  for (const layer of [dynamic.allBrokers, dynamic.thisBroker]) {
    for (const [name, text] of layer) {
      const setting = brokerSettingOf(name)?.setting
      if (setting === undefined || setting.updateMode === 'read-only') continue
      // A choice from a later Kafka, such as a new codec, is skipped as in `resolveTopicConfig`.
      const value = setting.type.read(text)
      if (typeof value !== 'string' || setting.type.isAmongChoices(value)) texts.set(name, text.trim())
    }
  }
  const { config: settings, problems } = brokerDefinition.read(texts)
  // These fields keep their startup values, which contain the resolved host name and working directory.
  // `DynamicListeners` applies changes to `listeners`.
  const { listeners, advertisedListeners, advertisedControllerListeners, logDirPaths, metadataLogDir } = config
  const pathOf = (folder: string) => logDirPaths.get(folder) ?? folder
  const resolved = {
    ...resolveBrokerSettings(settings, texts, '', pathOf).settings,
    listeners,
    advertisedListeners,
    advertisedControllerListeners,
    interBrokerListenerName: config.interBrokerListenerName,
    controllerSecurityProtocol: config.controllerSecurityProtocol,
    metadataLogDir,
  }
  const layers: ConfigLayers = {
    static: config.layers.static,
    dynamicDefault: dynamic.allBrokers,
    dynamicBroker: dynamic.thisBroker,
  }
  return { config: assemble(settings, resolved, layers), problems }
}

function assemble(settings: BrokerSettings, resolved: ResolvedSettings, layers: ConfigLayers): BrokerConfig {
  const config = { ...settings, ...resolved, layers }
  return Object.freeze({ ...config, topicDefaults: topicDefaultsOf(config) })
}
