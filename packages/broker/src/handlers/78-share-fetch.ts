import type { OffsetRun } from '@ottla/coordinator'
import { asExtension, extensionIn, KafkaError, type MessageInput } from '@ottla/protocol'
import {
  type ShareFetchRequest,
  type ShareFetchResponse,
  type ShareFetchResponseAcquiredRecords,
  type ShareFetchResponsePartitionData,
  shareFetchApi,
} from '@ottla/protocol/messages'
import { deliveryLimit, deliveryLimitQuery } from '@ottla/protocol/records'
import type { RequestContext } from '../server/context.ts'
import { defineHandler } from '../server/handler.ts'
import type { SharePartition } from '../share/share-partition.ts'
import { CLOSE_EPOCH, OPEN_EPOCH, type ShareSession } from '../share/share-sessions.ts'
import { MEMORY_BACKOFF_MS, RESPONSE_BYTES_MAX } from './admin/response-size.ts'
import { ShareExchange } from './groups/share-exchange.ts'
import { errorFields, withErrorMessage } from './groups/share-group-gate.ts'

type Exchange = ShareExchange<MessageInput<ShareFetchResponsePartitionData>>

const RECORD_LIMIT = 1
const QUERY_TAGS_MAX = 16
/** The longest delay before SHARE_SESSION_LIMIT_REACHED is returned. Clients retry that error without a backoff. */
const FULL_PAUSE_MS_MAX = 1_000

/** Handles ShareFetch: acknowledges records and acquires new ones from the partitions of a share session (KIP-932). */
export const handler = defineHandler<ShareFetchRequest, ShareFetchResponse>({
  api: shareFetchApi,

  handle: (request, context) =>
    withErrorMessage(async () => {
      const exchange: Exchange = new ShareExchange(request, context)
      checkRequest(request)
      let session: ShareSession
      try {
        session = sessionOf(request, exchange, context)
      } catch (error) {
        const isFull = error instanceof KafkaError && error.errorName === 'SHARE_SESSION_LIMIT_REACHED'
        if (isFull) await context.broker.clock.sleep(Math.max(0, Math.min(request.maxWaitMs, FULL_PAUSE_MS_MAX)))
        throw error
      }
      const acknowledging = exchange.acknowledge(session)
      if (request.shareSessionEpoch === CLOSE_EPOCH) exchange.queues.closeSession(session)
      const wantsRecords = request.maxRecords > 0 && request.maxBytes > 0
      const isFetching = !session.isClosed && wantsRecords && !context.connection.isClosing
      const fetching = isFetching ? fetchRecords(request, session, exchange, context) : undefined
      context.accepted()
      const [acknowledged] = await Promise.all([acknowledging, fetching])
      for (const each of acknowledged) {
        const { errorCode, errorMessage } = errorFields(each.error)
        exchange.answer(each, { acknowledgeErrorCode: errorCode, acknowledgeErrorMessage: errorMessage }, each.error)
      }
      const query = extensionIn(deliveryLimitQuery, request, QUERY_TAGS_MAX)
      if (query === undefined) return exchange.response()
      const config = exchange.queues.configOf(exchange.groupId)
      const rules = {
        count: config.deliveryCountLimit,
        takesBack: true,
        hasDeadLetterTopic: config.deadLetterTopic !== '',
        ignoresDelays: !config.readsDelayHeaders,
        ignoresPriorities: !config.readsPriorityHeader,
        oldestDueAgeMs: query.wantsAge && !session.isClosed ? await findOldestAgeMs(session, exchange, context) : -1,
      }
      return { ...exchange.response(), unknownTags: asExtension(deliveryLimit, rules) }
    }),

  failed: (_request, errorCode) => ({ errorCode }),
})

function checkRequest(request: ShareFetchRequest): void {
  const { isRenewAck, maxBytes, minBytes, maxRecords, maxWaitMs, shareAcquireMode, shareSessionEpoch, topics } = request
  const reject = (detail: string) => new KafkaError('INVALID_REQUEST', detail)
  if (isRenewAck && [maxBytes, minBytes, maxRecords, maxWaitMs].some((value) => value !== 0)) {
    throw reject('MaxBytes, MinBytes, MaxRecords and MaxWaitMs must be 0 if IsRenewAck is true.')
  }
  if (shareAcquireMode < 0 || shareAcquireMode > RECORD_LIMIT)
    throw reject(`${shareAcquireMode} is not a valid acquire mode.`)
  if (shareSessionEpoch !== OPEN_EPOCH) return
  if (topics.some(({ partitions }) => partitions.some((each) => each.acknowledgementBatches.length > 0))) {
    throw reject('The request that opens a share session cannot acknowledge records.')
  }
}

