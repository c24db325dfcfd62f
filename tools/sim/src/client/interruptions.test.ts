// @module-tag sim
import { type Client, type ConsumedRecord, succeeded, type Transaction, valueAsString } from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { play, readAll, type Stage } from './stage.ts'

const inGroup = { groupId: 'billing', topics: ['a'], autoOffsetReset: 'earliest' } as const
const orders = (count: number) => Array.from({ length: count }, (_, index) => ({ value: `order-${index}` }))
const valuesIn = async (client: Client, topic: string) =>
  (await readAll(client, topic, 'read-committed')).map(valueAsString)
const committed = async (client: Client) =>
  (await client.consumer({ groupId: 'billing' }).committed([{ topic: 'a', partition: 0 }]))[0]?.offset

/** The first client that a test creates. `play` has made one before it. */
const WORKER = 'client 2'
const shortSession = { sessionTimeoutMs: 6_000, heartbeatIntervalMs: 500 }

/** Cuts the worker off until its session has expired, and leaves it time to rejoin. */
async function loseSession({ world }: Stage): Promise<void> {
  world.network.cut(WORKER, 'broker')
  await world.sleep(9_000)
  world.network.heal()
  await world.sleep(15_000)
}

describe('a handler whose partition was lost', () => {
  it.each([{}, { concurrency: 4 }, { concurrency: 4, by: 'key' }] as const)('cannot commit, with %o', (options) =>
    play(async (stage, client) => {
      await client.produce(
        'a',
        orders(2).map((order) => ({ ...order, key: 'ann' })),
      )
      const worker = stage.client()
      const consumer = worker.consumer({ ...inGroup, ...shortSession, enableAutoCommit: false })
      const producer = worker.producer({ transactionalId: 'billing-1' })
      let callCount = 0
      const running = consumer.run({
        ...options,
        onFailure: { deadLetterTopic: 'dead' },
        async eachRecord(record) {
          if (callCount++ === 0) await loseSession(stage)
          await producer.transaction(async (transaction) => {
            await transaction.send('b', { value: record.value, partition: 0 })
            await transaction.sendOffsets([record], consumer)
          })
        },
      })
      await stage.world.sleep(40_000)
      await worker.close()
      await running
      expect(await valuesIn(client, 'b')).toEqual(['order-0', 'order-1'])
      expect(callCount).toBe(3)
      expect((await client.admin.topics.list()).map(({ name }) => name)).not.toContain('dead')
    }),
  )

  it('does not end run during a backoff', () =>
    play(async (stage, client) => {
      await client.produce('a', orders(1))
      const consumer = stage.client().consumer({ ...inGroup, ...shortSession })
      let callCount = 0
      const running = consumer.run({
        onFailure: { attempts: 2, backoffMs: 20_000 },
        eachRecord() {
          if (callCount++ === 0) throw new Error('the database is busy')
        },
      })
      await stage.until(() => callCount === 1)
      await Promise.race([running, loseSession(stage)])
      await consumer.close()
      await running
      expect([callCount, await committed(client)]).toEqual([2, 1])
    }))
})

describe('a transaction', () => {
  it.each(['returns', 'throws'])('rejects calls after its function %s, and leaves the next one alone', (ending) =>
    play(async (_stage, client) => {
      const producer = client.producer({ transactionalId: 'billing-1' })
      let ended!: Transaction
      await Promise.allSettled([
        producer.transaction(async (transaction) => {
          ended = transaction
          if (ending === 'throws') throw new Error('no such customer')
        }),
      ])
      await producer.transaction(async (transaction) => {
        await expect(ended.send('a', { value: 'late' })).rejects.toThrow('the transaction has ended')
        const offsets = [{ topic: 'a', partition: 0, offset: 7 }]
        await expect(ended.sendOffsets(offsets, 'billing')).rejects.toThrow('the transaction has ended')
        await transaction.send('a', { value: 'invoice' })
      })
      expect([await valuesIn(client, 'a'), await committed(client)]).toEqual([['invoice'], undefined])
    }),
  )

  it('keeps offsets that were pending at its abort out of the next one', () =>
    play(async (stage, client) => {
      const producer = client.producer({ transactionalId: 'billing-1' })
      await producer.begin()
      const pending = Promise.allSettled([producer.sendOffsets([{ topic: 'a', partition: 0, offset: 7 }], 'billing')])
      await producer.abort()
      await producer.transaction(async (transaction) => {
        await stage.world.sleep(3_000)
        await transaction.send('a', { value: 'invoice' })
      })
      expect(await committed(client)).toBeUndefined()
      expect(await pending).toMatchObject([{ reason: { kind: 'transaction-aborted' } }])
    }))

  it('rejects offsets of a partition that the consumer does not own', () =>
    play(async (_stage, client) => {
      await client.produce('a', orders(1))
      const consumer = client.consumer(inGroup)
      await consumer.poll({ timeoutMs: 10_000 })
      const committing = client
        .producer({ transactionalId: 'billing-1' })
        .transaction((transaction) => transaction.sendOffsets([{ topic: 'b', partition: 0, offset: 1 }], consumer))
      await expect(committing).rejects.toThrow('b-0 is not assigned to this consumer')
    }))
})

