import { measureEditDistance } from '@ottla/platform'
import type { CamelCase } from '@ottla/platform/config'
import { ClientError } from '../errors.ts'
import { replacements, unneeded } from './other-clients.ts'
import type { ClientSetting, ClientSettingTable } from './setting.ts'

type ValueOf<One> = One extends ClientSetting<infer Value> ? Value : never

/** The parsed, frozen values for a set of setting definitions, keyed by camelCase name. */
export type ConfigOf<Table extends ClientSettingTable> = {
  readonly [Name in keyof Table & string as CamelCase<Name>]: ValueOf<Table[Name]>
}

/**
 * The options that a caller may pass: each setting in camelCase, or under its dotted name with a typed or string value.
 */
export type OptionsOf<Table extends ClientSettingTable> = {
  readonly [Name in keyof Table & string as CamelCase<Name>]?: ValueOf<Table[Name]> | undefined
} & {
  readonly [Name in keyof Table & string]?: ValueOf<Table[Name]> | string | undefined
}

export interface ParseOptions {
  /** The component's name for error messages, such as "producer". */
  readonly owner: string
  /** The names of additional options that the caller parses itself. */
  readonly others?: readonly string[]
  /** Maps the option names of other Kafka clients to this client's names, for suggestions in error messages. */
  readonly elsewhere?: Readonly<Record<string, string>>
  /** Identifies Java client settings that are accepted but ignored, so that a properties file can be shared. */
  readonly withoutEffect?: (name: string) => boolean
}

/**
 * Parses options into a config. Throws one `ClientError` that lists all problems, and suggests the closest known name
 * for an unknown one.
 */
export function parseSettings<Table extends ClientSettingTable>(
  table: Table,
  options: object,
  { owner, others = [], elsewhere = {}, withoutEffect = () => false }: ParseOptions,
): ConfigOf<Table> {
  const config: Record<string, unknown> = {}
  const names = new Map<string, string>()
  for (const [name, { defaultValue }] of Object.entries(table)) {
    config[camelCase(name)] = defaultValue
    names.set(name, name)
    names.set(camelCase(name), name)
  }
  const problems: string[] = []
  const given = new Map<string, string>()
  for (const [option, input] of Object.entries(options)) {
    if (input === undefined || others.includes(option)) continue
    const name = names.get(option)
    if (name === undefined && withoutEffect(option)) continue
    if (name === undefined) {
      const near = elsewhere[option] ?? replacements.get(option) ?? nearest(option, [...names.keys(), ...others])
      const hint = unneeded.has(option) ? '; remove it' : near === undefined ? '' : `; did you mean ${near}?`
      problems.push(`${option} is not a ${owner} setting${hint}`)
      continue
    }
    const before = given.get(name)
    if (before !== undefined) problems.push(`${before} and ${option} are the same setting: give one of them`)
    given.set(name, option)
    const setting = table[name]!
    const value = setting.read(input)
    const wrong = setting.isSecret ? option : `${option}=${shown(input)}`
    if (value === undefined) problems.push(`${wrong}: expected ${setting.expected}`)
    else config[camelCase(name)] = value
  }
  if (problems.length > 0) throw new ClientError('invalid-config', problems.join('\n'))
  return Object.freeze(config) as ConfigOf<Table>
}

/** Converts a dotted name to camelCase: `linger.ms` becomes `lingerMs`. */
export function camelCase(name: string): string {
  return name.replace(/[._-]+(.)/g, (_separator, letter: string) => letter.toUpperCase())
}

/** Returns the candidate with the smallest edit distance, if it is close enough to be a likely typo. */
export function nearest(name: string, candidates: readonly string[]): string | undefined {
  let best: string | undefined
  let bestDistance = Math.floor(Math.min(name.length, 60) / 3) + 1
  for (const candidate of candidates) {
    const distance = measureEditDistance(name.slice(0, 60).toLowerCase(), candidate.toLowerCase(), bestDistance)
    if (distance < bestDistance) {
      best = candidate
      bestDistance = distance
    }
  }
  return best
}

function shown(input: unknown): string {
  if (typeof input === 'string') return JSON.stringify(input)
  if (typeof input === 'function') return 'a function'
  return typeof input === 'object' && input !== null ? 'an object' : String(input)
}
