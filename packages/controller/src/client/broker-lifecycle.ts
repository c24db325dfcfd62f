import {
  type EndpointImage,
  featureEntries,
  hasCordonedDirectories,
  hasDirectories,
  imageWhere,
  type MetadataPublisher,
  supportedFeatures,
} from '@ottla/metadata'
import { type Clock, type Logger, rateLimited, type Timer } from '@ottla/platform'
import { type ErrorName, KafkaError, type Uuid } from '@ottla/protocol'
import {
  type BrokerHeartbeatResponse,
  brokerHeartbeatRequest,
  brokerRegistrationRequest,
} from '@ottla/protocol/messages'
import { type Controller, NODE_CONTEXT } from '../api/controller.ts'

export interface BrokerLifecycleOptions {
  readonly controller: Controller
  readonly metadata: MetadataPublisher
  readonly clock: Clock
  readonly logger: Logger
  readonly brokerId: number
  readonly clusterId: string
  /** A fresh random id of this run of the process. */
  readonly incarnationId: Uuid
  /** Advertised endpoints, with the ports that the listeners really got. */
  readonly endpoints: readonly EndpointImage[]
  readonly rack: string | null
  readonly directoryIds: readonly Uuid[]
  /** Those that have failed by now. */
  readonly offlineDirectoryIds?: () => readonly Uuid[]
  /** Those that take no new replicas. */
  readonly cordonedDirectoryIds?: () => readonly Uuid[]
  /** `log.dir.failure.timeout.ms` */
  readonly directoryFailureTimeoutMs?: number
  /** The controller could not be told of a failed directory for so long. */
  readonly onDirectoryUnheard?: (id: Uuid) => void
  /** From the mark of the last clean stop; -1 after an unclean one. */
  readonly previousBrokerEpoch: number
  /** `initial.broker.registration.timeout.ms` */
  readonly registrationTimeoutMs: number
  /** `broker.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number
  /** A stop does not wait longer than this for others to take over. */
  readonly controlledShutdownTimeoutMs: number
}

/** The broker half's registration with the controller, from start to controlled shutdown. */
export interface BrokerLifecycle {
  /** Offset of the registration record. The mark of a clean stop must hold it. */
  readonly brokerEpoch: number
  /** The broker can lead partitions from now on. Resolves when the published image says so, and who leads what. */
  unfence(): Promise<void>
  /** Asks the controller to fence or unfence the running broker, with this and every later heartbeat. */
  setFenced(isFenced: boolean): void
  /**
   * A directory has failed, or others are cordoned: the controller hears of it now and not with the next heartbeat. Of one
   * that has failed it has to hear in time.
   */
  tellOfDirectories(failed?: Uuid): void
  /** The broker has other listeners now. It registers again at the same epoch, and retries until the controller has them. */
  advertise(endpoints: readonly EndpointImage[]): void
  /** Ends with this broker leading nothing and fenced, and stops the heartbeats. */
  shutdown(): Promise<void>
  /** Stops the heartbeats and nothing else, as a crash would. */
  stop(): void
}

/** Between two questions whether the controlled shutdown is done. */
const SHUTDOWN_RETRY_MS = 20
/** A stop that takes longer says what it waits for. */
const SILENT_SHUTDOWN_MS = 500
const TROUBLE_INTERVAL_MS = 60_000

/**
 * Registers this broker, and waits until the image that has it is published here: by then this node knows all that it has ever known
 * of the cluster. The broker stays fenced until `unfence`, while it opens its replicas.
 */
export async function startBrokerLifecycle(options: BrokerLifecycleOptions): Promise<BrokerLifecycle> {
  const { clock, metadata, logger, brokerId, registrationTimeoutMs: timeoutMs } = options
  const deadlineMs = clock.monotonicMs() + timeoutMs
  const brokerEpoch = await registerInTime(options, deadlineMs)
  if ((await imageWhere({ metadata, clock, timeoutMs }, ({ offset }) => offset >= brokerEpoch)) === undefined) {
    throw new KafkaError('BROKER_NOT_AVAILABLE', `broker ${brokerId} is registered, and the metadata does not get here`)
  }
  const lifecycle = new Heartbeats(options, brokerEpoch)
  lifecycle.start()
  logger.info({ brokerId, brokerEpoch }, 'registered')
  return lifecycle
}

/** The controllers may still be electing one of them, and the id is taken until the session of an earlier process has run out. */
async function registerInTime(options: BrokerLifecycleOptions, deadlineMs: number): Promise<number> {
  const { clock, logger, brokerId } = options
  for (let isTold = false; ; isTold = true) {
    try {
      return await register(options, deadlineMs)
    } catch (error) {
      const isPassing = error instanceof KafkaError && WORTH_WAITING.includes(error.errorName)
      if (!isPassing || clock.monotonicMs() >= deadlineMs) throw error
      if (!isTold) logger.warn({ brokerId, error }, 'the broker cannot be registered yet; it is tried again')
      await clock.sleep(REGISTRATION_RETRY_MS)
    }
  }
}

const WORTH_WAITING: readonly ErrorName[] = ['DUPLICATE_BROKER_REGISTRATION', 'REQUEST_TIMED_OUT', 'NOT_CONTROLLER']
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
      features: featureEntries(supportedFeatures),
      rack: options.rack,
      logDirs: options.directoryIds,
      previousBrokerEpoch: options.previousBrokerEpoch,
    }),
    { ...NODE_CONTEXT, ...(deadlineMs === undefined ? {} : { deadlineMs }) },
  )
  return brokerEpoch
}

