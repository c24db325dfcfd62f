// @module-tag databases
import {
  Decimal,
  RetriableError,
  type SinkContext,
  type SinkRecord,
  type SourcePosition,
  type SourceRecord,
  type SourceTask,
  schemas,
  sinkContext,
  sourceContext,
  sourceRecord,
} from '@ottla/connect'
import { DEFAULT_PLACEHOLDER } from '@ottla/connect/formats'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { mongodbSink } from '../../mongodb-sink/mongo-sink.ts'
import { findMongodb, type MongodbServer, startMongodb } from '../../testing/mongodb-server.ts'
import { valueAt } from '../transforms/change-record.ts'
import { mongodbCdc } from './mongodb-cdc.ts'

type Settings = Record<string, string>

const PATIENCE_MS = 300_000
const SINK = 'com.mongodb.kafka.connect.sink'
const summaryOf = (records: readonly SourceRecord[]) =>
  records.map(({ key, value }) => `${valueAt(value, 'op') ?? '-'} ${valueAt(key, 'id')}`)

/** Polls until `count` records of the collection `c` have arrived. */
async function take(task: SourceTask, count: number): Promise<SourceRecord[]> {
  const records: SourceRecord[] = []
  while (records.length < count) {
    const polled = await task
      .poll()
      .catch((error: unknown) => (error instanceof RetriableError ? [] : Promise.reject(error)))
    records.push(...polled.map(sourceRecord).filter(({ topic }) => topic.endsWith('.c')))
  }
  return records
}

function toSinkRecords(records: readonly object[]): SinkRecord[] {
  const place = {
    kind: 'sink',
    partition: 0,
    originalTopic: 't',
    originalPartition: 0,
    timestampType: 'CreateTime',
  } as const
  return records.map((record, offset) => ({
    ...sourceRecord({ topic: 't', ...record }),
    ...place,
    offset,
    originalOffset: offset,
  }))
}

