// @module-tag sim
import { type Client, type ConsumerOptions, failureHeaders, headerAsString, json, valueAsString } from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { play, readAll } from './stage.ts'

const inGroup = { groupId: 'g', autoOffsetReset: 'earliest' } as const
const protocols = [{ groupProtocol: 'classic' }, { groupProtocol: 'consumer' }] as const
const committedIn = async (client: Client, topic: string) =>
  (await client.consumer({ groupId: 'g' }).committed([{ topic, partition: 0 }]))[0]?.offset ?? 0

/**
 * Runs a consumer in the background. `seen` collects the record values, and `failure` holds the error that stopped it.
 */
function collect(client: Client, options: ConsumerOptions) {
  const consumer = client.consumer({ ...inGroup, ...options })
  const state = { consumer, seen: [] as unknown[], failure: undefined as unknown }
  consumer.run({ eachRecord: (record) => state.seen.push(valueAsString(record)) }).catch((error: unknown) => {
    state.failure = error
  })
  return state
}

describe('a deleted topic', () => {
  it.each([...protocols, { groupId: undefined }, { topics: /^[ab]$/ }])('does not stop a consumer with %o', (options) =>
    play(async (stage, client) => {
      const state = collect(stage.client(), {
        topics: ['a', 'b'],
        allowAutoCreateTopics: false,
        autoCommitIntervalMs: 1_000,
        ...options,
      })
      await client.produce('a', [{ value: '1' }])
      await stage.until(() => state.seen.length === 1)
      await client.admin.deleteTopics(['a'])
      await stage.world.sleep(7_000)
      await client.produce('b', [{ value: '2', partition: 0 }])
      await stage.until(() => state.seen.length === 2)
      expect(state.failure).toBeUndefined()
      await state.consumer.close()
      if (!('groupId' in options)) expect(await committedIn(client, 'b')).toBe(1)
    }),
  )

  it('does not fail offset commits for other topics, or delay consuming them', () =>
    play(async (stage, client) => {
      await client.produce('b', [{ value: '1', partition: 0 }])
      await client.produce('a', [{ value: '1' }])
      const consumer = client.consumer({ ...inGroup, enableAutoCommit: false })
      await consumer.assign(['a', 'b', 'gone'].map((topic) => ({ topic, partition: 0 })))
      const seen = []
      await stage.until(async () => seen.push(...(await consumer.poll())) === 2)
      await client.admin.deleteTopics(['a'])
      await consumer.commit()
      expect(await committedIn(client, 'b')).toBe(1)
      await expect(consumer.commit({ topic: 'a', partition: 0, offset: 1 })).rejects.toThrow('UNKNOWN_TOPIC')
    }))
})

it('stays in the group after a commit whose metadata is too large', () =>
  play(async (stage, client) => {
    const state = collect(client, { topics: 'a' })
    await stage.until(() => state.consumer.assigned.length > 0)
    const offset = { topic: 'a', partition: 0, offset: 0, metadata: 'x'.repeat(5_000) }
    await expect(state.consumer.commit(offset)).rejects.toThrow('OFFSET_METADATA_TOO_LARGE')
    await client.produce('a', [{ value: '1' }])
    await stage.until(() => state.seen.length === 1)
    expect(state.failure).toBeUndefined()
  }))

