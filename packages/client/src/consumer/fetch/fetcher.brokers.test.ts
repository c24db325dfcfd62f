import { errorCodes, KafkaError } from '@ottla/protocol'
import { fetchApi, listOffsetsApi } from '@ottla/protocol/messages'
import { expect, it, vi } from 'vitest'
import { type ConsumerScene, play, t0, t1 } from '../../testing/consumer-scene.ts'
import { listOffsets } from '../offsets/list-offsets.ts'
import { AssignedPartition } from './assigned-partition.ts'
import { Fetcher } from './fetcher.ts'

const lost = new KafkaError('NETWORK_EXCEPTION')
const response = (partition: object = {}) => ({ responses: [{ topic: 't', partitions: [partition] }] })

/** Makes the brokers 1 and 2 the leaders of the partitions 0 and 1. */
function publishLeaders({ publish }: ConsumerScene): void {
  publish(
    [
      {
        name: 't',
        partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, leaderId: partitionIndex + 1 }) as never),
      },
    ],
    [null, null],
  )
}

/** Fetches the first partitions of `t`. Each response of the broker is empty, unless the test sets another. */
function fetchFrom(scene: ConsumerScene, count = 1, maxWaitMs = 500) {
  const { stub } = scene
  publishLeaders(scene)
  const connection = stub.openedConnection()
  const asked: string[] = []
  const startMs = stub.clock.monotonicMs()
  stub.openedConnection = (nodeId?: number) => {
    asked.push(`${nodeId}@${Math.round(stub.clock.monotonicMs() - startMs)}`)
    return connection
  }
  const limits = { minBytes: 1, maxBytes: 1_001, partitionMaxBytes: 100, maxWaitMs, followerMaxAgeMs: 60_000 }
  const events = { onData: vi.fn(), onLostPosition: vi.fn(), onFailed: vi.fn() }
  const fetcher = new Fetcher({
    ...limits,
    ...events,
    cluster: stub.cluster,
    purpose: 'fetch',
    isCommittedOnly: false,
    isCrcChecked: true,
    rackId: '',
  })
  const partitions = Array.from({ length: count }, (_, number) => new AssignedPartition('t', number))
  for (const partition of partitions) {
    partition.moveTo(0)
    fetcher.add(partition)
  }
  return {
    ...events,
    fetcher,
    partition: partitions[0]!,
    asked,
    send: vi.spyOn(connection, 'send'),
    refresh: vi.spyOn(stub, 'refresh'),
  }
}

const moved = response({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })

it.each([
  ['an unreachable follower', [response({ preferredReadReplica: 2 }), lost], '1@0 2@0 1@100', 1],
  ['lost connections around a success', [lost, lost, response(), lost], '1@0 1@100 1@300 1@300 1@400', 3],
  ['partition errors around a success', [moved, moved, response(), moved], '1@0 1@100 1@300 1@300 1@400', 3],
  ['an offset out of range', [response({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE })], '1@0 1@100', 0],
  ['a forbidden topic', [response({ errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED })], '1@0 1@100', 0],
  ['a final error', [new TypeError('bug')], '1@0 1@100', 0],
  ['a divergence in epoch zero', [response({ divergingEpoch: { epoch: 0, endOffset: 0 } })], '1@0 1@100', 0],
])('chooses the broker and the backoff after %s', (_title, responses, expected, refreshCount) =>
  play(async (scene) => {
    scene.respond(fetchApi, ...responses)
    const { asked, refresh, onData } = fetchFrom(scene)
    await scene.sleep(450)
    expect([asked.join(' '), refresh.mock.calls.length]).toEqual([expected, refreshCount])
    expect(onData).not.toHaveBeenCalled()
  }),
)

it.each([
  [500, 30_000],
  [40_000, 45_000],
])('shares its buffer between brokers, and allows a wait of %i ms a timeout of %i ms', (waitMs, timeoutMs) =>
  play(async (scene) => {
    const { send } = fetchFrom(scene, 2, waitMs)
    await scene.sleep(1)
    expect(send.mock.calls.map((call) => call.slice(1))).toMatchObject(
      Array(2).fill([{ maxBytes: 501 }, { timeoutMs }]),
    )
  }),
)

it('ends a backoff at a seek, and uses at most two connections to a broker', () =>
  play(async (scene) => {
    scene.respond(fetchApi, moved)
    const { asked, fetcher, partition } = fetchFrom(scene)
    for (const _seek of [1, 2, 3]) {
      await scene.sleep(20)
      partition.seek(0)
      fetcher.pump()
    }
    await scene.sleep(20)
    expect(asked).toEqual(['1@0', '1@20', '1@40'])
  }))

it.each([
  ['paused', (partition: AssignedPartition) => partition.setHold('paused', true)],
  ['leaving', (partition: AssignedPartition) => partition.advance('leaving')],
])('does not fetch a partition that is %s', (_, change) =>
  play(async (scene) => {
    const { asked, partition } = fetchFrom(scene)
    change(partition)
    await scene.sleep(1)
    expect(asked).toEqual([])
  }),
)

it.each(['close', 'delete'] as const)('ignores a response that arrives after %s', (method) =>
  play(async (scene) => {
    scene.respond(fetchApi, () => scene.sleep(10).then(() => response({ highWatermark: 5 })))
    const { fetcher, partition, asked } = fetchFrom(scene)
    await scene.sleep(1)
    fetcher[method](partition)
    await scene.sleep(1_000)
    expect([partition.buffer.ends.highWatermark, asked]).toEqual([-1, ['1@0']])
  }),
)

it("fails a lookup at once with one leader's final error, although another's is retriable", () =>
  play(async (scene) => {
    publishLeaders(scene)
    scene.respond(listOffsetsApi, lost, new KafkaError('TOPIC_AUTHORIZATION_FAILED'))
    const lookup = listOffsets(
      scene.stub.cluster,
      [t0, t1].map((one) => ({ ...one, timestamp: -1 })),
      { isCommittedOnly: false, timeoutMs: 5_000 },
    )
    await expect(lookup).rejects.toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
  }))
