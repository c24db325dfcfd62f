import {
  type EndpointImage,
  featureEntries,
  findUnsupportedFeature,
  hasCordonedDirectories,
  hasDirectories,
  imageWhere,
  type MetadataPublisher,
  registeredFeatures,
} from '@ottla/metadata'
import { type Clock, type Logger, rateLimited, type Timer } from '@ottla/platform'
import { asExtension, type ErrorName, extensionIn, KafkaError, type UnknownTag, type Uuid } from '@ottla/protocol'
import { fenceCondition } from '@ottla/protocol/internal'
import {
  type BrokerHeartbeatResponse,
  brokerHeartbeatRequest,
  brokerRegistrationRequest,
} from '@ottla/protocol/messages'
import { diskUseQuery, diskUseReport, logEndReport } from '@ottla/protocol/records'
import { type Controller, NODE_CONTEXT } from '../api/controller.ts'
import { buildDiskUseReport, type DescribedDirectories } from './disk-use-report.ts'
import { buildLogEndReport, type FindLog } from './log-end-report.ts'

export interface BrokerLifecycleOptions {
  readonly controller: Controller
  /** Looks up a replica's log. Without it, unclean elections cannot compare this broker's logs. */
  readonly findLog?: FindLog
  readonly metadata: MetadataPublisher
  readonly clock: Clock
  readonly logger: Logger
  readonly brokerId: number
  readonly clusterId: string
  /** A random id that is new for each run of the process. */
  readonly incarnationId: Uuid
  /** The advertised endpoints, with the ports that the listeners actually bound. */
  readonly endpoints: readonly EndpointImage[]
  readonly rack: string | null
  readonly directoryIds: readonly Uuid[]
  /** Returns the log directories that have failed so far. */
  readonly offlineDirectoryIds?: () => readonly Uuid[]
  /** Returns the log directories that accept no new replicas. */
  readonly cordonedDirectoryIds?: () => readonly Uuid[]
  /** Describes the log directories. It is called only if the controller's balancer asks for their use. */
  readonly describeDirectories?: () => Promise<DescribedDirectories>
  /** How long the controller may take to learn of a failed log directory (`log.dir.failure.timeout.ms`). */
  readonly directoryFailureTimeoutMs?: number
  /** Called if the controller has not learned of a failed log directory within `directoryFailureTimeoutMs`. */
  readonly onDirectoryUnheard?: (id: Uuid) => void
  /** The broker epoch from the clean shutdown file, or -1 after an unclean shutdown. */
  readonly previousBrokerEpoch: number
  /** How long registration may take (`initial.broker.registration.timeout.ms`). */
  readonly registrationTimeoutMs: number
  /** The time between heartbeats (`broker.heartbeat.interval.ms`). */
  readonly heartbeatIntervalMs: number
  /** How long a controlled shutdown waits for other brokers to take over leadership. */
  readonly controlledShutdownTimeoutMs: number
}

/** A broker's registration with the controller, from startup to controlled shutdown. */
export interface BrokerLifecycle {
  /** The offset of the registration record. It must be written to the clean shutdown file. */
  readonly brokerEpoch: number
  /** The monotonic time of the controller's last response to a periodic heartbeat, or to the registration. */
  readonly lastResponseMs: number
  /**
   * Asks the controller to unfence the broker, so that it can lead partitions. Resolves when the published image shows
   * it unfenced, with the resulting leaders.
   */
  unfence(): Promise<void>
  /**
   * Asks the controller to fence or unfence the running broker, with this and every later heartbeat. Ottla's controller
   * does not fence it while one of `liveBrokerIds` is fenced.
   */
  setFenced(isFenced: boolean, liveBrokerIds?: readonly number[]): void
  /**
   * Sends a heartbeat immediately because a log directory failed or the cordoned directories changed. For a failed
   * directory, also starts the `directoryFailureTimeoutMs` timer.
   */
  tellOfDirectories(failed?: Uuid): void
  /**
   * Registers the broker again with new listeners and the same broker epoch. Retries until the controller accepts them.
   */
  advertise(endpoints: readonly EndpointImage[]): void
  /**
   * Performs a controlled shutdown, after which the broker is fenced and leads no partitions, and stops the heartbeats.
   */
  shutdown(): Promise<void>
  /** Stops the heartbeats without notifying the controller, as a crash would. */
  stop(): void
}

