import { type Json, JsonNumber } from '@ottla/java-compat/json'
import { type AvroType, type EnumType, type FixedType, fullName, isNamed, type PrimitiveType } from '../type.ts'
import { describeDecimal, parseDecimal, parseScaled } from './decimal.ts'
import { DEFAULT_BYTES_MAX } from './limits.ts'
import { type LogicalType, logicalTypeOf, parseUuid } from './logical-type.ts'
import type { AvroOutput } from './output.ts'
import { formatTemporal, parseTemporal } from './temporal.ts'

export type ScalarType = PrimitiveType | EnumType | FixedType

/** Writes JSON as a value of the type. Returns false, and writes nothing, if it does not match. */
export type WriteScalar = (type: ScalarType, json: Json, output: AvroOutput) => boolean

const LONG_DIGITS = 19

/**
 * Writes a scalar given in Avro's JSON encoding. An integer may be written as `5.0`, and NaN and the infinities are
 * strings.
 */
export const writeStandard: WriteScalar = (type, json, output) => {
  switch (type.kind) {
    case 'null':
      return json === null
    case 'boolean':
      if (typeof json === 'boolean') output.byte(json ? 1 : 0)
      return typeof json === 'boolean'
    case 'int':
    case 'long':
      return json instanceof JsonNumber && writeInteger(type, parseScaled(json.text, LONG_DIGITS, 0), output)
    case 'float':
    case 'double': {
      const isSpecial = json === 'NaN' || json === 'Infinity' || json === '-Infinity'
      if (!isSpecial && !(json instanceof JsonNumber)) return false
      const value = Number(json instanceof JsonNumber ? json.text : json)
      if (!isSpecial && !Number.isFinite(type.kind === 'float' ? Math.fround(value) : value)) return false
      output[type.kind](value)
      return true
    }
    case 'string':
      if (typeof json === 'string') output.string(json)
      return typeof json === 'string'
    case 'enum': {
      const index = type.symbols.indexOf(json as string)
      if (index >= 0) output.int(index)
      return index >= 0
    }
    case 'bytes':
    case 'fixed':
      return (
        typeof json === 'string' && !/[^\0-\xff]/.test(json) && writeBytes(type, Buffer.from(json, 'latin1'), output)
      )
  }
}

/**
 * Writes a logical type from its `readable` JSON form, such as a number for a decimal or an ISO 8601 string for a
 * timestamp. These forms are never valid in Avro's standard JSON encoding of the same type.
 */
export const writeReadable: WriteScalar = (type, json, output) => {
  const logical = logicalTypeOf(type)
  if (logical === undefined) return false
  if (logical.kind === 'decimal')
    return json instanceof JsonNumber && writeBytes(type, parseDecimal(json.text, logical), output)
  if (typeof json !== 'string') return false
  if (logical.kind === 'uuid') return writeBytes(type, parseUuid(json), output)
  return writeInteger(type, parseTemporal(json, logical), output)
}

/**
 * Writes a field's default value as Avro for Java interprets it, and returns whether the value matches the type. For a
 * union, this decides which branch the default belongs to; the string `"NaN"`, for example, does not match a `double`
 * branch.
 */
export const writeDefault: WriteScalar = (type, json, output) => {
  if (type.kind === 'float' || type.kind === 'double') {
    // Java parses `-0` as an integer, which has no sign.
    if (json instanceof JsonNumber) output[type.kind](json.text === '-0' ? 0 : Number(json.text))
    return json instanceof JsonNumber
  }
  return writeStandard(type, json, output)
}

/**
 * Writes a default that matches no branch exactly. Java pads or truncates the default of a `fixed`, and registries
 * accept such schemas.
 */
export const writeLenientDefault: WriteScalar = (type, json, output) => {
  const isResized = type.kind === 'fixed' && typeof json === 'string' && type.size <= DEFAULT_BYTES_MAX
  return writeStandard(type, isResized ? json.slice(0, type.size).padEnd(type.size, '\0') : json, output)
}

function writeInteger(type: ScalarType, value: bigint | undefined, output: AvroOutput): boolean {
  if (value === undefined || BigInt.asIntN(type.kind === 'int' ? 32 : 64, value) !== value) return false
  output.long(value)
  return true
}

function writeBytes(type: ScalarType, bytes: Buffer | undefined, output: AvroOutput): boolean {
  if (bytes === undefined || (type.kind === 'fixed' && bytes.length !== type.size)) return false
  if (type.kind === 'fixed') output.raw(bytes)
  else output.bytes(bytes)
  return true
}

/** Describes the expected value of a type, to complete the error message "... is not". */
export function describeExpected(type: AvroType): string {
  const logical = logicalTypeOf(type)
  if (logical !== undefined) return describeLogical(type, logical)
  if (type.kind === 'enum') return `one of ${type.symbols.join(', ')}`
  if (type.kind === 'bytes') return 'bytes: a string with a character for each byte'
  if (type.kind === 'fixed') return `a string of ${type.size} characters, one for each byte`
  return isNamed(type) ? `a ${type.kind} ${fullName(type)}` : `a value of type ${type.kind}`
}

function describeLogical(type: AvroType, logical: LogicalType): string {
  if (logical.kind === 'decimal') return `a ${describeDecimal(logical)}`
  if (logical.kind === 'uuid') return 'a UUID'
  return `a value of type ${type.kind} or a ${logical.kind} such as "${formatTemporal(0, logical)}"`
}
