import { backoffAfter } from '@ottla/platform'
import { QueryError, TopicScan, type TopicScanOptions } from '@ottla/streams'
import { listSteps } from '../../catalog/query-plan.ts'
import type { Column } from '../../catalog/source.ts'
import { SqlError } from '../../errors.ts'
import type { PullPlan } from '../../plan/pull-query.ts'
import type { RunEnvironment } from '../../run/environment.ts'
import { PullEvaluator, type ReadBounds, resolveReadBounds } from '../../run/pull-evaluator.ts'
import type { TableReader } from '../../run/streams/table-reader.ts'
import type { Row } from '../../types/value.ts'
import type { SqlCaller } from '../cluster/caller.ts'
import type { TableRead } from '../cluster/peers.ts'
import type { ServiceContext } from '../service-context.ts'
import { messageOf, ServiceError } from '../service-error.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'
import type { PersistentQueries } from './persistent-queries.ts'
import { type QueryLog, toRunEnvironment } from './processing-logs.ts'
import type { QueryEnding, QuerySink } from './query-sink.ts'
import { decodeRecords } from './source-records.ts'
import { findLocalTable, readLocalRows } from './table-read.ts'
import { TimeSlice } from './time-slice.ts'

/** A pull query that is ready to run. */
export interface PreparedPull {
  readonly plan: PullPlan
  readonly settings: SqlSettings
  readonly columns: readonly Column[]
  readonly environment: RunEnvironment
  readonly log: QueryLog
  readonly bounds: ReadBounds
  readonly evaluator: PullEvaluator
}

const ROUTING_BACKOFF = { backoffMs: 20, backoffMaxMs: 500 }

/** Runs the queries with a finite result: over a table's stores on all servers, or over a range of a stream's topic. */
export class PullQueries {
  runningCount = 0
  totalCount = 0
  readonly #context: ServiceContext
  readonly #persistent: PersistentQueries
  #scanCount = 0

  constructor(context: ServiceContext, persistent: PersistentQueries) {
    this.#context = context
    this.#persistent = persistent
  }

  prepare(plan: PullPlan, settings: SqlSettings): PreparedPull {
    const log = this.#context.logs.open('pull')
    const environment = toRunEnvironment(this.#context, settings, log)
    const columns = plan.columns.map(
      ({ name, type, isKey }): Column => ({ name, type, role: isKey && plan.owner !== undefined ? 'key' : 'value' }),
    )
    return {
      plan,
      settings,
      columns,
      environment,
      log,
      bounds: resolveReadBounds(plan, environment),
      evaluator: new PullEvaluator(plan, environment),
    }
  }

  /** `keys` replaces the lookups of the plan. */
  async run(prepared: PreparedPull, caller: SqlCaller, sink: QuerySink, keys?: readonly Row[]): Promise<QueryEnding> {
    const { settings, permissions, client } = this.#context
    const { plan, columns, evaluator } = prepared
    const isScan = plan.owner === undefined
    if (!settings.get('ksql.pull.queries.enable'))
      throw new ServiceError(
        'badStatement',
        'Pull queries are turned off by ksql.pull.queries.enable. Add EMIT CHANGES to run a push query.',
      )
    this.#checkRoom('ksql.query.pull.max.concurrent.requests', this.runningCount)
    if (isScan) this.#checkRoom('ksql.query.pull.max.concurrent.scans', this.#scanCount)
    this.totalCount++
    this.runningCount++
    if (isScan) this.#scanCount++
    try {
      await permissions.require(caller, 'read', plan.source.topic)
      const batches = isScan
        ? await this.#openTopic(prepared, caller, sink)
        : this.#readTable(prepared, caller, sink, keys)
      // A table's header waits for its first rows, so that a partition without a server gives an error status.
      let isStarted = false
      const start = () => {
        isStarted = true
        return sink.start({ kind: 'pull', queryId: `query_${client.clock.now()}`, columns })
      }
      if (isScan) await start()
      const slice = new TimeSlice(client.clock)
      for await (const rows of evaluator.isDone ? [] : batches) {
        if (!isStarted) await start()
        for (let index = 0; index < rows.length && !evaluator.isDone; index++) {
          if (index > 0 && slice.isOver) {
            await slice.renew()
            sink.signal.throwIfAborted()
          }
          for (const result of evaluate(evaluator, rows[index])) {
            const waiting = sink.writeRow(result, false)
            if (waiting !== undefined) await waiting
          }
        }
        if (evaluator.isDone) break
        if (rows.length > 1) sink.signal.throwIfAborted()
      }
      const isLimited = evaluator.isDone
      if (!isStarted) await start()
      for (const result of evaluate(evaluator, undefined)) {
        const waiting = sink.writeRow(result, false)
        if (waiting !== undefined) await waiting
      }
      return isScan ? (isLimited ? 'Limit Reached' : 'Query Completed') : undefined
    } finally {
      this.runningCount--
      if (isScan) this.#scanCount--
    }
  }

  #checkRoom(
    name: 'ksql.query.pull.max.concurrent.requests' | 'ksql.query.pull.max.concurrent.scans',
    count: number,
  ): void {
    const limit = this.#context.settings.get(name)
    if (count >= limit)
      throw new ServiceError('tooManyRequests', `The server has reached ${name} (${limit}). Try again later.`)
  }