interface Wish {
  readonly wantShutDown?: boolean
  readonly deadlineMs?: number
}

class Heartbeats implements BrokerLifecycle {
  readonly brokerEpoch: number
  readonly #options: BrokerLifecycleOptions
  readonly #troubleLogger: Logger
  readonly #unsubscribe: () => void
  #timer: Timer | undefined
  readonly #watches = new Set<Timer>()
  #endpoints: readonly EndpointImage[]
  #isRegistrationStale = false
  #isRegistering = false
  #isFenced = true
  #isStopped = false

  constructor(options: BrokerLifecycleOptions, brokerEpoch: number) {
    this.#options = options
    this.#endpoints = options.endpoints
    this.#troubleLogger = rateLimited(options.logger, options.clock, TROUBLE_INTERVAL_MS)
    this.brokerEpoch = brokerEpoch
    this.#unsubscribe = options.metadata.subscribe((image, { base }) => {
      // The registration of an older release does not say which directories there are, which is needed from now on.
      if (hasDirectories(image.features) && !hasDirectories(base.features)) this.#registerAgain()
    })
  }

  start(): void {
    if (this.#isStopped) return
    this.#timer = this.#options.clock.setTimer(this.#options.heartbeatIntervalMs, () => {
      if (this.#isRegistrationStale) this.#registerAgain()
      this.beat()
        .catch((error: unknown) => this.#warn(error))
        .finally(() => this.start())
    })
  }

  async unfence(): Promise<void> {
    const { clock, metadata, logger, brokerId, registrationTimeoutMs: timeoutMs } = this.#options
    this.#isFenced = false
    const { isFenced } = await this.beat({ deadlineMs: clock.monotonicMs() + timeoutMs })
    const isUnfenced = () => metadata.image.brokers.get(brokerId)?.isFenced === false
    if (isFenced || (await imageWhere({ metadata, clock, timeoutMs }, isUnfenced)) === undefined) {
      throw new KafkaError('BROKER_NOT_AVAILABLE', `broker ${brokerId} is still fenced after its registration`)
    }
    logger.info({ brokerId, brokerEpoch: this.brokerEpoch }, 'unfenced')
  }

  setFenced(isFenced: boolean): void {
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
    const wish = { wantShutDown: true, deadlineMs }
    const telling = clock.setTimer(SILENT_SHUTDOWN_MS, () => {
      const fields = { brokerId, atMostMs: controlledShutdownTimeoutMs }
      logger.info(fields, 'waiting for the active controller to move the partitions of this broker')
    })
    try {
      let answer = await this.beat(wish)
      while (!answer.shouldShutDown) {
        if (clock.monotonicMs() >= deadlineMs) {
          logger.warn({ brokerId }, 'controlled shutdown timed out')
          return
        }
        // At once: with one broker this second heartbeat, which shows that the records arrived here, is the last.
        answer = await this.beat(wish)
        if (!answer.shouldShutDown) await clock.sleep(SHUTDOWN_RETRY_MS)
      }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      // The others find out when the session has run out.
      logger.warn({ brokerId, error }, 'the broker stops without a controller that takes its partitions away')
    } finally {
      telling.cancel()
    }
  }

  /** The same incarnation at the same epoch. Publishing does not wait for it: the controller's answer waits for that. */
  #registerAgain(): void {
    // One at a time, so that an older list of endpoints cannot overtake a newer one. The next heartbeat starts the rest.
    this.#isRegistrationStale = this.#isRegistering
    if (this.#isStopped || this.#isRegistering) return
    this.#isRegistering = true
    const offline = this.#options.offlineDirectoryIds?.() ?? []
    const directoryIds = this.#options.directoryIds.filter((id) => !offline.includes(id))
    register({ ...this.#options, directoryIds, endpoints: this.#endpoints })
      .catch((error: unknown) => {
        this.#isRegistrationStale = true
        this.#troubleLogger.warn({ brokerId: this.#options.brokerId, error }, 'renewing the broker registration failed')
      })
      .finally(() => {
        this.#isRegistering = false
      })
  }

  /** As long as the controller does not know, it lets this broker lead what cannot be served. */
  #watch(id: Uuid): void {
    const { clock, metadata, brokerId, directoryFailureTimeoutMs, onDirectoryUnheard } = this.#options
    if (directoryFailureTimeoutMs === undefined) return
    const timer = clock.setTimer(directoryFailureTimeoutMs, () => {
      this.#watches.delete(timer)
      const { brokers, features } = metadata.image
      // Before metadata version 3.7 the controller knows no directories, and only the end of the broker tells it.
      const isUnheard = !hasDirectories(features) || brokers.get(brokerId)?.directoryIds.includes(id) === true
      if (isUnheard) onDirectoryUnheard?.(id)
    })
    this.#watches.add(timer)
  }

  #warn(error: unknown): void {
    this.#troubleLogger.warn({ brokerId: this.#options.brokerId, error }, 'a heartbeat failed')
  }

  beat({ wantShutDown = false, deadlineMs }: Wish = {}): Promise<BrokerHeartbeatResponse> {
    const { controller, metadata, clock, brokerId, heartbeatIntervalMs } = this.#options
    const { offlineDirectoryIds, cordonedDirectoryIds } = this.#options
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
      }),
      // The next heartbeat says it anew.
      { ...NODE_CONTEXT, deadlineMs: deadlineMs ?? clock.monotonicMs() + heartbeatIntervalMs },
    )
  }
}
