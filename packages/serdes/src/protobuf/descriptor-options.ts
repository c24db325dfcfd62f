import {
  type DescEnum,
  type DescExtension,
  type DescField,
  type DescMessage,
  fromJson,
  getExtension,
  type JsonObject,
  type JsonValue,
  type Message,
  type MessageShape,
  type Registry,
  ScalarType,
} from '@bufbuild/protobuf'
import { type ReflectList, type ReflectMap, type ReflectMessage, reflect } from '@bufbuild/protobuf/reflect'
import { pushAll } from '@ottla/platform'
import { InvalidSchemaError } from '../schema.ts'
import type { Option, OptionValue } from './file.ts'

type AnyField = DescField | DescExtension

/** Converts a descriptor's options to their .proto form. Options that no known file defines are omitted. */
export function readOptions<Desc extends DescMessage>(
  desc: Desc,
  options: MessageShape<Desc> | undefined,
  registry: Registry,
): Option[] {
  if (options === undefined) return []
  const found = fieldsOf(reflect(desc, options)).flatMap(([name, value]) => repeated(name, value))
  const numbers = new Set((options as Message).$unknown?.map(({ no }) => no))
  for (const number of numbers) {
    const extension = registry.getExtensionFor(desc, number)
    if (extension !== undefined) pushAll(found, extensionOptions(extension, getExtension(options as never, extension)))
  }
  return found
}

function extensionOptions(extension: DescExtension, value: unknown): Option[] {
  const { message } = extension
  const values = extension.fieldKind === 'list' ? (value as readonly unknown[]) : [value]
  return values.map((one) => {
    const reflected = message === undefined ? one : reflect(message, one as Message)
    return { name: `(${extension.typeName})`, value: singleValue(extension, reflected) }
  })
}

/** Expands a repeated option to one option per value. */
function repeated(name: string, value: OptionValue): Option[] {
  return value.kind === 'list' ? value.values.map((one) => ({ name, value: one })) : [{ name, value }]
}

function fieldsOf(message: ReflectMessage): (readonly [name: string, value: OptionValue])[] {
  return message.fields
    .filter((field) => message.isSet(field) && field.name !== 'uninterpreted_option')
    .map((field) => [field.name, optionValue(field, message.get(field))] as const)
}

function optionValue(field: AnyField, value: unknown): OptionValue {
  if (field.fieldKind === 'list') {
    return { kind: 'list', values: [...(value as ReflectList)].map((one) => singleValue(field, one)) }
  }
  if (field.fieldKind !== 'map') return singleValue(field, value)
  const values = [...(value as ReflectMap)].map(([key, one]): OptionValue => {
    const keyValue: OptionValue = { kind: field.mapKey === ScalarType.STRING ? 'text' : 'word', text: String(key) }
    const parts = [['key', keyValue] as const, ['value', singleValue(field, one)] as const]
    // Confluent's registry prints `value` before `key` for the parameters `precision` and `scale`. Do the same,
    // because the schema's text determines its ID.
    const isTurned = field.parent?.typeName === 'confluent.Meta' && (key === 'precision' || key === 'scale')
    return { kind: 'message', fields: isTurned ? parts.reverse() : parts }
  })
  return { kind: 'list', values }
}

function singleValue(field: { readonly enum?: DescEnum | undefined }, value: unknown): OptionValue {
  if (field.enum !== undefined) return { kind: 'word', text: field.enum.value[value as number]?.name ?? String(value) }
  if (value instanceof Uint8Array) return { kind: 'text', text: Buffer.from(value).toString('latin1') }
  if (typeof value === 'object' && value !== null) return { kind: 'message', fields: fieldsOf(value as ReflectMessage) }
  return typeof value === 'string' ? { kind: 'text', text: value } : { kind: 'word', text: String(value) }
}

