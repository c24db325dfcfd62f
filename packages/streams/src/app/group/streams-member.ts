import { HeartbeatLoop, isUnsupportedGroupError } from '@ottla/client/parts'
import { type ErrorName, errorNameOf, KafkaError, type MessageInput, uuidFromBytes } from '@ottla/protocol'
import {
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeatApi,
  streamsGroupTopologyDescriptionUpdateApi,
} from '@ottla/protocol/messages'
import { StreamsError } from '../../errors.ts'
import { describeForGroup } from '../../topology/describe.ts'
import type { Instance } from '../instance.ts'
import type { GroupLink } from './group-offsets.ts'
import { type GroupTasks, NO_TASKS } from './group-tasks.ts'
import { groupTopologyOf } from './group-topology.ts'

type Request = MessageInput<StreamsGroupHeartbeatRequest>

/** The callbacks through which a group member talks to its stream thread. */
export interface MemberOwner {
  /** Returns every task that the thread has open or may open. The coordinator may reassign any other task. */
  tasks(): GroupTasks
  offsets(): Promise<Pick<Request, 'taskOffsets' | 'taskEndOffsets'>>
  /** False while the thread has not closed the tasks that it lost. */
  mayJoin(): boolean
  /** Returns whether the next heartbeat should follow soon. */
  onResponse(response: StreamsGroupHeartbeatResponse): boolean
  onLost(): void
  onFailed(error: unknown): void
}

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1
const STATIC_LEAVE_EPOCH = -2
const SOON_MS = 250
/** The member does not know the group's session timeout, so it assumes at least this many heartbeat intervals. */
const SESSION_HEARTBEATS_MIN = 3
const fenced: ReadonlySet<ErrorName> = new Set(['UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH', 'GROUP_ID_NOT_FOUND'])

/** Sends the heartbeats of one stream thread to its streams group (KIP-1071), one at a time. */
export class StreamsMember {
  readonly memberId: string
  readonly instanceId: string | null
  /** The member epoch, or 0 while the member is not in the group. */
  epoch = JOIN_EPOCH
  /** If true, heartbeats ask all instances to shut down. */
  isShuttingDown = false
  readonly #instance: Instance
  readonly #link: GroupLink
  readonly #owner: MemberOwner
  readonly #heartbeats: HeartbeatLoop<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>
  #endpointsEpoch = -1
  /** Whether heartbeats include task offsets. Kafka 4.3 has no warm-up tasks and rejects such heartbeats. */
  #reportsOffsets: boolean

