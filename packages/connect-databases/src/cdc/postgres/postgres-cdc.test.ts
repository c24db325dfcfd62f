// @module-tag databases
import { chownSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  converters,
  Decimal,
  RetriableError,
  type SourceContext,
  type SourcePosition,
  type SourceRecord,
  type SourceTask,
  sourceContext,
  sourceRecord,
} from '@ottla/connect'
import { TestAuthority } from '@ottla/platform/testing'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { isMissing, openTestDatabase, type TestDatabase } from '../../testing/test-database.ts'
import { postgresCdc } from './postgres-cdc.ts'

type Row = Record<string, unknown>
type Envelope = { op: string; before: Row | null; after: Row | null; source: Row }

const PATIENCE_MS = 120_000
const json = converters.get('org.apache.kafka.connect.json.JsonConverter')!.create({})
const eventOf = ({ value }: SourceRecord) => value as unknown as Envelope
const isRepeated = ({ headers }: SourceRecord) => [...(headers ?? [])].some(({ key }) => key === '__ottla.repeated')

/** Summarizes each record as its operation and key, such as `u 7`. A tombstone's operation is a dash. */
function summaryOf(records: readonly SourceRecord[]): string[] {
  return records.map((record) => `${eventOf(record)?.op ?? '-'} ${Object.values(record.key ?? {})}`.trim())
}

/** Polls until `count` records have arrived, and validates each against its schema with a converter. */
async function take(task: SourceTask, count: number): Promise<SourceRecord[]> {
  const records: SourceRecord[] = []
  for (const endMs = performance.now() + PATIENCE_MS; records.length < count && performance.now() < endMs;) {
    records.push(...(await task.poll()).map(sourceRecord))
  }
  for (const { topic, keySchema, key, valueSchema, value } of records) {
    await json.fromConnectData(topic, keySchema, key)
    await json.fromConnectData(topic, valueSchema, value)
  }
  expect(records).toHaveLength(count)
  return records
}

