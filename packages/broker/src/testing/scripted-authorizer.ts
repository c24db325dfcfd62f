import type {
  AclOperation,
  Action,
  AuthorizableRequest,
  Authorizer,
  Decision,
  ResourceType,
} from '../security/authorizer.ts'

/**
 * A test authorizer that allows the listed permissions, such as `READ TOPIC orders` or `ALTER CLUSTER kafka-cluster`,
 * and records every check. As with Kafka's ACLs, some operations imply others.
 */
export class ScriptedAuthorizer implements Authorizer {
  /** The allowed permissions. `undefined` allows everything. */
  allowed: readonly string[] | undefined
  readonly asked: { readonly request: AuthorizableRequest; readonly action: Action }[] = []

  authorize(request: AuthorizableRequest, actions: readonly Action[]): Decision[] {
    return actions.map((action) => {
      this.asked.push({ request, action })
      const { resourceType, name } = action.resource
      return this.#isAllowed(action.operation, `${resourceType} ${name}`) ? 'ALLOWED' : 'DENIED'
    })
  }

  authorizeByResourceType(
    _request: AuthorizableRequest,
    operation: AclOperation,
    resourceType: ResourceType,
  ): Decision {
    const isAny = this.allowed?.some((right) => right.startsWith(`${operation} ${resourceType} `)) ?? true
    return isAny ? 'ALLOWED' : 'DENIED'
  }

  #isAllowed(operation: AclOperation, resource: string): boolean {
    const { allowed } = this
    if (allowed === undefined) return true
    return [operation, ...(impliedBy[operation] ?? [])].some((other) => allowed.includes(`${other} ${resource}`))
  }
}

const impliedBy: Partial<Record<AclOperation, readonly AclOperation[]>> = {
  DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
  DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
}
