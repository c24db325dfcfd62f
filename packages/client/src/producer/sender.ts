import { backoffAfter, type Clock } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import {
  type ProduceResponse,
  type ProduceResponsePartitionProduceResponse,
  produceApi,
} from '@ottla/protocol/messages'
import type { Cluster } from '../cluster.ts'
import type { Connection } from '../connection/connection.ts'
import { ConnectionError } from '../connection/connection-error.ts'
import { ClientError, isRetriableError } from '../errors.ts'
import type { Broker, LeaderHint } from '../metadata-snapshot.ts'
import type { Accumulator } from './batching/accumulator.ts'
import { stampBatch } from './batching/batch-writer.ts'
import type { PartitionQueue, QueuedBatch } from './batching/partition-queue.ts'
import { decodeBatch, splitBatch } from './batching/split-batch.ts'
import type { ProducerIdentity } from './identity.ts'
import { lastSequenceOf } from './last-sequence.ts'
import { errorOfResult, errorsOfRecords, ProduceRequestBuilder } from './produce-request.ts'
import type { ProducerConfig } from './producer-config.ts'

/**
 * Lets the open transaction decide which batches the `Sender` may send. Only transactional producers have a `SendGate`.
 */
export interface SendGate {
  readonly transactionalId: string
  /** The highest Produce version to use. Newer ones add partitions to the transaction implicitly. */
  readonly produceVersionMax: number
  /** Whether the partition is part of the transaction. If not, it is added and `Sender.due` is called afterwards. */
  admits(queue: PartitionQueue): boolean
  /** Whether the transaction will be aborted, so that failed batches need no retry. */
  readonly isLost: boolean
  /** Whether the transaction may outlive a rejected record. The failure of its send then decides. */
  readonly maySkipRecords: boolean
  /** Starts new sequences after this transaction. */
  requestEpoch(): void
  /** Called when a batch fails permanently, which prevents the commit. */
  onBatchFailed(error: unknown): void
}

export interface SenderOptions {
  readonly cluster: Cluster
  readonly config: ProducerConfig
  readonly identity: ProducerIdentity
  readonly accumulator: Accumulator
  readonly gate: SendGate | undefined
  readonly failsWholeBatch: boolean
  readonly stopsPartitionAt: ((error: unknown) => boolean) | undefined
}

interface Node {
  readonly id: number
  inFlightCount: number
  isConnecting: boolean
  /** The end of the throttle time that the broker has requested (KIP-219). */
  pausedUntilMs: number
  /** The last connection that the pool returned, and the broker's metadata at that time. */
  connection: Connection | undefined
  broker: Broker | undefined
}

const RESOLVED = Promise.resolve()
/** The backoff for CONCURRENT_TRANSACTIONS. The previous transaction's markers are written quickly. */
const CONCURRENT_BACKOFF_MS = 20
/**
 * The retriable errors that a broker returns before it appends the batch. After any other retriable error the broker
 * may have the batch: a leader that is replaced during replication returns an error, but the batch may survive.
 */
const beforeAppend: ReadonlySet<string> = new Set(['NOT_ENOUGH_REPLICAS', 'CORRUPT_MESSAGE', 'CONCURRENT_TRANSACTIONS'])
/** Errors that mean that the broker expects another sequence or does not know the producer. */
const sequenceErrors: ReadonlySet<string> = new Set([
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
])
/** Errors for which the broker rejects a whole batch, although only some of its records may be at fault. */
const recordErrors: ReadonlySet<string> = new Set(['INVALID_RECORD', 'INVALID_TIMESTAMP', 'RECORD_LIST_TOO_LARGE'])

/** Sends due batches to their partition leaders, and handles the responses. */
export class Sender {
  readonly #options: SenderOptions
  readonly #cluster: Cluster
  readonly #clock: Clock
  readonly #due = new Set<PartitionQueue>()
  readonly #nodes = new Map<number, Node>()
  readonly #acks: number
  readonly #isIdempotent: boolean
  #inFlightCount = 0
  /**
   * Whether the application seems to await each record before it sends the next: `linger.ms` is 0, the last request had
   * one record, and nothing else was pending when its response arrived.
   */
  #isSequential = false
  #isWoken = false
  #isLearning = false
  #isIdentifying = false
  #isClosed = false

