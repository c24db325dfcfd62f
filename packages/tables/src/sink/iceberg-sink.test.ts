import { SimulatedBroker } from '@ottla/broker/testing'
import { Client } from '@ottla/client'
import { RemoteStorageError } from '@ottla/tiered-storage'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { FileWriter } from '../parquet/file-writer.ts'
import { rewriteAsOtherWriter } from '../testing/other-writer.ts'
import { SinkScene } from '../testing/sink-scene.ts'
import { icebergSink } from './iceberg-sink.ts'

const APACHE = { 'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector' }
const NAME = { namespace: ['default'], name: 'orders' }
const UNCHANGED = '__debezium_unavailable_value'
const event = (op: string, id: number, row: object = {}) => [
  { id },
  { op, source: {}, before: op === 'd' ? { id } : null, after: op === 'd' ? null : { id, ...row } },
]
const truncate = { op: 't', source: {} }
const deleteBefore = ({ client }: SinkScene, offset: number) =>
  client.admin.topics.deleteRecords([{ topic: 'orders', partition: 0, offset }])

function scenario(title: string, ...[play, topic]: Parameters<typeof SinkScene.run>): void {
  it(title, () => SinkScene.run(play, topic))
}

describe('appends', () => {
  scenario('are partitioned by a time in JSON, even if the first record has none', async (scene) => {
    await scene.send(null, { paid: { at: '1970-01-01T00:00:01Z' } }, { paid: { at: '1970-01-02' } })
    await scene.start({ 'iceberg.tables.default-partition-by': 'day(paid.at)' })
    expect(await scene.rows()).toMatchObject([{ paid: null }, { paid: { at: 1e6 } }, { paid: { at: 86_400e6 } }])
  })

  scenario("show a topic's history with its metadata before the first interval has passed", async (scene) => {
    await scene.client.produce('orders', [
      {
        key: 'a',
        value: '{"id":9007199254740993}',
        timestampMs: 1_700_000_000_123,
        headers: [{ key: 'trace', value: '1.50' }],
      },
      { key: Uint8Array.of(0xff), value: null },
    ])
    await scene.start({ 'iceberg.control.commit.interval-ms': '600000' })
    const headers = [{ key: 'trace', value: Buffer.from('1.50') }]
    expect(await scene.rows()).toMatchObject([
      {
        id: 9007199254740993n,
        _kafka: {
          topic: 'orders',
          partition: 0,
          offset: 0,
          timestamp: 1_700_000_000_123_000,
          key: Buffer.from('a'),
          headers,
        },
      },
      { id: null, _kafka: { offset: 1, key: Buffer.of(0xff) } },
    ])
    await scene.send({ id: 2, note: 'new' })
    expect(await scene.rows()).toHaveLength(2)
    await scene.stop()
    expect((await scene.rows()).map(({ note }) => note)).toEqual([null, null, 'new'])
  })

  scenario('skip aborted records, and see no gap when retention deletes transaction markers', async (scene) => {
    await scene.start()
    const producer = scene.client.producer({ transactionalId: 'shop' })
    await producer.transaction((transaction) => transaction.send('orders', { value: '{"id":1}' }))
    await producer.begin()
    await producer.send('orders', { value: '{"id":2}' })
    await scene.settle()
    await producer.abort()
    await scene.settle()
    expect(scene.progress.topics[0]!.offsets).toEqual({ 0: 4 })
    await scene.stop()
    await deleteBefore(scene, 4)
    await scene.start()
    await scene.send({ id: 3 })
    expect(await scene.ids()).toEqual([1, 3])
  })

  scenario('are routed by a pattern, and go to the configured branch', async (scene) => {
    await scene.send(
      { id: 1, to: { region: 'eu' } },
      { id: 2, to: { region: 'us' } },
      { id: 3, to: { region: 'europe' } },
    )
    await scene.start({
      'iceberg.tables': 'db.eu,db.all',
      'iceberg.tables.route-field': 'to.region',
      'iceberg.table.db.eu.route-regex': 'eu',
      'iceberg.table.db.all.route-regex': 'eu|us',
      'iceberg.table.db.all.commit-branch': 'audit',
    })
    expect([await scene.ids('db.eu'), await scene.ids('db.all'), await scene.ids('db.all', 'audit')]).toEqual([
      [1],
      [],
      [1, 2],
    ])
  })

  scenario('go to the tables that the records name, once even if the group has lost its offsets', async (scene) => {
    const settings = {
      'iceberg.tables.dynamic-enabled': 'true',
      'iceberg.tables.route-field': 'to',
      'tables.on.error': 'table',
    }
    await scene.send({ id: 1, to: 'db.A' }, { id: 2, to: 'db.b' }, { id: 3, to: '../x' }, { id: 4 })
    await scene.start(settings)
    await scene.start({ ...settings, 'consumer.override.group.id': 'other' })
    await scene.send({ id: 5, to: 'db.a' })
    expect([await scene.ids('db.a'), await scene.ids('db.b')]).toEqual([[1, 5], [2]])
    expect(await scene.rows('default.orders_dlq')).toHaveLength(2)
  })

  scenario("have Apache's defaults under its class name, and continue at the group's offsets", async (scene) => {
    await scene.send({ id: 1 })
    await scene.start({ 'iceberg.tables': 'db.earlier' })
    await scene.start(APACHE)
    expect(scene.failure).toContain('the table default.orders does not exist')
    await scene.start({ ...APACHE, 'iceberg.tables.auto-create-enabled': 'true' })
    await scene.send({ id: 2 }, null, { id: 3, extra: true })
    expect(await scene.rows()).toEqual([{ id: 2 }, { id: 3 }])
  })
})

