import { ScalarType } from '@bufbuild/protobuf'
import type { BinaryWriter } from '@bufbuild/protobuf/wire'
import { type Json, JsonNumber } from '@ottla/java-compat/json'

export type Scalar = number | bigint | boolean | string | Uint8Array

interface ScalarForm {
  /** A description of a valid value, which follows the word "expected" in an error message. */
  readonly expected: string
  /** Returns `undefined` if the JSON is not a value of this type. */
  parse(json: Json): Scalar | undefined
  write(writer: BinaryWriter, value: never): void
}

const NUMBER = /^([-+]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:[eE]([-+]?\d+))?$/
/** The maximum number of digits of a 64-bit integer. */
const DIGITS_MAX = 20

/** Every numeric type may be written as a number or as a string. */
function numberText(json: Json): string {
  return json instanceof JsonNumber ? json.text : typeof json === 'string' ? json : ''
}

/** The exact value of a number such as `9223372036854775807`, `7.0` or `1e2`, if it is an integer. */
function parseInteger(text: string): bigint | undefined {
  const [all, sign, whole = '', fraction = '', exponent = '0'] = NUMBER.exec(text) ?? []
  if (all === undefined) return undefined
  const digits = (whole + fraction).replace(/^0+/, '')
  if (digits === '') return 0n
  const length = digits.length + Number(exponent) - fraction.length
  if (length <= 0 || length > DIGITS_MAX || /[^0]/.test(digits.slice(length))) return undefined
  return BigInt(sign + digits.slice(0, length).padEnd(length, '0'))
}

function integer(bits: 32 | 64, isSigned: boolean, write: ScalarForm['write']): ScalarForm {
  const min = isSigned ? -(2n ** BigInt(bits - 1)) : 0n
  const max = min + 2n ** BigInt(bits) - 1n
  const parse = (json: Json) => {
    const value = parseInteger(numberText(json))
    if (value === undefined || value < min || value > max) return undefined
    return bits === 32 ? Number(value) : value
  }
  return { expected: `an integer from ${min} to ${max}`, parse, write }
}

function real(name: string, round: (value: number) => number, write: ScalarForm['write']): ScalarForm {
  const parse = (json: Json) => {
    if (json === 'NaN' || json === 'Infinity' || json === '-Infinity') return Number(json)
    const text = numberText(json)
    const value = NUMBER.test(text) ? round(Number(text)) : Number.NaN
    return Number.isFinite(value) ? value : undefined
  }
  return { expected: `a number in the range of a ${name}`, parse, write }
}

/** Decodes Base64 in the standard or URL-safe alphabet, with or without padding. */
function parseBase64(json: Json): Uint8Array | undefined {
  if (typeof json !== 'string') return undefined
  const text = json.replace(/\s/g, '').replace(/={1,2}$/, '')
  return /[^\w+/-]/.test(text) || text.length % 4 === 1 ? undefined : Buffer.from(text, 'base64')
}

/** How each scalar type is read from JSON and written in binary. */
export const scalarForms: Readonly<Record<ScalarType, ScalarForm>> = {
  [ScalarType.DOUBLE]: real('double', Number, (writer, value) => writer.double(value)),
  [ScalarType.FLOAT]: real('float', Math.fround, (writer, value) => writer.float(value)),
  [ScalarType.INT32]: integer(32, true, (writer, value) => writer.int32(value)),
  [ScalarType.SINT32]: integer(32, true, (writer, value) => writer.sint32(value)),
  [ScalarType.SFIXED32]: integer(32, true, (writer, value) => writer.sfixed32(value)),
  [ScalarType.UINT32]: integer(32, false, (writer, value) => writer.uint32(value)),
  [ScalarType.FIXED32]: integer(32, false, (writer, value) => writer.fixed32(value)),
  [ScalarType.INT64]: integer(64, true, (writer, value) => writer.int64(value)),
  [ScalarType.SINT64]: integer(64, true, (writer, value) => writer.sint64(value)),
  [ScalarType.SFIXED64]: integer(64, true, (writer, value) => writer.sfixed64(value)),
  [ScalarType.UINT64]: integer(64, false, (writer, value) => writer.uint64(value)),
  [ScalarType.FIXED64]: integer(64, false, (writer, value) => writer.fixed64(value)),
  [ScalarType.BOOL]: {
    expected: 'true or false',
    parse: (json) => (typeof json === 'boolean' ? json : undefined),
    write: (writer, value) => writer.bool(value),
  },
  [ScalarType.STRING]: {
    expected: 'a string of valid Unicode',
    parse: (json) => (typeof json === 'string' && !/\p{Surrogate}/u.test(json) ? json : undefined),
    write: (writer, value) => writer.string(value),
  },
  [ScalarType.BYTES]: {
    expected: 'a string in base64',
    parse: parseBase64,
    write: (writer, value) => writer.bytes(value),
  },
}
