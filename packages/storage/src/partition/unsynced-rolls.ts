import type { LogEnvironment } from '../environment.ts'
import { joinPath, UNSYNCED_ROLLS_MARK } from '../files/disk-layout.ts'

/**
 * An empty marker file that tells recovery to treat a gap between unsynced segments as lost data.
 *
 * A log that is not compacted rolls without syncing the previous segment, so a power loss can remove records from its
 * middle. Recovery cannot rely on `cleanup.policy`, because the topic may have been switched to `compact` since, even
 * while the broker was down.
 *
 * Call `set` and `clear` within the log's `fileWork` queue.
 */
export class UnsyncedRollsMark {
  readonly #environment: LogEnvironment
  readonly #folder: string
  #isSet: boolean

  constructor(environment: LogEnvironment, folder: string, isSet: boolean) {
    this.#environment = environment
    this.#folder = folder
    this.#isSet = isSet
  }

  get isSet(): boolean {
    return this.#isSet
  }

  /**
   * Durably creates the marker file, which tells recovery that a rolled segment may not be synced. The file must exist
   * before the new segment does.
   */
  async set(): Promise<void> {
    if (this.#isSet) return
    const { disk } = this.#environment
    const file = await disk.open(joinPath(this.#folder, UNSYNCED_ROLLS_MARK), 'create')
    await file.close()
    await disk.syncDirectory(this.#folder)
    this.#isSet = true
  }

  /**
   * Removes the marker file. Call it only when all inactive segments are synced, and before the log gets a legitimate
   * offset gap, which recovery would otherwise treat as lost data.
   */
  async clear(): Promise<void> {
    if (!this.#isSet) return
    // Clear the in-memory flag before removing the marker file, so that a concurrent segment roll creates the file
    // again.
    this.#isSet = false
    const { disk } = this.#environment
    await disk.remove(joinPath(this.#folder, UNSYNCED_ROLLS_MARK))
    await disk.syncDirectory(this.#folder)
  }
}
