import { quoteJsonUtf8 } from '@ottla/java-compat/json'
import { detailsOf } from '../values/details.ts'
import { expandedSize, recursiveStructs, structsIn } from '../values/recursion.ts'
import { type ConnectSchema, DECIMAL, type Field } from '../values/schema.ts'
import { ENUM, NAMESPACE, ONE_OF } from './json-schema-names.ts'

/** A struct is repeated wherever it is used, which can take exponential space. A larger schema defines each one once. */
const INLINED_FIELDS_MAX = 5000

type WriteDefault = (schema: ConnectSchema) => string

interface Writing {
  readonly writeDefault: WriteDefault
  /** The name under `definitions` of each recursive struct. */
  readonly names: ReadonlyMap<readonly Field[], string>
  readonly root: ConnectSchema
  readonly closesObjects: boolean
}

/**
 * Converts a Connect schema to a JSON Schema, or to `{}` for schemaless data. `writeDefault` serializes a default value
 * in the same way as the data. With `closesObjects`, a struct allows no other properties than its fields.
 */
export function jsonSchemaText(
  schema: ConnectSchema | null,
  writeDefault: WriteDefault,
  closesObjects = false,
): string {
  if (schema === null) return '{}'
  const shared = expandedSize(schema) > INLINED_FIELDS_MAX ? structsIn(schema) : recursiveStructs(schema)
  const names = new Map([...shared].map((fields, index) => [fields, `struct${index}`]))
  const writing = { writeDefault, names, root: schema, closesObjects }
  const text = textOf(schema, writing, undefined)
  if (names.size === 0) return text
  const definitions = [...names].map(([fields, name]) => `"${name}":${objectText(structParts(fields, writing))}`)
  return `${text.slice(0, -1)},"definitions":${objectText(definitions)}}`
}

function textOf(schema: ConnectSchema, writing: Writing, index: number | undefined): string {
  const place = index === undefined ? [] : [`"connect.index":${index}`]
  if (detailsOf(schema)?.json === 'text') return objectText(place)
  if (schema.type === 'struct' && schema.name === ONE_OF) {
    const types = schema.fields!.map(({ schema: field }, at) =>
      objectText(partsOf(field, writing), [`"connect.index":${at}`]),
    )
    return objectText([`"oneOf":[${[...(schema.optional ? ['{"type":"null"}'] : []), ...types].join(',')}]`], place)
  }
  const parts = partsOf(schema, writing)
  return schema.optional
    ? objectText([`"oneOf":[{"type":"null"},${objectText(parts)}]`], place)
    : objectText(parts, place)
}

function objectText(parts: readonly string[], more: readonly string[] = []): string {
  return `{${[...parts, ...more].join(',')}}`
}

function partsOf(schema: ConnectSchema, writing: Writing): readonly string[] {
  const { name, version, doc, default: defaultValue = null } = schema
  const parameters = Object.entries(schema.parameters ?? {}).filter(([key]) => !key.startsWith(NAMESPACE))
  const parts = [...typeParts(schema, writing)]
  if (name !== undefined) parts.push(`"title":${quoteJsonUtf8(name)}`)
  if (doc !== undefined) parts.push(`"description":${quoteJsonUtf8(doc)}`)
  if (defaultValue !== null) parts.push(`"default":${writing.writeDefault(schema)}`)
  if (version !== undefined) parts.push(`"connect.version":${version}`)
  if (parameters.length > 0) {
    const texts = parameters.map(([key, value]) => `${quoteJsonUtf8(key)}:${quoteJsonUtf8(value)}`)
    parts.push(`"connect.parameters":{${texts.join(',')}}`)
  }
  return parts
}

function typeParts(schema: ConnectSchema, writing: Writing): readonly string[] {
  const { type, keySchema = null, valueSchema = null, parameters = {} } = schema
  const inner = (part: ConnectSchema | null, index?: number) => (part === null ? '{}' : textOf(part, writing, index))
  switch (type) {
    case 'boolean':
      return ['"type":"boolean"']
    case 'string': {
      const symbols = Object.entries(parameters).filter(([key]) => key.startsWith(`${ENUM}.`))
      if (parameters[ENUM] === undefined) return ['"type":"string"']
      return [`"enum":[${symbols.map(([, symbol]) => quoteJsonUtf8(symbol)).join(',')}]`]
    }
    case 'bytes':
      return [`"type":"${schema.name === DECIMAL ? 'number' : 'string'}"`, '"connect.type":"bytes"']
    case 'array':
      return ['"type":"array"', `"items":${inner(valueSchema)}`]
    case 'map': {
      if (keySchema?.type === 'string' && !keySchema.optional) {
        return ['"type":"object"', `"additionalProperties":${inner(valueSchema)}`, '"connect.type":"map"']
      }
      const entry = `{"type":"object","properties":{"key":${inner(keySchema, 0)},"value":${inner(valueSchema, 1)}}}`
      return ['"type":"array"', `"items":${entry}`, '"connect.type":"map"']
    }
    case 'struct': {
      const name = schema === writing.root ? undefined : writing.names.get(schema.fields!)
      return name === undefined ? structParts(schema.fields!, writing) : [`"$ref":"#/definitions/${name}"`]
    }
    default:
      return [`"type":"${type.startsWith('int') ? 'integer' : 'number'}"`, `"connect.type":"${type}"`]
  }
}

function structParts(fields: readonly Field[], writing: Writing): readonly string[] {
  const declared = fields.filter(({ schema }) => detailsOf(schema)?.json !== 'rest')
  const properties = declared.map(
    ({ name, schema }, index) => `${quoteJsonUtf8(name)}:${textOf(schema, writing, index)}`,
  )
  const closed = writing.closesObjects && declared.length === fields.length ? ['"additionalProperties":false'] : []
  return ['"type":"object"', ...closed, `"properties":${objectText(properties)}`]
}
