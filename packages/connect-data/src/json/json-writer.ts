import { quoteJsonUtf8 } from '@ottla/java-compat/json'
import { formatDouble, formatFloat } from '@ottla/java-compat/numbers'
import { DataError } from '../errors.ts'
import { inField } from '../loss.ts'
import { Decimal } from '../values/decimal.ts'
import { detailsOf } from '../values/details.ts'
import { bytesOfDecimal, decimalOf, numberOfDate } from '../values/logical-value.ts'
import { numberCheck } from '../values/number-check.ts'
import { StructCompiler } from '../values/recursion.ts'
import { isSameSchema } from '../values/same-schema.ts'
import { type ConnectSchema, logicalTypeOf } from '../values/schema.ts'
import { isPlainObject, schemaOfStruct } from '../values/struct.ts'
import { TypedNumber } from '../values/typed-number.ts'
import { type ConnectValue, getOwn } from '../values/value.ts'
import { bytesOf } from '../values/value-bytes.ts'
import { described, kindOfValue } from '../values/value-kind.ts'
import { parseWholeJson } from './json-reader.ts'

type WriteJson = (value: ConnectValue) => string

export interface JsonWriterOptions {
  readonly writesNumericDecimals: boolean
  /** Whether null is replaced with the schema's default. With `required`, it is replaced only if null is not allowed. */
  readonly replacesNull: boolean | 'required'
  /**
   * The schema name of structs that represent a union. Such a struct is written as the value of its one non-null field.
   */
  readonly oneOf?: string
  /** Whether entries of maps with non-string keys are written as `{key, value}` objects instead of pairs. */
  readonly hasNamedEntries?: boolean
  /** Whether the JSON goes with its Connect schema, so that fields with JSON text must stay strings. */
  readonly hasEnvelope?: boolean
  /** Whether a Decimal, a Date or an object with `toJSON` is an error if it has no schema, as in Java. */
  readonly rejectsUntypedObjects?: boolean
}

type WriteFields = (struct: Readonly<Record<string, ConnectValue>>) => string

const NO_VALUE = Symbol('no value')
const REMEMBERED_LENGTH_MAX = 128

/** Serializes Connect values as JSON. A writer function is compiled once per schema and reused for each value. */
export class JsonWriter {
  readonly #options: JsonWriterOptions
  readonly #writers = new WeakMap<ConnectSchema, WriteJson>()
  readonly #structs = new StructCompiler<WriteFields>()

  constructor(options: JsonWriterOptions) {
    this.#options = options
  }

  /**
   * Returns the cached function that serializes values of a schema. It throws a DataError for a value that does not
   * match.
   */
  writerOf(schema: ConnectSchema | null): WriteJson {
    if (schema === null) return this.#writeUntyped
    let writer = this.#writers.get(schema)
    if (writer === undefined) {
      writer = this.#withNull(schema, this.#typedWriter(schema))
      this.#writers.set(schema, writer)
    }
    return writer
  }

  readonly #writeUntyped: WriteJson = (value) => writeUntyped(value, this.#writeUntyped, this.#writeUntypedObject)

