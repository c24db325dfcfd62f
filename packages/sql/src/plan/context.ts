import type { Catalog } from '../catalog/catalog.ts'
import type { PersistentQuery } from '../catalog/command.ts'
import type { Source } from '../catalog/source.ts'
import { SqlError } from '../errors.ts'
import type { FunctionCatalog } from '../functions/catalog.ts'
import { DIALECT_SETTING } from '../syntax/flink/parse-statement.ts'
import type { Override } from '../syntax/statement.ts'

export const RUNTIME_MODE_SETTING = 'ksql.execution.runtime-mode'
export const NOT_NULL_SETTING = 'ksql.table.exec.sink.not-null-enforcer'

/** The inputs of the planner, besides the statement itself. */
export interface PlanContext {
  readonly catalog: Catalog
  /** The part of the catalog that messages may name. The default is all of it. */
  readonly visible?: Catalog | undefined
  readonly functions: FunctionCatalog
  /** The server's settings with the request's overrides. */
  readonly settings: Readonly<Record<string, string>>
  /** The request's overrides alone. A persistent query stores them. */
  readonly overrides?: Readonly<Record<string, string>> | undefined
  /** Returns an override with its full name and in its normal spelling. A server throws if it does not allow it. */
  readonly checkOverride?: ((written: Override) => Override) | undefined
  /** The topics in which a key can be in any partition. */
  readonly scatteredTopics?: ReadonlySet<string> | undefined
  /** The time up to which stream-table joins keep the versions of their tables. */
  readonly historyUntilMs?: number | undefined
  /** The fields that a join which is being replaced reads from each topic. They keep their positions in its rows. */
  readonly joinedFields?: ReadonlyMap<string, readonly number[]> | undefined
  /** A number that no earlier command had. It ends the id of a new query. */
  readonly sequence?: number | undefined
  /** It keeps apart the topics that two services name themselves. */
  readonly serviceId?: string | undefined
  /** The current time, for expressions such as UNIX_TIMESTAMP() in STARTING AT. */
  readonly nowMs?: number | undefined
  /** The sources by name, as they were when the queries of a headless server last stored their rows. */
  readonly storedSources?: ReadonlyMap<string, Source> | undefined
  /** Returns why a query can no longer read all that an older one has read. It is set on servers that can rebuild tables. */
  readonly findLostHistory?: ((next: PersistentQuery, oldId: string) => Promise<string | undefined>) | undefined
  /** True if the expressions are the engine's already, so that Flink's planner only resolves their columns. */
  readonly isLowered?: boolean | undefined
  /** Set if the query may exist already. It receives the errors that earlier releases lacked, and planning continues. */
  readonly tolerate?: ((error: SqlError) => void) | undefined
}

/** Returns the catalog for the parser if the settings select Flink's dialect. */
export function chooseDialect(settings: PlanContext['settings'], catalog: Catalog): Catalog | undefined {
  const dialect = settings[DIALECT_SETTING]?.trim().toLowerCase() ?? 'ksqldb'
  if (dialect === 'flink' || dialect === 'ksqldb') return dialect === 'flink' ? catalog : undefined
  throw new SqlError('invalid-property', `The setting ${DIALECT_SETTING} must be ksqldb or flink.`)
}

/** Whether a query gets Flink's guarantees by default. One of a headless server may have state from a plan without them. */
export function isNewInFlink({ settings, catalog, tolerate }: PlanContext): boolean {
  return tolerate === undefined && chooseDialect(settings, catalog) !== undefined
}

/** Whether a SELECT of Flink's dialect ends after the current rows. */
export function isBatch({ settings }: PlanContext): boolean {
  return settings[RUNTIME_MODE_SETTING]?.toLowerCase() === 'batch'
}

/** Reads a boolean setting. Returns undefined if it is not set. */
export function readFlag(settings: PlanContext['settings'], name: string): boolean | undefined {
  const text = settings[name]?.trim().toLowerCase()
  if (text === undefined || text === 'true' || text === 'false') return text === undefined ? undefined : text === 'true'
  throw new SqlError(
    'invalid-property',
    `The setting ${name} must be true or false, but is ${JSON.stringify(settings[name])}.`,
  )
}
