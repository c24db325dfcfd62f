import { backoffAfter, type Timer } from '@ottla/platform'
import { errorCodes, KafkaError } from '@ottla/protocol'
import { type ShareGroupHeartbeatResponse, shareGroupHeartbeatApi } from '@ottla/protocol/messages'
import type { Cluster } from '../cluster.ts'
import { ConnectionError } from '../connection/connection-error.ts'
import type { CoordinatorLink } from '../consumer/group/group-protocol.ts'
import { logFailure } from '../consumer/group/log-failure.ts'
import { refusedSubscription } from '../consumer/topic-lookup.ts'
import { ClientError, isRetriableError } from '../errors.ts'
import type { AssignedTopics } from './share-fetcher.ts'
import { answeredError } from './share-requests.ts'
import type { ShareConfig } from './share-settings.ts'

const JOINING_EPOCH = 0
const LEAVING_EPOCH = -1
/** Kafka's default, for a coordinator that does not tell. */
const HEARTBEAT_MS = 5_000

export interface ShareMemberOptions {
  readonly cluster: Cluster
  readonly config: ShareConfig
  readonly link: CoordinatorLink
  readonly memberId: string
  readonly topics: () => readonly string[]
  readonly onAssigned: (assigned: AssignedTopics) => void
  /** The member has stopped. `join` starts it again. */
  readonly onFailed: (error: unknown) => void
}

/**
 * A member of a share group (KIP-932). Heartbeats bring its assignment, which applies at once: other members may read the same
 * partitions, so nothing has to be revoked first. The member keeps its assignment while the coordinator is away.
 */
export class ShareMember {
  readonly #options: ShareMemberOptions
  #isJoined = false
  #epoch = JOINING_EPOCH
  /** The subscription that the coordinator is known to have. */
  #told: readonly string[] | undefined
  #assignedTopicCount = 0
  #earlyBeatCount = 0
  #failureCount = 0
  #timer: Timer | undefined
  /** Heartbeats leave one after the other, so that each has the epoch of the answer before it. */
  #lastBeat: Promise<void> = Promise.resolve()

  constructor(options: ShareMemberOptions) {
    this.#options = options
  }

  get isJoined(): boolean {
    return this.#isJoined
  }

  /** Joins the group, or tells it of a new subscription. */
  join(): void {
    this.#isJoined = true
    this.#earlyBeatCount = 0
    this.#beatIn(0)
  }

  /** Stops the heartbeats at once, and leaves once `before` has resolved. A failure only delays the leave to the session's end. */
  leave(before: Promise<void>): Promise<void> {
    const { cluster, config, link, memberId } = this.#options
    const { groupId } = config
    this.#isJoined = false
    this.#timer?.cancel()
    this.#lastBeat = Promise.all([this.#lastBeat, before]).then(async () => {
      if (this.#epoch === JOINING_EPOCH) return
      this.#forgetMembership()
      const request = { groupId, memberId, memberEpoch: LEAVING_EPOCH }
      await link
        .send(shareGroupHeartbeatApi, () => request, { isUrgent: true })
        .catch((error: unknown) => cluster.logger?.debug({ groupId, memberId, error }, 'could not leave the group'))
    })
    return this.#lastBeat
  }

  #beatIn(delayMs: number): void {
    this.#timer?.cancel()
    if (!this.#isJoined) return
    this.#timer = this.#options.cluster.clock.setTimer(delayMs, () => {
      this.#lastBeat = this.#lastBeat.then(() => this.#beat())
    })
  }

  async #beat(): Promise<void> {
    if (!this.#isJoined) return
    const { config, link, memberId } = this.#options
    const { groupId, clientRack } = config
    const topics = this.#options.topics()
    const request = {
      groupId,
      memberId,
      memberEpoch: this.#epoch,
      rackId: this.#told === undefined && clientRack !== '' ? clientRack : null,
      subscribedTopicNames: this.#told === topics ? null : [...topics],
    }
    try {
      const response = await link.send(shareGroupHeartbeatApi, () => request, { isUrgent: true })
      if (response.errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) throw refusedSubscription(topics)
      if (response.errorCode !== 0) throw answeredError(`group ${groupId}`, response.errorCode, response.errorMessage)
      this.#told = topics
      this.#accept(response, topics)
    } catch (error) {
      this.#told = undefined
      if (this.#isJoined) this.#recover(error)
    }
  }

  #accept(response: ShareGroupHeartbeatResponse, topics: readonly string[]): void {
    const { memberEpoch, heartbeatIntervalMs, assignment } = response
    this.#failureCount = 0
    this.#epoch = memberEpoch
    if (!this.#isJoined) return
    if (assignment !== null) {
      this.#assignedTopicCount = assignment.topicPartitions.length
      this.#options.onAssigned(assignment.topicPartitions)
    }
    const intervalMs = heartbeatIntervalMs > 0 ? heartbeatIntervalMs : HEARTBEAT_MS
    if (topics !== this.#options.topics()) this.#beatIn(0)
    else if (this.#assignedTopicCount >= topics.length) this.#beatIn(intervalMs)
    else {
      // The coordinator assigns a partition only after it has set up its state. Asking early saves a new group seconds.
      this.#earlyBeatCount += 1
      this.#beatIn(backoffAfter(this.#earlyBeatCount, { backoffMaxMs: intervalMs }))
    }
  }

  #recover(error: unknown): void {
    const { cluster, config, link, memberId, onAssigned, onFailed } = this.#options
    const { groupId } = config
    const errorName = error instanceof KafkaError ? error.errorName : undefined
    this.#failureCount += 1
    if (errorName === 'UNKNOWN_MEMBER_ID' || errorName === 'FENCED_MEMBER_EPOCH') {
      cluster.logger?.info({ groupId, memberId, errorName }, 'lost its place in the group')
      this.#forgetMembership()
      onAssigned([])
    } else if (isRetriableError(error)) {
      link.forget()
      logFailure(cluster.logger, this.#failureCount, { groupId, error })
    } else {
      this.#isJoined = false
      onAssigned([])
      onFailed(explained(error))
      // The next `join` must be answered with the whole assignment.
      this.#forgetMembership()
      return
    }
    this.#beatIn(backoffAfter(this.#failureCount, { random: cluster.random }))
  }

  #forgetMembership(): void {
    this.#epoch = JOINING_EPOCH
    this.#told = undefined
    this.#assignedTopicCount = 0
    this.#earlyBeatCount = 0
  }
}

function explained(error: unknown): unknown {
  const isUnsupported =
    (error instanceof ConnectionError && error.kind === 'unsupported-version') ||
    (error instanceof KafkaError && error.errorName === 'UNSUPPORTED_VERSION')
  if (!isUnsupported) return error
  const text =
    'the cluster has no share groups: they need Kafka 4.1 or later, or Ottla, with the feature share.version=1'
  return new ClientError('invalid-config', text, { cause: error })
}
