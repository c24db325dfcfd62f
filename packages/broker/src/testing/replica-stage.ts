import { World } from '@ottla/platform/simulated'
import { errorNameOf, type Uuid } from '@ottla/protocol'
import { createTopicsApi, fetchApi, metadataApi, produceApi } from '@ottla/protocol/messages'
import { batches, RecordBatchBuilder, type RecordBatchOptions } from '@ottla/protocol/record'
import { SimulatedCluster } from './simulated-cluster.ts'

type Settings = Readonly<Record<string, string>>
interface Write extends RecordBatchOptions {
  readonly key?: string
  readonly transactionalId?: string | null
  readonly acks?: number
  readonly partition?: number
}

/** Node 9 is the controller, and a broker without replicas that reports the cluster's state. */
export const OBSERVER = 9

/** A simulated cluster in which brokers 1 and 2, or the given ones, hold the replicas of the topic `t`. */
export class ReplicaStage {
  readonly world: World
  readonly cluster: SimulatedCluster
  /** The id of the topic that was created last. */
  topicId: Uuid = ''

  static async run(
    settings: Settings,
    body: (stage: ReplicaStage) => Promise<void>,
    world = new World('replicas'),
    brokerIds = [1, 2],
  ): Promise<void> {
    const cluster = await SimulatedCluster.prepare(world, {
      controllerIds: [OBSERVER],
      brokerIds: [...brokerIds, OBSERVER],
      settings: { 'auto.leader.rebalance.enable': 'false' },
      settingsOf: (id) => (id === OBSERVER ? {} : settings),
    })
    await world.run(async () => {
      for (const id of brokerIds) await cluster.node(id).format()
      await cluster.start()
      await body(new ReplicaStage(world, cluster))
    })
  }

  private constructor(world: World, cluster: SimulatedCluster) {
    this.world = world
    this.cluster = cluster
  }

  async create(settings: Settings = {}, replicas = [[1, 2]], name = 't'): Promise<void> {
    const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value }))
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }]
    const connection = await this.cluster.connect(OBSERVER)
    this.topicId = (await connection.send(createTopicsApi, { topics, timeoutMs: 20_000 })).topics[0]!.topicId
    await this.world.sleep(1_000)
  }

  /** Returns the leader and the ISR, as in `1: 1,2`. */
  async state(partition = 0): Promise<string> {
    const connection = await this.cluster.connect(OBSERVER)
    const { topics } = await connection.send(metadataApi, { topics: [{ name: 't' }] })
    connection.close()
    const { leaderId, isrNodes } = topics[0]!.partitions[partition]!
    return `${leaderId}: ${isrNodes.toSorted((left, right) => left - right)}`
  }

  /** Waits for a state, and then until the brokers have learned of it. */
  async until(state: string, partition = 0): Promise<void> {
    await this.cluster.until(`the state is ${state}`, async () => {
      const isReached = (await this.state(partition)) === state
      await this.world.sleep(500)
      return isReached
    })
  }

  /** Writes one record, and returns the error name. */
  async write(
    id: number,
    value: string | null,
    { key = 'k', acks = -1, partition = 0, transactionalId = null, ...producer }: Write = {},
  ) {
    const builder = new RecordBatchBuilder(producer)
    builder.append(this.cluster.node(id).node.time.wallMs, Buffer.from(key), value === null ? null : Buffer.from(value))
    const topicData = [{ topicId: this.topicId, partitionData: [{ index: partition, records: builder.buildSync() }] }]
    const connection = await this.cluster.connect(id)
    const { responses } = await connection.send(produceApi, { transactionalId, acks, timeoutMs: 20_000, topicData })
    connection.close()
    return errorNameOf(responses[0]!.partitionResponses[0]!.errorCode)
  }

  /** Reads the values as a consumer does. The name of an error is the last element. */
  async read(id: number, fetchOffset = 0, partition = 0): Promise<(string | null)[]> {
    const connection = await this.cluster.connect(id)
    const values: (string | null)[] = []
    for (let offset = fetchOffset; ;) {
      const topics = [
        { topicId: this.topicId, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: 1_000 }] },
      ]
      const { errorCode, records } = (await connection.send(fetchApi, { topics })).responses[0]!.partitions[0]!
      if (errorCode !== 0) return [...values, errorNameOf(errorCode)]
      if (!records?.length) return values
      for (const batch of batches(records)) {
        for (const cursor = batch.recordCursor(); cursor.moveNext();)
          values.push(cursor.value && Buffer.from(cursor.value).toString())
        offset = batch.lastOffset + 1
      }
    }
  }
}
