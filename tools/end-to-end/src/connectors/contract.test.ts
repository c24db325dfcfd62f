// @module-tag release

/** The contract of all sinks: the copy equals the source, or a task stops and names a remedy that works. */
import { join } from 'node:path'
import { type Client, connect, succeeded } from '@ottla/client'
import { findMongodb, findPostgres } from '@ottla/connect-databases/testing'
import { temporaryDirectory } from '@ottla/platform/testing'
import {
  BrokerProcess,
  ConnectProcess,
  freePorts,
  hasTableReaders,
  ottla,
  ottlaConnect,
  type TaskState,
} from '@ottla/rig'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { runOttla } from '../command-line/documented.ts'
import { DESTINATIONS, type Destination, type Row, readValues } from './destinations.ts'
import { TlsFront } from './tls-front.ts'

const WITHIN = { timeout: 180_000, interval: 2000 }
const IDS = Array.from({ length: 24 }, (_, id) => `k${id}`)
const cleanups: (() => unknown)[] = []
const destinations = new Map<string, Destination>()
let client: Client
let worker: ConnectProcess
let folder: string
let bootstrap: string
/** The broker's listener with TLS and logins. */
let secured: { readonly front: TlsFront; readonly address: string }

async function startCluster(settings = {}, ports?: number[]) {
  const broker = await BrokerProcess.launch(ottla(), {
    ...(ports && { ports }),
    settings: {
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'auto.create.topics.enable': 'false',
      'message.max.bytes': '4000000',
      'remote.log.storage.url': join(folder, 'cold'),
      'remote.log.manager.task.interval.ms': '500',
      ...settings,
    },
  })
  const started = { bootstrap: broker.bootstrap, client: await connect({ bootstrapServers: broker.bootstrap }) }
  cleanups.push(
    () => broker.dispose(),
    () => started.client.close(),
  )
  return started
}

/** Returns client settings for the topic's cluster, under the names that sinks and MirrorMaker use. */
const ofSource = (settings: object) =>
  Object.fromEntries(
    Object.entries(settings).flatMap(([name, value]) =>
      ['consumer.override', 'source.cluster'].map((prefix) => [`${prefix}.${name}`, value]),
    ),
  )
const having = (hook: keyof Destination) => [...destinations].filter(([, destination]) => hook in destination)

const summarize = (rows: Iterable<Row>) =>
  Array.from(
    rows,
    ({ id, version, note, amount, amount_double }) =>
      `${id} ${version} ${note?.length ?? 0} ${amount ?? amount_double ?? ''}`,
  ).sort()

function encode(payload: Row) {
  const typeOf = (value: unknown) =>
    typeof value === 'string' ? 'string' : Number.isInteger(value) ? 'int64' : 'double'
  const fields = Object.entries(payload).map(([field, value]) => ({ field, type: typeOf(value), optional: true }))
  return { key: payload.id, value: JSON.stringify({ schema: { type: 'struct', fields }, payload }) }
}

/** One topic, which a connector copies to each destination. */
class Trial {
  /** The client of the cluster that has the topic. */
  source = client
  readonly #topic: string
  readonly #log: Row[] = []
  readonly #latest = new Map<string, Row>()

  constructor(topic: string) {
    this.#topic = topic
  }

