import { type BackoffOptions, backoffAfter, type Clock, type Logger, type Timer } from '@ottla/platform'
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
import { within } from '../../within.ts'
import type { CoordinatorLink, Generation, GroupProtocol } from './group-protocol.ts'
import { logFailure } from './log-failure.ts'

export interface GroupMemberOptions {
  readonly groupId: string
  /** Static membership (KIP-345): a restart within the session time-out changes nothing in the group. */
  readonly groupInstanceId?: string | undefined
  readonly sessionTimeoutMs: number
  /** How long the others wait for this member to join again. */
  readonly rebalanceTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly protocol: GroupProtocol
  readonly link: CoordinatorLink
  readonly clock: Clock
  readonly backoff?: BackoffOptions
  readonly logger?: Logger | undefined
  /** The member is out for good: the group refuses it, or its protocol threw. */
  readonly onFailed: (error: unknown) => void
}

/**
 * What a member is doing:
 *
 *   out ──▶ preparing ──▶ joining ──▶ assigning ──▶ syncing ──▶ settling ──▶ stable
 *               ▲             │           │            │            │           │
 *               └─────────────┴───────────┴────────────┴────────────┴───────────┘   another round
 *
 * `assigning` is for the one that leads. Heartbeats go out in every state in which the member has a generation but `joining`
 * and `syncing`: there the request that waits stands for them.
 */
export type MemberState = 'out' | 'preparing' | 'joining' | 'assigning' | 'syncing' | 'settling' | 'stable'

/** Longer than the broker itself waits for the members. */
const JOIN_EXTRA_MS = 5_000
/** A busy coordinator gets this long for a heartbeat, as far as the session lasts. */
const HEARTBEAT_PATIENCE_MS = 10_000
/** From here on, a request takes several members out. */
const LEAVE_MANY_FROM = 3
/** A reason is for people who read logs. */
const REASON_CHARACTERS_MAX = 255

/** Errors after which the same member asks again, and after which it first looks for the coordinator. */
const passing: ReadonlySet<ErrorName> = new Set(['COORDINATOR_LOAD_IN_PROGRESS', 'REBALANCE_IN_PROGRESS'])
const moved: ReadonlySet<ErrorName> = new Set(['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'])

/** The errors of a commit that concern the membership. Others, such as a deleted topic, concern only that commit. */
const aboutMembership: ReadonlySet<ErrorName> = new Set([
  'REBALANCE_IN_PROGRESS',
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'FENCED_INSTANCE_ID',
  ...moved,
])
/** How long `leave` waits for the member id. Brokers before Kafka 2.2 send it only when the rebalance is complete. */
const MEMBER_ID_WAIT_MS = 5_000

/**
 * One member of a classic group, whatever the group is for: joins, syncs, keeps its place by heartbeats, joins again when the group
 * rebalances, and leaves.
 */
export class GroupMember {
  readonly #options: GroupMemberOptions
  #state: MemberState = 'out'
  #memberId = ''
  #generation: Generation | undefined
  /** Set while another round is due. */
  #reason: string | undefined
  #isLost = false
  #isLeaving = true
  #life: Promise<void> = Promise.resolve()
  #wake: () => void = () => undefined
  #heartbeat: Timer | undefined
  #session: Timer | undefined
  /** Attempts in a row, of joins and of heartbeats, to which the coordinator has given no answer to go on with. */
  #failureCount = 0
  /** The join that is in flight. `memberId` resolves with the id in its response, once the request has been sent. */
  #joining: { isCancelled: boolean; memberId?: Promise<string> } | undefined

  constructor(options: GroupMemberOptions) {
    this.#options = options
  }

  get state(): MemberState {
    return this.#state
  }

  /** Undefined while the member is not in the group. */
  get generation(): Generation | undefined {
    return this.#generation
  }

