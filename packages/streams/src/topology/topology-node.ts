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
  /** Marks a node that reads topics. */
  readonly kind: 'source'
  /** The name of the node. */
  readonly name: string
  /** The topics that it reads. */
  readonly topics: readonly string[] | RegExp
  /** The serde of the keys, if it has one. */
  readonly key: Serde<unknown>
  /** The serde of the values, if it has one. */
  readonly value: Serde<unknown>
  /** Where it starts if the application has no committed offset. */
  readonly reset: OffsetReset | undefined
  /** Returns a record's event time, in place of the application's `defaultTimestampExtractor`. */
  readonly timestamps: TimestampExtractor | undefined
  /** Whether it drops records whose value is null. */
  readonly skipsTombstones?: boolean | undefined
}

export interface ProcessorNode {
  /** Marks a node that runs a processor. */
  readonly kind: 'processor'
  /** The name of the node. */
  readonly name: string
  /** The names of the nodes whose records it receives. */
  readonly parents: readonly string[]
  /** Creates the processor for a task. */
  readonly make: () => Processor<unknown, unknown, unknown, unknown>
}

export interface SinkNode {
  /** Marks a node that writes to a topic. */
  readonly kind: 'sink'
  /** The name of the node. */
  readonly name: string
  /** The names of the nodes whose records it receives. */
  readonly parents: readonly string[]
  /** The topic that it writes, or a function that chooses one for each record. */
  readonly topic: string | TopicNameExtractor<unknown, unknown>
  /** The serde of the keys, if it has one. */
  readonly key: Serde<unknown>
  /** The serde of the values, if it has one. */
  readonly value: Serde<unknown>
  /** Chooses the partition of each record, in place of the hash of its key. */
  readonly partitioner: StreamPartitioner<unknown, unknown> | undefined
}

export type TopologyNode = SourceNode | ProcessorNode | SinkNode
