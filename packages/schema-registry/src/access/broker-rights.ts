/**
 * Options for deriving permissions from the brokers' ACLs, which cover topics but not subjects. `orders-key` and
 * `orders-value` map to the topic `orders`, and any other subject maps to a topic of the same name.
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

/** How long ACLs are cached, and so how long a removed ACL may still apply. */
const KEPT_MS = 5_000

export class BrokerRights implements RightsSource {
  readonly #options: BrokerRightsOptions
  #policy: Promise<AclPolicy> | undefined
  /** When the cached ACLs expire. It is infinite during a load, so that all requests share that load. */
  #expiresMs = 0

  constructor(options: BrokerRightsOptions) {
    this.#options = options
  }

  /**
   * Returns a user's permissions. Rejects if the ACLs cannot be listed, because stale ACLs could admit a user who has
   * lost access.
   */
  async of(username: string, clientHost: string): Promise<Rights> {
    return toRights(await this.findPermissions(username, clientHost))
  }

  async findPermissions(username: string, clientHost: string): Promise<Permissions> {
    if (this.#policy === undefined || this.#options.clock.monotonicMs() >= this.#expiresMs) this.#policy = this.#load()
    const policy = await this.#policy
    const caller = { principal: `User:${username}`, clientHost }
    return (...action) => policy.decide(caller, ...action).isAllowed
  }

  async #load(): Promise<AclPolicy> {
    const { listAcls, clock } = this.#options
    this.#expiresMs = Number.POSITIVE_INFINITY
    try {
      return new AclPolicy({ matchesRanges: true }, (await listAcls()).map(bindingOf))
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

/**
 * Creates access control for users that Kafka authenticates. In this mode there is no users file to grant access to
 * encryption keys, so a key encryption key (KEK) needs the same permission as the global config.
 */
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

/** Names the Kafka permission for an operation, such as `WRITE on the topic orders`. */
export function describeNeeded(operation: Operation, resource: string): string {
  const needed = neededFor(operation, resource) ?? neededFor(operation, 'Config:')!
  return `${needed.operation} on the ${needed.type === 'TOPIC' ? `topic ${needed.name}` : 'cluster'}`
}

interface NeededRight {
  readonly operation: AclOperation
  readonly type: 'TOPIC' | 'CLUSTER'
  readonly name: string
}

/**
 * Returns the Kafka permission that an operation needs, or undefined for resources that ACLs do not cover, such as
 * encryption keys.
 */
function neededFor(operation: Operation, resource: string): NeededRight | undefined {
  const [, kind, subject = ''] = /^(Subject|Config):(.*)$/s.exec(resource) ?? []
  if (kind === undefined) return undefined
  const isRead = operation === 'Read'
  // A subject name that ends with a colon refers to a whole schema context.
  if (subject === '' || subject.endsWith(':')) {
    return { operation: isRead ? 'DESCRIBE_CONFIGS' : 'ALTER_CONFIGS', type: 'CLUSTER', name: CLUSTER_NAME }
  }
  const change = kind === 'Config' ? 'ALTER_CONFIGS' : 'WRITE'
  // A file that a topic's JSON Schema references has a subject such as `orders-value/common.json`.
  return {
    operation: isRead ? 'DESCRIBE' : change,
    type: 'TOPIC',
    name: subject.replace(/-(key|value)(\/.+\.json)?$/, ''),
  }
}
