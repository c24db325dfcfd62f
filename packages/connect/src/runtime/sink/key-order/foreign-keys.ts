import { bufferOf } from '@ottla/platform'
import type { TopicPartition } from '../../../define/connector.ts'
import type { SinkLog } from '../sink-log.ts'
import type { Doubt } from './placement.ts'

const SIZE_BYTES_MAX = 32 * 1024 * 1024
const RECORD_OVERHEAD_BYTES = 100

/** A partition of another task, with the offset before which all records were written. */
export type ForeignPartition = TopicPartition & { readonly end: number }

/** The keys of the records that other tasks had not committed, with the times of the first and the last one. */
export class ForeignKeys {
  readonly #log: SinkLog
  readonly #keys = new Map<string, { readonly firstMs: number; readonly lastMs: number }>()
  /** The first unread offset of each partition, and its record's time if there is one. */
  readonly #next = new Map<number, { readonly offset: number; readonly timeMs: number }>()
  #sizeBytes = 0

  constructor(log: SinkLog) {
    this.#log = log
  }

  /** Reads the records before a time. Returns false, and forgets all keys, if there are too many. */
  async read(
    partitions: readonly ForeignPartition[],
    untilMs: number,
    findUncommitted: () => Promise<number[]>,
  ): Promise<boolean> {
    const due = partitions.filter(({ partition, end }) => {
      const { offset = 0, timeMs = -Infinity } = this.#next.get(partition) ?? {}
      return offset < end && timeMs < untilMs
    })
    if (due.length === 0) return true
    const wasEmpty = this.#sizeBytes === 0
    const starts = await findUncommitted()
    for (const one of due) await this.#readPartition(one, starts[one.partition]!, untilMs)
    if (this.#sizeBytes <= SIZE_BYTES_MAX) return true
    this.#sizeBytes = 0
    this.#keys.clear()
    this.#next.clear()
    // The records that were read earlier may have been committed since.
    return !wasEmpty && this.read(partitions, untilMs, findUncommitted)
  }

  /** Whether the record's key has a record between `sinceMs` and it. */
  hasKey(doubt: Doubt, sinceMs: number): boolean {
    const times = this.#keys.get(bufferOf(doubt.key).toString('latin1'))
    return times !== undefined && times.firstMs < doubt.timeMs && times.lastMs >= sinceMs
  }

  /** Like `hasKey`, for the keys that may arrive later without a doubt. */
  hasArrivingKey({ mayArrive, timeMs }: Doubt, sinceMs: number): boolean {
    if (mayArrive === undefined) return false
    for (const [key, { firstMs, lastMs }] of this.#keys)
      if (firstMs < timeMs && lastMs >= sinceMs && mayArrive(Buffer.from(key, 'latin1'))) return true
    return false
  }

  async #readPartition(one: ForeignPartition, start: number, untilMs: number): Promise<void> {
    const from = Math.max(start, this.#next.get(one.partition)?.offset ?? 0)
    for await (const { key, offset, timestampMs } of from < one.end ? this.#log.read(one, from, one.end) : []) {
      if (timestampMs >= untilMs || this.#sizeBytes > SIZE_BYTES_MAX)
        return void this.#next.set(one.partition, { offset, timeMs: timestampMs })
      this.#sizeBytes += (key?.length ?? 0) + RECORD_OVERHEAD_BYTES
      if (key === null) continue
      const name = bufferOf(key).toString('latin1')
      const { firstMs = timestampMs, lastMs = timestampMs } = this.#keys.get(name) ?? {}
      this.#keys.set(name, { firstMs: Math.min(firstMs, timestampMs), lastMs: Math.max(lastMs, timestampMs) })
    }
    this.#next.set(one.partition, { offset: Math.max(from, one.end), timeMs: -Infinity })
  }
}
