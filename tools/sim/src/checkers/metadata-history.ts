import type { MetadataLog } from '@ottla/broker/testing'
import { batches } from '@ottla/protocol/record'
import type { LogStore } from '@ottla/raft'
import { demand } from './violation.ts'

interface WrittenBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly bytes: Uint8Array
}

/**
 * Every batch ever appended to a metadata log, including those that the log has deleted. Replaying the history must
 * give the same image as a snapshot plus the rest of the log.
 */
export class MetadataHistory {
  #batches: WrittenBatch[] = []
  /** Records below this offset must survive a power loss. */
  durableEnd = 0
  /** Whether power was lost since the log was last checked. */
  #hasLostPower = false

  get endOffset(): number {
    return (this.#batches.at(-1)?.lastOffset ?? -1) + 1
  }

  /** Wraps the quorum's log store to record every append and flush. */
  watched(store: LogStore): LogStore {
    return changed(store, {
      append: async (bytes: Uint8Array) => {
        this.#note(bytes)
        await store.append(bytes)
      },
      flush: async () => {
        const { endOffset } = store
        await store.flush()
        this.durableEnd = Math.max(this.durableEnd, endOffset)
      },
    })
  }

  /** Returns a view of the log with its full history and no snapshots. */
  whole(log: MetadataLog): MetadataLog {
    return changed(log, {
      startOffset: 0,
      listSnapshots: () => Promise.resolve([]),
      read: (offset: number) => this.#read(offset),
    })
  }

  lostPower(): void {
    this.#hasLostPower = true
  }

  /** Records the log end offset after a restart and drops the batches that were lost. */
  cut(endOffset: number): void {
    demand(
      endOffset >= this.durableEnd,
      () => `the log ends at ${endOffset}, and all up to ${this.durableEnd} was synced`,
    )
    this.#batches = this.#batches.filter(({ lastOffset }) => lastOffset < endOffset)
    demand(this.endOffset === endOffset, () => `the log ends at ${endOffset}, and no batch ended there`)
    // Records that survive a power loss are on disk. Records that survive a kill may be only in the page cache.
    if (this.#hasLostPower) this.durableEnd = endOffset
    this.#hasLostPower = false
  }

  #note(bytes: Uint8Array): void {
    for (const view of batches(bytes.slice())) {
      const { baseOffset, lastOffset, batchBytes } = view
      demand(baseOffset === this.endOffset, () => `a batch was appended at ${baseOffset}, after ${this.endOffset}`)
      this.#batches.push({ baseOffset, lastOffset, bytes: batchBytes })
    }
  }

  async *#read(offset: number): AsyncIterable<Uint8Array> {
    for (const { lastOffset, bytes } of this.#batches) if (lastOffset >= offset) yield bytes
  }
}

/** Returns a view of the log with some members overridden. The log's own methods see the overrides too. */
function changed<Log extends object>(log: Log, changes: Partial<Record<keyof Log, unknown>>): Log {
  const descriptors = Object.fromEntries(Object.entries(changes).map(([name, value]) => [name, { value }]))
  return Object.create(log, descriptors) as Log
}
