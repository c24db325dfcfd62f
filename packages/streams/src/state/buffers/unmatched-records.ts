import { list, type Serde, type SerdeContext } from '@ottla/client'
import { type MaybePromise, whenReady } from '../../maybe-promise.ts'
import { deserializeNow, prepareSerdes, serializeNow } from '../../serde-calls.ts'
import { isMissingSubject } from '../../source-serde.ts'
import { withCurrentHeaders } from '../record-context.ts'
import { MemoryRows } from '../rows/memory-rows.ts'
import { fromRowKey, type RowKey, toRowKey } from '../rows/rows.ts'
import { StoredRows } from '../rows/stored-rows.ts'
import { rowKeyOf } from '../serde-store.ts'
import type { ChangelogRecord, RecordContext, StateStore, StoreContext } from '../state-store.ts'
import { valueContextOf } from '../state-store.ts'
import type { StoreBuilder } from '../store-builder.ts'
import { TIME_SIZE, timeAt, timeBytes } from '../time-key.ts'

export interface UnmatchedRecord<K, V> {
  readonly isLeft: boolean
  readonly timestamp: number
  /** Deserializes the key and values. Several records may share a key and timestamp. */
  read(): {
    readonly key: K
    readonly values: readonly { readonly value: V; readonly bytes: RecordContext['sourceBytes'] }[]
  }
}

export interface UnmatchedRecordsOptions<K> {
  readonly key: Serde<K>
  readonly left: Serde<unknown>
  /** The serde of right values. Undefined in a left join, which stores no right records. */
  readonly right: Serde<unknown> | undefined
  readonly isInMemory: boolean
  readonly isLogged: boolean
}

const LEFT = 1
const RIGHT = 0
const entries = list<Uint8Array>({ isImmediate: true, serialize: (entry) => entry, deserialize: (entry) => entry })

/** The store for unmatched records of a left or outer stream join. They are emitted when their window closes. */
export class UnmatchedRecords<K> implements StateStore {
  readonly name: string
  readonly isPersistent: boolean
  readonly #rows: StoredRows
  #options: UnmatchedRecordsOptions<K>
  #context: StoreContext | undefined
  #topic = ''
  /** The topic name passed to the right serde, which determines its subject in a schema registry. */
  #rightTopic = ''

  static builder<K>(name: string, options: UnmatchedRecordsOptions<K>): StoreBuilder<UnmatchedRecords<K>> {
    const { isInMemory, isLogged } = options
    return {
      name,
      changelog: isLogged ? { cleanupPolicy: 'compact', config: {} } : undefined,
      delaysRecords: true,
      build: (host) => {
        const rows = new StoredRows({
          name,
          rows: isInMemory ? new MemoryRows() : host.persistentRows(name),
          isLogged,
          isCached: false,
          toLogged: (row, { timestamp }) => ({ value: row, timestamp, headers: [] }),
        })
        return new UnmatchedRecords(name, rows, options)
      },
    }
  }

  private constructor(name: string, rows: StoredRows, options: UnmatchedRecordsOptions<K>) {
    this.name = name
    this.isPersistent = !options.isInMemory
    this.#rows = rows
    this.#options = options
  }

  init(context: StoreContext): void {
    this.#topic = context.changelogTopic(this.name)
    this.#rightTopic = this.#topic
    this.#context = context
    this.#rows.init(context)
    const { key, left, right } = this.#options
    const bind = <T>(serde: Serde<T>) => withCurrentHeaders(serde, () => context.record)
    this.#options = { ...this.#options, key: bind(key), left: bind(left), right: right && bind(right) }
  }

