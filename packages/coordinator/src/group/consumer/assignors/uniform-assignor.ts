import type { AssignorInput, GroupAssignment, PartitionAssignor } from './assignor.ts'
import { assignAmongAll } from './uniform-among-all.ts'
import { assignAmongSubscribers } from './uniform-among-subscribers.ts'

/**
 * Balances partition counts across members as evenly as possible, and moves only as many partitions as that requires.
 */
export const uniformAssignor: PartitionAssignor = {
  name: 'uniform',
  assign(input: AssignorInput): GroupAssignment {
    return input.subscriptionType === 'homogeneous' ? assignAmongAll(input) : assignAmongSubscribers(input)
  },
}
