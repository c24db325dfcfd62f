// @module-tag slow
import { MemoryObjectStore, RemoteStorageError } from '@ottla/tiered-storage'
import { expect, it } from 'vitest'
import { BuiltInCatalog } from '../catalog/built-in-catalog.ts'
import { parseTableLabel } from '../sink/sink-config.ts'
import { SinkScene } from '../testing/sink-scene.ts'
import { describeTable } from './describe-table.ts'
import { newTable } from './new-table.ts'
import { TableAdmin } from './table-admin.ts'
import type { TableConnectors } from './table-connectors.ts'
import { Viewer } from './viewer.ts'

/** Manages the scene's tables with connectors that are only recorded. */
function manage(scene: SinkScene, defaults = {}) {
  const all = new Map()
  const connectors: Pick<TableConnectors, 'list' | 'create'> = {
    list: async () => all,
    async create(_user, name, config) {
      all.set(name, {
        info: { name, config },
        get status() {
          return scene.herder.status('sink')
        },
      })
    },
  }
  const admin = new TableAdmin(scene.warehouse, connectors as TableConnectors, defaults)
  const user = new Viewer(scene.client, undefined)
  const access = { uri: '', warehouse: undefined, hasLogins: false }
  return {
    create: (request: object) => admin.create(user, newTable.parse({ topic: 'orders', ...request })),
    describe: async (name: string) => describeTable(await admin.find(user, name), scene.client, access),
  }
}

it.each([
  [{}, { topic: 'Orders' }, 'only in case'],
  [{ onError: 'table' }, { topic: 'orders-dlq' }, 'dead letters of default.orders'],
  [{ topic: 'orders.dlq' }, { onError: 'table' }, 'dead letters of default.orders'],
])('rejects a name that clashes with another table (%#)', (first, second, message) =>
  SinkScene.run(async (scene) => {
    const { create } = manage(scene)
    await create(first)
    await expect(create(second)).rejects.toThrow(message)
  }),
)

it("does not take a topic's name for the table of a similar topic", () =>
  SinkScene.run(async (scene) => {
    await scene.start()
    const tables = manage(scene)
    await tables.create({ topic: 'shop-sales' })
    for (const name of ['shop-sales', 'shop_sales'])
      expect(await tables.describe(name)).toMatchObject({ name: 'default.shop_sales' })
    await expect(tables.describe('shop.sales')).rejects.toThrow('there is no table')
  }))

it('shows that records have fields outside their schema, and continues', () =>
  SinkScene.run(async (scene) => {
    const schema = { type: 'struct', fields: [{ field: 'id', type: 'int32' }] }
    await scene.send({ schema, payload: { id: 1 } }, { schema, payload: { id: 2, note: 'gift' } })
    await scene.start({
      'value.converter': 'DetectingConverter',
      'value.converter.schemas.enable': 'true',
    })
    const tables = manage(scene)
    await tables.create({})
    expect(await tables.describe('orders')).toMatchObject({
      state: 'RUNNING',
      rows: 2,
      errors: [expect.stringContaining('in the field note, a value was dropped')],
    })
  }))

it('lists each gap of a connector with several tables under the table that it concerns', () =>
  SinkScene.run(async (scene) => {
    const topics = ['accounts', 'orders', 'orders-1']
    for (const name of topics) {
      if (name !== 'orders') await scene.client.admin.createTopic({ name, partitions: 1 })
      await scene.client.produce(name, [{ value: '{"id":1}' }])
    }
    await scene.start({ topics: topics.join() })
    const expected = [
      { subject: 'orders', table: 'default.orders' },
      { subject: 'orders-0', table: 'default.orders' },
      { subject: 'orders-1', table: 'default.orders_1' },
      { subject: 'default.orders_1', table: 'default.orders_1' },
      { subject: 'note', table: 'default.accounts' },
    ]
    const connectors = {
      listGaps: async () => expected.map(({ subject }) => ({ subject })),
      list: async () => new Map([['sink', { info: { name: 'sink' } }]]),
    }
    // Only the built-in catalog lists its tables.
    const catalog = new BuiltInCatalog({
      files: new MemoryObjectStore(),
      warehouse: 's3://lake',
      platform: scene.platform,
    })
    for (const [label, { schemas, properties = {} }] of scene.warehouse.tables)
      await catalog.createTable(parseTableLabel(label)!, {
        schema: schemas[0]!,
        spec: { 'spec-id': 0, fields: [] },
        properties,
      })
    const admin = new TableAdmin(catalog, connectors as unknown as TableConnectors, {})
    expect(await admin.listGaps(new Viewer(scene.client, undefined))).toEqual(expected)
  }))