describe('close', () => {
  it.each(['records', 'batches'])(
    'lets the body of a loop over %s finish, and keeps the producer usable until then',
    (way) =>
      play(async ({ world, ...stage }, client) => {
        await client.produce('a', [{ value: '1' }])
        const producer = client.producer()
        const consumer = client.consumer({ ...inGroup, topics: 'a' })
        let closing: Promise<void> | undefined
        for await (const _ of way === 'records' ? consumer : consumer.batches()) {
          closing = client.close()
          await world.sleep(10_000)
          await producer.send('b', { value: 'bill' })
        }
        await closing
        expect(stage.warnings).toEqual([])
      }),
  )

  it.each(['a slow loop body', 'a handler that awaits it'])('of a share consumer ends after %s', (way) =>
    play(async (stage, client) => {
      const { world } = stage
      const queue = client.shareConsumer({ groupId: 'q', topics: 'a' })
      const producer = client.producer()
      await stage.until(async () => (await queue.poll()) && queue.assigned.length > 0)
      await queue.poll()
      await producer.send('a', { value: 'job' })
      const startMs = world.nowMs
      if (way === 'a handler that awaits it') await queue.run({ eachRecord: () => client.close() })
      else {
        for await (const _ of queue) {
          void client.close()
          await world.sleep(5_000)
          await producer.send('b', { value: 'bill' })
        }
      }
      expect(world.nowMs - startMs).toBeLessThan(10_000)
    }),
  )

  it('can be awaited in a loop body', () =>
    play(async ({ world }, client) => {
      await client.produce('a', [{ value: '1' }])
      const shutDown = async () => await client.close()
      for await (const _ of client.consumer({ ...inGroup, topics: 'a' })) {
        const startMs = world.nowMs
        await shutDown()
        expect(world.nowMs - startMs).toBeLessThan(2_000)
      }
    }))

  it.each([undefined, { attempts: 2 }])(
    'can be awaited in a handler with onFailure %o, and waits for other handlers',
    (onFailure) =>
      play(async (stage, client) => {
        await client.produce('b', [
          { value: 'slow', partition: 0 },
          { value: 'stop', partition: 1 },
        ])
        const events: string[] = []
        const startMs = stage.world.nowMs
        await client.consumer({ ...inGroup, topics: 'b' }).run({
          concurrency: 2,
          onFailure,
          eachRecord: async (record) => {
            await stage.world.sleep(record.partition === 0 ? 5_000 : 1_000)
            if (record.partition === 1) await client.close()
            events.push(valueAsString(record)!)
          },
        })
        expect(events).toEqual(['slow', 'stop'])
        expect(stage.world.nowMs - startMs).toBeLessThan(10_000)
        expect(await committedIn(stage.client(), 'b')).toBe(1)
      }),
  )

  it.each([
    ['classic', 'FindCoordinator', 1],
    ['classic', 'JoinGroup', 1],
    ['classic', 'JoinGroup', 2],
    ['classic', 'SyncGroup', 1],
    ['consumer', 'FindCoordinator', 1],
    ['consumer', 'ConsumerGroupHeartbeat', 1],
  ] as const)('does not block a %s group if it is called during %s request number %i', (groupProtocol, api, number) =>
    play(async (stage, client) => {
      await committedIn(client, 'a')
      const first = collect(stage.client(), { topics: 'a', groupProtocol })
      let closing: Promise<void> | undefined
      let count = 0
      stage.onSent = (sent) => {
        if (sent.api === api && ++count === number) closing = first.consumer.close()
      }
      await stage.until(() => closing !== undefined)
      await closing
      await stage.world.sleep(100)
      const second = collect(stage.client(), { topics: 'a', groupProtocol })
      expect(await stage.until(() => second.consumer.assigned.length === 1, 60_000)).toBeLessThan(8_000)
    }),
  )

  it.each(protocols)('leaves the group after onAssigned has thrown, with %o', (options) =>
    play(async (stage) => {
      const first = collect(stage.client(), {
        topics: 'a',
        ...options,
        onAssigned: () => Promise.reject(new Error('no')),
      })
      await stage.until(() => first.failure !== undefined)
      await first.consumer.close()
      const second = collect(stage.client(), { topics: 'a', ...options })
      expect(await stage.until(() => second.consumer.assigned.length === 1, 60_000)).toBeLessThan(8_000)
    }),
  )
})

describe('a pause', () => {
  const both = [0, 1].map((partition) => ({ topic: 'b', partition }))

  it.each([
    ['of all partitions', undefined, false, 0],
    ['of named partitions', both, false, 1],
    ['that is sticky', both, true, 0],
  ] as const)(
    '%s applies to a partition that returns after a rebalance only if it is sticky or covers all partitions',
    (_name, partitions, isSticky, deliveredCount) =>
      play(async (stage, client) => {
        const first = collect(client, { topics: 'b' })
        await stage.until(() => first.consumer.assigned.length === 2)
        first.consumer.pause(partitions, { isSticky })
        const second = collect(stage.client(), { topics: 'b' })
        await stage.until(() => second.consumer.assigned.length === 1 && first.consumer.assigned.length === 1)
        await second.consumer.close()
        await stage.until(() => first.consumer.assigned.length === 2)
        await client.produce(
          'b',
          both.map(({ partition }) => ({ partition, value: 'x' })),
        )
        await stage.world.sleep(3_000)
        expect(first.seen).toHaveLength(deliveredCount)
        first.consumer.resume(partitions)
        await stage.until(() => first.seen.length === 2)
      }),
  )
})

