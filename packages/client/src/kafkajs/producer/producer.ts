import { Mutex } from '@ottla/platform'
import type { Client } from '../../client.ts'
import type { ClientPlatform } from '../../client-platform.ts'
import type { Producer as CoreProducer } from '../../producer/producer.ts'
import type { GroupReaders } from '../consumer/group-readers.ts'
import { CoreLink, links, requestTimeoutMs } from '../core-link.ts'
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors.ts'
import { EventEmitter } from '../event-emitter.ts'
import { requestEvents } from '../request-events.ts'
import { type RetrySettings, retrySettings, TIMER_MS_MAX, totalBackoffMs } from '../retry.ts'
import { clampSetting } from '../setting-ranges.ts'
import type { KafkaConfig, Logger } from '../types/config.ts'
import type { ProducerEvents } from '../types/events.ts'
import type { Producer, ProducerConfig } from '../types/producer.ts'
import { acksSetting } from './acks-setting.ts'
import { MessageSender } from './message-sender.ts'
import { Partitioners } from './partitioners.ts'
import { Transactions } from './transaction.ts'

export interface ProducerContext {
  readonly config: KafkaConfig
  readonly platform: ClientPlatform
  readonly logger: Logger
  readonly readers: GroupReaders
  readonly isInstrumented?: boolean
}

const events: ProducerEvents = {
  CONNECT: 'producer.connect',
  DISCONNECT: 'producer.disconnect',
  REQUEST: 'producer.network.request',
  REQUEST_TIMEOUT: 'producer.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'producer.network.request_queue_size',
}

/** A broker remembers only the last five batches of an idempotent producer. */
const IN_FLIGHT_MAX = 5
/** How long `disconnect` waits for the metadata of earlier sends. Their own retries may be unlimited. */
const DISCONNECT_LOOKUP_MS = 5_000

export function createProducer(context: ProducerContext, given: ProducerConfig = {}): Producer {
  const { config, platform, readers } = context
  const { idempotent = false, transactionalId, transactionTimeout, allowAutoTopicCreation = true } = given
  const retry = retrySettings(config.retry, given.retry)
  if (idempotent && retry.retries < 1) {
    throw new KafkaJSNonRetriableError('Idempotent producer must allow retries to protect against transient errors')
  }
  const logger = context.logger.namespace('Producer')
  const emitter = new EventEmitter({ names: { ...events }, owner: 'producer', clock: platform.clock, logger })
  const link = new CoreLink({
    config,
    retry,
    platform,
    logger: context.logger,
    isInstrumented: context.isInstrumented,
    metadataMaxAgeMs: given.metadataMaxAge,
    observer: requestEvents(emitter, events, platform.clock),
  })
  /** Orders `connect` and `disconnect`, so that the last call decides the state. */
  const mutex = new Mutex()
  let pendingDisconnects = 0
  let isClosed = false
  const client = (): Client => {
    if (pendingDisconnects > 0)
      throw new KafkaJSNonRetriableError(
        "The producer is disconnecting; therefore, it can't safely accept messages anymore",
      )
    if (!link.isConnected) throw new KafkaJSError('The producer is disconnected')
    return link.client
  }
  const silence = link.watchSilence((error) => {
    producers.giveUp(error)
    transactions?.giveUp(error)
  })
  let waitingCount = 0
  /**
   * Makes a send fail as early as it would in KafkaJS if the cluster is unreachable, because an end user may be waiting
   * for the result.
   */
  const watched = async <T>(sending: Promise<T>): Promise<T> => {
    waitingCount += 1
    silence.start()
    try {
      return await sending
    } finally {
      waitingCount -= 1
      if (waitingCount === 0) silence.stop()
    }
  }

  const partitioner = (given.createPartitioner ?? Partitioners.DefaultPartitioner)()
  const shared = { client, partitioner, retry, allowAutoTopicCreation, watched }
  const settings = { ...coreSettings(config, retry), ...inFlight(given) }
  const producers = new CoreProducers(client, { ...settings, enableIdempotence: idempotent })
  const sender = new MessageSender({
    ...shared,
    demandsAllAcks: idempotent,
    producerFor: (acks, timeoutMs) => producers.get(acks, timeoutMs),
  })
  const transactions = !transactionalId
    ? undefined
    : new Transactions({
        ...shared,
        readers,
        makeProducer: (client) =>
          client.producer({
            ...settings,
            transactionalId,
            transactionTimeoutMs: clampSetting(transactionTimeout ?? 60_000, 1),
          }),
      })

  const disconnect = async () => {
    const limit = platform.clock.setTimer(DISCONNECT_LOOKUP_MS, () => {
      for (const owner of [sender, transactions]) owner?.cancelLookups('The producer disconnected')
    })
    try {
      await Promise.all([sender.waitForLookups(), transactions?.settle()])
      await link.disconnect()
    } finally {
      limit.cancel()
      pendingDisconnects -= 1
    }
  }

  const producer: Producer = {
    events,
    on: (name: string, listener: unknown) => emitter.on(name, listener as (event: unknown) => void),
    async connect() {
      isClosed = false
      // The mutex is held only to start the attempt, so that concurrent calls share it.
      const { attempt } = await mutex.runExclusive(async () => ({ attempt: link.connect() }))
      await attempt
      emitter.emit(events.CONNECT)
    },
    async disconnect() {
      isClosed = true
      pendingDisconnects += 1
      await mutex.runExclusive(disconnect)
      emitter.emit(events.DISCONNECT)
    },
    isIdempotent: () => idempotent,
    send: (record) => sender.send(record),
    sendBatch: (batch) => sender.sendBatch(batch),
    async transaction() {
      if (transactions === undefined)
        throw new KafkaJSNonRetriableError('Must provide transactional id for transactional producer')
      // KafkaJS begins a transaction without `connect`. After `disconnect`, a connection would keep the process alive.
      if (!link.isConnected && !isClosed) await link.connect()
      return transactions.begin()
    },
    logger: () => logger,
  }
  links.set(producer, link)
  return producer
}

