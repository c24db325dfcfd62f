import { isJsonObject, type Json } from '@ottla/java-compat/json'
import { parseJson } from './json.ts'
import { Documents, type Place } from './json-schema/documents.ts'
import type { Message } from './protobuf/file.ts'
import { parseProto } from './protobuf/parser.ts'
import { wellKnownFile } from './protobuf/well-known.ts'
import { InvalidSchemaError, UnknownSchemaError } from './schema.ts'
import type { SchemaTypeName } from './schema-types.ts'

/**
 * Returns the external names that a schema uses: Avro types, Protobuf imports or JSON Schema URIs. The schema's
 * references must use these names. Throws an error with the line number if the text cannot be parsed.
 */
export function outsideNames(schemaType: SchemaTypeName, text: string): readonly string[] {
  return [...new Set(finders[schemaType](text))]
}

/** Returns the full names of the types that an Avro schema defines, including nested ones. */
export function avroNamesIn(text: string): readonly string[] {
  return [...avroNames(parseJson(text)).defined]
}

/**
 * Returns the names for record-based subject naming: the full name of an Avro record, the title of a JSON Schema, or
 * the full name of each message in a .proto file.
 */
export function recordNames(schemaType: SchemaTypeName, text: string): readonly string[] {
  if (schemaType === 'AVRO') return avroNamesIn(text).slice(0, 1)
  if (schemaType === 'PROTOBUF') {
    const { packageName, messages } = parseProto(text)
    return messageNames(messages, packageName)
  }
  const json = parseJson(text)
  const title = isJsonObject(json) ? json.get('title') : undefined
  return typeof title === 'string' ? [title] : []
}

function messageNames(messages: readonly Message[], scope: string | undefined): readonly string[] {
  return messages.flatMap(({ name, messages }) => {
    const fullName = scope === undefined ? name : `${scope}.${name}`
    return [fullName, ...messageNames(messages, fullName)]
  })
}

const finders: Readonly<Record<SchemaTypeName, (text: string) => Iterable<string>>> = {
  AVRO: (text) => {
    const { defined, used } = avroNames(parseJson(text))
    return used.filter((candidates) => !candidates.some((name) => defined.has(name))).map(([name]) => name!)
  },
  PROTOBUF: (text) => {
    const { imports, publicImports, optionImports } = parseProto(text)
    return [...publicImports, ...imports, ...optionImports].filter((name) => wellKnownFile(name) === undefined)
  },
  JSON: (text) => {
    const documents = new Documents()
    const { json, place } = documents.add('', parseJson(text))
    return addressesIn(json, { documents, place })
  },
}

interface AvroNames {
  readonly defined: Set<string>
  /**
   * For each type name that the schema uses, the full names that it may refer to: the name in the enclosing namespace,
   * and the name without a namespace.
   */
  readonly used: (readonly string[])[]
}

const ownTypes = 'null boolean int long float double bytes string array map record error enum fixed'.split(' ')

function avroNames(json: Json, namespace = '', names: AvroNames = { defined: new Set(), used: [] }): AvroNames {
  if (typeof json === 'string') {
    const isFull = json.includes('.') || namespace === ''
    if (!ownTypes.includes(json)) names.used.push(isFull ? [json] : [`${namespace}.${json}`, json])
  }
  if (Array.isArray(json)) for (const branch of json as readonly Json[]) avroNames(branch, namespace, names)
  if (!isJsonObject(json)) return names
  const [type, name, space] = [json.get('type'), json.get('name'), json.get('namespace')]
  let inner = namespace
  if (typeof name === 'string' && ['record', 'error', 'enum', 'fixed'].includes(String(type))) {
    const full = name.includes('.') ? name : [typeof space === 'string' ? space : namespace, name].join('.')
    names.defined.add(full.replace(/^\./, ''))
    inner = full.slice(0, full.lastIndexOf('.'))
  }
  if (type !== undefined) avroNames(type, inner, names)
  const fields = json.get('fields')
  for (const field of Array.isArray(fields) ? (fields as readonly Json[]) : []) {
    const fieldType = isJsonObject(field) ? field.get('type') : undefined
    if (fieldType !== undefined) avroNames(fieldType, inner, names)
  }
  for (const key of ['items', 'values']) {
    const one = json.get(key)
    if (one !== undefined) avroNames(one, inner, names)
  }
  return names
}

/** Keywords whose values are data, even if they look like a reference. */
const dataKeywords = new Set(['enum', 'const', 'default', 'examples', 'example'])

function* addressesIn(json: Json, { documents, place }: { documents: Documents; place: Place }): Generator<string> {
  if (Array.isArray(json)) for (const one of json as readonly Json[]) yield* addressesIn(one, { documents, place })
  if (!isJsonObject(json)) return
  const here = documents.enter(json, place)
  const reference = json.get('$ref')
  if (typeof reference === 'string' && isOutside(reference, documents, here)) yield reference.split('#')[0]!
  for (const [key, one] of json) if (!dataKeywords.has(key)) yield* addressesIn(one, { documents, place: here })
}

function isOutside(reference: string, documents: Documents, place: Place): boolean {
  try {
    documents.find(reference, place)
    return false
  } catch (error) {
    // A broken reference within the schema is left for the registry to report.
    if (error instanceof InvalidSchemaError) return error instanceof UnknownSchemaError
    throw error
  }
}
