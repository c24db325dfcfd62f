import { takeOptions } from '@ottla/app-kit/given-settings'
import { isRegistrySetting } from '@ottla/app-kit/registry-settings'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { UsageError } from '@ottla/app-kit/user-errors'
import { settingsByOwner } from '@ottla/client'
import type { ConsoleFlags } from './console-flags.ts'

/** The flags that each cluster has separately. In a settings file, `allowChanges` is written as `allow.changes`. */
export const clusterFlagTypes = {
  allowChanges: 'boolean',
  readOnly: 'boolean',
  sharedLogin: 'boolean',
  mask: 'string',
  allowSecretTopics: 'boolean',
  registry: 'string',
  connect: 'string',
  sql: 'string',
  tables: 'string',
  history: 'string',
  oidcIssuer: 'string',
  oidcClientId: 'string',
  oidcClientSecret: 'string',
  oidcScope: 'string',
  oidcParameters: 'string',
} as const

/** A cluster from `--clusters`. */
export interface OtherCluster {
  readonly name: string
  readonly flags: ConsoleFlags
  /** The client settings, under Kafka's names. */
  readonly settings: Readonly<Record<string, string>>
}

/** Removes the optional prefix `kafka.` from the names of client settings. */
export function stripClientPrefix(settings: ReadonlyMap<string, string>): Map<string, string> {
  return new Map([...settings].map(([name, value]) => [name.replace(/^kafka\./, ''), value]))
}

export function listUnknownSettings(client: Iterable<[string, string]>): string[] {
  return settingsByOwner([...client].filter(([name]) => !isRegistrySetting(name))).unknown.map(({ name }) => name)
}

/**
 * Reads the settings files of `--clusters`. Only the console's restrictions, `--read-only` and `--mask`, apply to these
 * clusters too. Logins and `--allow-changes` never carry over from one cluster to another.
 */
export function readOtherClusters({ clusters = '', readOnly, mask }: ConsoleFlags): OtherCluster[] {
  return clusters
    .split(',')
    .filter((entry) => entry.trim() !== '')
    .map((entry) => {
      const [, name, file] = /^([^=]+)=(.+)$/.exec(entry.trim()) ?? []
      if (name === undefined || file === undefined) throw new UsageError(`--clusters: '${entry}' is not NAME=FILE`)
      const given = new Map(readSettingsFile(file).entries)
      const own = takeOptions(given, clusterFlagTypes)
      const settings = Object.fromEntries(stripClientPrefix(given))
      if (!settings['bootstrap.servers']?.trim()) throw new UsageError(`--clusters: ${file} has no bootstrap.servers`)
      const masks = [mask, own.mask].filter(Boolean).join()
      return { name, settings, flags: { oidcScope: 'openid', ...own, ...(readOnly && { readOnly }), mask: masks } }
    })
}
