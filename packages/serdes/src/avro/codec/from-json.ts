import { isJsonObject, type Json, type JsonObject, stringifyJson } from '@ottla/java-compat/json'
import { shorten } from '@ottla/platform'
import type { AvroType, Field, RecordType, UnionType } from '../type.ts'
import { formatDecimal } from './decimal.ts'
import {
  describeExpected,
  type ScalarType,
  type WriteScalar,
  writeDefault,
  writeLenientDefault,
  writeReadable,
  writeStandard,
} from './json-scalar.ts'
import { DEFAULT_BYTES_MAX, DEPTH_MAX, FILLED_BYTES_MAX, TOO_DEEP } from './limits.ts'
import { logicalTypeOf } from './logical-type.ts'
import { AvroOutput } from './output.ts'
import { branchName } from './value-form.ts'

/**
 * The reason why JSON does not match a type. It is returned rather than thrown, with a lazy message, because unions try
 * each branch.
 */
type Mismatch = { readonly step: string | number; readonly inner: Mismatch } | { readonly describe: () => string }

/**
 * Writes JSON in the standard or the readable style as binary Avro. A field with a default may be left out. So may the object
 * that names a union's branch: the first branch that accepts the value is then used.
 *
 * Returns `undefined` on success, and otherwise the problem with its JSON path. The output is then incomplete.
 */
export function writeJson(type: AvroType, json: Json, output: AvroOutput): string | undefined {
  const writer = new JsonWriter(output, false)
  const mismatch = writer.write(type, json, 0)
  if (writer.isOverfilled) return describeMismatch(OVERFILLED)
  return mismatch ? describeMismatch(mismatch) : writer.quotedDecimalProblem()
}

/** Returns the binary encoding of a field's default. An invalid default throws only here, when it is needed. */
export function defaultBytes(field: Field): Uint8Array {
  const result = encodeDefault(field, 0)
  if (result instanceof Uint8Array) return result
  throw new TypeError(describeMismatch(result).replace(/^\/: /, ''))
}

const TOO_LARGE: Mismatch = { describe: () => `it takes more than ${DEFAULT_BYTES_MAX} bytes` }
const OVERFILLED: Mismatch = {
  describe: () => `with the defaults of its omitted fields, the value takes more than ${FILLED_BYTES_MAX} bytes`,
}
const defaults = new WeakMap<Field, Uint8Array | Mismatch>()

function encodeDefault(field: Field, depth: number): Uint8Array | Mismatch {
  const known = defaults.get(field)
  if (known !== undefined) return known
  const invalid = (problem: () => string) => ({ describe: () => `the default of field ${field.name} ${problem()}` })
  defaults.set(
    field,
    invalid(() => 'contains itself'),
  )
  const output = new AvroOutput()
  const mismatch = new JsonWriter(output, true).write(field.type, field.defaultValue ?? null, depth)
  const result = mismatch === undefined ? output.finish() : invalid(() => `is invalid: ${describeMismatch(mismatch)}`)
  defaults.set(field, result)
  return result
}

class JsonWriter {
  /** Set when the size limit is exceeded. It aborts the whole write, so that a union does not try another branch. */
  isOverfilled = false
  readonly #output: AvroOutput
  /** True when writing a field default, which never names a union branch and may have unknown fields. */
  readonly #isDefault: boolean
  /**
   * The functions that write a JSON scalar as Avro, in order of preference. For a union, each function is tried on all
   * branches before the next function is tried.
   */
  readonly #scalarWriters: readonly WriteScalar[]
  /** Memoized mismatches. Without them, nested unions would try their branches an exponential number of times. */
  #mismatches: Map<Json, Map<AvroType, Mismatch>> | undefined
  /** Whether all JSON so far is in Avro's standard JSON encoding. */
  #isStandard = true
  #quotedDecimal: string | undefined

  constructor(output: AvroOutput, isDefault: boolean) {
    this.#output = output
    this.#isDefault = isDefault
    this.#scalarWriters = isDefault ? [writeDefault, writeLenientDefault] : [writeStandard, writeReadable]
  }

