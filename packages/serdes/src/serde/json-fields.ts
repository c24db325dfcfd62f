import type { FieldMap, FieldType, MetadataTags, Visit } from './rules/field.ts'

type Schema = Readonly<Record<string, unknown>>

/** A JSON Schema and the documents that it references, by URI. */
export interface JsonDocuments {
  readonly root: string
  find(address: string): unknown
  /** Returns whether a value is valid for the subschema at a location such as `address#/properties/total`. */
  isValid(place: string, value: unknown): boolean
}

/** The location of a subschema, and the property that the current value belongs to. */
interface Place {
  readonly address: string
  readonly pointer: string
  readonly path: string
  readonly property?: { readonly name: string; readonly tags: ReadonlySet<string>; readonly message: unknown }
}

const types: Readonly<Record<string, FieldType>> = {
  string: 'STRING',
  integer: 'INT',
  number: 'DOUBLE',
  boolean: 'BOOLEAN',
}

/**
 * Creates the field visitor that rules use for JSON values, with tags from `confluent:tags`. Full field names start
 * with `$`.
 */
export function jsonFields(documents: JsonDocuments, metadata: MetadataTags): FieldMap {
  const map = (schema: unknown, value: unknown, visit: Visit, place: Place): unknown => {
    if (typeof schema !== 'object' || schema === null || value === null || value === undefined) return value
    const { $ref, allOf, oneOf, anyOf, items, properties } = schema as Schema
    const inner = (...names: (string | number)[]): Place => {
      const steps = names.map((name) => `/${encodeURIComponent(String(name).replace(/~/g, '~0').replace(/\//g, '~1'))}`)
      return { ...place, pointer: place.pointer + steps.join('') }
    }
    let changed: unknown = value
    if (typeof $ref === 'string') {
      const target = targetOf($ref, place, documents)
      changed = map(target.schema, changed, visit, { ...place, ...target.place })
    }
    for (const [index, one] of listOf(allOf).entries()) changed = map(one, changed, visit, inner('allOf', index))
    // Only the first valid alternative is used, so that each field is transformed once.
    const keyword = Array.isArray(oneOf) ? 'oneOf' : 'anyOf'
    for (const [index, one] of listOf(oneOf ?? anyOf).entries()) {
      const choice = inner(keyword, index)
      if (!documents.isValid(`${choice.address}#${choice.pointer}`, value)) continue
      changed = map(one, changed, visit, choice)
      break
    }
    if (Array.isArray(changed)) return changed.map((item) => map(items, item, visit, inner('items')))
    if (typeof changed === 'object' && changed !== null) {
      const message = changed as Schema
      const copy: Record<string, unknown> = { ...message }
      for (const [name, property] of Object.entries(Object(properties) as Schema)) {
        if (!Object.hasOwn(message, name)) continue
        const path = `${place.path}.${name}`
        const tags = metadata.of(path, listOf((Object(property) as Schema)['confluent:tags']).map(String))
        copy[name] = map(property, message[name], visit, {
          ...inner('properties', name),
          path,
          property: { name, tags, message },
        })
      }
      return copy
    }
    const type = typeOf(schema as Schema, changed)
    if (place.property === undefined || type === undefined) return changed
    return visit(changed, { ...place.property, fullName: place.path, type })
  }
  const { root } = documents
  return (value, visit) => map(documents.find(root), value, visit, { address: root, pointer: '', path: '$' })
}

function targetOf(reference: string, from: Place, documents: JsonDocuments) {
  const [name = '', pointer = ''] = reference.split('#')
  const address =
    name === '' ? from.address : URL.canParse(name, from.address) ? new URL(name, from.address).href : name
  let schema = documents.find(address)
  for (const step of pointer.split('/').slice(1)) {
    schema = (Object(schema) as Schema)[decodeURIComponent(step).replace(/~1/g, '/').replace(/~0/g, '~')]
  }
  // Throw if the `$ref` cannot be resolved. Ignoring it could leave fields unencrypted that a rule has to encrypt.
  if (schema === undefined || (pointer !== '' && !pointer.startsWith('/'))) {
    throw new TypeError(
      `rules cannot follow the reference ${reference}; use one with a path, such as #/definitions/Order`,
    )
  }
  return { schema, place: { address, pointer } }
}

function typeOf({ type, enum: choices, const: constant }: Schema, value: unknown): FieldType | undefined {
  const names = listOf([type].flat()).filter((one) => typeof one === 'string')
  if (names.length === 0) return undefined
  if (choices !== undefined || constant !== undefined) return 'ENUM'
  const kind = Number.isInteger(value) && names.includes('integer') ? 'integer' : typeof value
  return types[names.includes(kind) ? kind : names[0]!]
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : []
}
