import type { CallContext, Client } from '@ottla/client'
import type { ConnectValue } from '@ottla/connect-data'
import type { Logger, Platform } from '@ottla/platform'
import type { Gap, GapListing, GapPolicy } from '@ottla/platform/gaps'
import type { DefaultsTables } from '@ottla/platform/internal/defaults'
import type { ConfigDef, Properties } from '../config/config-def.ts'
import type { Original } from '../config/original-settings.ts'
import type { SinkRecord, SourcePosition, SourceRecord, SourceRecordInput } from '../record.ts'

/** The context that a worker passes to a connector and to each of its tasks. */
export interface ConnectorContext {
  /** The name of the connector. */
  readonly connectorName: string
  /**
   * All settings as strings, including those that the connector does not declare. Config provider references are
   * already resolved.
   */
  readonly properties: Properties
  /** A logger that adds the connector's name and the task ID to each line. */
  readonly logger: Logger
  /** The worker's clock, disk, network and random numbers, which a simulation can replace. */
  readonly platform: Platform
  /** Aborted when the connector or task must stop. Pass it to any operation that waits. */
  readonly signal: AbortSignal
  /**
   * Reports that the copy may be wrong. The worker keeps the gap until somebody acknowledges it. With `task.on.gap=stop`,
   * a task throws at a certain gap that nobody has acknowledged. A string is certain unless `isCertain` is false; set that
   * for an event that also occurs while the copy is right. `onGap` is for a connector with its own setting, and replaces
   * `task.on.gap`, also for a possible gap.
   */
  reportGap?(
    gap: Gap | readonly Gap[] | string,
    options?: {
      /** For a gap that is given as a string: false if the copy may still be right. Default: true. */
      readonly isCertain?: boolean
      /** Whether the task stops at this gap, in place of `task.on.gap`. */
      readonly onGap?: GapPolicy
    },
  ): void
  /** The connector's converters and transforms. A worker passes them to `validate` and `warnings`. */
  readonly pipeline?: PipelineSettings
  /** Small JSON objects that outlast the task. They are kept by connector name, and are not part of its offsets. */
  readonly notes?: {
    /** Returns the note with this name, or null if there is none. */
    read(name: string): Promise<SourcePosition | null>
    /** Stores a note under this name, in place of an earlier one. */
    store(name: string, note: SourcePosition): Promise<void>
  }
}

/** The context that a worker passes to a task. */
export interface TaskContext extends ConnectorContext {
  /** The zero-based index of the task. */
  readonly taskId: number
  /** Shows in the task's status what it waits for, until it is called with null. A thrown error needs no such call. */
  reportWait?(reason: string | null): void
}

/**
 * A task's context with the members that every worker provides.
 * `sinkContext` and `sourceContext` have only those that a test passes.
 */
export type WorkerProvided<Context extends TaskContext> = Context &
  Required<Pick<TaskContext, 'reportGap' | 'notes' | 'reportWait'>> &
  Required<Pick<Context, keyof Context & 'reportBadItem'>>

/** Validation error messages, keyed by the name of the setting that each concerns. */
export type SettingProblems = Readonly<Record<string, string | undefined>>

/**
 * A remark on a valid setting. One with a gap says that the copy can become wrong, and is an error of validation under
 * `task.on.gap=stop`. One with `failsRecords` says that every record will fail. It is an error of validation, except for
 * a config that has run before: a stored one, or a standalone worker's file.
 */
export type SettingWarning =
  | {
      /** The name of the setting that the warning is about. */
      readonly setting: string
      /** The text of the warning. */
      readonly message: string
      /** Whether records will fail with this config. */
      readonly failsRecords?: boolean
    }
  | {
      /** The name of the setting that the warning is about. */
      readonly setting: string
      /** The gap that the setting can cause. */
      readonly gap: Gap
    }

/** A converter or transform of a connector. */
export interface StepSettings {
  /** The prefix of its settings in the connector's config, such as `value.converter.` or `transforms.unwrap.`. */
  readonly prefix: string
  /** The full class name, also if the config has a short name or an alias. */
  readonly className: string
  /** Its settings, without the prefix. */
  readonly properties: Properties
}

