import { ConnectionError } from '@ottla/client/connection'
import { type ErrorName, errorNameOf } from '@ottla/protocol'
import { initProducerIdApi, type ProduceResponse, produceApi } from '@ottla/protocol/messages'
import { demand } from '../../checkers/violation.ts'
import { demandExcuse } from '../produce/excuse.ts'
import { hasDiskFaults, type ProducerPlan } from '../produce/produce-plan.ts'
import type { Scene } from '../produce/scene.ts'
import { BatchQueue, type Identity, type QueuedBatch } from './batch-queue.ts'
import { ClientMachine, type Session } from './client-machine.ts'

interface Sent {
  readonly batchQueue: BatchQueue
  readonly queued: QueuedBatch
}

/**
 * Produces to all topics with several requests in flight. An idempotent producer retries unacknowledged batches in
 * order. A plain producer retries or gives up, according to its plan.
 */
export class Producer {
  readonly #machine: ClientMachine
  readonly #scene: Scene
  readonly #plan: ProducerPlan
  readonly #producerIds: Set<number>
  readonly #batchQueues = new Map<string, BatchQueue>()
  #identity: Identity | undefined
  #madeCount = 0

  /** `producerIds` holds every producer ID allocated in the run. */
  constructor(scene: Scene, name: string, parts: { plan: ProducerPlan; producerIds: Set<number> }) {
    this.#machine = new ClientMachine(scene, name)
    this.#scene = scene
    this.#plan = parts.plan
    this.#producerIds = parts.producerIds
  }

  get name(): string {
    return this.#machine.name
  }

  /** Produces until the run ends and every batch has a response. */
  async run(): Promise<void> {
    while (!this.#isDone) {
      const session = await this.#machine.connect()
      try {
        await this.#use(session)
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error
      }
      session.connection.close()
      this.#onConnectionLost()
    }
  }

