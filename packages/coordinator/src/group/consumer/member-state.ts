/** A member's progress towards its target assignment, with Kafka's names. */
export type MemberState =
  /** The member owns the full assignment of its epoch. */
  | 'STABLE'
  /** The member must revoke partitions before it can advance. */
  | 'UNREVOKED_PARTITIONS'
  /** The member is at the target epoch, and waits for partitions that other members must revoke. */
  | 'UNRELEASED_PARTITIONS'
  /** A state written by a newer release. */
  | 'UNKNOWN'

/** The codes of member states in records. */
export const memberStateCodes: Readonly<Record<MemberState, number>> = {
  STABLE: 0,
  UNREVOKED_PARTITIONS: 1,
  UNRELEASED_PARTITIONS: 2,
  UNKNOWN: 127,
}

export function memberStateOf(code: number): MemberState {
  for (const state of ['STABLE', 'UNREVOKED_PARTITIONS', 'UNRELEASED_PARTITIONS'] as const) {
    if (memberStateCodes[state] === code) return state
  }
  return 'UNKNOWN'
}

/** How a member relates to its target assignment when a heartbeat arrives. */
export type MemberSituation =
  /** The member still owns partitions that it must revoke, or did not report its partitions. */
  | 'holds on'
  | 'holds on, and subscribes to something else'
  /** The member has nothing left to revoke, and the group has a newer target. */
  | 'is behind the target'
  | 'is level with the target'
  | 'is level with the target, and subscribes to something else'

export type MemberStep =
  | 'stay'
  /**
   * The member must revoke the partitions of topics that it no longer subscribes to, regardless of its target
   * assignment.
   */
  | 'drop unsubscribed'
  /** The member moves towards its target assignment, except for the partitions that other members still own. */
  | 'move to the target'
  /** The member must rejoin without partitions, because the coordinator cannot know which it owns. */
  | 'begin anew'

type Steps = Readonly<Record<MemberState, Readonly<Record<MemberSituation, MemberStep | 'never'>>>>

/**
 * The reconciliation step for each member state and situation. `never` marks an impossible case: a member cannot still
 * own partitions that it must revoke if its state has nothing to revoke.
 */
export const memberSteps: Steps = {
  STABLE: {
    'holds on': 'never',
    'holds on, and subscribes to something else': 'never',
    'is behind the target': 'move to the target',
    'is level with the target': 'stay',
    'is level with the target, and subscribes to something else': 'drop unsubscribed',
  },
  UNREVOKED_PARTITIONS: {
    'holds on': 'stay',
    'holds on, and subscribes to something else': 'drop unsubscribed',
    'is behind the target': 'move to the target',
    'is level with the target': 'move to the target',
    'is level with the target, and subscribes to something else': 'move to the target',
  },
  UNRELEASED_PARTITIONS: {
    'holds on': 'never',
    'holds on, and subscribes to something else': 'never',
    'is behind the target': 'move to the target',
    'is level with the target': 'move to the target',
    'is level with the target, and subscribes to something else': 'move to the target',
  },
  UNKNOWN: {
    'holds on': 'never',
    'holds on, and subscribes to something else': 'never',
    'is behind the target': 'begin anew',
    'is level with the target': 'begin anew',
    'is level with the target, and subscribes to something else': 'begin anew',
  },
}

/** The result of moving a member towards its target. */
export type MemberOutcome = 'has to revoke' | 'waits for others' | 'has all'

type Transitions = Readonly<Record<MemberState, Readonly<Record<MemberOutcome, MemberState>>>>

export const memberTransitions: Transitions = {
  STABLE: {
    'has to revoke': 'UNREVOKED_PARTITIONS',
    'waits for others': 'UNRELEASED_PARTITIONS',
    'has all': 'STABLE',
  },
  UNREVOKED_PARTITIONS: {
    'has to revoke': 'UNREVOKED_PARTITIONS',
    'waits for others': 'UNRELEASED_PARTITIONS',
    'has all': 'STABLE',
  },
  UNRELEASED_PARTITIONS: {
    'has to revoke': 'UNREVOKED_PARTITIONS',
    'waits for others': 'UNRELEASED_PARTITIONS',
    'has all': 'STABLE',
  },
  UNKNOWN: {
    'has to revoke': 'UNREVOKED_PARTITIONS',
    'waits for others': 'UNRELEASED_PARTITIONS',
    'has all': 'STABLE',
  },
}