/** The converters and transforms that a connector's tasks use. A converter may come from the worker's settings. */
export interface PipelineSettings {
  /** The converter of the keys, with its settings. */
  readonly key: StepSettings
  /** The converter of the values, with its settings. */
  readonly value: StepSettings
  /** The transforms with their settings, in the order in which they run. */
  readonly transforms: readonly StepSettings[]
}

/** The values that a sink takes or a source returns. Validation rejects a converter that cannot work with them. */
export interface DataNeeds {
  /** `fields` is a struct or a schemaless map, and `schema` is any value that has a schema. */
  readonly value: 'struct' | 'fields' | 'schema' | 'bytes'
  /** The subject of the error message, such as `ParquetFormat`. */
  readonly user: string
}

/** The context that a worker passes to `warnings`. */
export interface ValidationContext extends ConnectorContext {
  readonly pipeline: PipelineSettings
}

/** The members that source and sink plug-ins have in common. */
interface ConnectorPlugin {
  /** The value of `connector.class` that selects this connector. */
  readonly className: string
  /** Other accepted values of `connector.class`, such as the Java classes that this connector replaces. */
  readonly aliases?: readonly string[]
  /** The `task.class` written to the task configs. Only Java workers in the same group read it. */
  readonly taskClassName?: string
  /** The version of the plug-in, as `ottla connect plugins` shows it. */
  readonly version: string
  /** The declarations of the plug-in's settings. */
  readonly config: ConfigDef
  /** Other default values of its settings, which the setting `defaults` selects. */
  readonly defaults?: DefaultsTables
  /** The Java connector that this one replaces. */
  readonly original?: Original
  /**
   * Validates settings against each other or against the external system. It runs only if every individual setting is
   * valid.
   */
  validate?(properties: Properties, context?: ConnectorContext): Promise<SettingProblems>
  /** Returns the values that the connector works with under these settings, or undefined if any will do. */
  needs?(properties: Properties): DataNeeds | undefined
  /** Returns remarks on valid settings. It runs after `validate`, and in the background whenever the connector starts. */
  warnings?(properties: Properties, context: ValidationContext): Promise<readonly SettingWarning[]>
  /**
   * Splits the work into at most `tasksMax` tasks and returns each task's settings. The worker retries after an error.
   */
  taskConfigs(properties: Properties, tasksMax: number, context?: ConnectorContext): Promise<readonly Properties[]>
  /**
   * Starts the connector's background work on one worker of the cluster, and returns a function that stops it. Calling
   * `changed()` makes the worker call `taskConfigs` again with the same context object. Tasks restart only if their
   * configs differ. Calling `changed(error)` fails the connector.
   */
  watch?(
    properties: Properties,
    changed: (error?: Error) => void,
    context?: ConnectorContext,
  ): Promise<() => void | Promise<void>>
}

/** A source connector as a worker loads it. Create one with `defineSource`. */
export interface SourcePlugin extends ConnectorPlugin {
  /** Marks a source connector. */
  readonly kind: 'source'
  /** Returns the topics that it can write, with `*` for any characters, or undefined if the settings do not tell. */
  listTopics?(properties: Properties): readonly string[] | undefined
  /** Starts one task with a config that `taskConfigs` returned. An error fails the task. */
  startTask(properties: Properties, context: SourceContext): Promise<SourceTask>
  /** Settings for the producer of each task. The worker's and the connector's producer settings override them. */
  readonly producerDefaults?: Properties
  /** Whether tasks can resume using only their stored offsets, as `exactly.once.support=required` demands. */
  supportsExactlyOnce?(properties: Properties): boolean
  /** Whether tasks use `context.transaction`, as `transaction.boundary=connector` demands. */
  definesTransactions?(properties: Properties): boolean
  /**
   * Validates offsets that a user sets or resets, and throws to reject them. Returns true if the user does not also
   * have to change offsets manually in the external system.
   */
  alterOffsets?(properties: Properties, offsets: readonly PlaceOffset[], context?: ConnectorContext): Promise<boolean>
}

