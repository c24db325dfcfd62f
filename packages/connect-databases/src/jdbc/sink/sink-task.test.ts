import {
  type ConnectSchema,
  type ConnectValue,
  RetriableError,
  type SinkRecord,
  schemas,
  sinkContext,
} from '@ottla/connect'
import { DEFAULT_PLACEHOLDER } from '@ottla/connect/formats'
import { expect, it, onTestFinished, vi } from 'vitest'
import { mysql } from '../../mysql/mysql-dialect.ts'
import type { Column, Connection, Statement } from '../../sql/database.ts'
import { SqlError } from '../../sql/sql-error.ts'
import { settingsOf, sinkRecord, testContext } from '../../testing/fixtures.ts'
import { debeziumSink } from '../debezium-sink/debezium-sink.ts'
import { sinkSettings } from './sink-settings.ts'
import { JdbcSinkTask } from './sink-task.ts'
import { TRUNCATION } from './sink-variant.ts'

const [int, string] = [schemas.int32(), schemas.string({ optional: true })]
const rowOf = (
  value: Record<string, ConnectValue>,
  fields: Record<string, ConnectSchema> = { id: int, a: string },
  offset = 0,
) => sinkRecord({ keySchema: int, key: value.id, valueSchema: schemas.struct(fields), value, offset })
const column = (name: string, more: Partial<Column> = {}): Column => ({
  name,
  kind: 'string',
  isNullable: true,
  isAutoIncrement: false,
  ...more,
})
const keyed = { 'pk.mode': 'record_key', 'pk.fields': ['id'], 'insert.mode': 'upsert', 'delete.enabled': true }

/** Starts a task whose database accepts every statement but changes nothing. Without `columns`, it has no table. */
function start(changes: object, columns?: Column[]) {
  const sent: string[] = []
  const write = vi.fn(async (statements: readonly Statement[]) => {
    for (const { sql, onNoRows } of statements) {
      sent.push(sql.replaceAll('`', ''))
      onNoRows?.()
    }
  })
  const connection = {
    write,
    describe: vi.fn(async () => columns),
    close: vi.fn(),
    planNullableColumns: vi.fn(async () => new Map()),
  }
  const connect = vi.spyOn(mysql, 'connect').mockResolvedValue(connection as unknown as Connection)
  onTestFinished(() => connect.mockRestore())
  const context = { ...sinkContext(), ...testContext(), timeout: vi.fn() }
  return {
    sent,
    connection,
    context,
    task: new JdbcSinkTask(settingsOf(sinkSettings, { 'connection.url': 'jdbc:mysql:shop', ...changes }), context),
  }
}

