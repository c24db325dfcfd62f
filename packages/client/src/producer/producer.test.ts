import { SeededRandom, World } from '@ottla/platform/simulated'
import { partitionForKey } from '@ottla/protocol'
import { describe, expect, it, vi } from 'vitest'
import { Client } from '../client.ts'
import type { Serializer } from '../serde/serde.ts'
import { topic } from '../serde/topic.ts'
import { type Fault, ModelBroker } from '../testing/model-broker.ts'
import type { ProducerInterceptor } from './interceptor.ts'
import type { PartialSendError } from './partial-send-error.ts'
import type { Producer, ProducerOptions } from './producer.ts'

interface Stage {
  readonly world: World
  readonly broker: ModelBroker
  readonly client: Client
  readonly producer: Producer
}

/** Runs a test with a producer and a broker in simulated time. */
async function play<T>(
  options: ProducerOptions & { seed?: number; partitionCount?: number; nodeCount?: number },
  body: (stage: Stage) => Promise<T>,
): Promise<T> {
  const { seed = 1, partitionCount = 1, nodeCount = 1, ...settings } = options
  const world = new World(seed)
  const broker = new ModelBroker({ topic: 'orders', partitionCount, nodeCount })
  const { platform } = world.node('client')
  return world.run(async () => {
    const bootstrapServers = await broker.listen(world.node('broker').platform.network, 'broker')
    const client = new Client({ bootstrapServers, platform })
    const producer = client.producer({ lingerMs: 0, ...settings })
    const result = await body({ world, broker, client, producer })
    await client.close()
    await broker.close()
    return result
  })
}

/** The default of delivery.timeout.ms. */
const DELIVERY_MS = 120_000

const numbered = (count: number, from = 0) => Array.from({ length: count }, (_, index) => `v${from + index}`)

