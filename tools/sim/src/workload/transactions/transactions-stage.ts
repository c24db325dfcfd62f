import type { SimulatedBroker } from '@ottla/broker/testing'
import type { World } from '@ottla/platform/simulated'
import type { Uuid } from '@ottla/protocol'
import type { TransactionLedger } from '../../checkers/transaction-ledger.ts'
import type { TransactionsPlan } from './transactions-plan.ts'

/** The state shared by all parts of a run. */
export interface TransactionsStage {
  readonly world: World
  readonly plan: TransactionsPlan
  readonly broker: SimulatedBroker
  readonly ledger: TransactionLedger
  /** Topic IDs by name, added as the topics are created. */
  readonly topicIds: Map<string, Uuid>
  /** When set, clients finish their pending work and start nothing new. */
  isEnding: boolean
  readonly counts: TransactionsCounts
  /** Fails the run with an error from background work. */
  readonly fail: (error: unknown) => void
}

/** Activity counters for the run's summary, which show that the run exercised something. */
export interface TransactionsCounts {
  acknowledged: number
  committed: number
  aborted: number
  unknown: number
  fenced: number
  late: number
  observed: number
  lives: number
}

export interface PartitionOfRun {
  readonly topic: string
  readonly partition: number
}

export const PARTITIONS: readonly PartitionOfRun[] = [
  { topic: 'orders', partition: 0 },
  { topic: 'orders', partition: 1 },
  { topic: 'payments', partition: 0 },
]
/** The topic for which transactions commit offsets. It has one partition per transactional ID. */
export const INPUT_TOPIC = 'input'
export const INPUT_PARTITIONS = 2
export const GROUP_ID = 'readers'

export function inputPartitionOf(transactionalId: string): number {
  return Number(transactionalId.split('-')[1])
}
