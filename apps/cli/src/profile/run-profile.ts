import { existsSync, rmSync } from 'node:fs'
import { isServiceSetting } from '@ottla/app-kit/cluster-access'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { parseBootstrapServers, settingsByOwner } from '@ottla/client'
import { UsageError } from '../errors/user-errors.ts'
import { type OutputFormat, printData, printRows } from '../output/format.ts'
import { printNotice } from '../output/status-line.ts'
import { askTerminal } from '../prompts/ask-terminal.ts'
import { type ConfirmOptions, isConfirmed } from '../prompts/confirm.ts'
import { foreignSettings, inJavaNames, type Settings } from './foreign-settings.ts'
import {
  currentProfile,
  existingProfile,
  profileNames,
  profilePath,
  setCurrentProfile,
  writePrivately,
} from './profile-files.ts'

interface Common {
  readonly output: OutputFormat
}

export interface CreateOptions extends Common, ConfirmOptions {
  readonly bootstrapServer?: string
  readonly from?: string
  readonly rpkProfile?: string
  readonly registry?: string
  readonly connect?: string
  readonly sql?: string
  readonly tables?: string
  readonly set?: Readonly<Record<string, string>>
  readonly use?: boolean
}

const SECRET = /password|secret|passphrase|jaas|\.key$|user\.info|\.token$/

export async function createProfile(name: string, options: CreateOptions): Promise<void> {
  const path = profilePath(name)
  const settings = await settingsOf(options)
  const servers = settings.get('bootstrap.servers')
  if (servers === undefined) throw new UsageError('profile create: the address of a broker is missing; give it with -b')
  parseBootstrapServers(servers)
  if (existsSync(path) && !(await isConfirmed(options, `replace the profile ${name}`, 'refuse'))) return
  writePrivately(path, [...settings].map(([key, value]) => `${key}=${escapedValue(value)}\n`).join(''))
  if (options.use) setCurrentProfile(name)
  const advice =
    currentProfile() === name ? 'it is the current one' : `--profile ${name} or ottla profile use ${name} uses it`
  printNotice(`saved ${name} in ${path}; ${advice}`)
  printData(rowOf(name), options.output)
}

async function settingsOf(options: CreateOptions): Promise<Settings> {
  const { from, rpkProfile, bootstrapServer, registry, connect, sql, tables, set = {} } = options
  const given: Settings = new Map([
    ...(from === undefined ? [] : foreignSettings(from, rpkProfile)),
    ...Object.entries(set),
  ])
  if (given.has('sasl.username') && !given.has('sasl.password')) {
    if (!process.stdin.isTTY) throw new UsageError('sasl.username needs sasl.password; on a terminal it is asked for')
    given.set('sasl.password', await askTerminal(`password of ${given.get('sasl.username')}: `, 'hidden'))
  }
  const settings = inJavaNames(given, '.')
  if (bootstrapServer !== undefined) settings.set('bootstrap.servers', bootstrapServer)
  if (registry !== undefined) settings.set('schema.registry.url', registry)
  if (connect !== undefined) settings.set('connect.url', connect)
  if (sql !== undefined) settings.set('sql.url', sql)
  if (tables !== undefined) settings.set('tables.url', tables)
  for (const { name, nearest } of settingsByOwner([...settings].filter(([one]) => !isServiceSetting(one))).unknown) {
    const problem = `${name} is not a setting of this client${nearest === undefined ? '' : ` (${nearest} is)`}`
    if (Object.hasOwn(set, name)) throw new UsageError(`--set: ${problem}`)
    printNotice(`${problem}, and is left out`)
    settings.delete(name)
  }
  return settings
}

/** Escapes a properties value as ASCII, so that Java tools read the file identically. */
function escapedValue(value: string): string {
  const coded = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  return value
    .replace(/\\/g, '\\\\')
    .replace(/\n/g, '\\n')
    .replace(/^ | $|[^ -~]/g, coded)
}

function rowOf(name: string) {
  const path = existingProfile(name)
  const { entries } = readSettingsFile(path)
  return {
    name,
    current: name === currentProfile(),
    brokers: entries.get('bootstrap.servers') ?? null,
    protocol: entries.get('security.protocol') ?? 'PLAINTEXT',
    path,
  }
}

export function listProfiles({ output }: Common): void {
  printRows(profileNames().map(rowOf), ['name', 'current', 'brokers', 'protocol'], output)
}

export function showProfile(named: string | undefined, { output }: Common): void {
  const name = named ?? currentProfile()
  if (name === undefined) throw new UsageError('there is no current profile; name one (ottla profile list shows them)')
  const rows = [...readSettingsFile(existingProfile(name)).entries].map(([setting, value]) => ({
    setting,
    value: SECRET.test(setting) ? '(hidden)' : value.replace(/\/\/[^/@]*@/g, '//(hidden)@'),
  }))
  printRows(rows, ['setting', 'value'], output)
}

export function useProfile(name: string | undefined, { none, output }: Common & { readonly none?: boolean }): void {
  if ((name === undefined) === (none === undefined)) throw new UsageError('profile use takes a name, or --none')
  if (name !== undefined) existingProfile(name)
  setCurrentProfile(name)
  printNotice(`commands without an address now use ${name ?? 'no profile'}`)
  const overriding = ['OTTLA_PROFILE', 'OTTLA_BOOTSTRAP_SERVER', 'OTTLA_COMMAND_CONFIG'].find((one) => process.env[one])
  if (overriding !== undefined) printNotice(`${overriding} is set in this shell, and overrides the current profile`)
  printData({ current: name ?? null }, output)
}

export async function deleteProfile(name: string, options: Common & ConfirmOptions): Promise<void> {
  const path = existingProfile(name)
  const deleted = await isConfirmed(options, `delete the profile ${name}`, 'refuse')
  if (deleted) {
    if (currentProfile() === name) setCurrentProfile(undefined)
    rmSync(path)
    printNotice(`deleted ${name}`)
  }
  printData({ name, deleted }, options.output)
}
