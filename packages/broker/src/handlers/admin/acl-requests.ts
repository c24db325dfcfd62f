import type { BrokerConfig } from '@ottla/broker-config'
import { errorCodes } from '@ottla/protocol'
import type { AclBindingFilter } from '@ottla/security/acl'
import { CloseConnection } from '../../server/handler.ts'

/**
 * Whether ACLs are enforced, which only the standard authorizer does. Without it, a stored ACL would protect nothing.
 */
export function enforcesAcls(config: BrokerConfig): boolean {
  return config.authorizerClassName !== ''
}

/** The error for every ACL request on a node that does not enforce ACLs. */
export const noAuthorizer = {
  errorCode: errorCodes.SECURITY_DISABLED,
  errorMessage: 'the broker has no authorizer',
}

/** Closes the connection if an enum field of an ACL is UNKNOWN, as Kafka does. */
export function rejectUnknownKinds(kinds: Readonly<Record<string, number>>): void {
  for (const [kind, number] of Object.entries(kinds)) {
    if (number === 0) throw new CloseConnection(`the ${kind} of an ACL is UNKNOWN`)
  }
}

export function rejectUnknownFilter(filter: AclBindingFilter): void {
  const { resourceTypeFilter: resourceType, patternTypeFilter: patternType, operation, permissionType } = filter
  rejectUnknownKinds({ resourceType, patternType, operation, permissionType })
}
