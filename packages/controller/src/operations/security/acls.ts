import { type MetadataRecord, metadataRecord, metadataVersionOf } from '@ottla/metadata'
import { once } from '@ottla/platform'
import { errorCodes, KafkaError, newUuid, type Uuid } from '@ottla/protocol'
import type {
  CreateAclsRequest,
  CreateAclsResponse,
  DeleteAclsRequest,
  DeleteAclsResponse,
} from '@ottla/protocol/messages'
import {
  type AclBinding,
  type AclBindingFilter,
  ADDRESS_RANGES_LEVEL,
  ANY,
  CLUSTER_NAME,
  findRangeProblem,
  MATCH,
  matchesFilter,
  nameOfCode,
  patternTypes,
  permissionTypes,
  resourceTypes,
  ruleOperations,
} from '@ottla/security/acl'
import { type ControllerState, type Outcome, RECORDS_PER_REQUEST_MAX, requestOutcome } from '../operation.ts'
import { aclKey } from './acl-index.ts'

type Entry = readonly [Uuid, AclBinding]
type Creation = CreateAclsRequest['creations'][number]

const SUCCESS = { errorCode: errorCodes.NONE, errorMessage: null }
const TOO_MANY: DeleteAclsResponse['filterResults'][number] = {
  errorCode: errorCodes.INVALID_REQUEST,
  errorMessage: `one request may delete at most ${RECORDS_PER_REQUEST_MAX} ACLs`,
  matchingAcls: [],
}
/**
 * The maximum number of matches in a DeleteAcls response. An ACL that matches several filters is listed, and counted,
 * once for each.
 */
const MATCHES_MAX = 10 * RECORDS_PER_REQUEST_MAX

/** Adds each valid ACL. An ACL that already exists succeeds without a record, so the request can be retried. */
export function createAcls(state: ControllerState, { creations }: CreateAclsRequest): Outcome<CreateAclsResponse> {
  requireAtMost(RECORDS_PER_REQUEST_MAX, creations.length, 'create', 'ACLs')
  const matchesRanges = metadataVersionOf(state.image.features) >= ADDRESS_RANGES_LEVEL
  const seen = new Set<string>()
  const records: MetadataRecord[] = []
  const results = creations.map(bindingOfCreation).map((acl) => {
    const errorMessage = unknownCodeIn(acl) ?? invalidNameIn(acl)
    if (errorMessage !== undefined) return { errorCode: errorCodes.INVALID_REQUEST, errorMessage }
    const problem = findRangeProblem(acl.host, matchesRanges)
    if (problem !== undefined) {
      return { errorCode: errorCodes[matchesRanges ? 'INVALID_REQUEST' : 'UNSUPPORTED_VERSION'], errorMessage: problem }
    }
    if (matchesRanges && acl.host === '')
      return { errorCode: errorCodes.INVALID_REQUEST, errorMessage: 'the host of an ACL must not be empty' }
    const key = aclKey(acl)
    const isNew = !seen.has(key) && state.aclIndex.idsOf(state.image, acl).length === 0
    if (isNew) records.push(metadataRecord('accessControlEntry', 0, { id: newUuid(state.random), ...acl }))
    seen.add(key)
    return { ...SUCCESS, errorMessage: '' }
  })
  return requestOutcome(records, { throttleTimeMs: 0, results })
}

export function bindingOfCreation(creation: Creation): AclBinding {
  const { resourceType, resourceName, resourcePatternType, principal, host, operation, permissionType } = creation
  return { resourceType, resourceName, patternType: resourcePatternType, principal, host, operation, permissionType }
}

