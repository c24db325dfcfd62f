export type { AclBinding, AclInWords, AclOperation, Permissions, ResourceType } from './acl.ts'
export {
  aclOperations,
  bindingOf,
  CLUSTER_NAME,
  describeAcl,
  nameOfCode,
  operationsByResourceType,
  parsePrincipals,
  patternTypes,
  permissionTypes,
  resourceTypes,
  ruleOperations,
  WILDCARD,
  WILDCARD_PRINCIPAL,
} from './acl.ts'
export type { AclBindingFilter } from './acl-filter.ts'
export { ANY, MATCH, matchesFilter } from './acl-filter.ts'
export { aclHostOf } from './acl-host.ts'
export type { AclPolicyOptions, AclVerdict } from './acl-policy.ts'
export { AclPolicy } from './acl-policy.ts'
export {
  ADDRESS_RANGES_LEVEL,
  enforcesAddressRanges,
  findRangeProblem,
  isAddressRange,
  rangeContains,
} from './address-range.ts'
export { ipAddress } from './ip-address.ts'
export type { AclCaller } from './pattern-rules.ts'
