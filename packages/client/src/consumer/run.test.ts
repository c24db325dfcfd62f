// @ts-nocheck
import { World } from '@ottla/platform/simulated'
import { beforeEach, describe, expect, it } from 'vitest'
import { string } from '../serde/index.ts'
import { StubCluster } from '../testing/stub-cluster.ts'
import { Consumer } from './consumer.ts'
import { DeadLetters, failureHeaders, originalTopicOf } from './records/dead-letters.ts'

let world: World
let stub: StubCluster
beforeEach(() => {
  world = new World(4)
  stub = new StubCluster(world.node('consumer').platform)
  stub.createTopic('t', 2)
})
const consume = (options = {}, send = undefined) =>
  new Consumer(
    stub.cluster,
    { groupId: 'g', topics: 't', autoOffsetReset: 'earliest', value: string(), ...options },
    { send },
  )
const letters = (text) => [...text]

/** Runs until `count` records are processed. Returns the peak concurrency and the order of completion. */
const handle = async (count, options) => {
  const consumer = consume()
  const ended = []
  let active = 0
  let most = 0
  await consumer.run({
    ...options,
    eachRecord: async ({ partition, value }) => {
      active += 1
      most = Math.max(most, active)
      await world.sleep(10 + world.random.integer(50))
      active -= 1
      if (ended.push(partition + value) === count) void consumer.close()
    },
  })
  await consumer.close()
  return { ended, most }
}

it('keeps each partition in order with concurrent handlers', () =>
  world.run(async () => {
    for (const partition of [0, 1]) stub.append('t', partition, letters('abcdef'))
    const { ended, most } = await handle(12, { concurrency: 5 })
    expect(most).toBe(2)
    for (const partition of '01') {
      expect(ended.filter((one) => one.startsWith(partition)).join('')).toBe(
        letters('abcdef')
          .map((one) => partition + one)
          .join(''),
      )
    }
    expect([...stub.committed.values()]).toEqual([6, 6])
  }))

it('processes records with different or missing keys concurrently', () =>
  world.run(async () => {
    stub.append('t', 0, letters('abcdefghij'))
    const { ended, most } = await handle(10, { concurrency: 4, by: 'key' })
    expect(most).toBe(4)
    expect(ended.sort()).toEqual(letters('abcdefghij').map((one) => `0${one}`))
    expect(stub.committed.get('0 t')).toBe(10)
  }))

it("rejects with a handler's error, commits the earlier records, and resumes at the failed one", () =>
  world.run(async () => {
    stub.append('t', 0, letters('abcd'))
    const consumer = consume({ autoCommitIntervalMs: 50 })
    const seen = []
    const failing = (value) => {
      seen.push(value)
      if (value === 'c' && seen.length < 4) throw new Error('no')
    }
    await expect(consumer.run({ eachRecord: ({ value }) => failing(value) })).rejects.toThrow('no')
    await world.sleep(200)
    expect(stub.committed.get('0 t')).toBe(2)
    const run = consumer.run({ eachRecord: ({ value }) => failing(value) })
    await world.sleep(1_000)
    await consumer.close()
    await run
    expect(seen).toEqual(letters('abccd'))
    expect(stub.committed.get('0 t')).toBe(4)
  }))

it('delivers batches', () =>
  world.run(async () => {
    stub.append('t', 1, letters('abc'))
    const consumer = consume()
    const sizes = []
    const eachBatch = ({ recordCount }) => {
      sizes.push(recordCount)
      void consumer.close()
    }
    await consumer.run({ eachBatch })
    await consumer.close()
    expect([sizes, stub.committed.get('1 t')]).toEqual([[3], 3])
  }))

it.each([
  [{}, 'one of eachRecord, eachRecords and eachBatch'],
  [{ eachRecord: () => 0, concurrency: 0 }, 'concurrency=0'],
  [{ eachBatch: () => 0, by: 'key' }, 'a batch has many keys'],
  [{ eachRecord: () => 0, onFailure: { retryTopics: [{ topic: 'r', delayMs: 1 }] } }, 'need a deadLetterTopic'],
])('rejects %o', async (options, message) => {
  await expect(consume().run(options)).rejects.toThrow(message)
})

describe('a record that fails', () => {
  it('is delayed only in a retry topic and at most by its delay, whatever its header says (CVE-2026-41727)', () => {
    const { clock } = world.node('clock').platform
    const policy = { retryTopics: [{ topic: 'later', delayMs: 1_000 }], deadLetterTopic: 'dead' }
    const delayOf = (topic, afterMs) => {
      const headers = [{ key: failureHeaders.due, value: Buffer.from(String(clock.now() + afterMs)) }]
      return new DeadLetters('dead', policy, { watch: { clock } }).delayOf({ topic, headers })
    }
    expect([delayOf('later', 900), delayOf('t', 900), delayOf('later', 1e12)]).toEqual([900, 0, 0])
  })

  it('is retried in place, then through a retry topic, and ends in the dead letter topic', () =>
    world.run(async () => {
      stub.createTopic('later')
      stub.append('t', 0, ['good', 'bad', 'fine'])
      const sent = []
      const consumer = consume({}, async (topic, { value, headers }) => {
        sent.push([topic, Buffer.from(value).toString(), originalTopicOf(headers)])
        if (topic === 'later') stub.append('later', 0, [Buffer.from(value).toString()])
        else void consumer.close()
      })
      const calls = []
      await consumer.run({
        eachRecord: async ({ topic, value }) => {
          calls.push(`${topic} ${value}`)
          if (value === 'bad') throw new Error('no')
        },
        onFailure: { attempts: 2, retryTopics: [{ topic: 'later', delayMs: 1_000 }], deadLetterTopic: 'dead' },
      })
      await consumer.close()
      expect(calls).toEqual(['t good', 't bad', 't bad', 't fine', 'later bad', 'later bad'])
      expect(sent).toEqual([
        ['later', 'bad', 't'],
        ['dead', 'bad', 'later'],
      ])
      expect([stub.committed.get('0 t'), stub.committed.get('0 later')]).toEqual([3, 1])
    }))
})