  async createTopic(partitions: number, configs = {}): Promise<this> {
    succeeded(await client.admin.topics.create([{ name: this.#topic, partitions, configs }]))
    return this
  }

  async write(
    version: string,
    { ids = IDS, partition, ...fields }: { ids?: string[]; note?: string; amount?: number; partition?: number } = {},
  ) {
    const rows = ids.map((id) => ({ id, version, ...fields }))
    await this.source.admin.topics.metadata([this.#topic])
    await using producer = this.source.producer({ 'max.request.size': 4_000_000 })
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

  async expectTrace(name: string, pattern: string | RegExp): Promise<void> {
    await expect.poll(() => this.traceOf(name), { ...WITHIN, message: name }).toMatch(pattern)
  }

  async command(method: string, action: string): Promise<void> {
    for (const name of destinations.keys())
      await worker.until(action, () =>
        worker.request(`${method} /connectors/${this.#topic}-${name}/${action}`).then(() => true),
      )
  }

  async stop(): Promise<void> {
    await this.command('PUT', 'stop')
    for (const name of destinations.keys())
      await expect
        .poll(() => worker.request(`GET /connectors/${this.#topic}-${name}/status`), WITHIN)
        .toMatchObject({ tasks: [] })
  }

  /** Writes during a fault that these sinks must name, and restarts them after its repair. */
  async outlast(names: Iterable<string>, cause: RegExp, repair: () => unknown): Promise<void> {
    try {
      await this.write(`during-${this.#log.length}`)
      for (const name of names) await this.expectTrace(name, cause)
    } finally {
      await repair()
    }
    await this.command('POST', 'restart?includeTasks=true')
    await this.expectCopies()
  }

  /** Waits until each sink has committed the whole topic, because a late record could still spoil an equal copy. */
  async expectCopies({ isExact = false } = {}): Promise<void> {
    const topic = this.#topic
    const [described] = await this.source.admin.topics.metadata([topic])
    const ends = await this.source.admin.partitions.offsetsAt(
      described!.partitions.map((_, partition) => ({ topic, partition })),
      'latest',
    )
    const checks = Array.from(destinations, ([name, { isLog, read }]) => {
      const readCopy = async () => {
        const offsets = isLog ? [] : await this.source.admin.groups.committed(`connect-${topic}-${name}`)
        if (!isLog && offsets.filter(({ partition, offset }) => offset === ends[partition]).length < ends.length)
          return `behind: ${await this.traceOf(name)}`
        const rows = summarize(await read(topic))
        return isLog && !isExact ? [...new Set(rows)] : rows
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
      folder = temporaryDirectory((remove) => cleanups.push(remove))
      const ports = await freePorts(2)
      const front = new TlsFront(join(folder, 'kafka.pem'))
      secured = { front, address: await front.add(ports[1]!) }
      cleanups.push(() => front.stop())
      const security = {
        listeners: `PLAINTEXT://127.0.0.1:${ports[0]},SASL_PLAINTEXT://127.0.0.1:${ports[1]}`,
        'advertised.listeners': `PLAINTEXT://127.0.0.1:${ports[0]},SASL_PLAINTEXT://${secured.address}`,
        'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'allow.everyone.if.no.acl.found': 'true',
      }
      ;({ bootstrap, client } = await startCluster(security, ports))
      const settings = { 'offset.flush.interval.ms': '1000', 'offset.storage.partitions': '1' }
      worker = await ConnectProcess.prepare(ottlaConnect(), { bootstrap, groupId: 'contract', folder, settings })
      const starts = Object.entries(DESTINATIONS).map(async ([name, start]) =>
        destinations.set(name, await start({ folder, bootstrap, client })),
      )
      await Promise.all([worker.start(), ...starts])
      for (const [, { lockOut }] of having('lockOut')) await lockOut!(false)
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

    test('after a field was retyped', async () => {
      const trial = await new Trial('retyped').createTopic(1)
      const strict = { 'errors.tolerance': 'none', 'errors.deadletterqueue.topic.name': '' }
      await trial.write('integer', { amount: 7 })
      await trial.start(strict)
      await trial.expectCopies()
      await trial.write('fraction', { ids: IDS.slice(8), amount: 0.5 })
      for (const [name, { widening }] of having('widening')) {
        await trial.expectTrace(name, widening!.advice)
        await trial.configure(name, { ...strict, ...(await widening!.apply('retyped')) })
      }
      await trial.command('POST', 'restart?includeTasks=true&onlyFailed=true')
      await trial.expectCopies()
    })

    test.each(['linked', 'restored'])('after the topic was %s into another cluster', async (topic) => {
      const trial = await new Trial(topic).createTopic(1, { 'remote.storage.enable': 'true', 'segment.ms': '1000' })
      await trial.write('first')
      await trial.start()
      const target = await startCluster()
      const { links, groups, partitions } = target.client.admin
      await trial.expectCopies()
      await expect
        .poll(() => client.admin.partitions.offsetAt({ topic, partition: 0 }, 'latest-tiered'), WITHIN)
        .toBe(IDS.length - 1)
      // Even an idle partition is copied to the store after segment.ms.
      const changes = [{ name: 'segment.ms', operation: 'set', value: '86400000' }] as const
      succeeded(await client.admin.configs.alter([{ resource: { type: 'topic', name: topic }, changes }]))
      // These records stay in the active segment, so a restore loses them, and new ones get their offsets.
      await trial.write('second')
      await trial.expectCopies()
      await trial.stop()
      if (topic === 'linked') {
        await links.create({ name: 'old', source: bootstrap, topics: [topic] })
        await links.promote('old')
      } else {
        await worker.until('the restore', () =>
          runOttla(['tiered', 'restore', topic, '--url', join(folder, 'cold'), '-b', target.bootstrap]),
        )
        expect(await partitions.offsetAt({ topic, partition: 0 }, 'latest')).toBe(IDS.length)
        for (const name of destinations.keys())
          await groups.commit(`connect-${topic}-${name}`, [{ topic, partition: 0, offset: IDS.length }])
      }
      trial.source = target.client
      await trial.write('third', { ids: ['a', 'b', ...IDS.slice(1).reverse()] })
      for (const name of destinations.keys())
        await trial.configure(name, ofSource({ 'bootstrap.servers': target.bootstrap }))
      await trial.command('PUT', 'resume')
      await trial.expectCopies({ isExact: true })
    })

    test('after the destination rejected the login, and replaced its certificate', async () => {
      const trial = await new Trial('locked').createTopic(1)
      const front = new TlsFront(join(folder, 'destinations.pem'))
      cleanups.push(() => front.stop())
      await trial.start()
      for (const [name, { secure }] of having('secure')) await trial.configure(name, await secure!(front, 'locked'))
      await trial.write('before')
      await trial.expectCopies()
      const lockOut = (isLocked: boolean) => Promise.all(having('lockOut').map(([, one]) => one.lockOut!(isLocked)))
      await lockOut(true)
      await trial.outlast(new Map(having('lockOut')).keys(), /password|403/, () => lockOut(false))
      front.replace()
      await trial.outlast(new Map(having('secure')).keys(), /certificate/, () => front.trust())
    })

    test('after the broker rejected the login, and replaced its certificate', async () => {
      const { front, address } = secured
      const setPassword = async (password: string) =>
        succeeded(await client.admin.scramUsers.set([{ user: 'sink', mechanism: 'SCRAM-SHA-256', password }]))
      await setPassword('secret')
      const trial = await new Trial('secured').createTopic(1)
      await trial.write('before')
      await trial.start(
        ofSource({
          'bootstrap.servers': address,
          'security.protocol': 'SASL_SSL',
          'ssl.truststore.location': front.trustFile,
          'sasl.mechanism': 'SCRAM-SHA-256',
          'sasl.jaas.config':
            'org.apache.kafka.common.security.scram.ScramLoginModule required username="sink" password="secret";',
        }),
      )
      await trial.expectCopies()
      await setPassword('other')
      front.disconnect()
      await trial.outlast(destinations.keys(), /authentication|credentials/i, () => setPassword('secret'))
      front.replace()
      await trial.outlast(destinations.keys(), /certificate/, () => front.trust())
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
