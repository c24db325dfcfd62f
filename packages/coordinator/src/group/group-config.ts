import type { ConsumerConfig } from './consumer/consumer-config.ts'
import type { ShareConfig } from './share/share-config.ts'
import type { StreamsConfig } from './streams/streams-config.ts'

/**
 * The broker's `group.*` and `offsets.*` settings. They are read again for each operation, because some are dynamic.
 */
export interface GroupConfig {
  /** How long an empty classic group waits for more members (`group.initial.rebalance.delay.ms`). */
  readonly initialRebalanceDelayMs: number
  /** The lowest session timeout of a classic member (`group.min.session.timeout.ms`). */
  readonly sessionTimeoutMinMs: number
  /** The highest session timeout of a classic member (`group.max.session.timeout.ms`). */
  readonly sessionTimeoutMaxMs: number
  /** The maximum number of members in a classic group (`group.max.size`). */
  readonly groupSizeMax: number
  /**
   * The longest offset metadata (`offset.metadata.max.bytes`). As in Kafka, it is compared with the number of
   * characters.
   */
  readonly offsetMetadataMax: number
  /** `offsets.retention.minutes`, converted to milliseconds. */
  readonly offsetsRetentionMs: number
  /** How often expired offsets are removed (`offsets.retention.check.interval.ms`). */
  readonly offsetsRetentionCheckIntervalMs: number
  /** The finalized level of `group.version`. Level 1 enables the consumer protocol (KIP-848). */
  readonly groupVersion: number
  /**
   * Whether offset commits are stored as Kafka 3 stores them. Kafka 2.8 cannot load the newer record, so a cluster that
   * came from ZooKeeper would lose its offsets on the way back.
   */
  readonly writesKafka3Offsets?: boolean
  /** The `group.share.*` settings. */
  readonly share: ShareConfig
  /** The `group.consumer.*` settings. */
  readonly consumer: ConsumerConfig
  /** The `group.streams.*` settings. */
  readonly streams: StreamsConfig
}