describe('upserts', () => {
  it('take no transaction marker for a lost tombstone, however long they have lagged', { tags: 'slow' }, () =>
    SinkScene.run(
      async (scene) => {
        const producer = scene.client.producer({ transactionalId: 'shop' })
        const writeWhileStopped = async (id: number, stoppedMs: number) => {
          await scene.stop()
          // To a consumer, a transaction marker looks like a removed tombstone.
          await producer.transaction((transaction) =>
            transaction.send('orders', { key: String(id), value: `{"id":${id}}` }),
          )
          await scene.world.sleep(stoppedMs)
          await scene.start()
        }
        await scene.start()
        await scene.send(['1', { id: 1 }])
        await scene.world.sleep(80_000)
        await writeWhileStopped(2, 1000)
        await writeWhileStopped(3, 80_000)
        expect([scene.failure, await scene.ids(), scene.progress.gaps]).toEqual([undefined, [1, 2, 3], undefined])
      },
      { configs: { 'cleanup.policy': 'compact', 'delete.retention.ms': '70000' } },
    ),
  )

  scenario(
    'delete the key of a tombstone from every routed table',
    async (scene) => {
      await scene.start({
        'iceberg.tables': 'db.eu',
        'iceberg.tables.route-field': 'to',
        'iceberg.table.db.eu.route-regex': 'eu',
      })
      await scene.send(['a', { id: 1, to: 'eu' }], ['b', { id: 2, to: 'eu' }], ['a', null])
      expect(await scene.ids('db.eu')).toEqual([2])
    },
    { configs: { 'cleanup.policy': 'compact' } },
  )

  scenario(
    'keep the last row of each key of a compacted topic, even if its partition changes',
    async (scene) => {
      await scene.send(['x', null], ['a', { id: 1 }], ['b', { id: 2 }], ['a', { id: 3 }], ['c', { id: 4 }])
      await scene.start({ 'iceberg.tables.default-partition-by': 'truncate(id, 5)' })
      expect(await scene.ids()).toEqual([2, 3, 4])
      await rewriteAsOtherWriter(scene.warehouse, 'default.orders', { platform: scene.platform, expires: true })
      await scene.send(['a', { id: 7 }], ['b', null])
      expect(await scene.ids()).toEqual([4, 7])
      await scene.start({ 'tables.mode': 'append' })
      expect(scene.failure).toContain('was written with tables.mode=upsert')
    },
    { configs: { 'cleanup.policy': 'compact' } },
  )

  scenario('apply change events, and keep the large values that an update leaves out', async (scene) => {
    await scene.start()
    await scene.send(
      event('r', 1, { body: 'one' }),
      event('c', 2, { body: 'two' }),
      event('u', 2, { body: UNCHANGED }),
      event('c', 3),
    )
    await scene.send(
      event('u', 1, { body: UNCHANGED, n: 1 }),
      event('u', 1, { body: UNCHANGED, n: 2 }),
      event('d', 3),
      [{ id: 3 }, null],
    )
    expect((await scene.rows()).sort((one, other) => Number(other.id) - Number(one.id))).toMatchObject([
      { id: 2, body: 'two' },
      { id: 1, body: 'one', n: 2 },
    ])
    expect(scene.progress.gaps).toBeUndefined()
    await scene.send(event('c', 4), truncate, event('c', 1, { body: UNCHANGED }))
    expect(scene.failure).toContain('neither in their change event')
    await scene.start({ 'tables.on.gap': 'continue' })
    expect(await scene.rows()).toMatchObject([{ id: 1, body: null }])
    expect(scene.progress.gaps![0]!.message).toContain('1 rows lack')
  })

  scenario(
    'reject a truncate event if the topic has several partitions',
    async (scene) => {
      await scene.start()
      await scene.send(event('c', 1))
      await scene.send(truncate)
      expect(scene.failure).toContain('a truncate event has no order')
    },
    { partitions: 2 },
  )

  scenario('use ID columns, and find them in the key of a tombstone', async (scene) => {
    await scene.start({
      'iceberg.tables.default-id-columns': 'id',
      'tables.metadata.column': '',
      'key.converter': 'ByteArrayConverter',
    })
    await scene.send({ id: 1, n: 1 }, { id: 2, n: 1 })
    await scene.send({ id: 1, n: 2 }, ['2', null], { n: 3 })
    expect(await scene.rows()).toEqual([{ id: 1, n: 2 }])
    expect(scene.failure).toContain('an upsert needs a key, but id is null')
  })
})

