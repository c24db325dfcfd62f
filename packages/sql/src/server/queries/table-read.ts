import { type Clock, endsWithin } from '@ottla/platform'
import { type KafkaStreams, QueryError } from '@ottla/streams'
import type { TableReader } from '../../run/streams/table-reader.ts'
import type { Row } from '../../types/value.ts'
import type { TableRead } from '../cluster/peers.ts'
import type { PersistentQueries } from './persistent-queries.ts'
import { TimeSlice } from './time-slice.ts'

/** A table's store in the application that is running on this server. */
export interface LocalTable {
  readonly app: KafkaStreams
  readonly reader: TableReader
}

const ROWS_PER_BATCH = 256
/** Each batch of a committed read may wait for a commit. */
const ROWS_PER_COMMIT = 4096
/** After this time the read is routed again, because the partition may have moved. */
const COMMIT_TIMEOUT_MS = 2500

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

/**
 * Yields the rows of the partitions in batches. It lets other work run after each time slice, and yields a batch before
 * it does, even an empty one, so that its reader can notice a client that has left.
 */
export async function* readLocalRows(table: LocalTable, read: TableRead, clock: Clock): AsyncGenerator<Row[]> {
  const slice = new TimeSlice(clock)
  const batchSize = read.isCommitted ? ROWS_PER_COMMIT : ROWS_PER_BATCH
  let rows: Row[] = []
  for (const row of readStepwise(table, read)) {
    if (row !== null) rows.push(row)
    const { isOver } = slice
    if (!isOver && rows.length < batchSize) continue
    if (read.isCommitted) await untilCommitted(table, read, clock)
    yield rows
    rows = []
    if (isOver) await slice.renew()
  }
  // An empty result waits too, because a row may be missing only through an uncommitted delete.
  if (read.isCommitted) await untilCommitted(table, read, clock)
  if (rows.length > 0) yield rows
}

async function untilCommitted(
  { app, reader }: LocalTable,
  { partitions, table }: TableRead,
  clock: Clock,
): Promise<void> {
  const commits = Promise.all(partitions.map((partition) => app.whenCommitted(reader.store, partition)))
  if (!(await endsWithin(clock, COMMIT_TIMEOUT_MS, commits)))
    throw new QueryError('migrated', `The query ${table} has not committed its updates within ${COMMIT_TIMEOUT_MS} ms`)
}

/** Yields the rows, and null after each piece of work that may have found none. */
function* readStepwise({ app, reader }: LocalTable, read: TableRead): Iterable<Row | null> {
  const { partitions, keys, windowStart, windowEnd, isStale } = read
  for (const partition of partitions) {
    if (keys === undefined || !reader.findsKeys)
      yield* reader.read(app, { partition, windowStart, windowEnd, isStale, keys })
    else {
      for (let start = 0; start < keys.length; start += ROWS_PER_BATCH) {
        const some = keys.slice(start, start + ROWS_PER_BATCH)
        yield* reader.read(app, { partition, windowStart, windowEnd, isStale, keys: some })
        yield null
      }
    }
  }
}
