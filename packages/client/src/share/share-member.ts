import { backoffAfter } from '@ottla/platform'
import { errorNameOf } from '@ottla/protocol'
import {
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import type { Cluster } from '../cluster.ts'
import type { CoordinatorLink } from '../consumer/group/group-protocol.ts'
import { HeartbeatLoop, isMemberRemoved, isUnsupportedGroupError } from '../consumer/group/heartbeat-loop.ts'
import { rejectedSubscription } from '../consumer/topic-lookup.ts'
import { ClientError } from '../errors.ts'
import type { AssignedTopics } from './share-fetcher.ts'
import { responseError } from './share-requests.ts'
import type { ShareConfig } from './share-settings.ts'

const JOINING_EPOCH = 0
const LEAVING_EPOCH = -1

export interface ShareMemberOptions {
  readonly cluster: Cluster
  readonly config: ShareConfig
  readonly link: CoordinatorLink
  readonly memberId: string
  readonly topics: () => readonly string[]
  readonly onAssigned: (assigned: AssignedTopics) => void
  /** Called when the member stops on an error. `join` restarts it. */
  readonly onFailed: (error: unknown) => void
}

/**
 * A member of a share group (KIP-932). Heartbeats return its assignment, which applies immediately: members may share
 * partitions, so nothing has to be revoked first. The member keeps its assignment while the coordinator is unavailable.
 */
export class ShareMember {
  readonly #options: ShareMemberOptions
  readonly #heartbeats: HeartbeatLoop<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>
  #epoch = JOINING_EPOCH
  /** The subscription of the last heartbeat that the coordinator accepted. */
  #lastSent: readonly string[] | undefined
  #assignedTopicCount = 0
  #earlyBeatCount = 0

  constructor(options: ShareMemberOptions) {
    this.#options = options
    this.#heartbeats = new HeartbeatLoop({
      ...options,
      groupId: options.config.groupId,
      api: shareGroupHeartbeatApi,
      beat: () => this.#beat(),
      onFailed: (error) => {
        // Reset the epoch, so that the next `join` receives the full assignment.
        this.#forgetMembership()
        options.onAssigned([])
        options.onFailed(explained(error))
      },
    })
  }

  get isJoined(): boolean {
    return this.#heartbeats.isRunning
  }

  /** Joins the group, or sends it a changed subscription. */
  join(): void {
    this.#earlyBeatCount = 0
    this.#heartbeats.start()
  }

  /** Stops the heartbeats at once, and leaves once `before` has resolved. */
  leave(before: Promise<void>): Promise<void> {
    const { config, memberId } = this.#options
    this.#forgetMembership()
    return this.#heartbeats.leave({ groupId: config.groupId, memberId, memberEpoch: LEAVING_EPOCH }, before)
  }

  #beat(): Promise<number | undefined> {
    const { config, memberId } = this.#options
    const { groupId, clientRack } = config
    const topics = this.#options.topics()
    const told = this.#heartbeats.isRetrying ? undefined : this.#lastSent
    const request = {
      groupId,
      memberId,
      memberEpoch: this.#epoch,
      rackId: told === undefined && clientRack !== '' ? clientRack : null,
      subscribedTopicNames: told === topics ? null : [...topics],
    }
    return this.#heartbeats.send(
      () => request,
      (response) => this.#apply(response, topics),
    )
  }

  #apply(response: ShareGroupHeartbeatResponse, topics: readonly string[]): number {
    const { cluster, config, memberId, onAssigned } = this.#options
    const { groupId } = config
    const errorName = errorNameOf(response.errorCode)
    if (isMemberRemoved(errorName, this.#epoch)) {
      cluster.logger?.info({ groupId, memberId, errorName }, 'the member was removed from its group')
      this.#forgetMembership()
      onAssigned([])
      return backoffAfter(1, cluster.backoff)
    }
    if (errorName === 'TOPIC_AUTHORIZATION_FAILED') throw rejectedSubscription(topics)
    if (response.errorCode !== 0) throw responseError(`group ${groupId}`, response.errorCode, response.errorMessage)
    return this.#accept(response, topics)
  }

  /** Returns the delay until the next heartbeat. */
  #accept({ memberEpoch, assignment }: ShareGroupHeartbeatResponse, topics: readonly string[]): number {
    this.#lastSent = topics
    this.#epoch = memberEpoch
    if (assignment !== null) {
      this.#assignedTopicCount = assignment.topicPartitions.length
      this.#options.onAssigned(assignment.topicPartitions)
    }
    const { intervalMs } = this.#heartbeats
    if (this.#assignedTopicCount >= topics.length) return intervalMs
    // Send heartbeats sooner while some topics are unassigned, which saves a new group several seconds. The coordinator
    // assigns a partition only after it has initialized the partition's share state.
    return backoffAfter(++this.#earlyBeatCount, { backoffMaxMs: intervalMs })
  }

  #forgetMembership(): void {
    this.#epoch = JOINING_EPOCH
    this.#lastSent = undefined
    this.#assignedTopicCount = 0
    this.#earlyBeatCount = 0
  }
}

function explained(error: unknown): unknown {
  if (!isUnsupportedGroupError(error)) return error
  const text =
    'the cluster has no share groups: they need Kafka 4.1 or later, or Ottla, with the feature share.version=1'
  return new ClientError('invalid-config', text, { cause: error })
}
