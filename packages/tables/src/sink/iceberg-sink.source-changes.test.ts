// @module-tag slow

/** A table of upserts must equal its source after the source's topic, keys or columns have changed. */
import { createHash } from 'node:crypto'
import { describe, expect, it, vi } from 'vitest'
import { headOf } from '../format/metadata.ts'
import { ManifestReader } from '../table/live-files.ts'
import { SinkScene } from '../testing/sink-scene.ts'

type Row = Record<string, unknown>

const UNCHANGED = '__debezium_unavailable_value'
const DETECTING = {
  'value.converter.schemas.enable': 'true',
  'key.converter': 'DetectingConverter',
  'value.converter': 'DetectingConverter',
}
const COMPACTED = { configs: { 'cleanup.policy': 'compact' } }
const ID_COLUMNS = 'iceberg.tables.default-id-columns'
const large = (seed: unknown) => createHash('shake256', { outputLength: 1500 }).update(String(seed)).digest('base64')

function schemaOf(value: unknown, more: Record<string, object>): object {
  if (typeof value !== 'object') return { type: typeof value === 'number' ? 'int64' : typeof value }
  const fields = Object.entries(value!).map(([field, item]) => ({ field, ...schemaOf(item, more), ...more[field] }))
  return { type: 'struct', fields }
}

const typed = (payload: Row, more: Record<string, object> = {}) => ({ schema: schemaOf(payload, more), payload })
const event = (op: string, key: Row, row: Row) => [
  typed(key),
  typed({ op, source: { connector: 'postgresql' }, [op === 'd' ? 'before' : 'after']: { ...key, ...row } }),
]
const document = (op: string, id: number, after: string | null) => [
  { id: String(id) },
  { op, source: { connector: 'mongodb' }, after, updateDescription: op === 'u' ? { updatedFields: '{}' } : null },
]

/** Returns the rows without nulls and metadata, in the order of their records. */
async function read(scene: SinkScene): Promise<Row[]> {
  expect(scene.failure).toBeUndefined()
  return (await scene.rows())
    .sort((one, other) => Number((one._kafka as Row).offset) - Number((other._kafka as Row).offset))
    .map(({ _kafka, ...row }) => Object.fromEntries(Object.entries(row).filter(([, value]) => value !== null)))
}

/** Each batch is committed before the next one. */
function copies(title: string, batches: unknown[][], expected: Row[] | string, settings = {}): void {
  it(title, () =>
    SinkScene.run(async (scene) => {
      await scene.start({ ...DETECTING, ...settings })
      for (const batch of batches) await scene.send(...batch)
      if (typeof expected === 'string') expect(scene.failure).toContain(expected)
      else expect(await read(scene)).toEqual(expected)
    }, COMPACTED),
  )
}

function dropProperty({ warehouse }: SinkScene, name: string): void {
  const metadata = warehouse.tables.get('default.orders')!
  const { [name]: dropped, ...properties } = metadata.properties!
  expect(dropped).toBeDefined()
  warehouse.tables.set('default.orders', { ...metadata, properties })
}

it.each(['1', '3'])('keeps the newest row of a key that changes its partition, with %s tasks', (tasks) =>
  SinkScene.run(
    async (scene) => {
      const ids = Array.from({ length: 60 }, (_, id) => id)
      await scene.send(...ids.map((id) => [`k${id}`, { id, v: 1 }]))
      await scene.client.admin.topics.createPartitions([{ topic: 'orders', count: 3 }])
      await scene.client.admin.topics.metadata(['orders'])
      await scene.send(...ids.map((id) => [`k${id}`, id % 2 ? null : { id, v: 2 }]))
      await scene.start({ 'tasks.max': tasks, 'iceberg.control.commit.interval-ms': '600000' })
      await scene.world.sleep(15_000)
      expect((await read(scene)).map(({ v }) => v)).toEqual(Array(30).fill(2))
      expect(scene.progress.topics[0]!.offsets[2]).toBeGreaterThan(0)
    },
    { ...COMPACTED, partitions: 2 },
  ),
)

