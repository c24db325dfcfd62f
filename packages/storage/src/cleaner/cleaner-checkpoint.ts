import type { Disk, Logger } from '@ottla/platform'
import type { OffsetCheckpointEntry } from '../files/checkpoint.ts'
import { CheckpointFile, readCheckpointEntries } from '../files/checkpoint-file.ts'
import { joinPath } from '../files/disk-layout.ts'
import { partitionKey } from '../partition-key.ts'

export const CLEANER_OFFSET_CHECKPOINT = 'cleaner-offset-checkpoint'

/** The offset up to which each log in a log directory is clean, stored in Kafka's `cleaner-offset-checkpoint` file. */
export class CleanerCheckpoint {
  readonly #file: CheckpointFile
  readonly #offsets: Map<string, OffsetCheckpointEntry>

  static async read(disk: Disk, logger: Logger, directory: string): Promise<CleanerCheckpoint> {
    const entries = await readCheckpointEntries(disk, logger, joinPath(directory, CLEANER_OFFSET_CHECKPOINT))
    // Without a checkpoint every log counts as dirty, which only costs an extra cleaning round.
    return new CleanerCheckpoint(disk, directory, entries ?? [])
  }

  private constructor(disk: Disk, directory: string, entries: readonly OffsetCheckpointEntry[]) {
    this.#offsets = new Map(entries.map((entry) => [partitionKey(entry.topic, entry.partition), entry]))
    this.#file = new CheckpointFile({
      disk,
      directory,
      name: CLEANER_OFFSET_CHECKPOINT,
      collect: () => [...this.#offsets.values()],
      found: new Map(),
    })
  }

  /** Returns the first dirty offset, or undefined if the log was never cleaned. */
  get(topic: string, partition: number): number | undefined {
    return this.#offsets.get(partitionKey(topic, partition))?.offset
  }

  async set(topic: string, partition: number, offset: number): Promise<void> {
    this.#offsets.set(partitionKey(topic, partition), { topic, partition, offset })
    await this.#file.write()
  }

  /** Removes the entry of a deleted or moved log, so that a new log with the same name starts as dirty. */
  async forget(topic: string, partition: number): Promise<void> {
    if (this.#offsets.delete(partitionKey(topic, partition))) await this.#file.write()
  }

  /** Lowers the checkpoint after a truncation to `offset`, because new records will reuse the later offsets. */
  async truncate(topic: string, partition: number, offset: number): Promise<void> {
    const known = this.get(topic, partition)
    if (known !== undefined && known > offset) await this.set(topic, partition, offset)
  }
}
