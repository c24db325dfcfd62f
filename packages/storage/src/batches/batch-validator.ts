import { assert, type Clock, letGo, type MemoryPool, nextTurn, paced } from '@ottla/platform'
import type { ErrorName } from '@ottla/protocol'
import {
  type CompressionType,
  type CompressOptions,
  compress,
  compressionIds,
  compressSync,
  type DecodeMode,
  DecompressionError,
  expectedBytes,
  hasCommonForm,
  type MaybePromise,
  type Room,
} from '@ottla/protocol/compression'
import {
  ATTRIBUTES_AT,
  BATCH_HEADER_BYTES,
  BATCH_PREFIX_BYTES,
  BatchCursor,
  BatchView,
  CODEC_BITS,
  CorruptBatchError,
  convertToV2,
  convertToV2Sync,
  highOf,
  LENGTH_AT,
  lowOf,
  MAX_TIMESTAMP_AT,
  NO_TIMESTAMP,
  PartedRecords,
  RecordBatchBuilder,
  RecordCursor,
  type RecordIterator,
  readInt32,
  sizeOfVarint,
  writeInt32,
} from '@ottla/protocol/record'
import type { LogConfig } from '../config.ts'
import { compareInt64 } from '../indexes/time-index.ts'
import type { AppendOptions, RecordError } from './append.ts'
import { AT_ONCE_BYTES_MAX, inTurn, isTooLarge, withinLimit } from './large-batches.ts'
import { suitsTopic } from './precheck.ts'

/**
 * The inputs of append validation, which checks batches and converts them to their stored form. Offsets and the leader
 * epoch are assigned later, so validation does not depend on the log's state.
 *
 * A well-formed batch is modified in place, without a copy. Validation returns a promise only if a codec does.
 */
export interface ValidationContext {
  readonly options: AppendOptions
  readonly config: LogConfig
  readonly nowMs: number
  readonly clock: Pick<Clock, 'afterTurn' | 'hasSpareTime' | 'monotonicMs'>
  readonly codecs: Codecs
  /** Provides temporary buffers for decompressing records during validation. */
  readonly pool: MemoryPool
}

/**
 * The compression codecs. A broker uses threaded codecs, and the simulator uses synchronous ones to stay deterministic.
 */
export interface Codecs {
  decode(batch: BatchView, limitBytes: number, room?: Room, mode?: DecodeMode): MaybePromise<RecordIterator>
  /** Decompresses the records in chunks, as input for `PartedRecords`. */
  decodeParts(batch: BatchView, limitBytes: number, mode?: DecodeMode): AsyncIterable<Uint8Array>
  compress(type: CompressionType, bytes: Uint8Array, options: CompressOptions): MaybePromise<Uint8Array>
  /** Converts legacy messages (magic 0 and 1) to one uncompressed batch. */
  convert(messages: Uint8Array, limitBytes: number): MaybePromise<Uint8Array>
}

export const threadedCodecs: Codecs = {
  decode: (batch, limitBytes, room, mode) => batch.decodedRecords(limitBytes, room, mode),
  decodeParts: (batch, limitBytes, mode) => batch.decodedParts(limitBytes, mode),
  compress,
  convert: (messages, limitBytes) => convertToV2(messages, { limitBytes }),
}

/** Codecs that run on the calling thread. */
export const synchronousCodecs: Codecs = {
  decode: (batch, limitBytes, room, mode) => batch.decodedRecordsSync(limitBytes, room, mode),
  async *decodeParts(batch, limitBytes, mode) {
    const { bytes } = batch.decodedRecordsSync(limitBytes, undefined, mode)
    for (let at = 0; at < bytes.length; at += SYNC_PART_BYTES) yield bytes.subarray(at, at + SYNC_PART_BYTES)
  },
  compress: compressSync,
  convert: (messages, limitBytes) => convertToV2Sync(messages, { limitBytes }),
}

export type Validated = Accepted | Rejection

