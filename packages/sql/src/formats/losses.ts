/** Decides which changed values are gaps. A value that a query does not read cannot make its result wrong. */
import { type ConnectSchema, type LossCode, lossIn, type OnLoss } from '@ottla/connect-data'
import type { Gap } from '@ottla/platform/gaps'
import { isUnwrapped } from './formats.ts'
import type { RecordPart } from './record-part.ts'

export const SET_EXACT_TYPES = 'Create the source with EXACT_TYPES=true, or declare a type that holds the value'

export const ADD_COLUMN =
  'For a new field, run ottla apply, or repeat the statements of the source and the query with CREATE OR REPLACE. ' +
  'If that is rejected, the field needs a new source and query, and so does another Protobuf message, with VALUE_SCHEMA_FULL_NAME'

/** Reports a loss in one column or field. */
export type Report = (code: LossCode, problem: string) => void

export function reporterOf(onLoss: OnLoss | undefined, field: string, remedy = SET_EXACT_TYPES): Report | undefined {
  return onLoss && ((code, problem) => onLoss(lossIn(field, code, problem, remedy)))
}

/** Returns the listener for losses anywhere in a record, if the query reads all of the record's fields. */
export function listenerForAll(part: RecordPart, schema: ConnectSchema | null): OnLoss | undefined {
  const { onLoss, columns, unused = [] } = part
  const readsAll = unused.length === 0 && (isUnwrapped(part) || columns.length >= (schema?.fields?.length ?? Infinity))
  return readsAll && onLoss ? (loss) => onLoss({ ...loss, remedy: SET_EXACT_TYPES }) : undefined
}

/** Returns whether a changed value, whose subject is its path in the record, is in a column that the query reads. */
export function isInUsedColumn({ columns, unused = [] }: RecordPart, { code, subject }: Gap): boolean {
  const field = subject.split('.')[0]!
  const index = columns.findIndex(({ name }) => name === field || name === field.toUpperCase())
  return code !== 'FIELD_DROPPED' && index >= 0 && !unused.includes(index)
}
