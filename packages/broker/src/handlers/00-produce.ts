import { isInternalTopic } from '@ottla/metadata'
import {
  type ErrorName,
  errorCodes,
  errorNameOf,
  errorText,
  KafkaError,
  type MessageInput,
  ZERO_UUID,
} from '@ottla/protocol'
import { type ProduceRequest, type ProduceResponse, produceApi } from '@ottla/protocol/messages'
import type { WithAuthorizedIds } from '../access/authorized.ts'
import { failedProduce } from '../replica/failed-produce.ts'
import type { ProducedRecords } from '../replica/replicas.ts'
import type { Rights } from '../security/rights.ts'
import type { RequestContext } from '../server/context.ts'
import { CloseConnection, defineHandler, NO_RESPONSE } from '../server/handler.ts'
import { LeaderHints } from './partitions/current-leader.ts'
import {
  isCompressed,
  isTransactional,
  rejectionOfFirstBatch,
  rejectionOfRecords,
} from './partitions/produced-records.ts'
import { checkSchemas } from './partitions/produced-schemas.ts'
import { admitTransaction, reportEndedTransaction } from './partitions/produced-transaction.ts'
import type { RequestedPartition } from './partitions/requested-partition.ts'

/**
 * Handles Produce. Each batch is passed to its partition's log in request order before the connection's next request
 * starts, so a producer's batches stay in order. That step is synchronous, except when the transaction coordinator must
 * verify a partition or a schema must be looked up.
 */
export const handler = defineHandler<ProduceRequest, ProduceResponse>({
  api: produceApi,

  handle(request, context) {
    const requested = partitionsOf(request, context)
    validateBatchHeaders(requested, request)
    return append(requested, request, context)
  },

  failed(request, errorCode) {
    const errorName = errorNameOf(errorCode)
    const errorMessage = errorName === 'UNKNOWN_SERVER_ERROR' ? null : errorText(errorName)
    return {
      responses: request.topicData.map(({ name, topicId, partitionData }) => ({
        name,
        topicId,
        partitionResponses: partitionData.map(({ index }) => ({ index, errorCode, errorMessage, baseOffset: -1 })),
      })),
    }
  },
})

type Outcome = MessageInput<ProduceResponse> | typeof NO_RESPONSE

/** Fails the whole request if any partition's records do not start with a valid batch header. */
function validateBatchHeaders(requested: readonly RequestedPartition[], { acks }: ProduceRequest): void {
  for (const { name, index, records } of requested) {
    const rejection = records === null ? undefined : rejectionOfFirstBatch(records)
    if (rejection === undefined) continue
    const detail = `the records for ${name}-${index} do not start with a valid batch`
    if (acks === 0) throw new CloseConnection(detail)
    throw new KafkaError(rejection, detail)
  }
}

function partitionsOf(request: ProduceRequest, context: RequestContext): RequestedPartition[] {
  const { topics } = context.access
  const byId = context.apiVersion >= 13
  // The arrays on this path get their exact length, because the first `push` would reserve 17 elements.
  const requested = new Array<RequestedPartition>(request.topicData.reduce(addPartitionCount, 0))
  let position = 0
  for (const { name, topicId, partitionData } of request.topicData) {
    const found = byId ? topics.withId('WRITE', topicId) : topics.named('WRITE', name)
    const topic = typeof found === 'string' ? undefined : found
    const topicError = typeof found === 'string' ? found : undefined
    for (const { index, records } of partitionData) {
      if (records !== null && isCompressed(records)) context.compressedBytes += records.length
      const precheck = context.prechecks?.[position]
      requested[position++] = {
        name: topic?.name ?? name,
        topicId,
        index,
        topic,
        topicError,
        records,
        precheck,
        result: undefined,
        firstBatchKey: undefined,
        startsAtZero: false,
      }
    }
  }
  return requested.length > 1 && mayHaveDuplicates(requested) ? mergeDuplicates(requested) : requested
}

function addPartitionCount(sum: number, { partitionData }: ProduceRequest['topicData'][number]): number {
  return sum + partitionData.length
}

/** Comparing the pairs of a short list is much cheaper than building its keys. */
function mayHaveDuplicates(requested: readonly RequestedPartition[]): boolean {
  if (requested.length > 32) return true
  return requested.some((one) => requested.find(({ index, name }) => index === one.index && name === one.name) !== one)
}

/** Merges duplicate partitions. Each is appended and reported once, with the last records given for it. */
function mergeDuplicates(requested: RequestedPartition[]): RequestedPartition[] {
  const byPartition = new Map<string, RequestedPartition>()
  for (const partition of requested) {
    const key = `${partition.topicId} ${partition.name} ${partition.index}`
    const earlier = byPartition.get(key)
    if (earlier === undefined) byPartition.set(key, partition)
    else Object.assign(earlier, { records: partition.records, precheck: partition.precheck })
  }
  return byPartition.size === requested.length ? requested : [...byPartition.values()]
}

/**
 * Appends the records, and resolves when every partition has a result. The connection may start its next request as
 * soon as the order of the records in the logs is fixed.
 */
function append(
  requested: readonly RequestedPartition[],
  request: ProduceRequest,
  context: RequestContext,
): Promise<Outcome> {
  const wholeRejection = validateRequest(requested, request, context.access.rights)
  for (const partition of requested) {
    const rejection = wholeRejection ?? validatePartition(partition, context)
    if (rejection !== undefined) partition.result = failedProduce(rejection)
  }
  const checked = checkSchemas(requested, context)
  if (checked !== undefined) return checked.then(() => admitAndAppend(requested, request, context))
  return admitAndAppend(requested, request, context)
}

