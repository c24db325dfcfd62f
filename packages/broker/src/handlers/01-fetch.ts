import { RACK_AWARE_SELECTOR } from '@ottla/broker-config'
import { type ErrorName, errorCodes, hasExtension, KafkaError, type MessageInput, ZERO_UUID } from '@ottla/protocol'
import { paddingQuery } from '@ottla/protocol/internal'
import { type FetchRequest, type FetchResponse, fetchApi } from '@ottla/protocol/messages'
import type { AuthorizedTopic } from '../access/authorized.ts'
import type { PeerFetch, PeerFetcher } from '../faults/follower-progress.ts'
import { createPadding } from '../faults/peer-probes.ts'
import type { FetchCaller, FetchTarget, SessionPartition, TargetKey } from '../replica/fetch-session.ts'
import type { FetchContext } from '../replica/fetch-sessions.ts'
import { DEBUGGING_REPLICA_ID, type Reader } from '../replica/reader.ts'
import type { FetchResult } from '../replica/replicas.ts'
import { fetchedBytesOf } from '../replica/topic-meter.ts'
import { CLUSTER_NAME } from '../security/authorizer.ts'
import type { RequestContext } from '../server/context.ts'
import { defineHandler } from '../server/handler.ts'
import { MEMORY_BACKOFF_MS, RESPONSE_BYTES_MAX } from './admin/response-size.ts'
import { LeaderHints } from './partitions/current-leader.ts'
import { convertForOldConsumer } from './partitions/down-conversion.ts'
import { FetchedPartitions, type RequestedPartition } from './partitions/fetched-partitions.ts'

type PartitionData = MessageInput<FetchResponse['responses'][number]['partitions'][number]>

/**
 * Handles Fetch. The fetch session determines which partitions to read, and batches are sent exactly as they are
 * stored.
 */
export const handler = defineHandler<FetchRequest, FetchResponse>({
  api: fetchApi,

  handle(request, context) {
    const reader = readerOf(request, context)
    let fetcher: PeerFetcher | undefined
    if (reader.kind === 'follower' && context.access.rights.sees('CLUSTER_ACTION', 'CLUSTER', CLUSTER_NAME)) {
      const kind = kindOf(request)
      const sender = {
        brokerId: reader.brokerId,
        clientId: context.clientId ?? '',
        connectionId: context.connection.id,
      }
      fetcher = context.access.cluster('CLUSTER_ACTION').faults?.noteFetch({ ...sender, kind })
      if (kind === 'probe') return { unknownTags: createPadding() }
    }
    const fetch = beginSession(request, reader, context)
    if (typeof fetch === 'string') return { errorCode: errorCodes[fetch] }
    const visited = new FetchedPartitions(fetch.partitions, (partition) =>
      resolvePartition(partition, request, context),
    )
    fetch.listener = visited
    const partitions = visited.listAsked()
    const respond = () => {
      const response = responseOf(fetch, visited.all, reader, context)
      if (fetcher !== undefined) fetcher.sentBytes = context.recordBytes
      return response
    }
    if (partitions.length === 0 && !fetch.hasSkipped) return respond()
    const memoryBytes = reader.kind === 'follower' ? Number.POSITIVE_INFINITY : context.recordBytesMax
    if (memoryBytes === 0) {
      const backoffMs = Math.max(0, Math.min(request.maxWaitMs, MEMORY_BACKOFF_MS))
      return context.broker.clock.sleep(backoffMs).then(() => withoutRecords(fetch))
    }
    const { replicas } = context.access.topics
    const quotaBytes =
      reader.kind === 'follower' ? Number.POSITIVE_INFINITY : context.broker.quotas.fetchBytesMax(context)
    const allowedBytes = Math.min(request.maxBytes, context.broker.config.fetchMaxBytes, quotaBytes)
    return replicas
      .fetch({
        maxWaitMs: context.connection.isClosing || visited.all.some(isUrgentError) ? 0 : request.maxWaitMs,
        minBytes: Math.min(request.minBytes, request.maxBytes, quotaBytes, memoryBytes),
        maxBytes: Math.min(allowedBytes, RESPONSE_BYTES_MAX, memoryBytes),
        maxBytesWithRanges: allowedBytes,
        reader,
        // Versions below 4 need down-conversion, so their records cannot be sent straight from the file.
        takesRanges: context.apiVersion >= 4 && context.takesRanges && context.broker.config.socketSendfileEnable,
        ownerId: context.connection.id,
        skipped: fetch.hasSkipped ? visited.skipped : undefined,
        partitions,
      })
      .then((results) => {
        context.whenSent(() => replicas.release(results))
        if (Number.isFinite(quotaBytes) && !chargeQuota(results, context)) return withoutRecords(fetch)
        const { readable } = visited
        for (const [index, result] of results.entries()) readable[index]!.result = result
        const converted = convertForOldConsumer(readable, context)
        return converted instanceof Promise ? converted.then(respond) : respond()
      })
  },

  failed(request, errorCode, context) {
    // From version 13, the top-level error code is enough. Older clients look for the error on each partition.
    if (context.apiVersion >= 13) return { errorCode }
    return {
      errorCode,
      responses: request.topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition }) => ({
          partitionIndex: partition,
          errorCode,
          highWatermark: -1,
          records: NO_RECORDS,
        })),
      })),
    }
  },
})

