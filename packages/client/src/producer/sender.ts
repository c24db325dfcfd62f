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
import type { LeaderHint } from '../metadata-snapshot.ts'
import type { Accumulator } from './accumulator.ts'
import { stampBatch } from './batch-writer.ts'
import type { ProducerIdentity } from './identity.ts'
import { lastSequenceOf } from './last-sequence.ts'
import type { LaneBatch, PartitionLane } from './partition-lane.ts'
import { errorOfResult, ProduceRequestBuilder } from './produce-request.ts'
import type { ProducerConfig } from './producer-config.ts'
import { splitBatch } from './split-batch.ts'

/** What a transaction has to say about batches. Producers without transactions have none. */
export interface SendGate {
  readonly transactionalId: string
  /** Newer versions of Produce would add partitions to the transaction by themselves. */
  readonly produceVersionMax: number
  /** Whether the partition is part of the transaction; where it is not yet, `Sender.due` is called when it is. */
  admits(lane: PartitionLane): boolean
  /** The transaction will be aborted: what fails needs no further attempt. */
  readonly isLost: boolean
  /** A batch was given up, so the transaction cannot be committed. */
  onBatchFailed(error: unknown): void
}

export interface SenderOptions {
  readonly cluster: Cluster
  readonly config: ProducerConfig
  readonly identity: ProducerIdentity
  readonly accumulator: Accumulator
  readonly gate: SendGate | undefined
}

interface Node {
  readonly id: number
  inFlightCount: number
  isConnecting: boolean
  /** The broker asked for a pause (KIP-219). */
  pausedUntilMs: number
}

/** The end of the transaction before is being written, which does not take long. */
const SHORT_PAUSE_MS = 20
/**
 * Errors that pass and are given before a batch is appended. After any other the broker may have it: one that loses the
 * leadership while replicas fetch the batch says so, and the batch stays.
 */
const beforeAppend: ReadonlySet<string> = new Set(['NOT_ENOUGH_REPLICAS', 'CORRUPT_MESSAGE', 'CONCURRENT_TRANSACTIONS'])
/** The broker expects another sequence, or does not know the producer. */
const sequenceErrors: ReadonlySet<string> = new Set([
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
])

/** Sends batches that are due to the leaders of their partitions, and sees to what comes back. */
export class Sender {
  readonly #options: SenderOptions
  readonly #cluster: Cluster
  readonly #clock: Clock
  readonly #due = new Set<PartitionLane>()
  readonly #nodes = new Map<number, Node>()
  readonly #acks: number
  readonly #isIdempotent: boolean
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

  /** A lane may have something to send. What else comes in the same turn goes along. */
  due(lane: PartitionLane): void {
    this.#due.add(lane)
    this.wake()
  }

  /** Gives up a batch that was never sent. */
  drop(batch: LaneBatch, error: unknown): void {
    batch.lane.expire(batch)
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

  #drain(): void {
    if (this.#due.size === 0 || this.#isClosed) return
    const { identity } = this.#options
    if (identity.current === undefined) {
      this.#identify()
      return
    }
    const { metadata } = this.#cluster
    const byLeader = new Map<number, PartitionLane[]>()
    const leaderless = new Set<string>()
    for (const lane of this.#due) {
      const leader = metadata.partition(lane.topic, lane.partition)?.leader ?? -1
      if (leader < 0 || !metadata.brokers.has(leader)) {
        leaderless.add(lane.topic)
        lane.obstacle = metadata.errors.get(lane.topic) ?? lane.obstacle ?? noLeader(lane)
        continue
      }
      const lanes = byLeader.get(leader)
      if (lanes === undefined) byLeader.set(leader, [lane])
      else lanes.push(lane)
    }
    for (const [id, lanes] of byLeader) this.#serve(this.#nodeOf(id), lanes)
    if (leaderless.size > 0) this.#learn(leaderless)
  }

  #nodeOf(id: number): Node {
    let node = this.#nodes.get(id)
    if (node === undefined) {
      node = { id, inFlightCount: 0, isConnecting: false, pausedUntilMs: 0 }
      this.#nodes.set(id, node)
    }
    return node
  }

