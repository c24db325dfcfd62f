import { type SinkRecord, schemas, sinkContext } from '@ottla/connect'
import { DEFAULT_PLACEHOLDER } from '@ottla/connect/formats'
import { SeededRandom } from '@ottla/platform/simulated'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { MysqlConnection } from '../../mysql/mysql-connection.ts'
import { PostgresConnection } from '../../postgres/postgres-connection.ts'
import type { Connection } from '../../sql/database.ts'
import { SqliteConnection } from '../../sqlite/sqlite-connection.ts'
import { sinkRecord } from '../../testing/fixtures.ts'
import { isMissing, openTestDatabase, type TestDatabase } from '../../testing/test-database.ts'
import { jdbcSink } from './jdbc-sink.ts'

const text = schemas.string({ optional: true })
const keySchema = schemas.struct({ id: schemas.int32(), part: schemas.string() })
const narrow = schemas.struct({ a: text })
const wide = schemas.struct({ a: text, b: text })
const CONNECTIONS = { PostgreSQL: PostgresConnection, MariaDB: MysqlConnection, SQLite: SqliteConnection }
const EXACT = { PostgreSQL: 'text', MariaDB: 'varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin', SQLite: 'text' }
/** In these types, `1.0` and `1.00` or `a` and `A` are one key. */
const LOOSE = { PostgreSQL: 'numeric', MariaDB: 'varchar(9)', SQLite: 'text COLLATE NOCASE' }

const change = (topic: string, id: number, part: string, value: Record<string, string> | null): SinkRecord =>
  sinkRecord({ topic, keySchema, key: { id, part }, valueSchema: value && ('b' in value ? wide : narrow), value })

for (const kind of ['PostgreSQL', 'MariaDB', 'SQLite'] as const)
  describe.skipIf(isMissing(kind))(kind, { tags: kind === 'SQLite' ? [] : ['databases'], timeout: 60_000 }, () => {
    let database: TestDatabase
    beforeAll(async () => {
      database = await openTestDatabase(kind)
    }, 120_000)
    afterAll(() => database.stop())

    const create = (table: string, part: string, more = '') =>
      database.sql(
        `CREATE TABLE ${table} (id int, part ${part}, a varchar(40), b varchar(40), PRIMARY KEY (id, part)${more})`,
      )
    const read = async (table: string) => (await database.sql(`SELECT * FROM ${table}`)).sort()
    const alternate = (table: string) =>
      Array.from({ length: 60 }, (_, n) => change(table, n % 7, 'p', n % 3 === 0 ? null : { a: `v${n}` }))

    async function start() {
      const properties = {
        ...database.settings,
        'pk.mode': 'record_key',
        'insert.mode': 'upsert',
        'delete.enabled': 'true',
        'max.retries': '0',
      }
      const reported: string[] = []
      const reportError = async (_: SinkRecord, { message }: Error) => void reported.push(message)
      const task = await jdbcSink.startTask(properties, sinkContext({ properties, reportError, canReportErrors: true }))
      const write = vi.spyOn(CONNECTIONS[kind].prototype as Connection, 'write')
      onTestFinished(async () => {
        write.mockRestore()
        await task.stop?.()
      })
      return { task, reported, countStatements: () => write.mock.calls.at(-1)![0].length }
    }

    it('writes alternating changes with one delete and one upsert', async () => {
      await create('few', EXACT[kind])
      const { task, countStatements } = await start()
      await task.put(alternate('few'))
      expect(countStatements()).toBe(2)
      expect(await read('few')).toEqual([
        '0|p|v56|NULL',
        '2|p|v58|NULL',
        '3|p|v59|NULL',
        '4|p|v53|NULL',
        '6|p|v55|NULL',
      ])
    })

    it.each(['exact', 'loose'])('leaves the same rows as one change at a time, with %s keys', async (keys) => {
      const loose = kind === 'PostgreSQL' ? ['1.0', '1.00', '2'] : ['a', 'A', 'b']
      const parts = keys === 'loose' ? loose : ['a', 'A', 'a ']
      for (const table of ['batch', 'single'])
        await create(`${table}_${keys}`, (keys === 'loose' ? LOOSE : EXACT)[kind])
      const { task } = await start()
      const random = new SeededRandom(7)
      const pick = <T>(items: readonly T[]) => items[Math.floor(random.float() * items.length)]!
      for (let round = 0; round < 12; round += 1) {
        const changes = Array.from({ length: 50 }, (_, n) => {
          const a = `${round}.${n}`
          const rare = pick([{ a }, { a, b: DEFAULT_PLACEHOLDER }])
          const value = pick([null, null, { a, b: a }, { a, b: a }, { a, b: a }, rare])
          return [pick([1, 2, 3, 4, 5]), pick(parts), value] as const
        })
        await task.put(changes.map((one) => change(`batch_${keys}`, ...one)))
        for (const one of changes) await task.put([change(`single_${keys}`, ...one)])
        expect(await read(`batch_${keys}`)).toEqual(await read(`single_${keys}`))
      }
    })

    it('keeps every change for a trigger, also one that is added later', async () => {
      await create('audited', EXACT[kind])
      await database.sql('CREATE TABLE audit (a varchar(40))')
      const { task } = await start()
      await task.put(alternate('audited'))
      await database.sql('DELETE FROM audited')
      const insert = 'INSERT INTO audit VALUES (NEW.a)'
      const body = {
        PostgreSQL: 'EXECUTE FUNCTION log()',
        MariaDB: insert,
        SQLite: `BEGIN ${insert}; END`,
      }[kind]
      if (kind === 'PostgreSQL')
        await database.sql(
          `CREATE FUNCTION log() RETURNS trigger AS $$ BEGIN ${insert}; RETURN NEW; END $$ LANGUAGE plpgsql`,
        )
      await database.sql(`CREATE TRIGGER log BEFORE INSERT ON audited FOR EACH ROW ${body}`)
      await task.put(alternate('audited'))
      expect(await database.sql('SELECT count(*) FROM audit')).toEqual(['40'])
    })

    it.each([
      ['second_index', ', UNIQUE (a)'],
      ['tree', ', FOREIGN KEY (id, part) REFERENCES tree (id, part)'],
    ])('keeps the order in the table %s', async (table, constraint) => {
      await create(
        table,
        EXACT[kind],
        kind === 'MariaDB' && table === 'tree' ? ', up int, FOREIGN KEY (up) REFERENCES tree (id)' : constraint,
      )
      const { task, countStatements } = await start()
      await task.put(alternate(table))
      expect(countStatements()).toBe(40)
    })

    it("reports a key's last change if it is rejected, and writes the one before", async () => {
      await create('checked', EXACT[kind], `, CHECK (a <> 'bad')`)
      const { task, reported } = await start()
      await task.put([...alternate('checked'), change('checked', 0, 'p', { a: 'bad' })])
      expect([(await read('checked'))[0], reported.length]).toEqual(['0|p|v56|NULL', 1])
    })
  })
