import { join } from 'node:path'
import { findMariadb, findPostgres } from '@ottla/connect-databases/testing'
import Database from 'libsql'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { eventually } from '../testing/secured-platform.ts'
import { startViewSite, type ViewSite } from '../testing/view-site.ts'

const SHOP = `
  CREATE TABLE customers (id int PRIMARY KEY, name text NOT NULL, country varchar(10));
  CREATE TABLE orders (id int PRIMARY KEY, customer_id int, placed_at timestamptz DEFAULT now());
  CREATE TABLE items (id int PRIMARY KEY, order_id int, amount numeric(10, 2));
  CREATE TABLE secrets (id int PRIMARY KEY);
  INSERT INTO customers VALUES (1, 'Ann', 'DE'), (2, 'Luc', 'FR'), (3, 'Nemo', NULL);
  INSERT INTO orders SELECT n, n % 3 + 1 FROM generate_series(1, 30) n;
  INSERT INTO items SELECT n, n % 30 + 1, n / 7.0 FROM generate_series(1, 300) n`
const FROM = 'FROM items i JOIN orders o ON o.id = i.order_id JOIN customers c ON c.id = o.customer_id'
const REVENUE = `SELECT c.country, COUNT(*) AS items, SUM(i.amount) AS total ${FROM} GROUP BY c.country`

