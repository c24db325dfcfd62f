import type { Serde } from '@ottla/client'
import type { RecordHeader } from '@ottla/protocol/record'
import { StreamsError } from '../errors.ts'
import { isPromise, type MaybePromise } from '../maybe-promise.ts'
import { asyncSerdeError, callSerializer, deserializeNow, prepareSerdes, toBytes } from '../serde-calls.ts'
import { checkKeySchema } from './key-schema-check.ts'
import { recentRowKey, rememberNumberedKeys } from './recent-keys.ts'
import { withCurrentHeaders, withoutSchemaIds } from './record-context.ts'
import type { RetainingSerde } from './retaining-serde.ts'
import { fromRowKey, type RowKey, type RowRange, toRowKey } from './rows/rows.ts'
import type { StoredRows } from './rows/stored-rows.ts'
import type { ChangelogRecord, RecordContext, StateStore, StoreContext, StoreWatcher } from './state-store.ts'
import { valueContextOf } from './state-store.ts'
import type { StoreUsage } from './store-usage.ts'
import { readStoredHeaders } from './stored-headers.ts'
import type { ValueForm } from './value-form.ts'

export interface SerdeStoreParts<K, E> {
  readonly name: string
  readonly isPersistent: boolean
  readonly rows: StoredRows
  readonly key: Serde<K>
  readonly form: ValueForm<E>
}

export interface StoreChange<LookupKey, E> {
  readonly key: LookupKey
  readonly newEntry: E | null
  readonly oldEntry: E | null
}

/**
 * The base class of stores that serialize their entries to bytes. `LookupKey` is a plain or a
 * windowed key.
 */
export abstract class SerdeStore<K, LookupKey, E> implements StateStore {
  readonly name: string
  readonly isPersistent: boolean
  isOpen = true
  protected readonly rows: StoredRows
  protected topic = ''
  readonly #key: RetainingSerde<K>
  readonly #form: ValueForm<E>
  readonly #storesHeaders: boolean
  #context: StoreContext | undefined
  #valueContext = valueContextOf('', undefined)
  /** The last key that was serialized, and its bytes. An aggregate reads and then writes the same key. */
  #lastKey: K | undefined
  #lastRowKey: RowKey | undefined
  /** In a store with headers, those with which the last key was serialized. Its tombstone needs them. */
  #lastKeyHeaders: RecordHeader[] | undefined
  readonly #numberedRowKeyOf = rememberNumberedKeys((key: K) => rowKeyOf(this.#key, key, this.topic))

  constructor({ name, isPersistent, rows, key, form }: SerdeStoreParts<K, E>) {
    this.name = name
    this.isPersistent = isPersistent
    this.rows = rows
    this.#storesHeaders = form.name === 'headers'
    this.#key = this.bindSerde(key, form)
    this.#form = form.serde.usesHeaders ? { ...form, ...form.withSerde?.(this.bindSerde(form.serde, form)) } : form
    rows.serialize = (entry) => this.#form.toRow(entry as E, this.#valueContext)!
  }

  get isCached(): boolean {
    return this.rows.isCached
  }

  init(context: StoreContext): void {
    this.topic = context.changelogTopic(this.name)
    this.#context = context
    this.#valueContext = valueContextOf(this.topic, context)
    this.rows.init(context)
  }

