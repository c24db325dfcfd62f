import { RetriableError, type SinkContext, type SinkRecord, schemas, sinkContext } from '@ottla/connect'
import type { Document, MongoClient } from 'mongodb'
import { expect, it } from 'vitest'
import { loadDriver } from '../mongodb/driver.ts'
import { settingsOf, sinkRecord, testWorker } from '../testing/fixtures.ts'
import { mongoSinkSettings } from './sink-settings.ts'
import { MongoSinkTask } from './sink-task.ts'

const driver = await loadDriver()
const HANDLER = { 'change.data.capture.handler': 'mongodb.MongoDbHandler' }

/** Starts a task whose server sends these responses first, and then accepts everything. */
function start(settings: object, responses: Document[] = [], given: Partial<SinkContext> = {}) {
  const commands: Document[] = []
  const reported: number[] = []
  const db = (database: string) => ({
    command: async (command: Document) => {
      commands.push({ database, ...command })
      return responses.shift() ?? { n: 1 }
    },
  })
  const context = sinkContext({ reportError: async ({ offset }) => void reported.push(offset), ...given })
  const task = new MongoSinkTask(
    driver,
    { db, writeConcern: { j: true, wtimeout: 5 } } as unknown as MongoClient,
    settingsOf(mongoSinkSettings, { database: 'd', ...settings }),
    context,
  )
  const sent = () =>
    commands.splice(0).map(({ updates, deletes }) => (updates ?? deletes).map(({ q }: Document) => q._id.$eq).join(''))
  return { task, commands, reported, sent }
}

/** Creates events such as `c1 u2`. An update is partial. */
const events = (summary: string) =>
  summary.split(' ').map(([op, id], offset) =>
    sinkRecord({
      offset,
      key: { id },
      value: { op, source: {}, after: op === 'c' ? '{}' : null, updateDescription: { updatedFields: '{"a": 1}' } },
    }),
  )

it('sends neighbouring writes of one kind together, and each partial update alone', async () => {
  const { task, sent } = start({ ...HANDLER, 'max.batch.size': 2 })
  const records = events('c1 c2 c3 d4 d5 c6 u7 u8 c9')
  for (const _round of [1, 2]) {
    await task.put(records)
    expect(sent()).toEqual(['12', '3', '45', '6', '7', '8', '9'])
  }
})

it('reports a rejected record once, and after an election repeats only the unconfirmed records', async () => {
  const failure = (code: number) => ({ writeErrors: [{ index: 1, code, errmsg: 'no' }] })
  const { task, sent, reported } = start(HANDLER, [
    failure(2),
    failure(10107),
    { writeConcernError: { code: 100, errmsg: 'too few members' } },
  ])
  const records = events('c1 c2 c3 c4 cx')
  await expect(task.put(records)).rejects.toThrow(RetriableError)
  await expect(task.put(records)).rejects.toMatchObject({ kind: 'other', code: '100' })
  await task.put(records)
  expect(sent()).toEqual(['1234', '34', '34', '34'])
  expect(reported).toEqual([4, 1])
})

it.each([{ n: 0 }, { writeErrors: [{ index: 0, code: 2 }] }, { writeErrors: [{ index: 0, code: 28 }] }])(
  'does not commit a partial update after the response %j until its document arrives',
  async (response) => {
    const { task } = start(HANDLER, [response, response])
    const end = [{ topic: 't', partition: 0, offset: 9 }]
    await task.put(events('u1 u2 u1'))
    expect(task.preCommit(end)).toMatchObject([{ offset: 0 }])
    await task.put(events('c1'))
    expect(task.preCommit(end)).toMatchObject([{ offset: 1 }])
    task.close(end)
    expect(task.preCommit(end)).toEqual(end)
  },
)

it.each([
  ['InsertOne', { insert: 'c', documents: [new Map([['_id', 'a']])] }],
  [
    'UpdateOne',
    { update: 'c', updates: [{ q: { _id: { $eq: 'a' } }, u: { $set: new Map([['_id', 'a']]) }, upsert: true }] },
  ],
  ['ReplaceOne', { update: 'c', updates: [{ q: { _id: { $eq: 'a' } }, u: new Map([['_id', 'a']]), upsert: true }] }],
])("writes with %s to the topic's own database, and waits for a majority", async (strategy, expected) => {
  const { task, commands } = start({ 'writemodel.strategy': strategy, collection: 'c' }, [], {
    properties: { 'topic.override.t.database': 'own' },
  })
  await task.put([sinkRecord({ value: { _id: 'a' } })])
  expect(commands).toEqual([{ database: 'own', ...expected, writeConcern: { w: 'majority', j: true, wtimeout: 5 } }])
})

it('keeps commands below 16 MB, and fails on a larger document if it cannot report it', async () => {
  const { task, sent } = start({}, [], { canReportErrors: false })
  const put = (...sizesMb: number[]) =>
    task.put(sizesMb.map((size) => sinkRecord({ value: { _id: size, data: Buffer.alloc(size * 2 ** 20) } })))
  await put(8, 7, 1)
  expect(sent()).toEqual(['87', '1'])
  for (const size of [16, 18]) await expect(put(size)).rejects.toThrow('larger than 16 MB')
})

it.each([13, 20, 166, 14031])(
  'reports no record while the collection rejects writes with the code %i',
  async (code) => {
    const { task, reported } = start(HANDLER, [{ writeErrors: [{ index: 0, code, errmsg: 'no' }] }])
    await expect(task.put(events('c1'))).rejects.toThrow('d.t rejects writes')
    expect(reported).toEqual([])
  },
)

it('repeats a change that a unique index has rejected, before the later updates of its document', async () => {
  const { task, sent } = start(HANDLER, [{ writeErrors: [{ index: 0, code: 11000 }] }])
  const end = [{ topic: 't', partition: 0, offset: 3 }]
  await task.put(events('c1 u1 d2'))
  expect([sent(), task.preCommit(end)[0]!.offset]).toEqual([['1', '2'], 0])
  await task.put([])
  expect([sent(), task.preCommit(end)]).toEqual([['1', '1'], end])
})

const byKey = { 'document.id.strategy': 'ProvidedInKeyStrategy', 'delete.on.null.values': true }
const truncation = (table: string) => ({
  valueSchema: schemas.struct({}, { name: 'orders.Envelope' }),
  value: { op: 't', source: { table } },
})

it.each<[string, object, Partial<SinkRecord>, Partial<SinkRecord>]>([
  ['tombstones', byKey, { key: '{"_id": 7}', value: { _id: 7 } }, { key: { _id: '7' }, value: { _id: 7 } }],
  ['TOAST', byKey, { key: 'order-7', value: { _id: 7 } }, { value: { _id: 7, body: '__debezium_unavailable_value' } }],
  ['truncation', { 'change.data.capture.handler': 'debezium.rdbms.RdbmsHandler' }, truncation('eu'), truncation('us')],
])('reports a write that can make the copy wrong: %s', async (problem, settings, right, wrong) => {
  const worker = testWorker()
  const { task, commands } = start(settings, [], worker)
  await task.put([sinkRecord(right)])
  expect(worker.gaps).toEqual([])
  await task.put([sinkRecord(wrong)])
  expect([worker.gaps, commands.length]).toEqual([[expect.stringContaining(problem)], 2])
})