export interface Accepted {
  readonly isValid: true
  /** The complete batches to append. Empty if the input had none. */
  readonly bytes: Uint8Array
  /** The log append time, or -1 unless the topic uses LogAppendTime. */
  readonly logAppendTimeMs: number
}

export interface Rejection {
  readonly isValid: false
  readonly errorName: ErrorName
  readonly message: string
  readonly recordErrors: readonly RecordError[]
  /** Whether Kafka includes the log start offset in its response for this error. */
  readonly includesLogStart: boolean
}

const INT64_MAX = 2 ** 63
/** The defined attribute bits: codec, timestamp type, transactional, control and delete horizon. */
const USED_ATTRIBUTES = 0x7f
/** The attribute bits that a rebuilt batch keeps: timestamp type, transactional and control. */
const KEPT_ATTRIBUTES = 0x38

/**
 * The validator's fast path checks many consecutive records in one call and stops at a record that needs a full check.
 * If a call covers fewer records than this, the fast path is turned off for the rest of the batch.
 */
const ORDINARY_RUN_MIN = 8

/** The decompressed size limit of a batch is this value or a multiple of `max.message.bytes`, whichever is larger. */
const DECOMPRESSED_BYTES_MIN = 256 * 1024 * 1024
const DECOMPRESSED_FACTOR = 8
/** Smaller gzip outputs are not freed explicitly, because they may share an ArrayBuffer with other buffers. */
const FREED_BYTES_MIN = 64 * 1024
const SYNC_PART_BYTES = 1024 * 1024
/** Validation of a large batch yields to the event loop after this many decompressed bytes. */
const PAUSE_BYTES = 1024 * 1024
const RECORD_TOO_LARGE = 'a record is larger than max.decompressed.message.bytes'

export function validateRecords(bytes: Uint8Array, context: ValidationContext): MaybePromise<Validated> {
  try {
    const whole = wholeBatches(bytes)
    if (whole.length === 0) return accepted(whole, -1)
    if (context.options.origin !== 'client') return validateInternal(whole, context)
    const view = new BatchView(whole)
    return view.magic < 2 ? validateMessages(whole, context) : validateBatch(view, context)
  } catch (error) {
    return rejectionOf(error)
  }
}

/** Validates batches from the broker itself. They are trusted, and only the topic's settings are applied. */
function validateInternal(bytes: Uint8Array, context: ValidationContext): MaybePromise<Validated> {
  const { options, config, nowMs } = context
  const isCoordinator = options.origin === 'coordinator'
  const stampsTime = isCoordinator && config.timestampType === 'append'
  const cursor = new BatchCursor(bytes)
  while (cursor.moveNext()) {
    const { view } = cursor
    if (isCoordinator && view.sizeBytes > config.maxMessageBytes) return tooLarge(view.sizeBytes, config)
    if (isCoordinator && view.sizeBytes === bytes.length && isToBeRecoded(view, config)) {
      return view.compression === 'none'
        ? checkRecords(view, view.recordCursor(), context)
        : validateCompressed(view, context)
    }
    if (stampsTime) stampAppendTime(view, nowMs)
  }
  return withinSegment(bytes, stampsTime ? nowMs : -1, config)
}

/**
 * Whether a batch must be recompressed with the topic's codec. As in Kafka, transaction markers are never compressed.
 */
function isToBeRecoded(view: BatchView, { compressionType }: LogConfig): boolean {
  return compressionType !== 'producer' && !view.isControl && view.compression !== compressionType
}