it.each<[object, SinkRecord, string | RegExp]>([
  [{}, rowOf({}, { a: { ...string, default: 'd' } }), "(A) VALUES ('d')"],
  [{ 'replace.null.with.default': false }, rowOf({}, { a: { ...string, default: 'd' } }), '(A) VALUES (NULL)'],
  [{}, rowOf({}, { a: string, A: string }), /no column for a. Alter the table, or set auto.evolve=true/],
  [{}, rowOf({}, { Id: int, ID: int }), /no column for ID/],
  [{ 'missing.field.mode': 'null' }, rowOf({ id: 1 }, { id: int }), '(id,A,b) VALUES (1,NULL,NULL)'],
  [{ 'missing.field.mode': 'null', 'fields.whitelist': ['id', 'b'] }, rowOf({ id: 1 }), '(id,b) VALUES (1,NULL)'],
  [{ 'fields.whitelist': ['x'] }, rowOf({}), /no field to write/],
  [{ 'pk.mode': 'kafka', 'pk.fields': ['a', 'b', 'id'] }, rowOf({}, {}, 5), "(A,b,id) VALUES ('t',0,5)"],
  [{ 'pk.mode': 'kafka', 'pk.fields': ['a', 'a', 'id'] }, rowOf({}), /two fields/],
  [{ 'pk.mode': 'kafka', 'auto.evolve': true }, rowOf({}, { x: int }), /primary key cannot be added/],
  [{ 'pk.mode': 'record_value' }, rowOf({}), '(id,A) VALUES (NULL,NULL)'],
  [{ 'pk.mode': 'record_value', 'insert.mode': 'upsert' }, rowOf({}), /key must not be null/],
  [{ 'pk.mode': 'record_value' }, rowOf({}, {}), /no fields for the primary key/],
  [{ 'pk.mode': 'record_value', 'pk.fields': ['x'] }, rowOf({}), /value has only id, a/],
  [keyed, rowOf({}), /has no key/],
  [keyed, { ...rowOf({ id: 1 }), keySchema: null }, /key has no schema/],
  [{ ...keyed, 'pk.fields': [] }, rowOf({ id: 1 }), /exactly one column/],
  [
    { ...keyed, 'missing.field.mode': 'null' },
    { ...rowOf({ id: 1 }), value: undefined },
    'DELETE FROM t WHERE id IN (1)',
  ],
  [{}, sinkRecord({ valueSchema: int, value: 1 }), /has to be a struct/],
  [
    { 'timestamp.fields.list': ['id', 'a'] },
    rowOf({ id: 1, a: 1000 }, { id: int, a: schemas.int64() }),
    "(1,'1970-01-01 00:00:00.001')",
  ],
  [
    { 'timestamp.fields.list': ['a'], 'timestamp.precision.mode': 'nanoseconds' },
    rowOf({ a: 1000 }, { a: schemas.int64() }),
    '00.000001',
  ],
  [{ 'timestamp.fields.list': ['a'] }, rowOf({ a: '1970-01-01' }), '00:00:00.000'],
])('writes a record with %j: %#', async (settings, record, expected) => {
  const { task, sent } = start(settings, [column('id'), column('A'), column('b'), column('c', { isNullable: false })])
  if (expected instanceof RegExp) return expect(task.put([record])).rejects.toThrow(expected)
  await task.put([record])
  expect(sent).toEqual([expect.stringContaining(expected)])
})

it.each([
  [{ ...int, default: 1 }, 'INT NOT NULL DEFAULT 1'],
  [{ ...string, default: 'x' }, "LONGTEXT CHARACTER SET utf8mb4 DEFAULT ('x')"],
  [{ ...string, default: 'é' }, "LONGTEXT CHARACTER SET utf8mb4 DEFAULT (x'c3a9')"],
])('creates no table for a tombstone, and tries only once to create the column %j', async (a, definition) => {
  const { task, sent } = start({ ...keyed, 'auto.create': true })
  await task.put([{ ...rowOf({ id: 1 }), value: null }])
  await expect(task.put([{ ...rowOf({ id: 1 }, { a }), keySchema: { ...int, optional: true } }])).rejects.toThrow(
    'id is still missing',
  )
  expect(sent).toEqual([`CREATE TABLE t (id INT NOT NULL, a ${definition}, PRIMARY KEY (id))`])
})

it('puts the cause and the remedy before the statement that has failed', async () => {
  const { task, connection } = start({ 'auto.create': true, 'max.retries': 0 })
  connection.write.mockRejectedValue(new SqlError('CREATE command denied', { kind: 'other' }))
  await expect(task.put([rowOf({ id: 1 })])).rejects.toThrow(
    /^CREATE command denied. Fix that, or create the table t yourself. .*Details: CREATE TABLE .*\)$/,
  )
})

it("names the setting of Debezium's sink that creates a missing table", async () => {
  start({})
  const properties = { 'connection.url': 'jdbc:mysql:shop' }
  const task = await debeziumSink.startTask(properties, sinkContext({ properties }))
  await expect(task.put([rowOf({ id: 1 })])).rejects.toThrow('Create it, or set schema.evolution=basic')
})

it('describes a table once for equal schemas and again after a rebalance, and groups rows by table', async () => {
  const { task, sent, connection } = start({}, [column('id'), column('a')])
  await task.put([rowOf({ id: 1 }), { ...rowOf({ id: 2 }), topic: 'u' }, { ...rowOf({ id: 3 }), keySchema: null }])
  expect(sent).toEqual(['INSERT INTO t (id,a) VALUES (1,NULL),(3,NULL)', 'INSERT INTO u (id,a) VALUES (2,NULL)'])
  await task.put([rowOf({ id: 1 }, { id: int }), rowOf({ id: 1 })])
  await task.open()
  await task.put([rowOf({ id: 1 })])
  expect(connection.describe).toHaveBeenCalledTimes(4)
})