it.each(['onFailure', 'undecodable'])('writes an undecodable record to the dead letter topic of %s', (option) =>
  play(async (stage, client) => {
    await client.produce(
      'a',
      ['1', '{oops', '3'].map((value) => ({ key: 'k', value, headers: [{ key: 'h', value: 'v' }] })),
    )
    const policy = { deadLetterTopic: 'dead' }
    const consumer = client.consumer({
      ...inGroup,
      topics: 'a',
      value: json(),
      ...(option === 'undecodable' && { undecodable: policy }),
    })
    const seen: unknown[] = []
    const running = consumer.run({
      eachRecord: ({ value }) => seen.push(value),
      ...(option === 'onFailure' && { onFailure: policy }),
    })
    await stage.until(() => seen.length === 2)
    await consumer.close()
    await running
    const letters = (await readAll(client, 'dead')).map((letter) => [
      valueAsString(letter),
      ...['h', failureHeaders.offset, failureHeaders.error].map((name) => headerAsString(letter, name)),
    ])
    expect(letters).toEqual([['{oops', 'v', '1', expect.stringContaining('cannot be deserialized')]])
    expect([seen, await committedIn(client, 'a')]).toEqual([[1, 3], 3])
  }),
)

it.each(protocols)('warns of a handler that exceeds max.poll.interval.ms, and joins again, with %o', (options) =>
  play(async (stage, client) => {
    await client.produce('a', [{ value: '1' }])
    let callCount = 0
    const consumer = client.consumer({ ...inGroup, ...options, topics: 'a', maxPollIntervalMs: 2_000 })
    const running = consumer.run({ eachRecord: () => stage.world.sleep(++callCount === 1 ? 3_000 : 0) })
    await stage.until(() => callCount === 2)
    await consumer.close()
    await running
    expect(stage.warnings).toMatchObject([
      { message: expect.stringContaining('max.poll.interval.ms'), fields: { topic: 'a', partition: 0, offset: 0 } },
    ])
  }),
)

it('warns of a broker outage once per interval, and resumes consuming afterwards', () =>
  play(async (stage, client) => {
    const state = collect(client, { topics: 'a' })
    await stage.until(() => state.consumer.assigned.length === 1)
    expect(stage.messages).toEqual([])
    stage.broker.kill()
    await stage.world.sleep(10_000)
    expect(stage.messages.filter((message) => message.startsWith('cannot connect'))).toHaveLength(1)
    await stage.broker.start()
    await client.produce('a', [{ value: '1' }])
    await stage.until(() => state.seen.length === 1)
  }))

it('rejects misspelled and invalid options', () =>
  play(async (stage, client) => {
    const eachRecord = () => undefined
    const run = (options: object) => client.consumer({ topics: 'a' }).run(options)
    await expect(run({ eachRecord, concurency: 2 })).rejects.toThrow(
      'concurency is not an option of run; did you mean concurrency?',
    )
    await expect(run({ eachMessage: eachRecord })).rejects.toThrow('did you mean eachRecord?')
    await expect(run({ eachRecord, by: 'keys' })).rejects.toThrow("expected 'partition' or 'key'")
    await expect(run({ eachRecord, onFailure: { deadletterTopic: 'd' } })).rejects.toThrow(
      'did you mean deadLetterTopic?',
    )
    await expect(run({ eachRecord, onFailure: { retryTopics: ['r'] } })).rejects.toThrow('expected { topic, delayMs }')
    const queue = client.shareConsumer({ groupId: 'q', topics: 'a' })
    await expect(queue.run({ eachRecord, concurency: 2 } as object)).rejects.toThrow('did you mean concurrency?')
    expect(() => client.consumer({ undecodable: 'ignore' as never })).toThrow("expected 'stop', 'skip'")
    await expect(client.consumer({ groupId: 'g' }).run({ eachRecord })).rejects.toThrow('the consumer has no topics')
    await expect(client.consumer({ groupId: 'g' }).poll()).rejects.toThrow('the consumer has no topics')
    await client.consumer({ topics: 'a' }).poll({ timeout: 5 } as object)
    expect(stage.warnings).toMatchObject([
      { fields: { problem: 'timeout is not an option of poll; did you mean timeoutMs?' } },
    ])
  }))

