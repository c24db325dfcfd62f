import { DataError } from '../errors.ts'
import { isObject, type JsonNode } from '../json/json-node.ts'
import { withDetails } from '../values/details.ts'
import { sharedFields } from '../values/recursion.ts'
import {
  type ConnectSchema,
  DECIMAL,
  type Field,
  fieldOf,
  type SchemaOptions,
  type SchemaType,
  schemas,
  schemaTypes,
  structOf,
} from '../values/schema.ts'
import type { ConnectValue } from '../values/value.ts'
import { ENUM, ONE_OF } from './json-schema-names.ts'
import { ignoresSiblings, JsonSchemaReferences } from './json-schema-references.ts'

type JsonObject = { readonly [name: string]: JsonNode }

export interface JsonSchemaOptions {
  /** The referenced schemas, keyed by reference name. */
  readonly references: ReadonlyMap<string, JsonNode>
  /** Whether properties that are not `required` may be missing. */
  readonly hasOptionalProperties: boolean
  readDefault(schema: ConnectSchema, node: JsonNode): ConnectValue
}

interface Place {
  readonly optional?: boolean
  readonly version?: number | undefined
  /**
   * The references followed since the enclosing struct, for cycle detection. In Connect only a struct can be recursive.
   */
  readonly around: readonly JsonNode[]
}

/** Thrown for a part of a JSON Schema that needs a type in Connect, such as a property, but allows several. */
class NoConnectType extends Error {}

/**
 * Converts a JSON Schema to a Connect schema. Returns null, which makes the data schemaless, if Connect's types cannot
 * describe it.
 */
export function connectSchemaOfJson(
  document: JsonNode,
  version: number | undefined,
  options: JsonSchemaOptions,
): ConnectSchema | null {
  try {
    return new JsonSchemaReader(document, options).read(document, { version, around: [] })
  } catch (error) {
    if (error instanceof NoConnectType) return null
    throw error
  }
}

class JsonSchemaReader {
  readonly #options: JsonSchemaOptions
  readonly #references: JsonSchemaReferences
  readonly #hasLoneRefs: boolean
  /** The fields of converted structs, keyed by the `properties` node of the JSON Schema object. */
  readonly #structs = new Map<unknown, Field[]>()

  constructor(document: JsonNode, options: JsonSchemaOptions) {
    this.#options = options
    this.#references = new JsonSchemaReferences(document, options.references)
    this.#hasLoneRefs = ignoresSiblings(document)
  }

