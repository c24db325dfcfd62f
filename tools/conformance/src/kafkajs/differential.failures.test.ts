// @module-tag conformance
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import net, { type AddressInfo } from 'node:net'
import tls from 'node:tls'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import * as ours from '@ottla/kafkajs'
import { TestAuthority } from '@ottla/platform/testing'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { type Library, outcomeOf, sideBySide, type Untyped } from './side-by-side.ts'

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule'
let broker: DiskBroker
const servers: net.Server[] = []
const addresses = { refused: '', tls: '', silent: '', closing: '', plain: '', sasl: '' }

async function listen(server: net.Server): Promise<string> {
  servers.push(server.listen(0, '127.0.0.1'))
  await once(server, 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

beforeAll(async () => {
  broker = await startDiskBroker({
    settings: {
      listeners: 'PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN} required user_guest="secret";`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
    },
  })
  const { certificate: cert, key } = new TestAuthority().issue({ name: 'broker', hosts: ['127.0.0.1'] })
  const ignore = (socket: net.Socket) => socket.on('error', () => undefined).resume()
  addresses.plain = broker.bootstrap
  addresses.sasl = `127.0.0.1:${broker.broker.listeners[1]!.port}`
  addresses.tls = await listen(tls.createServer({ cert, key }, ignore))
  addresses.silent = await listen(net.createServer(ignore))
  addresses.closing = await listen(net.createServer((socket) => ignore(socket).once('data', () => socket.end())))
  addresses.refused = await listen(net.createServer())
  servers.pop()!.close()
})

afterAll(async () => {
  for (const server of servers) server.close()
  await broker.stop()
})

const retry = { retries: 1, initialRetryTime: 10 }
/** Enough retries for a coordinator that is still loading. */
const patient = { retry: { retries: 12, initialRetryTime: 20, maxRetryTime: 500 } }
const asGuest = () => ({
  brokers: [addresses.sasl],
  sasl: { mechanism: 'plain', username: 'guest', password: 'secret' },
})

function kafkaOf({ Kafka }: Library, config: object = {}): Untyped {
  return new Kafka({ brokers: [broker.bootstrap], logLevel: 0, connectionTimeout: 20_000, retry, ...config })
}

async function connected(client: Untyped): Promise<Untyped> {
  onTestFinished(() => client.disconnect())
  await client.connect()
  return client
}

/** The fields by which applications tell errors apart, along the chain of causes. */
function classify(error: Untyped): unknown {
  if (!(error instanceof Error)) return error
  const { name, retriable, type, code, broker, errors } = { ...error } as Untyped
  const fields = { name, retriable, type, code, broker, cause: classify(error.cause), errors: errors?.map(classify) }
  return { class: error.constructor.name, ...fields }
}

async function failureOf(call: () => unknown): Promise<unknown> {
  const { rejected, thrown } = (await outcomeOf(call)) as Untyped
  return classify(rejected ?? thrown) ?? 'no error'
}

async function createTopic(topic: string, configs: Record<string, string> = {}): Promise<Untyped> {
  const admin = await connected(kafkaOf(ours, patient).admin())
  const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }))
  await admin.createTopics({ topics: [{ topic, configEntries }] })
  return admin
}

async function allow(admin: Untyped, resourceType: number, resourceName: string, operation: number): Promise<void> {
  const entry = { resourcePatternType: 3, principal: 'User:guest', host: '*', permissionType: 3 }
  await admin.createAcls({ acl: [{ ...entry, resourceType, resourceName, operation }] })
}

const countOf = async (admin: Untyped, topic: string) => Number((await admin.fetchTopicOffsets(topic))[0].high)

