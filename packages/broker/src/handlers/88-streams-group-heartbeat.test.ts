import { errorNameOf, type MessageInput } from '@ottla/protocol'
import {
  findCoordinatorApi,
  incrementalAlterConfigsApi,
  metadataApi,
  type StreamsGroupHeartbeatRequest,
  streamsGroupDescribeApi,
  streamsGroupHeartbeatApi,
  streamsGroupTopologyDescriptionUpdateApi,
} from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import { ScriptedAuthorizer } from '../testing/scripted-authorizer.ts'
import { ServedBroker } from '../testing/served-broker.ts'

type Request = MessageInput<StreamsGroupHeartbeatRequest>
type Subtopology = NonNullable<NonNullable<Request['topology']>['subtopologies']>[number]

async function start(settings: Record<string, string> = {}, options: { authorizer?: ScriptedAuthorizer } = {}) {
  const served = await ServedBroker.start(
    'streams group',
    { 'group.streams.initial.rebalance.delay.ms': '0', ...settings },
    options,
  )
  await served.send(findCoordinatorApi, { keyType: 0, coordinatorKeys: ['g'] })
  await served.createTopic('t', 3)
  const beat = async (request: Request) => {
    await served.world.run(() => served.world.sleep(1_000))
    const response = await served.send(streamsGroupHeartbeatApi, { groupId: 'g', memberId: 'm', ...request })
    return {
      ...response,
      error: errorNameOf(response.errorCode),
      told: response.status?.map((one) => one.statusDetail),
    }
  }
  const join = (...subtopologies: Subtopology[]) =>
    beat({ rebalanceTimeoutMs: 1_000, activeTasks: [], standbyTasks: [], warmupTasks: [], topology: { subtopologies } })
  return { served, beat, join }
}

const reader = { subtopologyId: '0', sourceTopics: ['t'] }

describe('StreamsGroupHeartbeat', () => {
  it("creates internal topics with the member's permissions, and then assigns tasks", async () => {
    const authorizer = new ScriptedAuthorizer()
    const { served, beat, join } = await start({}, { authorizer })
    const rights = ['READ GROUP g', 'DESCRIBE TOPIC t', 'DESCRIBE TOPIC log']
    authorizer.allowed = rights
    const { told } = await join({ ...reader, stateChangelogTopics: [{ name: 'log' }] })
    expect(told).toEqual(['Internal topics are missing: log; Unauthorized to CREATE topic log'])
    authorizer.allowed = [...rights, 'CREATE TOPIC log']
    expect((await beat({ memberEpoch: 2 })).told).toEqual(['Internal topics are missing: log'])
    expect(await beat({ memberEpoch: 2 })).toMatchObject({ told: [], activeTasks: [{ partitions: [0, 1, 2] }] })
    const { topics } = await served.send(metadataApi, { topics: [{ name: 'log' }] })
    expect(topics[0]!.partitions).toHaveLength(3)
  })

  it('tells the member why a topic could not be created', async () => {
    const { beat, join } = await start()
    await join({ ...reader, stateChangelogTopics: [{ name: 'log', replicationFactor: 3 }] })
    expect((await beat({ memberEpoch: 2 })).told![0]).toMatch(/missing: log; Creating log failed: .*3/)
  })

  it('explains why a topology is invalid', async () => {
    const { join } = await start()
    const rejections: [string, ...Subtopology[]][] = [
      ['__consumer_offsets', { ...reader, repartitionSinkTopics: ['__consumer_offsets'] }],
      ['"a b" is not a valid topic name', { ...reader, sourceTopics: ['a b'] }],
      ['Two subtopologies have the id 0', reader, reader],
      ['reads no topic', { subtopologyId: '0' }],
      ['copartition group', { ...reader, copartitionGroups: [{ sourceTopics: [1] }] }],
      ['No source topic leads to repartition topics r', { ...reader, repartitionSourceTopics: [{ name: 'r' }] }],
    ]
    for (const [text, ...subtopologies] of rejections) {
      const errorMessage = expect.stringContaining(text)
      expect(await join(...subtopologies)).toMatchObject({ error: 'STREAMS_INVALID_TOPOLOGY', errorMessage })
    }
  })

  it("applies the group's config overrides", async () => {
    const { served, join } = await start()
    const configs = [{ name: 'streams.heartbeat.interval.ms', value: '7000' }]
    await served.send(incrementalAlterConfigsApi, { resources: [{ resourceType: 32, resourceName: 'g', configs }] })
    expect((await join(reader)).heartbeatIntervalMs).toBe(7000)
  })

  it('is rejected by a broker that does not serve streams groups', async () => {
    const { served, join } = await start({ 'group.coordinator.rebalance.protocols': 'classic,consumer' })
    expect((await join(reader)).error).toBe('UNSUPPORTED_VERSION')
    const { groups } = await served.send(streamsGroupDescribeApi, { groupIds: ['g'] })
    expect(errorNameOf(groups[0]!.errorCode)).toBe('UNSUPPORTED_VERSION')
  })
})

describe('a topology description', () => {
  const push = (served: ServedBroker, names: string[]) =>
    served.send(streamsGroupTopologyDescriptionUpdateApi, {
      groupId: 'g',
      memberId: 'm',
      topologyDescription: { subtopologies: [{ nodes: names.map((name) => ({ name, nodeType: 2 })) }] },
    })
  const stored = async (served: ServedBroker) => {
    const { groups } = await served.send(streamsGroupDescribeApi, { groupIds: ['g'], includeTopologyDescription: true })
    return groups[0]!.topologyDescription?.subtopologies[0]?.nodes[0]?.name ?? groups[0]!.topologyDescriptionStatus
  }

  it('is renewed when the application restarts, and is dropped with its topology', async () => {
    const { served, beat, join } = await start()
    for (const name of ['count', 'sum']) {
      expect((await join(reader)).topologyDescriptionRequired).toBe(true)
      await push(served, [name])
      expect((await join(reader)).topologyDescriptionRequired).toBe(false)
      await beat({ memberEpoch: -1 })
      expect(await stored(served)).toBe(name)
    }
    await join({ ...reader, subtopologyId: '1' })
    expect(await stored(served)).toBe(1)
  })

  it('is renewed when static members return after all had left', async () => {
    const { served, beat } = await start()
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
    const joining = { ...tasks, instanceId: 'one', rebalanceTimeoutMs: 1_000, topology: { subtopologies: [reader] } }
    await beat(joining)
    await push(served, ['count'])
    await beat({ instanceId: 'one', memberEpoch: -2 })
    expect(await beat({ ...joining, memberId: 'n' })).toMatchObject({
      error: 'NONE',
      topologyDescriptionRequired: true,
    })
  })

  it('is rejected if it is too large, without harm to the group', async () => {
    const { served, beat, join } = await start()
    const { memberEpoch } = await join(reader)
    await push(served, ['count'])
    expect(await push(served, Array(100).fill('n'.repeat(20_000)))).toMatchObject({
      errorCode: 135,
      errorMessage: expect.stringContaining('max.message.bytes'),
    })
    expect([await stored(served), (await beat({ memberEpoch })).error]).toEqual(['count', 'NONE'])
  })

  it('cannot be smuggled in with a join', async () => {
    const { served, beat } = await start()
    const topology = { subtopologies: [reader], unknownTags: [{ tag: 0x6f74, bytes: Uint8Array.of(255) }] }
    await beat({ rebalanceTimeoutMs: 1_000, activeTasks: [], standbyTasks: [], warmupTasks: [], topology })
    expect(await stored(served)).toBe(1)
  })
})
