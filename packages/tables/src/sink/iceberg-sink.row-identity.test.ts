import { describe, expect, it } from 'vitest'
import { SinkScene } from '../testing/sink-scene.ts'

const COMPACTED = { configs: { 'cleanup.policy': 'compact' } }
const LISTED = {
  'iceberg.tables': 'db.eu,db.us',
  'iceberg.tables.route-field': 'to',
  'iceberg.table.db.eu.route-regex': 'eu',
  'iceberg.table.db.us.route-regex': 'us',
}
const ROUTES = { ...LISTED, 'tables.on.route.change': 'move' }
const DYNAMIC = { 'iceberg.tables.dynamic-enabled': 'true', 'iceberg.tables.route-field': 'to' }
const JSON_KEYS = { 'key.converter': 'JsonConverter', 'key.converter.schemas.enable': 'false' }

const row = (id: number, to: string) => [{ id }, { id, to }]
const event = (op: string, id: number, to: string, note?: string) => [
  { id },
  { op, source: { connector: 'mysql', table: 'sales' }, [op === 'd' ? 'before' : 'after']: { id, to, note } },
]
const change = (op: string, table: string, id: number) => [
  { id },
  { op, source: { connector: 'mysql', table }, [op === 'd' ? 'before' : 'after']: { id } },
]
const BY_NEW_ROW = { ...ROUTES, 'iceberg.tables.route-field': 'after.to' }
const readRoutes = async (scene: SinkScene) => [await scene.ids('db.eu'), await scene.ids('db.us')]
const readTrace = (scene: SinkScene) => scene.herder.status('sink')!.tasks[0]!.trace

