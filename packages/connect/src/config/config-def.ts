import { ConfigError, javaTrim } from '@ottla/connect-data'
import { boolean, int16, int32, int64, UNREADABLE } from '@ottla/platform/config'

/** Unparsed settings, as they appear in a properties file or a REST request. */
export type Properties = Readonly<Record<string, string | undefined>>

/** The type of a setting, as in Kafka's ConfigDef. */
export type ConfigType = 'BOOLEAN' | 'STRING' | 'INT' | 'SHORT' | 'LONG' | 'DOUBLE' | 'LIST' | 'CLASS' | 'PASSWORD'

/** The definition of one plug-in setting, including the display hints that consoles use. */
export interface ConfigKey {
  /** The type of the value, such as `STRING` or `INT`. */
  readonly type: ConfigType
  /** The default value. A setting without a default is required. */
  readonly default?: unknown
  /** How prominently a form should show the setting. */
  readonly importance: 'HIGH' | 'MEDIUM' | 'LOW'
  /** The description of the setting. */
  readonly doc: string
  /** Returns the reason why a value is invalid, or undefined if it is valid. */
  readonly check?: (value: never) => string | undefined
  /** Values that a console can suggest. */
  readonly recommended?: readonly string[]
  /** The heading under which a form shows the setting. */
  readonly group?: string
  /** The position of the setting in its group. */
  readonly orderInGroup?: number
  /** How wide its field in a form should be. */
  readonly width?: 'NONE' | 'SHORT' | 'MEDIUM' | 'LONG'
  /** The label of its field in a form. */
  readonly displayName?: string
  /** The settings whose meaning depends on this one. */
  readonly dependents?: readonly string[]
}

/** A plug-in's setting definitions, keyed by setting name. */
export type ConfigDef = Readonly<Record<string, ConfigKey>>

type TypeOf<Type extends ConfigType> = Type extends 'BOOLEAN'
  ? boolean
  : Type extends 'LIST'
    ? readonly string[]
    : Type extends 'INT' | 'SHORT' | 'LONG' | 'DOUBLE'
      ? number
      : string

/** The parsed settings for a ConfigDef. A setting whose default is null is nullable. */
export type ConfigOf<Def extends ConfigDef> = {
  readonly [Name in keyof Def]: TypeOf<Def[Name]['type']> | (Def[Name] extends { default: null } ? null : never)
}

/** A setting's parsed value and its validation errors. */
export interface ConfigValue {
  /** The name of the setting. */
  readonly name: string
  /** The parsed value. */
  readonly value: unknown
  /** The reasons for which the value is invalid. It is empty for a valid one. */
  readonly errors: readonly string[]
}

/** Validates every defined setting and returns its value and errors. */
export function validateConfig(def: ConfigDef, properties: Properties): readonly ConfigValue[] {
  return Object.entries(def).map(([name, key]) => {
    const given = Object.hasOwn(properties, name) ? properties[name] : undefined
    if (given === undefined && !('default' in key)) {
      return { name, value: null, errors: [`${name} has to be set: it has no default`] }
    }
    const value = given === undefined ? key.default : parseValue(key.type, given)
    if (value === undefined) {
      return { name, value: null, errors: [`${name} is ${JSON.stringify(given)}, which is not ${typeNames[key.type]}`] }
    }
    const problem = key.check?.(value as never)
    const shown = key.type === 'PASSWORD' && value !== null ? 'set' : quoted(value)
    return { name, value, errors: problem === undefined ? [] : [`${name} is ${shown}, but ${problem}`] }
  })
}

/** Parses settings into their declared types. Throws one ConfigError that lists all problems. */
export function parseConfig<Def extends ConfigDef>(def: Def, properties: Properties): ConfigOf<Def> {
  const values = validateConfig(def, properties)
  const problems = values.flatMap(({ errors }) => errors)
  if (problems.length > 0) throw new ConfigError(problems.join('; '))
  return Object.fromEntries(values.map(({ name, value }) => [name, value])) as ConfigOf<Def>
}

const typeNames: Readonly<Record<ConfigType, string>> = {
  BOOLEAN: 'true or false',
  STRING: 'a string',
  INT: 'a 32-bit integer',
  SHORT: 'a 16-bit integer',
  LONG: 'a 64-bit integer',
  DOUBLE: 'a number',
  LIST: 'a list',
  CLASS: 'the name of a class',
  PASSWORD: 'a password',
}

const brokerTypes = { BOOLEAN: boolean(), INT: int32(), SHORT: int16(), LONG: int64() }

/** Parses a setting's value, ignoring surrounding whitespace. Returns undefined if it is not valid for the type. */
function parseValue(type: ConfigType, given: string): unknown {
  const text = javaTrim(given)
  switch (type) {
    case 'BOOLEAN':
    case 'INT':
    case 'SHORT':
    case 'LONG': {
      const value = brokerTypes[type].read(text)
      if (value === UNREADABLE) return undefined
      // The broker reads a very large long as Infinity, which a plug-in could not store again.
      return type === 'LONG' ? Number(text) : value
    }
    case 'DOUBLE':
      return text === '' || Number.isNaN(Number(text)) ? undefined : Number(text)
    case 'LIST':
      return text === '' ? [] : text.split(/\s*,\s*/)
    case 'STRING':
    case 'CLASS':
    case 'PASSWORD':
      return text
  }
}

function quoted(value: unknown): string {
  return Array.isArray(value) ? `[${value.join(', ')}]` : JSON.stringify(value)
}