function kindOf(request: FetchRequest): PeerFetch['kind'] {
  if (request.sessionEpoch > 0) return 'incremental'
  if (request.sessionEpoch === 0 || request.topics.length > 0) return 'full'
  return hasExtension(paddingQuery, request) ? 'probe' : 'ping'
}

/** Builds an empty response. The session is not updated, so the next fetch returns the same partitions. */
function withoutRecords(fetch: FetchContext): MessageInput<FetchResponse> {
  return { sessionId: fetch.isFull ? 0 : fetch.sessionIdOf() }
}

/** Charges the fetch quota, and returns whether the consumer may have these records now. */
function chargeQuota(results: readonly FetchResult[], context: RequestContext): boolean {
  const sizeBytes = results.reduce((sum, result) => sum + fetchedBytesOf(result), 0)
  const { isAllowed, throttleMs } = context.broker.quotas.chargeFetch(context, sizeBytes)
  context.throttle(throttleMs)
  return isAllowed
}

function readerOf(request: FetchRequest, context: RequestContext): Reader {
  const { isolationLevel } = request
  if (isolationLevel !== 0 && isolationLevel !== 1) {
    throw new KafkaError('UNKNOWN_SERVER_ERROR', `isolation level ${isolationLevel}`)
  }
  const brokerId = replicaIdOf(request, context)
  if (brokerId >= 0) return { kind: 'follower', brokerId, brokerEpoch: request.replicaState.replicaEpoch }
  const isolation = isolationLevel === 1 ? 'read-committed' : 'read-uncommitted'
  if (brokerId === DEBUGGING_REPLICA_ID) return { kind: 'consumer', isolation, mayUseFollower: true, isDebugging: true }
  // From version 11, any replica may serve a consumer (KIP-392). The replica selector only decides whether the leader
  // redirects the consumer to a follower.
  if (context.apiVersion < 11) return { kind: 'consumer', isolation }
  const mayRedirect = request.rackId !== '' && context.broker.config.replicaSelectorClass === RACK_AWARE_SELECTOR
  return { kind: 'consumer', isolation, mayUseFollower: true, ...(mayRedirect ? { rack: request.rackId } : {}) }
}

function beginSession(request: FetchRequest, reader: Reader, context: RequestContext): FetchContext | ErrorName {
  const usesTopicIds = context.apiVersion >= 13
  const targets: FetchTarget[] = []
  for (const { topic, topicId, partitions } of request.topics) {
    for (const partition of partitions) {
      targets.push({
        topic,
        topicId,
        partition: partition.partition,
        currentLeaderEpoch: partition.currentLeaderEpoch,
        fetchOffset: partition.fetchOffset,
        lastFetchedEpoch: partition.lastFetchedEpoch,
        logStartOffset: partition.logStartOffset,
        partitionMaxBytes: partition.partitionMaxBytes,
      })
    }
  }
  const forgotten: TargetKey[] = []
  for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
    for (const partition of partitions) forgotten.push({ topic, topicId, partition })
  }
  return context.broker.fetchSessions.begin({
    sessionId: request.sessionId,
    sessionEpoch: request.sessionEpoch,
    usesTopicIds,
    isFollower: replicaIdOf(request, context) >= 0,
    targets,
    forgotten,
    caller: callerOf(request, reader, context),
  })
}

