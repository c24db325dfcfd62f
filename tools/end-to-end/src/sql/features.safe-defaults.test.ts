// @module-tag end-to-end
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, string, topic } from '@ottla/client'
import { findPostgres, startPostgres } from '@ottla/connect-databases/testing'
import {
  BrokerProcess,
  ConnectProcess,
  freePort,
  ottla,
  ottlaConnect,
  ottlaFile,
  RegistryProcess,
  runProgram,
  SqlProcess,
} from '@ottla/rig'
import { avro, RegistryClient } from '@ottla/serdes'
import { expect, test } from 'vitest'

const schema = JSON.stringify({
  type: 'record',
  name: 'Payment',
  fields: [
    { name: 'account', type: 'string' },
    { name: 'cents', type: 'int' },
    { name: 'note', type: ['string', 'null'], default: 'none' },
  ],
})

test.skipIf(findPostgres() === undefined)(
  'Avro reaches a database through SQL exactly, through aborted transactions and kills, with only safe-v1',
  async ({ onTestFinished }) => {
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
    const sqlSettings = {
      'bootstrap.servers': bootstrap,
      'ksql.schema.registry.url': registry.url,
      'state.dir': join(folder, 'state'),
    }
    let sql = await SqlProcess.start(sqlSettings)
    onTestFinished(() => sql.process.kill())
    const client = await connect({ bootstrapServers: bootstrap })
    onTestFinished(() => client.close())

    await client.admin.createTopic({ name: 'payments', partitions: 3 })
    const payments = topic('payments', {
      key: string(),
      value: avro({ registry: new RegistryClient({ urls: [registry.url] }), schema }),
    })
    const producer = client.producer({ transactionalId: 'bank' })
    const committed: { key: string; value: { account: string; cents: number; note: string | null } }[] = []
    let nextId = 0
    const write = async () => {
      for (const ending of ['abort', 'commit'] as const) {
        const records = Array.from({ length: 200 }, () => nextId++).map((id) => ({
          key: `payment-${id}`,
          value: { account: `account-${id % 7}`, cents: (id * 7919) % 10_000, note: id % 3 ? `für ${id}` : null },
        }))
        await producer.begin()
        await Promise.all(records.map((record) => producer.send(payments, record)))
        await producer[ending]()
        if (ending === 'commit') committed.push(...records)
      }
    }
    await write()

    writeFileSync(
      join(folder, 'kafka.yaml'),
      `defaults: safe-v1
sql:
  - |
    CREATE STREAM payments (id STRING KEY) WITH (KAFKA_TOPIC='payments', VALUE_FORMAT='AVRO');
    CREATE STREAM copies WITH (KAFKA_TOPIC='copies') AS SELECT * FROM payments;
    CREATE TABLE totals WITH (KAFKA_TOPIC='totals') AS SELECT account, COUNT(*) n, SUM(cents) cents FROM payments GROUP BY account;
connectors:
  database:
    config:
      connector.class: io.confluent.connect.jdbc.JdbcSinkConnector
      connection.url: ${database.url('postgres')}
      connection.user: ${database.user}
      connection.password: ${database.password}
      topics: payments,copies,totals
      value.converter: AvroConverter
      value.converter.schema.registry.url: ${registry.url}
      insert.mode: upsert
      pk.mode: record_key
      pk.fields: id
      auto.create: true
`,
    )
    const servers = [
      '-b',
      bootstrap,
      '--registry',
      registry.url,
      '--sql-url',
      sql.url,
      '--connect-url',
      `http://${worker.workerId}`,
    ]
    const applied = await runProgram(
      process.execPath,
      [ottlaFile(), 'apply', join(folder, 'kafka.yaml'), '--yes', ...servers],
      { timeoutMs: 120_000 },
    )
    expect(applied).toMatchObject({ code: 0, stderr: 'applied 4 changes\n' })

    const expectExact = async () => {
      const copies = committed.map(({ key, value }) => `${key}|${value.cents}|${value.note ?? 'null'}`)
      const totals = [...new Set(committed.map(({ value }) => value.account))].map((account) => {
        const own = committed.filter(({ value }) => value.account === account)
        return `${account}|${own.length}|${own.reduce((sum, { value }) => sum + value.cents, 0)}`
      })
      for (const [select, rows] of [
        [`SELECT id, cents, coalesce(note, 'null') FROM payments`, copies],
        [`SELECT id, "CENTS", coalesce("NOTE", 'null') FROM copies`, copies],
        ['SELECT id, "N", "CENTS" FROM totals', totals],
      ] as const)
        await expect
          .poll(async () => (await database.sql('postgres', select)).sort(), { timeout: 120_000, interval: 500 })
          .toEqual(rows.sort())
    }
    await expectExact()
    for (let round = 0; round < 5; round++) await write()
    await Promise.all([sql.process.kill(), worker.end('SIGKILL'), broker.kill()])
    await broker.start()
    await write()
    sql = await SqlProcess.start(sqlSettings)
    await worker.start()
    await expectExact()
  },
)
