import {
  type DescEnum,
  type DescExtension,
  type DescField,
  type DescMessage,
  getExtension,
  type Message,
  type MessageShape,
  type Registry,
  ScalarType,
} from '@bufbuild/protobuf'
import { type ReflectList, type ReflectMap, type ReflectMessage, reflect } from '@bufbuild/protobuf/reflect'
import { pushAll } from '@ottla/platform'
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
