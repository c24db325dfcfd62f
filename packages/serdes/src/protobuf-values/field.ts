import { type DescExtension, type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import { FeatureSet_FieldPresence } from '@bufbuild/protobuf/wkt'

export type AnyField = DescField | DescExtension

/** The maximum nesting depth of messages, as in Google's Protobuf libraries. */
export const DEPTH_MAX = 100

export function checkDepth(depth: number): void {
  if (depth > DEPTH_MAX) throw new RangeError(`messages are nested more than ${DEPTH_MAX} levels deep`)
}

/** The scalar type of a field that holds no messages. Enums are encoded as int32. */
export function scalarOf(field: AnyField): ScalarType {
  return field.scalar ?? ScalarType.INT32
}

export function wireTypeOf(scalar: ScalarType): WireType {
  switch (scalar) {
    case ScalarType.STRING:
    case ScalarType.BYTES:
      return WireType.LengthDelimited
    case ScalarType.DOUBLE:
    case ScalarType.FIXED64:
    case ScalarType.SFIXED64:
      return WireType.Bit64
    case ScalarType.FLOAT:
    case ScalarType.FIXED32:
    case ScalarType.SFIXED32:
      return WireType.Bit32
    default:
      return WireType.Varint
  }
}

export function isGroup(field: AnyField): boolean {
  return 'delimitedEncoding' in field && field.delimitedEncoding
}

/** Returns whether a field has implicit presence, so that unset equals its zero value. */
export function isImplicit(field: AnyField): boolean {
  return field.presence === FeatureSet_FieldPresence.IMPLICIT
}

export function isZero(value: unknown): boolean {
  if (value instanceof Uint8Array) return value.length === 0
  return Object.is(value, 0) || value === 0n || value === '' || value === false
}

export function isWrapper({ typeName }: DescMessage): boolean {
  return /^google\.protobuf\.(?:Double|Float|U?Int(?:32|64)|Bool|String|Bytes)Value$/.test(typeName)
}

/** Whether the JSON of a message is something other than an object of its fields. */
export function hasSpecialJson(type: DescMessage): boolean {
  return (
    isWrapper(type) ||
    /^google\.protobuf\.(?:Any|Timestamp|Duration|FieldMask|Struct|Value|ListValue)$/.test(type.typeName)
  )
}

/**
 * Returns the JSON key of a field. proto2 allows both `user_id` and `userId`; such fields keep their declared names.
 */
export function jsonKeyOf(field: DescField): string {
  const isShared = field.parent.fields.some((other) => other !== field && other.jsonName === field.jsonName)
  return isShared ? field.name : field.jsonName
}

/** Caches a function of a descriptor for as long as the descriptor lives. */
export function cached<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const values = new WeakMap<Key, Value>()
  return (key) => {
    let value = values.get(key)
    if (value === undefined) {
      value = compute(key)
      values.set(key, value)
    }
    return value
  }
}
