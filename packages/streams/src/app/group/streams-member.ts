import { isRetriableError } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { logFailure } from '@ottla/client/parts'
import { backoffAfter, type Timer } from '@ottla/platform'
import { type ErrorName, errorNameOf, KafkaError, type MessageInput, uuidFromBytes } from '@ottla/protocol'
import {
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { StreamsError } from '../../errors.ts'
import type { Instance } from '../instance.ts'
import { Wakeup } from '../wakeup.ts'
import type { GroupLink } from './group-offsets.ts'
import { type GroupTasks, NO_TASKS } from './group-tasks.ts'
import { groupTopologyOf } from './group-topology.ts'

type Request = MessageInput<StreamsGroupHeartbeatRequest>

/** The thread's side of the membership. */
export interface MemberOwner {
  /** Every task that the thread has open or may open. The coordinator gives away what is not among them. */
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
const SOON_MS = 250
const LEAVE_ATTEMPTS = 3
/** The member does not know the group's session timeout. It waits for at least this many heartbeats. */
const SESSION_HEARTBEATS_MIN = 3
const fenced: ReadonlySet<ErrorName> = new Set(['UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH', 'GROUP_ID_NOT_FOUND'])

/** Sends the heartbeats of one stream thread to its streams group (KIP-1071), one at a time. */
export class StreamsMember {
  readonly memberId: string
  /** 0 while the member is not in the group. */
  epoch = JOIN_EPOCH
  /** The next heartbeats ask all instances to stop. */
  isShuttingDown = false
  readonly #instance: Instance
  readonly #link: GroupLink
  readonly #owner: MemberOwner
  readonly #wakeup: Wakeup
  #running: Promise<void> | undefined
  #isLeaving = false
  /** The coordinator may have taken the member in, even if no response has said so. */
  #hasAsked = false
  #endpointsEpoch = -1
  /** Kafka 4.3 has no warm-ups, and refuses heartbeats with offsets. */
  #reportsOffsets: boolean
  #failureCount = 0
  #session: Timer | undefined
  #beating: Promise<unknown> = Promise.resolve()

  constructor(instance: Instance, link: GroupLink, owner: MemberOwner) {
    this.memberId = uuidFromBytes(instance.client.cluster.random.bytes(16))
    this.#instance = instance
    this.#link = link
    this.#owner = owner
    this.#wakeup = new Wakeup(instance.client.clock)
    this.#reportsOffsets = instance.settings.taskAssignor === 'high_availability'
  }

  start(): void {
    this.#isLeaving = false
    this.#running ??= this.#run()
      .catch(this.#owner.onFailed)
      .finally(() => {
        this.#running = undefined
      })
  }

  beatSoon(): void {
    this.#wakeup.wake()
  }

  /** Resolves when the heartbeat that is in flight has been answered or has failed. */
  async settled(): Promise<void> {
    await Promise.allSettled([this.#beating])
  }

  async leave(): Promise<void> {
    this.#isLeaving = true
    this.#wakeup.wake()
    // A join that overtook the leave would keep the tasks for a whole session.
    await this.#running
    this.#session?.cancel()
    this.epoch = JOIN_EPOCH
    if (this.#hasAsked) await this.#sendLeave()
    this.#hasAsked = false
  }

  async #sendLeave(): Promise<void> {
    for (let left = LEAVE_ATTEMPTS; left > 0; left--) {
      try {
        const { errorCode } = await this.#send({ memberEpoch: LEAVE_EPOCH })
        if (!KafkaError.fromCode(errorCode, 'leave')?.retriable) return
        this.#link.forget()
      } catch (error) {
        this.#instance.logger.warn({ error }, 'could not leave the group; its session will end instead')
        return
      }
    }
  }

  async #run(): Promise<void> {
    while (!this.#isLeaving) {
      const mayBeat = this.epoch !== JOIN_EPOCH || this.#owner.mayJoin()
      const beating = mayBeat
        ? this.#beat().catch((error: unknown) => this.#pauseAfter(error))
        : Promise.resolve(SOON_MS)
      this.#beating = beating
      await this.#wakeup.rest(await beating)
    }
  }

  /** Returns the time until the next heartbeat. */
  async #beat(): Promise<number> {
    const { client } = this.#instance
    const offsets = this.#reportsOffsets ? await this.#owner.offsets() : { warmupTasks: [] }
    const { epoch } = this
    const sentMs = client.clock.monotonicMs()
    const own = epoch === JOIN_EPOCH ? this.#introduction() : this.#owner.tasks()
    const response = await this.#send({
      ...own,
      ...offsets,
      memberEpoch: epoch,
      endpointInformationEpoch: this.#endpointsEpoch,
    })
    // The session may have ended meanwhile.
    if (epoch !== this.epoch || this.#isLeaving) return 0
    if (response.errorCode !== 0) return this.#refused(errorNameOf(response.errorCode), response.errorMessage)
    this.#failureCount = 0
    this.epoch = response.memberEpoch
    this.#endpointsEpoch = response.endpointInformationEpoch
    this.#restartSession(sentMs, response.heartbeatIntervalMs)
    return this.#owner.onResponse(response)
      ? Math.min(SOON_MS, response.heartbeatIntervalMs)
      : response.heartbeatIntervalMs
  }

  #send(request: Request): Promise<StreamsGroupHeartbeatResponse> {
    const who = { groupId: this.#instance.settings.applicationId, memberId: this.memberId }
    const build = () => {
      this.#hasAsked = true
      return { ...request, ...who, shutdownApplication: this.isShuttingDown }
    }
    return this.#link.send(streamsGroupHeartbeatApi, build, { isUrgent: true })
  }

  #introduction(): Request {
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

  #refused(errorName: ErrorName, message: string | null): number {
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

  #pauseAfter(error: unknown): number {
    const { client, settings } = this.#instance
    const isUnserved =
      error instanceof ConnectionError
        ? error.kind === 'unsupported-version'
        : error instanceof KafkaError && error.errorName === 'UNSUPPORTED_VERSION'
    if (isUnserved) {
      const text = 'the brokers do not serve streams groups: enable streams.version=1, or use group.protocol=classic'
      throw new StreamsError('config', text, { cause: error })
    }
    if (!isRetriableError(error)) throw error
    this.#link.forget()
    logFailure(client.cluster.logger, ++this.#failureCount, { groupId: settings.applicationId, error })
    return backoffAfter(this.#failureCount, { random: client.cluster.random })
  }

  /** Without a response for a whole session, other members may have the tasks. */
  #restartSession(sinceMs: number, intervalMs: number): void {
    const { client, settings } = this.#instance
    const timeoutMs = Math.max(settings.consumer.sessionTimeoutMs, SESSION_HEARTBEATS_MIN * intervalMs)
    this.#session?.cancel()
    const leftMs = Math.max(0, sinceMs + timeoutMs - client.clock.monotonicMs())
    this.#session = client.clock.setTimer(leftMs, () => this.#lose('REQUEST_TIMED_OUT'))
  }

  #lose(errorName: ErrorName): void {
    this.#instance.logger.info({ memberId: this.memberId, errorName }, 'lost its place in the group')
    this.#session?.cancel()
    this.epoch = JOIN_EPOCH
    this.#endpointsEpoch = -1
    this.#owner.onLost()
  }
}
