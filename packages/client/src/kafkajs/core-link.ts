import { saslMechanism } from '@ottla/security'
import { Client } from '../client.ts'
import { completeLogger } from '../client-logger.ts'
import type { ClientPlatform } from '../client-platform.ts'
import type { ExchangeObserver } from '../connection/connection.ts'
import { saslLogin } from '../connection/sasl-login.ts'
import { loadOpenTelemetry } from '../tracing/open-telemetry.ts'
import { setCodecs } from './compression-codecs.ts'
import { KafkaJSConnectionError, KafkaJSError, KafkaJSNonRetriableError } from './errors.ts'
import { coreLogger } from './logger.ts'
import { type RetrySettings, retryLikeKafkaJS, TIMER_MS_MAX, totalBackoffMs } from './retry.ts'
import { loginError, saslOptions } from './security.ts'
import { clampSetting } from './setting-ranges.ts'
import { SilenceWatch } from './silence-watch.ts'
import { kafkaJSErrorOf } from './translate-error.ts'
import type { KafkaConfig, Logger } from './types/config.ts'

export interface CoreLinkOptions {
  readonly config: KafkaConfig
  readonly retry: RetrySettings
  readonly platform: ClientPlatform
  readonly logger: Logger
  readonly observer: ExchangeObserver
  /**
   * Whether OpenTelemetry's instrumentation of KafkaJS creates the spans. The core client then creates none, so that
   * spans are not duplicated.
   */
  readonly isInstrumented?: boolean | undefined
  readonly metadataMaxAgeMs?: number | undefined
}

/**
 * The minimum metadata refresh interval. KafkaJS refreshes old metadata on demand, but the core client uses a timer,
 * which must not run in a busy loop.
 */
const METADATA_AGE_MS_MIN = 100

/** The link of each producer and consumer. */
export const links = new WeakMap<object, CoreLink>()

/**
 * Owns the core `Client` behind one KafkaJS producer, consumer or admin. Each has its own client and connections,
 * because each connects and disconnects separately and emits events for its own requests.
 */
export class CoreLink {
  readonly #options: CoreLinkOptions
  #client: Client | undefined
  #connecting: Promise<Client> | undefined
  #lastAnswerMs = 0
  #onNextAnswer: () => void = () => undefined

  constructor(options: CoreLinkOptions) {
    this.#options = options
  }

  get retry(): RetrySettings {
    return this.#options.retry
  }

  get isConnected(): boolean {
    return this.#client !== undefined
  }

  /** The connected client. Throws if `connect` has not succeeded. */
  get client(): Client {
    if (this.#client !== undefined) return this.#client
    throw new KafkaJSError('There is no connection: call connect() first')
  }

  /** Runs an attempt with KafkaJS's retry settings, and connects first if necessary. */
  retrying<T>(attempt: (client: Client) => Promise<T>, isTransient?: (error: Error) => boolean): Promise<T> {
    const { retry, platform } = this.#options
    const world = { clock: platform.clock, random: platform.random, isTransient }
    return retryLikeKafkaJS(retry, world, async () => attempt(await this.connect()))
  }

  /** Creates a `SilenceWatch`. Once started, it calls `onSilent` if no broker responds within the total retry time. */
  watchSilence(onSilent: (error: Error) => void): SilenceWatch {
    const { platform, retry } = this.#options
    return new SilenceWatch({
      clock: platform.clock,
      limitMs: totalBackoffMs(retry),
      onSilent,
      lastAnswerMs: () => this.#lastAnswerMs,
      ask: async () => this.#client?.cluster.refresh({ topics: [] }),
    })
  }

  /**
   * Resolves at the next response from any broker. If this method is called again before then, only the promise of the
   * latest call resolves.
   */
  nextAnswer(): Promise<void> {
    return new Promise((resolve) => {
      this.#onNextAnswer = resolve
    })
  }

  /** Resolves once a broker has responded. Concurrent calls share one attempt. */
  connect(): Promise<Client> {
    if (this.#client !== undefined) return Promise.resolve(this.#client)
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = undefined
    })
    return this.#connecting
  }

