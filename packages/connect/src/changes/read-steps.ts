/**
 * While a source reads a table, it numbers that table's events in a header. A sink can therefore keep the old rows until
 * the read has ended, and can tell whether it has seen the whole read. The first event has the `Replacement`.
 */
import { schemas } from '@ottla/connect-data'
import type { Properties } from '../config/config-def.ts'
import type { ConnectHeader } from '../record.ts'
import { readHeader } from './replacement.ts'
import { IncompleteCopyError } from './table-mismatch.ts'

const HEADER = '__ottla.read'
const SCHEMA = schemas.string()

export interface ReadStep {
  /** It starts with a letter, so that no header converter takes the value for a number. */
  readonly id: string
  /** A source that resumes a read repeats numbers, but never skips one. */
  readonly step: number
  readonly isLast?: boolean
}

export function readStepHeader({ id, step, isLast }: ReadStep): ConnectHeader {
  return { key: HEADER, value: `${id}.${step}${isLast ? '.end' : ''}`, schema: SCHEMA }
}

export function findReadStep(headers: readonly ConnectHeader[]): ReadStep | undefined {
  const match = /^(\w{1,32})\.(\d{1,15})(\.end)?$/.exec(readHeader(headers, HEADER) ?? '')
  return match === null ? undefined : { id: match[1]!, step: Number(match[2]), isLast: match[3] !== undefined }
}

export function endsRead(headers: readonly ConnectHeader[]): boolean {
  return readHeader(headers, HEADER)?.endsWith('.end') ?? false
}

/** Returns the highest step after an event. Throws if events are missing, which an earlier release may have consumed. */
export function advanceRead(known: ReadStep, headers: readonly ConnectHeader[]): number {
  const next = findReadStep(headers)
  if (next?.id === known.id && next.step <= known.step + 1) return Math.max(known.step, next.step)
  throw new IncompleteCopyError("the sink has not seen all events of the table's last read")
}

/** The transforms that pass on every record with its key and headers. */
const KEEPS_RECORDS = /^(org\.apache\.kafka\.connect\.transforms\.)?(RegexRouter|InsertHeader)$/

export function keepsRecords(transform: string): boolean {
  return KEEPS_RECORDS.test(transform.trim())
}

/** A sink that may drop records cannot wait for the end of a read, so it replaces the table at the start. */
export function seesWholeReads(properties: Properties): boolean {
  const aliases = properties.transforms?.match(/[^\s,]+/g) ?? []
  const keepsAll = aliases.every((alias) => keepsRecords(properties[`transforms.${alias}.type`] ?? ''))
  return keepsAll && properties['errors.tolerance']?.trim().toLowerCase() !== 'all'
}
