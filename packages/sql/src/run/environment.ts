import type { Gap } from '@ottla/platform/gaps'
import type { RegistryClient } from '@ottla/serdes'
import type { ExpressionEnvironment } from '../expressions/compile.ts'

/** What a running query needs besides its plan. `onError` receives the entries of the processing log. */
export interface RunEnvironment extends ExpressionEnvironment {
  readonly registry: RegistryClient | undefined
  /** A result whose TIMESTAMP column is further ahead of `now` is skipped, because its topic would reject it. */
  readonly maxTimestampAheadMs?: number | undefined
  /** True if skipped rows are written somewhere, so that even the columns that the query does not use must be read. */
  readonly reportsRows?: boolean | undefined
  /** Called for each record of a stream for which a joined table has only a newer row. */
  readonly onNewerRow?: (() => void) | undefined
  /** Called when a step that chooses by order of arrival gets a row that is older than an earlier one of its key. */
  readonly onReorderedRow?: (() => void) | undefined
  /** Called once for each way in which a format changes the values of a field. It may throw to stop the query. */
  readonly onGap?: ((gap: Gap) => void) | undefined
  /** Called with the reason when a live view stops following a table, and without one when it follows it. */
  readonly onTableProblem?: ((topic: string, problem: string | undefined) => void) | undefined
  /** Returns whether a query writes or has written the topic. */
  readonly isWrittenTopic?: ((topic: string) => boolean) | undefined
  /** If it is set, an aggregate whose changelog record would be larger becomes null instead of failing the query. */
  readonly maxStateBytes?: number | undefined
}

/**
 * Returns the environment in which pull queries compute a table's rows again from its store. It reports no failures,
 * because the table's query reports each one when it writes the row.
 */
export function forTableReads(environment: RunEnvironment): RunEnvironment {
  return { ...environment, onError: () => {} }
}
