/** PostgreSQL's types, as a live view computes with them. Each is stored in one of the engine's types. */
import { arrayType, BIGINT, BOOLEAN, DOUBLE, decimalType, type SqlType, STRING } from './sql-type.ts'

export type TimeKind = 'date' | 'timestamp' | 'timestamptz'

export type PostgresType =
  // An integer is stored in 64 bits, so that its column can be widened. `isSum` marks a bigint that would then be a numeric.
  | { readonly kind: 'integer'; readonly isWide?: boolean; readonly isSum?: boolean }
  // Every value is stored with `scale`. In PostgreSQL, its own scale is at least `minScale`, and unknown without that.
  | { readonly kind: 'numeric'; readonly scale: number; readonly minScale?: number | undefined }
  | { readonly kind: 'text'; readonly collation?: 'C' | 'other' | undefined }
  // A time is a string of a fixed width, which holds microseconds and sorts as the times do.
  | { readonly kind: TimeKind | 'time' | 'double' | 'real' | 'boolean' | 'uuid' }
  // The labels are in their order. A cast from a string does not know them.
  | { readonly kind: 'enum'; readonly labels?: readonly string[] | undefined }
  // The values of an opaque type are strings that a view only passes on.
  | { readonly kind: 'opaque'; readonly name: string; readonly collation?: 'C' | 'other' | undefined }
  | { readonly kind: 'array'; readonly element: PostgresType }
  // `unknown` is the type of NULL and of a string literal, and `duration` that of a difference of times in microseconds.
  | { readonly kind: 'unknown' | 'duration' }

export type NumericType = Extract<PostgresType, { kind: 'numeric' }>

/** The decimal places that are kept of a `numeric` without a declared scale. */
export const FREE_SCALE = 40
export const SCALE_MAX = 250
const INTEGER_DIGITS = 200

const PLAIN_TYPES = new Map<string, PostgresType>([
  ['smallint', { kind: 'integer' }],
  ['integer', { kind: 'integer' }],
  ['bigint', { kind: 'integer', isWide: true }],
  ['numeric', { kind: 'numeric', scale: FREE_SCALE }],
  ['double precision', { kind: 'double' }],
  ['character varying', { kind: 'text' }],
  ['time without time zone', { kind: 'time' }],
  ['timestamp without time zone', { kind: 'timestamp' }],
  ['timestamp with time zone', { kind: 'timestamptz' }],
  ...(['real', 'boolean', 'text', 'uuid', 'enum', 'date'] as const).map((kind) => [kind, { kind }] as const),
])

export const OPAQUE_TYPES = ['json', 'jsonb', 'citext', 'inet', 'cidr', 'macaddr', 'interval']

export function numericOf(scale: number): NumericType {
  return { kind: 'numeric', scale, minScale: scale }
}

/** Reads a name as `format_type` writes it. Returns undefined for a type that a view cannot read. */
export function parsePostgresType(name: string): PostgresType | undefined {
  if (name.endsWith('[]')) {
    const element = parsePostgresType(name.slice(0, -2))
    return element && element.kind !== 'array' ? { kind: 'array', element } : undefined
  }
  const scale = /^numeric\(\d+,(\d+)\)$/.exec(name)?.[1]
  if (scale !== undefined) return Number(scale) > SCALE_MAX ? undefined : numericOf(Number(scale))
  const bare = name.replace(/\(\d+\)/, '').replace(/^\w+\.(?=citext$)/, '')
  return (
    PLAIN_TYPES.get(bare) ??
    ([...OPAQUE_TYPES, 'character', 'bpchar'].includes(bare) ? { kind: 'opaque', name } : undefined)
  )
}

export function formatPostgresType(type: PostgresType): string {
  switch (type.kind) {
    case 'integer':
      return type.isWide ? 'bigint' : 'integer'
    case 'opaque':
      return type.name
    case 'array':
      return `${formatPostgresType(type.element)}[]`
    case 'double':
      return 'double precision'
    case 'duration':
      return 'interval'
    default:
      return type.kind
  }
}

export function storedTypeOf(type: PostgresType): SqlType {
  switch (type.kind) {
    case 'integer':
    case 'duration':
      return BIGINT
    case 'numeric':
      return decimalType(INTEGER_DIGITS + type.scale, type.scale)
    case 'double':
    case 'real':
      return DOUBLE
    case 'boolean':
      return BOOLEAN
    case 'array':
      return arrayType(storedTypeOf(type.element))
    default:
      return STRING
  }
}

export function isTimeKind(kind: PostgresType['kind']): kind is TimeKind {
  return kind === 'date' || kind === 'timestamp' || kind === 'timestamptz'
}

export function isJsonType(type: PostgresType): boolean {
  return type.kind === 'opaque' && type.name.startsWith('json')
}

/** Returns whether the spaces at the end of a value have no meaning. A `bpchar` is a `character` of any length. */
export function isPaddedType(type: PostgresType): boolean {
  return type.kind === 'opaque' && /^(character|bpchar)/.test(type.name)
}
