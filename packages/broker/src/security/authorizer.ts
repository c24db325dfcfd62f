import type { AclOperation, ResourceType } from '@ottla/security/acl'

export { aclOperations, CLUSTER_NAME } from '@ottla/security/acl'
export type { AclOperation, ResourceType }

/**
 * Decides which operations each caller may perform. Without an authorizer, a broker allows everything.
 *
 * The methods are synchronous, because every request calls them first and a produce request must not wait there.
 */
export interface Authorizer {
  /** Returns one decision per action, in the same order. */
  authorize(request: AuthorizableRequest, actions: readonly Action[]): readonly Decision[]
  /** Whether the caller may perform the operation on at least one resource of the type. */
  authorizeByResourceType(request: AuthorizableRequest, operation: AclOperation, resourceType: ResourceType): Decision
}

export type Decision = 'ALLOWED' | 'DENIED'

/** The caller's identity and address, and the request that it sent. */
export interface AuthorizableRequest {
  /** The principal type and name, such as `User:ann`. */
  readonly principal: string
  /** The client's address. For a forwarded request, it is still the original client's. */
  readonly clientHost: string
  readonly listenerName: string
  readonly securityProtocol: string
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  readonly clientId: string | null
}

export interface Action {
  readonly operation: AclOperation
  readonly resource: ResourcePattern
  /** Whether an allowed access is audited. False if the broker is only listing the caller's permissions. */
  readonly logIfAllowed: boolean
  /** Whether a denial is audited. False if the denial only filters a list, or if another permission may be enough. */
  readonly logIfDenied: boolean
}

export interface ResourcePattern {
  readonly resourceType: ResourceType
  readonly name: string
  /** An action always names one resource by its full name. */
  readonly patternType: 'LITERAL'
}
