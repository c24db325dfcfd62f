// @module-tag sim
import {
  type Client,
  type ConsumedRecord,
  connect,
  headerAsString,
  json,
  TransientError,
  topic,
  valueAsString,
} from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { play, readAll, type Stage } from './stage.ts'

const onFailure = { deadLetterTopic: 'dead' }
const range = (count: number) => [...Array(count).keys()]
const idOf = (record: ConsumedRecord) => Number(valueAsString(record))
const sorted = (ids: number[]) => ids.toSorted((one, other) => one - other)
const write = (client: Client, count: number, first = 0) =>
  client.produce(
    'b',
    range(count).map((n) => ({ value: String(first + n), partition: n % 2 })),
  )
const committed = async (client: Client) =>
  (await client.admin.groups.committed('g')).reduce((sum, { offset }) => sum + offset, 0)
const readIds = async (client: Client, name: string) => (await readAll(client, name, 'read-committed')).map(idOf)
const shutdown = new Error('the insert failed', {
  cause: Object.assign(new Error('the database system is shutting down'), { severity: 'FATAL', code: '57P03' }),
})

function join(stage: Stage, options = {}) {
  const service = stage.client({ defaults: 'safe-v1' })
  return { service, consumer: service.consumer({ groupId: 'g', topics: ['b'], ...options }) }
}

/** A table that stores all records of a call or none. */
function createTable() {
  const table = {
    rows: [] as number[],
    sizes: [] as number[],
    errorOf: (_id: number): unknown => undefined,
    insert(records: ConsumedRecord[]) {
      table.sizes.push(records.length)
      for (const id of records.map(idOf)) if (table.errorOf(id)) throw table.errorOf(id)
      table.rows.push(...records.map(idOf))
    },
  }
  return table
}

describe('eachRecords', () => {
  it.each([{ maxRecords: 4 }, { maxBytes: 4 }])('forms batches across partitions by %j and by time', (limit) =>
    play(async (stage, client) => {
      const table = createTable()
      await write(client, 10)
      void join(stage).consumer.run({ batch: { ...limit, maxWaitMs: 15_000 }, eachRecords: table.insert })
      await stage.world.sleep(12_000)
      expect([table.sizes, await committed(client)]).toEqual([[4, 4], 8])
      await stage.world.sleep(12_000)
      expect([table.sizes, await committed(client)]).toEqual([[4, 4, 2], 10])
    }),
  )

  it.each(['close', 'signal', 'classic', 'consumer'])('flushes at a stop or rebalance: %s', (event) =>
    play(async (stage, client) => {
      const table = createTable()
      const stop = new AbortController()
      const options = { signal: stop.signal, groupProtocol: event === 'consumer' ? event : 'classic' }
      const handlers = { batch: { maxWaitMs: 600_000 }, eachRecords: table.insert }
      const { consumer } = join(stage, options)
      await write(client, 10)
      void consumer.run(handlers)
      await stage.world.sleep(10_000)
      if (event === 'close') await consumer.close()
      else if (event === 'signal') stop.abort()
      else void join(stage, options).consumer.run(handlers)
      await stage.until(async () => (await committed(client)) === 10)
      expect([table.sizes, stage.messages]).toEqual([[10], []])
    }),
  )

  it('sets aside only the bad records, with their cause, and counts them', () =>
    play(async (stage, client) => {
      const table = createTable()
      table.errorOf = (id) =>
        [7, 300].includes(id) && new Error('the insert failed', { cause: new RangeError('too long') })
      await write(client, 400)
      const { service, consumer } = join(stage)
      service.metrics()
      void consumer.run({ eachRecords: table.insert, onFailure })
      await stage.until(async () => (await committed(client)) === 400)
      const letters = await readAll(client, 'dead')
      expect(sorted(letters.map(idOf))).toEqual([7, 300])
      expect(headerAsString(letters[0]!, 'x-error')).toBe('Error: the insert failed; caused by RangeError: too long')
      for (const parity of [0, 1])
        expect(table.rows.filter((id) => id % 2 === parity)).toEqual(
          range(400).filter((id) => id % 2 === parity && !table.errorOf(id)),
        )
      expect(table.sizes.length).toBeLessThan(25)
      expect(service.prometheusMetrics()).toContain('kafka_consumer_handler_metrics_dead_letter_total{} 2\n')
      expect(service.prometheusMetrics()).toContain(`handler_metrics_call_total{} ${table.sizes.length}\n`)
      expect(stage.messages).toEqual([expect.stringContaining('splitting'), expect.stringContaining('dead letter')])
    }))

  it('stops exactly at a bad record without a dead letter topic, and continues there', () =>
    play(async (stage, client) => {
      const table = createTable()
      table.errorOf = (id) => id === 5 && new Error('too long')
      await write(client, 20)
      const { consumer } = join(stage)
      await expect(consumer.run({ eachRecords: table.insert })).rejects.toThrow('too long')
      expect(consumer.health()).toMatchObject({ status: 'stuck', reason: 'failed', needsRestart: true })
      table.errorOf = () => undefined
      void consumer.run({ eachRecords: table.insert })
      await stage.until(async () => (await committed(client)) === 20)
      expect(sorted(table.rows)).toEqual(range(20))
    }))

  it('gives records their type after a retry topic and after a replay into it', () =>
    play(async (stage, client) => {
      await client.admin.createTopic({ name: 'retry', partitions: 1 })
      await write(client, 3)
      const seen: unknown[] = []
      void join(stage, { topics: [topic('b', { value: json() })] }).consumer.run({
        onFailure: { ...onFailure, retryTopics: [{ topic: 'retry', delayMs: 20_000 }] },
        eachRecords(records) {
          if (records.some((one) => one.topic === 'b' && one.partition === 1)) throw new Error('not yet')
          seen.push(...records.map(({ value }) => value))
        },
      })
      await stage.world.sleep(15_000)
      await client.produce('retry', [{ value: '9' }])
      expect(seen).toEqual([0, 2])
      await stage.until(() => seen.length === 4)
      expect(seen).toEqual([0, 2, 1, 9])
    }))

  it('lets a handler await close', () =>
    play(async (stage, client) => {
      await write(client, 4)
      const { consumer } = join(stage)
      await consumer.run({ eachRecords: async () => void (await consumer.close()) })
      expect([await committed(client), stage.messages]).toEqual([0, []])
    }))
})

