import type { ConsumedRecord } from '@ottla/client'
import { bufferOf, type Clock, maxOf } from '@ottla/platform'
import type { TopicPartition } from '../../define/connector.ts'
import type { SinkLog } from './sink-log.ts'

/** A task reads about this much of the other tasks' partitions in each period. */
const BUDGET = { sizeBytes: 8 * 1024 * 1024, periodMs: 10_000 }
const KEPT_BYTES_MAX = 16 * 1024 * 1024
const RECORD_OVERHEAD_BYTES = 100
/** Each barrier waits for a commit of all tasks, so keys that keep moving would stall the sink. */
const BARRIERS_MAX = 8

const nameOfKey = (key: Uint8Array) => bufferOf(key).toString('latin1')

/**
 * Finds the keys that move between tasks under a custom partitioner. No hash predicts their partitions, so it looks for
 * them among the records that the other tasks have not committed.
 */
export class MovedKeys {
  /** False once the budget has left records out, so that a move may have been missed. */
  isComplete = true
  readonly #log: SinkLog
  readonly #clock: Clock
  /** The timestamps of each key's records in the other tasks' partitions, in order. */
  readonly #timesMs = new Map<string, number[]>()
  readonly #nextOffsets = new Map<number, number>()
  readonly #barriersMs: number[] = []
  #keptBytes = 0
  #budget = { sizeBytes: 0, untilMs: -Infinity }

  constructor(log: SinkLog, clock: Clock) {
    this.#log = log
    this.#clock = clock
  }

  get hasGivenUp(): boolean {
    return this.#barriersMs.length >= BARRIERS_MAX
  }

  /** Reads the other tasks' partitions, from their first uncommitted offsets up to `ends`. */
  async read(others: readonly TopicPartition[], ends: readonly number[], findStarts: () => Promise<number[]>) {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#budget.untilMs) this.#renewBudget(nowMs)
    const due = others.filter(({ partition }) => (this.#nextOffsets.get(partition) ?? 0) < ends[partition]!)
    if (due.length === 0) return
    const shareBytes = this.#budget.sizeBytes / due.length
    if (shareBytes <= 0) {
      this.isComplete = false
      return
    }
    const starts = await findStarts()
    await Promise.all(
      due.map((one) => this.#readPartition(one, starts[one.partition]!, ends[one.partition]!, shareBytes)),
    )
  }

  /** Returns the times of the new barriers that keep these records after the earlier ones of their keys. */
  findBarriers(records: readonly ConsumedRecord[]): number[] {
    const knownCount = this.#barriersMs.length
    for (const { key, timestampMs } of records.toSorted((one, other) => one.timestampMs - other.timestampMs)) {
      const timesMs = key?.length ? this.#timesMs.get(nameOfKey(key)) : undefined
      if (timesMs === undefined || this.hasGivenUp) continue
      const barrierMs = maxOf(this.#barriersMs.filter((timeMs) => timeMs <= timestampMs))
      if (countBefore(timesMs, timestampMs) > countBefore(timesMs, barrierMs)) this.#barriersMs.push(timestampMs)
    }
    return this.#barriersMs.slice(knownCount)
  }

  #renewBudget(nowMs: number): void {
    this.#budget = { sizeBytes: BUDGET.sizeBytes, untilMs: nowMs + BUDGET.periodMs }
    if (this.#keptBytes <= KEPT_BYTES_MAX) return
    this.#keptBytes = 0
    this.#timesMs.clear()
    this.#nextOffsets.clear()
  }

  async #readPartition(one: TopicPartition, start: number, end: number, shareBytes: number): Promise<void> {
    const from = Math.max(start, this.#nextOffsets.get(one.partition) ?? 0)
    let readBytes = 0
    for await (const { key, value, offset, timestampMs } of from < end ? this.#log.read(one, from, end) : []) {
      if (readBytes >= shareBytes) {
        this.isComplete = false
        this.#nextOffsets.set(one.partition, offset)
        return
      }
      const sizeBytes = (key?.length ?? 0) + (value?.length ?? 0) + RECORD_OVERHEAD_BYTES
      readBytes += sizeBytes
      this.#budget.sizeBytes -= sizeBytes
      if (key !== null) this.#remember(nameOfKey(key), timestampMs)
    }
    this.#nextOffsets.set(one.partition, end)
  }

  #remember(key: string, timeMs: number): void {
    const timesMs = this.#timesMs.get(key) ?? []
    timesMs.splice(countBefore(timesMs, timeMs + 1), 0, timeMs)
    this.#timesMs.set(key, timesMs)
    this.#keptBytes += key.length + RECORD_OVERHEAD_BYTES
  }
}

function countBefore(sorted: readonly number[], limit: number): number {
  let [low, high] = [0, sorted.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (sorted[middle]! < limit) low = middle + 1
    else high = middle
  }
  return low
}