  /** Joins, and stays until `leave`. */
  start(): void {
    if (!this.#isLeaving) return
    this.#isLeaving = false
    this.#reason = 'the member starts'
    this.#life = this.#life.then(() => this.#live())
  }

  /** Has the member join again, because what it wants or is has changed. */
  rejoin(reason: string): void {
    this.#reason ??= reason
    this.#wake()
  }

  /** What the group answered to something that was asked in a generation, such as a commit. */
  learn(errorName: ErrorName, generation: Generation): void {
    if (this.#isCurrent(generation) && aboutMembership.has(errorName)) this.#answered(errorName, generation)
  }

  /**
   * Leaves the group at once, whatever the member is doing. A static member only falls silent, so that it finds its place when it comes
   * back, unless `isForGood`.
   */
  async leave(reason: string, { isForGood = false } = {}): Promise<void> {
    // A member that has failed still has its id, and the group would wait for it until its session ends.
    if (this.#isLeaving && this.#memberId === '') return this.#life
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
      // The coordinator has made an id for the first join, and holds up every rebalance until that member joins or leaves.
      if (memberId === '' && joining?.memberId !== undefined) {
        await within(
          clock,
          MEMBER_ID_WAIT_MS,
          joining.memberId.then((id) => (memberId = id)),
        )
      }
      if (memberId !== '') await this.#sendLeave(memberId, reason)
    } catch (error) {
      // The coordinator takes the member out when its session ends.
      logger?.debug({ groupId, memberId, error }, 'could not leave the group')
    }
  }

  /** From the first join to the end, round after round. */
  async #live(): Promise<void> {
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

  /** What the protocol does may need brokers too, and they may be back at the next attempt. */
  async #tryRebalance(): Promise<void> {
    try {
      await this.#rebalance()
    } catch (error) {
      if (!isRetriableError(error)) throw error
      this.#reason ??= 'the last attempt failed'
      await this.#pause(error)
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
    // A member that was put out while it prepared has more to give up.
    if (this.#isLost) return
    const joined = await this.#join()
    if (joined === undefined) return
    const assignment = await this.#sync(joined)
    if (assignment === undefined) return
    this.#state = 'settling'
    this.#scheduleHeartbeat()
    this.#heard(this.#options.clock.monotonicMs())
    const generation = this.#generation
    if (generation === undefined) return
    await protocol.onAssigned(assignment, generation)
    if (!this.#isLeaving) this.#state = 'stable'
  }

  /** Undefined where there is no round to go on with. */
  async #join(): Promise<JoinGroupResponse | undefined> {
    const { protocol } = this.#options
    const reason = this.#reason?.slice(0, REASON_CHARACTERS_MAX) ?? null
    const protocols = [...(await protocol.protocols())]
    if (this.#isLeaving) return undefined
    // What changes from here on is not in this round.
    this.#reason = undefined
    this.#state = 'joining'
    this.#stopHeartbeats()
    const response = await this.#ask(() => this.#sendJoin(protocols, reason))
    this.#joining = undefined
    if (response === undefined) {
      // It joins for the reason that it had, however often it has to ask.
      this.#reason ??= reason ?? undefined
      return undefined
    }
    if (response.errorCode !== 0) {
      const errorName = errorNameOf(response.errorCode)
      // A first join only gives the member its id, so that one that never comes back leaves nothing behind (KIP-394).
      if (errorName === 'MEMBER_ID_REQUIRED') this.#memberId = response.memberId
      else await this.#refused(errorName)
      this.#reason ??= reason ?? 'the last attempt failed'
      return undefined
    }
    this.#failureCount = 0
    this.#memberId = response.memberId
    const { memberId, generationId, protocolName } = response
    this.#generation = { memberId, generationId, protocolName: protocolName ?? '' }
    return response
  }

  #sendJoin(protocols: JoinGroupRequest['protocols'], reason: string | null): Promise<JoinGroupResponse> {
    const { groupId, groupInstanceId = null, sessionTimeoutMs, rebalanceTimeoutMs, protocol, link } = this.#options
    const joining: { isCancelled: boolean; memberId?: Promise<string> } = { isCancelled: false }
    this.#joining = joining
    let onResponse: (memberId: string) => void = () => undefined
    const request = () => {
      // The member may have left while the link was looking for the coordinator.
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
    // A static member that comes back may lead a group whose assignment is to stay (KIP-814).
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
    this.#reason ??= response === undefined ? 'the coordinator could not be asked' : 'the group began another round'
    if (response !== undefined) await this.#refused(errorNameOf(response.errorCode))
    return undefined
  }

  /** Undefined where the connection failed, and where the member left meanwhile. */
  async #ask<Response>(send: () => Promise<Response>): Promise<Response | undefined> {
    try {
      const response = await Promise.race([send(), this.#left()])
      return this.#isLeaving ? undefined : response
    } catch (error) {
      if (this.#isLeaving) return undefined
      if (!isRetriableError(error)) throw error
      this.#options.link.forget()
      await this.#pause(error)
      return undefined
    }
  }

  /** Resolves when the member leaves. */
  async #left(): Promise<undefined> {
    while (!this.#isLeaving) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    return undefined
  }

  /** Makes the next attempt possible, or throws where there can be none. */
  async #refused(errorName: ErrorName): Promise<void> {
    const { groupId, link } = this.#options
    if (errorName === 'UNKNOWN_MEMBER_ID' || errorName === 'ILLEGAL_GENERATION') this.#lose(errorName)
    else if (moved.has(errorName)) {
      link.forget()
      await this.#pause(errorName)
    } else if (errorName === 'COORDINATOR_LOAD_IN_PROGRESS') await this.#pause(errorName)
    else if (errorName !== 'REBALANCE_IN_PROGRESS') throw new KafkaError(errorName, `group ${groupId}: ${errorName}`)
  }

  /** Before another attempt. `error` is what the last one ended with, or only its name. */
  async #pause(error: unknown): Promise<void> {
    const { clock, logger, groupId } = this.#options
    const delayMs = this.#nextDelay()
    logFailure(logger, this.#failureCount, { groupId, error })
    await Promise.race([clock.sleep(delayMs), this.#left()])
  }

  #nextDelay(): number {
    this.#failureCount += 1
    return backoffAfter(this.#failureCount, this.#options.backoff)
  }

  /** While the member joins, the group may be in the next generation already, and say of this one that it is over. */
  #isCurrent(generation: Generation): boolean {
    return generation === this.#generation && this.#state !== 'joining' && this.#state !== 'syncing'
  }

  /** The coordinator does not know the member, or not in this generation: others may have what it had. */
  #lose(errorName: ErrorName): void {
    const { groupId, logger, protocol } = this.#options
    logger?.warn({ groupId, memberId: this.#memberId, errorName }, 'lost its place in the group')
    if (errorName === 'UNKNOWN_MEMBER_ID') this.#memberId = ''
    this.#stopHeartbeats()
    const wasIn = this.#generation !== undefined
    this.#generation = undefined
    this.#isLost ||= wasIn
    if (wasIn) protocol.onLost?.()
    this.rejoin('the member lost its place')
  }

  #stopHeartbeats(): void {
    this.#heartbeat?.cancel()
    this.#session?.cancel()
  }

  /**
   * The coordinator heard of the member at this time or later. A member that it does not hear of for longer than a session is out, and
   * must know that by itself: the member that gets its partitions begins to read them, and no answer tells.
   */
  #heard(sinceMs: number): void {
    const { clock, sessionTimeoutMs } = this.#options
    this.#session?.cancel()
    const leftMs = Math.max(0, sinceMs + sessionTimeoutMs - clock.monotonicMs())
    this.#session = clock.setTimer(leftMs, () => this.#lose('REQUEST_TIMED_OUT'))
  }

  #scheduleHeartbeat(delayMs = this.#options.heartbeatIntervalMs): void {
    this.#heartbeat?.cancel()
    if (this.#isLeaving) return
    this.#heartbeat = this.#options.clock.setTimer(delayMs, () => void this.#beat())
  }

  async #beat(): Promise<void> {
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
    // By now the member may be in another round, or out.
    if (!this.#isCurrent(generation)) return
    if (isAnswered) this.#heard(sentMs)
    const isFailure = !isAnswered || (errorName !== undefined && moved.has(errorName))
    if (!isFailure) this.#failureCount = 0
    this.#scheduleHeartbeat(isFailure ? Math.min(this.#nextDelay(), heartbeatIntervalMs) : heartbeatIntervalMs)
    if (errorName !== undefined) this.#answered(errorName, generation)
  }

  /** What an error that the group gave to one of its members means for the member. */
  #answered(errorName: ErrorName, { memberId }: Generation): void {
    const { groupId, link } = this.#options
    if (errorName === 'REBALANCE_IN_PROGRESS') this.rejoin('the group rebalances')
    else if (errorName === 'UNKNOWN_MEMBER_ID' || errorName === 'ILLEGAL_GENERATION') this.#lose(errorName)
    else if (moved.has(errorName)) link.forget()
    else if (!passing.has(errorName)) {
      this.#fail(new KafkaError(errorName, `member ${memberId} of group ${groupId}: ${errorName}`))
    }
  }

  /** From outside of the rounds: they end, and say why. */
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

/** Half of the session is left to find the successor of a coordinator that has fallen silent. */
function heartbeatTimeoutMs(sessionTimeoutMs: number): number {
  return Math.min(sessionTimeoutMs, Math.max(sessionTimeoutMs / 2, HEARTBEAT_PATIENCE_MS))
}
