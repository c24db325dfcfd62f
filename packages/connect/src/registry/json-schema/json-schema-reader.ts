import { DataError } from '../../errors.ts'
import { isObject, type JsonNode } from '../../json/json-node.ts'
import { sharedFields } from '../../values/recursion.ts'
import {
  type ConnectSchema,
  type Field,
  type SchemaOptions,
  type SchemaType,
  schemas,
  schemaTypes,
  structOf,
} from '../../values/schema.ts'
import type { ConnectValue } from '../../values/value.ts'
import { ENUM, ONE_OF } from './json-schema-names.ts'

type JsonObject = { readonly [name: string]: JsonNode }

export interface JsonSchemaOptions {
  /** The referenced schemas, keyed by reference name. */
  readonly references: ReadonlyMap<string, JsonNode>
  /** Whether properties that are not `required` may be missing. */
  readonly hasOptionalProperties: boolean
  readDefault(schema: ConnectSchema, node: JsonNode): ConnectValue
}

interface Place {
  /** The document against which a fragment-only `$ref` is resolved. */
  readonly document: JsonNode
  readonly optional?: boolean
  readonly version?: number | undefined
  /**
   * The references followed since the enclosing struct, for cycle detection. In Connect only a struct can be recursive.
   */
  readonly around: readonly JsonNode[]
}

/** Converts a JSON Schema to a Connect schema. Returns null if the JSON Schema allows any type. */
export function connectSchemaOfJson(
  document: JsonNode,
  version: number | undefined,
  options: JsonSchemaOptions,
): ConnectSchema | null {
  return new JsonSchemaReader(options).read(document, { document, version, around: [] })
}

class JsonSchemaReader {
  readonly #options: JsonSchemaOptions
  /** The fields of converted structs, keyed by the `properties` node of the JSON Schema object. */
  readonly #structs = new Map<unknown, Field[]>()

  constructor(options: JsonSchemaOptions) {
    this.#options = options
  }

  read(node: JsonNode, place: Place): ConnectSchema | null {
    if (!isObject(node)) return null
    if (typeof node.$ref === 'string') return this.#referred(node.$ref, place)
    const combined = node.oneOf ?? node.anyOf
    if (Array.isArray(combined)) return this.#oneOf(combined, place)
    if (Array.isArray(node.allOf)) return this.#allOf(node, node.allOf, place)
    if (Array.isArray(node.type))
      return this.#oneOf(
        node.type.map((type) => ({ ...node, type })),
        place,
      )
    const base = this.#base(node, place)
    if (base === null) return null
    const schema = { ...base, ...optionsOf(node, base, place.version) }
    const { default: defaultNode = null } = node
    return {
      ...schema,
      ...(defaultNode !== null && { default: this.#options.readDefault(schema, defaultNode) }),
      ...(place.optional && { optional: true }),
    }
  }

  #base(node: JsonObject, place: Place): ConnectSchema | null {
    const inner: Place = { document: place.document, around: place.around }
    if (Array.isArray(node.enum)) {
      const symbols = node.enum.map((symbol) => [`${ENUM}.${symbol}`, String(symbol)] as const)
      return schemas.string({ parameters: Object.fromEntries([[ENUM, ''], ...symbols]) })
    }
    const type = schemaTypes.find((each) => each === node['connect.type'])
    switch (node.type) {
      case 'boolean':
        return schemas.boolean()
      case 'integer':
      case 'number':
        return { type: type ?? (node.type === 'integer' ? 'int64' : 'float64') }
      case 'string':
        return { type: type === 'bytes' ? 'bytes' : 'string' }
      case 'array':
        return this.#array(node, type, inner)
      case 'object':
        return type === 'map'
          ? schemas.map(schemas.string(), this.read(node.additionalProperties ?? null, inner))
          : this.#struct(node, inner)
      case undefined:
        return node.properties === undefined ? null : this.#struct(node, inner)
      default:
        throw new DataError(
          `the JSON Schema has the type ${JSON.stringify(node.type)}, which has no meaning in Connect`,
        )
    }
  }

