import type { KeyEncoding, Step } from '../catalog/query-plan.ts'
import { SqlError } from '../errors.ts'
import type { Expression } from '../syntax/expression.ts'
import { containsType, formatType, type SqlType } from '../types/sql-type.ts'
import { isSameExpression } from './columns.ts'
import type { KeyColumn, Relation } from './relation.ts'

export function isKeyColumn(column: KeyColumn, node: Expression): boolean {
  return column.equals.some((equal) => isSameExpression(equal, node))
}

/** Returns whether the record key consists of exactly these expressions, in this order. */
export function isKeyedBy({ key }: Relation, expressions: readonly Expression[]): boolean {
  return key.length === expressions.length && key.every((column, index) => isKeyColumn(column, expressions[index]!))
}

/** Returns whether one of the expressions by which a relation is keyed equals the key only in the matches of a join. */
export function hasOptionalKey({ key }: Relation, expressions: readonly Expression[]): boolean {
  return key.some(({ optionals }, index) => optionals?.some((node) => isSameExpression(node, expressions[index]!)))
}

/** Returns whether equal keys have the same bytes under two encodings. */
export function isSameEncoding(a: KeyEncoding, b: KeyEncoding): boolean {
  const describe = ({ part }: KeyEncoding) => {
    if (part === undefined) return undefined
    const { name, delimiter, nullableRepresentation } = part.format
    // A JSON key with several columns contains their names, so two such keys have equal bytes only if the names match.
    return JSON.stringify([
      name,
      delimiter ?? ',',
      nullableRepresentation,
      part.columns.length > 1 ? part.columns.map((column) => column.name) : [],
    ])
  }
  return describe(a) === describe(b)
}

/** Returns a relation's step with its records moved to the partitions that their keys have under an encoding. */
export function repartition(step: Step, relation: Relation, name: string, key: KeyEncoding): Step {
  if (relation.type === 'STREAM') return { kind: 'repartition', input: step, name, key }
  const { width } = relation
  // Repartition a source table before materializing it, so that it needs only one store.
  if (step.kind === 'toTable') return { ...step, input: { kind: 'repartition', input: step.input, name, key }, key }
  return {
    kind: 'toTable',
    input: { kind: 'repartition', input: { kind: 'toStream', input: step }, name, key },
    name,
    key,
    width,
  }
}

/** Rejects a key that contains a map, because equal maps can have different bytes. */
export function checkKeyType(type: SqlType, { position }: Expression): void {
  if (!containsType(type, ({ kind }) => kind === 'MAP')) return
  throw new SqlError(
    'format-unsupported-schema',
    `A key cannot contain a map, but this expression has the type ${formatType(type)}.`,
    { position },
  )
}
