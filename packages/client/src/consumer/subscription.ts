import type { MetadataSnapshot } from '../metadata-snapshot.ts'
import { joinPatterns } from './topics.ts'

/** Syntax that RE2 reads differently: POSIX classes, a class that starts with `]`, and escapes such as `\pL`. */
const DIALECT_SYNTAX = /\[:|\[\^?]|\\(?![bdsw])[a-z]/i

/** A consumer's subscription: a list of topic names, or a pattern. */
export class Subscription {
  readonly names: readonly string[]
  readonly pattern: RegExp | undefined
  readonly #excludesInternal: boolean
  readonly #named: ReadonlySet<string>

  constructor(wanted: readonly string[] | RegExp, options: { readonly excludesInternal: boolean }) {
    this.#named = new Set(wanted instanceof RegExp ? [] : wanted)
    this.names = [...this.#named]
    // The flags `g` and `y` would make `test` stateful.
    this.pattern = wanted instanceof RegExp ? new RegExp(wanted.source, wanted.flags.replace(/[gy]/g, '')) : undefined
    this.#excludesInternal = options.excludesInternal
  }

  /** Returns a subscription that also includes these topics. */
  with(names: readonly string[]): Subscription {
    const { pattern } = this
    const options = { excludesInternal: this.#excludesInternal }
    if (pattern === undefined) return new Subscription([...this.names, ...names], options)
    return new Subscription(joinPatterns([pattern], names), options)
  }

  /** A pattern may match any topic if the coordinator, which uses RE2, could read it differently. */
  mayInclude(topic: string): boolean {
    const { pattern } = this
    return pattern === undefined ? this.#named.has(topic) : pattern.test(topic) || DIALECT_SYNTAX.test(pattern.source)
  }

  /** The topics whose metadata is needed to resolve the subscription. */
  get wantedMetadata(): readonly string[] | 'all' {
    return this.pattern === undefined ? this.names : 'all'
  }

  /** Resolves the subscription to topic names. Explicit names are returned even if the topics do not exist. */
  topicsIn(metadata: MetadataSnapshot): readonly string[] {
    const { pattern } = this
    if (pattern === undefined) return this.names
    return [...metadata.topics.values()]
      .filter(({ name, isInternal }) => pattern.test(name) && !(isInternal && this.#excludesInternal))
      .map(({ name }) => name)
  }
}