  #serve(node: Node, lanes: readonly PartitionLane[]): void {
    const connection = this.#cluster.openedConnection(node.id, 'produce')
    if (connection === undefined) {
      this.#connect(node, lanes)
      return
    }
    const { maxInFlightRequestsPerConnection } = this.#options.config
    while (node.inFlightCount < maxInFlightRequestsPerConnection && node.pausedUntilMs <= this.#clock.monotonicMs()) {
      const batches = this.#collect(lanes, connection)
      if (batches.length === 0) return
      this.#send(node, connection, batches)
    }
  }

  /** At most one batch of each lane, as much as a request may hold. */
  #collect(lanes: readonly PartitionLane[], connection: Connection): LaneBatch[] {
    const { accumulator, identity, gate, config } = this.#options
    const nowMs = this.#clock.monotonicMs()
    const batches: LaneBatch[] = []
    let sizeBytes = 0
    for (const lane of lanes) {
      if (!this.#due.has(lane)) continue
      const batch = lane.next(connection, nowMs, this.#isIdempotent)
      const isReady = batch !== undefined && lane.canAdopt(identity.current!) && (gate?.admits(lane) ?? true)
      // Whatever holds it back calls `due` when it is over.
      if (!isReady) {
        this.#due.delete(lane)
        continue
      }
      const bytes = accumulator.finish(batch)
      if (bytes === undefined) {
        this.#due.delete(lane)
        continue
      }
      if (batches.length > 0 && sizeBytes + bytes.length > config.maxRequestSize) break
      sizeBytes += bytes.length
      lane.send(batch, connection, identity.current!)
      batches.push(batch)
      // To the end, so that those that did not fit come first next time.
      this.#due.delete(lane)
      if (lane.waiting[0]?.isDue) this.#due.add(lane)
    }
    return batches
  }

  #send(node: Node, connection: Connection, batches: readonly LaneBatch[]): void {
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

  /** With acks=0 there is nothing more to learn than that the bytes have left. */
  #onWritten(node: Node, batches: readonly LaneBatch[]): void {
    node.inFlightCount -= 1
    for (const batch of batches) this.#succeed(batch, -1, -1)
    this.#goOn(batches)
  }

  #onResponse(node: Node, builder: ProduceRequestBuilder, response: ProduceResponse): void {
    node.inFlightCount -= 1
    if (response.throttleTimeMs > 0) {
      node.pausedUntilMs = this.#clock.monotonicMs() + response.throttleTimeMs
      this.#clock.setTimer(response.throttleTimeMs, () => this.wake())
    }
    const results = builder.resultsIn(response)
    this.#learnLeaders(builder, results, response)
    for (const [index, batch] of builder.batches.entries()) {
      const result = results[index]
      const error = errorOfResult(result, batch)
      // It came before, and its answer was lost. The broker does not say where it is.
      if (error === undefined) {
        batch.logStartOffset = result!.logStartOffset
        this.#succeed(batch, result!.baseOffset, result!.logAppendTimeMs)
      } else if (error.errorName === 'DUPLICATE_SEQUENCE_NUMBER') this.#succeed(batch, -1, -1)
      else this.#refuse(node, batch, error)
    }
    this.#goOn(builder.batches)
  }

  /** The connection broke, so the broker may have the batches or not. */
  #onLost(node: Node, batches: readonly LaneBatch[], error: unknown): void {
    node.inFlightCount -= 1
    for (const batch of batches) {
      batch.hasUnknownFate = true
      batch.lastError = error
      if (isPassing(error) && this.#mayTryAgain(batch)) this.#tryAgain(batch)
      else {
        batch.lane.drop(batch, false)
        this.#giveUp(batch, error)
      }
    }
    this.#learn(new Set(batches.map(({ lane }) => lane.topic)))
    this.#goOn(batches)
  }

  #succeed(batch: LaneBatch, baseOffset: number, appendTimeMs: number): void {
    const before = batch.lane.taken(batch, this.#clock.monotonicMs())
    for (const one of before) {
      one.succeed(-1, -1)
      this.#options.accumulator.release(one, false)
    }
    batch.succeed(baseOffset, appendTimeMs)
    this.#options.accumulator.release(batch, true)
  }

  #refuse(node: Node, batch: LaneBatch, error: KafkaError): void {
    const { lane } = batch
    batch.lastError = error
    if (error.retriable && !beforeAppend.has(error.errorName)) batch.hasUnknownFate = true
    if (batch.isSettled) {
      // Its time was over while it was under way.
      lane.drop(batch, !batch.hasUnknownFate)
      this.#options.accumulator.release(batch, false)
    } else if (error.errorName === 'MESSAGE_TOO_LARGE' && batch.recordCount > 1) this.#split(batch)
    else if (this.#isIdempotent && sequenceErrors.has(error.errorName) && this.#options.gate === undefined) {
      this.#onSequenceLost(batch)
    } else if (error.errorName === 'OUT_OF_ORDER_SEQUENCE_NUMBER' && lane.failed.length > 0) {
      // It follows one that was refused for a moment.
      lane.again(batch)
    } else if (error.retriable && this.#mayTryAgain(batch)) {
      const { retryBackoffMs } = this.#options.config
      const leader = this.#cluster.metadata.partition(lane.topic, lane.partition)?.leader
      if (leader !== undefined && leader !== node.id) this.#tryAgain(batch, 0)
      else if (error.errorName === 'CONCURRENT_TRANSACTIONS') {
        this.#tryAgain(batch, Math.min(SHORT_PAUSE_MS, retryBackoffMs))
      } else {
        this.#tryAgain(batch)
        this.#learn(new Set([lane.topic]))
      }
    } else {
      lane.drop(batch, !batch.hasUnknownFate)
      this.#giveUp(batch, error)
    }
  }

  #mayTryAgain(batch: LaneBatch): boolean {
    const { config, gate } = this.#options
    return !batch.isSettled && !this.#isClosed && gate?.isLost !== true && batch.attemptCount <= config.retries
  }

  #tryAgain(batch: LaneBatch, backoffMs: number = this.#options.config.retryBackoffMs): void {
    const { lane } = batch
    // Those that fail together count as one failure.
    if (lane.failed.length === 0 && backoffMs > 0) {
      lane.failureCount += 1
      const { random, logger } = this.#cluster
      const { retryBackoffMaxMs, retryBackoffMs } = this.#options.config
      const backoffMaxMs = Math.max(retryBackoffMaxMs, backoffMs)
      const delayMs = backoffAfter(lane.failureCount, { backoffMs, backoffMaxMs, random })
      // A shorter pause is for what ends by itself, as a transaction does.
      if (backoffMs >= retryBackoffMs) {
        const { topic, partition, failureCount } = lane
        logger?.warn({ topic, partition, failureCount, error: batch.lastError }, 'could not send records; trying again')
      }
      lane.retryAtMs = this.#clock.monotonicMs() + delayMs
    }
    lane.again(batch)
  }

  #giveUp(batch: LaneBatch, error: unknown): void {
    const { accumulator, gate } = this.#options
    batch.fail(error)
    this.#cluster.metrics.onRecordsFailed(batch.recordCount)
    // Its connection is gone or has answered, but what is left in a socket is not ours to know.
    accumulator.release(batch, false)
    gate?.onBatchFailed(error)
  }

  /** One that follows a refused batch has nothing to fear; the oldest one is either not there or there already. */
  #onSequenceLost(batch: LaneBatch): void {
    const { lane } = batch
    const isOldest = lane.failed.length === 0 && lane.inFlight[0] === batch
    if (isOldest && batch.hasUnknownFate) {
      lane.isHeld = true
      lane.isInDoubt = true
      this.#tryAgain(batch)
    } else if (isOldest) {
      lane.break()
      this.#tryAgain(batch)
    } else lane.again(batch)
  }

  #split(batch: LaneBatch): void {
    const { accumulator } = this.#options
    const { lane } = batch
    lane.isHeld = true
    splitBatch(batch.bytes!)
      .then(
        (writers) => {
          const parts = writers.map((writer) => accumulator.partOf(batch, writer))
          batch.replaceBy(parts)
          lane.split(batch, parts)
          accumulator.release(batch, true)
        },
        (error: unknown) => {
          lane.drop(batch, true)
          this.#giveUp(batch, error)
        },
      )
      .finally(() => {
        lane.isHeld = false
        this.#goOn([batch])
      })
  }

  /** Takes up the lanes of batches that have come back. */
  #goOn(batches: readonly LaneBatch[]): void {
    const nowMs = this.#clock.monotonicMs()
    for (const { lane } of batches) {
      if (lane.isInDoubt && lane.inFlight.length === 0) this.#settleFates(lane)
      const left = lane.recover()
      // Only the coordinator raises the epoch of a transactional id, and it does once the transaction is aborted.
      if (left !== undefined && this.#options.gate === undefined) this.#options.identity.leave(left)
      if (lane.retryAtMs > nowMs) this.#clock.setTimer(lane.retryAtMs - nowMs, () => this.due(lane))
      else if (lane.waiting.length > 0) this.#due.add(lane)
    }
    this.#drain()
  }

  /** Asks the broker which of the batches it has, so that none is written twice and none is left out. */
  #settleFates(lane: PartitionLane): void {
    lane.isInDoubt = false
    const oldest = lane.failed[0]
    const identity = oldest?.identity
    if (oldest === undefined || identity === undefined) {
      lane.isHeld = false
      return
    }
    const leader = this.#cluster.metadata.partition(lane.topic, lane.partition)?.leader ?? -1
    this.#cluster
      .connection(leader, 'control')
      .then((connection) => lastSequenceOf(connection, lane, identity))
      .then(
        (lastSequence) => {
          const written = lane.takeWritten(lastSequence)
          for (const batch of written) this.#succeed(batch, -1, -1)
          if (written.length === 0) lane.break()
        },
        (error: unknown) => {
          // The next attempt is refused again, and the broker asked again.
          if (isRetriableError(error) && !oldest.isSettled) return
          const text = `the broker refuses records for ${lane.name} that it may have, and does not tell whether it has them`
          for (const batch of lane.failed.splice(0))
            this.#giveUp(batch, new ClientError('timeout', text, { cause: error }))
          lane.break()
        },
      )
      .finally(() => {
        lane.isHeld = false
        this.#goOn([oldest])
      })
  }

  #learnLeaders(
    { batches }: ProduceRequestBuilder,
    results: readonly (ProduceResponsePartitionProduceResponse | undefined)[],
    { nodeEndpoints }: ProduceResponse,
  ): void {
    const hints: LeaderHint[] = []
    for (const [index, result] of results.entries()) {
      if (result === undefined || result.errorCode === 0 || result.currentLeader.leaderId < 0) continue
      const { topic, partition } = batches[index]!.lane
      hints.push({ topic, partition, ...result.currentLeader })
    }
    if (hints.length > 0) this.#cluster.learnLeaders(hints, nodeEndpoints)
  }

  #connect(node: Node, lanes: readonly PartitionLane[]): void {
    if (node.isConnecting) return
    node.isConnecting = true
    this.#cluster
      .connection(node.id, 'produce')
      .catch(async (error: unknown) => {
        // Lanes may have become due while the connection was opening.
        this.#obstruct(new Set([...lanes, ...this.#lanesLedBy(node.id)]), error)
        if (!isRejectedLogin(error)) await this.#cluster.refresh({ topics: this.#options.accumulator.topicNames })
      })
      .catch((error: unknown) => {
        this.#cluster.logger?.debug({ error }, 'could not refresh metadata to send')
        return this.#pause()
      })
      .finally(() => {
        node.isConnecting = false
        this.wake()
      })
  }

  #learn(topics: Iterable<string>): void {
    if (this.#isLearning || this.#isClosed) return
    this.#isLearning = true
    this.#cluster
      .refresh({ topics, allowAutoTopicCreation: true })
      .then(({ errors }) => {
        for (const lane of [...this.#due]) {
          const error = errors.get(lane.topic)
          if (error?.errorName === 'TOPIC_AUTHORIZATION_FAILED') this.#failWaiting(lane, error)
        }
      })
      .catch((error: unknown) => {
        this.#obstruct(this.#lanesLedBy(-1), error)
        return this.#pause()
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
        this.#obstruct(this.#due, error)
        return this.#pause()
      })
      .finally(() => {
        this.#isIdentifying = false
        this.wake()
      })
  }

  /** The due lanes of one leader, or with -1 those that have none. */
  #lanesLedBy(nodeId: number): PartitionLane[] {
    const { metadata } = this.#cluster
    return [...this.#due].filter(({ topic, partition }) => {
      const leader = metadata.partition(topic, partition)?.leader ?? -1
      return (metadata.brokers.has(leader) ? leader : -1) === nodeId
    })
  }

  /** Keeps the error as the cause of a later timeout. Waiting does not help after a rejected login, so that fails at once. */
  #obstruct(lanes: Iterable<PartitionLane>, error: unknown): void {
    for (const lane of lanes) {
      lane.obstacle = error
      if (isRejectedLogin(error)) this.#failWaiting(lane, error)
    }
  }

  #failWaiting(lane: PartitionLane, error: unknown): void {
    this.#due.delete(lane)
    for (const batch of [...lane.waiting]) if (!batch.isSettled) this.drop(batch, error)
    const left = lane.recover()
    if (left !== undefined && this.#options.gate === undefined) this.#options.identity.leave(left)
  }

  async #pause(): Promise<void> {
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

function noLeader({ name }: PartitionLane): KafkaError {
  return new KafkaError('LEADER_NOT_AVAILABLE', `${name} has no leader`)
}

/** Another connection may have an answer, whatever was wrong with this one. */
function isPassing(error: unknown): boolean {
  return error instanceof ConnectionError ? error.kind !== 'unsupported-version' : isRetriableError(error)
}
