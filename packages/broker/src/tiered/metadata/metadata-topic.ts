import type { MetadataImage, TopicImage } from '@ottla/metadata'
import { AssertionError, type Clock, type Disk, DiskError, type Logger, Mutex, nextTurn } from '@ottla/platform'
import { type ErrorName, KafkaError, type Uuid } from '@ottla/protocol'
import { BatchCursor, RecordBatchBuilder } from '@ottla/protocol/record'
import type { Codecs } from '@ottla/storage'
import {
  decodeRemoteMetadata,
  encodeRemoteMetadata,
  loadMetadataSnapshot,
  metadataPartitionOf,
  RemoteMetadata,
  type RemoteMetadataEvent,
  type RemotePartition,
  saveMetadataSnapshot,
} from '@ottla/tiered-storage'
import { appendToLeader } from '../../coordinator/leader-append.ts'
import { ListOffsetsTimestamp } from '../../replica/local-replicas.ts'
import { REMOTE_LOG_METADATA } from '../../replica/log-config.ts'
import type { PartitionId } from '../../replica/replicas.ts'
import { type LeaderAccess, listAtLeader, readAtLeader } from './leader-requests.ts'

export interface MetadataTopicOptions extends LeaderAccess {
  readonly clock: Clock
  readonly disk: Disk
  readonly logger: Logger
  readonly codecs: Codecs
  readonly image: () => MetadataImage
  /** The directory for the snapshots. */
  readonly directory: string
}

/** This broker's copy of one partition of the metadata topic. */
interface Shard {
  readonly topicId: Uuid
  readonly number: number
  readonly mutex: Mutex
  /** Undefined until the snapshot is loaded. */
  state: RemoteMetadata | undefined
  /** Whether the state has reached the partition's end at least once since this broker started. */
  isLoaded: boolean
  /** Whether the partition's oldest records were deleted, possibly before this broker read them. */
  mayLackRecords: boolean
  snapshotOffset: number
}

/** A snapshot is written after this many records, and at shutdown. */
const SNAPSHOT_RECORDS = 5_000
const BATCH_BYTES_MAX = 64 * 1024 * 1024

/**
 * Reads and writes `__remote_log_metadata`. Every broker keeps the state of all its partitions, and reads them when it
 * needs to instead of following them continuously: in each round of background work, after each of its own writes, and
 * when a lookup finds nothing.
 */
export class MetadataTopic {
  readonly #options: MetadataTopicOptions
  #shards: Shard[] = []

  constructor(options: MetadataTopicOptions) {
    this.#options = options
  }

  get topic(): TopicImage | undefined {
    return this.#options.image().topicsByName.get(REMOTE_LOG_METADATA)
  }

  /** Returns the number of the metadata partition that describes a partition, or -1 while there is no metadata topic. */
  numberOf(partition: PartitionId): number {
    return this.#shardOf(partition)?.number ?? -1
  }

  /**
   * Whether this broker knows a partition's remote segments. It knows that there are none only after it has read all
   * metadata partitions, because the records may be from a time when the metadata topic had fewer of them.
   */
  isLoaded(partition: PartitionId): boolean {
    const shard = this.#shardOf(partition)
    if (shard?.isLoaded !== true) return false
    return shard.state?.partition(partition) !== undefined || this.#shards.every(({ isLoaded }) => isLoaded)
  }

  /** Returns the remote segments of a partition, or undefined if it has none or its metadata is still loading. */
  segmentsOf(partition: PartitionId): RemotePartition | undefined {
    const shard = this.#shardOf(partition)
    return shard?.isLoaded ? shard.state?.partition(partition) : undefined
  }

  /** Whether a partition may have remote segments that this broker does not know, because their records were deleted. */
  mayLackRecords(partition: PartitionId): boolean {
    return this.#shardOf(partition)?.mayLackRecords === true
  }

  stateAt(number: number): RemoteMetadata | undefined {
    return this.#shards[number]?.state
  }

