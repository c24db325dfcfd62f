import { type Connection, ConnectionError } from '@ottla/client/connection'
import * as messages from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { errorText, type QuotaStage } from './quota-stage.ts'

/** The client's observations, in the format of the recorded cases. */
export type Observations = AsyncGenerator<readonly [name: string, seen: object]>

const TOPIC = 'metered'
const BY_NAME = { versionMax: 12 }
const LATE_MS = 250
/**
 * The byte rate for each quota precedence level, in order. They produce the recorded throttle times for an 80,000-byte
 * request.
 */
const LEVEL_LIMITS = [100, 170, 290, 490, 840, 1420, 2400, 4100]

export async function createMeteredTopic(stage: QuotaStage): Promise<void> {
  await stage.admin.send(messages.createTopicsApi, topicsOf(TOPIC, [1]))
}

/** Runs the throttling cases. The recording describes them only in words, so each is implemented here. */
export async function* observeThrottling(stage: QuotaStage): Observations {
  for (const observe of [fetches, produces, requestTime, mutations, connectionRates]) {
    await stage.removeAll()
    yield* observe(stage)
  }
}

/**
 * Sets quotas at the precedence levels in a case name such as `precedence/2+4`, and returns the resulting throttle
 * time.
 */
export async function observePrecedence(stage: QuotaStage, name: string): Promise<object> {
  await stage.removeAll()
  const user = stage.newUser()
  const clients = [`client-id=${user}`, 'client-id=<default>', '']
  const entities = [`user=${user}`, 'user=<default>', ''].flatMap((ofUser) =>
    clients.map((client) => `${ofUser} ${client}`.trim()),
  )
  for (const level of (name.match(/\d/g) ?? []).map(Number))
    await stage.set(entities[level - 1]!, 'producer_byte_rate', LEVEL_LIMITS[level - 1]!)
  return { throttle_time_ms: (await produce(await stage.logIn(user), 79_900)).throttle_time_ms }
}

async function* produces(stage: QuotaStage): Observations {
  const { connection, other } = await limited(stage, 'producer_byte_rate', 2_000)
  const over = await produce(connection, 30_000)
  const waiting = nextWaitMs(connection)
  const otherWaitMs = await nextWaitMs(other)
  const { error, throttle_time_ms } = await produce(other, 10)
  yield [
    'produce/other-connection-of-the-user',
    // biome-ignore lint/suspicious/noThenProperty: the name in the recording; its value is not a function
    { next_request_waits_ms: otherWaitMs, then: { error, throttle_time_ms: throttle_time_ms > 0 } },
  ]
  yield ['produce/over', { ...over, next_request_waits_ms: await waiting }]
  const silent = (await limited(stage, 'producer_byte_rate', 2_000)).connection
  await silent.sendWithoutResponse(messages.produceApi, { ...produceOf(30_000), acks: 0 }, BY_NAME)
  yield ['produce/acks-0-over', { next_request_waits_ms: await nextWaitMs(silent) }]
  yield ['produce/far-over', await produce((await limited(stage, 'producer_byte_rate', 100)).connection, 100_000)]
}

async function* fetches(stage: QuotaStage): Observations {
  for (let count = 0; count < 5; count++) await produce(stage.admin, 11_960)
  const greedy = (await limited(stage, 'consumer_byte_rate', 2_000)).connection
  yield ['fetch/over', await fetch(greedy, 0, 1e6)]
  yield ['fetch/next', await fetch(greedy, 0, 1e6)]
  const { connection, other } = await limited(stage, 'consumer_byte_rate', 2_000)
  for (let step = 1; step <= 8; step++)
    yield [`fetch/by-steps/${step}`, await fetch(connection, step === 1 ? 0 : 1, 12_000)]
  yield ['fetch/other-connection-while-over', await fetch(other, 2, 12_000)]
}

async function* requestTime(stage: QuotaStage): Observations {
  const { connection } = await limited(stage, 'request_percentage', 0.01)
  let throttleMs = 0
  for (let count = 0; count < 10_000 && throttleMs === 0; count++) {
    throttleMs = (await connection.send(messages.metadataApi, { topics: null }, { versionMax: 3 })).throttleTimeMs
  }
  const waits = (await nextWaitMs(connection)) > throttleMs / 2
  yield [
    'request-percentage/over',
    { throttled: throttleMs > 0, throttle_time_at_most_1000: throttleMs <= 1_000, next_request_waits: waits },
  ]
}

