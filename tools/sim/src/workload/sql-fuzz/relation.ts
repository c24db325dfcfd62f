import type { SeededRandom } from '@ottla/platform/simulated'
import { type Code, code, type Expression, typed } from './expressions.ts'
import { FIRST_MS, ROUND_COUNT, ROUND_MS, type Source } from './input.ts'
import type { Column, Type } from './values.ts'

/** The shapes of queries that have had faults, and that chance alone hardly ever draws. */
export const RARE_SHAPES = [
  'window-after-final-results',
  'window-on-key-of-outer-join',
  'outer-join-returns-to-its-task',
  'window-after-query',
  'window-after-query-that-holds-results',
  'join-with-table-of-query',
  'deduplication-of-old-copies',
] as const
export type RareShape = (typeof RARE_SHAPES)[number]

export function listShapes(
  found: Partial<Record<RareShape, boolean | undefined>>,
  { shapes = [] }: Traits,
): RareShape[] {
  return RARE_SHAPES.filter((shape) => found[shape] || shapes.includes(shape))
}

/** The facts that decide which operations on some rows have exactly one right result. */
export interface Traits {
  readonly type: 'STREAM' | 'TABLE'
  /** True if the row times are defined, and the promise that no row is late applies to them. */
  readonly isTimed: boolean
  /** The longest chain of steps that emit only when a window closes. Each needs one more round of input. */
  readonly holds: number
  /** The size of the window after the columns of a record key. */
  readonly windowBytes: number
  readonly inputs: readonly Relation[]
  /** The rare shapes that its own clauses have. */
  readonly shapes?: readonly RareShape[] | undefined
}

/** A source or a query. In SQLite it is a view that also has the row time `rt`, and for a source the position `seq`. */
export interface Relation extends Traits, Code {
  readonly name: string
  /** The key columns come first. */
  readonly columns: readonly Column[]
  readonly keyWidth: number
  readonly source?: Source
  /** True if a persistent query of its own computes it, rather than a subquery. */
  readonly hasTopic?: boolean
  /** The query with another WHERE or HAVING. */
  readonly replacement?: string | undefined
  /** True if it has windows that pull queries can no longer see. */
  readonly expires?: boolean
  readonly isFinal?: boolean
}

/** A FROM clause. */
export interface From extends Traits, Code {
  readonly scope: readonly Expression[]
  readonly key: readonly Expression[]
  /** The expressions of both sides of the last join. A planner may take them for the key, even if they are null. */
  readonly joinedOn?: readonly (readonly Expression[])[]
  /** The expressions of the side that an outer join may leave null. */
  readonly optionalKey?: readonly Expression[]
  /** True if the last join is an outer join of two sources on their keys, so that it runs in the tasks that read them. */
  readonly holdsInPlace?: boolean
  /** SQLite's expression for the row time. */
  readonly time: string
  /** A time in the same round as the row time. */
  readonly roundTime: Code
  readonly where: Code
}

export interface Drawing {
  readonly random: SeededRandom
  readonly keyType: Type
  readonly disorderMs: number
  readonly sources: readonly Source[]
  nextName(prefix: string): string
}

export function readSource(source: Source): Relation {
  const { name, kind, columns } = source
  const traits = { isTimed: kind === 'stream', holds: 0, windowBytes: 0, inputs: [] }
  return { ...traits, ...code``, type: kind === 'stream' ? 'STREAM' : 'TABLE', name, columns, keyWidth: 1, source }
}

export function selectFrom(relation: Relation, alias: string, isRepeated = false): From {
  const { name, source, hasTopic, isFinal, holds, windowBytes } = relation
  const scope = relation.columns.map((column) => typed(column.type, code`${alias}.${column.name}`))
  const sql = isRepeated ? `(SELECT * FROM ${name})` : source || hasTopic ? name : `(${relation.sql})`
  return {
    ...code`${{ sql, lite: name }} ${alias}`,
    holds,
    windowBytes,
    scope,
    type: isFinal ? 'STREAM' : relation.type,
    isTimed: relation.isTimed,
    inputs: [relation],
    key: scope.slice(0, relation.keyWidth),
    time: `${alias}.rt`,
    roundTime: { sql: `${alias}.ROWTIME`, lite: `${alias}.rt` },
    where: code``,
  }
}

/** Returns the time before which a later round of input is certain to close the windows of a step. */
export function closedUntil(holds: number): number {
  return FIRST_MS + (ROUND_COUNT - holds) * ROUND_MS
}

export function and(a: Code, b: Code): Code {
  return a.sql === '' ? b : b.sql === '' ? a : code`${a} AND ${b}`
}

/** Returns a relation after everything that it reads. */
export function listRelations(relation: Relation): Relation[] {
  const all = [...relation.inputs.flatMap(listRelations), relation]
  return [...new Map(all.map((one) => [one.name, one])).values()]
}