  read(node: JsonNode, place: Place): ConnectSchema | null {
    if (!isObject(node)) return null
    if (typeof node.$ref === 'string') {
      const referred = this.#referred(node.$ref, node, place)
      // Since draft 2019-09, `properties` next to `$ref` apply too.
      if (this.#hasLoneRefs || node.properties === undefined) return referred
      return merged([referred, this.read({ ...node, $ref: null }, place)])
    }
    const combined = node.oneOf ?? node.anyOf
    if (Array.isArray(combined)) return this.#oneOf(combined, place, node)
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
    const result = {
      ...schema,
      ...(defaultNode !== null && { default: this.#options.readDefault(schema, defaultNode) }),
      ...(place.optional && { optional: true }),
    }
    return typeof node.format === 'string' ? withDetails(result, { logicalType: node.format }) : result
  }

  #base(node: JsonObject, place: Place): ConnectSchema | null {
    const inner: Place = { around: place.around }
    const listed = Array.isArray(node.enum) ? node.enum.filter((symbol) => symbol !== null) : undefined
    if (listed?.every((symbol) => typeof symbol === 'string')) {
      const symbols = listed.map((symbol) => [`${ENUM}.${symbol}`, String(symbol)] as const)
      const parameters = Object.fromEntries([[ENUM, ''], ...symbols])
      return schemas.string({ parameters, ...((node.enum as JsonNode[]).includes(null) && { optional: true }) })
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
        // A struct without fields would drop all the data.
        return type === 'map' || node.properties === undefined
          ? schemas.map(schemas.string(), this.read(node.additionalProperties ?? null, inner))
          : this.#struct(node)
      case 'null':
        return schemas.string({ optional: true })
      case undefined:
        return node.properties === undefined ? null : this.#struct(node)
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

  #struct(node: JsonObject): ConnectSchema {
    // A dynamic reference can add properties, and its target depends on the path by which the object is reached.
    if (node.$dynamicRef !== undefined || node.$recursiveRef !== undefined) throw new NoConnectType()
    return structOf(sharedFields(this.#structs, node.properties, () => this.#fields(node, { around: [] })))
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
        if (schema === null) throw new NoConnectType()
        return { name, schema }
      })
  }

  /**
   * Converts a union to an optional type if it has one non-null member, and otherwise to a struct with one field per
   * member. `parent` is the schema that has the union as its `oneOf` or `anyOf`.
   */
  #oneOf(types: readonly JsonNode[], place: Place, parent: JsonObject = {}): ConnectSchema | null {
    const read = (member: JsonNode, at: Place) => this.#withCommonFields(this.read(member, at), parent)
    const others = types.filter((type) => !isNull(type))
    if (others.length === 1)
      return read(others[0]!, { ...place, optional: others.length < types.length || place.optional === true })
    const fields = others.map((type, index) => {
      const schema = read(type, { around: place.around, optional: true })
      if (schema === null) throw new NoConnectType()
      return { name: `${ONE_OF}.field.${index}`, schema }
    })
    const isOptional = others.length < types.length || place.optional === true
    return structOf(fields, { name: ONE_OF, ...(isOptional && { optional: true }) })
  }

  /** Adds the `properties` next to a union to one of its members, because they apply to all members. */
  #withCommonFields(member: ConnectSchema | null, parent: JsonObject): ConnectSchema | null {
    if (member?.type !== 'struct' || !isObject(parent.properties)) return member
    if (Object.keys(parent.properties).every((name) => fieldOf(member, name) !== undefined)) return member
    return { ...member, fields: merged([member, this.#struct(parent)])!.fields! }
  }

  /** Converts an `allOf` using its members that have a type. The other members only add constraints. */
  #allOf(node: JsonObject, parts: readonly JsonNode[], place: Place): ConnectSchema | null {
    const own = { ...node, allOf: null }
    const isTyped = (part: JsonNode) =>
      isObject(part) && ['type', 'enum', '$ref', 'properties'].some((key) => key in part)
    const typed = parts.filter(isTyped)
    const all = typed.length === 0 || node.properties !== undefined ? [...typed, own] : typed
    return merged(all.map((part) => this.read(part, place)))
  }

  #referred(reference: string, node: JsonObject, place: Place): ConnectSchema | null {
    const found = this.#references.find(reference, node)
    if (place.around.includes(found))
      throw new DataError(
        `the JSON Schema reference ${reference} leads back to itself without an object with properties in between`,
      )
    return this.read(found, { ...place, around: [...place.around, found] })
  }
}

/** Combines schemas that all apply to one value. Structs contribute their fields, and the first of a name counts. */
function merged(given: readonly (ConnectSchema | null)[]): ConnectSchema | null {
  const parts = given.filter((part) => part !== null)
  const structs = parts.filter(({ type }) => type === 'struct')
  if (structs.length < 2) return structs[0] ?? parts[0] ?? null
  // A struct that is still being converted has no fields yet, and the members of a union cannot be combined.
  if (structs.some(({ name, fields }) => name === ONE_OF || fields!.length === 0)) throw new NoConnectType()
  const fields = structs.flatMap((struct) => struct.fields!)
  const distinct = fields.filter(({ name }, index) => fields.findIndex((other) => other.name === name) === index)
  return { ...structs.at(-1)!, fields: distinct }
}

function isNull(type: JsonNode): boolean {
  return isObject(type) && type.type === 'null'
}

function optionsOf(node: JsonObject, base: ConnectSchema, version: number | undefined): SchemaOptions {
  const { title, description, 'connect.version': ownVersion = version, 'connect.parameters': given } = node
  const parameters = {
    ...(title === DECIMAL && { scale: '0' }),
    ...base.parameters,
    ...(isObject(given) && (given as Record<string, string>)),
  }
  return {
    ...(typeof title === 'string' && { name: title }),
    ...(typeof ownVersion === 'number' && { version: ownVersion }),
    ...(typeof description === 'string' && { doc: description }),
    ...(Object.keys(parameters).length > 0 && { parameters }),
  }
}
