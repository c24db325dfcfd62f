import {
  type ConnectSchema,
  type ConnectValue,
  Decimal,
  RetriableError,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  schemas,
  sinkContext,
  validateConfig,
} from '@ottla/connect'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { extractNewDocumentState } from '../../cdc/transforms/extract-new-document-state.ts'
import { MysqlConnection } from '../../mysql/mysql-connection.ts'
import { SqlError } from '../../sql/sql-error.ts'
import { testContext, testWorker } from '../../testing/fixtures.ts'
import { type DatabaseKind, isMissing, openTestDatabase, type TestDatabase } from '../../testing/test-database.ts'
import { debeziumSink } from '../debezium-sink/debezium-sink.ts'
import { jdbcSink } from './jdbc-sink.ts'

const optional = { optional: true }
const item = schemas.struct({ id: schemas.int64(), name: schemas.string(optional) })
const keyed = { 'pk.mode': 'record_key', 'pk.fields': 'id' }

/** Builds records with offsets from 0, keyed by the `id` of their value. A number produces a tombstone for that key. */
function recordsOf(topic: string, schema: ConnectSchema | null, values: readonly ConnectValue[]): SinkRecord[] {
  return values.map((value, offset) => ({
    kind: 'sink',
    topic,
    partition: 2,
    offset,
    originalTopic: topic,
    originalPartition: 2,
    originalOffset: offset,
    timestamp: null,
    timestampType: 'NoTimestampType',
    headers: [],
    keySchema: schemas.int64(),
    key: typeof value === 'number' ? value : (value as { id: number }).id,
    valueSchema: typeof value === 'number' ? null : schema,
    value: typeof value === 'number' ? null : value,
  }))
}

for (const kind of ['PostgreSQL', 'MariaDB', 'SQLite'] as const)
  describe.skipIf(isMissing(kind))(kind, { tags: kind === 'SQLite' ? [] : ['databases'] }, () => sinkTests(kind))

