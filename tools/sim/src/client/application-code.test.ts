// @module-tag sim
import { type Client, type Consumer, failureHeaders, json, topic, valueAsString } from '@ottla/client'
import { type ConsumerRunConfig, Kafka } from '@ottla/client/kafkajs'
import { describe, expect, it } from 'vitest'
import { play, readAll, type Stage } from './stage.ts'

const billing = { groupId: 'billing', topics: ['a'], autoOffsetReset: 'earliest' } as const
const a0 = { topic: 'a', partition: 0 }
const write = (client: Client, values: string) =>
  client.produce(
    'a',
    [...values].map((value) => ({ value })),
  )
const read = async (client: Client) => (await readAll(client, 'a')).map(valueAsString)
const committed = async (client: Client) => (await client.admin.groups.committed('billing'))[0]?.offset
const kafkaOn = (stage: Stage) => new Kafka({ brokers: ['broker:9092'], logLevel: 0 }, stage.options.platform)
const fail = () => {
  throw new Error('the database is down')
}

describe('a send', () => {
  it.each(['send', 'produce', 'KafkaJS'])('by %s keeps records that are reused while it waits', (kind) =>
    play(async (stage, client) => {
      const own = stage.client()
      const producer = own.producer()
      const compatible = kafkaOn(stage).producer()
      await compatible.connect()
      const record = { value: '' }
      const messages: (typeof record)[] = []
      const send = () => {
        if (kind === 'KafkaJS') return compatible.send({ topic: 'a', messages })
        return kind === 'send' ? producer.send('a', messages) : own.produce('a', messages)
      }
      const sends = []
      for (const value of 'xyz') {
        messages.push(Object.assign(record, { value }))
        sends.push(send())
        messages.length = 0
      }
      await Promise.all(sends)
      expect(await read(client)).toEqual([...'xyz'])
    }),
  )

  it('writes each value as it was at the call, while it waits for metadata or memory', () =>
    play(async (stage, client) => {
      const producer = stage.client().producer({ bufferMemory: 1_024, batchSize: 512 })
      const orders = topic('a', { value: json() })
      const value = { step: 0, note: 'x'.repeat(300) }
      const expected: string[] = []
      for (let round = 0; round < 2; round++) {
        const sends = Array.from({ length: 5 }, () => {
          value.step += 1
          expected.push(JSON.stringify(value), JSON.stringify(value))
          return producer.send(orders, [{ value }, { value }])
        })
        await expect(producer.send(orders, { value: 1n })).rejects.toThrow('cannot serialize')
        await Promise.all(sends)
      }
      expect(await read(client)).toEqual(expected)
    }))

  it.each(['send', 'produce', 'KafkaJS', 'an asynchronous serde'])('by %s keeps the bytes of a reused buffer', (kind) =>
    play(async (stage, client) => {
      const own = stage.client()
      const producer = own.producer({ bufferMemory: 1_024, batchSize: 512 })
      const compatible = kafkaOn(stage).producer()
      await compatible.connect()
      const value = Buffer.alloc(300)
      const slow = topic('a', { key: { serialize: async () => 'k', deserialize: () => 'k' } })
      const record = { key: 'k', value, headers: [{ key: 'h', value }] }
      const send = (letter: string) => {
        value.fill(letter)
        if (kind === 'KafkaJS') return compatible.send({ topic: 'a', messages: [{ value, headers: { h: [value] } }] })
        if (kind === 'produce') return own.produce('a', [record])
        return kind === 'send' ? producer.send('a', record) : producer.send(slow, record)
      }
      for (const letters of ['uvw', 'xyz']) await Promise.all([...letters].map(send))
      const found = (await readAll(client, 'a')).map((one) =>
        String.fromCharCode(one.value![0]!, one.headers[0]!.value![0]!),
      )
      expect(found.join('')).toBe('uuvvwwxxyyzz')
    }),
  )

  it('keeps a reused object if the other serde is asynchronous', () =>
    play(async (_, client) => {
      const orders = topic('a', { key: { serialize: async () => 'k', deserialize: () => 'k' }, value: json() })
      const producer = client.producer()
      const value = [0]
      await Promise.all([1, 2, 3].map((step) => producer.send(orders, { key: 'k', value: value.fill(step) })))
      expect(await read(client)).toEqual(['[1]', '[2]', '[3]'])
    }))

  it('keeps batching while the buffer is full', () =>
    play(async (stage, client) => {
      const producer = client.producer({ bufferMemory: 10_000, batchSize: 4_096 })
      const records = Array.from({ length: 40 }, () => ({ value: 'x'.repeat(100) }))
      await Promise.all(Array.from({ length: 10 }, () => producer.send('a', records)))
      expect(stage.sent('Produce').length).toBeLessThan(15)
    }))

  it('leaves no header or unhandled rejection behind if its value cannot be serialized', () =>
    play(async (_, client) => {
      const serialize = async (_key: unknown, _context: unknown, headers: { key: string }[]) => {
        headers.push({ key: 'schema', value: null } as { key: string })
        return fail()
      }
      const orders = topic('a', { key: { serialize, deserialize: fail }, value: json() })
      await expect(client.producer().send(orders, { key: 1, value: 1n })).rejects.toThrow('BigInt')
      await write(client, 'x')
      expect(await readAll(client, 'a')).toMatchObject([{ headers: [] }])
    }))

  it('resolves if an interceptor throws after the record was written', () =>
    play(async (stage, client) => {
      await client.producer({ interceptors: [{ onSettled: fail }] }).send('a', { value: 'x' })
      expect(stage.messages).toEqual(['the onSettled of an interceptor failed'])
    }))
})

