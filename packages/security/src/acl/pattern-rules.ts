import { type AclBinding, permissionTypes, ruleOperations, WILDCARD, WILDCARD_PRINCIPAL } from './acl.ts'
import { aclHostOf } from './acl-host.ts'
import { isAddressRange, parseAddressRange, toAddressBits } from './address-range.ts'
import { PrefixTree } from './prefix-tree.ts'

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

  add(acl: AclBinding, matchesRanges: boolean): void {
    const acls = [...this.#listed(), acl]
    if (acls.length > LISTED_MAX || acl.host !== WILDCARD) this.#indexed ??= new IndexedRules(matchesRanges)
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
  /** The ACLs for address ranges, by their leading bits. */
  #byRange: PrefixTree<HostRules> | undefined
  #count = 0
  readonly #matchesRanges: boolean

  constructor(matchesRanges: boolean) {
    this.#matchesRanges = matchesRanges
  }

  get isEmpty(): boolean {
    return this.#count === 0
  }

  add(acl: AclBinding): void {
    this.#update(acl, (acls) => [...acls, acl])
  }

  remove(acl: AclBinding): void {
    this.#update(acl, (acls) => acls.filter((other) => other !== acl))
  }

  decide(
    { principal, clientHost }: AclCaller,
    operation: number,
    soFar: AclBinding | undefined,
  ): AclBinding | undefined {
    let rule = decideOnHost(this.#anyHost, principal, operation, soFar)
    const ofHost = this.#byHost?.get(aclHostOf(clientHost))
    if (ofHost !== undefined && !isAddressRange(clientHost)) rule = decideOnHost(ofHost, principal, operation, rule)
    if (this.#byRange === undefined) return rule
    const ofRanges: HostRules[] = []
    this.#byRange.collect(toAddressBits(clientHost), ofRanges)
    for (const rules of ofRanges) rule = decideOnHost(rules, principal, operation, rule)
    return rule
  }

  #update({ host, principal }: AclBinding, change: (acls: AclBinding[]) => AclBinding[]): void {
    const [index, key] = this.#indexOf(host)
    const rules: HostRules = index === undefined ? this.#anyHost : (index.get(key) ?? new Map())
    const before = rules.get(principal) ?? []
    const after = change(before)
    this.#count += after.length - before.length
    if (after.length > 0) rules.set(principal, after)
    else rules.delete(principal)
    if (rules.size > 0) index?.set(key, rules)
    else index?.delete(key)
  }

  #indexOf(host: string): [Map<string, HostRules> | PrefixTree<HostRules> | undefined, key: string] {
    if (host === WILDCARD) return [undefined, host]
    const bits = this.#matchesRanges ? parseAddressRange(host) : undefined
    if (bits === undefined) {
      this.#byHost ??= new Map()
      return [this.#byHost, host]
    }
    this.#byRange ??= new PrefixTree()
    return [this.#byRange, bits]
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
