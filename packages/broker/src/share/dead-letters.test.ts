// @module-tag slow
import { errorNameOf } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { BatchView, RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it, vi } from 'vitest'
import { ScriptedAuthorizer } from '../testing/scripted-authorizer.ts'
import { RECORD_MS, ServedBroker } from '../testing/served-broker.ts'
import { Deliveries } from './deliveries.ts'

const TOPIC = 'errors.deadletterqueue.topic.name'
const COPY = 'errors.deadletterqueue.copy.record.enable'
const REJECT = 3

async function configure(served: ServedBroker, values: Record<string, string>, isIncremental = true) {
  const configs = Object.entries(values).map(([name, value]) => ({ name, value }))
  const request = { resources: [{ resourceType: 32, resourceName: 'workers', configs }] }
  const { responses } = await (isIncremental
    ? served.send(messages.incrementalAlterConfigsApi, request)
    : served.send(messages.alterConfigsApi, request))
  return errorNameOf(responses[0]!.errorCode)
}

it.each([true, false])(
  'needs WRITE on the dead letter topic, which must not be internal (incremental: %s)',
  async (isIncremental) => {
    const authorizer = new ScriptedAuthorizer()
    const served = await ServedBroker.start('dead letter permissions', {}, { authorizer })
    const set = (values: Record<string, string>) => configure(served, values, isIncremental)
    for (const name of ['__consumer_offsets', ' __transaction_state ', '__cluster_metadata']) {
      expect(await set({ [TOPIC]: name })).toBe('INVALID_CONFIG')
    }
    authorizer.allowed = ['ALTER_CONFIGS GROUP workers', 'WRITE TOPIC own']
    expect(await set({ [TOPIC]: 'payments' })).toBe('TOPIC_AUTHORIZATION_FAILED')
    expect(await set({ [TOPIC]: 'own' })).toBe('NONE')
    authorizer.allowed = ['ALTER_CONFIGS GROUP workers']
    expect(await set({ [TOPIC]: 'own', [COPY]: 'true' })).toBe('TOPIC_AUTHORIZATION_FAILED')
    expect(await set({ [TOPIC]: 'own', 'share.auto.offset.reset': 'earliest' })).toBe('NONE')
    expect(await set({ [TOPIC]: '' })).toBe('NONE')
  },
)

it.each([true, false])(
  'needs WRITE to set a topic that a concurrent request removes (incremental: %s)',
  async (isIncremental) => {
    const authorizer = new ScriptedAuthorizer()
    const served = await ServedBroker.start('dead letter race', {}, { authorizer })
    await configure(served, { [TOPIC]: 'payments' })
    authorizer.allowed = ['ALTER_CONFIGS GROUP workers']
    const setTopic = (value: string) => ({
      resources: [{ resourceType: 32, resourceName: 'workers', configs: [{ name: TOPIC, value }] }],
    })
    const api = isIncremental ? messages.incrementalAlterConfigsApi : messages.alterConfigsApi
    const results = await served.world.run(async () => {
      const other = await served.simulated.connect()
      const removal = other.send(messages.alterConfigsApi, setTopic(''))
      await served.world.sleep(0.3)
      return Promise.all([
        removal,
        served.connection.send(api as typeof messages.alterConfigsApi, setTopic('payments')),
      ])
    })
    expect(results.map(({ responses }) => errorNameOf(responses[0]!.errorCode))).toEqual([
      'NONE',
      'TOPIC_AUTHORIZATION_FAILED',
    ])
  },
)

/** Starts a share consumer that has acquired the given records. */
async function startWorker(values: readonly Uint8Array[], deadConfigs: Record<string, string> = {}, batchCount = 1) {
  const served = await ServedBroker.start('dead letters', {}, { schemaIds: { belongs: (id) => id === 7 } })
  const topicId = await served.createTopic('jobs')
  await served.createTopic('dead', 1, { 'errors.deadletterqueue.group.enable': 'true', ...deadConfigs })
  await configure(served, { [TOPIC]: 'dead', [COPY]: 'true', 'share.auto.offset.reset': 'earliest' })
  const batch = new RecordBatchBuilder()
  for (const value of values) batch.append(RECORD_MS, null, value)
  const bytes = batch.buildSync()
  for (let count = 0; count < batchCount; count += 1) await served.produce('jobs', bytes)
  const member = { groupId: 'workers', memberId: 'm' }
  await served.send(messages.findCoordinatorApi, { coordinatorKeys: ['workers'] })
  for (let count = 0; count < 3; count += 1) {
    await served.world.advance(2_000)
    await served.send(messages.shareGroupHeartbeatApi, { ...member, subscribedTopicNames: ['jobs'] })
  }
  const limits = { maxWaitMs: 5_000, maxRecords: 100, batchSize: 100 }
  const fetch = (maxBytes: number) =>
    served.send(messages.shareFetchApi, { ...member, ...limits, maxBytes, topics: [{ topicId, partitions: [{}] }] })
  // As in Kafka, a limit of 0 bytes acquires nothing.
  expect((await fetch(0)).responses).toEqual([])
  await fetch(1_000_000)
  let shareSessionEpoch = 0
  const reject = async (firstOffset: number, lastOffset: number) => {
    shareSessionEpoch += 1
    const partitions = [{ acknowledgementBatches: [{ firstOffset, lastOffset, acknowledgeTypes: [REJECT] }] }]
    const request = { ...member, shareSessionEpoch, topics: [{ topicId, partitions }] }
    const { responses } = await served.send(messages.shareAcknowledgeApi, request)
    expect(responses[0]!.partitions[0]!.errorCode).toBe(0)
  }
  return { served, reject }
}

