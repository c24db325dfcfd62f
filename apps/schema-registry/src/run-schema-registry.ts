import { once } from 'node:events'
import { type ClusterAccess, withClient } from '@ottla/app-kit/cluster-access'
import { parseListenAddress } from '@ottla/app-kit/listen-address'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import { InputError, UsageError } from '@ottla/app-kit/user-errors'
import { NetworkError } from '@ottla/platform'
import { createLogger, NodeClock } from '@ottla/platform/node'
import { BrokerAclsError, RegistryError, SchemaRegistryServer, UsersFileError } from '@ottla/schema-registry'
import { fetchSchemaFrom } from './fetch-schema.ts'
import { type RegistryFile, readRegistryFile } from './registry-file.ts'
import { securityOf, watchUsers } from './registry-security.ts'
import { type TokenOptions, tokenLoginOf } from './token-login.ts'

export interface SchemaRegistryPlace extends TokenOptions {
  readonly listen: string
  readonly topic: string
  readonly fetchSchemasFrom?: readonly string[]
  readonly group: string
  readonly compatProfile: '7' | '8'
  readonly advertise?: string
  readonly allowOrigin?: readonly string[]
  readonly users?: string
  readonly brokerAcls?: boolean
  readonly tlsCertificate?: string
  readonly tlsKey?: string
  readonly tlsAuthority?: string
}

export interface SettingsSource {
  readonly file: string | undefined
  /** Whether the user has given an option, which goes before the file then. */
  readonly isGiven: (option: string) => boolean
}

/** Runs a registry until a signal ends it, and then answers what is under way. */
export async function runSchemaRegistry(
  given: ClusterAccess & SchemaRegistryPlace,
  { file, isGiven }: SettingsSource,
): Promise<void> {
  const { client: kafka, ignored, isEligible = true, ...place } = file === undefined ? noFile : readRegistryFile(file)
  const options = { ...given, ...Object.fromEntries(Object.entries(place).filter(([name]) => !isGiven(name))) }
  const { bootstrapServers, ...access } = kafka
  const servers = given.bootstrapServer === null && bootstrapServers !== undefined ? { bootstrapServers } : {}
  const { listen, topic, group, compatProfile: profile, advertise, fetchSchemasFrom = [] } = options
  const listeners = [parseAddress('--listen', listen)]
  const advertised = advertise === undefined ? undefined : parseAddress('--advertise', advertise)
  const secured = { ...securityOf(options), ...tokenLoginOf(options) }
  const { brokerAcls = false } = options
  if (brokerAcls && secured.usersFile === undefined && secured.tokens === undefined) {
    throw new UsageError('--broker-acls needs --users or --token-keys, by which users log in')
  }
  const logger = createLogger({ format: process.stderr.isTTY ? 'plain' : 'json' })
  if (ignored.length > 0) logger.warn({ settings: ignored }, 'this registry does not act on some settings')
  await untilStopped((stop) =>
    withClient(
      options,
      async (client) => {
        const registry = await SchemaRegistryServer.start({
          client,
          listeners,
          topic,
          fetchSchema: fetchSchemaFrom(fetchSchemasFrom),
          groupId: group,
          profile,
          isEligible,
          brokerAcls,
          allowedOrigins: options.allowOrigin ?? [],
          ...(advertised !== undefined && { advertised }),
          ...secured,
          clock: new NodeClock(),
          logger,
        }).catch((error: unknown) => {
          throw startFailure(error, options)
        })
        const { host, port } = registry.listeners[0]!
        process.stdout.write(
          `schema registry on http${secured.tls === undefined ? '' : 's'}://${host.includes(':') ? `[${host}]` : host}:${port}, topic ${topic}\n`,
        )
        const unwatch = watchUsers(options.users, { registry, logger })
        if (!stop.aborted) await once(stop, 'abort')
        unwatch()
        await registry.stop()
      },
      { ...access, ...servers, logger },
    ),
  )
}

/** In the words of the command line, where the operator can mend it. */
function startFailure(cause: unknown, { users }: SchemaRegistryPlace): unknown {
  const told = (message: string) => new InputError(message, { cause })
  if (cause instanceof UsersFileError) return told(`${users}: ${cause.message}`)
  if (cause instanceof NetworkError) return told(`${cause.message}; --listen names another address`)
  if (cause instanceof BrokerAclsError) {
    return told(`${cause.message}\n--broker-acls needs brokers with an authorizer, and Describe on the cluster`)
  }
  return cause instanceof RegistryError ? told(cause.message) : cause
}

const noFile: RegistryFile = { client: {}, ignored: [] }

function parseAddress(option: string, text: string): { host: string; port: number } {
  const address = parseListenAddress(text)
  if (address !== undefined) return address
  throw new UsageError(`${option}: '${text}' is not host:port; use 127.0.0.1:8081, or :8081 for all addresses`)
}
