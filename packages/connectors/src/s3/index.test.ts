// @module-tag slow
import { createRequire } from 'node:module'
import { Readable } from 'node:stream'
import { gunzipSync } from 'node:zlib'
import {
  Decimal,
  type Properties,
  RetriableError,
  type SinkContext,
  type SinkRecord,
  schemas,
  sinkContext,
} from '@ottla/connect'
import { SeededRandom } from '@ottla/platform/simulated'
import { temporaryDirectory } from '@ottla/platform/testing'
import avsc from 'avsc'
import { parquetReadObjects } from 'hyparquet'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { httpEndpoint, type SeenRequest } from '../testing/http-endpoint.ts'
import { sinkRecord } from '../testing/sink-record.ts'
import { s3Sink } from './index.ts'
import { AVRO, BYTES, JSON_LINES, PARQUET } from './settings.ts'

const directory = temporaryDirectory(afterAll)
const S3rver = createRequire(import.meta.url)('s3rver')
const server = new S3rver({ address: '127.0.0.1', port: 0, silent: true, directory })
let storeUrl = ''
let bucketCount = 0

beforeAll(async () => {
  storeUrl = `http://127.0.0.1:${(await server.run()).port}`
})

afterAll(async () => {
  server.httpServer.closeAllConnections()
  await server.close()
})

const partitioner = (name: string) => ({
  'partitioner.class': `io.confluent.connect.storage.partitioner.${name}Partitioner`,
})
const numbered = (count: number) => Array.from({ length: count }, (_, id) => sinkRecord(id, { value: { id } }))
const taken = (offset: number) => [{ topic: 'orders', partition: 0, offset }]

async function newBucket(settings: Properties) {
  const name = `bucket-${++bucketCount}`
  await fetch(`${storeUrl}/${name}`, { method: 'PUT' })
  const keys = async () =>
    [...(await (await fetch(`${storeUrl}/${name}`)).text()).matchAll(/<Key>(.*?)<\/Key>/g)]
      .map(([, key]) => key!)
      .sort()
  const bytes = async (key: string) =>
    (await fetch(`${storeUrl}/${name}/${key.split('/').map(encodeURIComponent).join('/')}`)).arrayBuffer()
  return {
    keys,
    bytes,
    texts: async () =>
      Object.fromEntries(
        await Promise.all((await keys()).map(async (key) => [key, Buffer.from(await bytes(key)).toString()])),
      ),
    start: async (more: Properties = {}, context: Partial<SinkContext> = {}) => {
      const properties = {
        'store.url': storeUrl,
        'aws.access.key.id': 'S3RVER',
        'aws.secret.access.key': 'S3RVER',
        's3.bucket.name': name,
        'format.class': JSON_LINES,
        'flush.size': '2',
        ...settings,
        ...more,
      }
      const task = await s3Sink.startTask(properties, sinkContext({ properties, ...context }))
      onTestFinished(() => task.stop?.())
      return task
    },
  }
}

/** Starts a proxy in front of the store that drops or denies a request, or drops its response, when `fault` says so. */
async function faultyStore(fault: (request: SeenRequest) => 'request' | 'answer' | 'denied' | undefined) {
  const endpoint = await httpEndpoint(async (request) => {
    const lost = fault(request)
    if (lost === 'request') return { status: 503 }
    if (lost === 'denied') return { status: 403 }
    const { method, url, body } = request
    const response = await fetch(storeUrl + url, { method, ...(body.length > 0 && { body }) })
    const answer = {
      status: response.status,
      headers: { etag: response.headers.get('etag') ?? '' },
      body: await response.text(),
    }
    return lost === 'answer' ? 'reset' : answer
  })
  onTestFinished(endpoint.close)
  return { requests: endpoint.requests, settings: { 'store.url': endpoint.url, 's3.part.retries': '0' } }
}

test('names objects as the Java connector does, and commits only what is in the bucket', async () => {
  const bucket = await newBucket({})
  const task = await bucket.start()
  await task.put(numbered(5))
  expect(await bucket.texts()).toEqual({
    'topics/orders/partition=0/orders+0+0000000000.json': '{"id":0}\n{"id":1}\n',
    'topics/orders/partition=0/orders+0+0000000002.json': '{"id":2}\n{"id":3}\n',
  })
  expect(await task.preCommit!(taken(5))).toEqual(taken(4))
})

