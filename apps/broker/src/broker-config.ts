import { hostname } from 'node:os'
import { resolve } from 'node:path'
import { folderPath } from '@ottla/app-kit/folder-path'
import { addDefaults } from '@ottla/app-kit/given-settings'
import type { ServerArguments } from '@ottla/app-kit/server-arguments'
import { readSettingsFileQuietly } from '@ottla/app-kit/settings-file'
import { type ConfigWarning, type ParsedBrokerConfig, parseBrokerConfig } from '@ottla/broker'
import { nodeConfigProviders } from '@ottla/platform/node'
import { completeListeners, singleNodeDefaults } from './single-node.ts'
import { dropZooKeeper, isZooKeeperMode, namesZooKeeper, requireSingleNode } from './zookeeper-mode.ts'

export interface LoadedConfig {
  readonly parsed: ParsedBrokerConfig
  /** Settings that appear more than once in the file. */
  readonly repeated: readonly string[]
  /** Settings whose encoding had to be guessed, because the file is neither UTF-8 nor UTF-16. */
  readonly ambiguous: readonly string[]
  /** Whether the settings were written for ZooKeeper mode, in which Kafka needs no formatting step. */
  readonly wasZooKeeperMode?: boolean
  /** The settings as the user gave them. */
  readonly entries?: ReadonlyMap<string, string>
}

/** Loads the settings from a Kafka properties file. Without a file, uses the defaults for a single node. */
export function loadBrokerConfig({ file, overrides }: Pick<ServerArguments, 'file' | 'overrides'>): LoadedConfig {
  const { entries = [], repeated = [], ambiguous = [] } = file === undefined ? {} : readSettingsFileQuietly(file)
  const given = new Map([...entries, ...overrides])
  const settings = new Map(given)
  const wasZooKeeperMode = isZooKeeperMode(given)
  const warning = namesZooKeeper(given) ? dropZooKeeper(settings) : undefined
  if (file === undefined || wasZooKeeperMode) {
    addDefaults(settings, singleNodeDefaults(settings))
    if (file === undefined) addDefaults(settings, [['log.dirs', resolve('data')]])
    completeListeners(settings, file === undefined ? 'PLAINTEXT://127.0.0.1:9092' : 'PLAINTEXT://:9092')
  }
  const parsed = parseSettings(settings, (name) => settings.has(name) && !given.has(name))
  if (wasZooKeeperMode && parsed.config !== undefined) requireSingleNode(parsed.config, file)
  return { parsed: withWarning(parsed, warning), repeated, ambiguous, wasZooKeeperMode, entries: given }
}

export function withWarning(parsed: ParsedBrokerConfig, warning: ConfigWarning | undefined): ParsedBrokerConfig {
  return warning === undefined ? parsed : { ...parsed, warnings: [warning, ...parsed.warnings] }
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
