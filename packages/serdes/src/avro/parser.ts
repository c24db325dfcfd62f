import {
  InvalidJsonError,
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  stringifyJson,
} from '@ottla/java-compat/json'
import { parseJson } from '../json.ts'
import { InvalidSchemaError } from '../schema.ts'
import {
  type AvroType,
  describeType,
  type EnumType,
  type Field,
  fullName,
  isNamed,
  type NamedType,
  type PrimitiveKind,
  primitives,
  type RecordType,
} from './type.ts'

interface Place {
  /** The JSON pointer to this part of the schema, for error messages. */
  readonly path: string
  readonly namespace: string
}

const NO_PROPERTIES: ReadonlyMap<string, Json> = new Map()
const KNOWN_OF_TYPES = new Set(
  ['doc', 'fields', 'items', 'name', 'namespace', 'size', 'symbols', 'values', 'type', 'aliases'], //
)
const KNOWN_OF_ENUMS = new Set([...KNOWN_OF_TYPES, 'default'])
const KNOWN_OF_FIELDS = new Set(['default', 'doc', 'name', 'order', 'type', 'aliases'])

/** Parses a sequence of Avro schemas. Later schemas can use the named types of earlier ones. */
export class AvroParser {
  readonly #names = new Map<string, NamedType>()

  /** `references` are parsed first. Several names can lead to one schema, whose types must be defined only once. */
  constructor(references: readonly { readonly text: string }[] = []) {
    for (const text of new Set(references.map(({ text }) => text))) this.parse(text)
  }

  /** All named types defined so far. */
  get names(): ReadonlySet<NamedType> {
    return new Set(this.#names.values())
  }

  /** Parses a schema and remembers its named types. Throws an `InvalidSchemaError` if it is invalid. */
  parse(text: string): AvroType {
    try {
      return this.#type(parseJson(text), { path: '', namespace: '' })
    } catch (error) {
      if (error instanceof InvalidJsonError) throw new InvalidSchemaError(error.message, { cause: error })
      throw error
    }
  }

  #type(json: Json, place: Place): AvroType {
    if (typeof json === 'string') return this.#byName(json, place)
    if (Array.isArray(json)) return this.#union(json, place)
    if (!isJsonObject(json))
      throw schemaError(place, `${stringifyJson(json)} is not a type; use a name, an object or an array`)
    const kind = json.get('type')
    if (typeof kind !== 'string') throw schemaError(place, '"type" is required and must be a string')
    if (isPrimitive(kind)) return { kind, properties: propertiesOf(json, KNOWN_OF_TYPES) }
    switch (kind) {
      case 'record':
      case 'error':
        return this.#record(json, place, kind === 'error')
      case 'enum':
        return this.#enum(json, place)
      case 'fixed':
        return this.#fixed(json, place)
      case 'array':
        return { kind, items: this.#inner(json, 'items', place), properties: propertiesOf(json, KNOWN_OF_TYPES) }
      case 'map':
        return { kind, values: this.#inner(json, 'values', place), properties: propertiesOf(json, KNOWN_OF_TYPES) }
      default:
        return this.#byName(kind, place)
    }
  }

  #inner(json: JsonObject, key: 'items' | 'values', place: Place): AvroType {
    const inner = json.get(key)
    if (inner === undefined) throw schemaError(place, `"${key}" is missing: it must be the type of the elements`)
    return this.#type(inner, { ...place, path: `${place.path}/${key}` })
  }

  #byName(name: string, place: Place): AvroType {
    if (isPrimitive(name)) return { kind: name, properties: NO_PROPERTIES }
    const { namespace } = place
    const found = (namespace !== '' && this.#names.get(`${namespace}.${name}`)) || this.#names.get(name)
    if (found) return found
    const hint = 'define it before it is used, or add the schema that defines it to the references'
    throw schemaError(place, `there is no type ${stringifyJson(name)}; ${hint}`)
  }

  #union(json: readonly Json[], place: Place): AvroType {
    const seen = new Set<string>()
    const branches = json.map((one, index) => {
      const here = { ...place, path: `${place.path}/${index}` }
      const branch = this.#type(one, here)
      if (branch.kind === 'union') throw schemaError(here, 'a union cannot contain a union; list its branches here')
      const name = isNamed(branch) ? fullName(branch) : branch.kind
      if (seen.has(name)) throw schemaError(here, `${describeType(branch)} is in this union already`)
      seen.add(name)
      return branch
    })
    return { kind: 'union', branches }
  }

