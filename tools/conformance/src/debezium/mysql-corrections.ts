/** The right records for the scenarios in which Debezium's connector for MySQL has a fault. */

import type { Correction, TextRecord } from './records.ts'

/** Replaces strings in the values of records. */
function replacing(...pairs: readonly (readonly [wrong: string | RegExp, right: string])[]): Correction {
  const correct = (json: string) => pairs.reduce((text, [wrong, right]) => text.replaceAll(wrong, right), json)
  return (recorded) => recorded.map((record) => ({ ...record, value: record.value && correct(record.value) }))
}

const field = (type: string, name: string, isOptional = false) => ({ type, optional: isOptional, field: name })
const struct = (fields: readonly object[], name: string, isOptional = false) => ({
  type: 'struct',
  fields,
  optional: isOptional,
  name,
  version: 1,
})
const count = struct([field('string', 'data_collection'), field('int64', 'event_count')], 'event.collection', true)
const BOUNDARY_KEY = struct([field('string', 'id')], 'io.debezium.connector.common.TransactionMetadataKey')
const BOUNDARY_VALUE = struct(
  [
    field('string', 'status'),
    field('string', 'id'),
    field('int64', 'event_count', true),
    { type: 'array', items: count, optional: true, field: 'data_collections' },
    field('int64', 'ts_ms'),
  ],
  'io.debezium.connector.common.TransactionMetadataValue',
)

/** Adds the metadata that Debezium writes on MySQL, for a scenario whose changes form one transaction in one table. */
function asOneTransaction(recorded: readonly TextRecord[]): TextRecord[] {
  const id = '0-1-1'
  let total = 0
  const records = recorded.map((record) => {
    if (!/"op":"[cud]"/.test(record.value ?? '')) return record
    total += 1
    const block = JSON.stringify({ id, total_order: total, data_collection_order: total })
    return { ...record, value: record.value!.replace('"transaction":null', `"transaction":${block}`) }
  })
  const [prefix, ...table] = recorded[0]!.topic.split('.')
  const boundary = (status: string, event_count: number | null, data_collections: object | null): TextRecord => ({
    topic: `${prefix}.transaction`,
    key: JSON.stringify({ schema: BOUNDARY_KEY, payload: { id } }),
    value: JSON.stringify({ schema: BOUNDARY_VALUE, payload: { status, id, event_count, data_collections, ts_ms: 0 } }),
    headers: [],
  })
  const tables = [{ data_collection: table.join('.'), event_count: total }]
  return [...records, boundary('BEGIN', null, null), boundary('END', total, tables)]
}

/** Debezium reads the year 0000 and days before October 15, 1582 differently in the snapshot and in the binlog. */
const oldDates = replacing([/"c15":(1900|2000)\b/g, '"c15":0'], [':-12218860800000', ':-12219724800000'])
const commaInLabel = replacing([':"x\\\\,y"', ':"x,y"'])
const realAsDouble = (name: string) =>
  [new RegExp(`"type":"float"(?=[^{}]*"field":"${name}")`, 'g'), '"type":"double"'] as const
const roundedFloat = replacing(['"c23":1234570.0', '"c23":1234567.9'], realAsDouble('c29'))

export const corrections: Readonly<Record<string, Correction>> = {
  my_times: replacing(['"id":102,"v":"1970-01-01T00:00:00Z"', '"id":102,"v":null']),
  my_transactions: asOneTransaction,
  ms_times: oldDates,
  ms_numbers: roundedFloat,
  mx_numbers: roundedFloat,
  ms_defaults: replacing(realAsDouble('c14')),
  mx_defaults: replacing(realAsDouble('c14')),
  ms_texts: commaInLabel,
  mx_texts: commaInLabel,
}
