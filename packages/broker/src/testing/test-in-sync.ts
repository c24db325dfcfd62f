import type { IsrProposal } from '../replica/leader-state.ts'
import type { InSyncReplicas, Partition } from '../replica/partition.ts'

/** A fake controller for partition tests. By default every broker may join the ISR, and proposals are only recorded. */
export class TestInSync implements InSyncReplicas {
  readonly lagMaxMs = 30_000
  readonly proposals: IsrProposal[] = []
  /** Brokers that the controller would reject. */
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

  /** Puts each broker in its own rack. */
  rackOf(brokerId: number): string {
    return `r${brokerId}`
  }

  propose(_partition: Partition, proposal: IsrProposal): void {
    this.proposals.push(proposal)
  }
}