describe('a record that cannot be written', () => {
  const values = [{ id: 1 }, { id: 'secret', extra: 1 }, '{"id":', { id: 4 }]

  scenario('stops the table after the records before it, or goes to the dead-letter table', async (scene) => {
    await scene.send(...values)
    await scene.start()
    expect(scene.failure).toContain("orders-0, offset 1: the long column id cannot hold the record's string value")
    expect(await scene.ids()).toEqual([1])
    await scene.start({ 'tables.on.error': 'table' })
    expect(await scene.ids()).toEqual([1, 4])
    expect((await scene.rows())[0]).not.toHaveProperty('extra')
    expect(await scene.rows('default.orders_dlq')).toMatchObject([
      { error: expect.stringContaining('the long column id'), _kafka: { offset: 1 } },
      { value: Buffer.from('{"id":'), _kafka: { offset: 2 } },
    ])
    expect(scene.progress).toMatchObject({
      rejectedCount: 2,
      lastRejection: { message: expect.stringContaining('offset 2') },
    })
  })

  scenario('goes to the dead letter topic with the stage that failed', async (scene) => {
    await scene.send(...values)
    await scene.start({
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'dead',
      'errors.deadletterqueue.context.headers.enable': 'true',
    })
    const stages = []
    for await (const { headers } of scene.client.read({ topic: 'dead', partition: 0, from: 0, until: 'end' }))
      stages.push(Buffer.from(headers.find(({ key }) => key.endsWith('.stage'))!.value!).toString())
    expect(stages).toEqual(['TASK_PUT', 'VALUE_CONVERTER'])
    expect(await scene.ids()).toEqual([1, 4])
  })
})

