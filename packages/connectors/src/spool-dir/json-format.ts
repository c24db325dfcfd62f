import { type ConnectSchema, type ConnectValue, DataError, type SourceContext, schemas } from '@ottla/connect'
import { isJsonObject, type JsonNode, JsonParser, logicalTypeOf, Numeral } from '@ottla/connect/formats'
import { removeSpace } from '@ottla/java-compat/raw-json'
import { messageOf } from '@ottla/platform'
import { absentValue, quoted, type Spelling, textReader } from '../text/value-reader.ts'
import type { FileFormat, RowData } from './file-format.ts'
import { JsonSplitter } from './json-splitter.ts'
import { RowSchemas, structReader } from './row-schemas.ts'
import type { SchemaSettings } from './settings.ts'

type JsonObject = Readonly<Record<string, JsonNode>>
type ReadNode = (node: JsonNode | undefined) => ConnectValue

/**
 * The maximum number of fields in a generated schema. Each new field creates a new schema, so reading JSON objects
 * whose keys are IDs would otherwise get slower and slower.
 */
const GENERATED_FIELDS_MAX = 2000
const stringSchema = schemas.string()

/** The format that emits each value as a JSON string, with whitespace between tokens removed. */
export const schemalessJson = formatOf(() => (text) => {
  parseWhole(text)
  return { valueSchema: stringSchema, value: removeSpace(text) }
})

export function jsonFormat(settings: SchemaSettings, context: SourceContext): FileFormat {
  const rowSchemas = new RowSchemas(settings, context)
  const { spelling, value: given } = rowSchemas
  return formatOf(() => {
    // A generated schema gains each field as it appears, so that no data is dropped.
    const names = new Set<string>()
    let read: ((object: JsonObject) => RowData) | undefined
    return (text) => {
      const object = objectOf(parseWhole(text))
      const knownCount = names.size
      if (given === undefined) for (const name of Object.keys(object)) names.add(name)
      if (names.size > GENERATED_FIELDS_MAX)
        throw new DataError(`a generated schema has at most ${GENERATED_FIELDS_MAX} fields; set value.schema`)
      if (read === undefined || names.size > knownCount)
        read = rowSchemas.readerOf([...names], (name, schema) => fieldReader(name, schema, spelling))
      return read(object)
    }
  })
}

function formatOf(readerOfFile: () => (text: string) => RowData): FileFormat {
  return {
    async *rowsOf(file) {
      const splitter = new JsonSplitter()
      const read = readerOfFile()
      let offset = 0
      const rowsOf = (piece: string) =>
        splitter.push(piece).map(({ text, line }) => ({
          offset: ++offset,
          text,
          read: () => {
            try {
              return read(text)
            } catch (error) {
              const field = error instanceof FieldError ? `, field ${error.path.join('.')}` : ''
              throw new DataError(`line ${line}${field}: ${messageOf(error)}`)
            }
          },
        }))
      for await (const piece of file.pieces()) yield rowsOf(piece)
      yield rowsOf('\n')
      splitter.end()
    },
  }
}

class FieldError extends Error {
  readonly path: string[] = []
}

function parseWhole(text: string): JsonNode {
  const node = new JsonParser(text).parseWhole()
  if (node === undefined) throw new DataError(`${quoted(text)} is not valid JSON`)
  return node
}

function fieldReader(name: string, schema: ConnectSchema, spelling: Spelling): (object: JsonObject) => ConnectValue {
  const read = nodeReader(schema, spelling)
  return (object) => {
    try {
      return read(Object.hasOwn(object, name) ? object[name] : undefined)
    } catch (error) {
      const failure = error instanceof FieldError ? error : new FieldError(messageOf(error))
      failure.path.unshift(name)
      throw failure
    }
  }
}

function nodeReader(schema: ConnectSchema, spelling: Spelling): ReadNode {
  const read = presentReader(schema, spelling)
  return (node) => (node === undefined || node === null ? absentValue(schema) : read(node))
}

function presentReader(schema: ConnectSchema, spelling: Spelling): (node: JsonNode) => ConnectValue {
  if (schema.type === 'struct') {
    const read = structReader(schema, (name, field) => fieldReader(name, field, spelling))
    return (node) => read(objectOf(node))
  }
  if (schema.type !== 'array' && schema.type !== 'map') return scalarReader(schema, spelling)
  const readItem = nodeReader(schema.valueSchema!, spelling)
  if (schema.type === 'array') {
    return (node) => {
      if (Array.isArray(node)) return node.map(readItem)
      throw new DataError(`${quoted(jsonOf(node))} is not an array`)
    }
  }
  const readKey = textReader(schema.keySchema!, spelling)
  return (node) => {
    const entries = Object.entries(objectOf(node)).map(([key, item]) => [readKey(key), readItem(item)] as const)
    return schema.keySchema!.type === 'string' ? Object.fromEntries(entries) : new Map(entries)
  }
}

function scalarReader(schema: ConnectSchema, spelling: Spelling): (node: JsonNode) => ConnectValue {
  const readText = textReader(schema, spelling)
  const readJson = textReader(schema, { ...spelling, decimalSeparator: '.' })
  const isTimestamp = logicalTypeOf(schema) === 'timestamp'
  return (node) => {
    if (typeof node === 'string') return readText(node)
    const json = jsonOf(node)
    return isTimestamp && /^-?\d{1,15}$/.test(json) ? new Date(Number(json)) : readJson(json)
  }
}

function objectOf(node: JsonNode): JsonObject {
  if (isJsonObject(node)) return node
  throw new DataError(`${quoted(jsonOf(node))} is not a JSON object`)
}

/** Serializes a JSON node, keeping the original digits of numbers. */
function jsonOf(node: JsonNode): string {
  if (node instanceof Numeral) return node.text
  if (Array.isArray(node)) return `[${node.map(jsonOf).join(',')}]`
  if (!isJsonObject(node)) return JSON.stringify(node)
  return `{${Object.entries(node).map(([name, item]) => `${JSON.stringify(name)}:${jsonOf(item)}`)}}`
}
