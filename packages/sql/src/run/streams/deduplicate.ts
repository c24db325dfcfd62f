import {
  type KeyValueStore,
  keyValueStore,
  operator,
  type ProcessingContext,
  type SerdeWindowStore,
} from '@ottla/streams'
import { type DuplicateVerdict, rememberingWithin, seenStore } from '@ottla/streams/internal/duplicates'
import type { StepOf } from '../../catalog/query-plan.ts'
import { compileProjection } from '../../expressions/compile.ts'
import type { Row } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import { packKey, type RecordKey, unpackKey } from '../record-key.ts'
import { encodeRow, rowSerde } from '../row-encoding.ts'
import { expiryOf, withExpiry } from './expiry.ts'
import type { RowStream } from './flow.ts'

/** The window store needs only its keys, but a value without bytes would count as a delete. */
const SEEN: Row = [true]

type Judge = (identity: Row, timestamp: number) => DuplicateVerdict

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
  const store = withinMs === undefined ? keyValueStore(storeName, serdes) : seenStore(storeName, withinMs, serdes)
  return input
    .filter((row): row is Row => row !== null)
    .map((key, row): [Row, Row] => [[identityOf(row)], [packKey(key), row]])
    .repartition({ ...serdes, name })
    .process(
      () =>
        operator<Row, Row, RecordKey, Row | null>((context) => {
          const judge =
            withinMs === undefined
              ? rememberingAll(context, storeName, step)
              : rememberingWithin(context.getStateStore<SerdeWindowStore<Row, Row>>(storeName), withinMs, SEEN)
          return (record) => {
            const verdict = judge(record.key, record.timestamp)
            if (verdict === 'duplicate') return
            if (verdict === 'overtaken') return environment.onReorderedRow?.()
            const original = record.withKey(unpackKey(record.value[0]!)).withValue(record.value[1] as Row)
            return verdict === 'first'
              ? context.forward(original)
              : context.dropLate(record.timestamp, original, 'WITHIN')
          }
        }),
      { name: `${name}-filter`, stores: withExpiry(store, step) },
    )
}

function rememberingAll(context: ProcessingContext, storeName: string, step: StepOf<'deduplicate'>): Judge {
  const seen = context.getStateStore<KeyValueStore<Row, Row>>(storeName)
  const expiry = expiryOf(context, storeName, step)
  return (identity, timestamp) => {
    expiry?.purge(encodeRow(identity))
    const earlier = seen.putIfAbsent(identity, [timestamp])
    if (earlier === null || step.isRenewed) expiry?.renew(encodeRow(identity))
    if (earlier === null) return 'first'
    // The entries of earlier releases have no timestamp.
    return typeof earlier[0] === 'number' && earlier[0] > timestamp ? 'overtaken' : 'duplicate'
  }
}
