import { maskUrlPasswords } from '../text/url-passwords.ts'
import { type SettingType, UNREADABLE } from './setting-type.ts'

export type { ConfigType, ParseOutcome, SettingType } from './setting-type.ts'
export {
  boolean,
  className,
  configTypes,
  double,
  int16,
  int32,
  int64,
  list,
  password,
  Secret,
  string,
  UNREADABLE,
} from './setting-type.ts'

/**
 * The declaration of one setting. Settings are declared once, in a table keyed by Kafka's property names. The type of
 * the parsed configuration, validation, defaults, documentation, and the responses of DescribeConfigs and AlterConfigs
 * are derived from that table.
 *
 * ```ts
 * const definition = defineConfig({
 *   'num.partitions': setting(int32().min(1).default('1'), 'read-only', 'The default number of ...'),
 * })
 * const { config, problems } = definition.parse(new Map([['num.partitions', '3']]))
 * config.numPartitions // 3
 * ```
 */
export interface Setting<Value = unknown> {
  readonly type: SettingType<Value>
  readonly updateMode: UpdateMode
  /** The description of the setting, in one or two sentences. */
  readonly text: string
  readonly importance: Importance
  readonly support: Support
  /** An internal setting is meant for tests and emergencies, and is listed only if it is set. */
  readonly isInternal: boolean
  /** A legacy setting exists in Kafka 3.9 but not in 4.x. It is accepted, and listed only if it is set. */
  readonly isLegacy: boolean
  /** The broker setting that supplies the default for this topic or group setting. */
  readonly synonym?: string
  readonly refusal?: Refusal
}

/** Whether a setting can be changed without a restart: not at all, per broker, or also cluster-wide. */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide'

export type Importance = 'high' | 'medium' | 'low'

/** Whether Ottla implements a setting: yes, not yet, or never, because Ottla lacks the mechanism that it tunes. */
export type Support = 'acted-on' | 'not-yet' | 'no-effect'

/** A rule that makes startup fail if a setting enables a protection that Ottla does not implement yet. */
export interface Refusal {
  readonly when: (text: string) => boolean
  /** The reason, which completes the message "cannot be honoured: ...". */
  readonly because: string
}

export interface SettingOptions {
  importance?: Importance
  support?: Support
  isInternal?: boolean
  isLegacy?: boolean
  synonym?: string
  refusal?: Refusal
}

export function setting<Value>(
  type: SettingType<Value>,
  updateMode: UpdateMode,
  text: string,
  options: SettingOptions = {},
): Setting<Value> {
  return {
    type,
    updateMode,
    text,
    importance: options.importance ?? 'medium',
    support: options.support ?? 'acted-on',
    isInternal: options.isInternal ?? false,
    isLegacy: options.isLegacy ?? false,
    ...(options.synonym === undefined ? {} : { synonym: options.synonym }),
    ...(options.refusal === undefined ? {} : { refusal: options.refusal }),
  }
}

// biome-ignore lint/suspicious/noExplicitAny: a setting of any value; `unknown` is not assignable both ways
export type SettingTable = Readonly<Record<string, Setting<any>>>

/** Converts a property name to camelCase: `log.segment.bytes` becomes `logSegmentBytes`. */
export type CamelCase<Name extends string> = Name extends `${infer Head}.${infer Tail}`
  ? `${CamelCase<Head>}${Capitalize<CamelCase<Tail>>}`
  : Name extends `${infer Head}_${infer Tail}`
    ? `${CamelCase<Head>}${Capitalize<CamelCase<Tail>>}`
    : Name extends `${infer Head}-${infer Tail}`
      ? `${CamelCase<Head>}${Capitalize<CamelCase<Tail>>}`
      : Name

/** The parsed configuration: a frozen object with camelCase keys. */
export type ConfigOf<Table extends SettingTable> = {
  readonly [Name in keyof Table & string as CamelCase<Name>]: Table[Name] extends Setting<infer Value> ? Value : never
}

/** Unparsed setting values, keyed by property name. */
export type SettingTexts = ReadonlyMap<string, string>

export interface ConfigProblem {
  readonly name: string
  /** The invalid value: `undefined` if a required setting is missing, and `[redacted]` for a secret. */
  readonly value: string | undefined
  /** A description of the valid values, such as "an integer of at least 1". */
  readonly expected: string
}

export interface ConfigDefinition<Table extends SettingTable> {
  readonly settings: ReadonlyMap<string, Setting>
  /**
   * Validates all values and reports all problems at once. An invalid setting gets its default in `config`. Unknown
   * names are ignored, because only the caller knows which other settings the file may contain.
   */
  parse(texts: SettingTexts): { config: ConfigOf<Table>; problems: ConfigProblem[] }
  /**
   * Parses values that were accepted earlier, possibly by a version with different limits. An out-of-range value is
   * used as it is. An unparsable value is reported as a problem, and the default is used.
   */
  read(texts: SettingTexts): { config: ConfigOf<Table>; problems: ConfigProblem[] }
}

export function defineConfig<const Table extends SettingTable>(table: Table): ConfigDefinition<Table> {
  const settings: ReadonlyMap<string, Setting> = new Map(Object.entries(table))
  let defaults: Readonly<Record<string, unknown>> | undefined
  const build = (texts: SettingTexts, areLimitsChecked: boolean) => {
    defaults ??= defaultsOf(settings)
    const config: Record<string, unknown> = { ...defaults }
    const problems: ConfigProblem[] = []
    for (const [name, { type }] of settings) {
      const text = texts.get(name)
      if (text === undefined) {
        if (type.defaultText === undefined) problems.push({ name, value: undefined, expected: type.expected })
        continue
      }
      const outcome = areLimitsChecked ? type.parse(text) : readUnchecked(type, text)
      if ('value' in outcome) config[camelCase(name)] = outcome.value
      else problems.push({ name, value: shownValue(type, text), expected: outcome.expected })
    }
    return { config: Object.freeze(config) as ConfigOf<Table>, problems }
  }
  return {
    settings,
    parse: (texts) => build(texts, true),
    read: (texts) => build(texts, false),
  }
}

/** Converts a Kafka property name to a camelCase identifier. */
export function camelCase(name: string): string {
  let identifier = identifiers.get(name)
  if (identifier === undefined) {
    identifier = name.replace(/[._-]+(.)/g, (_separator, letter: string) => letter.toUpperCase())
    identifiers.set(name, identifier)
  }
  return identifier
}

/** Caches the results of `camelCase`, which runs on every change of a topic's configuration. */
const identifiers = new Map<string, string>()

/** Formats a configuration problem as one line for users. */
export function describeProblem(problem: ConfigProblem): string {
  return problem.value === undefined
    ? `${problem.name} is missing: expected ${problem.expected}`
    : `${problem.name}=${problem.value}: expected ${problem.expected}`
}

function defaultsOf(settings: ReadonlyMap<string, Setting>): Record<string, unknown> {
  const defaults: Record<string, unknown> = {}
  for (const [name, { type }] of settings) defaults[camelCase(name)] = type.defaultValue()
  return defaults
}

function readUnchecked(type: SettingType<unknown>, text: string) {
  const value = type.read(text)
  return value === UNREADABLE ? { expected: type.expected } : { value }
}

function shownValue(type: SettingType<unknown>, text: string): string {
  return type.type === 'password' ? '[redacted]' : maskUrlPasswords(text)
}
