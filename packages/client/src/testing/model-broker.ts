import type { Network, Socket } from '@ottla/platform'
import { type ApiSpec, type ErrorName, errorCodes, type MessageInput, type Uuid, uuidFromBytes } from '@ottla/protocol'
import {
  addOffsetsToTxnApi,
  addPartitionsToTxnApi,
  describeProducersApi,
  endTxnApi,
  findCoordinatorApi,
  initProducerIdApi,
  metadataApi,
  produceApi,
  txnOffsetCommitApi,
} from '@ottla/protocol/messages'
import { BatchView, sequenceAfter } from '@ottla/protocol/record'
import { ScriptedBroker, type ScriptedRequest } from './scripted-broker.ts'

/** A fault to inject instead of accepting and acknowledging a batch. */
export type Fault =
  /** The batch is appended, and the connection breaks before the response. */
  | 'lose-answer'
  /** The batch is not appended, and the connection breaks. */
  | 'lose-request'
  /**
   * The batch is appended, but the broker returns NOT_LEADER_OR_FOLLOWER, as when it loses leadership during
   * replication.
   */
  | 'lose-leadership'
  /** The batch is appended, and no response is sent. */
  | 'stay-silent'
  | ErrorName

export interface ArrivedBatch {
  readonly partition: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly values: readonly string[]
  readonly sizeBytes: number
}

interface ProducerState {
  epoch: number
  /** The last five batches, oldest first. */
  batches: { readonly baseSequence: number; readonly lastSequence: number; readonly offset: number }[]
}

/** The first Produce version with leader hints (KIP-951). */
const HINTS_FROM = 10
const RECORDS_BYTES_MAX = 1 << 24
const topicId: Uuid = uuidFromBytes(new Uint8Array(16).fill(7), 0)
const text = new TextDecoder()

/**
 * A model broker for producer tests. It has one topic, applies Kafka's sequence rules, and injects faults on demand. It
 * responds to each connection in order.
 */
export class ModelBroker {
  /** The record values of each partition. */
  readonly logs: string[][]
  readonly arrived: ArrivedBatch[] = []
  /** The first byte of each header of each received record. */
  readonly headers: number[][] = []
  /** The API names of the received requests, except Metadata. */
  readonly requests: string[] = []
  metadataCount = 0
  fault: (batch: ArrivedBatch) => Fault | undefined = () => undefined
  /** Chooses an error for requests other than Produce and Metadata. */
  rejection: (name: string, nodeId: number) => ErrorName | undefined = () => undefined
  /** The node id that FindCoordinator returns. */
  coordinatorId = 1
  /** The nodes whose metadata lags, and that still name themselves as the coordinator. */
  readonly staleNodes = new Set<number>()
  /** The epoch that the next InitProducerId returns. */
  producerEpoch = 0
  readonly #topic: string
  readonly #producers: Map<number, ProducerState>[]
  /** The nodes; node id 1 is at index 0. */
  readonly #brokers: readonly ScriptedBroker[]
  #addresses: { readonly host: string; readonly port: number }[] = []
  readonly #leaders: { leaderId: number; leaderEpoch: number }[]
  #nextProducerId = 1000

  constructor(options: {
    readonly topic: string
    readonly partitionCount?: number
    readonly nodeCount?: number
    readonly versions?: readonly [number, number, number][]
  }) {
    const { topic, partitionCount = 1, nodeCount = 1, versions = everyVersion } = options
    this.#topic = topic
    this.logs = Array.from({ length: partitionCount }, () => [])
    this.#producers = this.logs.map(() => new Map())
    this.#leaders = this.logs.map(() => ({ leaderId: 1, leaderEpoch: 0 }))
    this.#brokers = Array.from({ length: nodeCount }, () => new ScriptedBroker({ versions }))
  }

  addPartition(): void {
    this.logs.push([])
    this.#producers.push(new Map())
    this.#leaders.push({ leaderId: 1, leaderEpoch: 0 })
  }

  /** Starts all nodes and returns the address of the first. */
  async listen(network: Network, host?: string): Promise<string> {
    for (const [index, broker] of this.#brokers.entries()) {
      this.#addresses.push(await broker.listen(network, host))
      void this.#serve(index + 1, broker)
    }
    return `${this.#addresses[0]!.host}:${this.#addresses[0]!.port}`
  }

