import { ConfigError, type ConnectSchema } from '@ottla/connect'
import {
  isJsonObject,
  type JsonNode,
  JsonParser,
  logicalTypeOf,
  Numeral,
  scaleOf,
  schemaTypes,
  structOf,
} from '@ottla/connect/formats'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { DateReader } from '../text/date-reader.ts'
import { textReader } from '../text/value-reader.ts'

/** Parses `key.schema` or `value.schema`, such as `{"type": "STRUCT", "fieldSchemas": {"id": {"type": "INT64"}}}`. */
export function parseSchemaSetting(text: string): ConnectSchema {
  // Prefix numeric keys such as "2024" with a NUL before parsing. JavaScript objects would otherwise move them to the
  // front, but field order must match column order.
  const marked = text.replace(/"(\d+"\s*:\s*\{)/g, '"\\u0000$1')
  const schema = schemaOf(new JsonParser(marked).parseWhole(), 'the schema')
  if (schema.type !== 'struct') throw new ConfigError('the schema has to be a STRUCT')
  return schema
}

function schemaOf(json: JsonNode | undefined, place: string): ConnectSchema {
  if (!isJsonObject(json)) throw new ConfigError(`${place} has to be a JSON object`)
  const type = schemaTypes.find((known) => known === textOf(json.type)?.toLowerCase())
  if (type === undefined) throw new ConfigError(`${place} needs a type: ${schemaTypes.join(', ').toUpperCase()}`)
  const [name, doc, version, fallback] = ['name', 'doc', 'version', 'defaultValue'].map((key) => textOf(json[key]))
  const parameters = entriesOf(json.parameters).map(([key, value]) => [key, textOf(value)])
  const schema: ConnectSchema = {
    type,
    ...(json.isOptional === true && { optional: true }),
    ...(name !== undefined && { name }),
    ...(doc !== undefined && { doc }),
    ...(version !== undefined && { version: Number(version) }),
    ...(parameters.length > 0 && { parameters: Object.fromEntries(parameters) }),
    ...(type === 'map' && { keySchema: schemaOf(json.keySchema, `the keySchema of ${place}`) }),
    ...(/map|array/.test(type) && { valueSchema: schemaOf(json.valueSchema, `the valueSchema of ${place}`) }),
  }
  if (logicalTypeOf(schema) === 'decimal') scaleOf(schema)
  if (type !== 'struct') return fallback === undefined ? schema : { ...schema, default: defaultOf(schema, fallback) }
  const fields = entriesOf(json.fieldSchemas)
  return structOf(
    fields.map(([field, inner]) => ({ name: field, schema: schemaOf(inner, `the field ${field}`) })),
    schema,
  )
}

function defaultOf(schema: ConnectSchema, text: string) {
  const dates = new DateReader([], TimeZone.utc, 0)
  return textReader(schema, { dates, decimalSeparator: '.' })(text)
}

function entriesOf(json: JsonNode | undefined): [string, JsonNode][] {
  return isJsonObject(json) ? Object.entries(json).map(([name, value]) => [name.replace('\0', ''), value]) : []
}

function textOf(json: JsonNode | undefined): string | undefined {
  if (json instanceof Numeral) return json.text
  return typeof json === 'object' || json === undefined ? undefined : String(json)
}
