import type { BrokerConfig } from '@ottla/broker-config'
import { type Connection, ConnectionError, ConnectionPool, type ConnectionProtection } from '@ottla/client/connection'
import { type BrokerImage, endpointOf, type MetadataImage } from '@ottla/metadata'
import type { Clock, Logger, Network } from '@ottla/platform'
import { type ApiSpec, KafkaError, type MessageInput } from '@ottla/protocol'

export interface OtherBrokersOptions {
  readonly network: Network
  /** TLS and SASL for connections to other nodes. */
  readonly protection?: ConnectionProtection
  readonly clock: Clock
  readonly logger: Logger
  readonly config: () => BrokerConfig
  readonly image: () => MetadataImage
}

/** An in-flight request. */
interface PendingRequest {
  /** The target broker's registration at the time that the request was sent. */
  readonly broker: BrokerImage
  readonly sentMs: number
  readonly reject: (error: KafkaError) => void
  connection?: Connection
}

/** Sends requests to other brokers on behalf of transactions and share groups. */
export class OtherBrokers {
  readonly #options: OtherBrokersOptions
  readonly #pool: ConnectionPool
  readonly #pending = new Set<PendingRequest>()
  /** When a request to each broker last got no response. */
  readonly #failedMs = new Map<number, number>()

  constructor(options: OtherBrokersOptions) {
    const { network, clock, logger, config } = options
    const { nodeId, requestTimeoutMs } = config()
    this.#options = options
    this.#pool = new ConnectionPool({
      ...options.protection,
      network,
      clock,
      logger,
      clientId: `broker-${nodeId}`,
      connectTimeoutMs: requestTimeoutMs,
      requestTimeoutMs,
      reconnectBackoffMs: RECONNECT_BACKOFF_MS,
      idleMsMax: IDLE_MS,
    })
  }

  /** Sends a request. Rejects with BROKER_NOT_AVAILABLE or NETWORK_EXCEPTION if no response arrives. */
  async ask<Request, Response>(
    brokerId: number,
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
  ): Promise<Response> {
    const { image, config, clock } = this.#options
    const name = config().interBrokerListenerName
    const broker = image().brokers.get(brokerId)
    const endpoint = broker === undefined ? undefined : endpointOf(broker, name)
    if (broker === undefined || endpoint === undefined) {
      // Callers pass the leader of a partition, which is -1 if there is none.
      const absence = brokerId < 0 ? 'the partition has no leader' : `broker ${brokerId} is not registered`
      throw new KafkaError('BROKER_NOT_AVAILABLE', broker ? `broker ${brokerId} has no listener ${name}` : absence)
    }
    try {
      return await new Promise((resolve, reject) => {
        const pending: PendingRequest = { broker, sentMs: clock.monotonicMs(), reject }
        this.#pending.add(pending)
        this.#pool
          .get(endpoint.host, endpoint.port, api.name)
          .then((connection) => {
            pending.connection = connection
            // Do not send a request that was abandoned while connecting: its caller has already moved on.
            if (this.#pending.has(pending)) return connection.send(api, request).then(resolve)
          })
          .catch(reject)
          .finally(() => this.#pending.delete(pending))
      })
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      this.#failedMs.set(brokerId, clock.monotonicMs())
      throw new KafkaError('NETWORK_EXCEPTION', `broker ${brokerId} does not respond`, { cause: error })
    }
  }

  /** Returns the brokers at which a request has failed within the given time, or has waited for longer. */
  findStalled(stallMs: number): number[] {
    const sinceMs = this.#options.clock.monotonicMs() - stallMs
    const ids = new Set<number>()
    for (const [id, failedMs] of this.#failedMs) if (failedMs >= sinceMs) ids.add(id)
    for (const { broker, sentMs } of this.#pending) if (sentMs < sinceMs) ids.add(broker.id)
    return [...ids]
  }

  /**
   * Abandons in-flight requests to brokers that are fenced or have restarted. A machine that loses power does not close
   * its connections. A request to it would otherwise block its transaction until `request.timeout.ms`, long after the
   * partition has a new leader.
   */
  apply({ brokers }: MetadataImage): void {
    for (const pending of this.#pending) {
      const { id, epoch } = pending.broker
      const now = brokers.get(id)
      if (now?.epoch === epoch && !now.isFenced) continue
      this.#pending.delete(pending)
      pending.reject(new KafkaError('NETWORK_EXCEPTION', `broker ${id} left the cluster before responding`))
      pending.connection?.close()
    }
  }

  close(): Promise<void> {
    return this.#pool.close()
  }
}

const RECONNECT_BACKOFF_MS = 50
const IDLE_MS = 300_000
