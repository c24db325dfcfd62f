import { hostname } from 'node:os'
import { resolve } from 'node:path'
import { type ParsedBrokerConfig, parseBrokerConfig, singleNodeSettings } from '@ottla/broker'
import type { Endpoint } from '@ottla/platform'
import { nodeConfigProviders } from '@ottla/platform/node'
import { companionKinds } from './companions/companion-list.ts'
import { folderPath } from './folder-path.ts'
import { parseListenAddress } from './listen-address.ts'
import { readSettingsFile } from './settings-file.ts'
import { TextFileError } from './text-file.ts'

/** A command line that `ottla broker start` does not take. */
export class BrokerArgumentsError extends Error {}

/** `broker start [server.properties] [--override name=value]... [--with program[=host:port]]... [--with-config file] [--with-auth]` */
export interface BrokerArguments {
  readonly file: string | undefined
  readonly overrides: ReadonlyMap<string, string>
  /** The programs that run in the process of the broker, and where each is to listen. */
  readonly companions: ReadonlyMap<string, Endpoint>
  /** A file of client settings with their login and certificates. */
  readonly companionConfig: string | undefined
  /** Whether the registry and Connect require their callers to log in as users of the broker. */
  readonly hasCompanionAuth: boolean
}

export function parseBrokerArguments(args: readonly string[]): BrokerArguments {
  const rest = args[0] === 'broker' && args[1] === 'start' ? args.slice(2) : [...args]
  const overrides = new Map<string, string>()
  let file: string | undefined
  let companionConfig: string | undefined
  let hasCompanionAuth = false
  const companions = new Map<string, Endpoint>()
  for (let index = 0; index < rest.length; index += 1) {
    const argument = rest[index]!
    if (argument === '--override' || argument.startsWith('--override=')) {
      const isSeparate = argument === '--override'
      const text = isSeparate ? rest[index + 1] : argument.slice('--override='.length)
      if (isSeparate) index += 1
      const separator = text?.indexOf('=') ?? -1
      if (text === undefined || separator < 1) {
        throw new BrokerArgumentsError(`--override takes name=value, not ${JSON.stringify(text ?? '')}`)
      }
      overrides.set(text.slice(0, separator).trim(), text.slice(separator + 1))
    } else if (argument === '--with' || argument.startsWith('--with=')) {
      const isSeparate = argument === '--with'
      companions.set(...parseCompanion(isSeparate ? rest[index + 1] : argument.slice('--with='.length)))
      if (isSeparate) index += 1
    } else if (argument === '--with-config' || argument.startsWith('--with-config=')) {
      const isSeparate = argument === '--with-config'
      companionConfig = isSeparate ? rest[index + 1] : argument.slice('--with-config='.length)
      if (isSeparate) index += 1
      if (!companionConfig) throw new BrokerArgumentsError('--with-config takes a file')
    } else if (argument === '--with-auth') {
      hasCompanionAuth = true
    } else if (argument.startsWith('-')) {
      throw new BrokerArgumentsError(
        `broker start does not take ${argument}: it takes a file, --override name=value, --with program, --with-config file and --with-auth`,
      )
    } else if (file !== undefined) {
      throw new BrokerArgumentsError(`broker start takes one file, not both ${file} and ${argument}`)
    } else {
      file = argument
    }
  }
  return { file, overrides, companions, companionConfig, hasCompanionAuth }
}

function parseCompanion(text = ''): [name: string, listener: Endpoint] {
  const [, name = '', address = companionKinds.get(name)?.defaultAddress] = /^([^=]*)(?:=(.*))?$/.exec(text) ?? []
  const listener = parseListenAddress(address ?? '')
  if (companionKinds.has(name) && listener !== undefined) return [name, listener]
  const names = [...companionKinds.keys()].join(', ')
  throw new BrokerArgumentsError(`--with takes one of ${names}, with =host:port if wanted, not ${JSON.stringify(text)}`)
}

export interface LoadedConfig {
  readonly parsed: ParsedBrokerConfig
  /** Settings that stand twice in the file. */
  readonly repeated: readonly string[]
  /** Settings whose characters are a guess: the file is neither UTF-8 nor UTF-16. */
  readonly ambiguous: readonly string[]
}

/** Settings from a file as Kafka has it; without one, those of a single node for a first start. */
export function loadBrokerConfig({ file, overrides }: Pick<BrokerArguments, 'file' | 'overrides'>): LoadedConfig {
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
  try {
    const { entries, repeated, ambiguous } = readSettingsFile(file)
    return { parsed: parseBrokerConfig(entries, { ...options, overrides }), repeated, ambiguous }
  } catch (error) {
    if (error instanceof TextFileError) throw new BrokerArgumentsError(error.message, { cause: error })
    throw error
  }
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