const schema = schemas.struct({
  id: schemas.int64(),
  note: schemas.string({ optional: true }),
  total: schemas.decimal(2),
  at: schemas.timestamp(),
  lines: schemas.array(schemas.struct({ count: schemas.int32() }, { name: 'Line' })),
  labels: schemas.map(schemas.string(), schemas.boolean()),
})
const rows = [
  { id: 1, note: 'Köln', total: Decimal.parse('0.00'), at: new Date(5), lines: [{ count: 2 }], labels: { a: true } },
  { id: 2, note: null, total: Decimal.parse('-1.50'), at: new Date(6), lines: [], labels: {} },
]
const typedRecords = rows.map((value, offset) => sinkRecord(offset, { valueSchema: schema, value }))

test.each(['null', 'deflate'])('writes Avro with the codec %s that avsc reads', async (codec) => {
  const bucket = await newBucket({ 'format.class': AVRO, 'avro.codec': codec })
  await (await bucket.start()).put(typedRecords)
  const bytes = Buffer.from(await bucket.bytes('topics/orders/partition=0/orders+0+0000000000.avro'))
  expect(await Readable.from([bytes]).pipe(new avsc.streams.BlockDecoder()).toArray()).toEqual([
    { ...rows[0], total: Buffer.from([0]), at: 5 },
    { ...rows[1], total: Buffer.from([0xff, 0x6a]), at: 6 },
  ])
})

test('keeps a null that has a default, in every format', async () => {
  const valueSchema = schemas.struct({ note: schemas.string({ optional: true, default: 'new' }) })
  const bucket = await newBucket({ 'flush.size': '1' })
  for (const format of [AVRO, JSON_LINES, PARQUET])
    await (await bucket.start({ 'format.class': format })).put([sinkRecord(0, { valueSchema, value: { note: null } })])
  const [avro, json, parquet] = await Promise.all((await bucket.keys()).map(bucket.bytes))
  expect([
    await Readable.from([Buffer.from(avro!)])
      .pipe(new avsc.streams.BlockDecoder())
      .toArray(),
    [JSON.parse(Buffer.from(json!).toString())],
    await parquetReadObjects({ file: parquet! }),
  ]).toEqual(Array(3).fill([{ note: null }]))
})

test('writes Parquet with logical and nested types', async () => {
  const bucket = await newBucket({ 'format.class': PARQUET })
  await (await bucket.start()).put(typedRecords)
  const file = await bucket.bytes('topics/orders/partition=0/orders+0+0000000000.snappy.parquet')
  expect(await parquetReadObjects({ file })).toEqual([
    { ...rows[0], id: 1n, total: 0 },
    { ...rows[1], id: 2n, total: -1.5 },
  ])
})

test('writes keys and headers next to the values, with gzip', async () => {
  const bucket = await newBucket({
    'format.class': BYTES,
    'format.bytearray.separator': '\\t',
    's3.compression.type': 'gzip',
    'topics.dir': '',
    'flush.size': '1',
    'store.kafka.keys': 'true',
    'keys.format.class': JSON_LINES,
    'store.kafka.headers': 'true',
    'headers.format.class': JSON_LINES,
  })
  const headers = [{ key: 'h', schema: null, value: 'x' }]
  await (await bucket.start()).put([sinkRecord(0, { key: 'k', value: Buffer.from('v'), headers })])
  const textOf = async (end: string) =>
    gunzipSync(await bucket.bytes(`orders/partition=0/orders+0+0000000000${end}`)).toString()
  expect(await Promise.all(['.bin.gz', '.keys.json.gz', '.headers.json.gz'].map(textOf))).toEqual([
    'v\t',
    '"k"\n',
    '[{"key":"h","value":"x"}]\n',
  ])
})

