import type { TableFiles } from '../files/table-files.ts'

const COUNT_MAX = 16
const BYTES_MAX = 8 * 1024 * 1024

/** Writes several files at once, because a store's latency would otherwise dominate a commit with many partitions. */
export class Uploads {
  readonly #files: TableFiles
  readonly #running = new Set<Promise<void>>()
  #sizeBytes = 0
  #failure: { readonly error: unknown } | undefined

  constructor(files: TableFiles) {
    this.#files = files
  }

  /** Starts an upload, and waits until there is room for another. */
  async add(path: string, bytes: Uint8Array): Promise<void> {
    this.#sizeBytes += bytes.length
    const upload = this.#files
      .put(path, bytes)
      .catch((error: unknown) => {
        this.#failure ??= { error }
      })
      .then(() => {
        this.#sizeBytes -= bytes.length
        this.#running.delete(upload)
      })
    this.#running.add(upload)
    while (this.#running.size >= COUNT_MAX || this.#sizeBytes > BYTES_MAX) await Promise.race(this.#running)
    if (this.#failure !== undefined) await this.finish()
  }

  async finish(): Promise<void> {
    await Promise.all(this.#running)
    if (this.#failure !== undefined) throw this.#failure.error
  }
}
