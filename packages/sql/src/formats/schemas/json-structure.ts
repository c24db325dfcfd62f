/**
 * Finds the structure that all values of a JSON Schema share. Unlike Connect's converter, it accepts every schema:
 * a part whose values have several types is JSON text.
 */
import {
  type ConnectSchema,
  type Field,
  isObject,
  JSON_TEXT,
  type JsonNode,
  logicalTypeOf,
  schemas,
  sharedFields,
  structOf,
} from '@ottla/connect-data'
import { ignoresSiblings, JsonSchemaReferences } from '@ottla/connect-data/json-schema'

type Keywords = { readonly [name: string]: JsonNode }
/** Schemas that all apply to a value. A value is valid only if it fits one of its variants. */
type Variant = readonly Keywords[]

/** The field that holds the properties which the schema of an object does not name, and those that are null. */
export const OTHERS: Field = { name: '_other', schema: { ...JSON_TEXT, parameters: { others: 'true' } } }

const KINDS = ['boolean', 'integer', 'number', 'string', 'array', 'object', 'null']
const CONNECT_TYPES = ['int8', 'int16', 'int32', 'bytes']
/** Alternatives beyond this number are ignored, which only makes a type more general. */
const VARIANTS_MAX = 64
const STRUCTS_MAX = 5_000
const DEPTH_MAX = 100

/** An object that allows further properties, or a null in one, has the field `OTHERS`. */
export function findJsonStructure(document: JsonNode, references: ReadonlyMap<string, JsonNode>): ConnectSchema {
  return new StructureFinder(document, references).find(document)
}

/** Returns whether a field must be written even if it is null. */
export function isRequired({ parameters }: ConnectSchema): boolean {
  return parameters?.required !== undefined
}

/** Returns whether a field's property may be missing, but not null. */
export function rejectsNull({ parameters }: ConnectSchema): boolean {
  return parameters?.notNull !== undefined
}

class StructureFinder {
  readonly #references: JsonSchemaReferences
  readonly #hasLoneRefs: boolean
  readonly #ids = new Map<Keywords, number>()
  readonly #structs = new Map<string, Field[]>()
  readonly #expansions = new Map<Keywords, Variant[]>()
  /** The arrays and maps that are being described, since the enclosing struct. */
  #open: string[] = []
  #depth = 0

  constructor(document: JsonNode, references: ReadonlyMap<string, JsonNode>) {
    this.#references = new JsonSchemaReferences(document, references)
    this.#hasLoneRefs = ignoresSiblings(document)
  }

  /** Many schemas of records list their properties without saying that a record is an object. */
  find(document: JsonNode): ConnectSchema {
    const variants = this.#expand([document])
    const objects = this.#expand([document, { type: 'object' }])
    const isRecord = objects.some((variant) => namesOf(variant).length > 0)
    return this.#describe(isRecord ? objects : variants)
  }

