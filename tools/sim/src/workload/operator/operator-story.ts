import type { SimulatedCluster } from '@ottla/broker/testing'
import { Client } from '@ottla/client'
import { recoverQuorum } from '@ottla/log-tools/storage'
import { overwriteContent } from '@ottla/platform'
import type { SeededRandom, World } from '@ottla/platform/simulated'
import { electLeadersApi } from '@ottla/protocol/messages'
import { demand } from '../../checkers/violation.ts'
import { ClusterMachines } from '../cluster/cluster-machines.ts'
import { loseDisks } from '../cluster/disk-losses.ts'
import { localStartOn } from '../tiered/stored-records.ts'

export const NODE_IDS = [1, 2, 3]
const PARTITIONS = [0, 1, 2]
const TOPIC = 'orders'
const TIERED = { 'remote.storage.enable': 'true', 'local.retention.ms': '1500', 'internal.segment.bytes': '1000' }
const UNCLEAN = 1

export function drawOperatorPlan(random: SeededRandom) {
  const drawAction = () => ({
    kind: random.pick(['wipe a node', 'restore a backup', 'wipe the other nodes'] as const),
    nodeId: random.pick(NODE_IDS),
    /** Whether the node is stopped, rather than killed. */
    isClean: random.chance(0.5),
  })
  const actions = Array.from({ length: 1 + random.integer(3) }, drawAction)
  return { isTiered: random.chance(0.5), hasElr: random.chance(0.7), actions }
}

type OperatorPlan = ReturnType<typeof drawOperatorPlan>
type Action = OperatorPlan['actions'][number]

/** Each action begins when all replicas are in sync, as the manual demands, and ends with a read of all records. */
export class OperatorStory {
  readonly #world: World
  readonly #cluster: SimulatedCluster
  readonly #plan: OperatorPlan
  readonly #machines: ClusterMachines
  readonly #random: SeededRandom
  readonly #acknowledged: { partition: number; offset: number; value: string }[] = []
  #isWriting = true

  constructor(world: World, cluster: SimulatedCluster, plan: OperatorPlan) {
    this.#world = world
    this.#cluster = cluster
    this.#plan = plan
    this.#machines = new ClusterMachines(world, cluster)
    this.#random = world.random.fork('operator')
  }

  /** Returns the number of acknowledged records. */
  async play(): Promise<number> {
    await this.#cluster.start()
    await this.#createTopic(this.#plan.isTiered ? TIERED : {})
    await Promise.all([this.#operate(), this.#withClient((client) => this.#write(client))])
    if (this.#plan.isTiered) await this.#restoreFromStore()
    await this.#checkRecords()
    return this.#acknowledged.length
  }

  async #operate(): Promise<void> {
    await this.#untilInSync()
    for (const action of this.#plan.actions) {
      await this.#wait()
      if (action.kind === 'wipe a node') await this.#wipeNode(action)
      else if (action.kind === 'restore a backup') await this.#restoreBackup(action)
      else await this.#recoverFrom(action)
      await this.#untilInSync()
      await this.#checkRecords()
    }
    this.#isWriting = false
  }

  async #wipeNode(action: Action): Promise<void> {
    await this.#stop(action)
    this.#wipe(action.nodeId)
    await this.#wait()
    await this.#machines.startAll()
  }

  async #restoreBackup(action: Action): Promise<void> {
    const { node } = this.#cluster.node(action.nodeId)
    const { volume } = node.disk
    await this.#stop(action)
    const backup = Array.from(volume.files(), ({ path }) => ({ path, bytes: volume.content(path).slice() }))
    await this.#machines.startAll()
    await this.#untilInSync()
    await this.#wait()
    await this.#stop(action)
    this.#wipe(action.nodeId)
    const { disk } = node.restart()
    for (const { path, bytes } of backup) {
      await disk.makeDirectory(path.slice(0, path.lastIndexOf('/')))
      await overwriteContent(disk, path, bytes)
    }
    volume.settle()
    await this.#machines.startAll()
  }