describe('a failed connection has the error class of KafkaJS, and a message that names the cause', () => {
  const lookup = (host: string, _: unknown, done: (error: Error) => void) =>
    process.nextTick(done, Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND' }))
  const unresolved = ({ port }: Untyped) => net.connect({ host: 'kafka.invalid', port, lookup } as Untyped)
  const throwing = () => {
    throw new Error('no proxy')
  }
  it.each<[string, keyof typeof addresses, object, RegExp]>([
    ['a refused port', 'refused', {}, /^Connection error: connect ECONNREFUSED [\d.:]+$/],
    ['a refused port with TLS', 'refused', { ssl: true }, /^Connection error: connect ECONNREFUSED [\d.:]+$/],
    ['TLS to a plaintext port', 'plain', { ssl: true }, /speak TLS.*remove the option ssl$/],
    ['plaintext to a TLS port', 'tls', {}, /speaks TLS.*set the option ssl$/],
    ['an untrusted certificate', 'tls', { ssl: true }, /^Connection error: unable to verify.*ssl\.ca$/],
    ['a port that closes', 'closing', {}, /^Closed connection/],
    ['a silent TLS port', 'silent', { ssl: true, connectionTimeout: 100 }, /^Connection timeout$/],
    ['an unknown host', 'refused', { socketFactory: unresolved }, /^Connection error: getaddrinfo ENOTFOUND/],
    ['a socket factory that throws', 'refused', { socketFactory: throwing }, /no proxy/],
  ])('%s', async (_, address, config, message) => {
    const connect = (library: Library) =>
      connected(kafkaOf(library, { brokers: [addresses[address]], ...config }).admin()).then((one) => one.listTopics())
    await sideBySide((library) => failureOf(() => connect(library)))
    await expect(connect(ours)).rejects.toThrow(message)
  })

  it('a request that gets no response', async () => {
    const outcome = await sideBySide(async (library, side) => {
      const topic = `unanswered-${side}`
      await createTopic(topic)
      let isSilent = false
      const socketFactory = ({ host, port, onConnect }: Untyped) => {
        const socket: Untyped = net.connect({ host, port }, onConnect)
        const push = socket.push.bind(socket)
        const write = socket.write.bind(socket)
        let isProducing = false
        socket.write = (bytes: Buffer, ...rest: unknown[]) => {
          isProducing ||= isSilent && Buffer.from(bytes).includes('unanswered order')
          return write(bytes, ...rest)
        }
        socket.push = (bytes: Buffer | null) => (bytes !== null && isProducing) || push(bytes)
        return socket
      }
      const producer = await connected(kafkaOf(library, { socketFactory, requestTimeout: 1000 }).producer())
      await producer.send({ topic, messages: [{ value: 'order' }] })
      isSilent = true
      const sending = producer.send({ topic, timeout: 100, messages: [{ value: 'unanswered order' }] })
      return sending.catch(({ name, cause }: Untyped) => [name, cause.name])
    })
    expect(outcome).toEqual({ result: ['KafkaJSNumberOfRetriesExceeded', 'KafkaJSRequestTimeoutError'] })
  })

  it('logs the cause of each attempt', async () => {
    await sideBySide(async (library) => {
      const logged = new Set<string>()
      const logCreator = () => (entry: Untyped) => entry.namespace === 'Connection' && logged.add(entry.log.message)
      await failureOf(() =>
        kafkaOf(library, { brokers: [addresses.refused], logLevel: 1, logCreator })
          .admin()
          .connect(),
      )
      return [...logged]
    })
  })
})

describe('a rejected send has the error of KafkaJS, and stores nothing in its partition', () => {
  const small = { 'max.message.bytes': '2000' }
  const compacted = { 'cleanup.policy': 'compact' }
  const recent = { 'message.timestamp.before.max.ms': '3600000' }
  const order = { key: 'order-1', value: 'created'.padEnd(500) }
  const orders = (count: number) => Array<object>(count).fill(order)
  const cases: [string, Record<string, string>, object[]][] = [
    ['a large record', {}, [order, { ...order, value: 'x'.repeat(2_000_000) }, order]],
    ["a record above the topic's limit", small, [order, { ...order, value: 'x'.repeat(3000) }, order]],
    ['a missing key', compacted, [order, { value: 'paid' }, order]],
    ['an old timestamp', recent, [order, { ...order, timestamp: '1000' }, order]],
    ['a missing key after 2 MB', compacted, [...orders(4000), { value: 'paid' }]],
    ['an old timestamp after 2 MB', recent, [...orders(4000), { ...order, timestamp: '1000' }]],
    ["a missing key after the topic's limit", { ...small, ...compacted }, [...orders(20), { value: 'paid' }]],
  ]
  it.each(cases.flatMap((one, index) => [false, true].map((idempotent) => [one[0], idempotent, index] as const)))(
    '%s, idempotent: %s',
    async (_, idempotent, index) => {
      const [, configs, messages] = cases[index]!
      const outcome = await sideBySide(async (library, side) => {
        const topic = `rejected-${index}-${idempotent}-${side}`
        const admin = await createTopic(topic, configs)
        const producer = await connected(kafkaOf(library, patient).producer({ idempotent }))
        const send = (messages: object[]) => failureOf(() => producer.send({ topic, messages }))
        await send([order])
        // The rejected call shares a batch with the calls around it.
        const failures = await Promise.all([orders(2), messages, orders(1), messages, orders(2)].map(send))
        return { failures, count: await countOf(admin, topic) }
      })
      const rejected = expect.objectContaining({ class: 'KafkaJSProtocolError' })
      const failures = ['no error', rejected, 'no error', rejected, 'no error']
      expect(outcome).toEqual({ result: { failures, count: 6 } })
    },
  )

  it('also without the permission to describe the topic', async () => {
    const outcome = await sideBySide(async (library, side) => {
      const topic = `guarded-${side}`
      const admin = await createTopic(topic, { 'max.message.bytes': '5000000' })
      await allow(admin, 2, topic, 4)
      const producer = await connected(kafkaOf(library, asGuest()).producer())
      const send = (...sizes: number[]) =>
        failureOf(() => producer.send({ topic, messages: sizes.map((size) => ({ value: Buffer.alloc(size) })) }))
      return [await send(10, 6_000_000, 10), await send(2_000_000, 2_000_000), await countOf(admin, topic)]
    })
    expect(outcome).toMatchObject({ result: [{ type: 'MESSAGE_TOO_LARGE' }, 'no error', 2] })
  })
})

describe('a send that is too large for one batch, which KafkaJS rejects, is stored in order', () => {
  const numbered = (count: number, size: number) => Array.from({ length: count }, (_, at) => `${at} `.padEnd(size))
  it.each<[string, Record<string, string>, string[], number]>([
    ['above-default', {}, numbered(300, 10_000), 0],
    ['above-limit', { 'max.message.bytes': '2000' }, numbered(40, 500), 0],
    ['above-buffer', {}, numbered(40, 1_000_000), 0],
    ['compressed', {}, ['a'.repeat(3e6), ...numbered(3, 1).map(() => randomBytes(600_000).toString('base64'))], 1],
  ])('%s', async (topic, configs, values, compression) => {
    await createTopic(topic, configs)
    const kafka = kafkaOf(ours, patient)
    const producer = await connected(kafka.producer({ idempotent: true }))
    const calls = [['before'], values, ['after']]
    await Promise.all(
      calls.map((call) => producer.send({ topic, compression, messages: call.map((value) => ({ value })) })),
    )
    const consumer = await connected(kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50 }))
    await consumer.subscribe({ topic, fromBeginning: true })
    const stored: string[] = []
    await consumer.run({
      eachMessage: async ({ message }: Untyped) => stored.push(message.value.toString('utf8', 0, 6)),
    })
    await expect.poll(() => stored, { timeout: 30_000 }).toEqual(calls.flat().map((value) => value.slice(0, 6)))
  })
})

