import type { SourcePosition } from '@ottla/connect'
import type { Document } from 'mongodb'
import { expect, it, vi } from 'vitest'
import { loadDriver } from '../../mongodb/driver.ts'
import type { RowValue } from '../../sql/row-struct.ts'
import { settingsOf, testContext } from '../../testing/fixtures.ts'
import { SignalChannels } from '../signals/signal-channels.ts'
import { valueAt } from '../transforms/change-record.ts'
import { findStartOffset } from './change-stream.ts'
import { Deployment } from './deployment.ts'
import { DocumentChunks } from './document-chunks.ts'
import type { DocumentChange } from './document-events.ts'
import { mongodbSettings } from './mongodb-settings.ts'
import { StreamReader } from './stream-reader.ts'

const driver = await loadDriver()
const encode = (document: Document) => Buffer.from(driver.BSON.serialize(document))
const token = (_data: string) => encode({ _data }).toString('base64')
const change = (operationType: string, id: number, more: Document = {}) => ({
  _id: { _data: `t${id}` },
  operationType,
  ns: { db: 'd', coll: 'c' },
  documentKey: { _id: id },
  clusterTime: new driver.Timestamp({ t: 5, i: id }),
  ...more,
})

/** Creates a deployment that never connects. */
function deploymentWith(changes: object) {
  return new Deployment(
    driver,
    settingsOf(mongodbSettings, {
      'mongodb.connection.string': 'mongodb://127.0.0.1:1/?connectTimeoutMS=7',
      ...changes,
    }),
    testContext(),
  )
}

/** Opens a reader whose server sends one batch for each cursor. */
function open(changes: object, batches: Document[][] = [], stored: SourcePosition = { sec: 1 }) {
  const deployment = deploymentWith(changes)
  const aggregate = vi.fn((_stages: Document[], _options: Document) => {
    const [first = null, ...rest] = (batches.shift() ?? []).map(encode)
    return {
      tryNext: async () => first,
      readBufferedDocuments: () => rest,
      documents: { postBatchResumeToken: { _data: 't9' } },
    }
  })
  Object.assign(deployment, { client: { db: () => ({ aggregate }) } })
  return {
    deployment,
    aggregate,
    reader: new StreamReader(
      deployment,
      new SignalChannels(deployment.settings, deployment.context, undefined),
      stored,
    ),
  }
}

it('passes its settings to the driver, unless the connection string has them', () => {
  const tls = {
    'mongodb.ssl.enabled': true,
    'mongodb.ssl.invalid.hostname.allowed': true,
    'mongodb.user': 'u',
    'mongodb.authsource': 'a',
    'mongodb.socket.timeout.ms': 3,
  }
  expect(deploymentWith(tls).client.options).toMatchObject({
    connectTimeoutMS: 7,
    socketTimeoutMS: 3,
    tls: true,
    checkServerIdentity: expect.any(Function),
    credentials: { username: 'u', source: 'a' },
  })
  expect(deploymentWith({}).client.options).not.toHaveProperty('checkServerIdentity')
})

it("moves the offset with a change's last record, and past a batch only if no change is half read", async () => {
  const { _id, ...reordered } = change('insert', 2)
  const fragments = [
    change('insert', 3, { splitEvent: { fragment: 1, of: 2 } }),
    { _id: { _data: 't9' }, fullDocument: { a: 1 }, splitEvent: { fragment: 2, of: 2 } },
  ]
  const { reader } = open({ 'extended.headers.enabled': false }, [
    [change('delete', 1), { ...reordered, _id, wallTime: new Date(5001) }, fragments[0]!],
    [fragments[1]!],
  ])
  const events = await reader.read()
  expect(events.map(({ sourceOffset }) => sourceOffset)).toStrictEqual([
    { sec: 1, ord: -1 },
    { sec: 5, ord: 1, resume_token: token('t1') },
    { sec: 5, ord: 2, resume_token: token('t2') },
  ])
  expect(events).toMatchObject([
    {
      headers: [],
      sourcePartition: { server_id: 'db' },
      value: { source: { ts_ms: 5000, ts_us: 5e6, ts_ns: 5_000_000_000n, wallTime: null } },
    },
    {},
    { value: { source: { ts_ms: 5001, wallTime: 5001 } } },
  ])
  expect(reader.offset.ord).toBe(2)
  expect(await reader.read()).toMatchObject([{ key: { id: '3' }, value: { after: '{"a": 1}' } }])
  expect(reader.offset.ord).toBe(3)
})

