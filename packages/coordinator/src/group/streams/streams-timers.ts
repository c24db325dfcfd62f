import type { Outcome } from '../../shard.ts'
import type { GroupTimers } from '../group-timers.ts'
import type { StreamsMember } from './streams-member.ts'

type Remove = (groupId: string, memberId: string, reason: string) => Outcome<void>

/** The timers of streams groups: session timeouts, revocation timeouts and the initial rebalance delay. */
export class StreamsTimers {
  readonly #timers: GroupTimers
  readonly #remove: Remove

  constructor(timers: GroupTimers, remove: Remove) {
    this.#timers = timers
    this.#remove = remove
  }

  /**
   * Restarts a member's session timer. The revocation timeout runs from the heartbeat that first requested the
   * revocation.
   */
  resetSession(groupId: string, member: StreamsMember, sessionTimeoutMs: number, hasMoved: boolean): void {
    const { memberId } = member
    const set = (kind: Kind, delayMs: number, reason: string) =>
      this.#timers.set(nameOf(kind, groupId, memberId), delayMs, () => this.#remove(groupId, memberId, reason))
    set('session', sessionTimeoutMs, 'its session has expired')
    if (!hasMoved) return
    if (member.state === 'UNREVOKED_TASKS')
      set('revocation', member.rebalanceTimeoutMs, 'it did not revoke its tasks in time')
    else this.#timers.cancel(nameOf('revocation', groupId, memberId))
  }

  forget(groupId: string, memberId: string): void {
    this.#timers.cancel(nameOf('session', groupId, memberId))
    this.#timers.cancel(nameOf('revocation', groupId, memberId))
  }

  startDelay(groupId: string, delayMs: number, assign: () => Outcome<void>): void {
    this.#timers.set(nameOf('delay', groupId), delayMs, assign)
  }

  isDelayed(groupId: string): boolean {
    return this.#timers.has(nameOf('delay', groupId))
  }

  cancelDelay(groupId: string): void {
    this.#timers.cancel(nameOf('delay', groupId))
  }
}

type Kind = 'session' | 'revocation' | 'delay'

/** The key of a timer. It includes the length of the group id, because both ids may contain any character. */
function nameOf(kind: Kind, groupId: string, memberId = ''): string {
  return `streams ${kind} ${groupId.length} ${groupId} ${memberId}`
}