describe('a retry topic', () => {
  const onFailure = { retryTopics: [{ topic: 'retry', delayMs: 5_000 }], deadLetterTopic: 'dead' }

  it.each(['latest', 'none'] as const)('is read from its start with auto.offset.reset=%s', (autoOffsetReset) =>
    play(async (stage, client) => {
      await client.produce('retry', orders(2))
      await client.admin.groups.commit('billing', [{ topic: 'a', partition: 0, offset: 0 }])
      const seen: unknown[] = []
      const consumer = client.consumer({ ...inGroup, autoOffsetReset })
      const running = consumer.run({ onFailure, eachRecord: (record) => seen.push(valueAsString(record)) })
      await Promise.race([running, stage.until(() => seen.length === 2)])
      await consumer.close()
      expect(seen).toEqual(['order-0', 'order-1'])
    }),
  )

  it.each(['subscribe', 'seek'])('is still read after a %s while a record waits', (call) =>
    play(async (stage, client) => {
      await client.produce('a', orders(1))
      const topics: string[] = []
      const consumer = client.consumer(inGroup)
      const running = consumer.run({
        onFailure,
        eachRecord({ topic }) {
          if (topics.push(topic) === 1) throw new Error('try later')
        },
      })
      await stage.until(() => topics.length === 1)
      await stage.world.sleep(3_000)
      if (call === 'subscribe') consumer.subscribe(['a', 'b'])
      else await consumer.seek({ topic: 'retry', partition: 0 }, 0)
      await stage.until(() => topics.length === 2)
      await consumer.close()
      await running
      expect(topics).toEqual(['a', 'retry'])
    }),
  )
})

it.each(['close', 'signal'])('handles no record twice if run by key is ended by %s', (ending) =>
  play(async (stage, client) => {
    const keyOf = (index: number) => (index < 3 || index >= 50 ? 'slow' : `customer-${index % 5}`)
    await client.produce(
      'a',
      orders(60).map((order, index) => ({ ...order, key: keyOf(index) })),
    )
    const handled: number[] = []
    for (const count of [47, 60]) {
      const stop = new AbortController()
      const consumer = client.consumer({ ...inGroup, signal: stop.signal })
      const running = consumer.run({
        concurrency: 8,
        by: 'key',
        async eachRecord({ offset }) {
          await stage.world.sleep(offset < 3 ? 4_000 : 1)
          handled.push(offset)
        },
      })
      await stage.until(() => new Set(handled).size >= count)
      if (ending === 'signal') stop.abort()
      await (ending === 'signal' ? running : consumer.close())
      await consumer.close()
      // The last records of the slow key were not overtaken, so the first member leaves them to the second.
      expect(handled).toHaveLength(count === 47 ? 50 : 60)
    }
  }),
)

