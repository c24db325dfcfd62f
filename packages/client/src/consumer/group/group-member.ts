import { type BackoffOptions, backoffAfter, type Clock, endsWithin, type Logger, type Timer } from '@ottla/platform'
import { type ErrorName, errorNameOf, KafkaError } from '@ottla/protocol'
import {
  heartbeatApi,
  type JoinGroupRequest,
  type JoinGroupResponse,
  joinGroupApi,
  leaveGroupApi,
  syncGroupApi,
} from '@ottla/protocol/messages'
import { ClientError, isRetriableError } from '../../errors.ts'
import { explainErrorName } from '../../partition-error.ts'
import type { CoordinatorLink, Generation, GroupProtocol } from './group-protocol.ts'
import { logFailure } from './log-failure.ts'

/** The settings and protocol of a classic group member. */
export interface GroupMemberOptions {
  /** The id of the group. */
  readonly groupId: string
  /** Enables static membership (KIP-345): a restart within the session timeout causes no rebalance. */
  readonly groupInstanceId?: string | undefined
  /** How long the coordinator keeps the member without a heartbeat, in milliseconds. */
  readonly sessionTimeoutMs: number
  /** How long the group waits for this member to rejoin. */
  readonly rebalanceTimeoutMs: number
  /** The time between heartbeats, in milliseconds. */
  readonly heartbeatIntervalMs: number
  /** Defines the members' metadata, and how the leader assigns work. */
  readonly protocol: GroupProtocol
  /** The connection to the group's coordinator. */
  readonly link: CoordinatorLink
  /** The source of the time and of timers. A simulation can replace it. */
  readonly clock: Clock
  /** The backoff after a failed request. */
  readonly backoff?: BackoffOptions
  /** Receives the log messages. */
  readonly logger?: Logger | undefined
  /** Called when the member stops after a fatal group error or an exception from its protocol. */
  readonly onFailed: (error: unknown) => void
}

interface LeaveOptions {
  /** Makes a static member leave too, so that it gives up its assignment. Default: false. */
  readonly isForGood?: boolean
}

/**
 * The state of a classic group member:
 *
 * ```
 * out ──▶ preparing ──▶ joining ──▶ assigning ──▶ syncing ──▶ settling ──▶ stable
 *             ▲             │           │            │            │           │
 *             └─────────────┴───────────┴────────────┴────────────┴───────────┘   rebalance
 * ```
 *
 * Only the group leader enters `assigning`. A member with a generation sends heartbeats in every state except `joining`
 * and `syncing`, in which the pending request keeps its session alive.
 */
export type MemberState = 'out' | 'preparing' | 'joining' | 'assigning' | 'syncing' | 'settling' | 'stable'

/** Added to the rebalance timeout, so that the broker's wait for members ends before the request times out. */
const JOIN_EXTRA_MS = 5_000
/** The minimum time that a busy coordinator gets for a heartbeat, capped by the session timeout. */
const HEARTBEAT_TIMEOUT_MS_MIN = 10_000
/** The first LeaveGroup version that takes a list of members. */
const LEAVE_MANY_FROM = 3
/** The maximum length of a join or leave reason, which the coordinator only logs. */
const REASON_CHARACTERS_MAX = 255

/**
 * `retriedInPlace` lists the errors that are retried with the same coordinator. `coordinatorMoved` lists those that
 * need a new coordinator lookup.
 */
const retriedInPlace: ReadonlySet<ErrorName> = new Set(['COORDINATOR_LOAD_IN_PROGRESS', 'REBALANCE_IN_PROGRESS'])
const coordinatorMoved: ReadonlySet<ErrorName> = new Set(['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'])

/**
 * The offset commit errors that affect the group membership. Other errors, such as a deleted topic, affect only that
 * commit.
 */
const aboutMembership: ReadonlySet<ErrorName> = new Set([
  'REBALANCE_IN_PROGRESS',
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'FENCED_INSTANCE_ID',
  ...coordinatorMoved,
])
/** How long `leave` waits for the member id. Brokers before Kafka 2.2 send it only when the rebalance is complete. */
const MEMBER_ID_WAIT_MS = 5_000

/**
 * A member of a classic group of any protocol type. It joins, syncs, sends heartbeats, rejoins on a rebalance, and
 * leaves.
 */