function validateBatch(view: BatchView, context: ValidationContext): MaybePromise<Validated> {
  const { config, nowMs } = context
  const { precheck } = context.options
  const size = view.sizeBytes
  if (view.baseOffset !== 0) return invalidRecord(`base offset ${view.baseOffset} is not 0`)
  if (size > config.maxMessageBytes) return tooLarge(size, config)
  if (precheck === undefined && !view.isCrcValid()) return rejected('CORRUPT_MESSAGE', 'the checksum is wrong', false)
  if (size !== view.bytes.length) return rejected('INVALID_RECORD', 'more than one batch', false)
  const fault = checkHeader(view)
  if (fault !== undefined) return invalidRecord(fault)
  if (precheck !== undefined && suitsTopic(view, precheck, config, nowMs)) {
    const stampsTime = config.timestampType === 'append'
    if (stampsTime) stampAppendTime(view, nowMs)
    return withinSegment(view.bytes, stampsTime ? nowMs : -1, config)
  }
  const { compression } = view
  if (compression === undefined)
    return rejected('UNKNOWN_SERVER_ERROR', `codec ${view.attributes & CODEC_BITS} is unknown`)
  if (compression === 'none') return checkRecords(view, view.recordCursor(), context)
  if (view.hasLinkedBlocks) return linkedBlocks()
  // One request can have hundreds of batches, and their decompression must not silence the other connections.
  return paced(context.clock, () => validateCompressed(view, context))
}

function validateCompressed(view: BatchView, context: ValidationContext): MaybePromise<Validated> {
  const { codecs, pool } = context
  let room: Uint8Array | undefined
  let inflated: Uint8Array | undefined
  const releaseBuffers = () => {
    if (room !== undefined) pool.give(room)
    if (inflated !== undefined) letGo(inflated.buffer as ArrayBuffer)
    room = undefined
    inflated = undefined
  }
  const check = (cursor: RecordIterator): MaybePromise<Validated> => {
    // On the thread pool, zlib allocates its own output. Free that explicitly, or tens of megabytes would wait for
    // garbage collection.
    const { bytes } = cursor
    if (view.compression === 'gzip' && bytes.length >= FREED_BYTES_MIN && bytes.buffer !== room?.buffer)
      inflated = bytes
    const validated = checkRecords(view, cursor, context)
    if (validated instanceof Promise) return validated.finally(releaseBuffers)
    releaseBuffers()
    return validated
  }
  const failed = (error: unknown): MaybePromise<Validated> => {
    releaseBuffers()
    return isTooLarge(error) ? validateLarge(view, context).catch(rejectionOf) : rejectionOf(error)
  }
  try {
    if (expectedBytes(codecOf(view), view.recordsBytes) > AT_ONCE_BYTES_MAX) {
      return validateLarge(view, context).catch(rejectionOf)
    }
    const takeRoom = (sizeBytes: number) => {
      room = pool.take(sizeBytes)
      return room
    }
    const mode = { isStrict: true, mayBorrow: true, hasSpareTime: context.clock.hasSpareTime?.() ?? false }
    const cursor = codecs.decode(view, AT_ONCE_BYTES_MAX, takeRoom, mode)
    return cursor instanceof Promise ? cursor.then(check).catch(failed) : check(cursor)
  } catch (error) {
    return failed(error)
  }
}

/**
 * Validates a batch with a large decompressed size in chunks. The batch is fully decompressed only if it must be
 * rewritten.
 */
async function validateLarge(view: BatchView, context: ValidationContext): Promise<Validated> {
  const { codecs, config, clock } = context
  const records = new PartedRecords(view.recordContext())
  const summary = new RecordSummary(view, context)
  let pausedAt = 0
  for await (const part of codecs.decodeParts(view, limitOf(config), { isStrict: true })) {
    for (const cursor of records.add(part)) summary.add(cursor)
    if (records.largestSplitBytes > (summary.bodyBytesMax ?? Number.POSITIVE_INFINITY))
      return invalidRecord(RECORD_TOO_LARGE)
    if (records.sizeBytes - pausedAt < PAUSE_BYTES) continue
    // Some codecs run on the event loop, so yield to other clients.
    pausedAt = records.sizeBytes
    await nextTurn(clock)
  }
  records.end()
  const { sizeBytes } = records
  const content = { sizeBytes, bytes: async () => (await codecs.decode(view, sizeBytes)).bytes }
  return inTurn(() => store(view, summary, content, context, codecOf(view)))
}