  async #openTopic(
    { plan: { source }, bounds, settings, environment, log }: PreparedPull,
    { client }: SqlCaller,
    sink: QuerySink,
  ): Promise<AsyncIterable<readonly Row[]>> {
    const { partitions } = await client.topic(source.topic, { fresh: true })
    const options: TopicScanOptions = {
      topic: source.topic,
      partitions: partitions
        .map(({ partition }) => partition)
        .filter((partition) => partition >= bounds.partition.min && partition <= bounds.partition.max),
      fromOffset: Math.min(bounds.offset.min, Number.MAX_SAFE_INTEGER),
      toOffset: bounds.offset.max,
      fromTimestampMs: bounds.timestamp.min > 0 ? Math.min(bounds.timestamp.min, Number.MAX_SAFE_INTEGER) : undefined,
      isolationLevel: settings.get('ksql.streams.consumer.isolation.level'),
      signal: sink.signal,
    }
    return decodeRecords(await TopicScan.open(client, options), source, {
      environment,
      settings,
      log,
      clock: client.clock,
    })
  }

  /** Waits for partitions that are moving or restoring, unless rows have been delivered that a new attempt would repeat. */
  async *#readTable(
    { plan, settings, bounds }: PreparedPull,
    caller: SqlCaller,
    sink: QuerySink,
    givenKeys: readonly Row[] | undefined,
  ): AsyncGenerator<readonly Row[]> {
    const { client, peers } = this.#context
    const { clock } = client
    const queryId = plan.owner!.id
    const { windowStart, windowEnd } = bounds
    const keys = givenKeys ?? bounds.keys
    const isStale = settings.get('ksql.query.pull.enable.standby.reads')
    const deadlineMs = clock.monotonicMs() + settings.get('ksql.query.pull.routing.timeout.ms')
    let hasRows = false
    for (let attempt = 1; ; attempt++) {
      try {
        const table = findLocalTable(this.#persistent, queryId)
        const { store } = table.reader
        const all = table.app.partitionsOfStore(store)
        const owners = keys && (await findPartitions(table.reader, keys, all.length))
        const batches = table.app.queryInstances({
          store,
          partitions: owners === undefined ? all : [...new Set(owners)],
          staleStores: isStale,
          read({ host, partitions }) {
            const ownKeys =
              owners === undefined ? keys : keys!.filter((_, index) => partitions.includes(owners[index]!))
            const read: TableRead = { table: queryId, partitions, keys: ownKeys, windowStart, windowEnd, isStale }
            if (host === undefined) return readLocalRows(table, read, clock)
            if (peers === undefined)
              throw new ServiceError('unavailable', 'The rows are on another server, which this one cannot reach.')
            return peers.readTable(host, read, caller, sink.signal)
          },
        })
        for await (const rows of batches) {
          hasRows = true
          yield rows
        }
        return
      } catch (error) {
        if (!(error instanceof QueryError)) throw error
        if (hasRows || clock.monotonicMs() >= deadlineMs) {
          throw new ServiceError('unavailable', `The table ${plan.source.name} cannot be read now: ${error.message}.`, {
            cause: error,
          })
        }
        await clock.sleep(backoffAfter(attempt, ROUTING_BACKOFF), sink.signal)
      }
    }
  }
}

/** Adds a row, or finishes the query if `row` is undefined. An aggregate that fails, as in an overflow, fails the query. */
function evaluate(evaluator: PullEvaluator, row: Row | undefined): readonly Row[] {
  try {
    return row === undefined ? evaluator.finish() : evaluator.add(row)
  } catch (cause) {
    if (cause instanceof SqlError) throw cause
    throw new ServiceError('badStatement', `The query has failed: ${messageOf(cause)}`, { cause })
  }
}

/** Returns whether the plan's evaluator keeps no state between rows, so that many requests can share it. */
export function isReusable({ step, limit, orderBy }: PullPlan): boolean {
  return (
    limit === undefined &&
    orderBy.length === 0 &&
    listSteps(step).every(({ kind }) => ['source', 'read', 'filter', 'project'].includes(kind))
  )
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
