// @module-tag sim
import { Readable, Transform, Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { type Client, type ConsumedRecord, createReadStream } from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { play, type Stage } from './stage.ts'

const options = { groupId: 'billing', topics: ['a'], autoOffsetReset: 'earliest', autoCommitMarks: true } as const
const committed = async (client: Client) => (await client.admin.groups.committed('billing'))[0]?.offset
const write = (client: Client, count: number, topic = 'a') =>
  client.produce(
    topic,
    Array.from({ length: count }, (_, n) => ({ value: String(n), partition: topic === 'a' ? 0 : n % 2 })),
  )

/** Starts a loop that only collects its records. */
function collect(stage: Stage, more = {}) {
  const consumer = stage.client().consumer({ ...options, ...more })
  const records: ConsumedRecord[] = []
  void (async () => {
    for await (const record of consumer) records.push(record)
  })()
  return { consumer, records }
}

describe('with autoCommitMarks', () => {
  it('commits up to the first unmarked record, whatever the order of the marks', () =>
    play(async (stage, client) => {
      await write(client, 4)
      const { consumer, records } = collect(stage)
      const commits = []
      for (const index of [3, 0, 2, 1]) {
        await stage.until(() => records.length === 4)
        consumer.markProcessed(records[index]!)
        await stage.world.sleep(6000)
        commits.push(await committed(client))
      }
      expect([commits, stage.messages]).toEqual([[0, 1, 1, 4], []])
    }))

  it('stops a partition at its limit, names the oldest record, and goes on after a mark', () =>
    play(async (stage, client) => {
      await write(client, 5)
      const { consumer, records } = collect(stage, { unmarkedRecordsMax: 3 })
      await stage.world.sleep(30_000)
      expect(records).toHaveLength(3)
      expect(stage.warnings).toMatchObject([{ fields: { offset: 0, unmarkedCount: 3 } }])
      consumer.markProcessed(records[1]!)
      await stage.world.sleep(100)
      expect(records).toHaveLength(4)
    }))

  it.each([
    ['createReadStream', createReadStream],
    ['Readable.from', (consumer) => Readable.from(consumer)],
    ['the consumer itself', (consumer) => consumer],
  ])('neither loses nor repeats a record when a pipeline from %s fails', (_, toSource) =>
    play(async (stage, client) => {
      await write(client, 3000)
      const consumer = stage.client().consumer(options)
      const written: number[] = []
      const run = (failsAt: number) => {
        const copy = new Transform({
          objectMode: true,
          highWaterMark: 1200,
          transform: (one, _, done) => done(null, { ...one }),
        })
        const store = new Writable({
          objectMode: true,
          async write(record, _, done) {
            await stage.world.sleep(1)
            if (record.offset === failsAt) return done(new Error('the database is down'))
            written.push(record.offset)
            consumer.markProcessed(record)
            if (record.offset === 2900) void consumer.close()
            done()
          },
        })
        return pipeline(toSource(consumer), copy, store)
      }
      await expect(run(7)).rejects.toThrow('is down')
      await stage.world.sleep(6000)
      expect(await committed(client)).toBe(7)
      await run(-1)
      await consumer.close()
      expect([written, await committed(client), stage.messages]).toEqual([[...Array(3000).keys()], 3000, []])
    }),
  )

  it('commits the marks of onRevoked, and ignores a mark that comes later', () =>
    play(async (stage, client) => {
      await write(client, 4, 'b')
      const onRevoked = () => {
        for (const record of first.records) if (record.offset === 0) first.consumer.markProcessed(record)
      }
      const first = collect(stage, { topics: ['b'], onRevoked, partitionAssignmentStrategy: ['cooperative-sticky'] })
      await stage.until(() => first.records.length === 4)
      const second = collect(stage, { topics: ['b'], partitionAssignmentStrategy: ['cooperative-sticky'] })
      await stage.until(() => second.records.length > 0)
      for (const record of first.records) first.consumer.markProcessed(record)
      await stage.world.sleep(6000)
      const moved = second.records[0]!.partition
      const offsets = await client.admin.groups.committed('billing')
      expect(second.records).toMatchObject([{ offset: 1 }])
      expect([moved, 1 - moved].map((wanted) => offsets.find(({ partition }) => partition === wanted)?.offset)).toEqual(
        [1, 2],
      )
    }))

  it.each(['a rebalance', 'close'])('lets onRevoked flush at %s without first waiting for its marks', (event) =>
    play(async (stage, client) => {
      await write(client, 4)
      let sinceMs = 0
      const first = collect(stage, {
        onLeaving: () => {
          sinceMs ||= stage.world.nowMs
        },
        onRevoked: () => {
          for (const record of first.records) first.consumer.markProcessed(record)
        },
      })
      await stage.until(() => first.records.length === 4)
      if (event === 'close') {
        sinceMs = stage.world.nowMs
        await first.consumer.close()
      } else collect(stage)
      await stage.until(async () => (await committed(client)) === 4)
      expect([stage.world.nowMs - sinceMs < 1_000, stage.messages]).toEqual([true, []])
    }),
  )

  it('commits only the records of a batch whose mark comes after a rebalance', () =>
    play(async (stage, client) => {
      const consumer = stage.client().consumer(options)
      const batches = consumer.batches()[Symbol.asyncIterator]()
      await write(client, 10)
      const slow = (await batches.next()).value
      await write(client, 100)
      await batches.next()
      collect(stage, { topics: ['b'] })
      expect((await batches.next()).value).toMatchObject({ firstOffset: 0, nextOffset: 110 })
      consumer.markProcessed(slow)
      await stage.world.sleep(6000)
      expect(await committed(client)).toBe(10)
    }))

  it('keeps the rest of a batch unmarked after a commit inside it', () =>
    play(async (stage, client) => {
      await write(client, 5)
      const consumer = stage.client().consumer(options)
      for await (const batch of consumer.batches()) {
        await consumer.commit(batch.records[1]!)
        break
      }
      await stage.world.sleep(6000)
      expect(await committed(client)).toBe(2)
    }))

  it('does not let a seek or a record of a deleted topic pass an unmarked record', () =>
    play(async (stage, client) => {
      await write(client, 2)
      const { consumer, records } = collect(stage)
      await stage.until(() => records.length === 2)
      await client.admin.topics.delete(['a'])
      await client.admin.createTopic({ name: 'a', partitions: 1 })
      await write(stage.client(), 2)
      await stage.until(() => records.length === 4)
      consumer.markProcessed(records[0]!)
      await consumer.seek(records[3]!, 2)
      await stage.world.sleep(6000)
      expect(await committed(client)).toBe(0)
    }))

  it('marks a batch only as a whole, and rejects what it cannot honour', () =>
    play(async (stage, client) => {
      await write(client, 3)
      const consumer = stage.client().consumer(options)
      for await (const batch of consumer.batches()) {
        expect(() => consumer.markProcessed(batch.records[0]!)).toThrow('mark the batch')
        consumer.markProcessed(batch)
        break
      }
      await expect(consumer.run({ eachRecord() {} })).rejects.toThrow('remove autoCommitMarks')
      await consumer.close()
      expect(await committed(client)).toBe(3)
      expect(() => client.consumer({ topics: ['a'] }).markProcessed({ topic: 'a', partition: 0, offset: 0 })).toThrow(
        'needs',
      )
    }))
})
