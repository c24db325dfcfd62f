import { hostname } from 'node:os'
import { resolve } from 'node:path'
import { folderPath } from '@ottla/app-kit/folder-path'
import { addDefaults } from '@ottla/app-kit/given-settings'
import type { ServerArguments } from '@ottla/app-kit/server-arguments'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { type ParsedBrokerConfig, parseBrokerConfig } from '@ottla/broker'
import { nodeConfigProviders } from '@ottla/platform/node'
import { completeListeners, singleNodeDefaults } from './single-node.ts'

export interface LoadedConfig {
  readonly parsed: ParsedBrokerConfig
  /** Settings that appear more than once in the file. */
  readonly repeated: readonly string[]
  /** Settings whose encoding had to be guessed, because the file is neither UTF-8 nor UTF-16. */
  readonly ambiguous: readonly string[]
}

/** Loads the settings from a Kafka properties file. Without a file, uses the defaults for a single node. */
export function loadBrokerConfig({ file, overrides }: Pick<ServerArguments, 'file' | 'overrides'>): LoadedConfig {
  if (file !== undefined) {
    const { entries, repeated, ambiguous } = readSettingsFile(file)
    return { parsed: parseSettings(new Map([...entries, ...overrides])), repeated, ambiguous }
  }
  const settings = new Map(overrides)
  addDefaults(settings, [...singleNodeDefaults(overrides), ['log.dirs', resolve('data')]])
  completeListeners(settings, 'PLAINTEXT://127.0.0.1:9092')
  return {
    parsed: parseSettings(settings, (name) => settings.has(name) && !overrides.has(name)),
    repeated: [],
    ambiguous: [],
  }
}

/**
 * Parses broker settings. Settings for which `isDefault` returns true are left out of the warnings, because the user
 * did not write them.
 */
export function parseSettings(
  settings: ReadonlyMap<string, string>,
  isDefault = (_name: string) => false,
): ParsedBrokerConfig {
  const parsed = parseBrokerConfig(settings, {
    hostName: hostname(),
    pathOf: folderPath,
    providersOf: nodeConfigProviders,
  })
  const warnings = parsed.warnings
    .map((warning) => ({ ...warning, settings: warning.settings.filter((name) => !isDefault(name)) }))
    .filter((warning) => warning.settings.length > 0)
  return { ...parsed, warnings }
}