  async #recoverFrom(action: Action): Promise<void> {
    const { nodeId } = action
    const lost = NODE_IDS.filter((id) => id !== nodeId)
    for (const id of lost) this.#wipe(id)
    await this.#wait()
    await this.#stop(action)
    const { node, directory } = this.#cluster.node(nodeId)
    const role = { nodeId, isController: true, hasStaticVoters: true, controllerEndpoint: undefined }
    const settings = { ...role, logDirs: [directory], metadataLogDir: directory }
    await recoverQuorum(settings, { from: [], isDryRun: false }, node.restart())
    const last = this.#random.pick(lost)
    await this.#machines.startAll((id) => id === last)
    await this.#machines.startAll()
    await this.#wait()
    const election = { electionType: UNCLEAN, topicPartitions: null, timeoutMs: 20_000 }
    await this.#withClient((client) => client.send(electLeadersApi, election))
  }

  /** Loses all nodes after the last record has been copied, and creates the topic as `ottla tiered restore` does. */
  async #restoreFromStore(): Promise<void> {
    const ends = PARTITIONS.map((number) => this.#acknowledged.findLast(({ partition }) => partition === number))
    await this.#cluster.until('all records are in the store', () =>
      ends.every(
        (last) => !last || localStartOn(this.#cluster.node(1).node, `${TOPIC}-${last.partition}`) > last.offset,
      ),
    )
    const { id, partitions } = await this.#withClient((client) => client.topic(TOPIC))
    const leaderEpoch = Math.max(...partitions.map((partition) => partition.leaderEpoch ?? 0)) + 1
    for (const nodeId of NODE_IDS) this.#wipe(nodeId)
    await this.#machines.startAll()
    await this.#createTopic({ ...TIERED, 'remote.log.restore.from': `${id}:${leaderEpoch}` })
    await this.#world.sleep(this.#random.integer(200))
    this.#machines.kill(this.#random.pick(NODE_IDS))
    await this.#machines.startAll()
    await this.#untilInSync()
  }

  async #write(client: Client): Promise<void> {
    const producer = client.producer({ deliveryTimeoutMs: 300_000, maxBlockMs: 300_000 })
    const writeTo = async (partition: number) => {
      for (let number = 0; this.#isWriting; number++) {
        const value = `order ${number}`
        const [written] = await producer.send(TOPIC, [{ partition, value }])
        this.#acknowledged.push({ partition, offset: written!.offset, value })
        await client.clock.sleep(this.#random.integer(400))
      }
    }
    await Promise.all(PARTITIONS.map(writeTo))
    await producer.close()
  }

  #checkRecords(): Promise<void> {
    const expected = [...this.#acknowledged]
    return this.#withClient(async (client) => {
      const found = new Map<string, string>()
      for (const partition of PARTITIONS) {
        for await (const { offset, value } of client.read({ topic: TOPIC, partition, from: 0, until: 'end' })) {
          found.set(`${partition} ${offset}`, Buffer.from(value!).toString())
        }
      }
      for (const { partition, offset, value } of expected) {
        const stored = found.get(`${partition} ${offset}`)
        demand(stored === value, () => `${TOPIC}-${partition} has ${stored} at offset ${offset}, instead of ${value}`)
      }
    })
  }

  #untilInSync(): Promise<void> {
    return this.#withClient(({ admin }) =>
      this.#cluster.until('all replicas are in sync', async () => {
        await this.#world.sleep(300)
        const topics = await admin.topics.list()
        const isWhole = topics.every(({ partitions }) => partitions.every(({ isr }) => isr.length === NODE_IDS.length))
        return isWhole && topics.length === (this.#plan.isTiered ? 2 : 1)
      }),
    )
  }

  #createTopic(configs: Record<string, string>): Promise<void> {
    const topic = { name: TOPIC, partitions: PARTITIONS.length, replicationFactor: NODE_IDS.length, configs }
    return this.#withClient(({ admin }) => admin.createTopic(topic))
  }

  async #stop({ nodeId, isClean }: Action): Promise<void> {
    if (isClean) await this.#cluster.node(nodeId).stop()
    this.#machines.kill(nodeId)
  }

  #wipe(id: number): void {
    this.#machines.kill(id)
    loseDisks(this.#cluster.node(id).node.disk)
  }

  #wait(): Promise<void> {
    return this.#world.sleep(this.#random.integer(this.#random.pick([20, 3_000])))
  }

  async #withClient<T>(use: (client: Client) => Promise<T>): Promise<T> {
    const bootstrapServers = Array.from(this.#cluster.nodes.values(), ({ node, port }) => `${node.name}:${port}`).join()
    const client = new Client({ bootstrapServers, platform: this.#world.node('operator').platform })
    const result = await use(client)
    await client.close()
    return result
  }
}
