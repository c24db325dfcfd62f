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
import type { LogLevels } from '../instruments/log-levels.ts'
import type { LagWatch } from '../lag/lag-watch.ts'
import type { FetchSessions } from '../replica/fetch-sessions.ts'
import type { Replicas } from '../replica/replicas.ts'
import type { TopicMeter } from '../replica/topic-meter.ts'
import type { SchemaIds } from '../schemas/schema-ids.ts'
import type { SchemaTopics } from '../schemas/topic-schemas.ts'
import type { Authorizer } from '../security/authorizer.ts'
import type { SettingTimes } from '../setting-times.ts'
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts'

/** The parts of any node that need no right. A handler reaches the others by way of `Access`. */
export interface OpenNodeServices {
  /** `node.id` */
  readonly brokerId: number
  readonly clusterId: string
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Published metadata, as far as every client may know it. */
  readonly metadata: {
    readonly image: Pick<MetadataImage, 'offset' | 'features' | 'brokers' | 'controllers' | 'quorumRecords'>
  }
  readonly apis: OfferedApis
  /** Tells since when a setting has a value that the handler already knows. Only brokers have it. */
  readonly settingTimes?: () => Promise<SettingTimes>
  /** Rejects if a listener could not be opened, closed or secured with these dynamic settings of this broker. */
  readonly validateListeners?: (dynamicBroker: ReadonlyMap<string, string>) => Promise<void>
}

/** The parts that every node has. */
export interface NodeServices extends OpenNodeServices {
  /** Without one, every caller has every right. */
  readonly authorizer: Authorizer | undefined
  /** Published metadata: all that the broker half knows of topics, brokers and settings. */
  readonly metadata: MetadataPublisher
  /** Where every change of metadata goes. */
  readonly controller: Controller
  readonly logLevels: LogLevels
  /** Answers for the metadata log where other nodes have it, too; what a node alone and a broker do not. */
  readonly quorum: Pick<QuorumMember, 'answer' | 'leader'> | undefined
}

/** The parts of a broker that need no right. */
export interface OpenServices extends OpenNodeServices {
  readonly fetchSessions: FetchSessions
  readonly quotas: ClientQuotas
  readonly telemetry: ClientTelemetry
  /** Absent while detailed metrics are off. */
  readonly topicMeter: TopicMeter | undefined
  /** Without one, topics whose records have to carry schemas take none. */
  readonly schemaIds: SchemaIds | undefined
}

/** The parts of a node that is a broker. */
export interface BrokerServices extends NodeServices, OpenServices {
  readonly metadata: MetadataPublisher
  /** The partitions of this broker. */
  readonly replicas: Replicas
  readonly producerIds: ProducerIds
  readonly groups: CoordinatorHost<GroupShard>
  readonly shares: ShareHost
  readonly lag: Pick<LagWatch, 'history'>
  readonly transactions: TransactionCoordinator
  /** Asks the coordinator of a transaction, wherever that is. */
  readonly admission: TransactionAdmission
  readonly coordinatorTopics: InternalTopics
  readonly schemaTopics: SchemaTopics
}

/** What ApiVersions tells clients. */
export interface OfferedApis {
  /** On whose listeners. */
  readonly listener: 'broker' | 'controller'
  /** In the order of their keys. */
  all(): readonly OfferedApi[]
}

export interface OfferedApi {
  readonly info: ApiInfo
  readonly oldest: number
  readonly newest: number
}
