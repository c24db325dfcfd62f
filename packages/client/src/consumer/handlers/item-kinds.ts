import { bufferOf } from '@ottla/platform'
import { type RecordSlice, readBytes } from '../fetch/record-slice.ts'
import type { Taken } from '../fetch/record-source.ts'
import type { ConsumedRecord, RecordBytes } from '../records/consumed-record.ts'

export type AnyRecord = ConsumedRecord<unknown, unknown>

/** How the items of one kind of handler become its argument. The other methods take items with one record. */
export interface ItemKind<Item> {
  argumentOf(items: readonly Taken<Item>[]): unknown
  split?(taken: Taken<Item>): readonly Taken<Item>[]
  recordOf(taken: Taken<Item>): AnyRecord
  bytesOf(taken: Taken<Item>): RecordBytes
  sizeOf(taken: Taken<Item>): number
}

export const singleRecords: ItemKind<AnyRecord> = {
  argumentOf: (items) => items[0]!.item,
  recordOf: ({ item }) => item,
  bytesOf: ({ bytes }) => bytes!,
  sizeOf: ({ bytes }) => (bytes?.key?.length ?? 0) + (bytes?.value?.length ?? 0),
}

/** `eachBatch` has no failure policy, so nothing asks for its records. */
export const fetchedBatches = singleRecords as ItemKind<unknown>

export const recordSlices: ItemKind<RecordSlice> = {
  /** Returns a new array, which the handler may keep or change. */
  argumentOf(slices) {
    if (slices.length === 1) return slices[0]!.item.records.slice()
    const records = []
    for (const { item } of slices) for (const record of item.records) records.push(record)
    return records
  },
  /** Each record gets its own slice, so that the commit can stop at any of them. */
  split(slice) {
    const { item, progress } = slice
    if (item.records.length === 1) return [slice]
    progress.split(item.records.map(({ offset }) => offset))
    const sizeBytes = Math.ceil(item.sizeBytes / item.records.length)
    return item.records.map((record) => ({
      ...slice,
      offset: record.offset,
      item: { ...item, records: [record], nextOffset: record.offset + 1, sizeBytes },
    }))
  },
  recordOf: ({ item }) => item.records[0]!,
  bytesOf: ({ item, offset }) => readBytes(item, offset),
  sizeOf: ({ item }) => item.sizeBytes,
}

/** Returns a string that is equal for records with equal keys, or undefined for a record without one. */
export function orderingKeyOf({ key }: AnyRecord): string | undefined {
  if (key === null) return undefined
  if (key instanceof Uint8Array) return bufferOf(key).toString('latin1')
  return typeof key === 'object' ? JSON.stringify(key, replaceBigint) : String(key)
}

function replaceBigint(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value
}
