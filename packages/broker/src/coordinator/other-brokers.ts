import type { BrokerConfig } from '@ottla/broker-config'
import { type Connection, ConnectionError, ConnectionPool, type ConnectionProtection } from '@ottla/client/connection'
import { type BrokerImage, endpointOf, type MetadataImage } from '@ottla/metadata'
import type { Clock, Logger, Network } from '@ottla/platform'
import { type ApiSpec, KafkaError, type MessageInput } from '@ottla/protocol'

export interface OtherBrokersOptions {
  readonly network: Network
  /** TLS and SASL towards the other nodes. */
  readonly protection?: ConnectionProtection
  readonly clock: Clock
  readonly logger: Logger
  readonly config: () => BrokerConfig
  readonly image: () => MetadataImage
}

/** A request without an answer yet. */
interface Question {
  /** As it was registered when it was asked. */
  readonly broker: BrokerImage
  readonly reject: (error: KafkaError) => void
  connection?: Connection
}

/** What coordinators and leaders of partitions ask each other for the sake of transactions and share groups. */
export class OtherBrokers {
  readonly #options: OtherBrokersOptions
  readonly #pool: ConnectionPool
  readonly #questions = new Set<Question>()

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

  /** Rejects with BROKER_NOT_AVAILABLE or NETWORK_EXCEPTION where there is no answer. */
  async ask<Request, Response>(
    brokerId: number,
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
  ): Promise<Response> {
    const { image, config } = this.#options
    const name = config().interBrokerListenerName
    const broker = image().brokers.get(brokerId)
    const endpoint = broker === undefined ? undefined : endpointOf(broker, name)
    if (broker === undefined || endpoint === undefined)
      throw new KafkaError('BROKER_NOT_AVAILABLE', `broker ${brokerId} has no listener ${name}`)
    try {
      return await new Promise((resolve, reject) => {
        const question: Question = { broker, reject }
        this.#questions.add(question)
        this.#pool
          .get(endpoint.host, endpoint.port, api.name)
          .then((connection) => {
            question.connection = connection
            // The caller of an abandoned request has moved on, so it must not be sent any more.
            if (this.#questions.has(question)) return connection.send(api, request).then(resolve)
          })
          .catch(reject)
          .finally(() => this.#questions.delete(question))
      })
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      throw new KafkaError('NETWORK_EXCEPTION', `broker ${brokerId} does not answer`, { cause: error })
    }
  }

  /**
   * Abandons requests to brokers that are fenced or have restarted. A machine without power closes no connection, and the request
   * would hold its transaction up until `request.timeout.ms`, long after the partition has another leader.
   */
  apply({ brokers }: MetadataImage): void {
    for (const question of this.#questions) {
      const { id, epoch } = question.broker
      const now = brokers.get(id)
      if (now?.epoch === epoch && !now.isFenced) continue
      this.#questions.delete(question)
      question.reject(new KafkaError('NETWORK_EXCEPTION', `broker ${id} has left the cluster without an answer`))
      question.connection?.close()
    }
  }

  close(): Promise<void> {
    return this.#pool.close()
  }
}

const RECONNECT_BACKOFF_MS = 50
const IDLE_MS = 300_000
