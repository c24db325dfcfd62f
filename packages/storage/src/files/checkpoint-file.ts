import { type Disk, DiskError, type Logger, overwriteContent } from '@ottla/platform'
import { partitionKey } from '../partition-key.ts'
import { readTextFile, replaceFile } from './atomic-file.ts'
import { formatOffsetCheckpoint, type OffsetCheckpointEntry, parseOffsetCheckpoint } from './checkpoint.ts'
import { joinPath } from './disk-layout.ts'

/** `noRoom` is the error of a write that could only lower the offsets in the old file. */
interface Outcome {
  readonly noRoom?: DiskError
}

/**
 * Writes one checkpoint file of a log directory. Only one write runs at a time. All requests that arrive during a write
 * are served by one following write, which collects the offsets when it starts.
 */
export class CheckpointFile {
  readonly #disk: Disk
  readonly #directory: string
  readonly #name: string
  readonly #collect: () => OffsetCheckpointEntry[]
  #written: string | undefined
  /** The partitions that the file on disk may contain. */
  #mentioned: ReadonlySet<string>
  #running: Promise<Outcome> | undefined
  #next: Promise<Outcome> | undefined

  constructor(options: {
    readonly disk: Disk
    readonly directory: string
    readonly name: string
    readonly collect: () => OffsetCheckpointEntry[]
    /** The content of the file at startup. */
    readonly found: CheckpointContent
  }) {
    this.#disk = options.disk
    this.#directory = options.directory
    this.#name = options.name
    this.#collect = options.collect
    this.#mentioned = new Set(options.found.keys())
  }

  /** Writes the current offsets, unless they are unchanged since the last write. */
  async write(): Promise<void> {
    const { noRoom } = await this.#schedule()
    if (noRoom !== undefined) throw noRoom
  }

  /** Ensures that no offset in the file is above its current value. Unlike `write`, this works on a full disk. */
  async lower(): Promise<void> {
    await this.#schedule()
  }

  /**
   * Ensures that the file has no entry for a deleted partition. Checkpoints identify topics only by name, so after a
   * crash a stale entry would apply to a recreated topic.
   */
  async forget(topic: string, partition: number): Promise<void> {
    if (this.#mentioned.has(partitionKey(topic, partition))) await this.write()
  }

  #schedule(): Promise<Outcome> {
    if (this.#running === undefined) {
      this.#running = this.#run().finally(() => {
        this.#running = undefined
      })
      return this.#running
    }
    const start = () => {
      this.#next = undefined
      return this.#schedule()
    }
    this.#next ??= this.#running.then(start, start)
    return this.#next
  }

  async #run(): Promise<Outcome> {
    const entries = this.#collect()
    const text = formatOffsetCheckpoint(entries)
    if (text === this.#written) return {}
    const mentioned = new Set(entries.map(({ topic, partition }) => partitionKey(topic, partition)))
    this.#written = undefined
    this.#mentioned = new Set([...this.#mentioned, ...mentioned])
    try {
      await replaceFile(this.#disk, this.#directory, this.#name, text)
    } catch (error) {
      if (error instanceof DiskError && error.kind === 'full' && !error.operation.startsWith('sync')) {
        await lowerInPlace(this.#disk, joinPath(this.#directory, this.#name), toContent(entries))
        return { noRoom: error }
      }
      throw error
    }
    this.#written = text
    this.#mentioned = mentioned
    return {}
  }
}

/**
 * Overwrites the offsets that are too high with as many digits, which needs no new space. Deleting the file would not
 * do: without its recovery point, recovery cannot tell lost records from the gaps in a formerly compacted log.
 */
async function lowerInPlace(disk: Disk, path: string, offsets: CheckpointContent): Promise<void> {
  const text = (await readTextFile(disk, path)) ?? ''
  // A crash can mix old and new digits. Once the first changed digit is durable, every mix is below the old offset.
  for (const isWhole of [false, true]) {
    const lowered = text.replace(/^(\S+) (\d+) (\d+)$/gm, (line, topic: string, partition: string, old: string) => {
      const offset = offsetIn(offsets, topic, Number(partition))
      if (offset >= Number(old)) return line
      const digits = String(offset).padStart(old.length, '0')
      const count = isWhole ? old.length : [...digits].findIndex((digit, index) => digit !== old[index]) + 1
      return `${topic} ${partition} ${digits.slice(0, count)}${old.slice(count)}`
    })
    if (lowered !== text) await overwriteContent(disk, path, new TextEncoder().encode(lowered))
  }
}

/** Offsets by partition key. Read them with `offsetIn`. */
export type CheckpointContent = ReadonlyMap<string, number>

/** The empty content that represents a missing or corrupt checkpoint file. */
export const LOST_CHECKPOINT: CheckpointContent = new Map()

/** Returns a partition's checkpointed offset, or 0 if it has no entry. */
export function offsetIn(content: CheckpointContent, topic: string, partition: number): number {
  return content.get(partitionKey(topic, partition)) ?? 0
}

/** Returns the entries of an offset checkpoint, or undefined if the file is missing, empty or malformed. */
export async function readCheckpointEntries(
  disk: Disk,
  logger: Logger,
  path: string,
): Promise<OffsetCheckpointEntry[] | undefined> {
  const text = await readTextFile(disk, path)
  // Kafka creates its checkpoint files empty, and they stay empty until it has an offset to store.
  if (text === undefined || text === '') return undefined
  const entries = parseOffsetCheckpoint(text)
  if (entries === undefined) logger.warn({ path }, 'checkpoint is damaged')
  return entries
}

export async function readCheckpoint(
  disk: Disk,
  logger: Logger,
  directory: string,
  name: string,
): Promise<CheckpointContent> {
  const entries = await readCheckpointEntries(disk, logger, joinPath(directory, name))
  return entries === undefined ? LOST_CHECKPOINT : toContent(entries)
}

function toContent(entries: readonly OffsetCheckpointEntry[]): CheckpointContent {
  return new Map(entries.map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]))
}
