import type { BoundAggregate, BoundExpression, BoundTableFunction } from '../expressions/bind.ts'
import type { RecordPart } from '../formats/record-part.ts'
import type { Frame } from '../syntax/expression.ts'
import type { JoinType, JoinWindow, WindowType } from '../syntax/query.ts'
import type { SortOrder } from '../types/sort-order.ts'
import type { SqlType } from '../types/sql-type.ts'
import { isContainerType } from '../types/widening.ts'
import type { KeyWindow, Source, Startup } from './source.ts'

// Plans are stored in the command topic and replayed by later releases, so the meaning of a field must never change.

/**
 * How keys are serialized in stores and repartition topics: with Ottla's own row encoding, or in the format of a source
 * topic. The second keeps records in the partitions that the source's producers chose.
 */
export interface KeyEncoding {
  readonly part?: RecordPart | undefined
  readonly window?: KeyWindow | undefined
}

export interface AggregateWindow {
  readonly type: WindowType
  readonly sizeMs: number
  readonly advanceMs: number
  readonly graceMs: number
  readonly retentionMs: number
}

export interface SortKey extends SortOrder {
  readonly expression: BoundExpression
  readonly type: SqlType
}

/** The time at which a step acts on a row: when the watermark has passed `time` by more than the grace period. */
export interface Timing {
  readonly time: BoundExpression
  readonly graceMs: number
}

/** The arguments of TUMBLE, HOP or CUMULATE on processing time. */
export type ClockWindows = readonly [sizeMs: number, stepMs: number, offsetMs: number, isCumulative: boolean]

/** Aggregates over rows that have only the positions `fields` of a step's input. */
export interface Aggregates {
  readonly fields: readonly number[]
  readonly aggregates: readonly BoundAggregate[]
}

/** A window function such as RANK or LAG, or an aggregate, over the sorted rows of a partition. */
export type WindowCall = { readonly frame: Frame } & (
  | { readonly name: WindowFunction; readonly operands: readonly BoundExpression[] }
  | { readonly aggregate: BoundAggregate }
)

export type WindowFunction =
  'ROW_NUMBER' | 'RANK' | 'DENSE_RANK' | 'PERCENT_RANK' | 'CUME_DIST' | 'NTILE' | 'LAG' | 'FIRST_VALUE' | 'LAST_VALUE'

/** A step that moves each row to the task of its `partitionBy` values. Its results have no key. */
interface Partitioned {
  readonly input: Step
  readonly name: string
  readonly partitionBy: readonly BoundExpression[]
}

/** Only the steps of `findGrowingStore` can have a time to live. */
interface Expiring {
  /** The state of a key is forgotten when the wall clock has advanced this far since its last update. */
  readonly ttlMs?: number | undefined
}

/** Where a query starts to read a topic if it has no committed offsets. */
export type StartPosition = { readonly timestamp: number } | { readonly offset: number }

/**
 * One operation of a query. Its output is a stream or a table of records that have a key and a row. Expressions read
 * only the row, which has copies of the key columns that they need. `name` prefixes a step's stores and internal topics.
 */
export type Step = Expiring & Operation

