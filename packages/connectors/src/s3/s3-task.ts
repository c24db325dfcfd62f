import {
  type PartitionOffset,
  RetriableError,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from '@ottla/connect'
import { reportBadRecord } from '../records/bad-record.ts'
import { S3Bucket, UploadGoneError } from './bucket.ts'
import { allSettled, PartitionWriter, type WriterParts } from './partition-writer.ts'
import { partitionerOf } from './partitioner.ts'
import { recordParts } from './record-parts.ts'
import type { S3Settings } from './settings.ts'

export class S3Task implements SinkTask {
  readonly identifiesByOffset = true
  readonly #parts: WriterParts
  readonly #context: SinkContext
  readonly #writers = new Map<string, PartitionWriter>()
  /** The partitions that the current `put` has rewound. The worker delivers their records again. */
  readonly #rewound = new Set<string>()

  static async start(settings: S3Settings, context: SinkContext): Promise<S3Task> {
    const { clock } = context.platform
    const parts = await recordParts(settings)
    const bucket = new S3Bucket(settings, context)
    await bucket.check().catch((error: unknown) => {
      bucket.close()
      throw error
    })
    return new S3Task({ settings, bucket, parts, clock, partitioner: partitionerOf(settings, context) }, context)
  }

  private constructor(parts: WriterParts, context: SinkContext) {
    this.#parts = parts
    this.#context = context
  }

  /** Pending uploads are finished before new records are accepted, which bounds memory use. */
  async put(records: readonly SinkRecord[]): Promise<void> {
    this.#rewound.clear()
    for (const writer of this.#writers.values()) writer.rotateIfDue()
    await this.#upload()
    for (const record of records) {
      const writer = this.#writerOf(record)
      if (writer === undefined) continue
      if (record.originalOffset < writer.nextOffset) continue
      try {
        writer.add(record)
      } catch (error) {
        await reportBadRecord(this.#context, record, error)
      }
      writer.nextOffset = record.originalOffset + 1
    }
    await this.#upload()
  }

  preCommit(offsets: readonly PartitionOffset[]): PartitionOffset[] {
    return offsets.flatMap((taken) => {
      const writer = this.#writers.get(idOf(taken))
      // After a failed `put`, the partition's writer may hold records beyond the offset that the worker proposes to
      // commit. Commit nothing in that case, because a committed offset must be at the boundary between two files,
      // never inside a file.
      if (writer === undefined || writer.nextOffset > taken.offset) return []
      const offset = writer.isEmpty ? taken.offset : writer.storedOffset
      return offset === undefined ? [] : [{ ...taken, offset }]
    })
  }

  async drain(partitions: readonly TopicPartition[]): Promise<void> {
    for (const partition of partitions) this.#writers.get(idOf(partition))?.rotate()
    await this.#upload()
  }

  async close(partitions: readonly TopicPartition[]): Promise<void> {
    const closing = partitions.map(idOf).map((id) => {
      const writer = this.#writers.get(id)
      this.#writers.delete(id)
      return writer?.discard()
    })
    await Promise.all(closing)
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#writers.values()].map((writer) => writer.discard()))
    this.#parts.bucket.close()
  }

  #writerOf({ originalTopic: topic, originalPartition: partition }: SinkRecord): PartitionWriter | undefined {
    const id = idOf({ topic, partition })
    if (!this.#writers.has(id) && !this.#rewound.has(id))
      this.#writers.set(id, new PartitionWriter(this.#parts, { topic, partition }))
    return this.#writers.get(id)
  }

  /**
   * Reads a partition's open records again after the store has lost one of their uploads, whose sent parts are no longer
   * in memory. The new objects overwrite any that were completed.
   */
  async #rewind(writer: PartitionWriter, error: unknown): Promise<void> {
    if (!(error instanceof UploadGoneError)) throw error
    const position = { ...writer.source, offset: writer.firstOpenOffset }
    this.#context.logger.warn({ error, ...position }, 'an upload cannot be completed; writing its records again')
    this.#rewound.add(idOf(position))
    this.#context.seek([position])
    await this.close([position])
  }

  async #upload(): Promise<void> {
    const waiting = [...this.#writers.values()].filter(({ hasUploads }) => hasUploads)
    if (waiting.length === 0) return
    try {
      await allSettled(waiting.map((writer) => writer.upload().catch((error: unknown) => this.#rewind(writer, error))))
    } catch (error) {
      if (error instanceof RetriableError) this.#context.timeout(this.#parts.settings['retry.backoff.ms'])
      throw error
    }
    this.#context.requestCommit()
  }
}

function idOf({ topic, partition }: TopicPartition): string {
  return `${partition} ${topic}`
}