/** Converts .proto options to their descriptor form. Options that no known file defines are omitted. */
export function writeOptions<Desc extends DescMessage>(
  desc: Desc,
  options: readonly Option[],
  registry: Registry,
): MessageShape<Desc> | undefined {
  if (options.length === 0) return undefined
  const json: JsonObject = {}
  for (const { name, value } of options) {
    const [first = '', ...path] = name.match(/\([^)]*\)|[^.]+/g) ?? []
    const extension = first.startsWith('(') ? extensionNamed(first.slice(1, -1), desc, registry) : undefined
    const field = extension ?? desc.fields.find((one) => one.name === first)
    const key = extension === undefined ? first : `[${extension.typeName}]`
    if (field !== undefined) assign(json, key, { field, path, value, registry })
  }
  try {
    return fromJson(desc, json, { registry })
  } catch (error) {
    throw new InvalidSchemaError(`an option is not valid: ${(error as Error).message}`, { cause: error })
  }
}

/**
 * Finds the extension that an option names. Relative names are matched by suffix, since options must be unambiguous.
 */
function extensionNamed(name: string, extendee: DescMessage, registry: Registry): DescExtension | undefined {
  if (name.startsWith('.')) return registry.getExtension(name.slice(1))
  const exact = registry.getExtension(name)
  if (exact !== undefined) return exact
  for (const one of registry) {
    if (one.kind === 'extension' && one.extendee.typeName === extendee.typeName && one.typeName.endsWith(`.${name}`))
      return one
  }
  return undefined
}

interface Assignment {
  readonly field: AnyField
  /** The path to a field within the option's value, as in `(rules).level = 1`. */
  readonly path: readonly string[]
  readonly value: OptionValue
  readonly registry: Registry
}

function assign(target: JsonObject, name: string, { field, path, value, registry }: Assignment): void {
  const [next, ...others] = path
  if (next !== undefined) {
    const inner = (field as DescField).message?.fields.find((one) => one.name === next)
    if (inner === undefined) return
    target[name] ??= {}
    assign(target[name] as JsonObject, next, { field: inner, path: others, value, registry })
  } else if (field.fieldKind === 'list') {
    target[name] = [
      ...((target[name] as JsonValue[] | undefined) ?? []),
      ...(jsonOf(field, value, registry) as JsonValue[]),
    ]
  } else target[name] = jsonOf(field, value, registry)
}

function jsonOf(field: AnyField, value: OptionValue, registry: Registry): JsonValue {
  if (field.fieldKind !== 'list' && field.fieldKind !== 'map') return singleJson(field, value, registry)
  const values = value.kind === 'list' ? value.values : [value]
  if (field.fieldKind === 'list') return values.map((one) => singleJson(field, one, registry))
  const entries = values.map((entry) => {
    const parts = new Map(entry.kind === 'message' ? entry.fields : [])
    const key = parts.get('key')
    return [
      key !== undefined && 'text' in key ? key.text : '',
      singleJson(field, parts.get('value') ?? value, registry),
    ]
  })
  return Object.fromEntries(entries) as JsonObject
}

interface Single {
  readonly scalar?: ScalarType | undefined
  readonly message?: DescMessage | undefined
}

function singleJson({ scalar, message }: Single, value: OptionValue, registry: Registry): JsonValue {
  if (value.kind === 'message') {
    const json: JsonObject = {}
    for (const [name, one] of value.fields) {
      const field = name.startsWith('[')
        ? registry.getExtension(name.slice(1, -1))
        : message?.fields.find((candidate) => candidate.name === name)
      if (field !== undefined) json[name] = jsonOf(field, one, registry)
    }
    return json
  }
  if (value.kind === 'list') return value.values.map((one) => singleJson({ scalar, message }, one, registry))
  const { text } = value
  switch (scalar) {
    case ScalarType.STRING:
      return text
    case ScalarType.BYTES:
      return Buffer.from(text, 'latin1').toString('base64')
    case ScalarType.BOOL:
      return text === 'true' || (text === 'false' ? false : text)
    case ScalarType.FLOAT:
    case ScalarType.DOUBLE:
      return { inf: 'Infinity', '-inf': '-Infinity', nan: 'NaN' }[text] ?? Number(text)
    case undefined:
      return text
    default:
      // Integers may exceed JavaScript's precision, so they stay strings. Non-numbers are rejected later.
      return /^-?(?:\d+|0[xX][\da-fA-F]+)$/.test(text) ? wholeNumber(text) : text
  }
}

function wholeNumber(text: string): string {
  return text.startsWith('-') ? `-${BigInt(text.slice(1))}` : String(BigInt(text))
}
