import type { GroupProgress } from '@ottla/coordinator'
import { CONSUMER_OFFSETS, type TopicImage } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import { batches } from '@ottla/protocol/record'
import { RemoteStorageError } from '@ottla/tiered-storage'
import { ClusterSnapshot, type SavedGroup, type SavedRecord, type SnapshotParts } from '@ottla/tiered-storage/recovery'
import { ListOffsetsTimestamp } from '../replica/local-replicas.ts'
import { type LeaderAccess, listAtLeader, readAtLeader } from './leader-requests.ts'
import { describeCluster, findCopiedTopics, toBase64 } from './saved-metadata.ts'
import { logFailure, type TieringContext } from './tiering-context.ts'
import { tieringMetrics } from './tiering-metrics.ts'

export interface ClusterSources {
  readonly clusterId: string
  /** Reads the groups of a partition of `__consumer_offsets`. Rejects unless this broker has loaded it. */
  readonly readGroups: (partition: number) => Promise<readonly GroupProgress[]>
}

/** The limit for the saved records of one partition, which are held in memory. */
const RECORD_BYTES_MAX = 32 * 1024 * 1024
const RECORD_OVERHEAD_BYTES = 64

/**
 * Saves the cluster's state for `ottla tiered restore-cluster`. Each part is saved by the leader of the partition that
 * holds it, so the brokers need no permissions and no agreement. If a former leader overwrites a part with older
 * content, the next interval corrects that.
 */
export class ClusterSaver {
  readonly #context: TieringContext
  readonly #sources: ClusterSources & LeaderAccess
  #startedMs: number
  #isSaving = false
  #failedCount = 0

  constructor(context: TieringContext, sources: ClusterSources & LeaderAccess) {
    this.#context = context
    this.#sources = sources
    this.#startedMs = context.clock.monotonicMs()
    context.metrics.observe(tieringMetrics.unsavedParts, () => this.#failedCount)
  }

  /** Saves this broker's parts if the interval has passed. A part that fails keeps its previous content. */
  async saveIfDue(metadataTopic: TopicImage): Promise<void> {
    const { clock, config, storage, signal } = this.#context
    const intervalMs = config().remoteLogSnapshotIntervalMs
    if (intervalMs === 0) this.#failedCount = 0
    if (intervalMs === 0 || this.#isSaving || clock.monotonicMs() - this.#startedMs < intervalMs) return
    this.#isSaving = true
    this.#startedMs = clock.monotonicMs()
    const snapshot = new ClusterSnapshot(storage, metadataTopic.id)
    let failedCount = 0
    for (const [part, read] of this.#ownParts(metadataTopic)) {
      if (signal.aborted) break
      try {
        await snapshot.write(this.#context, part, await read())
      } catch (error) {
        this.#failedCount = Math.max(this.#failedCount, ++failedCount)
        logFailure(this.#context, { part }, error, 'cannot save a part of the cluster snapshot; retrying')
      }
    }
    this.#failedCount = failedCount
    this.#isSaving = false
  }

  *#ownParts(
    metadataTopic: TopicImage,
  ): Generator<[keyof SnapshotParts, () => Promise<SnapshotParts[keyof SnapshotParts]>]> {
    const { image, brokerId, storage } = this.#context
    const config = this.#context.config()
    const includesSecrets = storage.keyRing !== undefined || config.remoteLogSnapshotUnencryptedSecretsEnable
    const scope = { clusterId: this.#sources.clusterId, config, includesSecrets }
    const ledIn = (topic: TopicImage | undefined) =>
      topic?.partitions.flatMap(({ leader }, number) => (leader === brokerId ? [number] : [])) ?? []
    const { topicsByName } = image()
    for (const number of ledIn(topicsByName.get(CONSUMER_OFFSETS))) {
      yield [`offsets-${number}`, () => this.#readOffsets(number)]
    }
    for (const topic of findCopiedTopics(scope).flatMap((name) => topicsByName.get(name) ?? [])) {
      for (const number of ledIn(topic)) yield [`records-${topic.id}-${number}`, () => this.#readRecords(topic, number)]
    }
    if (ledIn(metadataTopic).includes(0)) yield ['metadata', async () => describeCluster(image(), scope)]
  }

  async #readOffsets(number: number): Promise<SavedGroup[]> {
    const { topicsByName } = this.#context.image()
    return (await this.#sources.readGroups(number)).map(({ groupId, offsets }) => ({
      groupId,
      offsets: offsets.flatMap(({ topic, partition, offset }) => {
        const topicId = topicsByName.get(topic)?.id
        return topicId === undefined || offset < 0 ? [] : [{ topicId, partition, offset }]
      }),
    }))
  }

  /** Reads the latest record of each key, in the order of the log. */
  async #readRecords(topic: TopicImage, number: number): Promise<SavedRecord[]> {
    const findOffset = async (timestamp: number) => {
      const [found] = await listAtLeader(this.#sources, topic, [number], timestamp)
      if (typeof found !== 'number') throw new KafkaError(found!)
      return found
    }
    const unsuitable = (reason: string) =>
      new RemoteStorageError('settings', `${topic.name} has ${reason}; remove it from remote.log.snapshot.topics`)
    const latest = new Map<string, SavedRecord>()
    let sizeBytes = 0
    const endOffset = await findOffset(ListOffsetsTimestamp.LATEST)
    for (let next = await findOffset(ListOffsetsTimestamp.EARLIEST); next < endOffset; ) {
      const from = next
      for (const batch of batches(await readAtLeader(this.#sources, topic, number, from))) {
        if (!batch.isCrcValid()) throw new KafkaError('CORRUPT_MESSAGE', `${topic.name}-${number} at offset ${next}`)
        if (batch.isTransactional) throw unsuitable('transactions')
        next = batch.lastOffset + 1
        // The promotion of a linked topic leaves a control batch.
        if (batch.isControl) continue
        for (const { offset, key, value, timestamp, headers } of await batch.decodedRecords(RECORD_BYTES_MAX)) {
          if (offset < from) continue
          if (key === null) throw unsuitable('records without a key')
          const record = {
            key: toBase64(key),
            value: value && toBase64(value),
            timestampMs: timestamp,
            headers: headers.map((header) => ({ key: header.key, value: header.value && toBase64(header.value) })),
          }
          sizeBytes += sizeOf(record) - sizeOf(latest.get(record.key))
          if (sizeBytes > RECORD_BYTES_MAX) throw unsuitable(`more than ${RECORD_BYTES_MAX} bytes in a partition`)
          latest.delete(record.key)
          latest.set(record.key, record)
        }
      }
      if (next === from) throw new KafkaError('OFFSET_NOT_AVAILABLE', `${topic.name}-${number} at offset ${next}`)
    }
    return [...latest.values()]
  }
}

function sizeOf(record: SavedRecord | undefined): number {
  const pairs = record === undefined ? [] : [record, ...record.headers]
  return pairs.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0) + RECORD_OVERHEAD_BYTES, 0)
}
