/** The header with which a truncate event announces that its table is read again. Other consumers see a truncation. */
import { type ConnectSchema, DataError, schemas } from '@ottla/connect-data'
import type { ConnectHeader } from '../record.ts'

const HEADER = '__ottla.replace'
const SCOPES = ['rows', 'table', 'drop'] as const

/** The key field that numbers the rows of a table without a key, so that a repeated record does not repeat its row. */
export const ROW_NUMBER = '_ottla_row'

export interface Replacement {
  /** `rows` keeps the columns and the key. With `table`, the event's schema replaces them. `drop` has no successor. */
  readonly scope: (typeof SCOPES)[number]
  /** The fields of the keys that follow. */
  readonly keyNames: readonly string[]
}

/** The value is a query string, which every header converter passes on unchanged. */
export function replacementHeader({ scope, keyNames }: Replacement): ConnectHeader {
  const value = new URLSearchParams([['scope', scope], ...keyNames.map((name): [string, string] => ['key', name])])
  return { key: HEADER, value: value.toString(), schema: schemas.string() }
}

export function readReplacement(headers: readonly ConnectHeader[]): Replacement | undefined {
  const value = headers.find(({ key }) => key === HEADER)?.value
  if (value === undefined) return undefined
  const fields = new URLSearchParams(String(value instanceof Uint8Array ? Buffer.from(value) : (value ?? '')))
  const scope = SCOPES.find((one) => one === fields.get('scope'))
  return scope && { scope, keyNames: fields.getAll('key') }
}

/** Returns the schema of the keys that follow a replacement. */
export function keySchemaOf({ keyNames }: Replacement, row: ConnectSchema | null): ConnectSchema {
  const fields = keyNames.map((name) => {
    const schema = row?.fields?.find((field) => field.name === name)?.schema
    if (schema === undefined && name !== ROW_NUMBER) throw new DataError(`the rows lack the key's field ${name}`)
    return { name, schema: schema ?? schemas.int64() }
  })
  return { type: 'struct', fields }
}
