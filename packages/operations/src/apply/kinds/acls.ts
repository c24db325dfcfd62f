import { type Acl, type Client, KafkaError } from '@ottla/client'
import { messageOf } from '@ottla/platform'
import { requireEnforcedRanges } from '../../security/acl-hosts.ts'
import { aclKey, distinctAcls, operationsOn } from '../../security/acl-rules.ts'
import { type Adapter, deletionOf, type Findings, inBatches } from '../adapter.ts'
import type { Declaration } from '../declaration.ts'

const FILE_KEYS = {
  topic: 'topic',
  group: 'group',
  'transactional-id': 'transactionalId',
  'delegation-token': 'delegationToken',
  user: 'userPrincipal',
}

interface AclsState {
  /** Undefined if the cluster has no authorizer. */
  readonly rules: readonly Acl[] | undefined
  /** Whether everybody may use a resource without ACLs, or the brokers do not tell. */
  readonly mayBeOpen: boolean
}

const OPEN_SETTING = 'allow.everyone.if.no.acl.found'

export const acls: Adapter<AclsState, Acl> = {
  kind: 'acl',
  section: 'acls',
  service: 'client',

  async read({ client }, _declaration, depth) {
    const rules = await client.admin.acls.list().then(distinctAcls, (error: unknown) => {
      if (error instanceof KafkaError && error.errorName === 'SECURITY_DISABLED') return undefined
      throw error
    })
    return { rules, mayBeOpen: rules !== undefined && depth === 'names' && (await readOpenness(client)) }
  },

  plan(declaration, { rules: state }, { dev, prune }, findings) {
    const declared = [...declaration.acls.values()]
    if (state === undefined) {
      if (declared.length === 0) return []
      if (dev) findings.warn(undefined, 'the ACLs are skipped, because the cluster has no authorizer')
      else
        findings.problem(
          declared[0]!.at,
          'the cluster has no authorizer for ACLs; on a development cluster, --dev skips them',
        )
      return []
    }
    warnOfOthers(declaration, state, prune ? declaration.prefixes : [], findings)
    const existing = new Set(state.map(aclKey))
    return declared
      .filter(({ acl }) => !existing.has(aclKey(acl)))
      .map(({ at, acl }) => ({ action: 'create', name: nameOf(acl), at, differences: [], work: acl }))
  },

  undeclared(declaration, { rules = [], mayBeOpen }) {
    const isUndeclared = (acl: Acl) =>
      !declaration.acls.has(aclKey(acl)) && !declaration.unmanaged.has(acl.principal.replace(/^User:(CN=)?/, ''))
    const isPruned = (acl: Acl) => isUndeclared(acl) && ownersOf(acl).some((name) => declaration.owns(name))
    const staying = [...rules.filter((acl) => !isPruned(acl)), ...[...declaration.acls.values()].map(({ acl }) => acl)]
    const findWidening = (acl: Acl) => {
      if (acl.permission === 'deny') return [`${acl.principal} gets whatever other ACLs allow`]
      const isLast = mayBeOpen && isPruned(acl) && !staying.some((other) => covers(other, acl))
      return isLast ? [`no ACL remains, so everybody has access if the brokers have ${OPEN_SETTING}=true`] : []
    }
    return rules.filter(isUndeclared).map((acl) => ({
      step: {
        ...deletionOf(nameOf(acl), acl),
        risks: findWidening(acl).map((reason) => ({ type: 'wider-access', reason })),
      },
      names: ownersOf(acl),
    }))
  },

  async check({ client }, steps, context) {
    await requireEnforcedRanges(
      client.admin,
      steps.map(({ work }) => work),
    ).catch((error: unknown) => context.problem(undefined, messageOf(error)))
  },

  apply({ client: { admin } }, steps, report) {
    const remove = async (rules: Acl[]) =>
      (await admin.acls.delete(rules)).map((one) => (one.error ? one : (one.deleted.find(({ error }) => error) ?? one)))
    const send = (rules: Acl[]) => (steps[0]!.action === 'delete' ? remove(rules) : admin.acls.create(rules))
    return inBatches(steps, (batch) => send(batch.map(({ work }) => work)), report)
  },

  describe({ rules: state = [] }, findings) {
    const entries = new Map<string, { principal: string; operations: string[] }>()
    for (const acl of state) {
      const { principal, resourceType, resourceName, patternType, host, permission, operation } = acl
      if (resourceType === 'unknown' || ![...operationsOn(resourceType), 'all'].includes(operation)) {
        findings.warn(undefined, `an ACL without effect is left out: ${nameOf(acl)}`)
        continue
      }
      const entry = {
        principal,
        ...(resourceType === 'cluster' ? { cluster: true } : { [FILE_KEYS[resourceType]]: resourceName }),
        ...(patternType !== 'literal' && { pattern: patternType }),
        ...(host !== '*' && { host }),
        ...(permission !== 'allow' && { permission }),
      }
      const key = JSON.stringify(entry)
      entries.set(key, { ...entry, operations: [...(entries.get(key)?.operations ?? []), operation] })
    }
    return { acls: [...entries.values()] }
  },
}

