// @module-tag databases
import { createHash } from 'node:crypto'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  converters,
  type PlaceOffset,
  RetriableError,
  type SourcePosition,
  type SourceRecord,
  type SourceTask,
  sourceContext,
  sourceRecord,
} from '@ottla/connect'
import { TestAuthority } from '@ottla/platform/testing'
import { compress } from '@ottla/protocol/compression'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { MysqlConnection } from '../../mysql/mysql-connection.ts'
import {
  BINLOG_FLAGS,
  type DatabaseServer,
  findMysql,
  startMariadb,
  startMysql,
} from '../../testing/database-server.ts'
import { type MysqlSession, openMysqlSession } from '../../testing/mysql-session.ts'
import { isMissing } from '../../testing/test-database.ts'
import { isStreamed, TransactionPayload } from './binlog/transaction-payload.ts'
import { mariadbCdc, mysqlCdc } from './binlog-cdc.ts'
import { FILE_HISTORY } from './binlog-settings.ts'

type Row = Record<string, unknown>
type Envelope = { op?: string; ddl?: string; status?: string; before: Row | null; after: Row | null; source: Row }
type Settings = Record<string, string>

const PATIENCE_MS = 120_000
const json = converters.get('org.apache.kafka.connect.json.JsonConverter')!.create({})
const eventOf = ({ value }: SourceRecord) => value as unknown as Envelope

/** Summarizes a record as its operation and key, such as `u 7`. A tombstone's operation is a dash. */
function summarize(record: SourceRecord): string {
  const { op = '-', ddl, status } = eventOf(record) ?? {}
  return ddl ?? status ?? `${op} ${Object.values(record.key ?? {})}`.trim()
}

/** Polls until `count` records have arrived, and validates each against its schema with a converter. */
async function take(task: SourceTask, count: number): Promise<SourceRecord[]> {
  const records: SourceRecord[] = []
  for (const endMs = performance.now() + PATIENCE_MS; records.length < count && performance.now() < endMs;) {
    records.push(...(await task.poll().catch(ignoreRetriable)).map(sourceRecord))
  }
  for (const { topic, valueSchema, value } of records) await json.fromConnectData(topic, valueSchema, value)
  expect(records.map(summarize)).toHaveLength(count)
  return records
}

function ignoreRetriable(error: unknown): [] {
  if (error instanceof RetriableError) return []
  throw error
}

it('decompresses a large transaction only as far as its events are read', async () => {
  const [count, size] = [1100, 8019]
  const content = Buffer.alloc(count * size)
  for (let index = 0; index < count; index += 1) {
    content.writeUInt32LE(size, index * size + 9)
    content.writeUInt32LE(index, (index + 1) * size - 4)
  }
  const frame = await compress('zstd', content)
  const sizeField = (type: number, value: number) => [type, 4, 0xfd, value, value >> 8, value >> 16]
  const header = Buffer.from([2, 1, 0, ...sizeField(3, content.length), ...sizeField(1, frame.length), 0])
  const body = Buffer.concat([header, frame, Buffer.from('csum')])
  const outer = { type: 40, timestampSeconds: 0, serverId: 1, start: 4, end: 0, body }
  const middle = body.length >> 1
  const payload = TransactionPayload.inPieces(outer, body.subarray(0, middle))
  const indexes: number[] = []
  const readAvailable = () => {
    let event = payload.next()
    for (; event; event = payload.next()) indexes.push(event.body.readUInt32LE(event.body.length - 4))
    return event
  }
  expect(isStreamed(body)).toBe(true)
  expect(readAvailable()).toBeUndefined()
  expect(indexes.length).toBeGreaterThan(0)
  payload.push(body.subarray(middle))
  expect(readAvailable()).toBeNull()
  expect(indexes).toEqual([...Array(count).keys()])
})

if (findMysql() === undefined) process.stderr.write('OTTLA_MYSQLD is not set: the tests that need MySQL are skipped\n')

