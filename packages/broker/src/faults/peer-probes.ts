import type { BrokerConfig } from '@ottla/broker-config'
import { Connection, ConnectionError, type ConnectionProtection } from '@ottla/client/connection'
import { endpointOf, type MetadataImage } from '@ottla/metadata'
import type { Platform } from '@ottla/platform'
import { asExtension, KafkaError, type UnknownTag } from '@ottla/protocol'
import { padding, paddingQuery } from '@ottla/protocol/internal'
import { apiVersionsApi, describeClusterApi, fetchApi } from '@ottla/protocol/messages'

const METADATA_TIMEOUT_MS = 3_000
const VERSION_WITH_FENCED = 2
/** More than any packet holds, and little enough for a slow link to carry within the timeout. */
const PADDING_BYTES = 64 * 1024

/** Returns the tagged field that makes a message of a ping large. */
export function createPadding(): UnknownTag[] {
  return asExtension(padding, { bytes: new Uint8Array(PADDING_BYTES) })
}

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
  readonly #connections = new Set<Connection>()
  /** The brokers that are being asked for their metadata. */
  readonly #askedIds = new Set<number>()
  #isClosed = false

  constructor(options: PeerProbesOptions) {
    this.#options = options
  }

  /**
   * Returns whether messages of the size of records get through to a broker and back, and shows that broker the same. It
   * sends two fetches without partitions: the first asks for a padded response, and the second is padded itself.
   */
  async ping(brokerId: number, timeoutMs: number): Promise<boolean> {
    const replicaState = { replicaId: this.#options.config.nodeId, replicaEpoch: this.#options.brokerEpoch() }
    const isAnswered = await this.#probe('ping', brokerId, timeoutMs, async (connection) => {
      await connection.send(fetchApi, { replicaState, maxWaitMs: 0, unknownTags: asExtension(paddingQuery, {}) })
      await connection.send(fetchApi, { replicaState, maxWaitMs: 0, unknownTags: createPadding() })
      return true
    })
    return isAnswered === true
  }

  /** Returns the metadata offset of another broker, if that metadata shows this broker as fenced. */
  async findFencedOffset(brokerId: number): Promise<number | undefined> {
    if (this.#askedIds.has(brokerId)) return undefined
    this.#askedIds.add(brokerId)
    return this.#probe('metadata', brokerId, METADATA_TIMEOUT_MS, async (connection) => {
      // In KRaft, the epoch of the features is the offset of the broker's metadata.
      const software = { clientSoftwareName: 'ottla-broker', clientSoftwareVersion: 'unknown' }
      const { finalizedFeaturesEpoch } = await connection.send(apiVersionsApi, software)
      const includeFencedBrokers = connection.versionFor(describeClusterApi) >= VERSION_WITH_FENCED
      const { errorCode, brokers } = await connection.send(describeClusterApi, { includeFencedBrokers })
      const own = brokers.find((broker) => broker.brokerId === this.#options.config.nodeId)
      // Metadata that does not know this broker at all is that of controllers which have lost their disks.
      const isFenced = includeFencedBrokers ? own?.isFenced : errorCode === 0 && own === undefined
      return isFenced ? finalizedFeaturesEpoch : undefined
    }).finally(() => this.#askedIds.delete(brokerId))
  }

  close(): void {
    this.#isClosed = true
    for (const connection of this.#connections) connection.close()
  }

  async #probe<Result>(
    purpose: string,
    brokerId: number,
    timeoutMs: number,
    exchange: (connection: Connection) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { platform, protection, config, image } = this.#options
    const { network, clock, logger } = platform
    const broker = image().brokers.get(brokerId)
    const endpoint = broker && endpointOf(broker, config.interBrokerListenerName)
    if (endpoint === undefined) return undefined
    let connection: Connection | undefined
    try {
      connection = await Connection.open({
        ...protection,
        network,
        clock,
        logger,
        host: endpoint.host,
        port: endpoint.port,
        clientId: `broker-${config.nodeId}-probe`,
        connectTimeoutMs: timeoutMs,
        requestTimeoutMs: timeoutMs,
      })
      this.#connections.add(connection)
      return this.#isClosed ? undefined : await exchange(connection)
    } catch (error) {
      if (!(error instanceof ConnectionError || error instanceof KafkaError)) throw error
      logger.debug({ brokerId, purpose, error }, 'a broker does not respond to a probe')
      return undefined
    } finally {
      connection?.close()
      if (connection !== undefined) this.#connections.delete(connection)
    }
  }
}
