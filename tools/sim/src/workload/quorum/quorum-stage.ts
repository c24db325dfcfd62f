import { SeededRandom, type World } from '@ottla/platform/simulated'
import type { Voter } from '@ottla/raft'
import { QuorumHistory } from '../../checkers/quorum-history.ts'
import { QuorumNetwork } from './quorum-network.ts'
import type { QuorumPlan } from './quorum-plan.ts'
import { QuorumReplica, type ReplicaAround } from './quorum-replica.ts'

/** The state shared by all parts of a run. */
export class QuorumStage implements ReplicaAround {
  readonly world: World
  readonly plan: QuorumPlan
  readonly random: SeededRandom
  readonly network: QuorumNetwork
  readonly history = new QuorumHistory()
  isQuiet = false
  readonly firstVoters: readonly Voter[]
  readonly replicas: readonly QuorumReplica[]
  constructor(world: World, plan: QuorumPlan) {
    this.world = world
    this.plan = plan
    this.random = new SeededRandom(`${world.seed} stage`)
    this.network = new QuorumNetwork(world, this.random.fork('network'), plan.transitMs)
    const count = plan.voterCount + plan.observerCount
    this.replicas = Array.from({ length: count }, (_, index) => new QuorumReplica(this, index + 1))
    this.firstVoters = this.replicas.slice(0, plan.voterCount).map((replica) => replica.asVoter)
    if (plan.isDynamic) for (const replica of this.replicas.slice(0, plan.voterCount)) replica.format(this.firstVoters)
  }

  replica(id: number): QuorumReplica {
    return this.replicas[id - 1]!
  }

  /** A node that believes that it is the leader, if any. */
  get leader(): QuorumReplica | undefined {
    return this.replicas.find(({ isLeader }) => isLeader)
  }
}
