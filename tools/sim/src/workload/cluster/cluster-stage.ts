import type { SimulatedCluster } from '@ottla/broker/testing'
import type { World } from '@ottla/platform/simulated'
import { ReplicatedHistory } from '../../checkers/replicated-history.ts'
import { demand } from '../../checkers/violation.ts'
import { ClusterMachines } from './cluster-machines.ts'
import type { ClusterPlan } from './cluster-plan.ts'

export const TOPIC = 't'

const POLL_MS_MIN = 50
const POLL_MS_MAX = 800

/** What all parts of a run share. */
export class ClusterStage {
  readonly world: World
  readonly plan: ClusterPlan
  readonly cluster: SimulatedCluster
  readonly machines: ClusterMachines
  readonly history: ReplicatedHistory
  /** What has been done to the cluster, each with its moment. */
  readonly faults: string[] = []
  /** By folder of a partition: the highest offset below which a client has asked to delete its records. */
  readonly deletedBelow = new Map<string, number>()
  topicId = ''
  /** What the programs are at, for a run that does not come to its end. */
  doing = ''
  isOver = false

  constructor(world: World, plan: ClusterPlan, cluster: SimulatedCluster) {
    this.world = world
    this.plan = plan
    this.cluster = cluster
    this.machines = new ClusterMachines(world, cluster)
    this.history = new ReplicatedHistory(plan.partitionCount)
  }

  /** Whether all brokers have all metadata that any controller has. */
  get isMetadataKnown(): boolean {
    const end = this.metadataEnd
    return end !== undefined && this.plan.brokerIds.every((id) => this.knowsMetadata(id, end))
  }

  /** Of the longest metadata log; `undefined` while a controller does not tell where its own ends. */
  get metadataEnd(): number | undefined {
    const ends = this.plan.controllerIds.map((id) => this.#read(id, 'kafka_server_raft_log_end_offset'))
    return Math.min(...ends) > 0 ? Math.max(...ends) : undefined
  }

  knowsMetadata(brokerId: number, endOffset: number): boolean {
    return this.#read(brokerId, 'kafka_server_metadata_last_applied_record_offset') >= endOffset - 1
  }

  /** -1 where the node does not run, or has nothing to say yet. */
  #read(id: number, metric: string): number {
    return this.cluster.node(id).node.metric(metric) ?? -1
  }

  /** Waits between two polls, longer after each attempt: polling would otherwise be most of a long wait's events. */
  backOff(attempt: number): Promise<void> {
    return this.world.sleep(Math.min(POLL_MS_MAX, POLL_MS_MIN * 2 ** attempt))
  }

  /** Fails the run where something does not come to its end; `what` then says what was waited for. */
  async within<Result>(limitMs: number, what: () => string, act: Promise<Result>): Promise<Result> {
    const late = Symbol('late')
    const outcome = await Promise.race([act, this.world.sleep(limitMs).then((): typeof late => late)])
    demand(outcome !== late, () => `still waiting after ${limitMs} ms: ${what()}`)
    return outcome as Result
  }
}
