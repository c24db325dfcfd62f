import type { GroupProgress } from '@ottla/coordinator'
import { CONSUMER_OFFSETS, type TopicImage } from '@ottla/metadata'
import type { RestorePoint } from '@ottla/tiered-storage/internal'
import { ClusterSnapshot, type SavedGroup, type SnapshotParts } from '@ottla/tiered-storage/recovery'
import type { ShareHost } from '../../coordinator/share-host.ts'
import { ListOffsetsTimestamp } from '../../replica/local-replicas.ts'
import { Queues } from '../../share/queues.ts'
import { logFailure, type TieringContext } from '../tiering-context.ts'
import { tieringMetrics } from '../tiering-metrics.ts'
import type { LeaderAccess } from './leader-requests.ts'
import { chooseSlot, listLogOffsets } from './restore-points.ts'
import { describeCluster, mayBeHistory, selectSavedTopics } from './saved-metadata.ts'
import { readIfHistory, readSavedRecords } from './saved-records.ts'

export interface ClusterSources {
  readonly clusterId: string
  /** Reads the groups of a partition of `__consumer_offsets`. Rejects unless this broker has loaded it. */
  readonly readGroups: (partition: number) => Promise<readonly GroupProgress[]>
  readonly shares: () => ShareHost
}

type Step = readonly [part: string, save: () => Promise<void>]

/** A broker saves nothing this soon after its start, when it may still be loading its groups. */
const START_DELAY_MS = 60_000

/**
 * Saves the cluster's state for `ottla tiered restore-cluster`. Each part is saved by the leader of the partition that
 * holds it, so the brokers need no permissions and no agreement. If a former leader overwrites a part with older
 * content, the next interval corrects that.
 */
export class ClusterSaver {
  readonly #context: TieringContext
  readonly #sources: ClusterSources & LeaderAccess
  readonly #startedMs: number
  /** The wall-clock time of the last attempt, or of the start. */
  #attemptedAtMs: number
  #isSaving = false
  #failedCount = 0
  /** The number of the interval in which this process last saved a restore point. */
  #pointRound: number | undefined
  #noGroupsAtMs: number | undefined

