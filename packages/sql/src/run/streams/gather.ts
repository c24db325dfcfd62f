import { noteSituation } from '@ottla/platform'
import { type KeyValueStore, keyValueStore, operator } from '@ottla/streams'
import type { StepOf } from '../../catalog/query-plan.ts'
import type { Row } from '../../types/value.ts'
import { createKeySerde, type RecordKey } from '../record-key.ts'
import { rowSerde } from '../row-encoding.ts'
import type { RowStream } from './flow.ts'

/** A source partition, and the largest Kafka timestamp that a key has there. */
type Origin = readonly [partition: number, timestamp: number]

/**
 * Moves the records of a table to the partitions of their keys. Of the source partitions that have a key, the one with
 * its largest timestamp wins, and the higher one in a tie. The final row is then the same for every order of arrival.
 */
export function buildGather({ name, key: encoding }: StepOf<'gather'>, input: RowStream): RowStream {
  const serdes = { key: createKeySerde(encoding), value: rowSerde }
  const store = keyValueStore(`${name}-origins`, { ...serdes, isCached: true })
  const addOrigin = () =>
    operator<RecordKey, Row | null, RecordKey, Row>(
      (context) => (record) =>
        context.forward(record.withValue([record.value, context.recordMetadata!.partition, context.sourceTimestamp!])),
    )
  const dropOutdated = () =>
    operator<RecordKey, Row, RecordKey, Row | null>((context) => {
      const origins = context.getStateStore<KeyValueStore<RecordKey, Origin>>(store.name)
      return (record) => {
        if (record.key === null) return
        const [row, partition, timestamp] = record.value as readonly [Row | null, ...Origin]
        const [winner, newest] = origins.get(record.key) ?? [-1, -1]
        noteSituation('table-key-in-two-partitions', winner >= 0 && winner !== partition)
        if (timestamp > newest || (timestamp === newest && partition > winner))
          origins.put(record.key, [partition, timestamp])
        else if (partition !== winner) return
        return context.forward(record.withValue(row))
      }
    })
  return input
    .processValues<Row>(addOrigin)
    .repartition({ ...serdes, name })
    .processValues<Row | null>(dropOutdated, { name: `${name}-filter`, stores: [store] })
}