  constructor(options: SenderOptions) {
    this.#options = options
    this.#cluster = options.cluster
    this.#clock = options.cluster.clock
    this.#acks = options.config.acks === 'all' ? -1 : Number(options.config.acks)
    this.#isIdempotent = options.config.enableIdempotence
  }

  /**
   * Schedules a partition for sending. All batches that become ready in the same iteration of the event loop are sent
   * together. If the application sends one record at a time, nothing would join the batch, so it leaves as soon as the
   * caller yields.
   */
  due(queue: PartitionQueue): void {
    if (this.#isSequential) {
      this.#isSequential = false
      void RESOLVED.then(() => this.#sendAlone(queue))
      return
    }
    this.#due.add(queue)
    this.wake()
  }

  /** Fails a batch that is not in flight. */
  drop(batch: QueuedBatch, error: unknown): void {
    batch.queue.expire(batch)
    this.#giveUp(batch, error)
  }

  wake(): void {
    if (this.#isWoken || this.#isClosed) return
    this.#isWoken = true
    this.#clock.afterTurn(() => {
      this.#isWoken = false
      this.#drain()
    })
  }

  close(): void {
    this.#isClosed = true
  }

  /** Sends the next batch of one partition. If anything else is due or in its way, `#drain` handles it instead. */
  #sendAlone(queue: PartitionQueue): void {
    const identity = this.#options.identity.current
    const node = this.#nodes.get(this.#cluster.metadata.partition(queue.topic, queue.partition)?.leader ?? -1)
    const connection = node && this.#connectionOf(node)
    if (this.#due.size === 0 && !this.#isClosed && identity && connection && this.#maySendTo(node)) {
      const batch = this.#finishNext(queue, connection, this.#clock.monotonicMs())
      if (batch !== undefined) {
        queue.send(batch, connection, identity)
        this.#send(node, connection, [batch])
      }
    }
    if (queue.waiting.length > 0) this.due(queue)
  }

  #drain(): void {
    if (this.#due.size === 0 || this.#isClosed) return
    const { identity } = this.#options
    if (identity.current === undefined) {
      this.#identify()
      return
    }
    const { metadata } = this.#cluster
    const byLeader = new Map<number, PartitionQueue[]>()
    const leaderless = new Set<string>()
    for (const queue of this.#due) {
      const leader = metadata.partition(queue.topic, queue.partition)?.leader ?? -1
      if (leader < 0 || !metadata.brokers.has(leader)) {
        leaderless.add(queue.topic)
        queue.obstacle = metadata.errors.get(queue.topic) ?? queue.obstacle ?? noLeader(queue)
        continue
      }
      const queues = byLeader.get(leader)
      if (queues === undefined) byLeader.set(leader, [queue])
      else queues.push(queue)
    }
    for (const [id, queues] of byLeader) this.#sendTo(this.#nodeOf(id), queues)
    if (leaderless.size > 0) this.#refreshMetadata(leaderless)
  }

  #nodeOf(id: number): Node {
    let node = this.#nodes.get(id)
    if (node === undefined) {
      node = { id, inFlightCount: 0, isConnecting: false, pausedUntilMs: 0, connection: undefined, broker: undefined }
      this.#nodes.set(id, node)
    }
    return node
  }

  /** Returns the open connection to a broker, if any. The pool is asked again after every change of the metadata. */
  #connectionOf(node: Node): Connection | undefined {
    const broker = this.#cluster.metadata.brokers.get(node.id)
    if (broker !== node.broker || node.connection?.isOpen !== true) {
      node.broker = broker
      node.connection = this.#cluster.openedConnection(node.id, 'produce')
    }
    return node.connection
  }

  #maySendTo({ inFlightCount, pausedUntilMs }: Node): boolean {
    if (inFlightCount >= this.#options.config.maxInFlightRequestsPerConnection) return false
    return pausedUntilMs === 0 || pausedUntilMs <= this.#clock.monotonicMs()
  }

  #sendTo(node: Node, queues: readonly PartitionQueue[]): void {
    const connection = this.#connectionOf(node)
    if (connection === undefined) {
      this.#connect(node, queues)
      return
    }
    while (this.#maySendTo(node)) {
      const batches = this.#collect(queues, connection)
      if (batches.length === 0) return
      this.#send(node, connection, batches)
    }
  }

  /** Collects at most one batch per partition, up to `max.request.size`. */
  #collect(queues: readonly PartitionQueue[], connection: Connection): QueuedBatch[] {
    const { identity, config } = this.#options
    const nowMs = this.#clock.monotonicMs()
    const batches: QueuedBatch[] = []
    let sizeBytes = 0
    for (const queue of queues) {
      if (!this.#due.has(queue)) continue
      const batch = this.#finishNext(queue, connection, nowMs)
      // The code that blocks this partition calls `due` again when the partition can send.
      if (batch === undefined) {
        this.#due.delete(queue)
        continue
      }
      const bytes = batch.bytes!
      if (batches.length > 0 && sizeBytes + bytes.length > config.maxRequestSize) break
      sizeBytes += bytes.length
      queue.send(batch, connection, identity.current!)
      batches.push(batch)
      // Move the partition to the end, so that partitions that did not fit into this request go first next time.
      this.#due.delete(queue)
      if (queue.waiting[0]?.isDue) this.#due.add(queue)
    }
    return batches
  }

  /** Encodes and returns the batch of a partition that may be sent now, if there is one. */
  #finishNext(queue: PartitionQueue, connection: Connection, nowMs: number): QueuedBatch | undefined {
    const { accumulator, identity, gate } = this.#options
    if (queue.stoppedBy !== undefined) for (const later of queue.clear()) this.#fail(later, queue.stoppedBy)
    const batch = queue.next(connection, nowMs, this.#isIdempotent)
    const isReady = batch !== undefined && queue.canAdopt(identity.current!) && (gate?.admits(queue) ?? true)
    return isReady && accumulator.finish(batch) !== undefined ? batch : undefined
  }

  #send(node: Node, connection: Connection, batches: readonly QueuedBatch[]): void {
    const { gate, config } = this.#options
    for (const { bytes, identity, baseSequence } of batches) {
      const { producerId, producerEpoch } = identity!
      stampBatch(bytes!, { producerId, producerEpoch, baseSequence, isTransactional: gate !== undefined })
    }
    const versionMax = gate?.produceVersionMax ?? produceApi.latestStable
    const builder = new ProduceRequestBuilder(batches, this.#cluster.metadata, versionMax)
    const request = {
      transactionalId: gate?.transactionalId ?? null,
      acks: this.#acks,
      timeoutMs: config.requestTimeoutMs,
      topicData: builder.topicData,
    }
    node.inFlightCount += 1
    this.#inFlightCount += 1
    this.#cluster.metrics.onBatchesSent(batches, config.deliveryTimeoutMs)
    if (this.#acks === 0) {
      connection.sendWithoutResponse(produceApi, request, {
        versionMax: builder.versionMax,
        onDone: (error) => {
          if (error === undefined) this.#onWritten(node, batches)
          else this.#onLost(node, batches, error)
        },
      })
      return
    }
    connection.send(produceApi, request, { versionMax: builder.versionMax, timeoutMs: config.requestTimeoutMs }).then(
      (response) => this.#onResponse(node, builder, response),
      (error: unknown) => this.#onLost(node, batches, error),
    )
  }

  /** With `acks=0`, a batch succeeds as soon as its bytes are written to the socket. */
  #onWritten(node: Node, batches: readonly QueuedBatch[]): void {
    node.inFlightCount -= 1
    this.#inFlightCount -= 1
    for (const batch of batches) this.#succeed(batch, -1, -1)
    this.#resume(batches)
  }

  #onResponse(node: Node, builder: ProduceRequestBuilder, response: ProduceResponse): void {
    node.inFlightCount -= 1
    this.#inFlightCount -= 1
    if (response.throttleTimeMs > 0) {
      node.pausedUntilMs = this.#clock.monotonicMs() + response.throttleTimeMs
      this.#clock.setTimer(response.throttleTimeMs, () => this.wake())
    }
    const results = builder.resultsIn(response)
    this.#learnLeaders(builder, results, response)
    const { batches } = builder
    for (let index = 0; index < batches.length; index += 1) {
      const batch = batches[index]!
      const result = results[index]
      const error = errorOfResult(result, batch)
      // DUPLICATE_SEQUENCE_NUMBER is a success too: an earlier attempt wrote the batch, at an unknown offset.
      if (error === undefined) {
        batch.logStartOffset = result!.logStartOffset
        this.#succeed(batch, result!.baseOffset, result!.logAppendTimeMs)
      } else if (error.errorName === 'DUPLICATE_SEQUENCE_NUMBER') this.#succeed(batch, -1, -1)
      else if (this.#isSkippable(batch, error) && batch.hasUnknownOutcome)
        this.#onError(node, batch, sequenceGap(batch.queue))
      else if (this.#isSkippable(batch, error) && batch.recordCount === 1) this.#skip(batch, error)
      else if (!this.#mayHaveValidRecords(batch, error)) this.#onError(node, batch, error)
      // Halving the batch writes the records before the rejected one first.
      else if (this.#options.stopsPartitionAt?.(error)) this.#split(batch, error)
      else this.#split(batch, error, errorsOfRecords(result!, batch, error))
    }
    this.#resume(batches)
    const isIdle = this.#inFlightCount === 0 && this.#due.size === 0
    this.#isSequential =
      isIdle && this.#options.config.lingerMs === 0 && batches.length === 1 && batches[0]!.recordCount === 1
  }

  /** Handles a broken connection, after which the outcome of the batches is unknown. */
  #onLost(node: Node, batches: readonly QueuedBatch[], error: unknown): void {
    node.inFlightCount -= 1
    this.#inFlightCount -= 1
    for (const batch of batches) {
      batch.hasUnknownOutcome = true
      batch.lastError = error
      if (isRetriableSendError(error) && this.#mayRetry(batch)) this.#retry(batch)
      else {
        batch.queue.drop(batch, false)
        this.#giveUp(batch, error)
      }
    }
    this.#refreshMetadata(new Set(batches.map(({ queue }) => queue.topic)))
    this.#resume(batches)
  }

  #succeed(batch: QueuedBatch, baseOffset: number, appendTimeMs: number): void {
    const before = batch.queue.taken(batch, this.#clock.monotonicMs())
    for (const one of before) {
      one.succeed(-1, -1)
      this.#options.accumulator.release(one, false)
    }
    batch.succeed(baseOffset, appendTimeMs)
    this.#options.accumulator.release(batch, true)
  }

  #onError(node: Node, batch: QueuedBatch, error: KafkaError): void {
    const { queue } = batch
    batch.lastError = error
    if (error.retriable && !beforeAppend.has(error.errorName)) batch.hasUnknownOutcome = true
    if (batch.isSettled) {
      // The batch expired while it was in flight.
      queue.drop(batch, !batch.hasUnknownOutcome)
      this.#options.accumulator.release(batch, false)
    } else if (error.errorName === 'MESSAGE_TOO_LARGE' && batch.recordCount > 1) this.#split(batch, error)
    else if (this.#isIdempotent && sequenceErrors.has(error.errorName) && this.#options.gate === undefined) {
      this.#onSequenceLost(batch)
    } else if (error.errorName === 'OUT_OF_ORDER_SEQUENCE_NUMBER' && (queue.failed.length > 0 || queue.hasGaps)) {
      // The batch follows one that was skipped, or failed with a retriable error.
      queue.requeue(batch)
    } else if (error.retriable && this.#mayRetry(batch)) {
      const { retryBackoffMs } = this.#options.config
      const leader = this.#cluster.metadata.partition(queue.topic, queue.partition)?.leader
      if (leader !== undefined && leader !== node.id) this.#retry(batch, 0)
      else if (error.errorName === 'CONCURRENT_TRANSACTIONS') {
        this.#retry(batch, Math.min(CONCURRENT_BACKOFF_MS, retryBackoffMs))
      } else {
        this.#retry(batch)
        this.#refreshMetadata(new Set([queue.topic]))
      }
    } else {
      queue.drop(batch, !batch.hasUnknownOutcome)
      this.#giveUp(batch, error)
    }
  }

  /** If one rejected record fails the whole transaction, there is no point in resending the batch's other records. */
  #mayHaveValidRecords({ isSettled, recordCount, runStarts }: QueuedBatch, { errorName }: KafkaError): boolean {
    const { gate, failsWholeBatch } = this.#options
    const isDivisible = (runStarts?.length ?? recordCount) > 1
    return (
      recordErrors.has(errorName) && isDivisible && !isSettled && (gate?.maySkipRecords ?? true) && !failsWholeBatch
    )
  }

  #isSkippable({ isSettled, recordCount }: QueuedBatch, { errorName }: KafkaError): boolean {
    const isAtFault = recordErrors.has(errorName) || (errorName === 'MESSAGE_TOO_LARGE' && recordCount === 1)
    return isAtFault && !isSettled && this.#options.gate?.maySkipRecords === true
  }

  /** Fails a rejected record, but not its transaction. */
  #skip(batch: QueuedBatch, error: unknown): void {
    // An abort may discard later batches before the gap is closed.
    this.#options.gate?.requestEpoch()
    batch.queue.skip(batch)
    this.#fail(batch, error)
  }

  #mayRetry(batch: QueuedBatch): boolean {
    const { config, gate } = this.#options
    return !batch.isSettled && !this.#isClosed && gate?.isLost !== true && batch.attemptCount <= config.retries
  }

  #retry(batch: QueuedBatch, backoffMs: number = this.#options.config.retryBackoffMs): void {
    const { queue } = batch
    // Batches that fail together count as one failure.
    if (queue.failed.length === 0 && backoffMs > 0) {
      queue.failureCount += 1
      const { random, logger } = this.#cluster
      const { retryBackoffMaxMs, retryBackoffMs } = this.#options.config
      const backoffMaxMs = Math.max(retryBackoffMaxMs, backoffMs)
      const delayMs = backoffAfter(queue.failureCount, { backoffMs, backoffMaxMs, random })
      // Do not warn about the short backoff for a transaction that is completing.
      if (backoffMs >= retryBackoffMs) {
        const { topic, partition, failureCount } = queue
        logger?.warn({ topic, partition, failureCount, error: batch.lastError }, 'could not send records; trying again')
      }
      queue.retryAtMs = this.#clock.monotonicMs() + delayMs
    }
    queue.requeue(batch)
  }

  #giveUp(batch: QueuedBatch, error: unknown): void {
    const { queue } = batch
    if (this.#options.stopsPartitionAt?.(error))
      queue.stoppedBy ??= new ClientError('closed', `an earlier record of ${queue.name} has failed`, { cause: error })
    this.#fail(batch, error)
    this.#options.gate?.onBatchFailed(error)
  }

  #fail(batch: QueuedBatch, error: unknown): void {
    batch.fail(error)
    this.#cluster.metrics.onRecordsFailed(batch.recordCount)
    // Do not reuse the buffer, because a socket may still reference it.
    this.#options.accumulator.release(batch, false)
  }

  /**
   * Handles a sequence error. If the batch is the oldest in flight, either the sequence has a gap or the batch was
   * already written. Later batches are simply retried.
   */
  #onSequenceLost(batch: QueuedBatch): void {
    const { queue } = batch
    const isOldest = queue.failed.length === 0 && queue.inFlight[0] === batch
    if (isOldest && batch.hasUnknownOutcome) {
      queue.isHeld = true
      queue.isInDoubt = true
      this.#retry(batch)
    } else if (isOldest) {
      queue.markSequenceGap()
      this.#retry(batch)
    } else queue.requeue(batch)
  }

  /** Fails the records in `rejected`, and sends the others again. Without any, it sends the batch again in two halves. */
  #split(batch: QueuedBatch, error: KafkaError, rejected: ReadonlyMap<number, KafkaError> = new Map()): void {
    const { accumulator, gate } = this.#options
    const { queue } = batch
    // Splitting is asynchronous, and the broker rejects the later batches in flight meanwhile. They must queue up after
    // this one, so it takes its position now.
    queue.requeue(batch)
    queue.splittingCount += 1
    const split = async () => {
      const records = await decodeBatch(batch.bytes!)
      const isOneRun = batch.runStarts?.length === 1
      if (isOneRun && !(await accumulator.mayDivide(queue.topic, records, batch.compression))) throw error
      return splitBatch(records, batch, rejected)
    }
    split()
      .then(
        (planned) => {
          if (batch.isSettled) return
          const parts = planned.map((part) => accumulator.partOf(batch, part))
          batch.replaceBy(parts)
          queue.split(batch, parts)
          accumulator.release(batch, true)
          for (const [index, { error }] of planned.entries()) {
            if (error === undefined) continue
            if (gate === undefined) this.drop(parts[index]!, error)
            else this.#skip(parts[index]!, error)
          }
        },
        (error: unknown) => {
          if (!batch.isSettled) this.drop(batch, error)
        },
      )
      .finally(() => {
        queue.splittingCount -= 1
        this.#resume([batch])
      })
  }

  /** Resumes the partitions of batches whose requests have completed. */
  #resume(batches: readonly QueuedBatch[]): void {
    for (const { queue } of batches) {
      if (queue.isInDoubt && queue.inFlight.length === 0) this.#resolveUnknownOutcomes(queue)
      if (!queue.closeGaps()) this.#options.gate?.onBatchFailed(sequenceGap(queue))
      const left = queue.recover()
      // Only the coordinator bumps the epoch of a transactional producer, after the abort.
      if (left !== undefined && this.#options.gate === undefined) this.#options.identity.leave(left)
      const backoffMs = queue.retryAtMs === 0 ? 0 : queue.retryAtMs - this.#clock.monotonicMs()
      if (backoffMs > 0) this.#clock.setTimer(backoffMs, () => this.due(queue))
      else if (queue.waiting.length > 0) this.#due.add(queue)
    }
    this.#drain()
  }

  /** Asks the broker which of the batches it has written, so that none is duplicated or lost. */
  #resolveUnknownOutcomes(queue: PartitionQueue): void {
    queue.isInDoubt = false
    const oldest = queue.failed[0]
    const identity = oldest?.identity
    if (oldest === undefined || identity === undefined) {
      queue.isHeld = false
      return
    }
    const leader = this.#cluster.metadata.partition(queue.topic, queue.partition)?.leader ?? -1
    this.#cluster
      .connection(leader, 'control')
      .then((connection) => lastSequenceOf(connection, queue, identity))
      .then(
        (lastSequence) => {
          const written = queue.takeWritten(lastSequence)
          for (const batch of written) this.#succeed(batch, -1, -1)
          if (written.length === 0) queue.markSequenceGap()
        },
        (error: unknown) => {
          // If the lookup fails with a retriable error, let the batch be retried. The broker will reject it again,
          // which repeats the lookup.
          if (isRetriableError(error) && !oldest.isSettled) return
          const text = `the broker rejects records for ${queue.name} that it may have written, and did not report whether it has them`
          for (const batch of queue.failed.splice(0))
            this.#giveUp(batch, new ClientError('timeout', text, { cause: error }))
          queue.markSequenceGap()
        },
      )
      .finally(() => {
        queue.isHeld = false
        this.#resume([oldest])
      })
  }

  #learnLeaders(
    { batches }: ProduceRequestBuilder,
    results: readonly (ProduceResponsePartitionProduceResponse | undefined)[],
    { nodeEndpoints }: ProduceResponse,
  ): void {
    const hints: LeaderHint[] = []
    for (let index = 0; index < results.length; index += 1) {
      const result = results[index]
      if (result === undefined || result.errorCode === 0 || result.currentLeader.leaderId < 0) continue
      const { topic, partition } = batches[index]!.queue
      hints.push({ topic, partition, ...result.currentLeader })
    }
    if (hints.length > 0) this.#cluster.learnLeaders(hints, nodeEndpoints)
  }

  #connect(node: Node, queues: readonly PartitionQueue[]): void {
    if (node.isConnecting) return
    node.isConnecting = true
    this.#cluster
      .connection(node.id, 'produce')
      .catch(async (error: unknown) => {
        // More partitions may have become due while the connection was opening.
        this.#recordSendError(new Set([...queues, ...this.#queuesLedBy(node.id)]), error)
        if (!isRejectedLogin(error)) await this.#cluster.refresh({ topics: this.#options.accumulator.topicNames })
      })
      .catch((error: unknown) => {
        this.#cluster.logger?.debug({ error }, 'could not refresh metadata to send')
        return this.#backOff()
      })
      .finally(() => {
        node.isConnecting = false
        this.wake()
      })
  }

  #refreshMetadata(topics: Iterable<string>): void {
    if (this.#isLearning || this.#isClosed) return
    this.#isLearning = true
    this.#cluster
      .refresh({ topics, allowAutoTopicCreation: true })
      .then(({ errors }) => {
        for (const queue of [...this.#due]) {
          const error = errors.get(queue.topic)
          if (error?.errorName === 'TOPIC_AUTHORIZATION_FAILED') this.#failWaiting(queue, error)
        }
      })
      .catch((error: unknown) => {
        this.#recordSendError(this.#queuesLedBy(-1), error)
        return this.#backOff()
      })
      .finally(() => {
        this.#isLearning = false
        this.wake()
      })
  }

  #identify(): void {
    if (this.#isIdentifying) return
    this.#isIdentifying = true
    this.#options.identity
      .ensure()
      .catch((error: unknown) => {
        if (!isRetriableError(error)) return this.#options.accumulator.abandon(error)
        this.#recordSendError(this.#due, error)
        return this.#backOff()
      })
      .finally(() => {
        this.#isIdentifying = false
        this.wake()
      })
  }

  /** Returns the due partitions of one leader, or with -1 those without a leader. */
  #queuesLedBy(nodeId: number): PartitionQueue[] {
    const { metadata } = this.#cluster
    return [...this.#due].filter(({ topic, partition }) => {
      const leader = metadata.partition(topic, partition)?.leader ?? -1
      return (metadata.brokers.has(leader) ? leader : -1) === nodeId
    })
  }

  /** Stores the error as the cause of a later timeout. An authentication failure fails the batches immediately. */
  #recordSendError(queues: Iterable<PartitionQueue>, error: unknown): void {
    for (const queue of queues) {
      queue.obstacle = error
      if (isRejectedLogin(error)) this.#failWaiting(queue, error)
    }
  }

  #failWaiting(queue: PartitionQueue, error: unknown): void {
    this.#due.delete(queue)
    for (const batch of [...queue.waiting]) if (!batch.isSettled) this.drop(batch, error)
    const left = queue.recover()
    if (left !== undefined && this.#options.gate === undefined) this.#options.identity.leave(left)
  }

  async #backOff(): Promise<void> {
    if (!this.#isClosed) await this.#clock.sleep(this.#options.config.retryBackoffMs)
  }
}

const loginErrors: ReadonlySet<string> = new Set([
  'SASL_AUTHENTICATION_FAILED',
  'UNSUPPORTED_SASL_MECHANISM',
  'ILLEGAL_SASL_STATE',
])

function isRejectedLogin(error: unknown): boolean {
  if (error instanceof ClientError) return error.kind === 'invalid-config'
  return error instanceof KafkaError && loginErrors.has(error.errorName)
}

function sequenceGap({ name }: PartitionQueue): KafkaError {
  const text = `a rejected record for ${name} cannot be skipped, because an earlier request has an unknown outcome`
  return new KafkaError('OUT_OF_ORDER_SEQUENCE_NUMBER', text)
}

function noLeader({ name }: PartitionQueue): KafkaError {
  return new KafkaError('LEADER_NOT_AVAILABLE', `${name} has no leader`)
}

/** Whether a retry on a new connection may succeed. */
function isRetriableSendError(error: unknown): boolean {
  return error instanceof ConnectionError ? error.kind !== 'unsupported-version' : isRetriableError(error)
}
