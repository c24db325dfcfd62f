import { ORIGINS_SETTING } from '@ottla/app-kit/allowed-origins'
import { bracketIpv6, parseListenAddress } from '@ottla/app-kit/listen-address'
import { UsageError } from '@ottla/app-kit/user-errors'
import { type ClientOptions, settingsByOwner } from '@ottla/client'
import { splitList } from '@ottla/platform'

/** The settings of a `schema-registry.properties` file, under the names of the command's options. */
export interface RegistryFile {
  readonly listen?: string
  readonly topic?: string
  readonly replicationFactor?: number
  readonly group?: string
  readonly advertise?: string
  readonly isEligible?: boolean
  readonly allowOrigin?: readonly string[]
  /** The options for the registry's Kafka client. */
  readonly client: ClientOptions
  /** Settings that this registry ignores. */
  readonly ignored: readonly string[]
}

const FOR_KAFKA = 'kafkastore.'
const REPLICATION_FACTOR = 'kafkastore.topic.replication.factor'
/** Registry settings that have the `kafkastore.` prefix but are not client settings. */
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

/** Parses the Confluent settings that this registry supports. `path` is used in error messages. */
export function parseRegistrySettings(entries: ReadonlyMap<string, string>, path?: string): RegistryFile {
  const forClient = [...entries].filter(([name]) => name.startsWith(FOR_KAFKA) && !own.has(name))
  const renamed = forClient.map(([name, value]) => [name.slice(FOR_KAFKA.length), value] as const)
  const { client, unknown } = settingsByOwner(renamed)
  const { 'bootstrap.servers': servers, ...others } = client
  const listen = listenerOf(entries.get('listeners'), path)
  const port = listen === undefined ? 8081 : parseListenAddress(listen)!.port
  const allowOrigin = splitList(entries.get(ORIGINS_SETTING))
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
    ...(host !== undefined && { advertise: `${bracketIpv6(host)}:${port}` }),
    ...(eligibility !== undefined && { isEligible: eligibility.trim() !== 'false' }),
    ...(allowOrigin.length > 0 && { allowOrigin }),
    // Confluent's registry expects a protocol prefix on each address, which the client does not accept.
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
    `${path === undefined ? '' : `${path}: `}listeners=${listeners} is not one address such as http://0.0.0.0:8081${listeners.includes(',') ? '; the registry has one listener, so keep only the one that clients use' : ''}`,
  )
}
