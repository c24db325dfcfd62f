// @module-tag end-to-end
import { join } from 'node:path'
import { connect } from '@ottla/client'
import { findPostgres, startPostgres } from '@ottla/connect-databases/testing'
import {
  BrokerProcess,
  ConnectProcess,
  freePort,
  ottla,
  ottlaConnect,
  RegistryProcess,
  SqlProcess,
  workspaceFolder,
} from '@ottla/rig'
import { readCodeBlocks } from '@ottla/rig/code-blocks'
import { expect, test } from 'vitest'

const CONVERTERS = { 'debezium-json': 'JsonConverter', 'debezium-avro-confluent': 'AvroConverter' }

test.skipIf(findPostgres() === undefined).for(Object.entries(CONVERTERS))(
  "the manual's join of captured tables in %s equals PostgreSQL's own result, through a kill",
  { tags: 'long' },
  async ([format, converter], { onTestFinished }) => {
    const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
    onTestFinished(() => broker.dispose())
    const { bootstrap, folder } = broker
    const database = await startPostgres()
    onTestFinished(() => database.stop())
    const registry = new RegistryProcess(bootstrap, await freePort())
    await registry.start()
    onTestFinished(() => registry.kill())
    const worker = await ConnectProcess.prepare(ottlaConnect(), { bootstrap, folder, groupId: 'connect' })
    await worker.start()
    onTestFinished(() => worker.end('SIGKILL'))
    const settings = {
      'bootstrap.servers': bootstrap,
      'ksql.schema.registry.url': registry.url,
      'state.dir': join(folder, 'state'),
    }
    let sql = await SqlProcess.start(settings)
    onTestFinished(() => sql.process.kill())
    const client = await connect({ bootstrapServers: bootstrap })
    onTestFinished(() => client.close())
    for (const [name, partitions] of Object.entries({
      'shop.public.customers': 2,
      'shop.public.orders': 3,
      revenue: 1,
    }))
      await client.admin.createTopic({ name, partitions })

    // The registry would reject the later change to a decimal of variable scale.
    const amountType = converter === 'AvroConverter' ? 'numeric' : 'numeric(10, 2)'
    const run = (text: string) => database.sql('postgres', text)
    await run(`
      CREATE TABLE customers (id bigint PRIMARY KEY, country text NOT NULL);
      CREATE TABLE orders (id bigint PRIMARY KEY, customer_id bigint, amount ${amountType} NOT NULL, placed_at timestamptz NOT NULL);
      INSERT INTO customers SELECT n, chr(65 + n % 9) FROM generate_series(1, 60) n;
      INSERT INTO orders SELECT n, n % 70, n * 1.37 - 500, '1990-06-01 12:00:00.123456Z'::timestamptz + n * interval '6 days' FROM generate_series(1, 2000) n`)
    const { code } = readCodeBlocks(workspaceFolder(), (page) => page === 'docs/sql/flink-joins.md')[0]!
    await sql.execute(code.replaceAll('debezium-json', format))
    await worker.put('shop', {
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      'database.hostname': '127.0.0.1',
      'database.port': `${database.port}`,
      'database.dbname': 'postgres',
      'database.user': database.user,
      'database.password': database.password,
      'topic.prefix': 'shop',
      'key.converter': 'JsonConverter',
      'value.converter': converter,
      ...(converter === 'AvroConverter' && { 'value.converter.schema.registry.url': registry.url }),
    })

    const readResult = async () => {
      const rows = new Map<string, unknown>()
      const range = {
        topic: 'revenue',
        partition: 0,
        from: 'earliest',
        until: 'end',
        isolation: 'read-committed',
      } as const
      for await (const { key, value } of client.read(range))
        rows.set(String(key), value && JSON.parse(Buffer.from(value).toString()))
      return new Set([...rows.values()].filter(Boolean))
    }
    const expectExact = async () => {
      const rows = await run(`SELECT to_json(r)::text FROM (
        SELECT country, COUNT(o.id) AS orders, SUM(amount) AS total, MAX(EXTRACT(YEAR FROM placed_at)) AS last_year
        FROM customers c LEFT JOIN orders o ON o.customer_id = c.id GROUP BY country) r`)
      await expect
        .poll(readResult, { timeout: 120_000, interval: 500 })
        .toEqual(new Set(rows.map((row) => JSON.parse(row))))
    }
    await expectExact()
    await run(
      'UPDATE orders SET customer_id = id % 50, amount = amount + 1 WHERE id % 3 = 0; DELETE FROM orders WHERE id > 1500',
    )
    await Promise.all([sql.process.kill(), worker.end('SIGKILL')])
    await run(`UPDATE customers SET country = 'Z', id = id + 100 WHERE country = 'A'; DELETE FROM customers WHERE id < 5;
      ALTER TABLE orders ALTER amount TYPE numeric; UPDATE orders SET amount = 2.5 WHERE id < 100`)
    sql = await SqlProcess.start(settings)
    await worker.start()
    await expectExact()
  },
)
