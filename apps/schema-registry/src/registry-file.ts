import { ORIGINS_SETTING, parseOrigins } from '@ottla/app-kit/allowed-origins'
import { parseListenAddress } from '@ottla/app-kit/listen-address'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { UsageError } from '@ottla/app-kit/user-errors'
import { type ClientOptions, settingsByOwner } from '@ottla/client'

/** What a `schema-registry.properties` says, under the names of the command's options. */
export interface RegistryFile {
  readonly listen?: string
  readonly topic?: string
  readonly replicationFactor?: number
  readonly group?: string
  readonly advertise?: string
  readonly isEligible?: boolean
  readonly allowOrigin?: readonly string[]
  /** How the registry reaches Kafka, and logs in there. */
  readonly client: ClientOptions
  /** Settings that this registry does not act on. */
  readonly ignored: readonly string[]
}

const FOR_KAFKA = 'kafkastore.'
const REPLICATION_FACTOR = 'kafkastore.topic.replication.factor'
/** Settings of the registry itself that begin like those for its client. */
const own = new Set(['kafkastore.topic', REPLICATION_FACTOR, 'kafkastore.timeout.ms', 'kafkastore.init.timeout.ms'])
const taken = [
  'listeners',
  'kafkastore.topic',
  REPLICATION_FACTOR,
  'schema.registry.group.id',
  'host.name',
  'leader.eligibility',
  ORIGINS_SETTING,
]

export function readRegistryFile(path: string): RegistryFile {
  return parseRegistrySettings(readSettingsFile(path).entries, path)
}

/** Confluent's settings, as far as this registry has a use for them. `path` is for messages. */
export function parseRegistrySettings(entries: ReadonlyMap<string, string>, path?: string): RegistryFile {
  const forClient = [...entries].filter(([name]) => name.startsWith(FOR_KAFKA) && !own.has(name))
  const renamed = forClient.map(([name, value]) => [name.slice(FOR_KAFKA.length), value] as const)
  const { client, unknown } = settingsByOwner(renamed)
  const { 'bootstrap.servers': servers, ...others } = client
  const listen = listenerOf(entries.get('listeners'), path)
  const port = listen === undefined ? 8081 : parseListenAddress(listen)!.port
  const allowOrigin = parseOrigins(entries.get(ORIGINS_SETTING))
  const host = entries.get('host.name')
  const [topic, group, eligibility] = ['kafkastore.topic', 'schema.registry.group.id', 'leader.eligibility'].map(
    (name) => entries.get(name),
  )
  const named = [...entries.keys()].filter((name) => !taken.includes(name) && !forClient.some(([one]) => one === name))
  return {
    ...(listen !== undefined && { listen }),
    ...(topic !== undefined && { topic }),
    ...(entries.has(REPLICATION_FACTOR) && {
      replicationFactor: parseReplicationFactor(entries.get(REPLICATION_FACTOR)!),
    }),
    ...(group !== undefined && { group }),
    ...(host !== undefined && { advertise: `${host}:${port}` }),
    ...(eligibility !== undefined && { isEligible: eligibility.trim() !== 'false' }),
    ...(allowOrigin.length > 0 && { allowOrigin }),
    // Confluent's registry wants the protocol before each address.
    client: { ...others, ...(servers !== undefined && { bootstrapServers: servers.replaceAll(/\w+:\/\//g, '') }) },
    ignored: [...named, ...unknown.map(({ name }) => `${FOR_KAFKA}${name}`)],
  }
}

function parseReplicationFactor(value: string): number {
  if (/^[1-9]\d*$/.test(value.trim())) return Number(value)
  throw new UsageError(`${REPLICATION_FACTOR}=${value} is not a positive integer`)
}

function listenerOf(listeners: string | undefined, path: string | undefined): string | undefined {
  if (listeners === undefined) return undefined
  const [, address = ''] = /^https?:\/\/([^,\s]+)$/.exec(listeners.trim()) ?? []
  if (parseListenAddress(address) !== undefined) return address
  throw new UsageError(
    `${path === undefined ? '' : `${path}: `}listeners=${listeners} is not one address such as http://0.0.0.0:8081`,
  )
}
