import type { Serde } from '@ottla/client'
import { retainingSerde, sessionWindowedSerde, timeWindowedSerde, Windowed } from '@ottla/streams'
import type { KeyEncoding } from '../catalog/query-plan.ts'
import type { KeyWindow } from '../catalog/source.ts'
import { createRowSerde } from '../formats/row-serde.ts'
import type { Row, Value } from '../types/value.ts'
import { rowSerde } from './row-encoding.ts'

/** The key of a record in a running query: its key columns, with a window if the source or the aggregate has one. */
export type RecordKey = Row | Windowed<Row | null> | null

export function keyColumnsOf(key: RecordKey): Row | null {
  // `isArray` is much faster than `instanceof`, which walks the chain of prototypes.
  return key === null || Array.isArray(key) ? (key as Row | null) : (key as Windowed<Row | null>).key
}

export function withWindow(inner: Serde<Row>, window: KeyWindow | undefined): Serde<RecordKey> {
  if (window === undefined) return inner as Serde<RecordKey>
  return (window.sizeMs === undefined
    ? sessionWindowedSerde(inner)
    : timeWindowedSerde(inner, window.sizeMs)) as Serde<unknown> as Serde<RecordKey>
}

/** Creates the serde for keys in stores and repartition topics. Its format never uses a registry. */
export function createKeySerde({ part, window }: KeyEncoding): Serde<RecordKey> {
  const inner = part === undefined ? rowSerde : createRowSerde(part, '', undefined)
  const retaining = retainingSerde(inner, () => true)
  return withWindow(Object.assign(retaining, { numberOf }), window)
}

function numberOf(key: Row): number | undefined {
  const first = key[0]
  // The bytes of 0 and -0 differ.
  return key.length === 1 && typeof first === 'number' && first !== 0 ? first : undefined
}

/** Converts a key to a value, so that it can travel inside a row. */
export function packKey(key: RecordKey): Value {
  return key instanceof Windowed ? [key.key, key.window.startMs, key.window.endMs] : [key]
}

export function unpackKey(packed: Value): RecordKey {
  const [columns, startMs, endMs] = packed as [Row | null, number?, number?]
  return startMs === undefined || endMs === undefined ? columns : new Windowed(columns, startMs, endMs)
}