  /** Reads all partitions to their ends. Returns the error of each partition for which that failed. */
  async catchUp(): Promise<Map<number, KafkaError>> {
    const { topic } = this
    const errors = new Map<number, KafkaError>()
    if (topic === undefined) return errors
    const byLeader = new Map<number, Shard[]>()
    for (const shard of this.#shardsOf(topic)) {
      const { leader } = topic.partitions[shard.number]!
      byLeader.set(leader, [...(byLeader.get(leader) ?? []), shard])
    }
    const fail = (shards: readonly Shard[]) => (error: unknown) => {
      if (!(error instanceof KafkaError)) throw error
      for (const { number } of shards) errors.set(number, error)
    }
    const catchUpWith = async (shards: readonly Shard[]) => {
      const numbers = shards.map(({ number }) => number)
      const starts = shards.map(({ state }) => state?.nextOffset)
      const ends = await listAtLeader(this.#options, topic, numbers, ListOffsetsTimestamp.LATEST)
      for (const [index, shard] of shards.entries()) {
        await this.#readToEnd(shard, starts[index], ends[index]!).catch(fail([shard]))
      }
    }
    await Promise.all([...byLeader.values()].map((shards) => catchUpWith(shards).catch(fail(shards))))
    return errors
  }

  /** Reads everything that was recorded about a partition before this call. Rejects with a `KafkaError`. */
  async refresh(partition: PartitionId): Promise<void> {
    const { topic, shard } = this.#locate(partition)
    const start = shard.state?.nextOffset
    const [end] = await listAtLeader(this.#options, topic, [shard.number], ListOffsetsTimestamp.LATEST)
    await this.#readToEnd(shard, start, end!)
  }

  /**
   * Records events of one partition with acks=all, and resolves when this broker has applied them. After a
   * `KafkaError`, the events may or may not be recorded.
   */
  async write(partition: PartitionId, events: readonly RemoteMetadataEvent[]): Promise<void> {
    if (events.length === 0) return
    const { topic, shard } = this.#locate(partition)
    const batch = new RecordBatchBuilder()
    for (const event of events) batch.append(this.#options.clock.now(), null, encodeRemoteMetadata(event))
    const baseOffset = await appendToLeader(this.#options, topic, shard.number, batch.buildSync())
    await shard.mutex.runExclusive(() => this.#readUpTo(shard, baseOffset + events.length))
  }

  /** Writes a snapshot of each partition that has changed enough, or that has changed at all if `isFinal`. */
  async saveSnapshots(isFinal: boolean): Promise<void> {
    for (const shard of this.#shards) {
      const { state, snapshotOffset } = shard
      if (state === undefined || state.nextOffset - snapshotOffset < (isFinal ? 1 : SNAPSHOT_RECORDS)) continue
      shard.snapshotOffset = state.nextOffset
      const location = this.#locationOf(shard)
      await saveMetadataSnapshot(location, state).catch((error: unknown) => {
        if (!(error instanceof DiskError)) throw error
        this.#options.logger.warn({ path: location.path, error }, 'cannot save a snapshot of the remote log metadata')
      })
    }
  }

  #shardsOf(topic: TopicImage): readonly Shard[] {
    if (this.#shards.length > 0 && this.#shards[0]!.topicId !== topic.id) {
      const message = 'the remote log metadata topic was deleted; the segments in remote storage are no longer known'
      this.#options.logger.error({ topic: topic.name }, message)
      this.#shards = []
    }
    for (let number = this.#shards.length; number < topic.partitions.length; number += 1) {
      const shard = {
        topicId: topic.id,
        number,
        mutex: new Mutex(),
        state: undefined,
        isLoaded: false,
        mayLackRecords: false,
        snapshotOffset: 0,
      }
      this.#shards.push(shard)
    }
    return this.#shards
  }

  #shardOf(partition: PartitionId): Shard | undefined {
    const { topic } = this
    if (topic === undefined) return undefined
    const shards = this.#shardsOf(topic)
    const hashed = shards[metadataPartitionOf(partition, shards.length)]
    // If someone has added partitions to the metadata topic, the hash has changed, but the records have not moved.
    const hasRecords = (shard: Shard | undefined) => shard?.state?.partition(partition) !== undefined
    return hasRecords(hashed) ? hashed : (shards.find(hasRecords) ?? hashed)
  }

  #locate(partition: PartitionId): { topic: TopicImage; shard: Shard } {
    const shard = this.#shardOf(partition)
    if (shard === undefined) throw missingTopic()
    return { topic: this.topic!, shard }
  }

  #locationOf({ topicId, number }: Shard) {
    const { disk, directory } = this.#options
    return { disk, path: `${directory}/remote-log-metadata-${number}.snapshot`, metadataTopicId: topicId }
  }

  /** `startOffset` is the shard's read position before its end offset was requested, if its snapshot was loaded. */
  async #readToEnd(shard: Shard, startOffset: number | undefined, end: number | ErrorName): Promise<void> {
    if (typeof end === 'string') throw new KafkaError(end)
    await shard.mutex.runExclusive(async () => {
      const position = shard.state === undefined ? (await this.#loadSnapshot(shard)).nextOffset : (startOffset ?? 0)
      if (position > end) {
        const fields = { partition: shard.number, offset: position, endOffset: end }
        this.#options.logger.warn(fields, 'the remote log metadata topic has lost records; reading it again')
        Object.assign(shard, { state: new RemoteMetadata(), isLoaded: false, snapshotOffset: 0 })
      }
      // A snapshot does not say whether records were skipped before it was written.
      if (!shard.isLoaded && position > 0 && (await this.#findStart(shard)) > 0) shard.mayLackRecords = true
      await this.#readUpTo(shard, end)
      shard.isLoaded = true
    })
  }

  async #findStart({ number }: Shard): Promise<number> {
    const { topic } = this
    if (topic === undefined) throw missingTopic()
    const [start] = await listAtLeader(this.#options, topic, [number], ListOffsetsTimestamp.EARLIEST)
    if (typeof start === 'string') throw new KafkaError(start)
    return start!
  }

  async #loadSnapshot(shard: Shard): Promise<RemoteMetadata> {
    shard.state = await loadMetadataSnapshot(this.#locationOf(shard), this.#options.logger)
    shard.snapshotOffset = shard.state.nextOffset
    return shard.state
  }

  async #readUpTo(shard: Shard, endOffset: number): Promise<void> {
    const state = shard.state ?? (await this.#loadSnapshot(shard))
    while (state.nextOffset < endOffset) {
      const { topic } = this
      if (topic?.id !== shard.topicId) throw missingTopic()
      const offset = state.nextOffset
      try {
        const batches = await readAtLeader(this.#options, topic, shard.number, offset)
        await this.#apply(shard, state, batches).catch((cause: unknown) => {
          if (cause instanceof AssertionError) throw cause
          // A batch that is damaged or too large must not end every broker that reads it.
          throw new KafkaError(
            'CORRUPT_MESSAGE',
            `cannot load ${topic.name}-${shard.number} at offset ${state.nextOffset}`,
            { cause },
          )
        })
      } catch (error) {
        if (!(error instanceof KafkaError) || error.errorName !== 'OFFSET_OUT_OF_RANGE') throw error
        // The topic has a retention limit, and its oldest records are gone.
        const startOffset = await this.#findStart(shard)
        if (startOffset > offset) {
          const fields = { partition: shard.number, offset, startOffset }
          this.#options.logger.warn(fields, 'remote log metadata was deleted before this broker read it')
          shard.mayLackRecords = true
          state.nextOffset = startOffset
        }
      }
      if (state.nextOffset === offset) throw new KafkaError('OFFSET_NOT_AVAILABLE')
      await nextTurn(this.#options.clock)
    }
  }

  async #apply({ number }: Shard, state: RemoteMetadata, batches: Uint8Array): Promise<void> {
    const { codecs, logger } = this.#options
    for (const cursor = new BatchCursor(batches); cursor.moveNext();) {
      const { view } = cursor
      const decoding = view.isControl ? undefined : codecs.decode(view, BATCH_BYTES_MAX)
      const records = decoding instanceof Promise ? await decoding : decoding
      while (records?.moveNext()) {
        const { offset, value } = records
        if (offset < state.nextOffset || value === null) continue
        let event: RemoteMetadataEvent | undefined
        try {
          event = decodeRemoteMetadata(value)
        } catch (error) {
          // Any client with write access can put such a record there, and it must not stop tiered storage.
          logger.warn({ partition: number, offset, error }, 'skipping an invalid record of the remote log metadata')
        }
        if (event !== undefined) state.apply(event, offset)
      }
      state.nextOffset = Math.max(state.nextOffset, view.lastOffset + 1)
    }
  }
}

function missingTopic(): KafkaError {
  return new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `${REMOTE_LOG_METADATA} does not exist yet`)
}
