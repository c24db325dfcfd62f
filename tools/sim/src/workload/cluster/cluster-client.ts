import { Connection, ConnectionError } from '@ottla/client/connection'
import type { Platform } from '@ottla/platform'
import type { SeededRandom } from '@ottla/platform/simulated'
import { errorNameOf } from '@ottla/protocol'
import { fetchApi, listOffsetsApi, metadataApi, produceApi } from '@ottla/protocol/messages'
import { batches, RecordBatchBuilder } from '@ottla/protocol/record'
import { demand } from '../../checkers/violation.ts'
import { type ClusterStage, TOPIC } from './cluster-stage.ts'

const REFRESH_PROBABILITY = 0.1

/**
 * A client on its own simulated machine. It keeps using a partition's leader until a request fails or it randomly
 * refreshes its metadata.
 */
export class ClusterClient {
  readonly #stage: ClusterStage
  readonly #name: string
  readonly #random: SeededRandom
  readonly #platform: Platform
  readonly #connections = new Map<number, Connection>()
  /** Leader IDs by partition, from the last Metadata response. */
  #leaderIds: readonly number[] = []
  #writtenCount = 0
  /** Why the last write was not acknowledged. */
  lastFailure = ''

  constructor(stage: ClusterStage, name: string) {
    this.#stage = stage
    this.#name = name
    this.#random = stage.world.random.fork(name)
    this.#platform = stage.world.node(name).platform
  }