  /** Moves a partition's leadership to the next node, which has the entire log. */
  moveLeader(partition: number): void {
    const leader = this.#leaders[partition]!
    leader.leaderId = (leader.leaderId % this.#brokers.length) + 1
    leader.leaderEpoch += 1
  }

  /** Simulates a restart: keeps only each producer's last batch, or no producer state with `isWhole`. */
  forget({ isWhole = false } = {}): void {
    for (const producers of this.#producers) {
      if (isWhole) producers.clear()
      for (const state of producers.values()) state.batches.splice(0, state.batches.length - 1)
    }
  }

  async close(): Promise<void> {
    for (const broker of this.#brokers) await broker.close()
  }

  async #serve(nodeId: number, broker: ScriptedBroker): Promise<void> {
    for (;;) this.#handle(await broker.next(), nodeId)
  }

  #handle(request: ScriptedRequest, nodeId: number): void {
    const { apiKey } = request.header
    if (apiKey === metadataApi.key) {
      this.#answerMetadata(request)
      return
    }
    const name = request.header.api?.name ?? String(apiKey)
    this.requests.push(name)
    const rejected = this.rejection(name, nodeId)
    const errorCode = rejected === undefined ? 0 : errorCodes[rejected]
    const answer = <Response>(
      api: ApiSpec<unknown, Response> | ApiSpec<never, Response>,
      response: MessageInput<Response>,
    ) => request.answer(api as ApiSpec<unknown, Response>, response)
    const { host, port } = this.#addresses[0]!
    switch (apiKey) {
      case produceApi.key:
        this.#produce(request, nodeId)
        break
      case findCoordinatorApi.key: {
        const found = { nodeId: this.staleNodes.has(nodeId) ? nodeId : this.coordinatorId, host, port, errorCode }
        answer(findCoordinatorApi, request.header.apiVersion < 4 ? found : { coordinators: [found] })
        break
      }
      case initProducerIdApi.key:
        answer(initProducerIdApi, { errorCode, producerId: this.#nextProducerId++, producerEpoch: this.producerEpoch })
        break
      case describeProducersApi.key:
        answer(describeProducersApi, { topics: [{ name: this.#topic, partitions: this.#describeProducers(request) }] })
        break
      case addPartitionsToTxnApi.key: {
        const asked = addPartitionsToTxnApi.request.read(request.body, request.header.apiVersion)
        answer(addPartitionsToTxnApi, {
          resultsByTopicV3AndBelow: asked.v3AndBelowTopics.map(({ name: topic, partitions }) => ({
            name: topic,
            resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode: errorCode })),
          })),
        })
        break
      }
      case addOffsetsToTxnApi.key:
        answer(addOffsetsToTxnApi, { errorCode })
        break
      case txnOffsetCommitApi.key:
        answer(txnOffsetCommitApi, { topics: [{ name: this.#topic, partitions: [{ partitionIndex: 0, errorCode }] }] })
        break
      case endTxnApi.key: {
        const { producerEpoch } = endTxnApi.request.read(request.body, request.header.apiVersion)
        const isCurrent = producerEpoch === this.producerEpoch
        answer(endTxnApi, { errorCode: isCurrent ? errorCode : errorCodes.INVALID_PRODUCER_EPOCH })
        break
      }
      default:
        throw new Error(`the model has no ${name}`)
    }
  }

  get #endpoints() {
    return this.#addresses.map(({ host, port }, index) => ({ nodeId: index + 1, host, port }))
  }

  #answerMetadata(request: ScriptedRequest): void {
    this.metadataCount += 1
    if (metadataApi.request.read(request.body, request.header.apiVersion).topics?.length === 0) {
      request.answer(metadataApi, { brokers: this.#endpoints, controllerId: 1 })
      return
    }
    request.answer(metadataApi, {
      brokers: this.#endpoints,
      controllerId: 1,
      topics: [
        {
          name: this.#topic,
          topicId,
          partitions: this.logs.map((_, partitionIndex) => ({ partitionIndex, ...this.#leaders[partitionIndex] })),
        },
      ],
    })
  }

  #produce(request: ScriptedRequest, nodeId: number): void {
    const { topicData, acks } = produceApi.request.read(request.body, request.header.apiVersion)
    let isLost = false
    let isSilent = false
    const partitionResponses = topicData.flatMap(({ partitionData }) =>
      partitionData.map(({ index, records: bytes }) => {
        const view = new BatchView(bytes!.slice())
        const records = [...view.decodedRecordsSync(RECORDS_BYTES_MAX)]
        for (const { headers } of records) this.headers.push(headers.map(({ value }) => value?.[0] ?? -1))
        const arrived: ArrivedBatch = {
          partition: index,
          producerId: view.producerId,
          producerEpoch: view.producerEpoch,
          baseSequence: view.baseSequence,
          values: records.map(({ value }) => text.decode(value ?? new Uint8Array(0))),
          sizeBytes: bytes!.length,
        }
        this.arrived.push(arrived)
        const currentLeader = this.#leaders[index]!
        if (currentLeader.leaderId !== nodeId) {
          const hint = request.header.apiVersion >= HINTS_FROM ? { currentLeader } : {}
          return { index, errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, ...hint }
        }
        const fault = this.fault(arrived)
        if (fault === 'lose-answer' || fault === 'lose-request') isLost = true
        if (fault === 'stay-silent') isSilent = true
        switch (fault) {
          case undefined:
          case 'lose-answer':
          case 'stay-silent':
            return { index, ...this.#append(arrived) }
          case 'lose-leadership':
            return { index, errorCode: this.#append(arrived).errorCode ?? errorCodes.NOT_LEADER_OR_FOLLOWER }
          case 'lose-request':
            return { index }
          default:
            return { index, errorCode: errorCodes[fault] }
        }
      }),
    )
    if (isLost) closeAbruptly(request.socket)
    else if (acks !== 0 && !isSilent) {
      const responses = [{ name: this.#topic, topicId, partitionResponses }]
      const hasHints = request.header.apiVersion >= HINTS_FROM
      request.answer(produceApi, { responses, ...(hasHints && { nodeEndpoints: this.#endpoints }) })
    }
  }

  /**
   * Applies Kafka's rules: a duplicate batch is not written again, and an unknown producer may start at any sequence.
   */
  #append(batch: ArrivedBatch): { readonly errorCode?: number; readonly baseOffset?: number } {
    const { partition, producerId, producerEpoch, baseSequence, values } = batch
    const log = this.logs[partition]!
    const offset = log.length
    if (producerId >= 0) {
      const producers = this.#producers[partition]!
      let state = producers.get(producerId)
      const lastSequence = sequenceAfter(baseSequence, values.length - 1)
      if (state !== undefined && producerEpoch < state.epoch) return { errorCode: errorCodes.INVALID_PRODUCER_EPOCH }
      if (state !== undefined && producerEpoch > state.epoch) {
        if (baseSequence !== 0) return { errorCode: errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER }
        state = undefined
      }
      const known = state?.batches.find(
        (batch) => batch.baseSequence === baseSequence && batch.lastSequence === lastSequence,
      )
      if (known !== undefined) return { baseOffset: known.offset }
      const last = state?.batches.at(-1)
      if (last !== undefined && baseSequence !== sequenceAfter(last.lastSequence, 1)) {
        return { errorCode: errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER }
      }
      const batches = [...(state?.batches ?? []), { baseSequence, lastSequence, offset }].slice(-5)
      producers.set(producerId, { epoch: producerEpoch, batches })
    }
    log.push(...values)
    return { baseOffset: offset }
  }

  #describeProducers(request: ScriptedRequest) {
    const { topics } = describeProducersApi.request.read(request.body, request.header.apiVersion)
    return topics[0]!.partitionIndexes.map((partitionIndex) => ({
      partitionIndex,
      activeProducers: [...this.#producers[partitionIndex]!].map(([producerId, { epoch, batches }]) => ({
        producerId,
        producerEpoch: epoch,
        lastSequence: batches.at(-1)!.lastSequence,
      })),
    }))
  }
}

function closeAbruptly(socket: Socket): void {
  socket.destroy()
}

/** The API versions of Apache Kafka 2.1. */
export const versionsOfKafka21: readonly [number, number, number][] = [
  [produceApi.key, 0, 7],
  [metadataApi.key, 0, 7],
  [findCoordinatorApi.key, 0, 2],
  [18, 0, 2],
  [initProducerIdApi.key, 0, 1],
  [addPartitionsToTxnApi.key, 0, 1],
  [addOffsetsToTxnApi.key, 0, 1],
  [endTxnApi.key, 0, 1],
  [txnOffsetCommitApi.key, 0, 2],
]

const everyVersion: readonly [number, number, number][] = [
  [produceApi.key, 0, 13],
  [metadataApi.key, 0, 13],
  [findCoordinatorApi.key, 0, 6],
  [18, 0, 4],
  [initProducerIdApi.key, 0, 5],
  [addPartitionsToTxnApi.key, 0, 3],
  [addOffsetsToTxnApi.key, 0, 4],
  [endTxnApi.key, 0, 5],
  [txnOffsetCommitApi.key, 0, 5],
  [describeProducersApi.key, 0, 0],
]
