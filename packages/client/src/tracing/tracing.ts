import { bufferOf } from '@ottla/platform'
import type { RecordHeader } from '@ottla/protocol/record'
import type { ConsumedRecord } from '../consumer/records/consumed-record.ts'
import type { ProducedRecord } from '../producer/produced-record.ts'
import type { HeadersToSend, RecordToSend } from '../producer/queued-send.ts'
import { listHeaders } from '../producer/queued-send.ts'
import type { OpenTelemetryApi, OpenTelemetrySpan, OpenTelemetryTracer, SpanAttributes } from './open-telemetry.ts'

/** The values of OpenTelemetry's `SpanKind` and `SpanStatusCode`. */
const CLIENT = 2
const PRODUCER = 3
const CONSUMER = 4
const ERROR = 2

/** OpenTelemetry's default limit on links per span. */
const LINKS_MAX = 128

const NAME = '@ottla/client'
const NO_TRACE = '0'.repeat(32)

type AnyRecord = RecordToSend<unknown, unknown>

/** Delivered records of one partition. */
export interface TracedRecords {
  readonly topic: string
  readonly partition: number
  /** Set if the item is a single record. */
  readonly record?: Pick<ConsumedRecord<unknown, unknown>, 'key' | 'value' | 'offset'> | undefined
  readonly recordCount: number
  readonly headers: Iterable<readonly RecordHeader[]>
}

/**
 * Creates spans that follow OpenTelemetry's messaging conventions: `send` for each write, `poll` when the application
 * requests records, and `process` around a handler. The producer's context travels in record headers through the
 * registered propagator, by default W3C `traceparent`.
 */
export class Tracing {
  readonly #api: OpenTelemetryApi
  #tracer: OpenTelemetryTracer
  readonly #clientId: string
  #isOn = false

  constructor(api: OpenTelemetryApi, clientId: string) {
    this.#api = api
    this.#tracer = api.trace.getTracer(NAME)
    this.#clientId = clientId
  }

  /** Whether the application has registered a tracer provider, which it may do after connecting. */
  get isOn(): boolean {
    if (this.#isOn) return true
    // Get the tracer again: an earlier one may belong to another copy of the API, since applications often load both
    // ESM and CommonJS.
    this.#tracer = this.#api.trace.getTracer(NAME)
    this.#isOn = this.#tracer.startSpan('').spanContext().traceId !== NO_TRACE
    return this.#isOn
  }

  /** The caller's trace and baggage, for `runIn`. */
  get activeContext(): unknown {
    return this.#api.context.active()
  }

  /** Runs `act` in a saved context, or outside all traces if that is `undefined`. */
  runIn<Result>(context: unknown, act: () => Result): Result {
    return this.#api.context.with(context ?? this.#api.ROOT_CONTEXT, act)
  }

  /** Runs `send` in a span and injects its context into the records. Records that already carry a context keep it. */
  send<Result>(
    topic: string,
    records: readonly AnyRecord[],
    { isMany, send }: { readonly isMany: boolean; readonly send: (records: readonly AnyRecord[]) => Promise<Result> },
  ): Promise<Result> {
    const attributes = this.#attributes('send', 'send', topic)
    const [first] = records
    if (isMany) attributes['messaging.batch.message_count'] = records.length
    else if (first !== undefined) describe(attributes, first)
    const { trace, context, propagation } = this.#api
    const span = this.#tracer.startSpan(`send ${topic}`, { kind: PRODUCER, attributes })
    const carrier: Record<string, string> = {}
    propagation.inject(trace.setSpan(context.active(), span), carrier)
    const names = Object.keys(carrier)
    const traced = names.length === 0 ? records : records.map((record) => withHeaders(record, carrier, names))
    let sending: Promise<Result>
    try {
      sending = send(traced)
    } catch (error) {
      sending = Promise.reject(error)
    }
    return sending.then(
      (result) => {
        if (!isMany) placed(span, result as ProducedRecord)
        span.end()
        return result
      },
      (error: unknown) => {
        failed(span, error)
        throw error
      },
    )
  }

  /** Creates the span of a poll that started at `sinceMs`, in milliseconds since the Unix epoch. */
  polled(records: readonly TracedRecords[], sinceMs: number, groupId: string | undefined): void {
    const [first] = records
    if (first === undefined) return
    const topic = records.every((one) => one.topic === first.topic) ? first.topic : undefined
    const attributes = this.#attributes('poll', 'receive', topic, groupId)
    if (records.length === 1) locate(attributes, first)
    else attributes['messaging.batch.message_count'] = records.reduce((sum, { recordCount }) => sum + recordCount, 0)
    const name = topic === undefined ? 'poll' : `poll ${topic}`
    this.#tracer.startSpan(name, { kind: CLIENT, attributes, links: this.#links(records), startTime: sinceMs }).end()
  }

  /** Runs a handler in a span, which continues a single record's trace or links to the traces of a batch. */
  process<Result>(records: TracedRecords, groupId: string | undefined, handle: () => Result): Result {
    const { topic } = records
    const attributes = this.#attributes('process', 'process', topic, groupId)
    locate(attributes, records)
    const [headers] = records.record === undefined ? [] : records.headers
    // The active context belongs to whichever request has started the consumer.
    const parent = this.#contextOf(headers ?? [])
    const options = { kind: CONSUMER, attributes, links: this.#links([records]) }
    return this.#runInSpan(this.#tracer.startSpan(`process ${topic}`, options, parent), parent, handle)
  }

  /** Like `process`, for single records of any partitions. */
  processMany<Result>(records: readonly TracedRecords[], groupId: string | undefined, handle: () => Result): Result {
    const topic = records.every((one) => one.topic === records[0]!.topic) ? records[0]!.topic : undefined
    const attributes = this.#attributes('process', 'process', topic, groupId)
    attributes['messaging.batch.message_count'] = records.length
    const options = { kind: CONSUMER, attributes, links: this.#links(records) }
    const parent = this.#api.ROOT_CONTEXT
    const span = this.#tracer.startSpan(topic === undefined ? 'process' : `process ${topic}`, options, parent)
    return this.#runInSpan(span, parent, handle)
  }

  #runInSpan<Result>(span: OpenTelemetrySpan, parent: unknown, handle: () => Result): Result {
    const { trace, context } = this.#api
    try {
      const result = context.with(trace.setSpan(parent, span), handle)
      if (!isThenable(result)) {
        span.end()
        return result
      }
      return result.then(
        (value) => {
          span.end()
          return value
        },
        (error: unknown) => {
          failed(span, error)
          throw error
        },
      ) as Result
    } catch (error) {
      failed(span, error)
      throw error
    }
  }

  #attributes(name: string, type: string, topic: string | undefined, groupId?: string): SpanAttributes {
    return {
      'messaging.system': 'kafka',
      'messaging.operation.name': name,
      'messaging.operation.type': type,
      'messaging.client.id': this.#clientId,
      ...(topic !== undefined && { 'messaging.destination.name': topic }),
      ...(groupId !== undefined && { 'messaging.consumer.group.name': groupId }),
    }
  }

  /** Builds links to the spans that produced the records. */
  #links(records: readonly TracedRecords[]): { readonly context: unknown }[] {
    const links: { readonly context: unknown }[] = []
    const seen = new Set<string>()
    for (const { headers } of records) {
      for (const one of headers) {
        if (links.length >= LINKS_MAX) return links
        const context = this.#api.trace.getSpanContext(this.#contextOf(one))
        // The records of one send share a span.
        if (context === undefined || seen.has(context.spanId)) continue
        seen.add(context.spanId)
        links.push({ context })
      }
    }
    return links
  }