  /** Produces records to random partitions until the run ends. */
  async produce(): Promise<void> {
    while (!this.#stage.isOver) {
      await this.#stage.world.sleep(this.#random.integer(40))
      await this.write(this.#random.integer(this.#stage.plan.partitionCount))
    }
  }

  /** Consumes each partition from its beginning until the run ends. */
  async consume(): Promise<void> {
    const positions = new Array<number>(this.#stage.plan.partitionCount).fill(0)
    while (!this.#stage.isOver) {
      await this.#stage.world.sleep(this.#random.integer(100))
      const index = this.#random.integer(positions.length)
      positions[index] = await this.readFrom(index, positions[index]!)
    }
  }

  /** Reads from random earlier offsets until the run ends, as a consumer that is far behind does. */
  async reread(): Promise<void> {
    const { world, plan, history } = this.#stage
    while (!this.#stage.isOver) {
      await world.sleep(this.#random.integer(400))
      const index = this.#random.integer(plan.partitionCount)
      const offset = this.#random.integer(history.endOf(index) + 1)
      if (offset < history.endOf(index)) await this.readFrom(index, offset)
    }
  }

  /** Produces one record and returns whether it was acknowledged. */
  async write(index: number): Promise<boolean> {
    const value = `${this.#name}/${this.#writtenCount}`
    this.#writtenCount += 1
    const builder = new RecordBatchBuilder()
    builder.append(1_000, null, Buffer.from(value.padEnd(1 + this.#random.integer(300), '.')))
    const records = builder.buildSync()
    this.lastFailure = 'no leader responded'
    const isWritten = await this.atLeader(index, async (leader) => {
      const topicData = [{ topicId: this.#stage.topicId, partitionData: [{ index, records }] }]
      const { responses } = await leader.send(produceApi, { acks: -1, timeoutMs: 2_000, topicData })
      const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
      this.lastFailure = errorNameOf(errorCode)
      if (errorCode !== 0) return undefined
      this.#stage.history.acknowledged(index, baseOffset, value)
      return true
    })
    return isWritten ?? false
  }

  /** Fetches from a partition and returns the next offset. */
  async readFrom(index: number, offset: number): Promise<number> {
    const { history, topicId } = this.#stage
    const next = await this.atLeader(index, async (leader) => {
      // Send the latest known epoch, so that a deposed leader rejects the fetch.
      const currentLeaderEpoch = history.epochOf(index)
      const partition = { partition: index, currentLeaderEpoch, fetchOffset: offset, partitionMaxBytes: 10_000 }
      const topics = [{ topicId, partitions: [partition] }]
      const { responses } = await leader.send(fetchApi, { maxWaitMs: 100, minBytes: 1, topics })
      const { errorCode, records } = responses[0]!.partitions[0]!
      if (errorNameOf(errorCode) === 'OFFSET_OUT_OF_RANGE') {
        // A follower serves Fetch too, and may lag. ListOffsets succeeds only on the leader of this epoch.
        const asked = [{ name: TOPIC, partitions: [{ partitionIndex: index, currentLeaderEpoch, timestamp: -2 }] }]
        const listed = await leader.send(listOffsetsApi, { replicaId: -1, topics: asked })
        demand(listed.topics[0]!.partitions[0]!.errorCode !== 0, () => `${index}@${offset} was read, and is gone`)
      }
      if (errorCode !== 0) return undefined
      if (records === null) return offset
      let end = offset
      for (const batch of batches(records)) {
        for (const record of batch.records()) {
          history.read(index, batch.baseOffset, Buffer.from(record.value!).toString().replace(/\.+$/, ''))
        }
        end = batch.lastOffset + 1
      }
      return end
    })
    return next ?? offset
  }

  /** Returns the topic's partitions in order, from a random broker. Empty if the broker does not respond. */
  async partitions() {
    const found = await this.onAny(async (connection) => {
      const request = { topics: [{ name: TOPIC }], allowAutoTopicCreation: false }
      return (await connection.send(metadataApi, request)).topics[0]!.partitions
    })
    for (const { partitionIndex, leaderEpoch, leaderId } of found ?? []) {
      this.#stage.history.led(partitionIndex, leaderEpoch, leaderId)
    }
    return found?.toSorted((left, right) => left.partitionIndex - right.partitionIndex) ?? []
  }

  /** Returns all topics, including internal ones, from a random broker. Empty if the broker does not respond. */
  topics() {
    return this.topicsOn(this.#random.pick(this.#stage.plan.brokerIds))
  }

  async topicsOn(brokerId: number) {
    const answer = await this.on(brokerId, (connection) => connection.send(metadataApi, { topics: null }))
    return answer?.topics ?? []
  }

  /** Asks one broker for a partition's earliest or latest offset. Returns `undefined` on failure. */
  offsetOn(brokerId: number, name: string, partitionIndex: number, which: 'earliest' | 'latest') {
    return this.on(brokerId, async (connection) => {
      const topics = [{ name, partitions: [{ partitionIndex, timestamp: which === 'latest' ? -1 : -2 }] }]
      const answer = await connection.send(listOffsetsApi, { replicaId: -1, topics })
      const { errorCode, offset } = answer.topics[0]!.partitions[0]!
      return errorCode === 0 ? offset : undefined
    })
  }

  onAny<Result>(act: (connection: Connection) => Promise<Result>): Promise<Result | undefined> {
    return this.on(this.#random.pick(this.#stage.plan.brokerIds), act)
  }

  /**
   * Runs `act` on a connection to the partition's leader. Returns `undefined`, and drops the cached metadata, if there
   * is no reachable leader or `act` returns `undefined`.
   */
  async atLeader<Result>(index: number, act: (leader: Connection) => Promise<Result>): Promise<Result | undefined> {
    if (this.#leaderIds.length === 0 || this.#random.chance(REFRESH_PROBABILITY)) {
      this.#leaderIds = (await this.partitions()).map(({ leaderId }) => leaderId)
    }
    const leaderId = this.#leaderIds[index] ?? -1
    const result = leaderId === -1 ? undefined : await this.on(leaderId, act)
    if (result === undefined) this.#leaderIds = []
    return result
  }

  /** Runs `act` on a connection to the broker. Returns `undefined` if the broker does not respond. */
  async on<Result>(id: number, act: (connection: Connection) => Promise<Result>): Promise<Result | undefined> {
    try {
      return await act(await this.#connectionTo(id))
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      this.#connections.get(id)?.close()
      this.#connections.delete(id)
      return undefined
    }
  }

  async #connectionTo(id: number): Promise<Connection> {
    const known = this.#connections.get(id)
    if (known?.isOpen) return known
    const { network, clock, logger } = this.#platform
    const { node, port } = this.#stage.cluster.node(id)
    const timeouts = { connectTimeoutMs: 1_000, requestTimeoutMs: 5_000 }
    const address = { host: node.name, port, clientId: this.#name }
    const connection = await Connection.open({ network, clock, logger, ...address, ...timeouts })
    this.#connections.set(id, connection)
    return connection
  }
}