describe.skipIf(findMongodb() === undefined)('MongoDB', { timeout: PATIENCE_MS }, () => {
  const tasks: Pick<SourceTask, 'stop'>[] = []
  const logger = { ...sourceContext().logger, warn: vi.fn() }
  let server: MongodbServer
  let stored: SourcePosition | null
  let testCount = 0
  const name = () => `shop${testCount}`
  const stopAll = () => Promise.all(tasks.splice(0).map((task) => task.stop?.()))
  const collection = (which = 'c', { client } = server) =>
    client.db(name()).collection<{ _id: number | string; [field: string]: unknown }>(which)
  const insert = (...ids: (number | string)[]) => collection().insertMany(ids.map((_id) => ({ _id })))
  const contents = (which: string) => collection(which).find().sort('_id').toArray()
  beforeAll(async () => {
    server = await startMongodb({ oplogMb: 1 })
  }, PATIENCE_MS)
  beforeEach(() => {
    testCount += 1
    stored = null
  })
  afterEach(stopAll, PATIENCE_MS)
  afterAll(() => server.stop(), PATIENCE_MS)

  async function start(settings: Settings = {}): Promise<SourceTask> {
    await stopAll()
    const properties = {
      'mongodb.connection.string': server.url,
      'topic.prefix': 'db',
      'database.include.list': name(),
      'retriable.restart.connector.wait.ms': '0',
      ...settings,
    }
    const storeOffset = async ({ offset }: { offset: SourcePosition | null }) => {
      stored = offset
    }
    const task = await mongodbCdc.startTask(
      properties,
      sourceContext({ properties, logger, storeOffset, offsetOf: async () => stored }),
    )
    tasks.push(task)
    return task
  }

  async function startSink(settings: Settings, context: Partial<SinkContext> = {}) {
    const properties = { 'connection.uri': server.url, database: name(), collection: 'copy', ...settings }
    const task = await mongodbSink.startTask(properties, sinkContext({ properties, ...context }))
    tasks.push(task)
    return task
  }

  it('reports the delete of a document that an interrupted snapshot has written', async () => {
    await insert(1, 2, 3)
    expect(summaryOf(await take(await start({ 'max.batch.size': '1' }), 1))).toEqual(['r 1'])
    await collection().deleteOne({ _id: 1 })
    expect(summaryOf(await take(await start(), 4))).toEqual(['r 2', 'r 3', 'd 1', '- 1'])
  })

  it("resumes after each form of Debezium's offsets", async () => {
    const task = await start()
    await task.poll()
    await insert(1, 2)
    const offset = (await take(task, 2))[0]!.sourceOffset!
    const { _data } = server.driver.BSON.deserialize(Buffer.from(String(offset.resume_token), 'base64'))
    for (stored of [
      { ...offset, sec: -1, ord: -1, transaction_id: null },
      { ...offset, resume_token: _data },
    ])
      expect(summaryOf(await take(await start(), 1))).toEqual(['c 2'])
    stored = { sec: 0, ord: -1, initsync: true }
    expect(summaryOf(await take(await start(), 2))).toEqual(['r 1', 'r 2'])
    stored = { resume_token: 'not a token' }
    await expect(start()).rejects.toThrow('resume_token')
  })

  it.each([
    ['dropped', () => collection().drop()],
    ['dropped', () => server.client.db(name()).dropDatabase()],
    ['renamed to', () => collection().rename('old')],
    [
      'renamed to',
      () =>
        collection()
          .aggregate([{ $out: 'c' }])
          .toArray(),
    ],
  ])(
    'fails after the earlier changes if a collection is %s, until it is told to continue (%#)',
    async (verb, change) => {
      const settings = { 'snapshot.mode': 'no_data', 'collection.include.list': `${name()}.c` }
      const task = await start(settings)
      await collection('other').insertOne({ _id: 1 })
      await collection('other').drop()
      await insert(1)
      await change()
      await insert(2)
      expect(summaryOf(await take(task, 1))).toEqual(['c 1'])
      await expect(take(task, 1)).rejects.toThrow(`was ${verb}`)
      stored = task.currentOffsets!()[0]!.offset
      await expect(take(await start(settings), 1)).rejects.toThrow(`${name()}.c`)
      const tolerant = await start({ ...settings, 'collection.drop.handling.mode': 'warn' })
      expect(summaryOf(await take(tolerant, 1))).toEqual(['c 2'])
    },
  )

  it('writes a numeric without a fixed scale as a decimal', async () => {
    const numeric = schemas.struct(
      { scale: schemas.int32(), value: schemas.bytes() },
      { name: 'io.debezium.data.VariableScaleDecimal' },
    )
    const valueSchema = schemas.struct({ _id: schemas.int32(), price: numeric })
    const value = { _id: 1, price: { scale: 2, value: Buffer.of(125) } }
    await (await startSink({})).put(toSinkRecords([{ valueSchema, value }]))
    expect(await contents('copy')).toEqual([{ _id: 1, price: new server.driver.Decimal128('1.25') }])
  })

  it('moves its offset past changes that it does not capture', async () => {
    const task = await start({ 'snapshot.mode': 'no_data' })
    await server.client.db('other').collection('c').insertOne({})
    const advance = () => task.poll().then(() => task.currentOffsets!()[0]?.offset ?? stored)
    await expect.poll(advance, { timeout: PATIENCE_MS }).not.toEqual(stored)
  })

  it('continues an incremental snapshot after a restart, across IDs of different types', async () => {
    await insert(1, 2, 3, 'a', 'b')
    const settings = {
      'snapshot.mode': 'no_data',
      'signal.data.collection': `${name()}.signals`,
      'incremental.snapshot.chunk.size': '2',
    }
    const task = await start(settings)
    await collection('signals').insertOne({
      _id: 's',
      type: 'execute-snapshot',
      data: { 'data-collections': [`${name()}.c`] },
    })
    expect(summaryOf(await take(task, 2))).toEqual(['r 1', 'r 2'])
    stored = task.currentOffsets!()[0]!.offset
    expect(summaryOf(await take(await start(settings), 3))).toEqual(['r 3', 'r "a"', 'r "b"'])
  })

  it('logs in with mongodb.user, and fails at the start with a wrong password', async () => {
    await server.client.db('admin').command({ createUser: 'reader', pwd: 'p@ss word', roles: ['readAnyDatabase'] })
    await expect(start({ 'mongodb.user': 'reader', 'mongodb.password': 'wrong' })).rejects.toThrow(
      'Authentication failed',
    )
    await insert(1)
    expect(await take(await start({ 'mongodb.user': 'reader', 'mongodb.password': 'p@ss word' }), 1)).toHaveLength(1)
  })

  it('applies partial updates and names that look like operators to a copy', async () => {
    const task = await start({ 'capture.mode': 'change_streams', 'snapshot.mode': 'no_data' })
    await collection().insertMany([
      { _id: 1, old: 1, list: ['x'.repeat(500), 2, 3] },
      { _id: 2, $set: { a: '$b' } },
    ])
    await collection().updateOne({ _id: 1 }, [
      { $set: { list: { $slice: ['$list', 2] }, 'a.b': 1 } },
      { $unset: 'old' },
    ])
    const records = await take(task, 3)
    expect(valueAt(records[2]!.value, 'updateDescription', 'truncatedArrays')).toEqual([{ field: 'list', size: 2 }])
    const sink = await startSink({ 'change.data.capture.handler': `${SINK}.cdc.debezium.mongodb.ChangeStreamHandler` })
    await sink.put(toSinkRecords(records))
    expect(await contents('copy')).toEqual(await contents('c'))
  })

  it('writes documents, and reports only the bad ones', async () => {
    const reported: number[] = []
    const settings = {
      'document.id.strategy': `${SINK}.processor.id.strategy.ProvidedInKeyStrategy`,
      'delete.on.null.values': 'true',
    }
    const sink = await startSink(settings, { reportError: async ({ offset }) => void reported.push(offset) })
    await sink.put(
      toSinkRecords([
        { key: { _id: 1 }, value: '{"at": {"$date": 5}}' },
        { key: { _id: 2 }, value: '{broken' },
        { key: { _id: [3] }, value: {} },
        { key: { _id: 4 }, value: { 'a\0': 1 } },
        { key: { _id: 5 }, value: { n: 1.5 } },
        { key: { _id: 6 }, value: {} },
        { key: { _id: 6 }, value: null },
        { key: { _id: { $ne: 0 } }, value: null },
      ]),
    )
    expect(reported.sort()).toEqual([1, 2, 3, 7])
    expect(await contents('copy')).toEqual([
      { _id: 1, at: new Date(5) },
      { _id: 5, n: 1.5 },
    ])
  })

  it("keeps a row's unchanged large value, and fails if the copy lacks the row", async () => {
    const row = schemas.struct({ id: schemas.int64(), total: schemas.decimal(2), body: schemas.string() })
    const valueSchema = schemas.struct({ after: row, op: schemas.string() }, { name: 't.Envelope' })
    const event = (op: string, id: number, cents: bigint, body: string) => ({
      key: { id },
      valueSchema,
      value: { op, after: { id, total: new Decimal(cents, 2), body } },
    })
    const sink = await startSink({
      'change.data.capture.handler': `${SINK}.cdc.debezium.rdbms.RdbmsHandler`,
      'missing.row.timeout.ms': '0',
    })
    await sink.put(toSinkRecords([event('c', 1, 100n, 'large'), event('u', 1, 1990n, DEFAULT_PLACEHOLDER)]))
    expect(await contents('copy')).toEqual([
      { _id: { id: 1 }, total: new server.driver.Decimal128('19.90'), body: 'large' },
    ])
    await expect(sink.put(toSinkRecords([event('u', 2, 0n, DEFAULT_PLACEHOLDER)]))).rejects.toThrow(
      'missing or different',
    )
  })

  it('warns of lost deletes when snapshot.mode=always discards an offset', async () => {
    await insert(1)
    stored = (await take(await start(), 1))[0]!.sourceOffset
    expect(summaryOf(await take(await start({ 'snapshot.mode': 'always' }), 1))).toEqual(['r 1'])
    expect(logger.warn).toHaveBeenCalledWith({}, expect.stringContaining('snapshot.mode=always skips'))
  })

  it('fails if its token has left the oplog, or takes a new snapshot with when_needed', async () => {
    await insert(1)
    stored = (await take(await start(), 1))[0]!.sourceOffset
    await server.overflowOplog()
    await expect(take(await start(), 1)).rejects.toThrow('no longer available in the oplog')
    expect(summaryOf(await take(await start({ 'snapshot.mode': 'when_needed' }), 1))).toEqual(['r 1'])
    expect(logger.warn).toHaveBeenCalledWith(expect.anything(), expect.stringContaining('deletes in between are lost'))
  })

  it('delivers each change once across a failover, including one above 16 MB', async () => {
    const replicas = await startMongodb({ memberCount: 3 })
    onTestFinished(replicas.stop, PATIENCE_MS)
    const admin = replicas.client.db('admin')
    const task = await start({
      'mongodb.connection.string': replicas.url,
      'snapshot.mode': 'no_data',
      'cursor.oversize.handling.mode': 'split',
    })
    await collection('c', replicas).insertOne({ _id: 1 })
    expect(summaryOf(await take(task, 1))).toEqual(['c 1'])
    const { primary } = await admin.command({ hello: 1 })
    await admin.command({ replSetStepDown: 200, secondaryCatchUpPeriodSecs: 100 })
    await collection('c', replicas).insertOne({ _id: 2 })
    expect((await admin.command({ hello: 1 })).primary).not.toBe(primary)
    await replicas.crash(primary)
    await collection('c', replicas).updateOne({ _id: 2 }, { $set: { body: 'x'.repeat(9e6) } })
    const records = await take(task, 2)
    expect(summaryOf(records)).toEqual(['c 2', 'u 2'])
    for (const path of [['after'], ['updateDescription', 'updatedFields']])
      expect(String(valueAt(records[1]!.value, ...path)).length).toBeGreaterThan(9e6)
  })
})