function callerOf(
  { maxBytes }: FetchRequest,
  reader: Reader,
  { connection, access: { rights } }: RequestContext,
): FetchCaller {
  if (reader.kind === 'follower') {
    const isAllowed = rights.sees('CLUSTER_ACTION', 'CLUSTER', CLUSTER_NAME)
    return { key: `${connection.id} ${maxBytes < 0} ${reader.brokerId} ${reader.brokerEpoch} ${isAllowed}` }
  }
  return {
    key: `${maxBytes < 0} ${reader.isolation} ${reader.mayUseFollower} ${reader.isDebugging} ${reader.rack ?? ''}`,
    mayRead: rights.hasAuthorizer ? (topic) => rights.may('READ', 'TOPIC', topic) : undefined,
    permissionsKey: rights.key,
  }
}

/** Returns the fetching broker's id, which is negative for a consumer. */
function replicaIdOf(request: FetchRequest, context: RequestContext): number {
  return context.apiVersion >= 15 ? request.replicaState.replicaId : request.replicaId
}

function resolvePartition(
  session: SessionPartition,
  request: FetchRequest,
  context: RequestContext,
): RequestedPartition {
  const { target } = session
  const { topics } = context.access
  const operation = replicaIdOf(request, context) >= 0 ? 'CLUSTER_ACTION' : 'READ'
  const byId = context.apiVersion >= 13
  const topic = byId ? topics.withId(operation, target.topicId) : topics.named(operation, target.topic)
  if (typeof topic === 'string') {
    const isGone = topic === 'UNKNOWN_TOPIC_ID' && session.topicName !== undefined
    const earlyError = isGone ? errorForDeletedTopic(topics.named(operation, session.topicName!)) : topic
    return { session, topic: undefined, earlyError, toReplica: undefined, result: undefined }
  }
  if (operation === 'CLUSTER_ACTION') context.connection.markAsBroker?.()
  session.topicName = topic.name
  const earlyError = validatePartition(topic, session, request)
  if (earlyError !== undefined) return { session, topic, earlyError, toReplica: undefined, result: undefined }
  const toReplica = {
    topicId: topic.id,
    partition: target.partition,
    // Any negative epoch means that the client does not know the epoch.
    currentLeaderEpoch: Math.max(-1, target.currentLeaderEpoch),
    fetchOffset: target.fetchOffset,
    lastFetchedEpoch: Math.max(-1, target.lastFetchedEpoch),
    logStartOffset: target.logStartOffset,
    maxBytes: target.partitionMaxBytes,
  }
  return { session, topic, earlyError, toReplica, result: undefined }
}

/**
 * Returns the error for a topic that the fetch session knows by id but that has since been deleted, and possibly
 * recreated with a new id.
 */
function errorForDeletedTopic(named: AuthorizedTopic | ErrorName): ErrorName {
  return typeof named === 'string' ? named : 'INCONSISTENT_TOPIC_ID'
}