/** Removing an ACL from a file does not revoke it, and the plan would otherwise only say that nothing changes. */
function warnOfOthers(declaration: Declaration, state: readonly Acl[], pruned: readonly string[], findings: Findings) {
  const principals = [
    ...[...declaration.acls.values()].map(({ acl }) => acl.principal),
    ...[...declaration.users.keys()].map((name) => `User:${name}`),
    // A user whom --prune deletes would pass these on to the next one of that name.
    ...state.flatMap(({ principal }) =>
      pruned.some((prefix) => principal.startsWith(`User:${prefix}`)) ? principal : [],
    ),
  ]
  const others = new Map(principals.map((principal) => [principal, [] as Acl[]]))
  for (const acl of state) {
    const isPruned = ownersOf(acl).some((name) => pruned.some((prefix) => name.startsWith(prefix)))
    if (!isPruned && !declaration.acls.has(aclKey(acl))) others.get(acl.principal)?.push(acl)
  }
  for (const [principal, [first, ...more]] of others) {
    if (first === undefined) continue
    const count = more.length === 0 ? '1 undeclared ACL:' : `${more.length + 1} undeclared ACLs, such as`
    findings.warn(undefined, `${principal} keeps ${count} ${nameOf(first)}; --prune deletes those within the prefixes`)
  }
}

async function readOpenness({ admin }: Client): Promise<boolean> {
  const [broker] = (await admin.cluster.describe()).brokers
  const [described] = await admin.configs.describe([{ type: 'broker', name: String(broker!.id) }], {
    names: [OPEN_SETTING],
  })
  // Apache Kafka lists an authorizer's setting only if it is set, and hides its value.
  return (
    described!.error !== undefined ||
    described!.settings.some(({ value, isSensitive }) => isSensitive || value?.trim().toLowerCase() === 'true')
  )
}

/** Whether a rule applies to every resource to which another one does. */
function covers({ resourceType, resourceName, patternType }: Acl, other: Acl): boolean {
  if (resourceType !== other.resourceType) return false
  if (patternType === 'prefixed') return other.resourceName.startsWith(resourceName)
  return resourceName === '*' || (resourceName === other.resourceName && other.patternType === 'literal')
}

function ownersOf({ resourceType, resourceName }: Acl): string[] {
  return resourceType === 'cluster' ? [] : [resourceName]
}

function nameOf({ permission, principal, operation, resourceType, resourceName, patternType, host }: Acl): string {
  const resource = `${resourceType} ${patternType === 'prefixed' ? 'prefix ' : ''}${resourceName}`
  return `${permission} ${principal} to ${operation} ${resource}${host === '*' ? '' : ` from ${host}`}`
}
