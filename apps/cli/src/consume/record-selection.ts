import type { ConsumedRecord } from '@ottla/client'
import { createBuiltInDecoder, matchPrimitive, type PrimitiveType } from '@ottla/records'
import type { ClusterAccess } from '../connect.ts'
import { counted } from '../output/amounts.ts'
import { printable } from '../output/printable.ts'
import { tell } from '../output/status-line.ts'
import { bufferOf } from '../output/terminal-text.ts'
import type { ShownRecord } from './record-text.ts'

/** The options that say which records count, and how they are decoded. */
export interface SelectionOptions extends ClusterAccess {
  readonly key?: Buffer
  readonly grep?: Buffer
  readonly filter?: string
  /** Where the schemas of records are. */
  readonly registry?: string
  readonly keyType?: PrimitiveType
  readonly valueType?: PrimitiveType
  /** Whether records are decoded for people rather than for programs. */
  readonly readable?: boolean
}

/** Gives the records that match, with their keys and values as JSON where they have schemas. */
export type Select = (records: readonly ConsumedRecord[]) => Promise<readonly ShownRecord[]>

/** Runs `work` with the selection that the options ask for. The registry and the engine are loaded only where needed. */
export async function withSelection<T>(options: SelectionOptions, work: (select: Select) => Promise<T>): Promise<T> {
  const { key, grep, filter: expression, registry, keyType, valueType, readable = false } = options
  const decode = await createBuiltInDecoder({ keyType, valueType, internalTopics: readable })
  const isTypedKey = key && keyType && matchPrimitive(String(key), keyType)
  const filter = expression === undefined ? undefined : await compiled(expression)
  if (expression !== undefined && seemsToAssign(expression)) tell('--filter: a single = assigns; == compares')
  const matches = (record: ShownRecord, filtered: ShownRecord) =>
    (key === undefined || (isTypedKey ? isTypedKey(record.key) : hasKey(record, key))) &&
    (grep === undefined || contains(record, grep)) &&
    (filter === undefined || filter.matches(filtered))
  const chosen = (records: readonly ShownRecord[], filtered = records) =>
    isSelective(options) ? records.filter((record, index) => matches(record, filtered[index]!)) : records
  try {
    if (registry === undefined) return await work(async (records) => chosen(records.map(decode)))
    const [{ withRegistry }, { RecordSchemas }] = await Promise.all([
      import('../schema/registry-access.ts'),
      import('./record-schemas.ts'),
    ])
    return await withRegistry({ ...options, registry }, (client) => {
      const schemas = new RecordSchemas(client)
      return work(async (raw) => {
        const records = raw.map(decode)
        const shown = await schemas.read(records, readable ? 'readable' : 'standard')
        // A filter always sees readable Avro, so that it finds the same records on a terminal and in a pipe.
        return chosen(shown, readable || filter === undefined ? shown : await schemas.read(records, 'readable'))
      })
    })
  } finally {
    if (filter?.firstFailure !== undefined) {
      tell(
        `--filter threw for ${counted(filter.failedCount, 'record')}, left out; first ${printable(filter.firstFailure)}`,
      )
    }
  }
}

async function compiled(expression: string) {
  const { FILTER_LIMITS, ScriptFilter } = await import('@ottla/records/filter')
  return ScriptFilter.compile(expression, FILTER_LIMITS, '--filter')
}

/** Whether the options leave any records out. */
export function isSelective({ key, grep, filter }: SelectionOptions): boolean {
  return key !== undefined || grep !== undefined || filter !== undefined
}

function hasKey({ key, keyJson }: ShownRecord, wanted: Buffer): boolean {
  if (key !== null && wanted.equals(key)) return true
  return keyJson !== undefined && (keyJson === String(wanted) || keyJson === JSON.stringify(String(wanted)))
}

function contains({ key, value, keyJson, valueJson, headers }: ShownRecord, wanted: Buffer): boolean {
  const isIn = (bytes: Uint8Array | null) => bytes !== null && bufferOf(bytes).includes(wanted)
  if (isIn(value) || isIn(key) || headers.some((header) => isIn(header.value))) return true
  return [keyJson, valueJson].some((json) => json?.includes(String(wanted)))
}

/** `value.id = 7` is valid JavaScript, and true for every record. Functions may assign on purpose. */
function seemsToAssign(expression: string): boolean {
  const code = expression.replace(/"[^"]*"|'[^']*'|`[^`]*`|\/[^/]*\//g, '')
  return /[^=!<>]=[^=]/.test(code) && !/=>|\bfunction\b/.test(code)
}
