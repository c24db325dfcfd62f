import { succeeded } from '@ottla/client'
import { expect, test } from 'vitest'
import { SimulatedService } from '../../testing/simulated-service.ts'

const { run } = SimulatedService
const TOPIC = '_confluent-ksql-default__command_topic'

test.each([
  ['not JSON', 'is corrupt'],
  ['{"commandId":"a"}', 'no version or no id'],
  ['{"version":1}', 'no version or no id'],
  ['{"version":1,"commandId":"a","change":{}}', 'unknown kind'],
  ['{"version":99}', 'from a newer release'],
  ['{"originalProperties":{}}', 'written by ksqlDB'],
])('a server stops at the command %s, until the operator skips it', (value, problem) =>
  run(async (sql) => {
    const later = JSON.stringify({ version: 1, commandId: 'b', change: { kind: 'dropSource', name: 'S' } })
    const [bad] = await sql.client.produce(TOPIC, [{ value }, { value: later }])
    expect(await sql.attempt('CREATE TYPE p AS INT;')).toMatch(
      new RegExp(`^50300 .*offset ${bad!.offset} .*${problem}`),
    )
    expect(await sql.attempt('SHOW TYPES;', { commandSequenceNumber: bad!.offset })).toMatch(
      new RegExp(`^50301 .*${problem}`),
    )
    expect([sql.service.status, await sql.execute('SHOW STREAMS;'), await sql.service.checkHealth()]).toMatchObject([
      'DEGRADED',
      { streams: [{}] },
      { isHealthy: false, details: { commandRunner: { isHealthy: false } } },
    ])
    await sql.start('one', { 'ksql.commands.skip.offsets': `${bad!.offset}` })
    expect([sql.service.status, await sql.execute('SHOW STREAMS;')]).toMatchObject(['RUNNING', { streams: [] }])
  }),
)

test('the command topic keeps its records, and a server notices if it was changed', () =>
  run(
    async (sql) => {
      const { admin } = sql.client
      const [described] = succeeded(await admin.configs.describe([{ type: 'topic', name: TOPIC }]))
      expect(Object.fromEntries(described!.settings.map(({ name, value }) => [name, value]))).toMatchObject({
        'retention.ms': '-1',
        'max.message.bytes': '16777216',
        'min.insync.replicas': '2',
      })
      await admin.topics.deleteRecords([{ topic: TOPIC, partition: 0, offset: 1 }])
      await sql.start('one')
      expect(sql.service.problem).toContain('before offset 1 were deleted')
      await admin.createTopic({ name: '_confluent-ksql-wide_command_topic', partitions: 2 })
      await expect(sql.start('one', { 'ksql.service.id': 'wide' })).rejects.toMatchObject({ kind: 'serverError' })
    },
    { 'ksql.internal.topic.min.insync.replicas': '2' },
  ))

test('a request waits for the command in its sequence number', () =>
  run(async (sql) => {
    expect(await sql.attempt('SHOW TYPES;', { commandSequenceNumber: 2 })).toMatch(/^50301 .*Try again/)
    const waiting = sql.execute('SHOW TYPES;', { commandSequenceNumber: 2 })
    await sql.world.sleep(3000)
    expect(await sql.execute('CREATE TYPE p AS INT;')).toMatchObject({
      commandSequenceNumber: 2,
      commandStatus: { queryId: null },
    })
    expect(await waiting).toHaveProperty('types.P')
  }))

test('a server lists what it knows during an outage, and writes a command after it', () =>
  run(async (sql) => {
    expect(await sql.service.checkHealth()).toMatchObject({ isHealthy: true, serverState: 'READY' })
    await sql.broker.stop()
    expect(await sql.service.checkHealth()).toMatchObject({
      isHealthy: false,
      details: { kafka: { isHealthy: false } },
    })
    const dropping = sql.execute('DROP STREAM s;')
    expect((await sql.execute('SHOW STREAMS;')).streams).toHaveLength(1)
    await sql.broker.start()
    await dropping
    await sql.service.stop()
    expect(await sql.service.checkHealth()).toMatchObject({ isHealthy: false, serverState: 'TERMINATING' })
    expect(await sql.attempt('SHOW TYPES;')).toMatch(/^50303/)
  }))

test('terminating a service deletes only the sink topics that match, and their schemas', () =>
  run(async (sql) => {
    await sql.execute(
      "CREATE STREAM a WITH (VALUE_FORMAT='AVRO') AS SELECT * FROM s; CREATE STREAM b AS SELECT * FROM s;",
    )
    const push = sql.query('SELECT * FROM s EMIT CHANGES;')
    await sql.world.sleep(1000)
    const { service } = sql
    await expect(service.terminate(['('], service.ownCaller)).rejects.toMatchObject({ kind: 'badRequest' })
    expect(await service.terminate(['A', 's'], service.ownCaller)).toMatchObject({
      statementText: 'TERMINATE CLUSTER;',
      commandId: 'terminate/CLUSTER/execute',
      commandSequenceNumber: 6,
      warnings: [],
    })
    expect(
      (await sql.client.admin.topics.list())
        .map(({ name }) => name)
        .filter((name) => !name.startsWith('__'))
        .sort(),
    ).toEqual(['B', 's'])
    expect([await sql.registry.request('GET', '/subjects'), await sql.client.admin.groups.list()]).toEqual([[], []])
    expect(await service.checkHealth()).toMatchObject({ isHealthy: false, serverState: 'TERMINATED' })
    expect([await sql.attempt('SHOW TYPES;'), await push].join()).toMatch(/^50303.*,40001 .*S was dropped/)
  }))

test('a server does not start with settings or a file that it cannot run', () =>
  run(async (sql) => {
    for (const given of [
      { 'poll.ms': '0' },
      { 'ksql.service.id': 'new', 'ksql.logging.processing.stream.auto.create': 'true' },
    ])
      await expect(sql.start('one', given)).rejects.toMatchObject({ code: 'invalid-property' })
    await expect(sql.start('one', {}, {}, { statements: 'CREATE TYPE p AS INT;' })).rejects.toMatchObject({
      code: 'unsupported',
    })
    await expect(
      sql.start('one', {}, {}, { statements: "DEFINE a='1';\nDROP TYPE IF EXISTS p;" }),
    ).rejects.toMatchObject({ cause: { code: 'unsupported', position: { line: 2 } } })
  }))

test('a running server keeps applying commands after its command topic gains partitions', () =>
  run(async (sql) => {
    await sql.start('one', {}, { client: sql.client })
    succeeded(await sql.client.admin.topics.createPartitions([{ topic: TOPIC, count: 7 }]))
    await sql.client.topic(TOPIC, { fresh: true })
    await sql.execute('CREATE TYPE p AS INT;')
    expect(await sql.execute('SHOW TYPES;')).toHaveProperty('types.P')
  }))