/** Validates legacy messages (magic 0 and 1) and converts them to a single record batch. */
function validateMessages(bytes: Uint8Array, context: ValidationContext): MaybePromise<Validated> {
  const { config } = context
  const cursor = new BatchCursor(bytes)
  const magic = cursor.view.magic
  let source: CompressionType = 'none'
  while (cursor.moveNext()) {
    const { view } = cursor
    if (view.magic !== magic) return invalidRecord(`magic ${magic} and ${view.magic} together`)
    if (view.sizeBytes > config.maxMessageBytes) return tooLarge(view.sizeBytes, config)
    if (!view.isCrcValid()) return rejected('CORRUPT_MESSAGE', 'the checksum is wrong', false)
    if (view.hasLinkedBlocks) return linkedBlocks()
    source = view.compression ?? 'none'
  }
  const check = (converted: Uint8Array): MaybePromise<Validated> => {
    const view = new BatchView(converted)
    return checkRecords(view, view.recordCursor(), context, source)
  }
  const converted = withinLimit(limitOf(config), (limitBytes) => context.codecs.convert(bytes, limitBytes))
  return converted instanceof Promise ? converted.then(check).catch(rejectionOf) : check(converted)
}

function limitOf(config: LogConfig): number {
  return Math.max(DECOMPRESSED_BYTES_MIN, config.maxMessageBytes * DECOMPRESSED_FACTOR)
}

function checkHeader(view: BatchView): string | undefined {
  if (view.isControl) return 'clients may not write control records'
  const { recordCount, lastOffsetDelta } = view
  if (recordCount <= 0) return `the record count is ${recordCount}`
  if (recordCount !== lastOffsetDelta + 1)
    return `the batch has ${recordCount} records, but a last offset delta of ${lastOffsetDelta}`
  if (view.producerId >= 0 && view.baseSequence < 0)
    return `the batch has a producer id, but base sequence ${view.baseSequence}`
  return undefined
}

/** Accumulates the validation results for a batch's records, which may arrive in several chunks. */
class RecordSummary {
  errors: RecordErrors | undefined
  /** Whether the offset deltas are 0, 1, 2 and so on. */
  isDense = true
  /** Whether any record has attribute bits set. The format defines none. */
  hasAttributes = false
  /** Whether any record has a negative timestamp other than -1, which means no timestamp. */
  hasNegativeTimestamp = false
  maxHigh = -1
  maxLow = -1
  #maxTimestamp = Number.NEGATIVE_INFINITY
  #recordCount = 0
  readonly #view: BatchView
  readonly #context: ValidationContext
  /** The size limit of a record without its length field. */
  readonly bodyBytesMax: number | undefined

  constructor(view: BatchView, context: ValidationContext, producerCodec = codecOf(view)) {
    const isLimited = producerCodec !== 'none' && context.options.origin === 'client'
    this.bodyBytesMax = isLimited ? context.config.maxDecompressedRecordBytes : undefined
    this.#view = view
    this.#context = context
  }