  /** Returns the variants of a value to which all these schemas apply. */
  #expand(nodes: readonly JsonNode[]): Variant[] {
    return nodes.reduce<Variant[]>((variants, node) => combine(variants, this.#variantsOf(node)), [[]])
  }

  #variantsOf(node: JsonNode): Variant[] {
    if (!isObject(node)) return node === false ? [] : [[]]
    let variants = this.#expansions.get(node)
    if (variants !== undefined) return variants
    // A reference that leads back here says nothing new.
    this.#expansions.set(node, [[]])
    const referred = typeof node.$ref === 'string' ? [this.#references.find(node.$ref, node)] : []
    variants = this.#expand(referred)
    if (referred.length === 0 || !this.#hasLoneRefs) {
      variants = combine(combine([[node]], variants), this.#expand(listOf(node.allOf)))
      for (const members of [node.anyOf, node.oneOf].filter(Array.isArray))
        variants = combine(
          variants,
          members.flatMap((member) => this.#variantsOf(member)),
        )
    }
    this.#expansions.set(node, variants)
    return variants
  }

  #describe(all: readonly Variant[]): ConnectSchema {
    const kinds = new Set(all.flatMap(kindsOf))
    const optional = kinds.delete('null')
    if (kinds.has('number')) kinds.delete('integer')
    const [kind] = kinds
    if (kinds.size !== 1 || this.#depth >= DEPTH_MAX) return JSON_TEXT
    const variants = all.filter((variant) => kindsOf(variant).some((one) => one !== 'null'))
    if (kind !== 'array' && kind !== 'object') return { ...describeScalar(kind!, variants), optional }
    const key = [...new Set(variants.map((variant) => variant.map((node) => this.#idOf(node)).sort()).map(String))]
      .sort()
      .join('|')
    const isStruct = kind === 'object' && variants.some((variant) => namesOf(variant).length > 0)
    if (this.#open.includes(key) || (this.#structs.size >= STRUCTS_MAX && !this.#structs.has(key))) return JSON_TEXT
    const around = this.#open
    this.#open = isStruct ? [] : [...around, key]
    this.#depth++
    const inner = (pick: (node: Keywords) => JsonNode) => this.#describe(this.#inside(variants, pick))
    const schema = isStruct
      ? structOf(sharedFields(this.#structs, key, () => this.#fieldsOf(variants)))
      : kind === 'array'
        ? schemas.array(inner(itemOf))
        : schemas.map(schemas.string(), inner(otherOf))
    this.#depth--
    this.#open = around
    return { ...schema, optional }
  }

  #fieldsOf(variants: readonly Variant[]): Field[] {
    const names = new Set(variants.flatMap(namesOf))
    const fields = [...names].map((name): Field => {
      const schema = this.#describe(this.#inside(variants, (node) => propertyOf(node, name)))
      return variants.every((variant) => variant.some((node) => listOf(node.required).includes(name)))
        ? { name, schema: { ...schema, parameters: { ...schema.parameters, required: 'true' } } }
        : {
            name,
            schema: schema.optional
              ? schema
              : { ...schema, optional: true, parameters: { ...schema.parameters, notNull: 'true' } },
          }
    })
    const mayHaveNull = fields.some(({ schema }) => schema.optional && !rejectsNull(schema))
    if (!mayHaveNull && this.#inside(variants, otherOf).length === 0) return fields
    let { name } = OTHERS
    while (fields.some((field) => field.name.toLowerCase() === name)) name = `_${name}`
    return [...fields, { ...OTHERS, name }]
  }

  #inside(variants: readonly Variant[], pick: (node: Keywords) => JsonNode): Variant[] {
    const inner = variants.flatMap((variant) => this.#expand(variant.map(pick)))
    const distinct = new Map(inner.map((variant) => [String(variant.map((node) => this.#idOf(node))), variant]))
    return distinct.size > VARIANTS_MAX ? [[]] : [...distinct.values()]
  }

  #idOf(node: Keywords): number {
    if (!this.#ids.has(node)) this.#ids.set(node, this.#ids.size)
    return this.#ids.get(node)!
  }
}

/** Returns the variants of a value that must fit one variant of each list. */
function combine(variants: Variant[], others: readonly Variant[]): Variant[] {
  if (variants.length * others.length > VARIANTS_MAX) {
    const type = [...new Set(others.flatMap(kindsOf))]
    return combine(variants, [[{ type }]])
  }
  return variants
    .flatMap((variant) => others.map((other) => [...new Set([...variant, ...other])]))
    .filter((variant) => kindsOf(variant).length > 0)
}

function kindsOf(variant: Variant): string[] {
  return KINDS.filter((kind) => variant.every((node) => allowsKind(node, kind)))
}

function allowsKind({ type, enum: listed, const: only }: Keywords, kind: string): boolean {
  const types = type === undefined ? KINDS : [type].flat()
  if (!types.includes(kind) && !(kind === 'integer' && types.includes('number'))) return false
  const values = only === undefined ? listed : [only]
  return !Array.isArray(values) || values.some((value) => kindOfValue(value) === kind)
}

function kindOfValue(value: JsonNode): string {
  if (value === null) return 'null'
  return Array.isArray(value) ? 'array' : Number.isInteger(value) ? 'integer' : typeof value
}

/** Follows the annotations of Connect's converter, with which SQL generates schemas too. */
function describeScalar(kind: string, variants: readonly Variant[]): ConnectSchema {
  const plain = { boolean: 'boolean', integer: 'int64', number: 'float64', string: 'string' }[kind]
  const own = variants.length === 1 ? variants[0]!.findLast((node) => 'connect.type' in node) : undefined
  const { 'connect.type': type, 'connect.parameters': parameters, title } = own ?? {}
  const schema = { type: CONNECT_TYPES.find((one) => one === type) ?? plain, name: title, parameters } as ConnectSchema
  const exceedsBigint = variants.flat().some(({ maximum }) => typeof maximum === 'number' && maximum > 2 ** 63)
  return kind === 'integer' && exceedsBigint && !logicalTypeOf(schema) ? schemas.decimal(0) : schema
}

function namesOf(variant: Variant): string[] {
  return variant.flatMap(({ properties }) => {
    const indexOf = (property: JsonNode) => (isObject(property) ? Number(property['connect.index'] ?? 0) : 0)
    const entries = isObject(properties) ? Object.entries(properties) : []
    return entries.sort(([, a], [, b]) => indexOf(a) - indexOf(b)).flatMap(([name]) => name || [])
  })
}

function propertyOf(node: Keywords, name: string): JsonNode {
  const { properties } = node
  return isObject(properties) && Object.hasOwn(properties, name) ? properties[name]! : otherOf(node)
}

/** Returns a schema that every property fits which is not listed in `properties`. */
function otherOf({ patternProperties, additionalProperties = true }: Keywords): JsonNode {
  if (!isObject(patternProperties)) return additionalProperties
  const [only, ...more] = [...Object.values(patternProperties), additionalProperties].filter((one) => one !== false)
  return more.length > 0 ? true : (only ?? false)
}

function itemOf({ items = true, prefixItems }: Keywords): JsonNode {
  return Array.isArray(items) || prefixItems !== undefined ? true : items
}

function listOf(node: JsonNode | undefined): readonly JsonNode[] {
  return Array.isArray(node) ? node : []
}
