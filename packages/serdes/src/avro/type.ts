import type { Json } from '@ottla/java-compat/json'

export const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const
export type PrimitiveKind = (typeof primitives)[number]

/** The additional properties of a type or field, including logical types, in their original order. */
export type Properties = ReadonlyMap<string, Json>

/** A parsed Avro primitive type. */
export interface PrimitiveType {
  readonly kind: PrimitiveKind
  readonly properties: Properties
}

/**
 * The common part of named types. They can be referenced again, even recursively, so types form a graph rather than a
 * tree.
 */
interface Named {
  readonly name: string
  /** The namespace, or an empty string. */
  readonly namespace: string
  readonly doc: string | undefined
  /** The aliases, as full names. */
  readonly aliases: readonly string[]
  readonly properties: Properties
}

export interface Field {
  readonly name: string
  readonly type: AvroType
  readonly doc: string | undefined
  readonly defaultValue: Json | undefined
  readonly order: 'ascending' | 'descending' | 'ignore'
  readonly aliases: readonly string[]
  readonly properties: Properties
}

/** A parsed Avro record or error. */
export interface RecordType extends Named {
  readonly kind: 'record'
  readonly isError: boolean
  /** The fields. The parser fills this array in place, because a field may refer to the record itself. */
  readonly fields: readonly Field[]
}

/** A parsed Avro enum. */
export interface EnumType extends Named {
  readonly kind: 'enum'
  readonly symbols: readonly string[]
  readonly defaultSymbol: string | undefined
}

/** A parsed Avro `fixed`. */
export interface FixedType extends Named {
  readonly kind: 'fixed'
  readonly size: number
}

/** A parsed Avro array. */
export interface ArrayType {
  readonly kind: 'array'
  readonly items: AvroType
  readonly properties: Properties
}

/** A parsed Avro map. */
export interface MapType {
  readonly kind: 'map'
  readonly values: AvroType
  readonly properties: Properties
}

/** A parsed Avro union. */
export interface UnionType {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

export type NamedType = RecordType | EnumType | FixedType
/** A parsed Avro schema. Named types are shared, so it may contain cycles. */
export type AvroType = PrimitiveType | NamedType | ArrayType | MapType | UnionType

/** Returns the name of a named type, including its namespace. */
export function fullName({ name, namespace }: { readonly name: string; readonly namespace: string }): string {
  return namespace === '' ? name : `${namespace}.${name}`
}

export function isNamed(type: AvroType): type is NamedType {
  return type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed'
}

/** Describes a type for error messages, such as `record shop.Order` or `int`. */
export function describeType(type: AvroType): string {
  return isNamed(type) ? `${type.kind} ${fullName(type)}` : type.kind
}