describe('a renamed column', () => {
  copies(
    'that may also be a new one stops the table with task.on.gap=stop',
    [[event('c', { id: 1 }, { a: 'x' })], [event('c', { id: 2 }, { b: 'y' })]],
    'a new column b, and no longer a',
    { 'task.on.gap': 'stop' },
  )
  copies(
    'is not assumed when a column is dropped between two updates of one commit',
    [
      [event('c', { id: 1 }, { a: large(1), b: '' })],
      [event('u', { id: 1 }, { a: UNCHANGED, b: large(2) }), event('u', { id: 1 }, { a: UNCHANGED })],
    ],
    [{ id: 1, a: large(1) }],
  )
  copies(
    'never takes a short value',
    [[event('c', { id: 1 }, { a: 'x' })], [event('u', { id: 1 }, { b: UNCHANGED })]],
    '1 rows lack',
  )
  copies(
    'is renamed in the table if its position shows that',
    [
      [event('c', { id: 1 }, { body: large(1), n: 1 }), event('c', { id: 2 }, { body: 'b', n: 1 })],
      [event('u', { id: 1 }, { text: UNCHANGED, n: 2 })],
    ],
    [
      { id: 2, text: 'b', n: 1 },
      { id: 1, text: large(1), n: 2 },
    ],
  )
  copies(
    'is renamed although its type changes too',
    [[event('c', { id: 1 }, { zip: 8001, n: 1 })], [event('c', { id: 2 }, { postcode: 'SW1A', n: 1 })]],
    [
      { id: 1, postcode: 8001, n: 1 },
      { id: 2, postcode_string: 'SW1A', n: 1 },
    ],
  )
  copies(
    'takes the column of its second type along, but not a field with a similar name',
    [
      [event('c', { id: 1 }, { zip: 8001, zip_date: 1 }), event('c', { id: 2 }, { zip: 'SW1A', zip_date: 1 })],
      [event('c', { id: 3 }, { postcode: 'EC1A', zip_date: 1 })],
    ],
    [
      { id: 1, postcode: 8001, zip_date: 1 },
      { id: 2, postcode_string: 'SW1A', zip_date: 1 },
      { id: 3, postcode_string: 'EC1A', zip_date: 1 },
    ],
  )
  copies(
    'keeps its unchanged value as a new column, beside a dropped one',
    [
      [event('c', { id: 1 }, { note: 'x', a: large(1), b: large(2) })],
      [1, 2].map(() => event('u', { id: 1 }, { c: UNCHANGED, d: UNCHANGED })),
    ],
    [{ id: 1, c: large(1), d: large(2) }],
  )
  copies(
    'stops the table if two values could be its own',
    [[event('c', { id: 1 }, { a: large(1), b: large(2) })], [event('u', { id: 1 }, { c: UNCHANGED })]],
    '1 rows lack a large value',
  )
})

it.each([true, false])(
  'follows the rename of a last column if it is announced (%s), and otherwise reports it',
  (isAnnounced) =>
    SinkScene.run(async (scene) => {
      await scene.start(DETECTING)
      await scene.send(event('c', { id: 1 }, { note: 'a' }))
      const [key, value] = event('c', { id: 2 }, { remark: 'b' }).map((part) => JSON.stringify(part))
      await scene.client.produce('orders', [
        { key: key!, value: value!, headers: isAnnounced ? [{ key: '__ottla.renamed.remark', value: 'note' }] : [] },
      ])
      await scene.settle()
      expect(await read(scene)).toEqual([
        { id: 1, [isAnnounced ? 'remark' : 'note']: 'a' },
        { id: 2, remark: 'b' },
      ])
      expect(scene.progress.gaps ?? []).toHaveLength(isAnnounced ? 0 : 1)
    }),
)