  add(cursor: RecordIterator): void {
    const view = this.#view
    const { config, nowMs } = this.#context
    const checksTime = config.timestampType === 'create'
    const isStamped = view.timestampType === 'append'
    let index = this.#recordCount
    let maxTimestamp = this.#maxTimestamp
    const { bodyBytesMax } = this
    const checksSize = bodyBytesMax !== undefined && cursor.bytes.length > bodyBytesMax
    let ordinary = cursor instanceof RecordCursor && !checksSize ? ordinaryRecords(view, config, nowMs) : undefined
    for (;;) {
      if (ordinary !== undefined) {
        const count = (cursor as RecordCursor).moveOverOrdinary(ordinary)
        index += count
        const largest = view.baseTimestamp + (cursor as RecordCursor).largestDelta
        if (largest > maxTimestamp) {
          maxTimestamp = largest
          this.maxHigh = highOf(largest)
          this.maxLow = lowOf(largest)
        }
        // Turn off the fast path for this batch, because it costs more than it saves if few records qualify for it.
        if (count < ORDINARY_RUN_MIN) ordinary = undefined
      }
      if (!cursor.moveNext()) break
      const { timestamp } = cursor
      if (cursor.offset !== index) this.isDense = false
      if (cursor.attributes !== 0) this.hasAttributes = true
      if (timestamp < NO_TIMESTAMP) this.hasNegativeTimestamp = true
      if (config.isCompacted && cursor.keySize < 0) {
        this.#reject('INVALID_RECORD', index, 'a compacted topic does not accept records without a key')
      } else if (checksSize && (cursor as RecordCursor).sizeBytes > bodyBytesMax + sizeOfVarint(bodyBytesMax)) {
        this.#reject('INVALID_RECORD', index, RECORD_TOO_LARGE)
      } else if (checksTime && isTimestampOut(timestamp, nowMs, config)) {
        this.#reject(
          'INVALID_TIMESTAMP',
          index,
          `timestamp ${timestamp} is out of range; the broker's time is ${nowMs}`,
        )
      } else if (isStamped && (!checksTime || timestamp === NO_TIMESTAMP)) {
        this.#reject('INVALID_TIMESTAMP', index, 'a producer must not set the timestamp type to LogAppendTime')
      }
      // Rounding to a double preserves order, so compare all 64 bits only if the rounded timestamp could be a new
      // maximum.
      if (timestamp >= maxTimestamp && (timestamp > maxTimestamp || timestamp > Number.MAX_SAFE_INTEGER)) {
        maxTimestamp = timestamp
        const { timestampHigh, timestampLow } = cursor
        if (compareInt64(timestampHigh, timestampLow, this.maxHigh, this.maxLow) > 0) {
          this.maxHigh = timestampHigh
          this.maxLow = timestampLow
        }
      }
      index += 1
    }
    this.#recordCount = index
    this.#maxTimestamp = maxTimestamp
  }

  #reject(errorName: ErrorName, index: number, message: string): void {
    this.errors ??= new RecordErrors()
    this.errors.add(errorName, index, message)
  }
}

/**
 * Returns the conditions that a well-formed record must meet to take the fast validation path: a range of timestamp
 * deltas, and whether a key is required. Returns undefined if every record needs a full check.
 */
function ordinaryRecords(view: BatchView, config: LogConfig, nowMs: number) {
  const { baseOffset, baseTimestamp, timestampType } = view
  if (baseOffset !== 0 || timestampType === 'append' || !isFarFromRounding(baseTimestamp)) return undefined
  const checksTime = config.timestampType === 'create'
  const oldest = checksTime ? Math.max(0, nowMs - config.timestampBeforeMaxMs) : 0
  const latest = checksTime ? nowMs + config.timestampAfterMaxMs : Number.MAX_SAFE_INTEGER
  return { deltaMin: oldest - baseTimestamp, deltaMax: latest - baseTimestamp, hasKey: config.isCompacted }
}

/**
 * Whether `timestamp` is small enough that adding a timestamp delta of up to 21 bits, the most that the fast validation
 * path accepts, is exact in a double.
 */
function isFarFromRounding(timestamp: number): boolean {
  return Math.abs(timestamp) < 2 ** 52
}

/** The decompressed records of a batch. */
interface Content {
  readonly sizeBytes: number
  readonly bytes: () => MaybePromise<Uint8Array>
}

/** Validates and stores the records. `producerCodec` is the codec to use if `compression.type` is `producer`. */
function checkRecords(
  view: BatchView,
  cursor: RecordIterator,
  context: ValidationContext,
  producerCodec: CompressionType = codecOf(view),
): MaybePromise<Validated> {
  const summary = new RecordSummary(view, context, producerCodec)
  summary.add(cursor)
  const bytes = view.compression === 'none' ? view.recordsBytes : cursor.bytes
  // The content of lz4 is borrowed, and another thread may still be recompressing it when the next batch arrives.
  const content = { sizeBytes: bytes.length, bytes: () => (view.compression === 'lz4' ? bytes.slice() : bytes) }
  return store(view, summary, content, context, producerCodec)
}

