import { backoffAfter, type Logger, type Timer } from '@ottla/platform'
import { type ErrorName, errorNameOf, KafkaError, type Uuid, uuidFromBytes } from '@ottla/protocol'
import { type ConsumerGroupHeartbeatResponse, consumerGroupHeartbeatApi } from '@ottla/protocol/messages'
import type { Cluster } from '../../cluster.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import type { Committer } from '../offsets/group-offsets.ts'
import { placeOf, type TopicPartition } from '../offsets/topic-partition.ts'
import type { Subscription } from '../subscription.ts'
import { refusedSubscription } from '../topic-lookup.ts'
import type { CoordinatorLink } from './group-protocol.ts'
import { logFailure } from './log-failure.ts'
import type { AssignmentOwner, Membership } from './membership.ts'

export interface ConsumerGroupMemberOptions {
  readonly cluster: Cluster
  readonly link: CoordinatorLink
  readonly owner: AssignmentOwner
  readonly groupId: string
  readonly groupInstanceId?: string | undefined
  readonly rackId: string | null
  readonly sessionTimeoutMs: number
  /** How long the coordinator waits for partitions that this member is to give up. */
  readonly rebalanceTimeoutMs: number
  readonly remoteAssignor?: string | undefined
  readonly subscription: () => Subscription
  readonly logger?: Logger | undefined
  readonly onFailed: (error: unknown) => void
}

type TopicIds = readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[]

const LEAVES = -1
const LEAVES_FOR_A_WHILE = -2
/** From here on a member chooses its id itself, and may subscribe to a pattern. */
const PATTERNS_FROM = 1
/** Until the coordinator says how often it wants to hear from members. */
const HEARTBEAT_MS = 3_000
const ID_BYTES = 16

/**
 * A consumer in a group of the consumer protocol (KIP-848): the coordinator shares the partitions out, and each heartbeat tells it what
 * this member has and brings what it is to have. Only what moves is given up; the other partitions are read on.
 */
export class ConsumerGroupMember implements Membership {
  readonly #options: ConsumerGroupMemberOptions
  #memberId: string
  #epoch = 0
  #committer: Committer | undefined
  #isLeaving = true
  /** Whether the next heartbeat has to say everything: the coordinator may know nothing, or not what was in the last. */
  #isWhole = true
  #owned: readonly TopicPartition[] = []
  #target: TopicIds = []
  #isReconciling = false
  #told = ''
  #intervalMs = HEARTBEAT_MS
  #timer: Timer | undefined
  #session: Timer | undefined
  /** Whether a heartbeat was sent since the member last left. */
  #mayBeKnown = false
  #isBeating = false
  #isDue = false
  #failureCount = 0

  constructor(options: ConsumerGroupMemberOptions) {
    this.#options = options
    this.#memberId = uuidFromBytes(options.cluster.random.bytes(ID_BYTES), 0)
  }

  get committer(): Committer | undefined {
    return this.#committer
  }

