import { PRIORITY_MAX, readDueMs, readPriority } from '@ottla/protocol/internal/job-headers'
import type { RecordView } from '@ottla/protocol/record'
import type { ShareGroupConfig } from '../coordinator/share-group-config.ts'

type Settings = Pick<ShareGroupConfig, 'delayMs' | 'readsDelayHeaders' | 'readsPriorityHeader' | 'priorityKeyPrefixes'>

/** Computes each record's due time and priority from a group's settings. */
export class RecordRules {
  readonly #settings: Settings
  readonly #prefixes: readonly Uint8Array[]

  constructor(settings: Settings) {
    const encoder = new TextEncoder()
    this.#settings = settings
    this.#prefixes = settings.priorityKeyPrefixes.map((prefix) => encoder.encode(prefix))
  }

  /** Priorities are numbered from 0, the highest. The header decides first, and then the key. */
  get lowestPriority(): number {
    return (this.#settings.readsPriorityHeader ? 2 * PRIORITY_MAX + 1 : 1) * (this.#prefixes.length + 1) - 1
  }

  /** Whether the given settings would produce the same rules. */
  follows(other: Settings): boolean {
    const own = this.#settings
    if (own === other) return true
    return (
      own.delayMs === other.delayMs &&
      own.readsDelayHeaders === other.readsDelayHeaders &&
      own.readsPriorityHeader === other.readsPriorityHeader &&
      own.priorityKeyPrefixes.join() === other.priorityKeyPrefixes.join()
    )
  }

  /** Returns the record's due time, or 0 if it has no delay. */
  dueMsOf(record: RecordView): number {
    const { delayMs, readsDelayHeaders } = this.#settings
    return readDueMs(readsDelayHeaders ? record.headers : [], record.timestamp, delayMs)
  }

  priorityOf(record: RecordView): number {
    const { length } = this.#prefixes
    const key = length === 0 ? null : record.key
    const index = key === null ? -1 : this.#prefixes.findIndex((prefix) => prefix.every((byte, at) => key[at] === byte))
    const level = this.#settings.readsPriorityHeader ? PRIORITY_MAX - readPriority(record.headers) : 0
    return level * (length + 1) + (index === -1 ? length : index)
  }
}