/** Deletes the ACLs that match the filters. */
export function deleteAcls(state: ControllerState, { filters }: DeleteAclsRequest): Outcome<DeleteAclsResponse> {
  requireAtMost(RECORDS_PER_REQUEST_MAX, filters.length, 'have', 'filters')
  const candidatesOf = candidatesAmong(state, filters)
  const deleted = new Set<Uuid>()
  let matchCount = 0
  const filterResults = filters.map((filter) => {
    if (deleted.size > RECORDS_PER_REQUEST_MAX) return TOO_MANY
    const errorMessage = unknownCodeInFilter(filter)
    if (errorMessage !== undefined) return { errorCode: errorCodes.INVALID_REQUEST, errorMessage, matchingAcls: [] }
    const matches = candidatesOf(filter).filter(([, acl]) => matchesFilter(filter, acl))
    for (const [id] of matches) deleted.add(id)
    matchCount += matches.length
    if (deleted.size > RECORDS_PER_REQUEST_MAX) return TOO_MANY
    requireAtMost(MATCHES_MAX, matchCount, 'have', 'matches of its filters')
    return { ...SUCCESS, matchingAcls: matches.map(([, acl]) => ({ ...SUCCESS, ...acl })) }
  })
  if (deleted.size > RECORDS_PER_REQUEST_MAX) {
    return { records: [], response: { throttleTimeMs: 0, filterResults: filters.map(() => TOO_MANY) } }
  }
  const records = [...deleted].map((id) => metadataRecord('removeAccessControlEntry', 0, { id }))
  return requestOutcome(records, { throttleTimeMs: 0, filterResults })
}

/**
 * Returns a function that narrows down the ACLs that a filter can match. An exact filter, as tools send for each ACL,
 * uses the index. Other filters with a resource name check only the ACLs with that name.
 */
function candidatesAmong({ image, aclIndex }: ControllerState, filters: readonly AclBindingFilter[]) {
  const entries = once(() => [...image.acls])
  const byName = once(() => {
    const named = new Map(filters.map(({ resourceNameFilter }) => [resourceNameFilter, [] as Entry[]]))
    for (const entry of entries()) named.get(entry[1].resourceName)?.push(entry)
    return named
  })
  return (filter: AclBindingFilter): readonly Entry[] => {
    const { resourceNameFilter: resourceName, principalFilter: principal, hostFilter: host } = filter
    const { resourceTypeFilter: resourceType, patternTypeFilter: patternType, operation, permissionType } = filter
    if (resourceName === null || patternType === MATCH) return entries()
    const codes = { resourceType, patternType, operation, permissionType }
    if (principal === null || host === null || Object.values(codes).includes(ANY)) return byName().get(resourceName)!
    return aclIndex.idsOf(image, { ...codes, resourceName, principal, host }).map((id) => [id, image.acls.get(id)!])
  }
}

function requireAtMost(limit: number, count: number, verb: string, things: string): void {
  if (count > limit) throw new KafkaError('POLICY_VIOLATION', `one request may ${verb} at most ${limit} ${things}`)
}

const codedFields = [
  ['resourceType', 'resource type', resourceTypes],
  ['patternType', 'pattern type', patternTypes],
  ['operation', 'operation', ruleOperations],
  ['permissionType', 'permission type', permissionTypes],
] as const

type Codes = Pick<AclBinding, (typeof codedFields)[number][0]>

function unknownCodeIn(codes: Codes, alsoValid?: number): string | undefined {
  for (const [field, title, table] of codedFields) {
    const code = codes[field]
    if (code !== alsoValid && nameOfCode<string>(table, code) === undefined) {
      return `${code} is not a valid ${title} of an ACL: expected ${Object.keys(table).join(', ')}`
    }
  }
  return undefined
}

function unknownCodeInFilter(filter: AclBindingFilter): string | undefined {
  const patternType = filter.patternTypeFilter === MATCH ? ANY : filter.patternTypeFilter
  return unknownCodeIn({ ...filter, resourceType: filter.resourceTypeFilter, patternType }, ANY)
}

function invalidNameIn({ resourceType, resourceName, principal }: AclBinding): string | undefined {
  if (resourceName === '') return 'the resource name of an ACL must not be empty'
  if (resourceType === resourceTypes.CLUSTER && resourceName !== CLUSTER_NAME) {
    return `the only valid name of the cluster resource is ${CLUSTER_NAME}`
  }
  return principal.includes(':') ? undefined : 'the principal of an ACL needs a type and a name, such as User:ann'
}
