import type { Serde } from '@ottla/client'
import { allocate, copyBytes, readInt64, writeInt64 } from '../bytes.ts'
import { StreamsError } from '../errors.ts'
import type { MaybePromise } from '../maybe-promise.ts'
import { rejectMisspelt } from '../option-names.ts'
import { deserializeNow, prepareSerdes, serializeNow } from '../serde-calls.ts'
import { changelogOf, type StoreOptions } from './key-value-stores.ts'
import { MemoryRows } from './rows/memory-rows.ts'
import { fromRowKey, type RowKey, type Rows, toRowKey } from './rows/rows.ts'
import { StoredRows } from './rows/stored-rows.ts'
import { rowKeyOf } from './serde-store.ts'
import { type ChangelogRecord, type StateStore, type StoreContext, valueContextOf } from './state-store.ts'
import type { StoreBuilder } from './store-builder.ts'
import { TIME_SIZE, timeAt, timeBytes } from './time-key.ts'

/** The timer of one key. */
export interface Timer<K, V> {
  /** The name of its store. */
  readonly store: string
  /** The key that the timer belongs to. */
  readonly key: K
  /** The time at which it is due. */
  readonly atMs: number
  /** The value that was set with it, or null. */
  readonly value: V | null
}

/** One durable timer for each key, with an optional value. A timer that is due is deleted, and passed to `onTimer`. */
export interface TimerStore<K, V = never> extends StateStore {
  /** Sets or replaces the timer of a key. */
  set(key: K, atMs: number, value?: V | null): void
  /** Returns the timer of a key, or null if it has none. */
  get(key: K): Timer<K, V> | null
  /** Deletes the timer of a key, if it has one. */
  cancel(key: K): void
}

/** Options of a timer store. */
export interface TimerStoreOptions<K, V> extends Pick<StoreOptions<K, V>, 'key' | 'isInMemory' | 'logging'> {
  /** The time by which the timers become due. */
  readonly by: 'streamTime' | 'wallClock'
  /** The serde of the timers' values. Without it, they have none. */
  readonly value?: Serde<V> | undefined
}

/**
 * Creates the builder of a store of timers. They have a changelog, so they survive a crash and move with their task.
 * If no processor of the store has `onTimer`, it is a store whose entries expire.
 *
 * @example
 * ```ts
 * import { string } from '@ottla/client'
 * import { type KStream, type ProcessorContext, StreamRecord, type TimerStore, timerStore } from '@ottla/streams'
 *
 * declare const heartbeats: KStream<string, string>
 * const silences = timerStore('silences', { key: string(), by: 'wallClock' })
 * heartbeats.process<string, string>(() => {
 *   let context: ProcessorContext<string, string>
 *   return {
 *     init: (given) => void (context = given),
 *     process: ({ key }) => context.getStateStore<TimerStore<string>>('silences').set(key, context.currentSystemTimeMs + 60_000),
 *     onTimer: ({ key, atMs }) => context.forward(new StreamRecord(key, 'silent', atMs)),
 *   }
 * }, { stores: [silences] })
 * ```
 */
export function timerStore<K, V = never>(
  name: string,
  options: TimerStoreOptions<K, V>,
): StoreBuilder<TimerStore<K, V>> {
  return timerStoreWithLayout(name, options, defaultLayout)
}

/** Like `timerStore`, for a changelog that has its own format. */
export function timerStoreWithLayout<K, V = never>(
  name: string,
  options: TimerStoreOptions<K, V>,
  layout: TimerLayout,
): StoreBuilder<SerdeTimerStore<K, V>> {
  rejectMisspelt(`the store ${name}`, options, ['key', 'value', 'by', 'isInMemory', 'logging'])
  const { by, isInMemory } = options
  if (by !== 'streamTime' && by !== 'wallClock') {
    throw new StreamsError('topology', `${name}: by must be 'streamTime' or 'wallClock', not ${String(by)}`)
  }
  return {
    name,
    changelog: changelogOf(options.logging, { cleanupPolicy: 'compact' }),
    delaysRecords: by === 'streamTime',
    build: (host) =>
      new SerdeTimerStore(name, options, layout, (part) =>
        isInMemory ? new MemoryRows() : host.persistentRows(`${name}/${part}`),
      ),
  }
}

/** The bytes of a timer in its store and its changelog. */
export interface TimerLayout {
  /** How long after its stored time a timer is due. It may change while the store has timers. */
  readonly delayMs: number
  /** Whether a changelog record has the timestamp of the record that has caused it, instead of the time of writing. */
  readonly logsRecordTime?: boolean
  toRow(timeMs: number, value: Uint8Array | null): Uint8Array
  timeOf(row: Uint8Array): number
  valueIn(row: Uint8Array): Uint8Array | null
}

const HEADER_SIZE = TIME_SIZE + 1

/** An entry starts with the time and a byte that says whether a value follows. */
const defaultLayout: TimerLayout = {
  delayMs: 0,
  toRow(timeMs, value) {
    const row = allocate(HEADER_SIZE + (value?.length ?? 0))
    writeInt64(row, 0, timeMs)
    row[TIME_SIZE] = value === null ? 0 : 1
    if (value !== null) copyBytes(value, row, HEADER_SIZE)
    return row
  },
  timeOf: (row) => readInt64(row, 0),
  valueIn: (row) => (row[TIME_SIZE] === 1 ? row.subarray(HEADER_SIZE) : null),
}

/** A value without bytes could count as a deletion. */
const PRESENT = Uint8Array.of(1)

