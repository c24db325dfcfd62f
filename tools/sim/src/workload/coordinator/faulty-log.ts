import type { AppendOutcome, CoordinatorLog } from '@ottla/coordinator'
import { type Clock, noteSituation } from '@ottla/platform'
import type { SeededRandom, World } from '@ottla/platform/simulated'
import type { ErrorName } from '@ottla/protocol'
import { BatchCursor, type BatchView, NO_PRODUCER_ID, RecordBatchBuilder } from '@ottla/protocol/record'

/** The latencies and failure rates of a coordinator's log. They may change during a run. */
export interface LogConditions {
  /** The latency range of `append`. The batches reach the log at some point within that time. */
  appendMs: readonly [number, number]
  readMs: readonly [number, number]
  /** The probability that an append fails. */
  appendFails: number
  readFails: number
}

export const LOG_AT_EASE: Readonly<LogConditions> = {
  appendMs: [0.2, 2],
  readMs: [0.2, 2],
  appendFails: 0,
  readFails: 0,
}

/** Errors after which none of the appended batches are in the log. */
const REJECTIONS: readonly ErrorName[] = ['NOT_LEADER_OR_FOLLOWER', 'KAFKA_STORAGE_ERROR', 'NOT_ENOUGH_REPLICAS']
/** Errors after which the appended batches are in the log anyway, although the caller cannot know that. */
const DOUBTS: readonly ErrorName[] = ['NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'REQUEST_TIMED_OUT']
const BATCHES_PER_READ = 20
const BATCH_BYTES_MAX = 1_048_588

interface Append {
  readonly bytes: Uint8Array
  readonly leader: number
  hasLanded: boolean
}

/**
 * A simulated partition of an internal topic that outlives its coordinators. Appends are slow, fail before or after
 * writing, and are interrupted by kills. The log is compacted occasionally. Each read overwrites the buffer of the
 * previous read, to expose use after release.
 */
export class FaultyLog {
  readonly conditions: LogConditions = { ...LOG_AT_EASE }
  /** Called for each batch that reaches the log, in order. */
  onLanded: (batch: BatchView) => void = () => undefined
  readonly #world: World
  readonly #random: SeededRandom
  /** One complete batch per element. */
  #batches: Uint8Array[] = []
  #endOffset = 0
  #leader = 0
  /** Whether a coordinator has read a part of the log, but not yet its end. */
  #isLoading = false
  readonly #underWay = new Set<Append>()

  constructor(world: World, random: SeededRandom) {
    this.#world = world
    this.#random = random
  }

  get endOffset(): number {
    return this.#endOffset
  }

  get batches(): readonly Uint8Array[] {
    return this.#batches
  }

  /** Hands the log to a new coordinator and discards the previous coordinator's unwritten appends. */
  lead(clock: Clock): CoordinatorLog {
    this.#leader += 1
    const leader = this.#leader
    let lent: Uint8Array | undefined
    return {
      batchBytesMax: () => BATCH_BYTES_MAX,
      startOffset: async () => this.#startOffset(),
      nextOffset: async () => this.#endOffset,
      // No transactions are written to these logs.
      producers: async () => [],
      append: (bytes) => this.#append({ bytes: bytes.slice(), leader, hasLanded: false }, clock),
      read: async (offset) => {
        lent?.fill(0xa5)
        lent = undefined
        await clock.sleep(this.#random.between(this.conditions.readMs))
        if (this.#random.chance(this.conditions.readFails)) throw new Error('the log cannot be read')
        lent = this.#read(offset)
        if (leader === this.#leader) this.#isLoading = lent !== undefined
        return lent === undefined ? [] : [lent]
      },
    }
  }

  /** Simulates a process crash: only a prefix of each append in flight reaches the log. */
  cutOff(): void {
    for (const append of this.#underWay) {
      const cursor = new BatchCursor(append.bytes)
      while (cursor.moveNext() && this.#random.chance(0.6)) this.#land(cursor.view)
      append.hasLanded = true
    }
    this.#underWay.clear()
  }

  /**
   * Compacts the log: keeps only the last record of each key, and randomly also removes tombstones. A real cleaner keeps
   * a tombstone for `delete.retention.ms` after it has removed the value, so a load that read the value also reads it.
   */
  compact(): void {
    const lastOffsets = new Map<string, number>()
    for (const { key, offset } of this.#records()) lastOffsets.set(key, offset)
    const dropsTombstones = this.#random.chance(0.5) && !this.#isLoading
    noteSituation('log-is-compacted-during-load', this.#isLoading)
    const kept: Uint8Array[] = []
    for (const bytes of this.#batches) {
      const view = viewOf(bytes)
      if (view.isControl || view.producerId !== NO_PRODUCER_ID) {
        kept.push(bytes)
        continue
      }
      const { baseOffset } = view
      const builder = new RecordBatchBuilder({ baseOffset, lastOffsetDelta: view.lastOffset - baseOffset })
      let count = 0
      for (const record of view.decodedRecordsSync(BATCH_BYTES_MAX)) {
        const isLast = lastOffsets.get(textOf(record.key!)) === record.offset
        if (!isLast || (record.value === null && dropsTombstones)) continue
        builder.append(record.timestamp, record.key, record.value, null, record.offset - baseOffset)
        count += 1
      }
      if (count > 0) kept.push(builder.buildSync())
    }
    this.#batches = kept
  }

  *#records(): IterableIterator<{ key: string; offset: number }> {
    for (const bytes of this.#batches) {
      const view = viewOf(bytes)
      if (view.isControl || view.producerId !== NO_PRODUCER_ID) continue
      for (const { key, offset } of view.decodedRecordsSync(BATCH_BYTES_MAX)) yield { key: textOf(key!), offset }
    }
  }

  #startOffset(): number {
    const [first] = this.#batches
    return first === undefined ? 0 : viewOf(first).baseOffset
  }

  #read(offset: number): Uint8Array | undefined {
    const first = this.#batches.findIndex((bytes) => viewOf(bytes).lastOffset >= offset)
    if (first < 0) return undefined
    return Buffer.concat(this.#batches.slice(first, first + 1 + this.#random.integer(BATCHES_PER_READ)))
  }

  async #append(append: Append, clock: Clock): Promise<AppendOutcome> {
    const { appendMs, appendFails } = this.conditions
    const takesMs = this.#random.between(appendMs)
    const failure = this.#random.chance(appendFails) ? this.#random.pick([...REJECTIONS, ...DOUBTS]) : undefined
    if (failure !== undefined && REJECTIONS.includes(failure)) {
      await clock.sleep(takesMs)
      return { errorName: failure, baseOffset: -1 }
    }
    this.#underWay.add(append)
    let baseOffset = -1
    this.#world.after(takesMs * this.#random.float(), 'append lands', () => {
      if (append.hasLanded) return
      append.hasLanded = true
      this.#underWay.delete(append)
      if (append.leader !== this.#leader) return
      baseOffset = this.#endOffset
      const cursor = new BatchCursor(append.bytes)
      while (cursor.moveNext()) this.#land(cursor.view)
    })
    await clock.sleep(takesMs)
    if (failure !== undefined) return { errorName: failure, baseOffset: -1 }
    return baseOffset < 0 ? { errorName: 'NOT_LEADER_OR_FOLLOWER', baseOffset } : { errorName: 'NONE', baseOffset }
  }

  #land(batch: BatchView): void {
    batch.setBaseOffset(this.#endOffset)
    this.#endOffset = batch.lastOffset + 1
    this.#batches.push(batch.batchBytes.slice())
    this.onLanded(batch)
  }
}

function viewOf(bytes: Uint8Array): BatchView {
  const cursor = new BatchCursor(bytes)
  cursor.moveNext()
  return cursor.view
}

const textOf = (bytes: Uint8Array) => String.fromCharCode(...bytes)
