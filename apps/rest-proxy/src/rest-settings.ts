import { ORIGINS_SETTING } from '@ottla/app-kit/allowed-origins'
import { type ClusterAccess, LOCAL_BROKER } from '@ottla/app-kit/cluster-access'
import { callerRestrictions, KEYSTORE_SETTING, rejectRestrictions } from '@ottla/app-kit/confluent-settings'
import { bracketIpv6, parseListenAddress } from '@ottla/app-kit/listen-address'
import { isRegistrySetting } from '@ottla/app-kit/registry-settings'
import { UsageError } from '@ottla/app-kit/user-errors'
import { settingsByOwner } from '@ottla/client'
import { type Endpoint, splitList } from '@ottla/platform'
import { defaultLimits, type RestLimits, type RestServerOptions } from '@ottla/rest-proxy'

export interface RestOptions extends Partial<ClusterAccess> {
  readonly listen?: string
  readonly advertise?: string
  readonly registry?: string
  readonly sharedLogin?: boolean
  readonly allowOrigin?: readonly string[]
  readonly allowHost?: readonly string[]
  readonly tlsCertificate?: string
  readonly tlsKey?: string
  readonly limit?: readonly string[]
}

type Settings = ReadonlyMap<string, string>

export interface RestSettings {
  readonly server: Omit<RestServerOptions, 'platform' | 'registry' | 'tls'>
  /**
   * The registry settings, under the names of Confluent's clients. Without `schema.registry.url` there is no registry.
   */
  readonly registry: Settings
  /** The `ssl.*` settings of an `https` listener in the file. */
  readonly keystore: Settings | undefined
  /** Settings in the file that the proxy ignores. */
  readonly ignored: readonly string[]
}

const IDLE = 'consumer.instance.timeout.ms'
const own = ['bootstrap.servers', 'listeners', 'port', 'host.name', 'advertised.listeners', ORIGINS_SETTING, IDLE]

/**
 * Settings that restrict access to Confluent's REST proxy, each with the value that means "unrestricted". Ignoring such
 * a setting would let in the callers that it excludes.
 */
const restrictions: ReadonlyMap<string, string> = new Map([
  ...callerRestrictions,
  ['api.endpoints.allowlist', ''],
  ['api.endpoints.blocklist', ''],
  ['api.v2.enable', 'true'],
  ['api.v3.enable', 'true'],
  ['kafka.rest.resource.extension.class', ''],
])

/**
 * Merges the proxy's settings. In order of precedence, the sources are `options`, `clientFile` (a Java client
 * properties file) and `file` (a `kafka-rest.properties`).
 */