  /**
   * Returns an error message if the JSON contained a quoted decimal that is probably a mistake. Avro's standard JSON
   * encoding reads `"19.99"` as five bytes, which represent the decimal 2114127281.21. A quoted decimal is therefore
   * accepted only if the whole JSON value is in the standard encoding and the bytes fit the decimal's precision.
   */
  quotedDecimalProblem(): string | undefined {
    if (this.#isStandard || this.#quotedDecimal === undefined) return undefined
    return `the decimal "${this.#quotedDecimal}" would be read as bytes; write it without quotes`
  }

  write(type: AvroType, json: Json, depth: number): Mismatch | undefined {
    if (this.isOverfilled) return OVERFILLED
    if (depth > DEPTH_MAX) return { describe: () => TOO_DEEP }
    if (this.#isDefault && this.#output.length > DEFAULT_BYTES_MAX) return TOO_LARGE
    // Older Avro versions allowed null as the default of an array or a map, and Java reads it as an empty one.
    if (this.#isDefault && json === null && (type.kind === 'array' || type.kind === 'map'))
      return this.#items(type, [], depth)
    switch (type.kind) {
      case 'union':
        return this.#union(type, json, depth)
      case 'record':
        return isJsonObject(json) ? this.#record(type, json, depth + 1) : unexpected(json, type)
      case 'array':
        return Array.isArray(json) ? this.#items(type.items, json, depth + 1) : unexpected(json, type)
      case 'map':
        return isJsonObject(json) ? this.#items(type.values, json, depth + 1) : unexpected(json, type)
      default:
        return this.#scalarWriters.some((write) => this.#scalar(write, type, json)) ? undefined : unexpected(json, type)
    }
  }

  #scalar(write: WriteScalar, type: ScalarType, json: Json): boolean {
    if (!write(type, json, this.#output)) return false
    if (write === writeReadable) this.#isStandard = false
    if ((type.kind === 'bytes' || type.kind === 'fixed') && typeof json === 'string' && /^-?\d+\.\d+$/.test(json)) {
      const logical = logicalTypeOf(type)
      if (logical?.kind !== 'decimal') return true
      this.#quotedDecimal ??= json.slice(0, 50)
      const digits = formatDecimal(Buffer.from(json, 'latin1'), 0)?.length ?? Number.POSITIVE_INFINITY
      if (digits > logical.precision) this.#isStandard = false
    }
    return true
  }

  #items(type: AvroType, json: readonly Json[] | JsonObject, depth: number): Mismatch | undefined {
    const count = isJsonObject(json) ? json.size : json.length
    if (count > 0) this.#output.int(count)
    for (const [step, item] of json.entries()) {
      if (typeof step === 'string') this.#output.string(step)
      const inner = this.write(type, item, depth)
      if (inner !== undefined) return { step, inner }
    }
    this.#output.byte(0)
    return undefined
  }

  #record({ fields }: RecordType, json: JsonObject, depth: number): Mismatch | undefined {
    if (!this.#isDefault && fields.filter(({ name }) => json.has(name)).length < json.size) {
      return { describe: () => describeUnknownField(fields, json) }
    }
    for (const field of fields) {
      const given = json.get(field.name)
      const inner = given === undefined ? this.#omitted(field, depth) : this.write(field.type, given, depth)
      if (inner !== undefined) return { step: field.name, inner }
    }
    return undefined
  }

  #omitted(field: Field, depth: number): Mismatch | undefined {
    if (field.defaultValue === undefined) return { describe: () => 'the field is missing, and it has no default' }
    const result = encodeDefault(field, this.#isDefault ? depth : 0)
    if (!(result instanceof Uint8Array)) return result
    if (this.#isDefault && this.#output.length + result.length > DEFAULT_BYTES_MAX) return TOO_LARGE
    this.isOverfilled = this.#output.length + result.length > FILLED_BYTES_MAX
    if (this.isOverfilled) return OVERFILLED
    this.#output.raw(result)
    this.#isStandard = false
    return undefined
  }

  #union(union: UnionType, json: Json, depth: number): Mismatch | undefined {
    const { branches } = union
    const [step, inner] = !this.#isDefault && isJsonObject(json) && json.size === 1 ? [...json][0]! : []
    const named = step === undefined ? -1 : branches.findIndex((branch) => branchName(branch) === step)
    const wrapped = named < 0 ? undefined : this.#branch(union, named, inner!, depth)
    if (named >= 0 && wrapped === undefined) return undefined
    if (json !== null) this.#isStandard = false
    const mismatches: Mismatch[] = []
    if (isJsonObject(json) || Array.isArray(json)) {
      for (const [index, { kind }] of branches.entries()) {
        if (Array.isArray(json) ? kind !== 'array' : kind !== 'record' && kind !== 'map') continue
        const mismatch = this.#branch(union, index, json, depth)
        if (mismatch === undefined) return undefined
        mismatches.push(mismatch)
      }
    } else if (this.#scalarBranch(union, json)) return undefined
    if (wrapped !== undefined) return { step: step!, inner: wrapped }
    if (mismatches.length === 1) return mismatches[0]
    // If there is only one non-null branch, its description is more helpful than the union's.
    const [only, another] = branches.filter(({ kind }) => kind !== 'null')
    return unexpected(json, only !== undefined && another === undefined ? only : union)
  }

  #branch({ branches }: UnionType, index: number, json: Json, depth: number): Mismatch | undefined {
    const type = branches[index]!
    const known = this.#mismatches?.get(json)?.get(type)
    if (known !== undefined) return known
    const { length } = this.#output
    this.#output.int(index)
    const mismatch = this.write(type, json, depth)
    if (mismatch === undefined) return undefined
    this.#output.truncate(length)
    this.#mismatches ??= new Map()
    this.#mismatches.set(json, (this.#mismatches.get(json) ?? new Map()).set(type, mismatch))
    return mismatch
  }

  #scalarBranch({ branches }: UnionType, json: Json): boolean {
    const { length } = this.#output
    for (const write of this.#scalarWriters) {
      for (const [index, type] of branches.entries()) {
        if (type.kind === 'record' || type.kind === 'array' || type.kind === 'map' || type.kind === 'union') continue
        this.#output.int(index)
        if (this.#scalar(write, type, json)) return true
        this.#output.truncate(length)
      }
    }
    return false
  }
}

function unexpected(json: Json, type: AvroType): Mismatch {
  return {
    describe: () => {
      const text = stringifyJson(json, (number) => number.text)
      const expected =
        type.kind === 'union' ? `one of ${type.branches.map(branchName).join(', ')}` : describeExpected(type)
      return `${shorten(text, 50)} is not ${expected}`
    },
  }
}

function describeUnknownField(fields: readonly Field[], json: JsonObject): string {
  const names = new Set(fields.map(({ name }) => name))
  return `there is no field ${[...json.keys()].find((key) => !names.has(key))}; the fields are ${[...names].join(', ')}`
}

function describeMismatch(mismatch: Mismatch): string {
  let path = ''
  let last = mismatch
  for (; 'inner' in last; last = last.inner) path += `/${last.step}`
  return `${path || '/'}: ${last.describe()}`
}
