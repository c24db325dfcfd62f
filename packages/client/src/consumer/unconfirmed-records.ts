import type { Logger } from '@ottla/platform'
import type { ConsumerParts } from './consumer-parts.ts'
import type { AssignedPartition } from './fetch/assigned-partition.ts'
import type { Taken } from './fetch/record-source.ts'
import type { TopicPartition } from './offsets/topic-partition.ts'

/**
 * Tracks the records for which a request for more does not prove that they were processed: those at which a loop has
 * exited, and those that were passed to a Node.js stream. Only an explicit commit confirms them.
 */
export class UnconfirmedRecords {
  readonly #parts: ConsumerParts
  readonly #logger: Logger | undefined
  readonly #redelivers: boolean
  readonly #streamedFrom = new WeakMap<object, AssignedPartition>()
  #stream: { readonly mayBuffer: () => boolean; hasWarned?: true } | undefined

  constructor(parts: ConsumerParts, logger: Logger | undefined, redelivers: boolean) {
    this.#parts = parts
    this.#logger = logger
    this.#redelivers = redelivers
  }

  /** Whether the latest reader is a stream. Its last stage may still be working after the stream has ended. */
  get isStreamed(): boolean {
    return this.#stream !== undefined
  }

  /** Declares the current reader a stream. `mayBuffer` returns whether records may not have reached its last stage. */
  beginStream(mayBuffer: () => boolean): void {
    const { groupId, enableAutoCommit } = this.#parts.config
    if (groupId === undefined) return
    if (!enableAutoCommit) this.#stream = { mayBuffer }
    else {
      this.#logger?.warn(
        { groupId },
        'auto-commit can lose records that wait in a stream: set enableAutoCommit: false, and call commit(record) in the last stage',
      )
    }
  }

  /** Rewinds to the records that the previous reader has not committed, if it was a stream. */
  endStream(): void {
    if (this.#stream === undefined) return
    this.#stream = undefined
    for (const partition of this.#parts.assignment.partitions) this.#rewind(partition)
  }

  addStreamed({ item, partition, progress, offset }: Taken<unknown>): void {
    this.#streamedFrom.set(item as object, partition)
    if (progress === partition.progress) partition.holdFrom(offset)
  }

  /** Whether this record's partition was revoked while the record was in a stream, so that it is delivered again. */
  isRevoked(record: object): boolean {
    return this.#streamedFrom.get(record)?.isLost === true
  }

  /** Whether a commit of this record or offset could overwrite that of the partition's next owner. */
  hasMoved(given: TopicPartition): boolean {
    const { assignment, membership } = this.#parts
    return membership() !== undefined && (this.isRevoked(given) || !assignment.has(given))
  }

  /** Called when the application continues after a loop that has exited at this record or batch. */
  addAbandoned({ partition, progress, offset }: Taken<unknown>): void {
    if (progress !== partition.progress || this.isStreamed) return
    const { groupId } = this.#parts.config
    const wasHeld = partition.unconfirmed !== undefined
    partition.holdFrom(offset)
    if (this.#redelivers) this.#rewind(partition)
    else if (groupId !== undefined && !wasHeld && partition.unconfirmed !== undefined) {
      this.#logger?.warn(
        { groupId, topic: partition.topic, partition: partition.partition, offset },
        'continuing after the record at which a loop exited; auto-commit will not pass it. Call commit() if it was processed, or set redeliverUnprocessed: true to get it again',
      )
    }
  }

  /** Called for a `commit` without offsets, which cannot speak for records that the application has not seen yet. */
  confirmAll(): void {
    const { assignment, config } = this.#parts
    if (this.#stream !== undefined && !this.#stream.hasWarned) {
      this.#stream.hasWarned = true
      this.#logger?.warn(
        { groupId: config.groupId },
        'commit() cannot tell which records still wait in a stream, and may commit none: call commit(record) in the last stage',
      )
    }
    if (!this.#stream?.mayBuffer()) for (const partition of assignment.partitions) partition.unconfirmed = undefined
  }

  #rewind(partition: AssignedPartition): void {
    if (partition.unconfirmed === undefined) return
    partition.seek(partition.unconfirmed.from)
    this.#parts.fetcher.pump()
  }
}
