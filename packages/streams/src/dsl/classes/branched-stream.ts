import { branching, passingOn, type ValueMapper } from '../../operators/stateless.ts'
import type { Named } from '../options.ts'
import { processorNode, type StreamPart } from '../stream-part.ts'
import { KStream } from './stream.ts'

/** Options of one branch of a split. */
export interface Branched<K, V, N extends string> {
  /** The key of this branch in the resulting `Branches`. */
  readonly name?: N
  /**
   * Continues the branch inline. The returned stream is stored under the branch's name; if nothing is returned, the
   * branch is omitted.
   */
  readonly with?: (stream: KStream<K, V>) => KStream<K, V> | undefined
}

/** The streams of a split by name. Unnamed branches are numbered from 1, and the default branch is 0. */
export type Branches<K, V, N extends string> = Readonly<Record<N, KStream<K, V>>>

interface Taken<K, V> {
  readonly child: string
  readonly predicate: ValueMapper<K, V, boolean>
}

/** A stream that is being split. Each record goes to the first branch whose predicate matches. */
export class BranchedKStream<K, V, N extends string = never> {
  readonly #part: StreamPart<K, V>
  readonly #taken: Taken<K, V>[] = []
  readonly #streams: Record<string, KStream<K, V>> = {}

  constructor(part: StreamPart<K, V>, named: Named) {
    const taken = this.#taken
    const name = part.graph.nameStep('KSTREAM-BRANCH-', named.name)
    const node = part.graph.add(
      [part.node],
      processorNode(name, () => branching(taken), { isStateless: true }),
    )
    this.#part = { ...part, node }
  }

  /** Adds a branch for the records that match the predicate and no earlier branch. */
  branch<M extends string = `${number}`>(
    predicate: ValueMapper<K, V, boolean>,
    branched: Branched<K, V, M> = {},
  ): BranchedKStream<K, V, N | M> {
    this.#take(predicate, String(this.#taken.length + 1), branched)
    return this as BranchedKStream<K, V, N | M>
  }

  /** Adds a branch for records that match no predicate, and returns all branches. */
  defaultBranch<M extends string = '0'>(branched: Branched<K, V, M> = {}): Branches<K, V, N | M> {
    this.#take(() => true, '0', branched)
    return this.noDefaultBranch() as Branches<K, V, N | M>
  }

  /** Returns the branches. Records that match no predicate are dropped. */
  noDefaultBranch(): Branches<K, V, N> {
    return this.#streams as Branches<K, V, N>
  }

  #take(predicate: ValueMapper<K, V, boolean>, number: string, branched: Branched<K, V, string>): void {
    const { graph, node } = this.#part
    const name = branched.name ?? number
    const child = node.name + name
    graph.nameStep('KSTREAM-BRANCH-')
    this.#taken.push({ child, predicate })
    const branch = new KStream({
      ...this.#part,
      node: graph.add([node], processorNode(child, passingOn, { isStateless: true })),
    })
    const stream = branched.with === undefined ? branch : branched.with(branch)
    if (stream !== undefined) this.#streams[name] = stream
  }
}
