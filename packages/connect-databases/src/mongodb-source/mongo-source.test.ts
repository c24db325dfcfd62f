import { type SourcePosition, type SourceRecord, type SourceTask, sourceContext, sourceRecord } from '@ottla/connect'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { testWorker } from '../testing/fixtures.ts'
import { findMongodb, type MongodbServer, startMongodb } from '../testing/mongodb-server.ts'
import { mongodbSource } from './mongo-source.ts'

async function take(task: SourceTask, count: number): Promise<SourceRecord[]> {
  const records: SourceRecord[] = []
  while (records.length < count) for (const record of await task.poll()) records.push(sourceRecord(record))
  return records
}

/** The expected strings are those that MongoDB's connector 2.0.1 writes. */
describe.skipIf(findMongodb() === undefined)('with MongoDB', { tags: 'slow' }, () => {
  let server: MongodbServer
  let databaseCount = 0
  beforeAll(async () => {
    server = await startMongodb()
  }, 300_000)
  afterAll(() => server.stop())

  function prepare(settings: Record<string, string>) {
    const database = `d${++databaseCount}`
    const partition = { ns: `mongodb://127.0.0.1:${server.port}/${database}.c` }
    const worker = testWorker()
    const start = async (offset: SourcePosition | null = null, more = {}) => {
      const properties = { 'connection.uri': server.url, database, collection: 'c', ...settings, ...more }
      const offsetOf = async (asked: SourcePosition) => (asked.ns === partition.ns ? offset : null)
      const task = await mongodbSource.startTask(properties, sourceContext({ ...worker, properties, offsetOf }))
      onTestFinished(() => task.stop?.())
      return task
    }
    return {
      worker,
      database,
      start,
      collection: server.client.db(database).collection<{ _id: number; n?: unknown }>('c'),
    }
  }

  it('copies documents, and after a crash during the copy still reports their deletes', async () => {
    const { database, start, collection } = prepare({ 'startup.mode': 'copy_existing', 'topic.prefix': 'p' })
    await collection.insertMany([{ _id: 1, n: new Date(5) }, { _id: 2 }])
    const [first] = await take(await start(), 1)
    expect(first).toMatchObject({
      topic: `p.${database}.c`,
      key: '{"_id": 1}',
      value: `{"_id": {"_id": 1, "copyingData": true}, "operationType": "insert", "documentKey": {"_id": 1}, "fullDocument": {"_id": 1, "n": {"$date": 5}}, "ns": {"db": "${database}", "coll": "c"}}`,
    })
    await collection.deleteOne({ _id: 1 })
    const summarize = ({ key, value }: SourceRecord) => `${JSON.parse(String(value)).operationType} ${key}`
    const records = await take(await start(first!.sourceOffset), 2)
    expect(records.map(summarize)).toEqual(['insert {"_id": 2}', 'delete {"_id": 1}'])
    await collection.drop()
    await collection.insertOne({ _id: 3 })
    const later = await take(await start(records[1]!.sourceOffset), 2)
    expect(later.map(summarize)).toEqual([expect.stringMatching(/^drop/), 'insert {"_id": 3}'])
  })

  it('publishes only the documents that the pipeline selects, and tombstones', async () => {
    const { start, collection } = prepare({
      'publish.full.document.only': 'true',
      'publish.full.document.only.tombstone.on.delete': 'true',
      'output.json.formatter': 'com.mongodb.kafka.connect.source.json.formatter.SimplifiedJson',
      pipeline: '[{$match: {"documentKey._id": {$ne: 1}, operationType: {$regex: /^(insert|delete)$/}}}]',
    })
    const task = await start()
    expect(await task.poll()).toEqual([])
    await collection.insertMany([{ _id: 1 }, { _id: 2, n: new Date(1_700_000_000_120) }])
    await collection.deleteOne({ _id: 2 })
    expect((await take(task, 2)).map(({ value }) => value)).toEqual([
      '{"_id": 2, "n": "2023-11-14T22:13:20.12Z"}',
      null,
    ])
  })

  it.each([
    ['float', 0.1, 0],
    ['float', Number.NaN, 0],
    ['float', 16_777_217, 1],
    ['float', 1e300, 1],
    ['double', 2n ** 53n, 0],
    ['double', 2n ** 53n + 1n, 1],
  ])('reports whether a %s changes %s', async (type, n, count) => {
    const { start, collection, worker } = prepare({
      'startup.mode': 'copy_existing',
      'publish.full.document.only': 'true',
      'output.format.value': 'schema',
      'output.schema.value': JSON.stringify({ type: 'record', name: 'V', fields: [{ name: 'n', type }] }),
    })
    await collection.insertOne({ _id: 1, n })
    await take(await start(), 1)
    expect(worker.certainGaps).toEqual(Array(count).fill(expect.stringContaining('field n, a number was rounded')))
  })

  it('delivers an event above 16 MB whole, and stores no offset within it', { timeout: 60_000 }, async () => {
    const settings = { 'change.stream.full.document': 'updateLookup' }
    const { start, collection } = prepare(settings)
    await collection.insertOne({ _id: 1 })
    const task = await start()
    await task.poll()
    const n = 'x'.repeat(9_000_000)
    await collection.updateOne({ _id: 1 }, { $set: { n } })
    await collection.insertOne({ _id: 2 })
    let before: SourcePosition | null = null
    do before = task.currentOffsets!()[0]?.offset ?? before
    while ((await task.poll()).length === 0)
    const [large] = await take(await start(before), 1)
    const { fullDocument, updateDescription, splitEvent } = JSON.parse(String(large!.value))
    expect([fullDocument.n === n, updateDescription.updatedFields.n === n, splitEvent]).toEqual([true, true, undefined])
    expect(await take(await start(large!.sourceOffset), 1)).toMatchObject([{ key: '{"_id": 2}' }])
    const tolerant = await start(before, { 'output.format.value': 'bson', 'errors.tolerance': 'all' })
    expect((await take(tolerant, 1)).map(({ key }) => key)).toEqual(['{"_id": 2}'])
  })

  it('reports a time series in its database, and fails if that is its collection', async () => {
    const { database, start, worker } = prepare({ collection: '' })
    await server.client.db(database).createCollection('c', { timeseries: { timeField: 'at' } })
    await (await start()).poll()
    expect(worker.gaps).toEqual([expect.stringContaining(`${database}.c is a time series`)])
    await expect((await prepare({ database }).start()).poll()).rejects.toThrow(/not a collection|timeseries/)
  })

  it('fails at a document that does not fit the schema, or sends it to the dead letter queue', async () => {
    const settings = {
      'startup.mode': 'copy_existing',
      'publish.full.document.only': 'true',
      'output.format.value': 'schema',
      'output.schema.value': '{"type": "record", "name": "V", "fields": [{"name": "n", "type": "int"}]}',
    }
    const strict = prepare(settings)
    const tolerant = prepare({ ...settings, 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'bad' })
    for (const { collection } of [strict, tolerant])
      await collection.insertMany([
        { _id: 1, n: 1.5 },
        { _id: 2, n: 2 },
      ])
    await expect(take(await strict.start(), 1)).rejects.toThrow('the field n does not fit the type int32')
    expect(await take(await tolerant.start(), 2)).toMatchObject([
      { topic: 'bad', value: '{"_id": 1, "n": 1.5}' },
      { value: { n: 2 } },
    ])
  })
})
