import {
  type KeyValueStore,
  keyValueStore,
  type ProcessingContext,
  type WindowStore,
  windowStore,
} from '@ottla/streams'
import type { StepOf } from '../../catalog/query-plan.ts'
import { compileProjection } from '../../expressions/compile.ts'
import type { Row } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import { packKey, unpackKey } from '../record-key.ts'
import { rowSerde } from '../row-encoding.ts'
import type { RowStream } from './flow.ts'

/** The stores need only their keys, but a value without bytes would count as a delete. */
const SEEN: Row = [true]

/** Passes the first record for each value of the step's expressions. Records keep their own keys. */
export function buildDeduplicate(
  step: StepOf<'deduplicate'>,
  input: RowStream,
  environment: RunEnvironment,
): RowStream {
  const { name, withinMs } = step
  const identityOf = compileProjection(step.by, environment)
  const serdes = { key: rowSerde, value: rowSerde }
  const storeName = `${name}-seen`
  const store =
    withinMs === undefined
      ? keyValueStore(storeName, serdes)
      : windowStore(storeName, { ...serdes, size: withinMs, retention: 2 * withinMs })
  return input
    .filter((row): row is Row => row !== null)
    .map((key, row): [Row, Row] => [[identityOf(row)], [packKey(key), row]])
    .repartition({ ...serdes, name })
    .process(
      () => {
        let isFirst: (identity: Row, timestamp: number) => boolean
        let forward: (record: never) => void | Promise<void>
        return {
          init(context) {
            isFirst =
              withinMs === undefined
                ? rememberingForever(context, storeName)
                : rememberingWithin(context, storeName, withinMs)
            forward = (record) => context.forward(record)
          },
          process(record) {
            if (isFirst(record.key, record.timestamp))
              return forward(record.withKey(unpackKey(record.value[0]!)).withValue(record.value[1]) as never)
          },
        }
      },
      { name: `${name}-filter`, stores: [store] },
    )
}

function rememberingForever(context: ProcessingContext, storeName: string): (identity: Row) => boolean {
  const seen = context.getStateStore<KeyValueStore<Row, Row>>(storeName)
  return (identity) => seen.putIfAbsent(identity, SEEN) === null
}

/** A record is a duplicate if one that passed has the same identity, and a timestamp at most `withinMs` away. */
function rememberingWithin(
  context: ProcessingContext,
  storeName: string,
  withinMs: number,
): (identity: Row, timestamp: number) => boolean {
  const seen = context.getStateStore<WindowStore<Row, Row>>(storeName)
  return (identity, timestamp) => {
    const [earlier] = seen.fetch(identity, Math.max(0, timestamp - withinMs), timestamp + withinMs)
    if (earlier === undefined) seen.put(identity, SEEN, timestamp)
    return earlier === undefined
  }
}
