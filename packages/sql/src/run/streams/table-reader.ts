import { partitionForKey } from '@ottla/protocol'
import { type KafkaStreams, QueryableStoreTypes, type ValueAndTimestamp, Windowed } from '@ottla/streams'
import { trustsProducers } from '../../catalog/key-placement.ts'
import type { QueryPlan, Step, StepOf } from '../../catalog/query-plan.ts'
import { allFieldsOf } from '../../catalog/source-row.ts'
import { compilePredicate, compileProjection } from '../../expressions/compile.ts'
import type { Row } from '../../types/value.ts'
import { forTableReads, type RunEnvironment } from '../environment.ts'
import type { ReadBounds } from '../pull-evaluator.ts'
import { createKeySerde, type RecordKey } from '../record-key.ts'
import { compileAggregates } from '../row-functions.ts'
import { createRowReader } from '../source-rows.ts'
import { aggregateStoreOf, toAggregateRow } from './aggregate.ts'

/** What to read from one partition of a table. */
export interface TableRead extends Pick<ReadBounds, 'keys' | 'windowStart' | 'windowEnd'> {
  readonly partition: number
  /** Allows a standby, or a store that is still being restored. */
  readonly isStale?: boolean | undefined
}

/** Reads the table that a persistent query computes from the query's stores. */
export interface TableReader {
  /** The name of the store, by which Streams finds the instance that has a partition. */
  readonly store: string
  /** False if the store cannot be searched by key, so that `read` ignores `keys` and yields all rows. */
  readonly findsKeys: boolean
  /** True if the rows are in the partitions that the producers of a source have chosen, so that `partitionOf` can be wrong. */
  readonly trustsProducers: boolean
  /** Returns the partition of a key, or undefined if it can be in any. */
  partitionOf(key: Row, partitionCount: number): Promise<number | undefined> | number | undefined
  /**
   * Lazily yields the full rows of the table. It may yield rows outside the window bounds. It yields null for a stored
   * entry that HAVING or a filter drops, so that the caller can pause during a long run of such entries.
   */
  read(app: Pick<KafkaStreams, 'store'>, read: TableRead): Iterable<Row | null>
}

type StoredStep = StepOf<'aggregate' | 'materialize' | 'toTable'>
type Entry = readonly [key: RecordKey, value: Row, timestamp: number]

export function createTableReader({ step, target, isRoutable }: QueryPlan, environment: RunEnvironment): TableReader {
  const [stored, toValue] = findStore(step, forTableReads(environment))
  const store = stored.kind === 'aggregate' ? aggregateStoreOf(stored) : stored.name
  const keySerde = createKeySerde({ part: stored.key.part })
  const readRow = createRowReader(target, allFieldsOf(target))
  const toPartition = (bytes: Uint8Array | string | null, count: number) =>
    bytes === null ? undefined : partitionForKey(typeof bytes === 'string' ? Buffer.from(bytes) : bytes, count)
  return {
    store,
    findsKeys: (stored.kind === 'aggregate' && stored.window !== undefined) || stored.key.window === undefined,
    trustsProducers: trustsProducers({ step, isRoutable }),
    partitionOf(key, partitionCount) {
      const bytes = isRoutable ? keySerde.serialize(key, { topic: '', part: 'key' }, []) : null
      return bytes instanceof Promise
        ? bytes.then((ready) => toPartition(ready, partitionCount))
        : toPartition(bytes, partitionCount)
    },
    *read(app, read) {
      for (const [key, state, timestamp] of readEntries(app, store, stored, read)) {
        const value = toValue(key, state)
        // The store of a SOURCE TABLE has the full rows already.
        yield value === null || stored.kind === 'toTable'
          ? value
          : readRow({ key, value, timestamp, headers: [] }, { recordMetadata: undefined })
      }
    },
  }
}

/** Finds the last step with a store. An aggregate is not stored twice, so its HAVING and SELECT are applied to what is read. */
function findStore(step: Step, environment: RunEnvironment): [StoredStep, (key: RecordKey, stored: Row) => Row | null] {
  if (step.kind === 'materialize' || step.kind === 'toTable') return [step, (_key, row) => row]
  if (step.kind === 'aggregate') {
    const aggregator = compileAggregates(step, environment, environment.onError)
    return [step, (key, state) => toAggregateRow(aggregator, key, state)]
  }
  if (step.kind !== 'filter' && step.kind !== 'project')
    throw new Error(`the result of a ${step.kind} step is not stored`)
  const [stored, before] = findStore(step.input, environment)
  const matches = step.kind === 'filter' ? compilePredicate(step.condition, environment) : undefined
  const apply =
    step.kind === 'project'
      ? compileProjection(step.expressions, environment)
      : (row: Row) => (matches?.(row) ? row : null)
  return [
    stored,
    (key, state) => {
      const row = before(key, state)
      return row && apply(row)
    },
  ]
}

function* readEntries(
  app: Pick<KafkaStreams, 'store'>,
  name: string,
  step: StoredStep,
  read: TableRead,
): Iterable<Entry> {
  const { keys, windowStart, windowEnd } = read
  const options = { partition: read.partition, staleStores: read.isStale }
  const window = step.kind === 'aggregate' ? step.window : undefined
  if (window === undefined) {
    const store = app.store(name, QueryableStoreTypes.timestampedKeyValueStore<RecordKey, Row>(), options)
    const entries: Iterable<readonly [RecordKey, ValueAndTimestamp<Row> | null]> =
      keys === undefined || step.key.window !== undefined ? store.all() : keys.map((key) => [key, store.get(key)])
    for (const [key, entry] of entries) if (entry !== null) yield [key, entry.value, entry.timestamp]
  } else if (window.type === 'SESSION') {
    const store = app.store(name, QueryableStoreTypes.sessionStore<Row, Row>(), options)
    for (const key of keys ?? [undefined]) {
      const sessions = key === undefined ? store.all() : store.findSessions(key, windowEnd.min, windowStart.max)
      for (const [session, state] of sessions) yield [session, state, session.window.endMs]
    }
  } else {
    const store = app.store(name, QueryableStoreTypes.timestampedWindowStore<Row, Row>(), options)
    const fromMs = Math.max(windowStart.min, windowEnd.min - window.sizeMs)
    const toMs = Math.min(windowStart.max, windowEnd.max - window.sizeMs)
    if (toMs < fromMs) return
    if (keys === undefined)
      for (const [key, { value, timestamp }] of store.fetchAll(fromMs, toMs)) yield [key, value, timestamp]
    for (const key of keys ?? []) {
      for (const [startMs, { value, timestamp }] of store.fetch(key, fromMs, toMs))
        yield [new Windowed(key, startMs, startMs + window.sizeMs), value, timestamp]
    }
  }
}