  #array(node: JsonObject, type: SchemaType | undefined, place: Place): ConnectSchema {
    const { items = null } = node
    if (type !== 'map' || !isObject(items) || !isObject(items.properties)) return schemas.array(this.read(items, place))
    const { key = null, value = null } = items.properties
    return schemas.map(this.read(key, place), this.read(value, place))
  }

  #struct(node: JsonObject, { document }: Place): ConnectSchema {
    return structOf(sharedFields(this.#structs, node.properties, () => this.#fields(node, { document, around: [] })))
  }

  #fields(node: JsonObject, place: Place): Field[] {
    const properties = isObject(node.properties) ? Object.entries(node.properties) : []
    const required = new Set(Array.isArray(node.required) ? node.required : [])
    const indexOf = (property: JsonNode, position: number) => {
      const index = isObject(property) ? property['connect.index'] : undefined
      return typeof index === 'number' ? index : position
    }
    return properties
      .map(([name, property], position) => ({ name, property, index: indexOf(property, position) }))
      .sort((one, other) => one.index - other.index)
      .map(({ name, property }) => {
        const optional = this.#options.hasOptionalProperties && !required.has(name)
        const schema = this.read(property, { ...place, optional })
        if (schema === null) throw new DataError(`the property ${JSON.stringify(name)} has no type in the JSON Schema`)
        return { name, schema }
      })
  }

  /**
   * Converts a union to an optional type if it has one non-null member, and otherwise to a struct with one field per
   * member.
   */
  #oneOf(types: readonly JsonNode[], place: Place): ConnectSchema | null {
    const others = types.filter((type) => !isNull(type))
    if (others.length === 1)
      return this.read(others[0]!, { ...place, optional: others.length < types.length || place.optional === true })
    const fields = others.map((type, index) => {
      const schema = this.read(type, { document: place.document, around: place.around, optional: true })
      if (schema === null) throw new DataError('a member of a union in the JSON Schema has no type')
      return { name: `${ONE_OF}.field.${index}`, schema }
    })
    const isOptional = others.length < types.length || place.optional === true
    return structOf(fields, { name: ONE_OF, ...(isOptional && { optional: true }) })
  }

  /** Converts an `allOf` using its one member that has a type. The other members only add constraints. */
  #allOf(node: JsonObject, parts: readonly JsonNode[], place: Place): ConnectSchema | null {
    const typed = parts.filter((part) => isObject(part) && ('type' in part || 'enum' in part || '$ref' in part))
    if (typed.length === 1) return this.read(typed[0]!, place)
    if (typed.length === 0) return this.read({ ...node, allOf: null }, place)
    throw new DataError('an "allOf" of several types has no meaning in Connect')
  }

  #referred(reference: string, place: Place): ConnectSchema | null {
    const [address = '', pointer = ''] = reference.split('#')
    const document = address === '' ? place.document : this.#options.references.get(address)
    let found: JsonNode | undefined = document
    for (const step of pointer.split('/').slice(1)) {
      const name = decodeURIComponent(step).replaceAll('~1', '/').replaceAll('~0', '~')
      found = isObject(found) && Object.hasOwn(found, name) ? found[name] : undefined
    }
    if (found === undefined) throw new DataError(`the JSON Schema refers to ${reference}, which is not there`)
    if (place.around.includes(found))
      throw new DataError(`the JSON Schema has ${reference} within itself, with no object with properties in between`)
    return this.read(found, { ...place, document: document!, around: [...place.around, found] })
  }
}

function isNull(type: JsonNode): boolean {
  return isObject(type) && type.type === 'null'
}

function optionsOf(node: JsonObject, base: ConnectSchema, version: number | undefined): SchemaOptions {
  const { title, description, 'connect.version': ownVersion = version, 'connect.parameters': given } = node
  const parameters = { ...base.parameters, ...(isObject(given) && (given as Record<string, string>)) }
  return {
    ...(typeof title === 'string' && { name: title }),
    ...(typeof ownVersion === 'number' && { version: ownVersion }),
    ...(typeof description === 'string' && { doc: description }),
    ...(Object.keys(parameters).length > 0 && { parameters }),
  }
}
