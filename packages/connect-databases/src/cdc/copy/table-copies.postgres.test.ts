// @module-tag databases

import { sourceContext } from '@ottla/connect'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { PostgresClient } from '../../postgres/postgres-client.ts'
import { CopyScene, MIRROR } from '../../testing/copy-scene.ts'
import { isMissing, openTestDatabase, type TestDatabase } from '../../testing/test-database.ts'
import { postgresCdc } from '../postgres/postgres-cdc.ts'
import { TableReads } from '../postgres/table-reads.ts'
import { valueAt } from '../transforms/change-record.ts'

const EXACT = {
  'copy.exact': 'true',
  'copy.check.interval.ms': '1',
  'copy.refresh.interval.ms': '0',
  'publish.via.partition.root': 'true',
  'event.converting.failure.handling.mode': 'fail',
}
const HIDE_ROWS = 'ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY'
const LARGE = `(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 200) n)`

describe.skipIf(isMissing('PostgreSQL') || isMissing('SQLite'))(
  'a copy of a PostgreSQL database',
  { timeout: 120_000 },
  () => {
    let source: TestDatabase
    let target: TestDatabase
    let client: PostgresClient
    let scene: CopyScene
    let version: number
    let count = 0
    const sql = (text: string) => client.query(text)
    const settings = () => ({
      'database.hostname': '127.0.0.1',
      'database.port': String(source.server!.port),
      'database.user': 'app',
      'database.password': 'app',
      'database.dbname': 'shop',
      'topic.prefix': 'db',
      'slot.name': `slot_${count}`,
      'publication.name': `copy_${count}`,
      'publication.autocreate.mode': 'filtered',
      'skipped.operations': 'none',
      'retriable.restart.connector.wait.ms': '0',
    })
    const connect = () =>
      PostgresClient.open({
        host: '127.0.0.1',
        port: source.server!.port,
        database: 'shop',
        user: 'app',
        password: 'app',
        parameters: new Map(),
      })
    const start = (changes: Record<string, string> = EXACT, sink = MIRROR) => {
      scene = new CopyScene(postgresCdc, { ...settings(), ...changes }, target, sink)
      return scene.start()
    }
    /** Waits until the copy has the source's columns and rows. */
    const expectCopy = (table = 't') =>
      scene.until(async () => {
        const { fields, rows } = await sql(`SELECT * FROM ${table}`)
        const names = fields.map(({ name }) => name)
        const columns = await target.sql(
          `SELECT name FROM pragma_table_info('${table.replaceAll('"', '')}') WHERE name <> '_ottla_row'`,
        )
        expect(columns.sort()).toEqual([...names].sort())
        const expected = rows.map((row) => row.map((cell) => cell ?? 'NULL').join('|'))
        expect((await target.sql(`SELECT ${names} FROM ${table}`)).sort()).toEqual(expected.sort())
      })

    beforeAll(async () => {
      source = await openTestDatabase('PostgreSQL')
      await source.sql(`CREATE ROLE app LOGIN REPLICATION PASSWORD 'app'; ALTER DATABASE shop OWNER TO app`)
      client = await connect()
      version = Number((await client.rows('SHOW server_version_num'))[0]![0]) / 10_000
    }, 120_000)
    beforeEach(async () => {
      count += 1
      target = await openTestDatabase('SQLite')
      await source.sql('DROP SCHEMA public CASCADE; CREATE SCHEMA public AUTHORIZATION app')
      await sql(
        `CREATE TABLE t (id int PRIMARY KEY, a text DEFAULT 'G', b int); INSERT INTO t VALUES (1, 'x', 10), (2, NULL, 20)`,
      )
    })
    afterEach(async () => {
      await scene?.stop()
      await target.stop()
      await sql(`DROP PUBLICATION IF EXISTS copy_${count}`)
    })
    afterAll(async () => {
      await client.close()
      await source.stop()
    })

    it('is right after each migration, with changes before and after it', async () => {
      await start()
      await expectCopy()
      for (const migration of [
        'ALTER TABLE t RENAME a TO c',
        `ALTER TABLE t ADD d text NOT NULL DEFAULT 'basic'`,
        'ALTER TABLE t ALTER b TYPE int USING b * 2',
        'ALTER TABLE t DROP d, ADD d text',
        'ALTER TABLE t RENAME c TO e; ALTER TABLE t RENAME d TO c; ALTER TABLE t RENAME e TO d',
        `CREATE TYPE mood AS ENUM ('ok'); ALTER TABLE t ADD m mood DEFAULT 'ok', ADD v tsvector DEFAULT 'cat', ADD bits varbit(9) DEFAULT '0101', ADD at timestamp DEFAULT '2024-03-31 02:30:00.123456', ADD n numeric(30, 2) DEFAULT 1234567890123456789.25`,
        `ALTER TYPE mood RENAME VALUE 'ok' TO 'fine'`,
        'ALTER TABLE t ADD twice int GENERATED ALWAYS AS (b * 2) STORED',
        'ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, b)',
        'ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id) INCLUDE (b)',
        'ALTER TABLE t RENAME TO old; CREATE TABLE t (id int PRIMARY KEY, b int); DROP TABLE old',
      ]) {
        const change = 'UPDATE t SET b = b + 1 WHERE id = 1'
        for (const statement of [change, migration, change]) await sql(statement)
        await expectCopy()
        await sql(change)
        await expectCopy()
      }
      await sql('DROP TABLE t')
      await scene.until(async () => expect(await target.sql('SELECT name FROM sqlite_master')).toEqual([]))
      expect([scene.worker.gaps, scene.stateOf('t')]).toEqual([[], undefined])
    })

    it('reads a table only once if the log says everything, also across a restart', async () => {
      await start()
      await expectCopy()
      await sql('ALTER TABLE t ALTER b SET NOT NULL, ALTER a TYPE varchar; CREATE INDEX ON t (b)')
      await sql(`UPDATE t SET a = ${LARGE}`)
      await expectCopy()
      await sql('VACUUM FULL t')
      await sql('UPDATE t SET b = 0; UPDATE t SET id = 3 WHERE id = 1')
      await expectCopy()
      scene.pretendLarge('t')
      await scene.start()
      await sql(`TRUNCATE t; INSERT INTO t VALUES (5, NULL, 5), (6, NULL, 6)`)
      await expectCopy()
      await sql('ALTER TABLE t ADD c int; ALTER TABLE t ALTER c SET DEFAULT 7; UPDATE t SET c = 1 WHERE id = 5')
      await expectCopy()
      expect(scene.countReads('t')).toBe(1)
      await sql('ALTER TABLE t ADD d int DEFAULT 8')
      await expectCopy()
    })

    it('keeps its states in the transactions of a worker with exactly-once support', async () => {
      scene = new CopyScene(postgresCdc, { ...settings(), ...EXACT }, target)
      for (const id of [3, 4]) {
        await scene.start({}, { isExactlyOnce: true })
        await sql(`INSERT INTO t VALUES (${id})`)
        await expectCopy()
        scene.flush()
      }
      expect([scene.countReads('t'), scene.stateOf('t')?.state]).toEqual([1, 'streaming'])
    })

    it('rejects the settings that would make the copy wrong', async () => {
      const wrong = { 'copy.exact': 'true', 'skipped.operations': 't', 'message.key.columns': 'public.t:a' }
      expect(Object.keys(await postgresCdc.validate!({ ...settings(), ...wrong })).sort()).toEqual([
        'message.key.columns',
        'publish.via.partition.root',
        'skipped.operations',
      ])
    })

    it('repeats a read whose last record was lost, and one whose offset was reset', async () => {
      await start()
      while ((await scene.step()) === 0);
      while ((await scene.step({ written: false })) === 0);
      await scene.start()
      await expectCopy()
      await target.sql('DELETE FROM t')
      scene.offsets.delete(JSON.stringify({ server: 'db', table: 'public.t' }))
      await scene.start()
      await expectCopy()
      expect([scene.countReads('t'), scene.stateOf('t')]).toMatchObject([3, { state: 'streaming', rows: 2 }])
    })

    it('waits for a transaction that wrote to a new table before it was published', async () => {
      const other = await connect()
      await start()
      await sql('CREATE TABLE late (id int PRIMARY KEY)')
      await other.query('BEGIN; INSERT INTO late VALUES (1)')
      await scene.until(() => expect(scene.stateOf('late')?.reason).toMatch(/another session/))
      await other.query('COMMIT')
      await other.close()
      await expectCopy('late')
    })

    it('copies tables without a key, and never blocks their updates', async () => {
      await sql('CREATE TABLE log (a int); INSERT INTO log VALUES (1), (1)')
      await start()
      await expectCopy('log')
      await sql('ALTER TABLE t DROP CONSTRAINT t_pkey')
      await scene.until(() => expect(scene.stateOf('t')?.state).toBe('polled'))
      // A session reports its counters at the latest when it ends.
      await source.sql('UPDATE log SET a = 2; DELETE FROM t WHERE id = 1')
      await expectCopy('log')
      await expectCopy()
    })

    it('stops only the table that the source cannot read or the sink cannot write, until it is read again', async () => {
      await sql(`CREATE TABLE u (id int PRIMARY KEY, n numeric(5, 2)); CREATE TABLE v (id int PRIMARY KEY)`)
      await start()
      await expectCopy('v')
      await target.sql(`CREATE TRIGGER no BEFORE INSERT ON v BEGIN SELECT raise(ABORT, 'no'); END`)
      await sql(`INSERT INTO u VALUES (1, 'NaN'); INSERT INTO v VALUES (1); INSERT INTO t VALUES (3)`)
      await expectCopy()
      expect(scene.worker.gaps).toEqual([
        expect.stringMatching(/^public\.u is not copied: the row with id = "?1/),
        expect.stringMatching(/^the table for the topic db\.public\.v gets no more changes/),
      ])
      scene.flush()
      await target.sql('DROP TRIGGER no')
      await scene.start()
      await sql('UPDATE u SET n = 1.25; INSERT INTO v VALUES (2); INSERT INTO t VALUES (4)')
      await expectCopy()
      expect([await target.sql('SELECT * FROM v'), scene.stateOf('u')?.state]).toEqual([[], 'stopped'])
      for (const table of ['public.u', 'public.v']) scene.offsets.delete(JSON.stringify({ server: 'db', table }))
      await scene.start()
      await expectCopy('u')
      await expectCopy('v')
    })

    it('stops a table whose row-level security begins during its read', async () => {
      const { open } = TableReads.prototype
      const spy = vi.spyOn(TableReads.prototype, 'open').mockImplementationOnce(async function (
        this: TableReads,
        ...given
      ) {
        const read = await open.apply(this, given)
        await sql(HIDE_ROWS)
        return read
      })
      onTestFinished(() => spy.mockRestore())
      await start()
      await scene.until(() => expect(scene.stateOf('t')?.state).toMatch(/stopped|streaming/))
      expect(scene.worker.gaps).toEqual([expect.stringContaining('BYPASSRLS')])
    })

    it('stops a table if row-level security hides a large value that the log lacks', async () => {
      await sql(`UPDATE t SET a = ${LARGE}`)
      await start()
      await expectCopy()
      await sql(`UPDATE t SET id = 3 WHERE id = 1; ${HIDE_ROWS}`)
      await scene.until(async () =>
        expect([...scene.worker.gaps, ...(await target.sql('SELECT id FROM t WHERE id = 3'))]).not.toEqual([]),
      )
      expect(scene.worker.gaps).toEqual([expect.stringContaining('BYPASSRLS')])
    })

    it('reads a table by itself once it may', async () => {
      await source.sql('CREATE TABLE theirs (id int PRIMARY KEY)')
      await start()
      await expectCopy()
      await scene.until(() => expect(scene.worker.gaps[0]).toMatch(/theirs is not copied.*has to own the table/))
      await source.sql('ALTER TABLE theirs OWNER TO app')
      await expectCopy('theirs')
    })

    it('replaces all tables after the slot is lost, so that deleted rows disappear', async () => {
      await start({ ...EXACT, 'snapshot.mode': 'when_needed', 'slot.drop.on.stop': 'true' })
      await expectCopy()
      await scene.stop()
      await sql('DELETE FROM t WHERE id = 1')
      await scene.start()
      await expectCopy()
    })

    it('follows a partitioned table that loses a partition', async () => {
      await sql(`CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
      CREATE TABLE p2 PARTITION OF p DEFAULT; INSERT INTO p VALUES (1), (2)`)
      await start()
      await expectCopy('p')
      await sql('DROP TABLE p1; INSERT INTO p VALUES (3)')
      await expectCopy('p')
    })

    describe('after a change that comes and goes between two checks of the catalog', () => {
      const PARTITIONS = `DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY, b int) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10); INSERT INTO t VALUES (1, 1), (2, 2)`
      const ATTACH = 'ALTER TABLE t ATTACH PARTITION high FOR VALUES FROM (10) TO (20)'
      const rename = (from: string, to: string) => `ALTER TYPE mood RENAME VALUE '${from}' TO '${to}'`
      const SWAP = `${rename('up', 'x')}; ${rename('down', 'up')}; ${rename('x', 'down')}`

      it.each<[name: string, setUp: string, migration: string, other?: string]>([
        [
          'a dropped key',
          'ALTER TABLE t REPLICA IDENTITY FULL',
          'ALTER TABLE t DROP CONSTRAINT t_pkey; UPDATE t SET id = id + 1; ALTER TABLE t ADD PRIMARY KEY (id)',
        ],
        [
          'another replica identity',
          'ALTER TABLE t ALTER b SET NOT NULL; CREATE UNIQUE INDEX by_b ON t (b)',
          'ALTER TABLE t REPLICA IDENTITY USING INDEX by_b; UPDATE t SET id = id + 10; ALTER TABLE t REPLICA IDENTITY DEFAULT',
        ],
        ['another name', '', 'ALTER TABLE t RENAME TO u; UPDATE u SET b = 0; ALTER TABLE u RENAME TO t'],
        [
          'a name that is excluded',
          '',
          'ALTER TABLE t RENAME TO hidden; DELETE FROM hidden WHERE id = 1; ALTER TABLE hidden RENAME TO t',
        ],
        [
          'a truncation under another name',
          '',
          'ALTER TABLE t RENAME TO u; TRUNCATE u; ALTER TABLE u RENAME TO t; INSERT INTO t VALUES (7)',
        ],
        [
          'a publication without deletes',
          '',
          `ALTER PUBLICATION $p SET (publish = 'insert'); DELETE FROM t WHERE id = 1;
            ALTER PUBLICATION $p SET (publish = 'insert, update, delete, truncate')`,
        ],
        [
          'swapped labels',
          `CREATE TYPE mood AS ENUM ('up', 'down'); ALTER TABLE t ADD m mood DEFAULT 'up'`,
          `${SWAP}; UPDATE t SET b = 0; ${SWAP}`,
        ],
        [
          'an added attribute',
          `CREATE TYPE pair AS (x int, y int); ALTER TABLE t ADD p pair; UPDATE t SET p = (1, 2)`,
          'ALTER TYPE pair ADD ATTRIBUTE z int; UPDATE t SET b = 0; ALTER TYPE pair DROP ATTRIBUTE z',
        ],
        [
          'a detached partition',
          PARTITIONS,
          'ALTER TABLE t DETACH PARTITION low; UPDATE low SET b = 0; ALTER TABLE t ATTACH PARTITION low FOR VALUES FROM (0) TO (10)',
        ],
        [
          'a new partition',
          PARTITIONS,
          `CREATE TABLE high (LIKE t); ${ATTACH}; INSERT INTO t VALUES (11, 1); DROP TABLE high; UPDATE t SET b = 0`,
        ],
        [
          'a time as a partition',
          `${PARTITIONS}; CREATE TABLE high (id int PRIMARY KEY, b int); INSERT INTO high VALUES (11, 1)`,
          `${ATTACH}; UPDATE t SET b = 0; ALTER TABLE t DETACH PARTITION high`,
          'high',
        ],
      ])('is right after %s', async (_name, setUp, migration, other = 't') => {
        await sql(`${setUp}; CREATE TABLE last (id int PRIMARY KEY)`)
        await start({ ...EXACT, 'table.exclude.list': 'public.hidden' })
        for (const table of ['t', other, 'last']) await expectCopy(table)
        await sql(`${migration.replaceAll('$p', `copy_${count}`)}; INSERT INTO last VALUES (1)`)
        for (const table of ['last', 't', other]) await expectCopy(table)
      })

      it('is right after a time as an unlogged table, in a publication of all tables', async () => {
        await source.sql(`CREATE PUBLICATION copy_${count} FOR ALL TABLES WITH (publish_via_partition_root)`)
        await start({ ...EXACT, 'publication.autocreate.mode': 'disabled' })
        await expectCopy()
        await sql('ALTER TABLE t SET UNLOGGED; UPDATE t SET b = 0; ALTER TABLE t SET LOGGED')
        await expectCopy().finally(() => source.sql(`DROP PUBLICATION copy_${count}`))
      })

      it('reads nothing after the index of a key is rebuilt, or its column gets longer', async () => {
        await sql('DROP TABLE t; CREATE TABLE t (id varchar(5) PRIMARY KEY)')
        await start()
        const migrations = ['REINDEX TABLE CONCURRENTLY t', 'ALTER TABLE t ALTER id TYPE varchar(9)', 'VACUUM FULL t']
        for (const [id, migration] of ['', ...migrations].entries()) {
          await sql(migration)
          await sql(`INSERT INTO t VALUES ('${id}')`)
          await expectCopy()
          await scene.step()
        }
        expect(scene.countReads('t')).toBe(1)
      })
    })

    it('polls a table that has an unlogged partition', async () => {
      await sql(`CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id);
        CREATE UNLOGGED TABLE p1 PARTITION OF p DEFAULT; INSERT INTO p VALUES (1)`)
      await start()
      await expectCopy('p')
      await source.sql('INSERT INTO p VALUES (2)')
      await expectCopy('p')
    })

    it.each(['knows', 'has not stored'])(
      'keeps a copy from a later table in another case, if the sink %s its owner',
      async (knowledge) => {
        await start()
        await expectCopy()
        scene.flush()
        if (knowledge !== 'knows') scene.worker.notes.read = async () => null
        await scene.start()
        await sql('CREATE TABLE "T" (other int PRIMARY KEY); INSERT INTO "T" VALUES (7)')
        await scene.until(() => expect(scene.countReads('T')).toBe(1))
        const now = performance.now.bind(performance)
        const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 60_000)
        onTestFinished(() => clock.mockRestore())
        await scene.until(() => expect(scene.worker.gaps).toHaveLength(1))
        expect(scene.worker.gaps).toEqual([expect.stringContaining('shop.public.T would overwrite t')])
        await sql('ALTER TABLE "T" RENAME TO u; INSERT INTO t VALUES (3)')
        await expectCopy('u')
        await scene.until(() => expect(scene.countReads('T')).toBe(2))
        await expectCopy()
        expect(scene.openGaps).toEqual([])
      },
    )

    it.each([
      'DROP TABLE t; CREATE TABLE "T" (other int PRIMARY KEY); INSERT INTO "T" VALUES (7)',
      'ALTER TABLE t RENAME TO "T"',
    ])("gives a new table the name of an old copy, if the old table's topic is behind: %s", async (migration) => {
      await start()
      await expectCopy()
      scene.delayed.add('t')
      await sql(migration)
      await scene.until(() => expect(scene.stateOf('T')?.state).toBe('streaming'))
      scene.delayed.clear()
      await sql('INSERT INTO "T" VALUES (8)')
      await expectCopy('"T"')
      expect(scene.worker.gaps).toEqual([])
    })

    it('gives tables whose names have no ASCII letters a topic each, also after restarts', async () => {
      await start()
      for (const [id, table] of ['顧客', '注文', '注文', '顧客'].entries()) {
        await sql(`CREATE TABLE IF NOT EXISTS ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (${id})`)
        await expectCopy(table)
        scene.flush()
        await scene.start()
      }
      const routes = scene.records.map(({ topic, value }) => `${valueAt(value, 'source', 'table')} ${topic}`)
      expect([...new Set(routes)].sort()).toEqual([
        't db.public.t',
        expect.stringMatching(/^注文 db.public.___\w{8}$/),
        '顧客 db.public.__',
      ])
      // Release 0.5 could store one topic for both.
      Object.assign(scene.stateOf('注文')!, { topic: 'db.public.__' })
      await target.sql('DELETE FROM 顧客')
      await target.sql('DELETE FROM 注文')
      await scene.start()
      for (const table of ['顧客', '注文']) await expectCopy(table)
      expect(scene.stateOf('注文')!.topic).not.toBe(scene.stateOf('顧客')!.topic)
      expect(scene.worker.gaps).toEqual([])
    })

    it('without copy.exact, rejects a later table with the same topic until it is excluded', async () => {
      await sql('CREATE TABLE 顧客 (id int PRIMARY KEY); INSERT INTO 顧客 VALUES (1)')
      await start({})
      await expectCopy('顧客')
      await sql('INSERT INTO t VALUES (3); CREATE TABLE 注文 (id int PRIMARY KEY)')
      await expectCopy()
      scene.flush()
      await scene.start()
      await sql('INSERT INTO 注文 VALUES (1); INSERT INTO 顧客 VALUES (2)')
      await expect(expectCopy('注文')).rejects.toThrow('public.顧客 and public.注文 would share the topic')
      await scene.start({ 'table.exclude.list': 'public.顧客' })
      await expectCopy('注文')
    })

    describe('without copy.exact', () => {
      const BASIC = { ...MIRROR, 'schema.evolution': 'basic', 'tables.on.error': 'stop' }

      it('renames a column that was renamed while no task ran', async () => {
        await start({}, BASIC)
        await expectCopy()
        scene.flush()
        await scene.stop()
        await sql('ALTER TABLE t RENAME a TO c; INSERT INTO t VALUES (3)')
        await scene.start()
        await expectCopy()
      })

      it('warns of blocked writes, replaced nulls and unmapped types, and then reports the blocked writes', async () => {
        await sql('CREATE TABLE log (words tsvector)')
        const step = {
          prefix: 'value.converter.',
          className: 'org.apache.kafka.connect.json.JsonConverter',
          properties: {},
        }
        const context = {
          ...sourceContext({ properties: settings() }),
          pipeline: { key: step, value: step, transforms: [] },
        }
        expect(await postgresCdc.warnings!(settings(), context)).toMatchObject([
          { gap: { code: 'SOURCE_WRITES_BLOCKED', detail: expect.stringContaining('public.log') } },
          { gap: { code: 'VALUE_REPLACED', detail: expect.stringContaining('a null in public.t.a becomes') } },
          { gap: { code: 'FIELD_DROPPED', subject: 'public.log.words' } },
        ])
        await start({}, BASIC)
        expect(scene.worker.gaps[0]).toMatch(/rejects updates and deletes of public\.log,/)
      })

      it('lets the application update a table with a generated column in its replica identity', async () => {
        await sql('ALTER TABLE t ADD twice int GENERATED ALWAYS AS (b * 2) STORED, REPLICA IDENTITY FULL')
        await start({}, BASIC)
        await expectCopy()
        await sql(`UPDATE t SET a = 'y'`)
        await expectCopy()
        expect(scene.worker.gaps).toEqual([])
      })

      it("has the generated columns of a publication's column list in the snapshot", async () => {
        await sql('ALTER TABLE t ADD twice int GENERATED ALWAYS AS (b * 2) STORED')
        await sql(`CREATE PUBLICATION copy_${count} FOR TABLE t ${version >= 18 ? '(id, a, b, twice)' : ''}`)
        await start({ 'publication.autocreate.mode': 'disabled' }, BASIC)
        await expectCopy()
      })

      it('fails instead of skipping the changes from before a new publication', async () => {
        await start({}, BASIC)
        await expectCopy()
        scene.flush()
        await scene.stop()
        await sql('INSERT INTO t VALUES (3)')
        await scene.start({ 'publication.name': 'another' })
        await expect(expectCopy()).rejects.toThrow(/publication "another"/)
      })

      it("outlasts the server's timeouts during a snapshot", async () => {
        const timeout = version >= 17 ? 'transaction_timeout' : 'idle_in_transaction_session_timeout'
        await start({ 'database.initial.statements': `SET ${timeout} = 1000`, 'errors.max.retries': '0' }, BASIC)
        await sql('SELECT pg_sleep(1.2)')
        await expectCopy()
      })
    })
  },
)
