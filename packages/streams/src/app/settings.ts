import {
  type Client,
  ClientError,
  type ClientOptions,
  type ConsumerOptions,
  consumerSettings,
  type FailurePolicy,
  type ProducerOptions,
} from '@ottla/client'
import { type CompletePolicy, completePolicy } from '@ottla/client/internal/user-code'
import { type ConfigOf, isWithoutEffect, parseProducerOptions, parseSettings } from '@ottla/client/parts'
import type { Disk } from '@ottla/platform'
import { defaultValues, parseDefaultsName } from '@ottla/platform/internal/defaults'
import { parseEndpoint } from '../assignment/endpoint.ts'
import { type Duration, toMs } from '../duration.ts'
import { StreamsError } from '../errors.ts'
import type { StreamsSettingOptions } from '../generated/options.ts'
import { NO_COMMITTED_READS } from '../query/state-query.ts'
import type { HostInfo } from '../runtime/instance-view.ts'
import { defaultTaskSettings, optionalTaskSettings, type TaskSettings } from '../runtime/settings.ts'
import { settingTable, streamsDefaults } from '../setting-table.ts'
import type { Topology } from '../topology/topology.ts'
import { listenerNames } from './listeners.ts'

/** The place of an application in a chain of applications. See docs/internals/watermarks.md. */
export interface Pipeline {
  /**
   * The applications that write each input topic, and those that write their inputs in turn. They must not form a cycle.
   * A topic whose writers have ended has an empty list.
   */
  readonly writers: ReadonlyMap<
    string,
    readonly {
      /** The id of the application. */
      readonly applicationId: string
      /** The topology of that application. */
      readonly topology: Topology
    }[]
  >
  /** True if a window of a later application waits for the results that this one holds. */
  readonly isAwaited: boolean
  /** True if records may get other timestamps between the sources of the earlier applications and this one. */
  readonly changesTime?: boolean
}

/** Returns the partition in which a key belongs, or undefined if it may be in any. */
export type KeyPlacement = (
  record: {
    /** The name of the topic. */
    readonly topic: string
    /** The deserialized key. */
    readonly key: unknown
    /** The key as the producer has written it. */
    readonly keyBytes: Uint8Array
  },
  partitionCount: number,
) => number | undefined

/** The options of a Streams application. Kafka's settings are accepted in camelCase or under their own names. */
export interface StreamsOptions
  extends Partial<Omit<TaskSettings, keyof ConfigOf<typeof settingTable> | 'isTransient'>>,
    StreamsSettingOptions {
  /** The id of the application: its group id, and the prefix of its internal topics. */
  readonly applicationId: string
  /** One or more brokers of the cluster as `host:port`, in an array or separated by commas. */
  readonly bootstrapServers?: ClientOptions['bootstrapServers']
  /** More options for `connect`, such as TLS, SASL and a logger. */
  readonly connection?: ClientOptions
  /** An existing client to use instead of `bootstrapServers`. It is not closed with the application. */
  readonly client?: Client
  /** Options for the application's consumers. */
  readonly consumer?: ConsumerOptions
  /** Options for the application's producers. */
  readonly producer?: ProducerOptions
  /** Topic settings for all internal topics. A store's own settings take precedence. */
  readonly topicConfig?: Readonly<Record<string, string>>
  /** Tags that describe where this instance runs, such as `{ zone: 'a' }`. */
  readonly clientTags?: Readonly<Record<string, string>>
  /**
   * Lets event time follow the wall clock, this much behind it, once all input has been read and no record has arrived
   * for this long. Windows then close, and timers fire, without a further record. It needs `taskTimeAlignment`.
   */
  readonly closeWindowsWhenQuietFor?: Duration | undefined
  /** A disk to use instead of the file system, for simulations. */
  readonly disk?: Disk
  /** Makes watermarks and stream-table joins wait for the applications that write the input topics. */
  readonly pipeline?: Pipeline | undefined
  /** Where the producers of the input topics put their keys. The default is the partitioner of the Java client. */
  readonly keyPlacement?: KeyPlacement | undefined
  /**
   * An output topic that is named like an internal one on purpose, because it must end with the application.
   * @internal
   */
  readonly stagingTopic?: string | undefined
}