/** The changes that a sink with one row for each key applies with its settings. */
export interface ChangeSupport {
  /** Whether the sink reads change events itself. Otherwise it gets changes only from a transform that unwraps them. */
  readonly readsEvents: boolean
  /** Set if the sink skips deletes, with the setting and the value that would make it apply them. */
  readonly skipsDeletesUntil?: readonly [setting: string, value: string] | undefined
  /** Set if a tombstone is a bad record, with the setting and the value that would make the sink accept it. */
  readonly rejectsTombstonesUntil?: readonly [setting: string, value: string] | undefined
}

/** A sink connector as a worker loads it. Create one with `defineSink`. */
export interface SinkPlugin extends ConnectorPlugin {
  /** Marks a sink connector. */
  readonly kind: 'sink'
  /** Says which changes the sink applies, if it keeps one row for each key. */
  applies?(properties: Properties): ChangeSupport | undefined
  /**
   * Whether the tasks pass each bad record to `context.reportError` themselves, and say with a RetriableError when a batch can
   * be repeated. The worker then never splits a batch, and a DataError fails the task.
   */
  readonly handlesFailures?: boolean
  /**
   * Whether `put` gets the converter's own values, with `TypedNumber` and `Decimal` for schemaless numbers, instead of
   * ordinary copies. The task must not change them, because a retry gets the same objects.
   */
  readonly takesConnectValues?: boolean
  /** Whether the sink stores its positions in its target. Use `defineTrackingSink`, which sets it. */
  readonly tracksPositions?: boolean
  /** Whether the tasks take schemaless JSON unparsed. Use the option of `defineTrackingSink`, which sets it. */
  readonly parsesJson?: boolean
  /** Starts one task with a config that `taskConfigs` returned. An error fails the task. */
  startTask(properties: Properties, context: SinkContext): Promise<SinkTask>
  /**
   * Validates offsets that a user sets or resets, and throws to reject them. A sink that stores offsets in its target
   * system updates them here. Returns true if the user does not also have to change offsets manually in that system.
   */
  alterOffsets?(properties: Properties, offsets: readonly AlteredOffset[], context?: ConnectorContext): Promise<boolean>
}

/** A source partition and its offset. A null offset removes the stored offset. */
export interface PlaceOffset {
  /** Identifies what is read, such as a file or a table. */
  readonly partition: SourcePosition
  /** The position in it, or null to remove the stored one. */
  readonly offset: SourcePosition | null
}

/** The context of a source task, through which it reads its stored offsets and controls transactions. */
export interface SourceContext extends TaskContext {
  /** Returns the currently stored offset of a source partition, or null if there is none. */
  offsetOf(partition: SourcePosition): Promise<SourcePosition | null>
  /**
   * Stores an offset at once. A task uses it before its first record, for a start position that has to survive a crash.
   * It is absent with exactly-once support, where no record becomes visible without its offset.
   */
  readonly storeOffset?: ((place: PlaceOffset) => Promise<void>) | undefined
  /**
   * Reports an item that can never become a record, so that `poll` can leave it out and return the others. With
   * `errors.tolerance=all`, the worker counts it as skipped. Otherwise the promise rejects and the task fails.
   */
  readonly reportBadItem?: (
    item: Pick<SourceRecordInput, 'sourcePartition' | 'sourceOffset'>,
    error: Error,
  ) => Promise<void>
  /** Lists the open gaps of a connector that reads this one's topics, so that the task can send lost records again. */
  listGapsOf?(connector: string): Promise<readonly Pick<GapListing, 'code' | 'subject' | 'lastMs'>[]>
  /**
   * Controls transactions. Present only with `transaction.boundary=connector` on a worker with exactly-once source
   * support.
   */
  readonly transaction?: TransactionContext | undefined
}

/**
 * Lets a source task commit or abort its transaction, either after a given record that `poll` returns or after the
 * whole batch.
 */
export interface TransactionContext {
  /** Requests a commit after `record`, or after the current batch if no record is given. */
  commit(record?: SourceRecordInput): void
  /**
   * Requests an abort after `record`, or after the current batch if no record is given. The offsets of aborted records
   * are still stored.
   */
  abort(record?: SourceRecordInput): void
}