  /** Closes the client after any pending connect. Producers flush first. */
  async disconnect(): Promise<void> {
    await this.#connecting?.catch(() => undefined)
    const client = this.#client
    this.#client = undefined
    await client?.close()
  }

  get #observer(): ExchangeObserver {
    const { observer, platform } = this.#options
    return {
      onSent: (exchange) => observer.onSent(exchange),
      onAnswered: (exchange, response, sizeBytes) => {
        this.#lastAnswerMs = platform.clock.monotonicMs()
        this.#onNextAnswer()
        observer.onAnswered(exchange, response, sizeBytes)
      },
      onTimedOut: (exchange) => observer.onTimedOut(exchange),
    }
  }

  async #connect(): Promise<Client> {
    const { config, logger, retry, platform } = this.#options
    return retryLikeKafkaJS(retry, platform, async () => {
      const client = await this.#make()
      try {
        await client.metadata.refresh(await client.anyConnection(), [])
      } catch (error) {
        await client.close()
        const failure = kafkaJSErrorOf(loginError(config.sasl, error))
        // The retries may be unlimited, so the log is the only place where the cause is certain to appear.
        const { broker } = failure as Partial<KafkaJSConnectionError>
        logger.namespace('Connection').error(failure.message, { broker, clientId: config.clientId })
        throw failure
      }
      this.#client = client
      return client
    })
  }

  #login({ authenticationTimeout, reauthenticationThreshold }: KafkaConfig, sasl: NonNullable<KafkaConfig['sasl']>) {
    const { platform, logger } = this.#options
    const mechanism = saslMechanism(saslOptions(sasl, logger), { ...platform, fetch, logger: coreLogger(logger) })
    return saslLogin(mechanism, platform.random, {
      timeoutMs: authenticationTimeout ?? 10_000,
      renewBeforeMs: reauthenticationThreshold ?? 10_000,
    })
  }

  async #make(): Promise<Client> {
    const { config, platform, logger, metadataMaxAgeMs = 300_000 } = this.#options
    return new Client({
      platform: {
        ...platform,
        isEncrypted: Boolean(config.ssl),
        logger: completeLogger(coreLogger(logger.namespace('Client'))),
      },
      metadataMaxAgeMs: clampSetting(metadataMaxAgeMs, METADATA_AGE_MS_MIN),
      observer: this.#observer,
      // KafkaJS pushes no metrics, and these requests would appear in its request events.
      enableMetricsPush: false,
      openTelemetry: this.#options.isInstrumented === true ? undefined : loadOpenTelemetry(),
      bootstrapServers: await bootstrapServers(config),
      clientId: config.clientId ?? 'kafkajs',
      socketConnectionSetupTimeoutMs: clampSetting(config.connectionTimeout ?? 1_000, 1),
      requestTimeoutMs: requestTimeoutMs(config),
      codecs: setCodecs,
      ...(config.sasl && { authenticate: this.#login(config, config.sasl) }),
    })
  }
}

export function requestTimeoutMs({ requestTimeout = 30_000, enforceRequestTimeout = true }: KafkaConfig): number {
  return enforceRequestTimeout ? clampSetting(requestTimeout ?? 30_000, 1) : TIMER_MS_MAX
}

/** Resolves and validates `config.brokers`. A function is called again for every connect. */
async function bootstrapServers({ brokers }: KafkaConfig): Promise<string[]> {
  let list: unknown = brokers
  if (typeof brokers === 'function') {
    try {
      list = await brokers()
    } catch (error) {
      throw new KafkaJSConnectionError(`Failed to connect: "config.brokers" threw: ${(error as Error).message}`, {
        cause: error,
      })
    }
  }
  const invalid = (problem: string) => new KafkaJSNonRetriableError(`Failed to connect: ${problem}`)
  if (!list) throw invalid('brokers should not be null')
  if (!Array.isArray(list)) throw invalid("brokers has to be an array such as ['kafka:9092']")
  if (list.length === 0) throw invalid('brokers array is empty')
  const index = list.findIndex((broker) => typeof broker !== 'string' || broker === '')
  if (index >= 0) throw invalid(`broker at index ${index} is invalid "${typeof list[index]}"`)
  return list as string[]
}
