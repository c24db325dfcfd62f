import type { AbstractCursor } from 'mongodb'

export interface Batch {
  readonly documents: Buffer[]
  /** The position of a change stream after the batch. */
  readonly resumeToken: object | undefined
  readonly isLast: boolean
}

/** Reads a cursor in batches of raw documents. The server prepares the next batch while the worker handles one. */
export class BatchCursor {
  readonly #cursor: AbstractCursor<Buffer>
  #next: Promise<Batch> | undefined

  constructor(cursor: AbstractCursor<Buffer>) {
    this.#cursor = cursor
  }

  async read(): Promise<Batch> {
    const batch = await (this.#next ?? this.#fetch())
    this.#next = batch.isLast ? undefined : this.#fetch()
    // The task may stop before it awaits the result. A failure still reaches the next `read`.
    this.#next?.catch(() => undefined)
    return batch
  }

  close(): Promise<void> {
    return this.#cursor.close()
  }

  async #fetch(): Promise<Batch> {
    const cursor = this.#cursor
    const first = await cursor.tryNext()
    // Only the driver's ChangeStream publishes this token, but that class cannot return raw documents.
    const response = (cursor as unknown as { documents: { postBatchResumeToken: object | null } | null }).documents
    const documents = first === null ? [] : [first, ...cursor.readBufferedDocuments()]
    return { documents, resumeToken: response?.postBatchResumeToken ?? undefined, isLast: cursor.id?.isZero() ?? true }
  }
}
