import type { PartitionOffset, SinkContext, TopicPartition } from '../define/connector.ts'
import type { SinkRecord } from '../record.ts'
import { positionOf } from './held-offsets.ts'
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
  readonly #paused = new Map<string, { readonly position: PartitionOffset; readonly isDue: () => boolean }>()
  /** The topics that only wait for their turn, the oldest first. */
  readonly #postponed = new Map<string, PartitionOffset>()

  constructor(context: SinkContext) {
    this.#context = context
    this.status = new TableWaits(context)
  }

  covers({ originalTopic }: Pick<SinkRecord, 'originalTopic'>): boolean {
    return this.#paused.has(originalTopic) || this.#postponed.has(originalTopic)
  }

  /** Leaves a record and the rest of its topic to a later batch. */
  postpone(record: SinkRecord): void {
    const position = positionOf(record)
    this.#context.pause([position])
    this.#context.seek([position])
    this.#postponed.set(position.topic, position)
  }

  async wait(record: SinkRecord, { message, isBrief, isOver }: TableBlockedError): Promise<void> {
    const context = this.#context
    const position = positionOf(record)
    const { topic, offset } = position
    context.pause([position])
    context.seek([position])
    const { clock } = context.platform
    const retryAtMs = clock.monotonicMs() + RETRY_MS
    this.#paused.set(topic, { position, isDue: isOver ?? (() => clock.monotonicMs() >= retryAtMs) })
    // A lasting obstacle is a gap, and a change with `isOver` is the sink's own work.
    if (isBrief && isOver === undefined) this.status.add(topic, `the table of ${topic} waits: ${message}`)
    else this.status.end(topic)
    if (isBrief) return context.logger.info({ topic, reason: message }, 'a table waits')
    const note = await context.notes?.read(stopNoteOf(topic))
    if (note?.waits_at === offset) return
    context.reportGap?.({
      code: 'TABLE_BLOCKED',
      subject: topic,
      at: offset,
      detail: `the table of ${topic} waits, because an object in the target prevents a migration: ${message}`,
    })
    await context.notes?.store(stopNoteOf(topic), { offset: null, ...note, waits_at: offset })
  }

  /** Withdraws the report of a wait, which an earlier task may have made. */
  async finish({ originalTopic: topic }: SinkRecord): Promise<void> {
    const { waits_at, ...note } = (await this.#context.notes?.read(stopNoteOf(topic))) ?? {}
    if (waits_at === undefined) return
    await this.#context.closeGaps?.({ subjects: [topic], code: 'TABLE_BLOCKED' })
    await this.#context.notes?.store(stopNoteOf(topic), note)
  }

  /** Call it only after a batch, whose later records would otherwise overtake the one that waits. */
  retryDue(batch: readonly SinkRecord[] = []): void {
    for (const topic of this.status.tables)
      if (!this.covers({ originalTopic: topic }) && batch.some(({ originalTopic }) => originalTopic === topic))
        this.status.end(topic)
    for (const [topic, { position, isDue }] of this.#paused) {
      if (!isDue()) continue
      this.#paused.delete(topic)
      this.#context.resume([position])
    }
    for (const [topic, position] of [...this.#postponed].slice(0, TURNS_MAX)) {
      this.#postponed.delete(topic)
      this.#context.resume([position])
    }
  }

  release(partitions: readonly TopicPartition[]): void {
    for (const { topic } of partitions) {
      this.#paused.delete(topic)
      this.#postponed.delete(topic)
      this.status.end(topic)
    }
  }
}