  start(): void {
    if (!this.#isLeaving) return
    this.#isLeaving = false
    this.#beginAnew()
    this.#beatNow()
  }

  async leave(_reason: string, { isForGood = false } = {}): Promise<void> {
    this.#isLeaving = true
    this.#session?.cancel()
    this.#timer?.cancel()
    this.#committer = undefined
    this.#owned = []
    // The coordinator assigns partitions with the first heartbeat, even if its response has not arrived or the member has failed.
    if (!this.#mayBeKnown) return
    this.#mayBeKnown = false
    const { groupId, groupInstanceId = null, link, logger } = this.#options
    const memberEpoch = groupInstanceId !== null && !isForGood ? LEAVES_FOR_A_WHILE : LEAVES
    const request = { groupId, memberId: this.#memberId, memberEpoch, instanceId: groupInstanceId }
    try {
      await link.send(consumerGroupHeartbeatApi, () => request, { isUrgent: true })
    } catch (error) {
      logger?.debug({ groupId, memberId: this.#memberId, error }, 'could not leave the group')
    }
  }

  learn(errorName: ErrorName, committer: Committer): void {
    if (committer !== this.#committer) return
    // The epoch has moved on with a heartbeat whose answer is on its way.
    if (errorName === 'STALE_MEMBER_EPOCH') this.#beatNow()
    else if (errorName === 'UNKNOWN_MEMBER_ID' || errorName === 'FENCED_MEMBER_EPOCH') this.#lose(errorName)
  }

  resubscribe(): void {
    this.#beatNow()
  }

  #beginAnew(): void {
    this.#epoch = 0
    this.#isWhole = true
    this.#committer = undefined
    this.#owned = []
    this.#target = []
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel()
    if (!this.#isLeaving) this.#timer = this.#options.cluster.clock.setTimer(delayMs, () => this.#beatNow())
  }

  /** One heartbeat at a time: what has changed meanwhile is in the next. */
  #beatNow(): void {
    if (this.#isLeaving) return
    if (this.#isBeating) {
      this.#isDue = true
      return
    }
    this.#isBeating = true
    this.#isDue = false
    this.#timer?.cancel()
    this.#beat()
      .catch((error: unknown) => this.#fail(error))
      .finally(() => {
        this.#isBeating = false
        if (this.#isDue) this.#beatNow()
      })
  }

  async #beat(): Promise<void> {
    const { cluster, link } = this.#options
    const epoch = this.#epoch
    const sentMs = cluster.clock.monotonicMs()
    let response: ConsumerGroupHeartbeatResponse
    try {
      response = await link.send(consumerGroupHeartbeatApi, (version) => this.#request(version), { isUrgent: true })
    } catch (error) {
      if (this.#isLeaving) return
      if (!isRetriableError(error)) throw error
      link.forget()
      this.#beatAfter(error)
      return
    }
    if (this.#isLeaving || epoch !== this.#epoch) return
    if (response.errorCode !== 0) {
      this.#refused(errorNameOf(response.errorCode), response.errorMessage)
      return
    }
    this.#failureCount = 0
    this.#isWhole = false
    this.#heard(sentMs)
    this.#accept(response)
  }

  /** Without an answer for longer than a session, others may have what this member has, and no answer tells. */
  #heard(sinceMs: number): void {
    const { cluster, sessionTimeoutMs } = this.#options
    this.#session?.cancel()
    const leftMs = Math.max(0, sinceMs + sessionTimeoutMs - cluster.clock.monotonicMs())
    this.#session = cluster.clock.setTimer(leftMs, () => this.#lose('REQUEST_TIMED_OUT'))
  }

  #accept({ memberId, memberEpoch, heartbeatIntervalMs, assignment }: ConsumerGroupHeartbeatResponse): void {
    if (memberId !== null) this.#memberId = memberId
    this.#intervalMs = heartbeatIntervalMs > 0 ? heartbeatIntervalMs : HEARTBEAT_MS
    if (memberEpoch !== this.#epoch || this.#committer === undefined) {
      this.#epoch = memberEpoch
      const groupInstanceId = this.#options.groupInstanceId ?? null
      this.#committer = { memberId: this.#memberId, generationId: memberEpoch, groupInstanceId }
    }
    if (assignment !== null) {
      this.#target = assignment.topicPartitions
      this.#reconcile()
    }
    this.#schedule(this.#intervalMs)
  }

  /** Everything in the first heartbeat and after a failure, and otherwise only what has changed. */
  #request(version: number) {
    // The member may have left while the link was looking for the coordinator.
    if (this.#isLeaving) throw new ClientError('closed', 'the member has left the group')
    const { groupId, groupInstanceId = null, rackId, rebalanceTimeoutMs, remoteAssignor, subscription } = this.#options
    const { pattern, names } = subscription()
    if (pattern !== undefined && version < PATTERNS_FROM) {
      throw new ClientError(
        'invalid-config',
        'the broker is too old for patterns with group.protocol=consumer: subscribe by names, or use the classic protocol',
      )
    }
    this.#mayBeKnown = true
    const who = { groupId, memberId: this.#epoch === 0 && version < PATTERNS_FROM ? '' : this.#memberId }
    const wanted = {
      subscribedTopicNames: pattern === undefined ? [...names] : [],
      ...(version >= PATTERNS_FROM && { subscribedTopicRegex: pattern === undefined ? '' : serverPattern(pattern) }),
    }
    const topicPartitions = this.#ownedIds()
    const what = JSON.stringify([wanted, topicPartitions])
    const isNews = what !== this.#told
    this.#told = what
    const state = { memberEpoch: this.#epoch, instanceId: groupInstanceId }
    if (!this.#isWhole && !isNews) return { ...who, ...state }
    if (!this.#isWhole) return { ...who, ...state, ...wanted, topicPartitions }
    return {
      ...who,
      ...state,
      ...wanted,
      topicPartitions,
      rackId,
      rebalanceTimeoutMs,
      serverAssignor: remoteAssignor ?? null,
    }
  }

  #ownedIds(): { topicId: Uuid; partitions: number[] }[] {
    const topics = new Map<Uuid, number[]>()
    for (const { topic, partition } of this.#owned) {
      const id = this.#options.cluster.metadata.topic(topic)?.id
      if (id === undefined) continue
      topics.set(id, [...(topics.get(id) ?? []), partition])
    }
    return [...topics].map(([topicId, partitions]) => ({ topicId, partitions }))
  }

  #refused(errorName: ErrorName, message: string | null): void {
    const { groupId, link } = this.#options
    if (errorName === 'UNKNOWN_MEMBER_ID' || errorName === 'FENCED_MEMBER_EPOCH') {
      this.#lose(errorName)
      return
    }
    const { names } = this.#options.subscription()
    if (errorName === 'TOPIC_AUTHORIZATION_FAILED' && names.length > 0) throw refusedSubscription(names)
    const error = new KafkaError(errorName, `group ${groupId}: ${message ?? errorName}`)
    // An instance id is free again when the session of the member before has ended.
    if (!error.retriable && errorName !== 'UNRELEASED_INSTANCE_ID') throw error
    if (errorName === 'NOT_COORDINATOR' || errorName === 'COORDINATOR_NOT_AVAILABLE') link.forget()
    this.#beatAfter(error)
  }

  /** Asks again, and says everything: the coordinator may know nothing of what was in the heartbeat that failed. */
  #beatAfter(error: unknown): void {
    const { cluster, groupId, logger } = this.#options
    this.#isWhole = true
    this.#failureCount += 1
    logFailure(logger, this.#failureCount, { groupId, error })
    this.#schedule(backoffAfter(this.#failureCount, cluster.backoff))
  }

  /** Others may have what this member had. It begins anew under the same id. */
  #lose(errorName: ErrorName): void {
    const { groupId, logger, owner } = this.#options
    logger?.warn({ groupId, memberId: this.#memberId, errorName }, 'lost its place in the group')
    this.#timer?.cancel()
    this.#session?.cancel()
    this.#beginAnew()
    owner.stopAll()
    owner.loseAll().then(
      () => this.#beatNow(),
      (error: unknown) => this.#fail(error),
    )
  }

  #fail(error: unknown): void {
    if (this.#isLeaving) return
    this.#isLeaving = true
    this.#session?.cancel()
    this.#timer?.cancel()
    this.#committer = undefined
    this.#options.onFailed(error)
  }

  /** Gives up and takes until the member has what the coordinator wants it to have. Heartbeats go on meanwhile. */
  #reconcile(): void {
    if (this.#isReconciling) return
    this.#isReconciling = true
    this.#settle()
      .catch((error: unknown) => this.#fail(error))
      .finally(() => {
        this.#isReconciling = false
      })
  }

  async #settle(): Promise<void> {
    const { owner } = this.#options
    for (let target = this.#target, isFirst = true; isFirst || target !== this.#target; isFirst = false) {
      target = this.#target
      const wanted = await this.#named(target)
      if (target !== this.#target || this.#isLeaving) continue
      const places = new Set(wanted.map(placeOf))
      const given = this.#owned.filter((one) => !places.has(placeOf(one)))
      if (given.length > 0) {
        await owner.giveUp(given)
        this.#owned = this.#owned.filter((one) => !given.includes(one))
        this.#beatNow()
        if (target !== this.#target || this.#isLeaving) continue
      }
      const before = new Set(this.#owned.map(placeOf))
      const taken = wanted.filter((one) => !before.has(placeOf(one)))
      this.#owned = wanted
      await owner.take(taken)
      this.#beatNow()
    }
  }

  /** Topics come by their ids, and one that was created just now may not be known yet. */
  async #named(target: TopicIds): Promise<TopicPartition[]> {
    const { cluster, subscription } = this.#options
    for (let failureCount = 1; ; failureCount += 1) {
      const { metadata } = cluster
      const missing = target.filter(({ topicId }) => metadata.topicById(topicId) === undefined)
      if (missing.length === 0 || target !== this.#target || this.#isLeaving) break
      try {
        await cluster.refresh({ topics: subscription().wantedMetadata })
      } catch (error) {
        if (!isRetriableError(error) || cluster.isClosed) throw error
      }
      // It may have been deleted since; the coordinator will say so.
      if (missing.some(({ topicId }) => cluster.metadata.topicById(topicId) === undefined)) {
        await cluster.clock.sleep(backoffAfter(failureCount))
      }
    }
    return target.flatMap(({ topicId, partitions }) => {
      const topic = cluster.metadata.topicById(topicId)?.name
      return topic === undefined ? [] : partitions.map((partition) => ({ topic, partition }))
    })
  }
}

/** The coordinator wants a pattern to match a whole name, where ours looks for it anywhere. */
function serverPattern({ source, flags }: RegExp): string {
  return `${flags.includes('i') ? '(?i)' : ''}.*(?:${source}).*`
}
