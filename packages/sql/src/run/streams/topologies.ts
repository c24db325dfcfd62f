import { type FixedKeyProcessorContext, type MaybePromise, type Topology, Windowed } from '@ottla/streams'
import type { PersistentQuery } from '../../catalog/command.ts'
import { isStoredIn, type Source } from '../../catalog/source.ts'
import type { PushPlan } from '../../plan/push-query.ts'
import type { Row } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import { createTopicSerdes } from '../record-decoder.ts'
import { keyColumnsOf, type RecordKey } from '../record-key.ts'
import { createTimestampReader } from '../timestamps.ts'
import type { RowStream } from './flow.ts'
import { StepBuilder } from './step-builder.ts'
import { createTableReader, type TableReader } from './table-reader.ts'

/** The runnable form of a persistent query. `table` is set if pull queries can read its result. */
export interface PersistentTopology {
  readonly topology: Topology
  readonly table: TableReader | undefined
}

export function buildPersistentTopology(
  { plan }: Pick<PersistentQuery, 'plan'>,
  environment: RunEnvironment,
): PersistentTopology {
  const { step, target } = plan
  const builder = new StepBuilder(step, environment)
  if (plan.writesTopic) {
    const rows = withTimestamps(withKeyCopy(builder.stream(step), target), target, environment)
    rows.to(target.topic, createTopicSerdes(target, environment.registry, undefined, environment.onGap) as never)
  } else builder.build(step)
  return {
    topology: builder.streams.build(),
    table: target.type === 'TABLE' ? createTableReader(plan, environment) : undefined,
  }
}

/** Builds a push query. If `emit` returns a promise, the query waits for it, which is how a slow client slows it down. */
export function buildPushTopology(
  plan: PushPlan,
  environment: RunEnvironment,
  emit: (row: Row, isTombstone: boolean) => MaybePromise<void>,
): Topology {
  const builder = new StepBuilder(plan.step, environment)
  builder.stream(plan.step).foreach((row, key) => {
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

/** Copies the key into the value of a stream that was declared with the older `KEY='column'` property. */
function withKeyCopy(rows: RowStream, target: Source): RowStream {
  const index = target.columns
    .filter((column) => isStoredIn(column, 'value'))
    .findIndex(({ isAlsoInValue }) => isAlsoInValue)
  return index < 0
    ? rows
    : rows.mapValues((row, key): Row | null => row?.toSpliced(index, 0, keyColumnsOf(key)?.[0] ?? null) ?? null)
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
