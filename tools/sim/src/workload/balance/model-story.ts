import { metadataLogConfig, type RunningController, startController, testConfig } from '@ottla/broker/testing'
import type { SeededRandom, SimulatedNode, World } from '@ottla/platform/simulated'
import { asExtension, extensionIn } from '@ottla/protocol'
import {
  alterPartitionReassignmentsRequest,
  createTopicsRequest,
  incrementalAlterConfigsRequest,
  listPartitionReassignmentsRequest,
} from '@ottla/protocol/messages'
import { balancerQuery, balancerReport } from '@ottla/protocol/records'
import { DEFAULT_STORAGE_CONFIG, LogManager, synchronousCodecs } from '@ottla/storage'
import { checkEvenSpread } from '../../checkers/even-spread.ts'
import { demand } from '../../checkers/violation.ts'
import { CONTEXT, ModelBrokers } from './model-brokers.ts'
import type { ModelEvent, ModelPlan } from './model-plan.ts'
import { MIN_ISR, MoveChecker } from './move-checker.ts'

const TICK_MS = 1_000
const DEAD_MS = 30_000
const DISK_WINDOW_MS = 60_000
const DISK_TOLERANCE = 0.2
const SETTLE_MS = 3_600_000
const LATE_CORRECTIONS_MAX = 3
const [TOPIC, BROKER] = [2, 4]
const [SET, APPEND] = [0, 2]
const OPERATOR_RATE = ['follower.replication.throttled.rate', '1000'] as const
const OPERATOR_LIST = ['leader.replication.throttled.replicas', '1:1000'] as const

/** Plays the events of a plan against a real controller, and checks that the balancer converges and then stays still. */
export class ModelStory {
  readonly #world: World
  readonly #plan: ModelPlan
  readonly #random: SeededRandom
  readonly #node: SimulatedNode
  readonly #model: ModelBrokers
  readonly #checker: MoveChecker
  /** The brokers that are dead or drained. */
  readonly #gone = new Set<number>()
  #running!: RunningController
  #clusterId = ''
  #violation: unknown
  #acknowledgedCount = 0
  #tickCount = 0

  constructor(world: World, plan: ModelPlan) {
    this.#world = world
    this.#plan = plan
    this.#random = world.random.fork('story')
    this.#node = world.node('controller')
    this.#model = new ModelBrokers(world)
    this.#checker = new MoveChecker(plan.movesMax)
  }

