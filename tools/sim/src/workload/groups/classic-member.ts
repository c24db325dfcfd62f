import type { ErrorName } from '@ottla/protocol'
import {
  heartbeatApi,
  type JoinGroupResponse,
  joinGroupApi,
  leaveGroupApi,
  syncGroupApi,
} from '@ottla/protocol/messages'
import { COORDINATOR_ERRORS, expectedError } from '../../checkers/groups/group-answers.ts'
import { demand } from '../../checkers/violation.ts'
import { BrokenError } from '../coordinator/wire.ts'
import { assign, type PartitionName, type Subscriber, topicOf } from './assignors.ts'
import { CoordinatorClient } from './client.ts'
import { readAssignment, readSubscription, writeAssignment, writeSubscription } from './consumer-bytes.ts'
import type { GroupStage } from './group-stage.ts'
import type { MemberPlan } from './groups-plan.ts'
import { isMemberOf, type Member } from './member.ts'
import { type Held, Work } from './work.ts'

const NO_GENERATION = -1
const COOPERATIVE = 'cooperative-sticky'
/**
 * The timeout of JoinGroup and SyncGroup requests. It covers the slowest member's join, because retries would delay the
 * rebalance.
 */
const JOIN_TIMEOUT_MS = 30_000

/**
 * One incarnation of a classic group member. It joins, assigns partitions if it is the leader, consumes, commits and
 * sends heartbeats.
 *
 * An eager member revokes all partitions before it joins. A cooperative member keeps them, and rejoins after revoking
 * the ones that move. A member that was removed from the group drops all partitions.
 */
export class ClassicMember implements Member {
  readonly groupId: string
  readonly plan: MemberPlan
  readonly instanceId: string | null
  memberId = ''
  generation = NO_GENERATION
  topics: readonly string[]
  isFenced = false
  readonly #stage: GroupStage
  readonly #client: CoordinatorClient
  readonly #work: Work
  readonly #isCooperative: boolean
  /**
   * Whether other members may use the consumer protocol, in which case the coordinator must be able to parse
   * assignments.
   */
  readonly #isMixed: boolean
  #needsJoin = true
  #isEnded = false
  #lostJoins = 0
  #roundCount = 0
  /** The partition counts that this member used for its last assignment as leader. */
  #countsKnown: string | undefined

  constructor(stage: GroupStage, groupId: string, plan: MemberPlan, life: number) {
    this.#stage = stage
    this.groupId = groupId
    this.plan = plan
    this.instanceId = plan.instanceId
    this.topics = plan.topics
    this.#client = new CoordinatorClient(stage, `${plan.name}.${life}`)
    this.#work = new Work(stage, this.#client, plan.versions)
    this.#isMixed = plan.protocol === 'either'
    this.#isCooperative = plan.protocols.every((protocol) => protocol === COOPERATIVE)
  }

  get name(): string {
    return this.#client.name
  }

  get held(): ReadonlyMap<PartitionName, Held> {
    return this.#work.held
  }

  get isSettled(): boolean {
    return !this.#needsJoin
  }

  async run(): Promise<void> {
    this.#stage.ownership.enter(this)
    while (!this.#isEnded && !this.isFenced) {
      try {
        if (this.#needsJoin) await this.#rejoin()
        else await this.#turn()
      } catch (error) {
        if (!(error instanceof BrokenError)) throw error
        await this.#client.backOff()
      }
    }
    this.#end()
  }

  subscribeAlso(topic: string): void {
    this.topics = [...this.topics, topic]
    this.#needsJoin = true
  }

  crash(): void {
    this.#end()
    this.#client.disconnect()
  }

  /** Leaves the group. A static member sends no LeaveGroup, so that it can return within its session timeout. */
  async close(): Promise<void> {
    const { memberId, groupId } = this
    this.#end()
    if (this.instanceId === null && memberId !== '') {
      const request = this.plan.versions.leave >= 3 ? { groupId, members: [{ memberId }] } : { groupId, memberId }
      try {
        await this.#client.ask(leaveGroupApi, this.plan.versions.leave, request)
      } catch (error) {
        if (!(error instanceof BrokenError)) throw error
      }
    }
    this.#client.disconnect()
  }

  #end(): void {
    this.#isEnded = true
    this.#work.drop(this.held.keys())
    this.#stage.ownership.leave(this)
  }

  async #rejoin(): Promise<void> {
    if (this.generation === NO_GENERATION || this.memberId === '') this.#work.drop(this.held.keys())
    else await this.#prepare()
    if (this.#isOver) return
    const joined = await this.#join()
    if (joined === undefined || this.#isOver) return
    await this.#maybePause()
    await this.#sync(joined)
  }

  /** Commits and revokes the partitions that must be released before joining. */
  async #prepare(): Promise<void> {
    const leaving = this.#isCooperative
      ? [...this.held.keys()].filter((partition) => !this.topics.includes(topicOf(partition)))
      : [...this.held.keys()]
    if (leaving.length === 0) return
    try {
      await this.#commit(leaving)
    } finally {
      this.#work.drop(leaving)
    }
  }

