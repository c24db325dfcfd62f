// @module-tag sim
import { SimulatedBroker } from '@ottla/broker/testing'
import type { Client, ClientOptions, ConsumerOptions, ProducerOptions } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { describe, expect, it } from 'vitest'
import { play, readAll, type SentRequest, Stage } from './stage.ts'

const gapsOf = (requests: readonly SentRequest[]) =>
  requests.slice(1).map(({ atMs }, index) => atMs - requests[index]!.atMs)

async function elapsedMs({ world }: Stage, work: Promise<unknown>): Promise<number> {
  const startMs = world.nowMs
  await Promise.allSettled([work])
  return world.nowMs - startMs
}

const near = (ms: number) => expect.toSatisfy((value: number) => value >= ms * 0.75 && value <= ms * 1.3 + 20)

/** Creates a client that has already loaded the metadata of both topics. */
async function warm(stage: Stage, options: ClientOptions = {}): Promise<Client> {
  const client = stage.client(options)
  await client.cluster.refresh({ topics: ['a', 'b'] })
  return client
}

describe('client settings', () => {
  it("client.id appears in the description of the consumer's group", () =>
    play(async (stage, client) => {
      const consumer = stage.client({ clientId: 'shop' }).consumer({ groupId: 'g', topics: 'a' })
      await stage.until(async () => (await consumer.poll()) && consumer.assigned.length > 0)
      expect(await client.admin.groups.describe('g')).toMatchObject({ members: [{ clientId: 'shop' }] })
    }))

  it('request.timeout.ms times out a request, and is sent as the timeout of Produce requests', () =>
    play(async (stage) => {
      const client = await warm(stage, { requestTimeoutMs: 2_000 })
      await client.producer().send('a', { value: 'x' })
      expect(stage.sent('Produce')).toMatchObject([{ request: { timeoutMs: 2_000 } }])
      stage.broker.node.pause()
      expect(await elapsedMs(stage, client.cluster.refresh({ topics: ['c'] }))).toEqual(near(2_000))
      expect(stage.messages).toContain('a broker does not respond; reconnecting')
    }))

  it('retry.backoff.ms and retry.backoff.max.ms set the delays between retries', () =>
    play(async (stage) => {
      const client = await warm(stage, { retryBackoffMs: 1_000, retryBackoffMaxMs: 2_000, retryTimeoutMs: 6_500 })
      const attempts: SentRequest[] = []
      const missing = () => {
        attempts.push({ api: '', request: {}, atMs: stage.world.nowMs })
        return client.topic('missing')
      }
      await expect(client.retrying(missing)).rejects.toThrow('missing')
      expect(gapsOf(attempts).slice(0, 3)).toEqual([near(1_000), near(2_000), near(2_000)])
    }))

  it('reconnect.backoff.ms and reconnect.backoff.max.ms set the delays between connection attempts', () =>
    play(async (stage) => {
      const client = stage.client({ reconnectBackoffMs: 1_000, reconnectBackoffMaxMs: 2_000 })
      stage.broker.kill()
      const waits = []
      for (let count = 0; count < 4; count += 1) waits.push(await elapsedMs(stage, client.anyConnection()))
      expect(waits).toEqual([near(0), near(1_000), near(2_000), near(2_000)])
    }))

  it('socket.connection.setup.timeout.ms times out a connection attempt', () =>
    play(async (stage) => {
      stage.broker.crash()
      const client = stage.client({ socketConnectionSetupTimeoutMs: 700 })
      expect(await elapsedMs(stage, client.anyConnection())).toEqual(near(700))
    }))

  it.each([
    [2_000, false],
    [-1, true],
  ])('connections.max.idle.ms=%i decides whether an idle connection is closed', (connectionsMaxIdleMs, isOpen) =>
    play(async (stage) => {
      const connection = await stage.client({ connectionsMaxIdleMs, enableMetricsPush: false }).anyConnection()
      await stage.world.sleep(4_000)
      expect(connection.isOpen).toBe(isOpen)
    }),
  )

  it.each([true, false])(
    'enable.metrics.push=%s decides whether the client gets a client instance ID',
    (enableMetricsPush) =>
      play(async (stage) => {
        const client = await warm(stage, { enableMetricsPush })
        await stage.world.sleep(5_000)
        expect(client.clientInstanceId !== undefined).toBe(enableMetricsPush)
      }),
  )

  it.each(['client', 'consumer'])('metadata.max.age.ms of a %s limits the time to discover a new topic', (owner) =>
    play(async (stage, admin) => {
      const age = { metadataMaxAgeMs: 2_000 }
      const consumer = stage
        .client(owner === 'client' ? age : {})
        .consumer({ topics: /^[ac]$/, ...(owner === 'consumer' && age) })
      await consumer.poll()
      await admin.admin.createTopic({ name: 'c', partitions: 1 })
      expect(await stage.until(() => consumer.assigned.length === 2)).toBeLessThan(2_500)
    }),
  )
})

