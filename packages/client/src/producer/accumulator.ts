import type { Clock, Timer } from '@ottla/platform'
import { type CompressionType, compress } from '@ottla/protocol/compression'
import type { Cluster } from '../cluster.ts'
import { abortReason, ClientError } from '../errors.ts'
import type { Topic } from '../serde/topic.ts'
import { BatchWriter, batchBytesFor } from './batch-writer.ts'
import { BufferMemory } from './buffer-memory.ts'
import type { LaneBatch, PartitionLane } from './partition-lane.ts'
import { ANY_PARTITION, type Partitioner } from './partitioner.ts'
import { PendingSend, type ProducedBatch, type ProducedRecord } from './pending-send.ts'
import { ProducerBatch } from './producer-batch.ts'
import type { ProducerConfig } from './producer-config.ts'
import { QueuedSend, type RecordToSend, type SerializedRecord } from './queued-send.ts'
import { TopicLanes } from './topic-lanes.ts'

export interface AccumulatorOptions {
  readonly cluster: Cluster
  readonly config: ProducerConfig
  readonly partitioner: Partitioner
  /** A lane has a batch that is due. */
  readonly onDue: (lane: PartitionLane) => void
  /** A batch cannot be made ready to be sent. */
  readonly onUnsendable: (batch: LaneBatch, error: unknown) => void
  /** A batch has expired, or the application has given it up. */
  readonly onGivenUp: (error: unknown) => void
}

interface QueueOptions {
  readonly signal?: AbortSignal | undefined
  readonly compression?: CompressionType | undefined
}

/** A program that waits for a record must not end because no socket is open at the moment. */
const KEEPS_PROCESS = { holdsProcess: true }
/** Brokers take no larger batches by default. Where `max.request.size` is higher, that is for single records of such a size. */
const FILLED_BYTES_MAX = 1_048_576
/** A batch that is compressed holds at most so many times `batch.size` of records. */
const COMPRESSED_FILL_MAX = 16
/** The newest batch counts for so much of the ratio that the next is filled by. */
const RATIO_WEIGHT = 0.2

/**
 * Puts records into batches, each one once and where it will stay. As long as metadata and memory are there nothing
 * waits: `send` has placed its records when it returns. Otherwise the sends to a topic queue up in order.
 */
export class Accumulator {
  readonly #options: AccumulatorOptions
  readonly #clock: Clock
  readonly #memory: BufferMemory
  readonly #topics = new Map<string, TopicLanes>()
  /** Topics whose first blocked send waits for memory. */
  readonly #starved = new Set<TopicLanes>()
  readonly #open = new Set<LaneBatch>()
  /** In the order in which they were begun, which is that of their deadlines. */
  readonly #unsettled = new Set<LaneBatch>()
  #expiry: Timer | undefined
  #flushCount = 0
  /** Called when something has settled. */
  #waiters: (() => void)[] = []

  constructor(options: AccumulatorOptions) {
    this.#options = options
    this.#clock = options.cluster.clock
    this.#memory = new BufferMemory(options.config.bufferMemory)
  }

  get topicNames(): Iterable<string> {
    return this.#topics.keys()
  }

  /** Batches that have not settled. */
  get unsettled(): ReadonlySet<LaneBatch> {
    return this.#unsettled
  }

