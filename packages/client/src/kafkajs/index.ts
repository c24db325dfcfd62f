// The values have explicit types, so that these declarations import none of the client's, which need TypeScript 5.
import { CompressionCodecs as codecs } from './compression-codecs.ts'
import { PartitionAssigners as assigners } from './consumer/assigners.ts'
import type { CompressionTypes } from './enumerations.ts'
import { Partitioners as partitioners } from './producer/partitioners.ts'
import type { PartitionAssigner } from './types/assigner.ts'
import type { DefaultPartitioner, LegacyPartitioner } from './types/messages.ts'

export { AssignerProtocol } from './consumer/assigner-protocol.ts'
export * from './enumerations.ts'
export * from './errors.ts'
export { Kafka } from './kafka.ts'
export * from './types/index.ts'

/**
 * The compression codecs by type. Unlike in KafkaJS, all four are built in; a codec that the application sets replaces
 * ours.
 */
export const CompressionCodecs: Record<
  CompressionTypes.GZIP | CompressionTypes.Snappy | CompressionTypes.LZ4 | CompressionTypes.ZSTD,
  // biome-ignore lint/suspicious/noExplicitAny: third-party codecs have their own types
  () => any
> = codecs

/** The built-in assigner, for a consumer's `partitionAssigners` option. */
export const PartitionAssigners: { roundRobin: PartitionAssigner } = assigners

/** The built-in partitioners, for a producer's `createPartitioner` option. */
export const Partitioners: {
  /** Maps keys to the same partitions as the Java client. */
  DefaultPartitioner: DefaultPartitioner
  /** Maps keys to the same partitions as KafkaJS before version 2. */
  LegacyPartitioner: LegacyPartitioner
  /** @deprecated The name that `DefaultPartitioner` had before version 2. */
  JavaCompatiblePartitioner: DefaultPartitioner
} = partitioners
