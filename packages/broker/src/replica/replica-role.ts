import type { LeaderState } from './leader-state.ts'

/** What a replica does. State that only one role needs is part of that role, so that no other role can inherit it. */
export type ReplicaRole =
  | {
      readonly name: 'follower'
      /** Whether a damaged log that is being copied again has reached its leader's high watermark. */
      isCopyCaughtUp: boolean
    }
  /**
   * The replica is elected, but its log is empty. As a leader it would accept records at old offsets, and would delete
   * the old topic's remote segments as obsolete.
   */
  | { readonly name: 'restoring' }
  | { readonly name: 'leader'; readonly state: LeaderState }
  | { readonly name: 'removed' }

export type RoleName = ReplicaRole['name']

export type RoleEvent =
  /** The metadata names another leader, or none. */
  | 'not-elected'
  | 'elected'
  /** The metadata names this replica as the leader of a restored topic, and its log is blank. */
  | 'elected-blank'
  | 'restore-finished'
  /** The topic was deleted, or the replica was reassigned. */
  | 'removed'

const TRANSITIONS: Readonly<Record<RoleName, Partial<Record<RoleEvent, RoleName>>>> = {
  follower: { elected: 'leader', 'elected-blank': 'restoring', removed: 'removed' },
  restoring: { 'not-elected': 'follower', 'restore-finished': 'leader', removed: 'removed' },
  leader: { 'not-elected': 'follower', removed: 'removed' },
  removed: {},
}

/** Returns the role after an event. An event that the table does not list leaves the role as it is. */
export function nextRole(role: RoleName, event: RoleEvent): RoleName {
  return TRANSITIONS[role][event] ?? role
}
