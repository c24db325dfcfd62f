import type { BrokerConfig } from '@ottla/broker-config'
import { Connection, ConnectionError, type ConnectionProtection } from '@ottla/client/connection'
import { endpointOf, type MetadataImage } from '@ottla/metadata'
import type { Platform } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { apiVersionsApi, describeClusterApi, fetchApi } from '@ottla/protocol/messages'

const TIMEOUT_MS = 3_000
const VERSION_WITH_FENCED = 2

export interface PeerProbesOptions {
  readonly platform: Pick<Platform, 'network' | 'clock' | 'logger'>
  readonly protection: ConnectionProtection | undefined
  readonly config: BrokerConfig
  readonly image: () => MetadataImage
  readonly brokerEpoch: () => number
}

/** Short exchanges with other brokers. Each has a new connection, because an old one may hang after a network fault. */
export class PeerProbes {
  readonly #options: PeerProbesOptions
  readonly #inFlight = new Map<string, Connection | undefined>()
  #isClosed = false

  constructor(options: PeerProbesOptions) {
    this.#options = options
  }

  /** Shows a broker that this one can reach it, with a follower's fetch of no partitions. */
  async ping(brokerId: number): Promise<void> {
    const replicaState = { replicaId: this.#options.config.nodeId, replicaEpoch: this.#options.brokerEpoch() }
    await this.#probe('ping', brokerId, (connection) => connection.send(fetchApi, { replicaState, maxWaitMs: 0 }))
  }

  /** Returns the metadata offset of another broker, if that metadata shows this broker as fenced. */
  findFencedOffset(brokerId: number): Promise<number | undefined> {
    return this.#probe('metadata', brokerId, async (connection) => {
      // In KRaft, the epoch of the features is the offset of the broker's metadata.
      const software = { clientSoftwareName: 'ottla-broker', clientSoftwareVersion: 'unknown' }
      const { finalizedFeaturesEpoch } = await connection.send(apiVersionsApi, software)
      const includeFencedBrokers = connection.versionFor(describeClusterApi) >= VERSION_WITH_FENCED
      const { errorCode, brokers } = await connection.send(describeClusterApi, { includeFencedBrokers })
      const own = brokers.find((broker) => broker.brokerId === this.#options.config.nodeId)
      // Metadata that does not know this broker at all is that of controllers which have lost their disks.
      const isFenced = includeFencedBrokers ? own?.isFenced : errorCode === 0 && own === undefined
      return isFenced ? finalizedFeaturesEpoch : undefined
    })
  }

  close(): void {
    this.#isClosed = true
    for (const connection of this.#inFlight.values()) connection?.close()
  }

  async #probe<Result>(
    purpose: string,
    brokerId: number,
    exchange: (connection: Connection) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { platform, protection, config, image } = this.#options
    const { network, clock, logger } = platform
    const broker = image().brokers.get(brokerId)
    const endpoint = broker && endpointOf(broker, config.interBrokerListenerName)
    const key = `${purpose} ${brokerId}`
    if (endpoint === undefined || this.#inFlight.has(key)) return undefined
    this.#inFlight.set(key, undefined)
    try {
      const connection = await Connection.open({
        ...protection,
        network,
        clock,
        logger,
        host: endpoint.host,
        port: endpoint.port,
        clientId: `broker-${config.nodeId}-probe`,
        connectTimeoutMs: TIMEOUT_MS,
        requestTimeoutMs: TIMEOUT_MS,
      })
      this.#inFlight.set(key, connection)
      return this.#isClosed ? undefined : await exchange(connection)
    } catch (error) {
      if (!(error instanceof ConnectionError || error instanceof KafkaError)) throw error
      logger.debug({ brokerId, purpose, error }, 'a broker does not respond to a probe')
      return undefined
    } finally {
      this.#inFlight.get(key)?.close()
      this.#inFlight.delete(key)
    }
  }
}
