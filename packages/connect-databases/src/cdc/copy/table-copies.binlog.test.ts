// @module-tag databases
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { sourceContext } from '@ottla/connect'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { parseAddress } from '../../sync/address.ts'
import { createDatabases } from '../../sync/declared-syncs.ts'
import { planSync } from '../../sync/plan-sync.ts'
import { CopyScene, MIRROR } from '../../testing/copy-scene.ts'
import {
  BINLOG_FLAGS,
  type DatabaseServer,
  findMysql,
  startMariadb,
  startMysql,
} from '../../testing/database-server.ts'
import { type MysqlSession, openMysqlSession } from '../../testing/mysql-session.ts'
import { isMissing, openTestDatabase, type TestDatabase } from '../../testing/test-database.ts'
import { mariadbCdc, mysqlCdc } from '../mysql/binlog-cdc.ts'

const EXACT = { 'copy.exact': 'true', 'copy.refresh.interval.ms': '0' }
const BASIC = { ...MIRROR, 'schema.evolution': 'basic', 'tables.on.error': 'stop' }
const GTIDS = ['--gtid-mode=ON', '--enforce-gtid-consistency']

describe.for([
  { product: 'MariaDB', isSkipped: isMissing('MariaDB'), launch: startMariadb, flags: [], plugin: mariadbCdc },
  { product: 'MySQL', isSkipped: !findMysql(), launch: startMysql, flags: GTIDS, plugin: mysqlCdc },
])('a copy of a $product database', { timeout: 120_000 }, ({ isSkipped, launch, flags, plugin }) => {
  const test = it.skipIf(isSkipped || isMissing('SQLite'))
  const folder = mkdtempSync(join(tmpdir(), 'ottla-copy-'))
  let server: DatabaseServer
  let session: MysqlSession
  let target: TestDatabase
  let scene: CopyScene
  let count = 0
  const sql = (text: string) => session.sql(text)
  const settings = () => ({
    'database.hostname': '127.0.0.1',
    'database.port': String(server.port),
    'database.user': server.user,
    'database.password': server.password,
    'database.server.id': '7001',
    'database.include.list': `shop${count}`,
    'topic.prefix': 'db',
    'skipped.operations': 'none',
    'include.schema.changes': 'false',
    'schema.history.internal': 'io.debezium.storage.file.history.FileSchemaHistory',
    'schema.history.internal.file.filename': join(folder, String(count)),
    'retriable.restart.connector.wait.ms': '0',
  })
  const start = (changes: Record<string, string> = EXACT, sink = MIRROR) => {
    scene = new CopyScene(plugin, { ...settings(), ...changes }, target, sink)
    return scene.start()
  }
  /** Waits until the copy has the source's columns and rows. */
  const expectCopy = (table = 't') =>
    scene.until(async () => {
      const names = await sql(
        `SELECT column_name FROM information_schema.columns WHERE table_schema = database() AND table_name = '${table}'`,
      )
      const columns = await target.sql(`SELECT name FROM pragma_table_info('${table}') WHERE name <> '_ottla_row'`)
      expect(columns.sort()).toEqual([...names].sort())
      const query = `SELECT ${names} FROM ${table}`
      expect((await target.sql(query)).sort()).toEqual((await sql(query)).sort())
    })

  beforeAll(async () => {
    if (!isSkipped) server = await launch([...BINLOG_FLAGS, ...flags])
  }, 600_000)
  beforeEach(async () => {
    count += 1
    target = await openTestDatabase('SQLite')
    session = await openMysqlSession(server, 'mysql')
    await sql(`CREATE DATABASE shop${count}; USE shop${count};
      CREATE TABLE t (id int PRIMARY KEY, a varchar(9) DEFAULT 'G', b int); INSERT INTO t VALUES (1, 'x', 10), (2, NULL, 20)`)
  })
  afterEach(async () => {
    await scene.stop()
    await target.stop()
    session.close()
  })
  afterAll(async () => {
    await server?.stop()
    rmSync(folder, { recursive: true })
  })

  test('is right after each migration, with changes before and after it', async () => {
    await start()
    await expectCopy()
    for (const migration of [
      'ALTER TABLE t RENAME COLUMN a TO c',
      `ALTER TABLE t ADD d varchar(9) NOT NULL DEFAULT 'basic'`,
      'ALTER TABLE t CHANGE c d varchar(9), CHANGE d c varchar(9)',
      'ALTER TABLE t DROP d, ADD d varchar(9)',
      'ALTER TABLE t ADD e boolean DEFAULT true, ADD f integer unsigned DEFAULT 4000000000, ADD twice int AS (b * 2)',
      'ALTER TABLE t DROP PRIMARY KEY, ADD PRIMARY KEY (id, b)',
      'CREATE TABLE n (id int PRIMARY KEY, b int); INSERT INTO n VALUES (1, 0), (7, 7); RENAME TABLE t TO o, n TO t; DROP TABLE o',
    ]) {
      const change = 'UPDATE t SET b = b + 1 WHERE id = 1'
      await sql(`${change}; ${migration}; ${change}`)
      await expectCopy()
      await sql(change)
      await expectCopy()
    }
    await sql('DROP TABLE t')
    await scene.until(async () => expect(await target.sql('SELECT name FROM sqlite_master')).toEqual([]))
    expect(scene.worker.gaps).toEqual([])
  })

  test('reads a table only once if the binlog says everything, also across a restart', async () => {
    await start()
    await expectCopy()
    await sql(
      'ALTER TABLE t ADD INDEX (b), ALTER a DROP DEFAULT; CREATE VIEW v AS SELECT 1; UPDATE t SET id = 3 WHERE id = 1',
    )
    await expectCopy()
    scene.pretendLarge('t')
    await scene.start()
    await sql('TRUNCATE t; INSERT INTO t VALUES (5, NULL, 5), (6, NULL, 6)')
    await sql('ALTER TABLE t ADD c int DEFAULT NULL; UPDATE t SET c = 1 WHERE id = 5')
    await expectCopy()
    expect(scene.countReads('t')).toBe(1)
    await sql('ALTER TABLE t ADD d int DEFAULT (4 + 4)')
    await expectCopy()
  })

  test('follows the changes that the binlog lacks, and tables without a key', async () => {
    await sql(`CREATE TABLE child (id int PRIMARY KEY, t int, FOREIGN KEY (t) REFERENCES t (id) ON DELETE CASCADE);
      CREATE TABLE log (a int UNIQUE); INSERT INTO child VALUES (1, 1), (2, 2); INSERT INTO log VALUES (NULL), (NULL)`)
    await start()
    for (const table of ['t', 'child', 'log']) await expectCopy(table)
    await sql(
      'DELETE FROM t WHERE id = 1; UPDATE log SET a = 1 LIMIT 1; SET binlog_format = STATEMENT; UPDATE t SET b = 0',
    )
    for (const table of ['t', 'child', 'log']) await expectCopy(table)
    expect(scene.worker.gaps).toEqual([])
  })

  test('follows an update that cascades from a table that is not captured', async () => {
    await sql(`CREATE TABLE child (id int PRIMARY KEY, t int, FOREIGN KEY (t) REFERENCES t (id) ON UPDATE CASCADE);
      INSERT INTO child VALUES (1, 1), (2, 2)`)
    await start({ ...EXACT, 'table.include.list': `shop${count}.child` })
    await expectCopy('child')
    await sql('UPDATE t SET id = 3 WHERE id = 1')
    await expectCopy('child')
  })

  test('is planned by trials, whose advice is enough for a user who may read only some tables', async () => {
    await sql(`CREATE TABLE secrets (id int PRIMARY KEY); CREATE DATABASE copy; CREATE USER copier IDENTIFIED BY 'secret';
      GRANT SELECT ON t TO copier; GRANT INSERT (id) ON secrets TO copier; GRANT SELECT ON copy.* TO copier;
      GRANT REPLICATION CLIENT ON *.* TO copier`)
    const addressOf = (database: string) => parseAddress(`mysql://copier:secret@127.0.0.1:${server.port}/${database}`)
    const listObstacles = async (include?: string) => {
      const places = { from: addressOf(`shop${count}`), to: addressOf('copy') }
      const { obstacles } = await planSync({
        name: 'shop',
        ...places,
        include,
        replaces: false,
        kafka: {},
        overrides: { source: {}, sink: {} },
      })
      return [...obstacles.source, ...obstacles.target]
    }
    expect((await listObstacles()).map(({ problem }) => problem)).toEqual(
      ['--exclude secrets,', '--include t,', 'lock tables', 'may not read the binlog', 'cannot be written'].map(
        (part) => expect.stringContaining(part),
      ),
    )
    for (const { statements } of await listObstacles('t')) await sql(statements.join(''))
    expect(await listObstacles('t')).toEqual([])
    await start({ ...EXACT, 'database.user': 'copier', 'database.password': 'secret', 'table.include.list': '.*[.]t' })
    await expectCopy()
    await sql('INSERT INTO secrets VALUES (1); ALTER TABLE secrets ADD a int; UPDATE t SET b = 0')
    await expectCopy()
    await sql(`GRANT SELECT ON shop${count}.* TO copier`)
    expect(await listObstacles()).toEqual([])
  })

  test('keeps its server ID when its declaration is planned again', async () => {
    await sql(`CREATE USER planner IDENTIFIED BY 'secret'; GRANT SELECT ON shop${count}.* TO planner`)
    await start()
    const databases = createDatabases({ variables: {}, kafka: {} })
    const sync = {
      name: 'shop',
      from: `mysql://planner:secret@127.0.0.1:${server.port}/shop${count}`,
      to: undefined,
      include: 't',
      replaces: false,
      overrides: { source: {}, sink: {} },
      viewTables: [],
      skipsTrials: true,
    }
    const { source } = await databases.planSync({ ...sync, current: {} })
    expect((await databases.planSync({ ...sync, current: { source } })).source).toEqual(source)
  })

  test('copies a zero date as null, and reports or stops where that loses something', async () => {
    await sql(`SET sql_mode = ''; ALTER TABLE t ADD c timestamp NOT NULL DEFAULT 0, ADD d date NOT NULL DEFAULT '2020-01-02';
      UPDATE t SET d = 0; CREATE TABLE days (day date PRIMARY KEY)`)
    await start()
    const expectRows = (rowCount: number) =>
      scene.until(async () => expect(await target.sql('SELECT id FROM t')).toHaveLength(rowCount))
    await expectRows(2)
    await expectCopy('days')
    expect(scene.worker.gaps).toEqual([])
    await sql(`INSERT INTO days VALUES ('1970-01-01'), (0); INSERT INTO t (id, d) VALUES (3, '2020-05-00')`)
    await expectRows(3)
    expect(await target.sql('SELECT id FROM t WHERE c IS NOT NULL OR d IS NOT NULL')).toEqual([])
    expect(scene.stateOf('days')?.state).toBe('stopped')
    expect(scene.worker.gaps).toContainEqual(expect.stringContaining('.t.d, a date whose month or day is zero'))
  })

  test('without copy.exact, warns of replaced nulls, and renames a column', async () => {
    const step = { prefix: 'value.converter.', className: 'io.confluent.connect.avro.AvroConverter', properties: {} }
    const context = {
      ...sourceContext({ properties: settings() }),
      pipeline: { key: step, value: step, transforms: [] },
    }
    // Of these defaults, only the last is in its field's schema, and a view is not captured.
    await sql(`SET sql_mode = ''; CREATE VIEW v AS SELECT * FROM t; CREATE TABLE s (id int PRIMARY KEY,
      at timestamp NULL DEFAULT CURRENT_TIMESTAMP, sum int DEFAULT (id + 1), day date DEFAULT '0000-00-00', word char(4) DEFAULT 'NULL')`)
    expect(await plugin.warnings!(settings(), context)).toMatchObject([
      { gap: { detail: expect.stringContaining(`a null in shop${count}.s.word, shop${count}.t.a becomes`) } },
    ])
    await sql('DROP VIEW v; DROP TABLE s')
    await start({}, BASIC)
    await expectCopy()
    await sql('ALTER TABLE t CHANGE a c varchar(9); INSERT INTO t VALUES (3, NULL, 3)')
    await expectCopy()
  })

  test('resumes after transactions whose GTIDs have tags, if the server has those', async () => {
    const hasTags = /^(8\.[3-9]|9|\d\d\.\d+\.\d+$)/.test((await sql('SELECT version()'))[0]!)
    const insert = (id: number) =>
      sql(`${hasTags ? `SET gtid_next = 'AUTOMATIC:fix_${id % 2}';` : ''} INSERT INTO t VALUES (${id}, NULL, 0)`)
    await insert(3)
    await start({}, BASIC)
    for (const id of [4, 5, 6]) {
      await expectCopy()
      await insert(id)
      await expectCopy()
      scene.flush()
      await sql('FLUSH BINARY LOGS')
      await scene.start()
    }
    await insert(7)
    await expectCopy()
    expect(scene.records).toHaveLength(7)
    if (hasTags)
      expect(scene.records.at(-1)!.value).toMatchObject({ source: { gtid: expect.stringMatching(/:fix_1:3$/) } })
  })
})
