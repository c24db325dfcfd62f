import { createAclsApi, deleteAclsApi, describeAclsApi } from '@ottla/protocol/messages'
import { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from '../enumerations.ts'
import type { AclEntry, AclFilter, Admin } from '../types/admin.ts'
import { type AdminContext, checkArgument, checkEach } from './admin-context.ts'
import { throwFirst } from './topics.ts'

export function aclMethods(context: AdminContext): Pick<Admin, 'createAcls' | 'describeAcls' | 'deleteAcls'> {
  return {
    async createAcls({ acl }) {
      checkArgument(Array.isArray(acl), `Invalid ACL array ${acl}`)
      checkArgument(acl.length > 0, 'Empty ACL array')
      checkEntries(acl, 'ACL array', (value) => typeof value === 'string')
      return context.atController(async (controller) => {
        const { results } = await controller.send(createAclsApi, { creations: acl })
        throwFirst(results)
        return true
      })
    },

    async describeAcls(filter) {
      checkFilter(filter)
      return context.atController(async (controller) => {
        const { errorCode, errorMessage, resources } = await controller.send(describeAclsApi, filterToSend(filter))
        throwFirst([{ errorCode, errorMessage }])
        return {
          throttleTime: 0,
          errorCode,
          resources: resources.map(({ patternType: resourcePatternType, ...rest }) => ({
            ...rest,
            resourcePatternType,
          })),
        }
      })
    },

    async deleteAcls({ filters }) {
      checkArgument(Array.isArray(filters), `Invalid ACL Filter array ${filters}`)
      checkArgument(filters.length > 0, 'Empty ACL Filter array')
      checkEntries(filters, 'ACL Filter array', isOptionalString)
      return context.atController(async (controller) => {
        const { filterResults } = await controller.send(deleteAclsApi, { filters: filters.map(filterToSend) })
        throwFirst([...filterResults, ...filterResults.flatMap(({ matchingAcls }) => matchingAcls)])
        return {
          throttleTime: 0,
          filterResponses: filterResults.map(({ errorCode, errorMessage, matchingAcls }) => ({
            errorCode,
            errorMessage: errorMessage as string,
            matchingAcls: matchingAcls.map(({ patternType: resourcePatternType, errorMessage, ...rest }) => {
              return { ...rest, errorMessage: errorMessage as string, resourcePatternType }
            }),
          })),
        }
      })
    },
  }
}

/** Converts a filter for the request. An omitted field matches everything. */
function filterToSend({ resourceType, resourceName, resourcePatternType, principal, host, ...rest }: AclFilter) {
  return {
    resourceTypeFilter: resourceType,
    resourceNameFilter: resourceName ?? null,
    patternTypeFilter: resourcePatternType,
    principalFilter: principal ?? null,
    hostFilter: host ?? null,
    operation: rest.operation,
    permissionType: rest.permissionType,
  }
}

const stringFields = ['principal', 'host', 'resourceName'] as const
/** The enum fields in the order in which KafkaJS validates them, with the names that its messages use. */
const enumFields = [
  ['operation', 'operation', AclOperationTypes],
  ['resourcePatternType', 'resource pattern', ResourcePatternTypes],
  ['permissionType', 'permission', AclPermissionTypes],
  ['resourceType', 'resource', AclResourceTypes],
] as const

function isOptionalString(value: unknown): boolean {
  return value === undefined || typeof value === 'string'
}

function checkEntries(entries: readonly (AclEntry | AclFilter)[], noun: string, isValid: (value: unknown) => boolean) {
  for (const field of stringFields) {
    checkArgument(
      entries.every((entry) => isValid(entry[field])),
      `Invalid ${noun}, the ${field}s have to be a valid string`,
    )
  }
  for (const [field, name, values] of enumFields) {
    checkEach(
      entries,
      (entry) => Object.values(values).includes(entry[field]),
      (entry) => `Invalid ${name} type ${entry[field]}: ${JSON.stringify(entry)}`,
    )
  }
}

function checkFilter(filter: AclFilter): void {
  for (const field of stringFields) {
    checkArgument(isOptionalString(filter[field]), `Invalid ${field}, the ${field} have to be a valid string`)
  }
  for (const [field, name, values] of enumFields) {
    const shown = field === 'resourcePatternType' ? `${name} filter` : name
    checkArgument(Object.values(values).includes(filter[field]), `Invalid ${shown} type ${filter[field]}`)
  }
}