  get #isDone(): boolean {
    return this.#scene.isEnding && [...this.#batchQueues.values()].every(({ queue }) => queue.length === 0)
  }

  async #newIdentity(session: Session): Promise<Identity> {
    for (;;) {
      const { errorCode, producerId, producerEpoch } = await session.connection.send(initProducerIdApi, {
        transactionalId: null,
        transactionTimeoutMs: 0,
      })
      if (errorCode === 0) {
        demand(!this.#producerIds.has(producerId), () => `producer id ${producerId} was allocated twice`)
        this.#producerIds.add(producerId)
        return { producerId, producerEpoch }
      }
      this.#scene.counts.refused += 1
      demandExcuse(this.#scene, session, errorNameOf(errorCode), 'InitProducerId')
      await this.#machine.sleep(20)
    }
  }

  async #use(session: Session): Promise<void> {
    const { random } = this.#machine
    const { inFlightMax, pauseMs, acks } = this.#plan
    const waiting = new Set<Promise<void>>()
    let failure: unknown
    while (failure === undefined && session.connection.isOpen && !this.#isDone) {
      const sent = waiting.size < inFlightMax ? await this.#prepare(session) : []
      if (sent.length === 0) {
        if (waiting.size > 0) await Promise.race(waiting)
        else await this.#machine.sleep(random.between([1, 20]))
        continue
      }
      for (const { queued } of sent) {
        queued.state = 'in flight'
        queued.batch.sendCount += 1
        this.#scene.counts.sent += 1
      }
      if (acks === 0) this.#sendAndForget(session, sent)
      else {
        const answering = this.#send(session, sent)
          .catch((error: unknown) => {
            failure ??= error
          })
          .finally(() => waiting.delete(answering))
        waiting.add(answering)
      }
      await this.#machine.sleep(random.between(pauseMs))
    }
    await Promise.all(waiting)
    if (failure !== undefined) throw failure
  }

  /** Selects the batches for the next request, at most one per partition. */
  async #prepare(session: Session): Promise<Sent[]> {
    const { random } = this.#machine
    const sent: Sent[] = []
    for (const batchQueue of this.#batchQueues.values()) {
      if (!batchQueue.topic.isLive) batchQueue.queue = []
      if (batchQueue.isRewinding && batchQueue.inFlightCount === 0) batchQueue.rewind()
      const queued = batchQueue.next()
      if (queued !== undefined) sent.push({ batchQueue, queued })
    }
    if (sent.length > 0) return sent.slice(0, this.#plan.partitionsMax)
    if (this.#scene.isEnding) return []
    if (this.#plan.isIdempotent) this.#identity ??= await this.#newIdentity(session)
    const targets = random.shuffled(this.#scene.topics.live().flatMap(targetsOf)).slice(0, this.#plan.partitionsMax)
    for (const { topic, partition } of targets) {
      const batchQueue = this.#batchQueueTo(topic, partition)
      if (batchQueue.isRewinding) continue
      batchQueue.identity ??= this.#identity
      this.#madeCount += 1
      sent.push({ batchQueue, queued: batchQueue.make(this.#madeCount, this.#machine.now()) })
    }
    return sent
  }

  #batchQueueTo(topic: BatchQueue['topic'], partition: number): BatchQueue {
    const key = keyOf(topic, partition)
    let batchQueue = this.#batchQueues.get(key)
    if (batchQueue === undefined) {
      const { random, name } = this.#machine
      batchQueue = new BatchQueue(
        { producer: name, topic, partition },
        { plan: this.#plan, scene: this.#scene, random },
      )
      this.#batchQueues.set(key, batchQueue)
    }
    return batchQueue
  }

  #sendAndForget({ connection }: Session, sent: readonly Sent[]): void {
    connection.sendWithoutResponse(produceApi, this.#requestOf(sent))
    for (const { batchQueue, queued } of sent) batchQueue.drop(queued)
  }

  async #send(session: Session, sent: readonly Sent[]): Promise<void> {
    const { connection, machineLife } = session
    const response = await connection.send(produceApi, this.#requestOf(sent))
    let isRejected = false
    for (const { batchQueue, queued } of sent) {
      const answer = answerFor(response, batchQueue)
      demand(answer !== undefined, () => `Produce has no response for ${batchQueue.name}`)
      if (answer.errorCode === 0) {
        this.#onAcknowledged(batchQueue, queued, answer.baseOffset, machineLife)
        continue
      }
      isRejected = true
      queued.state = 'refused'
      this.#onRejected(session, batchQueue, queued, errorNameOf(answer.errorCode))
    }
    if (isRejected) await this.#machine.sleep(10)
  }

  /** Builds a Produce request. It uses topic IDs, so that it cannot reach a recreated topic of the same name. */
  #requestOf(sent: readonly Sent[]) {
    return {
      acks: this.#plan.acks,
      timeoutMs: 5_000,
      topicData: sent.map(({ batchQueue, queued }) => ({
        name: batchQueue.topic.name,
        topicId: batchQueue.topic.id,
        // Copy the batch, because the simulated network passes the buffer itself and the broker modifies it.
        partitionData: [{ index: batchQueue.partition, records: queued.bytes.slice() }],
      })),
    }
  }

  #onAcknowledged(batchQueue: BatchQueue, queued: QueuedBatch, baseOffset: number, machineLife: number): void {
    const index = batchQueue.queue.indexOf(queued)
    // A broker that has lost a producer's state accepts any sequence number. If one batch then fails on a full disk,
    // the next batch in flight may succeed.
    const mayGoOnAnywhere = this.#scene.lives.machine > 0 && hasDiskFaults(this.#scene.plan)
    if (this.#plan.isIdempotent && !mayGoOnAnywhere) {
      demand(index <= 0, () => `${queued.batch.name} was acknowledged before ${batchQueue.queue[0]!.batch.name}`)
    }
    batchQueue.drop(queued)
    batchQueue.topic.partitions[batchQueue.partition]!.acknowledge(queued.batch, baseOffset, machineLife)
    batchQueue.acknowledgedMachineLife = machineLife
    this.#scene.counts.acknowledged += 1
  }

  #onRejected(session: Session, batchQueue: BatchQueue, queued: QueuedBatch, errorName: ErrorName): void {
    this.#scene.counts.refused += 1
    if (!batchQueue.topic.isLive) {
      batchQueue.queue = []
      return
    }
    if (errorName === 'OUT_OF_ORDER_SEQUENCE_NUMBER' && this.#plan.isIdempotent) {
      this.#onOutOfOrder(batchQueue, queued)
      return
    }
    // A log that a power loss has emptied accepts a later sequence only in a retry. It is not empty if it has
    // acknowledged a batch since.
    const mayBeEmptied =
      this.#plan.isIdempotent &&
      queued.baseSequence > 0 &&
      this.#scene.lives.machine > batchQueue.acknowledgedMachineLife
    if (errorName !== 'NOT_LEADER_OR_FOLLOWER' || !mayBeEmptied)
      demandExcuse(this.#scene, session, errorName, `Produce to ${batchQueue.name}`)
    if (!this.#plan.isIdempotent && !this.#plan.sendsAgain) batchQueue.drop(queued)
    else batchQueue.isRewinding = true
  }

  /**
   * Handles OUT_OF_ORDER_SEQUENCE_NUMBER, which is expected after a rejected batch. For the oldest batch, it is valid
   * only if the broker lost producer state: either the log's tail was lost, or the broker restarted from a snapshot,
   * which holds only each producer's last batch.
   */
  #onOutOfOrder(batchQueue: BatchQueue, queued: QueuedBatch): void {
    const isOldest = batchQueue.queue[0] === queued
    if (!isOldest || batchQueue.isRewinding) {
      batchQueue.isRewinding = true
      return
    }
    const { lives } = this.#scene
    const hasForgotten = lives.machine > 0 || (this.#plan.inFlightMax > 1 && queued.firstProcessLife < lives.process)
    demand(hasForgotten, () => `${queued.batch.name} with sequence ${queued.baseSequence} came out of order`)
    // The batches in flight may or may not be in the log. Abandon them and continue as a new producer.
    batchQueue.queue = []
    this.#batchQueues.delete(keyOf(batchQueue.topic, batchQueue.partition))
    this.#identity = undefined
  }

  #onConnectionLost(): void {
    for (const batchQueue of this.#batchQueues.values()) {
      if (!batchQueue.topic.isLive) batchQueue.queue = []
      else if (!this.#plan.isIdempotent && !this.#plan.sendsAgain) {
        batchQueue.queue = batchQueue.queue.filter(({ state }) => state === 'waiting')
      }
      batchQueue.rewind()
    }
  }
}

function keyOf(topic: BatchQueue['topic'], partition: number): string {
  return `${topic.id} ${partition}`
}

function targetsOf(topic: BatchQueue['topic']): { topic: BatchQueue['topic']; partition: number }[] {
  return topic.partitions.map((_, partition) => ({ topic, partition }))
}

function answerFor({ responses }: ProduceResponse, batchQueue: BatchQueue) {
  return responses
    .find(({ topicId, partitionResponses }) => {
      return topicId === batchQueue.topic.id && partitionResponses.some(({ index }) => index === batchQueue.partition)
    })
    ?.partitionResponses.find(({ index }) => index === batchQueue.partition)
}
