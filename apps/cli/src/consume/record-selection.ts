import { isUtf8 } from 'node:buffer'
import type { ConsumedRecord } from '@ottla/client'
import { createBuiltInDecoder, matchPrimitive, type PrimitiveType, someJson } from '@ottla/record-io'
import { describeRounding } from '@ottla/record-io/internal/filter-input'
import { matchJson, someSpelling } from '@ottla/record-io/internal/json-spelling'
import type { ClusterAccess } from '../connection/cluster-access.ts'
import { counted } from '../output/amounts.ts'
import { printable } from '../output/printable.ts'
import { printNotice } from '../output/status-line.ts'
import { bufferOf } from '../output/terminal-text.ts'
import type { BareSchemas } from './record-schemas.ts'
import type { ShownRecord } from './record-text.ts'

/** The options that filter and decode records. */
export interface SelectionOptions extends ClusterAccess, BareSchemas {
  readonly key?: Buffer
  readonly grep?: Buffer
  readonly filter?: string
  /** The URL of the schema registry. */
  readonly registry?: string
  readonly keyType?: PrimitiveType
  readonly valueType?: PrimitiveType
  /** Whether to decode records into human-readable form. */
  readonly readable?: boolean
  /** Like `readable`, but only for Avro. */
  readonly isAvroReadable?: boolean
}

const BACKSLASH = 0x5c
const JSON_STARTS = Buffer.from('"[{')

/** Returns the matching records, with keys and values decoded to JSON if they have schemas. */
export type Select = (records: readonly ConsumedRecord[]) => Promise<readonly ShownRecord[]>

/**
 * Runs `work` with a selector built from the options. The registry client and the script engine are imported only if
 * needed.
 */
export async function withSelection<T>(options: SelectionOptions, work: (select: Select) => Promise<T>): Promise<T> {
  const { key, grep, filter: expression, registry, keyType, valueType, readable = false } = options
  const decode = await createBuiltInDecoder({ keyType, valueType, internalTopics: readable, compactRows: readable })
  const isTypedKey = key && keyType && matchPrimitive(String(key), keyType)
  const isJsonKey = matchJson(String(key))
  const filter = expression === undefined ? undefined : await compiled(expression)
  if (expression !== undefined && seemsToAssign(expression)) printNotice('--filter: a single = assigns; == compares')
  const matches = (record: ShownRecord) =>
    (key === undefined || (isTypedKey ? isTypedKey(record.key) : hasKey(record, key, isJsonKey))) &&
    (grep === undefined || contains(record, grep)) &&
    (filter === undefined || filter.matches(record))
  const chosen = (records: readonly ShownRecord[]) => (isSelective(options) ? records.filter(matches) : records)
  try {
    const { keySchema, valueSchema, keyMessage, valueMessage } = options
    if ((registry ?? keySchema ?? valueSchema ?? keyMessage ?? valueMessage) === undefined)
      return await work(async (records) => chosen(records.map(decode)))
    const [{ withRegistry }, { RecordSchemas }] = await Promise.all([
      import('../schema/registry-access.ts'),
      import('./record-schemas.ts'),
    ])
    return await withRegistry({ ...options, registry: registry ?? null }, async (client) => {
      const schemas = new RecordSchemas(client)
      await schemas.assume(options)
      return work(async (raw) => {
        const records = raw.map(decode)
        if (readable || options.isAvroReadable) return chosen(await schemas.read(records, 'readable'))
        if (!isSelective(options)) return schemas.read(records, 'standard')
        // Search Avro records in the `readable` JSON style, whichever style is printed, so that a search matches the
        // same records on a terminal and in a pipe.
        const searched = await schemas.read(records, 'readable')
        const found = records.flatMap((record, index) => {
          const shown = searched[index]!
          return matches(shown) ? [shown.avro === undefined ? shown : record] : []
        })
        return schemas.read(found, 'standard')
      })
    })
  } finally {
    if (filter?.firstFailure !== undefined) {
      printNotice(
        `--filter threw for ${counted(filter.failedCount, 'record')}, left out; first ${printable(filter.firstFailure)}`,
      )
    }
  }
}

async function compiled(expression: string) {
  const { FILTER_LIMITS, ScriptFilter } = await import('@ottla/record-io/filter')
  const rounding = describeRounding(expression)
  if (rounding !== undefined) printNotice(`--filter ${rounding}`)
  return ScriptFilter.compile(expression, FILTER_LIMITS, '--filter')
}

/** Whether the options filter out any records. */
export function isSelective({ key, grep, filter }: SelectionOptions): boolean {
  return key !== undefined || grep !== undefined || filter !== undefined
}

function hasKey(record: ShownRecord, wanted: Buffer, isJsonKey: (json: string) => boolean): boolean {
  const key = record.key && bufferOf(record.key)
  if (key !== null && (wanted.equals(key) || (JSON_STARTS.includes(key[0] ?? 0) && isJsonKey(key.toString()))))
    return true
  return someJson(record, 'key', isJsonKey)
}

function contains(record: ShownRecord, wanted: Buffer): boolean {
  const isInJson = (json: string) => someSpelling(json, (text) => text.includes(String(wanted)))
  const isIn = (bytes: Uint8Array | null) => {
    const buffer = bytes && bufferOf(bytes)
    return (
      buffer !== null &&
      (buffer.includes(wanted) || (buffer.includes(BACKSLASH) && isUtf8(wanted) && isInJson(buffer.toString())))
    )
  }
  if (isIn(record.value) || isIn(record.key) || record.headers.some((header) => isIn(header.value))) return true
  return someJson(record, 'key', isInJson) || someJson(record, 'value', isInJson)
}

/**
 * Detects a likely typo such as `value.id = 7`, which is valid JavaScript and matches every record. Expressions with
 * functions are exempt, since they may assign deliberately.
 */
function seemsToAssign(expression: string): boolean {
  const code = expression.replace(/"[^"]*"|'[^']*'|`[^`]*`|\/[^/]*\//g, '')
  return /[^=!<>]=[^=]/.test(code) && !/=>|\bfunction\b/.test(code)
}