it.each<[object, Document, number | RegExp]>([
  [{ 'tombstones.on.delete': false }, change('delete', 1), 1],
  [{}, change('insert', 1, { ns: { db: 'd', coll: 'system.js' } }), 0],
  [{}, change('drop', 1, { ns: { db: 'admin', coll: 'c' } }), 0],
  [{}, change('createIndexes', 1), 0],
  [{ 'signal.data.collection': 'd.c' }, change('drop', 1), 0],
  [{}, change('drop', 1), /d.c was dropped/],
  [
    { 'collection.include.list': ['d.e'] },
    change('rename', 1, { to: { db: 'd', coll: 'e' } }),
    /d.c was renamed to d.e/,
  ],
  [{}, change('insert', 1, { operationType: undefined }), /keep operationType/],
  [{}, change('insert', 1, { ns: undefined }), /keep operationType and ns/],
  [{}, change('insert', 1, { documentKey: undefined }), /keep documentKey/],
  [{}, change('insert', 1, { clusterTime: new Date(0) }), /clusterTime/],
  [
    { 'field.renames': ['d.c.a:b'], 'event.processing.failure.handling.mode': 'warn' },
    change('insert', 1, { fullDocument: { a: 1, b: 1 } }),
    0,
  ],
])('with %j, converts, skips or rejects a change: %#', async (settings, entry, expected) => {
  const { reader } = open(settings, [[entry]])
  if (expected instanceof RegExp) return expect(reader.read().then(() => reader.read())).rejects.toThrow(expected)
  expect(await reader.read()).toHaveLength(expected)
  expect(reader.offset).toEqual({ sec: -1, ord: -1, resume_token: token('t9') })
})

it('reports a change that the failure handling mode skips', async () => {
  const settings = { 'field.renames': ['d.c.a:b'], 'event.processing.failure.handling.mode': 'skip' }
  const { reader, deployment } = open(settings, [[change('insert', 1, { fullDocument: { a: 1, b: 1 } })]])
  const { reportGap } = Object.assign(deployment.context, { reportGap: vi.fn() })
  await reader.read()
  expect(reportGap.mock.calls).toMatchObject([[{ code: 'CONNECTOR_GAP', subject: 'd.c' }, { onGap: 'continue' }]])
})

const filtered = { 'database.exclude.list': ['x'], 'cursor.pipeline': '[{"$unset": "a"}]' }
const [own, user] = [
  { $match: { $or: [{}, {}, { $expr: { $and: [{ $not: { $regexMatch: { input: '$ns.db' } } }] } }] } },
  new Map([['$unset', 'a']]),
]

it.each([
  [filtered, [own, user]],
  [{ ...filtered, 'cursor.pipeline.order': 'user_first' }, [user, own]],
  [{ ...filtered, 'cursor.pipeline.order': 'user_only' }, [user]],
  [
    { 'cursor.oversize.handling.mode': 'skip', 'cursor.oversize.skip.threshold': 9 },
    [{ $match: { $expr: { $and: [{ $lte: [{}, 9] }, {}] } } }],
  ],
])('asks the server for a stream with %j', async (settings, stages) => {
  const { reader, aggregate } = open(settings)
  await reader.read()
  const $changeStream = {
    allChangesForCluster: true,
    fullDocument: 'updateLookup',
    startAtOperationTime: new driver.Timestamp({ t: 1, i: 0 }),
  }
  expect(aggregate.mock.lastCall).toMatchObject([
    [{ $changeStream }, ...stages],
    { batchSize: 512, maxAwaitTimeMS: 250 },
  ])
})

it('starts at capture.start.op.time', async () => {
  expect(await findStartOffset(deploymentWith({ 'capture.start.op.time': String(5 * 2 ** 32 + 3) }))).toEqual({
    sec: 5,
    ord: 3,
  })
})

it.each([
  ['a.0.b', undefined],
  ['a.b.c', undefined],
  ['0.a.b', '0.a.b'],
  ['a.x.b', 'a.x.b'],
  ['a', 'a'],
  ['r.1.s.t', 'r.1.n.t'],
  ['z', 'z'],
])('applies the field rules to the path %s of an update', async (field, expected) => {
  const updateDescription = {
    removedFields: [field],
    truncatedArrays: [{ field, newSize: 1 }],
    updatedFields: { [field]: 1, 'a.1': [{ b: 1 }] },
  }
  const { reader } = open({ 'field.exclude.list': ['*.c.a.b', 'd.c+.z'], 'field.renames': ['d.c.r.s : n'] }, [
    [change('update', 1, { updateDescription })],
  ])
  const update = valueAt((await reader.read())[0]!.value as RowValue, 'updateDescription')
  expect(update).toMatchObject({
    removedFields: expected ? [expected] : null,
    truncatedArrays: expected ? [{ field: expected }] : null,
  })
  expect(JSON.parse(String(valueAt(update, 'updatedFields')))).toEqual({
    'a.1': [{}],
    ...(expected && { [expected]: 1 }),
  })
})