/** Converts a validated batch to the form that the topic's settings require. */
function store(
  view: BatchView,
  summary: RecordSummary,
  content: Content,
  context: ValidationContext,
  producerCodec: CompressionType,
): MaybePromise<Validated> {
  const { config, nowMs } = context
  const source = codecOf(view)
  const target = config.compressionType === 'producer' ? producerCodec : config.compressionType
  if (summary.errors !== undefined) return summary.errors.rejection()
  const stampsTime = config.timestampType === 'append'
  const finish = (stored: BatchView): Validated => {
    if (stampsTime) stampAppendTime(stored, nowMs)
    if (stored !== view && stored.sizeBytes > config.maxMessageBytes) return tooLarge(stored.sizeBytes, config)
    return withinSegment(stored.bytes, stampsTime ? nowMs : -1, config)
  }
  if (target === source) {
    if (!stampsTime) repairMaxTimestamp(view, summary)
    // As in Kafka, non-consecutive offset deltas are accepted in an uncompressed batch but not in a compressed one.
    if (source === 'none') return finish(view)
    if (!summary.isDense)
      return rejected('UNKNOWN_SERVER_ERROR', 'the offsets inside a compressed batch are not consecutive')
    if (hasCommonForm(source, view.recordsBytes, content.sizeBytes)) return finish(view)
    return recoded(view, content, context, source, (stored) => {
      // If the recompressed batch exceeds `max.message.bytes`, store the producer's original, as Kafka would.
      return finish(stored.sizeBytes > config.maxMessageBytes ? view : stored)
    })
  }
  const fault = checkRebuildable(view, summary)
  if (fault !== undefined) return rejected('UNKNOWN_SERVER_ERROR', fault)
  // With LogAppendTime in the header, the records' own timestamp fields are not valid and must be rewritten.
  if (!summary.isDense || summary.hasAttributes || view.timestampType === 'append') {
    const built = rebuilt(view, context, target)
    return built instanceof Promise ? built.then(finish).catch(rejectionOf) : finish(built)
  }
  if (!stampsTime) repairMaxTimestamp(view, summary)
  return recoded(view, content, context, target, finish)
}

/** Recompresses the batch's records with `target`. */
function recoded(
  view: BatchView,
  content: Content,
  { codecs, config }: ValidationContext,
  target: CompressionType,
  finish: (stored: BatchView) => Validated,
): MaybePromise<Validated> {
  const sizeBytes = BATCH_HEADER_BYTES + content.sizeBytes
  if (target === 'none' && sizeBytes > config.maxMessageBytes) return tooLarge(sizeBytes, config)
  const compressed = (bytes: Uint8Array) =>
    target === 'none' ? bytes : codecs.compress(target, bytes, levelOf(target, config))
  const plain = content.bytes()
  const bytes = plain instanceof Promise ? plain.then(compressed) : compressed(plain)
  if (bytes instanceof Promise) return bytes.then((all) => finish(withRecords(view, all, target))).catch(rejectionOf)
  return finish(withRecords(view, bytes, target))
}

/**
 * Returns the problem, if any, that makes Kafka reject a batch only when it has to rebuild it: a negative timestamp or
 * inconsistent producer fields.
 */
function checkRebuildable(view: BatchView, { hasNegativeTimestamp }: RecordSummary): string | undefined {
  if (hasNegativeTimestamp) return 'a record has a negative timestamp'
  if (view.producerId >= 0 && view.producerEpoch < 0)
    return `the batch has a producer id, but producer epoch ${view.producerEpoch}`
  if (view.isTransactional && view.producerId < 0) return 'the batch is transactional, but has no producer id'
  return undefined
}

