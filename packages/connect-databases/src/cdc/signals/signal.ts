/** The format of Debezium's signals. */
import { z } from 'zod'
import { compiled } from '../../sql/settings.ts'

export interface Signal {
  readonly id: string
  readonly type: string
  /** The signal's arguments, as JSON. */
  readonly data: string | null
}

const pattern = z.string().refine((text) => compiled(text) !== undefined, 'it has to be a valid regular expression')

const snapshotArguments = z.object({
  type: z
    .string()
    .toLowerCase()
    .pipe(z.enum(['incremental', 'blocking']))
    .default('incremental'),
  'data-collections': z.array(z.string().trim()).default([]),
  'additional-conditions': z.array(z.object({ 'data-collection': pattern, filter: z.string() })).default([]),
  'additional-condition': z.string().nullish(),
  'surrogate-key': z.string().nullish(),
})

export type SnapshotArguments = z.output<typeof snapshotArguments>

/** Parses the arguments of a signal that starts or stops a snapshot. Returns an error message if they are invalid. */
export function parseSnapshotArguments({ data }: Signal): SnapshotArguments | string {
  const result = snapshotArguments.safeParse(parseJson(data || '{}'))
  return result.success ? result.data : z.prettifyError(result.error)
}

const message = z.object({ id: z.string().nullish(), type: z.string(), data: z.unknown().optional() })

/** Parses a signal from a topic or a file. Returns undefined if the string is not a signal. */
export function parseSignal(text: string): Signal | undefined {
  const { success, data: parsed } = message.safeParse(parseJson(text))
  if (!success) return undefined
  const { id, type, data = {} } = parsed
  return { id: id ?? '', type, data: typeof data === 'string' ? data : JSON.stringify(data) }
}

/** Whether an entry of `data-collections` names a table. It is a regular expression, or a name that may be quoted. */
export function namesTable(entry: string, table: string): boolean {
  return entry.replace(/["`]/g, '') === table || (compiled(entry)?.test(table) ?? false)
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // The schema then reports that an object was expected.
    return undefined
  }
}
