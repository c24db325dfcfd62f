import { bytes } from '@ottla/client'
import {
  type KeyValueStore,
  keyValueStore,
  type MaybePromise,
  type OperatorContext,
  type StoreBuilder,
  StreamRecord,
} from '@ottla/streams'
import type { Timing } from '../../catalog/query-plan.ts'
import type { BoundExpression } from '../../expressions/bound.ts'
import { compileExpression, compileProjection } from '../../expressions/compile.ts'
import type { Row } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import type { RecordKey } from '../record-key.ts'
import { encodeRow, rowSerde } from '../row-encoding.ts'
import type { RowStream } from './flow.ts'

export type RowContext = OperatorContext<RecordKey, Row | null>
export type ByteStore = KeyValueStore<Uint8Array, Row>

/** Results in the order in which they are forwarded, each with its timestamp. */
export type Results = Iterable<readonly [row: Row, timestamp: number]>

/** Receives the rows of one time and one partition, in the order of their keys. */
export type Release = (timeMs: number, partition: Row, rows: readonly Row[]) => Results

const NUMBER_BYTES = 8
/** How many rows are read from the store before the first of them is released. */
const CHUNK_ROWS = 1000
const TICK_MS = 200
const NO_BYTES = new Uint8Array()

/** Encodes a number that is not negative, so that the bytes sort as the numbers do. */
export function encodeNumber(value: number): Buffer {
  const encoded = Buffer.allocUnsafe(NUMBER_BYTES)
  encoded.writeDoubleBE(Math.max(0, value))
  return encoded
}

export function byteStore(name: string, isCached = false): StoreBuilder {
  return keyValueStore(name, { key: bytes(), value: rowSerde, isCached })
}

export function heldStore(name: string, isCached = false, delaysRecords = true): StoreBuilder {
  return { ...byteStore(`${name}-held`, isCached), delaysRecords }
}

/**
 * Moves rows to the tasks of their partitions. The key is an array around the partition's values, so that it is never
 * empty and its bytes are a prefix of no other key.
 */
export function partitionRows(
  input: RowStream,
  { name, partitionBy }: { readonly name: string; readonly partitionBy: readonly BoundExpression[] },
  environment: RunEnvironment,
  narrow: (row: Row) => Row = (row) => row,
) {
  const project = compileProjection(partitionBy, environment)
  return input
    .filter((row): row is Row => row !== null)
    .map((_key, row): [Row, Row] => [[project(row)], narrow(row)])
    .repartition({ key: rowSerde, value: rowSerde, name })
}

/** Compiles the time of a row. Sources skip the records whose time attribute is null. */
export function compileTime({ time }: Timing, environment: RunEnvironment): (row: Row) => number {
  return compileExpression(time, environment) as (row: Row) => number
}

export function forwardAll(context: RowContext, results: Results): MaybePromise<void> {
  const iterator = results[Symbol.iterator]()
  const run = (): MaybePromise<void> => {
    for (let next = iterator.next(); !next.done; next = iterator.next()) {
      const forwarded = context.forward(new StreamRecord(null, next.value[0], next.value[1], []))
      if (forwarded !== undefined) return forwarded.then(run)
    }
  }
  return run()
}

/**
 * Keeps rows in a store until the watermark has passed their time by the grace period, and then releases them in time
 * order. Without a grace period, it follows the wall clock instead. A key is the time, the partition, and further bytes that the operator chooses.
 */
export class HeldRows {
  readonly #context: RowContext
  readonly #store: ByteStore
  readonly #clock: Pick<ReturnType<RowContext['streamClock']>, 'time' | 'advance'>
  readonly #graceMs: number
  readonly #release: Release
  #earliestMs = Number.POSITIVE_INFINITY