/** Whether a record's timestamp is further from now than the topic allows. -1 means no timestamp. */
function isTimestampOut(timestampMs: number, nowMs: number, config: LogConfig): boolean {
  if (timestampMs === NO_TIMESTAMP) return false
  const ageMs = nowMs - timestampMs
  // Kafka computes the timestamp's age as an int64. An age above the int64 maximum overflows, so Kafka treats the
  // timestamp as being in the future.
  if (ageMs > INT64_MAX) return config.timestampAfterMaxMs !== Number.POSITIVE_INFINITY
  return ageMs > config.timestampBeforeMaxMs || -ageMs > config.timestampAfterMaxMs
}

function stampAppendTime(view: BatchView, nowMs: number): void {
  view.setMaxTimestamp('append', nowMs)
  clearUnusedAttributes(view)
  view.recomputeCrc()
}

/** Clears undefined attribute bits, as Kafka does when it rewrites the attributes. */
function clearUnusedAttributes(view: BatchView): void {
  const at = view.position + ATTRIBUTES_AT
  view.bytes[at] = 0
  view.bytes[at + 1]! &= USED_ATTRIBUTES
}

/**
 * Corrects the header's maximum timestamp, which producers set inconsistently and timestamp lookups rely on.
 * Recomputing the CRC cannot hide corruption, because the old CRC was just verified.
 */
function repairMaxTimestamp(view: BatchView, summary: RecordSummary): void {
  const at = view.position + MAX_TIMESTAMP_AT
  const isAppend = view.timestampType === 'append'
  // In a LogAppendTime batch, the records take their timestamp from the header, so keep the header's value.
  const high = isAppend ? readInt32(view.bytes, at) : summary.maxHigh
  const low = isAppend ? readInt32(view.bytes, at + 4) : summary.maxLow
  if (!isAppend && readInt32(view.bytes, at) === high && readInt32(view.bytes, at + 4) === low) return
  view.setMaxTimestamp('create', 0)
  clearUnusedAttributes(view)
  writeInt32(view.bytes, at, high)
  writeInt32(view.bytes, at + 4, low)
  view.recomputeCrc()
}

/**
 * Builds a batch from the header of `view` and new record bytes, clearing the attribute bits that a producer may not
 * set.
 */
function withRecords(view: BatchView, records: Uint8Array, compression: CompressionType): BatchView {
  const bytes = new Uint8Array(BATCH_HEADER_BYTES + records.length)
  bytes.set(view.bytes.subarray(view.position, view.position + BATCH_HEADER_BYTES))
  bytes.set(records, BATCH_HEADER_BYTES)
  writeInt32(bytes, LENGTH_AT, bytes.length - BATCH_PREFIX_BYTES)
  bytes[ATTRIBUTES_AT] = 0
  bytes[ATTRIBUTES_AT + 1] = (bytes[ATTRIBUTES_AT + 1]! & KEPT_ATTRIBUTES) | compressionIds[compression]
  const stored = new BatchView(bytes)
  stored.recomputeCrc()
  return stored
}

/** Rebuilds a batch record by record with another codec, assigning consecutive offset deltas. */
function rebuilt(view: BatchView, context: ValidationContext, target: CompressionType): MaybePromise<BatchView> {
  const decoded = context.codecs.decode(view, Number.MAX_SAFE_INTEGER)
  if (decoded instanceof Promise) return decoded.then((cursor) => rebuiltFrom(view, cursor, context, target))
  return rebuiltFrom(view, decoded, context, target)
}

function rebuiltFrom(
  view: BatchView,
  cursor: RecordIterator,
  { codecs, config }: ValidationContext,
  target: CompressionType,
): MaybePromise<BatchView> {
  const builder = new RecordBatchBuilder({
    producerId: view.producerId,
    producerEpoch: view.producerEpoch,
    baseSequence: view.baseSequence,
    isTransactional: view.isTransactional,
    initialBytes: BATCH_HEADER_BYTES + cursor.bytes.length,
  })
  const isStamped = view.timestampType === 'append'
  const stampAt = view.position + MAX_TIMESTAMP_AT
  while (cursor.moveNext()) {
    const high = isStamped ? readInt32(view.bytes, stampAt) : cursor.timestampHigh
    const low = isStamped ? readInt32(view.bytes, stampAt + 4) : cursor.timestampLow
    builder.appendExact(high, low, cursor.key, cursor.value, cursor.headers)
  }
  const plain = new BatchView(builder.buildSync())
  if (target === 'none') return plain
  const records = codecs.compress(target, plain.recordsBytes, levelOf(target, config))
  if (records instanceof Promise) return records.then((bytes) => withRecords(plain, bytes, target))
  return withRecords(plain, records, target)
}