function validatePartition(
  topic: AuthorizedTopic,
  { target }: SessionPartition,
  request: FetchRequest,
): ErrorName | undefined {
  if (topic.partitions[target.partition] === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION'
  if (request.maxBytes < 0 || target.partitionMaxBytes < 0) return 'UNKNOWN_SERVER_ERROR'
  return undefined
}

function responseOf(
  fetch: FetchContext,
  requested: readonly RequestedPartition[],
  reader: Reader,
  context: RequestContext,
): MessageInput<FetchResponse> {
  const hints = new LeaderHints(context)
  const byId = context.apiVersion >= 13
  // Followers get no leader endpoints, because they have them from the metadata log.
  const isReplica = reader.kind === 'follower'
  const { replicas } = context.access.topics
  const responses: { topic: string; topicId: string; partitions: PartitionData[] }[] = []
  for (const partition of requested) {
    const { session, result, earlyError, toReplica } = partition
    const errorName = earlyError ?? result!.errorName
    const sizeBytes = result === undefined ? 0 : fetchedBytesOf(result)
    const summary = {
      hasRecords: sizeBytes > 0,
      hasError: errorName !== 'NONE',
      isDiverging: result?.divergingEpoch !== undefined || result?.preferredReadReplica !== undefined,
      highWatermark: result?.highWatermark ?? -1,
      logStartOffset: result?.logStartOffset ?? -1,
    }
    const watchIdle = () => toReplica && result && replicas.watchIdle(toReplica, reader, result, session)
    if (!fetch.mustInclude(session, summary, watchIdle)) continue
    if (errorName === 'NONE') context.recordBytes += sizeBytes
    if (!isReplica && result !== undefined) context.broker.topicMeter?.sentToConsumer(partition.topic!.name, sizeBytes)
    const { topic, topicId } = session.target
    let group = responses.at(-1)
    if (group === undefined || group.topic !== topic || group.topicId !== topicId) {
      group = { topic: byId ? '' : topic, topicId: byId ? topicId : ZERO_UUID, partitions: [] }
      responses.push(group)
    }
    group.partitions.push(partitionDataOf(partition, errorName, hints, context))
  }
  return { sessionId: fetch.sessionIdOf(), responses, nodeEndpoints: isReplica ? [] : hints.endpoints() }
}

function partitionDataOf(
  { session, topic, result }: RequestedPartition,
  errorName: ErrorName,
  hints: LeaderHints,
  context: RequestContext,
): PartitionData {
  const partitionIndex = session.target.partition
  if (result !== undefined && errorName === 'OFFSET_MOVED_TO_TIERED_STORAGE') {
    const { highWatermark, logStartOffset } = result
    const errorCode = errorCodes[errorName]
    return { partitionIndex, errorCode, highWatermark, logStartOffset, abortedTransactions: null, records: NO_RECORDS }
  }
  if (result === undefined || errorName !== 'NONE') {
    // `currentLeader` exists in earlier versions too, but clients read it only from version 16 (KIP-951).
    const currentLeader = context.apiVersion >= 16 ? hints.of(errorName, topic, partitionIndex) : undefined
    return {
      partitionIndex,
      errorCode: errorCodes[errorName],
      highWatermark: -1,
      abortedTransactions: isUnknownOrDenied(errorName) && result === undefined ? [] : null,
      records: errorName === 'UNSUPPORTED_COMPRESSION_TYPE' ? null : NO_RECORDS,
      ...(currentLeader === undefined ? {} : { currentLeader }),
    }
  }
  const { highWatermark, lastStableOffset, logStartOffset, abortedTransactions, range } = result
  const { divergingEpoch, preferredReadReplica } = result
  return {
    partitionIndex,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    abortedTransactions,
    records: range === undefined ? result.records : context.placeholderFor(range),
    // Check the version, because `divergingEpoch` needs version 12 and a client can continue a fetch session with an
    // older version than the one that opened it.
    ...(divergingEpoch === undefined || context.apiVersion < 12 ? {} : { divergingEpoch }),
    ...(preferredReadReplica === undefined ? {} : { preferredReadReplica }),
  }
}

/**
 * Whether a partition's error must be returned without waiting. As in Kafka, an unknown or unauthorized topic does not
 * end the wait.
 */
function isUrgentError({ earlyError }: RequestedPartition): boolean {
  return earlyError !== undefined && !isUnknownOrDenied(earlyError)
}

/**
 * Whether the topic is unknown or unauthorized. Kafka returns an empty list of aborted transactions for these errors,
 * and null for others.
 */
function isUnknownOrDenied(errorName: ErrorName): boolean {
  return UNKNOWN_OR_DENIED.includes(errorName)
}

const UNKNOWN_OR_DENIED: readonly ErrorName[] = [
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'TOPIC_AUTHORIZATION_FAILED',
]

const NO_RECORDS = new Uint8Array(0)
