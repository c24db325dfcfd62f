import { type BalancerStatus, type Client, type ConfigChange, succeeded } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'
import { checkEvenSpread } from '../../checkers/even-spread.ts'
import { demand } from '../../checkers/violation.ts'
import { ClusterClient } from '../cluster/cluster-client.ts'
import { type ClusterFault, type ClusterPlan, drawClusterPlan, rackOf } from '../cluster/cluster-plan.ts'
import { type ClusterStage, TOPIC } from '../cluster/cluster-stage.ts'
import { ClusterSteps, PEACE_MS } from '../cluster/cluster-steps.ts'
import { clientOn, isOfCluster } from '../cluster/cluster-work.ts'
import { watchInSyncReplicas } from '../cluster/isr-watch.ts'

const FAULTS: readonly ClusterFault[] = [
  'kill',
  'controller',
  'controller',
  'pause',
  'isolate',
  'one-way',
  'reset',
  'reassign',
]
const MOVES_MAX = 2
const INTERVAL_MS = 1_000
const SETTLE_MS = 180_000
const ENDURE_MS = 30_000

/** Six brokers, two in each rack. The three rounds of faults accompany a new, a dead and a drained broker. */
export function drawBalancePlan(random: SeededRandom): ClusterPlan {
  const base = drawClusterPlan(random, ['3.9', 'newest'])
  const drawFaults = () => Array.from({ length: 1 + random.integer(3) }, () => random.pick(FAULTS))
  return {
    release: base.release,
    brokerIds: [1, 2, 3, 4, 5, 6],
    controllerIds: [7, 8, 9],
    partitionCount: 6,
    idlePartitionCount: 0,
    healthCheck: undefined,
    replicationFactor: 3,
    hasTwoDirectories: false,
    work: undefined,
    clocks: new Map(),
    slowLinks: [],
    settings: {
      ...base.settings,
      'min.insync.replicas': '2',
      'balancer.interval.ms': String(INTERVAL_MS),
      'balancer.max.moves': String(MOVES_MAX),
      'balancer.dead.broker.timeout.ms': '5000',
      'balancer.throttle.bytes.per.second': random.pick(['20000', '1000000', '-1']),
    },
    turns: [undefined, 'killed' as const, undefined].map((outage) => ({
      loss: undefined,
      faults: drawFaults(),
      ...(outage && { outage }),
    })),
  }
}

/**
 * Whether the cluster must recover from these faults while a broker stays dead.
 *
 * A reassignment to the dead broker would never end, and the balancer must not cancel an operator's. A killed broker is
 * not eligible to lead when it returns. If a second fault has removed the third replica from the ISR, only the dead
 * broker could lead, and the partition stays offline, as in Kafka.
 */
function recoversWithoutDeadBroker(faults: readonly ClusterFault[]): boolean {
  const hitsTwoBrokers = faults.filter((fault) => fault !== 'controller').length > 1
  return !faults.includes('reassign') && !(faults.includes('kill') && hitsTwoBrokers)
}

export class BalanceStory {
  readonly #stage: ClusterStage
  readonly #steps: ClusterSteps
  readonly #operator: Client

  constructor(stage: ClusterStage) {
    this.#stage = stage
    this.#steps = new ClusterSteps(stage)
    this.#operator = clientOn(stage, 'balancer operator')
  }

  async play(): Promise<void> {
    const stage = this.#stage
    const { world, plan } = stage
    const { faults, inspector } = this.#steps
    const random = world.random.fork('balance')
    await this.#steps.start()
    // A broker that is being drained gets no partitions, so it starts as empty as a new one.
    await this.#alter({ name: 'balancer.drain.brokers', operation: 'set', value: '6' })
    stage.topicId = await this.#steps.createTopic({ name: TOPIC, configs: { 'retention.ms': '-1' } })
    const clients = [
      new ClusterClient(stage, 'producer').produce(),
      new ClusterClient(stage, 'consumer').consume(),
      watchInSyncReplicas(stage),
    ].map((client) =>
      client.catch((error: unknown) => {
        stage.violation ??= error
      }),
    )
    await world.sleep(2_000)
    await this.#alter(
      { name: 'balancer.drain.brokers', operation: 'delete' },
      { name: 'balancer.enable', operation: 'set', value: 'true' },
    )
    await faults.play(plan.turns[0]!)
    await this.#settle(plan.brokerIds)

    await faults.begin(plan.turns[1]!)
    await faults.play(plan.turns[1]!)
    if (recoversWithoutDeadBroker(plan.turns[1]!.faults)) await this.#settle(stage.servingBrokerIds)
    else await this.#endure()
    stage.outage = undefined
    await this.#steps.endFaults()

