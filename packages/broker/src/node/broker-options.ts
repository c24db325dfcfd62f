import type { BrokerConfig } from '@ottla/broker-config'
import type { Clock, MemoryPool, Platform, Workers } from '@ottla/platform'
import type { Codecs } from '@ottla/storage'
import type { ObjectStore } from '@ottla/tiered-storage'
import type { AuthenticationHooks } from '../authentication/authentication-hooks.ts'
import type { TransactionAdmission } from '../coordinator/transaction-coordinator.ts'
import type { LinkRegistries } from '../schemas/link-registries.ts'
import type { SchemaIds } from '../schemas/schema-ids.ts'
import type { Authorizer } from '../security/authorizer.ts'
import type { AuthorizeFunction } from '../security/custom-authorizer.ts'
import type { RequestInterceptor } from '../server/interceptor.ts'
import type { TelemetrySink } from '../telemetry/telemetry-sink.ts'

export interface BrokerOptions {
  readonly platform: Platform
  readonly config: BrokerConfig
  /** Whether the platform's network has threads. The main thread is then the scarce one, and leaves more writes to others. */
  readonly hasNetworkThreads?: boolean
  /**
   * What to do if no log directory has a `meta.properties` file: format the directories, or fail to start. `npm start`
   * formats them.
   */
  readonly unformatted: 'format' | 'refuse'
  /** The cluster id that the log directories must have, or are formatted with. If absent, any stored id is accepted. */
  readonly clusterId?: string
  /** Compression codecs. The simulator passes synchronous ones. */
  readonly codecs?: Codecs
  /** A store for tiered storage that replaces the one in the settings. Simulations pass one that fails at times. */
  readonly objects?: ObjectStore | undefined
  /** The bundle that runs tiered storage's S3 client on a thread of its own. Without it, the client uses this thread. */
  readonly s3ThreadModule?: URL | undefined
  /** Worker threads that can run `compactionTasks`. Without them, compaction shares the event loop. */
  readonly workers?: Workers
  /** The buffer pool for large requests and responses. Tests pass one that overwrites released buffers. */
  readonly pool?: MemoryPool
  /**
   * Wraps the requests with which this broker asks the transaction coordinator to verify partitions. Simulations use it
   * to add network delays.
   */
  readonly admission?: (local: TransactionAdmission) => TransactionAdmission
  /** Decides what clients may do. If `authorizer.class.name` is set too, the ACLs must also allow a request. */
  readonly authorizer?: Authorizer | AuthorizeFunction
  /** Callbacks that replace Kafka's callback handlers and principal builder. */
  readonly authentication?: AuthenticationHooks | undefined
  /**
   * Looks up schemas in a registry, for topics with `confluent.value.schema.validation` or
   * `confluent.key.schema.validation`.
   */
  readonly schemaIds?: SchemaIds
  /** Opens schema registries, for cluster links that copy schemas. */
  readonly linkRegistries?: LinkRegistries
  /**
   * Whether to collect topic, partition, lag and request phase metrics. Defaults to true if the settings serve or
   * export metrics.
   */
  readonly detailedMetrics?: boolean
  /**
   * If false, the consumer lag history is kept only when `group.lag.history.enable` is set explicitly. Test brokers use
   * this to avoid background requests.
   */
  readonly lagHistoryByDefault?: boolean
  /** Receives the metrics that clients push, and sampled requests. */
  readonly telemetry?: TelemetrySink | undefined
  /**
   * Intercepts each request before its handler, and decides its outcome. Tests use it to record requests and inject
   * faults.
   */
  readonly intercept?: RequestInterceptor
  /**
   * The clock for logs, groups and transactions. Defaults to the platform's clock. A test can advance it by days
   * without expiring the sessions between nodes.
   */
  readonly expiryClock?: Clock
  /** @internal Skips the periodic retention check of a log. Test brokers use it to keep fixtures with old dates. */
  readonly postponesRetention?: ((limits: { retentionMs: number; retentionBytes: number }) => boolean) | undefined
  /** Aborts a start that is waiting for other nodes. The start then rejects with the signal's reason. */
  readonly stopSignal?: AbortSignal
  /**
   * Called when the broker cannot continue, for example because the metadata log's disk or all replica disks have
   * failed. The process must exit immediately, because a clean shutdown would need to write.
   */
  readonly onFatal?: (error: Error) => void
}
