import type { BrokerConfig } from '@ottla/broker-config'
import { errorCodes } from '@ottla/protocol'
import type { AclBindingFilter } from '@ottla/security/acl'
import { CloseConnection } from '../../server/handler.ts'

/** Only the standard authorizer enforces ACLs. Without it a stored rule would protect nothing. */
export function enforcesAcls(config: BrokerConfig): boolean {
  return config.authorizerClassName !== ''
}

/** The answer to every request about ACLs on a node that does not enforce them. */
export const noAuthorizer = {
  errorCode: errorCodes.SECURITY_DISABLED,
  errorMessage: 'the broker has no authorizer',
}

/** Kafka closes the connection of a client that leaves a kind UNKNOWN. */
export function refuseUnknownKinds(kinds: Readonly<Record<string, number>>): void {
  for (const [kind, number] of Object.entries(kinds)) {
    if (number === 0) throw new CloseConnection(`the ${kind} of an access rule is UNKNOWN`)
  }
}

export function refuseUnknownFilter(filter: AclBindingFilter): void {
  const { resourceTypeFilter: resourceType, patternTypeFilter: patternType, operation, permissionType } = filter
  refuseUnknownKinds({ resourceType, patternType, operation, permissionType })
}
