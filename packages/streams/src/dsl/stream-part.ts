import type { Serde } from '@ottla/client'
import type { Graph } from '../graph/graph.ts'
import type { GraphNode, NodeTraits } from '../graph/graph-node.ts'
import { GraphNode as Node } from '../graph/graph-node.ts'
import { newRepartition, useUpRepartitionNumbers } from '../graph/repartition.ts'
import type { Processor } from '../processor.ts'
import type { StoreBuilder } from '../state/store-builder.ts'

/** What the builder knows of a stream. */
export interface StreamPart<K, V> {
  readonly graph: Graph
  readonly node: GraphNode
  /** Undefined where the type changed and the program has not said how to write it. */
  readonly key: Serde<K> | undefined
  readonly value: Serde<V> | undefined
  /** The key changed: records of one key may lie in several partitions. */
  readonly isRekeyed: boolean
  /** The sources that its records come from, whose topics need as many partitions as those that it is joined with. */
  readonly sources: ReadonlySet<string>
}

export interface StepOptions extends NodeTraits {
  readonly stores?: readonly (string | StoreBuilder)[]
}

/** A step with one processor. */
export function processorNode<KIn, VIn, KOut, VOut>(
  name: string,
  make: () => Processor<KIn, VIn, KOut, VOut>,
  { stores = [], ...traits }: StepOptions = {},
): GraphNode {
  return new Node(name, (topology, parents) => topology.addProcessor(name, make, { parents, stores }), traits)
}

/**
 * The stream as stores and joins need it: all records of a key in one partition. After a change of the key that takes a
 * topic, named after `name`.
 */
export function partitionedByKey<K, V>(part: StreamPart<K, V>, name: string): StreamPart<K, V> {
  if (!part.isRekeyed) return part
  const { graph, key, value } = part
  const node = newRepartition(graph, name, {
    key: key as Serde<unknown> | undefined,
    value: value as Serde<unknown> | undefined,
    canMerge: true,
  })
  graph.add([part.node], node)
  return { ...part, node, isRekeyed: false, sources: new Set([node.name]) }
}

const repartitionsForJoins = new WeakMap<object, Pick<StreamPart<never, never>, 'node' | 'sources'>>()

/** Like `partitionedByKey`. All joins of a stream that have no name share one topic, which is named after its step. */
export function partitionedForJoin<K, V>(
  part: StreamPart<K, V>,
  serdes: Pick<StreamPart<K, V>, 'key' | 'value'>,
  name: string | undefined,
): StreamPart<K, V> {
  const typed = { ...part, ...serdes }
  if (name !== undefined || !part.isRekeyed) return partitionedByKey(typed, name ?? '')
  const known = repartitionsForJoins.get(part)
  if (known !== undefined) {
    useUpRepartitionNumbers(part.graph)
    return { ...typed, node: known.node, sources: known.sources, isRekeyed: false }
  }
  const keyed = partitionedByKey(typed, part.node.name)
  repartitionsForJoins.set(part, keyed)
  return keyed
}