describe('an update whose large value is gone', () => {
  const logged = (lsn: number, op: string, id: number, body: string | null, more = {}) => [
    { id },
    {
      op,
      source: { connector: 'postgresql', lsn, ts_ms: lsn, sequence: `["${lsn - 1}","${lsn}"]` },
      [op === 'd' ? 'before' : 'after']: { id, body, ...more },
    },
  ]
  const rows = [1, 2].map((id) => logged(id, 'c', id, large(id)))
  const updates = [1, 2].map((id) => logged(2 + id, 'u', id, UNCHANGED))
  const removals = [logged(5, 'd', 1, null), logged(6, 'u', 2, null)]
  copies('may be repeated in one commit', [[...rows, ...updates, ...removals, ...updates, ...removals]], [{ id: 2 }])
  copies('may be older than the snapshot', [[logged(7, 'r', 2, null)], updates, removals], [{ id: 2 }])
  copies(
    'stops the table if a newer column could have it',
    [[logged(7, 'r', 2, null, { note: 'longer than a value that always stays in its row' })], updates],
    '1 rows may lack a large value, because the source repeated their updates after a change of its columns',
  )
  copies('stops the table if it is new', [rows, [1, 2].map(() => logged(3, 'u', 9, UNCHANGED))], '1 rows lack')
  it('may be older than a snapshot that has found no rows, if the source marks it', () =>
    SinkScene.run(async (scene) => {
      await scene.start(DETECTING)
      await scene.send(rows[0]!)
      const [key, value] = updates[1]!.map((part) => JSON.stringify(part))
      await scene.client.produce('orders', [
        { key: key!, value: value!, headers: [{ key: '__ottla.repeated', value: 'true' }] },
      ])
      await scene.settle()
      await scene.send(logged(5, 'd', 2, null))
      expect(await read(scene)).toEqual([{ id: 1, body: large(1) }])
    }))
  it('may be repeated after a restart', () =>
    SinkScene.run(async (scene) => {
      await scene.send(...rows, ...updates, ...removals)
      await scene.start(DETECTING)
      await scene.stop()
      await scene.start(DETECTING)
      for (const batch of [updates, removals]) await scene.send(...batch)
      expect(await read(scene)).toEqual([{ id: 2 }])
    }))
})

describe("a row's identity", () => {
  const region = { region: { default: 'eu' } }
  const rows = [1, 2].map((id) => event('c', { id }, { n: 1 }))
  for (const settings of [{}, { [ID_COLUMNS]: 'id' }])
    copies(
      `survives a renamed primary key with ${JSON.stringify(settings)}`,
      [rows, [event('d', { no: 2 }, { n: 0 }), [typed({ no: 2 }), null], event('u', { no: 1 }, { n: 2 })]],
      [{ no: 1, n: 2 }],
      settings,
    )
  copies(
    'survives a retyped primary key',
    [rows, [event('u', { id: '1' }, { n: 2 }), event('d', { id: '2' }, { n: 0 })]],
    [{ id_string: '1', n: 2 }],
  )
  copies(
    'survives a new key field with a default',
    [[[typed({ id: 1 }), { n: 1 }]], ['eu', 'us'].map((name) => [typed({ id: 1, region: name }, region), { name }])],
    [{ name: 'eu' }, { name: 'us' }],
  )
  copies(
    'survives the removal of such a field',
    [[[typed({ id: 1, region: 'eu' }, region), { n: 1 }]], [[typed({ id: 1 }), { n: 2 }]]],
    [{ n: 2 }],
  )
  copies(
    'differs for keys of different kinds',
    [
      [
        [{ user: 1 }, { n: 1 }],
        [{ order: 1 }, { n: 2 }],
      ],
    ],
    [{ n: 1 }, { n: 2 }],
  )

  copies(
    'is lost if another column takes over as the primary key',
    [rows, [event('u', { n: 1 }, {})]],
    'from (id) to (n)',
  )
  for (const settings of [{}, { [ID_COLUMNS]: 'id' }])
    copies(
      `may be a key that only starts like JSON, with ${JSON.stringify(settings)}`,
      [[['{"a', { id: 1 }]], [['{"a', null]]],
      [],
      { ...settings, 'key.converter': 'StringConverter' },
    )

  it('stops a table of release 0.3.0 at a wider primary key, until it has ID columns', () =>
    SinkScene.run(async (scene) => {
      await scene.send(...rows)
      await scene.start(DETECTING)
      await scene.stop()
      dropProperty(scene, 'ottla.key-fields')
      await scene.send(event('d', { id: 1, n: 1 }, {}))
      await scene.start(DETECTING)
      expect(scene.failure).toContain('has changed from (id) to (id,n)')
      await scene.start({ ...DETECTING, [ID_COLUMNS]: 'id,n' })
      expect(await read(scene)).toEqual([{ id: 2, n: 1 }])
    }))
})