describe('producer settings', () => {
  const sendAll = async (client: Client, options: ProducerOptions, count: number, record: object = {}) => {
    const producer = client.producer(options)
    return Promise.all(Array.from({ length: count }, () => producer.send('b', { value: 'x'.repeat(400), ...record })))
  }

  it.each([
    ['all', -1, 0],
    ['1', 1, 0],
    ['0', 0, -1],
  ] as const)('acks=%s is sent to the broker and decides whether a send returns an offset', (acks, sent, offset) =>
    play(async (stage, client) => {
      expect(await sendAll(client, { acks }, 1)).toMatchObject([{ offset }])
      expect(stage.sent('Produce')).toMatchObject([{ request: { acks: sent } }])
    }),
  )

  it('linger.ms delays a small batch, and batch.size sends a full one', () =>
    play(async (stage) => {
      const producer = (await warm(stage)).producer({ lingerMs: 3_000, batchSize: 1_000 })
      expect(await elapsedMs(stage, producer.send('a', { value: 'x' }))).toEqual(near(3_000))
      const [first] = [1, 2, 3].map(() => producer.send('a', { value: 'x'.repeat(400) }))
      expect(await elapsedMs(stage, first!)).toBeLessThan(100)
    }))

  it('a send fails after max.block.ms if buffer.memory is full, and a buffered send fails after delivery.timeout.ms', () =>
    play(async (stage, client) => {
      const producer = client.producer({
        bufferMemory: 1_000,
        maxBlockMs: 1_500,
        requestTimeoutMs: 1_000,
        deliveryTimeoutMs: 4_000,
      })
      await producer.send('a', { value: 'x' })
      stage.broker.node.pause()
      const sends = [1, 2].map(() => producer.send('a', { value: 'x'.repeat(700) }))
      expect(await Promise.all(sends.map((send) => elapsedMs(stage, send)))).toEqual([near(4_000), near(1_500)])
      await expect(sends[1]).rejects.toThrow('buffer.memory')
    }))

  it('max.request.size rejects an oversized record and limits the size of requests', () =>
    play(async (stage, client) => {
      await expect(sendAll(client, { maxRequestSize: 300 }, 1)).rejects.toThrow('max.request.size')
      await sendAll(client, { maxRequestSize: 1_000 }, 8)
      expect(stage.sent('Produce').length).toBeGreaterThanOrEqual(4)
    }))

  it.each([0, 2])('retries=%i limits the attempts, and retry.backoff.ms sets the delay between them', (retries) =>
    play(async (stage, client) => {
      await client.admin.createTopic({ name: 'strict', partitions: 1 })
      const producer = client.producer({
        retries,
        requestTimeoutMs: 500,
        retryBackoffMs: 2_000,
        retryBackoffMaxMs: 2_000,
      })
      await producer.send('strict', { value: 'x' })
      stage.onSent = ({ api }) => {
        if (api !== 'Produce') return
        stage.broker.node.pause()
        stage.world.after(600, 'resume', () => stage.broker.node.resume())
      }
      await expect(producer.send('strict', { value: 'x' })).rejects.toMatchObject({ kind: 'timeout' })
      expect(gapsOf(stage.sent('Produce').slice(1))).toEqual(Array(retries).fill(near(2_400)))
    }),
  )

  it.each([1, 3])('max.in.flight.requests.per.connection=%i limits the Produce requests in flight', (count) =>
    play(async (stage, client) => {
      const producer = client.producer({ maxInFlightRequestsPerConnection: count, batchSize: 0, lingerMs: 0 })
      await producer.send('a', { value: 'x' })
      stage.broker.node.pause()
      const sends = [1, 2, 3, 4, 5].map(() => producer.send('a', { value: 'x'.repeat(400) }))
      await stage.world.sleep(1_000)
      expect(stage.sent('Produce')).toHaveLength(1 + count)
      stage.broker.node.resume()
      await Promise.all(sends)
    }),
  )

  it('enable.idempotence and compression.type set the producer ID and codec of stored batches', () =>
    play(async (_stage, client) => {
      const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
      for (const compressionType of codecs) {
        await client
          .producer({ compressionType, enableIdempotence: compressionType === 'none' })
          .send('a', { value: 'x' })
      }
      const origins = (await readAll(client, 'a')).map(({ origin }) => [origin!.compression, origin!.producerId >= 0])
      expect(origins).toEqual(codecs.map((codec) => [codec, codec === 'none']))
    }))

  it.each([
    ['gzip', 1, 9],
    ['zstd', -20, 19],
  ] as const)('compression.%s.level changes the compressed size', (codec, low, high) =>
    play(async (stage, client) => {
      const sizes: number[] = []
      stage.onSent = ({ api, request }) => {
        if (api === 'Produce') sizes.push([request.topicData[0].partitionData[0].records].flat()[0].length)
      }
      const value = Array.from(
        { length: 400 },
        (_, id) => `${(id * id) % 97} ${'order paid sent'.slice(id % 7, 15 - (id % 5))}`,
      ).join('')
      for (const level of [low, high]) {
        await client.producer({ compressionType: codec, [`compression.${codec}.level`]: level }).send('a', { value })
      }
      expect(sizes[1]).toBeLessThan(sizes[0]!)
    }),
  )

  it('compression.lz4.level is reported as having no effect', () =>
    play(async (stage, client) => {
      client.producer({ compressionType: 'lz4', compressionLz4Level: 17 })
      expect(stage.warnings).toMatchObject([{ fields: { setting: 'compression.lz4.level' } }])
    }))

  it.each([
    [false, 1],
    [true, 2],
  ])(
    'partitioner.ignore.keys=%s decides whether records with the same key go to one partition',
    (partitionerIgnoreKeys, partitionCount) =>
      play(async (_stage, client) => {
        const places = await sendAll(client, { partitionerIgnoreKeys, batchSize: 500 }, 40, { key: 'ann' })
        expect(new Set(places.map(({ partition }) => partition)).size).toBe(partitionCount)
      }),
  )

  it('transactional.id fences the previous producer, and transaction.timeout.ms reaches the broker', () =>
    play(async (stage, client) => {
      const [first, second] = [1, 2].map(() => client.producer({ transactionalId: 't', transactionTimeoutMs: 7_000 }))
      await first!.transaction(({ send }) => send('a', { value: 'x' }))
      await second!.begin()
      await expect(first!.transaction(({ send }) => send('a', { value: 'x' }))).rejects.toMatchObject({
        kind: 'fenced',
      })
      expect(stage.sent('InitProducerId')[0]).toMatchObject({ request: { transactionTimeoutMs: 7_000 } })
    }))

  it('metadata.max.idle.ms stops metadata refreshes for an unused topic', () =>
    play(async (stage) => {
      await stage.client({ metadataMaxAgeMs: 1_000 }).producer({ metadataMaxIdleMs: 5_000 }).send('a', { value: 'x' })
      await stage.world.sleep(9_000)
      const topicCounts = stage.sent('Metadata').map(({ request }) => request.topics?.length)
      expect([topicCounts.at(-7), topicCounts.at(-1)]).toEqual([1, 0])
    }))
})

