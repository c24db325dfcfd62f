import { CLUSTER_NAME, WILDCARD } from '@ottla/security/acl'
import type {
  AclOperation,
  Action,
  AuthorizableRequest,
  Authorizer,
  Decision,
  ResourceType,
} from '../security/authorizer.ts'

export interface DecisionLog {
  /** The name of the audit topic (`audit.log.topic`), if one is set. */
  readonly topic: string | undefined
  /** Records an authorization decision. Returns false if the access must be denied because it cannot be recorded. */
  onDecision(
    request: AuthorizableRequest,
    decision: {
      readonly outcome: 'allowed' | 'denied'
      readonly operation: AclOperation
      readonly resourceType: ResourceType
      readonly resourceName: string
    },
    reason: () => string | undefined,
  ): boolean
}

/** Returns the ACL rule behind a decision, or `undefined` if the decision did not come from the ACLs. */
export type Explain = (request: AuthorizableRequest, action: Action, decision: Decision) => string | undefined

const AS_BROKER: Action = {
  operation: 'CLUSTER_ACTION',
  resource: { resourceType: 'CLUSTER', name: CLUSTER_NAME, patternType: 'LITERAL' },
  logIfAllowed: false,
  logIfDenied: true,
}

/**
 * Wraps an authorizer so that its decisions are audited. Writing to the audit topic requires CLUSTER_ACTION, so a
 * wildcard topic ACL cannot be used to forge events.
 */
export function auditedAuthorizer(authorizer: Authorizer, log: DecisionLog, explain: Explain): Authorizer {
  const isAuditWrite = ({ operation, resource }: Action) =>
    operation === 'WRITE' && resource.resourceType === 'TOPIC' && resource.name === log.topic
  return {
    authorize(request, actions) {
      const asked = actions.map((action) => (isAuditWrite(action) ? AS_BROKER : action))
      return authorizer.authorize(request, asked).map((decision, index) => {
        const action = actions[index]!
        const isAllowed = decision === 'ALLOWED'
        // A broker's own write to the audit topic is not audited, because each audit event would then cause another
        // one.
        if (!(isAllowed ? asked[index]!.logIfAllowed : action.logIfDenied)) return decision
        const { operation, resource } = action
        const outcome = isAllowed ? 'allowed' : 'denied'
        const decided = {
          outcome,
          operation,
          resourceType: resource.resourceType,
          resourceName: resource.name,
        } as const
        return log.onDecision(request, decided, () => explain(request, asked[index]!, decision)) ? decision : 'DENIED'
      })
    },
    authorizeByResourceType(request, operation, resourceType) {
      const decision = authorizer.authorizeByResourceType(request, operation, resourceType)
      const outcome = decision === 'ALLOWED' ? 'allowed' : 'denied'
      const decided = { outcome, operation, resourceType, resourceName: WILDCARD } as const
      return log.onDecision(request, decided, () => undefined) ? decision : 'DENIED'
    },
  }
}
