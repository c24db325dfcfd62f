import {
  type ApiSpec,
  DecodeError,
  encodeResponse,
  errorNameOf,
  type MessageInput,
  MessageTooLargeError,
  Writer,
} from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { beforeAll, describe, expect, it, vi } from 'vitest'
import { RECORD_MS, ServedBroker } from '../../testing/served-broker.ts'
import { decodeBody, requestReader } from './message-limits.ts'

const times = <Item>(length: number, make: (index: number) => Item) => Array.from({ length }, (_, index) => make(index))

function decode<Request>(api: ApiSpec<Request, unknown>, version: number, request: MessageInput<Request>): Request {
  const writer = new Writer()
  api.request.write(writer, request, version)
  return decodeBody(api, requestReader(writer.finish()), version)
}

describe('requests', () => {
  it('may have strings of 32,767 bytes and no more', () => {
    const heartbeat = (groupId: string) => () => decode(messages.heartbeatApi, 4, { groupId })
    expect(heartbeat('g'.repeat(32_767))().groupId).toHaveLength(32_767)
    expect(heartbeat('g'.repeat(32_768))).toThrow('a string of 32768 bytes exceeds the limit of 32767')
    expect(heartbeat('é'.repeat(16_384))).toThrow(DecodeError)
  })

  it('have a lower element limit if each element is expensive', () => {
    const names = times(100_001, () => 'a')
    expect(() => decode(messages.findCoordinatorApi, 4, { coordinatorKeys: names })).toThrow(
      'remaining limit of 100000',
    )
    expect(decode(messages.metadataApi, 9, { topics: names.map((name) => ({ name })) }).topics).toHaveLength(100_001)
  })

  it('may not apply a very long name to very many partitions', () => {
    const topic = (length: number, count: number) => ({
      name: 't'.repeat(length),
      partitionIndexes: times(count, Number),
    })
    const ask = (...topics: ReturnType<typeof topic>[]) => decode(messages.describeProducersApi, 0, { topics })
    expect(ask(topic(30_000, 1), topic(249, 10_000)).topics).toHaveLength(2)
    expect(() => ask(topic(30_000, 10_000))).toThrow('repeated for each element')
  })

  it('with an overlong string are rejected by the client, which keeps its connection', async () => {
    const served = await ServedBroker.start('overlong')
    await expect(served.send(messages.heartbeatApi, { groupId: 'g'.repeat(40_000) })).rejects.toThrow('40000 bytes')
    expect((await served.send(messages.metadataApi, {})).brokers).toHaveLength(1)
  })
})

describe('responses', () => {
  let served: ServedBroker
  beforeAll(async () => {
    served = await ServedBroker.start('response limits')
    await served.createTopic('orders', 1, { 'retention.ms': '5000' })
    await served.createTopic('plain')
    await served.send(messages.findCoordinatorApi, { coordinatorKeys: ['g'] })
    await served.world.advance(1_000)
  })

  it('stop growing at their size limit, which excludes bytes passed by reference', () => {
    const groups = times(100, () => ({ groupId: 'g'.repeat(100) }))
    expect(() => encodeResponse(messages.listGroupsApi, 4, 0, { groups }, 8_000)).toThrow(MessageTooLargeError)
    expect(encodeResponse(messages.syncGroupApi, 5, 0, { assignment: new Uint8Array(100_000) }, 8_000)).toHaveLength(3)
  })

  it('reject a DescribeConfigs for more than a million settings', { tags: 'slow' }, async () => {
    const resources = times(70_000, (index) => ({
      resourceType: 32,
      resourceName: `g${index}`,
      configurationKeys: null,
    }))
    const { results } = await served.send(messages.describeConfigsApi, { resources })
    expect(errorNameOf(results[0]!.errorCode)).toBe('POLICY_VIOLATION')
    expect(results[0]!.errorMessage).toContain('1000000 settings')
  })

  it('to a long DescribeConfigs are built in turns, so that other clients are served meanwhile', async () => {
    const { clock } = served.simulated.node.platform
    let nowMs = clock.monotonicMs()
    // Simulated work takes no time, so each look at the clock stands for some.
    const spies = [
      vi.spyOn(clock, 'afterTurn'),
      vi.spyOn(clock, 'monotonicMs').mockImplementation(() => (nowMs += 0.1)),
    ]
    const resources = times(2_000, (index) => ({ resourceType: 2, resourceName: `unknown-${index}` }))
    const { results } = await served.send(messages.describeConfigsApi, { resources })
    const turnCount = spies[0]!.mock.calls.length
    for (const spy of spies) spy.mockRestore()
    expect(results).toMatchObject(resources.map((resource) => ({ ...resource, errorCode: 3 })))
    expect(turnCount).toBeGreaterThan(50)
  })

  it("do not mix up one topic's own settings with those that others inherit", async () => {
    const resources = ['plain', 'orders', 'plain'].map((resourceName) => ({
      resourceType: 2,
      resourceName,
      configurationKeys: null,
    }))
    const { results } = await served.send(messages.describeConfigsApi, { resources })
    const values = results.map(({ configs }) => configs.find(({ name }) => name === 'retention.ms')!.value)
    expect(values).toEqual(['604800000', '5000', '604800000'])
  })

  it('reject an OffsetFetch that repeats one large offset until it exceeds the size limit', {
    tags: 'slow',
  }, async () => {
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: 'm'.repeat(4_000) }]
    await served.send(
      messages.offsetCommitApi,
      { groupId: 'g', topics: [{ name: 'orders', partitions }] },
      { versionMax: 9 },
    )
    const groups = [{ groupId: 'g', topics: [{ name: 'orders', partitionIndexes: times(40_000, () => 0) }] }]
    const response = await served.send(messages.offsetFetchApi, { groups }, { versionMax: 9 })
    expect(errorNameOf(response.groups[0]!.errorCode)).toBe('POLICY_VIOLATION')
  })

  it('reject a DescribeProducers that repeats a partition with many producers', async () => {
    for (let producerId = 0; producerId < 50; producerId += 1) {
      const batch = new RecordBatchBuilder({ producerId, producerEpoch: 0, baseSequence: 0 })
      batch.append(RECORD_MS, null, null)
      await served.produce('orders', batch.buildSync())
    }
    const ask = async (count: number) => {
      const topics = [{ name: 'orders', partitionIndexes: times(count, () => 0) }]
      return (await served.send(messages.describeProducersApi, { topics })).topics[0]!.partitions.at(-1)!
    }
    expect((await ask(2)).activeProducers).toHaveLength(50)
    expect(errorNameOf((await ask(20_001)).errorCode)).toBe('POLICY_VIOLATION')
  })
})