/**
 * Keeps one core producer for each combination of `acks` and timeout. KafkaJS sets these per send, but the core client
 * sets them per producer.
 */
class CoreProducers {
  readonly #client: () => Client
  readonly #settings: ReturnType<typeof coreSettings> & { readonly enableIdempotence: boolean }
  /**
   * The producers that were created from the client in `#owner`. They are replaced after a reconnect, because the old
   * client closed them.
   */
  #producers = new Map<string, CoreProducer>()
  #owner: Client | undefined

  constructor(client: () => Client, settings: ReturnType<typeof coreSettings> & { enableIdempotence: boolean }) {
    this.#client = client
    this.#settings = settings
  }

  /** Rejects all unacknowledged sends. */
  giveUp(error: Error): void {
    for (const producer of this.#producers.values()) producer.giveUp(error)
  }

  get(acks: number, timeoutMs: number): CoreProducer {
    const client = this.#client()
    if (this.#owner !== client) this.#producers = new Map()
    this.#owner = client
    const waitMs = clampSetting(timeoutMs, this.#settings.requestTimeoutMs)
    const key = `${acks} ${waitMs}`
    let producer = this.#producers.get(key)
    if (producer === undefined) {
      const deliveryTimeoutMs = Math.max(this.#settings.deliveryTimeoutMs, waitMs)
      producer = client.producer({
        ...this.#settings,
        acks: acksSetting(acks),
        requestTimeoutMs: waitMs,
        deliveryTimeoutMs,
      })
      this.#producers.set(key, producer)
    }
    return producer
  }
}

function coreSettings(config: KafkaConfig, retry: RetrySettings) {
  const timeoutMs = requestTimeoutMs(config)
  // The deadline is the sum of all retry backoffs plus a single request timeout, because attempts that the broker
  // rejects take almost no time.
  const deadlineMs = clampSetting(totalBackoffMs(retry) + timeoutMs)
  return {
    lingerMs: 0,
    // KafkaJS leaves the message size limit to the broker.
    maxRequestSize: TIMER_MS_MAX,
    requestTimeoutMs: timeoutMs,
    deliveryTimeoutMs: deadlineMs,
    maxBlockMs: deadlineMs,
    retries: clampSetting(retry.retries),
    retryBackoffMs: clampSetting(retry.initialRetryTime),
    retryBackoffMaxMs: clampSetting(retry.maxRetryTime),
  }
}

function inFlight({ maxInFlightRequests }: ProducerConfig) {
  return { maxInFlightRequestsPerConnection: Math.min(maxInFlightRequests || IN_FLIGHT_MAX, IN_FLIGHT_MAX) }
}