export interface AppSettings extends ConfigOf<typeof settingTable>, Pick<StreamsOptions, 'pipeline' | 'keyPlacement'> {
  readonly stagingTopic: string | undefined
  readonly applicationId: string
  readonly task: TaskSettings
  readonly isExactlyOnce: boolean
  /** True if the progress of other tasks or the wall clock limits the stream time of tasks. */
  readonly hasWatermarks: boolean
  /** The rules for the failures of calls. */
  readonly callPolicy: CompletePolicy
  readonly quietMs: number | undefined
  readonly commitIntervalMs: number
  readonly host: HostInfo | undefined
  readonly clientTags: ReadonlyMap<string, string>
  readonly topicConfig: Readonly<Record<string, string>>
  readonly consumer: ConfigOf<typeof consumerSettings> & Pick<ConsumerOptions, 'offsetResetOf' | 'rebalanceTimeoutMs'>
  readonly producer: ProducerOptions
}

type Defaults = ReturnType<typeof defaultValues>

const taskOptionNames = [...Object.keys(defaultTaskSettings), ...optionalTaskSettings]
const otherOptionNames = [
  ...['applicationId', 'bootstrapServers', 'connection', 'client', 'consumer', 'producer'],
  ...[
    'topicConfig',
    'clientTags',
    'disk',
    'pipeline',
    'keyPlacement',
    'stagingTopic',
    'closeWindowsWhenQuietFor',
    ...taskOptionNames,
    ...listenerNames,
  ],
]
/**
 * The consumer options that are not Kafka settings. Streams honours `offsetResetOf` and `rebalanceTimeoutMs`, and
 * overrides the others.
 */
const consumerOptionNames = [
  ...['offsetResetOf', 'rebalanceTimeoutMs', 'topics', 'key', 'value', 'undecodable', 'signal'],
  ...['onAssigned', 'onLeaving', 'onRevoked', 'onLost'],
]
/** Idle partitions share connections with busy ones, so a fetch must not wait long at the broker. */
const FETCH_MAX_WAIT_MS = 100
/**
 * The default transaction timeout. The open transaction of a crashed instance blocks the next owner of its tasks for
 * up to this long.
 */
const TRANSACTION_TIMEOUT_MS = 10_000

/** Parses the options. Throws a `StreamsError` that names the invalid settings. */
export function toAppSettings(options: StreamsOptions, policy: FailurePolicy = {}): AppSettings {
  try {
    const settings = parse(options, policy)
    validate(settings)
    return settings
  } catch (error) {
    throw error instanceof ClientError || error instanceof RangeError
      ? new StreamsError('config', error.message, { cause: error })
      : error
  }
}

function parse(options: StreamsOptions, policy: FailurePolicy): AppSettings {
  const defaults = defaultValues(streamsDefaults, parseDefaultsName(options.defaults))
  const table = withDefaults(settingTable, defaults)
  const config = parseSettings(table, options, { owner: 'streams', others: otherOptionNames })
  const isExactlyOnce = config.processingGuarantee === 'exactly_once_v2'
  const commitIntervalMs = config.commitIntervalMs ?? (isExactlyOnce ? 100 : 30_000)
  const { closeWindowsWhenQuietFor: quietFor } = options
  const limit = policy.consecutiveDeadLettersMax ?? config.consecutiveDeadLettersMax
  const given = Object.entries(options).filter(([name, value]) => taskOptionNames.includes(name) && value !== undefined)
  const { 'transaction.timeout.ms': timeoutMs, ...producer } = options.producer ?? {}
  return {
    ...config,
    isExactlyOnce,
    hasWatermarks: config.taskTimeAlignment || config.maxTimestampAheadMs !== undefined,
    // No released program has calls, so they follow the whole contract with any defaults.
    callPolicy: completePolicy(
      { ...(limit && { consecutiveDeadLettersMax: limit }), ...policy },
      { defaults: 'safe-v2', hasBatches: false },
    )!,
    quietMs: quietFor === undefined ? undefined : toMs(quietFor, 'closeWindowsWhenQuietFor'),
    commitIntervalMs,
    applicationId: options.applicationId,
    pipeline: options.pipeline,
    keyPlacement: options.keyPlacement,
    stagingTopic: options.stagingTopic,
    task: {
      ...defaultTaskSettings,
      cacheMaxBytes: config.statestoreCacheMaxBytes ?? defaultTaskSettings.cacheMaxBytes,
      deadLetterTopic: config.errorsDeadLetterQueueTopicName,
      lateRecordTopic: config.lateRecordsTopicName,
      maxTimestampAheadMs: config.maxTimestampAheadMs,
      failedRecordEffects: config.failedRecordEffects,
      waitsForOutages: policy.waitsForOutages ?? (config.waitsForOutages || policy.isTransient !== undefined),
      isTransient: policy.isTransient,
      consecutiveDeadLettersMax: limit,
      strictJson: config.strictJson,
      strictSchemas: config.strictSchemas,
      ...Object.fromEntries(given),
    },
    host: parseEndpoint(config.applicationServer ?? ''),
    clientTags: new Map(Object.entries(options.clientTags ?? {})),
    topicConfig: options.topicConfig ?? {},
    consumer: parseConsumer(options.consumer ?? {}, isExactlyOnce, defaults),
    producer: {
      ...producer,
      transactionTimeoutMs: Number(
        timeoutMs ?? producer.transactionTimeoutMs ?? TRANSACTION_TIMEOUT_MS + (isExactlyOnce ? commitIntervalMs : 0),
      ),
    },
  }
}