describe('routed upserts', { tags: 'slow' }, () => {
  it('move a row whose route changes, also after a restart', () =>
    SinkScene.run(async (scene) => {
      await scene.start(ROUTES)
      await scene.send(row(1, 'eu'), row(2, 'eu'), row(3, 'eu'))
      await scene.stop()
      await scene.send(row(1, 'us'), row(2, 'asia'), row(3, 'us'), row(3, 'eu'), row(4, 'eu'), row(4, 'us'))
      await scene.start(ROUTES)
      expect(await readRoutes(scene)).toEqual([[3], [1, 4]])
    }, COMPACTED))

  it.each<[Record<string, string>, unknown]>([
    [{}, expect.stringContaining('tables.on.route.change')],
    [{ 'tables.on.route.change': 'keep' }, undefined],
  ])('delete no row unless asked to: %j', (settings, trace) =>
    SinkScene.run(async (scene) => {
      await scene.start({ ...LISTED, ...settings })
      await scene.send(row(1, 'eu'), row(1, 'us'))
      expect([await readRoutes(scene), readTrace(scene)]).toEqual([[[1], [1]], trace])
    }, COMPACTED),
  )

  it('move the row of a change event', () =>
    SinkScene.run(async (scene) => {
      await scene.start({ ...ROUTES, 'iceberg.tables.route-field': 'after.to' })
      await scene.send(event('c', 1, 'eu'), event('c', 2, 'eu'), event('u', 1, 'us'))
      expect(await readRoutes(scene)).toEqual([[2], [1]])
    }))

  it('apply a delete event, which has no route field, to the rows of its topic', () =>
    SinkScene.run(async (scene) => {
      const [key, value] = event('c', 1, 'us').map((part) => JSON.stringify(part))
      await scene.client.admin.topics.create([{ name: 'users', partitions: 1 }])
      await scene.client.produce('users', [{ key: key!, value: value! }])
      await scene.start({ ...BY_NEW_ROW, topics: 'orders,users' })
      await scene.send(event('c', 1, 'eu'), event('c', 2, 'eu'), event('d', 1, ''), [{ id: 9 }, null])
      expect([await readRoutes(scene), readTrace(scene)]).toEqual([[[2], [1]], undefined])
    }))

  it.each([true, false])('take no large value from a row that has moved away (committed: %s)', (isCommitted) =>
    SinkScene.run(async (scene) => {
      const unchanged = (id: number) => event('u', id, 'eu', '__debezium_unavailable_value')
      const insert = event('c', 1, 'eu', 'old')
      await scene.start(BY_NEW_ROW)
      await scene.send(event('c', 3, 'eu', 'a'), event('c', 2, 'us', 'a'), event('u', 2, 'eu', 'b'), unchanged(2))
      if (isCommitted) await scene.send(insert)
      expect(await scene.rows('db.eu')).toContainEqual(expect.objectContaining({ id: 2, note: 'b' }))
      await scene.send(...(isCommitted ? [] : [insert]), event('u', 1, 'us', 'new'), unchanged(1))
      expect(String(scene.failure)).toContain('1 rows lack a large value')
    }),
  )

  it('report a tombstone from another topic without the metadata column', () =>
    SinkScene.run(async (scene) => {
      await scene.client.admin.topics.create([{ name: 'users', partitions: 1 }])
      await scene.client.produce('users', [{ key: '{"id":1}', value: '{"id":1,"to":"us"}' }])
      await scene.start({
        ...LISTED,
        topics: 'orders,users',
        'iceberg.tables.default-id-columns': 'id',
        'tables.metadata.column': '',
        'task.on.gap': 'stop',
      })
      await scene.send([{ id: 1 }, null])
      expect([scene.failure, readTrace(scene)]).toEqual([undefined, expect.stringContaining('rows from other topics')])
    }))

  it("apply a delete event's tombstone only to the tables of its source table", () =>
    SinkScene.run(async (scene) => {
      await scene.start({
        ...LISTED,
        topics: '',
        'topics.regex': 'orders',
        'iceberg.tables.route-field': 'source.table',
        'iceberg.tables.default-id-columns': 'id',
        'tables.metadata.column': '',
      })
      await scene.send(...[1, 2, 3].flatMap((id) => [change('c', 'eu', id), change('c', 'us', id)]))
      await scene.send(change('d', 'eu', 1), [{ id: 1 }, null], change('d', 'asia', 2), [{ id: 2 }, null])
      expect([await scene.ids('db.us'), readTrace(scene)]).toEqual([[1, 2, 3], undefined])
      await scene.send(change('d', 'eu', 2), [{ id: 3 }, null])
      expect(await readRoutes(scene)).toEqual([[], [1, 2]])
    }))

  it('apply a tombstone to the table of its delete event after a restart, and report one without an event', () =>
    SinkScene.run(async (scene) => {
      const settings = { ...LISTED, 'iceberg.tables.route-field': 'source.table' }
      await scene.start(settings)
      await scene.send([{ id: 9 }, null], change('c', 'eu', 1), change('c', 'us', 1), change('d', 'eu', 1))
      await scene.stop()
      await scene.start(settings)
      await scene.send([{ id: 1 }, null])
      expect([await readRoutes(scene), readTrace(scene)]).toEqual([[[], [1]], undefined])
      await scene.send([{ id: 2 }, null])
      expect(readTrace(scene)).toContain('follows no delete event')
    }, COMPACTED))

  it('find the delete event before an aborted tombstone, and remember the sources, after a restart', () =>
    SinkScene.run(async (scene) => {
      const settings = { ...LISTED, 'iceberg.tables.route-field': 'source.table' }
      await scene.start(settings)
      await scene.send(change('c', 'us', 1), change('c', 'eu', 1), change('d', 'eu', 1))
      await scene.stop()
      const aborted = scene.client.producer({ transactionalId: 'source' }).transaction(async (transaction) => {
        await transaction.send('orders', { key: '{"id":1}', value: null })
        throw new Error('crashed')
      })
      await expect(aborted).rejects.toThrow('crashed')
      await scene.start(settings)
      await scene.send([{ id: 1 }, null], [{ id: 1 }, null])
      expect([await readRoutes(scene), readTrace(scene)]).toEqual([[[], [1]], undefined])
      await scene.stop()
      await scene.start(settings)
      await scene.send(change('c', 'eu', 3), [{ id: 2 }, null])
      expect(readTrace(scene)).toContain('follows no delete event')
    }))

  it.each(['eu', 'us'])('report a key with another schema that is routed to %s', (to) =>
    SinkScene.run(async (scene) => {
      const key = (type: string, id: unknown) => ({
        schema: { type: 'struct', fields: [{ field: 'id', type }] },
        payload: { id },
      })
      await scene.start({ ...ROUTES, 'key.converter': 'DetectingConverter' })
      await scene.send([key('int32', 1), { id: 1, to: 'eu' }], [key('int64', 1), { id: 1, to: 'eu' }])
      expect(readTrace(scene)).toBeUndefined()
      await scene.send([key('string', '1'), { id: 1, to }])
      expect(String(readTrace(scene))).toContain('from (id integer) to (id string)')
    }, COMPACTED),
  )

  it('keep a key in several tables if its records do not replace each other', () =>
    SinkScene.run(async (scene) => {
      await scene.start({ ...ROUTES, 'tables.mode': 'upsert' })
      await scene.send(row(1, 'eu'), row(1, 'us'))
      expect(await readRoutes(scene)).toEqual([[1], [1]])
    }))

  it('keep the rows of different keys that a transform has made equal', () =>
    SinkScene.run(async (scene) => {
      await scene.start({
        ...ROUTES,
        transforms: 'id',
        'transforms.id.type': 'org.apache.kafka.connect.transforms.ValueToKey',
        'transforms.id.fields': 'id',
      })
      await scene.send(['eu-1', { id: 1, to: 'eu' }], ['us-1', { id: 1, to: 'us' }])
      expect(await readRoutes(scene)).toEqual([[1], [1]])
    }, COMPACTED))

  it.each(['', 'id'])("keep another topic's row with the same key, with the ID columns '%s'", (columns) =>
    SinkScene.run(async (scene) => {
      await scene.client.admin.topics.create([{ name: 'users', partitions: 1, ...COMPACTED }])
      await scene.client.produce('users', [{ key: '{"id":1}', value: '{"id":1,"to":"us"}' }])
      await scene.start({ ...ROUTES, topics: 'orders,users', 'iceberg.tables.default-id-columns': columns })
      await scene.send(row(1, 'eu'), row(2, 'eu'), [{ id: 1 }, null])
      expect(await readRoutes(scene)).toEqual([[2], [1]])
    }, COMPACTED),
  )

  it('keep a row if the record with its key has another ID or is rejected', () =>
    SinkScene.run(async (scene) => {
      await scene.start({ ...ROUTES, 'iceberg.tables.default-id-columns': 'id', 'tables.on.error': 'table' })
      await scene.send(...[1, 2, 3].map((id) => ['a', { id, to: 'eu' }]))
      await scene.send(
        ['a', { id: 3, to: 'us', n: 1 }],
        ['a', { id: 2, to: 'us', n: 'x' }],
        ['a', { id: 'x', to: 'asia' }],
      )
      expect(await readRoutes(scene)).toEqual([[1, 2], [3]])
      expect(readTrace(scene)).toBeUndefined()
    }, COMPACTED))

  it('keep the rows of different source tables with the same key', () =>
    SinkScene.run(async (scene) => {
      await scene.start({ ...ROUTES, 'iceberg.tables.route-field': 'source.table' })
      await scene.send(
        ...['eu', 'us'].map((table) => ['1', { op: 'c', source: { connector: 'mysql', table }, after: { id: 1 } }]),
      )
      expect(await readRoutes(scene)).toEqual([[1], [1]])
    }, COMPACTED))

  it.each<Record<string, string>>([
    DYNAMIC,
    { ...ROUTES, 'tables.metadata.column': '', 'iceberg.tables.default-id-columns': 'id' },
    {
      ...ROUTES,
      transforms: 'id',
      'transforms.id.type': 'org.apache.kafka.connect.transforms.ValueToKey',
      'transforms.id.fields': 'id',
    },
  ])('report a second route if rows cannot move (%#)', (settings) =>
    SinkScene.run(async (scene) => {
      await scene.start(settings)
      await scene.send(row(1, 'eu'), row(2, 'eu'))
      expect(readTrace(scene)).toBeUndefined()
      await scene.send(row(1, 'us'))
      expect(readTrace(scene)).toContain('keeps its old row')
    }, COMPACTED),
  )

  it('report a tombstone that dynamic routing cannot apply, unless it follows a delete event', () =>
    SinkScene.run(async (scene) => {
      await scene.start({ ...DYNAMIC, 'iceberg.tables.route-field': 'source.table' })
      await scene.send(event('c', 1, 'eu'), event('d', 1, 'eu'), [{ id: 1 }, null], event('c', 2, 'eu'))
      expect(readTrace(scene)).toBeUndefined()
      await scene.start(DYNAMIC)
      await scene.send([{ id: 2 }, null])
      expect(readTrace(scene)).toContain('tombstone at offset 4 of orders-0')
    }, COMPACTED))
})