describe.each([
  ['eachRecords', (insert: (records: ConsumedRecord[]) => unknown) => ({ eachRecords: insert })],
  [
    'eachRecord',
    (insert: (records: ConsumedRecord[]) => unknown) => ({ eachRecord: (one: ConsumedRecord) => insert([one]) }),
  ],
])('%s with the safe defaults', (_, handlerOf) => {
  it('waits in its group through an outage that outlasts max.poll.interval.ms', () =>
    play(async (stage, client) => {
      const table = createTable()
      table.errorOf = () => shutdown
      await write(client, 40)
      const { consumer } = join(stage, { maxPollIntervalMs: 3_000 })
      void consumer.run({ ...handlerOf(table.insert), onFailure })
      await stage.world.sleep(60_000)
      expect(consumer.health()).toMatchObject({
        status: 'waiting',
        reason: 'outage',
        message: expect.stringContaining('shutting down'),
      })
      expect([stage.sent('LeaveGroup').length, await committed(client), stage.messages.length]).toEqual([0, 0, 6])
      table.errorOf = () => undefined
      await stage.until(async () => (await committed(client)) === 40)
      expect([sorted(table.rows), consumer.health().status]).toEqual([range(40), 'working'])
    }))

  it("lets a deploy pass during an outage that only the application's predicate knows", () =>
    play(async (stage, client) => {
      const table = createTable()
      table.errorOf = () => 503
      await write(client, 40)
      const options = {
        ...handlerOf(table.insert),
        onFailure: { ...onFailure, isTransient: (error: unknown) => error === 503 },
      }
      const [first, second] = [join(stage).consumer, join(stage).consumer]
      const running = first.run(options)
      await stage.until(() => first.health().reason === 'outage')
      void second.run(options)
      await stage.until(() => [first, second].every((one) => one.health().reason === 'outage'))
      await Promise.all([first.close(), running])
      table.errorOf = () => undefined
      await stage.until(async () => (await committed(client)) === 40)
      expect([sorted(table.rows), [...new Set(stage.messages)]]).toEqual([range(40), ['waiting for an outage to end']])
    }))

  it.each(['handler', 'deserializer'])('pauses after 25 consecutive dead letters of the %s, and heals', (part) =>
    play(async (stage, client) => {
      const table = createTable()
      let isBroken = true
      table.errorOf = () => isBroken && new Error('no such table')
      const deserialize = (bytes: Uint8Array) => (isBroken && part === 'deserializer' ? JSON.parse('{') : bytes)
      await write(client, 100)
      const { consumer } = join(stage, { value: { deserialize } })
      void consumer.run({ ...handlerOf(table.insert), onFailure })
      for (const count of [25, 50]) {
        consumer.resume()
        await stage.world.sleep(20_000)
        expect(consumer.health()).toMatchObject({ status: 'stuck', reason: 'dead-letter-limit', needsRestart: false })
        expect(await readIds(client, 'dead')).toHaveLength(count)
      }
      isBroken = false
      await stage.until(async () => (await committed(client)) === 100)
      expect([table.rows.length, consumer.health().status]).toEqual([50, 'working'])
      expect(sorted([...table.rows, ...(await readIds(client, 'dead'))])).toEqual(range(100))
    }),
  )

  it('does not count undecodable records as consecutive if good ones are between them', () =>
    play(async (stage, client) => {
      await client.produce(
        'b',
        range(80).map((n) => ({ value: n % 2 ? '{' : '1', partition: 0 })),
      )
      void join(stage, { value: json() }).consumer.run({ ...handlerOf(() => undefined), onFailure })
      await stage.until(async () => (await committed(client)) === 80)
      expect(stage.messages).toEqual(['sent a record to the dead letter topic'])
    }))

  it('reports a slow and then a hung handler, while isReady stays true', () =>
    play(async (stage, client) => {
      await write(client, 1)
      const { service, consumer } = join(stage, { maxPollIntervalMs: 40_000 })
      const delays = [70_000]
      void consumer.run(handlerOf(() => stage.world.sleep(delays.pop() ?? 0)))
      for (const reason of ['slow-handler', 'hung-handler', undefined]) {
        await stage.world.sleep(30_000)
        expect([(await service.health()).reason, await service.isReady()]).toEqual([reason, true])
      }
    }))
})

