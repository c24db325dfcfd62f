import type { Serde } from '@ottla/client'
import type { Processor } from '../processor.ts'
import type { RecordMetadata } from '../record.ts'

/** Where a source begins that its application has no offsets for. */
export type OffsetReset = 'earliest' | 'latest' | 'none' | { readonly before: number }

/** The time that a record counts as, of which a negative one drops it. `partitionTime` is the largest of its partition. */
export type TimestampExtractor<K = unknown, V = unknown> = (
  record: { readonly key: K | null; readonly value: V | null; readonly timestamp: number } & RecordMetadata,
  partitionTime: number,
  now: number,
) => number

/** Partitions for a record; undefined leaves the choice to the producer. A record for none is not sent. */
export type StreamPartitioner<K, V> = (
  key: K,
  value: V,
  partitionCount: number,
  topic: string,
) => number | readonly number[] | undefined

/** Chooses the topic by the record. */
export type TopicNameExtractor<K, V> = (key: K, value: V, metadata: RecordMetadata | undefined) => string

export interface SourceNode {
  readonly kind: 'source'
  readonly name: string
  readonly topics: readonly string[] | RegExp
  readonly key: Serde<unknown>
  readonly value: Serde<unknown>
  readonly reset: OffsetReset | undefined
  readonly timestamps: TimestampExtractor | undefined
  readonly skipsTombstones?: boolean | undefined
}

export interface ProcessorNode {
  readonly kind: 'processor'
  readonly name: string
  readonly parents: readonly string[]
  readonly make: () => Processor<unknown, unknown, unknown, unknown>
}

export interface SinkNode {
  readonly kind: 'sink'
  readonly name: string
  readonly parents: readonly string[]
  readonly topic: string | TopicNameExtractor<unknown, unknown>
  readonly key: Serde<unknown>
  readonly value: Serde<unknown>
  readonly partitioner: StreamPartitioner<unknown, unknown> | undefined
}

export type TopologyNode = SourceNode | ProcessorNode | SinkNode
