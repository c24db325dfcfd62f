import type { Json } from '@ottla/java-compat/json'

export const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const
export type PrimitiveKind = (typeof primitives)[number]

/** Properties that Avro has no meaning for, logical types among them, in their order. */
export type Properties = ReadonlyMap<string, Json>

export interface PrimitiveType {
  readonly kind: PrimitiveKind
  readonly properties: Properties
}

/** What has a name may be used again by that name, within itself as well: types are a graph, and not a tree. */
interface Named {
  readonly name: string
  /** The empty text where there is none. */
  readonly namespace: string
  readonly doc: string | undefined
  /** Full names. */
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

export interface RecordType extends Named {
  readonly kind: 'record'
  readonly isError: boolean
  /** Filled while the record is parsed, since a field may have the type of the record. */
  readonly fields: readonly Field[]
}

export interface EnumType extends Named {
  readonly kind: 'enum'
  readonly symbols: readonly string[]
  readonly defaultSymbol: string | undefined
}

export interface FixedType extends Named {
  readonly kind: 'fixed'
  readonly size: number
}

export interface ArrayType {
  readonly kind: 'array'
  readonly items: AvroType
  readonly properties: Properties
}

export interface MapType {
  readonly kind: 'map'
  readonly values: AvroType
  readonly properties: Properties
}

export interface UnionType {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

export type NamedType = RecordType | EnumType | FixedType
export type AvroType = PrimitiveType | NamedType | ArrayType | MapType | UnionType

export function fullName({ name, namespace }: { readonly name: string; readonly namespace: string }): string {
  return namespace === '' ? name : `${namespace}.${name}`
}

export function isNamed(type: AvroType): type is NamedType {
  return type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed'
}

/** `record shop.Order`, `int`: how errors speak of a type. */
export function describeType(type: AvroType): string {
  return isNamed(type) ? `${type.kind} ${fullName(type)}` : type.kind
}
