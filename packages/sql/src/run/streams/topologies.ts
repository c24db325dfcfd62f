import { bytes } from '@ottla/client'
import { type FixedKeyProcessorContext, type MaybePromise, type Topology, Windowed } from '@ottla/streams'
import type { PersistentQuery } from '../../catalog/command.ts'
import { isFlinkPlan } from '../../catalog/query-plan.ts'
import { isStoredIn, type Source } from '../../catalog/source.ts'
import type { PushPlan } from '../../plan/push-query.ts'
import type { Row } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import { createTopicSerdes } from '../record-decoder.ts'
import { keyColumnsOf, type RecordKey } from '../record-key.ts'
import { encodeRow } from '../row-encoding.ts'
import { ViewEvents } from '../sync/view-events.ts'
import { createTimestampReader } from '../timestamps.ts'
import type { RowStream } from './flow.ts'
import { withRetractions } from './retractions.ts'
import { StepBuilder } from './step-builder.ts'
import { createTableReader, type TableReader } from './table-reader.ts'

/** The runnable form of a persistent query. `table` is set if pull queries can read its result. */
export interface PersistentTopology {
  readonly topology: Topology
  readonly table: TableReader | undefined
}

const identitySerde = {
  serialize: (key: Row) => Buffer.from(encodeRow(key)).toString('base64url'),
  deserialize: (): Row => [],
}

export function buildPersistentTopology(
  { plan }: Pick<PersistentQuery, 'plan'>,
  environment: RunEnvironment,
  topic = plan.target.topic,
): PersistentTopology {
  const { step, target } = plan
  const builder = new StepBuilder(step, environment, plan.writesTopic ? target : undefined)
  if (target.view !== undefined) {
    const events = new ViewEvents(target.view)
    const records = builder.stream(step).map((key, row) => events.encode(encodeRow(key as Row), row))
    records.to(topic, { key: bytes(), value: bytes() })
  } else if (plan.writesTopic) {
    const values = withKeyCopy(builder.stream(step), target)
    // In Flink's dialect, a watermark applies only to the readers of a table.
    const rows = target.declaration === undefined ? withTimestamps(values, target, environment) : values
    const serdes = createTopicSerdes(target, environment.registry, undefined, environment.onGap)
    rows.to(topic, (target.keyFormat.isIdentity ? { ...serdes, key: identitySerde } : serdes) as never)
  } else builder.build(step)
  return {
    topology: builder.streams.build(),
    table: target.type === 'TABLE' && !isFlinkPlan(step) ? createTableReader(plan, environment) : undefined,
  }
}

/** Builds a push query. If `emit` returns a promise, the query waits for it, which is how a slow client slows it down. */
export function buildPushTopology(
  plan: PushPlan,
  environment: RunEnvironment,
  emit: (row: Row, isTombstone: boolean) => MaybePromise<void>,
): Topology {
  const builder = new StepBuilder(plan.step, environment)
  const updates = builder.stream(plan.step)
  if (plan.retractsRows) {
    withRetractions(updates).foreach(([row, isRetracted]) => emit(row as Row, isRetracted as boolean))
    return builder.streams.build()
  }
  updates.foreach((row, key) => {
    if (row !== null) return emit(row, false)
    if (!plan.isTable) return
    const values = Array.from({ length: plan.keyWidth }, (_, index) => keyColumnsOf(key)?.[index] ?? null)
    if (key instanceof Windowed) values.push(key.window.startMs, key.window.endMs)
    return emit(
      plan.keyIndexes.map((index) => values[index] ?? null),
      true,
    )
  })
  return builder.streams.build()
}

/** Copies the key columns that the value holds too. */
function withKeyCopy(rows: RowStream, { columns }: Source): RowStream {
  const keys = columns.filter(({ role }) => role === 'key')
  const copies = columns
    .filter((column) => isStoredIn(column, 'value'))
    .flatMap((column, index) => (column.isAlsoInValue ? [[index, keys.indexOf(column)] as const] : []))
  if (copies.length === 0) return rows
  return rows.mapValues((row, key): Row | null => {
    const copy = row?.slice() ?? null
    for (const [index, keyIndex] of copies) copy?.splice(index, 0, keyColumnsOf(key)?.[keyIndex] ?? null)
    return copy
  })
}

function withTimestamps(rows: RowStream, target: Source, environment: RunEnvironment): RowStream {
  const readTimestamp = createTimestampReader(target, environment)
  if (readTimestamp === undefined) return rows
  const limitMs = environment.maxTimestampAheadMs
  return rows.processValues<Row | null>(() => {
    let context: FixedKeyProcessorContext<RecordKey, Row | null>
    return {
      init(given) {
        context = given
      },
      process(record) {
        const timestamp = readTimestamp(record.key, record.value, record.timestamp)
        if (timestamp < 0) return
        if (limitMs === undefined || timestamp <= environment.now() + limitMs)
          return context.forward(record.withTimestamp(timestamp))
        const problem = `is more than max.timestamp.ahead.ms (${limitMs}) in the future`
        environment.onError(new Error(`Skipped a result: its time ${timestamp} ${problem}.`), record.value ?? [])
      },
    }
  })
}
