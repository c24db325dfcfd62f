import type { Serde } from '@ottla/client'
import { assert } from '@ottla/platform'
import { Reader } from '@ottla/protocol'
import type { RecordHeader } from '@ottla/protocol/record'
import type { MaybePromise } from '../../maybe-promise.ts'
import type { Change } from '../../record.ts'
import { deserializeNow, prepareSerdes, serializeNow } from '../../serde-calls.ts'
import {
  copyHeaders,
  readRecordContext,
  sizeOfHeaders,
  withoutSchemaIds,
  writeRecordContext,
} from '../record-context.ts'
import { fromRowKey, type RowKey, toRowKey } from '../rows/rows.ts'
import { SortedKeys } from '../rows/sorted-keys.ts'
import { rowKeyOf } from '../serde-store.ts'
import type { ChangelogRecord, RecordContext, StateStore, StoreContext } from '../state-store.ts'
import { valueContextOf } from '../state-store.ts'
import type { StoreBuilder } from '../store-builder.ts'
import type { StoreUsage } from '../store-usage.ts'
import { TIME_SIZE, timeAt, timeBytes } from '../time-key.ts'

export interface SuppressionBufferOptions<K, V> {
  readonly key: Serde<K>
  readonly value: Serde<V>
  readonly isLogged: boolean
}

interface Buffered {
  /** The timestamp of the key's first update since it was last emitted. It determines when the key is emitted next. */
  readonly time: number
  /** The value that the key had before it was buffered. */
  readonly prior: Uint8Array | null
  readonly oldValue: Uint8Array | null
  readonly newValue: Uint8Array | null
  readonly record: RecordContext
  readonly bytes: number
}

export interface SuppressedChange<K, V> {
  readonly key: K
  readonly change: Change<V>
  readonly record: RecordContext
}

/** The size marker in a changelog record which means that the old value equals the prior value. */
const SAME_AS_PRIOR = -2
const NULL_SIZE = -1
/** The header with the changelog format version, which each record carries. */
const FORMAT: RecordHeader[] = [{ key: 'v', value: Uint8Array.of(3) }]

/** The in-memory buffer of `suppress`, with the latest update of each key. Its changelog is written at commits. */
export class SuppressionBuffer<K, V> implements StateStore {
  readonly name: string
  readonly isPersistent = false
  readonly #options: SuppressionBufferOptions<K, V>
  readonly #waiting = new Map<RowKey, Buffered>()
  /** The buffered keys in emit order, each prefixed with its time. */
  #order = new SortedKeys([])
  #dirty = new Set<RowKey>()
  #context: StoreContext | undefined
  #topic = ''
  #bytes = 0

  static builder<K, V>(name: string, options: SuppressionBufferOptions<K, V>): StoreBuilder<SuppressionBuffer<K, V>> {
    return {
      name,
      changelog: options.isLogged ? { cleanupPolicy: 'compact', config: {} } : undefined,
      build: () => new SuppressionBuffer(name, options),
    }
  }

  private constructor(name: string, options: SuppressionBufferOptions<K, V>) {
    this.name = name
    this.#options = options
  }

  get count(): number {
    return this.#waiting.size
  }

  get bytes(): number {
    return this.#bytes
  }

  /** The buffer time of the next key to be emitted. */
  get earliestTime(): number {
    const first = this.#order.next({})
    return first === undefined ? Number.MAX_SAFE_INTEGER : timeAt(first, 0)
  }

  init(context: StoreContext): void {
    this.#context = context
    this.#topic = context.changelogTopic(this.name)
  }

  put(time: number, key: K, change: Change<V>): void {
    const { record } = this.#context!
    const headers = copyHeaders(record.headers)
    const rowKey = rowKeyOf(this.#options.key, key, this.#topic, headers)
    const bytesOf = (value: V | null, written = headers) => {
      const bytes =
        value === null
          ? null
          : serializeNow(this.#options.value, value, valueContextOf(this.#topic, this.#context), written)
      // The bytes are copied because a view would keep the serde's whole buffer pool alive.
      return bytes === null ? null : new Uint8Array(bytes)
    }
    // The format has one set of headers, which describes the new value if there is one.
    const oldValue = bytesOf(change.oldValue, change.newValue === null ? headers : [...headers])
    const before = this.#waiting.get(rowKey)
    this.#context!.noteWrite?.()
    this.#hold(rowKey, {
      time: before?.time ?? time,
      prior: before === undefined ? oldValue : before.prior,
      oldValue,
      newValue: bytesOf(change.newValue),
      record: headers.length + record.headers.length === 0 ? record : { ...record, headers },
    })
    this.#dirty.add(rowKey)
  }

