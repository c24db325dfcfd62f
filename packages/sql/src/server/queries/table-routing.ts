import { backoffAfter, type Clock, messageOf } from '@ottla/platform'
import { type HostInfo, QueryError } from '@ottla/streams'
import type { TableReader } from '../../run/streams/table-reader.ts'
import type { Row } from '../../types/value.ts'
import type { TableRead } from '../cluster/peers.ts'
import { ServiceError } from '../service-error.ts'
import type { QuerySink } from './query-sink.ts'
import { type LocalTable, readLocalRows } from './table-read.ts'

export interface Routing {
  /** The name of the table, for error messages. */
  readonly name: string
  readonly sink: Pick<QuerySink, 'signal'>
  readonly clock: Clock
  /** How long the read waits for a partition that is moving or restoring. */
  readonly timeoutMs: number
  /** True if the keys are searched in all partitions. */
  readonly searchesAll?: boolean
  findTable(): LocalTable
  readPeer(host: HostInfo, read: TableRead, canFailOver: boolean): AsyncIterable<readonly Row[]>
}

const BACKOFF = { backoffMs: 20, backoffMaxMs: 100 }

/**
 * Reads a table from the servers that have its partitions. If a server fails, it waits and continues with the partitions
 * that are still unread. It gives up if a partition was delivered in part, because reading it again would repeat rows.
 */
export async function* readTable(
  wanted: Omit<TableRead, 'partitions'>,
  routing: Routing,
): AsyncGenerator<readonly Row[]> {
  const { name, sink, clock, timeoutMs } = routing
  const { keys, isStale } = wanted
  const finished = new Set<number>()
  let isPartial = false
  let deadlineMs = clock.monotonicMs() + timeoutMs
  for (let attempt = 1; ; attempt++) {
    try {
      const table = routing.findTable()
      const { store } = table.reader
      const all = table.app.partitionsOfStore(store)
      const owners = keys && !routing.searchesAll ? await findPartitions(table.reader, keys, all.length) : undefined
      const isUnread = (partition: number) => !finished.has(partition)
      return yield* table.app.queryInstances({
        store,
        partitions: (owners === undefined ? all : [...new Set(owners)]).filter(isUnread),
        staleStores: isStale,
        async *read({ host, partitions: routed }) {
          // A response does not show where one partition ends, so a scan asks for one partition at a time.
          const unread = routed.filter(isUnread)
          for (const partitions of keys === undefined ? unread.map((partition) => [partition]) : [unread]) {
            const ownKeys =
              owners === undefined ? keys : keys!.filter((_, index) => partitions.includes(owners[index]!))
            const read = { ...wanted, partitions, keys: ownKeys }
            // After an attempt that found no copy, every server gets the full time again.
            const batches =
              host === undefined
                ? readLocalRows(table, read, clock)
                : routing.readPeer(host, read, isStale && attempt === 1)
            for await (const rows of batches) {
              isPartial ||= rows.length > 0
              yield rows
            }
            isPartial = false
            for (const partition of partitions) finished.add(partition)
            deadlineMs = clock.monotonicMs() + timeoutMs
          }
        },
      })
    } catch (error) {
      if (!(error instanceof QueryError)) throw error
      if (isPartial || clock.monotonicMs() >= deadlineMs)
        throw new ServiceError('unavailable', `The table ${name} cannot be read now: ${error.message}.`, {
          cause: error,
        })
      await clock.sleep(backoffAfter(attempt, BACKOFF), sink.signal)
    }
  }
}

/** Returns the partition of each key, or undefined if a key can be in any partition. */
async function findPartitions(
  reader: TableReader,
  keys: readonly Row[],
  partitionCount: number,
): Promise<number[] | undefined> {
  const partitions: number[] = []
  for (const key of keys) {
    let partition: number | undefined
    try {
      const found = reader.partitionOf(key, partitionCount)
      partition = found instanceof Promise ? await found : found
    } catch (cause) {
      throw new ServiceError('badStatement', `A key of the query cannot be serialized: ${messageOf(cause)}`, { cause })
    }
    if (partition === undefined) return undefined
    partitions.push(partition)
  }
  return partitions
}
