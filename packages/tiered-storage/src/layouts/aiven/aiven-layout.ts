import type { Platform } from '@ottla/platform'
import { ATTRIBUTES_AT, BATCH_HEADER_BYTES, CODEC_BITS, MAGIC_AT } from '@ottla/protocol/record'
import { Slots } from '@ottla/storage'
import { corruptObject, RemoteStorageError } from '../../errors.ts'
import type { RemoteSegment } from '../../metadata/remote-segment.ts'
import { type CacheSettings, LoadingCache } from '../../objects/loading-cache.ts'
import { type ByteRange, concatenate, type ObjectStore } from '../../objects/object-store.ts'
import {
  COPY_PIECE_BYTES,
  formatFileName,
  getExactly,
  INDEX_KINDS,
  type IndexKind,
  indexesOf,
  type Layout,
  type RemoteLog,
  readPieces,
  type SegmentData,
  type SegmentName,
  toSegmentName,
} from '../layout.ts'
import { fixedChunkIndex, variableChunkIndex } from './chunk-index.ts'
import { type CustomField, decodeCustomMetadata, encodeCustomMetadata } from './custom-metadata.ts'
import { ENCRYPTION_OVERHEAD_BYTES, type KeyRing, type SegmentKey } from './encryption.ts'
import { formatManifest, type IndexRanges, type Manifest, parseManifest, segmentOfManifest } from './manifest.ts'
import { compressChunk, decompressChunk } from './zstd-chunk.ts'

export interface AivenSettings {
  readonly prefix: string
  readonly chunkBytes: number
  /** `uncompressed` compresses a segment only if its first batch is not compressed. */
  readonly compression: 'none' | 'all' | 'uncompressed'
  readonly customFields: readonly CustomField[]
  readonly manifestCache: CacheSettings
}

interface OpenManifest extends Manifest {
  readonly key: SegmentKey | undefined
}

const MANIFEST = '.rsm-manifest'
const KEY = /^(?<topic>[\w.-]+)-(?<topicId>[\w-]{22})\/(?<partition>\d+)\/(?<offset>\d{20})-(?<id>[\w-]{22})\.[\w.-]+$/
/** Compression and encryption share libuv's four threads with the appends to logs, so they may use only two. */
const TRANSFORMS_MAX = 2
const LEGACY_ATTRIBUTES_AT = 17

/** The layout of Aiven's plug-in: a log in chunks, the indexes in one object, and a manifest. */
export class AivenLayout implements Layout {
  readonly prefix: string
  readonly #platform: Pick<Platform, 'clock' | 'random'>
  readonly #objects: ObjectStore
  readonly #settings: AivenSettings
  readonly #keyRing: KeyRing | undefined
  readonly #manifests: LoadingCache<OpenManifest>
  readonly #transforms = new Slots(TRANSFORMS_MAX)

  constructor(
    platform: Pick<Platform, 'clock' | 'random'>,
    objects: ObjectStore,
    settings: AivenSettings,
    keyRing?: KeyRing,
  ) {
    this.prefix = settings.prefix
    this.#platform = platform
    this.#objects = objects
    this.#settings = settings
    this.#keyRing = keyRing
    this.#manifests = new LoadingCache(platform.clock, settings.manifestCache)
  }

