// @module-tag sim
import { pipeline } from 'node:stream/promises'
import {
  Client,
  type ConsumedRecord,
  connect,
  createReadStream,
  createWriteStream,
  recoveryOf,
  valueAsString,
} from '@ottla/client'
import { errorCodes } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { play, readAll } from './stage.ts'

const inGroup = { groupId: 'billing', topics: ['a'], autoOffsetReset: 'earliest', enableAutoCommit: false } as const
const orders = (count: number) => Array.from({ length: count }, (_, index) => ({ value: `order-${index}` }))

it('names the cause of a wrong argument', () =>
  play(async (stage, { admin }) => {
    await expect(connect('broker:9092' as never)).rejects.toThrow("connect({ bootstrapServers: 'host:port' })")
    expect(() => stage.client({ ssl: true } as never)).toThrow("did you mean securityProtocol: 'SSL'")
    const create = (topics: unknown) => admin.topics.create(topics as never)
    await expect(create([{ name: 'c', numPartitions: 3 }])).rejects.toThrow('did you mean partitions?')
    await expect(create([{ name: 'c', config: {} }])).rejects.toThrow('did you mean configs?')
    await expect(create(['c'])).rejects.toThrow('takes an array of objects')
    expect(await create([{ name: 'c', retentionMs: 5 }])).toMatchObject([{ error: undefined }])
    expect(stage.warnings).toMatchObject([{ fields: { problem: expect.stringContaining('retentionMs') } }])
  }))

it('says once what failed and why', () =>
  play(async (_stage, client) => {
    await expect(client.admin.topics.metadata(['typo'])).rejects.toThrow(/^typo: .*does not have the topic/)
    await expect(client.admin.groups.delete('typo')).rejects.toThrow('group typo: There is no such group.')
    await expect(client.admin.transactions.describe('typo')).rejects.toThrow('typo: There is no such transactional id')
    const impatient = client.consumer({ ...inGroup, sessionTimeoutMs: 500, heartbeatIntervalMs: 100 })
    await expect(impatient.poll({ timeoutMs: 10_000 })).rejects.toThrow('group.min.session.timeout.ms')
    const ahead = orders(50).map((order, index) => ({ ...order, timestampMs: client.clock.now() + 1e8 + index }))
    const producer = client.producer({ failsWholeBatch: true })
    await expect(producer.send('a', ahead[0]!)).rejects.toThrow(/^a-0: 1 record was \w+: timestamp (?!.*timestamp)/)
    await expect(producer.send('a', ahead)).rejects.toThrow(/; and 46 more$/)
  }))

it.each(['commit', 'send', 'sendOffsets'])('says that a transaction has expired when %s fails', (call) =>
  play(async (stage, client) => {
    const producer = client.producer({ transactionalId: 'billing-1', transactionTimeoutMs: 2_000 })
    const expiring = producer.transaction(async (transaction) => {
      await transaction.send('a', orders(1))
      await stage.world.sleep(30_000)
      if (call === 'send') await transaction.send('a', orders(1))
      if (call === 'sendOffsets') await transaction.sendOffsets([{ topic: 'a', partition: 0, offset: 1 }], 'billing')
    })
    await expect(expiring).rejects.toThrow(
      /^[^;]*has expired: it began \d+ ms ago, and transaction.timeout.ms is 2000$/,
    )
  }),
)

it('continues after aborted transactions as the README describes', () =>
  play(async (stage, client) => {
    await client.produce('a', orders(3))
    const worker = stage.client()
    const producer = worker.producer({ transactionalId: 'billing-1' })
    const consumer = worker.consumer({ ...inGroup, sessionTimeoutMs: 6_000, heartbeatIntervalMs: 500 })
    let attempt = 0
    for await (const order of consumer) {
      try {
        await producer.transaction(async (transaction) => {
          await transaction.send('b', { value: order.value, partition: 0 })
          attempt += 1
          if (attempt === 1) throw new Error('the database is busy')
          if (attempt === 3) {
            stage.world.network.cut('client 2', 'broker')
            await stage.world.sleep(9_000)
            stage.world.network.heal()
          }
          await transaction.sendOffsets([order], consumer)
        })
        if (order.offset === 2) break
      } catch (error) {
        if (recoveryOf(error) !== 'abortable') throw error
        const [committed] = await consumer.committed([order])
        const isOwned = consumer.assigned.some(
          ({ topic, partition }) => topic === order.topic && partition === order.partition,
        )
        if (isOwned) await consumer.seek(order, committed?.offset ?? order.offset)
      }
    }
    expect(attempt).toBe(5)
    expect((await readAll(client, 'b', 'read-committed')).map(valueAsString)).toEqual(
      orders(3).map(({ value }) => value),
    )
  }))