  constructor(context: RowContext, name: string, graceMs: number | undefined, release: Release) {
    this.#context = context
    this.#store = context.getStateStore<ByteStore>(`${name}-held`)
    this.#clock = graceMs === undefined ? createClock() : context.streamClock(`${name}-held`)
    this.#graceMs = graceMs ?? 0
    this.#release = release
    for (const [key] of this.#store.all()) {
      this.#earliestMs = timeOf(key)
      break
    }
    if (graceMs !== undefined)
      context.onWatermark({ emitDue: () => this.emitDue(), oldestHeld: () => this.#earliestMs })
    else
      context.schedule({ every: TICK_MS, by: 'wallClock' }, () => {
        this.readWallClock()
        return this.emitDue()
      })
  }

  /** Returns the time of the wall clock, which never goes back to a time whose rows were released. */
  readWallClock(): number {
    this.#clock.advance(this.#context.currentSystemTimeMs)
    return this.#clock.time
  }

  /** Advances the clock by a record, and returns whether the rows of a time have been released already. */
  isLate(timestamp: number, timeMs: number): boolean {
    this.#clock.advance(timestamp)
    return timeMs < this.#clock.time - this.#graceMs
  }

  /** Adds a row after the earlier ones with the same `order`. A record that is processed again replaces its own row. */
  append(timeMs: number, partition: Row, order: Uint8Array, row: Row): void {
    const arrival = encodeNumber(this.#context.recordMetadata!.offset)
    this.update(timeMs, partition, () => row, Buffer.concat([order, arrival]), true)
  }

  /** Replaces the row of a time and a partition, unless `change` returns the old one. */
  update(
    timeMs: number,
    partition: Row,
    change: (old: Row | null) => Row,
    suffix: Uint8Array = NO_BYTES,
    isNew = false,
  ): void {
    const key = Buffer.concat([encodeNumber(timeMs), encodeRow(partition), suffix])
    const old = isNew ? null : ((this.#store.get(key)?.[1] ?? null) as Row | null)
    const row = change(old)
    if (row !== old) this.#store.put(key, [partition[0]!, row])
    this.#earliestMs = Math.min(this.#earliestMs, timeMs)
  }

  emitDue(): MaybePromise<void> {
    if (this.#earliestMs < this.#clock.time - this.#graceMs) return this.#forwardDue()
  }

  /** A row that fails is not the fault of the record that has made it due. */
  #forwardDue(): MaybePromise<void> {
    const context = this.#context
    return context.runFor(context.recordContext, () => forwardAll(context, this.#releaseDue()))
  }

  /** Rows are deleted after their results were forwarded, so that a crash in between repeats them instead of losing them. */
  *#releaseDue(): Results {
    const untilMs = this.#clock.time - this.#graceMs
    while (this.#earliestMs < untilMs) {
      const [groups, nextMs] = this.#readGroups(untilMs)
      for (const { keys, partition, rows } of groups) {
        yield* this.#release(timeOf(keys[0]!), partition, rows)
        for (const key of keys) this.#store.delete(key)
      }
      this.#earliestMs = nextMs
    }
  }

  /** Returns some of the groups before a time, and the time of the next group. */
  #readGroups(untilMs: number) {
    const groups: { prefix: Buffer; partition: Row; keys: Uint8Array[]; rows: Row[] }[] = []
    let count = 0
    for (const [key, [values, row]] of this.#store.range(encodeNumber(this.#earliestMs), null)) {
      let group = groups.at(-1)
      if (group === undefined || group.prefix.compare(key, 0, Math.min(key.length, group.prefix.length)) !== 0) {
        const timeMs = timeOf(key)
        if (timeMs >= untilMs || count >= CHUNK_ROWS) return [groups, timeMs] as const
        const partition = [values!]
        group = { prefix: Buffer.concat([encodeNumber(timeMs), encodeRow(partition)]), partition, keys: [], rows: [] }
        groups.push(group)
      }
      group.keys.push(Buffer.from(key))
      group.rows.push(row as Row)
      count++
    }
    return [groups, Number.POSITIVE_INFINITY] as const
  }
}

function createClock() {
  return {
    time: 0,
    advance(timeMs: number): void {
      this.time = Math.max(this.time, timeMs)
    },
  }
}

function timeOf(key: Uint8Array): number {
  return new DataView(key.buffer, key.byteOffset).getFloat64(0)
}
