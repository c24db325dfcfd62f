// @module-tag databases

/** What the readers of a copy see while its table is migrated and read again. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SeededRandom } from '@ottla/platform/simulated'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { targetDdl } from '../../jdbc/copies/target-ddl.ts'
import { type Connection, queryTexts } from '../../sql/database.ts'
import { addressOfSink } from '../../sync/address.ts'
import { planSync } from '../../sync/plan-sync.ts'
import { CopyScene } from '../../testing/copy-scene.ts'
import {
  BINLOG_FLAGS,
  type DatabaseServer,
  findMysql,
  startMariadb,
  startMysql,
  startPostgres,
} from '../../testing/database-server.ts'
import { mariadbColumns, postgresColumns } from '../../testing/every-type.ts'
import { isMissing } from '../../testing/test-database.ts'
import { mariadbCdc, mysqlCdc } from '../mysql/binlog-cdc.ts'
import { postgresCdc } from '../postgres/postgres-cdc.ts'
import { valueAt } from '../transforms/change-record.ts'

const ROW_COUNT = 40
const SEED_COUNT = Number(process.env.OTTLA_COPY_SEEDS ?? 1)
const LARGE = `(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 200) n)`

const PAIRS = [
  { from: 'PostgreSQL', to: 'PostgreSQL', plugin: postgresCdc, launch: () => startPostgres(), tags: [] },
  { from: 'PostgreSQL', to: 'SQLite', plugin: postgresCdc, launch: () => startPostgres(), tags: ['release'] },
  { from: 'MariaDB', to: 'MariaDB', plugin: mariadbCdc, launch: () => startMariadb(BINLOG_FLAGS), tags: [] },
  { from: 'MariaDB', to: 'SQLite', plugin: mariadbCdc, launch: () => startMariadb(BINLOG_FLAGS), tags: ['release'] },
  // This server has no GTIDs.
  { from: 'MySQL', to: 'MySQL', plugin: mysqlCdc, launch: () => startMysql(BINLOG_FLAGS), tags: ['release'] },
] as const

const CASES = ['events', 'compact'].flatMap((format) => PAIRS.map((pair) => ({ ...pair, format })))

for (const { from, to, plugin, launch, tags, format } of CASES) {
  const isSkipped = from === 'MySQL' ? !findMysql() : isMissing(from) || isMissing(to)
  const isPostgres = from === 'PostgreSQL'

  describe.skipIf(isSkipped)(`${from} to ${to} (${format})`, { timeout: 300_000, tags: [...tags] }, () => {
    let folder: string
    let server: DatabaseServer
    let source: Connection
    let target: Connection
    let scene: CopyScene
    let count = 0
    const run = async (connection: Connection, ...statements: string[]) => {
      for (const sql of statements) await connection.write([{ sql }])
    }
    const read = async (connection: Connection, table = 't') => {
      const names = (await connection.describe({ name: table }))!
        .map(({ name }) => name)
        .filter((name) => name !== '_ottla_row')
        .sort()
      const rows = await (await connection.openCursor(`SELECT ${names} FROM ${table}`)).read(1e6)
      return [names.join(), ...rows.map((row) => row.map(String).join('|')).sort()]
    }
    const listIds = async () => (await queryTexts(target, 'SELECT id FROM dashboard')).map(Number)
    const listOperations = () =>
      scene.records.map(({ value }) => valueAt(value, 'op') ?? valueAt(value, 'ops')).join('')
    const countRowsRead = () => listOperations().replace(/[^r]/g, '').length
    const expectCopy = (table = 't') =>
      scene.until(async () => {
        expect(scene.stateOf(table)?.state).toMatch(/streaming|polled/)
        expect(await read(target, table)).toEqual(await read(source, table))
        expect((await target.listTables()).filter((one) => !one.isElsewhere && one.name.startsWith('_ottla'))).toEqual(
          [],
        )
      })
    const repair = async () => {
      scene.offsets.delete([...scene.offsets.keys()].find((partition) => partition.endsWith('.t"}'))!)
      await scene.start()
    }
    const stepUntilRead = async (rowCount: number) => {
      for (const wanted = countRowsRead() + rowCount; countRowsRead() < wanted;) await scene.step()
    }
    /** Fails unless the reader's index still exists. */
    const dropIndex = (table = 't') =>
      run(target, isPostgres || to === 'SQLite' ? 'DROP INDEX by_b' : `DROP INDEX by_b ON ${table}`)

    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'ottla-live-'))
      server = await launch()
    }, 600_000)
    beforeEach(async () => {
      const [shop, copy] = [`shop${++count}`, `copy${count}`]
      for (const name of [shop, copy]) await server.sql(isPostgres ? 'postgres' : 'mysql', `CREATE DATABASE ${name}`)
      const login = { 'connection.username': server.user, 'connection.password': server.password }
      const settings = {
        ...login,
        'connection.url': to === 'SQLite' ? `jdbc:sqlite:${join(folder, copy)}` : server.url(copy),
      }
      const connect = (url: string) => {
        const address = addressOfSink({ ...login, 'connection.url': url })
        return address.dialect.connect({ ...address, mayCreate: true })
      }
      source = await connect(server.url(shop))
      target = await connect(settings['connection.url'])
      const own = isPostgres
        ? {
            'database.dbname': shop,
            'slot.name': shop,
            'publication.name': shop,
            'publication.autocreate.mode': 'filtered',
            'publish.via.partition.root': 'true',
            'interval.handling.mode': 'string',
            'copy.check.interval.ms': '50',
            'copy.declared.types': String(to === from),
          }
        : {
            'database.server.id': '7001',
            'database.include.list': shop,
            'include.schema.changes': 'false',
            'bigint.unsigned.handling.mode': 'precise',
            'schema.history.internal': 'io.debezium.storage.file.history.FileSchemaHistory',
            'schema.history.internal.file.filename': join(folder, shop),
          }
      const common = {
        'database.hostname': '127.0.0.1',
        'database.port': String(server.port),
        'database.user': server.user,
        'database.password': server.password,
        'topic.prefix': 'db',
        'skipped.operations': 'none',
        'event.converting.failure.handling.mode': 'fail',
        'retriable.restart.connector.wait.ms': '0',
        'copy.exact': 'true',
        'copy.record.format': format,
        'tombstones.on.delete': String(format === 'events'),
        'copy.alter.mode': 'always',
        'copy.column.types': 'true',
        'copy.refresh.interval.ms': '0',
        'incremental.snapshot.chunk.size': '5',
      }
      scene = new CopyScene(plugin, Object.assign(common, own), { settings })
      const rows = Array.from({ length: ROW_COUNT }, (_, id) => `(${id}, 'a', ${id})`)
      await run(source, 'CREATE TABLE t (id int PRIMARY KEY, a text, b int)', `INSERT INTO t VALUES ${rows}`)
      await scene.start()
      await expectCopy()
      await run(target, 'CREATE INDEX by_b ON t (b)', 'CREATE VIEW dashboard AS SELECT id FROM t')
    }, 300_000)
    afterEach(async () => {
      await scene.stop()
      if (isPostgres)
        await queryTexts(
          source,
          'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active',
        )
      await Promise.all([source.close(), target.close()])
    })
    afterAll(async () => {
      await server?.stop()
      rmSync(folder, { recursive: true })
    })

    it('adds, renames and drops columns without a read, also if both tasks repeat their records', async () => {
      for (const clauses of [
        ['ADD c int', `ADD d varchar(9) NOT NULL DEFAULT 'a, b'`],
        [isPostgres ? 'RENAME COLUMN d TO e' : `CHANGE d e varchar(9) NOT NULL DEFAULT ''`, 'DROP a'],
      ]) {
        for (const [id, clause] of clauses.entries())
          await run(
            source,
            `UPDATE t SET b = b + 1 WHERE id = ${id}`,
            `ALTER TABLE t ${clause}`,
            'UPDATE t SET c = b WHERE id = 9',
          )
        await expectCopy()
        await scene.start()
        await scene.startSink({ repeats: true })
        await run(source, 'UPDATE t SET b = b + 1 WHERE id = 7')
        await expectCopy()
      }
      expect([countRowsRead(), scene.worker.gaps]).toEqual([ROW_COUNT, []])
      await dropIndex()
    })

    describe('if the name of a column is used again', () => {
      const rename = (former: string, name: string) => `RENAME COLUMN ${former} TO ${name}`
      const SWAP = isPostgres
        ? [rename('b', 'x'), rename('c', 'b'), rename('x', 'c')]
        : [rename('b', 'c'), rename('c', 'b')]
      /** The source sees all clauses at once. */
      const alter = (clauses: readonly string[], table = 't') =>
        run(source, `ALTER TABLE ${table} ${clauses.join(isPostgres ? `; ALTER TABLE ${table} ` : ', ')}`)
      /** Returns the columns that have the indexes `by_b` and `by_c`. */
      const listIndexed = async (table = 't') => {
        const select = targetDdl[to === 'MariaDB' ? 'MySQL' : to].selectIndexes({ name: table })
        const indexes = new Map((await queryTexts(target, select)) as [string, string][])
        return [indexes.get('by_b'), indexes.get('by_c')]
      }
      const expectRead = async (migrate: () => Promise<unknown>) => {
        const readCount = scene.countReads('t')
        await migrate()
        await scene.until(() => expect(scene.countReads('t')).toBeGreaterThan(readCount))
        await expectCopy()
      }

      beforeEach(async () => {
        await run(source, 'ALTER TABLE t ADD c int', 'UPDATE t SET c = 100 + id')
        await expectCopy()
        await run(target, 'CREATE INDEX by_c ON t (c)')
      }, 300_000)

      it.each([
        ['a chain', [rename('b', 'd'), rename('c', 'b')], ['d', 'b']],
        ['a swap', SWAP, ['c', 'b']],
        ['a rename and an add', [rename('b', 'd'), 'ADD b int DEFAULT 7'], ['d', 'c']],
        ['a drop and a rename', ['DROP a', rename('c', 'a')], ['b', 'a']],
        ['a rotation', ['DROP a', rename('b', 'a'), rename('c', 'b'), 'ADD c int'], ['a', 'b']],
        ['a new key', ['DROP id', rename('c', 'id'), 'ADD PRIMARY KEY (id)'], ['b', 'id']],
      ])('keeps views, indexes and grants with their columns through %s', async (_name, clauses, indexed) => {
        await run(target, 'DROP VIEW dashboard', 'CREATE VIEW sums AS SELECT sum(b) AS b, sum(c) AS c FROM t')
        if (to === 'PostgreSQL') await run(target, 'GRANT SELECT (c) ON t TO PUBLIC')
        await expectRead(() => alter(clauses))
        expect([await listIndexed(), scene.worker.gaps]).toEqual([indexed, []])
        // MySQL's views go by name, also in the source.
        if (isPostgres) expect(await queryTexts(target, 'SELECT * FROM sums')).toEqual([['780', '4780']])
        const granted = `SELECT attname FROM pg_attribute WHERE attrelid = 't'::regclass AND attacl IS NOT NULL`
        if (to === 'PostgreSQL') expect(await queryTexts(target, granted)).toEqual([[indexed[1]]])
      })

      it('swaps columns once, wherever a crash interrupts the sink', async () => {
        const { notes } = scene.worker
        const { store } = notes
        for (const [crashAt, indexed] of ['cb', 'bc', 'cb', 'bc'].entries()) {
          // Each store has two moments to crash: before it and after it.
          let moment = 0
          notes.store = async (name, note) => {
            if (name.startsWith('column-ids') && moment++ === crashAt) throw new Error('crash')
            await store(name, note)
            if (name.startsWith('column-ids') && moment++ === crashAt) throw new Error('crash')
          }
          await expect(expectRead(() => alter(SWAP))).rejects.toThrow('crash')
          await scene.startSink({ repeats: true })
          await expectCopy()
          expect(await listIndexed()).toEqual([...indexed])
        }
      })

      it('follows a swap whose event is lost, or that is made before a repair', async () => {
        await expectRead(async () => {
          await alter(SWAP)
          while (scene.stateOf('t')?.state !== 'reading') await scene.step({ written: false })
          await scene.start()
        })
        expect(await listIndexed()).toEqual(['c', 'b'])
        await expectRead(() => alter(SWAP).then(repair))
        expect([await listIndexed(), scene.worker.gaps]).toEqual([['b', 'c'], []])
      })

      it('follows the first swap in a copy of release 0.6, and does not repeat it at the next read', async () => {
        await scene.worker.notes.store('column-ids-t', {})
        const { columns: _ids, ...mark } = JSON.parse(String(scene.stateOf('t')!.mark))
        Object.assign(scene.stateOf('t')!, { mark: JSON.stringify(mark) })
        await scene.start()
        await expectRead(() => alter(SWAP))
        expect(await listIndexed()).toEqual(['c', 'b'])
        await scene.worker.notes.store('column-ids-t', {})
        await expectRead(repair)
        expect([await listIndexed(), scene.worker.gaps]).toEqual([['c', 'b'], []])
      })

      it('follows a swap in a table that is renamed too', async () => {
        await alter([...SWAP, 'RENAME TO u'])
        await expectCopy('u')
        expect([await listIndexed('u'), scene.worker.gaps]).toEqual([['c', 'b'], []])
      })

      it('keeps a copy and its columns with their names if two tables swap theirs', async () => {
        await run(
          source,
          'CREATE TABLE u (id int PRIMARY KEY, a text, c int, b int)',
          `INSERT INTO u VALUES (1, '', 2, 3)`,
        )
        await expectCopy('u')
        const swap = 'ALTER TABLE t RENAME TO x; ALTER TABLE u RENAME TO t; ALTER TABLE x RENAME TO u'
        await expectRead(() => run(source, isPostgres ? swap : 'RENAME TABLE t TO x, u TO t, x TO u'))
        await expectCopy('u')
        expect([await listIndexed(), await listIds(), scene.worker.gaps]).toEqual([['b', 'c'], [1], []])
      })

      if (!isPostgres)
        it.each([
          ['a chain', [rename('b', 'd'), rename('c', 'b')], ['d', 'b']],
          ['a rotation', ['DROP a', rename('b', 'a'), rename('c', 'b'), 'ADD c int'], ['a', 'b']],
        ])('follows %s that a read finds before the binlog shows it', async (_name, clauses, indexed) => {
          await scene.stop()
          for (const clause of clauses) await alter([clause])
          await expectRead(repair)
          await scene.until(async () => expect(await listIndexed()).toEqual(indexed))
          await expectCopy()
          expect(scene.worker.gaps).toEqual([])
        })

      if (to === 'PostgreSQL')
        it('waits for a view on a dropped column, but not if a new column replaces that at once', async () => {
          await run(target, 'CREATE VIEW total AS SELECT sum(b) FROM t')
          await expectRead(() => alter(['ADD x int DEFAULT 1', 'DROP b', rename('x', 'b')]))
          expect([await queryTexts(target, 'SELECT * FROM total'), scene.worker.gaps]).toEqual([[['40']], []])
          await alter(['DROP b', rename('c', 'b')])
          await scene.until(() => expect(scene.worker.gaps).toEqual([expect.stringMatching(/waits.*view total/s)]))
          await run(target, 'DROP VIEW total')
          await expectCopy()
          expect(await listIndexed()).toEqual([undefined, 'b'])
        })
    })

    it('resumes a read after a crash, and deletes other rows only at its end', async () => {
      await run(target, 'INSERT INTO t (id) VALUES (-1), (1000)')
      await repair()
      await stepUntilRead(5)
      await run(source, 'INSERT INTO t (id) VALUES (-2), (2000)', 'UPDATE t SET b = 0 WHERE id IN (1, 6, 30)')
      await scene.start()
      await scene.startSink({ repeats: true })
      await stepUntilRead(10)
      expect(await listIds()).toEqual(expect.arrayContaining([-1, 1000, ...Array(ROW_COUNT).keys()]))
      await expectCopy()
      expect([scene.countReads('t'), scene.worker.gaps]).toEqual([2, []])
      expect(countRowsRead()).toBeLessThanOrEqual(2 * ROW_COUNT)
      await dropIndex()
    })

    it('deletes nothing after a read of which the sink has missed a part, and stops at a dropped copy', async () => {
      await repair()
      await stepUntilRead(5)
      while ((await scene.step({ delivered: false })) === 0);
      await scene.until(() => expect(scene.stateOf('t')?.state).toBe('streaming'))
      expect(await listIds()).toHaveLength(ROW_COUNT)
      expect(scene.worker.gaps).toEqual([expect.stringContaining('has not seen all events')])
      await repair()
      await expectCopy()
      await run(target, 'DROP VIEW dashboard', 'DROP TABLE t')
      await run(source, 'UPDATE t SET b = 0 WHERE id = 1')
      await scene.until(() => expect(scene.worker.gaps[1]).toContain('was dropped in the target'))
    })

    it('holds no lock between chunks, and shows the old rows until a new key or type is complete', async () => {
      const dropKey = isPostgres ? 'DROP CONSTRAINT t_pkey' : 'DROP PRIMARY KEY'
      await run(source, `ALTER TABLE t ${isPostgres ? 'ALTER b TYPE' : 'MODIFY b'} bigint`)
      await stepUntilRead(5)
      for (const clause of [`${dropKey}, ADD PRIMARY KEY (b, id)`, dropKey, 'ADD PRIMARY KEY (id)']) {
        await run(source, 'UPDATE t SET b = b + 5000000000', `ALTER TABLE t ${clause}`)
        for (const readCount = scene.countReads('t'); scene.countReads('t') === readCount;) await scene.step()
        while (scene.stateOf('t')?.state === 'reading') {
          expect(await listIds()).toHaveLength(ROW_COUNT)
          await scene.step()
        }
        await expectCopy()
      }
      expect(scene.worker.gaps).toEqual([])
      await dropIndex()
    })

    it.each([...Array(SEED_COUNT).keys()])(
      'never hides a row through random writes, migrations and crashes: %i',
      { tags: 'release' },
      async (seed) => {
        const random = new SeededRandom(seed)
        const pick = <T>(items: readonly T[]) => items[Math.floor(random.float() * items.length)]!
        // Only odd rows are deleted or moved.
        const even = [...Array(ROW_COUNT / 2).keys()].map((half) => 2 * half)
        const columns: string[] = []
        if (isPostgres) await run(source, `UPDATE t SET a = ${LARGE} WHERE id % 3 = 0`)
        for (let turn = 1; turn <= 80; turn++) {
          const newId = pick([-1, 1]) * (100 + turn)
          const free = ['v', 'w', 'x', 'y', `c${turn}`].filter((name) => !columns.includes(name))
          const add = () => columns[columns.push(pick(free)) - 1]
          const write = () =>
            run(source, `UPDATE t SET ${pick(['b', ...columns])} = ${turn} WHERE id % 7 = ${turn % 7}`)
          await write()
          await pick<() => unknown>([
            ...Array(8).fill(write),
            () => run(source, `INSERT INTO t (id) VALUES (${newId})`, `DELETE FROM t WHERE id = ${pick(even) + 1}`),
            () => run(source, `UPDATE t SET id = ${newId} WHERE id = ${pick(even) + 1}`),
            () => run(source, `ALTER TABLE t ADD ${add()} int ${pick(['', `DEFAULT ${turn}`])}`),
            () => columns[0] && run(source, `ALTER TABLE t RENAME COLUMN ${columns.shift()} TO ${add()}`),
            () => columns[1] && run(source, `ALTER TABLE t DROP ${columns.shift()}`),
            () => scene.flush(),
            () => scene.step({ written: false }).then(() => scene.start()),
            () => scene.startSink({ repeats: true }),
            () => (scene.stateOf('t')?.state === 'streaming' ? expectCopy().then(repair) : undefined),
          ])()
          if (random.float() < 0.8) await scene.step()
          expect(await listIds()).toEqual(expect.arrayContaining(even))
        }
        await expectCopy()
        expect(scene.worker.gaps).toEqual([])
      },
    )

    if (to === 'PostgreSQL')
      it('writes other tables while it removes the old rows of one', async () => {
        await run(
          target,
          'INSERT INTO t (id) VALUES (-1)',
          `CREATE FUNCTION await_u() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            WHILE NOT EXISTS (SELECT FROM pg_class WHERE relname = 'u') LOOP PERFORM pg_sleep(0.05); END LOOP; RETURN OLD; END $$`,
          'CREATE TRIGGER slow BEFORE DELETE ON t FOR EACH ROW EXECUTE FUNCTION await_u()',
        )
        await repair()
        await stepUntilRead(ROW_COUNT)
        await run(source, 'INSERT INTO t (id) VALUES (100)', 'CREATE TABLE u (id int PRIMARY KEY)')
        await expectCopy()
        expect(scene.worker.gaps).toEqual([])
      })

    it('renames the copy of a renamed table, with its rows and indexes', async () => {
      await run(source, 'ALTER TABLE t RENAME TO u', 'DELETE FROM u WHERE id = 1')
      await stepUntilRead(5)
      expect((await queryTexts(target, 'SELECT id FROM u')).length).toBeGreaterThanOrEqual(39)
      await expectCopy('u')
      await run(source, 'ALTER TABLE u RENAME TO t')
      await expectCopy()
      expect([await target.describe({ name: 'u' }), scene.worker.gaps]).toEqual([undefined, []])
      await dropIndex()
    })

    it('renames a column together with its table', async () => {
      await run(source, `ALTER TABLE t RENAME TO u${isPostgres ? '; ALTER TABLE u' : ','} RENAME COLUMN b TO c`)
      await stepUntilRead(5)
      expect(await queryTexts(target, 'SELECT c FROM u WHERE c IS NOT NULL')).toHaveLength(ROW_COUNT)
      await expectCopy('u')
    })

    it('keeps the copy of a table that is renamed twice, if the newer topics arrive first', async () => {
      scene.delayed.add('t')
      for (const [former, name] of ['tu', 'uv']) {
        await run(source, `ALTER TABLE ${former} RENAME TO ${name}`, `UPDATE ${name} SET b = b + 1`)
        await scene.until(() => expect(scene.stateOf(name!)?.state).toBe('streaming'))
        scene.flush()
        await scene.start()
      }
      expect(await target.describe({ name: 'v' })).toBeUndefined()
      scene.delayed.clear()
      await expectCopy('v')
      expect([await target.describe({ name: 't' }), scene.worker.gaps]).toEqual([undefined, []])
      await dropIndex('v')
    })

    if (from === to)
      it('lengthens a varchar without a read, and keeps the views on it', async () => {
        await run(source, 'ALTER TABLE t ADD c varchar(2)')
        await expectCopy()
        await run(target, 'CREATE VIEW codes AS SELECT c FROM t', 'CREATE VIEW longest AS SELECT max(c) m FROM codes')
        const describeView = `SELECT relacl, relowner, reloptions, obj_description(oid), col_description(oid, 1) FROM pg_class WHERE relname = 'codes'`
        if (isPostgres)
          await run(
            target,
            `CREATE ROLE analyst; ALTER VIEW codes OWNER TO analyst; GRANT SELECT ON t TO analyst; GRANT SELECT ON codes TO pg_monitor WITH GRANT OPTION;
            ALTER VIEW codes SET (security_barrier); COMMENT ON VIEW codes IS 'it''s'; COMMENT ON COLUMN codes.c IS 'short';
            ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC`,
          )
        const before = isPostgres && (await queryTexts(target, describeView))
        await run(
          source,
          `ALTER TABLE t ${isPostgres ? 'ALTER c TYPE' : 'MODIFY c'} varchar(9)`,
          `UPDATE t SET c = 'longer' WHERE id = 1`,
        )
        await expectCopy()
        expect(await queryTexts(target, 'SELECT m FROM longest')).toEqual([['longer']])
        expect([scene.countReads('t'), scene.worker.gaps]).toEqual([1, []])
        if (isPostgres) expect(await queryTexts(target, describeView)).toEqual(before)
      })

    if (to === 'PostgreSQL')
      it('follows the changes of enums and composite types that two tables share', async () => {
        const migrate = async (...statements: string[]) => {
          await run(source, ...statements)
          const select = `SELECT pg_typeof(m), enum_range(m), m, pg_typeof(p), to_json(p) FROM u ORDER BY m`
          await scene.until(async () => expect(await read(target, 'u')).toEqual(await read(source, 'u')))
          await scene.until(async () =>
            expect(await queryTexts(target, select)).toEqual(await queryTexts(source, select)),
          )
          for (const table of ['u', 'v']) await expectCopy(table)
        }
        await migrate(
          `CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE TYPE size AS ENUM ('s'); CREATE TYPE pair AS (a int, b size[]);
          CREATE TABLE u (m mood PRIMARY KEY, p pair); CREATE TABLE v (id int PRIMARY KEY, m mood[]);
          INSERT INTO u VALUES ('glad', '(1,"{s,s}")'), ('sad', NULL); INSERT INTO v VALUES (1, '{sad}')`,
        )
        await run(target, 'CREATE VIEW moods AS SELECT m FROM u')
        // Only the rows can reveal the new labels in time.
        await scene.start({ 'copy.check.interval.ms': '600000' })
        await scene.step()
        await migrate(
          `ALTER TYPE mood ADD VALUE 'it''s ok' BEFORE 'glad'`,
          `INSERT INTO v VALUES (2, '{it''s ok}'); INSERT INTO u VALUES ('it''s ok')`,
        )
        await scene.start()
        await migrate(
          `ALTER TYPE mood ADD VALUE 'unused'; ALTER TYPE pair RENAME ATTRIBUTE a TO n; ALTER TYPE pair RENAME TO couple`,
        )
        expect([scene.countReads('u'), scene.countReads('v')]).toEqual([1, 1])
        const rename = (label: string, name: string) => `ALTER TYPE mood RENAME VALUE '${label}' TO '${name}';`
        await migrate(
          rename('sad', 'x') + rename('glad', 'sad') + rename('x', 'glad'),
          `DELETE FROM u WHERE m = 'glad'`,
        )
        await migrate(
          'ALTER TYPE couple DROP ATTRIBUTE n, ADD ATTRIBUTE c text, ADD ATTRIBUTE d int',
          `UPDATE u SET p.d = 1 WHERE p IS NULL`,
        )
        await migrate(
          `ALTER TYPE mood RENAME TO old; CREATE TYPE mood AS ENUM ('sad', 'it''s ok', 'glad');
          ALTER TABLE u ALTER m TYPE mood USING m::text::mood; ALTER TABLE v ALTER m TYPE mood[] USING m::text::mood[]; DROP TYPE old`,
        )
        await migrate('DROP TYPE size CASCADE; CREATE TABLE size (id int PRIMARY KEY)')
        await expectCopy('size')
        expect(await queryTexts(target, 'SELECT m FROM moods')).toHaveLength(2)
        expect(scene.worker.gaps).toEqual([])
      })

    if (to === 'PostgreSQL' && format === 'compact')
      describe('declared types', () => {
        const NATURAL = `CREATE COLLATION nat (locale = 'en-US-u-kn-true', provider = icu)`
        const expectSame = (select: string) =>
          scene.until(async () => expect(await queryTexts(target, select)).toEqual(await queryTexts(source, select)))
        const expectGap = (pattern: RegExp) => scene.until(() => expect(scene.worker.gaps.at(-1)).toMatch(pattern))
        const listCollations = `SELECT attname, attcollation::regcollation FROM pg_attribute
          WHERE attrelid = 'u'::regclass AND attnum > 0 ORDER BY 1`

        it('copies collations, and follows their changes', async () => {
          await run(
            source,
            `${NATURAL}; CREATE COLLATION loose (locale = 'und-u-ks-level2', provider = icu, deterministic = false);
            CREATE DOMAIN version AS text COLLATE nat; CREATE TYPE pair AS (v text COLLATE nat);
            CREATE TABLE u (id text COLLATE loose PRIMARY KEY, v varchar(9) COLLATE nat, d version, l text[] COLLATE "C", c char(4), p pair);
            INSERT INTO u VALUES ('a', '9.0', '9.0', '{}', '9.0', '(9.0)'), ('b', '12.0', '12.0', '{}', '12.0', '(12.0)')`,
          )
          await expectCopy('u')
          expect(await queryTexts(target, 'SELECT max(v), max(d), max((p).v) FROM u')).toEqual([
            ['12.0', '12.0', '12.0'],
          ])
          await run(target, 'CREATE VIEW latest AS SELECT max(v) v, max(c) c FROM u')
          for (const migration of [
            'ALTER TABLE u ALTER c TYPE char(4) COLLATE nat, ADD n text COLLATE nat',
            'ALTER TABLE u ALTER v TYPE varchar(20) COLLATE nat',
            'ALTER COLLATION nat RENAME TO numbers',
            'ALTER TABLE u ALTER v TYPE varchar(20)',
          ]) {
            await run(source, migration, `UPDATE u SET l = array_append(l, 'x')`)
            await expectCopy('u')
            await expectSame(listCollations)
          }
          expect(await queryTexts(target, 'SELECT * FROM latest')).toEqual([['9.0', '12.0']])
          expect(scene.countReads('u')).toBe(1)
          await run(source, `ALTER TABLE u ALTER id TYPE text COLLATE numbers; INSERT INTO u (id) VALUES ('A')`)
          await expectCopy('u')
          await run(source, `DELETE FROM u WHERE id = 'a'; ALTER TABLE u ALTER id TYPE text COLLATE loose`)
          await expectCopy('u')
          await expectSame(listCollations)
          expect(scene.worker.gaps).toEqual([])
        })

        it('adds collations to a copy of release 0.6, and continues if a view prevents one', async () => {
          await run(source, `${NATURAL}; CREATE TABLE u (id int PRIMARY KEY, v text COLLATE nat, w text COLLATE nat)`)
          await expectCopy('u')
          scene.flush()
          await scene.stop()
          for (const [partition, offset] of scene.offsets)
            scene.offsets.set(
              partition,
              JSON.parse(JSON.stringify(offset).replace(/,\\*"collation\\*":\\*"[^"]*"/g, '')),
            )
          await run(
            target,
            'ALTER TABLE u ALTER v TYPE text, ALTER w TYPE text; CREATE MATERIALIZED VIEW kept AS SELECT w FROM u',
          )
          await scene.start()
          await run(source, `INSERT INTO u VALUES (1, '9', '9'), (2, '12', '12')`)
          await expectCopy('u')
          expect(await queryTexts(target, 'SELECT max(v), max(w) FROM u')).toEqual([['12', '9']])
          expect(scene.openGaps).toMatchObject([
            { code: 'TYPE_REPLACED', detail: expect.stringContaining('materialized view kept') },
          ])
          await run(target, 'DROP MATERIALIZED VIEW kept')
          await run(source, 'ALTER TABLE u ADD n int')
          await expectSame(listCollations)
          expect(scene.openGaps).toEqual([])
        })

        it('reports a collation that the target cannot create', async () => {
          await run(
            source,
            `CREATE COLLATION rare (locale = 'C'); CREATE TABLE u (id int PRIMARY KEY, v text COLLATE rare);
            UPDATE pg_collation SET collcollate = 'xx_XX', collctype = 'xx_XX' WHERE collname = 'rare'`,
          )
          await expectCopy('u')
          expect(scene.worker.gaps).toEqual([expect.stringMatching(/collation rare.*xx_XX/s)])
        })

        it("plans a notice if the databases' default collations differ", async () => {
          await server.sql('postgres', `CREATE DATABASE german TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'de'`)
          const login = { 'connection.username': server.user, 'connection.password': server.password }
          const addressOf = (name: string) => addressOfSink({ ...login, 'connection.url': server.url(name) })
          const request = { name: 's', from: addressOf('postgres'), replaces: true, kafka: {} }
          const plan = (name: string) =>
            planSync({ ...request, to: addressOf(name), overrides: { source: {}, sink: {} } })
          expect((await plan('german')).collationNotice).toMatch(/is C in the source, but de \(ICU\)/)
          expect((await plan(`copy${count}`)).collationNotice).toBeUndefined()
        })

        it('names each view and index that blocks the swap of an enum, and then continues', async () => {
          await run(
            source,
            `CREATE TYPE e AS ENUM ('a', 'b', 'c'); CREATE TABLE u (id int PRIMARY KEY, s e); INSERT INTO u VALUES (1, 'a')`,
          )
          await expectCopy('u')
          await run(
            target,
            `CREATE VIEW harmless AS SELECT s FROM u; CREATE VIEW literal AS SELECT id FROM u WHERE s = 'a';
            CREATE INDEX plain ON u (s); CREATE INDEX partial ON u (id) WHERE s = 'a'`,
          )
          await run(
            source,
            `CREATE TYPE n AS ENUM ('a', 'b'); ALTER TABLE u ALTER s TYPE n USING s::text::n;
            ALTER TYPE e RENAME TO o; ALTER TYPE n RENAME TO e; DROP TYPE o; INSERT INTO u VALUES (2, 'b')`,
          )
          await expectGap(/index partial/)
          await run(target, 'DROP INDEX partial')
          await expectGap(/view literal/)
          await run(target, `DROP VIEW literal; ALTER TABLE u ADD CONSTRAINT known CHECK (s <> 'c')`)
          await expectGap(/constraint known/)
          expect(new Set(scene.openGaps.map(({ code }) => code))).toEqual(new Set(['TABLE_BLOCKED']))
          await run(target, 'ALTER TABLE u DROP CONSTRAINT known')
          await expectCopy('u')
          expect(await queryTexts(target, 'SELECT * FROM harmless')).toHaveLength(2)
        })

        it.each(['e', 'e[]'])('locks no other table while a column of %s still has a replaced enum', async (type) => {
          const listSpares = () => queryTexts(target, `SELECT 1 FROM pg_type WHERE starts_with(typname, '_ottla_type')`)
          const createTable = async (name: string) => {
            await run(source, `CREATE TABLE ${name} (id int PRIMARY KEY, s e); INSERT INTO ${name} VALUES (1, 'a')`)
            await expectCopy(name)
          }
          await run(source, `CREATE TYPE e AS ENUM ('a', 'b'); CREATE TABLE held (id int PRIMARY KEY, s ${type})`)
          await run(source, 'INSERT INTO held VALUES (1), (2)')
          await expectCopy('held')
          await run(source, `ALTER TYPE e RENAME TO o; CREATE TYPE e AS ENUM ('a')`)
          await run(target, `CREATE TABLE own (LIKE held); INSERT INTO own VALUES (1), (2)`)
          await run(source, `ALTER TABLE held ALTER s TYPE ${type} USING NULL; DROP TYPE o`)
          await createTable('u')
          await expectSame(`SELECT enum_range(${type === 'e' ? 's' : 's[1]'}) FROM held`)

          // A request for a lock on this table would time out, and could make its readers deadlock.
          const reader = await target.openCursor('SELECT * FROM own')
          await reader.read(1)
          await run(source, `CREATE TABLE v (id int PRIMARY KEY, s e); INSERT INTO v VALUES (1, 'a')`)
          await scene.until(async () => expect(await server.sql(`copy${count}`, 'SELECT s FROM v')).toEqual(['a']))
          await reader.read(ROW_COUNT)
          expect(await listSpares()).toHaveLength(1)
          await run(target, 'DROP TABLE own')
          await createTable('w')
          expect(await listSpares()).toEqual([])
        })

        it('closes the gaps of a table that is renamed or dropped', async () => {
          const expectOpen = (...subjects: string[]) =>
            scene.until(() => expect(scene.openGaps.map(({ subject }) => subject)).toEqual(subjects))
          await run(source, 'CREATE EXTENSION citext; CREATE TABLE u (id int PRIMARY KEY, email citext)')
          await expectOpen('db.public.u')
          await run(source, 'ALTER TABLE u RENAME TO v')
          await expectOpen('db.public.v')
          await run(source, 'DROP TABLE v')
          await expectOpen()
        })
      })

    if (!isPostgres)
      it('gives up the read of a table without a key for a migration, also between polls', async () => {
        await run(source, `CREATE TABLE u AS SELECT x.id, repeat('x', 100000) wide FROM t x, t y WHERE y.id < 5`)
        await stepUntilRead(5)
        await run(source, 'SET lock_wait_timeout = 30', 'ALTER TABLE u DROP wide')
        await expectCopy('u')
        expect(scene.worker.gaps).toEqual([])
      })

    if (from === to)
      it('keeps the types of columns, also of those that are added with a default', async () => {
        if (isPostgres) {
          for (const one of [source, target])
            await run(one, 'CREATE EXTENSION citext; CREATE EXTENSION hstore; CREATE EXTENSION ltree')
          await run(
            source,
            `CREATE TYPE mood AS ENUM ('sad', 'so, so'); CREATE TYPE pair AS (a int, b text); CREATE DOMAIN price AS numeric(6, 2)`,
          )
        }
        const cases = (isPostgres ? postgresColumns : mariadbColumns.slice(0, -2)).map(([type, ...values]) => [
          type.replace(/ DEFAULT.*/, ''),
          ...values,
        ])
        const rows = [1, 2].map((id) => `(${id}, ${cases.map((one) => one[id] ?? 'NULL')})`)
        await run(
          source,
          `CREATE TABLE u (id int PRIMARY KEY, ${cases.map(([type], at) => `c${at} ${type}`)})`,
          `INSERT INTO u VALUES ${rows}`,
        )
        await expectCopy('u')
        const select = isPostgres
          ? `SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'u'::regclass ORDER BY attnum`
          : `SELECT CONCAT(column_type, IFNULL(collation_name, '')) FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 'u' ORDER BY ordinal_position`
        const copied = (await queryTexts(target, select)).flat()
        expect((await queryTexts(source, select)).flat().filter((type, at) => type !== copied[at])).toEqual(
          isPostgres ? ['"char"'] : ['bit(1)'],
        )
        const added = isPostgres
          ? cases
          : [
              ['boolean', 'true'],
              ['decimal(5, 2)', '-1.005'],
              ["enum('a', 'b')", "'b'"],
              ['bigint unsigned', '18446744073709551615'],
            ]
        await run(source, `ALTER TABLE t ${added.map(([type, value], at) => `ADD c${at} ${type} DEFAULT ${value}`)}`)
        await expectCopy()
        expect([scene.countReads('t'), scene.worker.gaps]).toEqual([1, []])
      })

    if (!isPostgres)
      it('deletes the children of a parent without a read, unless the cascade is off or goes further', async () => {
        const create = (name: string, parent: string) =>
          `CREATE TABLE ${name} (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES ${parent} (id) ON DELETE CASCADE)`
        const expectAll = async () => {
          for (const table of ['t', 'child', 'leaf']) await expectCopy(table)
        }
        await run(
          source,
          create('child', 't'),
          create('leaf', 'child'),
          'INSERT INTO child VALUES (1, 2), (2, 1), (3, 1), (4, 3), (5, NULL)',
          'INSERT INTO leaf VALUES (1, 1), (2, 2)',
        )
        await expectAll()
        await run(
          source,
          'DELETE FROM t WHERE id IN (1, 9)',
          'REPLACE INTO t (id) VALUES (2)',
          'INSERT INTO child VALUES (6, 2)',
        )
        await expectAll()
        expect(scene.countReads('child')).toBe(1)
        await run(source, 'SET foreign_key_checks = 0', 'DELETE FROM t WHERE id = 3')
        await expectAll()
        expect(scene.worker.gaps).toEqual([])
      })

    if (isPostgres) {
      it('lets only the table wait whose migration a view prevents, and names the view', async () => {
        await run(target, 'CREATE VIEW letters AS SELECT a FROM t')
        await run(
          source,
          'ALTER TABLE t DROP a',
          'UPDATE t SET b = 0',
          'CREATE TABLE u (id int PRIMARY KEY)',
          'INSERT INTO u VALUES (1)',
        )
        await scene.until(async () => expect(await read(target, 'u')).toEqual(['id', '1']))
        expect(scene.worker.gaps).toEqual([expect.stringMatching(/waits.*view letters/s)])
        await run(target, 'DROP VIEW letters')
        await expectCopy()
        expect(scene.countReads('t')).toBe(1)
      })

      if (to === from)
        it.each([
          ['ALTER TABLE t DROP a', 'column a of table t'],
          ['ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, b)', 'constraint t_pkey on table t'],
          ['DROP TABLE t', 'table t'],
        ])('asks for no lock while a view prevents %s, so that no reader deadlocks', async (migration, part) => {
          await run(target, 'CREATE VIEW letters AS SELECT id, a FROM t GROUP BY id')
          // A request for a lock would time out, and the gap would not open.
          const reader = await target.openCursor('SELECT * FROM letters')
          await reader.read(1)
          await run(source, migration)
          await scene.until(() => expect(scene.worker.gaps.join()).toContain(`view letters depends on ${part}`))
          await reader.read(ROW_COUNT)
          await run(target, 'DROP VIEW letters, dashboard')
          if (part !== 'table t') await expectCopy()
          await scene.until(() => expect(scene.openGaps).toEqual([]))
        })

      if (to === from)
        it('gives way to a reader that locks the table before its view, so that neither deadlocks', async () => {
          await run(target, 'CREATE VIEW letters AS SELECT a FROM t', 'CREATE SEQUENCE done')
          const isOver = `EXISTS (SELECT FROM pg_locks WHERE NOT granted AND relation = 't'::regclass) OR (SELECT is_called FROM done)`
          const reading = server.sql(
            `copy${count}`,
            `SET deadlock_timeout = '1min'; BEGIN; LOCK t IN ACCESS SHARE MODE;
            DO $$ BEGIN LOOP EXIT WHEN ${isOver}; PERFORM pg_sleep(0.01); END LOOP; END $$;
            SELECT count(*) FROM letters; COMMIT`,
          )
          const held = `SELECT pid FROM pg_locks WHERE relation = 'done'::regclass`
          await scene.until(async () => expect(await queryTexts(target, held)).toHaveLength(1))
          const change = ['ALTER TABLE t ALTER a TYPE varchar']
          const statements = await targetDdl.PostgreSQL.surroundWithViews!(change, { name: 't' }, ['a'], target)
          const code = await target.write(statements!.map((sql) => ({ sql: String(sql) }))).catch((error) => error.code)
          await queryTexts(target, `SELECT nextval('done')`)
          expect([code, await reading]).toEqual(['55P03', [String(ROW_COUNT)]])
        })

      if (to === from)
        it('waits for a view that a new type would make invalid', async () => {
          await run(target, 'CREATE VIEW total AS SELECT sum(b) FROM t')
          await run(source, 'ALTER TABLE t ALTER b TYPE text')
          await scene.until(() => expect(scene.worker.gaps).toEqual([expect.stringMatching(/waits.*view total/s)]))
          expect(await queryTexts(target, 'SELECT * FROM total')).toEqual([['780']])
        })

      it('finishes a read whose end a task of an earlier release has consumed', { tags: 'release' }, async () => {
        await run(target, 'INSERT INTO t (id) VALUES (-1)')
        await repair()
        await stepUntilRead(5)
        while (scene.stateOf('t')?.state === 'reading') await scene.step({ delivered: false })
        await scene.startSink()
        await expectCopy()
        expect([scene.countReads('t'), scene.worker.gaps]).toEqual([2, []])
      })

      it('reads a partitioned table again only for a partition with rows', async () => {
        await run(
          source,
          `CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); INSERT INTO p VALUES (1)`,
        )
        await expectCopy('p')
        await run(source, 'CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2)', 'ALTER TABLE p ADD c int DEFAULT 3')
        await expectCopy('p')
        await run(source, 'INSERT INTO p VALUES (2)')
        await expectCopy('p')
        expect(scene.countReads('p')).toBe(1)
        await run(
          source,
          'CREATE TABLE p3 (LIKE p); INSERT INTO p3 VALUES (3); ALTER TABLE p ATTACH PARTITION p3 DEFAULT',
        )
        await expectCopy('p')
      })
    }
  })
}
