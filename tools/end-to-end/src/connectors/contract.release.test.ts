/** The contract of all sinks: the copy equals the source, or a task stops and names a remedy that works. */
import { type Client, connect, succeeded } from '@ottla/client'
import { findMongodb, findPostgres } from '@ottla/connect-databases/testing'
import { temporaryDirectory } from '@ottla/platform/testing'
import { BrokerProcess, ConnectProcess, hasTableReaders, ottla, ottlaConnect, type TaskState } from '@ottla/rig'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { DESTINATIONS, type Destination, type Row, readValues } from './destinations.ts'

const WITHIN = { timeout: 180_000, interval: 2000 }
const IDS = Array.from({ length: 24 }, (_, id) => `k${id}`)
const cleanups: (() => unknown)[] = []
const destinations = new Map<string, Destination>()
let client: Client
let worker: ConnectProcess

const summarize = (rows: Iterable<Row>) =>
  Array.from(rows, ({ id, version, note }) => `${id} ${version} ${note?.length ?? 0}`).sort()

function encode(payload: Row) {
  const fields = Object.keys(payload).map((field) => ({ field, type: 'string', optional: true }))
  return { key: payload.id, value: JSON.stringify({ schema: { type: 'struct', fields }, payload }) }
}

/** One topic, which a connector copies to each destination. */
class Trial {
  readonly #topic: string
  readonly #log: Row[] = []
  readonly #latest = new Map<string, Row>()

  constructor(topic: string) {
    this.#topic = topic
  }