function sinkTests(kind: DatabaseKind): void {
  let database: TestDatabase
  const tasks: SinkTask[] = []
  beforeAll(async () => {
    database = await openTestDatabase(kind)
  })
  afterEach(() => Promise.all(tasks.splice(0).map((task) => task.stop?.())))
  afterAll(() => database.stop())

  async function start(settings: Record<string, string> = {}, context: Partial<SinkContext> = {}): Promise<SinkTask> {
    const properties = { ...database.settings, 'auto.create': 'true', 'connection.attempts': '1', ...settings }
    tasks.push(await jdbcSink.startTask(properties, sinkContext({ properties, ...context })))
    return tasks.at(-1)!
  }

  function reportingTo(reported: string[]): Partial<SinkContext> {
    return { reportError: async (_record, { message }) => void reported.push(message) }
  }

  function documentsOf(topic: string, documents: readonly object[]): SinkRecord[] {
    const unwrap = extractNewDocumentState.create({ 'flatten.struct': 'true' })
    const envelope = schemas.struct({ after: schemas.string(), op: schemas.string() }, { name: 'c.Envelope' })
    const events = documents.map((document) => ({ op: 'u', after: JSON.stringify(document) }))
    return recordsOf(topic, envelope, events).map((record) => unwrap.apply({ ...record, key: { id: '1' } })!)
  }

  it.each([
    ['auto', 'none'],
    ['keep', 'Oslo'],
  ])('handles a field that was removed from a document with missing.field.mode=%s', async (mode, city) => {
    const task = await start({ ...keyed, 'insert.mode': 'upsert', 'auto.evolve': 'true', 'missing.field.mode': mode })
    await task.put(documentsOf(`people_${mode}`, [{ name: 'a' }, { name: 'b', home: { city: 'Oslo' } }, { name: 'c' }]))
    expect(await database.sql(`SELECT name, coalesce(home_city, 'none') FROM people_${mode}`)).toEqual([`c|${city}`])
  })

  if (kind === 'MariaDB') {
    it('keeps the key 0 in an AUTO_INCREMENT column', async () => {
      await database.sql('CREATE TABLE zeros (id bigint AUTO_INCREMENT PRIMARY KEY, name text)')
      const task = await start({ ...keyed, 'insert.mode': 'upsert' })
      await task.put(
        recordsOf('zeros', item, [
          { id: 0, name: 'guest' },
          { id: 1, name: 'admin' },
        ]),
      )
      expect(await database.sql('SELECT * FROM zeros ORDER BY id')).toEqual(['0|guest', '1|admin'])
    })

    it.each([
      ['record_key', 'name'],
      ['record_value', 'name'],
      ['record_value', 'id'],
    ])('generates an ID for a 0 in the value (%s, %s)', async (mode, key) => {
      const table = `${mode}_${key}`
      await database.sql(`CREATE TABLE ${table} (id bigint AUTO_INCREMENT PRIMARY KEY, name varchar(9) UNIQUE)`)
      const task = await start({ 'pk.mode': mode, 'pk.fields': key, 'insert.mode': 'upsert' })
      for (const name of ['a', 'b'])
        await task.put([{ ...recordsOf(table, item, [{ id: 0, name }])[0]!, keySchema: schemas.string(), key: name }])
      expect(await database.sql(`SELECT * FROM ${table} ORDER BY id`)).toEqual(['1|a', '2|b'])
    })

    it('keeps checking the keys of other tables after a report, and those of that table an hour later', async () => {
      for (const table of ['staff', 'guests'])
        await database.sql(`CREATE TABLE ${table} (id bigint PRIMARY KEY, name varchar(9) UNIQUE)`)
      const { platform, time } = testContext()
      const worker = { ...testWorker(), platform }
      const task = await start({ ...keyed, 'insert.mode': 'upsert' }, worker)
      const rows = (table: string, ...ids: number[]) =>
        recordsOf(
          table,
          item,
          ids.map((id) => ({ id, name: 'a' })),
        )
      await task.put([...rows('guests', 1), ...rows('staff', 1, 2)])
      await task.put([...rows('staff', 3), ...rows('guests', 2)])
      time.ms += 3_600_000
      await task.put(rows('staff', 4))
      expect(worker.gaps.map((gap) => /into (.*) overwrites/.exec(gap)?.[1])).toEqual(['staff', 'guests', 'staff'])
    })

    it('reports upserts into a table without a unique index for the key', async () => {
      await database.sql('CREATE TABLE loose (line serial PRIMARY KEY, id bigint, name text, INDEX (id))')
      const worker = testWorker()
      const task = await start({ ...keyed, 'insert.mode': 'upsert' }, worker)
      await task.put(recordsOf('loose', item, [{ id: 1, name: 'a' }]))
      expect(worker.gaps).toEqual([expect.stringContaining('loose has no unique index')])
    })

    it('upserts as a user who may not update the key', async () => {
      await database.sql('CREATE TABLE granted (id bigint PRIMARY KEY, name text)')
      // Only MySQL permits such an upsert, so the test injects its error for the key check.
      const denial = "UPDATE command denied to user 'writer'@'%' for column 'id' in table 'granted'"
      const write = vi.spyOn(MysqlConnection.prototype, 'write')
      onTestFinished(() => write.mockRestore())
      write.mockRejectedValueOnce(new SqlError(denial, { kind: 'other' }))
      const task = await start({ ...keyed, 'insert.mode': 'upsert' })
      for (const name of ['a', 'b']) await task.put(recordsOf('granted', item, [{ id: 1, name }]))
      expect(await database.sql('SELECT * FROM granted')).toEqual(['1|b'])
      expect(write.mock.calls.map(([[first]]) => first!.sql.includes('EXP('))).toEqual([true, false, false])
    })

    it.each([
      ['id', 'a'],
      ['name', 'a '],
    ])('reports an upsert that overwrites a row with another %s', async (key, name) => {
      const table = `by_${key}`
      await database.sql(`CREATE TABLE ${table} (id bigint UNIQUE, name varchar(9) UNIQUE)`)
      const { gaps, reportGap } = testWorker()
      const task = await start({ 'pk.mode': 'record_value', 'pk.fields': key, 'insert.mode': 'upsert' }, { reportGap })
      for (const _ of [1, 2]) await task.put(recordsOf(table, item, [{ id: 1, name: 'a' }]))
      expect(gaps).toEqual([])
      await task.put(recordsOf(table, item, [{ id: 2, name }]))
      expect(gaps).toEqual([expect.stringContaining(`${table} overwrites a row with another key`)])
    })
  }

  if (kind !== 'SQLite') {
    it('rejects a fraction for a column that an integer has created', async () => {
      const task = await start({ ...keyed, 'insert.mode': 'upsert' })
      await expect(task.put(documentsOf('scores', [{ score: 1 }, { score: 1.5 }]))).rejects.toThrow('column score')
    })
  }

  it('fails on a placeholder for a missing row, unless a later record settles that row', async () => {
    const settings = { ...keyed, 'insert.mode': 'upsert', 'delete.enabled': 'true' }
    const schema = schemas.struct({ id: schemas.int64(), n: schemas.int32(), body: schemas.string() })
    const partial = (id: number) => ({ id, n: 1, body: '__debezium_unavailable_value' })
    const records = recordsOf('gaps', schema, [partial(1), partial(2), 1, { ...partial(2), body: 'whole' }, partial(3)])
    const patient = await start(settings)
    const committed = []
    for (const record of records) {
      await patient.put([record])
      committed.push(...(await patient.preCommit!([{ topic: 'gaps', partition: 2, offset: record.offset + 1 }])))
    }
    expect(committed.map(({ offset }) => offset)).toEqual([0, 0, 1, 4, 4])
    const strict = await start({ ...settings, 'missing.row.timeout.ms': '0' })
    await expect(strict.put(records)).rejects.toThrow('gaps-2, offset 4 updates a row that is missing')
  })

  it('creates a table that stores every type exactly, with quotes and capitals in names', async () => {
    const schema = schemas.struct({
      id: schemas.int64(),
      'Net "Total"': schemas.decimal(4),
      "it's `a` ?$1": schemas.string(),
      small: schemas.int8(),
      ratio: schemas.float64(),
      none: schemas.boolean(optional),
      data: schemas.bytes(),
    })
    const text = 'O\'Neil \\\' "x"; DROP TABLE t; -- ? $2 😀'
    const value = {
      id: 2n ** 63n - 1n,
      'Net "Total"': Decimal.parse('-12345678.0501'),
      "it's `a` ?$1": text,
      small: -128,
      ratio: 0.1,
      none: null,
      data: Buffer.from([0, 39, 92, 255]),
    }
    await (await start({ 'table.name.format': `My \${topic}` })).put(recordsOf('Order-Lines', schema, [value]))
    const hex = kind === 'PostgreSQL' ? `encode(data, 'hex')` : 'lower(hex(data))'
    expect(
      await database.sql(
        `SELECT id, "Net ""Total""", "it's \`a\` ?$1", small, ratio, none, ${hex} FROM "My Order-Lines"`,
      ),
    ).toEqual([`9223372036854775807|-12345678.0501|${text}|-128|0.1|NULL|00275cff`])
  })

  it('writes timestamps in db.timezone, and does not shift dates or times of day', async () => {
    const schema = schemas.struct({ at: schemas.timestamp(), day: schemas.date(), clock: schemas.time() })
    const value = { at: new Date('2024-07-01T02:30:00.123Z'), day: new Date('2024-02-29'), clock: new Date(45_296_789) }
    await (await start({ 'db.timezone': 'America/New_York' })).put(recordsOf('times', schema, [value]))
    expect(await database.sql('SELECT * FROM times')).toEqual([
      kind === 'SQLite' ? '1719801000123|1709164800000|45296789' : '2024-06-30 22:30:00.123|2024-02-29|12:34:56.789',
    ])
  })

  if (kind !== 'SQLite')
    it("preserves the instant in a column with a time zone, and accepts Debezium's time types", async () => {
      const [zoned, plain] = kind === 'PostgreSQL' ? ['timestamptz', 'timestamp'] : ['timestamp(3)', 'datetime(6)']
      await database.sql(`CREATE TABLE zoned (at ${zoned}, wall ${plain}, day date)`)
      const schema = schemas.struct({
        at: schemas.timestamp(),
        wall: schemas.int64({ name: 'io.debezium.time.MicroTimestamp' }),
        day: schemas.int32({ name: 'io.debezium.time.Date' }),
      })
      const value = { at: new Date('2024-10-27T01:30:00.123Z'), wall: 1_700_000_000_123_456, day: -1 }
      await (await start({ 'db.timezone': 'Europe/Berlin' })).put(recordsOf('zoned', schema, [value]))
      expect((await database.sql('SELECT * FROM zoned'))[0]).toMatch(
        /^2024-10-27 01:30:00.123(\+00)?\|2023-11-14 22:13:20.123456\|1969-12-31$/,
      )
    })

  it('applies upserts and deletes in order, even for one key within a batch', async () => {
    const task = await start({ ...keyed, 'insert.mode': 'UPSERT', 'delete.enabled': 'true', 'batch.size': '3' })
    const named = (id: number, name: string) => ({ id, name })
    await task.put(
      recordsOf('stock', item, [8, named(1, 'a'), named(1, 'b'), named(2, 'c'), named(3, 'd'), 2, 3, named(3, 'e'), 9]),
    )
    expect(await database.sql('SELECT * FROM stock ORDER BY id')).toEqual(['1|b', '3|e'])
    await (await start({ ...keyed, 'insert.mode': 'update' })).put(
      recordsOf('stock', item, [named(3, 'f'), named(4, 'g')]),
    )
    expect(await database.sql('SELECT * FROM stock ORDER BY id')).toEqual(['1|b', '3|f'])
  })

  it('takes keys from a struct, from the value, or from the topic, partition and offset', async () => {
    const keySchema = schemas.struct({ shop: schemas.string(), id: schemas.int64() })
    const inShops = recordsOf('shops', item, [{ id: 1, name: 'x' }, { id: 1, name: 'y' }, { id: 1, name: 'z' }, 1]).map(
      (record, index) => ({
        ...record,
        keySchema,
        key: { shop: 'aAbb'[index]!, id: 1 },
      }),
    )
    await (await start({ 'pk.mode': 'record_key', 'insert.mode': 'upsert', 'delete.enabled': 'true' })).put(inShops)
    expect(await database.sql('SELECT * FROM shops ORDER BY name')).toEqual(['a|1|x', 'A|1|y'])

    const placed = await start({ 'pk.mode': 'kafka', 'insert.mode': 'upsert', 'fields.whitelist': 'name' })
    for (const name of ['first', 'again']) await placed.put(recordsOf('placed', item, [{ id: 7, name }]))
    expect(await database.sql('SELECT * FROM placed')).toEqual(['placed|2|0|again'])

    const whole = await start({ 'pk.mode': 'record_value', 'insert.mode': 'upsert' })
    await whole.put(
      recordsOf('whole', item, [
        { id: 7, name: 'n' },
        { id: 7, name: 'n' },
      ]),
    )
    expect(await database.sql('SELECT * FROM whole')).toEqual(['7|n'])
  })

  it('adds the columns of a wider schema only with auto.evolve', async () => {
    const wider = schemas.struct({
      id: schemas.int64(),
      note: schemas.string({ default: "it's \\" }),
      count: schemas.int32(),
    })
    const records = [
      ...recordsOf('grows', item, [{ id: 1, name: 'a' }]),
      ...recordsOf('grows', wider, [{ id: 2, note: 'b', count: 5 }]),
    ]
    await expect((await start()).put(records)).rejects.toThrow(
      /grows-2, offset 0 .* no column for note, count. Alter the table, or set auto.evolve=true/,
    )
    await (await start({ 'auto.evolve': 'true' })).put(records)
    expect(await database.sql('SELECT * FROM grows ORDER BY id')).toEqual(["1|a|it's \\|NULL", '2|NULL|b|5'])
  })

  it('lets several tasks create and alter one table at the same time', async () => {
    const all = await Promise.all([0, 1, 2].map(() => start({ 'auto.evolve': 'true' })))
    const own = (id: number) =>
      schemas.struct({ id: schemas.int64(), [`c${id}`]: schemas.int32(optional), more: schemas.int32(optional) })
    await Promise.all(all.map((task, id) => task.put(recordsOf('raced', own(id), [{ id, [`c${id}`]: 1 }]))))
    expect(await database.sql('SELECT count(*), sum(c0), sum(c1), sum(c2) FROM raced')).toEqual(['3|1|1|1'])
  })

  it('reports each bad record with its offset and column, and writes the others once', async () => {
    await database.sql(
      'CREATE TABLE picky (id bigint PRIMARY KEY, name varchar(3) NOT NULL, price decimal(5,2), n smallint)',
    )
    const schema = schemas.struct({
      ID: schemas.int64(),
      name: schemas.string(optional),
      price: schemas.decimal(3),
      n: schemas.int32(),
    })
    const changes = [
      {},
      { price: Decimal.parse('1.005') },
      { name: null },
      { ID: 0 },
      { name: 'long' },
      { n: 70_000 },
      { price: Decimal.parse('1000.000') },
      {},
    ]
    const values = changes.map((change, ID) => ({ ID, name: 'ok', price: Decimal.parse('1.250'), n: 1, ...change }))
    const reported: string[] = []
    await (await start({}, reportingTo(reported))).put(recordsOf('picky', schema, values))
    // SQLite does not enforce the declared sizes of column types.
    const expected = [
      /offset 1 .* to picky: column price: "1.005" would be rounded/,
      /offset 2 .*name/,
      /offset 3 .*(id|PRIMARY)/,
    ]
    if (kind !== 'SQLite')
      expected.push(/offset 4 .*column '?name/, /offset 5 .*column '?n\b/, /offset 6 .*column '?price/)
    expect(reported).toEqual(expected.map((pattern) => expect.stringMatching(pattern)))
    expect(await database.sql('SELECT id FROM picky ORDER BY id')).toEqual(
      kind === 'SQLite' ? ['0', '4', '5', '6', '7'] : ['0', '7'],
    )
  })

  it('explains what to change when a record cannot be converted to a row', async () => {
    const task = await start()
    const rejection = (records: SinkRecord[], sink = task) => expect(sink.put(records)).rejects
    await rejection(recordsOf('t', null, [{ id: 1 }])).toThrow('schemas.enable=true')
    await rejection(recordsOf('t', item, [1])).toThrow('delete.enabled=true')
    await rejection(recordsOf('t', schemas.struct({ inner: item }), [{ inner: { id: 1 } }])).toThrow(
      /column inner: .*Flatten/,
    )
    await rejection(recordsOf('t', item, [{ id: 1 }]), await start({ 'auto.create': 'false' })).toThrow(
      't does not exist. Create it, or set auto.create=true',
    )
    await rejection(
      recordsOf('t', item, [{ id: 1 }]),
      await start({ 'pk.mode': 'record_value', 'pk.fields': 'nr' }),
    ).toThrow('names nr, but the value has only id, name')
  })

  it('stores a 40-digit decimal exactly or rejects it', async () => {
    const digits = '123456789012345678901234567890.1234567891'
    const put = (await start()).put(
      recordsOf('wide', schemas.struct({ sum: schemas.decimal(10) }), [{ sum: Decimal.parse(digits) }]),
    )
    if (kind === 'SQLite') return expect(put).rejects.toThrow(/column sum: .* SQLite keeps 15 digits/)
    await put
    expect(await database.sql('SELECT * FROM wide')).toEqual([digits])
  })

  it('splits batches that exceed statement limits, and handles a table that is dropped', async () => {
    const task = await start({ 'batch.size': '100000' })
    const many = Array.from({ length: 17_000 }, (_, id) => ({ id, name: id < 3 ? 'x'.repeat(600_000) : 'x' }))
    await task.put(recordsOf('many', item, many))
    expect(await database.sql('SELECT count(*), sum(length(name)) FROM many')).toEqual(['17000|1816997'])
    for (let id = 0; id < 8; id += 1) await task.put(recordsOf('many', item, [{ id, name: 'x' }]))
    await database.sql('DROP TABLE many')
    await task.put(recordsOf('many', item, [{ id: 1, name: 'new' }]))
    expect(await database.sql('SELECT * FROM many')).toEqual(['1|new'])
  })

  it('retries a row whose parent is missing, and reports it after max.retries', async () => {
    await database.sql(
      'CREATE TABLE parents (id bigint PRIMARY KEY); CREATE TABLE children (id bigint, name text, FOREIGN KEY (id) REFERENCES parents (id))',
    )
    const reported: string[] = []
    const task = await start({ 'max.retries': '1' }, reportingTo(reported))
    const records = recordsOf('children', item, [{ id: 1 }, { id: 2 }])
    await expect(task.put(records)).rejects.toThrow(RetriableError)
    await database.sql('INSERT INTO parents VALUES (1)')
    await task.put(records)
    expect(await database.sql('SELECT id FROM children')).toEqual(['1'])
    expect(reported).toEqual([expect.stringMatching(/offset 1 .*foreign key/i)])
  })

  if (kind !== 'SQLite')
    it('continues after a server crash, and reports a wrong password', async () => {
      const task = await start()
      await task.put(recordsOf('lasting', item, [{ id: 1 }]))
      await database.server!.crash()
      await task.put(recordsOf('lasting', item, [{ id: 2 }]))
      expect(await database.sql('SELECT id FROM lasting ORDER BY id')).toEqual(['1', '2'])
      const rejected = await start({ 'connection.password': 'wrong', 'max.retries': '0' })
      await expect(rejected.put(recordsOf('lasting', item, [{ id: 3 }]))).rejects.toThrow(
        /cannot connect to .*(password authentication failed|Access denied)/,
      )
      const insisting = await start({ 'connection.sslmode': 'require', 'max.retries': '0' })
      await expect(insisting.put(recordsOf('lasting', item, [{ id: 3 }]))).rejects.toThrow(
        /does not support (SSL|secure)/,
      )
    })

  if (kind === 'PostgreSQL')
    it('folds unquoted names, and writes arrays, UUIDs and JSON', async () => {
      await database.sql('CREATE SCHEMA sales; CREATE TABLE sales.tagged (id uuid, body jsonb)')
      const schema = schemas.struct({
        id: schemas.string(),
        body: schemas.string(),
        Tags: schemas.array(schemas.string(optional)),
      })
      const value = { id: 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', body: '{"a": 1}', Tags: ['a,"b"\\', null, 'NULL'] }
      await (await start({ 'quote.sql.identifiers': 'never', 'auto.evolve': 'true' })).put(
        recordsOf('Sales.Tagged', schema, [value]),
      )
      expect(await database.sql(`SELECT id, body->'a', to_json(tags) FROM sales.tagged`)).toEqual([
        `${value.id}|1|${JSON.stringify(value.Tags)}`,
      ])
    })

  it('writes structs, maps and arrays to JSON columns', async () => {
    const type = { PostgreSQL: 'jsonb', MariaDB: 'json', SQLite: 'text' }[kind]
    await database.sql(`CREATE TABLE nested (id int, total ${type}, counts ${type}, lines_ ${type})`)
    const schema = schemas.struct({
      id: schemas.int64(),
      total: schemas.struct({ sum: schemas.decimal(2), note: schemas.string({ ...optional, default: 'none' }) }),
      counts: schemas.map(schemas.string(), schemas.int64()),
      lines_: schemas.array(item),
    })
    const total = { sum: Decimal.parse('1.50'), note: null }
    const value = { id: 1, total, counts: { "'a'": 2n ** 63n - 1n }, lines_: [{ id: 2, name: 'x' }] }
    await (await start()).put(recordsOf('nested', schema, [value]))
    const [row] = await database.sql('SELECT total, counts, lines_ FROM nested')
    expect(row!.replaceAll(' ', '')).toBe(`{"sum":1.50,"note":null}|{"'a'":9223372036854775807}|[{"id":2,"name":"x"}]`)
  })

  it("keeps a stored value when Debezium's placeholder says that it has not changed", async () => {
    const json = kind === 'PostgreSQL' ? 'jsonb' : 'text'
    await database.sql(`CREATE TABLE toasted (id int PRIMARY KEY, n int, body ${json} NOT NULL, name text)`)
    const schema = schemas.struct({
      id: schemas.int64(),
      n: schemas.int32(),
      body: schemas.string(),
      name: schemas.string(),
    })
    const unchanged = '__debezium_unavailable_value'
    const first = [
      { id: 1, n: 1, body: '[1]', name: 'a' },
      { id: 1, n: 2, body: unchanged, name: 'b' },
    ]
    await (await start({ ...keyed, 'insert.mode': 'upsert' })).put(recordsOf('toasted', schema, first))
    const second = [{ id: 1, n: 3, body: unchanged, name: unchanged }]
    await (await start({ ...keyed, 'insert.mode': 'update' })).put(recordsOf('toasted', schema, second))
    expect(await database.sql('SELECT * FROM toasted')).toEqual(['1|3|[1]|b'])
  })

  it('never stores a placeholder as the value of a row that the table lacks', async () => {
    const warnings: unknown[] = []
    const logger = { ...sinkContext().logger, warn: (fields: unknown) => void warnings.push(fields) }
    const task = await start({ ...keyed, 'insert.mode': 'upsert', 'unavailable.value.placeholder': 'gone' }, { logger })
    const schema = schemas.struct({ id: schemas.int64(), n: schemas.int32(), body: schemas.string() })
    const rows = [
      { id: 1, n: 1, body: 'large' },
      { id: 1, n: 1, body: 'gone' },
      { id: 2, n: 1, body: 'gone' },
    ]
    const records = recordsOf('moved', schema, rows)
    await task.put(records)
    expect(warnings).toEqual([{ count: 1, topic: 'moved', partition: 2, offset: 2 }])
    const headers = [{ key: '__debezium.oldkey', schema: schemas.int64(), value: 1 }]
    await expect(task.put([{ ...records[2]!, headers }])).rejects.toThrow("column body: the row's key changed")
    expect(await database.sql('SELECT * FROM moved')).toEqual(['1|1|large'])
  })

  it('inserts a placeholder only into a column for strings, and warns of it', async () => {
    const warnings: unknown[] = []
    const logger = { ...sinkContext().logger, warn: (fields: unknown) => void warnings.push(fields) }
    const schema = schemas.struct({ id: schemas.int64(), body: schemas.string(), total: schemas.float64(optional) })
    const body = '__debezium_unavailable_value'
    const row = { id: 1, body, total: Buffer.from(body).readDoubleBE() }
    await (await start({}, { logger })).put(recordsOf('audit', schema, [row]))
    expect(await database.sql('SELECT * FROM audit')).toEqual([`1|${body}|NULL`])
    expect(warnings).toEqual([{ table: 'audit', columns: ['body', 'total'] }])
  })

  it('makes a required column nullable when records no longer have it, if it may evolve the table', async () => {
    const wide = schemas.struct({ id: schemas.int64(), name: schemas.string(), 'Old Note': schemas.string() })
    const settings = { ...keyed, 'insert.mode': 'upsert' }
    const task = await start({ ...settings, 'auto.evolve': 'true' })
    await task.put(recordsOf('narrowed', wide, [{ id: 1, name: 'a', 'Old Note': 'x' }]))
    const narrow = recordsOf('narrowed', item, [
      { id: 2, name: 'b' },
      { id: 1, name: 'c' },
    ])
    await expect((await start(settings)).put(narrow)).rejects.toThrow('Old Note')
    await task.put(narrow)
    expect(await database.sql('SELECT * FROM narrowed ORDER BY id')).toEqual(['1|c|x', '2|b|NULL'])
  })

  it("applies Debezium's events under Debezium's class name and settings", async () => {
    const row = schemas.struct(
      {
        id: schemas.int64(),
        day: schemas.int32({ name: 'io.debezium.time.Date', default: 0 }),
        secret: schemas.string(),
      },
      { name: 'shop.Value', optional: true },
    )
    const source = schemas.struct({ table: schemas.string() })
    const envelope = schemas.struct({ after: row, source, op: schemas.string() }, { name: 'shop.Envelope' })
    const event = (op: string, id: number) => {
      const after = 'cu'.includes(op) ? { id, day: op === 'u' ? -1 : 1, secret: 's' } : null
      return { id, op, after, source: { table: 'Sales.Days' } }
    }
    const properties = {
      ...database.settings,
      'connection.username': database.settings['connection.user'],
      'collection.name.format': `copy_\${source.table}`,
      'primary.key.mode': 'record_key',
      'primary.key.fields': 'id',
      'insert.mode': 'upsert',
      'schema.evolution': 'basic',
      'delete.enabled': 'true',
      'truncate.enabled': 'true',
      'field.exclude.list': 'shop.days:secret,other:day',
    }
    tasks.push(await debeziumSink.startTask(properties, sinkContext({ properties })))
    const events = [
      event('t', 0),
      event('c', 1),
      event('t', 0),
      event('c', 2),
      event('c', 3),
      event('u', 2),
      event('d', 3),
      3,
    ]
    await tasks[0]!.put(recordsOf('shop.days', envelope, events))
    expect(await database.sql('SELECT * FROM copy_Sales_Days')).toEqual([
      kind === 'SQLite' ? '2|-86400000' : '2|1969-12-31',
    ])
  })

  if (kind === 'PostgreSQL')
    it('names the column when PostgreSQL does not, and rejects a number that it would misread', async () => {
      await database.sql(`CREATE DOMAIN positive AS int CHECK (VALUE > 0);
        CREATE TABLE strict (id int, n positive, flags bit(3), codes varchar(2)[], pause interval)`)
      const fields = { id: schemas.int64(), n: schemas.int32(optional), flags: schemas.string(optional) }
      const schema = schemas.struct({ ...fields, codes: schemas.array(schemas.string(), optional) })
      const pause = schemas.struct({
        id: schemas.int64(),
        pause: schemas.int64({ name: 'io.debezium.time.Timestamp' }),
      })
      const reported: string[] = []
      const task = await start({}, reportingTo(reported))
      await task.put([
        ...recordsOf('strict', pause, [{ id: 0, pause: 1 }]),
        ...recordsOf('strict', schema, [
          { id: 1, n: 0 },
          { id: 2, flags: '1' },
          { id: 3, codes: ['abc'] },
        ]),
      ])
      expect(reported.map((message) => /column (\w+):/.exec(message)?.[1])).toEqual(['pause', 'n', 'flags', 'codes'])
    })

  if (kind === 'SQLite')
    it("waits for another connection's lock without blocking the thread", async () => {
      await database.sql('CREATE TABLE locked (id integer, name text); BEGIN IMMEDIATE')
      const impatient = await start({ 'connection.busy_timeout': '0' })
      const waiting = (await start({ 'connection.busy_timeout': '200000' })).put(recordsOf('locked', item, [{ id: 1 }]))
      await expect(impatient.put(recordsOf('locked', item, [{ id: 2 }]))).rejects.toThrow(RetriableError)
      await database.sql('COMMIT')
      await waiting
      expect(await database.sql('SELECT id FROM locked')).toEqual(['1'])
    })
}

it('rejects contradictory settings without revealing the URL', async () => {
  const url = { 'connection.url': 'jdbc:oracle:thin:scott/tiger@db' }
  expect(await jdbcSink.validate!({ ...url, 'insert.mode': 'upsert', 'delete.enabled': 'true' })).toEqual({
    'connection.url': expect.stringMatching(/^(?!.*tiger).*jdbc:postgresql:/),
    'pk.mode': expect.stringContaining('upsert'),
    'delete.enabled': expect.stringContaining('record_key'),
  })
  const errors = validateConfig(jdbcSink.config, { ...url, 'db.timezone': 'Mars/Base', 'pk.mode': 'id' }).flatMap(
    (one) => one.errors,
  )
  expect(errors).toEqual([expect.stringContaining('Mars/Base'), expect.stringContaining('one of none, kafka')])
  expect(jdbcSink.config['insert.mode']).toMatchObject({
    default: 'insert',
    recommended: ['insert', 'upsert', 'update'],
  })
})

it.each([
  [jdbcSink, 'date.calendar.system', 'LEGACY'],
  [jdbcSink, 'jdbc.credentials.provider.class', 'com.example.Vault'],
  [debeziumSink, 'column.naming.strategy', 'com.example.SnakeCase'],
  [debeziumSink, 'collection.name.format', `\${schema}`],
])('rejects a setting that would be ignored: %#', async (sink, name, value) => {
  expect(await sink.validate!({ 'connection.url': 'jdbc:postgresql:shop', [name]: value })).toEqual({
    [name]: expect.any(String),
  })
})