it('waits for a broker at the start and later, and reports that', () =>
  play(async (stage, client) => {
    await stage.broker.stop()
    const connecting = connect({ ...stage.options, defaults: 'safe-v1' })
    await stage.world.sleep(60_000)
    await stage.broker.start()
    const service = await connecting
    const consumer = service.consumer({ groupId: 'g', topics: ['b'] })
    void consumer.run({ eachRecords() {} })
    await stage.until(() => consumer.health().status === 'working')
    await stage.broker.stop()
    await stage.world.sleep(25_000)
    expect([consumer.health().reason, (await service.health()).reason]).toEqual(['broker', 'broker'])
    await stage.broker.start()
    await write(client, 2)
    await stage.until(async () => (await committed(client)) === 2)
    expect((await service.health()).status).toBe('working')
  }))

it('passes a slow eachBatch nearly all records that have arrived since its last turn', () =>
  play(async (stage, client) => {
    const behind: number[] = []
    let end = 0
    void join(stage).consumer.run({
      eachBatch({ nextOffset }) {
        behind.push(end - nextOffset)
        return stage.world.sleep(1_000)
      },
    })
    for (; end < 200; end += 1) await Promise.all([write(client, 2), stage.world.sleep(100)])
    // 20 records arrive in each partition between two of its turns.
    expect([behind.length > 15, behind.filter((count) => count > 8)]).toEqual([true, []])
  }))

it('takes other defaults from the client, and lets explicit options win', () =>
  play(async (stage, client) => {
    await write(client, 2)
    const { service, consumer } = join(stage, { autoOffsetReset: 'latest' })
    expect(await consumer.poll({ timeoutMs: 5_000 })).toEqual([])
    expect(stage.sent('Fetch').at(-1)?.request.isolationLevel).toBe(1)
    const send = (owner: Client, options = {}) =>
      owner.producer().send(topic('a', { value: json(options) }), { value: Number.NaN })
    await expect(send(service)).rejects.toThrow('cannot hold NaN')
    await expect(send(client, { defaults: 'safe-v1' })).rejects.toThrow('cannot hold NaN')
    await Promise.all([send(client), send(service, { strict: false })])
    await expect(connect({ ...stage.options, defaults: 'safe' as never })).rejects.toThrow('compatible, safe-v1')
  }))

it('warns a program without the safe defaults of the dead letters of an outage', () =>
  play(async (stage, client) => {
    await write(client, 30)
    const eachRecord = () => Promise.reject(new TransientError('down'))
    void client.consumer({ groupId: 'g', topics: ['b'], autoOffsetReset: 'earliest' }).run({ eachRecord, onFailure })
    await stage.until(async () => (await committed(client)) === 30)
    expect(stage.messages).toEqual(['sent a record to the dead letter topic'])
  }))