describe('commit', () => {
  type Change = (record: ConsumedRecord) => ConsumedRecord
  const copies: [string, Change][] = [
    ['a record', (record) => record],
    ['a copy', (record) => ({ ...record, metadata: 'mine' })],
    ['a copy with the next offset', (record) => ({ ...record, offset: record.offset + 1 })],
  ]

  it.each(copies)('stores the offset after the record for %s', (_name, change) =>
    play(async (_stage, client) => {
      await client.produce('a', orders(5))
      const consumer = client.consumer({ ...inGroup, enableAutoCommit: false })
      const polled = await consumer.poll({ timeoutMs: 10_000, recordsMax: 3 })
      await consumer.commit(change(polled[0]!))
      expect(await committed(client)).toBe(1)
      const producer = client.producer({ transactionalId: 'billing-1' })
      await producer.transaction((transaction) => transaction.sendOffsets([change(polled[1]!)], consumer))
      expect(await committed(client)).toBe(2)
      for await (const batch of consumer.batches()) {
        await consumer.commit(change(batch.records.at(-1)!))
        break
      }
      expect(await committed(client)).toBe(5)
    }),
  )

  it('is rejected after close', () =>
    play(async (_stage, client) => {
      for (const consumer of [client.consumer(inGroup), client.shareConsumer({ groupId: 'packers', topics: ['a'] })]) {
        await consumer.close()
        await expect(consumer.commit()).rejects.toMatchObject({ kind: 'closed' })
      }
    }))
})

describe('client.close with a timeout', () => {
  it('ends in time during an outage, and rejects pending sends', () =>
    play(async (stage, client) => {
      await client.produce('a', orders(1))
      const worker = stage.client()
      const transactional = worker.producer({ transactionalId: 'billing-1' })
      await transactional.begin()
      await transactional.send('b', orders(1))
      let isHandling = false
      void worker.consumer(inGroup).run({
        eachRecord() {
          isHandling = true
          return new Promise(() => undefined)
        },
      })
      await stage.until(() => isHandling)
      stage.world.network.cut(WORKER, 'broker')
      const sends = Promise.allSettled([worker.producer().send('a', orders(1)), worker.produce('a', orders(1))])
      const startMs = stage.world.nowMs
      await worker.close({ timeoutMs: 2_000 })
      expect(await sends).toMatchObject([{ reason: { kind: 'closed' } }, { reason: { kind: 'closed' } }])
      expect(stage.world.nowMs - startMs).toBeLessThan(2_100)
    }))

  it.each([
    ['hangs', 1],
    ['awaits close', 0],
  ])('commits the earlier records if a handler %s', (kind, warningCount) =>
    play(async (stage, client) => {
      await client.produce('a', orders(2))
      const worker = stage.client()
      let isClosed = false
      const close = async () => {
        await worker.close({ timeoutMs: 2_000 })
        isClosed = true
      }
      void worker.consumer(inGroup).run({
        async eachRecord({ offset }) {
          if (offset === 0) return
          if (kind === 'hangs') void close()
          await (kind === 'hangs' ? new Promise(() => undefined) : close())
        },
      })
      await stage.until(() => isClosed)
      expect([await committed(client), stage.messages.length]).toEqual([1, warningCount])
    }),
  )
})

