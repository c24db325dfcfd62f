import { type DescribeConfigsResponse, describeConfigsApi } from '@ottla/protocol/messages'
import type { ReadOptions } from '../consumer/partition-reader.ts'
import type { TopicMetadata } from '../metadata.ts'
import type { Router } from '../routing.ts'
import { AclAdmin } from './acls.ts'
import { ClusterAdmin } from './cluster.ts'
import { ConfigAdmin, type ConfigChange, type ConfigResource, configRequestOf } from './configs.ts'
import { DelegationTokenAdmin } from './delegation-tokens.ts'
import { recordDenials } from './denials.ts'
import { FeatureAdmin } from './features.ts'
import { GroupAdmin } from './groups/groups.ts'
import { LinkAdmin } from './links.ts'
import { LogDirAdmin } from './log-dirs.ts'
import { PartitionAdmin, type WantedPlace } from './partitions.ts'
import { QuorumAdmin } from './quorum.ts'
import { QuotaAdmin } from './quotas.ts'
import { succeeded } from './results/outcome.ts'
import { throwIfFailed } from './results/throw-if-failed.ts'
import { ScramUserAdmin } from './scram-users.ts'
import { type CheckOptions, TopicAdmin, type TopicToCreate } from './topics.ts'
import { TransactionAdmin } from './transactions.ts'

/** The argument of the deprecated `admin.createTopic`. */
export interface NewTopic extends TopicToCreate, CheckOptions {}

/** A raw entry of a DescribeConfigs response, as the deprecated `admin.describeConfigs` returns it. */
export type ConfigEntry = DescribeConfigsResponse['results'][number]['configs'][number]

/**
 * The admin client, grouped by subject. A method that takes a list returns one outcome per item, each with its own
 * error; `succeeded` throws the first of these errors. Methods reject with a `ConnectionError` if no broker responds
 * within `retryTimeoutMs`.
 *
 * @example
 * ```ts
 * import { connect, succeeded } from '@ottla/client'
 *
 * const client = await connect({ bootstrapServers: 'localhost:9092' })
 * succeeded(await client.admin.topics.create([{ name: 'orders', partitions: 3 }]))
 * await client.close()
 * ```
 */
export class Admin {
  /** Creates, describes and deletes topics. */
  readonly topics: TopicAdmin
  /** Looks up offsets, reassigns partitions and elects leaders. */
  readonly partitions: PartitionAdmin
  /** Describes and alters settings. */
  readonly configs: ConfigAdmin
  /** Manages groups and their offsets. */
  readonly groups: GroupAdmin
  /** Inspects and aborts transactions. */
  readonly transactions: TransactionAdmin
  /** Manages ACLs. */
  readonly acls: AclAdmin
  /** Manages SCRAM credentials. */
  readonly scramUsers: ScramUserAdmin
  /** Manages delegation tokens. */
  readonly delegationTokens: DelegationTokenAdmin
  /** Manages client quotas. */
  readonly quotas: QuotaAdmin
  /** Describes log directories and moves replicas between them. */
  readonly logDirs: LogDirAdmin
  /** Describes the cluster and unregisters brokers. */
  readonly cluster: ClusterAdmin
  /** Describes and changes the KRaft quorum. */
  readonly quorum: QuorumAdmin
  /** Describes and updates feature levels. */
  readonly features: FeatureAdmin
  /** Manages cluster links. */
  readonly links: LinkAdmin
  readonly #router: Router

