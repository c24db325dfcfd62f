import { containsType, mayBeUnset, type SqlType, structType } from '../types/sql-type.ts'
import { findHistoryEnd, isFlinkPlan, listSteps, type QueryPlan, type Step } from './query-plan.ts'
import type { Source, View } from './source.ts'

/** A query that runs until it is terminated. */
export interface PersistentQuery {
  readonly id: string
  readonly statement: string
  readonly plan: QueryPlan
  /** The settings that the query's request overrode. */
  readonly settings: Readonly<Record<string, string>>
  /** The names of the streams and tables that it reads. */
  readonly sources: readonly string[]
  /** The name of the stream or table that it computes or inserts into. */
  readonly sink: string
  /** True for INSERT INTO, and false for the query that a CREATE statement started. */
  readonly isInsert: boolean
  readonly isPaused: boolean
  /** Set until the query has taken over the topic of a table that it rebuilds. */
  readonly rebuild?: Rebuild | undefined
}

/** The progress of a rebuild. docs/formats/sql.md describes its phases. */
export interface Rebuild {
  readonly phase: 'building' | 'draining' | 'serving' | 'copying' | 'closing'
  readonly replacedId: string
  /** The offsets of the staging topic's partitions before which the table's topic has its records. */
  readonly copied?: readonly number[] | undefined
  /** The offsets at which the current round of copying ends. */
  readonly until?: readonly number[] | undefined
}

/** Returns whether a query rebuilds a table that readers still get from the old query. Ending it then changes nothing. */
export function isShadow({ rebuild }: PersistentQuery): boolean {
  return rebuild?.phase === 'building' || rebuild?.phase === 'draining'
}

/** A change to the catalog. A source or query that has the name of an existing one replaces it. */
export type CatalogChange =
  | { readonly kind: 'putSource'; readonly source: Source; readonly query?: PersistentQuery | undefined }
  | { readonly kind: 'putQuery'; readonly query: PersistentQuery }
  | { readonly kind: 'advanceRebuild'; readonly id: string; readonly rebuild: Rebuild | undefined }
  | { readonly kind: 'dropSource'; readonly name: string }
  | { readonly kind: 'swapSources'; readonly names: readonly [string, string] }
  | { readonly kind: 'putType'; readonly name: string; readonly type: SqlType }
  | { readonly kind: 'putView'; readonly view: View }
  | { readonly kind: 'dropType' | 'dropView'; readonly name: string }
  | {
      readonly kind: 'controlQueries'
      readonly action: 'TERMINATE' | 'PAUSE' | 'RESUME'
      readonly ids: readonly string[]
    }

/** The version of the commands that this release writes. It also reads all earlier versions. */
export const COMMAND_VERSION = 1
/** Only `swapSources` has this version, so that older servers can follow a service until it is first used. */
export const SWAP_VERSION = 2
/** Likewise for a query with this setting, whose repartition records older servers would misread. */
export const PREAGGREGATE_VERSION = 3
export const PREAGGREGATE_SETTING = 'ksql.preaggregate.max.keys'
/** Likewise for a plan with a `gather` step or an aggregate with FILTER, and for a query with this setting. */
export const GATHER_VERSION = 4
export const TABLES_FIRST_SETTING = 'ksql.streams.join.tables.first'
/** Likewise for a join that keeps the history of its table. */
export const HISTORY_VERSION = 5
/** Likewise for a source with exact types, JSON text or fields that may be unset, which older servers would skip or change. */
export const EXACT_TYPES_VERSION = 6
/** Likewise for Flink's dialect: its views and tables, and the queries that use it or them. */
export const FLINK_VERSION = 7
/** Likewise for an aggregate that stores slices, which older servers would take for windows. */
export const SLICES_VERSION = 8
/** Likewise for a rebuild, and for a query with one of these settings, which older servers would run without their guarantees. */
export const REBUILD_VERSION = 9
export const DEFAULTS_SETTING = 'ksql.defaults'
export const TIME_HEADER_SETTING = 'ksql.streams.event.time.header'
export const TIME_ZONE_SETTING = 'ksql.table.local-time-zone'
export const FAIL_ON_ROW_SETTING = 'ksql.fail.on.processing.error'
/** Likewise for a table with a connector other than Kafka's or a Debezium format, and for a query with a regular join or this setting. */
export const CONNECTORS_VERSION = 10
export const STATE_TTL_SETTING = 'ksql.table.exec.state.ttl'
/** Likewise for a live view. */
export const VIEW_VERSION = 11
/** Every new view has this version, because its plan may have the steps `oneRow` and `window`, and further functions. */
export const WIDER_VIEW_VERSION = 12
export const NEWEST_VERSION = WIDER_VIEW_VERSION