function levelOf(type: CompressionType, { compressionLevels }: LogConfig): CompressOptions {
  if (type === 'none' || type === 'snappy') return {}
  // In Kafka, level -1 selects gzip's default.
  const level = compressionLevels[type]
  return type === 'gzip' && level === -1 ? {} : { level }
}

/** Drops a trailing partial batch from the client's bytes. */
function wholeBatches(bytes: Uint8Array): Uint8Array {
  const cursor = new BatchCursor(bytes)
  while (cursor.moveNext());
  return cursor.position === bytes.length ? bytes : bytes.subarray(0, cursor.position)
}

class RecordErrors {
  #hasTimestampError = false
  readonly #list: RecordError[] = []

  add(errorName: ErrorName, batchIndex: number, message: string): void {
    if (errorName === 'INVALID_TIMESTAMP') this.#hasTimestampError = true
    this.#list.push({ batchIndex, message })
  }

  rejection(): Rejection {
    const count = this.#list.length
    return {
      isValid: false,
      errorName: this.#hasTimestampError ? 'INVALID_TIMESTAMP' : 'INVALID_RECORD',
      message: `${count} ${count === 1 ? 'record was' : 'records were'} refused: ${this.#list[0]!.message}`,
      recordErrors: this.#list,
      includesLogStart: true,
    }
  }
}

function accepted(bytes: Uint8Array, logAppendTimeMs: number): Accepted {
  return { isValid: true, bytes, logAppendTimeMs }
}

function withinSegment(bytes: Uint8Array, logAppendTimeMs: number, config: LogConfig): Validated {
  if (bytes.length <= config.segmentSizeBytes) return accepted(bytes, logAppendTimeMs)
  const detail = `${bytes.length} bytes do not fit a segment of ${config.segmentSizeBytes}`
  return rejected('RECORD_LIST_TOO_LARGE', detail, false)
}

function tooLarge(sizeBytes: number, config: LogConfig): Rejection {
  return rejected('MESSAGE_TOO_LARGE', `a batch of ${sizeBytes} bytes is larger than ${config.maxMessageBytes}`, false)
}

function invalidRecord(message: string): Rejection {
  return rejected('INVALID_RECORD', message)
}

function linkedBlocks(): Rejection {
  return rejected(
    'UNKNOWN_SERVER_ERROR',
    'lz4 blocks that refer to earlier blocks are not accepted, because Java consumers cannot read them',
  )
}

function rejected(errorName: ErrorName, message: string, includesLogStart = true): Rejection {
  return { isValid: false, errorName, message, recordErrors: [], includesLogStart }
}

function rejectionOf(error: unknown): Rejection {
  if (error instanceof DecompressionError) {
    if (error.kind === 'too-large') return rejected('MESSAGE_TOO_LARGE', error.message, false)
    return rejected('UNKNOWN_SERVER_ERROR', error.message)
  }
  if (error instanceof CorruptBatchError) {
    if (error.kind === 'bad-varint') return rejected('UNKNOWN_SERVER_ERROR', error.message)
    const isOfBatch = error.kind === 'bad-length' || error.kind === 'bad-magic' || error.kind === 'too-large'
    return isOfBatch ? rejected('CORRUPT_MESSAGE', error.message, false) : invalidRecord(error.message)
  }
  throw error
}

function codecOf({ compression }: BatchView): CompressionType {
  assert(compression !== undefined, 'a batch with an unknown codec is rejected before its records are read')
  return compression
}
