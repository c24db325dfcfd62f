/** Builds the parts of the engine's query. Its relations have the columns `c0`, `c1` and so on. */
import type { Position } from '../../errors.ts'
import type { Expression } from '../../syntax/expression.ts'
import { selectAll } from '../../syntax/flink/parse-query.ts'
import type { FlinkJoin, FlinkRelation, FlinkSelect } from '../../syntax/flink/tree.ts'
import { queryOf } from '../../syntax/postgres/parse-query.ts'
import type { JoinType } from '../../syntax/query.ts'
import type { PostgresType } from '../../types/postgres-type.ts'
import { allOf } from '../flink/rows.ts'
import { columnName } from './scope.ts'
import { showKeys, toKey } from './signed-zeros.ts'
import { TRUE } from './typed.ts'

/** A SELECT without its list. */
export type Clauses = Omit<FlinkSelect, 'items' | 'joins'> & { readonly joins: readonly FlinkJoin[] }

export function columnOf(source: string, index: number, position?: Position): Expression {
  return { kind: 'column', source, name: columnName(index), position }
}

export function selectOf(clauses: Clauses, values: readonly Expression[]): FlinkSelect {
  const { position } = clauses
  return {
    ...clauses,
    items: values.map((expression, index) => ({ kind: 'expression', expression, alias: columnName(index), position })),
  }
}

export function relationOf(clauses: Clauses, values: readonly Expression[], alias: string): FlinkRelation {
  return { kind: 'subquery', query: queryOf(selectOf(clauses, values)), alias, position: clauses.position }
}

export function clausesOver(from: FlinkRelation, others?: Partial<Clauses>): Clauses {
  return { ...selectAll(from), joins: [], ...others }
}

/** Groups the rows of a relation by its first columns, which have the types. */
export function selectGroups(from: FlinkRelation, types: readonly PostgresType[], having?: Expression): FlinkSelect {
  const groupBy = types.map((type, index) => toKey(columnOf(from.alias!, index), type))
  return selectOf(clausesOver(from, { groupBy, having }), showKeys(groupBy))
}

export function joinOf(type: JoinType, relation: FlinkRelation, conditions: readonly Expression[]): FlinkJoin {
  return {
    kind: 'join',
    type,
    relation,
    on: allOf(conditions) ?? TRUE,
    using: [],
    asOf: undefined,
    position: relation.position,
  }
}