describe('with ID columns', () => {
  const skus = [0, 200, 300].map((sku, id) => event('c', { id }, { sku }))
  const changes = [event('d', { id: 1 }, { sku: 0 }), [typed({ id: 1 }), null], event('u', { id: 2 }, { sku: 301 })]
  for (const batches of [[skus, changes], [[...skus, ...changes]]])
    copies(
      `changes find their row by the primary key, in ${batches.length} commits`,
      batches,
      [
        { id: 0, sku: 0 },
        { id: 2, sku: 301 },
      ],
      { [ID_COLUMNS]: 'sku' },
    )
  copies('a filler never deletes a row', [skus, changes], 'no value for the ID column sku', {
    [ID_COLUMNS]: 'sku',
    'tables.metadata.column': '',
  })
  copies('a tombstone has its ID in a string of JSON', [[['{"id":"a"}', { id: 'a' }]], [['{ "id": "a" }', null]]], [], {
    [ID_COLUMNS]: 'id',
    'key.converter': 'StringConverter',
  })
  copies(
    "a tombstone's key is not taken for another row's ID",
    [
      [
        ['1', { id: 2 }],
        ['2', { id: 1 }],
      ],
      [['1', null]],
    ],
    [{ id: 1 }],
    { [ID_COLUMNS]: 'id' },
  )
})

describe('a retyped column', () => {
  const long = JSON.stringify(typed({ n: 7 })).replace('7', '9007199254740993')
  const first = ['a', typed({ n: 0.5 }, { n: { type: 'double' } })]
  for (const value of [long, '{"n":9007199254740993}'])
    copies(`does not round ${value.slice(0, 9)}`, [[first, ['b', value]]], [{ n: 0.5 }, { n_long: 9007199254740993n }])
  copies(
    'takes a string that is no date',
    [
      [
        ['a', typed({ n: 1 }, { n: { type: 'int32', name: 'io.debezium.time.Date' } })],
        ['b', typed({ n: 'soon' })],
      ],
    ],
    [{ n: 1 }, { n_string: 'soon' }],
  )
})

it.each([{ op: 'grant', user: 'ann' }, { op: 'u', user: 'ann' }, { op: 'u' }])(
  'appends an audit log with %j',
  (fields) =>
    SinkScene.run(async (scene) => {
      const entries = ['reader', 'owner'].map((role) => ({ ...fields, source: { app: 'web' }, after: { role } }))
      await scene.send(...entries.map((entry) => ['doc', entry]))
      await scene.start()
      expect(await read(scene)).toEqual(entries)
    }),
)