  async #join(): Promise<JoinGroupResponse | undefined> {
    const { plan, groupId, memberId, instanceId } = this
    const subscription = {
      topics: this.topics,
      owned: this.#isCooperative ? [...this.held.keys()] : [],
      generation: this.generation,
    }
    const metadata = writeSubscription(subscription, plan.versions.subscription)
    const request = {
      groupId,
      memberId,
      protocolType: 'consumer',
      groupInstanceId: instanceId,
      sessionTimeoutMs: plan.sessionTimeoutMs,
      rebalanceTimeoutMs: plan.rebalanceTimeoutMs,
      protocols: plan.protocols.map((name) => ({ name, metadata })),
    }
    this.#lostJoins += 1
    const joined = await this.#client.ask(joinGroupApi, plan.versions.join, request, JOIN_TIMEOUT_MS)
    this.#lostJoins -= 1
    if (this.#isOver) return undefined
    switch (expectedError(joined.errorCode, JOIN_ERRORS, `JoinGroup of ${this.name}`)) {
      case 'NONE':
        // A static member stays in the group when it misses a generation, in which others may have had its partitions.
        if (instanceId !== null && joined.generationId > this.generation + 1) this.#work.forgetPositions()
        this.memberId = joined.memberId
        this.generation = joined.generationId
        this.#stage.counts.joined += 1
        return joined
      case 'MEMBER_ID_REQUIRED':
        this.memberId = joined.memberId
        return undefined
      case 'UNKNOWN_MEMBER_ID':
        this.#lose('UNKNOWN_MEMBER_ID')
        return undefined
      case 'FENCED_INSTANCE_ID':
        this.#fence()
        return undefined
      case 'GROUP_MAX_SIZE_REACHED':
        // The group is full, so retry later as a new member.
        this.#forget()
        this.memberId = ''
        await this.#client.sleep(1_000)
        return undefined
      default:
        await this.#client.backOff()
        return undefined
    }
  }

  async #sync({ members, leader, protocolName, skipAssignment }: JoinGroupResponse): Promise<void> {
    const { groupId, memberId, instanceId, generation: generationId, plan } = this
    const isLeading = leader === memberId && !skipAssignment
    const given = isLeading ? this.#assign(protocolName!, members) : []
    this.#countsKnown = leader === memberId ? this.#countsNow() : undefined
    const request = {
      groupId,
      memberId,
      generationId,
      groupInstanceId: instanceId,
      assignments: given,
      ...(plan.versions.sync >= 5 ? { protocolType: 'consumer', protocolName } : {}),
    }
    const synced = await this.#client.ask(syncGroupApi, plan.versions.sync, request, JOIN_TIMEOUT_MS)
    if (this.#isOver) return
    const errorName = expectedError(synced.errorCode, MEMBER_ERRORS, `SyncGroup of ${this.name}`)
    if (errorName !== 'NONE') {
      await this.#told(errorName)
      return
    }
    const assignment = readAssignment(synced.assignment)
    demand(assignment !== undefined, () => `${this.name} received no assignment in generation ${generationId}`)
    const isOwn =
      this.#isMixed || assignment.memberId === memberId || (instanceId !== null && assignment.instanceId === instanceId)
    demand(isOwn, () => `${this.name} (${memberId}) was given the assignment of ${assignment.memberId}`)
    await this.#takeUp(assignment.round, assignment.partitions)
  }

  #assign(protocolName: string, members: JoinGroupResponse['members']) {
    const subscribers: Subscriber[] = members.map(({ memberId, metadata }) => readSubscription(memberId, metadata))
    const assignment = assign(protocolName, subscribers, this.#stage.topics.partitionCounts())
    this.#roundCount += 1
    const id = `${this.name}/${this.#roundCount}`
    const { groupId, generation } = this
    const memberIds = new Set(assignment.keys())
    this.#stage.ownership.begun({ id, groupId, generation, memberIds, assignment })
    return members.map(({ memberId, groupInstanceId: instanceId }) => ({
      memberId,
      assignment: writeAssignment({
        round: this.#isMixed ? '' : id,
        memberId,
        instanceId,
        partitions: assignment.get(memberId)!,
      }),
    }))
  }

