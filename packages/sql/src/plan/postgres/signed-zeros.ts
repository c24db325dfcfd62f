/**
 * A float keeps the sign of its zero, which its text shows. PostgreSQL takes 0 and -0 for equal, but the engine groups,
 * joins and sorts by their bytes. Each key therefore drops the sign, and a group shows the values of one of its rows.
 */
import { POSTGRES_PREFIX } from '../../functions/postgres/index.ts'
import { callOf, type Expression, integerOf, stringOf } from '../../syntax/expression.ts'
import type { PostgresType } from '../../types/postgres-type.ts'
import { BIGINT } from '../../types/sql-type.ts'
import { plainCast } from '../flink/casts.ts'

const DROP_ZERO_SIGNS = `${POSTGRES_PREFIX}DROP_ZERO_SIGNS`

export function hasFloats(type: PostgresType): boolean {
  return type.kind === 'array' ? hasFloats(type.element) : type.kind === 'double' || type.kind === 'real'
}

/** Returns an expression that has the same bytes for all values that are equal in PostgreSQL. */
export function toKey(node: Expression, type: PostgresType): Expression {
  return hasFloats(type) ? callOf(DROP_ZERO_SIGNS, node) : node
}

/** Returns the value that `toKey` was given. */
export function valueOfKey(key: Expression): Expression {
  return key.kind === 'call' && key.name === DROP_ZERO_SIGNS ? key.arguments[0]! : key
}

/** Returns the values of those keys that drop a sign. */
export function listFloats(keys: readonly Expression[]): Expression[] {
  return keys.map(valueOfKey).filter((value, index) => value !== keys[index])
}

/** Returns an aggregate with the value of one row of a group. All calls with the same `floats` choose the same row. */
export function pickFromGroup(value: Expression, floats: readonly Expression[]): Expression {
  const signs = floats.map((node) => callOf(`${POSTGRES_PREFIX}ZERO_SIGNS`, node))
  const values = callOf(`${POSTGRES_PREFIX}COLLECT`, value, stringOf('[]'), { kind: 'boolean', value: true }, ...signs)
  return callOf(`${POSTGRES_PREFIX}ELEMENT`, values, plainCast(integerOf(1), BIGINT))
}

/** Returns the value that a group shows for each of its keys. */
export function showKeys(keys: readonly Expression[]): Expression[] {
  const floats = listFloats(keys)
  return keys.map((key) => (valueOfKey(key) === key ? key : pickFromGroup(valueOfKey(key), floats)))
}
