import { type ConnectSchema, DataError, type SinkRecord, type TopicPartition, uniqueTopicOf } from '@ottla/connect'
import { DAY_MS } from '@ottla/java-compat/dates'
import type { Clock } from '@ottla/platform'
import type { S3Bucket } from './bucket.ts'
import type { ObjectWriter } from './object-format.ts'
import type { Partitioner } from './partitioner.ts'
import { fitsInto, project } from './projection.ts'
import type { RecordPart } from './record-parts.ts'
import type { S3Settings } from './settings.ts'
import { Upload } from './upload.ts'

export interface WriterParts {
  readonly settings: S3Settings
  readonly bucket: S3Bucket
  readonly partitioner: Partitioner
  readonly parts: readonly RecordPart[]
  readonly clock: Clock
}

/** The open objects of one directory: one each for values, keys and headers, as configured. */
interface Folder {
  readonly objects: readonly { readonly upload: Upload; readonly writer: ObjectWriter }[]
  readonly tags: { readonly startOffset: number; endOffset: number; recordCount: number }
}

/** The records of one partition between two file rotations. The S3 objects that hold them are completed together. */
interface Span {
  readonly folders: Map<string, Folder>
  readonly schemas: readonly (ConnectSchema | null)[]
  readonly firstOffset: number
  readonly firstTimeMs: number
  readonly openedAtMs: number
  readonly dueAtMs: number
  count: number
  nextOffset: number
}

const KEY_BYTES_MAX = 1024
const UPLOADS_AT_ONCE = 8

/**
 * Writes the records of one topic partition.
 *
 * Offsets are committed only at the end of a span (the records between two rotations), and a span does not depend on
 * earlier records. A restarted task therefore builds the same objects under the same keys, and overwrites any that were
 * completed before a crash.
 */
export class PartitionWriter {
  readonly source: TopicPartition
  readonly #parts: WriterParts
  readonly #ended: Span[] = []
  #span: Span | undefined
  #hasFullPart = false
  /** The offset after the last accepted record. It is used to skip records that a retried `put` delivers again. */
  nextOffset = 0
  /** All records before this offset are in the bucket. */
  storedOffset: number | undefined

  constructor(parts: WriterParts, source: TopicPartition) {
    this.source = source
    this.#parts = parts
  }

  get isEmpty(): boolean {
    return this.#span === undefined && this.#ended.length === 0
  }

