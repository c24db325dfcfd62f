import { type RecordSlice, readBytes } from '../fetch/record-slice.ts'
import type { Taken } from '../fetch/record-source.ts'
import type { ConsumedRecord } from '../records/consumed-record.ts'
import type { FailedRecords, RunState, SendRecord } from '../records/failed-records.ts'
import type { RunReader } from './run-reader.ts'

export type Slices = readonly Taken<RecordSlice>[]

/** What the batches of one `run` share. */
export interface BatchContext {
  readonly reader: RunReader
  readonly failed: FailedRecords
  hasRunFailed(): boolean
  call(slices: Slices): unknown
  /** Returns a function that writes a failed record in the transaction of its offset, if the run has transactions. */
  senderOf(slices: Slices): SendRecord | undefined
}

/** Returns a new array, which the handler may keep or change. */
export function listRecords(slices: Slices): ConsumedRecord<unknown, unknown>[] {
  if (slices.length === 1) return slices[0]!.item.records.slice()
  const records = []
  for (const { item } of slices) for (const record of item.records) records.push(record)
  return records
}

/** Passes one batch to the handler. After a failure it passes halves, in order, until a record fails alone. */
export class RunningBatch {
  /** The records that are neither processed nor given back. */
  pending: Slices
  /** When the current call began. It is infinite during a wait, which does not count towards `max.poll.interval.ms`. */
  busySinceMs = Number.POSITIVE_INFINITY
  readonly #context: BatchContext

  constructor(slices: Slices, context: BatchContext) {
    this.pending = slices
    this.#context = context
  }

  async run(): Promise<void> {
    const { reader, failed } = this.#context
    // The number of records at the start of `pending` among which one has caused a failure.
    let suspectCount = 0
    for (this.#dropOutdated(); this.pending.length > 0; this.#dropOutdated()) {
      const part = suspectCount > 0 ? this.pending.slice(0, Math.ceil(suspectCount / 2)) : this.pending
      const { item, offset } = part[0]!
      const call = () => this.#context.call(part)
      this.busySinceMs = reader.clock.monotonicMs()
      const outcome = await (part.length === 1 && item.records.length === 1
        ? failed.handle(item.records[0]!, () => readBytes(item, offset), call, this.#stateOf(part))
        : failed.handleMany(call, this.#stateOf(part)))
      if (outcome === 'failed') {
        suspectCount = part.reduce((sum, slice) => sum + slice.item.records.length, 0)
        this.pending = this.pending.flatMap(splitSlice)
        await reader.turn()
      } else if (outcome === 'finished') {
        this.pending = this.pending.slice(part.length)
        suspectCount -= part.length
        for (const slice of part) reader.finish(slice)
      }
    }
  }

  /** Rewinds to the pending records that match, so that this consumer or the next owner receives them again. */
  giveBack(matches: (slice: Taken<RecordSlice>) => boolean): void {
    for (const slice of this.#remove(matches)) this.#context.reader.giveBack(slice)
  }

  #dropOutdated(): void {
    for (const slice of this.#remove(isOutdated)) this.#context.reader.finish(slice)
  }

  #remove(matches: (slice: Taken<RecordSlice>) => boolean): Slices {
    const removed = this.pending.filter(matches)
    if (removed.length > 0) this.pending = this.pending.filter((slice) => !matches(slice))
    return removed
  }

  #stateOf(part: Slices): RunState {
    const { reader, hasRunFailed, senderOf } = this.#context
    // A failed consumer rejoins its group only after the batch has ended, and no transaction can commit until then.
    const mustRelease = ({ partition }: Taken<RecordSlice>) =>
      partition.isLeaving || reader.isEnding() || reader.hasFailure() || hasRunFailed()
    return {
      isLost: () => part.some(isOutdated),
      hasRunFailed,
      isEnding: reader.isEnding,
      send: senderOf(part),
      wait: async (delayMs) => {
        this.busySinceMs = Number.POSITIVE_INFINITY
        const isInterrupted = await reader.waitUntil(
          () => this.pending.some((one) => mustRelease(one) || isOutdated(one)),
          delayMs,
        )
        this.busySinceMs = reader.clock.monotonicMs()
        if (isInterrupted) this.giveBack(mustRelease)
        return !isInterrupted
      },
    }
  }
}

function isOutdated({ partition, progress }: Taken<unknown>): boolean {
  return partition.isLost || progress.isReplacedBySeek
}

/** Returns a slice for each record, so that the commit can stop at any of them. */
function splitSlice(slice: Taken<RecordSlice>): Slices {
  const { item, progress } = slice
  if (item.records.length === 1) return [slice]
  progress.split(item.records.map(({ offset }) => offset))
  return item.records.map((record) => ({
    ...slice,
    offset: record.offset,
    item: { ...item, records: [record], nextOffset: record.offset + 1 },
  }))
}