it.each([
  ['TxnOffsetCommit', 10_000],
  ['EndTxn', 10_000],
  ['Produce', 360_000],
  ['EndTxn', 360_000],
])('writes each output once if the broker stops at %s for %i ms', (api, outageMs) =>
  play(async (stage, client) => {
    await write(client, 4)
    const { service, consumer } = join(stage)
    let stopping: Promise<unknown> | undefined
    const running = consumer.run({
      producer: service.producer({ transactionalId: 't', maxBlockMs: 2_000 }),
      onFailure,
      eachRecord({ value }, transaction) {
        stage.onSent = (sent) => {
          if (sent.api === api) stopping ??= stage.world.sleep(1).then(() => stage.broker.stop())
        }
        return transaction.send('a', { value })
      },
    })
    await stage.until(() => stopping !== undefined)
    await Promise.all([stopping, stage.world.sleep(outageMs)])
    await stage.broker.start()
    await write(client, 2, 4)
    await stage.until(async () => (await committed(client)) === 6, 120_000)
    await Promise.all([consumer.close(), running])
    expect(sorted(await readIds(client, 'a'))).toEqual(range(6))
  }),
)

it('reports a missing topic until it exists', () =>
  play(async (stage, client) => {
    const { consumer } = join(stage, { topics: ['late'], allowAutoCreateTopics: false })
    void consumer.run({ eachRecords() {} })
    await stage.until(() => consumer.health().reason === 'topic')
    await client.admin.createTopic({ name: 'late', partitions: 1 })
    await stage.until(() => consumer.health().status === 'working' && consumer.assigned.length === 1, 30_000)
  }))

it('resolves a transactional run whose client closes during a commit of offsets alone', () =>
  play(async (stage) => {
    const { service, consumer } = join(stage)
    stage.onSent = ({ api }) => void (api === 'InitProducerId' && service.close({ timeoutMs: 0 }))
    await expect(
      consumer.run({ producer: service.producer({ transactionalId: 't' }), eachRecord() {} }),
    ).resolves.toBeUndefined()
  }))

it('skips a record that waits for an outage after a seek', () =>
  play(async (stage, client) => {
    const table = createTable()
    table.errorOf = (id) => id === 0 && shutdown
    await write(client, 4)
    const { consumer } = join(stage)
    void consumer.run({ eachRecords: table.insert })
    await stage.until(() => consumer.health().reason === 'outage')
    await consumer.seek({ topic: 'b', partition: 0 }, 1)
    await stage.until(async () => (await committed(client)) === 4)
    expect(sorted(table.rows)).toEqual([1, 2, 3])
  }))

it('ends a transactional run whose producer is fenced, without a dead letter', () =>
  play(async (stage, client) => {
    await write(client, 1)
    const { service, consumer } = join(stage)
    const producer = service.producer({ transactionalId: 't' })
    const eachRecord = () => client.producer({ transactionalId: 't' }).begin()
    await expect(consumer.run({ producer, eachRecord, onFailure })).rejects.toMatchObject({ kind: 'fenced' })
    await consumer.close()
    expect([await committed(client), stage.sent('Produce').length]).toEqual([0, 1])
  }))

