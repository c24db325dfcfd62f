import { type Clock, nextTurn } from '@ottla/platform'
import { type KafkaStreams, QueryError } from '@ottla/streams'
import type { TableReader } from '../../run/streams/table-reader.ts'
import type { Row } from '../../types/value.ts'
import type { TableRead } from '../cluster/peers.ts'
import type { PersistentQueries } from './persistent-queries.ts'

/** A table's store in the application that is running on this server. */
export interface LocalTable {
  readonly app: KafkaStreams
  readonly reader: TableReader
}

/** A scan yields to the event loop after this many rows, so that it cannot hold up other queries. */
const ROWS_PER_TURN = 256

/** Throws a retriable `QueryError` while the query is not running on this server. */
export function findLocalTable(queries: PersistentQueries, queryId: string): LocalTable {
  const runner = queries.runners.get(queryId)
  const current = runner?.current
  if (current?.table !== undefined && ['running', 'rebalancing'].includes(current.app.state))
    return { app: current.app, reader: current.table }
  const reason =
    runner?.state === 'ERROR'
      ? `has failed on this server; EXPLAIN ${queryId} shows why`
      : 'is not running on this server'
  throw new QueryError('not-started', `The query ${queryId} ${reason}`)
}

/** Yields the rows of the partitions in batches. */
export async function* readLocalRows(
  { app, reader }: LocalTable,
  { partitions, keys, windowStart, windowEnd, isStale }: TableRead,
  clock: Clock,
): AsyncGenerator<Row[]> {
  let rows: Row[] = []
  for (const partition of partitions) {
    for (const row of reader.read(app, { partition, keys, windowStart, windowEnd, isStale })) {
      if (rows.push(row) < ROWS_PER_TURN) continue
      yield rows
      rows = []
      await nextTurn(clock)
    }
  }
  if (rows.length > 0) yield rows
}