it('finds new topics, without requesting all metadata, if the broker resolves its pattern (KAFKA-18117)', () =>
  play(async (stage, client) => {
    const own = stage.client({ metadataMaxAgeMs: 1_000 })
    const state = collect(own, { topics: /^a/, groupProtocol: 'consumer' })
    await client.produce('a', [{ value: '1' }])
    await stage.until(() => state.seen.length === 1)
    await client.admin.createTopic({ name: 'another' })
    await client.produce('another', [{ value: '2' }])
    await stage.until(() => state.seen.length === 2, 60_000)
    expect(stage.sent('Metadata').filter(({ request }) => request.topics === null)).toEqual([])
  }))

it('does not commit the offsets of a deleted topic to a new one with its name (KAFKA-15283)', () =>
  play(async (stage, client) => {
    await client.produce('a', [{ value: 'old' }])
    const consumer = client.consumer({ ...inGroup, enableAutoCommit: false })
    await consumer.assign([{ topic: 'a', partition: 0 }])
    await stage.until(async () => (await consumer.poll()).length === 1)
    consumer.pause()
    await client.admin.deleteTopics(['a'])
    await client.admin.createTopic({ name: 'a' })
    await client.produce('a', [{ value: 'new' }])
    await consumer.commit()
    expect(await committedIn(client, 'a')).toBe(0)
    consumer.resume()
    await stage.until(async () => (await consumer.poll()).length === 1)
    await consumer.commit()
    expect(await committedIn(client, 'a')).toBe(1)
  }))

it('commits to a topic that was created again after the client last looked it up', () =>
  play(async (stage, client) => {
    const own = stage.client()
    await own.topic('a')
    await client.admin.deleteTopics(['a'])
    await client.admin.createTopic({ name: 'a' })
    await own.consumer(inGroup).commit({ topic: 'a', partition: 0, offset: 3 })
    expect(await committedIn(client, 'a')).toBe(3)
  }))

it('commits a seek in an assigned topic that was created again after the client last looked it up', () =>
  play(async (stage, client) => {
    const own = stage.client()
    const consumer = own.consumer(inGroup)
    const partition = { topic: 'a', partition: 0 }
    await own.topic('a')
    await consumer.assign([partition])
    consumer.pause()
    await client.admin.deleteTopics(['a'])
    await client.admin.createTopic({ name: 'a' })
    await consumer.seek(partition, 3)
    await consumer.commit()
    expect(await committedIn(client, 'a')).toBe(3)
  }))

it('commits to a new topic while another partition is still at the deleted one', () =>
  play(async (stage, client) => {
    const partitions = [0, 1].map((partition) => ({ topic: 'b', partition }))
    await client.produce('b', [{ value: 'old', partition: 1 }])
    const consumer = client.consumer({ ...inGroup, enableAutoCommit: false })
    await consumer.assign(partitions)
    await stage.until(async () => (await consumer.poll()).length === 1)
    consumer.pause(partitions.slice(1))
    await client.admin.deleteTopics(['b'])
    await client.admin.createTopic({ name: 'b', partitions: 2 })
    await client.produce('b', [{ value: 'new', partition: 0 }])
    await stage.until(async () => (await consumer.poll()).length === 1)
    await consumer.commit()
    expect(await consumer.committed()).toMatchObject([{ partition: 0, offset: 1 }])
  }))

it('reads a new topic from its start, although it got no record from the deleted one', () =>
  play(async (stage, client) => {
    await client.produce('a', [{ value: 'old' }])
    await client.consumer(inGroup).commit({ topic: 'a', partition: 0, offset: 1 })
    const { consumer, seen } = collect(stage.client(), { topics: ['a'], allowAutoCreateTopics: false })
    await stage.until(() => stage.sent('Fetch').length > 1)
    consumer.pause()
    await client.admin.deleteTopics(['a'])
    await client.admin.createTopic({ name: 'a' })
    await client.produce('a', [{ value: '1' }, { value: '2' }])
    consumer.resume()
    await stage.until(() => seen.includes('2'))
    expect(seen).toEqual(['1', '2'])
  }))

it('warns of an invalid bootstrap host, and uses the others (KAFKA-16824)', () =>
  play(async (stage) => {
    await stage.client({ bootstrapServers: 'broker:9092,[::1]:9092,one two:9092' }).topic('a')
    expect(stage.warnings).toMatchObject([{ fields: { host: 'one two' } }])
  }))
