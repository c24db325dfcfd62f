import type { Logger } from '@ottla/platform'
import { isWithoutEffect } from '../config/client-settings.ts'
import { type ConfigOf, parseSettings } from '../config/parse-settings.ts'
import { ClientError } from '../errors.ts'
import type { ConsumerSettingOptions } from '../generated/options.ts'
import type { Verdict } from '../position/verdict.ts'
import type { Deserializer } from '../serde/index.ts'
import type { RebalanceHandlers } from './assignment.ts'
import { consumerSettings } from './consumer-settings.ts'
import { warnOfIneffectiveSettings } from './ineffective-settings.ts'
import type { OffsetResetText } from './offsets/offset-reset.ts'
import type { UndecodableRecords } from './records/record-decoder.ts'
import type { TopicSelection } from './topics.ts'

/**
 * The options of `client.consumer`: Kafka's consumer settings, in camelCase or under their dotted names, and the
 * options below.
 */
export interface ConsumerOptions<K = Uint8Array, V = Uint8Array> extends ConsumerSettingOptions, RebalanceHandlers {
  /** The topics to subscribe to: typed topics, names or a pattern. */
  readonly topics?: TopicSelection | undefined
  /** The key deserializer for topics given by name or pattern. Defaults to raw bytes. */
  readonly key?: Deserializer<K> | undefined
  /** The value deserializer for topics given by name or pattern. Defaults to raw bytes. */
  readonly value?: Deserializer<V> | undefined
  /**
   * What happens to records that cannot be deserialized. By default, reading stops there. `{ deadLetterTopic }` writes them to
   * that topic unchanged, with the `failureHeaders`.
   */
  readonly undecodable?:
    | UndecodableRecords
    | {
        /** The topic to which a record that cannot be deserialized is written. */
        readonly deadLetterTopic: string
      }
    | undefined
  /**
   * Whether the record or batch at which a loop exits, by `break` or by an exception, is delivered again by the next
   * loop, `poll` or `run`. By default they continue after it, and auto-commit stays before it until `commit` is called.
   */
  readonly redeliverUnprocessed?: boolean | undefined
  /**
   * Whether a registry serde without its own `defaults` rejects an Avro timestamp or decimal that has another unit than in its
   * schema, or a value that fails its validator.
   */
  readonly strictSchemas?: boolean | undefined
  /**
   * Commits only the records that were passed to `markProcessed`, and never past an unmarked one. Use it if records are
   * still being processed after the next one was requested, as in a stream.
   */
  readonly autoCommitMarks?: boolean | undefined
  /** With `autoCommitMarks`, a partition with this many unmarked records or batches delivers no more. Defaults to 100,000. */
  readonly unmarkedRecordsMax?: number | undefined
  /** @internal With `false`, auto-commit leaves a partition that began at `earliest` without an offset until it has advanced. */
  readonly commitsEarliest?: boolean | undefined
  /** Chooses the offset reset policy per topic, overriding `auto.offset.reset`. */
  readonly offsetResetOf?: ((topic: string) => OffsetResetText) | undefined
  /**
   * Called before a position is reset because it is no longer in the log: its records were deleted, the topic was
   * re-created, or the log was truncated to `truncatedTo`. The verdict says which. If it throws, so does the consumer.
   */
  readonly onPositionLost?:
    | ((lost: {
        /** The name of the topic. */
        topic: string
        /** The number of the partition, counted from 0. */
        partition: number
        /** The offset to which the log was truncated, if that is the cause. */
        truncatedTo: number | undefined
        /** What has happened to the position. */
        verdict: Verdict
      }) => void)
    | undefined
  /** How long a classic group waits for this member during a rebalance. Defaults to `max.poll.interval.ms`. */
  readonly rebalanceTimeoutMs?: number | undefined
  /** Aborting it ends loops and `run` after the current record. */
  readonly signal?: AbortSignal | undefined
}

const ownOptions = [
  ...['topics', 'key', 'value', 'undecodable', 'signal', 'onAssigned', 'onLeaving', 'onRevoked', 'onLost'],
  ...['offsetResetOf', 'onPositionLost', 'rebalanceTimeoutMs', 'redeliverUnprocessed'],
  ...['autoCommitMarks', 'unmarkedRecordsMax', 'commitsEarliest', 'strictSchemas'],
]

export type ConsumerConfig = ConfigOf<typeof consumerSettings>

/** Throws one `ClientError` that lists all invalid options. */
export function parseConsumerOptions(
  options: ConsumerOptions<unknown, unknown>,
  logger: Logger | undefined,
): ConsumerConfig {
  const config = parseSettings(consumerSettings, options, {
    owner: 'consumer',
    others: ownOptions,
    withoutEffect: isWithoutEffect,
  })
  for (const name of ['redeliverUnprocessed', 'autoCommitMarks', 'strictSchemas'] as const)
    if (typeof (options[name] ?? false) !== 'boolean')
      throw new ClientError('invalid-config', `${name}=${JSON.stringify(options[name])}: expected a boolean`)
  warnOfIneffectiveSettings(logger, options, config)
  return config
}

/** Returns undefined without `autoCommitMarks`. */
export function parseUnmarkedMax({ autoCommitMarks, unmarkedRecordsMax: max }: ConsumerOptions<unknown, unknown>) {
  if (max === undefined) return autoCommitMarks ? 100_000 : undefined
  if (autoCommitMarks && Number.isSafeInteger(max) && max > 0) return max
  throw new ClientError('invalid-config', `unmarkedRecordsMax=${max}: expected a positive integer, and autoCommitMarks`)
}
