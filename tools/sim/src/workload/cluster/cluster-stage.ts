import type { FaultyBucket, SimulatedCluster } from '@ottla/broker/testing'
import type { World } from '@ottla/platform/simulated'
import { ReplicatedHistory } from '../../checkers/replicated-history.ts'
import { demand } from '../../checkers/violation.ts'
import { ClusterMachines } from './cluster-machines.ts'
import type { ClusterPlan } from './cluster-plan.ts'
import type { Outage } from './outage.ts'

export const TOPIC = 't'

const POLL_MS_MIN = 50
const POLL_MS_MAX = 800

/** The state shared by all parts of a run. */
export class ClusterStage {
  readonly world: World
  readonly plan: ClusterPlan
  readonly cluster: SimulatedCluster
  /** The object store, if the topics are tiered. */
  readonly bucket: FaultyBucket | undefined
  readonly machines: ClusterMachines
  readonly history: ReplicatedHistory
  /** The injected faults with their times. */
  readonly faults: string[] = []
  /** How often notable things have happened, for the run's report. */
  readonly counts: Record<string, number> = {}
  /** The highest offset requested in DeleteRecords, by partition directory name. */
  readonly deletedBelow = new Map<string, number>()
  /** The partition indexes of `TOPIC`, including idle partitions. */
  readonly partitionIndexes: readonly number[]
  /** The ongoing outage of a node, if any. */
  outage: Outage | undefined
  /** The first error of a client or checker that runs in the background. */
  violation: unknown
  topicId = ''
  /** The application's current step, reported if the run gets stuck. */
  doing = ''
  isOver = false

  constructor(world: World, plan: ClusterPlan, cluster: SimulatedCluster, bucket?: FaultyBucket) {
    this.bucket = bucket
    this.world = world
    this.plan = plan
    this.cluster = cluster
    this.machines = new ClusterMachines(world, cluster)
    this.partitionIndexes = Array.from({ length: plan.partitionCount + plan.idlePartitionCount }, (_, index) => index)
    this.history = new ReplicatedHistory(this.partitionIndexes.length)
  }

  /** Whether every broker has caught up with the newest metadata on any controller. */
  get isMetadataKnown(): boolean {
    const end = this.metadataEnd
    return end !== undefined && this.plan.brokerIds.every((id) => this.knowsMetadata(id, end))
  }

  /** The highest metadata log end offset, or `undefined` while a controller does not report its own. */
  get metadataEnd(): number | undefined {
    // Skip a controller that is out of service: every committed record is also on another one.
    const ids = this.plan.controllerIds.filter((id) => !this.outage?.isOutOfService(id))
    const ends = ids.map((id) => this.#read(id, 'kafka_server_raft_log_end_offset'))
    return Math.min(...ends) > 0 ? Math.max(...ends) : undefined
  }

  knowsMetadata(brokerId: number, endOffset: number): boolean {
    return this.#read(brokerId, 'kafka_server_metadata_last_applied_record_offset') >= endOffset - 1
  }

  /** Reads a node's metric. Returns -1 if the node is down or has no value yet. */
  #read(id: number, metric: string): number {
    return this.cluster.node(id).node.metric(metric) ?? -1
  }

  /**
   * Waits between two polls, with exponential backoff, because polling would otherwise produce most of the events of a
   * long wait.
   */
  backOff(attempt: number): Promise<void> {
    return this.world.sleep(Math.min(POLL_MS_MAX, POLL_MS_MIN * 2 ** attempt))
  }

  /** The brokers that are not affected by an outage. */
  get servingBrokerIds(): number[] {
    return this.plan.brokerIds.filter((id) => !this.outage?.isOutOfService(id))
  }

  /** Shortens the duration of a fault, or the time between two, by the plan's factor. */
  scaled(durationMs: number): number {
    return durationMs * (this.plan.timeScale ?? 1)
  }

  /** Adds to the list of faults that a failed run prints. */
  noteFault(what: string): void {
    this.faults.push(`${this.world.nowMs.toFixed()} ms: ${what}`)
  }

  count(name: string, amount = 1): void {
    this.counts[name] = (this.counts[name] ?? 0) + amount
  }

  /** Polls until `findProblem` returns nothing. Fails the run with the last problem after `limitMs`. */
  async until(limitMs: number, findProblem: () => Promise<string | undefined>): Promise<void> {
    const endMs = this.world.nowMs + limitMs
    for (let attempt = 0; ; attempt += 1) {
      const problem = await findProblem()
      if (this.violation !== undefined) throw this.violation
      if (problem === undefined) return
      demand(this.world.nowMs < endMs, () => `after ${limitMs} ms, ${problem}`)
      await this.backOff(attempt / 2)
    }
  }

  /** Fails the run if `act` does not complete within `limitMs`. `what` describes the step for the error. */
  async within<Result>(limitMs: number, what: () => string, act: Promise<Result>): Promise<Result> {
    const late = Symbol('late')
    const outcome = await Promise.race([act, this.world.sleep(limitMs).then((): typeof late => late)])
    demand(outcome !== late, () => `still waiting after ${limitMs} ms: ${what()}`)
    return outcome as Result
  }
}
