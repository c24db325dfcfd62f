import { assert } from '@ottla/platform'

/** The states of a transaction, with Kafka's names as clients see them. */
export type TransactionState =
  /** The producer has an id and an epoch, and no transaction has begun. */
  | 'Empty'
  | 'Ongoing'
  /** The outcome is decided, and markers are being written to the partitions. */
  | 'PrepareCommit'
  | 'PrepareAbort'
  | 'CompleteCommit'
  | 'CompleteAbort'
  /** The transactional id is about to be deleted. */
  | 'Dead'
  /** The producer is being fenced. This state is never written to the log; PrepareAbort is written instead. */
  | 'PrepareEpochFence'

export type TransactionEvent =
  /** A producer sends InitProducerId. */
  | 'producer begins'
  | 'partitions added'
  | 'commit decided'
  | 'abort decided'
  /** All markers of the transaction are in the partitions' logs. */
  | 'markers written'
  /** Another producer takes over the transactional id, or the transaction has timed out. */
  | 'producer fenced'
  | 'expired'

type Transitions = Readonly<Record<TransactionState, Readonly<Record<TransactionEvent, TransactionState | 'never'>>>>

const done = {
  'producer begins': 'Empty',
  'partitions added': 'Ongoing',
  'commit decided': 'never',
  // From transaction version 2, a producer may abort without knowing whether a transaction has begun.
  'abort decided': 'PrepareAbort',
  'markers written': 'never',
  'producer fenced': 'never',
  expired: 'Dead',
} as const

const never = {
  'producer begins': 'never',
  'partitions added': 'never',
  'commit decided': 'never',
  'abort decided': 'never',
  'markers written': 'never',
  'producer fenced': 'never',
  expired: 'never',
} as const

/** The state transitions of a transaction. `never` marks a transition that only a bug can request. */
export const transactionTransitions: Transitions = {
  Empty: done,
  CompleteCommit: done,
  CompleteAbort: done,
  Ongoing: {
    'producer begins': 'never',
    'partitions added': 'Ongoing',
    'commit decided': 'PrepareCommit',
    'abort decided': 'PrepareAbort',
    'markers written': 'never',
    'producer fenced': 'PrepareEpochFence',
    expired: 'never',
  },
  PrepareEpochFence: { ...never, 'abort decided': 'PrepareAbort' },
  PrepareCommit: { ...never, 'markers written': 'CompleteCommit' },
  PrepareAbort: { ...never, 'markers written': 'CompleteAbort' },
  Dead: never,
}

export function nextState(state: TransactionState, event: TransactionEvent): TransactionState {
  const next = transactionTransitions[state][event]
  assert(next !== 'never', `${event} in a transaction that is ${state}`)
  return next
}

/** The states, indexed by their code in the log. */
export const statesById: readonly TransactionState[] = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
]

export function isPrepared(state: TransactionState): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort'
}
