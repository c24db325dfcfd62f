import type { Acl, Admin } from '@ottla/client'
import { type AclResource, aclConstant, operationsOn, parseOperations } from '@ottla/operations'
import {
  type AclOperation,
  AclPolicy,
  type AclPolicyOptions,
  type AclVerdict,
  bindingOf,
  describeAcl,
  parsePrincipals,
  type ResourceType,
  rangeContains,
  WILDCARD,
  WILDCARD_PRINCIPAL,
} from '@ottla/security/acl'

export interface PolicyFlags {
  readonly superUsers?: string
  readonly allowIfNoAcl?: boolean
  readonly bootstrapController?: string
}

export interface Question {
  readonly resource: AclResource
  /**
   * The principal to check. If the principal, the hosts or the operations are `undefined`, they are derived from the
   * ACLs.
   */
  readonly principal: string | undefined
  readonly hosts: readonly string[] | undefined
  readonly operations: readonly string[] | undefined
}

const SUPER_USERS = 'super.users'
const IF_NO_ACL = 'allow.everyone.if.no.acl.found'
/** A placeholder for users that no ACL names. It has no principal type, so it cannot have ACLs of its own. */
const OTHERS = 'others'

/**
 * Returns `super.users` and `allow.everyone.if.no.acl.found`, from the flags or else from a broker. Warns if one is
 * unknown.
 */
export async function policyOptionsOf(admin: Admin, flags: PolicyFlags): Promise<AclPolicyOptions> {
  const settings = flags.bootstrapController === undefined ? await settingsOfBroker(admin) : undefined
  const read = (name: string, isGiven: boolean) => {
    const value = settings?.get(name)
    if (!isGiven && (settings === undefined || value === null)) {
      process.stderr.write(`ottla: the cluster does not reveal ${name}; its default is assumed (see --help)\n`)
    }
    return value ?? ''
  }
  const superUsers = read(SUPER_USERS, flags.superUsers !== undefined)
  const ifNoAcl = read(IF_NO_ACL, flags.allowIfNoAcl !== undefined)
  return {
    superUsers: parsePrincipals(flags.superUsers ?? superUsers),
    allowsIfNoAcl: flags.allowIfNoAcl ?? ifNoAcl.toLowerCase() === 'true',
  }
}

/** Reads the two authorizer settings from a broker. A value is `null` if the broker hides it. */
async function settingsOfBroker(admin: Admin): Promise<Map<string, string | null> | undefined> {
  const { brokers } = await admin.cluster.describe()
  const resources = brokers.slice(0, 1).map(({ id }) => ({ type: 'broker', name: String(id) }) as const)
  const [described] = await admin.configs.describe(resources, { names: [SUPER_USERS, IF_NO_ACL] })
  if (described === undefined || described.error !== undefined) return undefined
  return new Map(described.settings.map(({ name, value, isSensitive }) => [name, isSensitive ? null : (value ?? '')]))
}

/**
 * Evaluates ACLs with the broker's own authorizer code. Without a principal, denials that no ACL causes are omitted.
 */
export function explainRights(question: Question, acls: readonly Acl[], options: AclPolicyOptions) {
  const { resourceType, resourceName } = question.resource
  const policy = new AclPolicy(options, acls.map(bindingOf))
  const asked = parseOperations(question.operations ?? ['all'], resourceType)
  const operations = asked.includes('all') ? operationsOn(resourceType) : asked
  const named = acls.map(({ principal }) => principal).filter((principal) => principal !== WILDCARD_PRINCIPAL)
  const principals = question.principal ? [question.principal] : [...(options.superUsers ?? []), ...named, OTHERS]
  const type = aclConstant(resourceType) as ResourceType
  return [...new Set(principals)].flatMap((principal) =>
    hostsOf(principal, acls, question.hosts).flatMap((host) =>
      operations.flatMap((operation) => {
        const caller = { principal, clientHost: host }
        const verdict = policy.decide(caller, aclConstant(operation) as AclOperation, type, resourceName)
        if (!question.principal && !verdict.isAllowed && verdict.reason !== 'acl') return []
        const decision = verdict.isAllowed ? 'allowed' : 'denied'
        return [{ resourceType, resourceName, principal, host, operation, decision, because: reasonOf(verdict) }]
      }),
    ),
  )
}

/** The decision for a range holds only where no narrower ACL applies, so those get their own rows. */
function hostsOf(principal: string, acls: readonly Acl[], asked: Question['hosts']): string[] {
  const own = acls.filter((acl) => acl.principal === principal || acl.principal === WILDCARD_PRINCIPAL)
  const within = own.filter(({ host }) => asked?.some((range) => rangeContains(range, host)) ?? true)
  return [...new Set([...(asked ?? [WILDCARD]), ...within.map(({ host }) => host)])]
}

function reasonOf(verdict: AclVerdict): string {
  if (verdict.reason === 'acl') return describeAcl(verdict.acl)
  if (verdict.reason === 'super-user') return SUPER_USERS
  if (verdict.reason === 'no-match') return 'no rule allows it'
  return `the resource has no rules, and ${IF_NO_ACL}=${verdict.isAllowed}`
}
