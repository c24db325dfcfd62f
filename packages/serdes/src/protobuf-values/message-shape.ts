import { create, type DescMessage, type JsonObject, type JsonValue, type Message } from '@bufbuild/protobuf'
import type { Struct, Value } from '@bufbuild/protobuf/wkt'
import { type AnyField, cached, isWrapper } from './field.ts'

export type Members = Record<string, unknown>

/** Protobuf-ES stores the value of a wrapper such as `Int64Value` directly in a singular field outside a oneof. */
export function isUnwrapped(field: AnyField): boolean {
  return field.fieldKind === 'message' && field.oneof === undefined && isWrapper(field.message)
}

/** Protobuf-ES stores a `Struct` as a plain JSON object, except inside a `Value`. */
export function isPlainStruct(field: AnyField): boolean {
  return field.message?.typeName === 'google.protobuf.Struct' && field.parent?.typeName !== 'google.protobuf.Value'
}

/** Converts a `google.protobuf.Struct` to a plain JSON object. */
export function structToObject({ fields }: Struct): JsonObject {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, valueToJson(value)]))
}

function valueToJson({ kind }: Value): JsonValue {
  if (kind.case === 'structValue') return structToObject(kind.value)
  if (kind.case === 'listValue') return kind.value.values.map(valueToJson)
  return kind.case === undefined || kind.case === 'nullValue' ? null : kind.value
}

/**
 * Returns the names of a message's fields that collide with properties of `Object.prototype`, such as `hasOwnProperty`
 * for the field `has_own_property`.
 */
export const inheritedNames = cached((type: DescMessage) =>
  type.members.map(({ localName }) => localName).filter((name) => name in Object.prototype),
)

export const reachesInheritedNames = cached((root: DescMessage) => {
  const types = new Set([root])
  for (const type of types) for (const { message } of type.fields) if (message !== undefined) types.add(message)
  return [...types].some((type) => inheritedNames(type).length > 0)
})

/** Like `create` of Protobuf-ES, which would mistake an inherited method for the value of a field with that name. */
export function createMessage(type: DescMessage, init: object): Message {
  return create(type, (reachesInheritedNames(type) ? withoutInherited(type, init) : init) as Members)
}

function withoutInherited(type: DescMessage, init: unknown): unknown {
  if (typeof init !== 'object' || init === null || '$typeName' in init) return init
  if (!reachesInheritedNames(type)) return init
  const copy: Members = Object.assign(Object.create(null), init)
  for (const { message, localName, oneof, fieldKind } of type.fields) {
    const value = copy[oneof?.localName ?? localName] as Members | undefined | null
    if (message === undefined || value === undefined || value === null) continue
    const convert = (one: unknown) => withoutInherited(message, one)
    if (oneof !== undefined) {
      if (value.case === localName) copy[oneof.localName] = { case: localName, value: convert(value.value) }
    } else if (fieldKind === 'map') {
      copy[localName] = Object.fromEntries(Object.entries(value).map(([key, one]) => [key, convert(one)]))
    } else copy[localName] = Array.isArray(value) ? value.map(convert) : convert(value)
  }
  return copy
}
