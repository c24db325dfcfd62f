import { ConnectError, type PartitionOffset, type SinkRecord, type TopicPartition } from '@ottla/connect'
import type { Clock } from '@ottla/platform'
import { keyJson } from '../mongodb/json-writer.ts'
import type { DocumentWrite } from './document-changes.ts'

type Write = { readonly record: SinkRecord; readonly change: DocumentWrite }

const RECORDS_MAX = 10_000

const keyOf = (namespace: string, { change }: Write) => `${namespace} ${keyJson.write(change.id)}`
const isFrom = (record: SinkRecord, { topic, partition }: TopicPartition) =>
  record.originalTopic === topic && record.originalPartition === partition

/**
 * The change events that a unique index has rejected. A copy's documents are not all from the same moment: events are
 * repeated, have looked-up documents, and come from several partitions. Later events therefore resolve such a conflict.
 */
export class BlockedWrites {
  readonly #documents = new Map<string, { records: SinkRecord[]; readonly sinceMs: number; readonly reason: string }>()
  readonly #timeoutMs: number
  readonly #clock: Clock

  constructor(timeoutMs: number, clock: Clock) {
    this.#timeoutMs = timeoutMs
    this.#clock = clock
  }

  /** The records to try again, in the order of each document's changes. */
  get records(): SinkRecord[] {
    return [...this.#documents.values()].flatMap(({ records }) => records)
  }

  /** Returns whether the document was blocked already. */
  add(namespace: string, write: Write, reason: string): boolean {
    const known = this.#documents.get(keyOf(namespace, write))
    if (known?.records[0] !== write.record)
      this.#documents.set(keyOf(namespace, write), {
        sinceMs: this.#clock.monotonicMs(),
        ...known,
        records: [write.record],
        reason,
      })
    return known !== undefined
  }

  /** Returns whether a partial update has to wait for an earlier change of its document. */
  queueBehind(namespace: string, write: Write): boolean {
    const records = this.#documents.get(keyOf(namespace, write))?.records
    if (records?.includes(write.record) === false) records.push(write.record)
    return records !== undefined && records[0] !== write.record
  }

  /** Forgets a finished write, and the blocked ones that it has made obsolete. */
  settle(namespace: string, write: Write): void {
    if (this.#documents.size === 0) return
    if (write.change.kind === 'truncate')
      for (const key of this.#documents.keys()) if (key.startsWith(`${namespace} `)) this.#documents.delete(key)
    const records = this.#documents.get(keyOf(namespace, write))?.records
    if (records?.shift() !== write.record || records.length === 0) this.#documents.delete(keyOf(namespace, write))
  }

  limitOffsets(offsets: readonly PartitionOffset[]): PartitionOffset[] {
    const { records } = this
    return offsets.map((given) => ({
      ...given,
      offset: records.reduce(
        (least, one) => (isFrom(one, given) ? Math.min(least, one.originalOffset) : least),
        given.offset,
      ),
    }))
  }

  release(partitions: readonly TopicPartition[]): void {
    for (const [key, { records }] of this.#documents)
      if (partitions.some((partition) => isFrom(records[0]!, partition))) this.#documents.delete(key)
  }

  throwIfOverdue(): void {
    const [oldest] = this.#documents.values()
    if (oldest === undefined) return
    const isOverdue = this.#timeoutMs >= 0 && this.#clock.monotonicMs() - oldest.sinceMs >= this.#timeoutMs
    if (isOverdue || this.records.length > RECORDS_MAX)
      throw new ConnectError(
        `a unique index keeps rejecting a change: ${oldest.reason}. Drop the index, and restart the task`,
      )
  }
}
