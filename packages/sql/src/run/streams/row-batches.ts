import { operator } from '@ottla/streams'
import { RowBatch } from '../../formats/row-batch.ts'
import type { Row } from '../../types/value.ts'
import type { RecordKey } from '../record-key.ts'
import type { TimestampReader } from '../timestamps.ts'
import type { RowStream } from './flow.ts'

/** Gives each row of a `RowBatch` a record and a time of its own. */
export function splitBatches(input: RowStream, readTimestamp: TimestampReader | undefined): RowStream {
  return input.processValues<Row | null>(() =>
    operator<RecordKey, Row | null, RecordKey, Row | null>((context) => (record) => {
      if (!(record.value instanceof RowBatch)) return context.forward(record)
      const { rows } = record.value
      const forwardFrom = (first: number): Promise<void> | undefined => {
        for (let index = first; index < rows.length; index++) {
          const timestamp = readTimestamp?.(record.key, rows[index]!, context.sourceTimestamp!) ?? record.timestamp
          const sent = timestamp >= 0 && context.forward(record.withValue(rows[index]!).withTimestamp(timestamp))
          if (sent instanceof Promise) return sent.then(() => forwardFrom(index + 1))
        }
        return undefined
      }
      return forwardFrom(0)
    }),
  )
}
