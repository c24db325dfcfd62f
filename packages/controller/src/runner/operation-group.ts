import {
  hasMetadataTransactions,
  type ImagePosition,
  MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
} from '@ottla/metadata'
import { concatenated, encodeRecords, type PreparedImage } from '@ottla/metadata/log'
import { unreachable } from '@ottla/platform'
import type { AppendEnd } from '@ottla/raft'
import type { QueuedOperation } from './operation-queue.ts'

/** An operation that has run, or was too late to. */
interface Begun {
  readonly operation: QueuedOperation
  readonly hasRecords: boolean
  /** Tells the caller what came of it. */
  readonly answer: () => void
}

/** Operations that are appended together: what they have made so far, and what each caller hears when the append has ended. */
export class OperationGroup {
  /** With the records of all operations of the group that have run. */
  image: MetadataImage
  sizeBytes = 0
  readonly #delta: MetadataDelta
  readonly #batches: Uint8Array[] = []
  readonly #begun: Begun[] = []

  constructor(committed: MetadataImage, position: ImagePosition) {
    this.#delta = new MetadataDelta(committed)
    this.image = this.#delta.image(position)
  }

  get prepared(): PreparedImage {
    const batches = this.#batches.length === 0 ? NOTHING : concatenated(this.#batches)
    return { batches, image: this.image, delta: this.#delta }
  }

  /** Throws `KafkaError` for more records than one change can have, and `MetadataError` for those that do not fit the image. */
  add(records: readonly MetadataRecord[], timestampMs: number): void {
    const { offset, epoch, features } = this.image
    const hasTransactions = hasMetadataTransactions(features)
    const place = { baseOffset: offset + 1, epoch, timestampMs }
    const { bytes, recordCount } = encodeRecords(records, { ...place, hasTransactions })
    for (const record of records) this.#delta.replay(record)
    this.image = this.#delta.image({ offset: offset + recordCount, epoch, timestampMs })
    this.#batches.push(bytes)
    this.sizeBytes += bytes.length
  }

  begun(operation: Begun): void {
    this.#begun.push(operation)
  }

  end(end: AppendEnd): void {
    for (const { operation, hasRecords, answer } of this.#begun) {
      switch (end.kind) {
        case 'committed':
          answer()
          break
        case 'refused':
          operation.reject(end.error)
          break
        case 'unknown':
          // A caller whose operation has made no records may ask again, whatever became of those of the others.
          operation.reject(hasRecords ? operation.whenUnknown(end.error) : end.error)
          break
        default:
          unreachable(end)
      }
    }
  }
}

const NOTHING = new Uint8Array(0)