describe('consumer settings', () => {
  async function join(stage: Stage, options: ConsumerOptions, client = stage.client()) {
    const consumer = client.consumer({ groupId: 'g', topics: 'a', autoOffsetReset: 'earliest', ...options })
    const offsets: number[] = []
    void consumer.run({ eachRecord: ({ offset }) => offsets.push(offset) })
    await stage.until(() => consumer.assigned.length > 0)
    await stage.world.sleep(3_000)
    return { consumer, offsets }
  }

  it('the settings of a classic group and of fetches reach the broker', () =>
    play(async (stage) => {
      await join(stage, {
        groupInstanceId: 'pod-1',
        partitionAssignmentStrategy: ['roundrobin'],
        sessionTimeoutMs: 11_000,
        heartbeatIntervalMs: 700,
        maxPollIntervalMs: 22_000,
        isolationLevel: 'read_committed',
        fetchMinBytes: 33,
        fetchMaxBytes: 44_000,
        fetchMaxWaitMs: 550,
        maxPartitionFetchBytes: 6_600,
        clientRack: 'east',
      })
      expect(stage.sent('JoinGroup')[0]!.request).toMatchObject({
        groupId: 'g',
        groupInstanceId: 'pod-1',
        protocols: [{ name: 'roundrobin' }],
        sessionTimeoutMs: 11_000,
        rebalanceTimeoutMs: 22_000,
      })
      expect(gapsOf(stage.sent('Heartbeat')).at(-1)).toEqual(near(700))
      expect(stage.sent('Fetch')[0]!.request).toMatchObject({
        isolationLevel: 1,
        minBytes: 33,
        maxBytes: 44_000,
        maxWaitMs: 550,
        rackId: 'east',
        topics: [{ partitions: [{ partitionMaxBytes: 6_600 }] }],
      })
    }))

  it('group.protocol and group.remote.assignor reach the broker', () =>
    play(async (stage) => {
      await join(stage, { groupProtocol: 'consumer', groupRemoteAssignor: 'range' })
      expect(stage.sent('ConsumerGroupHeartbeat')[0]!.request).toMatchObject({ serverAssignor: 'range' })
    }))

  it.each<ConsumerOptions>([
    { groupId: 'g', groupRemoteAssignor: 'range' },
    { groupId: 'g', groupProtocol: 'consumer', heartbeatIntervalMs: 100 },
    { groupId: 'g', sessionTimeoutMs: 2_000 },
    { enableAutoCommit: true },
  ])('warns about the combination %o', (options) =>
    play(async (stage, client) => {
      client.consumer(options)
      expect(stage.warnings).toHaveLength(1)
    }),
  )

  it('fetch.max.wait.ms may exceed request.timeout.ms', () =>
    play(async (stage) => {
      await join(stage, { fetchMaxWaitMs: 2_000 }, stage.client({ requestTimeoutMs: 1_000 }))
      expect([stage.messages, gapsOf(stage.sent('Fetch'))]).toEqual([[], [near(2_000)]])
    }))

  it('max.poll.records limits the records that a poll returns', () =>
    play(async (_stage, client) => {
      await client.produce('a', Array(5).fill({ value: 'x' }))
      expect(
        await client.consumer({ topics: 'a', autoOffsetReset: 'earliest', maxPollRecords: 2 }).poll(),
      ).toHaveLength(2)
    }))

  it.each([
    [true, 1_000, 1],
    [true, 60_000, 0],
    [false, 1_000, 0],
  ])(
    'enable.auto.commit=%s and auto.commit.interval.ms=%i decide when offsets are committed',
    (enableAutoCommit, autoCommitIntervalMs, count) =>
      play(async (stage, client) => {
        await client.produce('a', [{ value: 'x' }])
        const { consumer } = await join(stage, { enableAutoCommit, autoCommitIntervalMs })
        expect(stage.sent('OffsetCommit')).toHaveLength(count)
        await consumer.close()
        expect(stage.sent('OffsetCommit')).toHaveLength(enableAutoCommit ? 1 : 0)
      }),
  )

  it.each([
    ['earliest', [0, 1]],
    ['latest', []],
    ['by_duration:PT1M', [1]],
  ] as const)('auto.offset.reset=%s selects the offset at which a new group starts', (autoOffsetReset, expected) =>
    play(async (stage, client) => {
      await client.produce('a', [{ value: 'old', timestampMs: client.clock.now() - 120_000 }, { value: 'new' }])
      expect((await join(stage, { autoOffsetReset })).offsets).toEqual(expected)
    }),
  )

  it.each([true, false])(
    'allow.auto.create.topics=%s decides whether subscribing creates a missing topic',
    (allowAutoCreateTopics) =>
      play(async (_stage, client) => {
        await client.consumer({ topics: 'new', allowAutoCreateTopics }).poll()
        expect((await client.cluster.refresh({ topics: 'all' })).topic('new') !== undefined).toBe(allowAutoCreateTopics)
      }),
  )

  it.each([true, false])(
    'exclude.internal.topics=%s decides whether a pattern matches internal topics',
    (excludeInternalTopics) =>
      play(async (stage, client) => {
        await join(stage, {})
        const consumer = client.consumer({ topics: /^__consumer/, excludeInternalTopics })
        await consumer.poll()
        expect(consumer.assigned).toHaveLength(excludeInternalTopics ? 0 : 1)
      }),
  )

  it('default.api.timeout.ms times out calls to a broker that does not respond', () =>
    play(async (stage, client) => {
      const partition = { topic: 'a', partition: 0 }
      const consumer = client.consumer({ groupId: 'g', defaultApiTimeoutMs: 2_000 })
      await consumer.assign([partition])
      stage.broker.node.pause()
      const calls = [
        consumer.commit({ ...partition, offset: 0 }),
        consumer.committed(),
        consumer.position(partition),
        consumer.seek(partition, 'latest'),
        consumer.lag(),
      ]
      expect(await Promise.all(calls.map((call) => elapsedMs(stage, call)))).toEqual(calls.map(() => near(2_000)))
      for (const call of calls) await expect(call).rejects.toThrow('default.api.timeout.ms')
    }))
})

