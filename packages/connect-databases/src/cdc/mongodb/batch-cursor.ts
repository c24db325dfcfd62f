import type { AbstractCursor } from 'mongodb'
import { readAhead } from '../read-ahead.ts'

export interface Batch {
  readonly documents: Buffer[]
  /** The position of a change stream after the batch. */
  readonly resumeToken: object | undefined
  readonly isLast: boolean
}

/** Reads a cursor in batches of raw documents. The server prepares the next batch while the worker handles one. */
export class BatchCursor {
  readonly #cursor: AbstractCursor<Buffer>
  readonly read = readAhead(
    () => this.#fetch(),
    ({ isLast }) => isLast,
  )

  constructor(cursor: AbstractCursor<Buffer>) {
    this.#cursor = cursor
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
