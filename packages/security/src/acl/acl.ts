/** One ACL, with the numeric codes that requests and the metadata log use. */
export interface AclBinding {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  /** Type and name, such as `User:ann`. */
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

export const resourceTypes = {
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const

export type ResourceType = keyof typeof resourceTypes

/** The operations that a request can need. */
export const aclOperations = {
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const

export type AclOperation = keyof typeof aclOperations

/** The operations that a rule can name. */
export const ruleOperations = { ALL: 2, ...aclOperations } as const
export const patternTypes = { LITERAL: 3, PREFIXED: 4 } as const
export const permissionTypes = { DENY: 2, ALLOW: 3 } as const

/** The operations that have a meaning for each type of resource. */
export const operationsByResourceType: Readonly<Record<ResourceType, readonly AclOperation[]>> = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DELETE', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: ['CREATE', 'ALTER', 'DESCRIBE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE', 'TWO_PHASE_COMMIT'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
}

/** The one resource of type CLUSTER. */
export const CLUSTER_NAME = 'kafka-cluster'
/** The literal resource name that matches all resources, and the host that matches all hosts. */
export const WILDCARD = '*'
/** The principal that matches all principals of any type. */
export const WILDCARD_PRINCIPAL = 'User:*'

/** Returns the name that `table` maps to this numeric code, or `undefined` for an unknown code. */
export function nameOfCode<Name extends string>(table: Readonly<Record<Name, number>>, code: number): Name | undefined {
  return (Object.keys(table) as Name[]).find((name) => table[name] === code)
}

/** A rule as one line: `allow User:ann from * READ on TOPIC LITERAL orders`. */
export function describeAcl(acl: AclBinding): string {
  const permission = nameOfCode(permissionTypes, acl.permissionType)?.toLowerCase() ?? acl.permissionType
  const operation = nameOfCode(ruleOperations, acl.operation) ?? acl.operation
  const resourceType = nameOfCode(resourceTypes, acl.resourceType) ?? acl.resourceType
  const patternType = nameOfCode(patternTypes, acl.patternType) ?? acl.patternType
  return `${permission} ${acl.principal} from ${acl.host} ${operation} on ${resourceType} ${patternType} ${acl.resourceName}`
}

/** A rule as the admin client returns it, with words such as `transactional-id` in place of numbers. */
export interface AclInWords extends Pick<AclBinding, 'resourceName' | 'principal' | 'host'> {
  readonly resourceType: string
  readonly patternType: string
  readonly operation: string
  readonly permission: string
}

/**
 * Converts an ACL from the admin client's words to numeric codes. An unknown word becomes 0, the protocol's UNKNOWN.
 */
export function bindingOf({ resourceName, principal, host, ...words }: AclInWords): AclBinding {
  const codeOf = (table: Readonly<Record<string, number>>, word: string) =>
    table[word.toUpperCase().replaceAll('-', '_')] ?? 0
  return {
    resourceType: codeOf(resourceTypes, words.resourceType),
    resourceName,
    patternType: codeOf(patternTypes, words.patternType),
    principal,
    host,
    operation: codeOf(ruleOperations, words.operation),
    permissionType: codeOf(permissionTypes, words.permission),
  }
}

/** The entries of `super.users`. Semicolons separate them, because distinguished names contain commas. */
export function parsePrincipals(text: string): string[] {
  const entries = text.split(';').map((entry) => entry.trim())
  return entries.filter((entry) => entry !== '')
}

/** Whether one user may perform an operation on a resource. */
export type Permissions = (operation: AclOperation, resourceType: ResourceType, name: string) => boolean
