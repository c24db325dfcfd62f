import { backoffAfter, type Logger } from '@ottla/platform'
import { type ErrorName, errorNameOf, KafkaError, type Uuid, uuidFromBytes } from '@ottla/protocol'
import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import type { Cluster } from '../../cluster.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import { explainErrorName } from '../../partition-error.ts'
import type { Committer } from '../offsets/group-offsets.ts'
import { partitionKey, type TopicPartition } from '../offsets/topic-partition.ts'
import type { Subscription } from '../subscription.ts'
import { rejectedSubscription } from '../topic-lookup.ts'
import type { CoordinatorLink } from './group-protocol.ts'
import { HeartbeatLoop, isMemberRemoved } from './heartbeat-loop.ts'
import type { AssignmentOwner, Membership } from './membership.ts'

export interface ConsumerGroupMemberOptions {
  readonly cluster: Cluster
  readonly link: CoordinatorLink
  readonly owner: AssignmentOwner
  readonly groupId: string
  readonly groupInstanceId?: string | undefined
  readonly rackId: string | null
  readonly sessionTimeoutMs: number
  /** How long the coordinator waits for this member to revoke partitions. */
  readonly rebalanceTimeoutMs: number
  readonly remoteAssignor?: string | undefined
  readonly subscription: () => Subscription
  readonly logger?: Logger | undefined
  readonly onFailed: (error: unknown) => void
}

type TopicIds = readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[]

const LEAVES = -1
const LEAVES_FOR_A_WHILE = -2
/** The first heartbeat version with client-generated member ids and pattern subscriptions. */
const PATTERNS_FROM = 1
const ID_BYTES = 16

/**
 * A member of a consumer-protocol group (KIP-848). The coordinator computes the assignment. Each heartbeat reports the
 * owned partitions and returns the target assignment. Only partitions that move are revoked.
 */
export class ConsumerGroupMember implements Membership {
  readonly #options: ConsumerGroupMemberOptions
  readonly #heartbeats: HeartbeatLoop<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>
  #memberId: string
  #epoch = 0
  #committer: Committer | undefined
  #owned: readonly TopicPartition[] = []
  #target: TopicIds = []
  /** The last `onLost` call, which must end before `onAssigned` is called. */
  #losing: Promise<void> | undefined
  #isReconciling = false
  #lastSent = ''

