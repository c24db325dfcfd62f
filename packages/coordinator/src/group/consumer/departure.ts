import type { CoordinatorRecord } from '../../shard.ts'
import type { ConsumerMember } from './consumer-member.ts'

/** The members that leave a consumer group, and the member that replaces a departing static member, if any. */
export interface Departure {
  readonly leaving: readonly ConsumerMember[]
  readonly joining?: ConsumerMember
}

/** The conversion of a consumer group to a classic group after a departure. */
export interface Downgrade {
  readonly records: readonly CoordinatorRecord[]
  /** Call this once the records are committed. */
  readonly settled: () => void
}
