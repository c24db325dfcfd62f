import { ConfigError } from '@ottla/connect-data'
import { type Logger, matchesWildcard } from '@ottla/platform'
import type { ConfigDef, Properties } from './config-def.ts'

/** How a plug-in treats a setting of the Java plug-in that it replaces, if it does not declare that setting. */
export type OriginalSetting =
  | { readonly status: 'supported'; readonly note: string }
  | { readonly status: 'fixed'; readonly values: readonly string[]; readonly note: string }
  | { readonly status: 'unsupported'; readonly note: string }
  | { readonly status: 'no effect'; readonly note: string }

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
   * The task logs the other rejected settings and runs, so that an upgrade does not stop it.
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
 * const { fixed, noEffect, supported, unsupported } = originalSetting
 *
 * export const original: Original = {
 *   name: 'Example sink 2.1',
 *   settings: {
 *     'compression': fixed(['none'], 'Compress the topic instead.'),
 *     'kerberos.*': unsupported('Log in with a password.'),
 *     'thread.pool.size': noEffect('A task does not use threads.'),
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
  /** Every value is accepted, and a task logs the setting when it starts. Use it only if no value can change the data. */
  noEffect: (reason: string): OriginalSetting => ({ status: 'no effect', note: reason }),
}

/** The result of `checkOriginalSettings`. */
export interface OriginalSettingsCheck {
  /** An error message for each rejected setting. */
  readonly problems: Readonly<Record<string, string>>
  /** The reason why a setting has no effect, for each such setting. */
  readonly withoutEffect: Readonly<Record<string, string>>
  /** The settings that are unknown to the plug-in, to the Java plug-in that it replaces, and to the worker. */
  readonly unknown: readonly string[]
}

/** Matches the settings of a connector that the worker reads, and Confluent's license settings. */
const WORKER_SETTING =
  /^(name$|topics(\.regex)?$|connector\.(class|plugin\.version)$|(tasks?|errors|confluent|topic\.creation|offsets\.storage)\.|(key|value|header)\.converter(\.|$)|(transforms|predicates)(\.|$)|(producer|consumer|admin)\.override\.|exactly\.once\.|transaction\.boundary|config\.action\.)/

/** Classifies the settings that `config` does not declare. A setting with an empty value counts as absent. */
export function checkOriginalSettings(
  original: Original,
  config: ConfigDef,
  properties: Properties,
): OriginalSettingsCheck {
  const problems: Record<string, string> = {}
  const withoutEffect: Record<string, string> = {}
  const unknown: string[] = []
  for (const [name, given] of Object.entries(properties)) {
    const value = given?.trim().toLowerCase()
    if (!value || Object.hasOwn(config, name)) continue
    const setting = findSetting(original, name)
    // The messages never quote the value, which may be a secret.
    if (setting === undefined) {
      if (!WORKER_SETTING.test(name)) unknown.push(name)
    } else if (setting.status === 'no effect') {
      withoutEffect[name] = setting.note
    } else if (setting.status === 'unsupported') {
      problems[name] = `${name} is not supported by this plug-in. ${setting.note}`.trim()
    } else if (setting.status === 'fixed' && !setting.values.some((allowed) => allowed.toLowerCase() === value)) {
      problems[name] = `${name} is supported only with the value ${setting.values.join(' or ')}. ${setting.note}`.trim()
    }
  }
  return { problems, withoutEffect, unknown }
}

/** Throws one ConfigError that lists all rejected settings. */
export function rejectUnsupportedSettings({ problems }: Pick<OriginalSettingsCheck, 'problems'>): void {
  const messages = Object.values(problems)
  if (messages.length > 0) throw new ConfigError(messages.join(' '))
}

/** Logs one warning for each rejected setting that a task runs without. `problems` has the message for each setting. */
export function warnOfIgnoredSettings(problems: OriginalSettingsCheck['problems'], logger: Logger): void {
  for (const [setting, problem] of Object.entries(problems))
    logger.warn({ setting, problem }, 'the task ignores an unsupported setting; remove it from the configuration')
}

function findSetting({ settings }: Original, name: string): OriginalSetting | undefined {
  if (Object.hasOwn(settings, name)) return settings[name]
  if (WORKER_SETTING.test(name)) return undefined
  return Object.entries(settings).find(([pattern]) => matchesWildcard(pattern, name))?.[1]
}
