import { StateFailure } from '../disk/state-failure.ts'
import type { ValueAndTimestamp } from '../state/value-form.ts'
import { QueryError } from './query-error.ts'

export type Entries<K, E> = Iterable<readonly [K, E]>

export interface QueriedStore {
  readonly name: string
  readonly isOpen: boolean
}

/** Converts a store entry to a query result. */
export type ReadEntry<E> = (entry: unknown) => E | null

/** Returns a reader that strips the timestamp from entries if the caller does not want it. */
export function entryReader<E>(hasTimestamps: boolean, wantsTimestamps: boolean): ReadEntry<E> {
  if (!hasTimestamps || wantsTimestamps) return (entry) => entry as E | null
  return (entry) => (entry === null ? null : (entry as ValueAndTimestamp<E>).value)
}

/**
 * Iterates over entries lazily. Throws if a rebalance closes the store meanwhile, because the result would be
 * incomplete.
 */
export function* readEntries<K, E>(
  store: QueriedStore,
  entries: Entries<K, unknown>,
  read: ReadEntry<E>,
): Entries<K, E> {
  requireOpen(store)
  try {
    for (const [key, entry] of entries) {
      yield [key, read(entry) as E]
      requireOpen(store)
    }
  } catch (error) {
    throw toQueryError(error)
  }
}

/**
 * Converts a corruption error to a retriable `QueryError`, since the task will rebuild the store. Returns other errors
 * unchanged.
 */
export function toQueryError(error: unknown): unknown {
  if (!(error instanceof StateFailure && error.isCorruption)) return error
  return new QueryError('rebalancing', `${error.message}; the store will be restored from its changelog`)
}

function requireOpen({ name, isOpen }: QueriedStore): void {
  if (!isOpen) throw new QueryError('migrated', `the store ${name} was closed during the query`)
}
