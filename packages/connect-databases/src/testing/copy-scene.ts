/** A source task and a JDBC sink task in one process, with the parts of a worker that a copy relies on. */
import { Readable } from 'node:stream'
import {
  RetriableError,
  type SinkRecord,
  type SinkTask,
  type SourcePlugin,
  type SourcePosition,
  type SourceTask,
  sinkContext,
  sourceContext,
  sourceRecord,
} from '@ottla/connect'
import type { Gap } from '@ottla/platform/gaps'
import { debeziumSink } from '../jdbc/debezium-sink/debezium-sink.ts'
import { sinkRecord, testWorker } from './fixtures.ts'
import type { TestDatabase } from './test-database.ts'

type Settings = Readonly<Record<string, string>>

const PATIENCE_MS = 60_000

export const MIRROR: Settings = {
  'insert.mode': 'upsert',
  'primary.key.mode': 'record_key',
  'delete.enabled': 'true',
  'truncate.enabled': 'true',
  'quote.identifiers': 'true',
  'schema.evolution': 'replace',
  // biome-ignore lint/suspicious/noTemplateCurlyInString: the setting has this placeholder
  'collection.name.format': '${table}',
  'tables.on.error': 'stop-table',
}

export class CopyScene {
  readonly worker = testWorker()
  /** The stored offsets by their partitions. The position in the log is stored only by `flush`. */
  readonly offsets = new Map<string, SourcePosition | null>()
  /** Everything that the source has written. */
  readonly records: SinkRecord[] = []
  /** The tables whose records do not reach the sink for now. */
  readonly delayed = new Set<string>()
  /** The subjects and codes of the gaps that the sink has reported and not closed. */
  openGaps: Pick<Gap, 'code' | 'subject'>[] = []
  readonly #plugin: SourcePlugin
  readonly #sourceSettings: Settings
  readonly #sinkSettings: Settings
  readonly #acknowledged = new Map<string, SourcePosition | null>()
  /** The sink's next and committed offset in each topic. All topics share the numbering of `records`. */
  readonly #positions = new Map<string, number>()
  readonly #committed = new Map<string, number>()
  readonly #paused = new Set<string>()
  #source: SourceTask | undefined
  #sink: SinkTask | undefined

  constructor(plugin: SourcePlugin, source: Settings, target: Pick<TestDatabase, 'settings'>, sink: Settings = MIRROR) {
    const { 'connection.user': user, ...connection } = target.settings
    this.#plugin = plugin
    this.#sourceSettings = source
    this.#sinkSettings = { ...connection, ...(user && { 'connection.username': user }), ...sink }
  }

  /** Starts both tasks from what is stored, as after a crash. A worker with exactly-once support has no `storeOffset`. */
  async start(changes: Settings = {}, { isExactlyOnce = false } = {}): Promise<void> {
    await this.stop()
    this.#acknowledged.clear()
    const properties = { ...this.#sourceSettings, ...changes }
    const context = sourceContext({
      ...this.worker,
      properties,
      offsetOf: async (partition) => this.offsets.get(JSON.stringify(partition)) ?? null,
      storeOffset: async ({ partition, offset }) => void this.offsets.set(JSON.stringify(partition), offset),
    })
    this.#source = await this.#plugin.startTask(
      properties,
      isExactlyOnce ? { ...context, storeOffset: undefined } : context,
    )
    await this.startSink()
  }

  /** Starts a new sink task. With `repeats`, it gets the records since its own last commit again, as after a crash. */
  async startSink({ repeats = false } = {}): Promise<void> {
    await this.#sink?.stop?.()
    this.#paused.clear()
    if (repeats) for (const topic of this.#positions.keys()) this.#positions.set(topic, this.#committed.get(topic) ?? 0)
    const context = sinkContext({
      ...this.worker,
      reportGap: (gap, options) => {
        if (typeof gap !== 'string') this.openGaps.push(...[gap].flat())
        this.worker.reportGap(gap, options)
      },
      closeGaps: async ({ subjects, code, exceptCode }) => {
        this.openGaps = this.openGaps.filter(
          (gap) => !subjects.includes(gap.subject) || gap.code === exceptCode || gap.code !== (code ?? gap.code),
        )
      },
      commit: async ({ topic, offset }) => void this.#committed.set(topic, offset),
      seek: ([wanted]) => void this.#positions.set(wanted!.topic, wanted!.offset),
      readAt: (_partition, offsets) => Readable.from(offsets.map((offset) => this.records[offset])),
      pause: ([partition]) => void this.#paused.add(partition!.topic),
      resume: ([partition]) => void this.#paused.delete(partition!.topic),
    })
    this.#sink = await debeziumSink.startTask(this.#sinkSettings, context)
    await this.#sink.open?.(this.records)
  }

  async stop(): Promise<void> {
    await this.#source?.stop?.()
    await this.#sink?.stop?.()
    this.#source = this.#sink = undefined
  }

  flush(): void {
    for (const [partition, offset] of this.#acknowledged) this.offsets.set(partition, offset)
  }

  stateOf(table: string): SourcePosition | undefined {
    return [...this.offsets].find(([partition]) => JSON.parse(partition).table?.endsWith(`.${table}`))?.[1] ?? undefined
  }

  /** Lets the next task take a table for one that is too large to read without need. */
  pretendLarge(table: string): void {
    Object.assign(this.stateOf(table)!, { rows: 1e9 })
  }

  /** Counts the events with which the source has begun to read a table. */
  countReads(table: string): number {
    const isStart = ({ headers }: SinkRecord) => headers.some(({ key }) => key === '__ottla.replace')
    return this.records.filter((record) => record.topic.endsWith(`.${table}`) && isStart(record)).length
  }

  /** Polls once, and returns the number of records. Unless they are `written`, the worker loses them, and unless `delivered`, Kafka does. */
  async step({ written = true, delivered = true } = {}): Promise<number> {
    const source = this.#source!
    const polled = await source.poll().catch((error: unknown) => {
      if (error instanceof RetriableError) return []
      throw error
    })
    if (!written) return polled.length
    for (const record of polled.map(sourceRecord)) {
      this.records.push(sinkRecord({ ...record, kind: 'sink', partition: 0, offset: this.records.length }))
      this.#acknowledged.set(JSON.stringify(record.sourcePartition), record.sourceOffset)
      await source.commitRecord?.(record)
    }
    for (const { partition, offset } of source.currentOffsets?.() ?? [])
      this.#acknowledged.set(JSON.stringify(partition), offset)
    const due = this.records.filter(
      ({ topic, offset }) =>
        !this.#paused.has(topic) &&
        !this.delayed.has(topic.split('.').at(-1)!) &&
        offset >= (this.#positions.get(topic) ?? 0),
    )
    for (const { topic, offset } of due) this.#positions.set(topic, offset + 1)
    if (delivered) await this.#sink!.put(due)
    return polled.length
  }

  /** Polls until a check no longer throws. */
  async until(check: () => unknown): Promise<void> {
    for (const endMs = performance.now() + PATIENCE_MS; ;) {
      if ((await this.step()) > 0 && performance.now() < endMs) continue
      try {
        return void (await check())
      } catch (error) {
        if (performance.now() > endMs) throw error
      }
    }
  }
}
