import { assert } from '@ottla/platform'
import type { ConsumedRecord, RecordBytes } from '../records/consumed-record.ts'
import type { OpenBatch } from './fetched-chunk.ts'

/** One or more consecutive records of one record batch, which are delivered and finished together. */
export interface RecordSlice {
  readonly records: readonly ConsumedRecord<unknown, unknown>[]
  /** The offset after the last record. */
  readonly nextOffset: number
  /** The size of the keys, values and headers when the slice was taken. */
  readonly sizeBytes: number
  readonly batch: OpenBatch
}

/** Reads a record's raw key and value again. Few records fail, so that is cheaper than keeping them for all. */
export function readBytes({ batch }: RecordSlice, offset: number): RecordBytes {
  const cursor = batch.read()
  do assert(cursor.moveNext(), 'a delivered record is missing from its record batch')
  while (cursor.offset !== offset)
  return { key: cursor.key, value: cursor.value }
}