test("partitions by a field's local time and by field values, which cannot escape their directory", async () => {
  const records = ['2024-12-30T22:59:00Z', '2024-12-30T23:00:00Z'].map((at, offset) =>
    sinkRecord(offset, { value: { at, place: { city: `../${offset}` } } }),
  )
  const bucket = await newBucket({
    timezone: 'Europe/Berlin',
    'timestamp.extractor': 'RecordField',
    'timestamp.field': 'at',
  })
  await (await bucket.start(partitioner('Hourly'))).put(records)
  const weekly = { 'partition.duration.ms': '86400000', 'path.format': "YYYY/xxxx-'W'ww/MMM", locale: 'de' }
  await (await bucket.start({ ...partitioner('TimeBased'), ...weekly })).put(records)
  await (await bucket.start({ ...partitioner('Field'), 'partition.field.name': 'place.city' })).put(records)
  expect((await bucket.keys()).map((key) => key.slice('topics/orders/'.length))).toEqual([
    '2024/2025-W01/Dez/orders+0+0000000000.json',
    'place.city=..%2F0/orders+0+0000000000.json',
    'place.city=..%2F1/orders+0+0000000001.json',
    'year=2024/month=12/day=30/hour=23/orders+0+0000000000.json',
    'year=2024/month=12/day=31/hour=00/orders+0+0000000001.json',
  ])
})

test.each([
  ['NONE', ['{"a":1,"b":2}\n', '{"a":1}\n']],
  ['BACKWARD', ['{"a":1,"b":2}\n{"a":1,"b":7}\n']],
])('handles a schema change with schema.compatibility=%s', async (compatibility, expected) => {
  const older = schemas.struct({ a: schemas.int32() }, { version: 1 })
  const newer = schemas.struct({ a: schemas.int64(), b: schemas.int32({ default: 7 }) }, { version: 2 })
  const bucket = await newBucket({ 'schema.compatibility': compatibility })
  const records = [newer, older, newer].map((valueSchema, offset) =>
    sinkRecord(offset, { valueSchema, value: { a: 1, b: 2 } }),
  )
  await (await bucket.start()).put(records)
  expect(Object.values(await bucket.texts())).toEqual(expected)
})

test('completes an object on schedule when no more records arrive', async () => {
  const bucket = await newBucket({ 'rotate.schedule.interval.ms': '60000', timezone: 'UTC' })
  const { platform } = sinkContext()
  let nowMs = 119_000
  const clock = { ...platform.clock, now: () => nowMs }
  const task = await bucket.start({}, { platform: { ...platform, clock } })
  await task.put(numbered(1))
  await task.put([])
  expect(await bucket.keys()).toEqual([])
  nowMs = 120_000
  await task.put([])
  expect(await task.preCommit!(taken(1))).toEqual(taken(1))
  expect(await bucket.keys()).toHaveLength(1)
})

test('reports a bad record with its offset, and writes the others', async () => {
  const bucket = await newBucket({ 'format.class': PARQUET })
  const errors: string[] = []
  const task = await bucket.start({}, { reportError: async (_record, error) => void errors.push(error.message) })
  const bad = [{}, { value: { id: 1 } }, { valueSchema: schema, value: { ...rows[0], note: 5 } }]
  await task.put(
    [typedRecords[0]!, ...bad, typedRecords[1]!].map((record, offset) =>
      sinkRecord(offset, { ...record, originalOffset: offset }),
    ),
  )
  expect(errors).toEqual([
    expect.stringContaining('orders-0 at offset 1: the value is null'),
    expect.stringContaining('offset 2: ParquetFormat needs records with a schema'),
    expect.stringContaining('offset 3: note is the int64 5'),
  ])
  const [key, ...others] = await bucket.keys()
  expect([(await parquetReadObjects({ file: await bucket.bytes(key!) })).length, others]).toEqual([2, []])
})

test('uploads a large object in parts, and repeats only the part that failed', async () => {
  let hasFailed = false
  const store = await faultyStore(({ url }) => {
    if (hasFailed || !url.includes('partNumber=2')) return undefined
    hasFailed = true
    return 'request'
  })
  const bucket = await newBucket({
    'format.class': BYTES,
    'flush.size': '3',
    's3.part.size': String(5 << 20),
    ...store.settings,
  })
  const records = [1, 2, 3].map((byte, offset) => sinkRecord(offset, { value: Buffer.alloc(3 << 20, byte) }))
  const task = await bucket.start()
  await task.put(records.slice(0, 2))
  expect(await bucket.keys()).toEqual([])
  await expect(task.put(records.slice(2))).rejects.toThrow(RetriableError)
  await task.put(records.slice(2))
  const expected = Buffer.concat(records.flatMap(({ value }) => [value as Buffer, Buffer.from('\n')]))
  expect(expected.equals(Buffer.from(await bucket.bytes((await bucket.keys())[0]!)))).toBe(true)
  expect(store.requests.flatMap(({ url }) => /partNumber=(\d)/.exec(url)?.[1] ?? [])).toEqual(['1', '2', '2'])
})

