import type { BrokerConfig } from '@ottla/broker-config'
import { type GroupShard, ShareStateShard } from '@ottla/coordinator'
import { type ImageChanges, type MetadataImage, SHARE_GROUP_STATE } from '@ottla/metadata'
import type { ClientQuotas } from '@ottla/metadata/quota'
import type { Clock, Logger, Metrics } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import type { BatchView, RecordIterator } from '@ottla/protocol/record'
import type { LocalReplicas } from '../replica/local-replicas.ts'
import type { Replicas } from '../replica/replicas.ts'
import type { SchemaIds } from '../schemas/schema-ids.ts'
import type { ValidatedTopics } from '../schemas/validated-topics.ts'
import { CoordinatorHost } from './coordinator-host.ts'
import { runtimeMeter } from './coordinator-metrics.ts'
import type { InternalTopics } from './internal-topics.ts'
import type { OtherBrokers } from './other-brokers.ts'

/** The broker services that share groups need. */
export interface ShareParts {
  readonly brokerId: number
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics: Metrics
  readonly config: () => BrokerConfig
  readonly image: () => MetadataImage
  readonly replicas: Replicas & Pick<LocalReplicas, 'get'>
  readonly decode: (batch: BatchView) => RecordIterator | Promise<RecordIterator>
  readonly groups: CoordinatorHost<GroupShard>
  readonly topics: InternalTopics
  readonly others: OtherBrokers
  /** Records written to a dead letter topic count against produce quotas and are validated, like produced records. */
  readonly quotas: Pick<ClientQuotas, 'chargeProduce'>
  readonly schemaTopics: ValidatedTopics
  readonly schemaIds: SchemaIds | undefined
}

/** The lifecycle events that the broker sends to the share group service. */
export interface ShareService {
  /** Completes the waiting fetches of a connection that will send no more requests. */
  endWaits(connectionId: number): void
  connectionClosed(connectionId: number): void
  stop(): void
}

/**
 * Hosts a broker's share coordinator and holds its share group service. The service's code is loaded by the first
 * handler that needs it, so a broker without share groups never loads it.
 */
export class ShareHost {
  readonly parts: ShareParts
  readonly states: CoordinatorHost<ShareStateShard>
  service: ShareService | undefined

  constructor(parts: ShareParts) {
    const { clock, config, image } = parts
    this.parts = parts
    this.states = new CoordinatorHost<ShareStateShard>({
      ...parts,
      topic: SHARE_GROUP_STATE,
      appendTimeoutMs: () => config().shareCoordinatorWriteTimeoutMs,
      meter: runtimeMeter(parts.metrics, 'share'),
      makeShard: (partition, timers) =>
        new ShareStateShard({
          timers,
          clock,
          config: () => ({
            updatesPerSnapshot: config().shareCoordinatorSnapshotUpdateRecordsPerSnapshot,
            coldSnapshotIntervalMs: config().shareCoordinatorColdPartitionSnapshotIntervalMs,
            pruneIntervalMs: config().shareCoordinatorStateTopicPruneIntervalMs,
          }),
          partitionCountOf: (topicId) => image().topicsById.get(topicId)?.partitions.length,
          prune: (offset) => void this.#prune(partition, offset),
        }),
    })
  }

  onMetadata(image: MetadataImage, { removedTopics }: ImageChanges): void {
    this.states.apply(image)
    if (removedTopics.size === 0) return
    const removed = new Set<Uuid>([...removedTopics.values()].map(({ id }) => id))
    this.states
      .runOnAll((shard) => shard.deleteTopics((topicId) => removed.has(topicId)))
      .catch((error: unknown) => {
        this.parts.logger.warn({ error }, 'removing the share state of deleted topics failed; retrying later')
      })
  }

  stop(): void {
    this.service?.stop()
    this.states.stop()
  }

  async #prune(partition: number, offset: number): Promise<void> {
    const { replicas, image, config, logger } = this.parts
    const topicId = image().topicsByName.get(SHARE_GROUP_STATE)?.id
    if (topicId === undefined) return
    const timeoutMs = config().shareCoordinatorWriteTimeoutMs
    const [result] = await replicas.deleteRecords([{ topicId, partition, offset }], timeoutMs)
    if (result!.errorName === 'NONE') return
    logger.warn({ partition, offset, errorName: result!.errorName }, 'pruning the share state failed')
  }
}