/** Returns a table of settings with other default values. `prefix` comes before their names in `defaults`. */
function withDefaults<Table extends Readonly<Record<string, object>>>(
  table: Table,
  defaults: Defaults,
  prefix = '',
): Table {
  const entries = Object.entries(table).map(([name, setting]) => {
    const defaultValue = defaults[prefix + name]
    return [name, defaultValue === undefined ? setting : { ...setting, defaultValue }]
  })
  return Object.fromEntries(entries)
}

function parseConsumer(options: ConsumerOptions, isExactlyOnce: boolean, defaults: Defaults): AppSettings['consumer'] {
  const table: typeof consumerSettings = {
    ...withDefaults(consumerSettings, defaults, 'consumer.'),
    'auto.offset.reset': { ...consumerSettings['auto.offset.reset'], defaultValue: 'earliest' },
    'fetch.max.wait.ms': { ...consumerSettings['fetch.max.wait.ms'], defaultValue: FETCH_MAX_WAIT_MS },
  }
  return {
    ...parseSettings(table, options, {
      owner: 'consumer',
      others: consumerOptionNames,
      withoutEffect: isWithoutEffect,
    }),
    ...(isExactlyOnce && { isolationLevel: 'read_committed' }),
    offsetResetOf: options.offsetResetOf,
    rebalanceTimeoutMs: options.rebalanceTimeoutMs,
  }
}

function validate(settings: AppSettings): void {
  const { applicationId, applicationServer, commitIntervalMs } = settings
  const problems: string[] = []
  if (typeof applicationId !== 'string' || !/^[\w.-]+$/.test(applicationId) || /^\.\.?$/.test(applicationId)) {
    problems.push(`application.id: ${JSON.stringify(applicationId)} is not a valid prefix for topic names`)
  }
  if (applicationServer !== undefined && settings.host === undefined) {
    problems.push(`application.server: ${JSON.stringify(applicationServer)} is not a valid host:port`)
  }
  for (const tag of settings.clientTags) {
    if (tag.some((part) => /^\s*$/.test(part))) problems.push(`clientTags: "${tag.join('=')}" needs a name and a value`)
  }
  for (const tag of settings.rackAwareAssignmentTags) {
    if (!settings.clientTags.has(tag)) problems.push(`rack.aware.assignment.tags: clientTags has no value for ${tag}`)
  }
  if (settings.defaultInteractiveQueryIsolationLevel === 'READ_COMMITTED') {
    problems.push(`default.interactive.query.isolation.level: ${NO_COMMITTED_READS}`)
  }
  if (settings.taskTimeAlignment && settings.maxTaskIdleMs < 0) {
    problems.push('task.time.alignment: tasks must wait for their inputs, so set max.task.idle.ms to 0 or more')
  }
  if (settings.quietMs !== undefined && !settings.taskTimeAlignment) {
    problems.push('closeWindowsWhenQuietFor: it needs watermarks, so set task.time.alignment or the safe defaults')
  }
  if (settings.quietMs === 0) problems.push('closeWindowsWhenQuietFor: it must be greater than zero')
  if (settings.joinTablesFirst && settings.maxTaskIdleMs < 0) {
    problems.push('join.tables.first: tasks must wait for their tables, so set max.task.idle.ms to 0 or more')
  }
  if (settings.consumer.groupProtocol !== 'classic') {
    problems.push('consumer.groupProtocol: set group.protocol of the application to classic or streams instead')
  }
  const { transactionTimeoutMs, transactionalId } = parseProducerOptions(settings.producer)
  if (transactionalId !== undefined && !settings.isExactlyOnce) {
    problems.push('transactional.id: set processing.guarantee to exactly_once_v2 instead')
  }
  if (settings.isExactlyOnce && transactionTimeoutMs <= commitIntervalMs) {
    problems.push(
      `transaction.timeout.ms: ${transactionTimeoutMs} must exceed commit.interval.ms (${commitIntervalMs})`,
    )
  }
  if (problems.length > 0) throw new StreamsError('config', problems.join('\n'))
}