/** The backoff between heartbeats that poll for the end of a controlled shutdown. */
const SHUTDOWN_RETRY_MS = 20
/** A controlled shutdown that takes longer than this logs what it is waiting for. */
const SILENT_SHUTDOWN_MS = 500
const WARNING_INTERVAL_MS = 60_000

/**
 * Registers this broker and waits until the local image contains the registration. At that point the node's metadata is
 * at least as new as in any earlier run. The broker stays fenced while it opens its replicas, until `unfence` is
 * called.
 */
export async function startBrokerLifecycle(options: BrokerLifecycleOptions): Promise<BrokerLifecycle> {
  const { clock, metadata, logger, brokerId, registrationTimeoutMs: timeoutMs } = options
  const deadlineMs = clock.monotonicMs() + timeoutMs
  const brokerEpoch = await registerInTime(options, deadlineMs)
  if ((await imageWhere({ metadata, clock, timeoutMs }, ({ offset }) => offset >= brokerEpoch)) === undefined) {
    throw new KafkaError(
      'BROKER_NOT_AVAILABLE',
      `broker ${brokerId} is registered, but did not receive the metadata in time`,
    )
  }
  const lifecycle = new Heartbeats(options, brokerEpoch)
  lifecycle.start()
  logger.info({ brokerId, brokerEpoch }, 'registered')
  return lifecycle
}

/**
 * Retries the registration until the deadline. The controllers may still be electing a leader, and the broker id stays
 * taken until the session of the previous process expires.
 */
async function registerInTime(options: BrokerLifecycleOptions, deadlineMs: number): Promise<number> {
  const { clock, logger, brokerId } = options
  for (let hasWarned = false; ; hasWarned = true) {
    try {
      return await register(options, deadlineMs)
    } catch (error) {
      if (error instanceof KafkaError && error.errorName === 'UNSUPPORTED_VERSION')
        throw await explainUnsupported(options, error)
      const isRetriable = error instanceof KafkaError && RETRIABLE_ERRORS.includes(error.errorName)
      if (!isRetriable || clock.monotonicMs() >= deadlineMs) throw error
      if (!hasWarned) logger.warn({ brokerId, error }, 'the broker cannot be registered yet; retrying')
      await clock.sleep(REGISTRATION_RETRY_MS)
    }
  }
}

/** The controller's response has no message, but the metadata that this broker is fetching shows the level. */
async function explainUnsupported({ metadata, clock }: BrokerLifecycleOptions, cause: KafkaError): Promise<Error> {
  await imageWhere(
    { metadata, clock, timeoutMs: LEVELS_WAIT_MS },
    ({ features }) => findUnsupportedFeature(features) !== undefined,
  )
  const detail = 'the cluster has a feature level that this release does not support; ottla migrate check names it'
  return findUnsupportedFeature(metadata.image.features) ?? new KafkaError(cause.errorName, detail, { cause })
}

const LEVELS_WAIT_MS = 5_000
const RETRIABLE_ERRORS: readonly ErrorName[] = ['DUPLICATE_BROKER_REGISTRATION', 'REQUEST_TIMED_OUT', 'NOT_CONTROLLER']
const REGISTRATION_RETRY_MS = 500

async function register(options: BrokerLifecycleOptions, deadlineMs?: number): Promise<number> {
  const { brokerEpoch } = await options.controller.registerBroker(
    brokerRegistrationRequest.create({
      brokerId: options.brokerId,
      clusterId: options.clusterId,
      incarnationId: options.incarnationId,
      listeners: options.endpoints.map(({ name, host, port, securityProtocol }) => ({
        name,
        host,
        port,
        securityProtocol,
      })),
      features: featureEntries(registeredFeatures()),
      rack: options.rack,
      logDirs: options.directoryIds,
      previousBrokerEpoch: options.previousBrokerEpoch,
    }),
    { ...NODE_CONTEXT, ...(deadlineMs === undefined ? {} : { deadlineMs }) },
  )
  return brokerEpoch
}

interface HeartbeatOptions {
  readonly wantShutDown?: boolean
  readonly deadlineMs?: number
  readonly unknownTags?: UnknownTag[] | undefined
}