  get hasBlockedSends(): boolean {
    for (const { blocked } of this.#topics.values()) if (blocked.length > 0) return true
    return false
  }

  send(
    topic: Topic<unknown, unknown>,
    records: readonly RecordToSend<unknown, unknown>[],
    options: { readonly isMany: boolean } & QueueOptions,
  ): Promise<ProducedRecord | ProducedRecord[]> {
    return new Promise((resolve, reject) => {
      const onWritten = (written: PendingSend) => resolve(options.isMany ? written.records : written.records[0]!)
      this.#queue(topic, records, new PendingSend(onWritten, reject), options)
    })
  }

  sendInBatches(
    topic: Topic<unknown, unknown>,
    records: readonly RecordToSend<unknown, unknown>[],
    options: QueueOptions,
  ): Promise<ProducedBatch[]> {
    return new Promise((resolve, reject) => {
      this.#queue(topic, records, sendForBatches(resolve, reject), options)
    })
  }

  /** Resolves when all that was sent before has settled, well or not. */
  async flush(signal?: AbortSignal): Promise<void> {
    this.#flushCount += 1
    try {
      for (const batch of this.#open) this.#makeDue(batch)
      const blocked = [...this.#topics.values()].flatMap((topic) => topic.blocked)
      await this.#settling(blocked, ({ send }) => send.isWhole || send.isDone, signal)
      await this.#settling([...this.#unsettled], (batch) => batch.isSettled, signal)
    } finally {
      this.#flushCount -= 1
    }
  }

  /** Takes over new leaders and partitions. */
  learnMetadata(): void {
    for (const lanes of this.#topics.values()) lanes.learn(this.#options.cluster.metadata)
  }

  /** Forgets topics that nothing was sent to for long, so that their metadata is not asked for any more. */
  forgetIdle(beforeMs: number): void {
    for (const [name, topic] of this.#topics) {
      const isIdle = topic.lastUsedMs < beforeMs && topic.blocked.length === 0
      if (isIdle && topic.lanes.every((lane) => lane.queuedCount + lane.failed.length === 0)) this.#topics.delete(name)
    }
  }

  /**
   * The finished bytes of a batch, which takes no more records. `undefined` while a codec works on them on another thread;
   * `onDue` is called when they are there.
   */
  finish(batch: LaneBatch): Uint8Array | undefined {
    if (batch.bytes !== undefined || batch.isCompressing) return batch.bytes
    this.#close(batch)
    const writer = batch.writer!
    const codec = batch.compression
    if (codec === 'none') {
      batch.bytes = writer.finish()
      return batch.bytes
    }
    const level = levelOf(this.#options.config, codec)
    const compressed = this.#compress(codec, writer.records, level)
    if (!(compressed instanceof Promise)) {
      this.#takeCompressed(batch, writer, compressed)
      return batch.bytes
    }
    batch.isCompressing = true
    compressed
      .then(
        (bytes) => this.#takeCompressed(batch, writer, bytes),
        (error: unknown) => {
          const reason = error instanceof Error ? error.message : String(error)
          const text = `cannot compress records for ${batch.lane.name} with ${codec}: ${reason}`
          this.#options.onUnsendable(batch, new ClientError('serialization', text, { cause: error }))
        },
      )
      .finally(() => {
        batch.isCompressing = false
        if (batch.isSettled) this.release(batch, false)
        this.#options.onDue(batch.lane)
      })
    return undefined
  }

  /**
   * Lets go of the memory of a batch that has settled. `isReusable`: its request was answered, so no socket reads it any
   * more. A batch whose request is still on its way keeps its memory until that has come to an end.
   */
  release(batch: LaneBatch, isReusable: boolean): void {
    const { heldBytes, writer } = batch
    if (heldBytes === 0) return
    batch.heldBytes = 0
    batch.writer = undefined
    batch.bytes = undefined
    this.#memory.release(heldBytes, isReusable ? writer?.memory : undefined)
    if (this.#starved.size === 0) return
    const starved = [...this.#starved]
    this.#starved.clear()
    for (const topic of starved) this.#pump(topic)
  }

  /** A batch for records that were in another one, which was too large. */
  partOf(batch: LaneBatch, writer: BatchWriter): LaneBatch {
    const part: LaneBatch = new ProducerBatch<PartitionLane>(batch.lane, {
      writer,
      deadlineMs: batch.deadlineMs,
      heldBytes: 0,
      compression: batch.compression,
      onSettled: () => {
        this.#onSettled(part)
        batch.onPartSettled()
      },
    })
    part.recordCount = writer.recordCount
    part.close()
    this.#unsettled.add(part)
    return part
  }

  /** Rejects all sends, as if their time were over. The producer goes on with those that come after. */
  giveUp(error: unknown): void {
    for (const topic of this.#topics.values()) {
      for (const queued of topic.blocked.splice(0)) this.#fail(queued, error)
    }
    for (const batch of [...this.#unsettled]) if (batch.parts === undefined) this.#giveUp(batch, error)
  }

  /** Rejects what has no place yet, and every batch that is not under way. */
  abandon(error: unknown): void {
    for (const topic of this.#topics.values()) {
      for (const queued of topic.blocked.splice(0)) this.#fail(queued, error)
      for (const lane of topic.lanes) {
        for (const batch of lane.clear()) {
          batch.fail(error)
          this.release(batch, batch.attemptCount === 0 && !batch.isCompressing)
        }
      }
    }
  }

  /** Ends all timers. */
  close(): void {
    this.#expiry?.cancel()
  }

  /** Never throws: the caller may be a timer, where an exception would end the process. */
  #compress(codec: CompressionType, bytes: Uint8Array, level: number | undefined): Uint8Array | Promise<Uint8Array> {
    try {
      return (
        this.#options.cluster.codecs?.compress(codec, bytes) ??
        compress(codec, bytes, level === undefined ? {} : { level })
      )
    } catch (error) {
      return Promise.reject(error)
    }
  }

  get #pieceBytes(): number {
    return Math.max(this.#options.config.batchSize, 256)
  }

  #queue(
    topic: Topic<unknown, unknown>,
    records: readonly RecordToSend<unknown, unknown>[],
    send: PendingSend,
    { signal, compression = this.#options.config.compressionType }: QueueOptions,
  ): void {
    const queued = new QueuedSend(topic, records, { send, compression })
    const lanes = this.#lanesOf(topic.name)
    if (lanes.blocked.length === 0 && this.#advance(lanes, queued)) return
    this.#block(lanes, queued, signal)
  }

  #lanesOf(name: string): TopicLanes {
    let lanes = this.#topics.get(name)
    if (lanes === undefined) {
      const { config, cluster, partitioner } = this.#options
      lanes = new TopicLanes(name, {
        partitioner,
        ignoresKeys: config.partitionerIgnoreKeys,
        isAdaptive: config.partitionerAdaptivePartitioningEnable,
        batchSize: config.batchSize,
        random: cluster.random,
        isStalled: (lane) => this.#isStalled(lane),
      })
      lanes.learn(cluster.metadata)
      this.#topics.set(name, lanes)
    }
    lanes.lastUsedMs = this.#clock.monotonicMs()
    return lanes
  }

  /** `partitioner.availability.timeout.ms`: how long the oldest batch may wait for its broker. */
  #isStalled({ waiting: [oldest] }: PartitionLane): boolean {
    const { partitionerAvailabilityTimeoutMs: limitMs, deliveryTimeoutMs, lingerMs } = this.#options.config
    if (limitMs === 0 || oldest === undefined) return false
    const begunAtMs = oldest.deadlineMs - deliveryTimeoutMs
    return this.#clock.monotonicMs() - begunAtMs > lingerMs + limitMs
  }

  /** Places records until all have one; false where the rest has to wait. */
  #advance(topic: TopicLanes, queued: QueuedSend): boolean {
    const { records, send } = queued
    if (send.isDone) return true
    if (topic.lanes.length === 0) {
      this.#learn(topic)
      return false
    }
    try {
      const nowMs = this.#clock.now()
      let batch: LaneBatch | undefined
      for (; queued.index < records.length; queued.index += 1) {
        const serialized = queued.ready ?? queued.serialize()
        if (serialized instanceof Promise) {
          this.#awaitSerializer(topic, queued, serialized)
          return false
        }
        // Most records follow the one before them into its batch, where nothing has to be chosen.
        if (batch !== undefined && follow(batch, queued, serialized, nowMs)) {
          topic.partitioner.addStickyBytes(serialized.value?.length ?? 0)
          continue
        }
        batch = this.#place(topic, queued, serialized, nowMs)
        if (batch === undefined) {
          queued.ready = serialized
          this.#starved.add(topic)
          for (const batch of this.#open) this.#makeDue(batch)
          return false
        }
        queued.ready = undefined
        if (!topic.partitioner.isChoice(batch.lane.partition)) batch = undefined
      }
      queued.stopWaiting?.()
      send.complete()
    } catch (error) {
      this.#fail(queued, error)
    }
    return true
  }

  /** Writes one record into a batch, and gives that; `undefined` where there is no memory for another one. */
  #place(topic: TopicLanes, queued: QueuedSend, record: SerializedRecord, nowMs: number): LaneBatch | undefined {
    const { records, index, send, compression } = queued
    const { key, value, headers } = record
    const { partition: wanted, timestampMs = nowMs } = records[index]!
    const partition = wanted ?? topic.partitioner.choose(topic.name, key, value, headers)
    const isSticky = partition === ANY_PARTITION
    let lane = topic.lanes[isSticky ? topic.partitioner.sticky() : partition]
    if (lane === undefined) {
      const text = `${topic.name} has partitions 0 to ${topic.lanes.length - 1}, not ${partition}`
      throw new ClientError('invalid-argument', text)
    }
    let batch = lane.openBatch
    if (batch?.compression !== compression || !append(batch, record, timestampMs)) {
      const isFull = batch !== undefined
      if (batch !== undefined) {
        // A codec can begin while other batches are on their way.
        this.finish(batch)
        this.#options.onDue(lane)
      }
      if (isSticky) {
        lane = topic.lanes[topic.partitioner.nextSticky(isFull)]!
        batch = lane.openBatch
      }
      if (!isSticky || batch?.compression !== compression || !append(batch, record, timestampMs)) {
        // The records of one send fill one batch where they can, so it is made for all that are left of them.
        const leftCount = (records.length - index) / (isSticky ? 1 : topic.lanes.length)
        batch = this.#begin(topic, lane, record, { leftCount, compression })
        if (batch === undefined) return undefined
        append(batch, record, timestampMs)
      }
    }
    if (isSticky) topic.partitioner.addStickyBytes((key?.length ?? 0) + (value?.length ?? 0))
    send.place(batch!, batch!.recordCount)
    batch!.recordCount += 1
    return batch
  }

  #begin(
    topic: TopicLanes,
    lane: PartitionLane,
    { key, value, headers }: SerializedRecord,
    { leftCount, compression }: { readonly leftCount: number; readonly compression: CompressionType },
  ): LaneBatch | undefined {
    const { config, onDue } = this.#options
    const needed = batchBytesFor(key, value, headers)
    const limit = Math.min(config.maxRequestSize, config.bufferMemory)
    if (needed > limit) {
      const name = needed > config.maxRequestSize ? 'max.request.size' : 'buffer.memory'
      throw new ClientError(
        'record-too-large',
        `a record of some ${needed} bytes for ${lane.name} is over ${name} (${limit})`,
      )
    }
    const fill =
      compression === 'none'
        ? 1
        : Math.min(Math.max(1 / Math.max(topic.compressionRatio, 0.01), 1), COMPRESSED_FILL_MAX)
    const wanted = Math.max(this.#pieceBytes * fill, config.batchSize === 0 ? 0 : needed * leftCount)
    const sizeBytes = Math.max(Math.min(Math.ceil(wanted), limit, Math.max(config.batchSize, FILLED_BYTES_MAX)), needed)
    const memory = this.#memory.take(sizeBytes) ?? this.#memory.take(needed)
    if (memory === undefined) return undefined
    const open = lane.openBatch
    if (open !== undefined) this.#close(open)
    const nowMs = this.#clock.monotonicMs()
    const batch: LaneBatch = new ProducerBatch<PartitionLane>(lane, {
      writer: new BatchWriter(memory),
      deadlineMs: nowMs + config.deliveryTimeoutMs,
      heldBytes: memory.length,
      compression,
      onSettled: () => this.#onSettled(batch),
    })
    lane.waiting.push(batch)
    this.#open.add(batch)
    this.#unsettled.add(batch)
    this.#expireLater()
    if (config.lingerMs === 0 || this.#flushCount > 0) {
      batch.isDue = true
      onDue(lane)
    } else batch.linger = this.#clock.setTimer(config.lingerMs, () => this.#makeDue(batch))
    return batch
  }

  /** Records are held in their compressed form from here on. */
  #takeCompressed(batch: LaneBatch, writer: BatchWriter, compressed: Uint8Array): void {
    const topic = this.#topics.get(batch.lane.topic)
    if (topic !== undefined) {
      const ratio = compressed.length / Math.max(writer.records.length, 1)
      topic.compressionRatio += RATIO_WEIGHT * (ratio - topic.compressionRatio)
    }
    // It was given up meanwhile, and its memory is counted as free.
    if (batch.heldBytes === 0) return
    batch.bytes = writer.finish(batch.compression, compressed)
    batch.writer = undefined
    const { heldBytes } = batch
    batch.heldBytes = Math.min(batch.bytes.length, heldBytes)
    this.#memory.release(heldBytes - batch.heldBytes, writer.memory)
  }

  #close(batch: LaneBatch): void {
    this.#open.delete(batch)
    batch.close()
  }

  #makeDue(batch: LaneBatch): void {
    batch.isDue = true
    this.#options.onDue(batch.lane)
  }

  /** Goes on with the sends that waited, in order. */
  #pump(topic: TopicLanes): void {
    while (topic.blocked.length > 0) {
      if (!this.#advance(topic, topic.blocked[0]!)) return
      topic.blocked.shift()
    }
    this.#tellSettled()
  }

  #block(topic: TopicLanes, queued: QueuedSend, signal: AbortSignal | undefined): void {
    topic.blocked.push(queued)
    const { maxBlockMs } = this.#options.config
    const giveUp = (error: unknown) => {
      const index = topic.blocked.indexOf(queued)
      if (index >= 0) topic.blocked.splice(index, 1)
      this.#fail(queued, error)
      if (index === 0) this.#pump(topic)
    }
    const timer = this.#clock.setTimer(maxBlockMs, () => giveUp(this.#blockedError(topic, queued)), KEEPS_PROCESS)
    const onAbort = () => giveUp(abortReason(signal!))
    if (signal?.aborted) onAbort()
    else signal?.addEventListener('abort', onAbort, { once: true })
    queued.stopWaiting = () => {
      timer.cancel()
      signal?.removeEventListener('abort', onAbort)
    }
  }

  #fail(queued: QueuedSend, error: unknown): void {
    queued.stopWaiting?.()
    queued.send.fail(error)
    this.#tellSettled()
  }

  #blockedError(topic: TopicLanes, queued: QueuedSend): ClientError {
    const { bufferMemory, maxBlockMs } = this.#options.config
    if (topic.lanes.length === 0) {
      const cause = this.#options.cluster.metadata.errors.get(topic.name)
      const reason = cause === undefined ? 'no broker has told of it' : cause.message
      return new ClientError('timeout', `no metadata of topic ${topic.name} within ${maxBlockMs} ms: ${reason}`, {
        cause,
      })
    }
    if (queued.ready === undefined) {
      return new ClientError(
        'timeout',
        `a serializer or a send before it took longer than ${maxBlockMs} ms (max.block.ms)`,
      )
    }
    return new ClientError(
      'timeout',
      `no memory for records within ${maxBlockMs} ms: ${bufferMemory} bytes (buffer.memory) wait for the brokers. ` +
        'Await earlier sends, or raise buffer.memory or max.block.ms',
    )
  }

