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
const event = (op: string, id: number, to: string) => [
  { id },
  { op, source: { connector: 'mysql', table: 'sales' }, [op === 'd' ? 'before' : 'after']: { id, to } },
]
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