describe.skipIf(isMissing('PostgreSQL'))('change data capture', () => {
  let database: TestDatabase
  let testCount = 0
  const tasks: SourceTask[] = []
  const stopAll = () => Promise.all(tasks.splice(0).map((task) => task.stop?.()))
  let stored: SourcePosition | null = null
  const sql = (text: string) => database.sql(text)
  const slotValue = async (expression: string) =>
    (await sql(`SELECT ${expression} FROM pg_replication_slots WHERE slot_name = 'slot_${testCount}'`))[0]
  beforeAll(async () => {
    database = await openTestDatabase('PostgreSQL')
  })
  beforeEach(() => {
    testCount += 1
  })
  afterEach(stopAll)
  afterAll(() => database.stop())

  /** Starts a task. Each test uses its own replication slot. */
  async function start(
    tables: string,
    settings: Record<string, string> = {},
    offset: SourcePosition | null = null,
    logger = sourceContext().logger,
    more: Partial<SourceContext> = {},
  ): Promise<SourceTask> {
    const { port, user, password } = database.server!
    const properties = {
      'database.hostname': '127.0.0.1',
      'database.port': String(port),
      'database.user': user,
      'database.password': password,
      'database.dbname': 'shop',
      'topic.prefix': 'db',
      'slot.name': `slot_${testCount}`,
      'table.include.list': `public.(${tables})`,
      'retriable.restart.connector.wait.ms': '0',
      ...settings,
    }
    stored = offset
    tasks.push(
      await postgresCdc.startTask(
        properties,
        sourceContext({ properties, logger, offsetOf: async () => stored, ...more }),
      ),
    )
    return tasks.at(-1)!
  }

  it('creates neither a publication nor a slot if it is stopped while it connects', async () => {
    await sql('CREATE TABLE unwanted (id int PRIMARY KEY)')
    const stopping = new AbortController()
    const settings = { 'publication.name': 'unwanted', 'publication.autocreate.mode': 'filtered' }
    const starting = start('unwanted', settings, null, undefined, { signal: stopping.signal })
    stopping.abort()
    await starting
    expect(await sql("SELECT pubname FROM pg_publication WHERE pubname = 'unwanted'")).toEqual([])
    expect(await slotValue('slot_name')).toBeUndefined()
  })

  it('reports a wait while the server does not respond on the replication connection', { tags: 'slow' }, async () => {
    await sql('CREATE TABLE frozen (id int PRIMARY KEY)')
    let wait: string | null = null
    const reportWait = (reason: string | null) => {
      wait = reason
    }
    const task = await start('frozen', { 'status.update.interval.ms': '500' }, null, undefined, { reportWait })
    const pollUntil = (read: () => unknown) => expect.poll(() => task.poll().then(read), { timeout: PATIENCE_MS })
    await pollUntil(() => slotValue('active_pid')).toMatch(/^\d+$/)
    await sql('INSERT INTO frozen VALUES (1)')
    await take(task, 1)
    const sender = Number(await slotValue('active_pid'))
    process.kill(sender, 'SIGSTOP')
    try {
      await pollUntil(() => wait).toMatch('does not respond')
    } finally {
      process.kill(sender, 'SIGCONT')
    }
    await pollUntil(() => wait).toBeNull()
  })

  it('takes a read-only incremental snapshot in which a change replaces its row, and sends notifications', async () => {
    await sql(`CREATE TABLE viewed (id int PRIMARY KEY, n int); INSERT INTO viewed SELECT generate_series(1, 3);
      CREATE TABLE asks (id text PRIMARY KEY, type text, data text)`)
    const task = await start('viewed', {
      'snapshot.mode': 'no_data',
      'read.only': 'true',
      'signal.data.collection': 'public.asks',
      'incremental.snapshot.chunk.size': '2',
      'max.batch.size': '1',
      'notification.enabled.channels': 'sink',
      'notification.sink.topic.name': 'progress',
    })
    await sql(`INSERT INTO asks VALUES ('s', 'execute-snapshot', '{"data-collections": ["public.viewed"]}')`)
    const first = await take(task, 3)
    // The reader is past the signal's commit once it has an offset between transactions.
    while (task.currentOffsets!().length === 0) await task.poll()
    await sql('UPDATE viewed SET n = 1 WHERE id = 2')
    const records = [...first, ...(await take(task, 7))]
    expect(summaryOf(records.filter(({ topic }) => topic !== 'progress'))).toEqual(['c s', 'u 2', 'r 1', 'r 3'])
    expect(records.flatMap(({ value }) => (value as Row).type ?? [])).toEqual([
      'SKIPPED',
      'STARTED',
      'IN_PROGRESS',
      'IN_PROGRESS',
      'TABLE_SCAN_COMPLETED',
      'COMPLETED',
    ])
  })

  it("emits a snapshot and then each change once, in Debezium's envelope", async () => {
    await sql(`CREATE TABLE "My Users" (id int PRIMARY KEY, "Name" text NOT NULL, note text, twice int GENERATED ALWAYS AS (id * 2) STORED);
      CREATE TABLE ignored (id int); INSERT INTO "My Users" VALUES (1, 'a'), (2, 'b')`)
    const task = await start('my users', { 'snapshot.fetch.size': '1', 'skipped.operations': 'none' })
    await sql(`INSERT INTO "My Users" VALUES (3, 'c'); INSERT INTO ignored VALUES (1); UPDATE "My Users" SET note = 'n' WHERE id = 1;
      BEGIN; DELETE FROM "My Users"; ROLLBACK; DELETE FROM "My Users" WHERE id = 2; UPDATE "My Users" SET id = 4 WHERE id = 3`)
    const records = await take(task, 9)
    expect(summaryOf(records)).toEqual(['r 1', 'r 2', 'c 3', 'u 1', 'd 2', '- 2', 'd 3', '- 3', 'c 4'])
    expect(records.slice(0, 3).map((record) => eventOf(record).source.snapshot)).toEqual(['first', 'last', null])
    expect(records[3]).toMatchObject({
      topic: 'db.public.My_Users',
      sourcePartition: { server: 'db' },
      keySchema: { name: 'db.public.My_Users.Key' },
      valueSchema: { name: 'db.public.My_Users.Envelope' },
      value: {
        before: null,
        after: { id: 1, Name: 'a', note: 'n' },
        source: { connector: 'postgresql', db: 'shop', schema: 'public', table: 'My Users' },
      },
    })
    // As in Debezium, a generated column is only in the snapshot.
    expect(eventOf(records[0]!).after).toEqual({ id: 1, Name: 'a', note: null, twice: 2 })
    expect(records[3]!.valueSchema).toEqual(records[2]!.valueSchema)
    expect(eventOf(records[4]!)).toMatchObject({ before: { id: 2, Name: '', note: null }, after: null })
    expect(records[8]!.headers).toMatchObject([{ key: '__debezium.oldkey', value: { id: 3 } }])
    await sql('TRUNCATE "My Users"')
    expect(summaryOf(await take(task, 1))).toEqual(['t'])
  })

  it('emits the same values from the snapshot and from the WAL, for each type and mode', async () => {
    const columns: Record<string, [literal: string, value: unknown]> = {
      int8: ['9223372036854775807', 9223372036854775807n],
      'numeric(12,2)': ['-12.3', new Decimal(-1230n, 2)],
      numeric: ['1.28', { scale: 2, value: Buffer.from([0, 128]) }],
      money: ['-1234.5', new Decimal(-123450n, 2)],
      float8: ['0.30000000000000004', 0.30000000000000004],
      bool: ['true', true],
      'bit(10)': ['1000000011', Buffer.from([3, 2])],
      bytea: ['\\x00ff', Buffer.from([0, 255])],
      jsonb: ['{"a": "😀"}', '{"a": "😀"}'],
      mood: ['sad', 'sad'],
      'text[]': ['{"a,b",NULL}', ['a,b', null]],
      hstore: ['a=>"b\\"", c=>NULL', '{"a":"b\\"","c":null}'],
      point: ['(1,2)', { x: 1, y: 2, wkb: Buffer.from('AQEAAAAAAAAAAADwPwAAAAAAAABA', 'base64'), srid: null }],
      date: ['1969-12-31', -1],
      time: ['15:13:16.945104', 54_796_945_104],
      timetz: ['15:13:10+02', '13:13:10Z'],
      timestamp: ['2018-06-20 15:13:16.945104', 1_529_507_596_945_104],
      'timestamp(3)': ['infinity', 9223372036825200n],
      timestamptz: ['2018-06-20 15:13:16.9451+02', '2018-06-20T13:13:16.945100Z'],
      interval: ['1 year 2 months 3 days -04:05:06.78', 37_061_693_220_000],
    }
    const all = Object.entries(columns)
    const insert = `INSERT INTO typed VALUES (${all.map(([, [literal]]) => `'${literal}'`)})`
    await sql(`CREATE EXTENSION hstore; CREATE TYPE mood AS ENUM ('glad', 'sad');
      CREATE TABLE typed (${all.map(([type]) => `"${type}" ${type} NOT NULL`)}, id serial PRIMARY KEY); ${insert}`)
    const task = await start('typed')
    await sql(`${insert}; DELETE FROM typed WHERE id = 2`)
    const expected = Object.fromEntries(all.map(([type, [, value]]) => [type, value]))
    expect((await take(task, 4)).slice(0, 2).map((record) => eventOf(record).after)).toEqual(
      [1, 2].map((id) => ({ ...expected, id })),
    )

    const modes = {
      'decimal.handling.mode': 'string',
      'time.precision.mode': 'connect',
      'interval.handling.mode': 'string',
      'binary.handling.mode': 'hex',
    }
    const [record] = await take(await start('typed', { ...modes, 'snapshot.mode': 'initial_only' }), 1)
    expect(eventOf(record!).after).toMatchObject({
      'numeric(12,2)': '-12.30',
      money: '-1234.50',
      bytea: '00ff',
      timestamp: new Date('2018-06-20T15:13:16.945Z'),
      interval: 'P1Y2M3DT-4H-5M-6.78S',
    })
  })

  it('resumes after any record, including within a COPY and between a delete and its tombstone', async () => {
    await sql('CREATE TABLE resumed (id int PRIMARY KEY); INSERT INTO resumed VALUES (0)')
    const task = await start('resumed')
    // Two transactions overlap: the one that writes first commits last.
    await sql(`BEGIN; COPY resumed FROM STDIN;\n1\n2\n3\n\\.\nPREPARE TRANSACTION 'late'; INSERT INTO resumed VALUES (9); COMMIT PREPARED 'late';
      DELETE FROM resumed WHERE id = 0`)
    const all = await take(task, 7)
    expect(summaryOf(all)).toEqual(['r 0', 'c 9', 'c 1', 'c 2', 'c 3', 'd 0', '- 0'])
    for (let done = 1; done < all.length; done += 1) {
      await stopAll()
      const rest = await take(await start('resumed', {}, all[done - 1]!.sourceOffset), all.length - done)
      expect(summaryOf(rest)).toEqual(summaryOf(all.slice(done)))
    }
  })

  it('repeats an unfinished snapshot, and still reports a row deleted in the meantime', async () => {
    await sql('CREATE TABLE halfway (id int PRIMARY KEY); INSERT INTO halfway VALUES (1), (2), (3)')
    const [first] = await take(await start('halfway', { 'snapshot.fetch.size': '1' }), 1)
    await stopAll()
    await sql('DELETE FROM halfway WHERE id = 1')
    expect(summaryOf(await take(await start('halfway', {}, first!.sourceOffset), 4))).toEqual([
      'r 2',
      'r 3',
      'd 1',
      '- 1',
    ])
  })

  it.each([
    { name: 'emptied', settings: {}, isMarked: true },
    { name: 'undeleted', settings: { 'skipped.operations': 'd' }, isMarked: false },
    { name: 'unread', settings: { 'snapshot.include.collection.list': 'public.other' }, isMarked: false },
    {
      name: 'filtered',
      settings: {
        'snapshot.select.statement.overrides': 'public.filtered',
        'snapshot.select.statement.overrides.public.filtered': 'SELECT * FROM filtered WHERE false',
      },
      isMarked: false,
    },
    {
      name: 'widened',
      settings: { 'snapshot.include.collection.list': 'public.other' },
      later: { 'snapshot.include.collection.list': 'public.widened' },
      isMarked: false,
    },
    { name: 'renamed', last: 'ALTER TABLE renamed RENAME TO renamed_too', isMarked: false },
    { name: 'promoted', offset: { timeline: 0 }, isMarked: true, staysMarked: false },
    { name: 'refilled', last: "INSERT INTO refilled VALUES (9, 0, '')", rows: 1, isMarked: true },
  ])('marks the incomplete updates that a repeated snapshot includes: $name', async (given) => {
    const { name, settings, later, last, offset, rows = 0, isMarked, staysMarked = isMarked } = given
    const insert = (id: number) => `INSERT INTO ${name} VALUES (${id}, 0, repeat('x', 9000))`
    const update = (id: number) => `UPDATE ${name} SET n = 1 WHERE id = ${id}`
    await sql(
      `CREATE TABLE ${name} (id int PRIMARY KEY, n int, body text); ALTER TABLE ${name} ALTER body SET STORAGE EXTERNAL`,
    )
    await sql([1, 2, 3].map(insert).join(';'))
    const [first] = await take(await start(name, { 'snapshot.fetch.size': '1' }), 1)
    await stopAll()
    for (const statement of [update(2), update(3), `TRUNCATE ${name}`, last ?? 'SELECT']) await sql(statement)
    const own = { 'skipped.operations': 'none', 'max.batch.size': '1', ...settings }
    const tables = `${name}(_too)?`
    let resumed = first!
    if (rows > 0) resumed = (await take(await start(tables, own, first!.sourceOffset), rows)).at(-1)!
    await stopAll()
    const [repeated] = await take(await start(tables, own, resumed.sourceOffset), 1)
    await stopAll()
    for (const statement of [`ALTER TABLE IF EXISTS ${name}_too RENAME TO ${name}`, insert(4), update(4)])
      await sql(statement)
    const task = await start(tables, { ...own, ...later }, { ...repeated!.sourceOffset, ...offset })
    const records = [repeated!, ...(await take(task, 4 + rows))]
    expect(records.map(isRepeated)).toEqual([isMarked, staysMarked, ...Array(3 + rows).fill(false)])
    expect(records.at(-1)!.sourceOffset).not.toHaveProperty('snapshot_lsn')
  })

  it('marks such an update if it reconnects between a snapshot without rows and the first change', async () => {
    await sql(
      'CREATE TABLE cut (id int PRIMARY KEY, n int, body text); ALTER TABLE cut ALTER body SET STORAGE EXTERNAL',
    )
    await sql("INSERT INTO cut SELECT id, 0, repeat('x', 9000) FROM generate_series(1, 3) id")
    const [first] = await take(await start('cut', { 'snapshot.fetch.size': '1' }), 1)
    await stopAll()
    for (const statement of ['UPDATE cut SET n = 1 WHERE id = 2', 'TRUNCATE cut']) await sql(statement)
    const task = await start('cut', { 'skipped.operations': 'none', 'max.batch.size': '1' }, first!.sourceOffset)
    expect(await task.poll()).toEqual([])
    await sql(`SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity
      WHERE datname = current_database() AND pid <> pg_backend_pid() AND query = 'COMMIT'`)
    await expect(take(task, 1)).rejects.toThrow(RetriableError)
    expect((await take(task, 1)).map(isRepeated)).toEqual([true])
  })

  it('moves the slot only to the stored offset, which also passes changes to other tables', async () => {
    await sql('CREATE TABLE watched (id int PRIMARY KEY); CREATE TABLE busy (id int)')
    const task = await start('watched', { 'status.update.interval.ms': '20' })
    const logEnd = async (text: string) => (await sql(`${text}; SELECT pg_current_wal_lsn()`))[0]!
    const isConfirmed = async (lsn: string) => (await slotValue(`confirmed_flush_lsn >= '${lsn}'`)) === 't'
    const untilConfirmed = (lsn: string) =>
      vi.waitFor(async () => {
        await task.poll()
        stored = task.currentOffsets!()[0]?.offset ?? stored
        await task.commit!()
        expect(await isConfirmed(lsn)).toBe(true)
      }, PATIENCE_MS)
    const ends = [await logEnd('INSERT INTO watched VALUES (1)'), await logEnd('INSERT INTO watched VALUES (2)')]
    await take(task, 2)
    await task.poll()
    await task.commit!()
    expect(await isConfirmed(ends[0]!)).toBe(false)
    await untilConfirmed(ends[1]!)
    await untilConfirmed(await logEnd('INSERT INTO busy VALUES (1)'))
  })

  it('notices a slot that was created again, and fails, takes a snapshot or continues as configured', async () => {
    await sql('CREATE TABLE gapped (id int PRIMARY KEY); INSERT INTO gapped VALUES (1)')
    const [{ sourceOffset }] = (await take(await start('gapped'), 1)) as [SourceRecord]
    await stopAll()
    await sql(`SELECT pg_drop_replication_slot('slot_${testCount}'); INSERT INTO gapped VALUES (2);
      SELECT pg_create_logical_replication_slot('slot_${testCount}', 'pgoutput'); INSERT INTO gapped VALUES (3)`)
    await expect(start('gapped', {}, sourceOffset)).rejects.toThrow('the changes in between are lost')
    const resumed = async (settings: Record<string, string>, count: number) =>
      summaryOf(await take(await start('gapped', settings, sourceOffset), count).finally(stopAll))
    expect(await resumed({ 'snapshot.mode': 'when_needed' }, 4)).toEqual(['r 1', 'r 2', 'r 3', 'c 3'])
    expect(await resumed({ 'offset.mismatch.strategy': 'trust_slot' }, 1)).toEqual(['c 3'])
  })

  it('lets the server shut down while it is not polled, without giving up unwritten changes', async () => {
    await sql('CREATE TABLE paused (id int PRIMARY KEY); INSERT INTO paused VALUES (1)')
    const task = await start('paused')
    await sql('INSERT INTO paused VALUES (2)')
    const [, last] = await take(task, 2)
    const [pid] = await sql(
      `INSERT INTO paused VALUES (3); SELECT split_part(pg_read_file('postmaster.pid'), chr(10), 1)`,
    )
    // SIGINT requests a fast shutdown, and signal 0 fails once the process has ended.
    process.kill(Number(pid), 'SIGINT')
    await vi.waitFor(() => expect(() => process.kill(Number(pid), 0)).toThrow(), PATIENCE_MS)
    await stopAll()
    await database.server!.crash()
    expect(summaryOf(await take(await start('paused', {}, last!.sourceOffset), 1))).toEqual(['c 3'])
  })

  it("resumes from Debezium's offset in the middle of a transaction", async () => {
    await sql('CREATE TABLE moved (id int PRIMARY KEY)')
    const task = await start('moved', { 'snapshot.mode': 'never' })
    await sql('INSERT INTO moved VALUES (1); INSERT INTO moved VALUES (2), (3)')
    const { lsn, txId, sequence } = eventOf((await take(task, 3))[1]!).source as Record<string, number>
    await stopAll()
    const previousEnd = Number(JSON.parse(String(sequence))[0])
    const offset = { lsn, lsn_proc: lsn, lsn_commit: previousEnd, txId, ts_usec: 1, messageType: 'INSERT' }
    const rest = await take(await start('moved', {}, offset), 1)
    expect(rest).toMatchObject([{ key: { id: 3 }, sourceOffset: { record_format: 'debezium' } }])
  })

  it("keeps an earlier release's key bytes across restarts, until record.format is debezium", async () => {
    await sql(`CREATE TABLE upgraded (id serial, price numeric(6,2), spot point, PRIMARY KEY (id, price));
      CREATE TABLE upgraded_unique (id int UNIQUE)`)
    await start('upgraded.*', { 'snapshot.mode': 'never' }).finally(stopAll)
    await sql(`INSERT INTO upgraded (price, spot) VALUES (1, '(1,2)'); INSERT INTO upgraded_unique VALUES (1);
      INSERT INTO upgraded (price) VALUES (2)`)
    const lsn = Number(await slotValue(`confirmed_flush_lsn - '0/0'`))
    const position = { lsn, lsn_commit: lsn }
    const read = (offset: SourcePosition | null, count: number, settings = {}) =>
      start('upgraded.*', settings, offset).then((task) => take(task, count).finally(stopAll))
    const keyOf = async ({ topic, keySchema, key }: SourceRecord) =>
      String(await json.fromConnectData(topic, keySchema, key))
    const legacyKey = `{"schema":{"type":"struct","fields":[{"type":"int32","optional":false,"field":"id"},{"type":"bytes","optional":false,"name":"org.apache.kafka.connect.data.Decimal","version":1,"parameters":{"connect.decimal.precision":"6","scale":"2"},"field":"price"}],"optional":false,"name":"db.public.upgraded.Key"},"payload":{"id":1,"price":"ZA=="}}`
    const earlierOffsets = [
      position,
      { ...position, lsn_records: 1, txId: 1, ts_usec: 1 },
      { last_snapshot_record: true, lsn, ts_usec: 1, snapshot: true },
    ]
    for (const offset of earlierOffsets) {
      const [first, unique] = await read(offset, 3)
      expect([await keyOf(first!), unique!.key, eventOf(first!).after!.spot]).toEqual([legacyKey, null, '(1,2)'])
    }
    const [first, unique, last] = await read(position, 3)
    expect((await read(unique!.sourceOffset, 1))[0]!.keySchema).toEqual(last!.keySchema)
    const [switched] = await read(first!.sourceOffset, 2, { 'record.format': 'debezium' })
    expect(switched!.key).toEqual({ id: 1 })
    expect(await keyOf((await read(switched!.sourceOffset, 1))[0]!)).toContain('"default":0,"field":"id"')
  })

  describe('signals', () => {
    const settings = {
      'snapshot.mode': 'never',
      'signal.data.collection': 'public.signals',
      'incremental.snapshot.chunk.size': '3',
    }
    const signal = (type: string, data: object) =>
      sql(`INSERT INTO signals VALUES (gen_random_uuid(), '${type}', '${JSON.stringify(data)}')`)
    /** Polls until `isDone` accepts the records of the tables other than the signal table. */
    async function takeUntil(task: SourceTask, isDone: (summary: string[]) => boolean): Promise<SourceRecord[]> {
      const records: SourceRecord[] = []
      for (const endMs = performance.now() + PATIENCE_MS; !isDone(summaryOf(records)) && performance.now() < endMs;)
        records.push(...(await task.poll()).map(sourceRecord).filter(({ topic }) => !topic.endsWith('signals')))
      return records
    }
    beforeAll(() => sql('CREATE TABLE signals (id text PRIMARY KEY, type text NOT NULL, data text)'))

    it('drops the rows that change while their chunk is read, and resumes within a chunk', async () => {
      // The trigger changes rows after the first chunk has been read, just before its closing marker.
      await sql(`CREATE TABLE chunked (id text PRIMARY KEY, n int); INSERT INTO chunked SELECT chr(96 + g) || chr(39), 0 FROM generate_series(1, 7) g;
        CREATE FUNCTION interfere() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          UPDATE chunked SET n = 1 WHERE id LIKE 'a%' AND n = 0; DELETE FROM chunked WHERE id LIKE 'c%'; RETURN NEW; END $$;
        CREATE TRIGGER interfere BEFORE INSERT ON signals FOR EACH ROW WHEN (NEW.type = 'snapshot-window-close') EXECUTE FUNCTION interfere()`)
      const task = await start('chunked', settings)
      await signal('execute-snapshot', { 'data-collections': ['public.chunk.*'] })
      const all = await takeUntil(task, (summary) => summary.includes("r g'"))
      expect(summaryOf(all).join().replaceAll("'", '')).toBe('u a,d c,- c,r b,r d,r e,r f,r g')
      await stopAll()
      const rest = await takeUntil(
        await start('chunked', settings, all[4]!.sourceOffset),
        (summary) => summary.length >= 3,
      )
      expect(summaryOf(rest)).toEqual(summaryOf(all.slice(5)))
    })

    it('still emits a row if its change during the chunk lacks a large value', async () => {
      await sql(`CREATE TABLE pages (id int PRIMARY KEY, n int, body text); ALTER TABLE pages ALTER body SET STORAGE EXTERNAL;
        INSERT INTO pages VALUES (1, 0, repeat('x', 9000)), (2, 0, 'short');
        CREATE FUNCTION visit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE pages SET n = 1 WHERE id = 1 AND n = 0; RETURN NEW; END $$;
        CREATE TRIGGER visit BEFORE INSERT ON signals FOR EACH ROW WHEN (NEW.type = 'snapshot-window-close') EXECUTE FUNCTION visit()`)
      const task = await start('pages', settings)
      await signal('execute-snapshot', { 'data-collections': ['public.pages'] })
      const all = await takeUntil(task, (summary) => summary.includes('r 2'))
      expect(summaryOf(all)).toEqual(['u 1', 'r 1', 'r 2'])
      expect(eventOf(all[1]!).after).toEqual({ id: 1, n: 1, body: 'x'.repeat(9000) })
    })

    it('applies the failure handling mode to a NaN key that changes while a chunk is open', async () => {
      await sql(`CREATE TABLE priced (shop int, id numeric(6,2), n int, PRIMARY KEY (shop, id));
        INSERT INTO priced VALUES (1, 1, 1), (1, 2, 2), (1, 3, 3), (1, 'NaN', 0), (2, 1, 4);
        CREATE FUNCTION reprice() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE priced SET n = 9 WHERE n = 0; RETURN NEW; END $$;
        CREATE TRIGGER reprice BEFORE INSERT ON signals FOR EACH ROW WHEN (NEW.type = 'snapshot-window-close') EXECUTE FUNCTION reprice()`)
      const task = await start('priced', { ...settings, 'event.processing.failure.handling.mode': 'warn' })
      await signal('execute-snapshot', { 'data-collections': ['public.priced'] })
      const events = (await takeUntil(task, (summary) => summary.length >= 4)).map(eventOf)
      expect(events.map(({ op, after }) => `${op} ${after!.n}`)).toEqual(['r 1', 'r 2', 'r 3', 'r 4'])
    })

    it('keeps the stream open while a slow chunk query lets its queue fill up', async ({ onTestFinished }) => {
      // The opening marker fills the queue with changes, and the chunk's query waits for a row in the table gate.
      await sql(`CREATE TABLE slow (id int PRIMARY KEY); INSERT INTO slow VALUES (1);
        CREATE TABLE slow_load (id int PRIMARY KEY, body text); CREATE TABLE gate (id int);
        CREATE FUNCTION pass_gate() RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN
          WHILE NOT EXISTS (SELECT FROM gate) LOOP PERFORM pg_sleep(0.02); END LOOP; RETURN true; END $$;
        CREATE FUNCTION fill_queue() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO slow_load VALUES (1, repeat('x', 600000)) ON CONFLICT DO NOTHING; RETURN NEW; END $$;
        CREATE TRIGGER fill_queue BEFORE INSERT ON signals FOR EACH ROW WHEN (NEW.type = 'snapshot-window-open') EXECUTE FUNCTION fill_queue()`)
      const task = await start('slow.*', settings)
      const timers = vi.spyOn(globalThis, 'setTimeout')
      onTestFinished(() => timers.mockRestore())
      await signal('execute-snapshot', {
        'data-collections': ['public.slow'],
        'additional-conditions': [{ 'data-collection': '.*', filter: 'pass_gate()' }],
      })
      const taking = takeUntil(task, (summary) => summary.includes('r 1'))
      const pauseTimer = () => timers.mock.calls.find(([, delayMs]) => delayMs === 15_000)
      await vi.waitFor(() => expect(pauseTimer()).toBeDefined(), PATIENCE_MS)
      const sender = await slotValue('active_pid')
      // Running the timer's callback stands in for 15 seconds with a full queue.
      pauseTimer()![0]()
      await sql('INSERT INTO gate VALUES (1)')
      expect(summaryOf(await taking)).toEqual(['c 1', 'r 1'])
      expect(await slotValue('active_pid')).toEqual(sender)
    })

    it('survives invalid signals, stops a snapshot, and reads signals from a file', async ({ onTestFinished }) => {
      const folder = mkdtempSync(join(tmpdir(), 'ottla-signals-'))
      onTestFinished(() => rmSync(folder, { recursive: true }))
      const file = join(folder, 'signals.txt')
      await sql(
        'CREATE TABLE asked (id int PRIMARY KEY); CREATE TABLE asked_keyless (id int); INSERT INTO asked VALUES (1), (2)',
      )
      const channels = { 'signal.enabled.channels': 'source,file', 'signal.file': file, 'signal.poll.interval.ms': '1' }
      const task = await start('asked.*', { ...settings, ...channels })
      const tables = { 'data-collections': ['public.asked'] }
      const filtered = (filter: string) => ({
        ...tables,
        'additional-conditions': [{ 'data-collection': '.*', filter }],
      })
      await sql(`INSERT INTO signals VALUES ('a', 'execute-snapshot', '${JSON.stringify(tables)}'), ('b', 'stop-snapshot', NULL),
        ('c', 'execute-snapshot', 'no json'), ('d', 'dance', NULL)`)
      await signal('execute-snapshot', { 'data-collections': ['public.asked_keyless', '('] })
      await signal('execute-snapshot', filtered('nonsense'))
      await signal('execute-snapshot', { ...filtered('nonsense'), type: 'blocking' })
      await signal('execute-snapshot', filtered('id > 1'))
      expect(summaryOf(await takeUntil(task, (summary) => summary.length > 0))).toEqual(['r 2'])
      writeFileSync(file, `${JSON.stringify({ type: 'execute-snapshot', data: { ...tables, type: 'BLOCKING' } })}\n`)
      const blocking = await takeUntil(task, (summary) => summary.length >= 2)
      expect(blocking.map(({ sourceOffset }) => 'blocking_snapshot' in sourceOffset!)).toEqual([true, false])
      expect(readFileSync(file, 'utf8')).toBe('')
    })
  })

  it('verifies the name or address of the server against its certificate', async () => {
    const authority = new TestAuthority()
    const [folder] = await sql('CREATE TABLE secured (id int); SHOW data_directory')
    const install = async (hosts: string[]) => {
      const { certificate, key } = authority.issue({ name: 'server', hosts })
      const owner = statSync(folder!)
      for (const [name, text] of Object.entries({
        'server.crt': certificate,
        'server.key': key,
        'ca.crt': authority.certificate,
      })) {
        writeFileSync(join(folder!, name), text, { mode: 0o600 })
        chownSync(join(folder!, name), owner.uid, owner.gid)
      }
      await sql('ALTER SYSTEM SET ssl = on; SELECT pg_reload_conf()')
    }
    const connect = (host: string, sslmode: string, root = join(folder!, 'ca.crt')) =>
      start('secured', {
        'database.hostname': host,
        'database.sslmode': sslmode,
        'database.sslrootcert': root,
      }).finally(stopAll)
    await install(['localhost'])
    await vi.waitUntil(() => connect('127.0.0.1', 'verify-ca').catch(() => false), PATIENCE_MS)
    await connect('localhost', 'verify-full')
    await expect(connect('127.0.0.1', 'verify-full')).rejects.toThrow('does not match')
    await expect(connect('localhost', 'verify-ca', '')).rejects.toThrow('certificate')
    await install(['127.0.0.1'])
    await vi.waitUntil(() => connect('127.0.0.1', 'verify-full').catch(() => false), PATIENCE_MS)
    await expect(connect('localhost', 'verify-full')).rejects.toThrow('does not match')
  })

  it('makes a new or an existing slot a failover slot on PostgreSQL 17', async ({ skip }) => {
    skip(Number((await sql('SHOW server_version_num'))[0]) < 170_000, 'failover slots need PostgreSQL 17')
    await start('none').finally(stopAll)
    expect(await slotValue('failover')).toBe('f')
    await start('none', { 'slot.failover': 'true' }).finally(stopAll)
    expect(await slotValue('failover')).toBe('t')
    await sql(`SELECT pg_drop_replication_slot('slot_${testCount}')`)
    await start('none', { 'slot.failover': 'true' })
    expect(await slotValue('failover')).toBe('t')
  })

  it('continues without gaps or duplicates when the server crashes within a large transaction', async () => {
    await sql(
      'CREATE TABLE large (id int PRIMARY KEY, filling text); ALTER TABLE large ALTER filling SET STORAGE EXTERNAL',
    )
    const task = await start('large', { 'max.batch.size': '10' })
    // Insert more data than the task and the socket buffers can hold.
    await sql(`INSERT INTO large SELECT id, repeat('x', 100000) FROM generate_series(1, 300) id`)
    const ids: unknown[] = []
    const readUntil = async (count: number) => {
      while (ids.length < count) ids.push(...(await task.poll()).map(({ key }) => (key as Row).id))
    }
    await readUntil(1)
    await database.server!.crash()
    await expect(readUntil(301)).rejects.toThrow(RetriableError)
    await readUntil(300)
    expect(ids).toEqual(Array.from({ length: 300 }, (_, index) => index + 1))
  })

  it('handles added and dropped columns, even when it reads the changes later', async () => {
    await sql('CREATE TABLE shifting (id int PRIMARY KEY, old text)')
    const task = await start('shifting', { 'snapshot.mode': 'never' })
    await sql(`INSERT INTO shifting VALUES (1, 'a'); ALTER TABLE shifting ADD new int, DROP old; INSERT INTO shifting VALUES (2, NULL);
      UPDATE shifting SET new = 5 WHERE id = 2; DELETE FROM shifting WHERE id = 1; ALTER TABLE shifting ALTER new SET NOT NULL`)
    const rows = (await take(task, 5)).slice(0, 3).map((record) => eventOf(record).after)
    expect(rows).toEqual([
      { id: 1, old: 'a' },
      { id: 2, new: null },
      { id: 2, new: 5 },
    ])
  })

  it('marks a large value that did not change, unless the replica identity is full', async () => {
    await sql(`CREATE TABLE toasted (id int PRIMARY KEY, n int, body text); ALTER TABLE toasted ALTER body SET STORAGE EXTERNAL;
      INSERT INTO toasted VALUES (1, 0, repeat('x', 9000))`)
    const task = await start('toasted', { 'snapshot.mode': 'no_data' })
    await sql('UPDATE toasted SET n = 1; ALTER TABLE toasted REPLICA IDENTITY FULL; UPDATE toasted SET n = 2')
    const body = 'x'.repeat(9000)
    expect(await take(task, 2)).toMatchObject([
      { value: { after: { n: 1, body: '__debezium_unavailable_value' } } },
      { key: { id: 1 }, value: { before: { n: 1, body }, after: { n: 2, body } } },
    ])
  })

  it('neither truncates nor hashes the placeholder of a large value', async () => {
    await sql(`CREATE TABLE hidden (id int PRIMARY KEY, n int, cut text, hashed text, masked text);
      ALTER TABLE hidden ALTER cut SET STORAGE EXTERNAL, ALTER hashed SET STORAGE EXTERNAL, ALTER masked SET STORAGE EXTERNAL;
      INSERT INTO hidden SELECT 1, 0, x, x, x FROM repeat('x', 9000) x`)
    const task = await start('hidden', {
      'snapshot.mode': 'no_data',
      'column.truncate.to.5.chars': '.*cut',
      'column.mask.hash.v2.SHA-256.with.salt.s': '.*hashed',
      'column.mask.with.3.chars': '.*masked',
    })
    await sql('UPDATE hidden SET n = 1')
    const unchanged = '__debezium_unavailable_value'
    const [record] = await take(task, 1)
    expect(eventOf(record!).after).toEqual({ id: 1, n: 1, cut: unchanged, hashed: unchanged, masked: '***' })
  })

  it('reselects large values, and fails on request if their row is gone', async () => {
    await sql(`CREATE TABLE articles (id int PRIMARY KEY, n int, body text); ALTER TABLE articles ALTER body SET STORAGE EXTERNAL;
      INSERT INTO articles VALUES (1, 0, repeat('x', 9000))`)
    const type = 'io.debezium.processors.reselect.ReselectColumnsPostProcessor'
    const settings = { 'snapshot.mode': 'no_data', 'post.processors': 'r', 'r.reselect.error.handling.mode': 'FAIL' }
    await expect(start('articles', { ...settings, 'r.type': 'com.example.Processor' })).rejects.toThrow(type)
    const task = await start('articles', { ...settings, 'r.type': type })
    await sql('UPDATE articles SET id = 2; ALTER TABLE articles RENAME TO posts')
    expect(eventOf((await take(task, 3))[2]!).after).toEqual({ id: 2, n: 0, body: 'x'.repeat(9000) })
    await sql('ALTER TABLE posts RENAME TO articles; UPDATE articles SET n = 1; DELETE FROM articles')
    await expect(take(task, 1)).rejects.toThrow(/cannot reselect the row with id = .*2.*no longer exists/)
  })

  it.each([
    'UPDATE seats SET id = id + 1',
    'UPDATE seats SET id = 4 - id',
    "UPDATE seats SET guest = 'same'; UPDATE seats SET id = id + 1",
    "INSERT INTO seats VALUES (2, 'new'); DELETE FROM seats WHERE guest = 'bo'",
    "INSERT INTO seats VALUES (2, 'new'); DELETE FROM seats WHERE guest = 'new'",
    "UPDATE seats SET id = 2; UPDATE seats SET guest = 'Bo' WHERE guest = 'bo'; UPDATE seats SET id = ascii(guest) WHERE guest <> 'al'",
    "INSERT INTO seats VALUES (7, 'new'); DELETE FROM seats WHERE id IN (1, 7)",
  ])('keeps the live rows of a deferrable key, also after a restart: %s', async (statements) => {
    await sql(`DROP TABLE IF EXISTS seats; CREATE TABLE seats (id int PRIMARY KEY DEFERRABLE INITIALLY DEFERRED, guest text);
      ALTER TABLE seats REPLICA IDENTITY FULL; INSERT INTO seats VALUES (1, 'al'), (2, 'bo'), (3, 'cy')`)
    const readToEnd = async (task: SourceTask) => {
      const records: SourceRecord[] = []
      while (summaryOf(records).at(-1) !== 'c 1000') records.push(...(await task.poll()).map(sourceRecord))
      return records
    }
    const copyOf = (records: readonly SourceRecord[]) => {
      const rows = new Map(records.map((record) => [(record.key as Row).id, eventOf(record)?.after]))
      return [...rows.values()].flatMap((row) => (row ? [`${row.id}|${row.guest}`] : [])).sort()
    }
    const task = await start('seats')
    await sql(`BEGIN; ${statements}; INSERT INTO seats VALUES (1000, 'last'); COMMIT`)
    const expected = (await sql('SELECT * FROM seats')).sort()
    const all = await readToEnd(task)
    expect(copyOf(all)).toEqual(expected)
    await stopAll()
    const delivered = all.slice(0, Math.ceil((all.length + 3) / 2))
    const rest = await readToEnd(await start('seats', {}, delivered.at(-1)!.sourceOffset))
    expect(copyOf([...delivered, ...rest])).toEqual(expected)
    await stopAll()
    await expect.poll(() => slotValue('active'), { timeout: PATIENCE_MS }).toBe('f')
    await slotValue('pg_drop_replication_slot(slot_name)')
  })

  it('applies the settings for keys, columns, masks, partitions and heartbeats', async () => {
    await sql(`CREATE TABLE people (id int, mail text, card text, pin text, bio text) PARTITION BY RANGE (id);
      CREATE TABLE people_low PARTITION OF people FOR VALUES FROM (0) TO (10); INSERT INTO people VALUES (1, 'm', '4111', '0000', '😀😀😀')`)
    const task = await start('people', {
      'publication.name': `It's "Mine"`,
      'publication.autocreate.mode': 'filtered',
      'publish.via.partition.root': 'true',
      'message.key.columns': 'public.people:mail,id',
      'column.exclude.list': '.*\\.pin',
      'column.mask.with.3.chars': 'public.people.card',
      'column.truncate.to.2.chars': '.*bio',
      'heartbeat.interval.ms': '1000000',
    })
    await sql('INSERT INTO people SELECT * FROM people')
    const records = await take(task, 3)
    const changes = records.filter(({ topic }) => topic !== '__debezium-heartbeat.db')
    expect(summaryOf(changes)).toEqual(['r m,1', 'c m,1'])
    for (const change of changes) expect(eventOf(change).after).toEqual({ id: 1, mail: 'm', card: '***', bio: '😀' })
    expect(await sql(`SELECT tablename FROM pg_publication_tables WHERE pubname LIKE 'It%'`)).toEqual(['people'])
  })

  it('reports the row and column of an unrepresentable value, and writes null or skips the row as configured', async () => {
    await sql('CREATE TABLE unfit (id int PRIMARY KEY, sum numeric(5,2))')
    const strict = { 'snapshot.mode': 'never', 'event.converting.failure.handling.mode': 'fail' }
    const task = await start('unfit', strict)
    await sql(`INSERT INTO unfit VALUES (1, 1), (2, 'NaN'), (3, 3)`)
    await expect(take(task, 3)).rejects.toThrow(
      'the row with id = "2" of public.unfit cannot be read: column sum: "NaN"',
    )
    const lenient = await take(await start('unfit', { 'snapshot.mode': 'never' }), 3)
    expect(eventOf(lenient[1]!).after).toEqual({ id: 2, sum: null })
    await stopAll()
    const tolerant = await start('unfit', {
      ...strict,
      'event.processing.failure.handling.mode': 'warn',
    })
    expect(summaryOf(await take(tolerant, 2))).toEqual(['c 1', 'c 3'])
  })

  it('warns of a signal table that the publication lacks, and explains a missing permission', async () => {
    await sql(`CREATE TABLE listed (id int PRIMARY KEY);
      CREATE PUBLICATION partial FOR TABLE listed; CREATE USER reader REPLICATION PASSWORD 'p'`)
    const warn = vi.fn()
    const logger = Object.create(sourceContext().logger, { warn: { value: warn } })
    const settings = {
      'publication.name': 'partial',
      'signal.data.collection': 'public.absent',
      'snapshot.mode': 'never',
    }
    await start('listed', { ...settings, 'slot.drop.on.stop': 'true' }, null, logger)
    expect(warn.mock.calls.map(([fields]) => fields)).toEqual([
      { publication: 'partial', signalTable: 'public.absent' },
    ])
    await stopAll()
    const reader = { 'database.user': 'reader', 'database.password': 'p', 'publication.name': 'denied' }
    await expect(start('listed', reader)).rejects.toThrow(/cannot set up the publication denied: permission.*CREATE/)
  })

  it('fails to start if it would lose changes or share a slot', async () => {
    await sql('CREATE TABLE guarded (id int PRIMARY KEY)')
    await expect(start('guarded', {}, { lsn: 1, lsn_commit: 1 })).rejects.toThrow(/slot .* is gone/)
    await expect(start('guarded', { 'database.password': '' })).rejects.toThrow('asks for a password')
    await expect(
      start('guarded', { 'publication.name': 'none', 'publication.autocreate.mode': 'disabled' }),
    ).rejects.toThrow('none does not exist')
    await expect(start('guarded', { converters: 'isbn' })).rejects.toThrow('is not supported')
    await expect(start('guarded', { 'column.mask.hash.ROT13.with.salt.x': '.*' })).rejects.toThrow('not a known hash')
    const task = await start('guarded', { 'slot.drop.on.stop': 'true', 'snapshot.mode': 'never' })
    await expect(start('guarded', {}, { lsn: 1, lsn_commit: 2n ** 60n })).rejects.toThrow('beyond the end of the log')
    await sql('INSERT INTO guarded VALUES (1)')
    await take(task, 1)
    await expect(start('guarded', { 'slot.max.retries': '0' })).rejects.toThrow('needs its own slot.name')
    await stopAll()
    expect(await sql(`SELECT 1 FROM pg_replication_slots WHERE slot_name = 'slot_${testCount}'`)).toEqual([])
  })
})