  readonly #writeUntypedObject: WriteJson = (value) => {
    const { toJSON } = Object(value) as { toJSON?: () => ConnectValue }
    if (
      this.#options.rejectsUntypedObjects ||
      (typeof value !== 'bigint' && !(value instanceof Decimal) && typeof toJSON !== 'function')
    ) {
      const remedy = this.#options.rejectsUntypedObjects ? ", or set the converter's exact.values=true" : ''
      throw new DataError(
        `${described(value)} can only be written with a schema. Convert it to a string or a number${remedy}`,
      )
    }
    if (typeof value === 'bigint' || value instanceof Decimal) return value.toString()
    // The toJSON of an invalid date returns null.
    if (value instanceof Date && Number.isNaN(value.getTime())) throw new DataError('a date is invalid')
    return this.#writeUntyped(toJSON!.call(value))
  }

  /** Returns the role of a schema whose values came from JSON, and are written back as they were. */
  #jsonRoleOf(schema: ConnectSchema) {
    return this.#options.hasEnvelope ? undefined : detailsOf(schema)?.json
  }

  #withNull(schema: ConnectSchema, write: WriteJson): WriteJson {
    const { default: defaultValue = null, optional = false } = schema
    const { replacesNull } = this.#options
    const replaces = replacesNull === 'required' ? !optional : replacesNull
    const forNull = defaultValue !== null && replaces ? write(defaultValue) : optional ? 'null' : undefined
    return (value) => {
      if (value !== null && value !== undefined) return write(value)
      if (forNull === undefined) throw new DataError(`null is not a valid ${schema.type}: the schema is not optional`)
      return forNull
    }
  }

  #typedWriter(schema: ConnectSchema): WriteJson {
    const logical = logicalTypeOf(schema)
    if (logical === 'decimal') return this.#decimalWriter(schema)
    if (logical !== undefined) return (value) => String(numberOfDate(logical, value))
    switch (schema.type) {
      case 'string':
        if ((this.#jsonRoleOf(schema) ?? 'typed') !== 'typed') return writeJsonText
        return (value) => (typeof value === 'string' ? quoteJsonUtf8(value) : reject(value, schema))
      case 'boolean':
        return (value) => (typeof value === 'boolean' ? String(value) : reject(value, schema))
      case 'bytes':
        return (value) => quoteJsonUtf8((bytesOf(value) ?? reject(value, schema)).toString('base64'))
      case 'array':
        return this.#arrayWriter(schema)
      case 'map':
        return this.#mapWriter(schema)
      case 'struct':
        return this.#structWriter(schema)
      default:
        return numberWriter(schema)
    }
  }

  #decimalWriter(schema: ConnectSchema): WriteJson {
    if (this.#options.writesNumericDecimals || this.#jsonRoleOf(schema)) return (value) => decimalOf(value).toString()
    return (value) => `"${bytesOfDecimal(decimalOf(value), schema).toString('base64')}"`
  }

  #arrayWriter(schema: ConnectSchema): WriteJson {
    const writeItem = this.writerOf(schema.valueSchema ?? null)
    return (value) => (Array.isArray(value) ? `[${value.map(writeItem).join(',')}]` : reject(value, schema))
  }

  #mapWriter(schema: ConnectSchema): WriteJson {
    const writeValue = this.writerOf(schema.valueSchema ?? null)
    // A JSON Schema declares entries for keys that may be null, as an Avro schema does.
    if (schema.keySchema?.type === 'string' && !(this.#options.hasNamedEntries && schema.keySchema.optional)) {
      return (value) => objectText(entriesOf(value) ?? reject(value, schema), writeValue)
    }
    const writeKey = this.writerOf(schema.keySchema ?? null)
    const entriesText = this.#options.hasNamedEntries ? namedEntriesText : pairsText
    return (value) => entriesText(entriesOf(value) ?? reject(value, schema), writeKey, writeValue)
  }

  #oneOfWriter(schema: ConnectSchema): WriteJson {
    const fields = (schema.fields ?? []).map(({ name, schema: field }) => ({ name, write: this.writerOf(field) }))
    return (value) => {
      if (!isPlainObject(value)) return reject(value, schema)
      const set = fields.find(({ name }) => (getOwn(value, name) ?? null) !== null)
      return set === undefined ? 'null' : set.write(getOwn(value, set.name))
    }
  }

  #structWriter(schema: ConnectSchema): WriteJson {
    if (schema.name !== undefined && schema.name === this.#options.oneOf) return this.#oneOfWriter(schema)
    const write = this.#structs.compile(this, schema, () =>
      schema.fields?.some((field) => this.#jsonRoleOf(field.schema))
        ? this.#propertiesWriter(schema)
        : this.#fieldsWriter(schema),
    )
    return (value) => {
      if (!isPlainObject(value)) return reject(value, schema)
      const own = schemaOfStruct(value)
      if (own !== undefined && !isSameSchema(own, schema)) {
        throw new DataError("the struct's schema differs from the schema that it is being written with")
      }
      return write(value)
    }
  }

  /** Leaves out absent fields, and puts the undeclared properties back among the others. */
  #propertiesWriter(schema: ConnectSchema): WriteFields {
    const fields = schema.fields!.map(({ name, schema: field }) => ({
      name,
      prefix: this.#jsonRoleOf(field) === 'rest' ? undefined : `${quoteJsonUtf8(name)}:`,
      mayBeAbsent: field.optional === true,
      write: this.writerOf(field),
    }))
    return (struct) => {
      const members: string[] = []
      for (const { name, prefix, mayBeAbsent, write } of fields) {
        const value = getOwn(struct, name)
        if (value === undefined && mayBeAbsent) continue
        const text = writeField(name, write, value)
        if (prefix !== undefined) members.push(prefix + text)
        else if (/^\{\s*"/.test(text)) members.push(text.trimEnd().slice(1, -1))
      }
      return `{${members.join(',')}}`
    }
  }

  #fieldsWriter(schema: ConnectSchema): WriteFields {
    const fields = (schema.fields ?? []).map(({ name, schema: field }, index) => ({
      name,
      // Names such as `constructor` exist on Object.prototype, so they need an own-property lookup.
      isInherited: name in Object.prototype,
      prefix: `${index === 0 ? '' : ','}${quoteJsonUtf8(name)}:`,
      write: this.writerOf(field),
      // Many fields have the same value in consecutive records, such as most fields of a change event's `source`.
      lastValue: NO_VALUE as unknown,
      lastText: '',
      changedAt: 0,
      run: { end: 0, joinedAt: 0, text: '' },
    }))
    let changeCount = 0
    // Encoding a string costs time for each piece that it was built from, so consecutive unchanged fields are joined once.
    const unchangedText = (start: number, end: number, changedAt: number) => {
      if (end - start < 2) return start === end ? '' : fields[start]!.lastText
      const { run } = fields[start]!
      if (run.end !== end || run.joinedAt < changedAt) {
        const texts = fields.slice(start, end).map(({ lastText }) => lastText)
        run.end = end
        run.joinedAt = changeCount
        run.text = texts.join('')
      }
      return run.text
    }
    return (struct) => {
      let text = '{'
      let start = 0
      let changedAt = 0
      for (let index = 0; index < fields.length; index += 1) {
        const field = fields[index]!
        const value = field.isInherited ? getOwn(struct, field.name) : struct[field.name]
        if (Object.is(value, field.lastValue)) {
          if (field.changedAt > changedAt) changedAt = field.changedAt
          continue
        }
        text += unchangedText(start, index, changedAt)
        start = index + 1
        changedAt = 0
        const fieldText = field.prefix + writeField(field.name, field.write, value)
        text += fieldText
        // An object may have changed by the next record, and a long string should not stay in memory.
        if ((typeof value === 'object' && value !== null) || fieldText.length > REMEMBERED_LENGTH_MAX) continue
        field.lastValue = value
        field.lastText = fieldText
        field.changedAt = ++changeCount
      }
      return `${text}${unchangedText(start, fields.length, changedAt)}}`
    }
  }
}

