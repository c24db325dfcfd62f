import type { Waiter } from '../waiters.ts'
import type { JoinResponse, SyncResponse } from './responses.ts'

export interface MemberProtocol {
  readonly name: string
  readonly metadata: Uint8Array
}

export interface MemberIdentity {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
}

export const NO_ASSIGNMENT = new Uint8Array(0)

/**
 * A member of a classic group. `isNew`, `joining` and `syncing` exist only in memory and are lost when the coordinator
 * moves.
 */
export class ClassicMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  sessionTimeoutMs: number
  rebalanceTimeoutMs: number
  /** The supported protocols, in order of preference. */
  protocols: readonly MemberProtocol[]
  assignment: Uint8Array = NO_ASSIGNMENT

  /** Whether the member has never received a JoinGroup response, and so cannot send heartbeats yet. */
  isNew = false
  joining: Waiter<JoinResponse> | undefined
  syncing: Waiter<SyncResponse> | undefined
  /** Cached, because every heartbeat and commit would otherwise build and hash this long string. */
  sessionTimerName: string | undefined

  constructor(
    identity: MemberIdentity,
    terms: { sessionTimeoutMs: number; rebalanceTimeoutMs: number; protocols: readonly MemberProtocol[] },
  ) {
    this.memberId = identity.memberId
    this.instanceId = identity.instanceId
    this.clientId = identity.clientId
    this.clientHost = identity.clientHost
    this.sessionTimeoutMs = terms.sessionTimeoutMs
    this.rebalanceTimeoutMs = terms.rebalanceTimeoutMs
    this.protocols = terms.protocols
  }

  get isStatic(): boolean {
    return this.instanceId !== null
  }

  /**
   * A member that is waiting for a JoinGroup or SyncGroup response cannot send heartbeats, so its session does not
   * expire. A new member's session can still expire, because the client may have given up on its first JoinGroup.
   */
  get isExcusedFromHeartbeats(): boolean {
    return !this.isNew && (this.joining !== undefined || this.syncing !== undefined)
  }

  /** Returns the member's metadata for a protocol, or empty bytes if it does not support it. */
  metadataFor(protocol: string | null): Uint8Array {
    return this.protocols.find(({ name }) => name === protocol)?.metadata ?? NO_ASSIGNMENT
  }

  hasSameProtocols(protocols: readonly MemberProtocol[]): boolean {
    return (
      protocols.length === this.protocols.length &&
      protocols.every(({ name, metadata }, index) => {
        const own = this.protocols[index]!
        return own.name === name && areEqual(own.metadata, metadata)
      })
    )
  }

  /** Returns the member's most preferred protocol among the candidates. */
  voteAmong(candidates: ReadonlySet<string>): string | undefined {
    return this.protocols.find(({ name }) => candidates.has(name))?.name
  }
}

function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false
  for (let index = 0; index < one.length; index += 1) if (one[index] !== other[index]) return false
  return true
}