  #record(json: JsonObject, place: Place, isError: boolean): RecordType {
    const fields: Field[] = []
    const named = this.#named(json, place, KNOWN_OF_TYPES)
    const record: RecordType = { kind: 'record', isError, ...named, fields }
    this.#define(record, place)
    const list = json.get('fields')
    if (!Array.isArray(list)) throw schemaError(place, `${describeType(record)} needs "fields", an array`)
    const seen = new Set<string>()
    for (const [index, one] of (list as readonly Json[]).entries()) {
      const here = { path: `${place.path}/fields/${index}`, namespace: record.namespace }
      const field = this.#field(one, here)
      if (seen.has(field.name)) throw schemaError(here, `${describeType(record)} has a field ${field.name} already`)
      seen.add(field.name)
      fields.push(field)
    }
    return record
  }

  #field(json: Json, place: Place): Field {
    if (!isJsonObject(json))
      throw schemaError(place, `${stringifyJson(json)} is not a field; use an object with "name" and "type"`)
    const name = json.get('name')
    if (typeof name !== 'string') throw schemaError(place, 'the field has no "name"')
    checkName(name, place)
    const typeJson = json.get('type')
    if (typeJson === undefined) throw schemaError(place, `field ${name} has no "type"`)
    const type = this.#type(typeJson, { ...place, path: `${place.path}/type` })
    const order = json.get('order') ?? 'ascending'
    const known = (['ascending', 'descending', 'ignore'] as const).find(
      (one) => typeof order === 'string' && one === order.toLowerCase(),
    )
    if (known === undefined) {
      throw schemaError(
        place,
        `"order" of field ${name} is ${stringifyJson(order)}, not ascending, descending or ignore`,
      )
    }
    return {
      name,
      type,
      doc: stringAt(json, 'doc'),
      defaultValue: defaultOf(json, type),
      order: known,
      aliases: aliasesOf(json, place),
      properties: propertiesOf(json, KNOWN_OF_FIELDS),
    }
  }

  #enum(json: JsonObject, place: Place): EnumType {
    const named = this.#named(json, place, KNOWN_OF_ENUMS)
    const list = json.get('symbols')
    if (!Array.isArray(list)) throw schemaError(place, `enum ${fullName(named)} needs "symbols", an array`)
    const symbols = new Set<string>()
    for (const symbol of list as readonly Json[]) {
      if (typeof symbol !== 'string')
        throw schemaError(place, `${stringifyJson(symbol)} is not a symbol; use a name in quotes`)
      checkName(symbol, place)
      if (symbols.has(symbol)) throw schemaError(place, `enum ${fullName(named)} has the symbol ${symbol} twice`)
      symbols.add(symbol)
    }
    const defaultSymbol = stringAt(json, 'default')
    if (defaultSymbol !== undefined && !symbols.has(defaultSymbol)) {
      throw schemaError(place, `the default ${defaultSymbol} is not among the symbols of enum ${fullName(named)}`)
    }
    const type: EnumType = { kind: 'enum', ...named, symbols: [...symbols], defaultSymbol }
    this.#define(type, place)
    return type
  }

  #fixed(json: JsonObject, place: Place): NamedType {
    const named = this.#named(json, place, KNOWN_OF_TYPES)
    const size = json.get('size')
    const bytes = size instanceof JsonNumber && size.isWhole ? Number(size.text) : -1
    if (bytes < 0 || bytes > 0x7fff_ffff) {
      throw schemaError(place, `fixed ${fullName(named)} needs "size", an integer number of bytes`)
    }
    const type: NamedType = { kind: 'fixed', ...named, size: bytes }
    this.#define(type, place)
    return type
  }

  #named(json: JsonObject, place: Place, known: ReadonlySet<string>) {
    const given = json.get('name')
    if (typeof given !== 'string') throw schemaError(place, `this ${stringAt(json, 'type')} has no "name"`)
    // A full name takes precedence over the `namespace` attribute.
    const dot = given.lastIndexOf('.')
    const name = given.slice(dot + 1)
    const namespace = dot < 0 ? (stringAt(json, 'namespace') ?? place.namespace) : given.slice(0, dot)
    checkName(name, place)
    if (namespace !== '') for (const part of namespace.split('.')) checkName(part, place)
    const aliases = aliasesOf(json, place).map((alias) =>
      alias.includes('.') ? alias : fullName({ name: alias, namespace }),
    )
    return { name, namespace, doc: stringAt(json, 'doc'), aliases, properties: propertiesOf(json, known) }
  }

  #define(type: NamedType, place: Place): void {
    const name = fullName(type)
    if (isPrimitive(name)) throw schemaError(place, `${name} is the name of a primitive Avro type`)
    if (this.#names.has(name))
      throw schemaError(place, `${name} is defined already; use its name where it is needed again`)
    this.#names.set(name, type)
  }
}

function schemaError({ path }: Place, problem: string): InvalidSchemaError {
  return new InvalidSchemaError(`${path === '' ? '/' : path}: ${problem}`)
}

function isPrimitive(name: string): name is PrimitiveKind {
  return (primitives as readonly string[]).includes(name)
}

function checkName(name: string, place: Place): void {
  if (/^[\p{L}_][\p{L}\p{Nd}_]*$/u.test(name)) return
  throw schemaError(place, `${stringifyJson(name)} is not a valid name; use letters, digits and _, and no digit first`)
}

function stringAt(json: JsonObject, key: string): string | undefined {
  const value = json.get(key)
  return typeof value === 'string' ? value : undefined
}

function aliasesOf(json: JsonObject, place: Place): readonly string[] {
  const aliases = json.get('aliases')
  if (aliases === undefined) return []
  if (Array.isArray(aliases) && aliases.every((one) => typeof one === 'string')) return [...new Set<string>(aliases)]
  throw schemaError(place, '"aliases" has to be an array of names')
}

/** Returns a field's default. Like Java's parser, converts a string default of a float or double to a number. */
function defaultOf(json: JsonObject, type: AvroType): Json | undefined {
  const value = json.get('default')
  if ((type.kind !== 'float' && type.kind !== 'double') || typeof value !== 'string') return value
  const number = Number(value)
  if (value.trim() === '' || !Number.isFinite(number)) return value
  // Add a decimal point, so that the value prints as a double.
  return new JsonNumber(/[.eE]/.test(value) ? String(value.trim()) : `${number}.0`)
}

function propertiesOf(json: JsonObject, known: ReadonlySet<string>): ReadonlyMap<string, Json> {
  const others = [...json].filter(([key]) => !known.has(key))
  return others.length === 0 ? NO_PROPERTIES : new Map(others)
}

/** Parses an Avro schema that has no references. Throws an `InvalidSchemaError` if it is invalid. */
export function parseAvro(text: string): AvroType {
  return new AvroParser().parse(text)
}
