import { type AclBinding, patternTypes, WILDCARD } from './acl.ts'

/** The filter value that matches any resource type, pattern type, operation or permission. */
export const ANY = 1
/** The filter pattern type that matches every ACL that applies to the named resource. */
export const MATCH = 2

/** A filter of DescribeAcls and DeleteAcls. `null` matches any string. */
export interface AclBindingFilter {
  readonly resourceTypeFilter: number
  readonly resourceNameFilter: string | null
  readonly patternTypeFilter: number
  readonly principalFilter: string | null
  readonly hostFilter: string | null
  readonly operation: number
  readonly permissionType: number
}

/** Principals, hosts and operations are compared literally: a filter for `User:ann` does not find rules for `User:*`. */
export function matchesFilter(filter: AclBindingFilter, acl: AclBinding): boolean {
  return (
    (filter.principalFilter === null || filter.principalFilter === acl.principal) &&
    (filter.hostFilter === null || filter.hostFilter === acl.host) &&
    matchesCode(filter.resourceTypeFilter, acl.resourceType) &&
    matchesCode(filter.operation, acl.operation) &&
    matchesCode(filter.permissionType, acl.permissionType) &&
    matchesPattern(filter, acl)
  )
}

function matchesCode(wanted: number, code: number): boolean {
  return wanted === ANY || wanted === code
}

function matchesPattern({ patternTypeFilter, resourceNameFilter: name }: AclBindingFilter, acl: AclBinding): boolean {
  if (patternTypeFilter !== MATCH) {
    return matchesCode(patternTypeFilter, acl.patternType) && (name === null || name === acl.resourceName)
  }
  if (name === null) return true
  if (acl.patternType === patternTypes.PREFIXED) return name.startsWith(acl.resourceName)
  return acl.resourceName === name || acl.resourceName === WILDCARD
}
