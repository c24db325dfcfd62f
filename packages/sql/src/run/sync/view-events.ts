/** A live view's topic has the form of a table of a sync, so that a sync's sink keeps its copy. docs/formats/sql.md describes it. */
import { createHash } from 'node:crypto'
import type { RecordToSend } from '@ottla/client'
import type { ConnectHeader } from '@ottla/connect'
import { JsonConverter, readStepHeader, replacementHeader } from '@ottla/connect/internal/sync-records'
import { type ConnectSchema, type ConnectValue, Decimal, schemas } from '@ottla/connect-data'
import { bigintToBytes } from '@ottla/java-compat/decimal'
import type { LiveView } from '../../catalog/live-view.ts'
import type { SqlDecimal } from '../../types/decimal.ts'
import { isInfinite, microsOf, microsOfClock } from '../../types/postgres-time.ts'
import { formatPostgresType, type PostgresType } from '../../types/postgres-type.ts'
import type { Row, Value } from '../../types/value.ts'
import { INFINITY, NEGATIVE_INFINITY } from './synced-columns.ts'

/** The primary key of a view's copy. The view's own key can be null, long or missing. */
const KEY_COLUMN = '_ottla_key'
const KEY_SCHEMA = schemas.struct({ [KEY_COLUMN]: schemas.string() })
const SOURCE_SCHEMA = schemas.struct({ connector: schemas.string(), schema: schemas.string(), table: schemas.string() })
const OPTIONAL = { optional: true }

interface ColumnForm {
  readonly schema: ConnectSchema
  /** The type in a PostgreSQL target. */
  readonly sql: string
  write(value: never): ConnectValue
}

export function createConverter(): JsonConverter {
  return new JsonConverter({ 'schemas.enable': 'true', 'exact.values': 'true' }, { keepsLargeIntegers: true })
}

export class ViewEvents {
  readonly #view: LiveView
  readonly #forms: readonly ColumnForm[]
  readonly #envelope: ConnectSchema
  readonly #source: ConnectValue
  readonly #converter = createConverter()

  constructor(view: LiveView) {
    this.#view = view
    this.#forms = view.columns.map(({ type }) => formOf(type))
    const row = schemas.struct(
      {
        ...Object.fromEntries(view.columns.map(({ name }, index) => [name, this.#forms[index]!.schema])),
        [KEY_COLUMN]: schemas.string(),
      },
      OPTIONAL,
    )
    this.#envelope = schemas.struct(
      { after: row, source: SOURCE_SCHEMA, op: schemas.string() },
      { name: `view.${view.name}.Envelope` },
    )
    this.#source = { connector: 'postgresql', schema: 'public', table: view.name }
  }

  /** Returns the key and the value of a record. `identity` is the encoded key of the row, and a null row is a delete. */
  encode(identity: Uint8Array, row: Row | null): [Uint8Array, Uint8Array | null] {
    const key = { [KEY_COLUMN]: createHash('sha256').update(identity).digest('hex').slice(0, 32) }
    const entries = row?.map((value, index) => [
      this.#view.columns[index]!.name,
      value === null ? null : this.#forms[index]!.write(value as never),
    ])
    const value = entries === undefined ? null : this.#toEvent('u', { ...Object.fromEntries(entries), ...key })
    return [this.#converter.fromConnectData('', KEY_SCHEMA, key)!, value]
  }

  /**
   * Presents all rows as one read of the table, at whose end a sink deletes the others. The rows share one step number,
   * because two servers can write the same read at once.
   */
  async *asRead(rows: AsyncIterable<RecordToSend>, id: string, isFirst: boolean): AsyncGenerator<RecordToSend> {
    const types = new Map(this.#view.columns.map(({ name }, index) => [name, this.#forms[index]!.sql]))
    const replacement = replacementHeader({ scope: 'table', keyNames: [KEY_COLUMN], types, isFirst })
    let [last, step]: [RecordToSend, number] = [
      { key: null, value: this.#toEvent('t', null), headers: [toHeader(replacement)], partition: 0 },
      0,
    ]
    const number = (isLast: boolean) => ({
      ...last,
      headers: [...((last.headers as never[]) ?? []), toHeader(readStepHeader({ id, step, isLast }))],
    })
    for await (const row of rows) {
      if (row.value === null) continue
      yield number(false)
      ;[last, step] = [row, 1]
    }
    yield number(true)
  }

  #toEvent(op: string, after: ConnectValue): Uint8Array {
    return this.#converter.fromConnectData('', this.#envelope, { after, source: this.#source, op })!
  }
}

function toHeader({ key, value }: ConnectHeader) {
  return { key, value: Buffer.from(value as string) }
}

function formOf(type: PostgresType): ColumnForm {
  const named = (name: string) => ({ ...OPTIONAL, name: `io.debezium.${name}` })
  const plain = (schema: ConnectSchema, sql = formatPostgresType(type)): ColumnForm => ({
    schema,
    sql,
    write: (value: Value) => value as ConnectValue,
  })
  const infinityOf = (time: string) => (time === 'infinity' ? INFINITY : NEGATIVE_INFINITY)
  switch (type.kind) {
    case 'integer':
      return plain(schemas.int64(OPTIONAL), 'bigint')
    case 'numeric':
      if (type.minScale !== undefined)
        return {
          ...plain(schemas.decimal(type.scale, OPTIONAL)),
          write: ({ unscaled, scale }: SqlDecimal) => new Decimal(unscaled, scale),
        }
      return {
        ...plain(
          schemas.struct({ scale: schemas.int32(), value: schemas.bytes() }, named('data.VariableScaleDecimal')),
        ),
        write: ({ unscaled, scale }: SqlDecimal) => ({ scale, value: bigintToBytes(unscaled) }),
      }
    case 'double':
      return plain(schemas.float64(OPTIONAL))
    case 'real':
      return plain(schemas.float32(OPTIONAL))
    case 'boolean':
      return plain(schemas.boolean(OPTIONAL))
    case 'date':
      return {
        ...plain(schemas.int32(named('time.Date'))),
        write: (time: string) => (isInfinite(time) ? infinityOf(time).days : Number(microsOf(time) / 86_400_000_000n)),
      }
    case 'timestamp':
      return {
        ...plain(schemas.int64(named('time.MicroTimestamp')), 'timestamp without time zone'),
        write: (time: string) => (isInfinite(time) ? infinityOf(time).micros : microsOf(time)),
      }
    case 'timestamptz':
      return plain(schemas.string(named('time.ZonedTimestamp')), 'timestamp with time zone')
    case 'time':
      return { ...plain(schemas.int64(named('time.MicroTime')), 'time without time zone'), write: microsOfClock }
    case 'array': {
      const { schema, sql, write } = formOf(type.element)
      return {
        ...plain(schemas.array(schema, OPTIONAL), `${sql}[]`),
        write: (values: Row) => values.map((value) => (value === null ? null : write(value as never))),
      }
    }
    case 'enum':
      return plain(schemas.string(OPTIONAL), 'text')
    default:
      return plain(schemas.string(OPTIONAL))
  }
}
