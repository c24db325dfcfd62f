import { sqlGroupOf } from '@ottla/client/service-topics'
import type { FailureHandler, KafkaStreamsOptions, KeyPlacement, Topology, UntimelyRecord } from '@ottla/streams'
import { FAIL_ON_ROW_SETTING, type PersistentQuery, TABLES_FIRST_SETTING } from '../../catalog/command.ts'
import { findScatteredTopics, findTrustedSources } from '../../catalog/key-placement.ts'
import { aggregatesByArrival, isRepartitioned, listLookedUp, listSteps, type Step } from '../../catalog/query-plan.ts'
import type { Source } from '../../catalog/source.ts'
import { FailedRowError } from '../../run/failed-row.ts'
import { createKeyLocator } from '../../run/key-partitions.ts'
import { keyColumnsOf, type RecordKey } from '../../run/record-key.ts'
import type { Row } from '../../types/value.ts'
import { formatHost } from '../cluster/peers.ts'
import type { StartOffsets } from '../cluster/start-offsets.ts'
import type { ServiceContext } from '../service-context.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'
import { formatJson, type QueryLog } from './processing-logs.ts'
import { hasWindow } from './query-chain.ts'
import { isStopAtGap } from './query-gaps.ts'
import { chooseTimeOptions } from './time-options.ts'

const COMMIT_INTERVAL_MS = 2000
/** Records wake a query at once, so this only sets how often an idle query runs its timers. */
const POLL_MS = 500
/** The tasks of a server that was killed move after this time. Kafka's default is 45 seconds. */
const SESSION_TIMEOUT_MS = 15_000
/** Each query has a consumer of its own, and the client's default would let each buffer 50 MB of a backlog. */
const PREFETCH_BYTES = 8 * 1024 * 1024

/** Returns the start of the names of a service's groups and internal topics. */
export function servicePrefixOf(settings: SqlSettings): string {
  return `_confluent-ksql-${settings.get('ksql.service.id')}`
}

/** Returns the group of a persistent query, which is also the prefix of its internal topics. */
export function applicationIdOf(settings: SqlSettings, queryId: string): string {
  return sqlGroupOf(`${servicePrefixOf(settings)}_command_topic`, queryId)
}

/** Returns the topic to which a query writes during a rebuild. It is named like a repartition topic, so that it ends with the query. */
export function stagingTopicOf(settings: SqlSettings, queryId: string): string {
  return `${applicationIdOf(settings, queryId)}-Rebuild-repartition`
}

export function inputTopicsOf({ plan }: PersistentQuery): string[] {
  return [...new Set(listSteps(plan.step).flatMap((step) => (step.kind === 'source' ? step.source.topic : [])))]
}

/** Returns whether a step chooses among rows by the order in which they come out of a repartition topic. */
function dependsOnOrder(step: Step): boolean {
  if (step.kind === 'join') return step.historyUntilMs !== undefined && isRepartitioned(step.right)
  if (step.kind !== 'aggregate') return step.kind === 'deduplicate'
  return isRepartitioned(step) && aggregatesByArrival(step)
}

interface Application {
  readonly applicationId: string
  /** The server's settings with the query's overrides. */
  readonly settings: SqlSettings
  readonly log: QueryLog
  /** The last step of the query's plan. It is absent if the options are built only to be validated. */
  readonly step?: Step
  readonly target?: Source
  /** A push query has no standbys, transactions or dead letters, because nothing of it outlives its connection. */
  readonly isPersistent: boolean
  /** The ids that the source topics had when the query began. */
  readonly inputIds?: Readonly<Record<string, string>>
}

