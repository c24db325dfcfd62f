import {
  type DescEnum,
  type DescExtension,
  type DescMessage,
  type Registry,
  ScalarType,
  type UnknownField,
} from '@bufbuild/protobuf'
import type { Any, FieldMask, Value } from '@bufbuild/protobuf/wkt'
import { bufferOf } from '@ottla/platform'
import { type AnyField, cached, checkDepth, hasSpecialJson, isImplicit, isZero, jsonKeyOf } from './field.ts'
import { ANY_BYTES, knownTypes, typeOfUrl } from './known-types.ts'
import { literalReader } from './message-reader.ts'
import type { Members } from './message-shape.ts'
import { formatDuration, formatTimestamp, type Time } from './time-text.ts'

export interface PrintOptions {
  /** Whether fields without presence are printed even if they have their zero value. */
  readonly hasDefaults: boolean
  /** Prints the names of fields as the schema declares them, instead of in camel case. */
  readonly hasDeclaredNames?: boolean | undefined
}

/** Converts an encoded message to Protobuf's canonical JSON, on one line. */
export function protobufToJson(type: DescMessage, bytes: Uint8Array, options: PrintOptions): string {
  return messageToJson(type, literalReader.read(type, bytes), options)
}

/** Converts a message that `literalReader` has decoded. */
export function messageToJson(type: DescMessage, message: unknown, options: PrintOptions): string {
  return new Printer(knownTypes(type.file), options).message(type, message, 0)
}

const layoutOf = cached((type: DescMessage) => ({
  isSpecial: hasSpecialJson(type),
  fields: type.fields
    .toSorted((a, b) => a.number - b.number)
    .map((field) => ({ field, label: `${JSON.stringify(jsonKeyOf(field))}:` })),
}))

/** Maps enum numbers to their first name. Later names are aliases. */
const enumNames = cached((type: DescEnum) => new Map(type.values.toReversed().map((one) => [one.number, one.name])))

class Printer {
  readonly #types: Registry
  readonly #hasDefaults: boolean
  readonly #hasDeclaredNames: boolean

  constructor(types: Registry, { hasDefaults, hasDeclaredNames = false }: PrintOptions) {
    this.#hasDeclaredNames = hasDeclaredNames
    this.#types = types
    this.#hasDefaults = hasDefaults
  }

  message(type: DescMessage, message: unknown, depth: number): string {
    checkDepth(depth)
    if (layoutOf(type).isSpecial) return this.#special(type, message as Members, depth)
    return `{${this.#members(type, message as Members, depth).join(',')}}`
  }