describe('other failures have the error class of KafkaJS', () => {
  const messages = [{ value: 'order' }]
  const sendTo = async (kafka: Untyped, topic: string, config = {}) =>
    (await connected(kafka.producer(config))).send({ topic, messages })
  const subscribeTo = async (kafka: Untyped, topic: string, config = {}) =>
    (await connected(kafka.consumer({ groupId: topic, ...config }))).subscribe({ topic })
  const strict = { allowAutoTopicCreation: false }

  it.each<[string, (library: Library, topic: string) => Promise<unknown>]>([
    ['send-missing', (library, topic) => sendTo(kafkaOf(library), topic, strict)],
    ['send-invalid', (library) => sendTo(kafkaOf(library), 'no spaces')],
    ['send-denied', (library, topic) => sendTo(kafkaOf(library, asGuest()), topic)],
    ['send-idempotent-denied', (library, topic) => sendTo(kafkaOf(library, asGuest()), topic, { idempotent: true })],
    ['subscribe-missing', (library, topic) => subscribeTo(kafkaOf(library), topic, strict)],
    ['subscribe-invalid', (library) => subscribeTo(kafkaOf(library), 'no spaces')],
    ['subscribe-denied', (library, topic) => subscribeTo(kafkaOf(library, asGuest()), topic)],
    [
      'send-read-only',
      async (library, topic) => {
        await allow(await createTopic(topic), 2, topic, 3)
        await sendTo(kafkaOf(library, asGuest()), topic)
      },
    ],
    [
      'transaction-timeout',
      async (library, transactionalId) =>
        (
          await connected(kafkaOf(library, patient).producer({ transactionalId, transactionTimeout: 2e9 }))
        ).transaction(),
    ],
    ...['send', 'commit'].map((method): [string, (library: Library, topic: string) => Promise<unknown>] => [
      `fenced-${method}`,
      async (library, topic) => {
        await createTopic(topic)
        const begin = async () =>
          (
            await connected(kafkaOf(library, patient).producer({ transactionalId: topic, idempotent: true }))
          ).transaction()
        const fenced = await begin()
        await fenced.send({ topic, messages })
        await begin()
        await fenced[method]({ topic, messages })
      },
    ]),
  ])('%s', async (name, scenario) => {
    const outcome = await sideBySide((library, side) => failureOf(() => scenario(library, `${name}-${side}`)))
    expect(outcome).toHaveProperty('result.class')
  })

  it.each(['missing', 'denied'])('in the admin, for a resource that is %s', async (kind) => {
    await sideBySide(async (library, side) => {
      const topic = `admin-${kind}-${side}`
      if (kind === 'denied') await allow(await createTopic(topic), 3, topic, 8)
      const admin = await connected(kafkaOf(library, kind === 'denied' ? asGuest() : {}).admin())
      const partitions = [{ partition: 0, offset: '0' }]
      const calls: Record<string, unknown> = {
        fetchTopicMetadata: { topics: [topic] },
        fetchTopicOffsets: topic,
        fetchTopicOffsetsByTimestamp: topic,
        fetchOffsets: { groupId: topic, topics: [topic] },
        resetOffsets: { groupId: topic, topic },
        describeGroups: [topic],
        deleteGroups: [topic],
        describeConfigs: { resources: [{ type: 2, name: topic }] },
        alterConfigs: { resources: [{ type: 2, name: topic, configEntries: [] }] },
        createPartitions: { topicPartitions: [{ topic, count: 2 }] },
        deleteTopicRecords: { topic, partitions },
        deleteTopics: { topics: [topic] },
        createTopics: { topics: [{ topic, replicationFactor: 3 }] },
        describeAcls: { resourceType: 2, resourcePatternType: 1, operation: 1, permissionType: 1 },
        listPartitionReassignments: {},
      }
      const failures: Record<string, unknown> = {}
      for (const [method, input] of Object.entries(calls))
        failures[method] = await failureOf(() => admin[method](input))
      return failures
    })
  })

  it.each<[string, object]>([
    ['group-denied', {}],
    ['session-too-short', { sessionTimeout: 100, heartbeatInterval: 50 }],
    ['handler-throws', {}],
  ])('in the CRASH event: %s', async (name, config) => {
    const outcome = await sideBySide(async (library, side) => {
      const topic = `${name}-${side}`
      const admin = await createTopic(topic)
      await allow(admin, 2, topic, 3)
      await allow(admin, 3, topic, 8)
      await sendTo(kafkaOf(library), topic)
      const kafka = kafkaOf(library, name === 'group-denied' ? asGuest() : patient)
      const consumer = await connected(kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50, retry, ...config }))
      const crash = new Promise<Untyped>((resolve) => consumer.on(consumer.events.CRASH, resolve))
      await consumer.subscribe({ topic, fromBeginning: true })
      await consumer.run({ eachMessage: () => Promise.reject(new Error('out of stock')) })
      const { error, restart } = (await crash).payload
      return { error: classify(error), restart }
    })
    expect(outcome).toHaveProperty('result.error.class')
  })
})

