import type { LogEnvironment } from '../environment.ts'
import { joinPath, UNSYNCED_ROLLS_MARK } from '../files/disk-layout.ts'

/**
 * An empty file that tells recovery that a gap between unsynced segments is a hole.
 *
 * A log that is not compacted creates the next segment without syncing the last, so a loss of power can take records from its middle.
 * `cleanup.policy` cannot tell recovery so: the topic may have been switched to `compact` since, even while the broker was down.
 *
 * Both calls belong into the log's `fileWork` queue.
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

  /** Must be durable before the new segment exists. */
  async set(): Promise<void> {
    if (this.#isSet) return
    const { disk } = this.#environment
    const file = await disk.open(joinPath(this.#folder, UNSYNCED_ROLLS_MARK), 'create')
    await file.close()
    await disk.syncDirectory(this.#folder)
    this.#isSet = true
  }

  /** Only when every segment that has a successor is synced, and before the log gets a gap that is not a hole. */
  async clear(): Promise<void> {
    if (!this.#isSet) return
    // First, so that a roll that begins meanwhile sets it again.
    this.#isSet = false
    const { disk } = this.#environment
    await disk.remove(joinPath(this.#folder, UNSYNCED_ROLLS_MARK))
    await disk.syncDirectory(this.#folder)
  }
}
