// @module-tag slow

/** One sink copies all tables of a source that reads them again after migrations. */
import { succeeded } from '@ottla/client'
import { expect, it } from 'vitest'
import { currentSchemaOf } from '../format/metadata.ts'
import { SinkScene } from '../testing/sink-scene.ts'

type Row = Record<string, unknown>

const SETTINGS = {
  'value.converter.schemas.enable': 'true',
  'key.converter': 'DetectingConverter',
  'value.converter': 'DetectingConverter',
  'tables.mode': 'upsert',
  'tables.namespace': 'shop',
  'tables.topic.prefixes': 'db.public.,db.',
}
const TABLE = 'shop.orders'

function schemaOf(value: unknown): object {
  if (typeof value !== 'object') return { type: typeof value === 'number' ? 'int64' : typeof value, optional: true }
  return {
    type: 'struct',
    optional: true,
    fields: Object.entries(value!).map(([field, item]) => ({ field, ...schemaOf(item) })),
  }
}

const encode = (payload: Row, shape = payload) => JSON.stringify({ schema: schemaOf(shape), payload })
const source = { connector: 'mysql' }
const read = (key: Row, row: Row = {}) => ({
  key: encode(key),
  value: encode({ op: 'r', source, after: { ...key, ...row } }),
})
const replace = (scope: string, after: Row) => ({
  value: encode({ op: 't', source, after: null }, { op: 't', source, after }),
  headers: [{ key: '__ottla.replace', value: `scope=${scope}` }],
})

async function send(
  scene: SinkScene,
  topic: string,
  ...records: Parameters<SinkScene['client']['produce']>[1] & unknown[]
) {
  await scene.client.produce(topic, records)
  await scene.settle()
}

const rowsOf = async (scene: SinkScene, label = TABLE) => (await scene.rows(label)).map(({ _kafka, ...row }) => row)

it('gives a replaced table its new columns and key, and empties a dropped one', () =>
  SinkScene.run(async (scene) => {
    await scene.start(SETTINGS)
    await send(scene, 'orders', replace('table', { id: 1, note: 'a', total: 1 }))
    const first = currentSchemaOf(scene.warehouse.tables.get(TABLE)!).fields
    expect(first.map(({ name }) => name)).toEqual(['id', 'note', 'total', '_kafka'])
    await send(scene, 'orders', read({ id: 1 }, { note: 'a', total: 1 }), read({ id: 2 }, { note: 'b', total: 2 }))
    const [key, row] = [{ id: 1, remark: 'a' }, { total: 'one' }]
    await send(scene, 'orders', replace('table', { ...key, ...row }), read(key, { total: 'none' }))
    await scene.stop()
    await scene.start(SETTINGS)
    await send(scene, 'orders', read(key, row))
    expect(await rowsOf(scene)).toEqual([{ ...key, ...row }])
    expect(currentSchemaOf(scene.warehouse.tables.get(TABLE)!).fields[0]).toEqual(first[0])
    await send(scene, 'orders', replace('drop', { id: 1 }))
    expect([await rowsOf(scene), scene.failure]).toEqual([[], undefined])
  }))

it('stops only the table of a bad record, also after a restart, until the source replaces it', () =>
  SinkScene.run(async (scene) => {
    const other = 'db.sales.items'
    succeeded(await scene.client.admin.topics.create([{ name: other, partitions: 1 }]))
    const settings = { ...SETTINGS, topics: `orders,${other}`, 'tables.on.error': 'stop-table' }
    await scene.start(settings)
    await send(
      scene,
      'orders',
      read({ id: 1 }),
      { value: encode({ op: 'c', source, after: { id: 2 } }) },
      read({ id: 3 }),
    )
    await scene.start({ ...settings, 'tables.buffer.bytes': '1000000' })
    await send(scene, 'orders', read({ id: 4 }))
    await send(scene, other, read({ id: 9 }))
    expect([await scene.ids(TABLE), await scene.ids('shop.sales_items')]).toEqual([[1], [9]])
    expect(scene.herder.status('sink')?.tasks).toMatchObject([
      { state: 'RUNNING', trace: expect.stringContaining('the table for the topic orders gets no more changes') },
    ])
    await send(scene, 'orders', replace('table', { id: 1 }), read({ id: 3 }), read({ id: 4 }))
    expect(await scene.ids(TABLE)).toEqual([3, 4])
  }))