describe.skipIf(!findPostgres() || !findMariadb())(
  'syncs and views in a file',
  { tags: 'slow', timeout: 300_000 },
  () => {
    let site: ViewSite
    beforeAll(async () => {
      site = await startViewSite()
    }, 180_000)
    afterAll(() => site?.stop())

    const expectHealthy = () =>
      eventually(async () => expect(await site.health()).not.toMatch(/^(stopped|waiting|gap|unknown)/m))

    test('a view equals its query in PostgreSQL through changes, migrations and edits', async () => {
      const { from, to } = await site.createDatabases('shop', SHOP)
      const fileOf = (query: string) => ({
        defaults: 'safe-v2',
        prefixes: ['revenue'],
        syncs: { shop: { from } },
        views: { revenue: { key: ['country'], to, query } },
      })
      let query = REVENUE
      const change = async (sql: string) => {
        await site.postgres.sql('shop', sql)
        return site.expectEqual('shop', 'revenue', query)
      }
      const edit = async (next: string) => {
        query = next
        const output = await site.apply(fileOf(query))
        await site.expectEqual('shop', 'revenue', query)
        expect((await site.plan(fileOf(query))).out).toBe('no changes\n')
        return output
      }
      expect(await edit(REVENUE)).toContain('tables: public.customers, public.items, public.orders\n')
      expect((await site.lookUp("SELECT total FROM revenue WHERE country = 'DE';")).out).toContain('2150')
      await site.postgres.sql('shop_out', 'CREATE INDEX mine ON revenue (country)')

      // A null group is a row, and an empty group is none.
      expect(
        await change('DELETE FROM customers WHERE id = 2; UPDATE items SET amount = NULL WHERE order_id % 3 = 2'),
      ).toEqual(['{"items": 100, "total": 2150, "country": "DE"}', '{"items": 100, "total": null, "country": null}'])
      await change(
        'ALTER TABLE items ADD quantity int DEFAULT 2; ALTER TABLE items ALTER quantity DROP DEFAULT; INSERT INTO items VALUES (900, 3, 1, 5)',
      )
      await change(
        'ALTER TABLE items ALTER amount TYPE numeric(14, 2), ALTER id TYPE bigint; UPDATE items SET amount = 12345678901.25 WHERE id = 900',
      )
      await change(
        'ALTER TABLE customers DROP name; ALTER TABLE orders ALTER customer_id SET NOT NULL; UPDATE orders SET id = 99 WHERE id = 3',
      )
      await expectHealthy()

      const before = await change('SELECT 1')
      await site.postgres.sql(
        'shop',
        'ALTER TABLE customers ADD land text; UPDATE customers SET land = lower(country); ALTER TABLE customers DROP country',
      )
      await eventually(async () =>
        expect(await site.health()).toMatch(
          /stopped: query VIEW_REVENUE.*public.customers: its column country was dropped/,
        ),
      )
      expect((await site.plan(fileOf(query))).err).toContain('The column country does not exist')
      expect(await site.postgres.sql('shop_out', 'SELECT count(*) FROM revenue')).toEqual([String(before.length)])
      expect((await site.lookUp("SELECT items FROM revenue WHERE country = 'DE';")).out).toContain('90')
      await change('ALTER TABLE customers RENAME land TO country')
      await expectHealthy()

      expect(
        await edit(
          REVENUE.replace('AS total', 'AS total, SUM(quantity) AS units').replace('GROUP', 'WHERE i.id > 50 GROUP'),
        ),
      ).toContain('rows: computed again')
      await site.postgres.sql(
        'shop',
        "CREATE TABLE rates (country text PRIMARY KEY, rate numeric(4, 2)); INSERT INTO rates VALUES ('de', 1.19)",
      )
      await edit(
        `SELECT c.country, AVG(amount * rate) AS total ${FROM} LEFT JOIN rates r ON r.country = c.country GROUP BY 1`,
      )
      expect(await site.postgres.sql('shop_out', "SELECT count(*) FROM pg_indexes WHERE indexname = 'mine'")).toEqual([
        '1',
      ])

      // More decimal places need another plan, which the same file gets.
      await site.postgres.sql('shop', 'ALTER TABLE rates ALTER rate TYPE numeric(8, 4); UPDATE rates SET rate = 1.0725')
      await eventually(async () =>
        expect(await site.health()).toMatch(/its column rate has become numeric\(8,4\).*Run ottla apply again/s),
      )
      await edit(query)
      await site.postgres.sql('shop_out', 'DROP TABLE revenue')
      expect(await edit(query)).toContain('rows: computed again')
      await site.postgres.sql('shop_out', 'DROP TABLE revenue')
      await site.postgres.sql('shop', 'UPDATE rates SET rate = 2')
      await eventually(async () => expect((await site.plan(fileOf(query))).out).toContain('its copy lacks rows'))
      await edit(query)
      expect(await change('TRUNCATE items')).toEqual([])
      await change('INSERT INTO items VALUES (1, 6, 1.5)')
      await expectHealthy()

      expect((await site.sync('status', 'shop')).out).toMatch(/running, from .* to its live views/)
      expect(await site.apply({ prefixes: ['revenue'] }, '--prune', '--allow-data-loss')).toContain('- view revenue')
      expect((await site.lookUp('SELECT * FROM revenue;')).err).toContain('There is no stream or table REVENUE')
      expect((await site.sync('delete', 'shop', '--yes')).code).toBe(0)
      await expectHealthy()
    })

    test('a view keeps large values that an update leaves out, reads a table without a key, and is written to MariaDB', async () => {
      const { from, to } = await site.createDatabases(
        'wiki',
        `CREATE TABLE pages (id int PRIMARY KEY, body text, hits int, edited timestamp); ALTER TABLE pages ALTER body SET STORAGE EXTERNAL;
      INSERT INTO pages VALUES (1, repeat('abc', 5000), 0, '2026-03-01 08:00:00.123456');
      CREATE TABLE tags (page_id int, tag text); INSERT INTO tags VALUES (1, 'a'), (1, 'a'), (2, NULL)`,
      )
      await site.mariadb.sql('mysql', 'CREATE DATABASE wiki')
      const query =
        'SELECT tag, length(body) AS size, hits, edited, hits / 3.0 AS third FROM pages JOIN tags ON page_id = id'
      const file = {
        syncs: { wiki: { from } },
        views: { tagged: { to, query }, copied: { to: site.urlOf(site.mariadb, 'wiki'), query } },
      }
      expect(await site.apply(file)).toContain(
        'no primary key, so each is read whole within about a minute after it changes: public.tags',
      )
      await site.postgres.sql('wiki', 'UPDATE pages SET hits = 3')
      expect(await site.expectEqual('wiki', 'tagged', query)).toHaveLength(2)
      await site.postgres.sql('wiki', 'UPDATE pages SET id = 2')
      expect(await site.expectEqual('wiki', 'tagged', query)).toHaveLength(1)
      await eventually(async () =>
        expect(await site.mariadb.sql('wiki', "SELECT concat_ws(' ', size, edited, third = 1) FROM copied")).toEqual([
          '15000 2026-03-01 08:00:00.123456 1',
        ]),
      )
      expect((await site.lookUp('SELECT * FROM tagged;')).err).toContain('It has no key')

      const large = { query: "SELECT string_agg(rpad(body, 2000000), ',' ORDER BY id) FROM pages" }
      const { err } = await site.tryApply({ ...file, views: { ...file.views, large } })
      expect(err).toContain('collect them in a view of the target database')
      expect(err).not.toContain('ksql.fail.on')
      await site.apply({ ...file, prefixes: ['large'] }, '--prune', '--allow-data-loss')
    })

    test('a view that orders an enum stops when its labels change, and a type that the target lacks can be added', async () => {
      const { from, to } = await site.createDatabases(
        'desk',
        `CREATE EXTENSION citext; CREATE TYPE urgency AS ENUM ('low', 'high'); CREATE TYPE reversed AS ENUM ('high', 'low');
        CREATE TABLE tickets (id int PRIMARY KEY, urgency urgency, mail citext); INSERT INTO tickets VALUES (1, 'low', 'A'), (2, 'high', 'b')`,
      )
      const query = "SELECT id, mail FROM tickets WHERE urgency >= 'high'"
      const file = { syncs: { desk: { from } }, views: { urgent: { to, query } } }
      const repair = async (migration: string) => {
        await site.postgres.sql('desk', migration)
        await eventually(async () => expect(await site.health()).toMatch(/stopped: query VIEW_URGENT.*label/))
        await site.apply(file)
        return site.expectEqual('desk', 'urgent', query)
      }
      await site.apply(file)
      await eventually(async () =>
        expect((await site.plan(file)).err).toContain('create the extension there, drop the table'),
      )
      // An edit reads the table again, which does not bring the type.
      await site.apply({ ...file, views: { urgent: { to, query: `${query} OR id = 1` } } })
      await site.expectEqual('desk', 'urgent', `${query} OR id = 1`)
      expect((await site.plan(file)).err).toContain('create the extension there')
      await site.postgres.sql('desk_out', 'CREATE EXTENSION citext; DROP TABLE urgent')
      await site.apply(file)
      expect(await site.expectEqual('desk', 'urgent', query)).toHaveLength(1)
      expect(await site.postgres.sql('desk_out', "SELECT id FROM urgent WHERE mail = 'B'")).toEqual(['2'])
      await eventually(async () => expect((await site.plan(file)).err).not.toContain('extension'))

      await site.postgres.sql('desk', "ALTER TYPE urgency ADD VALUE 'fire'")
      expect(await repair("INSERT INTO tickets VALUES (3, 'fire', 'c')")).toHaveLength(2)
      await site.postgres.sql('desk', 'DELETE FROM tickets WHERE id = 3')
      expect(
        await repair('ALTER TABLE tickets ALTER urgency TYPE reversed USING urgency::text::reversed'),
      ).toHaveLength(2)
    })

    test('a file declares a replica, and a view on it', async () => {
      const { from, to } = await site.createDatabases('store', SHOP)
      const file = { syncs: { store: { from, to, exclude: 'secrets' } } }
      await site.postgres.sql('store_out', 'CREATE TABLE other (id int)')
      expect((await site.plan(file)).err).toContain('it has tables already (other); with replace: true')
      await site.postgres.sql('store_out', 'DROP TABLE other')
      await site.apply(file)
      expect((await site.sync('verify', 'store')).out).toContain('all 3 tables are equal')
      expect((await site.plan(file, '--undeclared')).out).not.toContain('sync-store')
      const moved = { syncs: { store: { from: to, to: from } } }
      expect((await site.plan(moved)).err).toContain('it exists with another source')
      expect((await site.plan({ ...file, views: { ids: { query: 'SELECT id FROM secrets' } } })).err).toContain(
        'leaves out public.secrets',
      )
      await site.apply({ ...file, views: { sales: { query: REVENUE } } })
      expect((await site.lookUp("SELECT total FROM sales WHERE country = 'DE';")).out).toContain('2150')
      expect((await site.sync('verify', 'store')).out).toContain('all 3 tables are equal')
    })

    test('a file declares Iceberg tables, and a view that is written to SQLite', async () => {
      vi.stubEnv('OTTLA_TABLES_URL', site.tablesUrl)
      onTestFinished(() => void vi.unstubAllEnvs())
      const { from } = await site.createDatabases('lake', SHOP)
      const path = join(site.folder, 'lake.db')
      const file = {
        syncs: { lake: { from, to: 'tables' }, pond: { from } },
        views: { local: { sync: 'pond', query: REVENUE, to: `sqlite:${path}` } },
      }
      await site.apply(file)
      expect((await site.sync('verify', 'lake')).out).toContain('all 4 tables are equal')
      expect((await site.plan(file)).out).toBe('no changes\n')
      const copy = new Database(path)
      onTestFinished(() => void copy.close())
      await eventually(() =>
        expect(copy.prepare("SELECT items FROM local WHERE country = 'DE'").all()).toMatchObject([{ items: 100 }]),
      )
    })

    test('a plan checks what applying needs, and nothing is changed', async () => {
      const { from, to } = await site.createDatabases('draft', SHOP)
      await site.postgres.sql('postgres', "CREATE ROLE reader LOGIN PASSWORD 'secret'")
      await site.postgres.sql('draft_out', 'CREATE TABLE taken (id int)')
      const reader = (database: string) => site.urlOf(site.postgres, database, 'reader:secret')
      const cases: [source: string, view: object, message: string][] = [
        [reader('draft'), { query: REVENUE }, 'ALTER ROLE "reader" REPLICATION;'],
        [from, { query: REVENUE, to: reader('draft_out') }, 'reader may not create tables'],
        [from, { query: REVENUE, to: `${to}_missing` }, 'the database does not exist'],
        [from, { query: REVENUE, to }, '--allow-data-loss'],
        [from, { query: `SELECT country, amount ${FROM}`, key: 'country' }, 'Several rows can have the same country'],
        [
          from,
          { query: 'SELECT id\nFROM orders WHERE placed_at > now()' },
          'Line 2 of the query, at "now()": The function now is not supported',
        ],
      ]
      for (const [source, view, message] of cases) {
        const { code, err } = await site.tryApply({ syncs: { draft: { from: source } }, views: { taken: view } })
        expect([code, err]).toEqual([1, expect.stringContaining(message)])
      }
      await site.postgres.sql(
        'draft',
        `ALTER TABLE secrets ENABLE ROW LEVEL SECURITY; CREATE VIEW own AS TABLE secrets; CREATE VIEW hidden AS TABLE secrets;
        CREATE VIEW invoked WITH (security_invoker = on) AS TABLE secrets; ALTER VIEW hidden OWNER TO reader; ALTER VIEW invoked OWNER TO reader`,
      )
      const planOf = (name: string) =>
        site.plan({ syncs: { draft: { from } }, views: { ids: { query: `SELECT id FROM ${name}` } } })
      expect((await planOf('hidden')).err).toContain('policies hide rows from its owner')
      expect([(await planOf('own')).code, (await planOf('invoked')).code]).toEqual([0, 0])
      expect((await site.sync('list')).out).not.toContain('draft')
    })
  },
)
