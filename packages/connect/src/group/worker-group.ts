import { type Client, coordinatorLink, type Generation, GroupMembership } from '@ottla/client'
import type { Logger, Timer } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { Changes } from '../runtime/waiting.ts'
import type { DistributedConfig } from '../settings/distributed-settings.ts'
import type { ConfigStore } from '../storage/config-store.ts'
import type { Job } from '../storage/job.ts'
import { GroupLeader } from './group-leader.ts'
import type { Membership } from './membership.ts'
import { type Assignment, decodeAssignment, EAGER, encodeMetadata, protocolNames, SESSIONED } from './wire.ts'

export interface WorkerGroupOptions {
  readonly client: Client
  readonly config: DistributedConfig
  readonly url: string
  readonly configs: ConfigStore
  readonly logger: Logger
  /**
   * Called when the worker's assigned connectors and tasks change. Resolves once the ones that it lost have stopped.
   */
  readonly onChanged: () => Promise<void>
  /** Resolves when the tasks whose configs were replaced have stopped. */
  readonly retire: () => Promise<void>
  /** Called when the coordinator rejects this worker with a non-retriable error. */
  readonly onFailed: (error: unknown) => void
}

/** The values of `connect.protocol`, indexed by the highest protocol version that each offers. */
export const protocolSettings = ['eager', 'compatible', 'sessioned']

/** Manages a distributed worker's membership in its group. */
export class WorkerGroup implements Membership {
  generation = -1
  /** The last assignment; `undefined` while the worker is not in the group. */
  assignment: Assignment | undefined
  isLeader = false
  readonly rebalances = { count: 0, totalMs: 0, maxMs: 0, endedMs: 0 }
  readonly #options: WorkerGroupOptions
  readonly #member: GroupMembership
  readonly #leader: GroupLeader
  readonly #owned = new Set<Job>()
  readonly #changes = new Changes()
  #rebalancingSinceMs: number | undefined
  /** No member runs a task that the config topic has removed up to this offset. */
  #drainedOffset = -Infinity
  #isStopped = false
  /**
   * During a rebalance, this timer stops all connectors and tasks if the rebalance takes too long. After a rebalance,
   * it triggers the scheduled rejoin.
   */
  #timer: Timer | undefined

