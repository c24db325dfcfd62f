/** The syntax tree of Flink's dialect. Views and the subqueries of WITH are already in the places that name them. */
import type { Position } from '../../errors.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { Expression, Ordering } from '../expression.ts'
import type { JoinType, SelectItem } from '../query.ts'

export interface FlinkQuery {
  readonly position: Position
  readonly selects: readonly [FlinkSelect, ...FlinkSelect[]]
  /** How many of the leading SELECTs are joined by a UNION that removes duplicates. */
  readonly distinctCount: number
  readonly orderBy: readonly Ordering[]
  readonly limit: number | undefined
  /** Only the query of a live view has these. With an operator, it has two SELECTs. */
  readonly offset?: number | undefined
  readonly operator?: 'INTERSECT' | 'EXCEPT' | undefined
}

/** The name of the source of a live view's SELECT without FROM. No table can have it. */
export const ONE_ROW = ''
/** The option of that source with which its row has the current date. Its value is the time zone. */
export const DATE_ZONE_OPTION = 'zone'

export interface FlinkSelect {
  readonly position: Position
  readonly isDistinct: boolean
  /** Only the query of a live view has it. */
  readonly distinctOn?: readonly Expression[]
  readonly items: readonly Exclude<SelectItem, { readonly kind: 'allFields' }>[]
  readonly from: FlinkRelation
  readonly joins: readonly (FlinkJoin | Unnest)[]
  readonly where: Expression | undefined
  readonly groupBy: readonly Expression[]
  readonly having: Expression | undefined
  /** The expressions of the WINDOW clause, even if no call uses them. Only a live view has them. */
  readonly windowKeys?: readonly Expression[]
}

interface Aliased {
  readonly position: Position
  readonly alias: string | undefined
  /** The new names of the columns, as in `t (a, b)`. */
  readonly columnNames?: readonly string[] | undefined
  /** Only a live view has it, because PostgreSQL applies each JOIN before a comma. */
  readonly isAfterComma?: true
}

export type FlinkRelation = Aliased &
  (
    | { readonly kind: 'source'; readonly name: string; readonly options: readonly TableOption[] }
    | { readonly kind: 'subquery'; readonly query: FlinkQuery; readonly isLateral?: true }
    | { readonly kind: 'windows'; readonly input: FlinkRelation; readonly windows: Windows }
  )

export const WINDOW_FUNCTIONS = ['TUMBLE', 'HOP', 'CUMULATE', 'SESSION'] as const

/** A call of a window function, in FROM or in GROUP BY. */
export interface Windows {
  readonly position: Position
  readonly type: (typeof WINDOW_FUNCTIONS)[number]
  readonly time: Expression
  /** The size of the largest window, or the gap between sessions. */
  readonly sizeMs: number
  /** The time between the ends of two windows. */
  readonly stepMs: number
  readonly offsetMs: number
  /** The PARTITION BY of the table function SESSION. */
  readonly partitionBy?: readonly Expression[] | undefined
}

export interface FlinkJoin {
  readonly kind: 'join'
  readonly position: Position
  readonly type: JoinType
  readonly relation: FlinkRelation
  /** The time after FOR SYSTEM_TIME AS OF. */
  readonly asOf: Expression | undefined
  readonly on: Expression | undefined
  readonly using: readonly string[]
}

export interface Unnest extends Aliased {
  readonly kind: 'unnest'
  readonly collection: Expression
  readonly isLeft: boolean
}

/** An entry of the WITH clause of a table, or of an OPTIONS hint. */
export interface TableOption {
  readonly name: string
  readonly value: string
  readonly position: Position
}

export type TableColumn = { readonly name: string; readonly position: Position } & (
  | { readonly kind: 'physical'; readonly type: SqlType; readonly isNotNull?: boolean; readonly typeName?: string }
  | { readonly kind: 'metadata'; readonly type: SqlType; readonly key: string; readonly isVirtual: boolean }
  | { readonly kind: 'computed'; readonly expression: Expression }
)

export interface TableDefinition {
  readonly columns: readonly TableColumn[]
  readonly primaryKey: readonly string[]
  readonly watermark: { readonly column: string; readonly expression: Expression } | undefined
  readonly options: readonly TableOption[]
  /** The number of partitions in DISTRIBUTED INTO n BUCKETS. */
  readonly buckets: number | undefined
  readonly partitionedBy?: readonly string[] | undefined
}

interface Creation {
  readonly name: string
  readonly ifNotExists: boolean
  readonly isTemporary: boolean
}

/** `reads` has the streams and tables whose columns a statement can show. */
export type FlinkStatement = { readonly reads: readonly string[] } & (
  | { readonly kind: 'flinkQuery'; readonly select: FlinkQuery }
  | {
      readonly kind: 'flinkInsert'
      readonly target: string
      readonly columns: readonly string[] | undefined
      readonly select: FlinkQuery
    }
  | {
      readonly kind: 'flinkValues'
      readonly target: string
      readonly columns: readonly string[] | undefined
      readonly rows: readonly (readonly Expression[])[]
    }
  | (Creation & { readonly kind: 'flinkTable'; readonly table: TableDefinition; readonly select?: FlinkQuery })
  | (Creation & { readonly kind: 'createView'; readonly orReplace: boolean; readonly view: FlinkRelation })
  | { readonly kind: 'dropView'; readonly name: string; readonly ifExists: boolean }
  | { readonly kind: 'showViews' }
  | { readonly kind: 'resetAll' }
  // The start or the end of a statement set, whose INSERT statements run as separate queries. It does nothing.
  | { readonly kind: 'statementSet' }
)
