import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'
import type { Steps } from '@ottla/placement'
import { AssertionError, type Clock, inTurns, type Logger, type Metrics, type Timer } from '@ottla/platform'
import { asExtension, extensionIn, KafkaError, type UnknownTag } from '@ottla/protocol'
import type { BrokerHeartbeatRequest } from '@ottla/protocol/messages'
import { type BalancerReport, diskUseQuery, diskUseReport } from '@ottla/protocol/records'
import { balancerMetrics } from '../runner/controller-metrics.ts'
import type { OperationRunner } from '../runner/operation-runner.ts'
import { type BrokerStatus, BrokerWatch, brokersWith } from './broker-watch.ts'
import { DiskUse } from './disk-use.ts'
import { isInFlight } from './move-safety.ts'
import { type Plan, planMoves } from './plan.ts'
import { MOVES_PER_STEP_MAX, type StepResult, stepBalancer } from './step.ts'
import { type Move, partitionKey, readStoredState, type StoredState } from './stored-state.ts'

export interface BalancerOptions {
  readonly runner: Pick<OperationRunner, 'run' | 'configIn'>
  /** Returns the committed metadata. */
  readonly image: () => MetadataImage
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics?: Metrics | undefined
}

/** The time between two checks of the brokers and of the moves in flight. */
const ROUND_MS = 1_000
/**
 * The number of `balancer.interval.ms` for which a partition is not moved after its move was overridden or timed out.
 */
const POSTPONED_INTERVALS = 10

/**
 * Balances the cluster while this node is the active controller. It plans many moves at once, yielding to the event
 * loop as it does, and starts a few of them in each round. The plan is only in memory: it is discarded when a broker or
 * a setting changes, and a new controller makes its own.
 */
export class Balancer {
  readonly #options: BalancerOptions
  readonly #watch = new BrokerWatch()
  readonly #diskUse = new DiskUse()
  /** The time until which each postponed partition is not moved, by `partitionKey`. */
  readonly #postponedUntilMs = new Map<string, number>()
  /** The current plan, or `undefined` if a new one is needed. */
  #plan: Plan | undefined
  /** The number of the plan's moves that were started or dropped. */
  #takenCount = 0
  /** Whether any move of this plan has started. If so, a new plan is made when the moves end. */
  #hasStartedMoves = false
  /** The brokers' states and the settings that the plan was made for. */
  #conditions = ''
  #plannedMs = 0
  #disksPlannedMs: number
  #smoothedMs: number
  #loggedObstacles: readonly string[] = []
  /** The running brokers that are drained, as of the last round. */
  #drainedIds: readonly number[] = []
  #timer: Timer | undefined
  #isStopped = false

  constructor(options: BalancerOptions) {
    this.#options = options
    this.#disksPlannedMs = this.#smoothedMs = options.clock.monotonicMs()
  }