  /** Removes and returns the next update to be emitted. */
  take(): SuppressedChange<K, V> | undefined {
    const first = this.#order.next({})
    assert(first !== undefined || this.count === 0, 'a suppressed update would never be emitted')
    if (first === undefined) return undefined
    this.#order.delete(first)
    const rowKey = first.slice(TIME_SIZE)
    const waiting = this.#waiting.get(rowKey)
    assert(waiting !== undefined, 'a key is due that the suppression buffer does not have')
    const { oldValue, newValue, record, bytes } = waiting
    this.#waiting.delete(rowKey)
    this.#bytes -= bytes
    this.#dirty.add(rowKey)
    const key = deserializeNow(
      this.#options.key,
      fromRowKey(rowKey),
      { topic: this.#topic, part: 'key' },
      withoutSchemaIds(record.headers),
    )
    return {
      key,
      change: { newValue: this.#read(newValue, record), oldValue: this.#read(oldValue, record), isLatest: true },
      record,
    }
  }

  /** Returns the value of a buffered key as downstream nodes last saw it, or undefined if the key is not buffered. */
  valueBefore(key: K): V | null | undefined {
    const waiting = this.#waiting.get(rowKeyOf(this.#options.key, key, this.#topic, [...this.#context!.record.headers]))
    return waiting === undefined ? undefined : this.#read(waiting.prior, waiting.record)
  }

  usage(): StoreUsage {
    const sizes = { 'suppression-buffer-count': this.count, 'suppression-buffer-size': this.bytes }
    return { scope: 'in-memory-suppression', calls: {}, gauges: {}, samples: sizes }
  }

  prepare(): MaybePromise<void> {
    return prepareSerdes(this.#topic, this.#options.key, this.#options.value)
  }

  flush(): MaybePromise<void> {
    if (this.#options.isLogged) {
      for (const rowKey of this.#dirty) {
        const waiting = this.#waiting.get(rowKey)
        const value = waiting === undefined ? null : toLogged(waiting)
        const headers = waiting === undefined ? [] : FORMAT
        this.#context!.log(this.name, { key: fromRowKey(rowKey), value, timestamp: undefined, headers })
      }
    }
    this.#dirty = new Set()
  }

  close(): void {
    this.#waiting.clear()
    this.#order = new SortedKeys([])
    this.#bytes = 0
  }

  restore({ key, value }: ChangelogRecord): void {
    const rowKey = toRowKey(key)
    if (value !== null) {
      this.#hold(rowKey, fromLogged(new Uint8Array(value)))
      return
    }
    const waiting = this.#waiting.get(rowKey)
    if (waiting === undefined) return
    this.#waiting.delete(rowKey)
    this.#order.delete(timeBytes(waiting.time) + rowKey)
    this.#bytes -= waiting.bytes
  }

  #hold(rowKey: RowKey, waiting: Omit<Buffered, 'bytes'>): void {
    const before = this.#waiting.get(rowKey)
    const bytes = sizeOf(rowKey, waiting)
    this.#bytes += bytes - (before?.bytes ?? 0)
    this.#waiting.set(rowKey, Object.assign({ bytes }, waiting))
    if (before?.time === waiting.time) return
    if (before !== undefined) this.#order.delete(timeBytes(before.time) + rowKey)
    this.#order.add(timeBytes(waiting.time) + rowKey)
  }

  #read(bytes: Uint8Array | null, { headers }: RecordContext): V | null {
    return bytes === null
      ? null
      : deserializeNow(this.#options.value, bytes, { topic: this.#topic, part: 'value' }, withoutSchemaIds(headers))
  }
}

function sizeOf(rowKey: RowKey, { prior, oldValue, newValue, record }: Omit<Buffered, 'bytes'>): number {
  const values =
    (prior?.length ?? 0) + (isSame(prior, oldValue) ? 0 : (oldValue?.length ?? 0)) + (newValue?.length ?? 0)
  const headers = sizeOfHeaders(record.headers)
  return TIME_SIZE + rowKey.length + values + 2 * TIME_SIZE + (record.metadata?.topic.length ?? 0) + 4 + headers
}

function isSame(a: Uint8Array | null, b: Uint8Array | null): boolean {
  return a !== null && b !== null && Buffer.compare(a, b) === 0
}

function toLogged({ record, prior, oldValue, newValue, time }: Buffered): Uint8Array {
  const sized = (bytes: Uint8Array | null) => [int32(bytes?.length ?? NULL_SIZE), bytes ?? new Uint8Array()]
  const old = isSame(prior, oldValue) ? [int32(SAME_AS_PRIOR)] : sized(oldValue)
  const turn = Buffer.alloc(TIME_SIZE)
  turn.writeBigInt64BE(BigInt(time))
  return Buffer.concat([writeRecordContext(record), ...sized(prior), ...old, ...sized(newValue), turn])
}

function fromLogged(bytes: Uint8Array): Omit<Buffered, 'bytes'> {
  const reader = new Reader(bytes)
  const record = readRecordContext(reader)
  const sized = () => {
    const size = reader.int32()
    return size < 0 ? { size, bytes: null } : { size, bytes: reader.view(size) }
  }
  const prior = sized().bytes
  const old = sized()
  const newValue = sized().bytes
  return {
    record,
    prior,
    oldValue: old.size === SAME_AS_PRIOR ? prior : old.bytes,
    newValue,
    time: Number(Buffer.from(reader.view(TIME_SIZE)).readBigInt64BE()),
  }
}

function int32(value: number): Uint8Array {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}