  constructor(context: TieringContext, sources: ClusterSources & LeaderAccess) {
    this.#context = context
    this.#sources = sources
    this.#startedMs = context.clock.monotonicMs()
    this.#attemptedAtMs = context.clock.now()
    context.metrics.observe(tieringMetrics.unsavedParts, () => this.#failedCount)
  }

  /** Call this when the broker has caught up with the metadata log. */
  noteStart(): void {
    const { clock, image } = this.#context
    if (!image().topicsByName.has(CONSUMER_OFFSETS)) this.#noGroupsAtMs = clock.now()
  }

  /** Saves this broker's parts if a new interval has begun. A part that fails keeps its previous content. */
  async saveIfDue(metadataTopic: TopicImage): Promise<void> {
    const { clock, config, storage, signal } = this.#context
    const intervalMs = config().remoteLogSnapshotIntervalMs
    if (intervalMs === 0) this.#failedCount = 0
    if (intervalMs === 0 || this.#isSaving || !this.#isDue(intervalMs)) return
    this.#isSaving = true
    this.#attemptedAtMs = clock.now()
    const snapshot = new ClusterSnapshot(storage, metadataTopic.id)
    let failedCount = 0
    for (const [part, save] of this.#ownParts(snapshot, metadataTopic, intervalMs)) {
      if (signal.aborted) break
      try {
        await save()
      } catch (error) {
        this.#failedCount = Math.max(this.#failedCount, ++failedCount)
        logFailure(this.#context, { part }, error, 'cannot save a part of the cluster snapshot; retrying')
      }
    }
    this.#failedCount = failedCount
    this.#isSaving = false
  }

  /**
   * Intervals follow the wall clock, so that all brokers save at about the same time. With a timer for each broker,
   * every restart would postpone its parts, and a partition could move from one leader to the next without being saved.
   */
  #isDue(intervalMs: number): boolean {
    const { clock } = this.#context
    if (clock.monotonicMs() - this.#startedMs < Math.min(intervalMs, START_DELAY_MS)) return false
    return Math.floor(clock.now() / intervalMs) !== Math.floor(this.#attemptedAtMs / intervalMs)
  }

  *#ownParts(snapshot: ClusterSnapshot, metadataTopic: TopicImage, intervalMs: number): Generator<Step> {
    const { image, brokerId, storage } = this.#context
    const config = this.#context.config()
    const includesSecrets = storage.keyRing !== undefined || config.remoteLogSnapshotUnencryptedSecretsEnable
    const scope = { clusterId: this.#sources.clusterId, config, includesSecrets }
    const ledIn = (topic: TopicImage | undefined) =>
      topic?.partitions.flatMap(({ leader }, number) => (leader === brokerId ? [number] : [])) ?? []
    const step = <Name extends keyof SnapshotParts>(
      part: Name,
      read: () => Promise<SnapshotParts[Name] | undefined>,
    ): Step => [
      part,
      async () => {
        const content = await read()
        if (content !== undefined) await snapshot.write(this.#context, part, content)
      },
    ]
    const { topicsByName } = image()
    const savesMetadata = ledIn(metadataTopic).includes(0)
    const offsetsTopic = topicsByName.get(CONSUMER_OFFSETS)
    const groups: Record<number, SavedGroup[]> = {}
    for (const number of ledIn(offsetsTopic)) {
      yield step(`offsets-${number}`, async () => {
        groups[number] = await this.#readOffsets(number)
        return groups[number]
      })
    }
    if (offsetsTopic === undefined ? savesMetadata : Object.keys(groups).length > 0)
      yield ['points', () => this.#savePoint(snapshot, offsetsTopic ? groups : null, intervalMs)]
    for (const topic of selectSavedTopics(image(), scope).saved) {
      for (const number of ledIn(topic))
        yield step(`records-${topic.id}-${number}`, () =>
          readSavedRecords(this.#sources, topic, number, includesSecrets),
        )
    }
    for (const topic of topicsByName.values()) {
      if (topic.partitions[0]?.leader === brokerId && mayBeHistory(image(), topic, scope))
        yield step(`records-${topic.id}-0`, () => readIfHistory(this.#sources, topic))
    }
    if (savesMetadata) yield step('metadata', async () => describeCluster(image(), scope))
  }

  async #savePoint(snapshot: ClusterSnapshot, groups: RestorePoint['groups'], intervalMs: number): Promise<void> {
    const { image, brokerId, clock } = this.#context
    // Any topic may be tiered by the time of the restore.
    const topics = [...image().topicsByName.values()].filter(({ name }) => name !== CONSUMER_OFFSETS)
    const ends = await listLogOffsets(this.#sources, topics, ListOffsetsTimestamp.LATEST)
    const starts = await listLogOffsets(this.#sources, topics, ListOffsetsTimestamp.EARLIEST)
    const round = Math.floor(clock.now() / intervalMs)
    const isFirst =
      this.#pointRound === undefined && !(await snapshot.listPoints()).includes(`points/${brokerId}-first`)
    const slot = isFirst ? 'first' : chooseSlot(round, this.#pointRound ?? round - 1)
    const point = { groups, ends, starts, noGroupsAtMs: this.#noGroupsAtMs }
    await snapshot.write(this.#context, `points/${brokerId}-${slot}`, point)
    this.#pointRound = round
  }

  async #readOffsets(number: number): Promise<SavedGroup[]> {
    const { topicsByName } = this.#context.image()
    const groups = (await this.#sources.readGroups(number)).map(async ({ groupId, offsets, isShare }) => ({
      groupId,
      ...(isShare && { shareOffsets: await Queues.of(this.#sources.shares()).admin.startOffsets(groupId) }),
      offsets: offsets.flatMap(({ topic, partition, offset }) => {
        const topicId = topicsByName.get(topic)?.id
        return topicId === undefined || offset < 0 ? [] : [{ topicId, partition, offset }]
      }),
    }))
    return Promise.all(groups)
  }
}
