import { NodeClock, NodeRandom } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import { listOffsetsResponse, type MetadataRequest, metadataResponse } from '@ottla/protocol/messages'
import { describe, expect, it } from 'vitest'
import type { Connection } from '../../connection/connection.ts'
import { ConnectionError } from '../../connection/connection-error.ts'
import { isRetriableError } from '../../errors.ts'
import { ClusterMetadata } from '../../metadata.ts'
import type { Router } from '../../routing.ts'
import { PartitionAdmin } from '../partitions.ts'
import { type Asking, askEach, atController, atLeaders } from './ask-each.ts'

/** A stub connection that records the id of its broker. */
type Known = Connection & { readonly brokerId: number | 'any' }

/**
 * A stub cluster of three brokers. `leaders` are the partition leaders of topic `a`. It makes five attempts without
 * backoff.
 */
function cluster({ leaders = [1, 2], controllerId = 3, down = [] as number[] } = {}) {
  const state = { leaders, controllerId }
  const metadata = new ClusterMetadata()
  const send = async (_api: unknown, { topics }: MetadataRequest) =>
    metadataResponse.create({
      controllerId: state.controllerId,
      brokers: [1, 2, 3].map((nodeId) => ({ nodeId, host: 'h', port: nodeId })),
      topics: (topics ?? []).map(({ name }) => ({
        name,
        errorCode: name === 'a' ? 0 : 3,
        partitions: name === 'a' ? state.leaders.map((leaderId, partitionIndex) => ({ partitionIndex, leaderId })) : [],
      })),
    })
  const connectionTo = async (brokerId: number | 'any') => {
    if (down.includes(brokerId as number)) throw new ConnectionError('unreachable', `cannot connect to h:${brokerId}`)
    return { brokerId, send } as unknown as Known
  }
  const router = {
    clock: new NodeClock(),
    random: new NodeRandom(),
    metadata,
    connectionTo,
    anyConnection: () => connectionTo('any'),
    async retrying<T>(attempt: () => Promise<T>): Promise<T> {
      for (let count = 1; ; count += 1) {
        try {
          return await attempt()
        } catch (error) {
          if (!isRetriableError(error) || count === 5) throw error
        }
      }
    },
  } as unknown as Router
  return { router, state }
}

/**
 * A stub request handler. It responds to each item with the id of the broker that received the item, and records the
 * requests in `asked`.
 */
function answering<Item>(place: Asking<Item, unknown>['place'], asked: string[], errors: Record<string, string> = {}) {
  const ask: Asking<Item, string>['ask'] = async (connection, items) => {
    const { brokerId } = connection as Known
    asked.push(`${brokerId}: ${items.map((item) => JSON.stringify(item)).join(' ')}`)
    return items.map((item) => {
      const errorName = errors[`${brokerId} ${JSON.stringify(item)}`]
      return errorName === undefined ? `from ${brokerId}` : new KafkaError(errorName as 'NOT_CONTROLLER')
    })
  }
  return { place, ask }
}

describe('askEach', () => {
  it('sends one request per broker and returns results in item order', async () => {
    const asked: string[] = []
    const place = async (items: readonly number[]) => items.map((item) => (item % 2) + 1)
    const answers = await askEach(cluster().router, [1, 2, 3, 4], answering(place, asked))
    expect(answers).toEqual(['from 2', 'from 1', 'from 2', 'from 1'])
    expect(asked.sort()).toEqual(['1: 2 4', '2: 1 3'])
  })

  it('retries only the items whose leader moved, at the new leader, and keeps other errors', async () => {
    const { router, state } = cluster()
    const asked: string[] = []
    const [moving, staying] = [0, 1].map((partition) => ({ topic: 'a', partition }))
    const asking = answering<typeof moving>(atLeaders(router).place as never, asked, {
      [`1 ${JSON.stringify(moving)}`]: 'NOT_LEADER_OR_FOLLOWER',
      [`2 ${JSON.stringify(staying)}`]: 'TOPIC_AUTHORIZATION_FAILED',
    })
    const moved: typeof asking = {
      ...asking,
      ask: (...call) => {
        state.leaders = [3, 2]
        return asking.ask(...call)
      },
    }
    const answers = await askEach(router, [moving, staying], moved)
    expect(answers[0]).toBe('from 3')
    expect(answers[1]).toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' })
    expect(asked).toHaveLength(3)
  })

  it('reports unknown partitions after refreshing the metadata', async () => {
    const { router } = cluster()
    const wanted = [
      { topic: 'a', partition: 9 },
      { topic: 'b', partition: 0 },
    ]
    const answers = await askEach(router, wanted, answering(atLeaders(router).place as never, []))
    for (const answer of answers) expect(answer).toMatchObject({ errorName: 'UNKNOWN_TOPIC_OR_PARTITION' })
  })

  it('fails only the items of a broker that is down, and rejects if no broker is reachable', async () => {
    const { router } = cluster({ down: [2] })
    const answers = await askEach(
      router,
      [1, 2],
      answering(async (ids) => ids as number[], []),
    )
    expect(answers[0]).toBe('from 1')
    expect(answers[1]).toMatchObject({ errorName: 'NETWORK_EXCEPTION', message: 'broker 2: cannot connect to h:2' })
    const none = cluster({ down: ['any' as never] }).router
    const asking = answering(async (items: readonly unknown[]) => items.map(() => 'any' as const), [])
    await expect(askEach(none, [1], asking)).rejects.toMatchObject({ kind: 'unreachable' })
  })

  it('sends to the controller directly if a broker does not forward the request', async () => {
    const { router } = cluster()
    const asked: string[] = []
    const answers = await askEach(router, [1], answering(atController(router), asked, { 'any 1': 'NOT_CONTROLLER' }))
    expect([answers, asked]).toEqual([['from 3'], ['any: 1', '3: 1']])
  })

  it('reports an error for an item that is missing from the response', async () => {
    const ask = async () => []
    const place = async (items: readonly number[]) => items
    const [answer] = await askEach(cluster().router, [1], { place, ask })
    expect(answer).toMatchObject({ errorName: 'UNKNOWN_SERVER_ERROR' })
  })
})

it('asks a leader again that has not yet learned of a new topic', async () => {
  const { router } = cluster()
  const responses = [new KafkaError('UNKNOWN_TOPIC_OR_PARTITION'), 'offset 0']
  const asking = { ...atLeaders(router), ask: async () => [responses.shift()] }
  const partitions = ['a', 'missing'].map((topic) => ({ topic, partition: 0 }))
  expect(await askEach(router, partitions, asking)).toMatchObject([
    'offset 0',
    { errorName: 'UNKNOWN_TOPIC_OR_PARTITION' },
  ])
})

it('fails only the offset lookups that their leader is too old for (KAFKA-16480)', async () => {
  const topics = [{ name: 'a', partitions: [{ partitionIndex: 0, offset: 5 }] }]
  const old = { versionFor: () => 8, send: async () => listOffsetsResponse.create({ topics }) }
  const admin = new PartitionAdmin(Object.assign(cluster().router, { connectionTo: async () => old }))
  const wanted = (['earliest-local', 'latest-tiered'] as const).map((at) => ({ topic: 'a', partition: 0, at }))
  expect(await admin.offsets(wanted)).toMatchObject([{ offset: 5 }, { error: { errorName: 'UNSUPPORTED_VERSION' } }])
})
