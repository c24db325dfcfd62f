import {
  coordinatorLink,
  type Generation,
  GroupMembership,
  type GroupProtocol,
  type Round,
  type TopicPartition,
  type TransactionGroup,
} from '@ottla/client'
import { decodeAssignment, encodeSubscription, partitionKey } from '@ottla/client/parts'
import type { Timer } from '@ottla/platform'
import { type ErrorName, KafkaError } from '@ottla/protocol'
import { type AssignmentInfo, decodeAssignmentInfo } from '../../assignment/assignment-info.ts'
import { assignorErrors, encodeSubscriptionInfo, LATEST_VERSION } from '../../assignment/subscription-info.ts'
import type { Instance } from '../instance.ts'
import { Wakeup } from '../wakeup.ts'
import { assignAsLeader, flatPartitions, partitionsByTopic } from './group-leader.ts'
import { type GroupLink, GroupOffsets } from './group-offsets.ts'
import { receivedAssignment } from './received-assignment.ts'
import type { GroupChange, InputOffset, TaskGroup, TaskGroupParts } from './task-group.ts'

const rebalanceErrors: ReadonlySet<ErrorName> = new Set([
  'REBALANCE_IN_PROGRESS',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
])
/**
 * How long to wait for the new generation after the coordinator has rejected the old one. By then the coordinator has
 * already sent the new generation, so its response is in flight.
 */
const RENEWAL = { pauseMs: 10, attemptsMax: 200 }
const UNIQUE_FIELD_VALUES = 128

/** A member of a classic group with Kafka's `stream` assignor. It keeps its tasks, and commits them, during rebalances. */
export class ClassicTaskGroup implements TaskGroup, GroupProtocol {
  readonly type = 'consumer'
  readonly #parts: TaskGroupParts
  readonly #instance: Instance
  readonly #groupId: string
  readonly #groupInstanceId: string | undefined
  /** Whether the member is static only so that it can return after a crash. It then leaves like a dynamic member. */
  readonly #isNamedAfterState: boolean
  readonly #link: GroupLink
  readonly #offsets: GroupOffsets
  readonly #member: GroupMembership
  readonly #stopWatching: (() => void)[]
  #changes: GroupChange[] = []
  #onApplied: (() => void) | undefined
  #owned: readonly TopicPartition[] = []
  #version = LATEST_VERSION
  #joinCount = 0
  #joinedWithSizes: string | undefined
  #hasCheckedHost = false
  #followUp: Timer | undefined
  #leaderFailure: unknown
  /** Set while this member is asking the group to shut down. Woken when the leader has forwarded the request. */
  #shutdown: Wakeup | undefined