/** Keeps the timers by key, as the changelog has them, and an index by time that each copy builds for itself. */
export class SerdeTimerStore<K, V> implements TimerStore<K, V> {
  readonly name: string
  readonly isPersistent: boolean
  readonly by: TimerStoreOptions<K, V>['by']
  /** Gets each timer that is due, before its processor does. It serves operators, which have no `onTimer`. */
  onDue: ((timer: Timer<K, V>) => void) | undefined
  /** The number of keys that have got a timer since the task last reset this count. */
  addedCount = 0
  readonly #layout: TimerLayout
  readonly #key: Serde<K>
  readonly #value: Serde<V> | undefined
  readonly #byKey: StoredRows
  /** The keys, each after the time of its timer. */
  readonly #byTime: Rows
  /** No key of `#byTime` is smaller. A search starts here, and so passes none of the deletions of earlier timers. */
  #lowerBound: RowKey = ''
  /** The first key of `#byTime`, null if there is none, or undefined if it has to be searched. */
  #first: RowKey | null | undefined
  #context: StoreContext | undefined
  #topic = ''

  constructor(name: string, options: TimerStoreOptions<K, V>, layout: TimerLayout, open: (part: string) => Rows) {
    this.name = name
    this.isPersistent = options.isInMemory !== true
    this.by = options.by
    this.#layout = layout
    this.#key = options.key
    this.#value = options.value
    this.#byTime = open('timers-by-time')
    this.#byKey = new StoredRows({
      name,
      rows: open('timers'),
      isLogged: options.logging !== false,
      isCached: false,
      toLogged: (value, { timestamp }) => ({
        value,
        timestamp: layout.logsRecordTime ? timestamp : undefined,
        headers: [],
      }),
    })
  }

  /** The time of the next timer, or infinity. */
  get earliestMs(): number {
    const first = this.#findFirst()
    return first === null ? Number.POSITIVE_INFINITY : timeAt(first, 0) + this.#layout.delayMs
  }

  init(context: StoreContext): void {
    this.#context = context
    this.#topic = context.changelogTopic(this.name)
    this.#byKey.init(context)
  }

  prepare(): MaybePromise<void> {
    return this.#value ? prepareSerdes(this.#topic, this.#key, this.#value) : prepareSerdes(this.#topic, this.#key)
  }

  set(key: K, atMs: number, value: V | null = null): void {
    if (!(atMs >= 0 && atMs <= Number.MAX_SAFE_INTEGER))
      throw new RangeError(`${this.name}: ${atMs} is not a time in milliseconds since 1970`)
    if (value !== null && this.#value === undefined)
      throw new StreamsError('serde', `the store ${this.name} needs a serde for the values of its timers`)
    const rowKey = rowKeyOf(this.#key, key, this.#topic)
    const bytes = value === null ? null : serializeNow(this.#value!, value, valueContextOf(this.#topic, this.#context))
    const row = this.#layout.toRow(Math.ceil(atMs) - this.#layout.delayMs, bytes)
    if (!this.#index(rowKey, row)) this.addedCount++
    this.#byKey.put(rowKey, row)
  }

  get(key: K): Timer<K, V> | null {
    const row = this.#byKey.get(rowKeyOf(this.#key, key, this.#topic))
    return row === undefined ? null : this.#toTimer(key, row)
  }

  cancel(key: K): void {
    const rowKey = rowKeyOf(this.#key, key, this.#topic)
    if (this.#index(rowKey, null)) this.#byKey.put(rowKey, null)
  }

  /** Deletes the next timer, and then reads it, so that one which cannot be read does not stay due. */
  takeFirst(): Timer<K, V> {
    const rowKey = this.#findFirst()!.slice(TIME_SIZE)
    const row = Uint8Array.from(this.#byKey.get(rowKey)!)
    this.#index(rowKey, null)
    this.#byKey.put(rowKey, null)
    const timer = this.#toTimer(deserializeNow(this.#key, fromRowKey(rowKey), { topic: this.#topic, part: 'key' }), row)
    this.onDue?.(timer)
    return timer
  }

  restore({ key, value }: ChangelogRecord): void {
    const rowKey = toRowKey(key)
    this.#index(rowKey, value)
    this.#byKey.restore(rowKey, value)
  }

  flush(): void {}

  close(): void {
    this.#byKey.close()
    this.#byTime.close()
  }

  #findFirst(): RowKey | null {
    if (this.#first !== undefined) return this.#first
    const [found] = this.#byTime.range({ from: this.#lowerBound })
    this.#first = found?.[0] ?? null
    this.#lowerBound = this.#first ?? this.#lowerBound
    return this.#first
  }

  /** Moves a key in the index before its entry changes. Returns whether it had a timer. */
  #index(rowKey: RowKey, row: Uint8Array | null): boolean {
    const before = this.#byKey.get(rowKey)
    const oldMs = before && this.#layout.timeOf(before)
    const newMs = row === null ? undefined : this.#layout.timeOf(row)
    if (oldMs === newMs) return before !== undefined
    if (oldMs !== undefined) {
      const old = timeBytes(oldMs) + rowKey
      this.#byTime.delete(old)
      if (old === this.#first) this.#first = undefined
    }
    if (newMs !== undefined) {
      const added = timeBytes(newMs) + rowKey
      this.#byTime.set(added, PRESENT)
      if (this.#first === null || (this.#first !== undefined && added < this.#first)) this.#first = added
      if (added < this.#lowerBound) this.#lowerBound = added
    }
    return before !== undefined
  }

  #toTimer(key: K, row: Uint8Array): Timer<K, V> {
    const bytes = this.#layout.valueIn(row)
    const context = { topic: this.#topic, part: 'value' } as const
    const value = bytes && this.#value ? deserializeNow(this.#value, bytes, context) : null
    return { store: this.name, key, atMs: this.#layout.timeOf(row) + this.#layout.delayMs, value }
  }
}