it.each([true, false])(
  'metadata.cluster.check.enable=%s decides whether a node of another cluster is used',
  async (isChecked) => {
    const world = new World(1)
    const other = await SimulatedBroker.prepare(world, { name: 'other' })
    const broker = await SimulatedBroker.prepare(world, {
      settings: { 'advertised.listeners': 'PLAINTEXT://other:9092' },
    })
    await world.run(async () => {
      await Promise.all([other.start(), broker.start()])
      const { cluster } = new Stage(world, broker).client({ metadataClusterCheckEnable: isChecked })
      const { clusterId } = await cluster.refresh({ topics: [] })
      if (isChecked)
        await expect(cluster.connection(1, 'produce')).rejects.toThrow(
          `other:9092 is not broker 1 of cluster ${clusterId}`,
        )
      await cluster.refresh({ topics: [] })
      expect((await cluster.refresh({ topics: [] })).clusterId === clusterId).toBe(isChecked)
    })
  },
)

it('commits offsets in a transaction although the cached id of their topic is outdated', () =>
  play(async (stage, { admin }) => {
    const producer = (await warm(stage)).producer({ transactionalId: 'tx' })
    await admin.topics.delete(['b'])
    await admin.createTopic({ name: 'b' })
    await producer.transaction((transaction) =>
      transaction.sendOffsets([{ topic: 'b', partition: 0, offset: 7 }], { groupId: 'g' }),
    )
    await stage.until(async () => (await admin.groups.committed('g'))[0]?.offset === 7)
    expect(new Set(stage.sent('TxnOffsetCommit').map(({ request }) => request.topics[0].topicId)).size).toBe(2)
  }))