  constructor(options: ConsumerGroupMemberOptions) {
    this.#options = options
    this.#memberId = uuidFromBytes(options.cluster.random.bytes(ID_BYTES), 0)
    this.#heartbeats = new HeartbeatLoop({
      ...options,
      api: consumerGroupHeartbeatApi,
      beat: () => this.#sendHeartbeat(),
      onFailed: (error) => {
        this.#committer = undefined
        options.onFailed(error)
      },
    })
  }

  get committer(): Committer | undefined {
    return this.#committer
  }

  start(): void {
    if (this.#heartbeats.isRunning) return
    const { owner } = this.#options
    // After a failure the member joins without partitions, and others may get the ones that it had.
    if (this.#owned.length > 0) {
      owner.stopAll()
      this.#losing = owner.loseAll().catch((error: unknown) => this.#heartbeats.fail(error))
    }
    this.#resetMembership()
    this.#heartbeats.start()
  }

  leave(_reason: string, { isForGood = false } = {}): Promise<void> {
    this.#committer = undefined
    this.#owned = []
    const { groupId, groupInstanceId = null } = this.#options
    const memberEpoch = groupInstanceId !== null && !isForGood ? LEAVES_FOR_A_WHILE : LEAVES
    return this.#heartbeats.leave({ groupId, memberId: this.#memberId, memberEpoch, instanceId: groupInstanceId })
  }

  learn(errorName: ErrorName, committer: Committer): void {
    if (committer !== this.#committer) return
    // The response to a heartbeat in flight carries a newer epoch.
    if (errorName === 'STALE_MEMBER_EPOCH') this.#heartbeats.beatNow()
    else if (errorName === 'UNKNOWN_MEMBER_ID' || errorName === 'FENCED_MEMBER_EPOCH') this.#lose(errorName)
    else if (errorName === 'FENCED_INSTANCE_ID') this.#heartbeats.fail(this.#groupError(errorName))
  }

  resubscribe(): void {
    this.#heartbeats.beatNow()
  }

  #resetMembership(): void {
    this.#epoch = 0
    this.#committer = undefined
    this.#owned = []
    this.#target = []
  }

  #sendHeartbeat(): Promise<number | undefined> {
    const epoch = this.#epoch
    return this.#heartbeats.send(
      (version) => this.#request(version),
      // The member may have been fenced meanwhile.
      (response) => (epoch === this.#epoch ? this.#apply(response) : undefined),
    )
  }

  #apply(response: ConsumerGroupHeartbeatResponse): number | undefined {
    if (response.errorCode !== 0) return void this.#rejected(errorNameOf(response.errorCode), response.errorMessage)
    this.#heartbeats.renewSession(this.#options.sessionTimeoutMs, () => this.#lose('REQUEST_TIMED_OUT'))
    this.#accept(response)
    return this.#heartbeats.intervalMs
  }

  #accept({ memberId, memberEpoch, assignment }: ConsumerGroupHeartbeatResponse): void {
    if (memberId !== null) this.#memberId = memberId
    if (memberEpoch !== this.#epoch || this.#committer === undefined) {
      this.#epoch = memberEpoch
      const groupInstanceId = this.#options.groupInstanceId ?? null
      this.#committer = { memberId: this.#memberId, generationId: memberEpoch, groupInstanceId }
    }
    if (assignment !== null) {
      this.#target = assignment.topicPartitions
      this.#reconcile()
    }
  }

  /** Builds a heartbeat: all fields when joining or after a failure, and otherwise only those that changed. */
  #request(version: number) {
    const { groupId, groupInstanceId = null, rackId, rebalanceTimeoutMs, remoteAssignor, subscription } = this.#options
    const { pattern, names } = subscription()
    if (pattern !== undefined && version < PATTERNS_FROM) {
      throw new ClientError(
        'invalid-config',
        'the broker is too old for patterns with group.protocol=consumer: subscribe by names, or use the classic protocol',
      )
    }
    const who = { groupId, memberId: this.#epoch === 0 && version < PATTERNS_FROM ? '' : this.#memberId }
    const wanted = {
      subscribedTopicNames: pattern === undefined ? [...names] : [],
      ...(version >= PATTERNS_FROM && { subscribedTopicRegex: pattern === undefined ? '' : serverPattern(pattern) }),
    }
    const topicPartitions = this.#ownedIds()
    const what = JSON.stringify([wanted, topicPartitions])
    const isNews = what !== this.#lastSent
    this.#lastSent = what
    const state = { memberEpoch: this.#epoch, instanceId: groupInstanceId }
    const isFull = this.#epoch === 0 || this.#heartbeats.isRetrying
    if (!isFull && !isNews) return { ...who, ...state }
    if (!isFull) return { ...who, ...state, ...wanted, topicPartitions }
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

  #rejected(errorName: ErrorName, message: string | null): void {
    if (isMemberRemoved(errorName, this.#epoch)) {
      this.#lose(errorName)
      return
    }
    const { names } = this.#options.subscription()
    if (errorName === 'TOPIC_AUTHORIZATION_FAILED' && names.length > 0) throw rejectedSubscription(names)
    throw this.#groupError(errorName, message)
  }

  #groupError(errorName: ErrorName, message?: string | null): KafkaError {
    return new KafkaError(errorName, `group ${this.#options.groupId}: ${message ?? explainErrorName(errorName)}`)
  }

  /** Drops all partitions, which other members may already own, and rejoins with the same member id. */
  #lose(errorName: ErrorName): void {
    const { groupId, logger, owner } = this.#options
    logger?.warn({ groupId, memberId: this.#memberId, errorName }, 'the member was removed from its group')
    this.#heartbeats.suspend()
    this.#resetMembership()
    owner.stopAll()
    this.#losing = owner.loseAll().then(
      () => this.#heartbeats.beatNow(),
      (error: unknown) => this.#heartbeats.fail(error),
    )
  }

  /** Revokes and adds partitions until the assignment matches the target. Heartbeats continue meanwhile. */
  #reconcile(): void {
    if (this.#isReconciling) return
    this.#isReconciling = true
    this.#settle()
      .catch((error: unknown) => this.#heartbeats.fail(error))
      .finally(() => {
        this.#isReconciling = false
      })
  }

  async #settle(): Promise<void> {
    for (let failureCount = 1; this.#heartbeats.isRunning;) {
      const target = this.#target
      await this.#losing
      if (!this.#isResolved(target)) await this.#refreshMetadata()
      const isResolved = this.#isResolved(target)
      if (this.#isCurrent(target)) await this.#moveTo(target, isResolved)
      if (!this.#isCurrent(target)) continue
      if (isResolved) return
      // A new topic will appear in the metadata. If the topic has been deleted, the coordinator will send a new target.
      await this.#options.cluster.clock.sleep(backoffAfter(failureCount++))
    }
  }

  /** Applies the part of the target whose topics are known, so that an unknown topic does not hold up the others. */
  async #moveTo(target: TopicIds, isResolved: boolean): Promise<void> {
    const { owner } = this.#options
    const wanted = this.#resolveTopicNames(target)
    const places = new Set(wanted.map(partitionKey))
    const given = this.#owned.filter((one) => !places.has(partitionKey(one)))
    if (given.length > 0) {
      await owner.revoke(given)
      this.#owned = this.#owned.filter((one) => !given.includes(one))
      this.#heartbeats.beatNow()
      if (!this.#isCurrent(target)) return
    }
    const before = new Set(this.#owned.map(partitionKey))
    const taken = wanted.filter((one) => !before.has(partitionKey(one)))
    if (taken.length === 0 && !isResolved) return
    this.#owned = wanted
    await owner.take(taken)
    this.#heartbeats.beatNow()
  }

  #isCurrent(target: TopicIds): boolean {
    return target === this.#target && this.#heartbeats.isRunning
  }

  #isResolved(target: TopicIds): boolean {
    return target.every(({ topicId }) => this.#options.cluster.metadata.topicById(topicId) !== undefined)
  }

  async #refreshMetadata(): Promise<void> {
    const { cluster, subscription } = this.#options
    const { pattern, names } = subscription()
    const ids = this.#target.map(({ topicId }) => topicId)
    try {
      if (pattern === undefined) await cluster.refresh({ topics: names })
      else await cluster.metadataHolder.ask(await cluster.connection('any', 'control'), ids, { areIds: true })
    } catch (error) {
      if (!isRetriableError(error) || cluster.isClosed) throw error
    }
  }

  #resolveTopicNames(target: TopicIds): TopicPartition[] {
    const { cluster } = this.#options
    return target.flatMap(({ topicId, partitions }) => {
      const topic = cluster.metadata.topicById(topicId)?.name
      return topic === undefined ? [] : partitions.map((partition) => ({ topic, partition }))
    })
  }
}

/** Converts a pattern for the coordinator, which matches entire names, whereas a `RegExp` matches substrings. */
function serverPattern({ source, flags }: RegExp): string {
  return `${flags.includes('i') ? '(?i)' : ''}.*(?:${source}).*`
}