  constructor(router: Router) {
    this.topics = recordDenials(new TopicAdmin(router), {
      metadata: 'Describe',
      describe: 'Describe',
      create: 'Create',
      delete: 'Delete',
      deleteRecords: 'Delete',
      createPartitions: 'Alter',
    })
    this.partitions = recordDenials(new PartitionAdmin(router), {
      offsets: 'Describe',
      offsetsAt: 'Describe',
      offsetAt: 'Describe',
      bounds: 'Describe',
      moves: 'Describe',
      balancer: 'Describe',
      move: 'Alter',
      electLeaders: 'Alter',
    })
    this.configs = recordDenials(new ConfigAdmin(router), {
      describe: 'DescribeConfigs',
      resources: 'DescribeConfigs',
      alter: 'AlterConfigs',
      ofNewTopic: 'Create and DescribeConfigs',
    })
    this.groups = recordDenials(new GroupAdmin(router), {
      list: 'Describe',
      describe: 'Describe',
      describeAll: 'Describe',
      describeStreams: 'Describe',
      committed: 'Describe',
      committedOf: 'Describe',
      lag: 'Describe',
      lagHistory: 'Describe',
      commit: 'Read',
      setOffsets: 'Read',
      removeMembers: 'Read',
      delete: 'Delete',
      deleteAll: 'Delete',
      deleteOffsets: { group: 'Delete', topic: 'Read' },
    })
    this.transactions = recordDenials(new TransactionAdmin(router), {
      list: 'Describe',
      describe: 'Describe',
      producers: 'Read',
      abort: 'Alter',
      fence: 'Write',
    })
    this.acls = recordDenials(new AclAdmin(router), { list: 'Describe', create: 'Alter', delete: 'Alter' })
    this.scramUsers = recordDenials(new ScramUserAdmin(router), { describe: 'Describe', set: 'Alter', delete: 'Alter' })
    this.delegationTokens = recordDenials(new DelegationTokenAdmin(router), { create: 'CreateTokens' })
    this.quotas = recordDenials(new QuotaAdmin(router), { list: 'DescribeConfigs', alter: 'AlterConfigs' })
    this.logDirs = recordDenials(new LogDirAdmin(router), { describe: 'Describe', move: 'Alter' })
    this.cluster = recordDenials(new ClusterAdmin(router), {
      describe: 'Describe',
      unregisterBroker: 'Alter',
      unregisterController: 'Alter',
    })
    this.quorum = recordDenials(new QuorumAdmin(router), {
      describe: 'Describe',
      addVoter: 'Alter',
      removeVoter: 'Alter',
    })
    this.features = recordDenials(new FeatureAdmin(router), { update: 'Alter' })
    this.links = recordDenials(new LinkAdmin(router), {
      list: 'Describe',
      describe: 'Describe',
      create: 'Alter',
      alter: 'Alter',
      promote: 'Alter',
      failover: 'Alter',
      delete: 'Alter',
    })
    recordDenials(this.groups.share, {
      describe: 'Describe',
      offsets: 'Describe',
      setOffsets: 'Read',
      deleteOffsets: { group: 'Delete', topic: 'Read' },
    })
    recordDenials<Admin>(this, { describeConfigs: 'DescribeConfigs' })
    this.#router = router
  }

  /** @deprecated Use `admin.cluster.describe()`. */
  async describeCluster(): Promise<{
    clusterId: string
    controllerId: number
    brokers: { id: number; host: string; port: number; rack: string | null }[]
  }> {
    const { clusterId, controllerId, brokers } = await this.cluster.describe()
    return { clusterId, controllerId, brokers: brokers.map(({ id, host, port, rack }) => ({ id, host, port, rack })) }
  }

  /** @deprecated Use `admin.topics.list()`. */
  listTopics(): Promise<TopicMetadata[]> {
    return this.topics.list()
  }

  /** @deprecated Use `admin.topics.metadata(names)`. */
  describeTopics(names: readonly string[]): Promise<TopicMetadata[]> {
    return this.topics.metadata(names)
  }

  /** @deprecated Use `succeeded(await admin.topics.create([topic], { validateOnly }))`. */
  async createTopic(topic: NewTopic): Promise<void> {
    const { validateOnly, ...wanted } = topic
    succeeded(await this.topics.create([wanted], topic))
  }

  /** @deprecated Use `succeeded(await admin.topics.delete(names))`. */
  async deleteTopics(names: readonly string[]): Promise<void> {
    succeeded(await this.topics.delete(names))
  }

  /** @deprecated Use `succeeded(await admin.topics.createPartitions([{ topic, count }]))`. */
  async createPartitions(topic: string, count: number): Promise<void> {
    succeeded(await this.topics.createPartitions([{ topic, count }]))
  }

  /**
   * Returns the raw entries of the DescribeConfigs response, including the numeric codes that `configs.describe`
   * converts.
   *
   * @deprecated Use `admin.configs.describe([resource], { names })`.
   */
  async describeConfigs(resource: ConfigResource, names: readonly string[] | null = null): Promise<ConfigEntry[]> {
    const configurationKeys = names === null ? null : [...names]
    const request = {
      resources: [{ ...configRequestOf(resource), configurationKeys }],
      includeSynonyms: true,
      includeDocumentation: true,
    }
    const response = await this.#router.retrying(() => this.#router.send(describeConfigsApi, request))
    const [result] = response.results
    if (result === undefined) return []
    throwIfFailed(result.errorCode, result.errorMessage)
    return result.configs
  }

  /** @deprecated Use `succeeded(await admin.configs.alter([{ resource, changes }]))`. */
  async alterConfigs(resource: ConfigResource, changes: readonly ConfigChange[]): Promise<void> {
    succeeded(await this.configs.alter([{ resource, changes }]))
  }

  /** @deprecated Use `admin.partitions.bounds({ topic, partition })`. */
  offsets(topic: string, partition: number): Promise<{ earliest: number; latest: number }> {
    return this.partitions.bounds({ topic, partition })
  }

  /** @deprecated Use `admin.partitions.offsetAt({ topic, partition }, at, isolation)`. */
  offsetAt(
    topic: string,
    partition: number,
    at: WantedPlace['at'],
    isolation?: ReadOptions['isolation'],
  ): Promise<number> {
    return this.partitions.offsetAt({ topic, partition }, at, isolation)
  }
}