  constructor(instance: Instance, link: GroupLink, threadIndex: number, owner: MemberOwner) {
    const { groupInstanceId } = instance.settings.consumer
    this.instanceId = groupInstanceId === undefined ? null : `${groupInstanceId}-${threadIndex}`
    this.memberId = uuidFromBytes(instance.client.cluster.random.bytes(16))
    this.#instance = instance
    this.#link = link
    this.#owner = owner
    this.#heartbeats = new HeartbeatLoop({
      cluster: instance.client.cluster,
      link,
      groupId: instance.settings.applicationId,
      api: streamsGroupHeartbeatApi,
      beat: () => this.#beat(),
      onFailed: (error) => owner.onFailed(explained(error)),
    })
    this.#reportsOffsets = instance.settings.taskAssignor === 'high_availability'
  }

  start(): void {
    if (!this.#heartbeats.isRunning) this.#heartbeats.start()
  }

  beatSoon(): void {
    this.#heartbeats.beatNow()
  }

  /** Resolves when the heartbeat that is in flight has been answered or has failed. */
  settled(): Promise<void> {
    return this.#heartbeats.settled()
  }

  /** A static member keeps its tasks for one session timeout, unless it leaves for good. */
  leave({ isForGood }: { readonly isForGood: boolean }): Promise<void> {
    this.epoch = JOIN_EPOCH
    const memberEpoch = isForGood || this.instanceId === null ? LEAVE_EPOCH : STATIC_LEAVE_EPOCH
    return this.#heartbeats.leave({ ...this.#identity(), memberEpoch })
  }

  /** Sends one heartbeat and returns the delay until the next. */
  async #beat(): Promise<number | undefined> {
    const offsets = this.#reportsOffsets && this.#mayBeat() ? await this.#owner.offsets() : { warmupTasks: [] }
    if (!this.#mayBeat()) return SOON_MS
    const { epoch } = this
    const own = epoch === JOIN_EPOCH ? this.#joinRequest() : this.#owner.tasks()
    const state = { memberEpoch: epoch, endpointInformationEpoch: this.#endpointsEpoch }
    return this.#heartbeats.send(
      () => ({ ...own, ...offsets, ...state, ...this.#identity() }),
      // The session may have expired while the request was in flight.
      (response) => (epoch === this.epoch ? this.#apply(response) : 0),
    )
  }

  #apply(response: StreamsGroupHeartbeatResponse): number {
    if (response.errorCode !== 0) return this.#handleError(errorNameOf(response.errorCode), response.errorMessage)
    this.epoch = response.memberEpoch
    this.#endpointsEpoch = response.endpointInformationEpoch
    if (response.topologyDescriptionRequired && this.#instance.settings.topologyDescriptionPushEnabled)
      void this.#pushDescription()
    const { intervalMs } = this.#heartbeats
    const sessionMs = Math.max(this.#instance.settings.consumer.sessionTimeoutMs, SESSION_HEARTBEATS_MIN * intervalMs)
    this.#heartbeats.renewSession(sessionMs, () => this.#lose('REQUEST_TIMED_OUT'))
    return this.#owner.onResponse(response) ? Math.min(SOON_MS, intervalMs) : intervalMs
  }

  /** Only tools use the description, so a failure does not stop the thread. The coordinator asks again later. */
  async #pushDescription(): Promise<void> {
    const { topology, planner, settings, logger } = this.#instance
    try {
      const { errorCode, errorMessage } = await this.#link.send(
        streamsGroupTopologyDescriptionUpdateApi,
        () => ({
          groupId: settings.applicationId,
          memberId: this.memberId,
          topologyDescription: describeForGroup(topology, (topic) => planner.sources.fullName(topic)),
        }),
        { isUrgent: true },
      )
      if (errorCode !== 0) throw new KafkaError(errorNameOf(errorCode), errorMessage ?? undefined)
    } catch (error) {
      logger.warn({ error }, 'could not send the topology description')
    }
  }

  #mayBeat(): boolean {
    return this.epoch !== JOIN_EPOCH || this.#owner.mayJoin()
  }

  #identity(): Request {
    const groupId = this.#instance.settings.applicationId
    return { groupId, memberId: this.memberId, instanceId: this.instanceId, shutdownApplication: this.isShuttingDown }
  }

  #joinRequest(): Request {
    const { settings, processId } = this.#instance
    const { rebalanceTimeoutMs, maxPollIntervalMs, clientRack } = settings.consumer
    return {
      ...NO_TASKS,
      processId,
      topology: groupTopologyOf(this.#instance),
      rebalanceTimeoutMs: rebalanceTimeoutMs ?? maxPollIntervalMs,
      rackId: clientRack || null,
      userEndpoint: settings.host ?? null,
      clientTags: Array.from(settings.clientTags, ([key, value]) => ({ key, value })),
    }
  }

  #handleError(errorName: ErrorName, message: string | null): number {
    if (this.epoch !== JOIN_EPOCH && fenced.has(errorName)) {
      this.#lose(errorName)
      return 0
    }
    if (errorName === 'INVALID_REQUEST' && this.#reportsOffsets) {
      this.#reportsOffsets = false
      return 0
    }
    throw new KafkaError(errorName, `streams group ${this.#instance.settings.applicationId}: ${message ?? errorName}`)
  }

  #lose(errorName: ErrorName): void {
    this.#instance.logger.info({ memberId: this.memberId, errorName }, 'lost its group membership')
    this.#heartbeats.suspend()
    this.epoch = JOIN_EPOCH
    this.#endpointsEpoch = -1
    this.#owner.onLost()
    this.#heartbeats.beatNow()
  }
}

function explained(error: unknown): unknown {
  if (!isUnsupportedGroupError(error)) return error
  const text = 'the brokers do not serve streams groups: enable streams.version=1, or use group.protocol=classic'
  return new StreamsError('config', text, { cause: error })
}