async function* mutations(stage: QuotaStage): Observations {
  for (const version of [2, 5, 6, 7]) {
    const { connection } = await limited(stage, 'controller_mutation_rate', 1)
    for (const [index, counts] of [[5], [5], [5], [1, 1, 1]].entries()) {
      const created = await create(connection, topicsOf(`v${version}-${index}`, counts), version)
      yield [
        `controller-mutations/createtopics-v${version}/${index + 1}`,
        { ...created, next_request_waits: (await nextWaitMs(connection)) > LATE_MS },
      ]
    }
  }
  const { connection } = await limited(stage, 'controller_mutation_rate', 1)
  yield [
    'controller-mutations/one-request-larger-than-the-bucket',
    await create(connection, topicsOf('large', [40]), 7),
  ]
  yield ['controller-mutations/right-after', await create(connection, topicsOf('after', [1]), 7)]
}

async function* connectionRates(stage: QuotaStage): Observations {
  const attempts = async (listener: 'LIMITED' | 'ADMIN', count: number) => {
    const answers: string[] = []
    while (answers.length < count) answers.push(await outcomeOfConnecting(stage.connect(listener)))
    return answers
  }
  const counted = (answers: string[]) =>
    Object.fromEntries(answers.map((kind) => [kind, answers.filter((other) => other === kind).length]))
  yield ['connection-rate/listener', { answers: counted(await attempts('LIMITED', 30)) }]
  await stage.set('ip=127.0.0.1', 'connection_creation_rate', 1)
  yield ['connection-rate/ip', { answers: counted(await attempts('ADMIN', 24)) }]
  await stage.removeAll()
  yield ['connection-rate/ip-removed', { answers: await attempts('ADMIN', 4) }]
}

async function outcomeOfConnecting(connecting: Promise<Connection>): Promise<string> {
  const startedMs = performance.now()
  try {
    await connecting
    return performance.now() - startedMs > LATE_MS ? 'answered late' : 'answered at once'
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error
    return `reset after ${Math.ceil((performance.now() - startedMs - LATE_MS) / 1_000)} s`
  }
}

/** Creates a user with the given quota and opens two connections for it. */
async function limited(stage: QuotaStage, key: string, value: number) {
  const user = stage.newUser()
  await stage.set(`user=${user}`, key, value)
  return { connection: await stage.logIn(user), other: await stage.logIn(user) }
}

function produceOf(valueBytes: number) {
  const builder = new RecordBatchBuilder()
  builder.append(Date.now(), null, new Uint8Array(valueBytes))
  return { acks: 1, topicData: [{ name: TOPIC, partitionData: [{ index: 0, records: builder.buildSync() }] }] }
}

function topicsOf(name: string, counts: readonly number[]) {
  return {
    topics: counts.map((numPartitions, index) => ({
      name: `${name}${index || ''}`,
      numPartitions,
      replicationFactor: 1,
    })),
    timeoutMs: 30_000,
  }
}

async function produce(connection: Connection, valueBytes: number) {
  const { response, ...times } = await timed(connection.send(messages.produceApi, produceOf(valueBytes), BY_NAME))
  return { ...times, error: errorText(response.responses[0]!.partitionResponses[0]!.errorCode) }
}

async function fetch(connection: Connection, fetchOffset: number, maxBytes: number) {
  const topics = [{ topic: TOPIC, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: maxBytes }] }]
  const { response, ...times } = await timed(connection.send(messages.fetchApi, { maxBytes, topics }, BY_NAME))
  const partition = response.responses[0]?.partitions[0]
  const error = partition === undefined ? 'no topic in the answer' : errorText(partition.errorCode)
  return { ...times, error, bytes: partition?.records?.length ?? 0, throttled: response.throttleTimeMs > 0 }
}

async function create(connection: Connection, request: ReturnType<typeof topicsOf>, versionMax: number) {
  const { response, ...times } = await timed(connection.send(messages.createTopicsApi, request, { versionMax }))
  return { ...times, errors: response.topics.map(({ errorCode }) => errorText(errorCode)) }
}

async function nextWaitMs(connection: Connection): Promise<number> {
  return (await timed(connection.send(messages.metadataApi, { topics: [] }))).waited_ms
}

async function timed<Response extends { throttleTimeMs: number }>(sent: Promise<Response>) {
  const startedMs = performance.now()
  const response = await sent
  const waitedMs = performance.now() - startedMs
  return {
    response,
    waited_ms: waitedMs,
    answered: waitedMs < 1_000 ? 'at once' : 'after the throttle time',
    throttle_time_ms: response.throttleTimeMs,
  }
}
