import type { Serde } from '@ottla/client'
import { operator } from '../operators/operator.ts'
import type { Processor } from '../processor.ts'
import type { StreamPartitioner } from '../topology/topology-node.ts'
import { GraphNode, type RepartitionTraits } from './graph-node.ts'
import type { StepNames } from './step-names.ts'

export interface RepartitionOptions extends Omit<RepartitionTraits, 'topic'> {
  readonly keepsNullKeys?: boolean
  /** What the user should do if a serde is missing. */
  readonly serdeAdvice?: string
  readonly partitionCount?: number | undefined
  readonly partitioner?: StreamPartitioner<unknown, unknown> | undefined
}

export interface RepartitionNames {
  readonly filter: string
  readonly sink: string
  readonly source: string
}

/**
 * Creates a repartition with its own topic. `name` is a store or node name; if it is generated, the new nodes get
 * generated names too.
 */
export function newRepartition(names: StepNames, name: string, options: RepartitionOptions): GraphNode {
  const topic = `${name}-repartition`
  const numbered = useUpRepartitionNumbers(names)
  return repartitionNode(topic, options, /^KSTREAM.*-\d{10}$/.test(name) ? numbered : undefined)
}

/**
 * Generates the names for the nodes of a repartition. This advances the name counter even if the names are not used.
 */
export function useUpRepartitionNumbers(names: StepNames): RepartitionNames {
  const sink = names.nameStep('KSTREAM-SINK-')
  const filter = names.nameStep('KSTREAM-FILTER-')
  return { sink, filter, source: names.nameStep('KSTREAM-SOURCE-') }
}

export function repartitionNode(
  topic: string,
  options: RepartitionOptions,
  steps: RepartitionNames = { filter: `${topic}-filter`, sink: `${topic}-sink`, source: `${topic}-source` },
): GraphNode {
  const { key, value, canMerge, partitionCount, partitioner } = options
  return new GraphNode(
    steps.source,
    (topology, parents, node) => {
      const keepsNullKeys = options.keepsNullKeys || node.hasBehind(({ acceptsNullKeys }) => acceptsNullKeys)
      for (const part of ['key', 'value'] as const)
        topology.serdeFor(steps.sink, part, options[part], options.serdeAdvice)
      topology.addInternalTopic({ name: topic, partitionCount })
      topology.addProcessor(steps.filter, () => droppingNullKeys(keepsNullKeys), { parents })
      topology.addSink(steps.sink, topic, { parents: [steps.filter], key, value, partitioner })
      topology.addSource(steps.source, { topics: topic, key: key as Serde<unknown>, value: value as Serde<unknown> })
    },
    { repartition: { topic, key, value, canMerge } },
  )
}

function droppingNullKeys(keepsNullKeys: boolean): Processor<unknown, unknown, unknown, unknown> {
  return operator((context) => (record) => {
    if (record.key !== null || keepsNullKeys) return context.forward(record)
  })
}
