import { KafkaError } from '@ottla/protocol'
import { BatchCursor } from '@ottla/protocol/record'
import type { Partition } from '../replica/partition.ts'
import type { FetchResult, Replicas } from '../replica/replicas.ts'
import type { Span } from './deliveries.ts'

export interface LogSpan extends Span {
  /** The whole batch; absent for a gap. */
  readonly bytes?: Uint8Array
}

export interface LogRead {
  /**
   * The batches, and the gaps between them, in order from the requested offset. Empty if the log has no batch there
   * yet.
   */
  readonly spans: readonly LogSpan[]
  /** The read result that owns the memory of the batches in `spans`, until it is released. */
  readonly result: FetchResult
}

/**
 * The owner id for log reads by share partitions. No connection has this id. These reads never wait, so they never have
 * to be cancelled.
 */
const NO_OWNER = -1
const FIRST_RECORD_BYTES = 256

/** Remote storage has not delivered the records in time. They still exist, and a later read will return them. */
export class RemoteReadPending extends KafkaError {
  constructor() {
    super('REQUEST_TIMED_OUT', 'remote storage has not delivered the records yet')
  }
}

/** Reads the log for one share partition, sizing each read to the number of records wanted. */
export class PartitionReader {
  readonly #replicas: Pick<Replicas, 'fetch' | 'release'>
  readonly #partition: Partition
  readonly #leaderEpoch: number
  readonly #isReadCommitted: () => boolean
  /** The estimated bytes per offset, from the last read. */
  #recordBytes = FIRST_RECORD_BYTES
  /** Remembers that compaction removed the last batches, so there is nothing from `offset` on until the log grows. */
  #emptyTail = { offset: 0, endOffset: -1 }

  constructor(replicas: Pick<Replicas, 'fetch' | 'release'>, partition: Partition, isReadCommitted: () => boolean) {
    this.#replicas = replicas
    this.#partition = partition
    this.#leaderEpoch = partition.leaderEpoch
    this.#isReadCommitted = isReadCommitted
  }

  /** Whether a read at this offset may find a batch. */
  has(offset: number): boolean {
    const endOffset = this.#endOffset
    return offset < endOffset && !(endOffset === this.#emptyTail.endOffset && offset >= this.#emptyTail.offset)
  }

  /**
   * Reads at least one batch, if there is one. Returns no spans if `offset` is below the log start offset, and rejects
   * with a `KafkaError` on other errors.
   */
  async read(offset: number, recordCount: number, bytesMax: number): Promise<LogRead> {
    const { topicId, partition } = this.#partition
    const endOffset = this.#endOffset
    const maxBytes = Math.max(1, Math.min(bytesMax, Math.ceil(recordCount * this.#recordBytes)))
    const asked = { topicId, partition, currentLeaderEpoch: this.#leaderEpoch, lastFetchedEpoch: -1, maxBytes }
    const results = await this.#replicas.fetch({
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes,
      ownerId: NO_OWNER,
      reader: { kind: 'consumer', isolation: this.#isReadCommitted() ? 'read-committed' : 'read-uncommitted' },
      partitions: [{ ...asked, fetchOffset: offset }],
    })
    const result = results[0]!
    if (offset < this.#partition.log.servedStartOffset) return { spans: [], result }
    if (result.errorName === 'REPLICA_NOT_AVAILABLE') throw new RemoteReadPending()
    if (result.errorName !== 'NONE') throw new KafkaError(result.errorName)
    const spans = spansOf(result, offset)
    const last = spans.at(-1)
    if (last !== undefined) this.#recordBytes = last.bytes!.length / (last.last - last.first + 1)
    else if (result.endOffset < 0) throw new RemoteReadPending()
    else this.#emptyTail = { offset, endOffset }
    return { spans, result }
  }

  release({ result }: LogRead): void {
    this.#replicas.release([result])
  }

  get #endOffset(): number {
    const { log } = this.#partition
    return this.#isReadCommitted() ? log.lastStableOffset : log.highWatermark
  }
}

function spansOf({ records, abortedTransactions }: FetchResult, offset: number): LogSpan[] {
  const spans: LogSpan[] = []
  const toAbort = (abortedTransactions ?? []).toSorted((one, other) => other.firstOffset - one.firstOffset)
  const aborting = new Set<number>()
  let next = offset
  for (const chunk of records) {
    const cursor = new BatchCursor(chunk)
    while (cursor.moveNext()) {
      const { view } = cursor
      const last = view.lastOffset
      if (last < next) continue
      // A compressed message in the old formats does not record its first offset.
      const first = view.magic < 2 ? next : view.baseOffset
      if (first > next) spans.push({ first: next, last: first - 1, isVoid: true })
      while (toAbort.length > 0 && toAbort.at(-1)!.firstOffset <= last) aborting.add(toAbort.pop()!.producerId)
      if (view.isControl) aborting.delete(view.producerId)
      const isAborted = view.isTransactional && aborting.has(view.producerId)
      spans.push({ first, last, isVoid: view.isControl || isAborted || view.recordCount === 0, bytes: view.batchBytes })
      next = last + 1
    }
  }
  return spans
}
