import type { BrokerConfig } from '@ottla/broker-config'
import type { Controller, QuorumMember } from '@ottla/controller'
import type { GroupShard } from '@ottla/coordinator'
import type { MetadataImage, MetadataPublisher } from '@ottla/metadata'
import type { ClientQuotas } from '@ottla/metadata/quota'
import type { Clock, Logger, Random } from '@ottla/platform'
import type { ApiInfo } from '@ottla/protocol'
import type { CoordinatorHost } from '../coordinator/coordinator-host.ts'
import type { InternalTopics } from '../coordinator/internal-topics.ts'
import type { ProducerIds } from '../coordinator/producer-ids.ts'
import type { ShareHost } from '../coordinator/share-host.ts'
import type { TransactionAdmission, TransactionCoordinator } from '../coordinator/transaction-coordinator.ts'
import type { BrokerFault } from '../faults/broker-fault.ts'
import type { PeerFetch, PeerFetcher } from '../faults/follower-progress.ts'
import type { LogLevels } from '../instruments/log-levels.ts'
import type { LagWatch } from '../lag/lag-watch.ts'
import type { LinkHost } from '../links/link-host.ts'
import type { FetchSessions } from '../replica/fetch-sessions.ts'
import type { FirstBatches } from '../replica/first-batches.ts'
import type { Replicas } from '../replica/replicas.ts'
import type { TopicMeter } from '../replica/topic-meter.ts'
import type { SchemaIds } from '../schemas/schema-ids.ts'
import type { ValidatedTopics } from '../schemas/validated-topics.ts'
import type { NodeAuthorizer } from '../security/rights.ts'
import type { SettingTimes } from '../setting-times.ts'
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts'

/**
 * The services of a node that a handler may use without authorization. It reaches all other services through `Access`.
 */
export interface OpenNodeServices {
  /** `node.id` */
  readonly brokerId: number
  readonly clusterId: string
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** The part of the published metadata that every client may see. */
  readonly metadata: {
    readonly image: Pick<MetadataImage, 'offset' | 'features' | 'brokers' | 'controllers' | 'quorumRecords'>
  }
  readonly apis: OfferedApis
  /** Returns the time at which each setting got its current value. Present only on brokers. */
  readonly settingTimes?: () => Promise<SettingTimes>
  /** Rejects if this broker could not open, close or secure its listeners with the given dynamic settings. */
  readonly validateListeners?: (dynamicBroker: ReadonlyMap<string, string>) => Promise<void>
}

/** The services that every node has. */
export interface NodeServices extends OpenNodeServices {
  /** Without an authorizer, every request is allowed. */
  readonly authorizer: NodeAuthorizer | undefined
  /** The published metadata image, which is the broker's only source for topics, brokers and configs. */
  readonly metadata: MetadataPublisher
  /** The controller, which receives every metadata change. */
  readonly controller: Controller
  readonly logLevels: LogLevels
  /** Cluster links. Present only on brokers. */
  readonly links?: Pick<LinkHost, 'service'>
  /** Finds out whether this broker is half broken. Present only on brokers. */
  readonly faults?: { fault(): BrokerFault | undefined; noteFetch(fetch: PeerFetch): PeerFetcher | undefined }
  /** Handles Raft requests for the metadata log. Absent on a standalone node and on a broker-only node. */
  readonly quorum: Pick<QuorumMember, 'answer' | 'leader'> | undefined
}

/** The broker services that need no authorization. */
export interface OpenServices extends OpenNodeServices {
  readonly fetchSessions: FetchSessions
  readonly firstBatches: FirstBatches
  readonly quotas: ClientQuotas
  readonly telemetry: ClientTelemetry
  /** Records per-topic metrics. `undefined` while detailed metrics are off. */
  readonly topicMeter: TopicMeter | undefined
  /** Looks up schema ids. Without it, topics that require schema validation reject all records. */
  readonly schemaIds: SchemaIds | undefined
}

/** The services of a node that has the broker role. */
export interface BrokerServices extends NodeServices, OpenServices {
  readonly metadata: MetadataPublisher
  /** The partitions of this broker. */
  readonly replicas: Replicas
  readonly producerIds: ProducerIds
  readonly groups: CoordinatorHost<GroupShard>
  readonly shares: ShareHost
  readonly lag: Pick<LagWatch, 'history'>
  readonly transactions: TransactionCoordinator
  /** Checks partitions with the transaction coordinator, which may be on another broker. */
  readonly admission: TransactionAdmission
  readonly coordinatorTopics: InternalTopics
  readonly schemaTopics: ValidatedTopics
}

/** The APIs and versions that ApiVersions advertises. */
export interface OfferedApis {
  /** The kind of listener on which the APIs are offered. */
  readonly listener: 'broker' | 'controller'
  /** Returns the APIs in order of API key. */
  all(): readonly OfferedApi[]
}

export interface OfferedApi {
  readonly info: ApiInfo
  readonly oldest: number
  readonly newest: number
}