/** Returns the options of the Streams application that runs a query. */
export function toStreamsOptions(
  context: ServiceContext,
  { applicationId, settings, log, step, target, isPersistent, inputIds }: Application,
): KafkaStreamsOptions {
  const { client, host, disk } = context
  const { kafka } = settings
  const processingGuarantee = isPersistent ? settings.get('ksql.streams.processing.guarantee') : 'at_least_once'
  const maxTaskIdleMs = settings.get('ksql.streams.max.task.idle.ms')
  const failsOnInput = settings.get('ksql.fail.on.deserialization.error')
  const failsOnRow = isPersistent && settings.get(FAIL_ON_ROW_SETTING)

  const deserializationExceptionHandler: FailureHandler = (failed, error) => {
    if (isStopAtGap(error) || error instanceof FailedRowError) return 'fail'
    log.deserializationError(failed, error)
    return failsOnInput ? 'fail' : 'continue'
  }
  const productionExceptionHandler: FailureHandler = (_failed, error) => {
    if (isStopAtGap(error)) return 'fail'
    log.productionError(error)
    return 'continue'
  }
  const lateRecordTopic = isPersistent ? settings.get('ksql.streams.late.records.topic.name') : undefined
  const untimelyRecordHandler = ({ reason, message, key, value, timestamp }: UntimelyRecord) => {
    if (reason === 'late') log.lateRecordCount++
    else if (failsOnRow && lateRecordTopic === undefined)
      throw new FailedRowError(`A record is too far ahead: ${message}`)
    else log.processingError(new Error(`Skipped a record: ${message}.`), (value as Row | null) ?? [])
    if (lateRecordTopic === undefined) return undefined
    return formatJson({ reason, timestamp, key: keyColumnsOf(key as RecordKey), row: value })
  }
  let locators: Map<string, ReturnType<typeof createKeyLocator>> | undefined
  const keyPlacement: KeyPlacement = ({ topic, keyBytes }, partitionCount) => {
    locators ??= new Map([...findTrustedSources(step!)].map(([name, source]) => [name, createKeyLocator(source)]))
    return locators.get(topic)?.(keyBytes, partitionCount)
  }
  // The records of a scattered key come from several tasks, which must not overtake each other.
  const needsTimeOrder =
    step !== undefined &&
    (hasWindow(step) || findScatteredTopics(step).size > 0 || listSteps(step).some(dependsOnOrder))
  const hasLookup = step !== undefined && listLookedUp(step).length > 0
  return {
    'poll.ms': POLL_MS,
    ...(isPersistent && { 'group.instance.id.from.state': true, 'added.partitions.from.start': true }),
    // The server decides which changes of a running query keep its state.
    'stores.starting.empty': ['*'],
    ...kafka.streams,
    applicationId,
    client,
    processingGuarantee,
    deserializationExceptionHandler,
    // Streams keeps the input of every pending result for a handler, which is slow. Without one, the query fails.
    ...(!settings.get('ksql.fail.on.production.error') && { productionExceptionHandler }),
    ...(disk !== undefined && { disk }),
    ...(isPersistent && {
      applicationServer: host && formatHost(host),
      numStandbyReplicas: settings.get('ksql.streams.num.standby.replicas'),
      numStreamThreads: settings.get('ksql.streams.num.stream.threads'),
      failedRecordEffects: settings.get('ksql.streams.failed.record.effects'),
      deadLetterTopic: settings.get('ksql.streams.errors.dead.letter.queue.topic.name'),
    }),
    commitIntervalMs:
      settings.get('ksql.streams.commit.interval.ms') ??
      (processingGuarantee === 'at_least_once' ? COMMIT_INTERVAL_MS : undefined),
    statestoreCacheMaxBytes: settings.get('ksql.streams.statestore.cache.max.bytes'),
    maxTaskIdleMs,
    lateRecordTopic,
    untimelyRecordHandler,
    droppedRecordHandler: (record) => {
      if (failsOnRow && record.missing === 'key')
        throw new FailedRowError('A table, join or aggregate got a record without a key')
      log.droppedRecord(record)
    },
    ...chooseTimeOptions(context, settings, step, target),
    watermarkIdleTimeoutMs: settings.get('ksql.streams.watermark.idle.timeout.ms'),
    taskTimeAlignment: settings.get('ksql.streams.task.time.alignment') && maxTaskIdleMs >= 0 && needsTimeOrder,
    joinTablesFirst: hasLookup || settings.get(TABLES_FIRST_SETTING),
    keyPlacement,
    replicationFactor: settings.get('ksql.streams.replication.factor'),
    emitIntervalMs: settings.get('ksql.streams.__emit.interval.ms.kstreams.windowed.aggregation__'),
    topicConfig: kafka.topic,
    clientTags: kafka.clientTags,
    consumer: {
      'session.timeout.ms': SESSION_TIMEOUT_MS,
      'fetch.max.bytes': PREFETCH_BYTES,
      ...kafka.consumer,
      autoOffsetReset: settings.get('ksql.streams.auto.offset.reset'),
      ...(inputIds && {
        // All records of a topic that was created again are newer than the query.
        offsetResetOf: (topic: string) => {
          const id = client.metadata.topic(topic)?.id
          return id && id !== inputIds[topic] ? 'earliest' : settings.get('ksql.streams.auto.offset.reset')
        },
      }),
      isolationLevel: settings.get('ksql.streams.consumer.isolation.level'),
    },
    producer: { ...kafka.producer, compressionType: settings.get('ksql.streams.producer.compression.type') },
  }
}

/**
 * Returns the current end offsets for a new query that starts at `latest`, which must be committed before it starts.
 * Otherwise the query would look them up only when it gets its tasks, and again after a crash before its first commit,
 * and would miss the records in between.
 */
export async function findStartOffsets(
  { client }: ServiceContext,
  topology: Topology,
  { applicationId, settings }: Pick<Application, 'applicationId' | 'settings'>,
): Promise<StartOffsets | undefined> {
  if (settings.get('ksql.streams.auto.offset.reset') !== 'latest') return undefined
  const topics = [...topology.nodes.values()]
    .flatMap((node) =>
      node.kind === 'source' && (node.reset ?? 'latest') === 'latest' && Array.isArray(node.topics)
        ? (node.topics as string[])
        : [],
    )
    .filter((topic) => !topology.internalTopics.has(topic))
  if (topics.length === 0) return undefined
  const described = await client.retrying(() => client.admin.topics.metadata(topics))
  const places = described.flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition })),
  )
  const isCommittedOnly = settings.get('ksql.streams.consumer.isolation.level') === 'read_committed'
  const isolation = isCommittedOnly ? 'read-committed' : 'read-uncommitted'
  const ends = await client.admin.partitions.offsetsAt(places, 'latest', isolation)
  return { groupId: applicationId, offsets: places.map((place, index) => ({ ...place, offset: ends[index]! })) }
}
