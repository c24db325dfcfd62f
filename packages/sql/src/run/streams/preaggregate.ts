import type { KStream } from '@ottla/streams'
import { PREAGGREGATE_SETTING } from '../../catalog/command.ts'
import { isMergedExactly, type Step, type StepOf } from '../../catalog/query-plan.ts'
import type { Row, Value } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import type { RecordKey } from '../record-key.ts'
import { decodeRow, toRowKey } from '../row-encoding.ts'
import type { RowAggregator } from '../row-functions.ts'

/** Other steps could depend on the time or the order of the aggregate's updates. */
const NEUTRAL_STEPS: readonly Step['kind'][] = ['source', 'read', 'filter', 'project', 'flatten', 'materialize']

/** Returns how many keys each task may combine before the repartition topic of an aggregate, or 0. */
export function limitPreaggregation(
  step: StepOf<'aggregate'>,
  steps: readonly Step[],
  { settings }: RunEnvironment,
): number {
  const isSuitable =
    step.window === undefined &&
    step.aggregates.every(isMergedExactly) &&
    steps.every((other) => other === step || NEUTRAL_STEPS.includes(other.kind))
  return isSuitable ? Number(settings[PREAGGREGATE_SETTING] ?? 0) : 0
}

/** Groups rows, and combines those of each group. A combined row has a null for each field, and then the state. */
export function preaggregate(
  rows: KStream<RecordKey, Row>,
  groupOf: (row: Row) => Row | null,
  aggregator: RowAggregator,
  { fieldCount, maxKeys }: { readonly fieldCount: number; readonly maxKeys: number },
): KStream<Row, Row> {
  const nulls = new Array(fieldCount).fill(null)
  // The state is overwritten, because a new one for each row would keep the garbage collector busy.
  const add = (_id: unknown, row: Row, state: Row) => {
    const next = aggregator.add(state, aggregator.narrow(row))
    for (let index = 0; index < next.length; index++) (state as Value[])[index] = next[index] as Value
    return state
  }
  return rows
    .selectKey((_key, row) => toId(groupOf(row)))
    .preaggregate(aggregator.init, add, { maxKeys, acrossTasks: true })
    .map<Row, Row>((id, state) => [
      typeof id === 'string' ? decodeRow(Buffer.from(id, 'latin1')) : [id],
      [...nulls, state],
    ])
}

function toId(group: Row | null): string | number | null {
  if (group === null) return null
  const first = group[0]
  // A Map would take 0 and -0 for one key.
  return group.length === 1 && typeof first === 'number' && first !== 0 ? first : toRowKey(group)
}
