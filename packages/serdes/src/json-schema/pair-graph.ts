import { InvalidPatternError, Pattern, SlowPatternError } from '../json-validator/pattern.ts'
import { type CompatibilityPolicy, TooManyTypesError } from '../schema.ts'
import { causesOf } from './causes.ts'
import type { Claim, Oracle } from './claim.ts'
import { type Difference, verdictOf } from './difference.ts'
import { claimsAbout } from './keyword-claims.ts'
import { type ResolvedNode, resolved, type SchemaNode } from './node.ts'

/** A writer's subschema paired with a reader's subschema. */
interface Pair {
  readonly writer: ResolvedNode
  readonly reader: ResolvedNode
  claims: readonly Claim[]
  /** More precise claims, which decide if the first ones do not hold. */
  causes?: readonly Claim[] | undefined
  isBroken: boolean
  /** The pairs of subschemas whose comparison assumed that this pair is compatible. */
  readonly dependents: Set<Pair>
}

/** The work limit of one comparison, which is enough for about 60,000 pairs. */
const STEPS_MAX = 1_500_000
const STEPS_PER_PAIR = 20
const PATH_DEPTH_MAX = 1000
/**
 * Once this many differences have been found, a subschema that is used in several places has its differences reported
 * at only the first place.
 */
const REPEATED_DIFFERENCES_MAX = 1000

/**
 * Decides whether a reader's schema accepts the data of a writer's, as the greatest fixed point over pairs of their
 * subschemas.
 *
 * Every pair is assumed compatible until comparing its two subschemas shows otherwise. The pairs that relied on that
 * assumption are then evaluated again. A pair becomes incompatible at most once, so this terminates even for recursive
 * schemas. The algorithm is iterative, so no schema can exhaust the stack.
 */
export class PairGraph {
  readonly #policy: CompatibilityPolicy
  readonly #pairs = new Map<ResolvedNode, Map<ResolvedNode, Pair>>()
  readonly #patterns = new Map<string, Pattern | undefined>()
  /**
   * Pairs of subschemas that have not been evaluated yet. They are evaluated first, so that a parent pair is evaluated
   * again only once for all of its incompatible subschemas.
   */
  readonly #unseen: Pair[] = []
  readonly #stale = new Set<Pair>()
  readonly #root: Pair
  #steps = 0

  constructor(writer: SchemaNode, reader: SchemaNode, policy: CompatibilityPolicy) {
    this.#policy = policy
    this.#root = this.#pairOf(writer, reader)
    this.#evaluateUnseen()
    // Iterating a set also visits the pairs that are added meanwhile.
    for (const pair of this.#stale) {
      this.#stale.delete(pair)
      this.#evaluate(pair)
      this.#evaluateUnseen()
    }
  }

  isTolerated(difference: Difference): boolean {
    const verdict = verdictOf(difference)
    return verdict === 'fits' || (verdict === 'lenient' && this.#policy === 'LENIENT')
  }

  /**
   * Returns the differences between the two schemas and all their subschemas, with full paths, in the order in which
   * the comparison lists them. With `showsCauses`, a mismatch of combined schemas is replaced with its causes.
   */
  differences(showsCauses = false): Difference[] {
    const found: Difference[] = []
    /**
     * The pairs of subschemas not to visit again: those on the path being traversed, and those that have no more
     * differences to report.
     */
    const closed = new Set([this.#root])
    const stack = [{ pair: this.#root, path: '', next: 0, foundBefore: 0 }]
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      this.#spend(1)
      const { claims, causes = claims, isBroken } = top.pair
      const claim = (showsCauses || !isBroken ? causes : claims)[top.next++]
      if (claim === undefined) {
        if (found.length > top.foundBefore && found.length < REPEATED_DIFFERENCES_MAX) closed.delete(top.pair)
        stack.pop()
      } else if ('kind' in claim) {
        if (stack.length > PATH_DEPTH_MAX) {
          throw new TooManyTypesError(`the schemas differ more than ${PATH_DEPTH_MAX} levels deep`)
        }
        found.push({ ...claim, path: top.path + claim.path })
      } else {
        const pair = this.#pairOf(claim.writer, claim.reader)
        if (!closed.has(pair)) stack.push({ pair, path: top.path + claim.path, next: 0, foundBefore: found.length })
        closed.add(pair)
      }
    }
    return found
  }

  #evaluateUnseen(): void {
    for (let pair = this.#unseen.pop(); pair !== undefined; pair = this.#unseen.pop()) this.#evaluate(pair)
  }

  #evaluate(pair: Pair): void {
    const oracle: Oracle = {
      accepts: (writer, reader) => {
        this.#spend(1)
        const other = this.#pairOf(writer, reader)
        if (!other.isBroken) other.dependents.add(pair)
        return !other.isBroken
      },
      matches: (pattern, name) => this.#matches(pattern, name),
      spend: (steps) => this.#spend(steps),
    }
    pair.claims = claimsAbout(pair.writer, pair.reader, oracle)
    this.#spend(pair.claims.length)
    // Check every pair of subschemas instead of stopping at the first failure, because the report of differences visits
    // them all.
    const isFailure = (claim: Claim) =>
      'kind' in claim ? !this.isTolerated(claim) : !oracle.accepts(claim.writer, claim.reader)
    let failures = pair.claims.filter(isFailure)
    pair.causes = failures.length > 0 ? causesOf(pair.writer, pair.reader, oracle) : undefined
    if (pair.causes !== undefined) failures = pair.causes.filter(isFailure)
    if (pair.isBroken && failures.length === 0) pair.causes = undefined
    if (pair.isBroken || failures.length === 0) return
    pair.isBroken = true
    for (const dependent of pair.dependents) this.#stale.add(dependent)
    pair.dependents.clear()
  }

  #pairOf(writerNode: SchemaNode, readerNode: SchemaNode): Pair {
    const [writer, reader] = [resolved(writerNode), resolved(readerNode)]
    const byReader = this.#pairs.get(writer) ?? new Map<ResolvedNode, Pair>()
    let pair = byReader.get(reader)
    if (pair === undefined) {
      this.#spend(STEPS_PER_PAIR)
      pair = { writer, reader, claims: [], isBroken: false, dependents: new Set() }
      this.#pairs.set(writer, byReader.set(reader, pair))
      this.#unseen.push(pair)
    }
    return pair
  }

  #matches(source: string, name: string): boolean {
    if (!this.#patterns.has(source)) {
      this.#spend(STEPS_PER_PAIR * source.length)
      this.#patterns.set(source, compileIfValid(source))
    }
    const pattern = this.#patterns.get(source)
    if (pattern === undefined) return false
    this.#spend(1 + pattern.stepsOf(name) / 100)
    try {
      return pattern.test(name)
    } catch (error) {
      throw error instanceof SlowPatternError ? new TooManyTypesError(error.message, { cause: error }) : error
    }
  }

  #spend(steps: number): void {
    this.#steps += steps
    if (this.#steps > STEPS_MAX) throw new TooManyTypesError('the schemas have too many subschemas to be compared')
  }
}

/**
 * Compiles a pattern, or returns undefined if it is invalid. The registry stores such schemas; no name matches the
 * pattern.
 */
function compileIfValid(source: string): Pattern | undefined {
  try {
    return new Pattern(source)
  } catch (error) {
    if (error instanceof InvalidPatternError) return undefined
    throw error
  }
}
