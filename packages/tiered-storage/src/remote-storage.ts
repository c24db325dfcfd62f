import type { Platform } from '@ottla/platform'
import { newUuid } from '@ottla/protocol'
import { Throttle, type TimestampedOffset } from '@ottla/storage'
import { RemoteStorageError } from './errors.ts'
import type { KeyRing } from './layouts/aiven/encryption.ts'
import type { IndexKind, Layout, SegmentData } from './layouts/layout.ts'
import { formatPartitionInfo, type PartitionInfo, partitionInfoKey } from './layouts/partition-info.ts'
import type { RemoteSegment, TopicIdPartition } from './metadata/remote-segment.ts'
import { withDeadline } from './objects/loading-cache.ts'
import type { ObjectStore } from './objects/object-store.ts'
import { type ReadBatchesOptions, type RemoteBatches, SegmentReader } from './reading/segment-reader.ts'
import type { RemoteStorageSettings } from './settings/parse-settings.ts'

export type RemoteStoragePlatform = Pick<Platform, 'clock' | 'random' | 'disk' | 'logger'>

const CHECK_TIMEOUT_MS = 15_000

/**
 * Copies, reads and deletes log segments in an object store. It does not know which segments exist: the caller keeps
 * that in `RemoteMetadata`. Failures of the store are `RemoteStorageError`s.
 */
export class RemoteStorage {
  readonly objects: ObjectStore
  readonly layout: Layout
  /** The keys, if encryption is turned on. */
  readonly keyRing: KeyRing | undefined
  readonly #platform: RemoteStoragePlatform
  readonly #reader: SegmentReader
  readonly #uploadThrottle: Throttle | undefined
  readonly #closed = new AbortController()
  /** The content that this process last wrote to each partition's info object. */
  readonly #savedInfos = new Map<string, string>()

  constructor(
    platform: RemoteStoragePlatform,
    objects: ObjectStore,
    layout: Layout,
    settings: RemoteStorageSettings & { readonly keyRing?: KeyRing | undefined },
  ) {
    this.keyRing = settings.keyRing
    this.objects = objects
    this.layout = layout
    this.#platform = platform
    const { blocks, indexes, uploadBytesPerSecond } = settings
    this.#reader = new SegmentReader(platform, layout, { blocks, indexes, isFileSystem: objects.isFileSystem === true })
    this.#uploadThrottle =
      uploadBytesPerSecond === undefined ? undefined : new Throttle(platform.clock, uploadBytesPerSecond)
  }

  /** The memory that cached blocks and indexes take. */
  get cachedBytes(): number {
    return this.#reader.cachedBytes
  }

  /**
   * Writes, reads and deletes a small object. The error names the step that failed. Its kind is `unavailable` if a retry
   * may succeed, and otherwise the settings or permissions are wrong.
   */
  async check(nodeId?: number): Promise<void> {
    const { clock, random } = this.#platform
    const { objects } = this
    const id = newUuid(random)
    // A node always uses the same key, so its next start removes the object that a kill has left behind.
    const key = `${this.layout.prefix}ottla-check-${nodeId ?? id}`
    const content = new TextEncoder().encode(id)
    const attempt = (action: string, step: (signal: AbortSignal) => Promise<void>) =>
      withDeadline(clock, CHECK_TIMEOUT_MS, 'a response', step).catch((cause: Error) => {
        const kind = cause instanceof RemoteStorageError ? cause.kind : 'unavailable'
        throw new RemoteStorageError(
          kind,
          `remote storage at ${objects.location} failed the ${action} check: ${cause.message}`,
          { cause },
        )
      })
    await attempt('write', (signal) => objects.put(key, content, signal))
    const [read] = await Promise.allSettled([
      attempt('read', async (signal) => {
        const bytes = await objects.get(key, { position: 2, sizeBytes: 8 }, signal)
        if (Buffer.compare(bytes, content.subarray(2, 10)) === 0) return
        throw new RemoteStorageError('corrupt', `a range of ${key} differs from the bytes that were written`)
      }),
    ])
    await attempt('delete', (signal) => objects.delete(key, signal))
    if (read.status === 'rejected') throw read.reason
  }

