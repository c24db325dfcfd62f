import { assert } from '@ottla/platform'
import type { Waiter } from '../waiters.ts'
import { type ClassicMember, type MemberProtocol, NO_ASSIGNMENT } from './classic-member.ts'
import type { JoinResponse } from './responses.ts'
import { type ClassicGroupEvent, type ClassicGroupState, nextState } from './state.ts'
import { subscribedTopics } from './subscription.ts'

/** The protocol type of ordinary consumers. The coordinator can decode member metadata only for this type. */
export const CONSUMER_PROTOCOL_TYPE = 'consumer'

/**
 * The state of a group that uses the classic protocol, in which the group leader computes the assignment and the
 * coordinator distributes it without interpreting it. Timers are handled in `Rebalancing`.
 */
export class ClassicGroup {
  readonly groupId: string
  state: ClassicGroupState
  /** The state before the last transition. A rebalance that starts from Empty waits for the initial rebalance delay. */
  previousState: ClassicGroupState = 'Empty'
  /** The wall-clock time of the last transition, or `undefined` if it was loaded from an old record without one. */
  stateSinceMs: number | undefined
  generation = 0
  /** `null` for a simple group, which only stores offsets. */
  protocolType: string | null = null
  protocolName: string | null = null
  leaderId: string | null = null
  /** The members, in the order in which they joined. */
  readonly members = new Map<string, ClassicMember>()
  readonly #memberIdByInstance = new Map<string, string>()
  /** Member ids that were issued with MEMBER_ID_REQUIRED and have not joined yet. */
  readonly pendingJoins = new Set<string>()
  /** Members that have received their JoinGroup response and have not sent SyncGroup yet. */
  readonly pendingSyncs = new Set<string>()
  /** The number of members that support each protocol. */
  readonly #supporters = new Map<string, number>()
  #joiningCount = 0
  /** Whether more members joined during the current initial rebalance delay. */
  hasNewMembers = false
  /** Whether the leader's assignment is being written to the log. */
  isStoringAssignment = false

  constructor(groupId: string, state: ClassicGroupState, stateSinceMs: number | undefined) {
    this.groupId = groupId
    this.state = state
    this.stateSinceMs = stateSinceMs
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === CONSUMER_PROTOCOL_TYPE
  }

  transition(event: ClassicGroupEvent, nowMs: number): void {
    const next = nextState(this.state, event)
    this.previousState = this.state
    this.state = next
    this.stateSinceMs = nowMs
    this.isStoringAssignment = false
  }

  // ---- members ----

  memberIdOf(instanceId: string): string | undefined {
    return this.#memberIdByInstance.get(instanceId)
  }

  add(member: ClassicMember, protocolType: string): void {
    if (this.members.size === 0) this.protocolType = protocolType
    this.#include(member)
    this.leaderId ??= member.memberId
    this.pendingJoins.delete(member.memberId)
  }

  /** Removes a member. If it was the leader, another member becomes the leader. */
  remove(memberId: string): ClassicMember | undefined {
    const member = this.members.get(memberId)
    if (member !== undefined) {
      assert(member.joining === undefined, 'cannot remove a member whose JoinGroup is unanswered')
      this.members.delete(memberId)
      this.#count(member, -1)
      if (member.instanceId !== null) this.#memberIdByInstance.delete(member.instanceId)
    }
    if (this.leaderId === memberId) {
      const [next] = this.members.keys()
      this.leaderId = next ?? null
    }
    this.pendingJoins.delete(memberId)
    this.pendingSyncs.delete(memberId)
    return member
  }

  /** Replaces a static member with a new process that has the same instance id and a new member id. */
  replace(old: ClassicMember, by: ClassicMember): void {
    assert(old.joining === undefined, 'cannot replace a member whose JoinGroup is unanswered')
    const isLeader = this.leaderId === old.memberId
    this.members.delete(old.memberId)
    this.#count(old, -1)
    this.pendingSyncs.delete(old.memberId)
    this.#include(by)
    if (isLeader) this.leaderId = by.memberId
  }

