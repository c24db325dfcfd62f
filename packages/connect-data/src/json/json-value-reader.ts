import { shorten } from '@ottla/platform'
import { DataError } from '../errors.ts'
import { inField, type LossCode, lossIn, nullReplacedIn, type OnLoss, SET_EXACT } from '../loss.ts'
import { planConversion } from '../scalars/conversion.ts'
import { scalarTypes } from '../scalars/scalar-type.ts'
import { detailsOf, withDetails } from '../values/details.ts'
import { StructCompiler } from '../values/recursion.ts'
import { losesNull } from '../values/replaced-nulls.ts'
import { type ConnectSchema, type Field, logicalTypeOf } from '../values/schema.ts'
import { float64, TypedNumber } from '../values/typed-number.ts'
import { type ConnectValue, getOwn, setOwn } from '../values/value.ts'
import { formatNode, isObject, type JsonNode, kindOf, Numeral } from './json-node.ts'
import type { Exactness } from './json-reader.ts'
import { alterValue, findDoubleMisfit, isSameNumber, type ReadScalar, scalarReader } from './json-scalars.ts'
import type { JsonWriterOptions } from './json-writer.ts'

export type ReadValue = (node: JsonNode | undefined) => ConnectValue

export interface ReaderOptions extends Omit<JsonWriterOptions, 'writesNumericDecimals'> {
  /** Whether a schemaless integer outside int64 becomes a Decimal. Java keeps only its lowest 64 bits. */
  readonly keepsLargeIntegers?: boolean
  /** Whether a schemaless number that a double rounds keeps its digits as a detail. */
  readonly keepsDigits?: boolean
  /** Whether every schemaless number that an int64 or a double does not hold becomes a Decimal. */
  readonly keepsNumbers?: boolean
  readonly onLoss?: OnLoss | undefined
  /** Whether `1.0` counts as an integer, as it does in JSON Schema. */
  readonly ignoresZeroFraction?: boolean
}

const toInt64 = planConversion(scalarTypes.number, scalarTypes.int64)

/**
 * Converts parsed JSON to Connect values according to a schema. It is as lenient as Java: a string in a numeric field
 * is read as 0.
 */
export class JsonValueReader {
  readonly #replacesNull: boolean | 'required'
  readonly #oneOf: string | undefined
  readonly #hasNamedEntries: boolean
  readonly #keepsLargeIntegers: boolean
  readonly #keepsDigits: boolean
  readonly #onLoss: ReaderOptions['onLoss']
  readonly #keepsNumbers: boolean
  readonly #normalize: (node: JsonNode | undefined) => JsonNode | undefined
  readonly #readers = new WeakMap<ConnectSchema, ReadValue>()
  readonly #scalars = new WeakMap<ConnectSchema, ReadScalar | undefined>()
  readonly #structs = new StructCompiler<ReadValue>()
  /** The first `#depth` names are the path of the field that is being read. */
  readonly #path: string[] = []
  #depth = 0

  constructor({
    replacesNull,
    oneOf,
    hasNamedEntries = false,
    keepsLargeIntegers = false,
    keepsDigits = false,
    keepsNumbers = false,
    onLoss,
    ignoresZeroFraction,
  }: ReaderOptions) {
    this.#normalize = ignoresZeroFraction ? dropZeroFraction : (node) => node
    this.#keepsLargeIntegers = keepsLargeIntegers
    this.#replacesNull = replacesNull
    this.#keepsDigits = keepsDigits
    this.#onLoss = onLoss
    this.#keepsNumbers = keepsNumbers
    this.#oneOf = oneOf
    this.#hasNamedEntries = hasNamedEntries
  }

