// @module-tag slow
import { connect, succeeded } from '@ottla/client'
import { expect, onTestFinished, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'
import { PATIENCE, startSqlBroker, TestServer } from '../../testing/test-server.ts'

const JOB = `SET 'ksql.dialect'='flink';
  CREATE TABLE a (K INT, PRIMARY KEY (K) NOT ENFORCED) WITH ('topic'='a');
  CREATE TABLE b WITH ('topic'='b') AS SELECT K FROM a;`
const adviceOf = ({ message }: { message: string }) => /ALTER QUERY.*;/.exec(message)?.[0] ?? ''

test('without transactions, a query runs with a warning until its advice is followed', {
  timeout: 120_000,
}, async () => {
  const broker = await startSqlBroker({
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  })
  onTestFinished(() => broker.stop())
  await using client = await connect({ bootstrapServers: broker.bootstrap })
  const grant = async (principal: string) =>
    succeeded(
      await client.admin.acls.create([
        {
          principal,
          permission: 'allow',
          operation: 'all',
          resourceType: 'transactional-id',
          resourceName: '_confluent-ksql-',
          patternType: 'prefixed',
        },
      ]),
    )
  await grant('User:other')
  await expect.poll(() => client.admin.acls.list(), PATIENCE).toHaveLength(1)
  const server = await TestServer.start(broker)
  onTestFinished(() => server.stop())
  const copy = async (key: number) => {
    await server.execute(`SET 'ksql.dialect'='flink'; INSERT INTO a VALUES (${key});`)
    await expect.poll(() => server.rows('SELECT k FROM results;'), PATIENCE).toContainEqual([key])
  }
  const { warnings } = (await server.execute(JOB)).at(-1)
  expect(warnings).toEqual([{ message: expect.stringContaining('a crash can count rows twice') }])
  await server.execute("CREATE STREAM results (k INT) WITH (KAFKA_TOPIC='b', VALUE_FORMAT='JSON');")
  await copy(1)
  expect((await server.execute('SHOW QUERIES;'))[0].warnings).toEqual(warnings)
  await grant('User:ANONYMOUS')
  await server.execute(adviceOf(warnings[0]))
  await copy(2)
  expect((await server.execute('SHOW QUERIES;'))[0].warnings).toEqual([])
})

test('a replayed query of an earlier release says what it lacks', () =>
  SimulatedService.run(async (sql) => {
    const { commandSequenceNumber: from } = await sql.execute(`SET 'ksql.source.repartition'='auto'; ${JOB}`)
    const topic = '_confluent-ksql-default__command_topic'
    for await (const { key, value } of sql.client.read({ topic, partition: 0, from, until: from + 1 })) {
      const command = JSON.parse(`${Buffer.from(value!)}`)
      command.change.query.settings = { 'ksql.dialect': 'flink' }
      await sql.client.produce(topic, [{ key, value: JSON.stringify(command) }])
    }
    await sql.start('one')
    const { warnings } = await sql.execute('SHOW QUERIES;')
    expect(warnings).toEqual(
      ['rows twice', 'old events', 'other partitioners'].map((text) => ({ message: expect.stringContaining(text) })),
    )
    expect((await sql.execute(`${warnings.map(adviceOf).join(' ')} SHOW QUERIES;`)).warnings).toEqual([warnings[2]])
  }))