type Operation =
  // The rows of `source` have the source's value columns.
  | {
      readonly kind: 'source'
      readonly source: Source
      readonly start?: StartPosition | undefined
      /** True if the plan assumes that a key can be in any partition of the topic. */
      readonly isScattered?: boolean | undefined
      /** True if the query is to copy all fields of the records' values, so that a field without a column is a gap. */
      readonly copiesAll?: true | undefined
      /** Set in every query of Flink's dialect. Unlike `start`, `startup` is not followed by a filter. */
      readonly flink?: { readonly startup?: Startup | undefined } | undefined
    }
  // `read` builds rows from a record's key, value, headers and metadata. `fields` are positions in the source's full row.
  | {
      readonly kind: 'read'
      readonly input: Step
      readonly source: RowSource
      readonly fields: readonly number[]
      /** True if ROWTIME is the timestamp that the record has in its topic, although the source has a TIMESTAMP column. */
      readonly hasTopicTime?: boolean | undefined
    }
  // `stamp` sets the timestamp of each record that has a row, unless the time is null.
  | { readonly kind: 'stamp'; readonly input: Step; readonly time: BoundExpression }
  | {
      readonly kind: 'filter'
      readonly input: Step
      readonly condition: BoundExpression
      /** True if the query has emitted rows of this table under another condition. */
      readonly isReplaced?: boolean | undefined
    }
  | { readonly kind: 'project'; readonly input: Step; readonly expressions: readonly BoundExpression[] }
  // `flatten` appends one result of each table function to a copy of the row.
  | { readonly kind: 'flatten'; readonly input: Step; readonly functions: readonly BoundTableFunction[] }
  | {
      readonly kind: 'rekey'
      readonly input: Step
      readonly keys: readonly BoundExpression[]
      /** The new key of a record without a value, as expressions over its old key. An entry is null if it needs the value. */
      readonly keysWithoutValue?: readonly (BoundExpression | null)[] | undefined
      /** True if the whole key is null when one of its columns is. */
      readonly isStrict: boolean
      /** True if a key whose only column is null stays a key. */
      readonly keepsNulls?: boolean | undefined
    }
  | { readonly kind: 'repartition'; readonly input: Step; readonly name: string; readonly key: KeyEncoding }
  // `gather` repartitions a table's records. Of a key in several partitions, it passes those of the one written last.
  | { readonly kind: 'gather'; readonly input: Step; readonly name: string; readonly key: KeyEncoding }
  | { readonly kind: 'toStream'; readonly input: Step }
  // A stored row that is shorter than `width` was written before columns were added, and is padded with nulls.
  | {
      readonly kind: 'toTable'
      readonly input: Step
      readonly name: string
      readonly key: KeyEncoding
      readonly width: number
    }
  // The rows of `aggregate` have the grouping columns, the results, and the start and end of the window.
  | {
      readonly kind: 'aggregate'
      readonly input: Step
      readonly name: string
      /** Undefined if the records are already partitioned by the grouping columns. */
      readonly groupBy: readonly BoundExpression[] | undefined
      /** The grouping columns, if they can be null in a record with a key: those of an outer join's optional side. */
      readonly guard?: readonly BoundExpression[] | undefined
      readonly key: KeyEncoding
      /** The positions of the input that the aggregates read. Only these pass through the repartition topic. */
      readonly fields: readonly number[]
      readonly aggregates: readonly BoundAggregate[]
      readonly window?: AggregateWindow | undefined
      readonly isFinal: boolean
      /** True if the store has one entry for each advance of the hopping window, instead of one for each window. */
      readonly isSliced?: true | undefined
      /** True if each argument of the aggregates of `canCountValues` has an entry of its own in the store. */
      readonly countsValues?: true | undefined
      /** True if null forms a group. */
      readonly keepsNulls?: boolean | undefined
    }
  // The rows of `join` have the left row, the right row, and `keyWidth` columns of the key.
  | {
      readonly kind: 'join'
      readonly name: string
      readonly type: JoinType
      readonly left: Step
      readonly right: Step
      readonly leftWidth: number
      readonly rightWidth: number
      readonly key: KeyEncoding
      readonly keyWidth: number
      /** True if the key has several columns, and matches nothing while one of them is null. */
      readonly hasPartialKeys?: boolean | undefined
      /** Expressions over the left row. If one is null, the row matches nothing, whatever its key. */
      readonly leftGuard?: readonly BoundExpression[] | undefined
      readonly within?: JoinWindow | undefined
      /** The right table's key as expressions over the left row, in a foreign-key join. */
      readonly foreignKey?: readonly BoundExpression[] | undefined
      /** A further condition of a left join. If it fails, the right side counts as missing. */
      readonly condition?: BoundExpression | undefined
      /** A stream-table join keeps the versions of its table up to this time, for the records that are as old. */
      readonly historyUntilMs?: number | undefined
      /** True for a stream-table join that wants the current rows, and so reads the table's backlog first. */
      readonly isLookup?: boolean | undefined
      /** Joins the version of this time. `right` is the stream of a table's updates, and `foreignKey` finds their key. */
      readonly asOf?: Timing | undefined
    }
  // `regularJoin` keeps all rows of both sides, which can be streams or tables. Its rows have the left and the right row.
  // An inner join of streams is a stream. Any other is a table, whose key only tells its rows apart.
  | {
      readonly kind: 'regularJoin'
      readonly name: string
      readonly type: JoinType
      readonly left: Step
      readonly right: Step
      readonly leftWidth: number
      readonly rightWidth: number
      /** Two rows can match if these are equal and not null. */
      readonly leftKeys: readonly BoundExpression[]
      readonly rightKeys: readonly BoundExpression[]
      /** A further condition over the joined row. It must not be volatile. */
      readonly condition?: BoundExpression | undefined
    }
  // `upsert` gives each row of a changelog a key. It removes the row from a record whose position `flag` is true.
  | { readonly kind: 'upsert'; readonly input: Step; readonly keys: readonly number[]; readonly flag: number }
  // `retract` makes a table of a changelog without a key. A flagged row deletes one that is equal at the positions `by`.
  | {
      readonly kind: 'retract'
      readonly input: Step
      readonly name: string
      readonly by: readonly number[]
      readonly flag: number
    }
  // `copy` keeps the table of a source that is `synced`. Its key only tells its rows apart.
  | { readonly kind: 'copy'; readonly input: Step; readonly name: string }
  // `oneRow` is a table with one row, which arrives with the first record of a source that is `synced`. With a zone, the
  // row has the current date there.
  | { readonly kind: 'oneRow'; readonly input: Step; readonly name: string; readonly zone?: string | undefined }
  // `window` appends the results of its calls to the first `width` values of a table's rows. Its key only tells them apart.
  | (Partitioned & {
      readonly kind: 'window'
      readonly orderBy: readonly SortKey[]
      readonly calls: readonly WindowCall[]
      readonly width: number
    })
  // `toChangelog` emits the old and then the new row of each update of a table, and appends whether it is the old one.
  | { readonly kind: 'toChangelog'; readonly input: Step }
  // The key of a `union` of tables has the index of a row's input, and its key there.
  | { readonly kind: 'union'; readonly inputs: readonly Step[]; readonly isTable?: true }
  // `deduplicate` passes the first record for each value of `by`.
  | {
      readonly kind: 'deduplicate'
      readonly input: Step
      readonly name: string
      readonly by: readonly BoundExpression[]
      readonly withinMs?: number | undefined
      /** True if a duplicate restarts the time to live. */
      readonly isRenewed?: boolean | undefined
    }
  // `rank` keeps the first rows of each partition in a table, and appends each row's rank.
  | {
      readonly kind: 'rank'
      readonly input: Step
      readonly name: string
      readonly partitionBy: readonly BoundExpression[]
      readonly orderBy: readonly SortKey[]
      readonly count: number
      /** True if null forms a partition. */
      readonly keepsNulls?: boolean | undefined
      /** True if a row of a stream replaces an equal one. It needs a count of 1. */
      readonly prefersLater?: boolean | undefined
    }
  // `sort` emits rows in time order. It appends each row's rank within its time and partition, and keeps `count` ranks.
  | (Partitioned & {
      readonly kind: 'sort'
      readonly timing: Timing
      readonly orderBy: readonly SortKey[]
      readonly count?: number | undefined
    })
  // `close` aggregates the rows of each time and partition, and emits one row for them, with the layout of `aggregate`.
  // With `windows` instead of a timing, a row belongs to the windows in which it arrives, and the wall clock closes them.
  | (Partitioned &
      Aggregates & {
        readonly kind: 'close'
        readonly timing?: Timing
        readonly windows?: ClockWindows
        /** A row that has true at this position is subtracted. */
        readonly flag?: number | undefined
        readonly zone?: string | undefined
      })
  // `over` appends the aggregates of each row's frame. Without a timing, the rows are in the order of their arrival.
  | (Partitioned & Aggregates & { readonly kind: 'over'; readonly timing?: Timing | undefined; readonly frame: Frame })
  // `firstSeen` appends, for each of `values`, whether it is new in its partition. A timing limits that to one time.
  | (Partitioned & {
      readonly kind: 'firstSeen'
      readonly values: readonly BoundExpression[]
      readonly timing?: Timing | undefined
    })
  // `materialize` keeps a table in a store, so that pull queries can read it or later steps can retract its rows.
  | {
      readonly kind: 'materialize'
      readonly input: Step
      readonly name: string
      readonly key: KeyEncoding
      readonly width: number
    }