it.each<[string, Partial<DocumentChange>, string, string | undefined]>([
  ['d.c', { op: 'd', id: 'c' }, 'ab', 'c'],
  ['d.c', { id: 'a', after: new Map() }, 'bc', 'c'],
  ['d.c', { id: 'c' }, 'ab', 'b'],
  ['d.c', { id: 'a' }, '', undefined],
  ['d.c', { id: 'z' }, 'abc', 'c'],
  ['d.other', { id: 'a' }, 'abc', 'c'],
])('lets no document of a chunk overwrite a change of %s: %j', async (namespace, given, emitted, lastId) => {
  const deployment = deploymentWith({ 'incremental.snapshot.watermarking.strategy': 'insert_delete' })
  const [write, endSession] = [vi.fn(), vi.fn()]
  Object.assign(deployment, {
    collection: () => ({ insertOne: write, deleteOne: write }),
    startSession: () => ({ endSession }),
    find: () => ({ toArray: () => [...'abc'].map((_id) => encode({ _id })) }),
  })
  const chunks = new DocumentChunks(deployment, {})
  const observe = (name: string, more: object) =>
    chunks.observe(deployment.events.collectionOf(name)!, { op: 'u', id: 'b', timeMs: 0, ord: 0, ...more })
  chunks.add('admin.c', null, null)
  chunks.add('d.keyed', null, 'surrogate')
  chunks.add('d.c', null, null)
  await chunks.readChunk()
  const { _id } = write.mock.calls[0]![0]
  expect(write).toHaveBeenLastCalledWith({ _id }, { writeConcern: { w: 'majority' } })
  expect(endSession).toHaveBeenCalledOnce()
  observe('d.c', {})
  expect(chunks.close(_id, 0)).toEqual([])
  chunks.open(_id)
  observe(namespace, given)
  expect(chunks.close('other', 0)).toEqual([])
  expect(
    chunks
      .close(_id, 0)
      .map(({ key }) => JSON.parse(String(key!.id)))
      .join(''),
  ).toBe(emitted)
  expect(chunks.offsetFields().incremental_snapshot_last_key).toBe(lastId && JSON.stringify([`"${lastId}"`]))
})

it('excludes a field of a collection with a dot in its name', async () => {
  const insert = change('insert', 1, { ns: { db: 'd', coll: 'app.users' }, fullDocument: { a: 1, password: 'x' } })
  const [event] = await open({ 'field.exclude.list': ['d.app.users.password'] }, [[insert]]).reader.read()
  expect(valueAt(event!.value as RowValue, 'after')).toBe('{"a": 1}')
})

it('rejects two collections with one topic, until their names are escaped', async () => {
  const read = (settings: object) =>
    open(settings, [['订单', '用户'].map((coll) => change('insert', 1, { ns: { db: 'd', coll } }))]).reader.read()
  await expect(read({})).rejects.toThrow('d.订单 and d.用户 would share the topic')
  const [one, other] = await read({ 'topic.naming.strategy': 'io.debezium.schema.DefaultUnicodeTopicNamingStrategy' })
  expect(one!.topic).not.toBe(other!.topic)
})

it.each([
  ['insert delete', true, 'c'],
  ['delete', true, ''],
  ['insert delete', false, 'c d'],
  ['update', true, 'u{"region": 1}'],
])('corrects "%s" around a changed shard key if the document exists: %s', async (operations, exists, expected) => {
  const changes = operations.split(' ').map((type, region) =>
    change(type, 1, {
      documentKey: { region, _id: 1 },
      clusterTime: new driver.Timestamp({ t: 5, i: region }),
      lsid: { id: 1 },
      txnNumber: 1n,
    }),
  )
  const { reader, deployment } = open({ 'tombstones.on.delete': false }, [changes])
  Object.assign(deployment, {
    startSession: async () => ({ endSession: async () => {} }),
    find: () => ({ toArray: async () => (exists ? [encode({ region: 1 })] : []) }),
  })
  const values = (await reader.read()).map(({ value }) => value as RowValue)
  expect(values.map(({ op, after }) => `${op}${after ?? ''}`).join(' ')).toBe(expected)
})
