import { backoffAfter, type Timer } from '@ottla/platform'
import { type ApiSpec, type ErrorName, KafkaError, type MessageInput } from '@ottla/protocol'
import type { Cluster } from '../../cluster.ts'
import { ConnectionError } from '../../connection/connection-error.ts'
import { ClientError, isRetriableError } from '../../errors.ts'
import type { CoordinatorLink } from './group-protocol.ts'
import { logFailure } from './log-failure.ts'

interface HeartbeatResponse {
  readonly errorCode: number
  readonly heartbeatIntervalMs: number
}

export interface HeartbeatLoopOptions<Request, Response> {
  readonly cluster: Pick<Cluster, 'clock' | 'backoff' | 'logger'>
  readonly link: CoordinatorLink
  readonly groupId: string
  readonly api: ApiSpec<Request, Response>
  /**
   * Sends one heartbeat with `send`. Returns the delay until the next one, or `undefined` to wait for
   * `beatNow`. A retriable error is retried after a backoff; any other error stops the loop.
   */
  readonly beat: () => Promise<number | undefined>
  /** Called when the loop stops on an error. `start` restarts it. */
  readonly onFailed: (error: unknown) => void
}

/** The heartbeat interval to use until the coordinator has specified its own. */
const DEFAULT_INTERVAL_MS = 3_000
const LEAVE_ATTEMPTS = 3
/**
 * Errors that are retried with the same coordinator. UNRELEASED_INSTANCE_ID clears when the session of the previous
 * member with that instance id expires.
 */
const retriedInPlace: ReadonlySet<ErrorName> = new Set(['COORDINATOR_LOAD_IN_PROGRESS', 'UNRELEASED_INSTANCE_ID'])

/**
 * Sends the heartbeats of a member of a consumer, share or streams group: one at a time, with retries, a session timer and the
 * final heartbeat that leaves the group. The member decides what the requests contain and what the responses mean.
 */
export class HeartbeatLoop<Request, Response extends HeartbeatResponse> {
  readonly #options: HeartbeatLoopOptions<Request, Response>
  /**
   * Identifies the current run of the loop. Each `start` creates a new object, so that a response from before a leave
   * is not applied after the next join.
   */
  #run: object | undefined
  #timer: Timer | undefined
  #session: Timer | undefined
  #beating: Promise<void> | undefined
  #leaving: Promise<void> | undefined
  #isDue = false
  /**
   * Whether the coordinator may know this member, so that the member must send a request to leave. The coordinator
   * assigns work at the first heartbeat, even if the response is lost.
   */
  #mayBeKnown = false
  #failureCount = 0
  #acceptedSentMs = 0
  #intervalMs = DEFAULT_INTERVAL_MS

  constructor(options: HeartbeatLoopOptions<Request, Response>) {
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#run !== undefined
  }

  /** Whether the last heartbeat failed, so that the coordinator may not have received its fields. */
  get isRetrying(): boolean {
    return this.#failureCount > 0
  }

  /** The heartbeat interval that the coordinator has asked for. */
  get intervalMs(): number {
    return this.#intervalMs
  }

  /** Starts the loop unless it is running, and sends a heartbeat. */
  start(): void {
    this.#run ??= {}
    this.beatNow()
  }

  /** Sends a heartbeat at once, or after the request that is in flight. */
  beatNow(): void {
    const run = this.#run
    this.#isDue = this.#beating !== undefined || this.#leaving !== undefined
    if (run === undefined || this.#isDue) return
    this.#timer?.cancel()
    this.#beating = this.#sendHeartbeat(run).finally(() => {
      this.#beating = undefined
      if (this.#isDue) this.beatNow()
    })
  }

  /** Resolves when the heartbeat that is in flight has been handled. */
  async settled(): Promise<void> {
    await this.#beating
  }