describe('a failure that KafkaJS reports less clearly', () => {
  it('rejects the connect if the login is missing', async () => {
    const connecting = kafkaOf(ours, { brokers: [addresses.sasl] })
      .admin()
      .connect()
    await expect(connecting).rejects.toThrow(/^Closed connection.*set the option sasl$/)
  })

  it('names the missing permission for a coordinator', async () => {
    const kafka = kafkaOf(ours, asGuest())
    const describing = (await connected(kafka.admin())).describeGroups(['billing'])
    await expect(describing).rejects.toMatchObject({ type: 'GROUP_AUTHORIZATION_FAILED' })
    const beginning = (await connected(kafka.producer({ transactionalId: 'billing' }))).transaction()
    await expect(beginning).rejects.toMatchObject({ type: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED' })
  })

  it("keeps the broker's code on an error that wraps it", async () => {
    const deleting = (await connected(kafkaOf(ours).admin())).deleteTopics({ topics: ['absent'] })
    await expect(deleting).rejects.toMatchObject({ type: 'UNKNOWN_TOPIC_OR_PARTITION', code: 3 })
  })
})

it.each(['returns', 'throws'])('commits nothing from the beginning if the handler only %s', async (kind) => {
  const outcome = await sideBySide(async (library, side) => {
    const topic = `unresolved-${kind}-${side}`
    const admin = await createTopic(topic)
    const kafka = kafkaOf(library, patient)
    await (await connected(kafka.producer())).send({ topic, messages: [{ value: 'order' }] })
    const consumer = await connected(kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50 }))
    await consumer.subscribe({ topic, fromBeginning: true })
    let callCount = 0
    const eachBatch = async () => {
      callCount += 1
      if (kind === 'throws') throw new Error('out of stock')
    }
    await consumer.run({ eachBatchAutoResolve: false, eachBatch })
    await expect.poll(() => callCount, { timeout: 30_000 }).toBeGreaterThan(1)
    await consumer.disconnect()
    return (await admin.fetchOffsets({ groupId: topic, topics: [topic] }))[0].partitions[0].offset
  })
  expect(outcome).toEqual({ result: '-1' })
})

