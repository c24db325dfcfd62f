import type { IncomingMessage } from 'node:http'
import type { Client } from '@ottla/client'
import { HttpServer, WebGuard } from '@ottla/http-server'
import type { Clock, Endpoint, Logger, TlsIdentity } from '@ottla/platform'
import { machineName, NodeRandom } from '@ottla/platform/node'
import { type TokenRules, TokenVerifier } from '@ottla/security'
import { Access, BrokerAclsError } from './access/access.ts'
import { type Authenticate, accessByKafka, BrokerRights } from './access/broker-rights.ts'
import { type KeyServices, SharedKeys } from './keys/shared-keys.ts'
import { Forwarding } from './rest/forwarding.ts'
import { ReadyAnswers } from './rest/ready-answers.ts'
import { addRoutes } from './rest/routes.ts'
import { SchemaRegistry } from './schema-registry.ts'

export interface SchemaRegistryServerOptions {
  readonly client: Client
  readonly listeners: readonly Endpoint[]
  /** Where the schemas are; `_schemas` where it is left out. */
  readonly topic?: string
  /**
   * The replication factor of the topics that the registry creates. It waits up to 30 seconds for that many brokers, and then uses
   * those that run and logs a warning. Without it, the registry does not wait, and uses up to three brokers.
   */
  readonly replicationFactor?: number | undefined
  /**
   * Resolves to the JSON Schema at an address that another one refers to, or to nothing where the host is not to be trusted. Without
   * it, all that a schema refers to has to be in its references.
   */
  readonly fetchSchema?: (address: string) => Promise<string | undefined>
  /** Registries of one topic have one group, in which they choose the one that writes; `schema-registry` where it is left out. */
  readonly groupId?: string
  /** Where the other registries reach this one; the first listener where it is left out, under the name of this machine if need be. */
  readonly advertised?: Endpoint
  /** Whether this registry may be the one that writes; by default it may. */
  readonly isEligible?: boolean
  /** Whether clients get the answers of Confluent's 8 line, or those of 7 for tools that know no others. */
  readonly profile?: '7' | '8'
  /** Where the keys are that data are encrypted with; `_dek_registry_keys` where it is left out. It is made with the first key. */
  readonly keysTopic?: string
  /** Services that have the shared keys, by their `kmsType`. `local-kms` is there without being named. */
  readonly keyServices?: KeyServices
  /** Users and their rights, as the README tells; without it everyone may do everything. */
  readonly usersFile?: string
  /** Has users log in with tokens of an identity provider. What they may do stands in `usersFile`; without that they may do everything. */
  readonly tokens?: Omit<TokenRules, 'clock'>
  /** Gives users the rights on subjects that the ACLs of the brokers give them on topics. Needs `usersFile` or `tokens`. */
  readonly brokerAcls?: boolean
  /**
   * Checks logins in place of `usersFile` and `tokens`. The Kafka permissions that it returns apply to subjects as with `brokerAcls`.
   * It may throw an `HttpError`.
   */
  readonly authenticate?: Authenticate
  /** Origins of the web pages that may call, such as `https://ui.example`, or `*`. Requests from other pages get status 403. */
  readonly allowedOrigins?: readonly string[]
  /** With a certificate the registry speaks HTTPS alone. */
  readonly tls?: TlsIdentity
  /** Certificates, in PEM, of the authorities that vouch for the other registries; the well-known ones where it is left out. */
  readonly authorities?: string
  readonly clock: Clock
  readonly logger: Logger
}

interface Parts {
  readonly registry: SchemaRegistry
  readonly forwarding: Forwarding
  readonly server: HttpServer
  readonly access: Access | undefined
}

/** A registry that clients reach over HTTP. It listens once everything in its topic has been read. */
export class SchemaRegistryServer {
  readonly #parts: Parts

  static async start(options: SchemaRegistryServerOptions): Promise<SchemaRegistryServer> {
    const { clock, logger, listeners, tls, topic = '_schemas', groupId = 'schema-registry' } = options
    const { keysTopic = '_dek_registry_keys', keyServices = {} } = options
    const users = await accessOf(options)
    if (users !== undefined && options.authenticate !== undefined) {
      throw new TypeError('authenticate cannot be combined with usersFile or tokens')
    }
    const access = options.authenticate === undefined ? users : accessByKafka(options.authenticate)
    const registry = await SchemaRegistry.open({ ...options, topic, keysTopic })
    try {
      const sharedKeys = new SharedKeys(keyServices, new NodeRandom())
      const forwarding = new Forwarding({ registry, clock, authorities: options.authorities })
      const ready = new ReadyAnswers()
      const guard = createGuard(options)
      const routes = (server: Parameters<typeof addRoutes>[0]) =>
        addRoutes(server, { registry, forwarding, profile: options.profile ?? '8', sharedKeys, ready, access, guard })
      // What a user may see takes a look at his login first.
      const atOnce = access === undefined && {
        answerAtOnce: (request: IncomingMessage) => ready.find(request, registry.state.revision),
      }
      const secured = tls !== undefined && { tls }
      const server = await HttpServer.start({ listeners, clock, logger, routes, ...atOnce, ...secured })
      const address = {
        scheme: tls === undefined ? ('http' as const) : ('https' as const),
        ...(options.advertised ?? reachable(server.listeners[0]!)),
      }
      registry.join({ groupId, address, isEligible: options.isEligible ?? true })
      return new SchemaRegistryServer({ registry, forwarding, server, access: users })
    } catch (error) {
      await registry.close()
      throw error
    }
  }

  private constructor(parts: Parts) {
    this.#parts = parts
  }

  /** Another text of `usersFile`; throws, and changes nothing, where it is not valid. */
  replaceUsers(usersFile: string): void {
    this.#parts.access?.replace(usersFile)
  }

  get listeners(): readonly Endpoint[] {
    return this.#parts.server.listeners
  }

  async stop(): Promise<void> {
    const { server, forwarding, registry } = this.#parts
    await server.stop()
    forwarding.close()
    await registry.close()
  }
}

function createGuard({ allowedOrigins = [], listeners, advertised }: SchemaRegistryServerOptions): WebGuard {
  return new WebGuard({
    serverName: 'the registry',
    originsSetting: '--allow-origin or access.control.allow.origin',
    origins: allowedOrigins,
    hosts: [...listeners, ...(advertised ? [advertised] : [])].map((endpoint) => reachable(endpoint).host),
    takesAnyHost: true,
    preflights: 'with-origin',
  })
}

/** `undefined` where clients do not log in. */
async function accessOf(options: SchemaRegistryServerOptions): Promise<Access | undefined> {
  const { usersFile, tokens, brokerAcls = false, client, clock } = options
  if (usersFile === undefined && tokens === undefined) {
    if (brokerAcls) throw new TypeError('brokerAcls needs usersFile or tokens, by which users log in')
    return undefined
  }
  const listAcls = () => client.admin.acls.list()
  // At the start, so that the operator learns of a missing right and not the first client.
  if (brokerAcls) {
    await listAcls().catch((cause: Error) => {
      throw new BrokerAclsError(cause)
    })
  }
  const brokers = brokerAcls ? new BrokerRights({ listAcls, clock }) : undefined
  return new Access({ usersFile, tokens: tokens && new TokenVerifier({ ...tokens, clock }), brokers })
}

/** A listener on all addresses does not say which of them others should take. */
function reachable({ host, port }: Endpoint): Endpoint {
  return { host: ['', '0.0.0.0', '::'].includes(host) ? machineName() : host, port }
}
