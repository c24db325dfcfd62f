import type { StreamRecord } from '../../record.ts'
import type { AheadRecord } from '../../runtime/calls/ahead-record.ts'
import { sizeOfInput } from '../../runtime/input-record.ts'
import type { RecordToProcess } from '../../runtime/task-host.ts'
import { FeedCursor } from './feed-cursor.ts'

/** A record that was read ahead, with the position from which it would be fetched again. */
export interface AheadEntry {
  readonly bare: RecordToProcess
  /** Undefined if the source has skipped the record. */
  readonly record: StreamRecord<unknown, unknown> | undefined
  readonly ahead: AheadRecord
  readonly leaderEpoch: number
  readonly topicId: string | undefined
}

/** A cursor whose position stays at the first record that the task has not processed, while it reads further ones. */
export class AheadCursor extends FeedCursor {
  sizeBytes = 0
  readonly #entries: AheadEntry[] = []

  get first(): AheadEntry | undefined {
    return this.#entries[0]
  }

  get count(): number {
    return this.#entries.length
  }

  override get offset(): number | undefined {
    return this.first?.bare.offset ?? super.offset
  }

  override get leaderEpoch(): number {
    return this.first?.leaderEpoch ?? super.leaderEpoch
  }

  override get topicId(): string | undefined {
    return this.first === undefined ? super.topicId : this.first.topicId
  }

  override peek(): RecordToProcess | undefined {
    return this.first?.bare
  }

  override pass(): void {
    this.sizeBytes -= sizeOfInput(this.#entries.shift()!.bare)
  }

  /** Returns the first fetched record that has not been read ahead. */
  peekAhead(): RecordToProcess | undefined {
    return super.peek()
  }

  /** Consumes the record of `peekAhead`, and keeps it until `pass`. */
  keep(record: AheadEntry['record'], ahead: AheadRecord): void {
    const bare = super.peek()!
    this.#entries.push({ bare, record, ahead, leaderEpoch: super.leaderEpoch, topicId: super.topicId })
    this.sizeBytes += sizeOfInput(bare)
    super.pass()
  }
}