  /** Asks for the topic until it is there; the sends that wait for it have deadlines of their own. */
  #learn(topic: TopicLanes): void {
    if (topic.isLearning) return
    topic.isLearning = true
    const { cluster, config } = this.#options
    cluster
      .topic(topic.name, { allowAutoTopicCreation: true, timeoutMs: config.maxBlockMs })
      .then(
        () => topic.learn(cluster.metadata),
        (error: unknown) => {
          for (const queued of topic.blocked.splice(0)) this.#fail(queued, error)
        },
      )
      .finally(() => {
        topic.isLearning = false
        this.#pump(topic)
      })
  }

  #awaitSerializer(topic: TopicLanes, queued: QueuedSend, serialized: Promise<SerializedRecord>): void {
    serialized.then(
      (ready) => {
        queued.ready = ready
        if (topic.blocked[0] === queued) this.#pump(topic)
      },
      (error: unknown) => {
        this.#fail(queued, error)
        if (topic.blocked[0] === queued) this.#pump(topic)
      },
    )
  }

  #onSettled(batch: LaneBatch): void {
    this.#unsettled.delete(batch)
    this.#open.delete(batch)
    this.#tellSettled()
  }

  #expireLater(): void {
    if (this.#expiry !== undefined) return
    const [oldest] = this.#unsettled
    if (oldest === undefined) return
    const delayMs = Math.max(oldest.deadlineMs - this.#clock.monotonicMs(), 0)
    this.#expiry = this.#clock.setTimer(
      delayMs,
      () => {
        this.#expiry = undefined
        this.#expire()
        if (this.#unsettled.size === 0) this.#memory.trim()
        else this.#expireLater()
      },
      KEEPS_PROCESS,
    )
  }

  #expire(): void {
    const nowMs = this.#clock.monotonicMs()
    for (const batch of [...this.#unsettled]) {
      if (batch.deadlineMs > nowMs) return
      if (batch.parts === undefined) this.#giveUp(batch, this.#expiredError(batch))
    }
  }

  /** One that is under way comes back by itself. */
  #giveUp(batch: LaneBatch, error: unknown): void {
    if (batch.isSettled) return
    batch.fail(error)
    if (batch.lane.expire(batch)) {
      this.release(batch, batch.attemptCount === 0 && !batch.isCompressing)
      this.#options.onDue(batch.lane)
    }
    this.#options.onGivenUp(error)
  }

  #expiredError({ lane, recordCount, lastError: batchError, hasUnknownFate }: LaneBatch): ClientError {
    const lastError = lane.obstacle ?? batchError
    const { deliveryTimeoutMs } = this.#options.config
    const last = lastError instanceof Error ? `: ${lastError.message}` : ''
    const fate = hasUnknownFate ? '; the broker may have them all the same' : ''
    const text = `${recordCount} records for ${lane.name} were not acknowledged within ${deliveryTimeoutMs} ms${last}${fate}`
    return new ClientError('timeout', text, { cause: lastError })
  }

  async #settling<Item>(items: Item[], isSettled: (item: Item) => boolean, signal: AbortSignal | undefined) {
    while (items.length > 0) {
      if (isSettled(items[items.length - 1]!)) items.pop()
      else await this.#nextSettled(signal)
    }
  }

  #nextSettled(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const onAbort = () => reject(abortReason(signal!))
      if (signal?.aborted) onAbort()
      signal?.addEventListener('abort', onAbort, { once: true })
      this.#waiters.push(() => {
        signal?.removeEventListener('abort', onAbort)
        resolve()
      })
    })
  }

  #tellSettled(): void {
    if (this.#waiters.length === 0) return
    for (const tell of this.#waiters.splice(0)) tell()
  }
}

