import type { Serde } from '@ottla/client'
import type { Graph } from '../graph/graph.ts'
import type { GraphNode, NodeTraits } from '../graph/graph-node.ts'
import { GraphNode as Node } from '../graph/graph-node.ts'
import { newRepartition, useUpRepartitionNumbers } from '../graph/repartition.ts'
import type { Processor } from '../processor.ts'
import type { StoreBuilder } from '../state/store-builder.ts'

/** The build-time state of a stream. */
export interface StreamPart<K, V> {
  readonly graph: Graph
  readonly node: GraphNode
  /** The key serde. Undefined if the key type has changed and the user has not supplied a serde. */
  readonly key: Serde<K> | undefined
  readonly value: Serde<V> | undefined
  /** True if the key has changed, so that records with the same key may be in different partitions. */
  readonly isRekeyed: boolean
  /** The source nodes that feed this stream. Their topics must be co-partitioned with those of any join partner. */
  readonly sources: ReadonlySet<string>
}

export interface StepOptions extends NodeTraits {
  readonly stores?: readonly (string | StoreBuilder)[]
}

/** Creates a graph node with one processor. */
export function processorNode<KIn, VIn, KOut, VOut>(
  name: string,
  make: () => Processor<KIn, VIn, KOut, VOut>,
  { stores = [], ...traits }: StepOptions = {},
): GraphNode {
  return new Node(name, (topology, parents) => topology.addProcessor(name, make, { parents, stores }), traits)
}

/**
 * Returns the stream with all records of a key in one partition, as stores and joins require. If the key has changed,
 * this adds a repartition topic named after `name`.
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

/**
 * Like `partitionedByKey`, but all unnamed joins of a stream share one repartition topic, named after the stream's
 * node.
 */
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
