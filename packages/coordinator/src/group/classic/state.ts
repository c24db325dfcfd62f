import { assert } from '@ottla/platform'

/** The states of a classic group, with Kafka's names as clients see them. */
export type ClassicGroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead'

export type ClassicGroupEvent =
  /** A member has joined, left or changed its metadata, so all members must rejoin. */
  | 'rebalance begins'
  /** The join phase ended with members. The leader now computes the assignment. */
  | 'members joined'
  /** The join phase ended without members. */
  | 'no member joined'
  /** The leader's assignment is committed to the log. */
  | 'assignment stored'
  | 'deleted'

type Transitions = Readonly<Record<ClassicGroupState, Readonly<Record<ClassicGroupEvent, ClassicGroupState | 'never'>>>>

/** The state transitions of a classic group. `never` marks a transition that only a bug can request. */
export const classicTransitions: Transitions = {
  Empty: {
    'rebalance begins': 'PreparingRebalance',
    'members joined': 'never',
    'no member joined': 'never',
    'assignment stored': 'never',
    deleted: 'Dead',
  },
  PreparingRebalance: {
    'rebalance begins': 'never',
    'members joined': 'CompletingRebalance',
    'no member joined': 'Empty',
    'assignment stored': 'never',
    deleted: 'Dead',
  },
  CompletingRebalance: {
    'rebalance begins': 'PreparingRebalance',
    'members joined': 'never',
    'no member joined': 'never',
    'assignment stored': 'Stable',
    deleted: 'Dead',
  },
  Stable: {
    'rebalance begins': 'PreparingRebalance',
    'members joined': 'never',
    'no member joined': 'never',
    'assignment stored': 'never',
    deleted: 'Dead',
  },
  Dead: {
    'rebalance begins': 'never',
    'members joined': 'never',
    'no member joined': 'never',
    'assignment stored': 'never',
    deleted: 'Dead',
  },
}

export function nextState(state: ClassicGroupState, event: ClassicGroupEvent): ClassicGroupState {
  const next = classicTransitions[state][event]
  assert(next !== 'never', `${event} in a group that is ${state}`)
  return next
}
