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
  /** As a JSON pointer, so that a long schema can be mended. */
  readonly path: string
  readonly namespace: string
}

const NO_PROPERTIES: ReadonlyMap<string, Json> = new Map()
const KNOWN_OF_TYPES = new Set(
  ['doc', 'fields', 'items', 'name', 'namespace', 'size', 'symbols', 'values', 'type', 'aliases'], //
)
const KNOWN_OF_ENUMS = new Set([...KNOWN_OF_TYPES, 'default'])
const KNOWN_OF_FIELDS = new Set(['default', 'doc', 'name', 'order', 'type', 'aliases'])

/** Parses schemas one after the other; what one has named, the next ones can use. */
export class AvroParser {
  readonly #names = new Map<string, NamedType>()

  /** All types that have been named so far. */
  get names(): ReadonlySet<NamedType> {
    return new Set(this.#names.values())
  }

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
      throw refusal(place, `${stringifyJson(json)} is not a type; use a name, an object or an array`)
    const kind = json.get('type')
    if (typeof kind !== 'string') throw refusal(place, '"type" has to be here, with a name in quotes')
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
    if (inner === undefined) throw refusal(place, `"${key}" is missing: the type of what is inside`)
    return this.#type(inner, { ...place, path: `${place.path}/${key}` })
  }

  #byName(name: string, place: Place): AvroType {
    if (isPrimitive(name)) return { kind: name, properties: NO_PROPERTIES }
    const { namespace } = place
    const found = (namespace !== '' && this.#names.get(`${namespace}.${name}`)) || this.#names.get(name)
    if (found) return found
    const hint = 'define it before it is used, or name the schema that has it in the references'
    throw refusal(place, `there is no type ${stringifyJson(name)}; ${hint}`)
  }

  #union(json: readonly Json[], place: Place): AvroType {
    const seen = new Set<string>()
    const branches = json.map((one, index) => {
      const here = { ...place, path: `${place.path}/${index}` }
      const branch = this.#type(one, here)
      if (branch.kind === 'union') throw refusal(here, 'a union cannot stand in a union; list its branches here')
      const name = isNamed(branch) ? fullName(branch) : branch.kind
      if (seen.has(name)) throw refusal(here, `${describeType(branch)} is in this union already`)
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
    if (!Array.isArray(list)) throw refusal(place, `${describeType(record)} needs "fields", an array`)
    const seen = new Set<string>()
    for (const [index, one] of (list as readonly Json[]).entries()) {
      const here = { path: `${place.path}/fields/${index}`, namespace: record.namespace }
      const field = this.#field(one, here)
      if (seen.has(field.name)) throw refusal(here, `${describeType(record)} has a field ${field.name} already`)
      seen.add(field.name)
      fields.push(field)
    }
    return record
  }

  #field(json: Json, place: Place): Field {
    if (!isJsonObject(json))
      throw refusal(place, `${stringifyJson(json)} is not a field; use an object with "name" and "type"`)
    const name = json.get('name')
    if (typeof name !== 'string') throw refusal(place, 'the field has no "name"')
    checkName(name, place)
    const typeJson = json.get('type')
    if (typeJson === undefined) throw refusal(place, `field ${name} has no "type"`)
    const type = this.#type(typeJson, { ...place, path: `${place.path}/type` })
    const order = json.get('order') ?? 'ascending'
    const known = (['ascending', 'descending', 'ignore'] as const).find(
      (one) => typeof order === 'string' && one === order.toLowerCase(),
    )
    if (known === undefined) {
      throw refusal(place, `"order" of field ${name} is ${stringifyJson(order)}, not ascending, descending or ignore`)
    }
    return {
      name,
      type,
      doc: textOf(json, 'doc'),
      defaultValue: defaultOf(json, type),
      order: known,
      aliases: aliasesOf(json, place),
      properties: propertiesOf(json, KNOWN_OF_FIELDS),
    }
  }

