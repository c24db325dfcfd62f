/** The schemas of a change event's envelope, with Debezium's field names. */
import { type ConnectSchema, schemas } from '@ottla/connect'

const optional = { optional: true }

const SNAPSHOT_MARKS = {
  2: 'true,last,false,incremental',
  3: 'true,first,first_in_data_collection,last_in_data_collection,last,false,incremental',
}

/**
 * Creates the schema of the `source` field from the fields that all connectors have and the connector's `own`. The schema
 * of Debezium 3 has a version, and lists more snapshot marks.
 */
export function sourceSchemaOf(
  name: string,
  own: Readonly<Record<string, ConnectSchema>>,
  release: 2 | 3 = 2,
): ConnectSchema {
  return schemas.struct(
    {
      version: schemas.string(),
      connector: schemas.string(),
      name: schemas.string(),
      ts_ms: schemas.int64(),
      snapshot: schemas.string({
        optional: true,
        name: 'io.debezium.data.Enum',
        version: 1,
        parameters: { allowed: SNAPSHOT_MARKS[release] },
        default: 'false',
      }),
      db: schemas.string(),
      sequence: schemas.string(optional),
      ts_us: schemas.int64(optional),
      ts_ns: schemas.int64(optional),
      ...own,
    },
    release === 2 ? { name } : { name, version: 1 },
  )
}

export const transactionBlockSchema = schemas.struct(
  { id: schemas.string(), total_order: schemas.int64(), data_collection_order: schemas.int64() },
  { optional: true, name: 'event.block', version: 1 },
)

export function envelopeSchema(name: string, row: ConnectSchema, source: ConnectSchema): ConnectSchema {
  const time = schemas.int64(optional)
  return schemas.struct(
    {
      before: row,
      after: row,
      source,
      transaction: transactionBlockSchema,
      op: schemas.string(),
      ts_ms: time,
      ts_us: time,
      ts_ns: time,
    },
    { name, version: 2 },
  )
}

export const heartbeatKeySchema = schemas.struct(
  { serverName: schemas.string() },
  { name: 'io.debezium.connector.common.ServerNameKey', version: 1 },
)

export const heartbeatSchema = schemas.struct(
  { ts_ms: schemas.int64() },
  { name: 'io.debezium.connector.common.Heartbeat', version: 1 },
)

export const transactionKeySchema = schemas.struct(
  { id: schemas.string() },
  { name: 'io.debezium.connector.common.TransactionMetadataKey', version: 1 },
)

const tableCount = schemas.struct(
  { data_collection: schemas.string(), event_count: schemas.int64() },
  { optional: true, name: 'event.collection', version: 1 },
)

export const transactionSchema = schemas.struct(
  {
    status: schemas.string(),
    id: schemas.string(),
    event_count: schemas.int64(optional),
    data_collections: schemas.array(tableCount, optional),
    ts_ms: schemas.int64(),
  },
  { name: 'io.debezium.connector.common.TransactionMetadataValue', version: 1 },
)
