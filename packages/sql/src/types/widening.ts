/** The rules by which a type converts to a wider one without a CAST. */
import type { DecimalType } from './decimal-math.ts'
import { arrayType, type Field, isSameType, jsonRoleOf, mapType, type SqlType, STRING, structType } from './sql-type.ts'

const NUMBER_KINDS: readonly SqlType['kind'][] = ['INTEGER', 'BIGINT', 'DECIMAL', 'DOUBLE']

/** Returns the position of a number type in the order of widening, or -1 for other types. */
export function numberRankOf(type: Pick<SqlType, 'kind'>): number {
  return NUMBER_KINDS.indexOf(type.kind)
}

export function isNumberType(type: SqlType): boolean {
  return numberRankOf(type) >= 0
}

export function isTimeType({ kind }: Pick<SqlType, 'kind'>): boolean {
  return kind === 'DATE' || kind === 'TIME' || kind === 'TIMESTAMP'
}

export function isContainerType({ kind }: SqlType): boolean {
  return kind === 'ARRAY' || kind === 'MAP' || kind === 'STRUCT'
}

/** Returns the smallest DECIMAL that holds every value of an INTEGER, BIGINT or DECIMAL. */
export function asDecimalType(type: SqlType): DecimalType {
  if (type.kind === 'DECIMAL') return type
  return { kind: 'DECIMAL', precision: type.kind === 'INTEGER' ? 10 : 19, scale: 0 }
}

/** Returns the narrowest type to which two types both widen. Two structs widen to one that has the fields of both. */
export function findWiderType(a: SqlType, b: SqlType): SqlType | undefined {
  if (a === b) return a
  if (isNumberType(a) && isNumberType(b)) {
    const wider = numberRankOf(a) >= numberRankOf(b) ? a : b
    if (wider.kind !== 'DECIMAL') return wider
    const [left, right] = [asDecimalType(a), asDecimalType(b)]
    const scale = Math.max(left.scale, right.scale)
    const precision = scale + Math.max(left.precision - left.scale, right.precision - right.scale)
    return { kind: 'DECIMAL', precision, scale }
  }
  if (a.kind === 'ARRAY' && b.kind === 'ARRAY') {
    const element = findWiderType(a.element, b.element)
    return element && arrayType(element)
  }
  if (a.kind === 'MAP' && b.kind === 'MAP') {
    const key = findWiderType(a.key, b.key)
    const value = findWiderType(a.value, b.value)
    return key && value && mapType(key, value)
  }
  if (a.kind === 'STRUCT' && b.kind === 'STRUCT') {
    return mergeFields(a.fields, b.fields, (type, index) => findWiderType(type, b.fields[index]!.type))
  }
  if (a.kind !== b.kind) return undefined
  return jsonRoleOf(a) === jsonRoleOf(b) ? a : STRING
}

/** Returns a struct with the fields of two lists. `merge` is called with the index in `added` of each shared field. */
export function mergeFields(
  fields: readonly Field[],
  added: readonly Field[],
  merge: (type: SqlType, index: number) => SqlType | undefined,
): SqlType | undefined {
  const types = new Map(fields.map(({ name, type }) => [name, type]))
  for (const [index, field] of added.entries()) {
    const existing = types.get(field.name)
    const type = existing === undefined ? field.type : merge(existing, index)
    if (type === undefined) return undefined
    types.set(field.name, type)
  }
  return structType(Array.from(types, ([name, type]) => ({ name, type })))
}

export function canWiden(from: SqlType, to: SqlType): boolean {
  const wider = findWiderType(to, from)
  return wider !== undefined && isSameType(wider, to)
}
