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
 * How a handler reaches what needs a right: topics and their partitions, groups, transactional ids, settings, the cluster.
 * Each call names the operation that the handler wants, and gives the resource or the error for the caller.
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

  /** A kind of access from this folder whose code only its handlers load. */
  part<Part>(Kind: new (broker: BrokerServices, rights: Rights) => Part): Part {
    return new Kind(this.#broker, this.rights)
  }

  tokens(principal: string): TokenAccess {
    return new TokenAccess(this.#broker, this.rights, principal)
  }

  /** Takes only entries of a request that `sift` or `settings` has authorized. */
  get controller(): AuthorizedController {
    return this.#broker.controller
  }

  /** All parts of the broker, for a caller that has one of these rights on the cluster. Throws CLUSTER_AUTHORIZATION_FAILED. */
  cluster(operation: AclOperation, orElse?: AclOperation): BrokerServices {
    if (orElse === undefined || !this.rights.sees(orElse, 'CLUSTER', CLUSTER_NAME)) {
      this.rights.require(operation, 'CLUSTER', CLUSTER_NAME)
    }
    return this.#broker
  }

  /** An id for an idempotent producer that has the right to write to any topic. Throws CLUSTER_AUTHORIZATION_FAILED. */
  nextProducerId(): number | Promise<number> {
    const mayWrite =
      this.rights.sees('IDEMPOTENT_WRITE', 'CLUSTER', CLUSTER_NAME) || this.rights.mayOnAny('WRITE', 'TOPIC')
    if (!mayWrite) throw new KafkaError('CLUSTER_AUTHORIZATION_FAILED')
    return this.#broker.producerIds.next()
  }

  /** A resource with its own settings. Throws the authorization error of its type. */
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

/** The same on a node that need not be a broker. */
export interface NodeAccess extends Pick<Access, 'rights' | 'controller' | 'settings' | 'tokens'> {
  readonly topics: Omit<TopicAccess, 'replicas' | 'withSchemas'>
  cluster(operation: AclOperation, orElse?: AclOperation): NodeServices
}

interface ResourceWithSettings {
  readonly resourceType: number
  readonly resourceName: string
}

const NO_SETTINGS: ReadonlyMap<string, string> = new Map()