function writeField(name: string, write: WriteJson, value: ConnectValue): string {
  try {
    return write(value)
  } catch (error) {
    throw inField(error, name)
  }
}

/** A transform, such as MaskField, may have replaced the JSON text with a plain string. */
function writeJsonText(value: ConnectValue): string {
  if (typeof value !== 'string') return reject(value, { type: 'string' })
  return parseWholeJson(value, 'value') === undefined ? quoteJsonUtf8(value) : value
}

function numberWriter(schema: ConnectSchema): WriteJson {
  const check = numberCheck(schema.type)!
  if (schema.type === 'float32') return (value) => floatText(formatFloat, Number(check(value) ?? reject(value, schema)))
  if (schema.type === 'float64')
    return (value) => floatText(formatDouble, Number(check(value) ?? reject(value, schema)))
  return (value) => String(check(value) ?? reject(value, schema))
}

/** JSON cannot represent NaN or Infinity, so they are written as strings. */
function floatText(textOf: (value: number) => string, value: number): string {
  return Number.isFinite(value) ? textOf(value) : `"${value}"`
}

function reject(value: ConnectValue, schema: ConnectSchema): never {
  throw new DataError(`${described(value)} is not a valid ${schema.type}`)
}

function writeUntyped(value: ConnectValue, writeItem: WriteJson, writeObject: WriteJson): string {
  switch (kindOfValue(value)) {
    case 'null':
      return 'null'
    case 'string':
      return quoteJsonUtf8(value as string)
    case 'float64':
      return floatText(formatDouble, Number(value))
    case 'float32':
      return floatText(formatFloat, Number(value))
    case 'int8':
    case 'int16':
    case 'int32':
    case 'int64':
    case 'boolean':
      return String(value instanceof TypedNumber ? Number(value) : value)
    case 'bytes':
      return `"${bytesOf(value)!.toString('base64')}"`
    case 'array':
      return `[${(value as readonly ConnectValue[]).map(writeItem).join(',')}]`
    case 'map': {
      const entries = entriesOf(value)!
      const isObject = entries.every(([key]) => typeof key === 'string')
      return isObject ? objectText(entries, writeItem) : pairsText(entries, writeItem, writeItem)
    }
    case 'struct':
      throw new DataError('a struct can only be written with its schema')
    case 'decimal':
    case 'date':
    case 'bigint':
    case 'other':
      return writeObject(value)
  }
}

type Entries = readonly (readonly [ConnectValue, ConnectValue])[]

function entriesOf(value: ConnectValue): Entries | undefined {
  if (value instanceof Map) return [...value]
  return isPlainObject(value) && schemaOfStruct(value) === undefined ? Object.entries(value) : undefined
}

function objectText(entries: Entries, writeValue: WriteJson): string {
  return `{${entries.map(([key, value]) => `${quoteJsonUtf8(String(key))}:${writeField(String(key), writeValue, value)}`).join(',')}}`
}

function namedEntriesText(entries: Entries, writeKey: WriteJson, writeValue: WriteJson): string {
  return `[${entries.map(([key, value]) => `{"key":${writeKey(key)},"value":${writeValue(value)}}`).join(',')}]`
}

function pairsText(entries: Entries, writeKey: WriteJson, writeValue: WriteJson): string {
  return `[${entries.map(([key, value]) => `[${writeKey(key)},${writeValue(value)}]`).join(',')}]`
}
