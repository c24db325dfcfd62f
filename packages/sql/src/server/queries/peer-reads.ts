import { RecentMap } from '@ottla/platform'
import { type HostInfo, QueryError } from '@ottla/streams'
import type { Row } from '../../types/value.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import { formatHost, type TableRead } from '../cluster/peers.ts'
import type { ServiceContext } from '../service-context.ts'
import { ServiceError } from '../service-error.ts'

/** How long another server may be silent before its first rows. A killed or frozen server never rejects a request. */
const SILENCE_MS_MAX = 3000
/** The same limit for a read that can go to a standby instead. */
const SILENCE_BEFORE_STANDBY_MS = 1000
/** How long the reads that may use a standby skip a server after it has failed. */
const SKIP_MS = 5000

interface Attempt {
  readonly caller: SqlCaller
  readonly signal: AbortSignal
  /** Whether a failure makes the query read another copy of the partitions at once. */
  readonly canFailOver: boolean
}

/** Reads a table's rows from other servers, and gives up on a server that has gone silent. */
export class PeerReads {
  readonly #context: ServiceContext
  /** The time of the last failed read, by table and server. */
  readonly #failedMs = new RecentMap<number>({ sizeMax: 1000, idleMsMax: SKIP_MS })

  constructor(context: ServiceContext) {
    this.#context = context
  }

  /** Yields batches that are not empty. Throws a retriable `QueryError` if the server does not deliver them. */
  async *read(
    host: HostInfo,
    read: TableRead,
    { caller, signal, canFailOver }: Attempt,
  ): AsyncGenerator<readonly Row[]> {
    const { peers, settings, client } = this.#context
    const { clock } = client
    if (peers === undefined)
      throw new ServiceError('unavailable', 'The rows are on another server, which this one cannot reach.')
    const address = formatHost(host)
    const copy = `${read.table} ${address}`
    const failedMs = this.#failedMs.get(copy, clock.monotonicMs())
    if (canFailOver && failedMs !== undefined && clock.monotonicMs() - failedMs < SKIP_MS)
      throw new QueryError('migrated', `The server ${address} has failed a moment ago`)
    signal.throwIfAborted()
    const abort = new AbortController()
    const onAbort = () => abort.abort(signal.reason)
    const watch = (silenceMs: number) =>
      clock.setTimer(silenceMs, () =>
        abort.abort(new QueryError('migrated', `The server ${address} has sent nothing for ${silenceMs} ms`)),
      )
    let silenceMs = canFailOver ? SILENCE_BEFORE_STANDBY_MS : SILENCE_MS_MAX
    let timer = watch(silenceMs)
    signal.addEventListener('abort', onAbort)
    try {
      for await (const rows of peers.readTable(host, read, caller, abort.signal)) {
        // The timer does not run during the yield, in which the query may wait for its own client.
        timer.cancel()
        if (rows.length > 0) {
          // Another copy would repeat these rows, so giving up would now fail the query.
          silenceMs = settings.get('ksql.query.pull.routing.timeout.ms')
          yield rows
        }
        timer = watch(silenceMs)
      }
    } catch (error) {
      if (error instanceof QueryError) this.#failedMs.set(copy, clock.monotonicMs(), clock.monotonicMs())
      throw error
    } finally {
      timer.cancel()
      signal.removeEventListener('abort', onAbort)
    }
  }
}
