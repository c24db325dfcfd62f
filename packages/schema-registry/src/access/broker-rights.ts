/**
 * Rights from the ACLs of the brokers, which know topics and no subjects. `orders-key` and `orders-value` count as the topic
 * `orders`, and any other subject as a topic of its own name.
 */
import type { Clock } from '@ottla/platform'
import {
  type AclInWords,
  type AclOperation,
  AclPolicy,
  bindingOf,
  CLUSTER_NAME,
  type Permissions,
} from '@ottla/security/acl'
import type { Access, Rights, RightsSource } from './access.ts'
import type { Operation } from './users-file.ts'

export interface BrokerRightsOptions {
  readonly listAcls: () => Promise<readonly AclInWords[]>
  readonly clock: Clock
}

/** How long a rule that was removed may still count. */
const KEPT_MS = 5_000

export class BrokerRights implements RightsSource {
  readonly #options: BrokerRightsOptions
  #policy: Promise<AclPolicy> | undefined
  /** Never while the brokers are being asked, so that all requests share one question. */
  #expiresMs = 0

  constructor(options: BrokerRightsOptions) {
    this.#options = options
  }

  /** Rejects where the brokers do not list their rules: older ones could let a user in who has lost the right. */
  async of(username: string, clientHost: string): Promise<Rights> {
    if (this.#policy === undefined || this.#options.clock.monotonicMs() >= this.#expiresMs) this.#policy = this.#load()
    const policy = await this.#policy
    const caller = { principal: `User:${username}`, clientHost }
    return toRights((...action) => policy.decide(caller, ...action).isAllowed)
  }

  async #load(): Promise<AclPolicy> {
    const { listAcls, clock } = this.#options
    this.#expiresMs = Number.POSITIVE_INFINITY
    try {
      return new AclPolicy({}, (await listAcls()).map(bindingOf))
    } finally {
      this.#expiresMs = clock.monotonicMs() + KEPT_MS
    }
  }
}

function toRights(permissions: Permissions): Rights {
  return (operation, resource) => {
    const needed = neededFor(operation, resource)
    return needed !== undefined && permissions(needed.operation, needed.type, needed.name)
  }
}

/** Resolves to the Kafka permissions of the user in an `Authorization` header, or to `undefined` if the login is not valid. */
export type Authenticate = (authorization: string | undefined, clientHost: string) => Promise<Permissions | undefined>

/** Access for users that Kafka knows. There is no users file to grant keys, so a KEK counts as a setting of the cluster. */
export function accessByKafka(authenticate: Authenticate): Pick<Access, 'rightsOf'> {
  return {
    async rightsOf(authorization, clientHost = '') {
      const permissions = await authenticate(authorization, clientHost)
      if (permissions === undefined) return undefined
      const rights = toRights(permissions)
      return (operation, resource) => rights(operation, resource.startsWith('Kek:') ? 'Config:' : resource)
    },
  }
}

interface NeededRight {
  readonly operation: AclOperation
  readonly type: 'TOPIC' | 'CLUSTER'
  readonly name: string
}

/** `undefined` for what ACLs say nothing about, such as encryption keys. */
function neededFor(operation: Operation, resource: string): NeededRight | undefined {
  const [, kind, subject = ''] = /^(Subject|Config):(.*)$/s.exec(resource) ?? []
  if (kind === undefined) return undefined
  const isRead = operation === 'Read'
  // A name that ends with a colon is a whole context.
  if (subject === '' || subject.endsWith(':')) {
    return { operation: isRead ? 'DESCRIBE_CONFIGS' : 'ALTER_CONFIGS', type: 'CLUSTER', name: CLUSTER_NAME }
  }
  const change = kind === 'Config' ? 'ALTER_CONFIGS' : 'WRITE'
  return { operation: isRead ? 'DESCRIBE' : change, type: 'TOPIC', name: subject.replace(/-(key|value)$/, '') }
}
