/**
 * Derives a Connect schema that holds every valid value of a JSON Schema. A part becomes a Connect type only if the
 * schema allows nothing else there, and JSON text otherwise. Ignoring a constraint is always safe.
 */
import { isObject, type JsonNode, Numeral } from '../json/json-node.ts'
import { scrubbedForAvro } from '../scrubbed-name.ts'
import { detailsOf, withDetails } from '../values/details.ts'
import { sharedFields } from '../values/recursion.ts'
import { type ConnectSchema, type Field, schemas, structOf } from '../values/schema.ts'
import { ignoresSiblings, JsonSchemaReferences } from './json-schema-references.ts'

type JsonObject = { readonly [name: string]: JsonNode }
type Types = readonly string[]

const ALL_TYPES: Types = ['null', 'boolean', 'integer', 'fraction', 'string', 'array', 'object']
/** Deeper parts are JSON text. The limit also ends the recursion of arrays and maps, which Connect does not allow. */
const DEPTH_MAX = 32
const REST_FIELD = '_additional'

/**
 * Returns null, which makes the data schemaless, if the root has no single type. Without `typesNumbers`, numbers are
 * JSON text too, which holds those that an int64 or a double does not.
 */
export function exactSchemaOfJson(
  document: JsonNode,
  version: number | undefined,
  references: ReadonlyMap<string, JsonNode>,
  typesNumbers: boolean,
): ConnectSchema | null {
  const schema = new ExactReader(document, references, typesNumbers).read([document], 'Value', 0, true)
  if (detailsOf(schema)?.json === 'text') return null
  const title = isObject(document) && schema.type === 'struct' ? document.title : undefined
  return Object.assign(schema, typeof title === 'string' && { name: title }, version !== undefined && { version })
}

function jsonText(json: 'text' | 'rest'): ConnectSchema {
  return withDetails(schemas.string({ name: 'io.debezium.data.Json', optional: true }), { json })
}

class ExactReader {
  readonly #references: JsonSchemaReferences
  readonly #hasLoneRefs: boolean
  readonly #typesNumbers: boolean
  readonly #types = new Map<JsonNode, Types>()
  readonly #ids = new Map<JsonNode, number>()
  /** The fields and names of structs, keyed by the IDs of the schemas that shape them. */
  readonly #structs = new Map<string, Field[]>()
  readonly #names = new Map<string, string>()
  readonly #nameCounts = new Map<string, number>()

  constructor(document: JsonNode, references: ReadonlyMap<string, JsonNode>, typesNumbers: boolean) {
    this.#typesNumbers = typesNumbers
    this.#references = new JsonSchemaReferences(document, references)
    this.#hasLoneRefs = ignoresSiblings(document)
  }