  /** Resolves if the store accepts a small write. Unlike `check`, it does not need reads and deletions to work. */
  async probe(nodeId: number): Promise<void> {
    // The key differs from that of `check`, which would fail if the store applied one of these requests late.
    const key = `${this.layout.prefix}ottla-probe-${nodeId}`
    const attempt = (step: (signal: AbortSignal) => Promise<void>) =>
      withDeadline(this.#platform.clock, CHECK_TIMEOUT_MS, 'a response', step)
    await attempt((signal) => this.objects.put(key, Uint8Array.of(0), signal))
    // If the deletion fails, the node's next probe removes the object.
    await Promise.allSettled([attempt((signal) => this.objects.delete(key, signal))])
  }

  /**
   * Copies a segment in bounded memory, and returns its custom metadata. When the call resolves, the copy is complete and
   * durable. After a failure, call `deleteSegment` to remove the remains.
   */
  copySegment(segment: RemoteSegment, data: SegmentData, signal?: AbortSignal): Promise<Uint8Array | null> {
    const throttle = this.#uploadThrottle
    if (throttle === undefined) return this.layout.write(segment, data, signal)
    const read = async (target: Uint8Array, position: number) => {
      await throttle.spend(target.length, signal ?? this.#closed.signal)
      return data.log.read(target, position)
    }
    return this.layout.write(segment, { ...data, log: { read } }, signal)
  }

  /** Reads whole batches, starting with the one that holds the offset or follows it. */
  readBatches(segment: RemoteSegment, options: ReadBatchesOptions): Promise<RemoteBatches> {
    return this.#reader.readBatches(segment, options)
  }

  /** Reads a byte range of the segment's log file, without checking it. */
  read(segment: RemoteSegment, position: number, sizeBytes: number): Promise<Uint8Array> {
    return this.#reader.read(segment, position, sizeBytes)
  }

  /** Finds the first record at or after `fromOffset` whose timestamp is at least `timestampMs`. */
  findTimestamp(
    segment: RemoteSegment,
    timestampMs: number,
    fromOffset: number,
  ): Promise<TimestampedOffset | undefined> {
    return this.#reader.findTimestamp(segment, timestampMs, fromOffset)
  }

  /** Returns the content of an index file, which must not be modified. A missing transaction index may be read as empty. */
  fetchIndex(segment: RemoteSegment, kind: IndexKind): Promise<Uint8Array> {
    return this.#reader.fetchIndex(segment, kind)
  }

  /** Deletes all objects of a segment, even of an incomplete one. Succeeds if they do not exist. */
  async deleteSegment(segment: RemoteSegment, signal?: AbortSignal): Promise<void> {
    // Delete the object that marks the copy as complete first, so that a restore never uses a partly deleted segment.
    const keys = this.layout.keysOf(segment)
    const [marker, ...others] = keys
    await this.objects.delete(marker!, signal)
    const outcomes = await Promise.allSettled(others.map((key) => this.objects.delete(key, signal)))
    this.#reader.forget(segment)
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
    for (const key of keys) if (key.endsWith('.log')) await this.objects.abortUploads?.(key, signal)
  }

  /** Stores what a restore needs besides the segments. It makes no request if nothing has changed since the last call. */
  async savePartition(info: PartitionInfo, signal?: AbortSignal): Promise<void> {
    const key = partitionInfoKey(this.layout.prefix, info.partition)
    const text = formatPartitionInfo(info)
    if (this.#savedInfos.get(key) === text) return
    this.#savedInfos.delete(key)
    await this.objects.put(key, new TextEncoder().encode(text), signal)
    this.#savedInfos.set(key, text)
  }

  /** Deletes the object that `savePartition` wrote. */
  deletePartition(partition: TopicIdPartition, signal?: AbortSignal): Promise<void> {
    const key = partitionInfoKey(this.layout.prefix, partition)
    this.#savedInfos.delete(key)
    return this.objects.delete(key, signal)
  }

  close(): void {
    this.#closed.abort(new RemoteStorageError('unavailable', 'remote storage is closed'))
    this.objects.close?.()
  }
}