  constructor(options: WorkerGroupOptions) {
    const { client, config, configs, url, logger } = options
    const { clock } = client
    this.#options = options
    const delayMaxMs = config['scheduled.rebalance.max.delay.ms']
    const catchUp = (offset: number) => this.#catchUp(offset)
    this.#leader = new GroupLeader({ url, state: configs.state, delayMaxMs, catchUp, clock, logger })
    this.#member = new GroupMembership({
      groupId: config['group.id'],
      sessionTimeoutMs: config['session.timeout.ms'],
      rebalanceTimeoutMs: config['rebalance.timeout.ms'],
      heartbeatIntervalMs: config['heartbeat.interval.ms'],
      link: coordinatorLink(client.cluster, config['group.id'], 'connect'),
      clock,
      logger,
      onFailed: (error) => this.#onFailed(error),
      protocol: {
        type: 'connect',
        prepareJoin: () => this.#prepareJoin(),
        protocols: () => this.#protocols(),
        assign: (round) => this.#leader.assign(round),
        onAssigned: (bytes, generation) => this.#accept(decodeAssignment(bytes), generation),
        onLost: () => void this.#stopAllJobs(),
      },
    })
  }

  get leaderUrl(): string | undefined {
    return this.assignment?.leaderUrl
  }

  get isSessioned(): boolean {
    return (this.assignment?.version ?? SESSIONED) >= SESSIONED
  }

  get awaitsLostWorkers(): boolean {
    return (this.assignment?.delayMs ?? 0) > 0
  }

  get isRebalancing(): boolean {
    return this.#rebalancingSinceMs !== undefined
  }

  owns(job: Job): boolean {
    return this.#owned.has(job)
  }

  ownerUrl(job: Job): string | undefined {
    return this.#leader.owners.get(job)
  }

  stable(): Promise<void> {
    return this.#changes.until(() => this.#isStopped || (this.assignment !== undefined && !this.isRebalancing))
  }

  rebalanced(configOffset: number): Promise<void> {
    return this.#changes.until(() => this.#isStopped || (this.assignment?.configOffset ?? -Infinity) >= configOffset)
  }

  async drained(configOffset: number): Promise<void> {
    const isDrained = () => this.#isStopped || this.#drainedOffset >= configOffset
    await this.rebalanced(configOffset)
    while (!isDrained()) {
      const { generation } = this
      if (!this.isRebalancing) this.#member.rejoin('to confirm that removed tasks have stopped')
      await this.#changes.until(() => isDrained() || this.generation !== generation)
    }
  }

  released(): Promise<void> {
    const isBusy = () => this.isRebalancing || this.#leader.hasRevoked || this.#hasNewJobs()
    return this.#changes.until(() => this.#isStopped || !isBusy())
  }

  start(): void {
    this.#options.configs.onRecord(() => {
      if (!this.isRebalancing && this.#hasNewJobs()) this.#member.rejoin('connectors or tasks have changed')
    })
    this.#member.start()
  }

  /** Leaves the group. The caller must have stopped all jobs. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.isLeader = false
    this.#timer?.cancel()
    this.#changes.notify()
    await this.#member.leave('the worker stops')
  }

  /** A running worker waits for a revoked ACL to return, because nothing restarts one that runs inside a broker. */
  #onFailed(error: unknown): void {
    const { logger, onFailed } = this.#options
    const hasJoined = this.generation >= 0
    if (hasJoined && error instanceof KafkaError && error.errorName === 'GROUP_AUTHORIZATION_FAILED') {
      logger.error({ error }, 'the worker needs Read on its group; retrying')
      if (this.assignment !== undefined) void this.#stopAllJobs()
      this.#joinLater()
      return
    }
    if (hasJoined) logger.error({ error }, 'the worker stops, because it cannot stay in its group')
    onFailed(error)
  }

  async #prepareJoin(): Promise<void> {
    const { client, config, onChanged, retire } = this.#options
    if (!this.isRebalancing) {
      this.#rebalancingSinceMs = client.clock.monotonicMs()
      // No heartbeats are sent during a join, so this timer is the only way for the worker to detect a network
      // partition.
      const limitMs = config['rebalance.timeout.ms'] + config['session.timeout.ms']
      this.#setTimer(limitMs, () => void this.#stopAllJobs())
    }
    if (this.assignment?.version === EAGER) this.#owned.clear()
    // The leader may reassign any connector or task that this worker does not report when it joins, so those must stop
    // first.
    if (this.#owned.size === 0) await onChanged()
    await retire()
  }

  #protocols(): { name: string; metadata: Uint8Array }[] {
    const { config, configs, url } = this.#options
    const allocation = this.assignment && { ...this.assignment, jobs: [...this.#owned], revoked: [] }
    const metadata = { url, configOffset: configs.state.offset, allocation }
    const offered = protocolNames.slice(0, protocolSettings.indexOf(config['connect.protocol'].toLowerCase()) + 1)
    return offered.map((name, version) => ({ name, metadata: encodeMetadata({ ...metadata, version }) })).reverse()
  }

  async #accept(assignment: Assignment, generation: Generation): Promise<void> {
    const isCaughtUp = await this.#catchUp(assignment.configOffset)
    if (this.#member.generation !== generation) return
    if (!isCaughtUp) return this.#backOff()
    // If the worker stopped all its connectors and tasks while it was joining, its JoinGroup metadata is out of date:
    // it still lists them as running.
    const hasGivenUp = this.assignment === undefined && this.generation >= 0
    const previousOffset = this.assignment?.configOffset ?? -Infinity
    this.assignment = assignment
    this.generation = generation.generationId
    this.isLeader = assignment.leader === generation.memberId
    if (!this.isLeader) this.#leader.resign()
    if (assignment.version === EAGER) this.#owned.clear()
    for (const job of assignment.revoked) this.#owned.delete(job)
    for (const job of assignment.jobs) this.#owned.add(job)
    await this.#options.onChanged()
    // A member can join before it has read that its task is removed. It then stops the task between this rebalance and
    // the next. Only the leader knows whether there is such a member.
    const isFinal =
      assignment.version === EAGER || (this.isLeader && !assignment.isLeaderBehind && !this.#leader.hasRevoked)
    this.#drainedOffset = Math.max(this.#drainedOffset, isFinal ? assignment.configOffset : previousOffset)
    this.#endRebalance(assignment)
    if (assignment.revoked.length > 0) this.#member.rejoin('the revoked jobs have stopped')
    else if (hasGivenUp || assignment.isLeaderBehind || this.#hasNewJobs())
      this.#member.rejoin('the assignment is out of date')
  }

  #endRebalance({ leaderUrl, jobs, revoked, delayMs }: Assignment): void {
    const { client, logger } = this.#options
    const { rebalances, generation } = this
    rebalances.endedMs = client.clock.monotonicMs()
    const tookMs = rebalances.endedMs - (this.#rebalancingSinceMs ?? rebalances.endedMs)
    rebalances.count += 1
    rebalances.totalMs += tookMs
    rebalances.maxMs = Math.max(rebalances.maxMs, tookMs)
    this.#rebalancingSinceMs = undefined
    this.#timer?.cancel()
    if (delayMs > 0) this.#setTimer(delayMs, () => this.#member.rejoin('the wait for lost workers is over'))
    logger.info({ generation, leaderUrl, assigned: jobs.length, revoked: revoked.length, delayMs }, 'rebalanced')
    this.#changes.notify()
  }

  #hasNewJobs(): boolean {
    return this.assignment !== undefined && this.#options.configs.state.jobsOffset > this.assignment.configOffset
  }

  async #catchUp(offset: number): Promise<boolean> {
    const { configs, config, logger } = this.#options
    if (configs.state.offset >= offset) return true
    await configs.refresh(config['worker.sync.timeout.ms']).catch((error: unknown) => {
      logger.warn({ offset, error }, 'could not catch up with the config topic')
    })
    return configs.state.offset >= offset
  }

  /**
   * Stops all connectors and tasks, and leaves the group until the config topic is readable again. Otherwise the worker
   * would run stale configs.
   */
  async #backOff(): Promise<void> {
    const { configs, config, logger } = this.#options
    await this.#stopAllJobs()
    await this.#member.leave('the worker is behind in the config topic')
    await configs.refresh(config['worker.unsync.backoff.ms']).catch((error: unknown) => {
      logger.warn({ error }, 'the config topic still cannot be read')
    })
    this.#joinLater()
  }

  #joinLater(): void {
    const { client, config } = this.#options
    client.clock.setTimer(config['worker.sync.timeout.ms'], () => {
      if (!this.#isStopped) this.#member.start()
    })
  }

  /**
   * Stops all connectors and tasks. Other workers may be assigned them at any moment, which would make the instances on
   * this worker zombies.
   */
  #stopAllJobs(): Promise<void> {
    this.#options.logger.warn(
      { jobs: this.#owned.size },
      'the worker is out of its group, and stops its connectors and tasks',
    )
    this.#owned.clear()
    this.assignment = undefined
    this.isLeader = false
    this.#leader.resign()
    return this.#options.onChanged()
  }

  #setTimer(delayMs: number, action: () => void): void {
    this.#timer?.cancel()
    if (!this.#isStopped) this.#timer = this.#options.client.clock.setTimer(delayMs, action)
  }
}
