// @module-tag release
import { sinkContext } from '@ottla/connect'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { sinkRecord } from '../testing/fixtures.ts'
import { findMongodb, startShardedMongodb } from '../testing/mongodb-server.ts'
import { mongodbSink } from './mongo-sink.ts'

describe.skipIf(findMongodb() === undefined)(
  'a copy in a sharded cluster (needs MongoDB)',
  { timeout: 600_000 },
  () => {
    let cluster: Awaited<ReturnType<typeof startShardedMongodb>>
    beforeAll(async () => {
      cluster = await startShardedMongodb()
    }, 600_000)
    afterAll(() => cluster?.stop())

    async function start(name: string, settings = {}) {
      const properties = {
        'connection.uri': cluster.url,
        database: 'shop',
        collection: name,
        'change.data.capture.handler': 'com.mongodb.kafka.connect.sink.cdc.debezium.mongodb.ChangeStreamHandler',
        ...settings,
      }
      const task = await mongodbSink.startTask(properties, sinkContext({ properties }))
      onTestFinished(() => task.stop?.())
      const collection = cluster.client.db('shop').collection(name)
      const put = (documents: readonly Record<string, unknown>[]) =>
        task.put(
          documents.map((one, offset) =>
            sinkRecord({
              offset,
              key: { id: String(one._id) },
              value: { op: 'u', source: {}, after: JSON.stringify(one) },
            }),
          ),
        )
      return { task, collection, put, read: () => collection.find().sort('_id').toArray() }
    }

    it('follows changes of the shard key', async () => {
      const { put, read } = await start('orders')
      await cluster.client.db('admin').command({ shardCollection: 'shop.orders', key: { region: 'hashed' } })
      for (const shift of [0, 100, 0]) {
        const orders = Array.from({ length: 12 }, (_, _id) => ({ _id, region: _id + shift }))
        await put(orders)
        expect(await read()).toEqual(orders)
      }
    })

    it('lets two documents swap a unique value, and commits neither before that', async () => {
      const { task, collection, put, read } = await start('users')
      const users = (emails: string) => Array.from(emails, (email, _id) => ({ _id, email }))
      const end = [{ topic: 't', partition: 0, offset: 2 }]
      await collection.createIndex('email', { unique: true })
      await put(users('ab'))
      await put(users('ba'))
      expect(await task.preCommit!(end)).toMatchObject([{ offset: 0 }])
      await put([])
      await put([])
      expect([await read(), await task.preCommit!(end)]).toEqual([users('ba'), end])
      await expect((await start('users', { 'missing.row.timeout.ms': '0' })).put(users('bb'))).rejects.toThrow(
        'Drop the index',
      )
    })

    it('takes a document of exactly 16 MiB with millions of escapes', async () => {
      const { put, read } = await start('large')
      const text = '"'.repeat(16 * 2 ** 20 - 25)
      await put([{ _id: 1, text }])
      expect((await read())[0]!.text === text).toBe(true)
    })
  },
)