describe('a record that the broker rejects', () => {
  const HOUR_MS = 3_600_000

  it.each([{}, { compressionType: 'gzip' }, { batchSize: 300 }] as const)('fails alone, with %o', (options) =>
    play(async (_stage, client) => {
      succeeded(await client.admin.topics.create([{ name: 'prices', configs: { 'cleanup.policy': 'compact' } }]))
      const [keyless, ahead] = [
        [0, 20, 21],
        [35, 59],
      ]
      const records = orders(60).map(({ value }, index) => ({
        value,
        key: keyless.includes(index) ? null : value,
        timestampMs: client.clock.now() + (ahead.includes(index) ? 2 * HOUR_MS : 0),
      }))
      const producer = client.producer(options)
      const sends = await Promise.allSettled(records.map((record) => producer.send('prices', record)))
      const failed = [...sends.keys()].filter((index) => sends[index]!.status === 'rejected')
      expect(failed).toEqual([...keyless, ...ahead])
      expect(sends[20]).toMatchObject({ reason: { message: expect.stringMatching(/^prices-0: [^;]*key[^;]*$/) } })
      const valid = records.filter((_, index) => !failed.includes(index))
      expect(await valuesIn(client, 'prices')).toEqual(valid.map(({ value }) => value))
      expect(sends.flatMap((one) => (one.status === 'fulfilled' ? one.value.offset : []))).toEqual([...valid.keys()])
    }),
  )

  it.each([{}, { batchSize: 150 }, { batchSize: 0 }])(
    'is left out of a transaction if it is skippable, with %o',
    (options) =>
      play(async (_stage, client) => {
        const configs = { 'cleanup.policy': 'compact', 'max.message.bytes': '3000' }
        succeeded(await client.admin.topics.create([{ name: 'prices', configs }]))
        const records = orders(60).map(({ value }, index) => ({
          value: index === 35 ? value.repeat(500) : value,
          key: [0, 20, 21, 59].includes(index) ? null : value,
        }))
        const producer = client.producer({ ...options, transactionalId: 'billing-1' })
        const run = (isSkippable: (index: number) => boolean) =>
          producer.transaction(({ send }) =>
            Promise.allSettled(records.map((one, index) => send('prices', one, { isSkippable: isSkippable(index) }))),
          )
        const sends = await run(() => true)
        const failed = [...sends.keys()].filter((index) => sends[index]!.status === 'rejected')
        expect(failed).toEqual([0, 20, 21, 35, 59])
        await expect(run((index) => index !== 20)).rejects.toMatchObject({ kind: 'transaction-aborted' })
        await run(() => true)
        await client.clock.sleep(1_000)
        const valid = records.filter((_, index) => !failed.includes(index)).map(({ value }) => value)
        expect(await valuesIn(client, 'prices')).toEqual([...valid, ...valid])
      }),
  )

  it('is named in a PartialSendError, unless failsWholeBatch or a transaction fails all records', () =>
    play(async (_stage, client) => {
      const records = [{ value: 'valid' }, { value: 'ahead', timestampMs: client.clock.now() + 2 * HOUR_MS }]
      const whole = { errorName: 'INVALID_TIMESTAMP' }
      await expect(client.producer({ failsWholeBatch: true }).send('a', records)).rejects.toMatchObject(whole)
      const producer = client.producer({ transactionalId: 'billing-1' })
      await expect(producer.transaction((transaction) => transaction.send('a', records))).rejects.toMatchObject(whole)
      expect(await valuesIn(client, 'a')).toEqual([])
      const partly = {
        kind: 'partly-sent',
        outcomes: [{ partition: 0 }, { error: whole }],
      }
      await expect(client.producer().send('a', records)).rejects.toMatchObject(partly)
      expect(await valuesIn(client, 'a')).toEqual(['valid'])
    }))
})

it('retries admin calls until a restarting broker is back, but not for an unknown topic', () =>
  play(async (stage, { admin }) => {
    await admin.groups.commit('billing', [{ topic: 'a', partition: 0, offset: 0 }])
    await stage.broker.stop()
    const partition = { topic: 'a', partition: 0 }
    const hmac = new Uint8Array(64)
    const calls = {
      list: admin.topics.list(),
      metadata: admin.topics.metadata(['a']),
      groups: admin.groups.list(),
      lag: admin.groups.lag('billing'),
      transactions: admin.transactions.list(),
      producers: admin.transactions.producers(partition),
      logDirs: admin.logDirs.describe().then(succeeded),
      logDirsOfOne: admin.logDirs.describe([1]).then(succeeded),
      features: admin.features.describe(),
      featuresOfOne: admin.features.describe(1),
      update: admin.features.update([], { validateOnly: true }),
      configs: admin.describeConfigs({ type: 'topic', name: 'a' }),
      bounds: admin.partitions.bounds(partition),
      create: admin.delegationTokens.create(),
      renew: admin.delegationTokens.renew(hmac),
      expire: admin.delegationTokens.expire(hmac),
    }
    const failures = Promise.all(
      Object.entries(calls).map(([name, call]) =>
        call.then(
          () => [],
          (error: Error & { errorName?: string }) => `${name}: ${error.errorName ?? error.message}`,
        ),
      ),
    )
    await stage.world.sleep(5_000)
    await stage.broker.start()
    // The broker has answered these, and allows no tokens without a login.
    const tokenCalls = ['create', 'renew', 'expire'].map((name) => expect.stringContaining(`${name}: DELEGATION_TOKEN`))
    expect((await failures).flat()).toEqual(tokenCalls)
    const before = stage.sent('Metadata').length
    await expect(admin.topics.metadata(['missing'])).rejects.toMatchObject({ errorName: 'UNKNOWN_TOPIC_OR_PARTITION' })
    expect(stage.sent('Metadata')).toHaveLength(before + 1)
  }))
