import { type ConnectValue, type SinkRecord, schemas } from '@ottla/connect'
import type { Fields } from './row-converter.ts'
import { toText } from './scalars.ts'

/** The schema of the metadata column. */
export const METADATA = schemas.struct({
  topic: schemas.string(),
  partition: schemas.int32(),
  offset: schemas.int64(),
  timestamp: schemas.timestamp(),
  key: schemas.bytes(),
  headers: schemas.array(schemas.struct({ key: schemas.string(), value: schemas.bytes() })),
})

/** A producer can set a timestamp whose microseconds do not fit into 64 bits. */
const TIMESTAMP_MS_MAX = Number.MAX_SAFE_INTEGER

export function readMetadata(record: SinkRecord, key = record.key): Fields {
  const { originalTopic: topic, originalPartition: partition, originalOffset: offset, timestamp, consumed } = record
  return {
    topic,
    partition,
    offset,
    timestamp: timestamp !== null && timestamp <= TIMESTAMP_MS_MAX ? timestamp : null,
    key: serializeKey(key, record),
    headers: consumed!.headers.map(({ key, value }) => ({ key, value })),
  }
}

/**
 * Returns a key as bytes or as a string. A structured key becomes JSON, because its serialized form changes with the ID
 * or the version of its schema, although it still identifies the same row.
 */
function serializeKey(key: ConnectValue, { consumed }: SinkRecord): Uint8Array | string | null {
  if (key === null || key === undefined || key instanceof Uint8Array) return key ?? null
  // StringConverter replaces invalid UTF-8, which would merge different binary keys.
  return typeof key === 'string' && key.includes('\ufffd') ? (consumed!.key ?? key) : toText(key)
}
