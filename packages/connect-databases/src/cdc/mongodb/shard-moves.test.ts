// @module-tag release
import { type SourceRecord, sourceContext, sourceRecord } from '@ottla/connect'
import { expect, it, onTestFinished } from 'vitest'
import { findMongodb, startShardedMongodb } from '../../testing/mongodb-server.ts'
import { valueAt } from '../transforms/change-record.ts'
import { mongodbCdc } from './mongodb-cdc.ts'

it.skipIf(findMongodb() === undefined)(
  'keeps documents that move by getting their first shard key (needs MongoDB)',
  { timeout: 600_000 },
  async () => {
    const { url, client, stop } = await startShardedMongodb()
    onTestFinished(stop, 600_000)
    const orders = client.db('shop').collection<{ _id: number; region?: number | null }>('orders')
    await client.db('admin').command({ shardCollection: 'shop.orders', key: { region: 'hashed' } })
    const ids = Array.from({ length: 30 }, (_, id) => id)
    await orders.insertMany(ids.map((_id) => ({ _id })))
    const properties = { 'mongodb.connection.string': url, 'topic.prefix': 'db' }
    const task = await mongodbCdc.startTask(properties, sourceContext({ properties }))
    onTestFinished(() => task.stop?.())
    const latest = new Map<number, SourceRecord>()
    const operations = new Set<unknown>()
    const readUntil = async (count: number) => {
      while (latest.size < count)
        for (const record of (await task.poll()).map(sourceRecord)) {
          latest.set(Number(valueAt(record.key, 'id')), record)
          operations.add(valueAt(record.value, 'op'))
        }
    }
    await readUntil(ids.length)
    for (const _id of ids) await orders.updateOne({ _id, region: null }, { $set: { region: _id } })
    await orders.insertOne({ _id: -1 })
    await readUntil(ids.length + 1)
    const values = ids.map((id) => latest.get(id)!.value)
    expect(values.map((value) => JSON.parse(String(valueAt(value, 'after')))?.region)).toEqual(ids)
    expect(values.map((value) => valueAt(value, 'op'))).toContain('c')
    // A delete would be wrong whenever its shard logs it after the insert.
    expect(operations).not.toContain('d')
  },
)
