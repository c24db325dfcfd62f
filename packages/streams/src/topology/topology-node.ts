import type { Serde } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'
import type { Processor } from '../processor.ts'
import type { RecordMetadata } from '../record.ts'

/**
 * Where a source starts if there are no committed offsets. `before` is a number of milliseconds before now, and `none`
 * fails. A `timestamp` or an `offset` applies to every partition, and one that has no such record starts at its nearer
 * end.
 */
export type OffsetReset =
  | 'earliest'
  | 'latest'
  | 'none'
  | {
      /** Starts this many milliseconds before now. */
      readonly before: number
    }
  | {
      /** Starts at this time, in milliseconds since 1970. */
      readonly timestamp: number
    }
  | {
      /** Starts at this offset in each partition. */
      readonly offset: number
    }

/**
 * Returns the timestamp to use for a record. A negative result skips the record. `partitionTime` is the largest
 * timestamp of its partition so far.
 */
export type TimestampExtractor<K = unknown, V = unknown> = (
  record: {
    /** The key of the record. */
    readonly key: K | null
    /** The value of the record. */
    readonly value: V | null
    /** The timestamp of the record, in milliseconds since 1970. */
    readonly timestamp: number
  } & RecordMetadata,
  partitionTime: number,
  now: number,
) => number

/**
 * Chooses the partition or partitions of a record. Undefined leaves the choice to the producer, and an empty array
 * drops the record.
 */
export type StreamPartitioner<K, V> = (
  key: K,
  value: V,
  partitionCount: number,
  topic: string,
  headers: readonly RecordHeader[],
) => number | readonly number[] | undefined

/** Chooses the output topic for each record. */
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
