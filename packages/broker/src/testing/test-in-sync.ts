import type { IsrProposal } from '../replica/leader-state.ts'
import type { InSyncReplicas, Partition } from '../replica/partition.ts'

/** What a partition in a test has in place of the controller: every broker may be in sync, and proposals are kept. */
export class TestInSync implements InSyncReplicas {
  readonly lagMaxMs = 30_000
  readonly proposals: IsrProposal[] = []
  /** Brokers that the controller would refuse. */
  readonly ineligible = new Set<number>()

  canBeInSync(brokerId: number): boolean {
    return !this.ineligible.has(brokerId)
  }

  epochOf(brokerId: number): number {
    return 10 + brokerId
  }

  isAlive(brokerId: number): boolean {
    return !this.ineligible.has(brokerId)
  }

  /** Each in a rack of its own. */
  rackOf(brokerId: number): string {
    return `r${brokerId}`
  }

  propose(_partition: Partition, proposal: IsrProposal): void {
    this.proposals.push(proposal)
  }
}
