import type { Serde } from '@ottla/client'
import { Reader } from '@ottla/protocol'
import type { MaybePromise } from '../../maybe-promise.ts'
import { StreamRecord } from '../../record.ts'
import { deserializeNow, prepareSerdes, serializeNow } from '../../serde-calls.ts'
import { readRecordContext, withoutSchemaIds, writeRecordContext } from '../record-context.ts'
import { fromRowKey, type RowKey, type RowTable, toRowKey } from '../rows/rows.ts'
import { StoredRows } from '../rows/stored-rows.ts'
import { rowKeyOf } from '../serde-store.ts'
import type { ChangelogRecord, RecordContext, StateStore, StoreContext } from '../state-store.ts'
import { valueContextOf } from '../state-store.ts'
import type { StoreBuilder } from '../store-builder.ts'
import { int32Bytes, nextSequence, sequenceOf, TIME_SIZE, timeAt, timeBytes } from '../time-key.ts'

export interface JoinBufferOptions<K, V> {
  readonly key: Serde<K>
  readonly value: Serde<V>
}

export interface BufferedRecord<K, V> {
  readonly rowKey: RowKey
  readonly record: StreamRecord<K, V>
  readonly context: RecordContext
}

/** The first byte of the time-ordered keys in Kafka Streams' stores that are indexed both by time and by key. */
const PREFIX = '\0'
/**
 * Two null markers for the fields of Kafka's buffer format that hold the prior and old values. A join buffer does not
 * use those fields.
 */
const NONE = Buffer.from('ffffffffffffffff', 'hex')

/**
 * The buffer of a stream-table join with a grace period. Records wait here until no late table update can affect them.
 */
export class JoinBuffer<K, V> implements StateStore {
  readonly name: string
  readonly isPersistent = true
  readonly #options: JoinBufferOptions<K, V>
  readonly #rows: StoredRows
  readonly #marks: Record<string, number>
  #context: StoreContext | undefined
  #topic = ''

  static builder<K, V>(name: string, options: JoinBufferOptions<K, V>): StoreBuilder<JoinBuffer<K, V>> {
    return {
      name,
      changelog: { cleanupPolicy: 'compact', config: {} },
      build: (host) => new JoinBuffer(name, host.persistentRows(name), options),
    }
  }

  private constructor(name: string, rows: RowTable, options: JoinBufferOptions<K, V>) {
    this.name = name
    this.#marks = rows.marks
    this.#rows = new StoredRows({
      name,
      rows,
      isLogged: true,
      isCached: false,
      toLogged: (row) => ({ value: row, timestamp: undefined, headers: [] }),
    })
    this.#options = options
  }

  init(context: StoreContext): void {
    this.#context = context
    this.#topic = context.changelogTopic(this.name)
    this.#rows.init(context)
  }

  add(record: StreamRecord<K, V>): void {
    const { key, value, timestamp } = record
    const headers = [...record.headers]
    const rowKey = rowKeyOf(this.#options.key, key, this.#topic, headers)
    const bytes =
      serializeNow(this.#options.value, value, valueContextOf(this.#topic, this.#context), headers) ?? new Uint8Array()
    const size = Buffer.alloc(4)
    size.writeInt32BE(bytes.length)
    const recordContext = this.#context!.recordWithoutSource ?? this.#context!.record
    const row = Buffer.concat([
      writeRecordContext({ ...recordContext, headers }),
      NONE,
      size,
      bytes,
      Buffer.alloc(TIME_SIZE),
    ])
    // The key starts with the timestamp, so that the oldest record sorts first.
    this.#rows.put(PREFIX + timeBytes(timestamp) + rowKey + int32Bytes(nextSequence(this.#marks)), row)
  }

  /**
   * Returns the oldest record if its timestamp is at most `until`. It stays in the buffer until deleted, so a crash in
   * between loses nothing.
   */
  first(until: number): BufferedRecord<K, V> | undefined {
    for (const [rowKey, row] of this.#rows.rows.range({})) {
      if (timeAt(rowKey, PREFIX.length) > until) return undefined
      const reader = new Reader(row)
      const context = readRecordContext(reader)
      const headers = withoutSchemaIds(context.headers)
      reader.skip(NONE.length)
      const bytes = { key: fromRowKey(rowKey.slice(PREFIX.length + TIME_SIZE, -4)), value: reader.view(reader.int32()) }
      const value = deserializeNow(this.#options.value, bytes.value, { topic: this.#topic, part: 'value' }, headers)
      const key = deserializeNow(this.#options.key, bytes.key, { topic: this.#topic, part: 'key' }, headers)
      const record = new StreamRecord(key, value, context.timestamp, context.headers)
      return { rowKey, record, context: { ...context, sourceBytes: bytes } }
    }
    return undefined
  }

  /** The timestamp of the oldest record, or infinity. */
  get earliestTime(): number {
    const [first] = this.#rows.rows.range({})
    return first === undefined ? Number.POSITIVE_INFINITY : timeAt(first[0], PREFIX.length)
  }

  delete(rowKey: RowKey): void {
    this.#rows.put(rowKey, null)
  }

  prepare(): MaybePromise<void> {
    return prepareSerdes(this.#topic, this.#options.key, this.#options.value)
  }

  flush(): MaybePromise<void> {}

  close(): void {
    this.#rows.close()
  }

  restore({ key, value }: ChangelogRecord): void {
    const rowKey = toRowKey(key)
    if (value === null) this.#rows.rows.delete(rowKey)
    else this.#rows.rows.set(rowKey, value)
    this.#marks.sequence = Math.max(this.#marks.sequence ?? 0, sequenceOf(key))
  }
}
