import { hostname } from 'node:os'
import { resolve } from 'node:path'
import { folderPath } from '@ottla/app-kit/folder-path'
import type { ServerArguments } from '@ottla/app-kit/server-arguments'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { type ParsedBrokerConfig, parseBrokerConfig, singleNodeSettings } from '@ottla/broker'
import { nodeConfigProviders } from '@ottla/platform/node'

export interface LoadedConfig {
  readonly parsed: ParsedBrokerConfig
  /** Settings that stand twice in the file. */
  readonly repeated: readonly string[]
  /** Settings whose characters are a guess: the file is neither UTF-8 nor UTF-16. */
  readonly ambiguous: readonly string[]
}

/** Settings from a file as Kafka has it; without one, those of a single node for a first start. */
export function loadBrokerConfig({ file, overrides }: Pick<ServerArguments, 'file' | 'overrides'>): LoadedConfig {
  const options = { hostName: hostname(), pathOf: folderPath, providersOf: nodeConfigProviders }
  if (file === undefined) {
    const settings = new Map([...singleNodeSettings, ['log.dirs', resolve('data')]])
    const parsed = parseBrokerConfig(settings, { ...options, overrides: withController(overrides) })
    // The user did not write these settings, so a warning about them would only confuse.
    const isOurs = (name: string) => settings.has(name) && !overrides.has(name)
    const warnings = parsed.warnings
      .map((warning) => ({ ...warning, settings: warning.settings.filter((name) => !isOurs(name)) }))
      .filter((warning) => warning.settings.length > 0)
    return { parsed: { ...parsed, warnings }, repeated: [], ambiguous: [] }
  }
  const { entries, repeated, ambiguous } = readSettingsFile(file)
  return { parsed: parseBrokerConfig(entries, { ...options, overrides }), repeated, ambiguous }
}

/** Lets a user move the broker to another port without knowing that a controller has a listener too. */
function withController(overrides: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const listeners = overrides.get('listeners')
  if (listeners === undefined || listeners.includes('CONTROLLER://')) return overrides
  if (overrides.get('process.roles') === 'broker') return overrides
  return new Map([...overrides, ['listeners', `${listeners},CONTROLLER://127.0.0.1:${controllerPort(listeners)}`]])
}

/** The next one, so that several brokers on a machine keep out of each other's way; 0 leaves it to the system. */
function controllerPort(listeners: string): number {
  const ports = [...listeners.matchAll(/:(\d{1,5})(?:,|$)/g)].map(([, port]) => Number(port))
  const highest = Math.max(...ports, 0)
  return highest === 0 || highest >= 65_535 ? 0 : highest + 1
}
