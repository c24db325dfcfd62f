/** Shows the lines of a database copy's compact record as rows. docs/formats/compact-changes.md describes the record. */
import type { ConsumedRecord } from '@ottla/client'

interface Envelope {
  readonly schema?: {
    readonly fields?: readonly { readonly field?: string; readonly fields?: readonly { field?: string }[] }[]
  }
  readonly payload?: { readonly source?: Record<string, unknown>; readonly ops?: unknown; readonly rows?: unknown }
}

const ESCAPED: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r' }
const SOURCE_FIELDS = ['db', 'schema', 'table', 'ts_ms']

/** Returns JSON with an object of strings for each row, or undefined unless JsonConverter has written a compact record. */
export function decodeCompactRows({ headers, value }: ConsumedRecord): string | undefined {
  const version = headers.find(({ key }) => key === '__ottla.rows')?.value
  if (!version || value === null || String(Buffer.from(version)) !== 'v1') return undefined
  try {
    const { schema, payload }: Envelope = JSON.parse(String(Buffer.from(value)))
    const names = schema!.fields!.find(({ field }) => field === 'row')!.fields!.map(({ field }) => String(field))
    const [ops, lines] = [payload!.ops as string, (payload!.rows as string).split('\n').slice(0, -1)]
    const rows = lines.map((line) => line.split('\t').map(parseCell))
    if (rows.length !== ops.length || rows.some((cells) => cells.length !== names.length)) return undefined
    return JSON.stringify({
      source: Object.fromEntries(SOURCE_FIELDS.map((name) => [name, payload!.source![name]])),
      changes: rows.map((cells, at) => ({
        op: ops[at],
        row: Object.fromEntries(names.map((name, index) => [name, cells[index]])),
      })),
    })
  } catch (error) {
    // Any producer can set the header. Such a record is shown as it is.
    if (error instanceof SyntaxError || error instanceof TypeError) return undefined
    throw error
  }
}

function parseCell(cell: string): string | null {
  return cell === '\\N' ? null : cell.replace(/\\(.)/g, (_, one: string) => ESCAPED[one] ?? one)
}
