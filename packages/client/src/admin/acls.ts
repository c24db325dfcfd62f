import { KafkaError } from '@ottla/protocol'
import { createAclsApi, deleteAclsApi, describeAclsApi } from '@ottla/protocol/messages'
import { enforcesAddressRanges, isAddressRange } from '@ottla/security/acl'
import type { Router } from '../routing.ts'
import { type Operation, operations } from './authorized-operations.ts'
import { Codes, type WordOf } from './codes.ts'
import { FeatureAdmin } from './features.ts'
import { askEach, atAny, atController } from './requests/ask-each.ts'
import { type Outcome, outcomesOf } from './results/outcome.ts'

const resourceTypes = new Codes({
  topic: 2,
  group: 3,
  cluster: 4,
  'transactional-id': 5,
  'delegation-token': 6,
  user: 7,
})
const patternTypes = new Codes({ any: 1, match: 2, literal: 3, prefixed: 4 })
const permissions = new Codes({ deny: 2, allow: 3 })

/** The valid values of each ACL field, for applications that validate user input. */
export const aclWords = {
  resourceTypes: resourceTypes.words,
  patternTypes: ['literal', 'prefixed'],
  operations: operations.words,
  permissions: ['allow', 'deny'],
} as const

/** The protocol code that matches any value in an ACL filter. */
const ANY = 1

/** The type of resource that an ACL applies to. */
export type AclResourceType = WordOf<typeof resourceTypes>

/**
 * A rule that allows or denies a principal an operation on a resource. A field is `unknown` if its value is newer than
 * this client.
 */
export interface Acl {
  /** The kind of resource that the rule covers. */
  readonly resourceType: AclResourceType | 'unknown'
  /** The resource name, or `*` for all resources of the type. The cluster resource is named `kafka-cluster`. */
  readonly resourceName: string
  /** `literal` matches the exact name; `prefixed` matches every name that starts with it. */
  readonly patternType: 'literal' | 'prefixed' | 'unknown'
  /** A principal such as `User:ann`. `User:*` matches every user. */
  readonly principal: string
  /** The client's IP address, a range such as `10.0.0.0/8` (from Kafka 4.4), or `*` for any host. */
  readonly host: string
  /** The operation that the rule allows or denies. */
  readonly operation: Operation | 'unknown'
  /** Whether the rule allows or denies the operation. A denial takes precedence. */
  readonly permission: 'allow' | 'deny' | 'unknown'
}

/** An ACL to create. `patternType` defaults to `literal` and `host` to `*`. */
export type NewAcl = Omit<Acl, 'patternType' | 'host'> & Partial<Pick<Acl, 'patternType' | 'host'>>

/**
 * Selects the ACLs that match all given fields. `patternType` defaults to `any`, which finds literal and prefixed ACLs
 * with exactly this name. `match` finds every ACL that applies to a resource of this name.
 */
export interface AclFilter extends Partial<Omit<Acl, 'patternType'>> {
  /**
   * `literal` and `prefixed` select the ACLs of that type, and `any` those of both. `match` selects all ACLs that
   * apply to the named resource, including prefixes and wildcards.
   */
  readonly patternType?: Acl['patternType'] | 'any' | 'match'
}

/**
 * Lists, creates and deletes ACLs. Available as `client.admin.acls`.
 *
 * @example
 * ```ts
 * import { type Client, succeeded } from '@ottla/client'
 *
 * declare const client: Client
 * succeeded(
 *   await client.admin.acls.create([
 *     { resourceType: 'topic', resourceName: 'orders', principal: 'User:shop', operation: 'write', permission: 'allow' },
 *   ]),
 * )
 * ```
 */