it("reports a new column that is required in the source, but null in the table's rows", () =>
  SinkScene.run(async (scene) => {
    await scene.start(SETTINGS)
    const next = read({ id: 2 }, { tier: 'gold' })
    const value = next.value.replace('"tier","type":"string","optional":true', '"tier","type":"string"')
    await send(scene, 'orders', read({ id: 1 }), read({ id: 3 }, { note: 1 }), { ...next, value })
    expect(scene.herder.status('sink')?.tasks[0]?.trace).toMatch(/^[^\n]*a new column tier that is required[^\n]*$/)
  }))

it('opens the tables of a whole database together', () =>
  SinkScene.run(async (scene) => {
    const topics = Array.from({ length: 21 }, (_, at) => `db.public.t${at}`)
    succeeded(await scene.client.admin.topics.create(topics.map((name) => ({ name, partitions: 1 }))))
    for (const topic of topics) await scene.client.produce(topic, [read({ id: 1 })])
    let [startedCount, startedAtFirstEnd] = [0, 0]
    scene.intercept = async (_step, request) => {
      startedCount += 1
      await scene.world.sleep(1)
      startedAtFirstEnd ||= startedCount
      return request()
    }
    await scene.start({ ...SETTINGS, topics: topics.join() })
    expect([await scene.ids('shop.t20'), startedAtFirstEnd]).toEqual([[1], topics.length])
  }))

it('keeps the rows of a later source table out of a table with the same name', () =>
  SinkScene.run(async (scene) => {
    const topics: string[] = []
    for (const table of ['line_items', 'line-items']) {
      const id = topics.push(`db.public.${table}`)
      succeeded(await scene.client.admin.topics.create([{ name: topics.at(-1)!, partitions: 1 }]))
      await scene.start({ ...SETTINGS, topics: topics.join(), 'tables.on.error': 'stop-table' })
      const value = encode({ op: 'r', source: { ...source, table }, after: { id } })
      await send(scene, topics.at(-1)!, { key: encode({ id }), value })
    }
    expect(await scene.ids('shop.line_items')).toEqual([1])
    expect(await scene.herder.gaps()).toMatchObject([{ code: 'TABLE_STOPPED', subject: topics[1] }])
  }))

const numbered = <Event extends { value: string; headers?: { key: string; value: string }[] }>(
  step: string,
  event: Event,
) => ({
  ...event,
  headers: [...(event.headers ?? []), { key: '__ottla.read', value: step }],
})

it('shows the old rows and columns until a read has ended, also across a restart, and never a read with a hole', () =>
  SinkScene.run(async (scene) => {
    const settings = { ...SETTINGS, 'tables.on.error': 'stop-table' }
    const begin = replace('table', { code: 'a', total: 'one' })
    await scene.start(settings)
    await send(scene, 'orders', read({ id: 1 }, { total: 1 }))
    await send(scene, 'orders', numbered('a.0', begin), numbered('a.2.end', read({ code: 'lost' })))
    expect(await scene.herder.gaps()).toMatchObject([{ code: 'COPY_INCOMPLETE' }])
    await send(scene, 'orders', numbered('b.0', begin), numbered('b.1', read({ code: 'a' }, { total: 'one' })))
    expect(await scene.herder.gaps()).toEqual([])
    await scene.stop()
    await scene.start(settings)
    await send(scene, 'orders', numbered('b.2', read({ code: 'b' }, { total: 'two' })))
    expect(await rowsOf(scene)).toEqual([{ id: 1, total: 1 }])
    await send(scene, 'orders', numbered('b.3.end', read({ code: 'b' }, { total: 'three' })))
    expect((await rowsOf(scene)).map(({ code, total }) => `${code} ${total}`).sort()).toEqual(['a one', 'b three'])
  }))

function alter(from: Row = source) {
  const event = { op: 'u', source: from, before: { id: 0, remark: null, paid: null } }
  return {
    value: encode(event, { ...event, before: { id: 1, remark: 'a', paid: true } }),
    headers: [{ key: '__ottla.alter', value: 'key=id&was.remark=note' }],
  }
}

it('keeps the rows of a table whose columns are added, renamed and dropped', () =>
  SinkScene.run(async (scene) => {
    await scene.start(SETTINGS)
    await send(scene, 'orders', read({ id: 1 }, { note: 'a', total: 1 }), alter())
    expect([await rowsOf(scene), scene.failure]).toEqual([[{ id: 1, remark: 'a', paid: null }], undefined])
  }))

