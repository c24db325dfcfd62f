import { assert } from '@ottla/platform'
import { type SeededRandom, ssdLatency } from '@ottla/platform/simulated'
import { checkReplicaCopies, copyOn } from '../../checkers/replica-copies.ts'
import { TieredLedger } from '../../checkers/tiered-ledger.ts'
import { demand } from '../../checkers/violation.ts'
import { type ClusterStage, TOPIC } from '../cluster/cluster-stage.ts'
import { ClusterSteps, PEACE_MS } from '../cluster/cluster-steps.ts'
import { StoreWatch } from './store-watch.ts'
import { TieredClient } from './tiered-client.ts'
import { TieredOperator } from './tiered-operator.ts'
import type { TieredFault, TieredScript, TieredTurn } from './tiered-plan.ts'

/** The times after which a leader gives up the copy of a fenced broker, and after which it repeats a deletion. */
const FENCED_GRACE_MS = 5_000
const SECOND_DELETE_MS = 60_000
/** The remains of a killed upload take two minutes to delete, and a change of leader may start one of them again. */
const CLEANUP_MINUTES_MAX = 5
/** The time for a few rounds of the brokers' background work. */
const ROUNDS_MS = 600
/** The last object of a segment's upload, in either layout. */
const LAST_OBJECT = /\.rsm-manifest$|kafka-tiered-storage\/.*\.log$/
/** The object that describes a partition for a restore. */
const DESCRIPTION = /\.json$/

/**
 * A short run with one tiered topic: rounds of faults, a read of all records, and an action that must empty the store.
 * The brokers wait for a minute in several places. The run skips such waits by freezing all machines, as when a virtual
 * machine is suspended, because an idle minute costs more than the rest of the run.
 */
export class TieredStory {
  readonly #stage: ClusterStage
  readonly #script: TieredScript
  readonly #random: SeededRandom
  readonly #steps: ClusterSteps
  readonly #ledgers: readonly TieredLedger[]
  readonly #operator: TieredOperator
  readonly #watch: StoreWatch
  readonly #producer: TieredClient
  readonly #consumer: TieredClient
  /** The clients that run in the background, and the flag that stops them. */
  #running: Promise<void>[] = []
  #isStopped = false

  constructor(stage: ClusterStage, script: TieredScript) {
    assert(stage.bucket !== undefined, 'a tiered run needs a store')
    this.#stage = stage
    this.#script = script
    this.#random = stage.world.random.fork('tiered story')
    this.#steps = new ClusterSteps(stage)
    this.#ledgers = stage.partitionIndexes.map((index) => new TieredLedger(`${TOPIC}-${index}`))
    this.#operator = new TieredOperator(stage, this.#ledgers)
    this.#watch = new StoreWatch(stage, stage.bucket, this.#ledgers)
    this.#producer = new TieredClient(stage, this.#ledgers, 'producer')
    this.#consumer = new TieredClient(stage, this.#ledgers, 'consumer')
  }