it('resumes a table only with its mode and partitioning', () =>
  SinkScene.run(async (scene) => {
    await scene.send({ id: 1 })
    await scene.start({ 'iceberg.tables.default-partition-by': 'id,bucket(_kafka.offset,4)' })
    const { create } = manage(scene)
    await expect(create({ mode: 'upsert' })).rejects.toThrow('has the mode append')
    await expect(create({ partitionBy: 'id' })).rejects.toThrow('has another partitioning')
    expect(await create({ mode: 'auto', partitionBy: 'id, bucket(_kafka.offset, 4)' })).toMatchObject({
      isResumed: true,
    })
  }))

it("resumes a table only if the request repeats or clears its rows' settings", () =>
  SinkScene.run(async (scene) => {
    const settings = { 'iceberg.tables.default-id-columns': 'id', transforms: '' }
    await scene.send({ id: 1, card: '4111' })
    await scene.start({
      ...settings,
      transforms: 'mask',
      'transforms.mask.type': 'org.apache.kafka.connect.transforms.MaskField$Value',
      'transforms.mask.fields': 'card',
    })
    const { create } = manage(scene)
    await expect(create({})).rejects.toThrow('written with iceberg.tables.default-id-columns and transforms;')
    expect(await create({ settings })).toMatchObject({ isResumed: true })
  }))

it('shows the cause of a failure once', () =>
  SinkScene.run(async (scene) => {
    await scene.send({ id: 1 }, { id: 'n/a' })
    await scene.start()
    const tables = manage(scene)
    await tables.create({})
    expect((await tables.describe('orders')).errors).toEqual([expect.stringMatching(/^cannot write .*such records$/)])
  }))

it("points out that a lagging table uses another registry than the server's", () =>
  SinkScene.run(async (scene) => {
    const setting = 'value.converter.schema.registry.url'
    await scene.start()
    const tables = manage(scene, { [setting]: 'http://new' })
    await tables.create({ name: 'stuck', settings: { [setting]: 'http://old' } })
    expect((await tables.describe('stuck')).errors).toEqual([])
    await scene.send({ id: 1 })
    expect((await tables.describe('stuck')).errors).toEqual([expect.stringContaining('another schema registry')])
  }))

it('shows no lag for a dead-letter table', () =>
  SinkScene.run(async (scene) => {
    await scene.send({ id: 1 }, '{')
    await scene.start({ 'tables.on.error': 'table' })
    expect(await manage(scene).describe('orders_dlq')).toMatchObject({ rows: 1, lag: 0 })
  }))

it.each(['write data', 'commit'])('shows an outage at the step "%s" until a commit succeeds', (failing) =>
  SinkScene.run(async (scene) => {
    await scene.start()
    const tables = manage(scene)
    await tables.create({})
    scene.intercept = (step, request) =>
      step === failing ? Promise.reject(new RemoteStorageError('unavailable', 'no route to the lake')) : request()
    await scene.send({ id: 1 })
    await scene.world.sleep(10_000)
    for (let look = 0; look < 10; look++) {
      await scene.world.sleep(700)
      expect(await tables.describe('orders')).toMatchObject({
        state: 'RUNNING',
        errors: [expect.stringMatching(/^waiting since .*no route to the lake/)],
      })
    }
    scene.intercept = (_step, request) => request()
    await scene.world.sleep(15_000)
    expect(await tables.describe('orders')).toMatchObject({ rows: 1, errors: [] })
  }),
)

it('does not resume a table whose purge was interrupted', () =>
  SinkScene.run(async (scene) => {
    await scene.send({ id: 1 })
    await scene.start()
    await scene.warehouse.commitTable(
      { namespace: ['default'], name: 'orders' },
      { requirements: [], updates: [{ action: 'set-properties', updates: { 'ottla.purging': 'true' } }] },
    )
    const tables = manage(scene)
    await expect(tables.create({})).rejects.toThrow('has not finished')
    expect((await tables.describe('orders')).errors).toEqual([expect.stringContaining('--purge')])
  }))
