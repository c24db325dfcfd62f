/** How converters name the field whose value they change or reject. */
import type { Gap } from '@ottla/platform/gaps'
import { DataError } from './errors.ts'

/** Called for each value that is changed or dropped. It may throw to reject the value, or `alter` it further. */
export type OnLoss = (loss: Gap, alter?: () => void) => void

export type LossCode = 'VALUE_OUT_OF_RANGE' | 'PRECISION_LOST' | 'VALUE_REPLACED' | 'FIELD_DROPPED'

/** Describes a loss in a field, or in the whole key or value if `field` is empty. `problem` must not quote data. */
export function lossIn(field: string, code: LossCode, problem: string, remedy?: string): Gap {
  const place = field === '' ? 'the whole value' : `the field ${field}`
  return { code, subject: field || 'value', detail: `in ${place}, ${problem}`, ...(remedy !== undefined && { remedy }) }
}

/** The remedy for a loss that the converter's other types avoid. */
export const SET_EXACT = "Set the converter's exact.values=true, and send the records again"

export function nullReplacedIn(field: string): Gap {
  return lossIn(field, 'VALUE_REPLACED', "a null was replaced with the field's default", SET_EXACT)
}

const located = new WeakMap<Error, { readonly path: string; readonly problem: string }>()
const PATH_LENGTH_MAX = 500

/** Adds a field to the path in a DataError's message. Other errors are returned as they are. */
export function inField(error: unknown, name: string): unknown {
  if (!(error instanceof DataError)) return error
  const inner = located.get(error)
  if (inner !== undefined && inner.path.length > PATH_LENGTH_MAX) return error
  const path = inner === undefined ? name : `${name}.${inner.path}`
  const problem = inner?.problem ?? error.message
  const outer = new DataError(`in the field ${path}, ${problem}`, { javaClass: error.javaClass })
  located.set(outer, { path, problem })
  return outer
}
