import { type Disk, DiskError } from '../disk/disk.ts'
import { replaceContent } from '../disk/replace-content.ts'
import type { Logger } from '../logger.ts'
import type { History } from './history.ts'

/** Persists a history across restarts. A read or write failure is only logged: the charts lose their past data. */
export class HistoryFile {
  readonly #path: string
  readonly #disk: Disk
  readonly #logger: Logger
  #saving = Promise.resolve()

  constructor(path: string, { disk, logger }: { readonly disk: Disk; readonly logger: Logger }) {
    this.#path = path
    this.#disk = disk
    this.#logger = logger
  }

  async loadInto(history: History): Promise<void> {
    try {
      await history.restore(await this.#disk.readFile(this.#path))
    } catch (error) {
      if (error instanceof DiskError && error.kind === 'not-found') return
      this.#logger.warn({ file: this.#path, error }, 'a history file cannot be read; the history starts empty')
    }
  }

  save(history: History): Promise<void> {
    this.#saving = this.#saving
      .then(() => this.#write(history))
      .catch((error) => this.#logger.warn({ file: this.#path, error }, 'a history file cannot be saved'))
    return this.#saving
  }

  async #write(history: History): Promise<void> {
    try {
      await replaceContent(this.#disk, this.#path, await history.toBytes())
    } catch (error) {
      // Removes the partly written temporary file, because on a full disk it occupies space that the logs need.
      await this.#disk.remove(`${this.#path}.tmp`)
      throw error
    }
  }
}