it.each([
  [a0, 'of a-0 is undefined'],
  [{ topic: 'a', offset: 1, startOffset: 1 }, 'the partition of a is undefined'],
])('names an argument of the wrong type, and commits nothing for %j', (given, message) =>
  play(async (_, client) => {
    const { groups, topics } = client.admin
    await expect(groups.delete(['app'] as never)).rejects.toThrow(/expected a string.*an array/)
    await expect(topics.metadata('a' as never)).rejects.toThrow('takes an array')
    const offsets = [given] as never
    const producer = client.producer({ transactionalId: 'billing-1' })
    for (const commit of [
      () => client.consumer({ groupId: 'billing' }).commit(offsets),
      () => producer.transaction((transaction) => transaction.sendOffsets(offsets, 'billing')),
      () => groups.setOffsets('billing', offsets),
      () => groups.share.setOffsets('queue', offsets),
    ])
      await expect(commit()).rejects.toThrow(message)
    expect(await committed(client)).toBeUndefined()
  }),
)

describe('a consumer', () => {
  it("retries a record that has another service's origin with the serdes of its own topic", () =>
    play(async (stage, client) => {
      await client.produce('a', [{ value: '7', headers: [{ key: failureHeaders.topic, value: 'upstream' }] }])
      const values: unknown[] = []
      void client.consumer({ ...billing, topics: [topic('a', { value: json() })] }).run({
        onFailure: { retryTopics: [{ topic: 'b', delayMs: '9000' as never }], deadLetterTopic: 'dead' },
        eachRecord: ({ value }) => values.push(value) === 1 && fail(),
      })
      const waitedMs = await stage.until(() => values.length === 2)
      expect([values, waitedMs >= 9_000]).toEqual([[7, 7], true])
    }))

  it('writes a dead letter that fits only if it is compressed', () =>
    play(async (stage, client) => {
      await client.admin.createTopic({ name: 'dead', partitions: 1, configs: { 'max.message.bytes': '1000' } })
      await client.produce('a', [{ value: 'x'.repeat(1_500) }])
      const running = client.consumer(billing).run({ onFailure: { deadLetterTopic: 'dead' }, eachRecord: fail })
      await Promise.race([running, stage.world.sleep(3_000)])
      expect((await readAll(client, 'dead')).map(valueAsString)).toEqual(['x'.repeat(1_500)])
    }))

  it.each([
    [{ groupId: 'billing' }, 2, ['new']],
    [{ groupId: 'billing', groupProtocol: 'consumer' }, 2, ['new']],
    [{}, 1, ['new']],
    [{ groupId: 'tail', enableAutoCommit: false }, 1, []],
  ] as const)('at latest with %j and %i members reads %j from an added partition', (options, count, expected) =>
    play(async (stage, client) => {
      await write(client, 'x')
      const values: unknown[] = []
      for (let index = 0; index < count; index++) {
        const consumer = stage.client().consumer({ topics: ['a'], metadataMaxAgeMs: 5_000, ...options })
        void consumer.run({ eachRecord: (record) => values.push(valueAsString(record)) })
      }
      await stage.world.sleep(17_000)
      await client.admin.createPartitions('a', 2)
      await client.produce('a', [{ value: 'new', partition: 1 }])
      await stage.world.sleep(15_000)
      expect(values).toEqual(expected)
    }),
  )

  it.each([
    [true, [{ groupId: 'billing', partitions: ['a-1'] }]],
    [false, []],
  ])(
    'at latest skips a partition that was added while it was stopped, and warns if it has offsets: %s',
    (hasOffsets, fields) =>
      play(async (stage, client) => {
        if (hasOffsets) await client.admin.groups.commit('billing', [{ ...a0, offset: 0 }])
        await client.admin.createPartitions('a', 2)
        await client.produce('a', [{ value: 'new', partition: 1 }])
        const values: unknown[] = []
        const consumer = stage.client().consumer({ ...billing, autoOffsetReset: 'latest' })
        void consumer.run({ eachRecord: (record) => values.push(valueAsString(record)) })
        await stage.world.sleep(10_000)
        expect(values).toEqual([])
        const warnings = stage.warnings.filter(({ message }) => message.includes('latest skips their records'))
        expect(warnings.map((warning) => warning.fields)).toEqual(fields)
      }),
  )

  it.each([
    ['close', 'rebalance'],
    ['close', 'close'],
    ['assign', 'rebalance'],
  ])('does not wait for an onRevoked that awaits %s during a %s', (call, cause) =>
    play(async (stage, client) => {
      let count = 0
      const consumer: Consumer = client.consumer({
        ...billing,
        async onRevoked() {
          await (call === 'close' ? client.close() : consumer.assign([]))
          count += 1
        },
      })
      void consumer.run({ eachRecord: fail })
      await stage.until(() => consumer.assigned.length > 0)
      void (cause === 'close' ? consumer.close() : stage.client().consumer(billing).poll())
      await stage.world.sleep(6_000)
      expect(count).toBe(1)
    }),
  )
})

