import { replace } from './postgres-corrections.ts'
import type { Correction, TextRecord } from './records.ts'

/** Adds the insert of a document that Debezium missed, modelled on the last recorded insert. */
function addInsert(collection: string, id: number, fields = ''): Correction {
  return (records) => {
    const model = records.findLast(({ value }) => value?.includes('"op":"c"'))!
    const topic = model.topic.replace(/[^.]+$/, collection)
    const key = model.key!.replaceAll(model.topic, topic).replace(/"payload":.*/, `"payload":{"id":"${id}"}}`)
    const value = model
      .value!.replaceAll(model.topic, topic)
      .replace(/"after":".*?","update/, `"after":${JSON.stringify(`{"_id": ${id}${fields}}`)},"update`)
      .replace(/"collection":"[^"]*"/, `"collection":"${collection}"`)
    return [...records, { ...model, topic, key, value }]
  }
}

/** Adds the two documents that Debezium drops, because it takes the types of an array's fields from its first element. */
const addMixedArrays: Correction = (records) => {
  const model = records[2]!
  const withArray = (id: number, a: object[], x: object) => {
    const { schema } = JSON.parse(model.value!)
    schema.fields[1].items.fields = [{ ...x, field: 'x' }]
    const key = model.key!.replace('{"id":3}', `{"id":${id}}`)
    return { ...model, key, value: JSON.stringify({ schema, payload: { _id: id, a } }) }
  }
  const int32 = { type: 'int32', optional: true }
  const q = { type: 'array', items: { type: 'boolean', optional: true }, optional: true, field: 'q' }
  const struct = { type: 'struct', fields: [{ ...int32, field: 'p' }, q], optional: true, name: `${model.topic}.a.x` }
  const nested = withArray(5, [{ x: { p: 1, q: null } }, { x: { p: null, q: [true] } }], struct)
  return [...records.toSpliced(4, 0, nested), withArray(12, [{ x: null }, { x: 1 }], int32)]
}

const withoutDatabase =
  (name: string): Correction =>
  (records) =>
    records.filter(({ topic }) => !topic.includes(`.${name}.`))

/** The right records for each MongoDB scenario in which Debezium has a fault. */
export const mongodbCorrections: Readonly<Record<string, Correction>> = {
  drop_target: (records) => addInsert('c', 4)(addInsert('c', 3)(records)),
  exclude_db: withoutDatabase('d_exclude_db_2'),
  include_db: withoutDatabase('d_include_db_a2'),
  literal: addInsert('C', 2),
  signal_alone: addInsert('c', 2, ',"name": "Bob","qty": 2'),
  unwrap_arrays: addMixedArrays,
  unwrap_odd: replace([':-294967296000', ':4000000000000']),
}

/** Hides sessions and positions, and Debezium's accidental orders of collections and of a chunk's documents. */
export function normalizeMongodb(records: readonly TextRecord[]): TextRecord[] {
  const isChunked = ({ value }: TextRecord) => value?.includes('"snapshot":"incremental"')
  const snapshotTopics = new Set(
    records.filter(({ value }) => /"snapshot":"(true|last)"/.test(value ?? '')).map(({ topic }) => topic),
  )
  const chunked = records.filter(isChunked).sort((one, other) => one.key!.localeCompare(other.key!))
  const mask = (json: string | null) =>
    json &&
    (snapshotTopics.size > 1 ? json.replace('"snapshot":"last"', '"snapshot":"true"') : json)
      .replace(/"(\w*wallTime|_*(?:source_)?ord|txnNumber)":\d+/g, '"$1":<varies>')
      .replace(/\{\\"id\\": \{\\"\$binary.{40,80}\\"uid\\".*?\}\}(:\d+)?/g, '<session>')
  return records
    .map((record) =>
      isChunked(record)
        ? chunked.splice(
            chunked.findIndex(({ topic }) => topic === record.topic),
            1,
          )[0]!
        : record,
    )
    .map((record) => ({ ...record, key: mask(record.key), value: mask(record.value) }))
}