/** The topic, partition and offset to which a record was written. */
export interface RecordMetadata extends TopicPartition {
  /** The offset at which the record was written. */
  readonly offset: number
}

/** A running task that reads from an external system. The worker calls `poll` repeatedly, and never concurrently. */
export interface SourceTask {
  /**
   * Returns the next records, or an empty array if none are available. After a RetriableError the worker polls again.
   * Unless the task has `ping`, a poll that returns says that the system is reachable, and one that takes 20 seconds that it hangs.
   */
  poll(): Promise<readonly SourceRecordInput[]>
  /**
   * Makes a round trip on the connection from which `poll` gets its data. A task needs it if `poll` waits for data without a
   * limit, or only empties a buffer. It is called every five seconds while no records arrive, also while `poll` is pending,
   * and its errors count like those of `start`.
   */
  ping?(): unknown
  /**
   * Called after each poll. Returns offsets that the task has reached without a record to carry them, for example by
   * skipping input. The worker stores them once all records returned so far have been written or dropped.
   */
  currentOffsets?(): readonly PlaceOffset[]
  /**
   * Called when a record has been written to its topic, or has been dropped, in which case `metadata` is null.
   * `record` is a copy of the one that `poll` returned, so identify it by its `sourceOffset`. It may be called while `poll` is pending.
   */
  commitRecord?(record: SourceRecord, metadata?: RecordMetadata | null): void | Promise<void>
  /**
   * Called after each offset flush. Use `context.offsetOf` to read the stored offsets. It may be called while `poll` is
   * pending.
   */
  commit?(): void | Promise<void>
  /**
   * Called once when the task stops, after the last `poll` has returned, unless that poll hangs. Release connections, files and
   * timers here.
   */
  stop?(): void | Promise<void>
}

/** Identifies one partition of a topic. */
export interface TopicPartition {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
}

/** A position in a topic partition. */
export interface PartitionOffset extends TopicPartition {
  /** The offset of the next record to read. */
  readonly offset: number
}

/** A sink offset that a user sets. Null removes the committed offset. */
export interface AlteredOffset extends TopicPartition {
  /** The offset of the next record to read, or null to remove the committed offset. */
  readonly offset: number | null
}

/** The view that a sink from `defineTrackingSink` has of its consumer. */
export interface SinkReader {
  /** The consumer's client, for questions about its topics. */
  readonly client: Client
  /** Whether the record's value is still JSON in `record.consumed`. See `parsesJson`. */
  isUnparsed(record: SinkRecord): boolean
  /** Returns the record with its value, or with an `error`. */
  parse(record: SinkRecord): SinkRecord
  /** Returns the offset after the current batch, and after the transaction markers and filtered records that follow it. */
  position(partition: TopicPartition): number
  /** Returns the leader epoch to store with that offset, or -1. It shows a truncation after the log has grown again. */
  leaderEpoch?(partition: TopicPartition): number
  /**
   * Returns the partitions whose position is no longer in the log, because of retention, truncation or a re-created
   * topic. Their records are not contiguous with earlier ones until the task seeks.
   */
  lostPositions(): readonly (TopicPartition & { readonly truncatedTo: number | undefined })[]
  /** Whether other tasks may be waiting until this one has committed the records that it has. See `needsKeyOrder`. */
  isAwaited(): boolean
  /** Resolves when the reported gaps are stored. Wait for it before storing a position. */
  flushGaps?(): Promise<void>
  /** Shows why the running task makes no progress, in its status trace. Null clears it. */
  reportProblem(problem: string | null): void
}

/** Selects gaps by their subjects, and optionally by their code and the time of their last occurrence. */
export interface RepairedGaps {
  /** The subjects of the gaps, such as the names of tables. */
  readonly subjects: readonly string[]
  /** Selects only the gaps with this code. */
  readonly code?: Gap['code']
  /** Leaves out the gaps with this code. */
  readonly exceptCode?: Gap['code']
  /** Selects only the gaps that last occurred before this time, in milliseconds since 1970. */
  readonly beforeMs?: number
}