  constructor(parts: TaskGroupParts) {
    const { client, settings, planner, directory, processId } = parts.instance
    const { groupInstanceId, sessionTimeoutMs, heartbeatIntervalMs, rebalanceTimeoutMs, maxPollIntervalMs } =
      settings.consumer
    this.#parts = parts
    this.#instance = parts.instance
    this.#groupId = settings.applicationId
    this.#isNamedAfterState =
      settings.groupInstanceIdFromState && directory !== undefined && groupInstanceId === undefined
    const instanceId = this.#isNamedAfterState ? processId : groupInstanceId
    this.#groupInstanceId = instanceId === undefined ? undefined : `${instanceId}-${parts.threadIndex}`
    this.#link = coordinatorLink(client.cluster, this.#groupId, parts.name)
    this.#offsets = new GroupOffsets(parts.instance, this.#link)
    this.#member = new GroupMembership({
      logger: client.cluster.logger,
      sessionTimeoutMs,
      heartbeatIntervalMs,
      rebalanceTimeoutMs: rebalanceTimeoutMs ?? maxPollIntervalMs,
      groupId: this.#groupId,
      groupInstanceId: this.#groupInstanceId,
      protocol: this,
      link: this.#link,
      clock: client.clock,
      onFailed: parts.wakeup.fail,
    })
    this.#stopWatching = [
      client.cluster.keepFresh(() => planner.sources.watched),
      client.cluster.onMetadata(() => this.#rejoinIfTopicsChanged()),
    ]
  }

  get change(): GroupChange | undefined {
    return this.#changes[0]
  }

  acknowledge(change: GroupChange): void {
    this.#changes = this.#changes.filter((one) => one !== change)
    if (this.#changes.length === 0) this.#onApplied?.()
  }

  join(): void {
    this.#member.start()
  }

  resign(reason: string): Promise<void> {
    this.onLost()
    return this.#member.leave(reason, { isForGood: this.#isNamedAfterState })
  }

  committed(partitions: readonly TopicPartition[], signal?: AbortSignal) {
    return this.#offsets.fetch(partitions, signal)
  }

  async commit(offsets: readonly InputOffset[]): Promise<boolean> {
    const generation = this.#owningGeneration()
    if (generation === undefined) return false
    const committer = { ...generation, groupInstanceId: this.#groupInstanceId ?? null }
    return this.#offsets.commit(offsets, committer, (error) => this.#handleRebalanceError(error, generation))
  }

  async commitInTransaction(send: (member: TransactionGroup) => Promise<void>): Promise<void> {
    const generation = this.#owningGeneration()
    if (generation === undefined)
      throw new KafkaError('UNKNOWN_MEMBER_ID', `the thread is not in group ${this.#groupId}`)
    try {
      await send(this.#transactionMember(generation))
    } catch (error) {
      this.#handleRebalanceError(error, generation)
      throw error
    }
  }

  async requestShutdown(): Promise<void> {
    const { client, settings } = this.#instance
    this.#shutdown = new Wakeup(client.clock)
    this.#onApplied?.()
    this.#member.start()
    this.#member.rejoin('the application is shutting down')
    await this.#shutdown.rest(2 * settings.consumer.sessionTimeoutMs)
    // Wait one heartbeat interval before leaving the group. Leaving starts another rebalance, and a member that has not
    // read its assignment by then would miss the shutdown request.
    await client.clock.sleep(settings.consumer.heartbeatIntervalMs)
  }

  async close({ isForGood }: { readonly isForGood: boolean }): Promise<void> {
    for (const stop of this.#stopWatching) stop()
    this.#followUp?.cancel()
    const leaving = this.#member.leave('the stream thread has stopped', {
      isForGood: isForGood || this.#isNamedAfterState,
    })
    this.#changes = []
    this.#onApplied?.()
    await leaving
    this.#link.close()
  }

  onLost(): void {
    this.#owned = []
    this.#changes = [{ kind: 'lost' }]
    this.#parts.wakeup.wake()
  }

  prepareJoin(): Promise<void> {
    return this.#changesApplied()
  }

  async protocols() {
    const { client, planner, settings, processId } = this.#instance
    const offsetSums = await this.#parts.offsetSums()
    await client.cluster.refresh({ topics: planner.sources.watched })
    this.#joinedWithSizes = this.#topicSizes()
    const userData = encodeSubscriptionInfo({
      processId,
      offsetSums,
      version: this.#version,
      latestVersion: LATEST_VERSION,
      endpoint: settings.applicationServer ?? '',
      uniqueField: ++this.#joinCount % UNIQUE_FIELD_VALUES,
      errorCode: this.#shutdown === undefined ? assignorErrors.none : assignorErrors.shutdownRequested,
      clientTags: settings.clientTags,
    })
    const metadata = encodeSubscription({
      userData,
      topics: this.#topics(),
      ownedPartitions: partitionsByTopic(this.#owned),
      generationId: this.#member.generation?.generationId ?? -1,
      rackId: settings.consumer.clientRack || null,
    })
    return [{ name: 'stream', metadata }]
  }

  async assign({ members }: Round): Promise<ReadonlyMap<string, Uint8Array>> {
    const { assignments, failure } = await assignAsLeader(this.#instance, members)
    this.#leaderFailure = failure
    return assignments
  }

  async onAssigned(bytes: Uint8Array): Promise<void> {
    const { partitions, userData } = decodeAssignment(bytes)
    if (userData === null) return this.#member.rejoin('the assignment was empty')
    try {
      const info = decodeAssignmentInfo(userData)
      if (this.#shutdown === undefined) this.#accept(flatPartitions(partitions), info)
      else if (info.errorCode === assignorErrors.shutdownRequested) this.#shutdown.wake()
    } catch (error) {
      // Pass the error to the stream thread instead of throwing it. The member then stays in the group, and the failed
      // thread can leave the group properly.
      this.#parts.wakeup.fail(this.#leaderFailure ?? error)
    }
    await this.#changesApplied()
  }

  #accept(partitions: readonly TopicPartition[], info: AssignmentInfo): void {
    const assignment = receivedAssignment(this.#instance.planner, partitions, info)
    const kept = new Set(partitions.map(partitionKey))
    if (this.#owned.some((one) => !kept.has(partitionKey(one))))
      this.#member.rejoin('tasks were revoked for other members')
    this.#owned = partitions
    this.#changes.push({ kind: 'assigned', assignment })
    this.#parts.wakeup.wake()
    this.#scheduleFollowUp(info)
  }

  #scheduleFollowUp({ commonVersion, hosts, nextRebalanceMs }: AssignmentInfo): void {
    const { client, settings } = this.#instance
    const version = Math.max(1, Math.min(commonVersion, LATEST_VERSION))
    if (version !== this.#version) this.#member.rejoin('the group uses another version of the assignor')
    this.#version = version
    // A restarted static member receives its old assignment, which lists its previous address.
    const own = settings.host
    const isListed = own === undefined || hosts.some(({ host }) => host.host === own.host && host.port === own.port)
    if (!isListed && !this.#hasCheckedHost) this.#member.rejoin('application.server has changed')
    this.#hasCheckedHost = true
    this.#followUp?.cancel()
    if (nextRebalanceMs === undefined) return
    const delayMs = Math.max(0, nextRebalanceMs - client.clock.now())
    this.#followUp = client.clock.setTimer(delayMs, () => this.#member.rejoin('a follow-up rebalance is due'))
  }

  async #changesApplied(): Promise<void> {
    if (this.#changes.length === 0 || this.#shutdown !== undefined) return
    await new Promise<void>((resolve) => {
      this.#onApplied = resolve
    })
  }

  /** Returns the current generation, or undefined if the thread may have lost its running tasks. */
  #owningGeneration(): Generation | undefined {
    return this.change?.kind === 'lost' ? undefined : this.#member.generation
  }

  #transactionMember(generation: Generation): TransactionGroup {
    const renew = async () => {
      for (let left = RENEWAL.attemptsMax; left > 0 && this.#member.state === 'joining'; left--) {
        if (this.#member.generation !== generation) break
        await this.#instance.client.clock.sleep(RENEWAL.pauseMs)
      }
      const next = this.#owningGeneration()
      return next === undefined || next === generation ? undefined : this.#transactionMember(next)
    }
    return { ...generation, renew, groupId: this.#groupId, groupInstanceId: this.#groupInstanceId ?? null }
  }

  #handleRebalanceError(error: unknown, generation: Generation): boolean {
    if (!(error instanceof KafkaError && rebalanceErrors.has(error.errorName))) return false
    // REBALANCE_IN_PROGRESS is ignored because it may arrive after that rebalance has ended. Heartbeats report new
    // rebalances.
    if (error.errorName !== 'REBALANCE_IN_PROGRESS') this.#member.learn(error.errorName, generation)
    return true
  }

  #topics(): string[] {
    const { planner, client } = this.#instance
    return planner.subtopologies.flatMap(({ nodes }) => planner.sources.of(nodes, client.cluster.metadata.topics))
  }

  #topicSizes(): string {
    const { metadata } = this.#instance.client
    const sizes = this.#topics().map((topic) => `${topic} ${metadata.topic(topic)?.partitions.length}`)
    return sizes.join()
  }

  #rejoinIfTopicsChanged(): void {
    if (this.#joinedWithSizes === undefined || this.#topicSizes() === this.#joinedWithSizes) return
    this.#member.rejoin('source topics or their partitions have changed')
  }
}
