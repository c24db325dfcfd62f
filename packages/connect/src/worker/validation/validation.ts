import { messageOf, splitList } from '@ottla/platform'
import { answerConfig } from '../../config/config-answer.ts'
import { type ConfigDef, type ConfigKey, type Properties, validateConfig } from '../../config/config-def.ts'
import { findRejectedSettings, rejectSettings } from '../../config/original-settings.ts'
import { definedEntries, withPrefix } from '../../config/properties.ts'
import type { SettingProblems, SourcePlugin } from '../../define/connector.ts'
import { JavaPattern } from '../../java-formats.ts'
import type { Plugin } from '../../plugin.ts'
import { clientRoles } from '../../runtime/clients.ts'
import { describePipeline } from '../../runtime/pipeline-steps.ts'
import { ALIASES_MAX, type ConnectorPlugin, knownPlugin, versionProblem } from '../../runtime/plugins.ts'
import { redact } from '../../runtime/redaction.ts'
import { topicCreation } from '../../runtime/source/topic-creation.ts'
import { conditionSettings, settingsOf, versionSetting } from '../../settings/connector-settings.ts'
import { optional, required } from '../../settings/setting.ts'
import { taskSettings } from '../../settings/worker-settings.ts'
import { isSecretName, type Resolved } from '../secrets.ts'
import { callConnector, isExactlyOnce, type WorkerParts } from '../worker-parts.ts'
import { findUnusedSettings } from './unused-settings.ts'
import { askForWarnings, errorOfWarning, type ValidationWarning } from './warnings.ts'
import { listWeakenings } from './weakenings.ts'

/** The response of `PUT /connector-plugins/{name}/config/validate`. */
export interface ValidationAnswer {
  readonly name: string
  readonly error_count: number
  readonly groups: readonly string[]
  readonly configs: ReturnType<typeof answerConfig>
  /** The REST API adds these only with `?warnings=true`, because some clients reject fields that Kafka lacks. */
  readonly warnings?: readonly ValidationWarning[]
}

/** Settings as received in a request. They may contain nulls, which validation rejects. */
export type GivenProperties = Readonly<Record<string, string | null | undefined>>

/**
 * Finds all problems in a connector config. Throws a ConfigError if it does not name a known connector. If `isStrict`
 * is false, the unsupported settings that a task can run without are only warnings.
 */
export function validateConnector(
  parts: WorkerParts,
  given: GivenProperties,
  isStrict = true,
): Promise<ValidationAnswer> {
  return new Validation(parts, given, isStrict).run()
}

class Validation {
  readonly #parts: WorkerParts
  /** The settings under their present names, with their config provider references. */
  readonly #given: GivenProperties
  readonly #isStrict: boolean
  readonly #resolved: Resolved
  readonly #properties: Properties
  readonly #plugin: ConnectorPlugin
  readonly #keys: Map<string, ConfigKey>
  readonly #problems = new Map<string, string[]>()
  readonly #warnings: ValidationWarning[] = []
  readonly #raw: Properties

  constructor(parts: WorkerParts, given: GivenProperties, isStrict: boolean) {
    const raw = Object.fromEntries(definedEntries(given as Properties))
    this.#parts = parts
    this.#raw = raw
    this.#given = { ...given, ...parts.plugins.complete(raw) }
    this.#isStrict = isStrict
    this.#plugin = parts.plugins.connectorOf(raw)
    this.#resolved = parts.secrets.resolve(raw)
    this.#properties = this.#resolved.properties
    this.#keys = new Map(Object.entries(settingsOf(this.#plugin)))
  }

