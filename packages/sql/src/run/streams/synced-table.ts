/** Keeps a copy of a sync's table in a store, as the sync's other targets do, and emits each change of that copy. */
import type { SinkRecord } from '@ottla/connect'
import {
  advanceRead,
  CompactRows,
  cellFormOf,
  decodeAlteration,
  decodeChange,
  findReadStep,
  IncompleteCopyError,
  isCompact,
  placeholderBytes,
  placeholderTest,
  type Change as TableChange,
} from '@ottla/connect/internal/sync-records'
import { type ConnectSchema, type ConnectValue, DataError } from '@ottla/connect-data'
import { type KStream, operator, StreamRecord } from '@ottla/streams'
import { type Change, fromChanges, inOrder } from '@ottla/streams/internal/changes'
import type { SyncedTable } from '../../catalog/live-view.ts'
import type { StepOf } from '../../catalog/query-plan.ts'
import { isSameValue } from '../../types/compare.ts'
import { EvaluationError } from '../../types/evaluation-error.ts'
import type { Row, Value } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import type { RecordKey } from '../record-key.ts'
import { encodeRow } from '../row-encoding.ts'
import { compileColumn, findMisfit } from '../sync/synced-columns.ts'
import { createConverter } from '../sync/view-events.ts'
import { changeOf } from './changes.ts'
import type { RowTable } from './flow.ts'
import { type ByteStore, byteStore } from './held-rows.ts'

type Bytes = Uint8Array | null
type Struct = Readonly<Record<string, ConnectValue>>
type Update = readonly [identity: string, change: Change<Row>]

/** A row, with the number of the last read that has found it. */
type Entry = readonly [readNumber: number, identity: string, row: Row]

interface State {
  /** It is 0 until the first read begins. */
  readonly readNumber: number
  /** The id and the highest step of a read that has not ended. */
  readonly readId: string | null
  readonly step: number
  /** Why the rows stay as they are until the next read. */
  readonly problem: string | null
  /** The row whose key is being changed. Its insert can lack the large values. */
  readonly moved: Row | null
}

const STATE_KEY = encodeRow([null])
const ENTRIES_AT_ONCE = 1000

export function buildSyncedTable(
  { name }: StepOf<'copy'>,
  { topic, synced: table }: { readonly topic: string; readonly synced: SyncedTable },
  input: KStream<Uint8Array, Bytes>,
  { onTableProblem }: RunEnvironment,
): RowTable {
  const copying = () =>
    operator<Uint8Array, Bytes, RecordKey, Change<Row>>((context) => {
      const copy = new TableCopy(table, context.getStateStore<ByteStore>(name), (problem) =>
        onTableProblem?.(topic, problem && `the view no longer follows ${table.label}: ${problem}`),
      )
      return (record) =>
        inOrder(copy.apply(record), ([identity, change]) =>
          // The headers of a read belong to this table, and not to the view.
          context.forward(new StreamRecord([identity], change, record.timestamp, [])),
        )
    })
  return fromChanges(input.process(copying, { name: `${name}-copy`, stores: [byteStore(name)] }))
}

class TableCopy {
  readonly #table: SyncedTable
  readonly #store: ByteStore
  readonly #report: (problem: string | undefined) => void
  readonly #converters = { key: createConverter(), value: createConverter() }
  readonly #readers = new WeakMap<ConnectSchema, (row: Struct, old: Row | null) => Row | undefined>()
  readonly #identifiers = new WeakMap<ConnectSchema, (key: Struct) => string>()
  #state: State

  constructor(table: SyncedTable, store: ByteStore, report: (problem: string | undefined) => void) {
    this.#table = table
    this.#store = store
    this.#report = report
    const [readNumber = 0, readId = null, step = 0, problem = null, moved = null] = store.get(STATE_KEY) ?? []
    this.#state = { readNumber, readId, step, problem, moved } as State
    report(this.#state.problem ?? undefined)
  }

  *apply(record: StreamRecord<Uint8Array, Bytes>): Iterable<Update> {
    if (record.value === null) return
    try {
      yield* this.#apply(this.#decode(record))
    } catch (error) {
      if (!(error instanceof EvaluationError || error instanceof DataError || error instanceof IncompleteCopyError))
        throw error
      this.#update({ problem: error.message.replace(/\.$/, '') })
    }
  }

  *#apply(event: SinkRecord): Iterable<Update> {
    const alteration = decodeAlteration(event)
    const change = alteration !== undefined || isCompact(event) ? undefined : decodeChange(event, true)
    const step = findReadStep(event.headers)
    const { readNumber, readId, problem } = this.#state
    if (change?.replacement !== undefined) {
      const { replacement, schema } = change
      const misfit =
        replacement.scope === 'drop' ? 'it was dropped or renamed' : findMisfit(this.#table, replacement, schema)
      this.#update({
        readNumber: readNumber + 1,
        readId: step?.id ?? null,
        step: step?.step ?? 0,
        problem: misfit ?? null,
      })
      if (misfit === undefined && step?.isLast !== false) yield* this.#removeUnread()
      return
    }
    if (readNumber === 0 || problem !== null) return
    if (readId !== null) this.#update({ step: advanceRead({ id: readId, step: this.#state.step }, event.headers) })
    if (alteration !== undefined) {
      const misfit = findMisfit(this.#table, alteration.layout, alteration.schema)
      if (misfit !== undefined) return this.#update({ problem: misfit })
    } else if (change?.kind === 'truncate') {
      this.#update({ readNumber: readNumber + 1 })
      yield* this.#removeUnread()
      this.#update({ readId })
    } else
      for (const one of change === undefined ? new CompactRows(event).expand() : [event]) {
        const update = this.#write(one, change ?? decodeChange(one, true))
        if (update !== undefined) yield update
      }
    if (readId !== null && step?.isLast) yield* this.#removeUnread()
  }

