import { stringifyExactJson } from '@ottla/java-compat/json'
import type { PlaceOffset, RecordMetadata, SourceTask, TransactionContext } from '../../define/connector.ts'
import type { SourcePosition, SourceRecord, SourceRecordInput } from '../../record.ts'
import { partitionId } from '../../storage/offset-table.ts'
import type { EncodedRecord } from '../pipeline.ts'
import type { TaskScope } from '../task-scope.ts'

/** The result of one poll. The three arrays have the same length. */
export interface SourceBatch {
  readonly polled: readonly SourceRecordInput[]
  readonly records: readonly SourceRecord[]
  /** The serialized records, with null for each record that was dropped or skipped, and a list if it has become several. */
  readonly encoded: readonly (EncodedRecord | EncodedRecord[] | null)[]
  /** The offsets that the task had reached after these records. */
  readonly reached: readonly PlaceOffset[]
}

/** Writes a source's records to their topics and stores their offsets, either at least once or exactly once. */
export interface Delivery {
  readonly transaction?: TransactionContext | undefined
  begin(task: SourceTask): void
  /**
   * Sends the records of one poll, and resolves when there is room for more. It is also called when a poll returned no
   * records.
   */
  send(batch: SourceBatch): Promise<void>
  /** Called when the task is paused. */
  idle(): Promise<void>
  /** Called when the task stops or has failed. */
  end(): Promise<void>
}

/**
 * Returns the last offset of each source partition in a batch. As in Kafka, a record that is not sent does not advance
 * the offset.
 */
export function lastOffsets({ records, encoded, reached }: SourceBatch): Map<string, PlaceOffset> {
  const offsets = new Map(reached.map((place) => [partitionId(place.partition), place]))
  let previous: SourcePosition | undefined
  for (let index = records.length - 1; index >= 0; index -= 1) {
    const { sourcePartition: partition, sourceOffset: offset } = records[index]!
    if (partition === null || partition === previous || encoded[index] === null) continue
    previous = partition
    const id = partitionId(partition)
    // Copy the objects, because a task may reuse them while these records are still unacknowledged.
    if (!offsets.has(id)) offsets.set(id, { partition: { ...partition }, offset: offset && { ...offset } })
  }
  return offsets
}

export function isEmpty({ records, reached }: SourceBatch): boolean {
  return records.length === 0 && reached.length === 0
}

export interface WrittenBatch {
  readonly records: readonly SourceRecord[]
  /** The metadata of each record by index, or undefined if the record was not written. */
  readonly places: readonly (RecordMetadata | undefined)[]
}

export async function commitRecords(
  scope: TaskScope,
  task: SourceTask,
  { records, places }: WrittenBatch,
): Promise<void> {
  if (task.commitRecord === undefined) return
  for (let index = 0; index < records.length; index += 1) {
    try {
      const result = task.commitRecord(records[index]!, places[index] ?? null)
      if (result instanceof Promise) await result
    } catch (error) {
      scope.reportFailedStep('commitRecord', error)
    }
  }
}

export function formatSourcePosition({ sourcePartition, sourceOffset }: SourceRecord): string {
  return `source partition ${stringifyExactJson(sourcePartition)}, offset ${stringifyExactJson(sourceOffset)}`
}