describe('Producer', () => {
  it('finds a new partition, with shared metadata requests and without reordering', () =>
    play({}, async ({ broker, producer }) => {
      await producer.send('orders', { value: 'before' })
      broker.addPartition()
      const countBefore = broker.metadataCount
      const send = (value: string, partition: number) => producer.send('orders', { value, partition })
      const results = await Promise.allSettled(numbered(50).flatMap((value) => [send(value, 1), send(value, 9)]))
      expect(broker.logs).toEqual([['before'], numbered(50)])
      expect(results.at(-1)).toMatchObject({ reason: { message: 'orders has partitions 0 to 1, not 9' } })
      expect(broker.metadataCount - countBefore).toBe(2)
    }))

  it('serializes each record once if memory is freed while a serializer is running', () =>
    play({ bufferMemory: 1_000, batchSize: 0 }, async ({ broker, client, producer }) => {
      await producer.send('orders', { value: 'before' })
      const serialize = (value: string) => client.clock.sleep(1_000).then(() => value)
      const slow = topic('orders', { value: { serialize, deserialize: () => '' } })
      const large = { value: 'x'.repeat(700) }
      const controller = new AbortController()
      const sends = [
        producer.send('orders', large),
        producer.send('orders', large, { signal: controller.signal }),
        producer.send(slow, [{ value: 'a' }, { value: 'b' }]),
      ]
      controller.abort()
      await Promise.allSettled(sends)
      expect(broker.logs[0]!.slice(2)).toEqual(['a', 'b'])
    }))

  it("returns each record's offset, and keeps the order of calls that are not awaited", () =>
    play({ partitionCount: 3 }, async ({ broker, producer }) => {
      const sends = numbered(20).map((value) => producer.send('orders', { value, partition: 1 }))
      expect(await Promise.all(sends)).toEqual(numbered(20).map((_, offset) => ({ partition: 1, offset })))
      const many = await producer.send('orders', [
        { value: 'a', partition: 0 },
        { value: 'b', partition: 2 },
      ])
      expect(many).toEqual([
        { partition: 0, offset: 0 },
        { partition: 2, offset: 0 },
      ])
      expect(broker.logs).toEqual([['a'], numbered(20), ['b']])
      // All `send` calls in one iteration of the event loop share a batch.
      expect(broker.arrived.map(({ values }) => values.length)).toEqual([20, 1, 1])
    }))

  it('sends awaited records without waiting for a turn, and still batches the calls that follow them', () =>
    play({}, async ({ broker, client, producer }) => {
      await producer.send('orders', { value: 'first' })
      const afterTurn = vi.spyOn(client.cluster.clock, 'afterTurn')
      for (const value of numbered(3)) await producer.send('orders', { value })
      expect(afterTurn).not.toHaveBeenCalled()
      await Promise.all(numbered(20).map((value) => producer.send('orders', { value })))
      // The last request had several records, so the producer collects those of a whole turn again.
      const early = producer.send('orders', { value: 'early' })
      for (let hop = 0; hop < 5; hop += 1) await undefined
      await Promise.all([early, producer.send('orders', { value: 'late' })])
      expect(broker.arrived.map(({ values }) => values.length)).toEqual([1, 1, 1, 1, 20, 2])
    }))

  it('lingers after a request with one record', () =>
    play({ lingerMs: 50 }, async ({ broker, client, producer }) => {
      await producer.send('orders', { value: 'first' })
      const early = producer.send('orders', { value: 'early' })
      await client.cluster.clock.sleep(40)
      await Promise.all([early, producer.send('orders', { value: 'late' })])
      expect(broker.arrived.map(({ values }) => values)).toEqual([['first'], ['early', 'late']])
    }))

  it.each([
    [undefined, [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 1]],
    [4_096, [3, 7, 15, 15]],
  ])('with backlogBatchBytes %s, fills the batches of a backlog with %j records', (backlogBatchBytes, counts) =>
    play({ batchSize: 1_024 }, async ({ broker, producer }) => {
      const send = () => producer.sendInBatches('orders', [{ value: 'v'.repeat(250) }], { backlogBatchBytes })
      await Promise.all(Array.from({ length: 40 }, send))
      await Promise.all(Array.from({ length: 4 }, send))
      expect(broker.arrived.map(({ values }) => values.length)).toEqual([...counts, 3, 1])
    }),
  )

  it('keeps records without a key in one partition, even between other records', () =>
    play({ partitionCount: 5 }, async ({ broker, producer }) => {
      const others = [0, 1, 2, 3, 4].map((partition) => ({ value: `p${partition}`, partition }))
      const keyed = numbered(5).map((key) => ({ value: `k-${key}`, key }))
      const free = numbered(11).map((value) => ({ value }))
      const records = [free[0]!, ...[...others, ...keyed].flatMap((other, index) => [other, free[index + 1]!])]
      const places = await producer.send('orders', records)
      expect(places.map(({ partition, offset }) => broker.logs[partition]![offset])).toEqual(
        records.map(({ value }) => value),
      )
      const partitionOf = (value: string) => places[records.findIndex((record) => record.value === value)]!.partition
      expect(new Set(free.map(({ value }) => partitionOf(value))).size).toBe(1)
      expect(others.map(({ value }) => partitionOf(value))).toEqual([0, 1, 2, 3, 4])
      expect(keyed.map(({ value }) => partitionOf(value))).toEqual(
        keyed.map(({ key }) => partitionForKey(Buffer.from(key), 5)),
      )
    }))

  it('rejects pending sends on giveUp and accepts new ones', () =>
    play({}, async ({ broker, producer }) => {
      broker.fault = ({ values }) => (values.includes('a') ? 'stay-silent' : undefined)
      const underWay = producer.send('orders', { value: 'a' })
      const elsewhere = producer.send('nowhere', { value: 'b' })
      underWay.catch(() => undefined)
      elsewhere.catch(() => undefined)
      while (broker.arrived.length === 0) await new Promise((resolve) => setImmediate(resolve))
      const waiting = producer.send('orders', { value: 'c' })
      producer.giveUp(new Error('of no use'))
      for (const send of [underWay, elsewhere, waiting]) await expect(send).rejects.toThrow('of no use')
      await producer.send('orders', { value: 'd' })
      expect(broker.logs).toEqual([['a', 'd']])
    }))

  it('returns only the last result of each partition if asked to', () =>
    play({ partitionCount: 2 }, async ({ producer }) => {
      const records = [1, 0, 1, 0, 0].map((partition) => ({ value: 'a', partition }))
      expect(await producer.sendInBatches('orders', records, { isLastOnly: true })).toMatchObject([
        { partition: 0, offset: 1, recordCount: 2 },
        { partition: 1, offset: 1, recordCount: 1 },
      ])
    }))

  it('returns offsets per batch, and compresses each send as requested', () =>
    play({ partitionCount: 2, lingerMs: 20 }, async ({ broker, producer }) => {
      const zeros = '0'.repeat(5_000)
      const records = [0, 1, 0].map((partition) => ({ value: zeros, partition }))
      const [plain, packed] = await Promise.all([
        producer.sendInBatches('orders', records),
        producer.sendInBatches('orders', records, { compression: 'gzip' }),
      ])
      expect(plain.map(({ partition, offset, recordCount }) => [partition, offset, recordCount])).toEqual([
        [0, 0, 1],
        [1, 0, 1],
        [0, 1, 1],
      ])
      expect(packed.map(({ partition, offset }) => [partition, offset])).toEqual([
        [0, 2],
        [1, 1],
        [0, 3],
      ])
      expect(broker.logs[0]).toEqual([zeros, zeros, zeros, zeros])
      const sizes = broker.arrived.map(({ sizeBytes }) => sizeBytes).sort((left, right) => left - right)
      expect(sizes).toHaveLength(4)
      expect(sizes[1]).toBeLessThan(300)
      expect(sizes[2]).toBeGreaterThan(5_000)
    }))

  it.each(Array.from({ length: 60 }, (_, seed) => seed))(
    'writes each record once and in order with five requests in flight, whatever is lost (seed %i)',
    (seed) =>
      play(
        { seed, partitionCount: 2, nodeCount: 2, batchSize: 1, retryBackoffMs: 5 },
        async ({ world, broker, producer }) => {
          const random = new SeededRandom(seed)
          const faults: Fault[] = [
            ...(['lose-answer', 'lose-request', 'NOT_LEADER_OR_FOLLOWER', 'NOT_ENOUGH_REPLICAS'] as const),
            ...(['CORRUPT_MESSAGE', 'lose-answer', 'lose-leadership'] as const),
          ]
          let faultCount = 0
          broker.fault = () => {
            if (random.float() > 0.25 || faultCount > 40) return undefined
            faultCount += 1
            // A restarted broker remembers only the last batch of each producer.
            if (random.float() < 0.2) broker.forget()
            if (random.float() < 0.2) broker.moveLeader(random.integer(2))
            return faults[random.integer(faults.length)]
          }
          const sends: Promise<unknown>[] = []
          for (const value of numbered(60)) {
            sends.push(producer.send('orders', { value, partition: Number(value.slice(1)) % 2 }))
            if (random.float() < 0.5) await world.sleep(random.float() * 3)
          }
          await Promise.all(sends)
          expect(broker.logs[0]).toEqual(numbered(60).filter((_, index) => index % 2 === 0))
          expect(broker.logs[1]).toEqual(numbered(60).filter((_, index) => index % 2 === 1))
          expect(faultCount).toBeGreaterThan(0)
        },
      ),
  )

  it('retries immediately at the new leader if the old one names it', () =>
    play({ nodeCount: 2, retryBackoffMs: 1_000 }, async ({ world, broker, producer }) => {
      await producer.send('orders', { value: 'a' })
      broker.moveLeader(0)
      const asked = broker.metadataCount
      const startedAt = world.nowMs
      await producer.send('orders', { value: 'b' })
      expect(world.nowMs - startedAt).toBeLessThan(100)
      expect(broker.metadataCount).toBe(asked)
      expect(broker.logs).toEqual([['a', 'b']])
    }))

  it('keeps record order with an asynchronous serializer, and keeps the headers that it adds', () =>
    play({}, async ({ world, broker, producer }) => {
      const value: Serializer<number> = {
        async serialize(number, _context, headers) {
          headers.push({ key: 'schema', value: Uint8Array.of(number) })
          // Only the first record waits, as for a schema lookup.
          if (number === 0) await world.sleep(50)
          return `v${number}`
        },
      }
      const orders = topic('orders', { value: { ...value, deserialize: () => 0 } })
      await Promise.all([0, 1, 2].map((number) => producer.send(orders, { value: number })))
      expect(broker.logs).toEqual([['v0', 'v1', 'v2']])
      expect(broker.headers).toEqual([[0], [1], [2]])
    }))

  it('notifies interceptors of each record and its outcome', async () => {
    const told: unknown[] = []
    const interceptor: ProducerInterceptor = {
      onSend: (record) => ({ ...record, value: `${record.value}!` }),
      onSettled: ({ value }, name, outcome) => told.push([value, name, outcome]),
    }
    await play({ interceptors: [interceptor] }, async ({ broker, producer }) => {
      await producer.send('orders', [{ value: 'a' }, { value: 'b' }])
      expect(broker.logs).toEqual([['a!', 'b!']])
    })
    expect(told).toEqual([
      ['a!', 'orders', { partition: 0, offset: 0 }],
      ['b!', 'orders', { partition: 0, offset: 1 }],
    ])
  })

  it('continues after an idle period in which the broker expired the producer', () =>
    play({}, async ({ world, broker, producer }) => {
      await producer.send('orders', { value: 'a' })
      await world.sleep(1_800_000)
      broker.forget({ isWhole: true })
      let isFirst = true
      broker.fault = () => {
        if (!isFirst) return undefined
        isFirst = false
        return 'UNKNOWN_PRODUCER_ID'
      }
      await producer.send('orders', { value: 'b' })
      expect(broker.logs).toEqual([['a', 'b']])
      expect(broker.arrived.map(({ producerEpoch }) => producerEpoch)).toEqual([0, 0, 1])
    }))

  it("leaves other partitions' batches unchanged when one partition gets a new epoch", () =>
    play({ partitionCount: 2, retryBackoffMs: 100 }, async ({ world, broker, producer }) => {
      await producer.send('orders', [
        { value: 'a', partition: 0 },
        { value: 'b', partition: 1 },
      ])
      // Partition 1 writes its batch, but the response is lost. Before the retry, partition 0 bumps the epoch.
      const faults: Fault[][] = [['OUT_OF_ORDER_SEQUENCE_NUMBER'], ['lose-answer']]
      broker.fault = ({ partition }) => faults[partition]!.shift()
      const second = producer.send('orders', { value: 'd', partition: 1 })
      await world.sleep(20)
      const first = producer.send('orders', { value: 'c', partition: 0 })
      await Promise.all([first, second])
      expect(broker.logs).toEqual([
        ['a', 'c'],
        ['b', 'd'],
      ])
      const epochs = (wanted: number) =>
        broker.arrived.filter(({ partition }) => partition === wanted).map(({ producerEpoch }) => producerEpoch)
      expect([epochs(0), epochs(1)]).toEqual([
        [0, 0, 1],
        [0, 0, 0],
      ])
    }))

  it('splits a batch that the broker finds too large, and reports the oversized record', () =>
    play({}, async ({ broker, producer }) => {
      broker.fault = ({ sizeBytes }) => (sizeBytes > 400 ? 'MESSAGE_TOO_LARGE' : undefined)
      const records = [...numbered(40), 'x'.repeat(500)].map((value) => ({ value }))
      const error = await producer.send('orders', records).then(
        () => expect.unreachable('one record cannot be written'),
        (reason: PartialSendError) => reason,
      )
      expect(error.message).toContain('1 of 41 records were not written')
      expect(error.outcomes[39]).toEqual({ partition: 0, offset: 39 })
      expect(error.outcomes[40]).toMatchObject({ error: { errorName: 'MESSAGE_TOO_LARGE' } })
      expect(broker.logs).toEqual([numbered(40)])
      await producer.send('orders', { value: 'after' })
      expect(broker.logs[0]!.at(-1)).toBe('after')
    }))

  it.each(['gzip', 'snappy', 'lz4'] as const)('splits a %s batch that the broker finds too large', (compressionType) =>
    play({ compressionType }, async ({ broker, producer }) => {
      broker.fault = ({ values }) => (values.length > 10 ? 'MESSAGE_TOO_LARGE' : undefined)
      await producer.send(
        'orders',
        numbered(40).map((value) => ({ value })),
      )
      expect(broker.logs).toEqual([numbered(40)])
    }),
  )

  it.each([{}, { transactionalId: 'billing' }])(
    'keeps the order when it splits batches while later ones are in flight, with %o',
    { tags: 'slow' },
    async (options) => {
      for (let seed = 1; seed <= 20; seed += 1) {
        await play({ ...options, seed, batchSize: 300 }, async ({ broker, producer }) => {
          const random = new SeededRandom(seed)
          broker.fault = ({ values }) => (values.length > 3 ? 'MESSAGE_TOO_LARGE' : undefined)
          const values = numbered(100).map((value) => value.padEnd(random.integer(100), '.'))
          const sendAll = () => Promise.all(values.map((value) => producer.send('orders', { value })))
          const results = await ('transactionalId' in options ? producer.transaction(sendAll) : sendAll())
          expect(broker.logs).toEqual([values])
          expect(results.map(({ offset }) => offset)).toEqual([...values.keys()])
        })
      }
    },
  )

  it.each([{}, { transactionalId: 'billing' }])(
    'continues the sequence of a topic that was idle for metadata.max.idle.ms, with %o',
    (options) =>
      play(options, async ({ broker, client, producer }) => {
        for (const value of numbered(3)) {
          const send = () => producer.send('orders', { value })
          await ('transactionalId' in options ? producer.transaction(send) : send())
          await client.cluster.clock.sleep(15 * 60_000)
        }
        expect(broker.logs).toEqual([numbered(3)])
      }),
  )

  it.each(['the same producer', 'a new producer'])(
    'partitions keys by fresh metadata after an idle time, in %s',
    (which) =>
      play({}, async ({ broker, client, producer }) => {
        await producer.send('orders', { value: 'before' })
        await client.cluster.clock.sleep(15 * 60_000)
        broker.addPartition()
        await client.cluster.clock.sleep(15 * 60_000)
        const sender = which === 'a new producer' ? client.producer() : producer
        const keys = numbered(12)
        const sent = await Promise.all(keys.map((key) => sender.send('orders', { key, value: key })))
        expect(sent.map(({ partition }) => partition)).toEqual(keys.map((key) => partitionForKey(Buffer.from(key), 2)))
      }),
  )

  it('blocks sends while buffer.memory is full, and resumes them in order', () =>
    play({ bufferMemory: 2_000, batchSize: 500 }, async ({ broker, producer }) => {
      const values = numbered(200)
      await Promise.all(values.map((value) => producer.send('orders', { value: value.padEnd(100, '.') })))
      expect(broker.logs[0]!.map((value) => value.replace(/\.+$/, ''))).toEqual(values)
    }))

  it('names the setting when there is no memory within max.block.ms', () =>
    play(
      { bufferMemory: 1_000, batchSize: 500, maxBlockMs: 1_000, requestTimeoutMs: 5_000, deliveryTimeoutMs: 6_000 },
      async ({ broker, producer }) => {
        broker.fault = () => 'stay-silent'
        const sends = numbered(20).map((value) => producer.send('orders', { value: value.padEnd(200, '.') }))
        const results = await Promise.allSettled(sends)
        const reasons = results.map((result) => (result.status === 'rejected' ? String(result.reason.message) : 'sent'))
        expect(reasons[0]).toContain('were not acknowledged within 6000 ms')
        expect(reasons.at(-1)).toContain('buffer.memory')
      },
    ))

  it('never changes the bytes of an expired batch while the socket still reads them (CVE-2026-35554)', () =>
    play(
      { batchSize: 600_000, retryBackoffMs: 15_000, retryBackoffMaxMs: 15_000 },
      async ({ world, broker, producer }) => {
        await producer.send('orders', { value: 'first' })
        // The second attempt starts shortly before the deadline, and the network accepts only its first bytes.
        broker.fault = () => 'NOT_ENOUGH_REPLICAS'
        const given = 'g'.repeat(590_000)
        const outcome = producer.send('orders', { value: given }).then(
          () => 'written',
          (error: Error) => error.message,
        )
        await world.sleep(DELIVERY_MS - 20_000)
        world.network.cut('client', 'broker')
        expect(await outcome).toContain('were not acknowledged')
        broker.fault = () => undefined
        const next = producer.send('orders', { value: 'n'.repeat(590_000) })
        await world.sleep(100)
        world.network.heal()
        await next
        expect(broker.logs[0]!.map((value) => value.slice(0, 5))).toEqual(['first', 'ggggg', 'nnnnn'])
        expect(broker.logs[0]![1]).toBe(given)
      },
    ))

  it('sends with acks=0 without waiting for a response', () =>
    play({ acks: '0' }, async ({ world, broker, producer }) => {
      expect(await producer.send('orders', { value: 'a' })).toEqual({ partition: 0, offset: -1 })
      await producer.close()
      await world.sleep(10)
      expect(broker.logs).toEqual([['a']])
      expect(broker.requests).toEqual(['Produce'])
    }))

  it('reports an invalid record before it is sent', () =>
    play({}, async ({ producer }) => {
      const send = (record: unknown) => producer.send('orders', record as { value: string })
      await expect(send({ value: { id: 1 } })).rejects.toThrow('the value of record 0 for orders is an object')
      await expect(send({})).rejects.toThrow('has no value; use null for a tombstone')
      await expect(send({ value: '', partition: 5 })).rejects.toThrow('orders has partitions 0 to 0, not 5')
      await expect(send({ value: 'x'.repeat(2_000_000) })).rejects.toThrow('max.request.size')
    }))

  it('rejects a blocked send on abort, and all remaining sends on close', () =>
    play({ bufferMemory: 1_000, batchSize: 500 }, async ({ broker, producer }) => {
      broker.fault = () => 'stay-silent'
      const sends = numbered(10).map((value) => producer.send('orders', { value: value.padEnd(200, '.') }))
      const signal = AbortSignal.abort(new Error('not needed any more'))
      await expect(producer.send('orders', { value: 'z' }, { signal })).rejects.toThrow('not needed any more')
      await producer.close({ timeoutMs: 100 })
      const results = await Promise.allSettled(sends)
      expect(results.at(-1)).toMatchObject({ reason: { kind: 'closed' } })
      await expect(producer.send('orders', { value: '' })).rejects.toThrow('the producer was closed')
    }))
})