  #write({ key, keySchema, headers }: SinkRecord, { kind, schema, value }: TableChange): Update | undefined {
    if (keySchema === null || schema === null) throw new DataError('a change has no key or no schema')
    const identity = this.#identifierOf(keySchema)(key as Struct)
    const storeKey = encodeRow([identity])
    const [seenIn, , old = null] = (this.#store.get(storeKey) as Entry | null) ?? []
    const { readNumber, readId, moved } = this.#state
    const hasHeader = (name: string) => headers.some((header) => header.key === name)
    if (kind === 'delete') {
      if (hasHeader('__debezium.newkey')) this.#update({ moved: old })
      if (old === null) return undefined
      this.#store.delete(storeKey)
      return [identity, changeOf(old, null)]
    }
    const row = this.#readerOf(schema)(value as Struct, old ?? (hasHeader('__debezium.oldkey') ? moved : null))
    // A read has each row whole.
    if (row === undefined && readId !== null) return undefined
    if (row === undefined) throw new DataError('an update lacks a large value of a row that the view does not have')
    const isSame = old !== null && isSameValue(old, row)
    if (!isSame || seenIn !== readNumber) this.#store.put(storeKey, [readNumber, identity, row])
    return isSame ? undefined : [identity, changeOf(old, row)]
  }

  /** Ends a read, and deletes the rows that it has not found. */
  *#removeUnread(): Iterable<Update> {
    const { readNumber } = this.#state
    for (let from: Uint8Array | null = null, isDone = false; !isDone;) {
      // The store must not change while it is scanned.
      const unread: Entry[] = []
      isDone = true
      for (const [key, entry] of this.#store.range(from, null)) {
        if (entry[0] === readNumber || unread.push(entry as Entry) < ENTRIES_AT_ONCE) continue
        ;[from, isDone] = [Uint8Array.from(key), false]
        break
      }
      for (const [, identity, row] of unread) {
        this.#store.delete(encodeRow([identity]))
        yield [identity, changeOf(row, null)]
      }
    }
    this.#update({ readId: null })
  }

  /** The stored state starts with the current read's number, so `#removeUnread` leaves it alone. */
  #update(changes: Partial<State>): void {
    this.#state = { ...this.#state, ...changes }
    const { readNumber, readId, step, problem, moved } = this.#state
    this.#store.put(STATE_KEY, [readNumber, readId, step, problem, moved])
    if ('problem' in changes) this.#report(problem ?? undefined)
  }

  #decode({ key, value, headers }: StreamRecord<Uint8Array, Bytes>): SinkRecord {
    const [ofKey, ofValue] = [
      this.#converters.key.toConnectData('', key),
      this.#converters.value.toConnectData('', value),
    ]
    const parts = { key: ofKey.value, keySchema: ofKey.schema, value: ofValue.value, valueSchema: ofValue.schema }
    return { ...parts, headers: headers.map((header) => ({ ...header, schema: null })) } as unknown as SinkRecord
  }

  #identifierOf(schema: ConnectSchema): (key: Struct) => string {
    let identify = this.#identifiers.get(schema)
    if (identify === undefined) {
      const fields = (schema.fields ?? []).map(({ name, schema: own }) => ({ name, form: cellFormOf(own) }))
      identify = (key) => fields.map(({ name, form }) => form.format(key[name]) ?? String(key[name])).join('\t')
      this.#identifiers.set(schema, identify)
    }
    return identify
  }

  /** The reader returns undefined if an update has left a large value unchanged, and there is no old row. */
  #readerOf(schema: ConnectSchema): (row: Struct, old: Row | null) => Row | undefined {
    const known = this.#readers.get(schema)
    if (known !== undefined) return known
    const placeholder = placeholderBytes(this.#table.placeholder)
    const columns = this.#table.columns.map(({ name, type }) => {
      const own = schema.fields?.find((field) => field.name === name)?.schema
      if (own === undefined) throw new DataError(`its column ${name} was dropped or renamed`)
      return { name, read: compileColumn(type, own), isUnchanged: placeholderTest(own, placeholder) }
    })
    const readRow = (struct: Struct, old: Row | null) => {
      const row: Value[] = []
      for (const { name, read, isUnchanged } of columns) {
        const value = struct[name] ?? null
        if (value === null || !isUnchanged?.(value)) row.push(value === null ? null : readColumn(name, read, value))
        else if (old === null) return undefined
        else row.push(old[row.length] ?? null)
      }
      return row
    }
    this.#readers.set(schema, readRow)
    return readRow
  }
}

function readColumn(name: string, read: (value: ConnectValue) => Value, value: ConnectValue): Value {
  try {
    return read(value)
  } catch (error) {
    throw error instanceof EvaluationError
      ? new DataError(`its column ${name} has a bad value: ${error.message}`)
      : error
  }
}