describe('a KafkaJS consumer', () => {
  async function start(stage: Stage, settings: ConsumerRunConfig, fromBeginning = true) {
    const consumer = kafkaOn(stage).consumer({ groupId: 'billing', maxWaitTimeInMs: 500, retry: { retries: 1 } })
    await consumer.subscribe({ topic: 'a', fromBeginning })
    await consumer.run(settings)
    await stage.world.sleep(1_000)
    return consumer
  }

  it('retries an eachBatch that pauses and throws only after resume', () =>
    play(async (stage, client) => {
      const resumes: (() => void)[] = []
      await start(stage, { eachBatch: async ({ pause }) => void (resumes.push(pause()) && fail()) })
      await write(client, 'x')
      await stage.world.sleep(5_000)
      expect(resumes).toHaveLength(1)
      resumes[0]!()
      await stage.until(() => resumes.length === 2)
    }))

  it('commits the messages before the one whose handler awaits disconnect', () =>
    play(async (stage, client) => {
      const eachMessage = async ({ message }: { message: { offset: string } }): Promise<void> => {
        if (message.offset === '2') await consumer.disconnect()
      }
      const consumer = await start(stage, { eachMessage })
      await write(client, 'xyz')
      await stage.world.sleep(3_000)
      expect(await committed(client)).toBe(2)
    }))

  it('restarts at the failed message before its first manual commit', () =>
    play(async (stage, client) => {
      await write(client, 'w')
      const values: string[] = []
      await start(
        stage,
        { autoCommit: false, eachMessage: async ({ message }) => void (values.push(`${message.value}`) < 5 && fail()) },
        false,
      )
      await write(client, 'xy')
      await stage.world.sleep(10_000)
      expect(values).toEqual([...'xxxxxy'])
    }))

  it("does not commit a deleted topic's offset to its replacement after a rebalance", () =>
    play(async (stage, client) => {
      await write(client, 'xyz')
      const consumer = await start(stage, { autoCommit: false, eachMessage: async () => undefined })
      await client.admin.deleteTopics(['a'])
      await stage.world.sleep(5_000)
      await client.admin.createTopic({ name: 'a', partitions: 1 })
      await (await start(stage, { autoCommit: false })).disconnect()
      await stage.world.sleep(5_000)
      await consumer.commitOffsets([{ ...a0, offset: '3' }])
      expect(await committed(client)).toBeUndefined()
      await write(stage.client(), 'uv')
      await stage.world.sleep(2_000)
      await consumer.commitOffsets([{ ...a0, offset: '2' }])
      expect(await committed(client)).toBe(2)
    }))
})
