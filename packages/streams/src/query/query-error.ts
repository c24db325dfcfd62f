import { StreamsError } from '../errors.ts'

/**
 * The reason for a `QueryError`:
 *
 * - `unknown-store`: the topology has no such store
 * - `wrong-type`: the store is of another kind
 * - `stopped`: the application has stopped or failed
 * - `not-started`, `rebalancing`: retry later
 * - `migrated`: this instance does not have the store or partition; look up its host again
 */
export type QueryErrorReason = 'unknown-store' | 'wrong-type' | 'stopped' | 'not-started' | 'rebalancing' | 'migrated'

/** Thrown if a store cannot be queried. Corresponds to Kafka's `InvalidStateStoreException` and its subclasses. */
export class QueryError extends StreamsError {
  /** Why the query has failed. */
  readonly reason: QueryErrorReason
  /** Whether the same query can succeed later, for example after a rebalance. */
  readonly isRetriable: boolean

  constructor(reason: QueryErrorReason, message: string) {
    super('state', message)
    this.reason = reason
    this.isRetriable = reason === 'not-started' || reason === 'rebalancing' || reason === 'migrated'
  }
}
