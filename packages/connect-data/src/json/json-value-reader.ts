import { DataError } from '../errors.ts'
import type { Decimal } from '../values/decimal.ts'
import { withDetails } from '../values/details.ts'
import { dateOfNumber, decimalOfBytes } from '../values/logical-value.ts'
import { StructCompiler } from '../values/recursion.ts'
import { type ConnectSchema, logicalTypeOf } from '../values/schema.ts'
import { float64, int64, TypedNumber } from '../values/typed-number.ts'
import { type ConnectValue, getOwn, setOwn } from '../values/value.ts'
import { alterValue, isPreserved, isSameNumber } from './json-loss.ts'
import { isObject, type JsonNode, kindOf, Numeral } from './json-node.ts'
import type { Exactness } from './json-reader.ts'
import type { JsonWriterOptions } from './json-writer.ts'

export type ReadValue = (node: JsonNode | undefined) => ConnectValue

interface ReaderOptions extends Omit<JsonWriterOptions, 'writesNumericDecimals'> {
  /** Whether a schemaless integer outside int64 becomes a Decimal. Java keeps only its lowest 64 bits. */
  readonly keepsLargeIntegers?: boolean
  /** Whether a schemaless number that a double rounds keeps its digits as a detail. */
  readonly keepsDigits?: boolean
  /** Called for each value that is wrapped or replaced. It may throw to reject the value, or `alter` it further. */
  readonly onLoss?: (problem: string, alter: () => void) => void
  /** Called for each property that is dropped because its struct has no such field. */
  readonly onUndeclared?: (() => void) | undefined
  /** Whether `1.0` counts as an integer, as it does in JSON Schema. */
  readonly ignoresZeroFraction?: boolean
}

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
  readonly #onUndeclared: ReaderOptions['onUndeclared']
  readonly #normalize: (node: JsonNode | undefined) => JsonNode | undefined
  readonly #readers = new WeakMap<ConnectSchema, ReadValue>()
  readonly #structs = new StructCompiler<ReadValue>()

  constructor({
    replacesNull,
    oneOf,
    hasNamedEntries = false,
    keepsLargeIntegers = false,
    keepsDigits = false,
    onLoss,
    onUndeclared,
    ignoresZeroFraction,
  }: ReaderOptions) {
    this.#normalize = ignoresZeroFraction ? dropZeroFraction : (node) => node
    this.#keepsLargeIntegers = keepsLargeIntegers
    this.#replacesNull = replacesNull
    this.#keepsDigits = keepsDigits
    this.#onLoss = onLoss
    this.#onUndeclared = onUndeclared
    this.#oneOf = oneOf
    this.#hasNamedEntries = hasNamedEntries
  }

  readerOf(schema: ConnectSchema | null): ReadValue {
    if (schema === null) return (node) => readUntyped(node, this.#readNumeral)
    let reader = this.#readers.get(schema)
    if (reader === undefined) {
      reader = this.#withNull(schema, this.#withLossCheck(schema, this.#typedReader(schema)))
      this.#readers.set(schema, reader)
    }
    return reader
  }

  readonly #readNumeral = (node: Numeral): ConnectValue => {
    if (node.isWhole) {
      const long = node.toInt64()
      if (isSameNumber(node, long)) return int64(long)
      const exact = this.#keepsLargeIntegers ? node.toDecimal() : undefined
      return exact ?? this.#reportLoss('a JSON integer is outside the range of int64', int64(long), 'int64')
    }
    const double = node.toNumber()
    if (!Number.isFinite(double) || (double === 0 && !isSameNumber(node, 0)))
      return this.#reportLoss('a JSON number is outside the range of float64', float64(double), 'float64')
    if (this.#keepsDigits && !isSameNumber(node, double))
      return withDetails(new TypedNumber('float64', double), { digits: node.text })
    return float64(double)
  }

  #withLossCheck(schema: ConnectSchema, read: ReadValue): ReadValue {
    if (this.#onLoss === undefined) return read
    return (node) => {
      const value = read(node)
      if (value === node || isPreserved(node, value, schema)) return value
      return this.#reportLoss(
        `${kindOf(node)} in the JSON does not fit its schema's type ${schema.type}`,
        value,
        schema.type,
      )
    }
  }

  #reportLoss(problem: string, value: ConnectValue, type: ConnectSchema['type']): ConnectValue {
    let result = value
    this.#onLoss?.(problem, () => {
      result = alterValue(value, type)
    })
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

  #typedReader(schema: ConnectSchema): ReadValue {
    const logical = logicalTypeOf(schema)
    if (logical === 'decimal') return (node) => readDecimal(node, schema)
    if (logical !== undefined) return (node) => dateOfNumber(logical, wholeNumberOf(this.#normalize(node), logical))
    switch (schema.type) {
      case 'int8':
        return (node) => (lowBitsOf(node) << 24) >> 24
      case 'int16':
        return (node) => (lowBitsOf(node) << 16) >> 16
      case 'int32':
        return lowBitsOf
      case 'int64':
        return (node) => {
          if (typeof node === 'number') return Math.trunc(node) + 0
          return node instanceof Numeral ? int64(node.toInt64()) : 0
        }
      case 'float32':
        return (node) => Math.fround(numberOf(node))
      case 'float64':
        return numberOf
      case 'boolean':
        return (node) => node === true
      case 'string':
        return (node) => (typeof node === 'string' ? node : null)
      case 'bytes':
        return (node) => (typeof node === 'string' ? base64Of(node) : null)
      case 'array':
        return this.#arrayReader(schema)
      case 'map':
        return this.#mapReader(schema)
      case 'struct':
        if (schema.name !== undefined && schema.name === this.#oneOf) return this.#oneOfReader(schema)
        return this.#structs.compile(this, schema, () => this.#structReader(schema))
    }
  }

  #arrayReader(schema: ConnectSchema): ReadValue {
    const readItem = this.readerOf(schema.valueSchema ?? null)
    return (node) => {
      if (Array.isArray(node)) return node.map((item) => readItem(item))
      // A scalar in an array field is read as an empty array.
      return isObject(node) ? Object.values(node).map((item) => readItem(item)) : []
    }
  }

  #mapReader(schema: ConnectSchema): ReadValue {
    const readItem = this.readerOf(schema.valueSchema ?? null)
    const readKey = this.readerOf(schema.keySchema ?? null)
    if (schema.keySchema?.type === 'string') {
      return (node) => {
        if (!isObject(node)) throw new DataError(`a map with string keys has to be an object, not ${kindOf(node)}`)
        const object = {}
        for (const name of Object.keys(node)) setOwn(object, name, readItem(node[name]))
        return object
      }
    }
    return (node) => {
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

  /** Reads a union value as the first member that keeps all of it, or else as the first member of its kind. */
  #oneOfReader(schema: ConnectSchema): ReadValue {
    const fields = (schema.fields ?? []).map(({ name, schema: field }) => ({ name, field, read: this.readerOf(field) }))
    return (node) => {
      const similar = fields.filter(({ field }) => fits(this.#normalize(node), field))
      const found = (similar.length > 1 && similar.find(({ field }) => this.#keeps(node, field))) || similar[0]
      if (found === undefined)
        throw new DataError(`${kindOf(node)} does not match any of the types that the schema allows`)
      return Object.fromEntries(fields.map((each) => [each.name, each === found ? found.read(node) : null]))
    }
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
    if (type === 'map' && schema.keySchema?.type !== 'string') return Array.isArray(node)
    if (type === 'map') return isObject(node) && Object.values(node).every((item) => this.#keeps(item, valueSchema))
    if (type === 'array') return Array.isArray(node) && node.every((item) => this.#keeps(item, valueSchema))
    if (type === 'bytes' && typeof node === 'string') return true
    if (logicalTypeOf(schema) !== undefined) return isSimilar(schema)
    const value = this.#typedReader(schema)(node)
    return value === node || isPreserved(node, value, schema)
  }

  #structReader(schema: ConnectSchema): ReadValue {
    const fields = (schema.fields ?? []).map(({ name, schema: field }) => ({
      name,
      isInherited: name in Object.prototype,
      isRequired: field.optional !== true,
      read: this.readerOf(field),
    }))
    const names = new Set(fields.map(({ name }) => name))
    const onUndeclared = this.#onUndeclared
    return (node) => {
      if (!isObject(node)) throw new DataError(`a struct has to be an object, not ${kindOf(node)}`)
      if (onUndeclared !== undefined)
        for (const name in node) if (!names.has(name) && node[name] !== null) onUndeclared()
      const struct: Record<string, ConnectValue> = {}
      for (const { name, isInherited, isRequired, read } of fields) {
        const value = read(isInherited ? (getOwn(node as never, name) as JsonNode | undefined) : node[name])
        if (value === null && isRequired) {
          throw new DataError(`the field ${JSON.stringify(name)} is ${kindOf(node[name])}, which is not valid for it`)
        }
        if (isInherited) setOwn(struct, name, value)
        else struct[name] = value
      }
      return struct
    }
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

function lowBitsOf(node: JsonNode | undefined): number {
  if (typeof node === 'number') return node | 0
  return node instanceof Numeral ? Number(BigInt.asIntN(32, node.toInt64())) : 0
}

function numberOf(node: JsonNode | undefined): number {
  // Java parses -0.0 as a BigDecimal first, which has no negative zero.
  if (typeof node === 'number') return node + 0
  // Java writes these as strings too, but reads them back as 0.
  if (node === 'NaN' || node === 'Infinity' || node === '-Infinity') return Number(node)
  return node instanceof Numeral ? node.toNumber() : 0
}

function wholeNumberOf(node: JsonNode | undefined, type: string): number | bigint {
  const value = node instanceof Numeral && node.isWhole ? int64(node.toInt64()) : node
  if (typeof value !== 'bigint' && !(typeof value === 'number' && Number.isInteger(value))) {
    throw new DataError(`${kindOf(node)} is not a valid ${type}: it has to be an integer`)
  }
  if (type === 'date' && Number(value) !== (Number(value) | 0)) {
    throw new DataError(`${value} is not a valid date: expected the days since 1970 as an int32`)
  }
  return value
}

function readDecimal(node: JsonNode | undefined, schema: ConnectSchema): Decimal {
  if (typeof node === 'string') return decimalOfBytes(base64Of(node), schema)
  const decimal = (node instanceof Numeral ? node : new Numeral(String(node))).toDecimal()
  if (decimal !== undefined) return decimal
  throw new DataError(`${kindOf(node)} is not a valid decimal: it has to be a number, or bytes in base64`)
}

function base64Of(text: string): Buffer {
  if (text.length % 4 === 0 && /^[\w+/-]*={0,2}$/.test(text) && !/[-_]/.test(text)) return Buffer.from(text, 'base64')
  throw new DataError('the string in a bytes field is not valid base64')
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
