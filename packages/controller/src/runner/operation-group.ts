import {
  hasMetadataTransactions,
  type ImagePosition,
  MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
} from '@ottla/metadata'
import { encodeRecords, type PreparedImage } from '@ottla/metadata/log'
import { unreachable } from '@ottla/platform'
import { joinBytes, KafkaError } from '@ottla/protocol'
import type { AppendEnd } from '@ottla/raft'
import type { QueuedOperation } from './operation-queue.ts'

/**
 * A controller operation that has run, failed or timed out. Its caller gets no response until the append to the
 * metadata log has ended.
 */
interface StartedOperation {
  readonly operation: QueuedOperation
  readonly hasRecords: boolean
  /** Resolves or rejects the caller's promise. */
  readonly answer: () => void
}

/**
 * A group of operations whose records are appended together. It holds their batches, the resulting image and the
 * pending responses.
 */
export class OperationGroup {
  /** The image with the records of all operations in the group so far. */
  image: MetadataImage
  sizeBytes = 0
  readonly #delta: MetadataDelta
  readonly #batches: Uint8Array[] = []
  readonly #started: StartedOperation[] = []

  constructor(committed: MetadataImage, position: ImagePosition) {
    this.#delta = new MetadataDelta(committed)
    this.image = this.#delta.image(position)
  }

  get prepared(): PreparedImage {
    const batches = this.#batches.length === 0 ? NOTHING : joinBytes(this.#batches)
    return { batches, image: this.image, delta: this.#delta }
  }

  /**
   * Adds the records of one operation. Throws `KafkaError` if they exceed the size of one change or of the image, and `MetadataError`
   * if they contradict the image.
   */
  add(records: readonly MetadataRecord[], timestampMs: number): void {
    const { offset, epoch, features } = this.image
    const hasTransactions = hasMetadataTransactions(features)
    const place = { baseOffset: offset + 1, epoch, timestampMs }
    const { bytes, recordCount } = encodeRecords(records, { ...place, hasTransactions })
    checkRoom(this.image, records)
    for (const record of records) this.#delta.replay(record)
    this.image = this.#delta.image({ offset: offset + recordCount, epoch, timestampMs })
    this.#batches.push(bytes)
    this.sizeBytes += bytes.length
  }

  begun(operation: StartedOperation): void {
    this.#started.push(operation)
  }

  end(end: AppendEnd): void {
    for (const { operation, hasRecords, answer } of this.#started) {
      switch (end.kind) {
        case 'committed':
          answer()
          break
        case 'refused':
          operation.reject(end.error)
          break
        case 'unknown':
          // A controller operation that wrote no records is safe to retry, even if the records of the operations that
          // were batched with it may not have been committed.
          operation.reject(hasRecords ? operation.whenUnknown(end.error) : end.error)
          break
        default:
          unreachable(end)
      }
    }
  }
}

/** A Map with deletions can fail beyond 2^23 entries. Once committed, such an image would stop every node at each start. */
const ENTRIES_MAX = 8_000_000
const GROWING = ['topicsById', 'configs', 'acls', 'clientQuotas', 'scramCredentials', 'delegationTokens'] as const

function checkRoom(image: MetadataImage, records: readonly MetadataRecord[]): void {
  for (const kind of GROWING) {
    if (image[kind].size + records.length <= ENTRIES_MAX) continue
    const trial = new MetadataDelta(image)
    for (const record of records) trial.replay(record)
    if (trial.image(image)[kind].size <= Math.max(ENTRIES_MAX, image[kind].size)) continue
    throw new KafkaError(
      'POLICY_VIOLATION',
      `the metadata holds at most ${ENTRIES_MAX} entries in ${kind}; delete some first`,
    )
  }
}

const NOTHING = new Uint8Array(0)
