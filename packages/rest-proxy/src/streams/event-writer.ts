import type { ConsumedRecord } from '@ottla/client'
import { bufferOf, type ShownRecord } from '@ottla/record-io'
import type { GuardedFilter } from '@ottla/record-io/guarded-filter'
import { RegistryClientError } from '@ottla/serdes'
import { bySchema } from '../records/decoding.ts'
import type { Services } from '../services.ts'
import { eventTextOf } from './event-text.ts'
import type { Outlet, StreamEvent } from './outlet.ts'
import type { Positions } from './positions.ts'
import type { StreamQuery } from './stream-query.ts'

export interface EventWriterOptions {
  readonly outlet: Outlet
  readonly positions: Positions
  readonly query: StreamQuery
  readonly filter: GuardedFilter | undefined
  readonly services: Services
  readonly signal: AbortSignal
}

const CHUNK_CHARACTERS = 64 * 1024
/**
 * Up to this many partitions, every event has an id, which lists the offsets of all partitions. With more partitions,
 * an id would be larger than its record, so only the last event of each chunk gets one.
 */
const PARTITIONS_WITH_ALL_IDS = 64

/** Converts records to events and sends them to the client with backpressure. */
export class EventWriter {
  readonly #options: EventWriterOptions
  readonly #key: Buffer | undefined
  #sentMs: number

  constructor(options: EventWriterOptions) {
    this.#options = options
    this.#key = options.query.key === undefined ? undefined : Buffer.from(options.query.key)
    this.#sentMs = options.services.clock.monotonicMs()
  }

  /** Whether a record matches the query's `key` parameter. */
  hasWantedKey({ key }: ConsumedRecord): boolean {
    return this.#key === undefined || (key !== null && this.#key.equals(bufferOf(key)))
  }

  /** Sends the matching records, and advances the positions past all records, including filtered ones. */
  async records(records: readonly ConsumedRecord[]): Promise<void> {
    const { positions, query, signal } = this.#options
    const shown = await this.#select(records.filter((record) => this.hasWantedKey(record)))
    const hasAllIds = positions.length <= PARTITIONS_WITH_ALL_IDS
    let events: StreamEvent[] = []
    let characters = 0
    for (const record of shown) {
      positions.set(record.partition, record.offset + 1)
      const data = eventTextOf(record, query.format)
      events.push({ name: 'record', id: hasAllIds ? positions.id : undefined, data })
      characters += data.length
      if (characters < CHUNK_CHARACTERS) continue
      await this.#send(events)
      signal.throwIfAborted()
      events = []
      characters = 0
    }
    for (const { partition, offset } of records) positions.set(partition, offset + 1)
    if (events.length > 0) await this.#send(events)
  }

  /** Sends an event that is not a record. */
  sendEvent(name: StreamEvent['name'], data: object = {}): Promise<void> {
    return this.#send([{ name, id: undefined, data: JSON.stringify(data) }])
  }

  /**
   * Sends a `position` event with the current offsets if the stream is idle. The event keeps HTTP proxies from closing
   * the connection, and lets a client resume without scanning filtered-out records again.
   */
  async keepAlive(): Promise<void> {
    const { clock, limits } = this.#options.services
    if (clock.monotonicMs() - this.#sentMs >= limits.heartbeatMs) await this.sendEvent('position')
  }

  async #send(events: StreamEvent[]): Promise<void> {
    const { outlet, positions, services } = this.#options
    const last = events.at(-1)!
    // A failure event gets no id, because after a failure the positions may be ahead of the records that were sent.
    if (last.name !== 'failure') events[events.length - 1] = { ...last, id: positions.id }
    const stall = services.clock.setTimer(services.limits.stallMs, () => outlet.destroy())
    await outlet.send(events)
    stall.cancel()
    this.#sentMs = services.clock.monotonicMs()
  }

  /**
   * Returns the records that match the stream's filter. The filter is always given Avro values as human-readable JSON.
   * If the client requested another form, the matching records are decoded again.
   */
  async #select(records: readonly ConsumedRecord[]): Promise<readonly ShownRecord[]> {
    const { filter, query } = this.#options
    const isReadable = query.readable === true
    if (filter === undefined) return this.#withSchemas(records, isReadable)
    const matching = await this.#matching(filter, await this.#withSchemas(records, true))
    return isReadable || matching.every(({ avro }) => avro === undefined)
      ? matching
      : this.#withSchemas(matching, false)
  }

  /**
   * Returns the records that pass the filter. In snapshot mode tombstones always pass, because a client that maintains
   * a table must see deletions.
   */
  async #matching(filter: GuardedFilter, records: readonly ShownRecord[]): Promise<readonly ShownRecord[]> {
    const { query, signal } = this.#options
    const verdicts = await filter.test(records, signal)
    return records.filter(({ value }, index) => verdicts[index] || (query.snapshot === true && value === null))
  }

  async #withSchemas(records: readonly ConsumedRecord[], isReadable: boolean): Promise<readonly ShownRecord[]> {
    const { query, services } = this.#options
    if (services.schemas.reader === undefined || query.format === 'binary' || query.format === 'string') return records
    const shown: ShownRecord[] = []
    for (const record of records) {
      const key = this.#schemaText(record, 'key', isReadable)
      const keyJson = key instanceof Promise ? await key : key
      const value = this.#schemaText(record, 'value', isReadable)
      const valueJson = value instanceof Promise ? await value : value
      if (keyJson === undefined && valueJson === undefined) shown.push(record)
      else {
        const avro = isReadable ? services.schemas.reader.readableAvroOf(record, { keyJson, valueJson }) : undefined
        shown.push({ ...record, keyJson, valueJson, avro })
      }
    }
    return shown
  }

  #schemaText(record: ConsumedRecord, part: 'key' | 'value', isReadable: boolean): ReturnType<typeof bySchema> {
    try {
      const text = bySchema(this.#options.services.schemas.reader!, record, part, isReadable)
      return text instanceof Promise ? text.catch(asPlainBytes) : text
    } catch (error) {
      return asPlainBytes(error)
    }
  }
}

/**
 * Ignores a decoding error, so that bytes that only look schema-encoded are sent unchanged. A registry failure is
 * rethrown and ends the stream.
 */
function asPlainBytes(error: unknown): undefined {
  if (error instanceof RegistryClientError) throw error
}