  start(): void {
    const { metrics } = this.#options
    const stored = () => readStoredState(this.#options.image())
    const gauges = [
      [balancerMetrics.movesInFlight, () => stored().moves.length],
      [balancerMetrics.plannedMoves, () => this.#plannedCount],
      [balancerMetrics.blockedPartitions, () => this.#plan?.blockedCount ?? 0],
      [balancerMetrics.deadBrokers, () => stored().deadBrokers.length],
      [balancerMetrics.drainedBrokers, () => this.#drainedIds.length],
    ] as const
    for (const [definition, read] of gauges) {
      metrics?.observeAll?.(definition, () => (this.#isStopped ? [] : [{ labels: {}, value: read() }]), 'balancer')
    }
    this.#scheduleRound(0)
  }

  /** Stops planning and starting moves. The moves in flight continue, and the next active controller adopts them. */
  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
    this.#plan = undefined
  }

  /** Records the disk report in a heartbeat, if it has one. Returns the tagged fields of the response. */
  onHeartbeat(image: MetadataImage, request: BrokerHeartbeatRequest): UnknownTag[] | undefined {
    const { runner, clock } = this.#options
    const { brokerId, brokerEpoch } = request
    const isDue = this.#diskUse.claimQuery(
      brokerId,
      brokerEpoch,
      runner.configIn(image).balancerIntervalMs,
      clock.monotonicMs(),
    )
    const report = extensionIn(diskUseReport, request)
    if (report !== undefined) this.#diskUse.record(image, brokerId, report)
    return isDue ? asExtension(diskUseQuery, {}) : undefined
  }

  report(image: MetadataImage): BalancerReport {
    const { config, stored, statuses } = this.#look(image)
    const moves = stored.moves.flatMap((move) => {
      const { partition, replicas, newReplicas, goal, startedMs } = move
      const topic = image.topicsById.get(move.topicId)
      if (topic === undefined || !isInFlight(topic.partitions[partition]!, move)) return []
      return [{ topic: topic.name, partition, replicas: [...replicas], newReplicas: [...newReplicas], goal, startedMs }]
    })
    const stalled = brokersWith(statuses, 'down')
      .filter((id) => moves.some(({ replicas, newReplicas }) => newReplicas.includes(id) && !replicas.includes(id)))
      .map((id) => `the moves to broker ${id} wait for it to return`)
    const { blockedCount = 0, obstacles = [] } = this.#plan ?? {}
    return {
      state: this.#describeState(config, stored.moves.length),
      isEnabled: config.balancerEnable,
      obstacles: [...obstacles, ...stalled],
      plannedCount: this.#plannedCount,
      blockedCount,
      drains: this.#measureDrains(image, config),
      deadBrokers: [...stored.deadBrokers],
      moves,
    }
  }

  #measureDrains(image: MetadataImage, config: BrokerConfig): BalancerReport['drains'] {
    const drains = config.balancerDrainBrokers.map((id) => ({ brokerId: Number(id), replicaCount: 0, sizeBytes: 0 }))
    if (drains.length === 0) return drains
    const byBroker = new Map(drains.map((drain) => [drain.brokerId, drain]))
    for (const { id: topicId, partitions } of image.topicsById.values()) {
      partitions.forEach(({ replicas }, partition) => {
        for (const id of replicas) {
          const drain = byBroker.get(id)
          if (drain === undefined) continue
          drain.replicaCount += 1
          drain.sizeBytes += this.#diskUse.sizesOf(topicId)?.latest[partition] ?? 0
        }
      })
    }
    return [...byBroker.values()]
  }

  get #plannedCount(): number {
    return this.#plan === undefined ? 0 : this.#plan.moves.length - this.#takenCount
  }

  #describeState(config: BrokerConfig, startedCount: number): string {
    if (config.balancerPaused) return 'paused'
    if (startedCount > 0 || this.#plannedCount > 0) return 'moving'
    if (this.#plan === undefined || this.#hasStartedMoves) return 'planning'
    if (this.#plan.obstacles.length > 0) return 'waiting'
    if (this.#plan.moves.length > 0) return 'planning'
    return config.balancerEnable ? 'balanced' : 'off'
  }

  #scheduleRound(delayMs: number): void {
    const { clock, logger, runner, image } = this.#options
    if (this.#isStopped) return
    this.#timer = clock.setTimer(delayMs, async () => {
      const { balancerIntervalMs } = runner.configIn(image())
      try {
        await this.#runRound()
        this.#scheduleRound(Math.min(ROUND_MS, balancerIntervalMs))
      } catch (error) {
        if (error instanceof AssertionError) throw error
        if (this.#isStopped) return
        logger[error instanceof KafkaError ? 'warn' : 'error']({ error }, 'the balancer failed; retrying later')
        this.#plan = undefined
        this.#scheduleRound(balancerIntervalMs)
      }
    })
  }

  async #runRound(): Promise<void> {
    await this.#smoothSizes()
    let view = this.#look()
    this.#noteDrains(view)
    if (this.#needsPlan(view)) {
      await this.#makePlan(view)
      // A broker or a setting may have changed during the planning.
      view = this.#look()
    }
    const { stored, statuses } = view
    const isIdle = this.#plannedCount === 0 && stored.moves.length === 0 && stored.ownRates.length === 0
    const isDeadStored = stored.deadBrokers.toSorted((a, b) => a - b).join() === brokersWith(statuses, 'dead').join()
    if (this.#isStopped || (isIdle && isDeadStored)) return
    const { runner, clock } = this.#options
    const planned = this.#plan?.moves.slice(this.#takenCount, this.#takenCount + MOVES_PER_STEP_MAX) ?? []
    const result = await runner.run('balance', (state) =>
      stepBalancer(state, { planned, statuses, nowMs: clock.now() }),
    )
    this.#takenCount += result.takenCount
    this.#hasStartedMoves ||= result.started.length > 0
    this.#noteMoves(result, view.config)
  }

  /**
   * Warns about running brokers that are marked as draining, since the mark also applies to a new broker with that id.
   */
  #noteDrains({ image, statuses }: View): void {
    const running = brokersWith(statuses, 'draining').filter((id) => !image.brokers.get(id)!.isFenced)
    for (const brokerId of running.filter((id) => !this.#drainedIds.includes(id))) {
      this.#options.logger.warn(
        { brokerId },
        "a running broker gets no replicas until its drain is ended with 'ottla cluster drain --cancel'",
      )
    }
    this.#drainedIds = running
  }

  /** Reads the state of the cluster, and discards the plan if it was made for other conditions. */
  #look(image = this.#options.image()): View {
    const config = this.#options.runner.configIn(image)
    const stored = readStoredState(image)
    const statuses = this.#watch.read(image, config, stored.deadBrokers, this.#options.clock.monotonicMs())
    const isFull = (id: number) => (this.#diskUse.spaceOf(id, config)?.roomBytes ?? 0) < 0
    const conditions = JSON.stringify([
      [...statuses].map(([id, status]) => {
        const { rack, directoryIds } = image.brokers.get(id)!
        return [id, status, isFull(id), rack, directoryIds]
      }),
      Object.entries(config).filter(([name]) => name.startsWith('balancer')),
    ])
    if (conditions !== this.#conditions) this.#plan = undefined
    this.#conditions = conditions
    // By pausing and resuming, an operator makes the balancer retry postponed partitions at once.
    if (config.balancerPaused) this.#postponedUntilMs.clear()
    return { image, config, stored, statuses }
  }

  #needsPlan({ config, stored, statuses }: View): boolean {
    const nowMs = this.#options.clock.monotonicMs()
    if (config.balancerPaused || this.#plannedCount > 0) return false
    const isPlanDone = this.#hasStartedMoves && stored.moves.length === 0
    const isDue = this.#plan === undefined || isPlanDone || nowMs - this.#plannedMs >= config.balancerIntervalMs
    return isDue && brokersWith(statuses, 'active').every((id) => this.#diskUse.isSettled(id, config, nowMs))
  }

  async #makePlan({ image, config, statuses, stored }: View): Promise<void> {
    const { clock, logger, metrics } = this.#options
    const nowMs = clock.monotonicMs()
    const conditions = this.#conditions
    const postponed = this.#postponedUntilMs
    for (const [key, untilMs] of postponed) if (untilMs <= nowMs) postponed.delete(key)
    const plansDisks = nowMs - this.#disksPlannedMs >= config.balancerDiskWindowMs
    const plan = await this.#runInTurns(
      planMoves({ image, config, statuses, diskUse: this.#diskUse, postponed, plansDisks }),
    )
    if (plan === undefined || conditions !== this.#conditions) return
    this.#plan = plan
    this.#takenCount = 0
    this.#hasStartedMoves = stored.moves.length > 0
    this.#plannedMs = clock.monotonicMs()
    metrics?.histogram(balancerMetrics.planningTimeMs).record(this.#plannedMs - nowMs)
    const goal = plan.moves[0]?.goal
    if (goal === 'disks') this.#disksPlannedMs = this.#plannedMs
    if (goal !== undefined) logger.info({ goal, moves: plan.moves.length }, 'the balancer has planned moves')
    const obstacles = plan.obstacles.filter((obstacle) => !this.#loggedObstacles.includes(obstacle))
    if (obstacles.length > 0) logger.warn({ obstacles }, 'the balancer is waiting')
    this.#loggedObstacles = plan.obstacles
  }

  async #smoothSizes(): Promise<void> {
    const { clock, runner, image } = this.#options
    const { balancerIntervalMs, balancerDiskWindowMs } = runner.configIn(image())
    const elapsedMs = clock.monotonicMs() - this.#smoothedMs
    if (elapsedMs < balancerIntervalMs) return
    this.#smoothedMs += elapsedMs
    await this.#runInTurns(this.#diskUse.smooth(image(), elapsedMs, balancerDiskWindowMs))
  }

  /** Runs the steps, and yields to the event loop every few milliseconds. Gives up if the balancer stops. */
  async #runInTurns<Result>(steps: Steps<Result>): Promise<Result | undefined> {
    let result: Result | undefined
    const isStopped = () => this.#isStopped
    function* untilStopped() {
      while (!isStopped()) {
        const step = steps.next()
        if (step.done) {
          result = step.value
          return
        }
        yield
      }
    }
    await inTurns(this.#options.clock, untilStopped(), () => {})
    return result
  }

  #noteMoves({ started, ended }: StepResult, config: BrokerConfig): void {
    const { clock, logger, metrics, image } = this.#options
    const describe = ({ topicId, partition, replicas, newReplicas, goal }: Move) => {
      return { topic: image().topicsById.get(topicId)?.name ?? topicId, partition, replicas, newReplicas, goal }
    }
    for (const move of started) {
      logger[move.goal === 'leaders' ? 'debug' : 'info'](describe(move), 'the balancer is moving a partition')
    }
    for (const { move, end } of ended) {
      metrics?.counter(balancerMetrics.endedMoves, { goal: move.goal, outcome: end }).add(1)
      if (end === 'completed') continue
      logger[end === 'timed-out' ? 'warn' : 'info'](
        { ...describe(move), outcome: end },
        'a move ended before it completed',
      )
      if (end === 'cancelled') continue
      this.#postponedUntilMs.set(
        partitionKey(move),
        clock.monotonicMs() + POSTPONED_INTERVALS * config.balancerIntervalMs,
      )
    }
  }
}

interface View {
  readonly image: MetadataImage
  readonly config: BrokerConfig
  readonly stored: StoredState
  readonly statuses: ReadonlyMap<number, BrokerStatus>
}
