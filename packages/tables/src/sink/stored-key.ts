import { Decimal } from '@ottla/connect'
import { InvalidJsonError, isJsonObject, JsonNumber, parseJson } from '@ottla/java-compat/json'
import { bufferOf } from '@ottla/platform'
import { listColumns, selectColumns } from '../format/columns.ts'
import { Content } from '../format/manifests.ts'
import { currentSchemaOf } from '../format/metadata.ts'
import { readParquetAt } from '../parquet/file-reader.ts'
import { KEY_FIELDS_PROPERTY, type KeyField } from '../rows/key-spelling.ts'
import type { Table } from '../table/table.ts'

/** Returns the fields of a table's keys. Tables of release 0.3.0 lack the property, so their newest row shows them. */
export async function readKeyFields(table: Table, metadataColumn: string): Promise<KeyField[] | undefined> {
  const stored = table.metadata.properties?.[KEY_FIELDS_PROPERTY]
  if (stored !== undefined) return JSON.parse(stored)
  const schema = currentSchemaOf(table.metadata)
  const column = listColumns(schema).find(({ name }) => name === `${metadataColumn}.key`)
  const [newest] = (await table.listFiles(table.metadata))
    .filter(({ content }) => content === Content.data)
    .sort((one, other) => other.sequenceNumber - one.sequenceNumber)
  if (column === undefined || newest === undefined) return undefined
  for await (const [row] of readParquetAt(table.files, newest, selectColumns(schema, [column.id]), [
    newest.rowCount - 1,
  ])) {
    const [key] = row!.flat()
    if (key instanceof Uint8Array) return parseFields(bufferOf(key).toString())
  }
  return undefined
}

function parseFields(key: string): KeyField[] {
  try {
    const json = parseJson(key)
    return Array.from(isJsonObject(json) ? json : [], ([name, value]) => ({
      name,
      isString: typeof value === 'string',
      scale: value instanceof JsonNumber ? Decimal.parse(value.text)?.scale : undefined,
      default: value === null ? null : undefined,
    }))
  } catch (error) {
    if (error instanceof InvalidJsonError) return []
    throw error
  }
}
