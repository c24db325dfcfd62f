import { type AclBinding, permissionTypes, ruleOperations, WILDCARD, WILDCARD_PRINCIPAL } from './acl.ts'
import { aclHostOf } from './acl-host.ts'

/** The principal of a request and its address. */
export interface AclCaller {
  readonly principal: string
  /** The client's address, as the socket reports it. */
  readonly clientHost: string
}

/** Rules by principal. One list has at most one rule for each operation and permission. */
type HostRules = Map<string, AclBinding[]>

/** A node in the linked list of a pattern's ACLs. The list holds only ACLs for any host. */
interface ListedRule {
  readonly acl: AclBinding
  readonly next: ListedRule | undefined
}

/**
 * A resource pattern with up to this many ACLs is scanned linearly instead of being indexed. Authorization is limited
 * by memory access, and an index causes more CPU cache misses.
 */
const LISTED_MAX = 4

/** The ACLs of one resource pattern. The object doubles as the first node of its linked list. */
export class PatternRules {
  acl: AclBinding | undefined
  next: ListedRule | undefined
  #indexed: IndexedRules | undefined

  get isEmpty(): boolean {
    return this.#indexed?.isEmpty ?? this.acl === undefined
  }

  add(acl: AclBinding): void {
    const acls = [...this.#listed(), acl]
    if (acls.length > LISTED_MAX || acl.host !== WILDCARD) this.#indexed ??= new IndexedRules()
    for (const each of acls) this.#indexed?.add(each)
    this.#list(this.#indexed === undefined ? acls : [])
  }

  remove(acl: AclBinding): void {
    this.#list([...this.#listed()].filter((other) => other !== acl))
    this.#indexed?.remove(acl)
  }

  /**
   * Returns the ACL that decides the request: any matching DENY, or else the first matching ALLOW. `soFar` is the
   * deciding ACL from the resource patterns that were checked earlier.
   */
  decide(caller: AclCaller, operation: number, soFar: AclBinding | undefined): AclBinding | undefined {
    if (this.#indexed !== undefined) return this.#indexed.decide(caller, operation, soFar)
    let rule = soFar
    for (let entry: ListedRule | this | undefined = this; entry?.acl !== undefined; entry = entry.next) {
      const { acl } = entry
      if (!coversOperation(acl, operation)) continue
      if (acl.principal !== caller.principal && acl.principal !== WILDCARD_PRINCIPAL) continue
      if (!isAllowing(acl)) return acl
      rule ??= acl
    }
    return rule
  }

  *#listed(): Generator<AclBinding> {
    for (let entry: ListedRule | this | undefined = this; entry?.acl !== undefined; entry = entry.next) yield entry.acl
  }

  #list([first, ...rest]: readonly AclBinding[]): void {
    this.acl = first
    this.next = rest.reduceRight<ListedRule | undefined>((next, acl) => ({ acl, next }), undefined)
  }
}

/** Rules by host and principal. */
class IndexedRules {
  readonly #anyHost: HostRules = new Map()
  /** The ACLs for specific hosts. Allocated lazily, because most patterns have none. */
  #byHost: Map<string, HostRules> | undefined

  get isEmpty(): boolean {
    return this.#anyHost.size === 0 && this.#byHost === undefined
  }

  add(acl: AclBinding): void {
    const rules = this.#rulesOf(acl.host)
    rules.set(acl.principal, [...(rules.get(acl.principal) ?? []), acl])
  }

  remove(acl: AclBinding): void {
    const rules = this.#rulesOf(acl.host)
    const rest = rules.get(acl.principal)?.filter((other) => other !== acl) ?? []
    if (rest.length > 0) rules.set(acl.principal, rest)
    else rules.delete(acl.principal)
    if (rules.size === 0) this.#byHost?.delete(acl.host)
    if (this.#byHost?.size === 0) this.#byHost = undefined
  }

  decide(caller: AclCaller, operation: number, soFar: AclBinding | undefined): AclBinding | undefined {
    const rule = decideOnHost(this.#anyHost, caller.principal, operation, soFar)
    const ofHost = this.#byHost?.get(aclHostOf(caller.clientHost))
    return ofHost === undefined ? rule : decideOnHost(ofHost, caller.principal, operation, rule)
  }

  #rulesOf(host: string): HostRules {
    if (host === WILDCARD) return this.#anyHost
    this.#byHost ??= new Map()
    const rules = this.#byHost.get(host) ?? new Map()
    this.#byHost.set(host, rules)
    return rules
  }
}

function decideOnHost(rules: HostRules, principal: string, operation: number, soFar: AclBinding | undefined) {
  const own = decideAmong(rules.get(principal), operation, soFar)
  return decideAmong(rules.get(WILDCARD_PRINCIPAL), operation, own)
}

function decideAmong(acls: readonly AclBinding[] | undefined, operation: number, soFar: AclBinding | undefined) {
  if (acls === undefined) return soFar
  let rule = soFar
  for (const acl of acls) {
    if (!coversOperation(acl, operation)) continue
    if (!isAllowing(acl)) return acl
    rule ??= acl
  }
  return rule
}

export function isAllowing(acl: AclBinding): boolean {
  return acl.permissionType === permissionTypes.ALLOW
}

const { ALL, READ, WRITE, DELETE, ALTER, DESCRIBE, ALTER_CONFIGS, DESCRIBE_CONFIGS } = ruleOperations

/** Whether an ACL applies to an operation. Only ALLOW implies other operations: denying READ does not deny DESCRIBE. */
export function coversOperation(acl: AclBinding, operation: number): boolean {
  const named = acl.operation
  if (named === operation || named === ALL) return true
  if (!isAllowing(acl)) return false
  if (operation === DESCRIBE) return named === READ || named === WRITE || named === DELETE || named === ALTER
  return operation === DESCRIBE_CONFIGS && named === ALTER_CONFIGS
}