it('writes and reads through Node.js streams with back-pressure', () =>
  play(async (stage, client) => {
    const writable = createWriteStream(client.producer(), 'a', { highWaterMark: 10 })
    let bufferedMax = 0
    function* source() {
      for (const order of orders(100)) {
        bufferedMax = Math.max(bufferedMax, writable.writableLength)
        yield order
      }
    }
    await pipeline(source, writable)
    expect(bufferedMax).toBeLessThanOrEqual(10)
    await expect(pipeline([{ value: 7 }], createWriteStream(client.producer(), 'a'))).rejects.toThrow('is a number')

    expect(() => createReadStream(client.consumer({ ...inGroup, enableAutoCommit: true }))).toThrow('enableAutoCommit')
    const stop = new AbortController()
    const consumer = client.consumer({ ...inGroup, signal: stop.signal })
    const seen: unknown[] = []
    await pipeline(createReadStream(consumer, { highWaterMark: 4 }), async (records: AsyncIterable<ConsumedRecord>) => {
      for await (const record of records) {
        await stage.world.sleep(10)
        expect(await consumer.position(record)).toBeLessThanOrEqual(record.offset + 6)
        await consumer.commit(record)
        if (seen.push(valueAsString(record)) === 50) stop.abort()
      }
    })
    expect(seen).toEqual(orders(seen.length).map(({ value }) => value))
    expect(await consumer.committed()).toMatchObject([{ offset: seen.length }])
  }))

it('reports readiness and Prometheus metrics', () =>
  play(async (stage, client) => {
    client.prometheusMetrics()
    await client.produce('a', orders(3))
    expect(client.prometheusMetrics()).toContain('\nkafka_producer_metrics_record_send_total{} 3\n')
    expect(await client.isReady()).toBe(true)
    stage.world.network.cut('client 1', 'broker')
    expect(await client.isReady()).toBe(false)
    stage.world.network.heal()
    await stage.until(() => client.isReady())
    await stage.broker.stop()
    expect(await client.isReady()).toBe(false)
    await stage.broker.start()
    await stage.until(() => client.isReady())
    const closing = client.close()
    expect(await client.isReady()).toBe(false)
    await closing
  }))

it('closes its fetch sessions', () =>
  play(async (stage, other) => {
    const client = stage.client()
    await client.consumer(inGroup).poll({ timeoutMs: 3_000 })
    const { sessionId } = stage.sent('Fetch').at(-1)!.request
    await client.close()
    const { errorCode } = await other.send(fetchApi, { sessionId, sessionEpoch: 1 })
    expect([sessionId === 0, errorCode]).toEqual([false, errorCodes.FETCH_SESSION_ID_NOT_FOUND])
  }))

it('redelivers the record of an aborted transaction, but not that of a committed one', () =>
  play(async (_stage, client) => {
    await client.produce('a', orders(2))
    const consumer = client.consumer({ ...inGroup, redeliverUnprocessed: true })
    const producer = client.producer({ transactionalId: 'billing' })
    const seen: number[] = []
    for (const end of ['abort', 'commit', 'commit'] as const) {
      for await (const order of consumer) {
        seen.push(order.offset)
        await producer.begin()
        await producer.sendOffsets([order], consumer)
        await producer[end]()
        break
      }
    }
    expect(seen).toEqual([0, 0, 1])
  }))

it('replaces a connection that was dropped during a silence, without sending the record twice', () =>
  play(async (stage, other) => {
    const { options } = stage
    const { network } = options.platform
    const sockets: object[] = []
    const open = network.connect.bind(network)
    network.connect = async (address) => {
      const socket = await open(address)
      sockets.push(socket)
      return socket
    }
    const client = new Client({ ...options, platform: { ...options.platform, mayFreeze: true } })
    const producer = client.producer({ enableIdempotence: false, requestTimeoutMs: 15_000, deliveryTimeoutMs: 15_100 })
    for (const isDropped of [false, false, true]) {
      await stage.world.sleep(60_000)
      if (isDropped) for (const socket of sockets) Object.assign(socket, { write: () => true })
      await producer.send('a', { value: 'order' })
    }
    expect([stage.sent('Produce').length, (await readAll(other, 'a')).length]).toEqual([3, 3])
  }))
