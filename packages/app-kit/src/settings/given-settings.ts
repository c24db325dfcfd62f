import { splitList } from '@ottla/platform'
import type { ServerArguments } from '../server-arguments.ts'
import { UsageError } from '../user-errors.ts'
import type { Environment } from './environment.ts'
import { readSettingsFileQuietly, type SettingsFile } from './settings-file.ts'

export const METRICS_SETTING = 'metrics.listen'

/** The settings that the user has given to an app, from all sources. */
export interface GivenSettings extends SettingsFile {
  readonly file: string | undefined
}

/** Merges an app's settings. `--override` takes precedence over environment variables, and those over the file. */
export function mergeSettings(
  { file, overrides }: Pick<ServerArguments, 'file' | 'overrides'>,
  variables: ReadonlyMap<string, string>,
  env: Environment,
): GivenSettings {
  const inFile = file === undefined ? { entries: [], repeated: [], ambiguous: [] } : readSettingsFileQuietly(file)
  const entries = new Map([
    ...inFile.entries,
    ...(env.OTTLA_METRICS_LISTEN === undefined ? [] : [[METRICS_SETTING, env.OTTLA_METRICS_LISTEN] as const]),
    ...variables,
    ...overrides,
  ])
  // An empty value disables the metrics port that an image enables by default.
  if (entries.get(METRICS_SETTING)?.trim() === '') entries.delete(METRICS_SETTING)
  return { ...inFile, entries, file }
}

/** Adds each default whose setting is not set yet. */
export function addDefaults(settings: Map<string, string>, defaults: Iterable<readonly [string, string]>): void {
  for (const [name, value] of defaults) if (!settings.has(name)) settings.set(name, value)
}

export function parseBoolean(name: string, text: string): boolean {
  if (/^(true|yes|on|1)$/i.test(text.trim())) return true
  if (/^(false|no|off|0|)$/i.test(text.trim())) return false
  throw new UsageError(`${name}=${text}: expected true or false`)
}

interface OptionTypes {
  string: string
  boolean: boolean
  list: string[]
}

/**
 * Removes the settings that stand for flags of the matching `ottla` command, and returns them as that command's options. The setting
 * `tls.key` stands for `--tls-key`, whose option is `tlsKey`.
 */
export function takeOptions<const Spec extends Record<string, keyof OptionTypes>>(
  settings: Map<string, string>,
  spec: Spec,
): { [Option in keyof Spec]?: OptionTypes[Spec[Option]] } {
  const entries = Object.entries(spec).flatMap(([option, type]) => {
    const name = option.replace(/[A-Z]/g, (letter) => `.${letter.toLowerCase()}`)
    const text = settings.get(name)?.trim()
    settings.delete(name)
    if (!text) return []
    return [[option, type === 'boolean' ? parseBoolean(name, text) : type === 'list' ? splitList(text) : text]]
  })
  return Object.fromEntries(entries)
}