/** The steps of one kind. */
export type StepOf<K extends Step['kind']> = Extract<Step, { readonly kind: K }>

/** The part of a source that determines the layout of its rows. A subquery has one too. */
export type RowSource = Pick<Source, 'columns' | 'window'>

/** The plan of a persistent query. The rows of its last step have the value columns of `target`. */
export interface QueryPlan {
  readonly step: Step
  /** The stream or table that the query computes. */
  readonly target: Source
  /** False for a SOURCE TABLE, whose query only fills a store. */
  readonly writesTopic: boolean
  /** False if the partition of a key in the query's store cannot be computed, so that a lookup must try all of them. */
  readonly isRoutable: boolean
}

export function inputsOf(step: Step): readonly Step[] {
  if (step.kind === 'source') return []
  return 'left' in step ? [step.left, step.right] : step.kind === 'union' ? step.inputs : [step.input]
}

/** Returns a step and all steps before it. */
export function listSteps(step: Step): Step[] {
  return [step, ...inputsOf(step).flatMap(listSteps)]
}

/** Returns whether a step's output is a table rather than a stream. */
export function isTableStep(step: Step): boolean {
  if (step.kind === 'filter' || step.kind === 'project') return isTableStep(step.input)
  if (step.kind === 'join') return isTableStep(step.left)
  if (step.kind === 'union') return step.isTable === true
  if (step.kind === 'regularJoin') return step.type !== 'INNER' || inputsOf(step).some(isTableStep)
  return ['toTable', 'aggregate', 'rank', 'materialize', 'retract', 'copy', 'oneRow', 'window'].includes(step.kind)
}