  /** The offset of the first record that is not in the bucket yet. */
  get firstOpenOffset(): number {
    return (this.#ended[0] ?? this.#span)?.firstOffset ?? this.nextOffset
  }

  get hasUploads(): boolean {
    return this.#hasFullPart || this.#ended.length > 0
  }

  /** Adds a record. For a bad record it throws a DataError and leaves the writer unchanged. */
  add(record: SinkRecord): void {
    const { settings, partitioner, parts } = this.#parts
    if (record.value === null || record.value === undefined) {
      if (settings['behavior.on.null.values'] === 'ignore') return
      throw new DataError('the value is null; set behavior.on.null.values=ignore to skip tombstones')
    }
    const timeMs = partitioner.timeOf(record)
    const path = record.topic + settings['directory.delim'] + partitioner.folderOf(record, timeMs)
    const fitting = this.#span && this.#fits(this.#span, record, timeMs, path) ? this.#span : undefined
    const items = parts.map((part, index) => encode(part, record, fitting?.schemas[index]))
    const span = fitting ?? this.#newSpan(record, timeMs)
    const folder = span.folders.get(path) ?? this.#newFolder(span, path, record)
    if (span !== this.#span) this.rotate()
    this.#span = span
    for (const [index, { writer, upload }] of folder.objects.entries()) {
      writer.append(items[index])
      this.#hasFullPart ||= upload.hasFullPart
    }
    folder.tags.endOffset = record.originalOffset
    folder.tags.recordCount += 1
    span.nextOffset = record.originalOffset + 1
    if (++span.count >= settings['flush.size']) this.rotate()
  }

  /**
   * Rotates the open files if a rotation is due by the wall clock. Rotation by record timestamp happens only when the
   * next record arrives.
   */
  rotateIfDue(): void {
    if (this.#span !== undefined && this.#parts.clock.now() >= this.#span.dueAtMs) this.rotate()
  }

  async upload(): Promise<void> {
    for (let span = this.#ended[0]; span !== undefined; span = this.#ended[0]) {
      const folders = [...span.folders.values()]
      for (let index = 0; index < folders.length; index += UPLOADS_AT_ONCE)
        await allSettled(folders.slice(index, index + UPLOADS_AT_ONCE).map((folder) => this.#complete(folder, span)))
      this.storedOffset = span.nextOffset
      this.#ended.shift()
    }
    for (const upload of uploadsOf(this.#span)) await upload.sendFullParts()
    this.#hasFullPart = false
  }

  /** Aborts all open uploads. The partition's next owner writes these records again. */
  async discard(): Promise<void> {
    await Promise.all([...this.#ended, this.#span].flatMap(uploadsOf).map((upload) => upload.abort()))
  }

  async #complete({ objects, tags }: Folder, span: Span): Promise<void> {
    const { bucket, settings, clock } = this.#parts
    for (const { upload } of objects) {
      // A task that was stalled may have lost the partition. If the clock has ended its span, the new owner's object can
      // have the same name and more records.
      if (clock.now() >= span.dueAtMs) await upload.checkCurrent(span.openedAtMs)
      await upload.complete()
      if (settings['s3.object.tagging']) await bucket.tag(upload.key, tags)
    }
  }

  #fits(span: Span, record: SinkRecord, timeMs: number, path: string): boolean {
    const { settings, partitioner, parts } = this.#parts
    const intervalMs = settings['rotate.interval.ms']
    const isLater = timeMs - span.firstTimeMs >= intervalMs || (partitioner.isByTime && !span.folders.has(path))
    if (intervalMs > 0 && isLater) return false
    // `schema.compatibility` applies only to values. Keys have their own schema versions and are never projected onto
    // another version.
    return parts.every((part, index) =>
      fitsInto(span.schemas[index]!, part.schemaOf(record), index === 0 ? settings['schema.compatibility'] : 'NONE'),
    )
  }

  #newSpan(record: SinkRecord, timeMs: number): Span {
    const { settings, parts } = this.#parts
    const intervalMs = settings['timestamp.extractor'] === 'Wallclock' ? settings['rotate.interval.ms'] : 0
    return {
      folders: new Map(),
      schemas: parts.map((part) => part.schemaOf(record)),
      firstOffset: record.originalOffset,
      firstTimeMs: timeMs,
      openedAtMs: this.#parts.clock.now(),
      dueAtMs: Math.min(intervalMs > 0 ? timeMs + intervalMs : Infinity, this.#nextScheduledMs()),
      count: 0,
      nextOffset: record.originalOffset,
    }
  }

  /** Returns the time of the next scheduled rotation. The schedule restarts at each midnight. */
  #nextScheduledMs(): number {
    const { settings, partitioner, clock } = this.#parts
    const intervalMs = settings['rotate.schedule.interval.ms']
    if (intervalMs <= 0) return Infinity
    const nowMs = clock.now()
    const sinceMidnightMs = partitioner.zone.toLocal(nowMs) % DAY_MS
    return nowMs + Math.min(intervalMs - (sinceMidnightMs % intervalMs), DAY_MS - sinceMidnightMs)
  }

  /**
   * Opens a directory's objects. Names use the original topic, because two topics routed to one directory can have the
   * same offsets.
   */
  #newFolder(span: Span, path: string, record: SinkRecord): Folder {
    const { settings, bucket, parts } = this.#parts
    const { originalPartition, originalOffset: offset } = record
    const padded = String(offset).padStart(settings['filename.offset.zero.pad.width'], '0')
    const firstRecordMs = record.timestamp ?? -1
    const prefixOf = (topic: string) => {
      const name = [topic, originalPartition, padded].join(settings['file.delim'])
      return [settings['topics.dir'], path, name].filter(Boolean).join(settings['directory.delim'])
    }
    const objects = parts.map(({ suffix, format }, index) => {
      const key = prefixOf(uniqueTopicOf(record)) + suffix + format.extension
      const spareKey = prefixOf(`${uniqueTopicOf(record)}~${firstRecordMs}`) + suffix + format.extension
      if (Buffer.byteLength(key) > KEY_BYTES_MAX)
        throw new DataError(`the object key is longer than ${KEY_BYTES_MAX} bytes`)
      const upload = new Upload(bucket, { key, spareKey, firstRecordMs }, settings['s3.part.size'])
      return { upload, writer: format.open(span.schemas[index]!, (bytes) => upload.write(bytes)) }
    })
    const folder = { objects, tags: { startOffset: offset, endOffset: offset, recordCount: 0 } }
    span.folders.set(path, folder)
    return folder
  }

  rotate(): void {
    if (this.#span === undefined) return
    for (const { objects } of this.#span.folders.values()) for (const { writer } of objects) writer.end()
    this.#ended.push(this.#span)
    this.#span = undefined
  }
}

function encode(part: RecordPart, record: SinkRecord, target: ConnectSchema | null | undefined): unknown {
  const schema = part.schemaOf(record)
  const data = part.dataOf(record)
  if (!schema || !target) return part.format.encode(schema, data)
  return part.format.encode(target, schema.version === target.version ? data : project(data, schema, target))
}

function uploadsOf(span: Span | undefined): Upload[] {
  return [...(span?.folders.values() ?? [])].flatMap(({ objects }) => objects.map(({ upload }) => upload))
}

/**
 * Like Promise.all, but rejects only after all promises have settled, so that a retry never overlaps an earlier
 * attempt.
 */
export async function allSettled(work: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) if (result.status === 'rejected') throw result.reason
}
