/** The `source` field of the connector's records, and the records for logical messages. */
import { int64, schemas } from '@ottla/connect'
import type { RowValue } from '../../sql/row-struct.ts'
import { nameFilter } from '../../sql/settings.ts'
import { DEBEZIUM_VERSION } from '../events/capture-settings.ts'
import type { ChangeEvent, ChangeEvents } from '../events/change-events.ts'
import { sourceSchemaOf } from '../events/envelope.ts'
import { binaryType } from '../events/field-types.ts'
import type { TableId } from '../events/table-selection.ts'
import type { CdcSettings } from './cdc-settings.ts'

const optional = { optional: true }
const named = (name: string) => ({ name: `io.debezium.connector.postgresql.${name}`, version: 1 })

export const sourceSchema = sourceSchemaOf('io.debezium.connector.postgresql.Source', {
  schema: schemas.string(),
  table: schemas.string(),
  txId: schemas.int64(optional),
  lsn: schemas.int64(optional),
  xmin: schemas.int64(optional),
})

/** The parts of `source` that are the same for all records of a transaction or a snapshot. */
export interface Moment {
  readonly snapshot: string | null
  readonly timeUs: number
  readonly timeNs: bigint
  readonly transactionId: number | null
  /** The start of `sequence`, with the end LSN of the previous transaction. */
  readonly sequenceStart: string
}

export function momentOf(
  snapshot: string | null,
  timeUs: number,
  transactionId: number | null,
  previousLsn?: bigint,
): Moment {
  const sequenceStart = previousLsn === undefined ? '[null,"' : `["${previousLsn}","`
  return { snapshot, timeUs, timeNs: BigInt(timeUs) * 1000n, transactionId, sequenceStart }
}

export function sourceOf(settings: CdcSettings, moment: Moment, table: TableId, lsn: number | bigint): RowValue {
  return {
    version: DEBEZIUM_VERSION,
    connector: 'postgresql',
    name: settings['topic.prefix'],
    ts_ms: Math.floor(moment.timeUs / 1000),
    snapshot: moment.snapshot,
    db: settings['database.dbname'],
    sequence: `${moment.sequenceStart}${lsn}"]`,
    ts_us: moment.timeUs,
    ts_ns: moment.timeNs,
    schema: table.schema,
    table: table.name,
    txId: moment.transactionId,
    lsn,
    xmin: null,
  }
}

export interface LogicalMessage {
  readonly lsn: bigint
  readonly prefix: string
  readonly content: Buffer
}

/** Creates the function that turns a message of `pg_logical_emit_message` into no record or one. */
export function messageRecorder(
  settings: CdcSettings,
  events: ChangeEvents,
): (message: LogicalMessage, moment: Moment, nowMs: number) => ChangeEvent[] {
  const isIncluded = nameFilter(settings['message.prefix.include.list'], settings['message.prefix.exclude.list'])
  const { schema, read } = binaryType(settings, (bytes: Buffer) => bytes)
  const keySchema = schemas.struct({ prefix: schemas.string(optional) }, named('MessageKey'))
  const message = schemas.struct(
    { prefix: schemas.string(optional), content: { ...schema, ...optional } },
    named('Message'),
  )
  const valueSchema = schemas.struct(
    { op: schemas.string(), ts_ms: schemas.int64(optional), source: sourceSchema, message },
    named('MessageValue'),
  )
  return ({ lsn, prefix, content }, moment, nowMs) => {
    if (!isIncluded(prefix)) return []
    const source = sourceOf(settings, moment, { schema: '', name: '' }, int64(lsn))
    const value = { op: 'm', ts_ms: nowMs, source, message: { prefix, content: read(content) } }
    return [events.record(`${settings['topic.prefix']}.message`, [keySchema, { prefix }], [valueSchema, value])]
  }
}
