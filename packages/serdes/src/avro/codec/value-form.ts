import { type AvroType, fullName, isNamed, type RecordType, type UnionType } from '../type.ts'
import { type LogicalType, logicalTypeOf } from './logical-type.ts'

/** How Avro values are represented in JavaScript. */
export interface ValueForm {
  /** The type of a `long`; `number` by default. A long that a number cannot hold exactly is then an error. */
  readonly longs?: 'number' | 'bigint'
  /**
   * Converts logical types: `date` and `timestamp-*` are a `Date`, a `decimal` is an exact string such as `'19.99'`, and a
   * `uuid` is a string. By default, values have their underlying type.
   */
  readonly logicalTypes?: boolean
}

export type ValueKind = 'null' | 'boolean' | 'number' | 'bigint' | 'string' | 'bytes' | 'date' | 'array' | 'object'

/**
 * Returns the logical type that the options convert. Times of day and local timestamps are not instants, so they stay
 * numbers.
 */
export function convertedTypeOf(type: AvroType, form: ValueForm): LogicalType | undefined {
  const logical = form.logicalTypes ? logicalTypeOf(type) : undefined
  return logical?.kind === 'time' || logical?.kind === 'local-timestamp' ? undefined : logical
}

export function kindOfType(type: AvroType, form: ValueForm): ValueKind {
  const logical = convertedTypeOf(type, form)
  if (logical !== undefined) return logical.kind === 'decimal' || logical.kind === 'uuid' ? 'string' : 'date'
  switch (type.kind) {
    case 'int':
    case 'float':
    case 'double':
      return 'number'
    case 'long':
      return form.longs ?? 'number'
    case 'enum':
      return 'string'
    case 'fixed':
      return 'bytes'
    case 'map':
    case 'record':
    case 'union':
      return 'object'
    default:
      return type.kind
  }
}

export function kindOfValue(value: unknown): string {
  if (typeof value !== 'object') return typeof value
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  if (ArrayBuffer.isView(value)) return 'bytes'
  return isDate(value) ? 'date' : 'object'
}

/** Tests for a Date, including one from another realm, as in Jest. */
export function isDate(value: unknown): value is Date {
  return (
    value instanceof Date || (typeof (value as Date | null)?.getTime === 'function' && tagOf(value) === '[object Date]')
  )
}

export function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value)
}

/**
 * Returns whether a union's non-null values are wrapped with their branch name, as in `{ long: 5 }`. They are if two
 * branches have the same JavaScript type.
 */
export function isWrapped({ branches }: UnionType, form: ValueForm): boolean {
  return new Set(branches.map((branch) => kindOfType(branch, form))).size < branches.length
}

export function branchName(branch: AvroType): string {
  return isNamed(branch) ? fullName(branch) : branch.kind
}

export interface Branch {
  readonly index: number
  readonly type: AvroType
  /** The value without its wrapper. */
  readonly value: unknown
  readonly isWrapped: boolean
}

/** Returns a function that finds the branch of a value. It does not check that the value is valid for that branch. */
export function branchFinder(union: UnionType, form: ValueForm): (value: unknown) => Branch | undefined {
  const { branches } = union
  const byName = new Map(branches.map((branch, index) => [branchName(branch), index]))
  const byKind = new Map<string, number>()
  const hasWrappers = isWrapped(union, form)
  for (const [index, branch] of branches.entries()) {
    if (!hasWrappers || branch.kind === 'null') byKind.set(kindOfType(branch, form), index)
    if (!hasWrappers && takesNumbersToo(branch, form) && !byKind.has('number')) byKind.set('number', index)
  }
  const wrappers = findWrapperNames(union)
  return (value) => {
    const kind = kindOfValue(value)
    const isWrapper = kind === 'object' && wrappers.length > 0 && wrappers.includes(Object.keys(value as object).join())
    const plain = isWrapper ? undefined : byKind.get(kind)
    if (plain !== undefined) return { index: plain, type: branches[plain]!, value, isWrapped: false }
    const [entry, another] = kind === 'object' ? Object.entries(value as object) : []
    const index = entry === undefined || another !== undefined ? undefined : byName.get(entry[0])
    return index === undefined ? undefined : { index, type: branches[index]!, value: entry![1], isWrapped: true }
  }
}

/**
 * Returns the branch names that a union's record would mistake for an ignored property. If all its fields have
 * defaults, `{ Address: { city } }` would be written as an empty address.
 */
export function findWrapperNames({ branches }: UnionType): string[] {
  const record = branches.find((branch) => branch.kind === 'record')
  if (record === undefined || !hasOnlyDefaults(record)) return []
  return branches.map(branchName).filter((name) => !record.fields.some((field) => field.name === name))
}

export function hasOnlyDefaults({ fields }: RecordType): boolean {
  return fields.every((field) => field.defaultValue !== undefined)
}

/** With `longs: 'bigint'`, an annotated long such as a timestamp still accepts a number, so that `Date.now()` can be written. */
export function takesNumbersToo(type: AvroType, form: ValueForm): boolean {
  return type.kind === 'long' && type.properties.size > 0 && kindOfType(type, form) === 'bigint'
}