  /** Converts the schemas that all apply to one value. */
  read(nodes: readonly JsonNode[], name: string, depth: number, isRequired: boolean): ConnectSchema {
    const parts = [...this.#collect(nodes, new Set())]
    let types = intersect(nodes.map((node) => this.#typesOf(node)))
    // Many schemas leave out the type of their root.
    if (depth === 0 && types.length === ALL_TYPES.length && parts.some(hasProperties)) types = ['object']
    const kind = types.filter((type) => type !== 'null').join()
    const base = depth > DEPTH_MAX ? undefined : this.#base(kind, parts, name, depth + 1)
    if (base === undefined) return jsonText('text')
    const [doc, format] = ['description', 'format'].map((key) => parts.find((part) => key in part)?.[key])
    const optional = !isRequired || types.includes('null')
    return withDetails(
      { ...base, ...(optional && { optional }), ...(typeof doc === 'string' && { doc }) },
      { json: 'typed', ...(base.type === 'string' && typeof format === 'string' && { logicalType: format }) },
    )
  }

  #base(kind: string, parts: readonly JsonObject[], name: string, depth: number): ConnectSchema | undefined {
    if (!this.#typesNumbers && /integer|fraction/.test(kind)) return undefined
    switch (kind) {
      case 'boolean':
      case 'string':
        return { type: kind }
      case 'integer':
        return parts.some(exceedsInt64)
          ? schemas.decimal(0, { parameters: { 'connect.decimal.precision': '38' } })
          : schemas.int64()
      case 'fraction':
      case 'integer,fraction':
        return schemas.float64()
      case 'array': {
        const items = parts
          .filter((part) => isObject(part.items) && !('prefixItems' in part))
          .map(({ items }) => items!)
        return items.length === 0 ? undefined : schemas.array(this.read(items, name, depth, true))
      }
      case 'object': {
        if (parts.some(hasProperties)) return this.#struct(parts, name, depth)
        const values = parts
          .filter((part) => isObject(part.additionalProperties) && !('patternProperties' in part))
          .map(({ additionalProperties }) => additionalProperties!)
        return values.length === 0 ? undefined : schemas.map(schemas.string(), this.read(values, name, depth, true))
      }
      default:
        return undefined
    }
  }

  #struct(parts: readonly JsonObject[], name: string, depth: number): ConnectSchema {
    const shaping = parts.filter((part) => hasProperties(part) || 'required' in part || isClosed(part))
    for (const part of shaping) if (!this.#ids.has(part)) this.#ids.set(part, this.#ids.size)
    const key = shaping.map((part) => this.#ids.get(part)).join()
    if (!this.#names.has(key)) {
      // Avro and Protobuf need a valid and unique name for each struct.
      const short = scrubbedForAvro(name)
      const count = (this.#nameCounts.get(short) ?? 0) + 1
      this.#nameCounts.set(short, count)
      this.#names.set(key, `${short}_${count}`)
    }
    return structOf(
      sharedFields(this.#structs, key, () => this.#fields(shaping, depth)),
      { name: this.#names.get(key)! },
    )
  }

  #fields(parts: readonly JsonObject[], depth: number): Field[] {
    const required = new Set(parts.flatMap((part) => (Array.isArray(part.required) ? part.required : [])))
    const properties = new Map<string, JsonNode[]>()
    for (const part of parts.filter(hasProperties))
      for (const [name, node] of Object.entries(part.properties as JsonObject))
        properties.set(name, [...(properties.get(name) ?? []), node])
    // A field needs a name, so a property without one joins the undeclared ones.
    const isOpen = properties.delete('') || !parts.some(isClosed)
    const fields = [...properties].map(([name, nodes]) => ({
      name,
      schema: this.read(nodes, name, depth, required.has(name)),
    }))
    let rest = REST_FIELD
    while (properties.has(rest)) rest = `_${rest}`
    return isOpen ? [...fields, { name: rest, schema: jsonText('rest') }] : fields
  }

  /** Collects the schemas that a value other than null must satisfy. */
  #collect(nodes: readonly JsonNode[], found: Set<JsonObject>, seen = new Set<JsonNode>()): Set<JsonObject> {
    for (const node of nodes) {
      if (!isObject(node) || seen.has(node)) continue
      seen.add(node)
      this.#collect(this.#referred(node), found, seen)
      if (this.#isLoneRef(node)) continue
      const soleMembers = unionsOf(node)
        .map((members) => members.filter((member) => this.#typesOf(member).some((type) => type !== 'null')))
        .filter((members) => members.length === 1)
      this.#collect([...listOf(node.allOf), ...soleMembers.flat()], found, seen).add(node)
    }
    return found
  }

  #typesOf(node: JsonNode): Types {
    if (!isObject(node)) return node === false ? [] : ALL_TYPES
    const known = this.#types.get(node)
    if (known !== undefined) return known
    // A schema that leads back to itself learns nothing from that.
    this.#types.set(node, ALL_TYPES)
    const limits = this.#referred(node).map((part) => this.#typesOf(part))
    if (!this.#isLoneRef(node)) {
      const named = [node.type ?? []].flat().flatMap((type) => (type === 'number' ? ['integer', 'fraction'] : [type]))
      if (named.length > 0 && named.every((type) => ALL_TYPES.includes(type as string))) limits.push(named as Types)
      if (Array.isArray(node.enum)) limits.push(node.enum.map(typeOfValue))
      if (node.const !== undefined && node.type === undefined) limits.push([typeOfValue(node.const)])
      for (const part of listOf(node.allOf)) limits.push(this.#typesOf(part))
      for (const members of unionsOf(node)) limits.push(members.flatMap((member) => this.#typesOf(member)))
    }
    this.#types.set(node, intersect(limits))
    return this.#types.get(node)!
  }

  #referred(node: JsonObject): readonly JsonNode[] {
    const found = typeof node.$ref === 'string' ? this.#references.lookUp(node.$ref, node) : undefined
    return found === undefined ? [] : [found]
  }

  #isLoneRef(node: JsonObject): boolean {
    return this.#hasLoneRefs && typeof node.$ref === 'string'
  }
}

function intersect(limits: readonly Types[]): Types {
  return ALL_TYPES.filter((type) => limits.every((limit) => limit.includes(type)))
}

function listOf(node: JsonNode | undefined): readonly JsonNode[] {
  return Array.isArray(node) ? node : []
}

function unionsOf({ oneOf, anyOf }: JsonObject): (readonly JsonNode[])[] {
  return [listOf(oneOf), listOf(anyOf)].filter((members) => members.length > 0)
}

function hasProperties({ properties }: JsonObject): boolean {
  return isObject(properties) && Object.keys(properties).length > 0
}

function isClosed(part: JsonObject): boolean {
  return part.additionalProperties === false && !('patternProperties' in part)
}

function numberOf(node: JsonNode | undefined): number {
  return node instanceof Numeral ? node.toNumber() : typeof node === 'number' ? node : Number.NaN
}

/** A bound of 2^63 stands for int64's, because many generators print bounds as doubles. */
function exceedsInt64({ format, minimum, maximum, exclusiveMaximum }: JsonObject): boolean {
  return (
    format === 'uint64' || [minimum, maximum, exclusiveMaximum].some((bound) => Math.abs(numberOf(bound)) > 2 ** 63)
  )
}

function typeOfValue(value: JsonNode): string {
  if (typeof value === 'number' || value instanceof Numeral)
    return Number.isInteger(numberOf(value)) ? 'integer' : 'fraction'
  return value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value
}