describe("MongoDB's documents", () => {
  copies(
    'become columns, whatever types their fields have',
    [
      [
        document(
          'c',
          1,
          '{"_id": 1,"at": {"$date": 5},"n": {"$numberLong": "9007199254740993"},"x": NaN,"l": [{"p": 10},{"p": 9.5}]}',
        ),
        document('c', 2, '{"_id": 2,"n": "007","x": {"a": "NaN"},"l": 1}'),
        document('c', 3, '{"_id": 3,"x": {"b": true}}'),
      ],
    ],
    [
      { _id: 1, at: 5000, n: 9007199254740993n, x: Number.NaN, l: [{ p: 10 }, { p: 9.5 }] },
      { _id: 2, n_string: '007', x_struct: { a: 'NaN', b: null }, l_long: 1 },
      { _id: 3, x_struct: { a: null, b: true } },
    ],
  )
  const updated = [document('c', 1, '{"_id": 1}'), document('c', 2, '{"_id": 2}'), document('u', 1, null)]
  copies('may be missing from an update before a delete', [updated, [document('d', 1, null)]], [{ _id: 2 }])

  it('stay strings in a table that has them so, and must not be missing from other updates', () =>
    SinkScene.run(async (scene) => {
      await scene.send(updated[0])
      await scene.start({ 'tables.document.format': 'string' })
      await scene.start()
      await scene.send(updated[1])
      expect(await read(scene)).toEqual([{ value: '{"_id": 1}' }, { value: '{"_id": 2}' }])
      await scene.send(updated[2])
      await scene.world.sleep(30_000)
      expect(scene.failure).toContain('capture.mode=change_streams_update_full')
    }))
})

describe('epoch seconds', () => {
  const byDay = { 'iceberg.tables.default-partition-by': 'day(ts)' }
  const batches = [[['a', { ts: 1_700_000_000 }]]]
  copies('are not read as 1970', batches, 'unix.precision=seconds', byDay)
  for (const mode of ['append', 'upsert'])
    copies(
      `are rejected by an existing table of mode ${mode}`,
      [[['b', { ts: 1.7e12 }]], ...batches],
      'unix.precision=seconds',
      { ...byDay, 'tables.mode': mode },
    )
  copies('are converted by the advised transform', batches, [{ ts: 1.7e15 }], {
    ...byDay,
    transforms: 't',
    'transforms.t.type': 'org.apache.kafka.connect.transforms.TimestampConverter$Value',
    'transforms.t.field': 'ts',
    'transforms.t.target.type': 'Timestamp',
    'transforms.t.unix.precision': 'seconds',
  })
})

copies(
  'avoids the types and names that Spark rejects',
  [
    [
      ['a', typed({ at: 3_600_000_001, _file: 'f' }, { at: { name: 'io.debezium.time.MicroTime' } })],
      ['b', { _file: 'g', _deleted: true }],
    ],
  ],
  [
    { at: '01:00:00.000001', _file_: 'f' },
    { _file_: 'g', _deleted_: true },
  ],
)

it('keeps values out of manifests as write.metadata.metrics says', () =>
  SinkScene.run(async (scene) => {
    const prefix = 'iceberg.tables.auto-create-props.write.metadata.metrics'
    await scene.send({ id: 1, email: 'ann@example.com', n: 1 })
    await scene.start({
      [`${prefix}.default`]: 'none',
      [`${prefix}.column.id`]: 'full',
      [`${prefix}.column.n`]: 'counts',
    })
    const metadata = scene.warehouse.tables.get('default.orders')!
    const manifests = new ManifestReader(scene.warehouse.files)
    const visit = vi.fn()
    await manifests.forEachEntry(metadata, (await manifests.listManifests(headOf(metadata)))[0]!, visit)
    expect(visit.mock.calls[0]![0].data_file).toMatchObject({
      lower_bounds: [{ key: 1 }],
      upper_bounds: [{ key: 1 }],
      value_counts: [{ key: 1 }, { key: 3 }],
    })
  }))

it.each([300, 3000])('reads under 250 kB for five unchanged values among %i rows', (length) =>
  SinkScene.run(async (scene) => {
    const update = (id: number) => event('u', { id }, { body: UNCHANGED })
    await scene.send(...Array.from({ length }, (_, id) => event('c', { id }, { body: large(id) })))
    await scene.start(DETECTING)
    await scene.send(update(1))
    let readBytes = 0
    scene.intercept = async (_step, request) => {
      const response = await request()
      if (response instanceof Uint8Array) readBytes += response.length
      return response
    }
    const ids = [0, 2, length / 3, length / 2, length - 1]
    await scene.send(...ids.map(update))
    expect(readBytes).toBeLessThan(250_000)
    expect((await read(scene)).slice(-5)).toEqual(ids.map((id) => ({ id, body: large(id) })))
  }),
)