describe('the position', () => {
  it('follows a linked topic through its promotion', { tags: 'slow' }, () =>
    SinkScene.run(async (scene) => {
      await (
        await SimulatedBroker.prepare(scene.world, { name: 'source', clusterId: 'c291cmNlLWNsdXN0ZXItMQ' })
      ).start()
      const source = new Client({ bootstrapServers: 'source:9092', platform: scene.platform })
      await source.produce('linked', [{ value: '{"id":1}' }])
      await scene.client.admin.links.create({ name: 'link', source: 'source:9092', topics: ['linked'] })
      await scene.settle()
      await scene.start({ topics: 'linked', 'iceberg.tables': 'default.orders' })
      await source.produce('linked', [{ value: '{"id":2}' }])
      await scene.client.admin.links.promote('link')
      await scene.client.produce('linked', [{ value: '{"id":3}' }])
      await scene.settle()
      expect([await scene.ids(), scene.failure, scene.progress.gaps]).toEqual([[1, 2, 3], undefined, undefined])
    }),
  )

  scenario('survives a lost commit response', async (scene) => {
    let losses = 2
    scene.intercept = async (step, request) => {
      const response = await request()
      if (step === 'commit' && losses-- > 0) throw new Error('timed out')
      return response
    }
    await scene.start()
    for (const id of [1, 2, 3]) await scene.send({ id })
    expect(await scene.ids()).toEqual([1, 2, 3])
  })

  scenario('stops the table if retention overtakes a running task', async (scene) => {
    await scene.start()
    await scene.send({ id: 0 })
    await scene.herder.setTargetState('sink', 'PAUSED')
    await scene.settle()
    await scene.send({ id: 1 }, { id: 2 }, { id: 3 })
    await deleteBefore(scene, 3)
    await scene.herder.setTargetState('sink', 'STARTED')
    await scene.settle()
    expect(scene.failure).toContain('offsets 1 to 2 of orders-0 were deleted before they were read')
    await scene.start({ 'tables.on.gap': 'continue' })
    expect(await scene.ids()).toEqual([0, 3])
    expect(scene.progress.gaps).toHaveLength(1)
  })

  for (const [onGap, ids] of [
    ['continue', [1, 2, 3]],
    ['keep-offsets', [1, 3]],
  ] as const)
    scenario(`stops the table at a re-created topic, until it is told to ${onGap}`, async (scene) => {
      await scene.start()
      await scene.send({ id: 1 })
      await scene.client.admin.topics.delete(['orders'])
      await scene.client.admin.topics.create([{ name: 'orders', partitions: 1 }])
      await scene.send({ id: 2 }, { id: 3 })
      expect(scene.failure).toContain('the topic orders was deleted and created again')
      await scene.start({ 'tables.on.gap': onGap })
      expect(await scene.ids()).toEqual(ids)
    })

  scenario('follows a table that is rolled back or dropped', async (scene) => {
    await scene.start()
    await scene.send({ id: 1 })
    const ref = scene.warehouse.tables.get('default.orders')!.refs!.main!
    await scene.send({ id: 2 })
    await scene.warehouse.commitTable(NAME, {
      requirements: [],
      updates: [{ action: 'set-snapshot-ref', 'ref-name': 'main', ...ref }],
    })
    await scene.settle()
    expect(await scene.ids()).toEqual([1, 2])
    scene.warehouse.tables.clear()
    await scene.settle()
    expect(await scene.ids()).toEqual([1, 2])
  })

  scenario('stays if the store denies access, which stops the task', async (scene) => {
    scene.intercept = (step, request) =>
      step === 'write data' ? Promise.reject(new RemoteStorageError('denied', 'access denied')) : request()
    await scene.start()
    await scene.send({ id: 1 })
    expect(scene.failure).toContain('access denied')
    expect(scene.progress.topics[0]!.offsets).toEqual({ 0: 0 })
  })

  it("cannot be set through Connect's offsets", () =>
    expect(icebergSink.alterOffsets!({}, [{ topic: 'orders', partition: 0, offset: 5 }])).rejects.toThrow(
      'stored in the tables',
    ))
})