  readerOf(schema: ConnectSchema | null): ReadValue {
    if (schema === null) return (node) => readUntyped(node, this.#readNumeral)
    let reader = this.#readers.get(schema)
    if (reader === undefined) {
      reader = this.#withNull(schema, this.#typedReader(schema))
      this.#readers.set(schema, reader)
    }
    return reader
  }

  /**
   * Whether a node has the structure of a schema, so that reading it does not fail for a missing or mismatched part. A
   * schema that promises exact values must also hold its numbers.
   */
  accepts(node: JsonNode | undefined, schema: ConnectSchema | null | undefined): boolean {
    if (!schema) return true
    if (node === null || node === undefined) return schema.optional === true || (schema.default ?? null) !== null
    const { type, fields, valueSchema } = schema
    if (fields === undefined) {
      if (node instanceof Numeral && detailsOf(schema)?.json === 'typed') return this.#keeps(node, schema)
      if (type === 'map' && !this.#allowsEntries(schema) && !isObject(node)) return false
      if (type === 'array' ? !Array.isArray(node) : type !== 'map' || !isObject(node)) return true
      return (Array.isArray(node) ? node : Object.values(node)).every((item) => this.accepts(item, valueSchema))
    }
    if (schema.name === this.#oneOf) {
      const member = this.#findMember(node, fields)
      return member !== undefined && this.accepts(node, member.schema)
    }
    if (!isObject(node)) return false
    for (const field of fields)
      if (!this.accepts(getOwn(node as never, field.name) as JsonNode, field.schema)) return false
    return true
  }

  readonly #readNumeral = (node: Numeral): ConnectValue => {
    if (node.isWhole) {
      const decimal = node.toDecimal()
      const long =
        toInt64.exact(decimal ?? Number.NaN) ?? (this.#keepsLargeIntegers || this.#keepsNumbers ? decimal : undefined)
      return (
        long ??
        this.#reportMisfit('VALUE_OUT_OF_RANGE', node, toInt64.convert(decimal ?? Number.NaN), 'int64', SET_EXACT)
      )
    }
    const double = node.toNumber()
    const misfit = findDoubleMisfit(node, double)
    if (this.#keepsDigits && misfit !== 'VALUE_OUT_OF_RANGE' && !isSameNumber(node, double))
      return withDetails(new TypedNumber('float64', double), { digits: node.text })
    if (misfit === undefined) return float64(double)
    const decimal = this.#keepsNumbers ? node.toDecimal() : undefined
    return decimal ?? this.#reportMisfit(misfit, node, float64(double), 'float64', SET_EXACT)
  }

  #field(): string {
    return this.#path.slice(0, this.#depth).join('.')
  }

  #reportMisfit(
    code: LossCode,
    node: JsonNode | undefined,
    value: ConnectValue,
    type: ConnectSchema['type'],
    remedy?: string,
  ): ConnectValue {
    let result = value
    this.#onLoss?.(
      lossIn(this.#field(), code, `${kindOf(node)} in the JSON does not fit the type ${type}`, remedy),
      () => {
        result = alterValue(value, type)
      },
    )
    return result
  }

  #withNull(schema: ConnectSchema, read: ReadValue): ReadValue {
    const { default: defaultValue = null, optional = false } = schema
    const forNull = defaultValue !== null && this.#replacesNull ? defaultValue : optional ? null : undefined
    const keepsNull = this.#replacesNull === 'required' && optional
    return (node) => {
      if (node !== null && node !== undefined) return read(node)
      if (keepsNull && node === null) return null
      if (forNull === undefined) throw new DataError(`null is not a valid ${schema.type}: the schema is not optional`)
      return forNull
    }
  }