test('requests encryption, an ACL and tags, and aborts the upload of a lost partition', async () => {
  const store = await faultyStore(() => undefined)
  const bucket = await newBucket({
    ...store.settings,
    'format.class': BYTES,
    's3.part.size': String(5 << 20),
    's3.ssea.name': 'aws:kms',
    's3.acl.canned': 'private',
    's3.object.tagging': 'true',
  })
  const task = await bucket.start()
  await task.put([1, 1, 5 << 20].map((size, offset) => sinkRecord(offset, { value: Buffer.alloc(size) })))
  await task.close!(taken(0))
  const [, put, tags] = store.requests
  expect(put!.headers).toMatchObject({ 'x-amz-server-side-encryption': 'aws:kms', 'x-amz-acl': 'private' })
  expect(String(tags!.body)).toContain('<Key>endOffset</Key><Value>1</Value>')
  expect(store.requests.at(-1)).toMatchObject({ method: 'DELETE', url: expect.stringContaining('uploadId=') })
  expect(await bucket.keys()).toHaveLength(1)
})

test('fails if the store rejects the tags, unless told to ignore that', async () => {
  const store = await faultyStore(({ url }) => (url.includes('tagging') ? 'denied' : undefined))
  const bucket = await newBucket({ ...store.settings, 's3.object.tagging': 'true' })
  await expect((await bucket.start()).put(numbered(2))).rejects.toThrow('could not write')
  await (await bucket.start({ 's3.object.behavior.on.tagging.error': 'ignore' })).put(numbered(4))
  expect(await bucket.keys()).toHaveLength(2)
})

test.each([1, 2])('writes the same objects with and without crashes and lost requests, seed %i', async (seed) => {
  const random = new SeededRandom(seed)
  const records: SinkRecord[] = Array.from({ length: 60 }, (_, id) =>
    sinkRecord(id, {
      timestamp: id * 1000 + random.integer(3000),
      value: id % 9 === 4 ? null : { id, group: random.integer(2) },
    }),
  )
  const settings = {
    ...partitioner('Field'),
    'partition.field.name': 'group',
    'flush.size': '7',
    'rotate.interval.ms': '6000',
    'timestamp.extractor': 'Record',
    'behavior.on.null.values': 'ignore',
  }
  const calm = await newBucket(settings)
  await (await calm.start()).put(records)

  const store = await faultyStore(() => (['request', 'answer'] as const)[random.integer(8)])
  const troubled = await newBucket({ ...settings, ...store.settings })
  let committed = 0
  for (let next = 0; next < records.length;) {
    const task = await troubled.start()
    for (next = committed; next < records.length && random.chance(0.85);) {
      const batch = records.slice(next, next + 1 + random.integer(9))
      try {
        await task.put(batch)
        next += batch.length
      } catch (error) {
        if (!(error instanceof RetriableError)) throw error
        // A worker would retry the batch, as the multipart test does. This test simulates a task crash instead.
        break
      } finally {
        if (random.chance(0.6)) committed = (await task.preCommit!(taken(next)))[0]?.offset ?? committed
      }
    }
  }
  expect((await calm.keys()).length).toBeGreaterThan(10)
  expect(await troubled.texts()).toEqual(await calm.texts())
})

test.each<[Properties, string]>([
  [{ 's3.bucket.name': 'absent' }, 'the bucket absent of s3.bucket.name does not exist'],
  [{ 's3.proxy.url': 'http://proxy.invalid' }, 's3.proxy.url is not supported'],
  [{ 'avro.codec': 'bzip2' }, 'avro.codec is "bzip2", but only these are supported'],
  [partitioner('Daily'), 'timezone has to be set for DailyPartitioner'],
  [{ 'path.format': 'year=YYYY' }, 'put literal text in quotes'],
])('rejects %j', async (settings, message) => {
  await expect((await newBucket(settings)).start()).rejects.toThrow(message)
})

