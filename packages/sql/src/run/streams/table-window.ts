/** Keeps the window functions of a table up to date. One change can alter every result of its partition. */
import { bytes } from '@ottla/client'
import { operator, StreamRecord } from '@ottla/streams'
import { type Change, fromChanges, inOrder } from '@ottla/streams/internal/changes'
import { findGrowingStore, type StepOf } from '../../catalog/query-plan.ts'
import { compileProjection } from '../../expressions/compile.ts'
import { isSameValue } from '../../types/compare.ts'
import { comparatorInOrder } from '../../types/sort-order.ts'
import type { Row, Value } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import type { RecordKey } from '../record-key.ts'
import { encodeRow, rowSerde, toRowKey } from '../row-encoding.ts'
import { compileWindowCall, sortedRowsOf } from '../window-functions.ts'
import { changeOf, keyChanges } from './changes.ts'
import type { RowTable } from './flow.ts'
import { type ByteStore, byteStore } from './held-rows.ts'
import { encodeSortKey } from './sort-bytes.ts'

/** A partition is computed in memory. */
export const PARTITION_ROWS_MAX = 100_000

/** Until the next commit, a deleted row is null, and a new one has not been emitted. */
type Entry = readonly [row: Row | null, emitted: Row | null]
type Stored = readonly [key: Uint8Array, entry: Entry]
type Update = readonly [removed: Row | null, added: Row | null, identity: Value]
type Result = readonly [key: Uint8Array, change: Change<Row>]

export function buildTableWindow(step: StepOf<'window'>, input: RowTable, environment: RunEnvironment): RowTable {
  const { name, width } = step
  const partitionOf = compileProjection(step.partitionBy, environment)
  const narrow = (row: Row | null) => row && Array.from({ length: width }, (_, index) => row[index] ?? null)
  const store = byteStore(findGrowingStore(step)!)
  const computing = () =>
    operator<Row, Row, RecordKey, Change<Row>>((context) => {
      const partitions = new Partitions(step, context.getStateStore<ByteStore>(store.name), environment)
      // A partition is computed once for all changes of a commit, so that reading a table is not quadratic.
      const changed = new Map<string, Row>()
      const emit = (timestamp: number) => {
        const due = [...changed.values()]
        changed.clear()
        return inOrder(due, (partition) =>
          inOrder(partitions.compute(partition), ([key, change]) =>
            context.forward(new StreamRecord([key], change, timestamp, [])),
          ),
        )
      }
      return ({ key, value, timestamp }) => {
        if (changed.size === 0) {
          const { metadata, sourceBytes } = context.recordContext
          context.beforeCommit(() =>
            context.runFor({ timestamp, headers: [], metadata, sourceBytes }, () => emit(timestamp)),
          )
        }
        changed.set(toRowKey(key), key)
        partitions.update(key, value as Update)
      }
    })
  return fromChanges(
    keyChanges(
      input,
      (row) => [partitionOf(row)],
      (removed, added, identity): Update => [narrow(removed), narrow(added), identity],
    )
      .repartition({ key: rowSerde, value: rowSerde, name })
      .process(computing, { name: `${name}-window`, stores: [store] }),
  )
}

/** The store sorts the rows by partition, ORDER BY and identity. */
class Partitions {
  readonly #step: StepOf<'window'>
  readonly #store: ByteStore
  readonly #sortValuesOf: (row: Row) => Row
  readonly #calls: readonly ReturnType<typeof compileWindowCall>[]

  constructor(step: StepOf<'window'>, store: ByteStore, environment: RunEnvironment) {
    this.#step = step
    this.#store = store
    this.#sortValuesOf = compileProjection(
      step.orderBy.map(({ expression }) => expression),
      environment,
    )
    this.#calls = step.calls.map((call) => compileWindowCall(call, environment))
  }

  update(partition: Row, [removed, added, identity]: Update): void {
    const put = (position: Row, row: Row | null) => {
      const sortKey = encodeSortKey(this.#sortValuesOf(position), this.#step.orderBy)
      const key = Buffer.concat([encodeRow(partition), sortKey, encodeRow([identity])])
      const emitted = (this.#store.get(key) as Entry | null)?.[1] ?? null
      this.#store.put(key, row === null && emitted === null ? null : [row, emitted])
    }
    if (removed !== null) put(removed, null)
    if (added !== null) put(added, added)
  }

  /** The store has strings in the order of their code units, and not in that of a locale. */
  #sort(entries: Stored[]): void {
    const comparators = this.#step.orderBy.map((key) => comparatorInOrder(key.type, key))
    const values = new Map(entries.map((one) => [one, this.#sortValuesOf(one[1][0]!)]))
    entries.sort((a, b) =>
      comparators.reduce((result, compare, at) => result || compare(values.get(a)![at]!, values.get(b)![at]!), 0),
    )
  }

  /** Yields the changes of a partition's results. The deletes come last, so that a row that has moved is never missing. */
  *compute(partition: Row): Iterable<Result> {
    const [kept, deleted]: [Stored[], Stored[]] = [[], []]
    for (const [key, entry] of this.#store.prefixScan(encodeRow(partition), bytes())) {
      ;(entry[0] === null ? deleted : kept).push([Buffer.from(key), entry as Entry])
      if (kept.length > PARTITION_ROWS_MAX)
        throw new Error(
          `A partition of a window function has more than ${PARTITION_ROWS_MAX} rows. Add PARTITION BY, or apply the function in a view of the target database.`,
        )
    }
    if (this.#step.orderBy.some(({ locale }) => locale)) this.#sort(kept)
    const sorted = sortedRowsOf(
      kept.map(([, [row]]) => row!),
      this.#sortValuesOf,
    )
    const results = this.#calls.map((call) => call(sorted))
    for (const [index, [key, [row, emitted]]] of kept.entries()) {
      const next = [...row!, ...results.map((values) => values[index] as Value)]
      if (isSameValue(next, emitted)) continue
      this.#store.put(key, [row, next])
      yield [key, changeOf(emitted, next)]
    }
    for (const [key, [, emitted]] of deleted) {
      this.#store.delete(key)
      yield [key, changeOf(emitted, null)]
    }
  }
}
