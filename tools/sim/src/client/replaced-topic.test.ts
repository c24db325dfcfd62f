// @module-tag sim
import { type Client, type ConsumedRecord, recoveryOf, valueAsString } from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { play, readAll, type Stage } from './stage.ts'

const manual = { groupId: 'billing', topics: ['a'], autoOffsetReset: 'earliest', enableAutoCommit: false } as const
const write = (client: Client, values: string) =>
  client.produce(
    'a',
    [...values].map((value) => ({ value })),
  )

describe.each([
  ['before the consumer notices', 0],
  ['after the consumer has noticed', 3_000],
])('a topic that was created again, %s,', (_, delayMs) => {
  async function prepare(stage: Stage, client: Client) {
    await write(client, 'ab')
    const consumer = stage.client().consumer(manual)
    const replace = async () => {
      if (delayMs === 0) consumer.pause()
      await stage.world.sleep(1_000)
      await client.admin.topics.delete(['a'])
      await client.admin.createTopic({ name: 'a', partitions: 1 })
      await write(stage.client(), 'xyz')
      await stage.world.sleep(delayMs)
    }
    return { consumer, replace }
  }

  it('aborts the transaction of an old record, and the retry reads all new ones', () =>
    play(async (stage, client) => {
      const { consumer, replace } = await prepare(stage, client)
      const producer = stage.client().producer({ transactionalId: 'billing-1' })
      const recoveries: string[] = []
      for await (const record of consumer) {
        if (valueAsString(record) === 'b') await replace()
        try {
          await producer.transaction(async (transaction) => {
            await transaction.send('b', { value: record.value, partition: 0 })
            await transaction.sendOffsets([record], consumer)
          })
        } catch (error) {
          recoveries.push(recoveryOf(error))
          await consumer.seek(record, (await consumer.committed([record]))[0]?.offset ?? record.offset)
        }
        consumer.resume()
        if (valueAsString(record) === 'z') break
      }
      await stage.world.sleep(100)
      expect(recoveries).toEqual(['abortable'])
      expect((await readAll(client, 'b', 'read-committed')).map(valueAsString)).toEqual([...'axyz'])
    }))

  it('gets the offsets of its own records from a producer that knew the old topic', () =>
    play(async (stage, client) => {
      const { consumer, replace } = await prepare(stage, client)
      const producer = stage.client().producer({ transactionalId: 'billing-1' })
      for await (const record of consumer) {
        await producer.transaction((transaction) => transaction.sendOffsets([record], consumer))
        if (valueAsString(record) === 'b') await replace().then(() => consumer.resume())
        if (valueAsString(record) === 'z') break
      }
      expect(await consumer.committed()).toMatchObject([{ offset: 3 }])
    }))

  it.each(['record', 'offset'])('does not get the commit of an old %s', (kind) =>
    play(async (stage, client) => {
      const { consumer, replace } = await prepare(stage, client)
      const poll = async () => (await consumer.poll({ timeoutMs: 20_000 })).at(-1)!
      const commit = (record: ConsumedRecord) =>
        consumer.commit(kind === 'record' ? record : { topic: 'a', partition: 0, offset: record.offset + 1 })
      const old = await poll()
      await replace()
      await commit(old)
      expect(await consumer.committed()).toEqual([])
      consumer.resume()
      await commit(await poll())
      expect(await consumer.committed()).toMatchObject([{ offset: 3 }])
    }),
  )

  it.each(['poll', 'batches'])('recognizes an old record from %s after newer ones were read', (kind) =>
    play(async (stage, client) => {
      const { consumer, replace } = await prepare(stage, client)
      const read = async (): Promise<readonly ConsumedRecord[]> => {
        if (kind === 'batches') for await (const batch of consumer.batches()) return batch.records
        return consumer.poll({ timeoutMs: 20_000 })
      }
      const old = (await read()).at(-1)!
      await replace()
      consumer.resume()
      expect((await read()).map(valueAsString)).toEqual([...'xyz'])
      await consumer.commit(old)
      expect(await consumer.committed()).toEqual([])
      const producer = stage.client().producer({ transactionalId: 'billing-1' })
      const sending = producer.transaction((transaction) => transaction.sendOffsets([old], consumer))
      await expect(sending).rejects.toThrow('was created again')
      await consumer.seek(old, old.offset)
      expect((await read()).map(valueAsString)).toEqual([...'xyz'])
    }),
  )

  it('is read from its start by a run after a failed one', () =>
    play(async (stage, client) => {
      const { consumer, replace } = await prepare(stage, client)
      let seen = ''
      const eachRecord = async (record: ConsumedRecord) => {
        seen += valueAsString(record)
        if (seen === 'ab') await replace()
        if (/[bz]$/.test(seen)) throw new Error(seen)
      }
      await expect(consumer.run({ eachRecord })).rejects.toThrow('ab')
      consumer.resume()
      await expect(consumer.run({ eachRecord })).rejects.toThrow('abxyz')
    }))
})
