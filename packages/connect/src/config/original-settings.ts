import { ConfigError } from '@ottla/connect-data'
import { matchesWildcard } from '@ottla/platform'
import type { ConfigDef, Properties } from './config-def.ts'

/** How a plug-in treats a setting of the Java plug-in that it replaces, if it does not declare that setting. */
export type OriginalSetting =
  | {
      /** The plug-in honours the setting. */
      readonly status: 'supported'
      /** An explanation for the user, in warnings and in the reference. */
      readonly note: string
    }
  | {
      /** Only the values in `values` are accepted. */
      readonly status: 'fixed'
      /** The values that describe what the plug-in does anyway. */
      readonly values: readonly string[]
      /** An explanation for the user, in warnings and in the reference. */
      readonly note: string
    }
  | {
      /** A new config with this setting is rejected. */
      readonly status: 'unsupported'
      /** An explanation for the user, in warnings and in the reference. */
      readonly note: string
    }
  | {
      /** The setting is accepted with a warning, and changes nothing. */
      readonly status: 'no effect'
      /** An explanation for the user, in warnings and in the reference. */
      readonly note: string
    }
  | {
      /** The setting has another name in this plug-in. */
      readonly status: 'renamed'
      /** Its name in this plug-in. */
      readonly to: string
      /** Converts its value to this plug-in's settings, if the new name is not enough. */
      readonly translate?: ((value: string) => Properties) | undefined
      /** An explanation for the user, in warnings and in the reference. */
      readonly note: string
    }

/** Describes the Java plug-in that a plug-in replaces, so that none of its settings is silently ignored. */
export interface Original {
  /** The name and version of the Java plug-in, such as `Debezium 3.3 for PostgreSQL`. */
  readonly name: string
  /**
   * Its settings, apart from those that the plug-in declares. In a name, `*` matches any characters. An exact name takes
   * precedence over a pattern, and an earlier pattern over a later one.
   */
  readonly settings: Readonly<Record<string, OriginalSetting>>
  /**
   * Matches the names of the rejected settings that also fail a connector's task when it starts from a stored config.
   * The other rejected settings are then only warnings, so that an upgrade does not stop the task.
   */
  readonly failsTask?: RegExp
}

/**
 * Builds the entries of `Original.settings`.
 *
 * @example
 * ```ts
 * import { type Original, originalSetting } from '@ottla/connect'
 *
 * const { fixed, noEffect, renamed, supported, unsupported } = originalSetting
 *
 * export const original: Original = {
 *   name: 'Example sink 2.1',
 *   settings: {
 *     'compression': fixed(['none'], 'Compress the topic instead.'),
 *     'kerberos.*': unsupported('Log in with a password.'),
 *     'thread.pool.size': noEffect('A task does not use threads.'),
 *     'table.whitelist': renamed('table.include.list'),
 *     'header.*': supported('Adds an HTTP header.'),
 *   },
 * }
 * ```
 */
export const originalSetting = {
  /** The plug-in reads the setting from its raw properties, usually because the user chooses a part of the name. */
  supported: (description: string): OriginalSetting => ({ status: 'supported', note: description }),
  /** Only the given values are accepted, ignoring case, because they describe what the plug-in always does. */
  fixed: (values: string | readonly string[], advice = ''): OriginalSetting => ({
    status: 'fixed',
    values: [values].flat(),
    note: advice,
  }),
  /** Every value other than an empty one is rejected. */
  unsupported: (advice = ''): OriginalSetting => ({ status: 'unsupported', note: advice }),
  /** Every value is accepted, with a warning. Use it only if no value can change the data. */
  noEffect: (reason: string): OriginalSetting => ({ status: 'no effect', note: reason }),
  /**
   * An older name, which applies with a warning unless the setting `to` is set. If both names end in `*`, the rest of the
   * name is kept. `translate` returns the settings that a value stands for, if that is not just the same value for `to`.
   */
  renamed: (to: string, translate?: (value: string) => Properties, note = ''): OriginalSetting => ({
    status: 'renamed',
    to,
    translate,
    note,
  }),
}

/** The members of a plug-in that describe its settings. */
export interface Described {
  readonly config: ConfigDef
  readonly original?: Original | undefined
}

/** Matches the names that belong to the worker, so that no pattern of an original claims them. */
const WORKER_SETTING =
  /^(name$|defaults$|topics(\.regex)?$|connector\.(class|plugin\.version)$|(tasks?|errors|confluent|topic\.creation|offsets\.storage)\.|(key|value|header)\.converter(\.|$)|(transforms|predicates)(\.|$)|(producer|consumer|admin)\.override\.|exactly\.once\.|transaction\.boundary|config\.action\.)/

/** Returns the original's entry for a setting that the plug-in does not declare. */
export function findOriginalSetting({ config, original }: Described, name: string): OriginalSetting | undefined {
  if (original === undefined || Object.hasOwn(config, name)) return undefined
  if (Object.hasOwn(original.settings, name)) return original.settings[name]
  if (WORKER_SETTING.test(name)) return undefined
  const [pattern = '', setting] = Object.entries(original.settings).find(([one]) => matchesWildcard(one, name)) ?? []
  if (setting?.status !== 'renamed') return setting
  return { ...setting, to: setting.to.replace(/\*$/, () => name.slice(pattern.length - 1)) }
}

/** Returns an error message for each rejected setting. It never quotes the value, which may be a secret. */
export function findRejectedSettings(plugin: Described, properties: Properties): Record<string, string> {
  const problems: Record<string, string> = {}
  for (const [name, given] of Object.entries(properties)) {
    const value = given?.trim().toLowerCase()
    const setting = value ? findOriginalSetting(plugin, name) : undefined
    if (setting?.status === 'unsupported')
      problems[name] = `${name} is not supported by this plug-in. ${setting.note}`.trim()
    else if (setting?.status === 'fixed' && !setting.values.some((allowed) => allowed.toLowerCase() === value))
      problems[name] = `${name} is supported only with the value ${setting.values.join(' or ')}. ${setting.note}`.trim()
  }
  return problems
}

/** Throws one ConfigError that lists all these problems, if there are any. */
export function rejectSettings(problems: Readonly<Record<string, string>>): void {
  const messages = Object.values(problems)
  if (messages.length > 0) throw new ConfigError(messages.join(' '))
}

/** Replaces the older names of settings with the present ones. An empty value counts as absent. */
export function withPresentNames(plugin: Described, properties: Properties): Properties {
  const present = new Map(Object.entries(properties))
  for (const [name, value] of Object.entries(properties)) {
    const setting = value?.trim() ? findOriginalSetting(plugin, name) : undefined
    if (setting?.status !== 'renamed') continue
    present.delete(name)
    if (present.get(setting.to)?.trim()) continue
    for (const [to, text] of Object.entries(setting.translate?.(value!.trim()) ?? { [setting.to]: value }))
      if (!present.get(to)?.trim()) present.set(to, text)
  }
  return Object.fromEntries(present)
}