  get counts(): Record<string, number> {
    return { acknowledged: this.#acknowledgedCount, ...this.#checker.counts }
  }

  async play(): Promise<void> {
    const { brokerCount, topicCount, partitionsPerTopic: numPartitions, events } = this.#plan
    await this.#startController()
    for (let count = 0; count < brokerCount; count += 1) await this.#cause('add')
    await this.#wait(2 * TICK_MS)
    for (let index = 0; index < topicCount; index += 1) {
      const topics = [{ name: `topic-${index}`, numPartitions, replicationFactor: 3 }]
      await this.#running.controller.createTopics(createTopicsRequest.create({ topics }), CONTEXT)
      if (index % 100 === 99) await this.#wait(TICK_MS)
    }
    await this.#alter(BROKER, '1', ...OPERATOR_RATE)
    await this.#alter(TOPIC, 'topic-0', ...OPERATOR_LIST)
    await this.#alter(BROKER, '', 'balancer.enable', 'true')
    for (const event of events) {
      await this.#cause(event)
      await this.#wait(this.#random.between([TICK_MS, 15 * TICK_MS]))
    }
    await this.#settle()
    await this.#checkRest()
    const [error] = this.#world.log.errors()
    demand(error === undefined, () => `the controller has logged an error: ${JSON.stringify(error)}`)
    await this.#running.stop()
  }

  /**
   * Checks that the balancer stays still. Its averaged sizes still ripple slightly, so a real imbalance that is right at
   * a threshold can be corrected late. Such moves must even out the true sizes, which moves caused by noise would not.
   */
  async #checkRest(): Promise<void> {
    for (let lateCount = 0; ; lateCount += 1) {
      this.#checkResult()
      const { moveCount } = this.#checker
      const { image } = this.#running.metadata
      await this.#wait(2 * DISK_WINDOW_MS)
      if (this.#checker.moveCount === moveCount) {
        demand(this.#running.metadata.image.offset === image.offset, () => 'the controller still writes metadata')
        return
      }
      await this.#settle()
      const isMoreEven = this.#model.sumSquaredLoads(this.#running.metadata.image) < this.#model.sumSquaredLoads(image)
      demand(
        isMoreEven && lateCount < LATE_CORRECTIONS_MAX,
        () => `${this.#checker.moveCount - moveCount} moves followed the end`,
      )
    }
  }

  async #cause(event: ModelEvent): Promise<void> {
    const { rackCount } = this.#plan
    const { brokers } = this.#model
    const remaining = this.#random.shuffled([...brokers.values()].filter(({ id }) => !this.#gone.has(id)))
    const setUp = (chosen: typeof remaining, isUp: boolean) => {
      for (const broker of chosen) broker.isUp = isUp
    }
    switch (event) {
      case 'add':
        return this.#model.register(
          this.#running,
          this.#clusterId,
          rackCount === 0 ? null : `rack-${brokers.size % rackCount}`,
        )
      case 'die':
        this.#gone.add(remaining[0]!.id)
        return setUp(remaining.slice(0, 1), false)
      case 'drain':
        this.#gone.add(remaining[0]!.id)
        return this.#alter(BROKER, '', 'balancer.drain.brokers', String(remaining[0]!.id), APPEND)
      case 'bounce':
        setUp(remaining.slice(0, 1), false)
        await this.#wait(this.#random.between([TICK_MS, 2 * DEAD_MS]))
        return setUp(remaining.slice(0, 1), true)
      case 'failover':
        this.#node.crash()
        return this.#startController()
      case 'pause':
        return this.#pause()
      case 'operator':
        return this.#reassignAsOperator(remaining.map(({ id }) => id))
      case 'outage': {
        await this.#settle()
        const lost = remaining.slice(0, Math.ceil(brokers.size / 3))
        setUp(lost, false)
        await this.#until('the controller notices the outage', () =>
          lost.some(({ id }) => this.#running.metadata.image.brokers.get(id)!.isFenced),
        )
        const { moveCount } = this.#checker
        await this.#wait(2 * DEAD_MS)
        demand(
          this.#checker.moveCount === moveCount,
          () => `the balancer moved replicas while ${lost.length} brokers were down`,
        )
        return setUp(lost, true)
      }
    }
  }

  async #pause(): Promise<void> {
    await this.#alter(BROKER, '', 'balancer.paused', 'true')
    const { moveCount } = this.#checker
    await this.#wait(5 * TICK_MS)
    demand(this.#checker.moveCount === moveCount, () => 'a paused balancer has started a move')
    demand(this.#checker.inFlightCount === 0, () => 'a paused balancer has moves in flight')
    await this.#alter(BROKER, '', 'balancer.paused', 'false')
  }

  /** Runs a reassignment that takes long, pauses the balancer meanwhile, and checks that the reassignment is intact. */
  async #reassignAsOperator(brokerIds: readonly number[]): Promise<void> {
    const read = (index: number) => this.#running.metadata.image.topicsByName.get('topic-0')!.partitions[index]!
    const partitionIndex = this.#random.integer(this.#plan.partitionsPerTopic)
    // The balancer is paused so that it does not start a move of this partition at the same moment.
    await this.#alter(BROKER, '', 'balancer.paused', 'true')
    await this.#wait(3 * TICK_MS)
    const name = `topic-0/${partitionIndex}`
    const { replicas: before, isr } = read(partitionIndex)
    const leaving = before.find((id) => !isr.includes(id)) ?? before[2]
    const replicas = [...before.filter((id) => id !== leaving), brokerIds.find((id) => !before.includes(id))!]
    this.#checker.operatorPartition = name
    this.#model.stalled.add(name)
    const topics = [{ name: 'topic-0', partitions: [{ partitionIndex, replicas }] }]
    await this.#running.controller.alterPartitionReassignments(
      alterPartitionReassignmentsRequest.create({ topics }),
      CONTEXT,
    )
    const started = read(partitionIndex).replicas.join()
    await this.#alter(BROKER, '', 'balancer.paused', 'false')
    await this.#wait(20 * TICK_MS)
    await this.#pause()
    const { replicas: now, addingReplicas } = read(partitionIndex)
    demand(now.join() === started && addingReplicas.length === 1, () => `the operator's ${started} has become ${now}`)
    this.#model.stalled.delete(name)
    await this.#until(
      "the operator's reassignment ends",
      () => read(partitionIndex).addingReplicas.join() !== addingReplicas.join(),
    )
    this.#checker.operatorPartition = undefined
  }

  /** Waits until the balancer has been idle for longer than it waits between two plans for disk use. */
  async #settle(): Promise<void> {
    let [moveCount, busyMs] = [-1, 0]
    let state = ''
    const request = listPartitionReassignmentsRequest.create({
      topics: [],
      unknownTags: asExtension(balancerQuery, {}),
    })
    await this.#until(
      () => `the balancer converges; it reports ${state}`,
      async () => {
        await this.#wait(4 * TICK_MS)
        const report = extensionIn(
          balancerReport,
          await this.#running.controller.listPartitionReassignments(request, CONTEXT),
        )!
        state = JSON.stringify({ ...report, moves: report.moves.length })
        if (report.state !== 'balanced' || moveCount !== this.#checker.moveCount) busyMs = this.#world.nowMs
        moveCount = this.#checker.moveCount
        return this.#world.nowMs - busyMs > DISK_WINDOW_MS + this.#plan.intervalMs
      },
    )
  }

  #checkResult(): void {
    const { brokers, topicsById, configs } = this.#running.metadata.image
    const racks = new Map(
      [...brokers.values()].filter(({ id }) => !this.#gone.has(id)).map(({ id, rack }) => [id, rack]),
    )
    const topics = [...topicsById.values()]
    checkEvenSpread(
      topics.flatMap(({ partitions }) => partitions.map(({ replicas }) => replicas)),
      racks,
      0.1,
    )
    const bytes = new Map([...racks.keys()].map((id) => [id, 0]))
    let largestBytes = 0
    for (const topic of topics) {
      for (const [partition, { replicas }] of topic.partitions.entries()) {
        const sizeBytes = this.#model.retainedBytesOf(topic, partition)
        largestBytes = Math.max(largestBytes, sizeBytes)
        for (const id of replicas) bytes.set(id, bytes.get(id)! + sizeBytes)
      }
    }
    const meanBytes = [...bytes.values()].reduce((sum, one) => sum + one, 0) / bytes.size
    for (const rack of new Set(racks.values())) {
      const used = [...bytes].filter(([id]) => racks.get(id) === rack).map(([, one]) => one)
      // The balancer also counts the active segments, and a swap cannot correct less than the size of a partition.
      const gapBytes = Math.max(...used) - Math.min(...used)
      demand(
        gapBytes <= 1.5 * DISK_TOLERANCE * meanBytes + 2 * largestBytes,
        () => `the brokers of ${rack} use ${used} bytes`,
      )
    }
    const throttles = [...configs].flatMap(([key, settings]) =>
      [...settings].filter(([name]) => /throttled|^move\./.test(name)).map((setting) => `${key} ${setting}`),
    )
    const expected = [`${TOPIC}:topic-0 ${OPERATOR_LIST}`, `${BROKER}:1 ${OPERATOR_RATE}`]
    demand(
      throttles.sort().join() === expected.join(),
      () => `the throttles are ${throttles}, and should be ${expected}`,
    )
  }

  async #startController(): Promise<void> {
    const { disk, clock, random, logger } = this.#node.restart()
    const settings = {
      'process.roles': 'controller',
      'node.id': '1000',
      listeners: 'CONTROLLER://controller:9093',
      'controller.quorum.voters': '1000@controller:9093',
      'broker.session.timeout.ms': '5000',
      'min.insync.replicas': String(MIN_ISR),
      'leader.imbalance.check.interval.seconds': '20',
      'balancer.interval.ms': String(this.#plan.intervalMs),
      'balancer.max.moves': String(this.#plan.movesMax),
      'balancer.dead.broker.timeout.ms': String(DEAD_MS),
      'balancer.disk.window.ms': String(DISK_WINDOW_MS),
      'balancer.disk.tolerance.percent': String(100 * DISK_TOLERANCE),
    }
    const config = testConfig({ host: 'controller', port: 9093, directory: '/data', settings })
    const { nodeId } = config
    const storage = { directories: ['/data'], config: DEFAULT_STORAGE_CONFIG, codecs: synchronousCodecs }
    const platform = { clock, random, logger }
    const manager = await LogManager.open({
      disk,
      ...platform,
      ...storage,
      nodeId,
      clusterId: undefined,
      unformatted: 'format',
    })
    const files = { log: await manager.openMetadataLog(metadataLogConfig(config)), disk }
    const { clusterId } = manager
    this.#clusterId = clusterId
    const endpoints = [{ name: 'CONTROLLER', host: 'controller', port: 9093, securityProtocol: 0 }]
    this.#running = await startController({ ...platform, files, nodeId, clusterId, config, endpoints })
    this.#running.metadata.subscribe((image, changes) => {
      for (const [topicId, partitions] of changes.changedPartitions) this.#model.noteChanged(topicId, partitions)
      try {
        this.#checker.check(image, changes)
      } catch (error) {
        this.#violation ??= error
      }
    })
    // The last controller may have written a batch that it did not live to publish.
    this.#checker.adopt(this.#running.metadata.image)
    for (const { id, partitions } of this.#running.metadata.image.topicsById.values())
      this.#model.noteChanged(id, partitions.keys())
  }

  async #alter(resourceType: number, resourceName: string, name: string, value: string, configOperation = SET) {
    const resources = [{ resourceType, resourceName, configs: [{ name, configOperation, value }] }]
    const request = incrementalAlterConfigsRequest.create({ resources })
    const [{ errorCode, errorMessage } = {}] = (
      await this.#running.controller.incrementalAlterConfigs(request, CONTEXT)
    ).responses
    demand(errorCode === 0, () => `${name} was rejected: ${errorMessage}`)
    this.#acknowledgedCount += 1
  }

  async #until(what: string | (() => string), holds: () => boolean | Promise<boolean>): Promise<void> {
    const endMs = this.#world.nowMs + SETTLE_MS
    while (!(await holds())) {
      demand(this.#world.nowMs < endMs, () => `timed out waiting until ${typeof what === 'string' ? what : what()}`)
      await this.#wait(TICK_MS)
    }
  }

  /** Lets time pass. The modelled brokers act only here. */
  async #wait(durationMs: number): Promise<void> {
    for (let waitedMs = 0; waitedMs < durationMs; waitedMs += TICK_MS) {
      this.#tickCount += 1
      if (this.#tickCount % 2 === 1) await this.#model.sendHeartbeats(this.#running)
      await this.#model.expandIsrs(this.#running)
      await this.#world.sleep(TICK_MS)
      if (this.#violation !== undefined) throw this.#violation
    }
  }
}
