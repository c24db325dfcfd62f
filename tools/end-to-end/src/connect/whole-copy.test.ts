// @module-tag release

/** Copies a database that is being written and migrated to another database and to Iceberg tables, across a kill -9. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findMariadb, findPostgres, startMariadb, startPostgres } from '@ottla/connect-databases/testing'
import { hasTableReaders, TableReader } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'
import { launchLake } from '../tables/lake.ts'

const WITHIN = { timeout: 180_000, interval: 2000 }
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const CONVERTERS = {
  'key.converter': JSON_CONVERTER,
  'key.converter.schemas.enable': 'true',
  'value.converter': JSON_CONVERTER,
  'value.converter.schemas.enable': 'true',
}
const SINK = {
  ...CONVERTERS,
  'topics.regex': 'shop[.]public[.].+',
  'consumer.override.metadata.max.age.ms': '1000',
  'consumer.override.session.timeout.ms': '6000',
  'tables.on.error': 'stop-table',
}

const SCHEMA = `CREATE TABLE customer (id serial PRIMARY KEY, postal_code text, rating text DEFAULT 'G', visits int NOT NULL DEFAULT 0);
  CREATE TABLE film (id serial PRIMARY KEY, plot text, words tsvector, minutes int);
  CREATE TABLE visit_log (customer int);
  CREATE TABLE coupon (id int PRIMARY KEY);
  INSERT INTO customer (postal_code, rating) SELECT 'p' || n, nullif('R', CASE n % 2 WHEN 0 THEN 'R' END) FROM generate_series(1, 5000) n;
  INSERT INTO film (plot, words, minutes) SELECT string_agg(md5(n || '.' || part), ''), 'cat dog', n
    FROM generate_series(1, 50) n, generate_series(1, 200) part GROUP BY n`

const MIGRATIONS = [
  'ALTER TABLE customer RENAME postal_code TO zip',
  `ALTER TABLE customer ADD tier text NOT NULL DEFAULT 'basic'`,
  'ALTER TABLE film ALTER minutes TYPE int USING minutes * 60',
  'CREATE TABLE store (id int PRIMARY KEY, city text); INSERT INTO store SELECT n, md5(n::text) FROM generate_series(1, 99) n',
  'ALTER TABLE customer DROP rating, ADD rating int',
  'ALTER TABLE store ALTER id TYPE text; ALTER TABLE coupon RENAME TO voucher',
]

const changesOf = (round: number) => `INSERT INTO customer DEFAULT VALUES;
  UPDATE customer SET visits = visits + 1 WHERE id % 97 = ${round % 97};
  DELETE FROM customer WHERE id = ${round};
  UPDATE film SET minutes = minutes + 1, id = id + 1000 * ${round % 2} WHERE id % 50 = ${round % 50};
  INSERT INTO visit_log VALUES (1); UPDATE visit_log SET customer = ${round} WHERE customer = ${round % 3}`

test.skipIf(!findPostgres() || !findMariadb() || !hasTableReaders())(
  'every table is right in both kinds of target after migrations under load and a kill -9',
  { timeout: 900_000 },
  async () => {
    const [source, target, reader] = [await startPostgres(), await startMariadb(), await TableReader.start('pyiceberg')]
    const warehouse = mkdtempSync(join(tmpdir(), 'ottla-whole-copy-'))
    const lake = await launchLake(['--override', `iceberg.catalog.warehouse=${warehouse}`])
    onTestFinished(async () => {
      await Promise.all([lake.broker.dispose(), source.stop(), target.stop(), reader.stop()])
      rmSync(warehouse, { recursive: true })
    })
    const sql = (text: string) => source.sql('postgres', text)
    const put = async (name: string, config: object) => {
      const request = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(config) }
      const response = await fetch(`${lake.connectUrl}/connectors/${name}/config`, request)
      expect(response.ok, await response.text()).toBe(true)
    }
    const expectCopies = async () => {
      for (const table of await sql(`SELECT tablename FROM pg_tables WHERE schemaname = 'public'`)) {
        const columns = await sql(`SELECT column_name FROM information_schema.columns WHERE table_name = '${table}'`)
        const query = `SELECT ${columns} FROM ${table}`
        const expected = (await sql(query)).sort()
        expect((await target.sql('copy', query)).sort(), `${table} in MariaDB`).toEqual(expected)
        const rows = await reader.read({ catalog: { uri: lake.uri }, table: `shop.${table}` })
        const lines = rows.map((row) => columns.map((name) => (row[name] === null ? 'NULL' : row[name])).join('|'))
        expect(lines.sort(), `${table} in Iceberg`).toEqual(expected)
      }
    }

    await sql(SCHEMA)
    await target.sql('mysql', 'CREATE DATABASE copy')
    await put('source', {
      ...CONVERTERS,
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      'database.hostname': '127.0.0.1',
      'database.port': String(source.port),
      'database.user': source.user,
      'database.password': source.password,
      'database.dbname': 'postgres',
      'topic.prefix': 'shop',
      'copy.exact': 'true',
      'copy.check.interval.ms': '500',
      'copy.refresh.interval.ms': '1000',
      'skipped.operations': 'none',
      'publication.name': 'shop',
      'publication.autocreate.mode': 'filtered',
      'publish.via.partition.root': 'true',
    })
    await put('database', {
      ...SINK,
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      'connection.url': target.url('copy'),
      'connection.username': target.user,
      'connection.password': target.password,
      'insert.mode': 'upsert',
      'primary.key.mode': 'record_key',
      'delete.enabled': 'true',
      'truncate.enabled': 'true',
      'schema.evolution': 'replace',
      // biome-ignore lint/suspicious/noTemplateCurlyInString: the setting has this placeholder
      'collection.name.format': '${table}',
    })
    await put('tables', {
      ...SINK,
      'connector.class': 'IcebergSink',
      'iceberg.catalog.warehouse': warehouse,
      'iceberg.control.commit.interval-ms': '1000',
      'tables.mode': 'upsert',
      'tables.namespace': 'shop',
      'tables.topic.prefixes': 'shop.public.',
    })
    await expect.poll(() => expectCopies().then(() => true), WITHIN).toBe(true)

    let round = 0
    const write = async () => {
      for (const end = round + 30; round < end; round += 1) await sql(changesOf(round))
    }
    for (const [index, migration] of MIGRATIONS.entries()) {
      await Promise.all([write(), sql(migration)])
      if (index === 2) await Promise.all([write(), lake.broker.kill().then(() => lake.broker.start())])
    }
    await write()
    await expect.poll(() => expectCopies().then(() => true), WITHIN).toBe(true)
    expect(await (await fetch(`${lake.connectUrl}/gaps`)).json()).toEqual({ gaps: [] })
  },
)
