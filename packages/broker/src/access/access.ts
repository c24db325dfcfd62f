import { ConfigResourceType, configKey } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import { type AclOperation, type AuthorizableRequest, CLUSTER_NAME } from '../security/authorizer.ts'
import { Rights } from '../security/rights.ts'
import type { Authorized, AuthorizedController } from './authorized.ts'
import type { BrokerServices, NodeServices } from './broker-services.ts'
import { TokenAccess } from './delegation-tokens.ts'
import { GroupAccess } from './groups.ts'
import { TopicAccess } from './topics.ts'
import { TransactionAccess } from './transactions.ts'

/**
 * The only way for a request handler to reach resources that ACLs protect: topics, partitions, groups, transactional
 * ids, configs and the cluster. Each method takes the operation to authorize, and returns the resource or the
 * authorization error.
 */
export class Access {
  readonly rights: Rights
  readonly topics: TopicAccess
  readonly #broker: BrokerServices

  constructor(request: AuthorizableRequest, broker: BrokerServices) {
    this.#broker = broker
    this.rights = new Rights(request, broker.authorizer)
    this.topics = new TopicAccess(broker, this.rights)
  }

  get groups(): GroupAccess {
    return new GroupAccess(this.#broker, this.rights)
  }

  get transactions(): TransactionAccess {
    return new TransactionAccess(this.#broker, this.rights)
  }

  /**
   * Instantiates one of this folder's access classes, such as `ShareAccess`, for this request. The handler passes the
   * class in, so that the class is loaded lazily together with the handlers that use it.
   */
  part<Part>(Kind: new (broker: BrokerServices, rights: Rights) => Part): Part {
    return new Kind(this.#broker, this.rights)
  }

  tokens(principal: string): TokenAccess {
    return new TokenAccess(this.#broker, this.rights, principal)
  }

  /**
   * The controller, typed so that its methods accept only authorized request entries. A handler gets such entries from
   * `partitionByAuthorization` or `settings`.
   */
  get controller(): AuthorizedController {
    return this.#broker.controller
  }

  /**
   * Returns all broker services if the caller is authorized for `operation` or `orElse` on the cluster. Otherwise
   * throws CLUSTER_AUTHORIZATION_FAILED.
   */
  cluster(operation: AclOperation, orElse?: AclOperation): BrokerServices {
    if (orElse === undefined || !this.rights.sees(orElse, 'CLUSTER', CLUSTER_NAME)) {
      this.rights.require(operation, 'CLUSTER', CLUSTER_NAME)
    }
    return this.#broker
  }

  /**
   * Allocates a producer id for an idempotent producer that may write to at least one topic. Otherwise throws
   * CLUSTER_AUTHORIZATION_FAILED.
   */
  nextProducerId(): number | Promise<number> {
    const mayWrite =
      this.rights.sees('IDEMPOTENT_WRITE', 'CLUSTER', CLUSTER_NAME) || this.rights.mayOnAny('WRITE', 'TOPIC')
    if (!mayWrite) throw new KafkaError('CLUSTER_AUTHORIZATION_FAILED')
    return this.#broker.producerIds.next()
  }

  /** Authorizes a config resource and returns its overrides. Throws the authorization error for the resource type. */
  settings<Resource extends ResourceWithSettings>(
    operation: 'DESCRIBE_CONFIGS' | 'ALTER_CONFIGS',
    resource: Resource,
  ): { readonly resource: Authorized<Resource>; readonly own: ReadonlyMap<string, string> } {
    const { resourceType, resourceName } = resource
    if (resourceType === ConfigResourceType.TOPIC) this.rights.require(operation, 'TOPIC', resourceName)
    else if (resourceType === ConfigResourceType.GROUP) this.rights.require(operation, 'GROUP', resourceName)
    else this.rights.require(operation, 'CLUSTER', CLUSTER_NAME)
    const own = this.#broker.metadata.image.configs.get(configKey(resourceType, resourceName)) ?? NO_SETTINGS
    return { resource: resource as Authorized<Resource>, own }
  }
}

/** The subset of `Access` that is also available on a controller-only node. */
export interface NodeAccess extends Pick<Access, 'rights' | 'controller' | 'settings' | 'tokens'> {
  readonly topics: Omit<TopicAccess, 'replicas' | 'withSchemas'>
  cluster(operation: AclOperation, orElse?: AclOperation): NodeServices
}

interface ResourceWithSettings {
  readonly resourceType: number
  readonly resourceName: string
}

const NO_SETTINGS: ReadonlyMap<string, string> = new Map()