  change(
    member: ClassicMember,
    to: { sessionTimeoutMs: number; rebalanceTimeoutMs: number; protocols: readonly MemberProtocol[] },
  ): void {
    this.#count(member, -1)
    member.protocols = to.protocols
    member.sessionTimeoutMs = to.sessionTimeoutMs
    member.rebalanceTimeoutMs = to.rebalanceTimeoutMs
    this.#count(member, 1)
  }

  #include(member: ClassicMember): void {
    this.members.set(member.memberId, member)
    if (member.instanceId !== null) this.#memberIdByInstance.set(member.instanceId, member.memberId)
    this.#count(member, 1)
  }

  #count(member: ClassicMember, by: number): void {
    for (const { name } of member.protocols) {
      const count = (this.#supporters.get(name) ?? 0) + by
      if (count === 0) this.#supporters.delete(name)
      else this.#supporters.set(name, count)
    }
  }

  // ---- protocols ----

  /** Whether a joining member supports at least one protocol that all current members support. */
  accepts(protocolType: string, protocols: readonly MemberProtocol[]): boolean {
    if (this.state === 'Empty') return protocolType !== '' && protocols.length > 0
    if (protocolType !== this.protocolType) return false
    return protocols.some(({ name }) => (this.#supporters.get(name) ?? 0) === this.members.size)
  }

  /** Selects the protocol that most members prefer, among those that all members support. */
  selectProtocol(): string | null {
    const candidates = new Set<string>()
    for (const [name, count] of this.#supporters) if (count === this.members.size) candidates.add(name)
    const votes = new Map<string, number>()
    let winner: string | null = null
    for (const member of this.members.values()) {
      const vote = member.voteAmong(candidates)
      if (vote !== undefined) votes.set(vote, (votes.get(vote) ?? 0) + 1)
    }
    for (const [name, count] of votes) if (winner === null || count > votes.get(winner)!) winner = name
    return winner
  }

  // ---- the join phase ----

  get rebalanceTimeoutMs(): number {
    let longest = 0
    for (const { rebalanceTimeoutMs } of this.members.values()) longest = Math.max(longest, rebalanceTimeoutMs)
    return longest
  }

  /** The number of members that are waiting for a JoinGroup response. */
  get joiningCount(): number {
    return this.#joiningCount
  }

  get haveAllJoined(): boolean {
    return this.#joiningCount === this.members.size && this.pendingJoins.size === 0
  }

  /** Registers a member's pending JoinGroup. Returns the member's previous pending request, if any. */
  awaitJoin(member: ClassicMember, waiter: Waiter<JoinResponse>): Waiter<JoinResponse> | undefined {
    const before = this.takeJoin(member)
    member.joining = waiter
    this.#joiningCount += 1
    return before
  }

  takeJoin(member: ClassicMember): Waiter<JoinResponse> | undefined {
    const waiter = member.joining
    if (waiter === undefined) return undefined
    member.joining = undefined
    this.#joiningCount -= 1
    return waiter
  }

  /** Ensures that the leader is a member that has rejoined. Returns `false` if no member has. */
  electLeader(): boolean {
    if (this.leaderId !== null && this.members.get(this.leaderId)?.joining !== undefined) return true
    for (const { memberId, joining } of this.members.values()) {
      if (joining === undefined) continue
      this.leaderId = memberId
      return true
    }
    return false
  }

  beginGeneration(nowMs: number): void {
    this.generation += 1
    this.pendingSyncs.clear()
    this.protocolName = this.members.size === 0 ? null : this.selectProtocol()
    this.transition(this.members.size === 0 ? 'no member joined' : 'members joined', nowMs)
  }

  dropAssignments(): void {
    for (const member of this.members.values()) member.assignment = NO_ASSIGNMENT
  }

  // ---- topics ----

  /** Returns the topics that the members subscribe to, or `undefined` if they cannot be determined. */
  subscribedTopics(): ReadonlySet<string> | undefined {
    if (!this.usesConsumerProtocol) return undefined
    if (this.members.size === 0) return new Set()
    if (this.protocolName === null) return undefined
    const topics = new Set<string>()
    for (const member of this.members.values()) {
      const own = subscribedTopics(member.metadataFor(this.protocolName))
      if (own === undefined) return undefined
      for (const topic of own) topics.add(topic)
    }
    return topics
  }
}