it("leaves a factory's sockets working: they count their bytes and emit close", async () => {
  const outcome = await sideBySide(async (library) => {
    const closes: Promise<boolean>[] = []
    const socketFactory = ({ host, port, onConnect }: Untyped) => {
      const socket = net.connect({ host, port }, onConnect)
      closes.push(once(socket, 'close').then(() => socket.bytesRead > 0 && socket.bytesWritten > 0))
      return socket
    }
    const admin = await connected(kafkaOf(library, { socketFactory }).admin())
    await admin.listTopics()
    await admin.disconnect()
    return [...new Set(await Promise.all(closes))]
  })
  expect(outcome).toEqual({ result: [true] })
})

it('applies the defaults of options that are NaN, and reports them', async () => {
  const unset = (...names: string[]) => Object.fromEntries(names.map((name) => [name, Number.NaN]))
  const warnings: string[] = []
  const kafka = kafkaOf(ours, {
    ...unset('connectionTimeout', 'requestTimeout', 'logLevel'),
    retry: unset('retries', 'initialRetryTime', 'maxRetryTime', 'factor', 'multiplier'),
    logCreator: () => (entry: Untyped) => warnings.push(entry.log.message),
  })
  const topic = 'unset'
  const admin = await connected(kafka.admin())
  await admin.createTopics({ topics: [{ topic, ...unset('numPartitions', 'replicationFactor') }], ...unset('timeout') })
  const producer = await connected(kafka.producer(unset('metadataMaxAge', 'maxInFlightRequests', 'transactionTimeout')))
  await producer.send({ topic, messages: [{ value: 'order' }], ...unset('acks', 'timeout', 'compression') })
  const timeouts = unset('sessionTimeout', 'rebalanceTimeout', 'heartbeatInterval')
  const sizes = unset('minBytes', 'maxBytes', 'maxBytesPerPartition')
  const consumer = await connected(kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50, ...timeouts, ...sizes }))
  await consumer.subscribe({ topic, fromBeginning: true })
  const settings = unset('autoCommitInterval', 'autoCommitThreshold', 'partitionsConsumedConcurrently')
  const { message } = await new Promise<Untyped>((resolve) => consumer.run({ ...settings, eachMessage: resolve }))
  expect(String(message.value)).toBe('order')
  expect(warnings).toContain('The option sessionTimeout is NaN, so its default applies')
})