  async write(segment: RemoteSegment, data: SegmentData, signal?: AbortSignal): Promise<Uint8Array | null> {
    const { chunkBytes, customFields } = this.#settings
    const { sizeBytes } = segment
    const name = formatName(segment)
    const stem = this.prefix + name
    const compression = await this.#shouldCompress(data)
    const { key, wrapped } = (await this.#keyRing?.createKey(this.#platform.random)) ?? {}

    const sizes: number[] = []
    const log =
      compression || key !== undefined
        ? this.#encodeChunks(readPieces(data, sizeBytes, chunkBytes), compression, key, sizes)
        : readPieces(data, sizeBytes, COPY_PIECE_BYTES)
    await this.#objects.put(`${stem}.log`, log, signal)

    const { indexes, segmentIndexes } = await this.#joinIndexes(data, key)
    await this.#objects.put(`${stem}.indexes`, indexes, signal)

    const chunkIndex = compression
      ? await variableChunkIndex(chunkBytes, sizeBytes, sizes)
      : fixedChunkIndex(chunkBytes, sizeBytes, key === undefined ? 0 : ENCRYPTION_OVERHEAD_BYTES)
    const manifest = formatManifest(segment, { chunkIndex, segmentIndexes, compression, encryption: wrapped })
    await this.#objects.put(stem + MANIFEST, manifest, signal)

    const logBytes = sizes.length === 0 ? sizeBytes : sizes.reduce((sum, size) => sum + size)
    const remoteBytes = logBytes + indexes.length + manifest.length
    return encodeCustomMetadata(customFields, { remoteBytes, prefix: this.prefix, name })
  }

  async openLog(segment: RemoteSegment): Promise<RemoteLog> {
    const stem = this.#stemOf(segment)
    const key = `${stem}.log`
    const manifest = await this.#manifestOf(segment)
    const { chunkBytes, fileBytes } = manifest.chunks
    if (fileBytes !== segment.sizeBytes) {
      this.forget(segment)
      throw corruptObject(stem + MANIFEST, `it describes ${fileBytes} bytes, but the segment has ${segment.sizeBytes}`)
    }
    if (!manifest.compression && manifest.key === undefined) {
      return { key, chunkBytes: 1, read: (range, signal) => getExactly(this.#objects, key, range, signal) }
    }
    return { key, chunkBytes, read: (range, signal) => this.#readChunks(key, manifest, range, signal) }
  }

  async readIndex(segment: RemoteSegment, kind: IndexKind, signal: AbortSignal): Promise<Uint8Array> {
    const key = `${this.#stemOf(segment)}.indexes`
    const manifest = await this.#manifestOf(segment)
    const { position, size } = manifest.segmentIndexes[kind] ?? { position: 0, size: 0 }
    const stored = await getExactly(this.#objects, key, { position, sizeBytes: size }, signal)
    if (manifest.key === undefined || size === 0) return stored
    return manifest.key.decrypt(stored).catch((cause) => {
      throw corruptObject(key, `its ${kind} index fails authentication`, cause)
    })
  }

  keysOf(segment: SegmentName): string[] {
    const stem = this.#stemOf(segment)
    return [stem + MANIFEST, `${stem}.indexes`, `${stem}.log`]
  }

  async expectedObjects(segment: RemoteSegment): Promise<{ key: string; sizeBytes?: number }[]> {
    const stem = this.#stemOf(segment)
    const { chunks, segmentIndexes } = await this.#readManifest(stem + MANIFEST)
    const indexBytes = Object.values(segmentIndexes).reduce((sum, range) => sum + (range?.size ?? 0), 0)
    return [
      { key: `${stem}.indexes`, sizeBytes: indexBytes },
      { key: `${stem}.log`, sizeBytes: chunks.positionOf(chunks.count) },
    ]
  }

  parseKey(key: string): SegmentName | undefined {
    return key.startsWith(this.prefix) ? toSegmentName(KEY.exec(key.slice(this.prefix.length))) : undefined
  }

  prefixOf(topic?: string): string {
    return topic === undefined ? this.prefix : `${this.prefix}${topic}-`
  }

  async describe(name: SegmentName): Promise<RemoteSegment> {
    const key = this.#stemOf(name) + MANIFEST
    return segmentOfManifest(await this.#readManifest(key), name, key)
  }

  forget(segment: SegmentName): void {
    this.#manifests.delete(this.#stemOf(segment) + MANIFEST)
  }

  async #shouldCompress({ log }: SegmentData): Promise<boolean> {
    const { compression } = this.#settings
    if (compression !== 'uncompressed') return compression === 'all'
    const header = new Uint8Array(BATCH_HEADER_BYTES)
    await log.read(header, 0)
    return (header[header[MAGIC_AT] === 2 ? ATTRIBUTES_AT + 1 : LEGACY_ATTRIBUTES_AT]! & CODEC_BITS) === 0
  }

  /** Compresses and encrypts chunks, and appends the size of each result to `sizes`. */
  async *#encodeChunks(
    chunks: AsyncIterable<Uint8Array>,
    compression: boolean,
    key: SegmentKey | undefined,
    sizes: number[],
  ) {
    for await (const chunk of chunks) {
      const stored = await this.#transforms.run(async () => {
        const compressed = compression ? await compressChunk(chunk) : chunk
        return key === undefined ? compressed : key.encrypt(compressed, this.#platform.random)
      })
      sizes.push(stored.length)
      yield stored
    }
  }

  async #joinIndexes(data: SegmentData, key: SegmentKey | undefined) {
    const all = indexesOf(data)
    const segmentIndexes = {} as IndexRanges
    const pieces: Uint8Array[] = []
    let position = 0
    for (const kind of INDEX_KINDS) {
      const index = all[kind]
      segmentIndexes[kind] = null
      if (index === undefined) continue
      const stored = key === undefined || index.length === 0 ? index : await key.encrypt(index, this.#platform.random)
      segmentIndexes[kind] = { position, size: stored.length }
      pieces.push(stored)
      position += stored.length
    }
    return { indexes: concatenate(pieces), segmentIndexes }
  }

  async #readChunks(key: string, manifest: OpenManifest, range: ByteRange, signal: AbortSignal): Promise<Uint8Array> {
    const { chunkBytes, fileBytes, positionOf } = manifest.chunks
    const first = range.position / chunkBytes
    const end = Math.ceil((range.position + range.sizeBytes) / chunkBytes)
    const position = positionOf(first)
    const stored = await getExactly(this.#objects, key, { position, sizeBytes: positionOf(end) - position }, signal)
    return this.#transforms.run(async () => {
      const pieces: Uint8Array[] = []
      for (let chunk = first; chunk < end; chunk += 1) {
        const expectedBytes = Math.min(chunkBytes, fileBytes - chunk * chunkBytes)
        let bytes = stored.subarray(positionOf(chunk) - position, positionOf(chunk + 1) - position)
        try {
          if (manifest.key !== undefined) bytes = await manifest.key.decrypt(bytes)
          if (manifest.compression) bytes = await decompressChunk(bytes, expectedBytes)
        } catch (cause) {
          throw corruptObject(key, `chunk ${chunk} cannot be decoded: ${(cause as Error).message}`, cause)
        }
        if (bytes.length !== expectedBytes) {
          throw corruptObject(key, `chunk ${chunk} has ${bytes.length} bytes instead of ${expectedBytes}`)
        }
        pieces.push(bytes)
      }
      return concatenate(pieces)
    }, signal)
  }

  #manifestOf(segment: SegmentName): Promise<OpenManifest> {
    const key = this.#stemOf(segment) + MANIFEST
    return this.#manifests.get(key, 1, async (signal) => {
      const manifest = await this.#readManifest(key, signal)
      if (!manifest.encryption) return { ...manifest, key: undefined }
      if (this.#keyRing === undefined) {
        const message = `${key} is encrypted. Set rsm.config.encryption.enabled=true and configure its key pair`
        throw new RemoteStorageError('settings', message)
      }
      return { ...manifest, key: await this.#keyRing.unwrap(manifest.encryption, key) }
    })
  }

  async #readManifest(key: string, signal?: AbortSignal): Promise<Manifest> {
    return parseManifest(await this.#objects.get(key, undefined, signal), key)
  }

  /** Returns a segment's key without a suffix. Custom metadata wins, so that old segments survive a change of the prefix. */
  #stemOf(segment: SegmentName): string {
    try {
      const stored = segment.customMetadata ? decodeCustomMetadata(segment.customMetadata) : {}
      return (stored.prefix ?? this.prefix) + (stored.name ?? formatName(segment))
    } catch (cause) {
      throw new RemoteStorageError('corrupt', `the custom metadata of the segment ${formatName(segment)} is invalid`, {
        cause,
      })
    }
  }
}

function formatName(segment: SegmentName): string {
  const { topic, topicId, partition } = segment.partition
  return `${topic}-${topicId}/${partition}/${formatFileName(segment)}`
}
