import { type Readable, Writable } from 'node:stream'
import type { Topic } from '../serde/topic.ts'
import type { Producer } from './producer.ts'
import type { RecordToSend } from './queued-send.ts'

interface Written {
  readonly record: RecordToSend<unknown, unknown>
  readonly context: unknown
}

/**
 * The stream of `createWriteStream`. Node.js passes buffered records on in the async context of an earlier write, so
 * each record is buffered together with its own trace context.
 */
export class RecordWriter extends Writable {
  readonly #producer: Producer
  readonly #topic: Topic<unknown, unknown>
  /** The record that a piped source is about to write. */
  #piped: Written | undefined

  constructor(producer: Producer, topic: Topic<unknown, unknown>, highWaterMark: number) {
    super({ objectMode: true, highWaterMark })
    this.#producer = producer
    this.#topic = topic
    if (producer.tracing !== undefined) this.#watchPipes()
  }

  override write(record: unknown, encoding?: unknown, done?: unknown): boolean {
    return super.write(this.#addContext(record), encoding as never, done as never)
  }

  override end(record?: unknown, encoding?: unknown, done?: unknown): this {
    const hasRecord = record !== undefined && typeof record !== 'function'
    return super.end(hasRecord ? this.#addContext(record) : record, encoding as never, done as never)
  }

  override _writev(chunks: { chunk: Written }[], done: (error?: Error) => void): void {
    const sends: { context: unknown; records: Written['record'][] }[] = []
    for (const { record, context } of chunks.map(({ chunk }) => chunk)) {
      const last = sends.at(-1)
      if (last !== undefined && last.context === context) last.records.push(record)
      else sends.push({ context, records: [record] })
    }
    const { tracing } = this.#producer
    const runIn = (context: unknown, act: () => unknown) => (tracing ? tracing.runIn(context, act) : act())
    const sending = sends.map(({ context, records }) => runIn(context, () => this.#producer.send(this.#topic, records)))
    // `done` runs the callbacks and `drain` listeners of all writers, which may write again.
    runIn(undefined, () => Promise.all(sending).then(() => done(), done))
  }

  #addContext(record: unknown): unknown {
    const piped = this.#piped
    this.#piped = undefined
    if (piped !== undefined && piped.record === record) return piped
    return record === null ? null : { record, context: this.#producer.tracing?.activeContext }
  }

  /** A source's own buffer mixes contexts too, so its records get the context of the code that has piped it. */
  #watchPipes(): void {
    const listeners = new WeakMap<Readable, (record: Written['record']) => void>()
    this.on('pipe', (source) => {
      const context = this.#producer.tracing?.activeContext
      listeners.set(source, (record) => {
        this.#piped = { record, context }
      })
      source.prependListener('data', listeners.get(source)!)
    })
    this.on('unpipe', (source) => source.off('data', listeners.get(source)!))
  }
}