  async run(): Promise<ValidationAnswer> {
    const { plugins } = this.#parts
    const plugin = this.#plugin
    for (const [name, value] of Object.entries(this.#given))
      if (value === null) this.#add(name, `${name} must not be null`)
    for (const [name, key] of Object.entries(taskSettings)) if (name in this.#given) this.#keys.set(name, key)
    const wrongVersion = versionProblem(plugin, this.#properties['connector.plugin.version'])
    for (const name of ['connector.class', 'connector.plugin.version']) this.#add(name, wrongVersion)
    this.#nested('key.converter', 'key.converter.', plugins.converters)
    this.#nested('value.converter', 'value.converter.', plugins.converters)
    this.#nested('header.converter', 'header.converter.', plugins.headerConverters)
    this.#chain('Transforms', plugins.transformations)
    this.#chain('Predicates', plugins.predicates)
    this.#overrides()
    if (plugin.kind === 'sink') this.#subscription()
    else if (this.#isStrict) this.#topicCreation()
    if (isValid(plugin.config, this.#properties)) {
      await this.#ownChecks().catch((error: unknown) => this.#add('connector.class', messageOf(error)))
    }
    if (this.#problems.size === 0 && isValid(Object.fromEntries(this.#keys), this.#properties)) {
      for (const warning of await askForWarnings(this.#parts, this.#resolved)) this.#warn(warning)
    }
    return this.#answer()
  }

  /** Such a list may be very long or secret, so no further check reads it. */
  get #hasInvalidChain(): boolean {
    return this.#problems.has('transforms') || this.#problems.has('predicates')
  }

  #warn(warning: ValidationWarning): void {
    const error =
      warning.failsRecords && this.#isStrict ? warning.message : errorOfWarning(this.#parts, this.#resolved, warning)
    if (error === undefined) this.#warnings.push(warning)
    else this.#add(warning.setting, error)
  }

  #add(name: string, problem: string | undefined): void {
    if (problem === undefined) return
    if (!this.#keys.has(name)) this.#keys.set(name, undeclared(name))
    this.#problems.set(name, [...(this.#problems.get(name) ?? []), problem])
  }

  #isProvided(name: string): boolean {
    return typeof this.#given[name] === 'string' && this.#given[name] !== this.#properties[name]
  }

  #define(prefix: string, def: ConfigDef, group?: string): void {
    for (const [name, key] of Object.entries(def))
      this.#keys.set(prefix + name, group === undefined ? key : { ...key, group })
  }

  /** Adds and validates the settings of the plug-in that `setting` names. */
  #nested(
    setting: string,
    prefix: string,
    known: ReadonlyMap<string, Plugin<{ close?(): void }>>,
    group?: string,
  ): void {
    if (this.#properties[setting] === undefined) return
    let provided: string[] = []
    try {
      const plugin = knownPlugin(known, setting, this.#properties[setting])
      const own = withPrefix(this.#properties, prefix)
      this.#define(prefix, plugin.config, group)
      this.#add(`${prefix}plugin.version`, versionProblem(plugin, own['plugin.version']))
      if (this.#isStrict) rejectSettings(findRejectedSettings(plugin, own))
      // Some plug-ins check their settings against each other only when they are created.
      provided = Object.keys(own)
        .map((name) => prefix + name)
        .filter((name) => this.#isProvided(name))
      if (isValid(plugin.config, own)) plugin.create(own).close?.()
    } catch (error) {
      const references = provided.map((name) => `${name}=${this.#given[name]}`).join(', ')
      this.#add(
        setting,
        references
          ? `${setting} rejects its settings; the reason is hidden, because it may quote ${references}`
          : messageOf(error),
      )
    }
  }

  #chain(title: 'Transforms' | 'Predicates', known: ReadonlyMap<string, Plugin<{ close?(): void }>>): void {
    const list = title.toLowerCase()
    const aliases = [...new Set(splitList(this.#properties[list]))]
    // Transform and predicate aliases appear in the validation response, so they must not come from a config provider.
    if (aliases.length > 0 && this.#given[list] !== this.#properties[list]) {
      this.#add(list, `${list} cannot come from a config provider`)
      return
    }
    if (aliases.length > ALIASES_MAX) this.#add(list, `${list} has more than ${ALIASES_MAX} names`)
    const type = required('CLASS', 'The class of the plug-in.', { recommended: [...known.keys()] })
    for (const alias of aliases.slice(0, ALIASES_MAX)) {
      const prefix = `${list}.${alias}.`
      const group = `${title}: ${alias}`
      this.#define(prefix, { type, 'plugin.version': versionSetting }, group)
      this.#nested(`${prefix}type`, prefix, known, group)
      if (title === 'Predicates') continue
      this.#define(prefix, conditionSettings, group)
      const { negate, predicate } = withPrefix(this.#properties, prefix)
      if (negate?.trim().toLowerCase() === 'true' && !predicate)
        this.#add(`${prefix}type`, `${prefix}negate needs ${prefix}predicate`)
      if (predicate?.trim() && this.#isStrict && !splitList(this.#properties.predicates).includes(predicate.trim()))
        this.#add(`${prefix}predicate`, `${prefix}predicate has to be one of the names in predicates`)
    }
  }

  #overrides(): void {
    for (const prefix of clientRoles.map((role) => `${role}.override.`)) {
      for (const name of Object.keys(withPrefix(this.#properties, prefix))) {
        this.#keys.set(prefix + name, undeclared(name))
        this.#add(prefix + name, this.#parts.clients.overrideProblem(name))
      }
    }
  }

  #topicCreation(): void {
    if (!this.#parts.config['topic.creation.enable']) return
    try {
      topicCreation(this.#properties)
    } catch (error) {
      const isProvided = Object.keys(this.#given).some(
        (name) => name.startsWith('topic.creation.') && this.#isProvided(name),
      )
      this.#add('topic.creation.groups', isProvided ? 'the topic.creation settings are not valid' : messageOf(error))
    }
  }

  #subscription(): void {
    const topics = splitList(this.#properties.topics)
    const pattern = this.#properties['topics.regex']?.trim() ?? ''
    const queue = this.#properties['errors.deadletterqueue.topic.name']?.trim() ?? ''
    const loop = `the sink must not read its own dead letter queue ${queue}`
    if ((topics.length === 0) === (pattern === '')) {
      for (const name of ['topics', 'topics.regex']) this.#add(name, 'a sink needs either topics or topics.regex')
    }
    if (topics.includes(queue)) this.#add('topics', loop)
    try {
      if (new JavaPattern(pattern).matches(queue) && queue !== '') this.#add('topics.regex', loop)
    } catch (error) {
      this.#add('topics.regex', messageOf(error))
    }
  }

  async #ownChecks(): Promise<void> {
    const plugin = this.#plugin
    if (plugin.kind === 'source') this.#exactlyOnce(plugin)
    if (this.#hasInvalidChain) return
    const pipeline = describePipeline(this.#parts.plugins, {
      connector: this.#properties,
      worker: this.#parts.properties,
    })
    const problems = await callConnector<SettingProblems>(
      this.#parts,
      this.#resolved,
      async (context) => plugin.validate?.(this.#properties, { ...context, pipeline }) ?? {},
    )
    const unsupported = this.#isStrict ? {} : findRejectedSettings(plugin, this.#properties)
    for (const [name, problem] of Object.entries(problems)) {
      const isOnlyLogged = problem === unsupported[name] && !plugin.original?.failsTask?.test(name)
      // The connector may quote a part of the value, which redaction would miss.
      if (!isOnlyLogged)
        this.#add(
          name,
          problem && this.#isProvided(name) ? `the connector rejects ${name}=${this.#given[name]}` : problem,
        )
    }
  }

  #exactlyOnce(plugin: SourcePlugin): void {
    const is = (name: string, value: string) => this.#properties[name]?.trim().toLowerCase() === value
    if (is('transaction.boundary', 'connector') && !plugin.definesTransactions?.(this.#properties)) {
      this.#add(
        'transaction.boundary',
        'transaction.boundary is connector, but this connector does not define transactions',
      )
    }
    if (!is('exactly.once.support', 'required')) return
    const reject = (reason: string) =>
      this.#add('exactly.once.support', `exactly.once.support is required, but ${reason}`)
    if (!isExactlyOnce(this.#parts)) reject('exactly.once.source.support is not enabled on this worker')
    else if (!plugin.supportsExactlyOnce?.(this.#properties))
      reject('the connector does not support it with these settings')
  }

  #answer(): ValidationAnswer {
    const configs = answerConfig(Object.fromEntries(this.#keys), this.#properties).map(({ definition, value }) => {
      const { name } = value
      const raw = this.#given[name]
      const isProvided = typeof raw === 'string' && this.#isProvided(name)
      // If the value came from a config provider, replace its error messages with a generic one. They quote the value
      // in escaped or parsed form, which redaction would miss.
      const own = isProvided ? value.errors.map(() => `${name} is ${raw}, whose value is not valid`) : value.errors
      const errors = [
        ...own,
        ...(this.#problems.get(name) ?? []).map((problem) => redact(problem, this.#resolved.secrets)),
      ]
      const [, provider] = (!isProvided && /\$\{(\w+):[^{}]*\}/.exec(raw ?? '')) || []
      if (provider !== undefined && errors.length > 0)
        errors[0] = `${name} refers to the config provider ${provider}, which this worker lacks in config.providers, or which has no such key. Without it, ${errors[0]}`
      return { definition, value: { ...value, ...(isProvided && { value: raw }), errors } }
    })
    const unused = this.#hasInvalidChain ? [] : findUnusedSettings(this.#parts.plugins, this.#raw)
    const weakenings = this.#hasInvalidChain ? [] : listWeakenings(this.#parts, this.#resolved)
    return {
      name: this.#given['connector.class'] ?? this.#plugin.className,
      error_count: configs.reduce((sum, { value }) => sum + value.errors.length, 0),
      groups: [...new Set(configs.flatMap(({ definition }) => definition.group ?? []))],
      configs,
      warnings: [...unused.filter(({ setting }) => !this.#problems.has(setting)), ...this.#warnings, ...weakenings],
    }
  }
}

function isValid(def: ConfigDef, properties: Properties): boolean {
  return validateConfig(def, properties).every(({ errors }) => errors.length === 0)
}

function undeclared(name: string): ConfigKey {
  return optional(isSecretName(name) ? 'PASSWORD' : 'STRING', null, 'A setting that is passed on unchanged.')
}
