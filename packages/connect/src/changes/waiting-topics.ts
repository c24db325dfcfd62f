import type { PartitionOffset, SinkContext, TopicPartition } from '../define/connector.ts'
import type { SinkRecord } from '../record.ts'
import { isSamePartition, positionOf } from './held-offsets.ts'
import { stopNoteOf } from './stopped-topics.ts'
import type { TableBlockedError } from './table-mismatch.ts'
import { TableWaits } from './table-waits.ts'

const RETRY_MS = 3000
/** A topic that has to wait again fetches its records again, so only a few continue at a time. */
const TURNS_MAX = 8

/** The topics whose next record has to change a table that a reader holds on to. Their records stay in Kafka meanwhile. */
export class WaitingTopics {
  readonly status: TableWaits
  readonly #context: SinkContext
  /** Tells for each topic whether it is time for another attempt. */
  readonly #paused = new Map<string, () => boolean>()
  /** The topics that only wait for their turn, the oldest first. */
  readonly #postponed = new Set<string>()
  /** Where the partitions of both kinds of topic continue. */
  readonly #positions = new Map<string, PartitionOffset[]>()

  constructor(context: SinkContext) {
    this.#context = context
    this.status = new TableWaits(context)
  }

  covers({ originalTopic }: Pick<SinkRecord, 'originalTopic'>): boolean {
    return this.#positions.has(originalTopic)
  }

  /** Returns whether the record's topic waits. If so, the record is delivered again, whichever partition it is from. */
  leave(record: SinkRecord): boolean {
    if (!this.covers(record)) return false
    this.#hold(record)
    return true
  }

  /** Leaves a record and the rest of its topic to a later batch. */
  postpone(record: SinkRecord): void {
    this.#hold(record)
    this.#postponed.add(record.originalTopic)
  }

  async wait(record: SinkRecord, { message, isBrief, isOver }: TableBlockedError): Promise<void> {
    const context = this.#context
    const { topic, offset } = positionOf(record)
    this.#hold(record)
    const { clock } = context.platform
    const retryAtMs = clock.monotonicMs() + RETRY_MS
    this.#paused.set(topic, isOver ?? (() => clock.monotonicMs() >= retryAtMs))
    // A lasting obstacle is a gap. A change with `isOver` is the sink's own work, but may be a retry that fails again.
    const isHindered = isOver === undefined || this.status.tables.includes(topic)
    if (isBrief && isHindered) this.status.add(topic, `the table for the topic ${topic} waits: ${message}`)
    else this.status.end(topic)
    if (isBrief) return context.logger.info({ topic, reason: message }, 'a table waits')
    const note = await context.notes?.read(stopNoteOf(topic))
    if (note?.waits_at === offset && note.waits_for === message) return
    // Another object is in the way now. An open gap would take this report for a repeat, and keep its message.
    if (note?.waits_at === offset) await context.closeGaps?.({ subjects: [topic], code: 'TABLE_BLOCKED' })
    context.reportGap?.({
      code: 'TABLE_BLOCKED',
      subject: topic,
      at: offset,
      detail: `the table for the topic ${topic} waits, because an object in the target prevents a migration: ${message}`,
    })
    await context.notes?.store(stopNoteOf(topic), { offset: null, ...note, waits_at: offset, waits_for: message })
  }

  /** Withdraws the report of a wait, which an earlier task may have made. */
  async finish({ originalTopic: topic }: SinkRecord): Promise<void> {
    const { waits_at, waits_for: _, ...note } = (await this.#context.notes?.read(stopNoteOf(topic))) ?? {}
    if (waits_at === undefined) return
    await this.#context.closeGaps?.({ subjects: [topic], code: 'TABLE_BLOCKED' })
    await this.#context.notes?.store(stopNoteOf(topic), note)
  }

  /** Call it only after a batch, whose later records would otherwise overtake the one that waits. */
  retryDue(batch: readonly SinkRecord[] = []): void {
    for (const topic of this.status.tables)
      if (!this.covers({ originalTopic: topic }) && batch.some(({ originalTopic }) => originalTopic === topic))
        this.status.end(topic)
    for (const [topic, isDue] of this.#paused) if (isDue()) this.#resume(topic)
    for (const topic of [...this.#postponed].slice(0, TURNS_MAX)) this.#resume(topic)
  }

  release(partitions: readonly TopicPartition[]): void {
    for (const { topic } of partitions) {
      this.#resume(topic, partitions)
      this.status.end(topic)
    }
  }

  #hold(record: SinkRecord): void {
    const position = positionOf(record)
    const held = this.#positions.get(position.topic) ?? []
    if (held.some((one) => isSamePartition(one, position))) return
    this.#context.pause([position])
    this.#context.seek([position])
    this.#positions.set(position.topic, [...held, position])
  }

  #resume(topic: string, released: readonly TopicPartition[] = []): void {
    const held = this.#positions.get(topic) ?? []
    const kept = held.filter((one) => !released.some((other) => isSamePartition(one, other)))
    if (kept.length > 0) this.#context.resume(kept)
    this.#positions.delete(topic)
    this.#paused.delete(topic)
    this.#postponed.delete(topic)
  }
}
