import type { ErrorName } from '@ottla/protocol'
import { BatchCursor, type BatchView, controlRecordType, decodeEndTransactionMarker } from '@ottla/protocol/record'
import type { AppendOutcome, CoordinatorLog } from '../coordinator-log.ts'
import { type LoggedProducer, TransactionalProducers, type TransactionEnd } from '../transactional-producers.ts'

/** An in-memory coordinator log for tests, whose appends can be held back or made to fail. */
export class MemoryCoordinatorLog implements CoordinatorLog {
  batchesMax = 1_048_588
  /** The log's contents, one complete batch per element. */
  readonly batches: Uint8Array[] = []
  endOffset = 0
  /** While true, appends wait until `release` is called. */
  isHeld = false
  readonly #held: (() => void)[] = []
  readonly #producers = new TransactionalProducers()
  #nextError: ErrorName | undefined
  appendCount = 0

  async startOffset(): Promise<number> {
    return 0
  }

  async producers(): Promise<readonly LoggedProducer[]> {
    return [...this.#producers.all()]
  }

  async nextOffset(): Promise<number> {
    return this.endOffset
  }

  batchBytesMax(): number {
    return this.batchesMax
  }

  failNext(errorName: ErrorName): void {
    this.#nextError = errorName
  }

  release(): void {
    this.isHeld = false
    for (const go of this.#held.splice(0)) go()
  }

  async read(offset: number): Promise<readonly Uint8Array[]> {
    const first = this.batches.find((bytes) => {
      const cursor = new BatchCursor(bytes)
      return cursor.moveNext() && cursor.view.lastOffset >= offset
    })
    return first === undefined ? [] : [first]
  }

  async append(bytes: Uint8Array): Promise<AppendOutcome> {
    this.appendCount += 1
    if (this.isHeld) await new Promise<void>((resolve) => this.#held.push(resolve))
    const errorName = this.#nextError
    this.#nextError = undefined
    if (errorName !== undefined) return { errorName, baseOffset: -1 }
    const baseOffset = this.endOffset
    const cursor = new BatchCursor(bytes)
    while (cursor.moveNext()) {
      const rejection = cursor.view.isTransactional ? this.#take(cursor.view) : undefined
      if (rejection !== undefined) return { errorName: rejection, baseOffset: -1 }
      cursor.view.setBaseOffset(this.endOffset)
      this.endOffset = cursor.view.lastOffset + 1
      this.batches.push(cursor.view.batchBytes.slice())
    }
    return { errorName: 'NONE', baseOffset }
  }

  /** Rejects a transactional batch or marker with a stale epoch, as a real log does. */
  #take(view: BatchView): ErrorName | undefined {
    const end = endOf(view)
    const { producerId, producerEpoch } = view
    const rejection =
      end === undefined
        ? this.#producers.validateRecords({ producerId, producerEpoch })
        : this.#producers.validateMarker(end)
    if (rejection !== undefined) return rejection
    if (end === undefined) this.#producers.noteRecords({ producerId, producerEpoch })
    else this.#producers.noteEnd(end)
    return undefined
  }
}

function endOf(view: BatchView): TransactionEnd | undefined {
  if (!view.isControl) return undefined
  const cursor = view.recordCursor()
  if (!cursor.moveNext()) return undefined
  const { key, value } = cursor.toRecord()
  const result = controlRecordType(key)
  if (result !== 'COMMIT' && result !== 'ABORT') return undefined
  const { coordinatorEpoch } = decodeEndTransactionMarker(value)
  return { producerId: view.producerId, producerEpoch: view.producerEpoch, coordinatorEpoch, result }
}