it.each([
  ['iceberg.tables', 'a/b'],
  ['iceberg.tables.route-field', 'kind'],
  ['iceberg.tables.dynamic-enabled', 'true'],
  ['iceberg.tables.default-partition-by', 'bucket(id, 0)'],
  ['iceberg.tables.upsert-mode-enabled', 'true'],
  ['iceberg.tables.write-props.write.format.default', 'orc'],
  ['iceberg.table.db.a.route-regex', 'a'],
  ['tables.on.error', 'topic'],
  ['consumer.override.isolation.level', 'read_uncommitted'],
])('rejects %s=%s', async (name, value) => {
  expect(
    Object.keys(await icebergSink.validate!({ 'iceberg.catalog.warehouse': '/warehouse', [name]: value })),
  ).toEqual([name])
})

describe('large integers in JSON', () => {
  const DETECTING = { 'value.converter': 'DetectingConverter' }

  scenario('get a column that keeps every digit', async (scene) => {
    await scene.send('{"hash":1,"n":9007199254740993}', '{"hash":18446744073709551615,"n":1.5}')
    await scene.start(DETECTING)
    expect(await scene.rows()).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ hash: 1, n: 9007199254740993n }),
        expect.objectContaining({ hash: 18446744073709551615n, n_double: 1.5 }),
      ]),
    )
  })

  scenario('do not wrap around in a long column', async (scene) => {
    await scene.send({ id: 1 })
    await scene.start(DETECTING)
    await scene.send('{"id":9223372036854775808}')
    expect(scene.failure).toContain('the long column id cannot hold')
  })
})

describe('mistakes in the settings', () => {
  const dead = { 'tables.on.error': 'table' }
  const ordinary = { ...dead, 'iceberg.tables': 'default.orders_dlq', 'tables.mode': 'upsert' }

  it.each([
    [ordinary, dead],
    [dead, ordinary],
  ])('never mix dead letters and rows in one table (%#)', (first, second) =>
    SinkScene.run(async (scene) => {
      await scene.send(['a', { id: 'a' }], ['b', '{'])
      await scene.start(first)
      await scene.stop()
      await scene.start(second)
      expect(await scene.ids('default.orders_dlq')).toHaveLength(1)
      expect(scene.failure).toContain('both dead letters and')
    }),
  )

  scenario('include a misspelled name', async (scene) => {
    await expect(scene.start({ 'tables.on.gaps': 'continue' })).rejects.toThrow('tables.on.gaps is unknown')
  })
})

it.each([
  ['a commit', 1],
  ['a compaction', 10],
])('fails the task, and keeps the table, if %s loses a row', { tags: 'slow' }, (_, fileCount) =>
  SinkScene.run(async (scene) => {
    const { write } = FileWriter.prototype
    const spy = vi.spyOn(FileWriter.prototype, 'write').mockImplementation(function (
      this: FileWriter,
      buffer,
      positions,
    ) {
      return write.call(this, buffer, positions.slice(0, 1))
    })
    onTestFinished(() => spy.mockRestore())
    await scene.start({ 'tables.on.error': 'table' })
    const ids = Array.from({ length: fileCount }, (_, id) => id)
    for (const id of ids) await scene.send({ id })
    await scene.send({ id: 20 }, { id: 21 })
    expect(scene.failure).toContain(fileCount === 1 ? 'the rows of its buffer' : 'the live rows of its inputs')
    expect(scene.world.log.errors()).not.toEqual([])
    expect([await scene.ids(), scene.warehouse.tables.size]).toEqual([ids, 1])
    expect(await scene.client.admin.groups.committed('connect-sink')).toMatchObject([{ offset: fileCount }])
  }),
)