  add(isLeft: boolean, key: K, timestamp: number, value: unknown): void {
    const rowKey = this.#rowKey(isLeft, key, timestamp)
    const bytes = serializeNow(this.#serde(isLeft), value, this.#contextOf(isLeft))
    const entry = Buffer.concat([Uint8Array.of(isLeft ? LEFT : RIGHT), bytes ?? new Uint8Array()])
    const earlier = this.#rows.get(rowKey)
    const all = earlier === undefined ? [entry] : [...this.#entries(earlier), entry]
    this.#rows.put(rowKey, entries.serialize(all, { topic: this.#topic, part: 'value' }, []) as Uint8Array)
  }

  /** Deletes the records with this key and timestamp, after they have been matched or emitted. */
  delete(isLeft: boolean, key: K, timestamp: number): void {
    const rowKey = this.#rowKey(isLeft, key, timestamp)
    if (this.#rows.get(rowKey) !== undefined) this.#rows.put(rowKey, null)
  }

  /** Iterates over all records, oldest first. At equal timestamps, right records come before left ones. */
  *all(): Iterable<UnmatchedRecord<K, unknown>> {
    for (const [rowKey, row] of this.#rows.rows.range({})) {
      const isLeft = rowKey.charCodeAt(TIME_SIZE) === LEFT
      yield { isLeft, timestamp: timeAt(rowKey, 0), read: () => this.#read(isLeft, rowKey, row) }
    }
  }

  get hasBothSides(): boolean {
    return this.#options.right !== undefined
  }

  /** The timestamp of the newest record. The store must not be empty. */
  get newestTimestamp(): number {
    const [newest] = this.#rows.rows.range({ isReverse: true })
    return timeAt(newest![0], 0)
  }

  #read(isLeft: boolean, rowKey: RowKey, row: Uint8Array): ReturnType<UnmatchedRecord<K, unknown>['read']> {
    const key = fromRowKey(rowKey.slice(TIME_SIZE + 1))
    const values = this.#entries(row).map((entry) => ({
      value: deserializeNow(this.#serde(isLeft), entry.subarray(1), this.#contextOf(isLeft)),
      bytes: { key, value: entry.subarray(1) },
    }))
    return { key: deserializeNow(this.#options.key, key, { topic: this.#topic, part: 'key' }), values }
  }

  prepare(): MaybePromise<void> {
    const { key, left, right } = this.#options
    return whenReady(prepareSerdes(this.#topic, key, left), () => right?.prepare && this.#prepareRight(right))
  }

  /**
   * Loads the schema of the join's right-side value serde under a separate schema registry subject, because the two
   * sides may have incompatible schemas.
   */
  async #prepareRight(right: Serde<unknown>): Promise<void> {
    this.#rightTopic = `${this.#topic}-right`
    try {
      await right.prepare!(this.#contextOf(false))
    } catch (error) {
      // A serde that does not register schemas may still find its schema under the schema registry subject of the
      // changelog.
      if (!isMissingSubject(error)) throw error
      this.#rightTopic = this.#topic
      await right.prepare!(this.#contextOf(false))
    }
    // Java instances register the schemas of both join sides under the changelog's subject. Deserializing the stored
    // right-side values once loads those schemas.
    for (const [rowKey, row] of this.#rows.rows.range({})) {
      if (rowKey.charCodeAt(TIME_SIZE) === LEFT) continue
      for (const entry of this.#entries(row)) await right.deserialize(entry.subarray(1), this.#contextOf(false), [])
    }
  }

  flush(): MaybePromise<void> {}

  close(): void {
    this.#rows.close()
  }

  restore({ key, value }: ChangelogRecord): void {
    if (value === null) this.#rows.rows.delete(toRowKey(key))
    else this.#rows.rows.set(toRowKey(key), value)
  }

  #entries(row: Uint8Array): Uint8Array[] {
    return entries.deserialize(row, { topic: this.#topic, part: 'value' }, []) as Uint8Array[]
  }

  #rowKey(isLeft: boolean, key: K, timestamp: number): RowKey {
    return (
      timeBytes(timestamp) + String.fromCharCode(isLeft ? LEFT : RIGHT) + rowKeyOf(this.#options.key, key, this.#topic)
    )
  }

  #serde(isLeft: boolean): Serde<unknown> {
    return isLeft ? this.#options.left : this.#options.right!
  }

  #contextOf(isLeft: boolean): SerdeContext {
    return valueContextOf(isLeft ? this.#topic : this.#rightTopic, this.#context)
  }
}