it("omits the copy of a record that fails the topic's schema validation", async () => {
  const values = [Uint8Array.of(0, 0, 0, 0, 7, 1), Uint8Array.of(0, 0, 0, 0, 8, 1), Uint8Array.of(1)]
  const { served, reject } = await startWorker(values, { 'confluent.value.schema.validation': 'true' })
  await reject(0, 2)
  const { partition } = await served.fetch('dead', 0)
  const letters = Array.from(
    await new BatchView(partition!.records!).decodedRecords(1_000_000),
    ({ value, headers }) => [value?.length, headers.some(({ key }) => key === 'ottla.dlq.record.omitted')],
  )
  expect(letters).toEqual([
    [6, false],
    [undefined, true],
    [undefined, true],
  ])
})

it("throttles dead letters to the worker's produce quota", async () => {
  const { served, reject } = await startWorker([new Uint8Array(20_000), new Uint8Array(20_000)])
  const entries = [
    { entity: [{ entityType: 'client-id', entityName: null }], ops: [{ key: 'producer_byte_rate', value: 1_000 }] },
  ]
  await served.send(messages.alterClientQuotasApi, { entries })
  await reject(0, 0)
  const startMs = served.world.nowMs
  await reject(1, 1)
  // 20 KB at a quota of 1 KB/s is 10 KB more than the ten seconds of quota windows allow, so the write is delayed, in
  // simulated time.
  expect(served.world.nowMs - startMs).toBeGreaterThan(9_000)
})

it.each([
  [{ 'auto.create.topics.enable': 'true' }, 'dlq.jobs', true],
  [{ 'auto.create.topics.enable': 'true' }, 'failed', false],
  [{ 'auto.create.topics.enable': 'true', 'topic.name.prefix': '' }, 'failed', true],
  [{}, 'dlq.jobs', false],
  [{ 'topic.name.prefix': 'dlq.' }, 'dead', false],
])('with the cluster settings %o, a dead letter for %s is written: %s', async (settings, topic, isWritten) => {
  const { served, reject } = await startWorker([Uint8Array.of(1)])
  const configs = Object.entries(settings).map(([name, value]) => ({ name: `errors.deadletterqueue.${name}`, value }))
  await served.send(messages.incrementalAlterConfigsApi, {
    resources: [{ resourceType: 4, resourceName: '', configs }],
  })
  await configure(served, { [TOPIC]: topic })
  await (isWritten ? reject(0, 0) : expect(reject(0, 0)).rejects.toThrow())
  const { topics } = await served.send(messages.listOffsetsApi, {
    replicaId: -1,
    topics: [{ name: topic, partitions: [{ timestamp: -1 }] }],
  })
  expect(topics[0]!.partitions[0]!.offset === 1).toBe(isWritten)
  if (!isWritten) return
  const resources = [{ resourceType: 2, resourceName: topic, configurationKeys: ['message.timestamp.type'] }]
  const { results } = await served.send(messages.describeConfigsApi, { resources })
  expect(results[0]!.configs).toMatchObject([{ value: 'CreateTime', configSource: 1 }])
})

it('writes the dead letter of a record that Kafka left in the state archiving, and does not deliver it', async () => {
  const { served } = await startWorker([Uint8Array.of(1), Uint8Array.of(2)])
  const { topicId } = (await served.send(messages.metadataApi, { topics: [{ name: 'jobs' }] })).topics[0]!
  const stateBatches = [{ firstOffset: 0, lastOffset: 0, deliveryState: 3, deliveryCount: 1 }]
  const partitions = [{ stateEpoch: 100, leaderEpoch: 0, startOffset: 0, stateBatches }]
  await served.send(messages.writeShareGroupStateApi, { groupId: 'workers', topics: [{ topicId, partitions }] })
  await served.world.run(async () => {
    served.simulated.kill()
    await served.simulated.start()
    const connection = await served.simulated.connect()
    const limits = { maxWaitMs: 5_000, maxRecords: 100, batchSize: 100 }
    const { responses } = await connection.send(messages.shareFetchApi, {
      groupId: 'workers',
      memberId: 'n',
      ...limits,
      topics: [{ topicId, partitions: [{}] }],
    })
    expect(responses[0]!.partitions[0]!.acquiredRecords).toMatchObject([{ firstOffset: 1, lastOffset: 1 }])
    await served.world.sleep(1_000)
    const { topics } = await connection.send(messages.listOffsetsApi, {
      replicaId: -1,
      topics: [{ name: 'dead', partitions: [{ timestamp: -1 }] }],
    })
    expect(topics[0]!.partitions[0]!.offset).toBe(1)
  })
})

it('writes full batches of dead letters before it decodes more records', async () => {
  const { served, reject } = await startWorker([new Uint8Array(1_000)], { 'max.message.bytes': '2000' }, 10)
  const archive = vi.spyOn(Deliveries.prototype, 'archive')
  await reject(0, 9)
  const counts = archive.mock.calls.map(([{ first, last }]) => last - first + 1)
  archive.mockRestore()
  expect(Math.max(...counts)).toBe(2)
  const { topics } = await served.send(messages.listOffsetsApi, {
    replicaId: -1,
    topics: [{ name: 'dead', partitions: [{ timestamp: -1 }] }],
  })
  expect(topics[0]!.partitions[0]!.offset).toBe(10)
})