test('fails without a retry when the store rejects the access key', async () => {
  const task = await (await newBucket({ 'aws.access.key.id': 'UNKNOWN' })).start()
  const error = await Promise.resolve(task.put(numbered(2))).catch((thrown: unknown) => thrown)
  expect(error).not.toBeInstanceOf(RetriableError)
  expect(String(error)).toMatch(/could not write s3:\/\/.*InvalidAccessKeyId/)
})

test('escapes the characters that readers decode in a directory name', async () => {
  const bucket = await newBucket({ ...partitioner('Field'), 'partition.field.name': 'a', 'flush.size': '1' })
  await (await bucket.start()).put([sinkRecord(0, { value: { a: 'x=%2F' } })])
  expect(await bucket.keys()).toEqual(['topics/orders/a=x%3D%252F/orders+0+0000000000.json'])
})

test('completes the objects of a deleted topic, and does not overwrite them', async () => {
  const bucket = await newBucket({})
  const task = await bucket.start()
  await task.put(numbered(1))
  await task.drain!(taken(1))
  await task.close!(taken(1))
  await task.put(numbered(2).map((record) => ({ ...record, incarnation: 'ID' })))
  expect((await bucket.keys()).map((key) => key.split('/').at(-1))).toEqual([
    'orders+0+0000000000.json',
    'orders~ID+0+0000000000.json',
  ])
})

test('overwrites an object only with the same records, even if the worker does not know the earlier topic', async () => {
  const bucket = await newBucket({ 'flush.size': '1' })
  for (const timestamp of [1000, 1000, 2000, 2000])
    await (await bucket.start()).put([sinkRecord(0, { timestamp, value: timestamp })])
  expect(await bucket.texts()).toEqual({
    'topics/orders/partition=0/orders+0+0000000000.json': '1000\n',
    'topics/orders/partition=0/orders~2000+0+0000000000.json': '2000\n',
  })
})

test('does not round a long when it projects a record onto a newer schema', async () => {
  const task = await (await newBucket({ 'schema.compatibility': 'BACKWARD' })).start()
  const records = [
    sinkRecord(0, { valueSchema: schemas.float64({ version: 2 }), value: 0.5 }),
    sinkRecord(1, { valueSchema: schemas.int64({ version: 1 }), value: 2n ** 53n + 1n }),
  ]
  await expect(task.put(records)).rejects.toThrow('would be rounded')
})

test("does not overwrite its successor's object with fewer records after a stall", async () => {
  const bucket = await newBucket({ 'rotate.schedule.interval.ms': '60000', timezone: 'UTC' })
  const { platform: real } = sinkContext()
  let nowMs = 0
  const platform = { ...real, clock: { ...real.clock, now: () => nowMs } }
  const seeks: unknown[] = []
  const stalled = await bucket.start({}, { platform, seek: (offsets) => void seeks.push(offsets) })
  await stalled.put(numbered(1))
  nowMs = 60_000
  await (await bucket.start({}, { platform })).put(numbered(2))
  await stalled.put([])
  expect([Object.values(await bucket.texts()), seeks]).toEqual([['{"id":0}\n{"id":1}\n'], [taken(0)]])
})

test('stores headers as they were sent', async () => {
  const bucket = await newBucket({
    'flush.size': '1',
    'store.kafka.headers': 'true',
    'headers.format.class': JSON_LINES,
  })
  const headers = [
    { key: 'ip', schema: schemas.int16(), value: 2001, inferredFrom: Buffer.from('2001:db8::1') },
    { key: 'id', schema: schemas.string(), value: '\ufffd', inferredFrom: Buffer.of(255) },
  ]
  await (await bucket.start()).put([sinkRecord(0, { value: 1, headers })])
  expect(Object.values(await bucket.texts())[0]).toBe(
    '[{"key":"ip","value":"2001:db8::1"},{"key":"id","value":"/w=="}]\n',
  )
})
