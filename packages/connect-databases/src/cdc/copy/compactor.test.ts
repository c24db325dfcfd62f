// @module-tag databases

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { converters, type SinkRecord } from '@ottla/connect'
import { CompactRows, decodeChange, isCompact } from '@ottla/connect/internal/changes'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { CopyScene } from '../../testing/copy-scene.ts'
import { BINLOG_FLAGS, type DatabaseServer, startMariadb, startPostgres } from '../../testing/database-server.ts'
import { mariadbColumns, postgresColumns } from '../../testing/every-type.ts'
import { isMissing } from '../../testing/test-database.ts'
import { mariadbCdc } from '../mysql/binlog-cdc.ts'
import { postgresCdc } from '../postgres/postgres-cdc.ts'

const converter = [...converters.values()]
  .find(({ className }) => className.endsWith('.JsonConverter'))!
  .create({ 'schemas.enable': 'true', 'exact.values': 'true' }, false)

/** Returns the changes of a table as a sink gets them after a trip through JSON. */
async function listChanges({ records }: CopyScene, table: string): Promise<unknown[]> {
  const changes: unknown[] = []
  for (const written of records.filter(({ topic, value }) => topic.endsWith(`.${table}`) && value !== null)) {
    const bytes = await converter.fromConnectData('', written.valueSchema, written.value)
    const { schema: valueSchema, value } = await converter.toConnectData('', bytes)
    const record: SinkRecord = { ...written, valueSchema, value }
    for (const event of isCompact(record) ? new CompactRows(record).expand() : [record]) {
      const { kind, cause, schema, value: row } = decodeChange(event)
      const key =
        event.key && Buffer.from((await converter.fromConnectData('', event.keySchema, event.key))!).toString()
      changes.push({ kind, cause, schema, row, key })
    }
  }
  return changes
}