export function restSettingsOf(options: RestOptions, file: Settings, clientFile: Settings): RestSettings {
  rejectRestrictions(
    file,
    restrictions,
    "this proxy does not support. Here each caller logs in as a Kafka user and the brokers' ACLs apply",
  )
  const sortedOf = (prefix: string) =>
    settingsByOwner(withoutPrefix(file, prefix).filter(([name]) => prefix + name !== IDLE))
  const [common, producer, consumer] = [sortedOf('client.'), sortedOf('producer.'), sortedOf('consumer.')]
  const ofClient = settingsByOwner(
    [...clientFile].filter(([name]) => !isRegistrySetting(name) && name !== ORIGINS_SETTING),
  )
  const servers = options.bootstrapServer ?? clientFile.get('bootstrap.servers') ?? file.get('bootstrap.servers')
  const { listener, isHttps } = listenerOf(options, file)
  const registry = new Map(
    [...file, ...withoutPrefix(file, 'client.'), ...clientFile].filter(([name]) => isRegistrySetting(name)),
  )
  if (options.registry !== undefined) registry.set('schema.registry.url', options.registry)
  const origins = splitList(clientFile.get(ORIGINS_SETTING) ?? file.get(ORIGINS_SETTING))
  const isUsed = (name: string) =>
    own.includes(name) || isRegistrySetting(name) || restrictions.has(name) || (isHttps && KEYSTORE_SETTING.test(name))
  const has = (settings: object, name: string) => Object.hasOwn(settings, name.slice(name.indexOf('.') + 1))
  const isTaken = (name: string) =>
    (name.startsWith('client.') && [common.client, common.producer, common.consumer].some((one) => has(one, name))) ||
    (name.startsWith('producer.') && has(producer.producer, name)) ||
    (name.startsWith('consumer.') && has(consumer.consumer, name))
  return {
    server: {
      listener,
      // Confluent's file may have a protocol prefix on each address.
      client: {
        ...common.client,
        ...ofClient.client,
        'bootstrap.servers': (servers ?? LOCAL_BROKER).replace(/\w+:\/\//g, ''),
      },
      producer: { ...common.producer, ...producer.producer, ...ofClient.producer },
      consumer: { ...common.consumer, ...consumer.consumer, ...ofClient.consumer },
      sharesLogin: options.sharedLogin,
      advertisedUrl: advertisedUrlOf(options, file, { listener, isHttps }),
      allowedOrigins: options.allowOrigin ?? origins,
      allowedHosts: options.allowHost,
      limits: limitsOf([
        ...(file.has(IDLE) ? [`instanceIdleMs=${file.get(IDLE)!.trim()}`] : []),
        ...(options.limit ?? []),
      ]),
    },
    registry,
    keystore: isHttps ? new Map([...file].filter(([name]) => KEYSTORE_SETTING.test(name))) : undefined,
    ignored: [
      ...[...file.keys()].filter(
        (name) => !isUsed(name) && !isTaken(name) && !registry.has(name.replace(/^client\./, '')),
      ),
      ...ofClient.unknown.map(({ name }) => name),
    ],
  }
}

function withoutPrefix(settings: Settings, prefix: string): [string, string][] {
  return [...settings].flatMap(([name, value]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : []))
}

interface Listening {
  readonly listener: Endpoint
  readonly isHttps: boolean
}

function listenerOf({ listen }: RestOptions, file: Settings): Listening {
  const inFile = file.get('listeners')?.trim() ?? `http://127.0.0.1:${file.get('port')?.trim() ?? 8082}`
  const listener = parseListenAddress(listen ?? inFile.replace(/^https?:\/\//i, ''))
  if (listener !== undefined) return { listener, isHttps: /^https:/i.test(inFile) }
  if (listen === undefined) throw new UsageError(`listeners=${inFile} is not one address such as http://0.0.0.0:8082`)
  throw new UsageError(`--listen: '${listen}' is not host:port; use 127.0.0.1:8082, or :8082 for all addresses`)
}

function advertisedUrlOf(options: RestOptions, file: Settings, { listener, isHttps }: Listening): string | undefined {
  const scheme = isHttps || options.tlsCertificate !== undefined ? 'https' : 'http'
  const host = file.get('host.name')?.trim()
  const url =
    options.advertise ??
    (file.get('advertised.listeners')?.trim() || (host && `${scheme}://${bracketIpv6(host)}:${listener.port}`))
  if (!url) return undefined
  if (/^https?:\/\/[^,\s]+$/.test(url) && URL.canParse(url)) return url
  throw new UsageError(`the advertised address '${url}' is not one URL such as https://rest.example:8082`)
}

function limitsOf(texts: readonly string[]): Partial<RestLimits> {
  const entries = texts.map((text) => {
    const [, name = '', digits] = /^(\w+)=([1-9]\d{0,9})$/.exec(text) ?? []
    // Node's timers overflow at 2^31 ms.
    if (Object.hasOwn(defaultLimits, name) && Number(digits) < 2 ** 31 - 60_000) return [name, Number(digits)]
    const names = Object.keys(defaultLimits).join(', ')
    throw new UsageError(`'${text}' is not a valid limit: expected name=number with one of ${names}`)
  })
  return Object.fromEntries(entries)
}