export class GroupMember {
  readonly #options: GroupMemberOptions
  #state: MemberState = 'out'
  #memberId = ''
  #generation: Generation | undefined
  /** The reason for the next join; `undefined` if no rejoin is needed. */
  #reason: string | undefined
  #isLost = false
  #isLeaving = true
  #rebalances: Promise<void> = Promise.resolve()
  #wake: () => void = () => undefined
  #heartbeat: Timer | undefined
  #session: Timer | undefined
  /** The number of consecutive failed joins and heartbeats. */
  #failureCount = 0
  /** The join that is in flight. `memberId` resolves with the id in its response, once the request has been sent. */
  #joining: { isCancelled: boolean; memberId?: Promise<string> } | undefined

  constructor(options: GroupMemberOptions) {
    this.#options = options
  }

  /** Where the member is in joining its group. */
  get state(): MemberState {
    return this.#state
  }

  /** The current generation; `undefined` while the member is not in the group. */
  get generation(): Generation | undefined {
    return this.#generation
  }

  /** Joins the group and stays in it until `leave`. */
  start(): void {
    if (!this.#isLeaving) return
    this.#isLeaving = false
    this.#reason = 'the member starts'
    this.#rebalances = this.#rebalances.then(() => this.#runRebalances())
  }

  /** Requests a rejoin, for example because the subscription has changed. */
  rejoin(reason: string): void {
    this.#reason ??= reason
    this.#wake()
  }

  /** Handles the error of another request made in a generation, such as an offset commit. */
  learn(errorName: ErrorName, generation: Generation): void {
    if (this.#isCurrent(generation) && aboutMembership.has(errorName)) this.#onMemberError(errorName, generation)
  }

  /**
   * Leaves the group immediately, in any state. Unless `isForGood` is set, a static member only stops its heartbeats,
   * so that it keeps its assignment if it returns.
   */
  async leave(reason: string, { isForGood = false }: LeaveOptions = {}): Promise<void> {
    // A failed member still has its id and must leave, or the group would wait for its session to expire.
    if (this.#isLeaving && this.#memberId === '') return this.#rebalances
    this.#isLeaving = true
    this.#stopHeartbeats()
    let memberId = this.#memberId
    const joining = this.#joining
    if (joining !== undefined) joining.isCancelled = true
    this.#generation = undefined
    this.#memberId = ''
    this.#wake()
    const { groupInstanceId, logger, groupId, clock } = this.#options
    if (groupInstanceId !== undefined && !isForGood) return
    try {
      // A static member learns its id only when the rebalance ends, but the coordinator also knows it by its instance id.
      const isJoiningStatic = groupInstanceId !== undefined && joining?.memberId !== undefined
      // Wait for the member id from the pending first join, in order to leave with it. The coordinator has already
      // created that id, and delays every rebalance until the member joins or leaves.
      if (memberId === '' && !isJoiningStatic && joining?.memberId !== undefined) {
        await endsWithin(
          clock,
          MEMBER_ID_WAIT_MS,
          joining.memberId.then((id) => (memberId = id)),
        )
      }
      if (memberId !== '' || isJoiningStatic) await this.#sendLeave(memberId, reason)
    } catch (error) {
      // The coordinator removes the member when its session expires.
      logger?.debug({ groupId, memberId, error }, 'could not leave the group')
    }
  }

  /** Runs one rebalance after another until the member leaves or fails. */
  async #runRebalances(): Promise<void> {
    try {
      while (!this.#isLeaving) {
        await this.#tryRebalance()
        if (this.#reason === undefined && !this.#isLeaving) {
          await new Promise<void>((resolve) => {
            this.#wake = resolve
          })
        }
      }
    } catch (error) {
      this.#isLeaving = true
      this.#generation = undefined
      this.#options.onFailed(error)
    } finally {
      this.#state = 'out'
      this.#stopHeartbeats()
    }
  }

  /** Runs one rebalance. The protocol's callbacks may contact brokers too, so their retriable errors are retried. */
  async #tryRebalance(): Promise<void> {
    try {
      await this.#rebalance()
    } catch (error) {
      if (!isRetriableError(error)) throw error
      this.#reason ??= 'the last attempt failed'
      await this.#backOff(error)
    }
  }

  async #rebalance(): Promise<void> {
    const { protocol, logger, groupId } = this.#options
    this.#state = 'preparing'
    const isLost = this.#isLost
    this.#isLost = false
    if (this.#failureCount === 0) {
      logger?.debug({ groupId, memberId: this.#memberId, reason: this.#reason }, 'joins the group')
    }
    await protocol.prepareJoin?.({ generation: this.#generation, isLost })
    // If the membership was lost during `prepareJoin`, it must run again with `isLost`.
    if (this.#isLost) return
    const joined = await this.#join()
    if (joined === undefined) return
    const assignment = await this.#sync(joined)
    if (assignment === undefined) return
    this.#state = 'settling'
    this.#scheduleHeartbeat()
    this.#restartSession(this.#options.clock.monotonicMs())
    const generation = this.#generation
    if (generation === undefined) return
    await protocol.onAssigned(assignment, generation)
    if (!this.#isLeaving) this.#state = 'stable'
  }

  /** Sends JoinGroup. Returns `undefined` if the join failed or the member is leaving. */
  async #join(): Promise<JoinGroupResponse | undefined> {
    const { protocol } = this.#options
    const reason = this.#reason?.slice(0, REASON_CHARACTERS_MAX) ?? null
    const protocols = [...(await protocol.protocols())]
    if (this.#isLeaving) return undefined
    // Any change from now on needs another rebalance.
    this.#reason = undefined
    this.#state = 'joining'
    this.#stopHeartbeats()
    const response = await this.#ask(() => this.#sendJoin(protocols, reason))
    this.#joining = undefined
    if (response === undefined) {
      // Keep the original reason for the retry.
      this.#reason ??= reason ?? undefined
      return undefined
    }
    if (response.errorCode !== 0) {
      const errorName = errorNameOf(response.errorCode)
      // The first join only returns a member id, so that a client that never returns leaves no state behind (KIP-394).
      if (errorName === 'MEMBER_ID_REQUIRED') this.#memberId = response.memberId
      else await this.#onJoinError(errorName)
      this.#reason ??= reason ?? 'the last attempt failed'
      return undefined
    }
    this.#failureCount = 0
    this.#memberId = response.memberId
    const { memberId, generationId, protocolName } = response
    if (this.#hasMissedGeneration(response)) {
      this.#lose('ILLEGAL_GENERATION')
      return undefined
    }
    this.#generation = { memberId, generationId, protocolName: protocolName ?? '' }
    return response
  }

  /**
   * The coordinator keeps a static member that misses a rebalance, and reports no error when it returns. The leader may
   * have given its assignment to others in the meantime.
   */
  #hasMissedGeneration({ generationId, leader }: JoinGroupResponse): boolean {
    if (this.#options.groupInstanceId === undefined || this.#generation === undefined) return false
    // A group of the consumer protocol has no leader. Its epochs can jump, but it moves only what was revoked.
    return leader !== '' && generationId > this.#generation.generationId + 1
  }

  #sendJoin(protocols: JoinGroupRequest['protocols'], reason: string | null): Promise<JoinGroupResponse> {
    const { groupId, groupInstanceId = null, sessionTimeoutMs, rebalanceTimeoutMs, protocol, link } = this.#options
    const joining: { isCancelled: boolean; memberId?: Promise<string> } = { isCancelled: false }
    this.#joining = joining
    let onResponse: (memberId: string) => void = () => undefined
    const request = () => {
      // The member may have left the group during the coordinator lookup.
      if (joining.isCancelled) throw new ClientError('closed', `the member has left group ${groupId}`)
      joining.memberId = new Promise((resolve) => {
        onResponse = resolve
      })
      const member = { memberId: this.#memberId, groupInstanceId, sessionTimeoutMs, rebalanceTimeoutMs }
      return { groupId, ...member, protocols, reason, protocolType: protocol.type }
    }
    const response = link.send(joinGroupApi, request, { timeoutMs: rebalanceTimeoutMs + JOIN_EXTRA_MS })
    response.then(
      ({ memberId }) => onResponse(memberId),
      () => onResponse(''),
    )
    return response
  }

  async #sync(joined: JoinGroupResponse): Promise<Uint8Array | undefined> {
    const { groupId, groupInstanceId, protocol, link, rebalanceTimeoutMs } = this.#options
    const generation = this.#generation as Generation
    const { memberId, generationId, protocolName } = generation
    let assignments: { memberId: string; assignment: Uint8Array }[] = []
    // A returning static leader may be told to keep the existing assignment (KIP-814).
    if (joined.leader === memberId && !joined.skipAssignment) {
      this.#state = 'assigning'
      this.#scheduleHeartbeat()
      const shared = await protocol.assign({ ...generation, members: joined.members })
      assignments = joined.members.map((member) => ({
        memberId: member.memberId,
        assignment: shared.get(member.memberId) ?? new Uint8Array(0),
      }))
      this.#stopHeartbeats()
      if (this.#generation !== generation) return undefined
    }
    this.#state = 'syncing'
    const response = await this.#ask(() =>
      link.send(
        syncGroupApi,
        () => ({
          groupId,
          generationId,
          memberId,
          protocolName,
          assignments,
          protocolType: protocol.type,
          groupInstanceId: groupInstanceId ?? null,
        }),
        { timeoutMs: rebalanceTimeoutMs + JOIN_EXTRA_MS },
      ),
    )
    if (response?.errorCode === 0) return response.assignment
    this.#reason ??=
      response === undefined ? 'the coordinator could not be reached' : 'the group started another rebalance'
    if (response !== undefined) await this.#onJoinError(errorNameOf(response.errorCode))
    return undefined
  }

  /** Sends a request. Returns `undefined` if the connection failed or the member left in the meantime. */
  async #ask<Response>(send: () => Promise<Response>): Promise<Response | undefined> {
    try {
      const response = await Promise.race([send(), this.#waitUntilLeft()])
      return this.#isLeaving ? undefined : response
    } catch (error) {
      if (this.#isLeaving) return undefined
      if (!isRetriableError(error)) throw error
      this.#options.link.forget()
      await this.#backOff(error)
      return undefined
    }
  }

  /** Resolves when the member leaves. */
  async #waitUntilLeft(): Promise<undefined> {
    while (!this.#isLeaving) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    return undefined
  }

  /** Prepares the retry after a join or sync error, or throws if the error is fatal. */
  async #onJoinError(errorName: ErrorName): Promise<void> {
    const { groupId, link } = this.#options
    if (errorName === 'UNKNOWN_MEMBER_ID' || errorName === 'ILLEGAL_GENERATION') this.#lose(errorName)
    else if (coordinatorMoved.has(errorName)) {
      link.forget()
      await this.#backOff(errorName)
    } else if (errorName === 'COORDINATOR_LOAD_IN_PROGRESS') await this.#backOff(errorName)
    else if (errorName !== 'REBALANCE_IN_PROGRESS')
      throw new KafkaError(errorName, `group ${groupId}: ${explainErrorName(errorName)}`)
  }

  /** Logs a failure and backs off. `error` is the last attempt's error or its name. */
  async #backOff(error: unknown): Promise<void> {
    const { clock, logger, groupId } = this.#options
    const delayMs = this.#nextDelay()
    logFailure(logger, this.#failureCount, { groupId, error })
    await Promise.race([clock.sleep(delayMs), this.#waitUntilLeft()])
  }

  #nextDelay(): number {
    this.#failureCount += 1
    return backoffAfter(this.#failureCount, this.#options.backoff)
  }

  /** Whether errors for this generation still apply. During a join the group may already have moved to the next one. */
  #isCurrent(generation: Generation): boolean {
    return generation === this.#generation && this.#state !== 'joining' && this.#state !== 'syncing'
  }

  /** Handles lost membership: other members may already own this member's assignment. */
  #lose(errorName: ErrorName): void {
    const { groupId, logger, protocol } = this.#options
    logger?.warn({ groupId, memberId: this.#memberId, errorName }, 'the member was removed from its group')
    if (errorName === 'UNKNOWN_MEMBER_ID') this.#memberId = ''
    this.#stopHeartbeats()
    const wasIn = this.#generation !== undefined
    this.#generation = undefined
    this.#isLost ||= wasIn
    if (wasIn) protocol.onLost?.()
    this.rejoin('the member was removed from the group')
  }

  #stopHeartbeats(): void {
    this.#heartbeat?.cancel()
    this.#session?.cancel()
  }

  /**
   * Restarts the session timer from a time at which the coordinator last heard from the member. The member must detect
   * expiry itself, because another member takes over its partitions and no response reports that.
   */
  #restartSession(sinceMs: number): void {
    const { clock, sessionTimeoutMs } = this.#options
    this.#session?.cancel()
    const leftMs = Math.max(0, sinceMs + sessionTimeoutMs - clock.monotonicMs())
    this.#session = clock.setTimer(leftMs, () => this.#lose('REQUEST_TIMED_OUT'))
  }

  #scheduleHeartbeat(delayMs = this.#options.heartbeatIntervalMs): void {
    this.#heartbeat?.cancel()
    if (this.#isLeaving) return
    this.#heartbeat = this.#options.clock.setTimer(delayMs, () => void this.#sendHeartbeat())
  }

  async #sendHeartbeat(): Promise<void> {
    const { groupId, groupInstanceId, link, sessionTimeoutMs, heartbeatIntervalMs } = this.#options
    const generation = this.#generation
    if (generation === undefined) return
    const { memberId, generationId } = generation
    let errorName: ErrorName | undefined
    let isAnswered = true
    const sentMs = this.#options.clock.monotonicMs()
    try {
      const request = { groupId, memberId, generationId, groupInstanceId: groupInstanceId ?? null }
      const { errorCode } = await link.send(heartbeatApi, () => request, {
        timeoutMs: heartbeatTimeoutMs(sessionTimeoutMs),
        isUrgent: true,
      })
      errorName = errorCode === 0 ? undefined : errorNameOf(errorCode)
    } catch (error) {
      if (!isRetriableError(error)) {
        this.#fail(error)
        return
      }
      link.forget()
      isAnswered = false
    }
    // The member may have rejoined or left while the heartbeat was in flight.
    if (!this.#isCurrent(generation)) return
    if (isAnswered) this.#restartSession(sentMs)
    const isFailure = !isAnswered || (errorName !== undefined && coordinatorMoved.has(errorName))
    if (!isFailure) this.#failureCount = 0
    this.#scheduleHeartbeat(isFailure ? Math.min(this.#nextDelay(), heartbeatIntervalMs) : heartbeatIntervalMs)
    if (errorName !== undefined) this.#onMemberError(errorName, generation)
  }

  /** Handles the error of a heartbeat or commit. */
  #onMemberError(errorName: ErrorName, { memberId }: Generation): void {
    const { groupId, link } = this.#options
    if (errorName === 'REBALANCE_IN_PROGRESS') this.rejoin('the group rebalances')
    else if (errorName === 'UNKNOWN_MEMBER_ID' || errorName === 'ILLEGAL_GENERATION') this.#lose(errorName)
    else if (coordinatorMoved.has(errorName)) link.forget()
    else if (!retriedInPlace.has(errorName)) {
      this.#fail(new KafkaError(errorName, `member ${memberId} of group ${groupId}: ${explainErrorName(errorName)}`))
    }
  }

  /** Stops the member from outside the rebalance loop and reports the error. */
  #fail(error: unknown): void {
    if (this.#isLeaving) return
    this.#isLeaving = true
    this.#generation = undefined
    this.#stopHeartbeats()
    this.#wake()
    this.#options.onFailed(error)
  }

  async #sendLeave(memberId: string, reason: string): Promise<void> {
    const { groupId, groupInstanceId, link } = this.#options
    const member = {
      memberId,
      groupInstanceId: groupInstanceId ?? null,
      reason: reason.slice(0, REASON_CHARACTERS_MAX),
    }
    const request = (version: number) =>
      version < LEAVE_MANY_FROM ? { groupId, memberId } : { groupId, members: [member] }
    await link.send(leaveGroupApi, request, { isUrgent: true })
  }
}

/**
 * Returns the timeout of a heartbeat request. It is normally half of the session timeout, which leaves the other half
 * for finding a new coordinator if the current one does not respond.
 */
function heartbeatTimeoutMs(sessionTimeoutMs: number): number {
  return Math.min(sessionTimeoutMs, Math.max(sessionTimeoutMs / 2, HEARTBEAT_TIMEOUT_MS_MIN))
}
