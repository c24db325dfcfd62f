import type { CompressionTypes } from './enumerations.ts'

/** Message headers by name. An array stands for a repeated header. */
export interface IHeaders {
  [key: string]: Buffer | string | (Buffer | string)[] | undefined
}

/** A message to send. `timestamp` is in milliseconds since the Unix epoch, and a `null` value is a tombstone. */
export interface Message {
  key?: Buffer | string | null
  value: Buffer | string | null
  partition?: number
  headers?: IHeaders
  timestamp?: string
}

interface ReceivedMessage {
  key: Buffer | null
  value: Buffer | null
  timestamp: string
  attributes: number
  offset: string
}

/** A consumed message in the format before Kafka 0.11. */
export interface MessageSetEntry extends ReceivedMessage {
  size: number
  headers?: never
}

/** A consumed message in the current format. */
export interface RecordBatchEntry extends ReceivedMessage {
  headers: IHeaders
  size?: never
}

/** A consumed message. */
export type KafkaMessage = MessageSetEntry | RecordBatchEntry

/** The messages for one topic. */
export interface TopicMessages {
  topic: string
  messages: Message[]
}

interface SendSettings {
  /** The required acknowledgements: all in-sync replicas (-1, the default), the leader (1), or none (0). */
  acks?: number
  /** How long the broker may wait for the acknowledgements, in milliseconds. Defaults to 30000. */
  timeout?: number
  /** The compression codec. Defaults to none. */
  compression?: CompressionTypes
}

/** The argument of `send`. */
export interface ProducerRecord extends SendSettings {
  topic: string
  messages: Message[]
}

/** The argument of `sendBatch`. */
export interface ProducerBatch extends SendSettings {
  topicMessages?: TopicMessages[]
}

/** The result of a send for one partition. `baseOffset` is the offset of its first message. */
export type RecordMetadata = {
  topicName: string
  partition: number
  errorCode: number
  offset?: string
  timestamp?: string
  baseOffset?: string
  logAppendTime?: string
  logStartOffset?: string
}

/** The leader and replicas of one partition. */
export type PartitionMetadata = {
  partitionErrorCode: number
  partitionId: number
  leader: number
  replicas: number[]
  isr: number[]
  offlineReplicas?: number[]
}

/** A partition number and an offset. */
export interface PartitionOffset {
  partition: number
  offset: string
}

/** The offsets of a topic's partitions. */
export interface TopicOffsets {
  topic: string
  partitions: PartitionOffset[]
}

/** Offsets to commit, by topic. */
export interface Offsets {
  topics: TopicOffsets[]
}

/** The result of `uncommittedOffsets`. */
export interface OffsetsByTopicPartition {
  topics: TopicOffsets[]
}

/** Identifies a partition by topic name and partition number. */
export type TopicPartition = {
  topic: string
  partition: number
}

/** Several partitions of one topic. */
export type TopicPartitions = {
  topic: string
  partitions: number[]
}

/** A partition and an offset in it. */
export type TopicPartitionOffset = TopicPartition & {
  offset: string
}

/** An offset to commit, with optional metadata. */
export type TopicPartitionOffsetAndMetadata = TopicPartitionOffset & {
  metadata?: string | null
}

/** The input of a partitioner. */
export interface PartitionerArgs {
  topic: string
  partitionMetadata: PartitionMetadata[]
  message: Message
}

/** A factory for a function that chooses the partition of each message. */
export type ICustomPartitioner = () => (args: PartitionerArgs) => number
/** The type of `Partitioners.DefaultPartitioner`. */
export type DefaultPartitioner = ICustomPartitioner
/** The type of `Partitioners.LegacyPartitioner`. */
export type LegacyPartitioner = ICustomPartitioner
