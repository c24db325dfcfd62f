import type { ConnectValue } from '@ottla/connect-data'
import {
  type ConnectSchema,
  DataError,
  type Field,
  isObject,
  type JsonNode,
  recursiveStructs,
  type SchemaType,
  structOf,
} from '@ottla/connect-data'
import { quoteJsonUtf8 } from '@ottla/java-compat/json'

/** The schema types that have a different name in JsonConverter's schema format, mapped to that name. */
const namesInJson: Partial<Record<SchemaType, string>> = { float32: 'float', float64: 'double' }

/** Serializes a schema as JSON. `writeDefault` serializes a schema's default value. */
export function schemaToJson(schema: ConnectSchema, writeDefault: (schema: ConnectSchema) => string): string {
  if (recursiveStructs(schema).size > 0)
    throw new DataError('the schema contains itself, which JsonConverter cannot write; set schemas.enable=false')
  return textOf(schema, writeDefault)
}

function textOf(schema: ConnectSchema, writeDefault: (schema: ConnectSchema) => string, fieldName?: string): string {
  const inner = (part: ConnectSchema | null | undefined) => (part ? textOf(part, writeDefault) : 'null')
  const parts = [`"type":"${namesInJson[schema.type] ?? schema.type}"`]
  if (schema.type === 'array') parts.push(`"items":${inner(schema.valueSchema)}`)
  if (schema.type === 'map') parts.push(`"keys":${inner(schema.keySchema)}`, `"values":${inner(schema.valueSchema)}`)
  if (schema.type === 'struct') {
    const fields = schema.fields?.map((field) => textOf(field.schema, writeDefault, field.name)) ?? []
    parts.push(`"fields":[${fields.join(',')}]`)
  }
  parts.push(`"optional":${schema.optional === true}`)
  if (schema.name !== undefined) parts.push(`"name":${quoteJsonUtf8(schema.name)}`)
  if (schema.version !== undefined) parts.push(`"version":${schema.version}`)
  if (schema.doc !== undefined) parts.push(`"doc":${quoteJsonUtf8(schema.doc)}`)
  const parameters = Object.entries(schema.parameters ?? {})
  if (parameters.length > 0) {
    parts.push(
      `"parameters":{${parameters.map(([key, value]) => `${quoteJsonUtf8(key)}:${quoteJsonUtf8(value)}`).join(',')}}`,
    )
  }
  if (schema.default !== undefined && schema.default !== null) parts.push(`"default":${writeDefault(schema)}`)
  if (fieldName !== undefined) parts.push(`"field":${quoteJsonUtf8(fieldName)}`)
  return `{${parts.join(',')}}`
}

const typesInJson: ReadonlyMap<unknown, SchemaType> = new Map<unknown, SchemaType>([
  ['int8', 'int8'],
  ['int16', 'int16'],
  ['int32', 'int32'],
  ['int64', 'int64'],
  ['float', 'float32'],
  ['double', 'float64'],
  ['boolean', 'boolean'],
  ['string', 'string'],
  ['bytes', 'bytes'],
  ['array', 'array'],
  ['map', 'map'],
  ['struct', 'struct'],
])

/** Parses a schema from JSON. As in Java, an attribute of the wrong JSON type, such as a numeric name, is ignored. */
export function schemaFromJson(
  node: JsonNode | undefined,
  readDefault: (schema: ConnectSchema, node: JsonNode) => ConnectValue,
): ConnectSchema | null {
  if (node === null || node === undefined) return null
  if (!isObject(node) || typeof node.type !== 'string')
    throw new DataError('a schema has to be an object with a "type"')
  const type = typesInJson.get(node.type)
  if (type === undefined) throw new DataError(`${JSON.stringify(node.type)} is not a valid type of a schema`)
  const parameters = isObject(node.parameters)
    ? Object.entries(node.parameters).map(([name, value]) => {
        if (typeof value === 'string') return [name, value] as const
        throw new DataError(`the parameter ${JSON.stringify(name)} of a schema is not a string`)
      })
    : []
  const schema: ConnectSchema = {
    type,
    ...(node.optional === true && { optional: true }),
    ...(typeof node.name === 'string' && { name: node.name }),
    ...(Number.isInteger(node.version) && { version: node.version as number }),
    ...(typeof node.doc === 'string' && { doc: node.doc }),
    ...(parameters.length > 0 && { parameters: Object.fromEntries(parameters) }),
    ...contentOf(type, node, readDefault),
  }
  const { default: defaultNode = null } = node
  return defaultNode === null ? schema : { ...schema, default: readDefault(schema, defaultNode) }
}

function contentOf(
  type: SchemaType,
  node: { readonly [name: string]: JsonNode },
  readDefault: (schema: ConnectSchema, node: JsonNode) => ConnectValue,
): Partial<ConnectSchema> {
  const part = (name: string) => {
    const schema = schemaFromJson(node[name], readDefault)
    if (schema === null) throw new DataError(`a schema of type ${type} needs "${name}"`)
    return schema
  }
  if (type === 'array') return { valueSchema: part('items') }
  if (type === 'map') return { keySchema: part('keys'), valueSchema: part('values') }
  if (type !== 'struct') return {}
  if (!Array.isArray(node.fields)) throw new DataError('a schema of type struct needs "fields", which is an array')
  const fields = (node.fields as readonly JsonNode[]).map((field): Field => {
    const name = isObject(field) ? field.field : undefined
    if (typeof name !== 'string') throw new DataError('a field of a struct has no name: set it in "field"')
    return { name, schema: schemaFromJson(field, readDefault)! }
  })
  return { fields: structOf(fields).fields! }
}