  prepare(): MaybePromise<void> {
    const prepared = prepareSerdes(this.topic, this.#key, this.#form.serde)
    if (!isPromise(prepared) || this.#key.prepare === undefined) return prepared
    return prepared.then(() =>
      checkKeySchema(this.name, this.rows.rows, this.#context, (rowKey, row) => {
        const key = this.lookupKeyOf(rowKey, row)
        return this.rowKeyOf((this.kind === 'keyValue' ? key : (key as { key: unknown }).key) as K)
      }),
    )
  }

  /** Whether an entry is a value with its timestamp. */
  get hasTimestamps(): boolean {
    return this.#form.name !== 'plain'
  }

  /** The headers that queries get, or undefined if the store's format has none. */
  get headers(): 'stored' | 'empty' | undefined {
    return this.#storesHeaders ? 'stored' : this.#form.hasEmptyHeaders && 'empty'
  }

  /** Reports each write when it leaves the cache. Returns a function that removes the watcher. */
  watch(watcher: StoreWatcher): () => void {
    const onRow = (key: RowKey, row: Uint8Array | null) =>
      watcher(() => ({ key: this.lookupKeyOf(key, row ?? undefined), entry: this.entryOf(row ?? undefined) }))
    this.rows.watchers.add(onRow)
    return () => this.rows.watchers.delete(onRow)
  }

  /** Sets the listener for the changes that the cache flushes. If `needsOldEntries` is false, their old entries are null. */
  onChange(
    listener: (change: StoreChange<LookupKey, E>, record: RecordContext) => MaybePromise<void>,
    needsOldEntries = true,
  ): void {
    this.rows.reportsOldRows = needsOldEntries
    this.rows.onChange = ({ key, newRow, oldRow, retained }, record) =>
      listener(
        {
          key: this.lookupKeyOf(key, newRow ?? oldRow),
          newEntry: (retained as E) ?? this.entryOf(newRow),
          oldEntry: this.entryOf(oldRow),
        },
        record,
      )
  }

  flush(): MaybePromise<void> {
    return this.rows.flush()
  }

  close(): void {
    this.isOpen = false
    this.rows.close()
  }

  restore({ key, value, timestamp, headers }: ChangelogRecord): void {
    this.restoreRow(toRowKey(key), value === null ? null : this.#form.fromLogged(value, timestamp ?? -1, headers))
  }

  usage(): StoreUsage {
    const { counts, timings } = this.rows
    const { kind } = this
    const fetch = counts.get + counts.scan
    const calls = {
      keyValue: { put: counts.put, get: counts.get, delete: counts.delete, range: counts.scan },
      window: { put: counts.put + counts.delete, fetch },
      session: { put: counts.put, fetch, remove: counts.delete },
    }
    const timed = {
      keyValue: timings,
      window: { put: timings.put, fetch: timings.get },
      session: { put: timings.put, fetch: timings.get, remove: timings.delete },
    }
    return {
      timings: timed[kind],
      scope: `${this.isPersistent ? 'rocksdb' : 'in-memory'}${kind === 'keyValue' ? '' : `-${kind}`}`,
      calls: calls[kind],
      // Counting the entries of a store on disk would slow down its later writes.
      gauges: this.isPersistent ? {} : { 'num-keys': this.rows.flushedSize },
      cache: this.isCached ? { readCount: counts.get, hitCount: counts.cacheHit } : undefined,
    }
  }

  protected abstract readonly kind: 'keyValue' | 'window' | 'session'

  protected abstract lookupKeyOf(rowKey: RowKey, row: Uint8Array | undefined): LookupKey

  /**
   * Iterates over the serialized entries of a window or session store in a key range. Both bounds are inclusive, and
   * null is open.
   */
  protected *rowsOfKeys(
    keys: readonly [K | null, K | null],
    keyOfRow: (row: RowKey) => RowKey,
    range: RowRange,
  ): Iterable<readonly [RowKey, Uint8Array]> {
    const [first, last] = keys.map((key) => (key === null ? undefined : this.rowKeyOf(key)))
    // A stored key is the record key followed by a timestamp, whose first byte is zero. If `last` contains a zero byte,
    // the entries of a shorter key that equals the part before that byte can sort after `last`. The scan's upper bound
    // is chosen to include them.
    const to = last === undefined ? undefined : `${last.split('\0', 1)[0]}\x01`
    for (const row of this.rows.rows.range({ ...range, from: first, to })) {
      const key = keyOfRow(row[0])
      if ((first === undefined || key >= first) && (last === undefined || key <= last)) yield row
    }
  }

  protected getRow(rowKey: RowKey): E | null {
    const retained =
      this.#form.canRetain === undefined ? undefined : this.rows.getRetained(this.rows.findChange(rowKey))
    return retained === undefined ? this.entryOf(this.rows.get(rowKey)) : (retained as E)
  }

  protected putRow(rowKey: RowKey, entry: E | null): void {
    const canRetain = entry !== null && this.#form.canRetain?.(entry)
    if (canRetain && this.rows.retain(this.rows.findChange(rowKey), entry)) return
    const row = entry === null ? null : this.#form.toRow(entry, this.#valueContext)
    const headers = entry === null ? this.#lastKeyHeaders : undefined
    const record = headers && this.#context && { ...this.#context.record, headers }
    this.rows.put(rowKey, row, canRetain && row !== null ? entry : undefined, record)
  }

  protected restoreRow(rowKey: RowKey, row: Uint8Array | null): void {
    this.rows.restore(rowKey, row)
  }

  protected entryOf(row: Uint8Array): E
  protected entryOf(row: Uint8Array | undefined): E | null
  protected entryOf(row: Uint8Array | undefined): E | null {
    return row === undefined ? null : this.#form.fromRow(row, this.topic)
  }

  protected get valueSerde(): RetainingSerde<unknown> {
    return this.#form.serde
  }

  protected bindSerde<T>(serde: Serde<T>, form = this.#form): Serde<T> {
    return form.name === 'headers' ? serde : withCurrentHeaders(serde, () => this.#context?.record)
  }

  protected numberOf(key: K): number | undefined {
    return key === null || key === undefined ? undefined : this.#key.numberOf?.(key)
  }

  /** Copies an entry that has headers, so that the key serde can add to them. */
  protected withOwnHeaders(entry: E | null): E | null {
    return this.#storesHeaders && entry !== null ? { ...entry, headers: [...this.keyHeaders(entry)] } : entry
  }

  /** In a store with headers, the key serde gets those of the entry, or else those of the current record. */
  protected keyHeaders(entry?: E | null): RecordHeader[] {
    if (!this.#storesHeaders) return []
    return (entry as { headers: RecordHeader[] } | null)?.headers ?? [...(this.#context?.record.headers ?? [])]
  }

  protected rowKeyOf(key: K, entry?: E | null): RowKey {
    const number = this.#storesHeaders ? undefined : this.numberOf(key)
    return number === undefined ? this.#serializeKey(key, entry) : this.#numberedRowKeyOf(key, number)
  }

  #serializeKey(key: K, entry?: E | null): RowKey {
    if (this.#storesHeaders) {
      this.#lastKeyHeaders = this.keyHeaders(entry)
      return rowKeyOf(this.#key, key, this.topic, this.#lastKeyHeaders)
    }
    if (this.#lastRowKey !== undefined && Object.is(key, this.#lastKey)) return this.#lastRowKey
    const rowKey = rowKeyOf(this.#key, key, this.topic)
    if (!this.#key.usesHeaders && (typeof key !== 'object' || this.#key.canRetain?.(key))) {
      this.#lastKey = key
      this.#lastRowKey = rowKey
    }
    return rowKey
  }

  protected keyOf(rowKey: RowKey, row: Uint8Array | undefined): K {
    const headers = this.#storesHeaders
      ? withoutSchemaIds(row ? readStoredHeaders(row).headers : this.keyHeaders())
      : []
    return deserializeNow(this.#key, fromRowKey(rowKey), { topic: this.topic, part: 'key' }, headers)
  }
}

// An ASCII string equals its UTF-8 bytes, so it is already a valid `RowKey`.
const ascii = /^[\0-\x7f]*$/

/** Serializes a key to a `RowKey`, a string with one character per byte. */
export function rowKeyOf<K>(serde: Serde<K>, key: K, topic: string, headers: RecordHeader[] = []): RowKey {
  if (key === null || key === undefined)
    throw new StreamsError('state', `${topic}: a store has no entry for a null key`)
  const data = callSerializer(serde, key, { topic, part: 'key' }, headers)
  if (typeof data === 'string' && ascii.test(data)) return data
  if (isPromise(data)) throw asyncSerdeError(data, { topic, part: 'key' })
  if (data === null) throw new StreamsError('serde', `${topic}: the key serde returned null`)
  return recentRowKey(toBytes(data))
}