/**
 * Adds a record to the batch of the one before it, which had no partition of its own. False where the record has one, or a key, or
 * where the batch is full or was closed by a serializer that sends as well.
 */
function follow(batch: LaneBatch, queued: QueuedSend, record: SerializedRecord, nowMs: number): boolean {
  const { partition, timestampMs = nowMs } = queued.records[queued.index]!
  if (record.key !== null || (partition ?? ANY_PARTITION) !== ANY_PARTITION || !batch.isOpen) return false
  if (!append(batch, record, timestampMs)) return false
  queued.send.place(batch, batch.recordCount)
  batch.recordCount += 1
  return true
}

/** Adds a record to a batch; false where there is none, or no room in it. */
function append(batch: LaneBatch | undefined, record: SerializedRecord, timestampMs: number): boolean {
  return batch?.writer?.append(timestampMs, record.key, record.value, record.headers) === true
}

function levelOf(config: ProducerConfig, codec: CompressionType): number | undefined {
  switch (codec) {
    case 'gzip':
      return config.compressionGzipLevel < 0 ? undefined : config.compressionGzipLevel
    case 'lz4':
      return config.compressionLz4Level
    case 'zstd':
      return config.compressionZstdLevel
    default:
      return undefined
  }
}

/** A closure inside `sendInBatches` would share its scope, and keep all records alive until the brokers answer. */
function sendForBatches(resolve: (batches: ProducedBatch[]) => void, reject: (error: unknown) => void): PendingSend {
  return new PendingSend((written) => resolve(written.batches), reject)
}