  #members(type: DescMessage, message: Members, depth: number): string[] {
    const members: string[] = []
    for (const { field, label } of layoutOf(type).fields) {
      const { localName, oneof } = field
      let value = Object.hasOwn(message, localName) ? message[localName] : undefined
      if (oneof !== undefined) {
        const choice = message[oneof.localName] as Members
        value = choice.case === localName ? choice.value : undefined
      }
      if (value === undefined || (!this.#hasDefaults && isDefault(field, value))) continue
      members.push((this.#hasDeclaredNames ? `"${field.name}":` : label) + this.#field(field, value, depth))
    }
    if (message.$unknown === undefined) return members
    for (const [extension, stored] of this.#extensionsIn(type, message.$unknown as UnknownField[])) {
      const value = literalReader.readExtension(extension, stored, depth)
      if (value !== undefined) members.push(`"[${extension.typeName}]":${this.#field(extension, value, depth)}`)
    }
    return members
  }

  #extensionsIn(type: DescMessage, unknown: readonly UnknownField[]): Map<DescExtension, UnknownField[]> {
    const found = new Map<DescExtension, UnknownField[]>()
    for (const field of unknown) {
      const extension = this.#types.getExtensionFor(type, field.no)
      if (extension === undefined) continue
      if (!found.has(extension)) found.set(extension, [])
      found.get(extension)!.push(field)
    }
    return found
  }

  #field(field: AnyField, value: unknown, depth: number): string {
    if (field.fieldKind === 'list') {
      return `[${(value as unknown[]).map((item) => this.#value(field, item, depth)).join(',')}]`
    }
    if (field.fieldKind !== 'map') return this.#value(field, value, depth)
    const entries = Object.entries(value as Members)
    return `{${entries.map(([key, item]) => `${JSON.stringify(key)}:${this.#value(field, item, depth)}`).join(',')}}`
  }

  #value(field: AnyField, value: unknown, depth: number): string {
    if (field.message !== undefined) return this.message(field.message, value, depth + 1)
    if (field.enum === undefined) return formatScalar(field.scalar!, value)
    if (field.enum.typeName === 'google.protobuf.NullValue') return 'null'
    return JSON.stringify(enumNames(field.enum).get(value as number) ?? value)
  }

  #special(type: DescMessage, message: Members, depth: number): string {
    switch (type.name) {
      case 'Timestamp':
        return `"${formatTimestamp(message as unknown as Time)}"`
      case 'Duration':
        return `"${formatDuration(message as unknown as Time)}"`
      case 'FieldMask':
        return JSON.stringify((message as FieldMask).paths.map(camelCasePath).join(','))
      case 'Any':
        return this.#any(message as Any, depth)
      case 'Value': {
        const { kind } = message as Value
        if (kind.case === 'numberValue' && !Number.isFinite(kind.value)) {
          throw new RangeError(`JSON has no form for a google.protobuf.Value of ${kind.value}`)
        }
        return kind.case === undefined ? 'null' : this.#value(type.field[kind.case]!, kind.value, depth)
      }
      default: {
        // Struct, ListValue and the wrappers print as their only field.
        const field = type.fields[0]!
        return this.#field(field, message[field.localName], depth)
      }
    }
  }

  #any({ typeUrl, value }: Any, depth: number): string {
    if (typeUrl === '' && value.length === 0) return '{}'
    const head = `"@type":${JSON.stringify(typeUrl)}`
    const type = typeOfUrl(typeUrl, this.#types)
    if (type === undefined) return `{${head},"${ANY_BYTES}":${formatScalar(ScalarType.BYTES, value)}}`
    const content = literalReader.read(type, value, depth + 1) as unknown as Members
    if (layoutOf(type).isSpecial) return `{${head},"value":${this.message(type, content, depth + 1)}}`
    return `{${[head, ...this.#members(type, content, depth + 1)].join(',')}}`
  }
}

function isDefault(field: AnyField, value: unknown): boolean {
  if (field.fieldKind === 'list' || field.fieldKind === 'map') return Object.keys(value as object).length === 0
  return isImplicit(field) && isZero(value)
}

function camelCasePath(path: string): string {
  if (/[A-Z]|_(?![a-z])/.test(path)) throw new RangeError(`JSON has no form for the FieldMask path ${path}`)
  return path.replace(/_([a-z])/g, (_all, letter: string) => letter.toUpperCase())
}

function formatScalar(scalar: ScalarType, value: unknown): string {
  if (typeof value === 'bigint') return `"${value}"`
  if (value instanceof Uint8Array) {
    return `"${bufferOf(value).toString('base64')}"`
  }
  if (typeof value !== 'number') return JSON.stringify(value)
  if (!Number.isFinite(value)) return `"${value}"`
  if (Object.is(value, -0)) return '-0.0'
  return String(scalar === ScalarType.FLOAT ? shortenFloat(value) : value)
}

/**
 * Returns the number with the fewest digits, but at least six, that parses to the same float: 19.99, not
 * 19.989999771118164.
 */
function shortenFloat(value: number): number {
  for (let digits = 6; ; digits++) {
    const rounded = roundHalfEven(value, digits)
    if (Math.fround(rounded) === value) return rounded
  }
}

/** `toPrecision` rounds a tie away from zero; other Protobuf libraries round it to the even digit. */
function roundHalfEven(value: number, digits: number): number {
  const longer = value.toExponential(digits)
  const isTieAfterEven = /[02468]5e/.test(longer) && Number(longer) === value
  return Number(isTieAfterEven ? longer.replace('5e', 'e') : value.toPrecision(digits))
}