    const drainedId = random.pick(plan.brokerIds)
    await this.#alter({ name: 'balancer.drain.brokers', operation: 'set', value: String(drainedId) })
    await faults.play(plan.turns[2]!)
    const settled = await this.#settle(plan.brokerIds.filter((id) => id !== drainedId))
    await world.sleep(5 * INTERVAL_MS)
    const later = await this.#readAssignment()
    demand(later.join(' ') === settled.join(' '), () => `${settled.join(' ')} has changed to ${later.join(' ')}`)
    await this.#checkThrottlesRemoved()

    stage.isOver = true
    await stage.within(PEACE_MS, () => 'the clients finish', this.#steps.finish(clients))
    for (const index of stage.partitionIndexes) {
      let offset = 0
      await this.#steps.until(`partition ${index} can be read to its end`, async () => {
        offset = await inspector.readFrom(index, offset)
        return offset >= stage.history.endOf(index)
      })
    }
    await this.#operator.close()
    this.#steps.checkLogs()
  }

  /**
   * Repairs the faults, and lets the balancer run without expecting progress. The clients and the ISR watcher keep
   * checking safety. Later steps check that no record was lost, after the dead broker has returned.
   */
  async #endure(): Promise<void> {
    const stage = this.#stage
    await this.#steps.endFaults()
    stage.count('outages without a promise of progress')
    for (const endMs = stage.world.nowMs + ENDURE_MS; stage.world.nowMs < endMs; await stage.world.sleep(INTERVAL_MS)) {
      await this.#readStatus()
    }
  }

  /** Repairs the faults, waits until the balancer has nothing left to do, and checks and returns the assignment. */
  async #settle(brokerIds: readonly number[]): Promise<number[][]> {
    const stage = this.#stage
    await this.#steps.endFaults()
    // The state must last, because the balancer sees a change that an operator's request made only in its next plan.
    let busyMs = stage.world.nowMs
    await stage.until(SETTLE_MS, async () => {
      const status = await this.#readStatus()
      const partitions = await this.#steps.inspector.partitions()
      const isInSync = partitions.every(({ replicaNodes, isrNodes }) => replicaNodes.length === isrNodes.length)
      if (status?.state !== 'balanced' || !isInSync) busyMs = stage.world.nowMs
      if (stage.world.nowMs - busyMs > 4 * INTERVAL_MS) return undefined
      const replicas = partitions.map(({ replicaNodes, isrNodes }) => `${replicaNodes} (in sync: ${isrNodes})`)
      return `the balancer reports ${JSON.stringify(status)}, and the replicas are ${replicas.join('; ')}`
    })
    const assignment = await this.#readAssignment()
    checkEvenSpread(assignment, new Map(brokerIds.map((id) => [id, rackOf(id)])), 0.1)
    return assignment
  }

  async #readAssignment(): Promise<number[][]> {
    let assignment: number[][] = []
    await this.#steps.until('a broker describes the topic', async () => {
      assignment = (await this.#steps.inspector.partitions()).map(({ replicaNodes }) => replicaNodes)
      return assignment.length > 0
    })
    return assignment
  }

  async #checkThrottlesRemoved(): Promise<void> {
    const resources = [{ type: 'topic', name: TOPIC } as const, { type: 'broker', name: '' } as const]
    const left = succeeded(await this.#operator.admin.configs.describe(resources))
      .flatMap(({ settings }) => settings)
      .filter(({ name, source }) => name.includes('replication.throttled') && source !== 'default')
    demand(left.length === 0, () => `throttles are left: ${left.map(({ name }) => name)}`)
  }

  /** Also checks the limit on moves. */
  async #readStatus(): Promise<BalancerStatus | undefined> {
    const status = await unlessFaulty(this.#operator.admin.partitions.balancer())
    demand((status?.moves.length ?? 0) <= MOVES_MAX, () => `too many moves: ${JSON.stringify(status)}`)
    if (status?.state === 'moving') this.#stage.count('polls with moves')
    return status
  }

  #alter(...changes: ConfigChange[]): Promise<void> {
    return this.#steps.until(`${changes[0]!.name} is altered`, async () => {
      const outcomes = await unlessFaulty(
        this.#operator.admin.configs.alter([{ resource: { type: 'broker', name: '' }, changes }]),
      )
      return outcomes !== undefined && outcomes[0]!.error === undefined
    })
  }
}

async function unlessFaulty<Result>(request: Promise<Result>): Promise<Result | undefined> {
  try {
    return await request
  } catch (error) {
    if (isOfCluster(error)) return undefined
    throw error
  }
}