  #enum(json: JsonObject, place: Place): EnumType {
    const named = this.#named(json, place, KNOWN_OF_ENUMS)
    const list = json.get('symbols')
    if (!Array.isArray(list)) throw refusal(place, `enum ${fullName(named)} needs "symbols", an array`)
    const symbols = new Set<string>()
    for (const symbol of list as readonly Json[]) {
      if (typeof symbol !== 'string')
        throw refusal(place, `${stringifyJson(symbol)} is not a symbol; use a name in quotes`)
      checkName(symbol, place)
      if (symbols.has(symbol)) throw refusal(place, `enum ${fullName(named)} has the symbol ${symbol} twice`)
      symbols.add(symbol)
    }
    const defaultSymbol = textOf(json, 'default')
    if (defaultSymbol !== undefined && !symbols.has(defaultSymbol)) {
      throw refusal(place, `the default ${defaultSymbol} is not among the symbols of enum ${fullName(named)}`)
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
      throw refusal(place, `fixed ${fullName(named)} needs "size", a whole number of bytes`)
    }
    const type: NamedType = { kind: 'fixed', ...named, size: bytes }
    this.#define(type, place)
    return type
  }

  #named(json: JsonObject, place: Place, known: ReadonlySet<string>) {
    const given = json.get('name')
    if (typeof given !== 'string') throw refusal(place, `this ${textOf(json, 'type')} has no "name"`)
    // A full name goes before the namespace.
    const dot = given.lastIndexOf('.')
    const name = given.slice(dot + 1)
    const namespace = dot < 0 ? (textOf(json, 'namespace') ?? place.namespace) : given.slice(0, dot)
    checkName(name, place)
    if (namespace !== '') for (const part of namespace.split('.')) checkName(part, place)
    const aliases = aliasesOf(json, place).map((alias) =>
      alias.includes('.') ? alias : fullName({ name: alias, namespace }),
    )
    return { name, namespace, doc: textOf(json, 'doc'), aliases, properties: propertiesOf(json, known) }
  }

  #define(type: NamedType, place: Place): void {
    const name = fullName(type)
    if (isPrimitive(name)) throw refusal(place, `${name} is the name of a type of Avro's own`)
    if (this.#names.has(name)) throw refusal(place, `${name} is defined already; use its name where it is needed again`)
    this.#names.set(name, type)
  }
}

function refusal({ path }: Place, problem: string): InvalidSchemaError {
  return new InvalidSchemaError(`${path === '' ? '/' : path}: ${problem}`)
}

function isPrimitive(name: string): name is PrimitiveKind {
  return (primitives as readonly string[]).includes(name)
}

function checkName(name: string, place: Place): void {
  if (/^[\p{L}_][\p{L}\p{Nd}_]*$/u.test(name)) return
  throw refusal(place, `${stringifyJson(name)} is not a valid name; use letters, digits and _, and no digit first`)
}

function textOf(json: JsonObject, key: string): string | undefined {
  const value = json.get(key)
  return typeof value === 'string' ? value : undefined
}

function aliasesOf(json: JsonObject, place: Place): readonly string[] {
  const aliases = json.get('aliases')
  if (aliases === undefined) return []
  if (Array.isArray(aliases) && aliases.every((one) => typeof one === 'string')) return [...new Set<string>(aliases)]
  throw refusal(place, '"aliases" has to be an array of names')
}

/** Java's parser takes text for the default of a float or double, and keeps it as a number. */
function defaultOf(json: JsonObject, type: AvroType): Json | undefined {
  const value = json.get('default')
  if ((type.kind !== 'float' && type.kind !== 'double') || typeof value !== 'string') return value
  const number = Number(value)
  if (value.trim() === '' || !Number.isFinite(number)) return value
  // With a point, so that it is printed as the double that it is.
  return new JsonNumber(/[.eE]/.test(value) ? String(value.trim()) : `${number}.0`)
}

function propertiesOf(json: JsonObject, known: ReadonlySet<string>): ReadonlyMap<string, Json> {
  const others = [...json].filter(([key]) => !known.has(key))
  return others.length === 0 ? NO_PROPERTIES : new Map(others)
}

/** Parses a schema that stands alone. */
export function parseAvro(text: string): AvroType {
  return new AvroParser().parse(text)
}
