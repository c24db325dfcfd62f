import {
  type AclBinding,
  type AclOperation,
  aclOperations,
  patternTypes,
  type ResourceType,
  resourceTypes,
  WILDCARD,
  WILDCARD_PRINCIPAL,
} from './acl.ts'
import { type AclCaller, coversOperation, isAllowing, PatternRules } from './pattern-rules.ts'
import { PrefixTree } from './prefix-tree.ts'

export interface AclPolicyOptions {
  /** The principals of `super.users`. */
  readonly superUsers?: Iterable<string>
  /** The value of `allow.everyone.if.no.acl.found`. */
  readonly allowsIfNoAcl?: boolean
  /** True from `ADDRESS_RANGES_LEVEL` on. By default, an ACL for an address range matches no client. */
  readonly matchesRanges?: boolean
}

/**
 * An authorization decision with its reason. `no-acl` means that the resource has no ACLs, and `no-match` that none of
 * its ACLs matches the request.
 */
export type AclVerdict =
  | { readonly isAllowed: boolean; readonly reason: 'acl'; readonly acl: AclBinding }
  | { readonly isAllowed: boolean; readonly reason: 'super-user' | 'no-acl' | 'no-match' }

const SUPER_USER: AclVerdict = { isAllowed: true, reason: 'super-user' }
const NO_MATCH: AclVerdict = { isAllowed: false, reason: 'no-match' }

/**
 * A set of ACLs, and the decisions of Kafka's StandardAuthorizer over them. The time of a decision depends on the length of
 * the resource name and not on the number of rules.
 */
export class AclPolicy {
  readonly #superUsers: ReadonlySet<string>
  readonly matchesRanges: boolean
  readonly #noAcl: AclVerdict
  readonly #byType = new Map<number, TypeRules>(Object.values(resourceTypes).map((code) => [code, new TypeRules()]))

  constructor(options: AclPolicyOptions = {}, acls: Iterable<AclBinding> = []) {
    this.#superUsers = new Set(options.superUsers)
    this.matchesRanges = options.matchesRanges ?? false
    this.#noAcl = { isAllowed: options.allowsIfNoAcl ?? false, reason: 'no-acl' }
    for (const acl of acls) this.add(acl)
  }

  /** Ignores a rule for an unknown type of resource, which no request can name. */
  add(acl: AclBinding): void {
    this.#byType.get(acl.resourceType)?.add(acl, this.matchesRanges)
  }

  /** Removes an ACL, which must be the same object that was passed to `add`. */
  remove(acl: AclBinding): void {
    this.#byType.get(acl.resourceType)?.remove(acl)
  }

  isSuperUser(principal: string): boolean {
    return this.#superUsers.has(principal)
  }

  decide(caller: AclCaller, operation: AclOperation, resourceType: ResourceType, name: string): AclVerdict {
    return this.#decideBy(this.#rulesOf(resourceType).covering(name), caller, operation)
  }

  /** Decides whether the caller may perform the operation on at least one resource of the type, existing or not. */
  decideForAny(caller: AclCaller, operation: AclOperation, resourceType: ResourceType): AclVerdict {
    const rules = this.#rulesOf(resourceType)
    // First try a resource name that no literal or prefixed ACL matches. Only wildcard ACLs and the default decision
    // apply to such a name.
    const general = this.#decideBy(rules.coveringAllWith(''), caller, operation)
    if (general.isAllowed || general.reason === 'acl') return general
    for (const principal of [caller.principal, WILDCARD_PRINCIPAL]) {
      for (const acl of rules.ofPrincipal(principal)) {
        if (!isAllowing(acl) || !coversOperation(acl, aclOperations[operation])) continue
        const patterns = isPrefixed(acl) ? rules.coveringAllWith(acl.resourceName) : rules.covering(acl.resourceName)
        const verdict = this.#decideBy(patterns, caller, operation)
        if (verdict.isAllowed) return verdict
      }
    }
    return NO_MATCH
  }

  #rulesOf(resourceType: ResourceType): TypeRules {
    return this.#byType.get(resourceTypes[resourceType])!
  }

  #decideBy(patterns: readonly PatternRules[], caller: AclCaller, operation: AclOperation): AclVerdict {
    if (this.#superUsers.has(caller.principal)) return SUPER_USER
    // ACLs cannot distinguish a user named `*` from the wildcard, so deny it, as Kafka does.
    if (caller.principal === WILDCARD_PRINCIPAL) return NO_MATCH
    if (patterns.length === 0) return this.#noAcl
    const code = aclOperations[operation]
    let acl: AclBinding | undefined
    for (const pattern of patterns) acl = pattern.decide(caller, code, acl)
    return acl === undefined ? NO_MATCH : { isAllowed: isAllowing(acl), reason: 'acl', acl }
  }
}

/** The rules for one type of resource. */
class TypeRules {
  readonly #literal = new Map<string, PatternRules>()
  readonly #prefixed = new PrefixTree<PatternRules>()
  readonly #byPrincipal = new Map<string, Set<AclBinding>>()

  add(acl: AclBinding, matchesRanges: boolean): void {
    const patterns = isPrefixed(acl) ? this.#prefixed : this.#literal
    const rules = patterns.get(acl.resourceName) ?? new PatternRules()
    rules.add(acl, matchesRanges)
    patterns.set(acl.resourceName, rules)
    const own = this.#byPrincipal.get(acl.principal) ?? new Set()
    this.#byPrincipal.set(acl.principal, own.add(acl))
  }

  remove(acl: AclBinding): void {
    const patterns = isPrefixed(acl) ? this.#prefixed : this.#literal
    const rules = patterns.get(acl.resourceName)
    rules?.remove(acl)
    if (rules?.isEmpty) patterns.delete(acl.resourceName)
    const own = this.#byPrincipal.get(acl.principal)
    own?.delete(acl)
    if (own?.size === 0) this.#byPrincipal.delete(acl.principal)
  }

  ofPrincipal(principal: string): Iterable<AclBinding> {
    return this.#byPrincipal.get(principal) ?? []
  }

  /** Returns the ACLs of every resource pattern (wildcard, prefixed or literal) that matches this resource name. */
  covering(name: string): PatternRules[] {
    const found = this.coveringAllWith(name)
    const literal = this.#literal.get(name)
    if (literal !== undefined) found.push(literal)
    return found
  }

  /** Returns the ACLs of every resource pattern that matches all resource names starting with `prefix`. */
  coveringAllWith(prefix: string): PatternRules[] {
    const wildcard = this.#literal.get(WILDCARD)
    const found = wildcard === undefined ? [] : [wildcard]
    this.#prefixed.collect(prefix, found)
    return found
  }
}

function isPrefixed(acl: AclBinding): boolean {
  return acl.patternType === patternTypes.PREFIXED
}