  async createTopic(partitions: number): Promise<this> {
    succeeded(await client.admin.topics.create([{ name: this.#topic, partitions }]))
    return this
  }

  async write(
    version: string,
    { ids = IDS, note, partition }: { ids?: string[]; note?: string; partition?: number } = {},
  ) {
    const rows = ids.map((id) => ({ id, version, ...(note && { note }) }))
    await client.admin.topics.metadata([this.#topic])
    await using producer = client.producer({ 'max.request.size': 4_000_000 })
    await producer.send(
      this.#topic,
      rows.map((row) => ({ ...encode(row), partition })),
    )
    for (const row of rows) {
      this.#log.push(row)
      this.#latest.set(row.id, row)
    }
  }

  async remove(ids: readonly string[]): Promise<void> {
    await client.produce(
      this.#topic,
      ids.map((key) => ({ key, value: null })),
    )
    for (const id of ids) this.#latest.delete(id)
  }

  async start(settings = {}): Promise<void> {
    for (const name of destinations.keys()) {
      await this.configure(name, settings)
      onTestFinished(
        () => worker.until('a deletion', () => worker.request(`DELETE /connectors/${this.#topic}-${name}`)),
        600_000,
      )
    }
  }

  configure(name: string, settings: object): Promise<void> {
    return worker.put(`${this.#topic}-${name}`, {
      topics: this.#topic,
      'value.converter': 'JsonConverter',
      'consumer.override.isolation.level': 'read_committed',
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'dead',
      ...destinations.get(name)!.settings(this.#topic),
      ...settings,
    })
  }

  async traceOf(name: string): Promise<string> {
    const { tasks } = await worker.request<{ tasks: TaskState[] }>(`GET /connectors/${this.#topic}-${name}/status`)
    return tasks.map(({ trace }) => trace ?? '').join('')
  }

  /** Waits until each sink has committed the whole topic, because a late record could still spoil an equal copy. */
  async expectCopies(): Promise<void> {
    const topic = this.#topic
    const [described] = await client.admin.topics.metadata([topic])
    const ends = await client.admin.partitions.offsetsAt(
      described!.partitions.map((_, partition) => ({ topic, partition })),
      'latest',
    )
    const checks = Array.from(destinations, ([name, { isLog, read }]) => {
      const readCopy = async () => {
        const offsets = isLog ? [] : await client.admin.groups.committed(`connect-${topic}-${name}`)
        if (!isLog && offsets.filter(({ partition, offset }) => offset === ends[partition]).length < ends.length)
          return `behind: ${await this.traceOf(name)}`
        const rows = summarize(await read(topic))
        return isLog ? [...new Set(rows)] : rows
      }
      return expect
        .poll(readCopy, { ...WITHIN, message: name })
        .toEqual(summarize(isLog ? this.#log : this.#latest.values()))
    })
    await Promise.all(checks)
    expect(await readValues(client, 'dead')).toEqual([])
  }
}

const isMissing = findMongodb() === undefined || findPostgres() === undefined || !hasTableReaders()

describe.skipIf(isMissing)(
  'every copy equals its topic (needs MongoDB, PostgreSQL and DuckDB)',
  { timeout: 900_000 },
  () => {
    beforeAll(async () => {
      const folder = temporaryDirectory((remove) => cleanups.push(remove))
      const broker = await BrokerProcess.launch(ottla(), {
        settings: {
          'group.initial.rebalance.delay.ms': '0',
          'offsets.topic.num.partitions': '1',
          'transaction.state.log.num.partitions': '1',
          'auto.create.topics.enable': 'false',
          'message.max.bytes': '4000000',
        },
      })
      const { bootstrap } = broker
      client = await connect({ bootstrapServers: bootstrap })
      const settings = { 'offset.flush.interval.ms': '1000', 'offset.storage.partitions': '1' }
      worker = await ConnectProcess.prepare(ottlaConnect(), { bootstrap, groupId: 'contract', folder, settings })
      cleanups.push(
        () => broker.dispose(),
        () => client.close(),
      )
      const starts = Object.entries(DESTINATIONS).map(async ([name, start]) =>
        destinations.set(name, await start({ folder, bootstrap, client })),
      )
      await Promise.all([worker.start(), ...starts])
    }, 900_000)
    afterAll(async () => {
      await worker?.end('SIGKILL')
      for (const destination of destinations.values()) await destination.stop()
      for (const cleanup of cleanups.reverse()) await cleanup()
    }, 600_000)

    test('after partitions were added, in a backlog and while two tasks run', async () => {
      const trial = await new Trial('grown').createTopic(2)
      for (const count of [3, 4]) {
        await trial.write(`before-${count}`)
        succeeded(await client.admin.topics.createPartitions([{ topic: 'grown', count }]))
        await trial.write(`after-${count}`)
        await trial.remove(IDS.slice(0, 8))
        if (count === 3) await trial.start({ 'tasks.max': '2' })
        await trial.expectCopies()
      }
    })

    test('after another partitioner, an aborted transaction, a large record, and fields that come and go', async () => {
      const trial = await new Trial('mixed').createTopic(2)
      await trial.write('first', { partition: 1 })
      await using producer = client.producer({ transactionalId: 'shop' })
      await producer.begin()
      await producer.send('mixed', encode({ id: 'lost', version: 'aborted' }))
      await producer.abort()
      await trial.write('large', { ids: ['large'], note: 'note '.repeat(300_000), partition: 1 })
      await trial.write('second', { partition: 0 })
      await trial.start()
      await trial.expectCopies()
    })

    test('after the topic was re-created', async () => {
      const trial = await new Trial('again').createTopic(1)
      await trial.write('old')
      await trial.start()
      await trial.expectCopies()
      succeeded(await client.admin.topics.delete(['again']))
      await trial.createTopic(1)
      await trial.write('new', { ids: ['a', 'b', ...IDS.slice(1).reverse()] })
      await expect.poll(() => trial.traceOf('table'), WITHIN).toContain('tables.on.gap=continue')
      await trial.configure('table', { 'tables.on.gap': 'continue' })
      await trial.expectCopies()
    })

    test('after the destination was read-only, throttled or hung', async () => {
      const trial = await new Trial('blocked').createTopic(1)
      await trial.write('before')
      await trial.start()
      await trial.expectCopies()
      const blocked = [...destinations].filter(([, { block }]) => block !== undefined)
      for (const [, { block }] of blocked) await block!(true, 'blocked')
      await trial.write('during')
      for (const [name] of blocked)
        await expect.poll(() => trial.traceOf(name), { ...WITHIN, message: name }).not.toBe('')
      for (const [name, { block }] of blocked) {
        await block!(false, 'blocked')
        await worker.request(`POST /connectors/blocked-${name}/restart?includeTasks=true&onlyFailed=true`)
      }
      await trial.expectCopies()
    })
  },
)
