import type { AssignedPartition } from '../fetch/assigned-partition.ts'
import type { Taken } from '../fetch/record-source.ts'
import type { ConsumedRecord } from '../records/consumed-record.ts'

type Given = Pick<ConsumedRecord, 'topic' | 'partition' | 'offset'> & Partial<ConsumedRecord<unknown, unknown>>

const contentFields = ['partition', 'topic', 'timestampMs', 'key', 'value', 'headers'] as const

/**
 * Returns the offset to commit for an argument of `commit` or `sendOffsets`. A record stands for the offset after it.
 * A copy such as `{ ...record, offset: record.offset + 1 }` looks like a record but already holds the next offset, so
 * adding one would skip a record. Marking every record would slow the data path, so a copy is recognized by comparing
 * it with the records that the application is processing, and with the partition's position.
 */
export function findNextOffset(given: Given, current: readonly Taken<unknown>[], position: number | undefined): number {
  const { offset } = given
  if (given.timestampMs === undefined) return offset
  const originals = current.filter(({ item }) => contentFields.every((name) => (item as Given)[name] === given[name]))
  if (originals.some((original) => original.offset === offset)) return offset + 1
  const isAdvanced = offset === position || originals.some((original) => original.offset === offset - 1)
  return isAdvanced ? offset : offset + 1
}

/**
 * Returns the offset to commit for a record of a `run` by key, in which earlier records of the partition may be
 * unfinished. `finished` are the records whose handlers are still running but have declared them processed.
 */
export function findOffsetByKey(
  { position: { progress, offset: position } }: AssignedPartition,
  finished: readonly Taken<unknown>[],
): number {
  const offsets = finished.filter((taken) => taken.progress === progress).map(({ offset }) => offset)
  return progress.findUnfinished(offsets) ?? position!
}