it.each(range(9))('loses nothing through random events, and repeats nothing in transactions, with seed %i', (seed) =>
  play(async (stage, client) => {
    const pick = (count: number) => Math.floor(client.random.float() * count)
    const mode = (['transactions', 'batches', 'keys'] as const)[seed % 3]
    const protocol = [{}, { groupProtocol: 'consumer' }, { partitionAssignmentStrategy: ['cooperative-sticky'] }][
      Math.floor(seed / 3) % 3
    ]
    const table = createTable()
    const isBad = (id: number) => id % 17 === 3
    let isDown = false
    let count = 0
    table.errorOf = (id) => (isDown ? shutdown : isBad(id) && new Error('too long'))
    const insert = (records: ConsumedRecord[]) => stage.world.sleep(pick(300)).then(() => table.insert(records))
    const members: Client[] = []
    const runs: Promise<void>[] = []
    const start = () => {
      const { service, consumer } = join(stage, protocol)
      const batch = { maxRecords: 1 + pick(12), maxWaitMs: pick(3_000) }
      members.push(service)
      if (mode === 'keys')
        return consumer.run({ by: 'key', concurrency: 3, eachRecord: (one) => insert([one]), onFailure })
      if (mode === 'batches') return consumer.run({ batch, concurrency: 2, eachRecords: insert, onFailure })
      return consumer.run({
        batch,
        onFailure,
        producer: service.producer({ transactionalId: `t${runs.length}`, maxBlockMs: 2_000 }),
        async eachRecords(records, transaction) {
          await transaction.send(
            'a',
            records.map(({ value }) => ({ value })),
          )
          await insert(records)
        },
      })
    }
    const produce = () =>
      client.produce(
        'b',
        range(1 + pick(12)).map(() => ({ key: `customer-${pick(6)}`, value: String(count++) })),
      )
    const deploy = () => (members.length > 1 ? members.shift()!.close() : runs.push(start()))
    const toggle = () => {
      isDown = !isDown
    }
    const restart = async () => {
      await stage.broker.stop()
      await stage.world.sleep(pick(6_000))
      await stage.broker.start()
    }
    const events = [produce, produce, produce, produce, deploy, deploy, toggle, restart]
    await deploy()
    for (let step = 0; step < 40; step += 1) {
      await events[pick(events.length)]!()
      await stage.world.sleep(pick(2_000))
    }
    isDown = false
    await stage.world.sleep(10_000)
    await stage.until(async () => (await committed(client)) === count, 120_000)
    await Promise.all([...members.map((one) => one.close()), ...runs])
    const dead = await readIds(client, 'dead')
    const results =
      mode === 'transactions' ? [await readIds(client, 'a'), dead] : [[...new Set(table.rows)], [...new Set(dead)]]
    expect(results.map(sorted)).toEqual([range(count).filter((id) => !isBad(id)), range(count).filter(isBad)])
  }, seed),
)

it('reports an outage after a rebalance, while the next call waits for its timeout', () =>
  play(async (stage, client) => {
    let isDown = true
    const eachRecords = async () => {
      await stage.world.sleep(15_000)
      if (isDown) throw shutdown
    }
    await write(client, 10)
    const { consumer } = join(stage)
    void consumer.run({ eachRecords })
    await stage.until(() => consumer.health().reason === 'outage')
    void join(stage).consumer.run({ eachRecords })
    await stage.until(() => consumer.assigned.length === 1)
    await stage.world.sleep(8_000)
    expect(consumer.health()).toMatchObject({ reason: 'outage', message: expect.stringContaining('shutting down') })
    isDown = false
    await stage.until(async () => (await committed(client)) === 10)
    expect(consumer.health().status).toBe('working')
  }))

it.each(
  ['Produce', 'TxnOffsetCommit', 'EndTxn'].flatMap(
    (api) =>
      [
        [api, 0],
        [api, 1],
        [api, 5],
      ] as const,
  ),
)(
  'writes each output once if it is cut off at %s, %i ms after the request, until its transaction has expired',
  (api, delayMs) =>
    play(async (stage, client) => {
      await write(client, 4)
      const { service, consumer } = join(stage)
      let cutting: Promise<unknown> | undefined
      const running = consumer.run({
        producer: service.producer({ transactionalId: 't' }),
        onFailure,
        eachRecord({ value }, transaction) {
          stage.onSent = (sent) => {
            if (sent.api === api) cutting ??= stage.world.sleep(delayMs).then(() => stage.cutOff(2, 100_000))
          }
          return transaction.send('a', { value })
        },
      })
      await stage.until(() => cutting !== undefined)
      await Promise.race([running, cutting])
      await write(client, 2, 4)
      await Promise.race([running, stage.until(async () => (await committed(client)) === 6, 120_000)])
      expect(sorted(await readIds(client, 'a'))).toEqual(range(6))
    }),
)

it('halves a batch whose handler outlasts the timeout of its transaction', () =>
  play(async (stage, client) => {
    await write(client, 4)
    const { service, consumer } = join(stage)
    const running = consumer.run({
      producer: service.producer({ transactionalId: 't' }),
      onFailure,
      async eachRecord({ value }, transaction) {
        await transaction.send('a', { value })
        await stage.world.sleep(25_000)
      },
    })
    await Promise.race([running, stage.world.sleep(300_000)])
    expect([sorted(await readIds(client, 'a')), await committed(client)]).toEqual([range(4), 4])
  }))