it('has the right values if a name passes to another column, in a read or in several migrations', () =>
  SinkScene.run(async (scene) => {
    const rename = (was: string, columns: Row) => ({
      value: encode({ op: 'u', source, before: { id: 0 } }, { op: 'u', source, before: { id: 1, ...columns } }),
      headers: [{ key: '__ottla.alter', value: `key=id&was.${was}` }],
    })
    await scene.start(SETTINGS)
    await send(scene, 'orders', read({ id: 1 }, { a: 'one', b: 'two' }))
    const swap = [rename('x=a', { x: '', b: '' }), rename('a=b', { x: '', a: '' }), rename('b=x', { b: '', a: '' })]
    await send(scene, 'orders', ...swap)
    await scene.stop()
    await scene.start(SETTINGS)
    await scene.settle()
    expect(await rowsOf(scene)).toEqual([{ id: 1, a: 'two', b: 'one' }])
    const row = { c: 'one', b: 'two' }
    const headers = [{ key: '__ottla.replace', value: 'scope=table&key=id&was.c=b&was.b=a' }]
    const begin = { ...replace('table', { id: 1, ...row }), headers }
    await send(scene, 'orders', numbered('a.0', begin), numbered('a.1.end', read({ id: 1 }, row)))
    expect([await rowsOf(scene), scene.failure]).toEqual([[{ id: 1, ...row }], undefined])
  }))

it("applies a change of columns that is a table's first record after a restart, also if it is repeated", () =>
  SinkScene.run(async (scene) => {
    await scene.start(SETTINGS)
    await send(scene, 'orders', read({ id: 1 }, { note: 'a', total: 1 }))
    for (let count = 0; count < 2; count++) {
      await scene.stop()
      await scene.start(SETTINGS)
      await send(scene, 'orders', alter())
      expect([await rowsOf(scene), scene.failure]).toEqual([[{ id: 1, remark: 'a', paid: null }], undefined])
    }
  }))

it('does not change the columns of a table for another source table with the same name', () =>
  SinkScene.run(async (scene) => {
    const topics = ['db.public.line_items', 'db.public.line-items']
    succeeded(await scene.client.admin.topics.create(topics.map((name) => ({ name, partitions: 1 }))))
    await scene.start({ ...SETTINGS, topics: topics.join() })
    const value = encode({ op: 'r', source: { ...source, table: 'line_items' }, after: { id: 1, note: 'a' } })
    await send(scene, topics[0]!, { key: encode({ id: 1 }), value })
    await send(scene, topics[1]!, alter({ ...source, table: 'line-items' }))
    expect(await rowsOf(scene, 'shop.line_items')).toEqual([{ id: 1, note: 'a' }])
    expect(scene.failure).toContain('the copy of line-items would overwrite shop.line_items')
  }))

it('closes the gap of a table that has collided, when the source drops or renames it', () =>
  SinkScene.run(async (scene) => {
    const topics = ['db.public.line_items', 'db.public.line-items']
    succeeded(await scene.client.admin.topics.create(topics.map((name) => ({ name, partitions: 1 }))))
    await scene.start({ ...SETTINGS, topics: topics.join(), 'tables.on.error': 'stop-table' })
    const [owner, other] = ['line_items', 'line-items'].map((table) => ({ ...source, table }))
    const key = encode({ id: 1 })
    await send(scene, topics[0]!, { key, value: encode({ op: 'r', source: owner, after: { id: 1 } }) })
    await send(scene, topics[1]!, { key, value: encode({ op: 'r', source: other, after: { id: 1 } }) })
    expect(await scene.herder.gaps()).toMatchObject([{ code: 'TABLE_STOPPED' }])
    const value = encode({ op: 't', source: other, after: null }, { op: 't', source: other, after: { id: 1 } })
    await send(scene, topics[1]!, { ...replace('drop', { id: 1 }), value })
    expect([await scene.ids('shop.line_items'), await scene.herder.gaps()]).toEqual([[1], []])
  }))

it('asks for another read of a table that was dropped in the catalog', () =>
  SinkScene.run(async (scene) => {
    await scene.start({ ...SETTINGS, 'tables.on.error': 'stop-table' })
    await send(scene, 'orders', numbered('a.0', replace('table', { id: 1 })), numbered('a.1.end', read({ id: 1 })))
    scene.warehouse.tables.delete(TABLE)
    await scene.settle()
    expect(await scene.herder.gaps()).toMatchObject([{ code: 'COPY_INCOMPLETE' }])
  }))