function sessionOf(request: ShareFetchRequest, exchange: Exchange, { connection }: RequestContext): ShareSession {
  const { queues, groupId, memberId } = exchange
  const { shareSessionEpoch: epoch, topics, forgottenTopicsData } = request
  // Do not open a session on a closing connection, because nothing would close the session afterwards.
  if (epoch === OPEN_EPOCH && connection.isClosing) throw new KafkaError('SHARE_SESSION_NOT_FOUND')
  const session =
    epoch === OPEN_EPOCH
      ? queues.openSession(groupId, memberId, connection.id)
      : queues.sessions.next(groupId, memberId, epoch)
  queues.sessions.update(
    session,
    topics.flatMap(({ topicId, partitions }) =>
      partitions.map((each) => ({ topicId, partition: each.partitionIndex })),
    ),
    forgottenTopicsData.flatMap(({ topicId, partitions }) => partitions.map((partition) => ({ topicId, partition }))),
  )
  return session
}

async function fetchRecords(
  request: ShareFetchRequest,
  session: ShareSession,
  exchange: Exchange,
  context: RequestContext,
): Promise<void> {
  const { broker, access, connection } = context
  const partitions: SharePartition[] = []
  let hasMoved = false
  for (const id of session.partitions.values()) {
    try {
      partitions.push(exchange.queues.partitionOf(session, exchange.authorized(id)))
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      hasMoved ||= error.errorName === 'NOT_LEADER_OR_FOLLOWER'
      exchange.answer(id, errorFields(error), error)
    }
  }
  if (partitions.length === 0) return
  // The first response of a session lists all its partitions. Later ones list only partitions with records or errors.
  if (request.shareSessionEpoch === OPEN_EPOCH) for (const { id } of partitions) exchange.answer(id, {})
  const memoryBytes = context.recordBytesMax
  if (memoryBytes === 0) return broker.clock.sleep(Math.max(0, Math.min(request.maxWaitMs, MEMORY_BACKOFF_MS)))
  const quotaBytes = broker.quotas.fetchBytesMax(context)
  const bytesMax = Math.min(broker.config.fetchMaxBytes, RESPONSE_BYTES_MAX, quotaBytes, memoryBytes)
  const outcomes = await exchange.queues.fetch(session, partitions, {
    maxRecords: request.maxRecords,
    isStrict: request.shareAcquireMode === RECORD_LIMIT,
    maxBytes: Math.max(1, Math.min(request.maxBytes, bytesMax)),
    minBytes: request.minBytes,
    maxWaitMs: hasMoved ? 0 : request.maxWaitMs,
    connectionId: connection.id,
  })
  let sizeBytes = 0
  for (const [{ id, partition }, outcome] of outcomes) {
    if (outcome instanceof KafkaError) {
      exchange.answer(id, errorFields(outcome), outcome)
      continue
    }
    sizeBytes += outcome.sizeBytes
    broker.topicMeter?.sentToConsumer(partition.topic, outcome.sizeBytes)
    exchange.answer(id, { records: outcome.records, acquiredRecords: acquiredOf(outcome.runs, request.batchSize) })
  }
  context.recordBytes += sizeBytes
  const lent = [...outcomes.values()].flatMap((outcome) => (outcome instanceof KafkaError ? [] : outcome.results))
  context.whenSent(() => access.topics.replicas.release(lent))
  // The records are already acquired, so they are sent even if they exceed the quota.
  context.throttle(broker.quotas.chargeSent(context, sizeBytes))
}

/** Returns how long the oldest available record of a session's partitions has been due, or -1 if one cannot be read. */
async function findOldestAgeMs(session: ShareSession, exchange: Exchange, { broker }: RequestContext): Promise<number> {
  let oldestMs = Number.POSITIVE_INFINITY
  try {
    for (const id of [...session.partitions.values()]) {
      if (session.isClosed) return -1
      const partition = exchange.queues.partitionOf(session, exchange.authorized(id))
      oldestMs = Math.min(oldestMs, await partition.findOldestDueMs())
    }
  } catch (error) {
    // The next fetch of records reports the error for its partition.
    if (error instanceof KafkaError) return -1
    throw error
  }
  return Math.max(0, Math.round(broker.clock.now() - oldestMs))
}

/** Merges adjacent offset ranges with the same delivery count, up to the member's requested batch size. */
function acquiredOf(runs: readonly OffsetRun[], batchSize: number): ShareFetchResponseAcquiredRecords[] {
  const acquired: ShareFetchResponseAcquiredRecords[] = []
  for (const { first, last, value } of runs) {
    const open = acquired.at(-1)
    const isJoined =
      open?.lastOffset === first - 1 && open.deliveryCount === value && first - open.firstOffset < batchSize
    if (isJoined) open.lastOffset = last
    else acquired.push({ firstOffset: first, lastOffset: last, deliveryCount: value })
  }
  return acquired
}
