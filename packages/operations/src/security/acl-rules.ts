import { type Acl, type AclFilter, type AclResourceType, type Admin, type Operation, succeeded } from '@ottla/client'
import { CLUSTER_NAME, operationsByResourceType, type ResourceType } from '@ottla/security/acl'
import { UsageError } from '../../../../apps/cli/src/report.ts'

export interface ResourceFlags {
  readonly topic?: readonly string[]
  readonly group?: readonly string[]
  readonly cluster?: boolean
  readonly transactionalId?: readonly string[]
  readonly delegationToken?: readonly string[]
  readonly userPrincipal?: readonly string[]
}

type PatternType = NonNullable<AclFilter['patternType']>

export interface Resource<Pattern extends PatternType = PatternType> {
  readonly resourceType: AclResourceType
  readonly resourceName: string
  readonly patternType: Pattern
}

export type RuleResource = Resource<'literal' | 'prefixed'>

/** The cluster has one name, so its pattern is always literal. */
export function resourcesOf<Pattern extends PatternType>(
  flags: ResourceFlags,
  patternType: Pattern,
): Resource<Pattern | 'literal'>[] {
  const named = (resourceType: AclResourceType, names: readonly string[] = []) =>
    names.map((resourceName) => {
      if (resourceName === '') throw new UsageError(`the name of the ${resourceType} is empty`)
      return { resourceType, resourceName, patternType }
    })
  return [
    ...(flags.cluster
      ? [{ resourceType: 'cluster', resourceName: CLUSTER_NAME, patternType: 'literal' } as const]
      : []),
    ...named('topic', flags.topic),
    ...named('group', flags.group),
    ...named('transactional-id', flags.transactionalId),
    ...named('delegation-token', flags.delegationToken),
    ...named('user', flags.userPrincipal),
  ]
}

export function requireResources<Each>(resources: Each[]): Each[] {
  if (resources.length > 0) return resources
  throw new UsageError(
    'name a resource: --topic, --group, --cluster, --transactional-id, --delegation-token or --user-principal',
  )
}

/** `transactional-id` -> `TRANSACTIONAL_ID` */
export function constantOf(word: string): string {
  return word.toUpperCase().replaceAll('-', '_')
}

/** The operations that requests need on this type of resource. */
export function operationsOn(resourceType: AclResourceType): Operation[] {
  const names = operationsByResourceType[constantOf(resourceType) as ResourceType]
  return names.map((name) => name.toLowerCase().replaceAll('_', '-') as Operation)
}

/** Takes `DescribeConfigs`, `DESCRIBE_CONFIGS` and `describe-configs`, also several with commas. */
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

export interface Grantees {
  readonly permission: 'allow' | 'deny'
  readonly principals: readonly string[]
  readonly hosts: readonly string[] | undefined
}

/** One rule for each principal, host and operation. */
export function rulesOn<Each extends Resource>(
  resource: Each,
  operations: readonly Operation[],
  { permission, principals, hosts = ['*'] }: Grantees,
) {
  return principals.flatMap((principal) =>
    hosts.flatMap((host) => operations.map((operation) => ({ ...resource, principal, host, operation, permission }))),
  )
}

export function keyOf(acl: AclFilter): string {
  const { resourceType, resourceName, patternType, principal, host, operation, permission } = acl
  return JSON.stringify([resourceType, resourceName, patternType, principal, host, operation, permission])
}

/** Each rule once, sorted by resource. */
export function distinct<Each extends AclFilter>(acls: readonly Each[]): Each[] {
  const byKey = new Map(acls.map((acl) => [keyOf(acl), acl]))
  return [...byKey.keys()].sort().map((key) => byKey.get(key)!)
}

export async function findRules(admin: Admin, filters: readonly AclFilter[]): Promise<Acl[]> {
  const found: Acl[][] = []
  for (const filter of filters) found.push(await admin.acls.list(filter))
  return distinct(found.flat())
}

export async function deleteRules(admin: Admin, filters: readonly AclFilter[]): Promise<Acl[]> {
  const outcomes = succeeded(await admin.acls.delete(filters))
  return distinct(outcomes.flatMap(({ deleted }) => succeeded(deleted).map(({ acl }) => acl)))
}