  #scalarReader(schema: ConnectSchema): ReadScalar | undefined {
    if (!this.#scalars.has(schema)) {
      const read = scalarReader(schema)
      const isTime = (logicalTypeOf(schema) ?? 'decimal') !== 'decimal'
      this.#scalars.set(schema, isTime ? (node, onMisfit) => read!(this.#normalize(node), onMisfit) : read)
    }
    return this.#scalars.get(schema)
  }

  #typedReader(schema: ConnectSchema): ReadValue {
    if (detailsOf(schema)?.json === 'text') return formatNode
    const read = this.#scalarReader(schema)
    if (read !== undefined) {
      let misfit: LossCode | undefined
      const onMisfit = (code: LossCode) => {
        misfit = code
      }
      return (node) => {
        misfit = undefined
        const value = read(node, onMisfit)
        return misfit === undefined ? value : this.#reportMisfit(misfit, node, value, schema.type)
      }
    }
    if (schema.type === 'array') return this.#arrayReader(schema)
    if (schema.type === 'map') return this.#mapReader(schema)
    if (schema.name !== undefined && schema.name === this.#oneOf) return this.#oneOfReader(schema)
    return this.#structs.compile(this, schema, () => this.#structReader(schema))
  }

  #arrayReader(schema: ConnectSchema): ReadValue {
    const readItem = this.readerOf(schema.valueSchema ?? null)
    return (node) => {
      if (Array.isArray(node)) return node.map((item) => readItem(item))
      // A scalar in an array field is read as an empty array.
      const items = isObject(node) ? Object.values(node).map((item) => readItem(item)) : []
      return this.#reportMisfit('VALUE_REPLACED', node, items, 'array')
    }
  }

  /** A map with optional string keys has both forms, because earlier releases wrote an object against its JSON Schema. */
  #allowsEntries({ keySchema }: ConnectSchema): boolean {
    return keySchema?.type !== 'string' || (this.#hasNamedEntries && keySchema.optional === true)
  }

  #mapReader(schema: ConnectSchema): ReadValue {
    const readItem = this.readerOf(schema.valueSchema ?? null)
    const readKey = this.readerOf(schema.keySchema ?? null)
    const hasStringKeys = schema.keySchema?.type === 'string'
    const allowsEntries = this.#allowsEntries(schema)
    return (node) => {
      if (hasStringKeys && !(allowsEntries && Array.isArray(node))) {
        if (!isObject(node)) throw new DataError(`a map with string keys has to be an object, not ${kindOf(node)}`)
        const object = {}
        for (const name of Object.keys(node)) setOwn(object, name, readItem(node[name]))
        return object
      }
      if (!Array.isArray(node)) {
        throw new DataError(`a map whose keys are not strings has to be an array of pairs, not ${kindOf(node)}`)
      }
      return new Map(
        node.map((entry) => {
          if (this.#hasNamedEntries) {
            if (!isObject(entry)) throw new DataError('an entry of a map is not an object with "key" and "value"')
            return [readKey(entry.key), readItem(entry.value)] as const
          }
          if (!Array.isArray(entry) || entry.length !== 2) throw new DataError('an entry of a map is not a pair')
          return [readKey(entry[0]), readItem(entry[1])] as const
        }),
      )
    }
  }

  #oneOfReader(schema: ConnectSchema): ReadValue {
    const fields = (schema.fields ?? []).map((field) => ({ ...field, read: this.readerOf(field.schema) }))
    return (node) => {
      const found = this.#findMember(node, fields)
      if (found === undefined)
        throw new DataError(`${kindOf(node)} does not match any of the types that the schema allows`)
      return Object.fromEntries(fields.map((each) => [each.name, each === found ? found.read(node) : null]))
    }
  }

  /** Returns the first member of a union that keeps all of a value, or else the first member of its kind. */
  #findMember<Member extends Field>(node: JsonNode | undefined, members: readonly Member[]): Member | undefined {
    const similar = members.filter(({ schema }) => fits(this.#normalize(node), schema))
    return (similar.length > 1 && similar.find(({ schema }) => this.#keeps(node, schema))) || similar[0]
  }

  /** Whether a schema can hold everything in a node. It does not descend into unions, which would take exponential time. */
  #keeps(node: JsonNode | undefined, schema: ConnectSchema | null | undefined): boolean {
    if (!schema) return true
    if (node === null || node === undefined) return schema.optional === true || (schema.default ?? null) !== null
    const { type, fields = [], valueSchema } = schema
    const isSimilar = (part: ConnectSchema) => fits(this.#normalize(node), part)
    if (schema.name === this.#oneOf) return fields.some((field) => isSimilar(field.schema))
    if (type === 'struct')
      return (
        isSimilar(schema) &&
        fields.every((field) => this.#keeps(getOwn(node as never, field.name) as JsonNode | undefined, field.schema))
      )
    if (type === 'map' && Array.isArray(node)) return this.#allowsEntries(schema)
    if (type === 'map' && schema.keySchema?.type !== 'string') return false
    if (type === 'map') return isObject(node) && Object.values(node).every((item) => this.#keeps(item, valueSchema))
    if (type === 'array') return Array.isArray(node) && node.every((item) => this.#keeps(item, valueSchema))
    if (type === 'bytes' && typeof node === 'string') return true
    if (logicalTypeOf(schema) !== undefined) return isSimilar(schema)
    let isKept = true
    this.#scalarReader(schema)!(node, () => {
      isKept = false
    })
    return isKept
  }

  #structReader(schema: ConnectSchema): ReadValue {
    const rest = schema.fields?.find((field) => detailsOf(field.schema)?.json === 'rest')
    const fields = (schema.fields ?? [])
      .filter((field) => field !== rest)
      .map((field) => ({
        name: field.name,
        isInherited: field.name in Object.prototype,
        isRequired: field.schema.optional !== true,
        mayBeAbsent: field.schema.optional === true && detailsOf(field.schema)?.json !== undefined,
        reportsNull: this.#replacesNull === true && losesNull(field, schema),
        read: this.readerOf(field.schema),
      }))
    const names = new Set(fields.map(({ name }) => name))
    const path = this.#path
    const onLoss = this.#onLoss
    return (node) => {
      if (!isObject(node)) throw new DataError(`a struct has to be an object, not ${kindOf(node)}`)
      const struct: Record<string, ConnectValue> = {}
      const depth = this.#depth++
      let foundCount = 0
      try {
        for (const { name, isInherited, isRequired, mayBeAbsent, reportsNull, read } of fields) {
          path[depth] = name
          const item = isInherited ? (getOwn(node as never, name) as JsonNode | undefined) : node[name]
          if (item !== undefined) foundCount += 1
          else if (mayBeAbsent) continue
          if (reportsNull && item === null) onLoss?.(nullReplacedIn(this.#field()))
          const value = read(item)
          if (value === null && isRequired) throw new DataError(`${kindOf(item)} is not valid`)
          if (isInherited) setOwn(struct, name, value)
          else struct[name] = value
        }
      } catch (error) {
        throw inField(error, path[depth]!)
      } finally {
        this.#depth = depth
      }
      if ((rest === undefined && onLoss === undefined) || Object.keys(node).length === foundCount) return struct
      const others = Object.entries(node).filter(([name]) => !names.has(name))
      if (rest !== undefined) struct[rest.name] = formatNode(Object.fromEntries(others))
      else for (const [name, item] of others) if (item !== null) onLoss!(this.#dropped(name))
      return struct
    }
  }

  #dropped(name: string) {
    const field = [...this.#path.slice(0, this.#depth), shorten(name, 100)].join('.')
    // Only a JSON Schema, which is read with `oneOf`, can allow such a property.
    const remedy =
      this.#oneOf &&
      "Add it to the schema, and send the records again. Unless Connect or SQL has registered the schema, the converter's exact.values=true keeps it too"
    return lossIn(field, 'FIELD_DROPPED', 'a value was dropped, because the schema does not list it', remedy)
  }
}

function fits(node: JsonNode | undefined, { type, fields = [] }: ConnectSchema): boolean {
  if (isObject(node)) {
    const names = new Set(fields.map(({ name }) => name))
    return type === 'map' || (type === 'struct' && Object.keys(node).every((name) => names.has(name)))
  }
  if (Array.isArray(node)) return type === 'array' || type === 'map'
  if (typeof node === 'number' || node instanceof Numeral) {
    const isWhole = typeof node === 'number' ? Number.isInteger(node) : node.isWhole
    return type.startsWith('float') || (isWhole && type.startsWith('int')) || type === 'bytes'
  }
  return typeof node === type
}

function dropZeroFraction(node: JsonNode | undefined): JsonNode | undefined {
  // Up to 15 digits, a double cannot hide a fraction.
  const isExact = node instanceof Numeral && node.text.length <= 16 && Number.isSafeInteger(node.toNumber())
  return isExact ? node.toNumber() : node
}

function readUntyped(node: JsonNode | undefined, readNumeral: (node: Numeral) => ConnectValue): ConnectValue {
  if (node === null || node === undefined) return null
  if (node instanceof Numeral) return readNumeral(node)
  if (typeof node !== 'object') return node
  if (Array.isArray(node)) return node.map((item) => readUntyped(item, readNumeral))
  const object = {}
  for (const [name, value] of Object.entries(node)) setOwn(object, name, readUntyped(value, readNumeral))
  return object
}

/** Returns how much numeric precision the JSON parser must preserve for values of a schema. */
export function exactnessFor(schema: ConnectSchema | null | undefined, seen = new Set<unknown>()): Exactness {
  if (schema === null || schema === undefined) return 'type'
  if (logicalTypeOf(schema) === 'decimal') return 'every digit'
  if ((detailsOf(schema)?.json ?? 'typed') !== 'typed') return 'type'
  // Java rejects a timestamp of `1.0`, which JSON.parse would turn into an integer.
  if (logicalTypeOf(schema) !== undefined) return 'type'
  if (seen.has(schema.fields)) return 'value'
  if (schema.fields !== undefined) seen.add(schema.fields)
  const inside = [
    ...(schema.type === 'array' || schema.type === 'map' ? [schema.valueSchema] : []),
    ...(schema.type === 'map' ? [schema.keySchema] : []),
    ...(schema.fields ?? []).map((field) => field.schema),
  ].map((part) => exactnessFor(part, seen))
  return inside.includes('every digit') ? 'every digit' : inside.includes('type') ? 'type' : 'value'
}
