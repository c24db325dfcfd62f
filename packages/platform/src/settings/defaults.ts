/**
 * The setting `defaults`, which selects a table of other default values. Each package declares its table beside its
 * settings. Other code reads only those settings, and never the table's name.
 */

/**
 * `compatible` selects no table: each setting has its own default, which is that of Kafka or of the replaced program.
 * Each later name extends the one before it, so its table lists only what it adds or changes.
 */
export const defaultsNames = ['compatible', 'safe-v1', 'safe-v2'] as const

export type DefaultsName = (typeof defaultsNames)[number]

type DefaultValue = string | number | boolean

export interface OtherDefault {
  readonly value: DefaultValue
  /** What can happen with another value, as a sentence. Warnings and the reference page show it. */
  readonly risk: string
  /** Other values that do not have this risk. */
  readonly alsoSafe?: readonly DefaultValue[]
  /** The entry does not apply if this setting has a value, such as a topic for dead letters. */
  readonly unless?: string
  /** The entry applies only if this setting has a value. Otherwise that of an earlier table stays. */
  readonly onlyWith?: string
}

/** Other defaults by setting name. Stored connectors and queries name a table, so a released one changes only to correct a wrong result. */
export type DefaultsTable = Readonly<Record<string, OtherDefault>>

export type DefaultsTables = { readonly [Name in Exclude<DefaultsName, 'compatible'>]?: DefaultsTable }

/** An explicit setting that gives up a part of what the selected table promises. */
export interface Weakening {
  readonly setting: string
  readonly message: string
}

export const DEFAULTS_TEXT =
  'The table of default values. With `safe-v1` or `safe-v2`, no record is skipped or changed, and no state counts one twice, unless the part stops or sets the record aside. An explicit setting wins.'

/** Returns the name that a setting's value stands for, or undefined if it is unknown. */
export function parseDefaultsName(input: unknown): DefaultsName | undefined {
  return defaultsNames.find((name) => name === normalize(input))
}

/** Returns the names whose tables apply, oldest first. */
export function listSafeNames(name: DefaultsName | undefined): Exclude<DefaultsName, 'compatible'>[] {
  const [, ...safeNames] = defaultsNames
  return safeNames.slice(0, defaultsNames.indexOf(name ?? 'compatible'))
}

/** Returns the explicit value of a setting, or undefined if it has none. */
type ReadSetting = (setting: string) => unknown

export function selectDefaults(
  tables: DefaultsTables | undefined,
  name: DefaultsName | undefined,
  read?: ReadSetting,
): DefaultsTable {
  const isSet = (setting: string) => normalize(read?.(setting) ?? '') !== ''
  const entries = listSafeNames(name).flatMap((one) => Object.entries(tables?.[one] ?? {}))
  const table = Object.fromEntries(entries.filter(([, { onlyWith }]) => !onlyWith || isSet(onlyWith)))
  return Object.fromEntries(Object.entries(table).filter(([, { unless }]) => !unless || !isSet(unless)))
}

/** Returns the values of the selected table. The caller puts the explicit settings on top of them. */
export function defaultValues(
  tables: DefaultsTables | undefined,
  name: DefaultsName | undefined,
  read?: ReadSetting,
): Record<string, DefaultValue> {
  return Object.fromEntries(
    Object.entries(selectDefaults(tables, name, read)).map(([setting, { value }]) => [setting, value]),
  )
}

/** Compares the selected table with the settings. */
export function findWeakenings(
  tables: DefaultsTables | undefined,
  name: DefaultsName | undefined,
  read: ReadSetting,
): Weakening[] {
  return Object.entries(selectDefaults(tables, name, read)).flatMap(([setting, { value, risk, alsoSafe = [] }]) => {
    const given = read(setting)
    if (given === undefined || [value, ...alsoSafe].some((safe) => normalize(safe) === normalize(given))) return []
    return [{ setting, message: `${setting}=${given} weakens ${name}, which has ${value}. ${risk}` }]
  })
}

function normalize(value: unknown): string {
  return String(value).trim().toLowerCase()
}