it('warns once that it ignores the field timestamp', () =>
  play({}, async ({ client, producer }) => {
    const warn = vi.spyOn(client.cluster.logger!, 'warn')
    const misnamed = { value: 'a', timestamp: 1000 }
    await producer.send('orders', { ...misnamed, timestampMs: 1000 })
    expect(warn).not.toHaveBeenCalled()
    await producer.send('orders', misnamed)
    await producer.send('orders', [misnamed])
    const problem = 'timestamp is not an option of a record; did you mean timestampMs?'
    expect(warn.mock.calls).toEqual([[{ problem }, 'ignoring an unknown option']])
  }))

it('warns of the field timestamp in the first call of produce, which waits for metadata', () =>
  play({}, async ({ client }) => {
    const warn = vi.spyOn(client.cluster.logger!, 'warn')
    const misnamed = { value: 'a', timestamp: 1000 }
    await Promise.allSettled([
      client.produce('orders', [{ value: 'a', partition: 99 }]),
      client.produce('orders', [misnamed]),
    ])
    expect(warn.mock.calls).toEqual([[{ problem: expect.stringContaining('timestampMs') }, expect.anything()]])
  }))

it.each(Array.from({ length: 12 }, (_, seed) => seed))(
  'finds invalid records that the broker does not name, and writes the others once and in order (seed %i)',
  (seed) =>
    play({ seed, batchSize: 300, retryBackoffMs: 5 }, async ({ broker, producer }) => {
      const random = new SeededRandom(seed)
      const isInvalid = (value: string) => value.endsWith('7')
      const faults: Fault[] = ['lose-answer', 'lose-request', 'lose-leadership']
      broker.fault = ({ values }) => {
        if (values.some(isInvalid)) return seed % 2 === 0 ? 'INVALID_TIMESTAMP' : 'RECORD_LIST_TOO_LARGE'
        return random.float() < 0.2 ? faults[random.integer(faults.length)] : undefined
      }
      const values = numbered(80).map((value) => value.padStart(40, '.'))
      const results = await Promise.allSettled(values.map((value) => producer.send('orders', { value })))
      expect(values.filter((_, index) => results[index]!.status === 'rejected')).toEqual(values.filter(isInvalid))
      expect(broker.logs).toEqual([values.filter((value) => !isInvalid(value))])
    }),
)