function admitAndAppend(
  requested: readonly RequestedPartition[],
  request: ProduceRequest,
  context: RequestContext,
): Promise<Outcome> {
  const admitted = admitTransaction(requested, request.transactionalId, context)
  if (admitted === undefined) return appendAdmitted(requested, request, context)
  return admitted.then(() => appendAdmitted(requested, request, context))
}

/**
 * Appends the admitted records. Every partition's log receives its records synchronously, before this function returns.
 */
function appendAdmitted(
  requested: readonly RequestedPartition[],
  request: ProduceRequest,
  context: RequestContext,
): Promise<Outcome> {
  const { firstBatches } = context.broker
  for (const partition of requested) {
    firstBatches.inspect(partition)
    firstBatches.noteResult(partition)
  }
  const admitted = requested.every(isAdmitted) ? requested : requested.filter(isAdmitted)
  const partitions = admitted.map(takeRecords)
  const acks = request.acks as -1 | 0 | 1
  // The request is fully decoded, so the logs may take ownership of the frame's memory.
  const toReplicas = { acks, timeoutMs: request.timeoutMs, partitions, ownsMemory: true }
  const produced = partitions.length === 0 ? Promise.resolve([]) : context.access.topics.replicas.produce(toReplicas)
  context.accepted()
  return produced.then((results) => {
    let position = 0
    for (const partition of admitted) {
      partition.result = results[position++]
      firstBatches.noteResult(partition)
      if (partition.guard !== undefined) reportEndedTransaction(partition, context.apiVersion)
    }
    return acks === 0 ? outcomeWithoutAcks(requested) : responseOf(requested, context)
  })
}

function isAdmitted({ result }: RequestedPartition): boolean {
  return result === undefined
}

/** Takes a partition's records for its log. From then on the log owns the buffer, and may release it at any time. */
function takeRecords(partition: RequestedPartition): WithAuthorizedIds<ProducedRecords> {
  const { topic, index, records, guard, startsAtZero, precheck } = partition
  partition.records = null
  return { topicId: topic!.id, partition: index, records: records!, guard, startsAtZero, precheck }
}

function outcomeWithoutAcks(requested: readonly RequestedPartition[]): typeof NO_RESPONSE {
  const failed = requested.find(({ result }) => result!.errorName !== 'NONE')
  if (failed === undefined) return NO_RESPONSE
  // With acks=0 the producer reads no response, so closing the connection is the only way to report the failure.
  const { name, index, result } = failed
  throw new CloseConnection(`Produce with acks=0 to ${name}-${index} failed: ${result!.errorName}`)
}

function validateRequest(
  requested: readonly RequestedPartition[],
  { acks, transactionalId }: ProduceRequest,
  rights: Rights,
): ErrorName | undefined {
  const mayBeTransactional = transactionalId !== null && rights.may('WRITE', 'TRANSACTIONAL_ID', transactionalId)
  if (!mayBeTransactional && requested.some(({ records }) => records !== null && isTransactional(records))) {
    return 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
  }
  return acks === 0 || acks === 1 || acks === -1 ? undefined : 'INVALID_REQUIRED_ACKS'
}

function validatePartition(
  { topic, topicError, index, records }: RequestedPartition,
  context: RequestContext,
): ErrorName | undefined {
  if (topic === undefined) return topicError
  if (topic.partitions[index] === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION'
  const badRecords = rejectionOfRecords(records, context.apiVersion)
  if (badRecords !== undefined) return badRecords
  if (isInternalTopic(topic.name) && context.clientId !== ADMIN_CLIENT_ID) return 'INVALID_TOPIC_EXCEPTION'
  return undefined
}

function responseOf(requested: readonly RequestedPartition[], context: RequestContext): MessageInput<ProduceResponse> {
  const hints = new LeaderHints(context)
  let responses: (MessageInput<ProduceResponse['responses'][number]> & { partitionResponses: unknown[] })[] = []
  let last: RequestedPartition | undefined
  for (const partition of requested) {
    const response = partitionResponseOf(partition, hints, context.apiVersion)
    if (last !== undefined && last.name === partition.name && last.topicId === partition.topicId) {
      responses[responses.length - 1]!.partitionResponses.push(response)
    } else {
      const topicId = context.apiVersion >= 13 ? partition.topicId : ZERO_UUID
      const group = { name: partition.name, topicId, partitionResponses: [response] }
      if (last === undefined) responses = [group]
      else responses.push(group)
    }
    last = partition
  }
  return { responses, nodeEndpoints: hints.endpoints() }
}

function partitionResponseOf(
  { topic, index, result, rejectionText }: RequestedPartition,
  hints: LeaderHints,
  apiVersion: number,
) {
  const { errorName, errorMessage, recordErrors, baseOffset, logAppendTimeMs, logStartOffset } = result!
  const response = { index, errorCode: errorCodes[errorName], baseOffset, logAppendTimeMs, logStartOffset }
  if (errorName === 'NONE') return response
  const currentLeader = apiVersion >= 10 ? hints.of(errorName, topic, index) : undefined
  return {
    ...response,
    // As in Kafka, only record errors and transaction errors have a message. Ottla adds one for storage errors and
    // linked topics, because the code does not name the cause and clients show users nothing else.
    errorMessage:
      recordErrors.length > 0 || errorName === 'KAFKA_STORAGE_ERROR' || errorName === 'POLICY_VIOLATION'
        ? errorMessage
        : (rejectionText ?? null),
    recordErrors: recordErrors.map(({ batchIndex, message }) => ({ batchIndex, batchIndexErrorMessage: message })),
    ...(currentLeader === undefined ? {} : { currentLeader }),
  }
}

/** The client id of Kafka's internal admin client, the only client that may write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client'