for (const kind of ['PostgreSQL', 'MariaDB'] as const)
  describe.skipIf(isMissing(kind))(`compact records from ${kind}`, { timeout: 120_000 }, () => {
    const isPostgres = kind === 'PostgreSQL'
    const system = isPostgres ? 'postgres' : 'mysql'
    let server: DatabaseServer
    let folder: string
    let count = 0
    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'ottla-compact-'))
      server = await (isPostgres ? startPostgres({ timezone: 'Asia/Kolkata' }) : startMariadb(BINLOG_FLAGS))
    }, 120_000)
    afterAll(async () => {
      await server?.stop()
      rmSync(folder, { recursive: true })
    })

    /** Creates a source, and a target for each form. */
    async function prepare(setUp: string) {
      const shop = `shop${++count}`
      for (const name of [shop, `${shop}_events`, `${shop}_compact`]) {
        await server.sql(system, `CREATE DATABASE ${name}`)
        if (isPostgres)
          await server.sql(name, 'CREATE EXTENSION citext; CREATE EXTENSION hstore; CREATE EXTENSION ltree')
      }
      await server.sql(shop, setUp)
      const start = async (format: string, more: Record<string, string> = {}) => {
        const name = `${shop}_${format}`
        const own = isPostgres
          ? {
              'database.dbname': shop,
              'slot.name': name,
              'slot.drop.on.stop': 'true',
              'publication.name': name,
              'publication.autocreate.mode': 'filtered',
              'publish.via.partition.root': 'true',
              'interval.handling.mode': 'string',
            }
          : {
              'database.server.id': String(7000 + format.length),
              'database.include.list': shop,
              'include.schema.changes': 'false',
              'bigint.unsigned.handling.mode': 'precise',
              'schema.history.internal': 'io.debezium.storage.file.history.FileSchemaHistory',
              'schema.history.internal.file.filename': join(folder, name),
            }
        const common = {
          'database.hostname': '127.0.0.1',
          'database.port': String(server.port),
          'database.user': server.user,
          'database.password': server.password,
          'topic.prefix': 'db',
          'skipped.operations': 'none',
          'tombstones.on.delete': 'false',
          'event.converting.failure.handling.mode': 'fail',
          'copy.exact': 'true',
          'copy.column.types': 'true',
          'copy.record.format': format,
        }
        const settings = {
          'connection.url': server.url(name),
          'connection.user': server.user,
          'connection.password': server.password,
        }
        const scene = new CopyScene(isPostgres ? postgresCdc : mariadbCdc, Object.assign(common, own, more), {
          settings,
        })
        onTestFinished(() => scene.stop())
        await scene.start()
        const read = (table: string) => server.sql(name, `SELECT * FROM ${table} ORDER BY 1`)
        const expectRows = (table: string, rowCount: number) =>
          scene.until(async () =>
            expect(await server.sql(name, `SELECT count(*) FROM ${table}`)).toEqual([String(rowCount)]),
          )
        return { scene, read, expectRows, sql: (text: string) => server.sql(name, text) }
      }
      return { start, sql: (text: string) => server.sql(shop, text) }
    }

    it.each<Record<string, string>>([{}, { 'copy.column.types': 'false' }])(
      'have the same changes as events, and leave the same copy, for every type with %o',
      async (settings) => {
        const cases = [
          ...(isPostgres ? postgresColumns : mariadbColumns.slice(0, -2)),
          ['text', `CONCAT('a', CHR(9), CHR(10), CHR(13), CHR(92), '.')`, `CONCAT(CHR(92), 'N')`],
          ...(isPostgres ? [['timestamp', `'9999-12-31 23:59:59.999999'`, `'0001-01-01 00:00:00.5'`]] : []),
        ].map(([type, ...values]) => [type!.replace(/ DEFAULT.*/, ''), ...values])
        // Each row has one value, so that an unusual one does not turn the others into events.
        const insert = (first: number) =>
          cases.flatMap((one, at) =>
            [1, 2].map((n) => `INSERT INTO t (id, c${at}) VALUES (${first + 2 * at + n}, ${one[n] ?? 'NULL'})`),
          )
        const types = `CREATE TYPE mood AS ENUM ('sad', 'so, so'); CREATE TYPE pair AS (a int, b text); CREATE DOMAIN price AS numeric(6, 2);`
        const { start, sql } = await prepare(
          `${isPostgres ? types : ''} CREATE TABLE t (id int PRIMARY KEY, ${cases.map(([type], at) => `c${at} ${type}`)});
          ${insert(0).join(';')}; CREATE TABLE log (a int); INSERT INTO log VALUES (5), (NULL), (5), (6)`,
        )
        const [events, compact] = [await start('events', settings), await start('compact', settings)]
        for (const { expectRows } of [events, compact]) await expectRows('t', 2 * cases.length)
        await sql(`${insert(1000).join(';')}; UPDATE t SET id = 0 WHERE id = 1; DELETE FROM t WHERE id = 2`)
        for (const { expectRows } of [events, compact]) {
          await expectRows('t', 4 * cases.length - 1)
          await expectRows('log', 4)
        }
        for (const table of ['t', 'log']) {
          expect(await listChanges(compact.scene, table)).toEqual(await listChanges(events.scene, table))
          expect(await compact.read(table)).toEqual(await events.read(table))
        }
        expect(compact.scene.records.length).toBeLessThan(events.scene.records.length / 3)
        expect(compact.scene.worker.gaps).toEqual(events.scene.worker.gaps)
      },
    )

    if (isPostgres) {
      const NUMBERS =
        'CREATE TABLE t (id int PRIMARY KEY, n numeric(7, 2), s text); INSERT INTO t SELECT n, n, n FROM generate_series(1, 3000) n'

      it('fill a new table with COPY, and with upserts if they are repeated', async () => {
        const { start } = await prepare(NUMBERS)
        const { scene, sql, expectRows } = await start('compact')
        while (scene.countReads('t') === 0) await scene.step()
        await sql(`CREATE TABLE seen (query text); CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO seen VALUES (left(current_query(), 4)); RETURN NULL; END $$; CREATE TRIGGER note AFTER INSERT ON t EXECUTE FUNCTION note()`)
        await expectRows('t', 3000)
        expect(await sql('SELECT DISTINCT query FROM seen')).toEqual(['COPY'])
        await sql('DELETE FROM t WHERE id % 2 = 0')
        await scene.startSink({ repeats: true })
        await expectRows('t', 3000)
        expect(scene.worker.gaps).toEqual([])
      })

      it('keep the large values that an update has not changed', async () => {
        const { start, sql } = await prepare(`CREATE TABLE t (id int PRIMARY KEY, n int, big numeric, s text, b bytea);
          ALTER TABLE t ALTER big SET STORAGE EXTERNAL, ALTER s SET STORAGE EXTERNAL, ALTER b SET STORAGE EXTERNAL;
          INSERT INTO t VALUES (1, 0, repeat('7', 9000)::numeric, NULL, NULL), (2, 0, NULL, repeat('s', 9000), NULL),
            (3, 0, NULL, NULL, repeat('b', 9000)::bytea)`)
        const { scene, read, expectRows } = await start('compact')
        await expectRows('t', 3)
        for (const id of [1, 2, 3]) {
          await sql(`UPDATE t SET n = 1 WHERE id = ${id}; INSERT INTO t VALUES (${10 + id})`)
          await expectRows('t', 3 + id)
        }
        expect(await read('t')).toEqual(await sql('SELECT * FROM t ORDER BY 1'))
        expect(scene.worker.gaps).toEqual([])
      })

      it('keep an unchanged large number that is copied as a double', async () => {
        const { start, sql } = await prepare(`CREATE TABLE t (id int PRIMARY KEY, n int, big numeric);
          ALTER TABLE t ALTER big SET STORAGE EXTERNAL; INSERT INTO t VALUES (1, 0, ('1.5' || repeat('0', 9000) || '1')::numeric)`)
        const settings = { 'decimal.handling.mode': 'double', 'copy.column.types': 'false' }
        const { read, expectRows } = await start('compact', settings)
        await expectRows('t', 1)
        await sql('UPDATE t SET n = 1; INSERT INTO t VALUES (2, 0, 2.5)')
        await expectRows('t', 2)
        expect(await read('t')).toEqual(['1|1|1.5', '2|0|2.5'])
      })

      it('name the row that the target rejects', async () => {
        const { start } = await prepare(NUMBERS)
        const { scene, sql } = await start('compact')
        while (scene.countReads('t') === 0) await scene.step()
        await sql('ALTER TABLE t ADD CONSTRAINT odd CHECK (id <> 2500)')
        await scene.until(() =>
          expect(scene.worker.gaps).toEqual([expect.stringMatching(/the row with id = 2500.*"odd"/)]),
        )
      })

      it('stop only the table with a value that an event could not have either', async () => {
        const { start } = await prepare(
          `${NUMBERS}; UPDATE t SET n = 'NaN' WHERE id = 70; CREATE TABLE u AS SELECT 1 a`,
        )
        const { scene, expectRows } = await start('compact')
        await expectRows('u', 1)
        await scene.until(() =>
          expect(scene.worker.gaps).toEqual([expect.stringMatching(/row with id = "70".*column n/)]),
        )
      })

      it('apply a mask, and leave the changes of a masked key to events', async () => {
        const { start } = await prepare(
          `${NUMBERS}; CREATE TABLE u AS SELECT s FROM t LIMIT 9; ALTER TABLE u ADD PRIMARY KEY (s)`,
        )
        const { scene, sql, expectRows } = await start('compact', { 'column.mask.with.1.chars': 'public.[tu].s' })
        await expectRows('t', 3000)
        await expectRows('u', 9)
        expect(await sql('SELECT DISTINCT s FROM t')).toEqual(['*'])
        expect([...new Set(scene.records.filter(isCompact).map(({ topic }) => topic))]).toEqual(['db.public.t'])
      })
    }
  })