  /** Applies an assignment. New partitions are taken immediately, and revocations trigger another rebalance. */
  async #takeUp(round: string, partitions: readonly PartitionName[]): Promise<void> {
    const before = this.#isCooperative ? [...this.held.keys()] : []
    const added = partitions.filter((partition) => !before.includes(partition))
    const removed = before.filter((partition) => !partitions.includes(partition))
    this.#needsJoin = removed.length > 0
    // Use the ID of the topic that currently has this name.
    const idOf = (partition: PartitionName) => this.#stage.topics.byName(topicOf(partition))?.id
    if (this.#isMixed) {
      const partitions = added.map((name) => ({ name, topicId: idOf(name) }))
      this.#stage.ownership.takesOfCoordinator(this, partitions, (owner, isWhereItThinks) => {
        return isMemberOf(this.#stage.groupLog, owner, isWhereItThinks)
      })
    } else {
      this.#stage.ownership.takes(this, round, added)
    }
    this.#work.take(added, this.#lostJoins, idOf)
    if (removed.length === 0) return
    try {
      await this.#commit(removed)
    } finally {
      this.#work.drop(removed)
    }
  }

  async #turn(): Promise<void> {
    await this.#client.sleep(this.#client.random.between(this.plan.heartbeatMs))
    await this.#maybePause()
    if (this.#isOver) return
    this.#maybeChangeTopics()
    const mustAssignAnew = this.#countsKnown !== undefined && this.#countsKnown !== this.#countsNow()
    if (mustAssignAnew) this.#needsJoin = true
    if (this.#needsJoin) return
    await this.#work.findPositions(this.groupId)
    this.#work.advance()
    if (this.#client.random.chance(this.plan.habits.commits)) await this.#commit(this.held.keys())
    if (!this.#isOver && !this.#needsJoin) await this.#beat()
  }

  async #beat(): Promise<void> {
    const { groupId, memberId, generation: generationId, instanceId: groupInstanceId, plan } = this
    const request = { groupId, memberId, generationId, groupInstanceId }
    const { errorCode } = await this.#client.ask(heartbeatApi, plan.versions.heartbeat, request)
    if (this.#isOver) return
    const errorName = expectedError(errorCode, MEMBER_ERRORS, `Heartbeat of ${this.name}`)
    if (errorName !== 'NONE') await this.#told(errorName)
  }

  async #commit(partitions: Iterable<PartitionName>): Promise<void> {
    const answer = await this.#work.commit(this, partitions)
    // If the group no longer exists, the next heartbeat reports that this member is unknown.
    if (this.#isOver || answer === 'NONE' || answer === 'GROUP_ID_NOT_FOUND') return
    demand(MEMBER_ERRORS.has(answer as ErrorName), () => `OffsetCommit of ${this.name} returned ${answer}`)
    await this.#told(answer as ErrorName)
  }

  /** Updates the membership state for an error in a response. */
  async #told(errorName: ErrorName): Promise<void> {
    switch (errorName) {
      case 'REBALANCE_IN_PROGRESS':
        this.#needsJoin = true
        return
      case 'UNKNOWN_MEMBER_ID':
      case 'ILLEGAL_GENERATION':
        this.#lose(errorName)
        return
      case 'FENCED_INSTANCE_ID':
        this.#fence()
        return
      default:
        await this.#client.backOff()
        this.#needsJoin ||= this.generation === NO_GENERATION
    }
  }

  /** Handles removal from the group. Other members may already own this member's partitions. */
  #lose(errorName: 'UNKNOWN_MEMBER_ID' | 'ILLEGAL_GENERATION'): void {
    demand(!this.#stage.plan.isGentle, () => `${this.name} was removed from the group for no reason: ${errorName}`)
    this.#stage.counts.lost += 1
    this.#forget()
    if (errorName === 'UNKNOWN_MEMBER_ID') this.memberId = ''
  }

  #forget(): void {
    this.#work.drop(this.held.keys())
    this.generation = NO_GENERATION
    this.#countsKnown = undefined
    this.#needsJoin = true
  }

  #fence(): void {
    demand(!this.#stage.plan.isGentle, () => `${this.name} was fenced for no reason`)
    demand(this.instanceId !== null, () => `${this.name} is not static and was fenced`)
    this.#stage.counts.fenced += 1
    this.isFenced = true
    this.#work.drop(this.held.keys())
  }

  /** Randomly freezes the member without its knowledge, like a long GC pause. */
  async #maybePause(): Promise<void> {
    const { random } = this.#client
    if (this.#stage.phase !== 'restless' || !random.chance(this.plan.habits.pauses)) return
    await this.#client.sleep(
      random.between(
        random.pick([
          [100, 2_000],
          [2_000, 25_000],
        ]),
      ),
    )
  }

  #maybeChangeTopics(): void {
    const { random } = this.#client
    if (this.#stage.phase !== 'restless' || !random.chance(this.plan.habits.changesTopics)) return
    this.topics = [...new Set([random.pick(this.#stage.plan.topics).name, ...this.topics.slice(0, random.integer(3))])]
    this.#needsJoin = true
  }

  #countsNow(): string {
    return [...this.#stage.topics.partitionCounts()].join(' ')
  }

  get #isOver(): boolean {
    return this.#isEnded || this.isFenced
  }
}

/** Membership errors that any response may contain. */
const MEMBER_ERRORS: ReadonlySet<ErrorName> = new Set([
  ...COORDINATOR_ERRORS,
  'REBALANCE_IN_PROGRESS',
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'FENCED_INSTANCE_ID',
])
const JOIN_ERRORS: ReadonlySet<ErrorName> = new Set([
  ...COORDINATOR_ERRORS,
  'MEMBER_ID_REQUIRED',
  'REBALANCE_IN_PROGRESS',
  'UNKNOWN_MEMBER_ID',
  'FENCED_INSTANCE_ID',
  'GROUP_MAX_SIZE_REACHED',
  // Another process holds the instance ID through the consumer protocol.
  'UNRELEASED_INSTANCE_ID',
])
