import { type Acl, type AclFilter, type AclResourceType, type Admin, type Operation, succeeded } from '@ottla/client'
import { UsageError } from '@ottla/record-io'
import { CLUSTER_NAME, operationsByResourceType, type ResourceType } from '@ottla/security/acl'

export interface AclResourceNames {
  readonly topic?: readonly string[]
  readonly group?: readonly string[]
  readonly cluster?: boolean
  readonly transactionalId?: readonly string[]
  readonly delegationToken?: readonly string[]
  readonly userPrincipal?: readonly string[]
}

type PatternType = NonNullable<AclFilter['patternType']>

export interface AclResource<Pattern extends PatternType = PatternType> {
  readonly resourceType: AclResourceType
  readonly resourceName: string
  readonly patternType: Pattern
}

export type RuleResource = AclResource<'literal' | 'prefixed'>

/**
 * Converts resource names to ACL resources. The cluster resource has a fixed name, so its pattern is always literal.
 */
export function aclResources<Pattern extends PatternType>(
  names: AclResourceNames,
  patternType: Pattern,
): AclResource<Pattern | 'literal'>[] {
  const named = (resourceType: AclResourceType, list: readonly string[] = []) =>
    list.map((resourceName) => {
      if (resourceName === '') throw new UsageError(`the name of the ${resourceType} is empty`)
      return { resourceType, resourceName, patternType }
    })
  return [
    ...(names.cluster
      ? [{ resourceType: 'cluster', resourceName: CLUSTER_NAME, patternType: 'literal' } as const]
      : []),
    ...named('topic', names.topic),
    ...named('group', names.group),
    ...named('transactional-id', names.transactionalId),
    ...named('delegation-token', names.delegationToken),
    ...named('user', names.userPrincipal),
  ]
}

/** Converts `transactional-id` to `TRANSACTIONAL_ID`. */
export function aclConstant(word: string): string {
  return word.toUpperCase().replaceAll('-', '_')
}

/** Returns the operations that apply to a resource type. */
export function operationsOn(resourceType: AclResourceType): Operation[] {
  const names = operationsByResourceType[aclConstant(resourceType) as ResourceType]
  return names.map((name) => name.toLowerCase().replaceAll('_', '-') as Operation)
}

/**
 * Parses comma-separated operations in any of the spellings `DescribeConfigs`, `DESCRIBE_CONFIGS` and
 * `describe-configs`.
 */
export function parseOperations(texts: readonly string[], resourceType: AclResourceType): Operation[] {
  const valid: Operation[] = [...operationsOn(resourceType), 'all']
  const letters = (text: string) => text.toLowerCase().replace(/[-_\s]/g, '')
  return texts
    .flatMap((text) => text.split(','))
    .map((text) => {
      const operation = valid.find((name) => letters(name) === letters(text))
      if (operation !== undefined) return operation
      throw new UsageError(`'${text}' is not a valid operation on a ${resourceType}; use ${valid.join(', ')}`)
    })
}

const ROLE_OPERATIONS = {
  producer: { topic: ['write', 'describe'], 'transactional-id': ['write', 'describe'] },
  'topic-creator': { topic: ['create'] },
  'idempotent-producer': { cluster: ['idempotent-write'] },
  consumer: { topic: ['read', 'describe'], group: ['read'] },
} satisfies Record<string, RoleOperations>

type RoleOperations = Partial<Record<AclResourceType, Operation[]>>
export type ClientRole = keyof typeof ROLE_OPERATIONS

/** Returns the operations that a client in these roles needs on a resource type. */
export function roleOperations(roles: readonly ClientRole[], resourceType: AclResourceType): Operation[] {
  return roles.flatMap((role) => (ROLE_OPERATIONS[role] as RoleOperations)[resourceType] ?? [])
}

/** The operations that a client needs on each set of resources. */
export type Needs = readonly (readonly [resources: readonly RuleResource[], operations: readonly Operation[]])[]

/**
 * Lists the permissions of a Streams application. Its internal topics and transactional ids start with the application
 * id and a dash. Purging repartition topics needs Delete, and keeping the state of old data needs AlterConfigs. A reset
 * deletes the group, and must see the groups with longer ids to keep their topics.
 */
export function listStreamsNeeds(
  names: {
    readonly applicationId: string
    readonly inputTopic: readonly string[]
    readonly outputTopic?: readonly string[]
  },
  topicPattern: RuleResource['patternType'] = 'literal',
): Needs {
  const { applicationId, inputTopic, outputTopic = [] } = names
  const own = [`${applicationId}-`]
  return [
    [aclResources({ topic: inputTopic }, topicPattern), ['read', 'describe']],
    [aclResources({ topic: outputTopic }, topicPattern), ['write', 'describe']],
    [aclResources({ group: [applicationId] }, 'literal'), ['read', 'describe', 'delete']],
    [aclResources({ group: own }, 'prefixed'), ['describe']],
    [
      aclResources({ topic: own }, 'prefixed'),
      ['read', 'write', 'create', 'delete', 'describe', 'describe-configs', 'alter-configs'],
    ],
    [aclResources({ transactionalId: own }, 'prefixed'), ['write', 'describe']],
  ]
}

export interface Grantees {
  readonly permission: 'allow' | 'deny'
  readonly principals: readonly string[]
  readonly hosts: readonly string[] | undefined
}

/** Builds one ACL for each combination of principal, host and operation. */
export function rulesOn<Each extends AclResource>(
  resource: Each,
  operations: readonly Operation[],
  { permission, principals, hosts = ['*'] }: Grantees,
) {
  return principals.flatMap((principal) =>
    hosts.flatMap((host) => operations.map((operation) => ({ ...resource, principal, host, operation, permission }))),
  )
}

export function aclKey(acl: AclFilter): string {
  const { resourceType, resourceName, patternType, principal, host, operation, permission } = acl
  return JSON.stringify([resourceType, resourceName, patternType, principal, host, operation, permission])
}

/** Removes duplicate ACLs and sorts the rest by resource. */
export function distinctAcls<Each extends AclFilter>(acls: readonly Each[]): Each[] {
  const byKey = new Map(acls.map((acl) => [aclKey(acl), acl]))
  return [...byKey.keys()].sort().map((key) => byKey.get(key)!)
}

export async function findRules(admin: Admin, filters: readonly AclFilter[]): Promise<Acl[]> {
  const found: Acl[][] = []
  for (const filter of filters) found.push(await admin.acls.list(filter))
  return distinctAcls(found.flat())
}

export async function deleteRules(admin: Admin, filters: readonly AclFilter[]): Promise<Acl[]> {
  const outcomes = succeeded(await admin.acls.delete(filters))
  return distinctAcls(outcomes.flatMap(({ deleted }) => succeeded(deleted).map(({ acl }) => acl)))
}