it.each([
  [{ kind: 'transient' }, 10],
  [{ kind: 'other', failureClass: 'login' }, 2],
] as const)('leaves the retries after %j to the worker', async (options, count) => {
  const { task, connection } = start({}, [column('id'), column('a')])
  connection.write.mockRejectedValue(new SqlError('no', options))
  const expected = { name: 'RetriableError', retryDelayMs: 3000, retryLimit: { setting: 'max.retries', count } }
  for (let attempt = 0; attempt < 12; attempt++)
    await expect(task.put([rowOf({ id: 1 })])).rejects.toMatchObject(expected)
})

it('treats any error with which a server rejects its session like a rejected login', async () => {
  const { task } = start({})
  vi.mocked(mysql.connect).mockRejectedValue(new SqlError("Unknown database 'shop'", { kind: 'other' }))
  await expect(task.put([rowOf({ id: 1 })])).rejects.toMatchObject({ cause: { failureClass: 'login' } })
})

it("gives a rejected login all retries that the config of Debezium's sink sets", async () => {
  start({})
  vi.mocked(mysql.connect).mockRejectedValue(new SqlError('no', { kind: 'other', failureClass: 'login' }))
  const properties = { 'connection.url': 'jdbc:mysql:shop', 'flush.max.retries': '100' }
  const task = await debeziumSink.startTask(properties, sinkContext({ properties }))
  await expect(task.put([rowOf({ id: 1 })])).rejects.toMatchObject({ retryLimit: { count: 100 } })
})

it('counts other consecutive failures against max.retries, apart from that of an old connection', async () => {
  const { task, connection, context } = start({ 'max.retries': 2 }, [column('id'), column('a')])
  const put = () => task.put([rowOf({ id: 1 })])
  const lost = new SqlError('denied', { kind: 'other' })
  connection.write.mockRejectedValueOnce(lost)
  await expect(put()).rejects.toMatchObject({ cause: lost })
  await put()
  connection.write.mockRejectedValue(lost)
  for (const error of [RetriableError, RetriableError, 'after 2 retries']) await expect(put()).rejects.toThrow(error)
  expect(connection.close).toHaveBeenCalledTimes(5)
  expect(context.timeout).toHaveBeenCalledWith(3000)
})

it.each([
  ['22001', 1, 'abc', 'column a: no'],
  ['22003', -10, '', 'column id: no'],
  ['22001', 9, '😀😀 ', 'no'],
  ['23502', 10, null, 'no'],
])('after the error %s, names the column that cannot hold %j and %j', async (code, id, a, message) => {
  const { task, connection } = start({ 'auto.create': true }, [
    column('id', { kind: 'decimal', precision: 3, scale: 2 }),
    column('a', { precision: 2 }),
  ])
  connection.write.mockRejectedValue(new SqlError('no', { kind: 'row', code }))
  await expect(task.put([rowOf({ id, a })])).rejects.toThrow(`written to t: ${message}`)
})

it('holds back the offset of a missing row until a truncation or a rebalance, and fails even while idle', async () => {
  const { task, context } = start(keyed, [column('id'), column('a'), column('b')])
  const end = [{ topic: 't', partition: 0, offset: 9 }]
  const partial = rowOf({ id: 1, a: DEFAULT_PLACEHOLDER }, { a: string, b: string }, 3)
  for (const settle of [() => task.put([{ ...partial, valueSchema: TRUNCATION }]), () => task.close(end)]) {
    await task.put([partial])
    expect(task.preCommit(end)).toMatchObject([{ offset: 3 }])
    context.time.ms += 300_000
    await expect(task.put([])).rejects.toThrow('missing or different')
    await settle()
    expect(task.preCommit(end)).toEqual(end)
  }
  expect(context.warnings).toMatchObject([{ count: 1 }, { offset: 3 }])
})