it.each([{}, { transactionalId: 'billing' }])('drops the sequences of many idle partitions, with %o', (options) =>
  play({ ...options, partitionCount: 1_001 }, async ({ broker, client, producer }) => {
    for (const value of numbered(3)) {
      const send = () => producer.send('orders', { value, partition: 0 })
      await ('transactionalId' in options ? producer.transaction(send) : send())
      await client.cluster.clock.sleep(15 * 60_000)
      if (value === 'v0' && 'transactionalId' in options) await producer.transaction(async () => undefined)
    }
    expect(broker.logs[0]).toEqual(numbered(3))
    expect(broker.arrived[1]!.baseSequence).toBe(0)
  }),
)

it('expires the parts of a split batch before later batches', () =>
  play({}, async ({ world, broker, producer }) => {
    let isSplitting = false
    broker.fault = ({ values }) => (isSplitting && values.length > 1 ? 'MESSAGE_TOO_LARGE' : 'NOT_ENOUGH_REPLICAS')
    const first = Promise.allSettled(numbered(2).map((value) => producer.send('orders', { value })))
    await world.sleep(DELIVERY_MS - 10_000)
    const later = producer.send('orders', { value: 'later' })
    isSplitting = true
    expect(await first).toMatchObject([{ reason: { kind: 'timeout' } }, { reason: { kind: 'timeout' } }])
    broker.fault = () => undefined
    expect(await later).toMatchObject({ offset: 0 })
  }))

it('flushes a batch only after all its parts are written (KAFKA-19479, KAFKA-8350)', () =>
  play({ lingerMs: 1_000 }, async ({ broker, producer }) => {
    broker.fault = ({ values }) => (values.length > 1 ? 'MESSAGE_TOO_LARGE' : undefined)
    const sends = numbered(50).map((value) => producer.send('orders', { value }))
    await producer.flush()
    expect(broker.logs[0]).toEqual(numbered(50))
    await Promise.all(sends)
  }))