class Heartbeats implements BrokerLifecycle {
  readonly brokerEpoch: number
  lastResponseMs: number
  readonly #options: BrokerLifecycleOptions
  readonly #rateLimitedLogger: Logger
  readonly #unsubscribe: () => void
  #timer: Timer | undefined
  readonly #watches = new Set<Timer>()
  #endpoints: readonly EndpointImage[]
  /** The disk report that the next heartbeat carries. */
  #diskReport: UnknownTag[] | undefined
  #isRegistrationStale = false
  #isRegistering = false
  #isFenced = true
  #fenceCondition: UnknownTag[] | undefined
  #isStopped = false

  constructor(options: BrokerLifecycleOptions, brokerEpoch: number) {
    this.#options = options
    this.#endpoints = options.endpoints
    this.#rateLimitedLogger = rateLimited(options.logger, options.clock, WARNING_INTERVAL_MS)
    this.brokerEpoch = brokerEpoch
    this.lastResponseMs = options.clock.monotonicMs()
    this.#unsubscribe = options.metadata.subscribe((image, { base }) => {
      // A registration at an older metadata version has no directory ids. The new version needs them, so register
      // again.
      if (hasDirectories(image.features) && !hasDirectories(base.features)) this.#registerAgain()
    })
  }

  start(): void {
    if (this.#isStopped) return
    this.#timer = this.#options.clock.setTimer(this.#options.heartbeatIntervalMs, () => {
      if (this.#isRegistrationStale) this.#registerAgain()
      const unknownTags = this.#diskReport
      this.#diskReport = undefined
      this.beat({ unknownTags })
        .then(
          (response) => {
            this.lastResponseMs = this.#options.clock.monotonicMs()
            this.#answerDiskQuery(response)
          },
          (error: unknown) => this.#warn(error),
        )
        .finally(() => this.start())
    })
  }

  async unfence(): Promise<void> {
    const { clock, metadata, logger, brokerId, registrationTimeoutMs: timeoutMs } = this.#options
    this.#isFenced = false
    const response = await this.beat({ deadlineMs: clock.monotonicMs() + timeoutMs })
    this.#answerDiskQuery(response)
    const { isFenced } = response
    const isUnfenced = () => metadata.image.brokers.get(brokerId)?.isFenced === false
    if (isFenced || (await imageWhere({ metadata, clock, timeoutMs }, isUnfenced)) === undefined) {
      throw new KafkaError('BROKER_NOT_AVAILABLE', `broker ${brokerId} is still fenced after its registration`)
    }
    logger.info({ brokerId, brokerEpoch: this.brokerEpoch }, 'unfenced')
  }

  setFenced(isFenced: boolean, liveBrokerIds?: readonly number[]): void {
    this.#fenceCondition = liveBrokerIds && asExtension(fenceCondition, { liveBrokerIds: [...liveBrokerIds] })
    this.#isFenced = isFenced
    if (!this.#isStopped) this.beat().catch((error: unknown) => this.#warn(error))
  }

  tellOfDirectories(failed?: Uuid): void {
    if (this.#isStopped) return
    if (failed !== undefined) this.#watch(failed)
    this.beat().catch((error: unknown) => this.#warn(error))
  }

  advertise(endpoints: readonly EndpointImage[]): void {
    this.#endpoints = endpoints
    this.#registerAgain()
  }

  stop(): void {
    this.#isStopped = true
    this.#unsubscribe()
    this.#timer?.cancel()
    for (const timer of this.#watches) timer.cancel()
  }

  async shutdown(): Promise<void> {
    this.stop()
    const { clock, controlledShutdownTimeoutMs, logger, brokerId } = this.#options
    const deadlineMs = clock.monotonicMs() + controlledShutdownTimeoutMs
    const heartbeat = { wantShutDown: true, deadlineMs }
    const slowNotice = clock.setTimer(SILENT_SHUTDOWN_MS, () => {
      const fields = { brokerId, atMostMs: controlledShutdownTimeoutMs }
      logger.info(fields, 'waiting for the active controller to move the partitions of this broker')
    })
    try {
      let answer = await this.beat(heartbeat)
      while (!answer.shouldShutDown) {
        if (clock.monotonicMs() >= deadlineMs) {
          logger.warn({ brokerId }, 'controlled shutdown timed out')
          return
        }
        // Send the second heartbeat without a delay. It tells the controller that this broker has received the metadata
        // records of its shutdown. In a single-broker cluster, no further heartbeat is needed.
        answer = await this.beat(heartbeat)
        if (!answer.shouldShutDown) await clock.sleep(SHUTDOWN_RETRY_MS)
      }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      // Stop anyway. The controller will fence this broker when its session expires.
      logger.warn(
        { brokerId, error },
        'controlled shutdown failed; the broker stops without handing over its partitions',
      )
    } finally {
      slowNotice.cancel()
    }
  }

  /**
   * Registers again with the same incarnation id and broker epoch. A metadata listener must not await this, because the
   * controller's response waits for the image to be published.
   */
  #registerAgain(): void {
    // Only one registration is in flight, so that an older endpoint list cannot overtake a newer one. If one is in
    // flight now, the new registration is sent with the next heartbeat.
    this.#isRegistrationStale = this.#isRegistering
    if (this.#isStopped || this.#isRegistering) return
    this.#isRegistering = true
    const offline = this.#options.offlineDirectoryIds?.() ?? []
    const directoryIds = this.#options.directoryIds.filter((id) => !offline.includes(id))
    register({ ...this.#options, directoryIds, endpoints: this.#endpoints })
      .catch((error: unknown) => {
        this.#isRegistrationStale = true
        this.#rateLimitedLogger.warn(
          { brokerId: this.#options.brokerId, error },
          'renewing the broker registration failed',
        )
      })
      .finally(() => {
        this.#isRegistering = false
      })
  }

  /**
   * Starts the timer within which the controller must learn of a failed log directory. Until the controller knows, this
   * broker remains the leader of partitions that it cannot serve.
   */
  #watch(id: Uuid): void {
    const { clock, metadata, brokerId, directoryFailureTimeoutMs, onDirectoryUnheard } = this.#options
    if (directoryFailureTimeoutMs === undefined) return
    const timer = clock.setTimer(directoryFailureTimeoutMs, () => {
      this.#watches.delete(timer)
      const { brokers, features } = metadata.image
      // Before metadata version 3.7 the controller does not track directories, so the broker can report a failure only
      // by shutting down.
      const isUnheard = !hasDirectories(features) || brokers.get(brokerId)?.directoryIds.includes(id) === true
      if (isUnheard) onDirectoryUnheard?.(id)
    })
    this.#watches.add(timer)
  }

  /** Prepares a disk report if the controller asks for one. Heartbeats do not wait for it, because a disk may hang. */
  #answerDiskQuery(response: BrokerHeartbeatResponse): void {
    const { describeDirectories, brokerId } = this.#options
    if (describeDirectories === undefined || extensionIn(diskUseQuery, response) === undefined) return
    describeDirectories()
      .then((directories) => {
        this.#diskReport = asExtension(diskUseReport, buildDiskUseReport(directories))
      })
      .catch((error: unknown) => this.#rateLimitedLogger.warn({ brokerId, error }, 'measuring the disk use failed'))
  }

  #warn(error: unknown): void {
    this.#rateLimitedLogger.warn({ brokerId: this.#options.brokerId, error }, 'a heartbeat failed')
  }

  beat({ wantShutDown = false, deadlineMs, unknownTags }: HeartbeatOptions = {}): Promise<BrokerHeartbeatResponse> {
    const { controller, metadata, clock, brokerId, heartbeatIntervalMs } = this.#options
    const { offlineDirectoryIds, cordonedDirectoryIds, findLog } = this.#options
    // Even an empty report is sent. It tells the controller that this broker's reports are worth waiting for.
    const logEnds = findLog && asExtension(logEndReport, buildLogEndReport(metadata.image, brokerId, findLog))
    const tags = [...(unknownTags ?? []), ...(logEnds ?? []), ...(this.#fenceCondition ?? [])]
    const knowsCordons = hasCordonedDirectories(metadata.image.features)
    return controller.brokerHeartbeat(
      brokerHeartbeatRequest.create({
        brokerId,
        brokerEpoch: this.brokerEpoch,
        currentMetadataOffset: metadata.image.offset,
        offlineLogDirs: [...(offlineDirectoryIds?.() ?? [])],
        cordonedLogDirs: knowsCordons ? [...(cordonedDirectoryIds?.() ?? [])] : null,
        wantFence: this.#isFenced,
        wantShutDown,
        ...(tags.length > 0 && { unknownTags: tags }),
      }),
      // A heartbeat is not retried past the heartbeat interval, because the next one carries the same information.
      { ...NODE_CONTEXT, deadlineMs: deadlineMs ?? clock.monotonicMs() + heartbeatIntervalMs },
    )
  }
}