  /** Sends a heartbeat and returns the result of `apply`, which is not called if the loop has stopped meanwhile. */
  async send(
    request: (version: number) => MessageInput<Request>,
    apply: (response: Response) => number | undefined,
  ): Promise<number | undefined> {
    const { cluster, link, api, groupId } = this.#options
    const run = this.#run
    if (run === undefined || this.#leaving !== undefined) return undefined
    const sentMs = cluster.clock.monotonicMs()
    const build = (version: number) => {
      // The member may have left the group during the coordinator lookup. A heartbeat that joins the group must not be
      // sent after the one that leaves it.
      if (run !== this.#run) throw new ClientError('closed', `the member has left group ${groupId}`)
      const built = request(version)
      this.#mayBeKnown = true
      return built
    }
    const response = await link.send(api, build, { isUrgent: true })
    if (run !== this.#run) return undefined
    if (response.errorCode === 0) {
      this.#failureCount = 0
      this.#acceptedSentMs = sentMs
      if (response.heartbeatIntervalMs > 0) this.#intervalMs = response.heartbeatIntervalMs
    }
    return apply(response)
  }

  /**
   * Restarts the session timer, counting from when the last accepted heartbeat was sent. If the session times out
   * without a response, other members may have taken over this member's assignment, and only this timer detects that.
   */
  renewSession(timeoutMs: number, onExpired: () => void): void {
    const { clock } = this.#options.cluster
    this.#session?.cancel()
    this.#session = clock.setTimer(Math.max(0, this.#acceptedSentMs + timeoutMs - clock.monotonicMs()), onExpired)
  }

  /**
   * Cancels the timers of the next heartbeat and of the session timeout, for a member that has been fenced. `beatNow`
   * resumes the heartbeats.
   */
  suspend(): void {
    this.#timer?.cancel()
    this.#session?.cancel()
  }

  /** Stops the loop and reports the error, unless it has stopped already. */
  fail(error: unknown): void {
    if (!this.isRunning) return
    this.#stop()
    this.#options.onFailed(error)
  }

  /**
   * Stops the heartbeats at once, and sends `request` to leave the group after the promise `before` has resolved. It
   * does not wait for a heartbeat in flight, because `request` follows that heartbeat on the same connection. If
   * `request` fails, the coordinator removes the member when its session expires.
   */
  leave(request: MessageInput<Request>, before?: Promise<void>): Promise<void> {
    this.#stop()
    const earlier = before === undefined ? this.#leaving : Promise.all([this.#leaving, before])
    const sending = earlier === undefined ? this.#sendLeave(request) : earlier.then(() => this.#sendLeave(request))
    const leaving = sending.finally(() => {
      if (this.#leaving !== leaving) return
      this.#leaving = undefined
      if (this.#isDue) this.beatNow()
    })
    this.#leaving = leaving
    return leaving
  }

  #stop(): void {
    this.#run = undefined
    this.suspend()
  }

  async #sendHeartbeat(run: object): Promise<void> {
    let delayMs: number | undefined
    try {
      delayMs = await this.#options.beat()
    } catch (error) {
      if (run === this.#run) delayMs = this.#retryOrFail(error)
    }
    if (run !== this.#run || delayMs === undefined) return
    this.#timer = this.#options.cluster.clock.setTimer(delayMs, () => this.beatNow())
  }

  #retryOrFail(error: unknown): number | undefined {
    const { cluster, link, groupId } = this.#options
    if (!(error instanceof KafkaError && retriedInPlace.has(error.errorName))) {
      if (!isRetriableError(error)) return void this.fail(error)
      link.forget()
    }
    logFailure(cluster.logger, ++this.#failureCount, { groupId, error })
    return backoffAfter(this.#failureCount, cluster.backoff)
  }

  async #sendLeave(request: MessageInput<Request>): Promise<void> {
    const { cluster, link, api, groupId } = this.#options
    if (!this.#mayBeKnown) return
    this.#mayBeKnown = false
    try {
      for (let attempt = 1; ; attempt++) {
        const error = KafkaError.fromCode((await link.send(api, () => request, { isUrgent: true })).errorCode)
        if (error === undefined) return
        if (!error.retriable || attempt === LEAVE_ATTEMPTS) throw error
        link.forget()
      }
    } catch (error) {
      cluster.logger?.debug({ groupId, error }, 'could not leave the group')
    }
  }
}

/** Whether a heartbeat failed because the brokers do not serve this kind of group. */
export function isUnsupportedGroupError(error: unknown): boolean {
  if (error instanceof ConnectionError) return error.kind === 'unsupported-version'
  return error instanceof KafkaError && error.errorName === 'UNSUPPORTED_VERSION'
}

/** Whether a heartbeat's error means that the member must join again. Its whole group may have been deleted. */
export function isMemberRemoved(errorName: ErrorName, memberEpoch: number): boolean {
  if (errorName === 'GROUP_ID_NOT_FOUND') return memberEpoch > 0
  return errorName === 'UNKNOWN_MEMBER_ID' || errorName === 'FENCED_MEMBER_EPOCH'
}
