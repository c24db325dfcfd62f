/** The schemas of a change event's envelope, with Debezium's field names. */
import { type ConnectSchema, schemas } from '@ottla/connect'

const optional = { optional: true }

const source = schemas.struct(
  {
    version: schemas.string(),
    connector: schemas.string(),
    name: schemas.string(),
    ts_ms: schemas.int64(),
    snapshot: schemas.string({
      optional: true,
      name: 'io.debezium.data.Enum',
      version: 1,
      parameters: { allowed: 'true,last,false,incremental' },
      default: 'false',
    }),
    db: schemas.string(),
    sequence: schemas.string(optional),
    ts_us: schemas.int64(optional),
    ts_ns: schemas.int64(optional),
    schema: schemas.string(),
    table: schemas.string(),
    txId: schemas.int64(optional),
    lsn: schemas.int64(optional),
    xmin: schemas.int64(optional),
  },
  { name: 'io.debezium.connector.postgresql.Source' },
)

const transaction = schemas.struct(
  { id: schemas.string(), total_order: schemas.int64(), data_collection_order: schemas.int64() },
  { optional: true, name: 'event.block', version: 1 },
)

export function envelopeSchema(name: string, row: ConnectSchema): ConnectSchema {
  const time = schemas.int64(optional)
  return schemas.struct(
    { before: row, after: row, source, transaction, op: schemas.string(), ts_ms: time, ts_us: time, ts_ns: time },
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
