/** Converts the records of a case to and from the JSON that Connect's converter writes for a JSON Schema. */
import { isJsonObject, type Json, JsonNumber } from '@ottla/java-compat/json'
import { type Decoded, decodeJson, findField, fromEntries, toElements, toInteger, toObject, toText } from './decoded.ts'

/** The keywords of a JSON Schema that affect the conversion. */
export interface JsonSchemaNode {
  readonly type?: string
  readonly oneOf?: readonly JsonSchemaNode[]
  readonly properties?: Readonly<Record<string, JsonSchemaNode>>
  readonly additionalProperties?: JsonSchemaNode
  readonly items?: JsonSchemaNode
  readonly 'connect.type'?: string
}

function withoutNull(schema: JsonSchemaNode = {}): JsonSchemaNode {
  return schema.oneOf?.find(({ type }) => type !== 'null') ?? schema
}

export function convertToSchema(json: Json, nullable: JsonSchemaNode | undefined): Json {
  const { type, properties, additionalProperties, items } = withoutNull(nullable)
  if (json === null) return null
  if (properties !== undefined) {
    return new Map(
      Object.entries(properties).map(([name, schema]) => [name, convertToSchema(findField(json, name), schema)]),
    )
  }
  if (type === 'object') {
    return new Map([...toObject(json)].map(([key, item]) => [key, convertToSchema(item, additionalProperties)]))
  }
  if (type === 'array') return toElements(json).map((item) => convertToSchema(item, items))
  if (type === 'integer') return new JsonNumber(String(toInteger(json)))
  if (type === 'number') return new JsonNumber(toText(json))
  return type === 'string' ? toText(json) : json
}

export function decodeWithSchema(json: Json, nullable: JsonSchemaNode | undefined): Decoded {
  const { type, properties, additionalProperties, items, 'connect.type': connectType } = withoutNull(nullable)
  if (isJsonObject(json)) {
    return new Map(
      [...json].map(([name, item]) => [name, decodeWithSchema(item, properties?.[name] ?? additionalProperties)]),
    )
  }
  if (Array.isArray(json)) {
    const elements = json.map((item) => decodeWithSchema(item, items))
    return connectType === 'map' ? fromEntries(elements) : elements
  }
  if (type === 'number' && json !== null) return connectType === 'bytes' ? (json as JsonNumber) : Number(toText(json))
  return connectType === 'bytes' && json === '' ? null : decodeJson(json)
}