describe.for([
  { product: 'MariaDB', isSkipped: isMissing('MariaDB'), launch: startMariadb, flags: [] },
  {
    product: 'MySQL',
    isSkipped: !findMysql(),
    launch: startMysql,
    flags: ['--gtid-mode=ON', '--enforce-gtid-consistency'],
  },
])('change data capture for $product', ({ product, isSkipped, launch, flags }) => {
  const isMariadb = product === 'MariaDB'
  const test = it.skipIf(isSkipped)
  const tasks: SourceTask[] = []
  const stopAll = () => Promise.all(tasks.splice(0).map((task) => task.stop?.()))
  let server: DatabaseServer
  let session: MysqlSession
  let folder: string
  let database = ''
  let testCount = 0
  const storedOffsets: PlaceOffset['offset'][] = []
  const gaps: unknown[] = []
  const sql = (text: string) => session.sql(text)
  const write = (name: string, text: string) => {
    writeFileSync(join(folder, name), text, { mode: 0o644 })
    return join(folder, name)
  }

  beforeAll(async () => {
    if (isSkipped) return
    // The server runs as another user, who has to read its certificate.
    folder = mkdtempSync('/tmp/ottla-binlog-')
    chmodSync(folder, 0o755)
    const authority = new TestAuthority()
    const { certificate, key } = authority.issue({ name: 'localhost', hosts: ['localhost'] })
    write('ca.pem', authority.certificate)
    const tls = ['--ssl', `--ssl-cert=${write('cert.pem', certificate)}`, `--ssl-key=${write('key.pem', key)}`]
    const unusual = ['--default-time-zone=+05:30', '--max-allowed-packet=64M']
    server = await launch([...BINLOG_FLAGS, ...flags, ...unusual, ...tls.slice(isMariadb ? 0 : 1)])
  }, 5 * PATIENCE_MS)
  beforeEach(async () => {
    if (isSkipped) return
    database = `shop${++testCount}`
    session = await openMysqlSession(server, 'mysql')
    await sql(`CREATE DATABASE ${database}; USE ${database}; SET time_zone = '+00:00';
      CREATE TABLE t (id int PRIMARY KEY, name varchar(20)); INSERT INTO t VALUES (1, 'a')`)
  })
  afterEach(async () => {
    await stopAll()
    session?.close()
  })
  afterAll(async () => {
    await server?.stop()
    if (!isSkipped) rmSync(folder, { recursive: true })
  })

  /** Stops the running task, and starts another. All tasks of a test share one schema history. */
  async function start(
    settings: Settings = {},
    offset: SourcePosition | null = null,
    plugin = isMariadb ? mariadbCdc : mysqlCdc,
  ) {
    await stopAll()
    const properties = {
      'database.hostname': '127.0.0.1',
      'database.port': String(server.port),
      'database.user': server.user,
      'database.password': server.password,
      'database.server.id': '7001',
      'database.include.list': database,
      'topic.prefix': 'db',
      'include.schema.changes': 'false',
      'schema.history.internal': FILE_HISTORY,
      'schema.history.internal.file.filename': join(folder, database),
      'retriable.restart.connector.wait.ms': '0',
      ...settings,
    }
    const storeOffset = async (place: PlaceOffset) => void storedOffsets.push(place.offset)
    tasks.push(
      await plugin.startTask(
        properties,
        sourceContext({
          properties,
          storeOffset,
          reportGap: (gap) => void gaps.push(gap),
          offsetOf: async () => offset,
        }),
      ),
    )
    return tasks.at(-1)!
  }

  /** Takes the snapshot of the table `t`, and returns the offset after it. */
  async function snapshot(settings: Settings = {}, plugin?: typeof mysqlCdc): Promise<SourcePosition> {
    return (await take(await start(settings, null, plugin), 1))[0]!.sourceOffset!
  }

  /** Checks that a task emits `expected`, and the rest of it after a restart at each record. Returns the records. */
  async function expectFromEachOffset(offset: SourcePosition, expected: string[], plugin?: typeof mysqlCdc) {
    const all = await take(await start({}, offset, plugin), expected.length)
    expect(all.map(summarize)).toEqual(expected)
    for (const [index, { sourceOffset }] of all.slice(0, -1).entries()) {
      const rest = await take(await start({}, sourceOffset, plugin), expected.length - index - 1)
      expect(rest.map(summarize)).toEqual(expected.slice(index + 1))
    }
    return all
  }

  test('reports the delete of a row that was written before the first offset was flushed', async () => {
    storedOffsets.length = 0
    await snapshot()
    await sql('DELETE FROM t; INSERT INTO t (id) VALUES (2)')
    expect(storedOffsets).toHaveLength(1)
    expect((await take(await start({}, storedOffsets[0]), 4)).map(summarize)).toEqual(['r 2', 'd 1', '- 1', 'c 2'])
  })

  test('keeps all digits of a FLOAT, and repeats a snapshot during which a column is dropped', async () => {
    await sql(
      'INSERT INTO t (id) VALUES (2), (3); CREATE TABLE u (id int PRIMARY KEY, f float, old int); INSERT INTO u VALUES (1, 1234567, 0)',
    )
    const task = await start({ 'max.batch.size': '1' })
    await take(task, 1)
    await sql('ALTER TABLE u DROP old')
    let last: SourceRecord | undefined
    while (!last?.topic.endsWith('.u')) last = (await task.poll().catch(ignoreRetriable)).map(sourceRecord).at(-1)
    expect(eventOf(last).after).toEqual({ id: 1, f: 1234567 })
  })

  test('takes a read-only incremental snapshot without a signal table', async () => {
    const offset = await snapshot()
    const file = write('read-only-signals', '')
    const task = await start(
      {
        'read.only': 'true',
        'signal.enabled.channels': 'file',
        'signal.file': file,
        'signal.poll.interval.ms': '10',
        'incremental.snapshot.chunk.size': '2',
      },
      offset,
    )
    await sql('INSERT INTO t (id) VALUES (2), (3); FLUSH BINARY LOGS')
    await take(task, 2)
    write('read-only-signals', `{"type": "execute-snapshot", "data": {"data-collections": ["${database}.t"]}}\n`)
    expect((await take(task, 3)).map(summarize)).toEqual(['r 1', 'r 2', 'r 3'])
  })

  /** Makes the server log the changes of the open transaction even if they are rolled back. */
  const irreversible = (id: number) => `CREATE TEMPORARY TABLE scratch${id} (i int)`
  const insert = (...ids: number[]) => `INSERT INTO t (id) VALUES ${ids.map((id) => `(${id})`)}`

  test('leaves out rows that were rolled back, as a whole or to a savepoint', async () => {
    const offset = await snapshot()
    await sql(`BEGIN; ${insert(90)}; ${irreversible(1)}; ROLLBACK;
      BEGIN; SAVEPOINT early; ${insert(91)}; ${irreversible(2)}; ROLLBACK TO early; ${insert(2)}; COMMIT;
      BEGIN; ${insert(3)}; SAVEPOINT \`Outer \`\`é\`; ${insert(92)}; SAVEPOINT b; DELETE FROM t; ${irreversible(3)}; ROLLBACK TO b;
      ${insert(93)}; SET sql_mode = 'ANSI_QUOTES'; ROLLBACK TO "outer \`E"; ${insert(4)}; SAVEPOINT b; ${insert(5)};
      SAVEPOINT b; ${insert(94)}; ${irreversible(4)}; ROLLBACK TO b; ${insert(6)}; COMMIT`)
    expect(await sql('SELECT id FROM t')).toEqual(['1', '2', '3', '4', '5', '6'])
    await expectFromEachOffset(offset, ['c 2', 'c 3', 'c 4', 'c 5', 'c 6'])
  })

  test('reads a transaction again if it is too large to hold until its end', async () => {
    await sql('ALTER TABLE t ADD body longtext')
    const offset = await snapshot()
    const large = (id: number) => `INSERT INTO t (id, body) VALUES (${id}, REPEAT('x', 9000000))`
    await sql(`BEGIN; ${insert(2)}; SAVEPOINT s; ${large(90)}; ${irreversible(1)}; ROLLBACK TO s; ${insert(3)}; COMMIT;
      BEGIN; ${large(91)}; ${irreversible(2)}; ROLLBACK; ${insert(4)}`)
    await expectFromEachOffset(offset, ['c 2', 'c 3', 'c 4'])
  })

  test.for(isMariadb ? ['mariadb', 'mysql'] : ['mysql'])(
    'emits an XA transaction only when it commits, with the class for %s',
    async (name) => {
      const plugin = name === 'mysql' ? mysqlCdc : mariadbCdc
      const other = await openMysqlSession(server, database)
      const prepare = (xid: string, change: string) => `XA START ${xid}; ${change}; XA END ${xid}; XA PREPARE ${xid}`
      try {
        await other.sql(prepare("'before snapshot'", insert(3, 4)))
        await sql('FLUSH BINARY LOGS')
        const offset = await snapshot({}, plugin)
        await sql(`${prepare("'a'", insert(90))}; XA ROLLBACK 'a'; ${insert(2)}`)
        await other.sql(`XA COMMIT 'before snapshot'; ${prepare("'a'", `${insert(6)}; ${insert(7)}`)}`)
        await sql(insert(5))
        await other.sql(`XA COMMIT 'a'; XA START 'b', 'branch', 7; ${insert(8)}; XA END 'b', 'branch', 7;
          XA COMMIT 'b', 'branch', 7 ONE PHASE`)
        await expectFromEachOffset(offset, ['c 2', 'c 3', 'c 4', 'c 5', 'c 6', 'c 7', 'c 8'], plugin)
      } finally {
        other.close()
      }
    },
  )

  test('fails at the commit of an XA transaction whose changes are not in the binlog', async () => {
    const other = await openMysqlSession(server, database)
    try {
      await other.sql(`XA START 'lost'; ${insert(2)}; XA END 'lost'; XA PREPARE 'lost'`)
      await sql('FLUSH BINARY LOGS')
      const newest = (await sql('SHOW BINARY LOGS')).at(-1)!.split('|')[0]
      // MariaDB keeps a file until a background thread has written a checkpoint.
      const purge = () => sql(`PURGE BINARY LOGS TO '${newest}'; SHOW BINARY LOGS`)
      await expect.poll(purge, { timeout: PATIENCE_MS }).toHaveLength(1)
      const offset = await snapshot()
      await other.sql("XA COMMIT 'lost'")
      await expect(take(await start({}, offset), 1)).rejects.toThrow('an XA transaction was committed, but its changes')
    } finally {
      other.close()
    }
  })

  test('keeps all digits of a REAL column from streamed DDL', async () => {
    const offset = await snapshot()
    await sql("ALTER TABLE t ADD a real, ADD b real(20, 10); INSERT INTO t VALUES (2, 'b', 1.23456789012345, 16777217)")
    const [record] = await take(await start({}, offset), 1)
    expect(eventOf(record!).after).toMatchObject({ a: 1.23456789012345, b: 16_777_217 })
  })

  test("parses DDL with the statement's SQL mode, also from the history", async () => {
    const offset = await snapshot()
    await sql("SET sql_mode = 'NO_BACKSLASH_ESCAPES'")
    await sql(
      String.raw`ALTER TABLE t ADD path enum('c:\new', 'a\\b'); INSERT INTO t VALUES (2, 'b', 1); SET sql_mode = 'ANSI_QUOTES'`,
    )
    await sql(String.raw`ALTER TABLE t ADD "x\ty" int; INSERT INTO t VALUES (3, 'c', 2, 7)`)
    const [first] = await take(await start({}, offset), 2)
    expect(eventOf(first!).after).toEqual({ id: 2, name: 'b', path: String.raw`c:\new` })
    const [second] = await take(await start({}, first!.sourceOffset), 1)
    expect(eventOf(second!).after).toEqual({ id: 3, name: 'c', path: String.raw`a\\b`, 'x\\ty': 7 })
  })

  if (isMariadb) {
    test("follows the types of MariaDB's modes ORACLE and MAXDB", async () => {
      const offset = await snapshot()
      await sql('SET sql_mode = ORACLE')
      await sql(`ALTER TABLE t ADD a varchar2(9), ADD b number(5, 2), ADD c number, ADD d raw(4), ADD e clob, ADD f blob,
        ADD g date, ADD h mariadb_schema.date`)
      await sql('SET sql_mode = MAXDB')
      await sql('ALTER TABLE t ADD i timestamp(3) NULL')
      await sql("SET sql_mode = ''")
      const time = "'1970-01-02 00:00:01'"
      await sql(`ALTER TABLE t ADD j oracle_schema.date; ${insert(2)};
        INSERT INTO t VALUES (3, 'n', 'a', 1.5, 0.1, 'd', 'e', 'f', ${time}, '1970-01-02', ${time}, ${time})`)
      const settings = { 'decimal.handling.mode': 'string', 'binary.handling.mode': 'hex' }
      const [first] = await take(await start(settings, offset), 2)
      const [second] = await take(await start(settings, first!.sourceOffset), 1)
      const times = { g: 86_401_000, h: 1, i: 86_401_000, j: 86_401_000 }
      expect(eventOf(second!).after).toEqual({
        id: 3,
        name: 'n',
        a: 'a',
        b: '1.50',
        c: 0.1,
        d: '64',
        e: 'e',
        f: '66',
        ...times,
      })
    })
  }

  test.for(isMariadb ? ['mariadb', 'mysql'] : ['mysql'])(
    'resumes after any record with the class for %s',
    async (name) => {
      const plugin = name === 'mysql' ? mysqlCdc : mariadbCdc
      const settings = {
        'include.schema.changes': 'true',
        'provide.transaction.metadata': 'true',
        'skipped.operations': 'none',
      }
      const offset = await snapshot({}, plugin)
      await sql(`BEGIN; INSERT INTO t VALUES (2, 'b'), (3, 'c'); SAVEPOINT s; UPDATE t SET name = 'z'; COMMIT;
      ALTER TABLE t CHANGE name title varchar(20), ADD n int DEFAULT 5 FIRST; FLUSH BINARY LOGS; INSERT INTO t VALUES (6, 4, 'd');
      CREATE TABLE u (PRIMARY KEY (id)) SELECT id FROM t WHERE id = 1; ALTER TABLE t DROP title; INSERT INTO t VALUES (7, 5)`)
      const all = await take(await start(settings, offset, plugin), 19)
      expect(
        all
          .map(summarize)
          .join()
          .replace(/(ALTER|CREATE) TABLE.*?(?=,(BEGIN|c 1))/gs, '$1'),
      ).toBe('BEGIN,c 2,c 3,u 1,u 2,u 3,END,ALTER,BEGIN,c 4,END,BEGIN,CREATE,c 1,END,ALTER,BEGIN,c 5,END')
      expect([all[9]!, all[17]!].map((record) => eventOf(record).after)).toEqual([
        { n: 6, id: 4, title: 'd' },
        { n: 7, id: 5 },
      ])
      expect('gtids' in all[1]!.sourceOffset!).toBe(!isMariadb || name === 'mariadb')
      const contentOf = ({ value, sourceOffset }: SourceRecord) => {
        const { ts_ms: _ms, ts_us: _us, ts_ns: _ns, ...content } = value as Row
        // The `source.row` of DDL is that of the last row that the task has read.
        return { content: content.ddl ?? content, sourceOffset }
      }
      for (const [index, { sourceOffset }] of all.slice(0, -1).entries()) {
        const rest = all.slice(index + 1)
        const resumed = await take(await start(settings, sourceOffset, plugin), rest.length)
        expect(resumed.map(contentOf)).toEqual(rest.map(contentOf))
      }
    },
  )

  test('repeats a change of the key until its last record is written', async () => {
    const offset = await snapshot()
    await sql('UPDATE t SET id = 2')
    const [, tombstone] = await take(await start({}, offset), 3)
    expect((await take(await start({}, tombstone!.sourceOffset), 3)).map(summarize)).toEqual(['d 1', '- 1', 'c 2'])
  })

  if (isMariadb)
    test("continues from Debezium's offsets inside a transaction of MariaDB", async () => {
      const { file } = await snapshot({}, mysqlCdc)
      await sql(`BEGIN; INSERT INTO t VALUES (2, 'b'), (3, 'c'); INSERT INTO t VALUES (4, 'd'); COMMIT`)
      const events = (await sql(`SHOW BINLOG EVENTS IN '${file}'`)).map((line) => line.split('|'))
      const pos = Number(events.filter((event) => event[2]!.startsWith('Write_rows')).at(-2)![4])
      const after = async (fields: SourcePosition, count: number) =>
        (await take(await start({}, { file, pos, server_id: 1, ...fields }, mysqlCdc), count)).map(summarize)
      expect(await after({ row: 1 }, 2)).toEqual(['c 3', 'c 4'])
      expect(await after({ row: 2 }, 1)).toEqual(['c 4'])
      expect(await after({}, 1)).toEqual(['c 4'])
    })

  test('reads the same values from the snapshot and from the binlog', async () => {
    const columns: [type: string, literal: string, value: unknown][] = [
      ['bigint', '-9223372036854775808', -9223372036854775808n],
      ['mediumint unsigned', '16777215', 16777215],
      ['decimal(30,12)', '-123456789012345678.000000000001', '-123456789012345678.000000000001'],
      ['decimal(8,3) zerofill', '0.5', '0.500'],
      ['time(1)', "'-00:00:00.1'", -100_000],
      ['datetime(6)', "'9999-12-31 23:59:59.999999'", 253402300799999999n],
      ['timestamp(3) NULL', "'2024-02-29 13:14:15.123'", '2024-02-29T13:14:15.123Z'],
      ["enum('a,b', 'it''s')", "'a,b'", 'a,b'],
      ['varchar(9) CHARSET latin1', "x'8081e9'", '€\x81é'],
      ['varchar(9) CHARSET sjis', "'日本'", '日本'],
      ['char(100)', "'😀'", '😀'],
      ['binary(3)', "x'0100'", Buffer.of(1, 0, 0)],
      ['int INVISIBLE', '4', 4],
    ]
    const uuids = ['123e4567-e89b-12d3-a456-426655440000', '018f3c5e-7b1a-7c00-8000-000000000000']
    const addresses = ['2001:db8::1', '::', '::ffff:10.0.0.1', '::10.0.0.1', '1::', '1::3:4:5:6:7:8', '1:0:0:2::3']
    if (isMariadb) {
      for (const [type, texts] of Object.entries({ uuid: uuids, inet4: ['10.0.0.0'], inet6: addresses }))
        for (const text of texts) columns.push([type, `'${text}'`, text])
      columns.push(['text COMPRESSED', "repeat('é', 500)", 'é'.repeat(500)], ['varchar(255) COMPRESSED', "'a'", 'a'])
      columns.push(['text UNIQUE', 'UUID()', expect.any(String)])
    }
    const names = columns.map((_, index) => `c${index}`)
    const insert = (id: number) =>
      `INSERT INTO t (id, ${names}) VALUES (${id}, ${columns.map(([, literal]) => literal)})`
    await sql(
      `DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY, ${columns.map(([type], index) => `c${index} ${type}`)}); ${insert(1)}`,
    )
    const task = await start({ 'decimal.handling.mode': 'string' })
    const records = await take(task, 1)
    await sql(insert(2))
    for (const record of [...records, ...(await take(task, 1))])
      expect(Object.values(eventOf(record).after!).slice(1)).toEqual(columns.map(([, , value]) => value))
  })

  test('follows a change of the character set, compressed events and a row that spans several packets', async () => {
    const offset = await snapshot()
    const compress = (value: number) =>
      `SET ${isMariadb ? 'GLOBAL log_bin_compress' : 'binlog_transaction_compression'} = ${value}`
    await sql(`${compress(1)}; ALTER TABLE t CONVERT TO CHARACTER SET latin1, ADD body longblob COMMENT '${'c'.repeat(300)}';
      INSERT INTO t VALUES (2, 'é', repeat('x', 1000)); ${compress(0)}; INSERT INTO t VALUES (3, 'é', repeat('x', 17000000))`)
    const rows = (await take(await start({}, offset), 2)).map((record) => eventOf(record).after!)
    expect(rows.map(({ name, body }) => `${name} ${(body as Buffer).length}`)).toEqual(['é 1000', 'é 17000000'])
  })

  if (!isMariadb)
    test('reads a compressed transaction that spans several packets', async () => {
      await sql('ALTER TABLE t ADD body varbinary(1024), ADD hash char(64)')
      const offset = await snapshot()
      await sql(`SET binlog_transaction_compression = 1, cte_max_recursion_depth = 20000; BEGIN;
      INSERT INTO t WITH RECURSIVE s (n) AS (SELECT 2 UNION ALL SELECT n + 1 FROM s WHERE n < 20000)
      SELECT n, 'a', RANDOM_BYTES(1024), NULL FROM s; UPDATE t SET hash = SHA2(body, 256) WHERE id > 19000; COMMIT;
      INSERT INTO t (id) VALUES (0)`)
      const rows = (await take(await start({}, offset), 21_000)).map((record) => eventOf(record).after!)
      const updated = rows.slice(19_999, -1)
      expect(
        updated.map(({ body }) =>
          createHash('sha256')
            .update(body as Buffer)
            .digest('hex'),
        ),
      ).toEqual(updated.map(({ hash }) => hash))
      expect(rows.at(-1)!.id).toBe(0)
    })

  test('streams from the first attempt after an interrupted snapshot, so that no deleted row stays', async () => {
    await sql("INSERT INTO t VALUES (2, 'b'), (3, 'c')")
    const [first] = await take(await start({ 'max.batch.size': '1' }), 1)
    await stopAll()
    await sql('DELETE FROM t WHERE id = 1; ALTER TABLE t ADD n int DEFAULT 5; INSERT INTO t (id) VALUES (4)')
    const records = await take(await start({}, first!.sourceOffset), 6)
    expect(records.map(summarize)).toEqual(['r 2', 'r 3', 'r 4', 'd 1', '- 1', 'c 4'])
    await sql('INSERT INTO t (id) VALUES (5)')
    const [later] = await take(await start({}, records.at(-1)!.sourceOffset), 1)
    expect(eventOf(later!).after).toEqual({ id: 5, name: null, n: 5 })

    await stopAll()
    rmSync(join(folder, database))
    const task = await start({}, first!.sourceOffset)
    expect((await take(task, 4)).map(summarize)).toEqual(['r 2', 'r 3', 'r 4', 'r 5'])
    await sql('INSERT INTO t (id) VALUES (6)')
    expect((await take(task, 1)).map(summarize)).toEqual(['c 6'])
  })

  test('accepts the leftovers that Debezium ignores, and names the setting behind a failed query', async () => {
    const leftovers = {
      'database.server.name': 'old',
      'database.history.kafka.topic': 'old',
      'database.useSSL': 'false',
    }
    const offset = await snapshot({ ...leftovers, 'database.characterEncoding': 'UTF-8' })
    const heartbeat = { 'heartbeat.interval.ms': '1', 'heartbeat.action.query': 'SELECT nothing' }
    await expect(take(await start(heartbeat, offset), 1)).rejects.toThrow(/heartbeat.action.query failed: .*nothing/)
  })

  test('returns a large transaction in batches', async () => {
    const offset = await snapshot()
    await sql(`INSERT INTO t VALUES ${Array.from({ length: 5000 }, (_, index) => `(${index + 2}, 'a name')`)}`)
    const task = await start({ 'max.batch.size': '10' }, offset)
    const sizes: number[] = []
    while (sizes.reduce((sum, size) => sum + size, 0) < 5000) sizes.push((await task.poll()).length)
    expect(Math.max(...sizes)).toBeLessThan(1000)
  })

  test('moves its offset past changes that it does not capture', async () => {
    const task = await start({ 'snapshot.mode': 'no_data', 'table.include.list': `${database}.t` })
    expect(await task.poll()).toEqual([])
    const before = task.currentOffsets!()[0]!.offset!
    await sql('CREATE TABLE other (id int); FLUSH BINARY LOGS')
    let offset = before
    while (offset.file === before.file) {
      await task.poll()
      offset = task.currentOffsets!()[0]?.offset ?? offset
    }
    await sql("INSERT INTO t VALUES (2, 'b')")
    expect((await take(await start({}, offset), 1)).map(summarize)).toEqual(['c 2'])
  })

  test('reports a purged binlog, or takes a new snapshot when needed', async () => {
    const offset = await snapshot()
    await stopAll()
    await sql("INSERT INTO t VALUES (2, 'b'); FLUSH BINARY LOGS")
    await expect
      .poll(
        async () => {
          for (const id of await sql("SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'"))
            await sql(`KILL ${id}`).catch((error: Error) => expect(error.message).toContain('Unknown thread'))
          await sql(`PURGE BINARY LOGS TO '${(await sql('SHOW BINARY LOGS')).at(-1)!.split('|')[0]}'`)
          return sql('SHOW BINARY LOGS')
        },
        { timeout: PATIENCE_MS },
      )
      .toHaveLength(1)
    const { gtids: _, ...withoutGtids } = offset
    for (const stored of [offset, withoutGtids]) {
      await expect(start({}, stored).then((task) => take(task, 1))).rejects.toThrow(/is not available.*when_needed/)
      expect((await take(await start({ 'snapshot.mode': 'when_needed' }, stored), 2)).map(summarize)).toEqual([
        'r 1',
        'r 2',
      ])
    }
  })

  test('reports a missing history, and rebuilds it in recovery mode', async () => {
    const offset = await snapshot()
    rmSync(join(folder, database))
    await sql("INSERT INTO t VALUES (2, 'b')")
    await expect(start({}, offset)).rejects.toThrow(/has no schema history.*cannot show deleted rows/)
    for (const mode of ['recovery', 'initial'])
      expect((await take(await start({ 'snapshot.mode': mode }, offset), 1)).map(summarize)).toEqual(['c 2'])
  })

  const RECOVERY_WITH_GAPS = { 'snapshot.mode': 'recovery', 'inconsistent.schema.handling.mode': 'warn' }

  test.for(['ADD c int', 'DROP b'])('rejects a recovery at once that could not get past %s', async (clause) => {
    await sql('CREATE TABLE pairs (id int PRIMARY KEY, a int, b int)')
    const offset = await snapshot()
    rmSync(join(folder, database))
    await sql(`ALTER TABLE pairs MODIFY a bigint; ALTER TABLE pairs ${clause}; INSERT INTO t (id) VALUES (2)`)
    for (const settings of [{ 'snapshot.mode': 'recovery' }, RECOVERY_WITH_GAPS])
      await expect(start(settings, offset)).rejects.toThrow(/pairs has changed.*set snapshot.mode=initial/)
    const task = await start({ ...RECOVERY_WITH_GAPS, 'schema.history.internal.skip.unparseable.ddl': 'true' }, offset)
    expect((await take(task, 1)).map(summarize)).toEqual(['c 2'])
  })

  test.for([
    'ALTER TABLE pairs MODIFY a int AFTER b',
    'ALTER TABLE pairs MODIFY a int unsigned',
    'ALTER TABLE pairs RENAME COLUMN a TO b, RENAME COLUMN b TO a',
    ...(isMariadb ? ['ALTER TABLE pairs ADD COLUMN IF NOT EXISTS c int'] : []),
    'DROP TABLE pairs',
    'DROP TABLE pairs; CREATE TABLE pairs (id int PRIMARY KEY, b int, a int)',
    'CREATE TABLE new (id int PRIMARY KEY, b int, a int); RENAME TABLE pairs TO old, new TO pairs',
  ])('rejects a recovery whose definitions would misread the rows before: %s', async (statements) => {
    await sql('CREATE TABLE pairs (id int PRIMARY KEY, a int, b int)')
    const offset = await snapshot()
    rmSync(join(folder, database))
    await sql(`INSERT INTO pairs VALUES (1, -10, 20); DELETE FROM pairs; FLUSH BINARY LOGS; ${statements}`)
    const recovery = { 'snapshot.mode': 'recovery' }
    await expect(start(recovery, offset)).rejects.toThrow(`definition of ${database}.pairs has changed since`)
    await expect(start({}, offset)).rejects.toThrow('has no schema history')
    gaps.length = 0
    await start(RECOVERY_WITH_GAPS, offset)
    expect(gaps).toContainEqual(
      expect.objectContaining({ code: 'CONNECTOR_POSSIBLE_GAP', subject: `${database}.pairs` }),
    )
  })

  test("rejects a recovery if a new table has its database's former character set", async () => {
    await sql('ALTER DATABASE CHARACTER SET latin1')
    const offset = await snapshot()
    rmSync(join(folder, database))
    await sql('CREATE TABLE u (name varchar(9) PRIMARY KEY); ALTER DATABASE CHARACTER SET utf8mb4')
    await expect(start({ 'snapshot.mode': 'recovery' }, offset)).rejects.toThrow(`definition of ${database}.u`)
  })

  test('leaves a changed table that is not captured out of a recovered history', async () => {
    await sql('CREATE TABLE pairs (id int PRIMARY KEY, a int, b int)')
    const offset = await snapshot()
    rmSync(join(folder, database))
    await sql('ALTER TABLE pairs RENAME COLUMN a TO b, RENAME COLUMN b TO a; INSERT INTO t (id) VALUES (2)')
    const [last] = await take(await start({ 'snapshot.mode': 'recovery', 'table.exclude.list': '.*pairs' }, offset), 1)
    await sql('INSERT INTO pairs (id, a, b) VALUES (1, 10, 20)')
    await expect(take(await start({}, last!.sourceOffset), 1)).rejects.toThrow('the history does not have the table')
  })

  test('recovers if the binlog has nothing new, or only DDL that changes no stored columns', async () => {
    const offset = await snapshot()
    const recover = () => {
      rmSync(join(folder, database))
      return start({ 'snapshot.mode': 'recovery', 'table.exclude.list': '.*other' }, offset)
    }
    await sql('SET sql_log_bin = 0; CREATE TABLE other (a int); SET sql_log_bin = 1')
    await recover()
    await stopAll()
    await sql(`INSERT INTO t VALUES (2, 'b'); ALTER TABLE t ADD INDEX \`change\` (id); ALTER TABLE other ADD b int;
      DROP TABLE IF EXISTS u; CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (3); ALTER TABLE u ADD a int; INSERT INTO u VALUES (4, 5)`)
    const rows = (await take(await recover(), 3)).map((record) => eventOf(record).after)
    expect(rows).toEqual([{ id: 2, name: 'b' }, { id: 3 }, { id: 4, a: 5 }])
  })

  test.for([
    ["SET binlog_format = STATEMENT; UPDATE t SET name = 'x'; SET binlog_format = ROW", 'without binlog_format=ROW'],
    ["SET binlog_row_image = MINIMAL; UPDATE t SET name = 'x'; SET binlog_row_image = FULL", 'binlog_row_image=FULL'],
    [
      `SET sql_log_bin = 0; ALTER TABLE t ADD n int; SET sql_log_bin = 1; UPDATE t SET n = 1;
       SET sql_log_bin = 0; ALTER TABLE t DROP n; SET sql_log_bin = 1`,
      'the binlog has 3 columns, and the history has 2',
    ],
  ])('fails at a change that it cannot read, or skips it if told to: %s', async ([statements, message]) => {
    const offset = await snapshot()
    await sql(`${statements}; INSERT INTO t VALUES (2, 'b')`)
    await expect(take(await start({}, offset), 1)).rejects.toThrow(message)
    const lenient = { 'event.processing.failure.handling.mode': 'skip', 'inconsistent.schema.handling.mode': 'skip' }
    gaps.length = 0
    expect((await take(await start(lenient, offset), 1)).map(summarize)).toEqual(['c 2'])
    expect(gaps).toContainEqual(
      expect.objectContaining({ code: 'CONNECTOR_GAP', detail: expect.stringContaining(message!) }),
    )
  })

  test.for(['incremental', 'blocking'])('takes a snapshot of the type %s on a signal', async (type) => {
    await sql(`CREATE TABLE signals (id varchar(42) PRIMARY KEY, type varchar(32), data text);
      CREATE TABLE k (e enum('z', 'a'), s varchar(9), d datetime(3), PRIMARY KEY (e, s, d));
      INSERT INTO k VALUES ('z', 'it''s', '2024-01-01'), ('z', 'it''s', '2024-01-01 00:00:00.5'), ('a', '\\\\', '2020-01-01')`)
    const settings = { 'signal.data.collection': `${database}.signals`, 'incremental.snapshot.chunk.size': '1' }
    const task = await start({ ...settings, 'snapshot.mode': 'no_data' })
    await task.poll()
    await sql(
      `INSERT INTO signals VALUES ('1', 'execute-snapshot', '{"data-collections":["${database}.k"],"type":"${type}"}')`,
    )
    const rows: string[] = []
    while (rows.length < 3)
      rows.push(
        ...(await task.poll())
          .map(sourceRecord)
          .map(summarize)
          .filter((one) => one[0] === 'r'),
      )
    expect(rows).toEqual(["r z,it's,1704067200000", "r z,it's,1704067200500", 'r a,\\,1577836800000'])
  })

  test('goes on streaming after a blocking snapshot whose query is wrong', async () => {
    await sql('CREATE TABLE signals (id varchar(42) PRIMARY KEY, type varchar(32), data text)')
    const task = await start({ 'signal.data.collection': `${database}.signals`, 'snapshot.mode': 'no_data' })
    await task.poll()
    const table = `${database}.t`
    const conditions = [{ 'data-collection': table, filter: 'id > 0' }]
    const data = { type: 'blocking', 'data-collections': [table], 'additional-conditions': conditions }
    await sql(`INSERT INTO signals VALUES ('1', 'execute-snapshot', '${JSON.stringify(data)}');
      INSERT INTO t VALUES (2, 'b')`)
    const records = await take(task, 2)
    expect(records.map(summarize)).toEqual(['c 1', 'c 2'])
    expect(records[1]!.sourceOffset).not.toHaveProperty('blocking_snapshot')
  })

  test('verifies the certificate against the host that it connects to', async () => {
    const verifying = (mode: string) => ({
      'database.ssl.mode': mode,
      'database.ssl.truststore': join(folder, 'ca.pem'),
    })
    await expect(start(verifying('verify_identity'))).rejects.toThrow(/127\.0\.0\.1 is not in the cert/)
    await expect(start({ 'database.ssl.mode': 'verify_ca' })).rejects.toThrow(/certificate/)
    await snapshot(verifying('verify_ca'))
    await snapshot({ ...verifying('verify_identity'), 'database.hostname': 'localhost' })
    await expect(start({ 'database.password': 'wrong' })).rejects.toThrow('Access denied')
  })

  if (!isMariadb)
    test('lets a JDBC connector log in without TLS only with allowPublicKeyRetrieval', async () => {
      await sql("CREATE USER sink IDENTIFIED WITH caching_sha2_password BY 'p'")
      const open = (allowpublickeyretrieval: string) => {
        const parameters = new Map(Object.entries({ usessl: 'false', allowpublickeyretrieval }))
        return MysqlConnection.open({
          host: '127.0.0.1',
          port: server.port,
          database: '',
          user: 'sink',
          password: 'p',
          parameters,
        })
      }
      await expect(open('false')).rejects.toThrow('public key')
      await (await open('true')).close()
    })

  test('continues without a gap or a repetition after the server crashes', async () => {
    const task = await start()
    await take(task, 1)
    await sql("INSERT INTO t VALUES (2, 'b')")
    await take(task, 1)
    await sql("ALTER TABLE t ADD n int; INSERT INTO t VALUES (3, 'c', 1)")
    await server.crash()
    await server.sql(database, "INSERT INTO t VALUES (4, 'd', 2)")
    expect((await take(task, 2)).map((record) => eventOf(record).after!.n)).toEqual([1, 2])
  })
})
