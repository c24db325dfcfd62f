import { createHash } from 'node:crypto'
import type { ConsumedRecord } from '@ottla/client'
import type { Timer } from '@ottla/platform'
import type { TaskScope } from '../task-scope.ts'
import { keyOf, type SinkPartition, type SinkPartitions } from './sink-partitions.ts'

/** For each partition. Beyond that, a dead letter can be written again, and a replay leaves it out. */
const LETTERS_MAX = 1_000
/** Shorter than the time that a task gets to stop, so that an abandoned task has stored its notes. */
const STORE_DELAY_MS = 1_000

/** The offsets of records, by their digests. */
type Letters = Map<string, number>

/**
 * The dead letters of a sink's uncommitted records. Those records are delivered again after a restart, a rebalance or a
 * failed flush, and must not get a second dead letter. The worker keeps the list in the connector's notes.
 */
export class WrittenLetters {
  readonly #scope: TaskScope
  readonly #partitions: SinkPartitions
  /** Identifies the dead letter topic, because another topic does not have the letters. */
  readonly #target: string
  readonly #letters = new Map<string, Letters>()
  readonly #changed = new Set<string>()
  #timer: Timer | undefined

  constructor(scope: TaskScope, partitions: SinkPartitions, target: string) {
    this.#scope = scope
    this.#partitions = partitions
    this.#target = target
    scope.onClose(() => this.#timer?.cancel())
  }

  async open(states: readonly SinkPartition[]): Promise<void> {
    const notes = await this.#scope.host.readNotes({ kind: 'dead-letters', isFresh: true })
    for (const key of states.map(keyOf)) this.#letters.set(key, new Map(Object.entries(notes.get(key) ?? {})))
  }

  has(record: ConsumedRecord): boolean {
    return this.#letters.get(keyOf(record))?.has(this.#digest(record)) ?? false
  }

  /** Call it once the brokers have acknowledged the record's dead letter. */
  add(record: ConsumedRecord): void {
    const letters = this.#letters.get(keyOf(record))
    if (letters === undefined) return
    letters.set(this.#digest(record), record.offset)
    if (letters.size > LETTERS_MAX) letters.delete(letters.keys().next().value!)
    this.#noteChange(keyOf(record))
  }

  forgetCommitted(): void {
    for (const state of this.#partitions.all) {
      const letters = this.#letters.get(keyOf(state))
      for (const [digest, offset] of letters ?? []) {
        if (offset >= (state.committed ?? 0)) continue
        letters!.delete(digest)
        this.#noteChange(keyOf(state))
      }
    }
  }

  /** Leaves the lists to the next owners of the partitions. */
  async close(states: readonly SinkPartition[]): Promise<void> {
    this.forgetCommitted()
    const stored = this.#store()
    for (const state of states) this.#letters.delete(keyOf(state))
    await stored
  }

  #noteChange(key: string): void {
    this.#changed.add(key)
    if (!this.#scope.isClosed) this.#timer ??= this.#scope.clock.setTimer(STORE_DELAY_MS, () => void this.#store())
  }

  async #store(): Promise<void> {
    this.#timer?.cancel()
    this.#timer = undefined
    if (this.#changed.size === 0 || this.#scope.isClosed) return
    const changes = [...this.#changed].map((key) => {
      const letters = this.#letters.get(key)!
      return [key, letters.size === 0 ? null : Object.fromEntries(letters)]
    })
    this.#changed.clear()
    await this.#scope.storeNotes('dead-letters', Object.fromEntries(changes))
  }

  /** Covers the content too, because a truncated or re-created topic has other records at the same offsets. */
  #digest({ offset, timestampMs, key, value }: ConsumedRecord): string {
    const hash = createHash('sha256').update(
      `${this.#target} ${offset} ${timestampMs} ${key?.length} ${value?.length} `,
    )
    for (const bytes of [key, value]) if (bytes) hash.update(bytes)
    return hash.digest().toString('base64url', 0, 12)
  }
}