  async play(): Promise<void> {
    const steps = this.#steps
    const isOver = () => this.#isStopped
    await steps.start()
    this.#stage.topicId = await steps.createTopic({ name: TOPIC, configs: { 'retention.ms': '-1' } })
    steps.slowDownLinks()
    this.#startClients(this.#producer.produce(isOver), this.#consumer.consume(isOver), this.#watch.run(isOver))
    await this.#stage.world.sleep(this.#random.integer(1_500))
    const firstLoss = this.#script.turns[0]?.loss
    if (firstLoss !== 'unclean election') await steps.prepareForLoss(firstLoss)
    for (const turn of this.#script.turns) await this.#playTurn(turn)
    await this.#stopClients()
    await this.#checkRecords()
    this.#startClients(this.#producer.produce(isOver))
    await this.#emptyStore()
    this.#watch.countCopies()
    steps.checkLogs()
  }

  #startClients(...clients: Promise<void>[]): void {
    this.#running = clients.map((client) =>
      client.catch((error: unknown) => {
        this.#stage.violation ??= error
      }),
    )
  }

  async #stopClients(): Promise<void> {
    this.#isStopped = true
    await this.#stage.within(PEACE_MS, () => 'the clients finish', this.#steps.finish(this.#running))
    this.#isStopped = false
  }

  async #playTurn({ loss, faults }: TieredTurn): Promise<void> {
    if (loss === 'unclean election') await this.#electUncleanly(faults)
    else {
      await this.#steps.faults.begin({ loss, faults: [] })
      if (loss !== undefined) this.#stage.count('disk losses')
      await this.#inject(faults)
      await this.#steps.faults.wait()
    }
    await this.#steps.makePeace()
    this.#watch.diverged.clear()
  }

  async #inject(faults: readonly TieredFault[]): Promise<void> {
    for (const fault of faults) {
      await this.#steps.faults.wait()
      if (fault === 'delete records') await this.#operator.deleteRecords()
      else if (fault === 'delete records on slow disks') await this.#deleteOnSlowDisks()
      else if (fault === 'expire') await this.#operator.expire()
      else if (fault === 'stall in upload') await this.#stallInUpload()
      else await this.#steps.faults.cause(fault)
    }
  }

  /**
   * Stops a broker while the other brokers keep copying, and then elects it as the leader although its log is stale.
   */
  async #electUncleanly(faults: readonly TieredFault[]): Promise<void> {
    const { world, plan, cluster, machines } = this.#stage
    await this.#steps.makePeace()
    const partitions = await this.#describePartitions()
    const winner = this.#random.pick(partitions[0]!.replicaNodes)
    const indexes = partitions.flatMap((one) => (one.replicaNodes.includes(winner) ? one.partitionIndex : []))
    const ends = indexes.map((index) => {
      const { name, end } = this.#ledgers[index]!
      return Math.min(end, copyOn(cluster.node(winner).node, name).end)
    })
    this.#stage.noteFault(`kill ${winner}, which will win an unclean election`)
    machines.kill(winner)
    await world.sleep(Number(plan.settings['broker.session.timeout.ms']))
    await this.#inject(faults)
    this.#stage.noteFault(`kill all brokers, and elect ${winner} with the ends ${ends}`)
    for (const id of plan.brokerIds.filter((one) => one !== winner)) {
      machines.kill(id)
      this.#watch.diverged.add(id)
    }
    for (const [at, index] of indexes.entries()) this.#ledgers[index]!.truncate(ends[at]!)
    await machines.start(winner, 0)
    await this.#steps.until(`broker ${winner} leads`, () => this.#operator.electUncleanly(winner, indexes))
    this.#stage.count('unclean elections')
    await this.#steps.makePeace()
    this.#watch.diverged.clear()
    // The new leader writes and copies other records at the same offsets.
    await world.sleep(this.#random.integer(2_000))
  }

  /** Deletes all records a few times, while reading a segment for its upload takes long. */
  async #deleteOnSlowDisks(): Promise<void> {
    const { world, plan, cluster } = this.#stage
    const disks = plan.brokerIds.map((id) => cluster.node(id).node.disk)
    for (const disk of disks) disk.latency = { ...ssdLatency, read: [20, 100] }
    for (let left = 3; left > 0; left -= 1) {
      await world.sleep(200 + this.#random.integer(400))
      await this.#operator.deleteRecords(0, this.#ledgers[0]!.end)
    }
    for (const disk of disks) disk.latency = ssdLatency
  }

  /** Freezes a broker at the end of an upload, and resumes it at about the time at which its copy is given up. */
  async #stallInUpload(): Promise<void> {
    const { world, plan, cluster } = this.#stage
    const stalled = new Promise<number>((resolve) => this.#steps.faults.store!.duringUpload(resolve, LAST_OBJECT))
    const id = await Promise.race([stalled, world.sleep(1_000).then(() => undefined)])
    if (id === undefined) return
    this.#stage.noteFault(`stall ${id} in an upload`)
    this.#stage.count('stalls in uploads')
    const { node } = cluster.node(id)
    node.pause()
    await world.sleep(Number(plan.settings['broker.session.timeout.ms']) + this.#random.integer(ROUNDS_MS))
    await this.#freezeAll(FENCED_GRACE_MS, id)
    await world.sleep(this.#random.integer(this.#random.pick([10, 300])))
    node.resume()
  }

  /** Lets time pass without any work. The broker `keptId` stays frozen afterwards. */
  async #freezeAll(durationMs: number, keptId?: number): Promise<void> {
    const { world, cluster } = this.#stage
    const machines = [
      ...[...cluster.nodes].filter(([id]) => id !== keptId).map(([, { node }]) => node),
      ...[this.#producer, this.#consumer, this.#watch].map(({ name }) => world.node(name)),
    ]
    this.#stage.noteFault(`freeze all machines for ${durationMs} ms`)
    for (const machine of machines) machine.pause()
    await world.sleep(durationMs)
    for (const machine of machines) machine.resume()
  }

  async #describePartitions() {
    const { inspector } = this.#steps
    let partitions: Awaited<ReturnType<typeof inspector.partitions>> = []
    await this.#steps.until('a broker describes the topic', async () => {
      partitions = await inspector.partitions()
      return partitions.length > 0
    })
    return partitions
  }

  /** Checks that each partition accepts a record, that all its records can be read, and that its replicas agree. */
  async #checkRecords(): Promise<void> {
    const steps = this.#steps
    for (const [index, ledger] of this.#ledgers.entries()) {
      await steps.until(`${ledger.name} accepts a record`, () => this.#producer.write(index))
      let offset = 0
      await steps.until(`${ledger.name} can be read up to ${ledger.end}`, async () => {
        for (let before = -1; before < offset && offset < ledger.end;) {
          before = offset
          offset = await this.#consumer.read(index, offset)
        }
        return offset >= ledger.end
      })
    }
    await steps.makePeace()
    const partitions = await this.#describePartitions()
    for (const { partitionIndex, replicaNodes } of partitions) {
      const { name, end, kept } = this.#ledgers[partitionIndex]!
      const machines = replicaNodes.map((id) => this.#stage.cluster.node(id).node)
      checkReplicaCopies(name, machines, { start: kept[0]?.offset ?? end, end, deletedBelow: end })
    }
  }

  /** Deletes all remote records while uploads are in flight, and checks that no object and no metadata is left. */
  async #emptyStore(): Promise<void> {
    const { ending, lastFaults } = this.#script
    const steps = this.#steps
    const operator = this.#operator
    const end = async () => {
      if (ending === 'delete topic') return operator.deleteTopic()
      if (ending === 'turn tiering off') return operator.turnTieringOff()
      for (const index of this.#ledgers.keys()) if (!(await operator.deleteRecords(index, -1))) return false
      return true
    }
    await this.#inject(lastFaults)
    await steps.faults.wait()
    this.#stage.noteFault(ending)
    await end()
    await steps.faults.wait()
    await steps.endFaults()
    await this.#stopClients()
    await steps.makePeace()
    await steps.until(`the operator can ${ending}`, end)
    const mayStay = (key: string) => ending === 'delete records' && DESCRIPTION.test(key)
    for (let minutes = 0; ; minutes += 1) {
      await steps.makePeace()
      await this.#stage.world.sleep(ROUNDS_MS)
      const remains = this.#watch.findRemains(mayStay)
      if (remains === undefined) return
      demand(minutes < CLEANUP_MINUTES_MAX, () => `${minutes} minutes after "${ending}", ${remains}`)
      await this.#freezeAll(SECOND_DELETE_MS)
    }
  }
}