/** The context of a sink task, through which it controls its consumer and reports bad records. */
export interface SinkContext extends TaskContext {
  /** Present only for a sink from `defineTrackingSink`. */
  readonly reader?: SinkReader
  /** Whether tasks may get no more records until this one commits. A `preCommit` that waits for a record must then give up. */
  isAwaited?(): boolean
  /**
   * Whether errors passed to `reportError` go anywhere: to a dead letter queue, or to the log with `errors.log.enable`.
   */
  readonly canReportErrors: boolean
  /**
   * Reports a record that cannot be written. Unless `errors.tolerance` is `all`, the promise rejects and the task
   * fails.
   */
  reportError(record: SinkRecord, error: Error): Promise<void>
  /** Reads the records at these offsets of a partition, omitting those that are missing, filtered out or invalid. */
  readAt?(partition: TopicPartition, offsets: readonly number[]): AsyncIterable<SinkRecord>
  /** Moves the consumer to the given offsets. */
  seek(offsets: readonly PartitionOffset[]): void
  /**
   * Commits an offset of the current batch during `put`, so that no earlier record is delivered again. The task must have
   * written those records. It rejects with a RetriableError if the commit fails.
   */
  commit?(offset: PartitionOffset): Promise<void>
  /** Acknowledges gaps of this connector that the task has repaired. */
  closeGaps?(repaired: RepairedGaps): Promise<void>
  /** Asks the worker to flush and commit offsets soon. */
  requestCommit(): void
  /** Returns the partitions that are currently assigned to the task. */
  assignment(): readonly TopicPartition[]
  /** Stops delivering records from these partitions until `resume` is called. */
  pause(partitions: readonly TopicPartition[]): void
  /** Resumes delivering records from paused partitions. */
  resume(partitions: readonly TopicPartition[]): void
  /**
   * Sets the backoff before the worker retries a failed `put`, or otherwise the maximum time that it waits for new
   * records. The value applies only to the next wait.
   */
  timeout(waitMs: number): void
}

/** A running task that writes to an external system. The worker never calls two of its methods concurrently. */
export interface SinkTask<Key = ConnectValue, Value = ConnectValue> {
  /**
   * Whether a record replaces the earlier ones with its key. The worker then orders a topic's partitions by timestamp,
   * because a key can move to another partition. Tasks may wait for each other's commits, so the default is false for a
   * task with `preCommit`, and otherwise true.
   */
  readonly needsKeyOrder?: boolean
  /** Whether the task builds names or IDs from offsets, which repeat in a re-created topic. See `uniqueTopicOf`. */
  readonly identifiesByOffset?: boolean
  /** Called when partitions are assigned to the task, and again after `close` if their offsets start again. */
  open?(partitions: readonly TopicPartition[]): void | Promise<void>
  /**
   * Receives a batch of records, which may be empty. After an outage the worker delivers the same records again. After a
   * BadRecordError or a DataError it splits the batch, to find the record and set it aside.
   */
  put(records: readonly SinkRecord<Key, Value>[], call?: CallContext): void | Promise<void>
  /** Writes all buffered records. The worker then commits these offsets and does not deliver earlier records again. */
  flush?(offsets: readonly PartitionOffset[]): void | Promise<void>
  /**
   * Called instead of `flush`, for tasks that have not yet stored every record. Returns the offsets that are safe to
   * commit.
   */
  preCommit?(offsets: readonly PartitionOffset[]): readonly PartitionOffset[] | Promise<readonly PartitionOffset[]>
  /** Called before `close` if the partitions were deleted or truncated, so buffered records cannot be read again. */
  drain?(partitions: readonly TopicPartition[]): void | Promise<void>
  /**
   * Called when partitions are revoked or lost, and before the task stops. Revoked partitions are flushed first; lost
   * ones are not.
   */
  close?(partitions: readonly TopicPartition[]): void | Promise<void>
  /** Called once when the task stops. Release connections, files and timers here. */
  stop?(): void | Promise<void>
}

/** The task that the `start` of `defineSink` returns. The worker always passes a `call` to its `put`. */
export interface SinkTaskDefinition<Key = ConnectValue, Value = ConnectValue> extends SinkTask<Key, Value> {
  put(records: readonly SinkRecord<Key, Value>[], call: CallContext): void | Promise<void>
}