  #contextOf(headers: readonly RecordHeader[]): unknown {
    const carrier: Record<string, string> = {}
    for (const { key, value } of headers) {
      if (value !== null) carrier[key.toLowerCase()] = bufferOf(value).toString()
    }
    return this.#api.propagation.extract(this.#api.ROOT_CONTEXT, carrier)
  }
}

function withHeaders(
  record: AnyRecord,
  carrier: Readonly<Record<string, string>>,
  names: readonly string[],
): AnyRecord {
  const { key, value, headers, timestampMs, partition } = record
  const own = listHeaders((headers ?? []) as HeadersToSend)
  if (own.some((header) => names.includes(header.key))) return record
  const added = [...own, ...names.map((name) => ({ key: name, value: carrier[name]! }))]
  return { key, value, headers: added, timestampMs, partition }
}

function describe(
  attributes: SpanAttributes,
  { key, value }: { readonly key?: unknown; readonly value: unknown },
): void {
  if (typeof key === 'string' || typeof key === 'number') attributes['messaging.kafka.message.key'] = String(key)
  if (value === null) attributes['messaging.kafka.message.tombstone'] = true
}

function locate(attributes: SpanAttributes, { partition, record, recordCount }: TracedRecords): void {
  attributes['messaging.destination.partition.id'] = String(partition)
  if (record === undefined) {
    attributes['messaging.batch.message_count'] = recordCount
    return
  }
  attributes['messaging.kafka.offset'] = record.offset
  describe(attributes, record)
}

function placed(span: OpenTelemetrySpan, { partition, offset }: ProducedRecord): void {
  span.setAttribute('messaging.destination.partition.id', String(partition))
  if (offset >= 0) span.setAttribute('messaging.kafka.offset', offset)
}

function failed(span: OpenTelemetrySpan, error: unknown): void {
  const { errorName, kind, name, message } = error as {
    errorName?: string
    kind?: string
    name?: string
    message?: string
  }
  span.setAttribute('error.type', errorName ?? kind ?? name ?? '_OTHER')
  span.setStatus({ code: ERROR, ...(message !== undefined && { message }) })
  if (error instanceof Error) span.recordException(error)
  span.end()
}

function isThenable(value: unknown): value is Promise<unknown> {
  return typeof (value as { readonly then?: unknown } | undefined)?.then === 'function'
}