/** A planned statement, as it is stored in the command topic. Applying it needs neither the planner nor a registry. */
export interface Command {
  readonly version:
    | typeof COMMAND_VERSION
    | typeof SWAP_VERSION
    | typeof PREAGGREGATE_VERSION
    | typeof GATHER_VERSION
    | typeof HISTORY_VERSION
    | typeof EXACT_TYPES_VERSION
    | typeof FLINK_VERSION
    | typeof SLICES_VERSION
    | typeof REBUILD_VERSION
    | typeof CONNECTORS_VERSION
    | typeof VIEW_VERSION
    | typeof WIDER_VIEW_VERSION
  readonly statement: string
  readonly change: CatalogChange
}

/** Returns the oldest version that can express a change. `settings` are the server's, with the request's overrides. */
export function chooseVersion(change: CatalogChange, settings: PersistentQuery['settings']): Command['version'] {
  const query = 'query' in change ? change.query : undefined
  if (query?.plan.target.view) return WIDER_VIEW_VERSION
  if (change.kind === 'putSource' && change.source.connector) return CONNECTORS_VERSION
  if (change.kind === 'putSource' && change.source.valueFormat.changes !== undefined) return CONNECTORS_VERSION
  if (query && listSteps(query.plan.step).some(needsConnectorsVersion)) return CONNECTORS_VERSION
  if (query && STATE_TTL_SETTING in query.settings) return CONNECTORS_VERSION
  if (change.kind === 'putSource' && hasNewDeclaration(change.source)) return REBUILD_VERSION
  if (query?.rebuild) return REBUILD_VERSION
  if (
    query &&
    [DEFAULTS_SETTING, FAIL_ON_ROW_SETTING, TIME_HEADER_SETTING, TIME_ZONE_SETTING].some(
      (name) => name in query.settings,
    )
  )
    return REBUILD_VERSION
  if (query && listSteps(query.plan.step).some((step) => step.kind === 'aggregate' && step.isSliced))
    return SLICES_VERSION
  if (usesFlinkDialect(change)) return FLINK_VERSION
  if (change.kind === 'swapSources') return SWAP_VERSION
  if (change.kind === 'putSource' && hasNewTypes(change.source)) return EXACT_TYPES_VERSION
  if (query && findHistoryEnd(query.plan.step) !== undefined) return HISTORY_VERSION
  if (query && (listSteps(query.plan.step).some(needsGatherVersion) || query.settings[TABLES_FIRST_SETTING] === 'true'))
    return GATHER_VERSION
  const maxKeys = query && (query.settings[PREAGGREGATE_SETTING] ?? settings[PREAGGREGATE_SETTING])
  return Number(maxKeys) > 0 ? PREAGGREGATE_VERSION : COMMAND_VERSION
}

/** An older server stops at the command of a table, so it never meets a query of the other dialect that reads it. */
function usesFlinkDialect(change: CatalogChange): boolean {
  if (change.kind === 'putView' || change.kind === 'dropView') return true
  if (change.kind === 'putQuery') return isFlinkPlan(change.query.plan.step)
  return change.kind === 'putSource' && change.source.declaration !== undefined
}

function hasNewDeclaration({ declaration, keyFormat, valueFormat }: Source): boolean {
  return (declaration?.zone ?? keyFormat.badFields ?? valueFormat.badFields) !== undefined
}

function hasNewTypes({ valueFormat, columns }: Source): boolean {
  return valueFormat.isExact ?? containsType(structType(columns), mayBeUnset)
}

function needsGatherVersion(step: Step): boolean {
  return step.kind === 'gather' || (step.kind === 'aggregate' && step.aggregates.some(({ isFiltered }) => isFiltered))
}

function needsConnectorsVersion(step: Step): boolean {
  return (
    ['regularJoin', 'toChangelog'].includes(step.kind) ||
    step.ttlMs !== undefined ||
    'countsValues' in step ||
    'isTable' in step
  )
}