describe('converters', { tags: 'slow' }, () => {
  it.each([
    [{}, JSON_KEYS],
    [JSON_KEYS, {}],
  ])('report that keys have changed from %j to %j', (before, after) =>
    SinkScene.run(async (scene) => {
      await scene.start(before)
      await scene.send(['"a"', { id: 1 }], ['7', { id: 7 }])
      await scene.start({ ...after, 'task.on.gap': 'stop' })
      await scene.send(['"a"', { id: 2 }])
      expect(scene.failure).toContain('offset 2 of orders-0 has another format or key.converter')
      expect(await scene.ids()).toEqual([1, 7])
      await scene.start(after)
      await scene.send(['"b"', { id: 3 }])
      expect(scene.progress.gaps).toHaveLength(1)
    }, COMPACTED),
  )

  it('reject a mistyped value only if the transforms keep it', () =>
    SinkScene.run(async (scene) => {
      await scene.start({
        'value.converter': 'DetectingConverter',
        'value.converter.schemas.enable': 'true',
        'tables.on.error': 'table',
        transforms: 'drop',
        'transforms.drop.type': 'org.apache.kafka.connect.transforms.ReplaceField$Value',
        'transforms.drop.exclude': 'dropped',
      })
      const types = ['int8', 'int64', 'double', 'boolean', 'string', 'bytes', 'array']
      const record = (field: string, type: string) => ({
        schema: {
          type: 'struct',
          fields: [
            { field: 'id', type: 'string' },
            { field, type, optional: true, items: { type: 'string' } },
          ],
        },
        payload: { id: field, [field]: {} },
      })
      await scene.send(...types.flatMap((type) => [record(type, type), record('dropped', type)]))
      await scene.send('{"id":"kept","kept":1e400}', '{"id":"dropped","dropped":1e400}', { id: 'valid' })
      expect(await scene.ids()).toEqual([...Array(8).fill('dropped'), 'valid'])
      expect(scene.progress.rejectedCount).toBe(8)
    }))

  it('store a value exactly or reject its record', () =>
    SinkScene.run(async (scene) => {
      await scene.start({
        'value.converter': 'DetectingConverter',
        'value.converter.schemas.enable': 'true',
        'tables.on.error': 'table',
      })
      await scene.send({ s: 'x', n: 1, f: 0.5 })
      const schema = { type: 'struct', fields: [{ field: 'n', type: 'int32' }] }
      await scene.send({ n: '007' }, { f: '+4930123' }, '{"f":1e400}', { schema, payload: { n: 3e9 } })
      await scene.send('{"s":12345678901234567.89,"n":"7","f":0.10000000000000001}')
      expect((await scene.rows()).map(({ s, n, f }) => [s, n, f]).sort()).toEqual([
        ['12345678901234567.89', 7, 0.1],
        ['x', 1, 0.5],
      ])
      const errors = [...scene.warehouse.tables.keys()].find((label) => label !== 'default.orders')
      expect(await scene.rows(errors)).toHaveLength(4)
    }))

  it('keep all digits of integers in the keys and values of JsonConverter', () =>
    SinkScene.run(async (scene) => {
      await scene.send(...[1n, 2n ** 64n + 1n].map((id) => [`${id}`, `{"id":${id}}`]))
      await scene.start(JSON_KEYS)
      expect(await scene.ids()).toEqual([1, 2n ** 64n + 1n])
    }, COMPACTED))
})
