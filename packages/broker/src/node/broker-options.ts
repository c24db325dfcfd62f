import type { BrokerConfig } from '@ottla/broker-config'
import type { Clock, MemoryPool, Platform, Workers } from '@ottla/platform'
import type { Codecs } from '@ottla/storage'
import type { AuthenticationHooks } from '../authentication/authentication-hooks.ts'
import type { TransactionAdmission } from '../coordinator/transaction-coordinator.ts'
import type { SchemaIds } from '../schemas/schema-ids.ts'
import type { Authorizer } from '../security/authorizer.ts'
import type { AuthorizeFunction } from '../security/custom-authorizer.ts'
import type { RequestInterceptor } from '../server/interceptor.ts'
import type { TelemetrySink } from '../telemetry/telemetry-sink.ts'

export interface BrokerOptions {
  readonly platform: Platform
  readonly config: BrokerConfig
  /** What to do where no folder has a meta.properties: the first start of `npm start` formats them. */
  readonly unformatted: 'format' | 'refuse'
  /** The cluster that a folder has to be of, or is formatted for; where absent, whichever it says. */
  readonly clusterId?: string
  /** The simulated world needs the synchronous ones. */
  readonly codecs?: Codecs
  /** Threads that know `compactionTasks`; without them compaction takes turns with everything else. */
  readonly workers?: Workers
  /** For the memory of large requests and answers. Tests give one that spoils what comes back. */
  readonly pool?: MemoryPool
  /** How the coordinators of transactions are asked. A simulation puts a network in between. */
  readonly admission?: (local: TransactionAdmission) => TransactionAdmission
  /** Decides what clients may do. Where `authorizer.class.name` is set too, the ACLs must also allow a request. */
  readonly authorizer?: Authorizer | AuthorizeFunction
  /** Functions in place of Kafka's callback handlers and principal builder. */
  readonly authentication?: AuthenticationHooks | undefined
  /** Knows the schemas of a registry, for topics with `confluent.value.schema.validation` and its like. */
  readonly schemaIds?: SchemaIds
  /** Whether to measure topics, partitions, lag and the phases of requests. By default where settings serve or export metrics. */
  readonly detailedMetrics?: boolean
  /** With false, the lag history is kept only where `group.lag.history.enable` is set. Brokers in tests send no requests unasked. */
  readonly lagHistoryByDefault?: boolean
  /** Takes the metrics that clients push, and sampled requests. */
  readonly telemetry?: TelemetrySink | undefined
  /** Sees each request before its handler does, and decides its outcome. Tests record requests and inject faults with it. */
  readonly intercept?: RequestInterceptor
  /**
   * The clock of logs, groups and transactions; the platform's by default. A test can move it forward by days, and the nodes
   * of the cluster do not take each other for dead.
   */
  readonly expiryClock?: Clock
  /** Ends a start that waits for other nodes, which then rejects with the reason of the signal. */
  readonly stopSignal?: AbortSignal
  /**
   * The broker cannot go on: the disk of the metadata log has failed, or all disks with replicas have. The process has to
   * end, at once: a stop would have to write.
   */
  readonly onFatal?: (error: Error) => void
}