export function listStreamTableJoins(last: Step): StepOf<'join'>[] {
  return listSteps(last).flatMap((step) =>
    step.kind === 'join' && !step.isLookup && !isTableStep(step) && isTableStep(step.right) ? step : [],
  )
}

/** Returns the `historyUntilMs` that all stream-table joins of a plan share. */
export function findHistoryEnd(last: Step): number | undefined {
  return listStreamTableJoins(last)[0]?.historyUntilMs
}

/** Returns whether a step writes its input to a repartition topic. */
export function repartitions(step: Step): boolean {
  return (
    ['repartition', 'gather', 'deduplicate', 'regularJoin'].includes(step.kind) ||
    'partitionBy' in step ||
    (step.kind === 'join' && step.asOf !== undefined) ||
    (step.kind === 'aggregate' && step.groupBy !== undefined)
  )
}

/** Returns the steps that compute the tables whose current rows a plan looks up. */
export function listLookedUp(last: Step): Step[] {
  return listSteps(last).flatMap((step) => (step.kind === 'join' && step.isLookup ? listSteps(step.right) : []))
}

export function isFlinkPlan(last: Step): boolean {
  return listSteps(last).some((step) => step.kind === 'source' && step.flink !== undefined)
}

/** Returns whether a step keeps rows until the watermark has passed a time in them. */
export function hasTiming(step: Step): boolean {
  return step.kind === 'join' ? step.asOf !== undefined : 'timing' in step && step.timing !== undefined
}

export function isRepartitioned(last: Step): boolean {
  return listSteps(last).some(repartitions)
}

/** Returns whether the result of a stream's aggregate depends on the order of its rows. A table's rows have no order. */
export function aggregatesByArrival({ aggregates, input }: StepOf<'aggregate'>): boolean {
  return !isTableStep(input) && aggregates.some(({ name }) => /_BY_OFFSET$|^FLINK\.|^COLLECT_(LIST|SET)$/.test(name))
}

/** Returns whether an aggregate has a small state, and the same result in any order. A sum of doubles does not. */
export function isMergedExactly({ name, operands }: BoundAggregate): boolean {
  const kind = operands[0]?.type?.kind
  if (name === 'MIN' || name === 'MAX') return kind !== 'STRING' && kind !== 'BYTES'
  return name === 'COUNT' || ((name === 'SUM' || name === 'AVG') && kind !== 'DOUBLE')
}

/** Returns the store in which a step has an entry for each row or key that it has seen, and that no watermark empties. */
export function findGrowingStore(step: Step): string | undefined {
  switch (step.kind) {
    case 'regularJoin':
    case 'window':
      return `${step.name}-rows`
    case 'aggregate':
      return step.window ? undefined : `${step.name}-state`
    case 'deduplicate':
      return step.withinMs === undefined ? `${step.name}-seen` : undefined
    case 'firstSeen':
      return step.timing ? undefined : `${step.name}-seen`
    case 'rank':
      return `${step.name}-candidates`
    case 'over':
      return `${step.name}-frames`
    default:
      return undefined
  }
}

/** Returns whether an aggregate over distinct arguments can follow the removal of one without reading the others. */
export function canCountValues({ name, isDistinct, type }: BoundAggregate): boolean {
  return isDistinct === true && ['MIN', 'MAX', 'COUNT', 'SUM', 'AVG'].includes(name) && !isContainerType(type)
}