export class AclAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /**
   * Returns false if one of these ACLs has an address range and the cluster's `metadata.version` is too low for it.
   * Brokers before Kafka 4.4 accept such an ACL, but it matches no client.
   */
  async enforcesRanges(
    acls: readonly {
      /** The ACL's host, which can be a range of addresses. */
      readonly host?: string | undefined
    }[],
  ): Promise<boolean> {
    if (!acls.some(({ host = '*' }) => isAddressRange(host))) return true
    return enforcesAddressRanges((await new FeatureAdmin(this.#router).describe()).features)
  }

  /** Lists the ACLs that match the filter, or all ACLs. */
  async list(filter: AclFilter = {}): Promise<Acl[]> {
    const [found] = await askEach<AclFilter, { acls: Acl[] }>(this.#router, [filter], {
      place: atAny,
      ask: async (connection) => {
        const response = await connection.send(describeAclsApi, filterOf(filter))
        const error = KafkaError.fromCode(response.errorCode, response.errorMessage ?? undefined)
        const acls = response.resources.flatMap(({ acls: rules, ...resource }) =>
          rules.map((rule) => aclOf({ ...resource, ...rule })),
        )
        return [error ?? { acls }]
      },
    })
    if (found instanceof Error) throw found
    return found!.acls
  }

  /** Creates ACLs and returns an outcome for each. */
  async create(acls: readonly NewAcl[]): Promise<Outcome<{ acl: Acl }>[]> {
    const whole = acls.map((acl): Acl => ({ patternType: 'literal', host: '*', ...acl }))
    const created = await askEach<Acl, object>(this.#router, whole, {
      place: atController(this.#router),
      ask: async (connection, asked) => {
        const creations = asked.map((acl) => ({
          resourceType: resourceTypes.codeOf(acl.resourceType),
          resourceName: acl.resourceName,
          resourcePatternType: patternTypes.codeOf(acl.patternType),
          principal: acl.principal,
          host: acl.host,
          operation: operations.codeOf(acl.operation),
          permissionType: permissions.codeOf(acl.permission),
        }))
        const { results } = await connection.send(createAclsApi, { creations })
        return results.map(
          ({ errorCode, errorMessage }) => KafkaError.fromCode(errorCode, errorMessage ?? undefined) ?? {},
        )
      },
    })
    return outcomesOf(
      whole.map((acl) => ({ acl })),
      created,
    )
  }

  /** Deletes all ACLs that match the filters. An ACL that matches two filters appears in both outcomes. */
  async delete(
    filters: readonly AclFilter[],
  ): Promise<Outcome<{ filter: AclFilter }, { deleted: readonly Outcome<{ acl: Acl }>[] }>[]> {
    const deleted = await askEach<AclFilter, { deleted: Outcome<{ acl: Acl }>[] }>(this.#router, filters, {
      place: atController(this.#router),
      ask: async (connection, asked) => {
        const { filterResults } = await connection.send(deleteAclsApi, { filters: asked.map(filterOf) })
        return filterResults.map(({ errorCode, errorMessage, matchingAcls }) => {
          const found = matchingAcls.map((rule) => {
            const error = KafkaError.fromCode(rule.errorCode, rule.errorMessage ?? undefined)
            return { acl: aclOf(rule), error } as Outcome<{ acl: Acl }>
          })
          return KafkaError.fromCode(errorCode, errorMessage ?? undefined) ?? { deleted: found }
        })
      },
    })
    return outcomesOf(
      filters.map((filter) => ({ filter })),
      deleted,
    )
  }
}

function filterOf(filter: AclFilter) {
  const { resourceType, resourceName = null, patternType = 'any', principal = null, host = null } = filter
  const { operation, permission } = filter
  return {
    resourceTypeFilter: resourceType === undefined ? ANY : resourceTypes.codeOf(resourceType),
    resourceNameFilter: resourceName,
    patternTypeFilter: patternTypes.codeOf(patternType),
    principalFilter: principal,
    hostFilter: host,
    operation: operation === undefined ? ANY : operations.codeOf(operation),
    permissionType: permission === undefined ? ANY : permissions.codeOf(permission),
  }
}

interface Rule extends Pick<Acl, 'resourceName' | 'principal' | 'host'> {
  readonly resourceType: number
  readonly patternType: number
  readonly operation: number
  readonly permissionType: number
}

function aclOf({ resourceName, principal, host, ...codes }: Rule): Acl {
  return {
    resourceType: resourceTypes.wordOf(codes.resourceType),
    resourceName,
    patternType: patternTypes.wordOf(codes.patternType) as Acl['patternType'],
    principal,
    host,
    operation: operations.wordOf(codes.operation),
    permission: permissions.wordOf(codes.permissionType),
  }
}
