import { type CompatibilityPolicy, TooManyTypesError } from '../schema.ts'
import { compareArrays } from './array-comparison.ts'
import { compareCombined } from './combined-comparison.ts'
import { at, type Comparer } from './comparer.ts'
import { type Difference, verdictOf } from './difference.ts'
import { enumDifferences, noteDifferences, numberDifferences, stringDifferences } from './limits.ts'
import { ANY, type ConditionalNode, type NotNode, type ResolvedNode, resolved, type SchemaNode } from './node.ts'
import { compareObjects } from './object-comparison.ts'

/** Each pair of schemas is compared once, so only hundreds of combined schemas beside each other get there. */
const COMPARISONS_MAX = 50_000
/** References can be deeper than any text, and this follows them on the stack. */
const DEPTH_MAX = 500
/** Of one pair of schemas. More are only kept where they decide. */
const DIFFERENCES_MAX = 100

interface Known {
  readonly differences: readonly Difference[]
}

/** How far down the stack a pair of schemas is that is being compared. */
interface UnderWay {
  readonly depth: number
}

/** Compares an older schema with a newer one, as what takes the data of the older one. */
export class Comparison implements Comparer {
  readonly #policy: CompatibilityPolicy
  readonly #pairs = new Map<ResolvedNode, Map<ResolvedNode, Known | UnderWay>>()
  #count = 0
  #depth = 0
  /** The outermost pair under way that the last result relied on. */
  #reliedOn = Number.POSITIVE_INFINITY

  constructor(policy: CompatibilityPolicy) {
    this.#policy = policy
  }

  compare(originalNode: SchemaNode, updateNode: SchemaNode): readonly Difference[] {
    const [original, update] = [resolved(originalNode), resolved(updateNode)]
    let ofOriginal = this.#pairs.get(original)
    if (ofOriginal === undefined) {
      ofOriginal = new Map()
      this.#pairs.set(original, ofOriginal)
    }
    const known = ofOriginal.get(update)
    if (known !== undefined) {
      if ('differences' in known) return known.differences
      // A schema that contains itself is what the rest of it is.
      this.#reliedOn = Math.min(this.#reliedOn, known.depth)
      return []
    }
    this.countStep()
    if (++this.#depth > DEPTH_MAX) {
      throw new TooManyTypesError(`more than ${DEPTH_MAX} schemas stand inside each other, too many to be compared`)
    }
    const depth = this.#depth
    const outer = this.#reliedOn
    this.#reliedOn = Number.POSITIVE_INFINITY
    ofOriginal.set(update, { depth })
    const differences = this.#enough(this.#differences(original, update))
    this.#depth--
    // What took a pair further out for compatible is not known before that pair is.
    if (this.#reliedOn < depth) ofOriginal.delete(update)
    else {
      ofOriginal.set(update, { differences })
      this.#reliedOn = Number.POSITIVE_INFINITY
    }
    this.#reliedOn = Math.min(this.#reliedOn, outer)
    return differences
  }

  compareOptional(
    original: SchemaNode | undefined,
    update: SchemaNode | undefined,
    path: string,
  ): readonly Difference[] {
    if (original === undefined && update === undefined) return []
    if (original === undefined) return resolved(update!).kind === 'any' ? [] : [{ kind: 'SCHEMA_ADDED', path }]
    if (update === undefined) return [{ kind: 'SCHEMA_REMOVED', path }]
    return at(path, this.compare(original, update))
  }

  isCompatible(differences: readonly Difference[]): boolean {
    return differences.every((difference) => !this.#decides(difference))
  }

  countStep(steps = 1): void {
    this.#count += steps
    if (this.#count > COMPARISONS_MAX) {
      throw new TooManyTypesError('the schemas combine too many others to be compared')
    }
  }

  #decides(difference: Difference): boolean {
    const verdict = verdictOf(difference)
    return verdict === 'breaks' || (verdict === 'lenient' && this.#policy === 'STRICT')
  }

  #enough(differences: readonly Difference[]): readonly Difference[] {
    if (differences.length <= DIFFERENCES_MAX) return differences
    const deciding = differences.filter((one) => this.#decides(one))
    return (deciding.length === 0 ? differences : deciding).slice(0, DIFFERENCES_MAX)
  }

  #differences(original: ResolvedNode, update: ResolvedNode): readonly Difference[] {
    if (original.kind === 'combined' || update.kind === 'combined') {
      if (original.kind !== 'never' && update.kind !== 'any') return compareCombined(this, original, update)
    }
    const notes = noteDifferences(original.notes, update.notes)
    if (original.kind === 'never' || update.kind === 'any') return notes
    return [...notes, ...this.#byKind(original, update)]
  }

  #byKind(original: ResolvedNode, update: ResolvedNode): readonly Difference[] {
    if (original.kind === 'string' && update.kind === 'string') return stringDifferences(original, update)
    if (original.kind === 'number' && update.kind === 'number') return numberDifferences(original, update)
    if (original.kind === 'object' && update.kind === 'object') return compareObjects(this, original, update)
    if (original.kind === 'array' && update.kind === 'array') return compareArrays(this, original, update)
    if (original.kind === 'enum' && update.kind === 'enum') return enumDifferences(original, update)
    if (original.kind === 'not' && update.kind === 'not') return this.#refused(original, update)
    if (original.kind === 'conditional' && update.kind === 'conditional') return this.#conditions(original, update)
    if (original.kind === update.kind) return []
    return [{ kind: 'TYPE_CHANGED', path: '', subject: `it was ${nameOf(original)} and is ${nameOf(update)}` }]
  }

  /** The other way round: what is refused now has to have been refused before. */
  #refused({ refused: before }: NotNode, { refused: now }: NotNode): readonly Difference[] {
    const differences = this.compare(now, before)
    if (differences.length === 0) return []
    return [{ kind: this.isCompatible(differences) ? 'NOT_TYPE_NARROWED' : 'NOT_TYPE_EXTENDED', path: '/not' }]
  }

  #conditions(original: ConditionalNode, update: ConditionalNode): readonly Difference[] {
    if (original.condition === update.condition) {
      return [
        ...at('/then', this.compare(original.then, update.then)),
        ...at('/else', this.compare(original.else, update.else)),
      ]
    }
    // Whatever the condition is now, its schemas have to take all that was allowed.
    const isFree = [update.then, update.else].every((node) => resolved(node) === ANY)
    return isFree ? [] : [{ kind: 'TYPE_CHANGED', path: '/if', subject: 'another condition decides' }]
  }
}

function nameOf(node: ResolvedNode): string {
  switch (node.kind) {
    case 'number':
      return node.isInteger ? 'integer' : 'number'
    case 'any':
      return 'any value'
    case 'never':
      return 'refused'
    case 'enum':
      return 'one of a list of values'
    case 'not':
      return 'all but what "not" refuses'
    case 'conditional':
      return 'what "if" decides'
    case 'combined':
      return `what "${node.criterion}" combines`
    default:
      return node.kind
  }
}
