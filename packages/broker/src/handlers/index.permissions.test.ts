import { Connection } from '@ottla/client/connection'
import { apisByKey, errorNameOf } from '@ottla/protocol'
import {
  addPartitionsToTxnApi,
  consumerGroupHeartbeatApi,
  createTopicsApi,
  describeClusterApi,
  findCoordinatorApi,
  initProducerIdApi,
  metadataApi,
  offsetCommitApi,
  produceApi,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { beforeAll, describe, expect, it } from 'vitest'
import type { Need } from '../testing/required-permissions/need.ts'
import { onShareGroups } from '../testing/required-permissions/share-groups.ts'
import { requiredPermissions } from '../testing/required-permissions.ts'
import { ScriptedAuthorizer } from '../testing/scripted-authorizer.ts'
import { batchOf, ServedBroker, UNKNOWN_ID } from '../testing/served-broker.ts'
import { handlers, nodeHandlers } from './index.ts'

const authorizer = new ScriptedAuthorizer()
const topicIds = new Map<string, string>()
let served: ServedBroker

beforeAll(async () => {
  served = await ServedBroker.start('needed rights', {}, { authorizer, telemetry: { clientMetrics() {} } })
  for (const name of ['shop', 'hidden', 'inbox', 'attic']) {
    topicIds.set(name, await served.createTopic(name))
    await served.produce(name, batchOf(1))
  }
  for (const keyType of [0, 1]) await served.send(findCoordinatorApi, { keyType, coordinatorKeys: ['any'] })
  await served.world.advance(1_000)
  const topics = [{ name: 'shop', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }]
  for (const groupId of ['readers', 'team']) await served.send(offsetCommitApi, { groupId, topics }, { versionMax: 9 })
  const join = { memberEpoch: 0, rebalanceTimeoutMs: 60_000, subscribedTopicNames: ['shop'], topicPartitions: [] }
  await served.send(consumerGroupHeartbeatApi, { groupId: 'crew', memberId: 'm', ...join })
  for (const transactionalId of ['till', 'open']) {
    const request = { transactionalId, transactionTimeoutMs: 60_000 }
    const { producerId } = await served.send(initProducerIdApi, request)
    if (transactionalId === 'till') continue
    const v3AndBelowTopics = [{ name: 'inbox', partitions: [0] }]
    const add = { v3AndBelowTransactionalId: transactionalId, v3AndBelowProducerId: producerId, v3AndBelowTopics }
    await served.send(addPartitionsToTxnApi, add, { versionMax: 3 })
  }
})

const TOPICS = [
  'shop',
  'hidden',
  'inbox',
  'attic',
  'old',
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
]
const NAMES = [...TOPICS, 'readers', 'team', 'crew', 'till', 'open']

/**
 * Extracts from a response its authorization errors, the resource names that it reveals, and its authorized operations.
 */
function inspectResponse(answer: unknown): { rejections: string[]; names: string[]; operations: number[] } {
  const rejections: string[] = []
  const operations: number[] = []
  const names = new Set<string>()
  const look = (value: unknown, field: string) => {
    if (typeof value === 'string' && NAMES.includes(value)) names.add(value)
    if (typeof value === 'number' && /errorCode$/i.test(field) && errorNameOf(value).endsWith('AUTHORIZATION_FAILED')) {
      rejections.push(errorNameOf(value))
    }
    if (typeof value === 'number' && /authorizedOperations$/i.test(field) && value >= 0) operations.push(value)
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return
    for (const [name, part] of Object.entries(value)) look(part, name)
  }
  look(answer, '')
  return { rejections, names: [...names].sort(), operations }
}

type Ask = (need: Need, rights?: readonly string[]) => Promise<ReturnType<typeof inspectResponse>>

/** Returns a function that sends a request with the given permissions, or with all permissions if none are given. */
function askOn(connectionOf: () => Connection): Ask {
  return async ({ api, version, request, takes, listsOperations }, rights) => {
    authorizer.allowed = undefined
    if (takes !== undefined) topicIds.set(takes, await served.createTopic(takes))
    authorizer.allowed = rights
    const asked = request((topic) => topicIds.get(topic) ?? UNKNOWN_ID)
    const answer = await served.world.run(() => connectionOf().send(api, asked, { versionMax: version }))
    const heard = inspectResponse(answer)
    return listsOperations === true ? heard : { ...heard, operations: [] }
  }
}

async function expectNeeded(need: Need, ask: Ask): Promise<void> {
  const all = await ask(need)
  expect(all.rejections).toEqual([])
  expect((await ask(need, [])).rejections).toEqual(need.rejections)
  for (const rights of need.enough) {
    expect(await ask(need, rights), `with ${rights}`).toEqual(all)
    for (const right of rights) {
      const others = rights.filter((other) => other !== right)
      expect(await ask(need, others), `without ${right}`).not.toEqual(all)
    }
  }
}

const titled = (needs: readonly Need[]) => needs.map((need) => [`${need.name}, version ${need.version}`, need] as const)

describe('authorization on a broker', () => {
  it.each(titled(requiredPermissions.filter((need) => !onShareGroups.includes(need))))(
    'is enforced for %s',
    (_name, need) =>
      expectNeeded(
        need,
        askOn(() => served.connection),
      ),
  )

  it('closes the connection of an unauthorized Produce with acks=0', async () => {
    const topicData = [{ name: 'inbox', partitionData: [{ index: 0, records: batchOf(1) }] }]
    authorizer.allowed = []
    await served.reconnect()
    const answer = served.send(produceApi, { acks: 0, timeoutMs: 1_000, topicData }, { versionMax: 12 })
    await answer.catch(() => undefined)
    await expect(served.send(metadataApi, { topics: [] })).rejects.toThrow()
    await served.reconnect()
  })

  it('requires ALTER on the cluster to create a topic that is restored from remote storage', async () => {
    const configs = [{ name: 'remote.log.restore.from', value: 'q9cVnW3kS1u0bXh2dGZpZQ:4' }]
    const topics = [{ name: 'new', numPartitions: 1, replicationFactor: 1, configs }]
    const create = async (...allowed: string[]) => {
      authorizer.allowed = allowed
      return errorNameOf((await served.send(createTopicsApi, { topics, timeoutMs: 5_000 })).topics[0]!.errorCode)
    }
    expect(await create('CREATE TOPIC new', 'CREATE CLUSTER kafka-cluster')).toBe('CLUSTER_AUTHORIZATION_FAILED')
    expect(await create('ALTER CLUSTER kafka-cluster')).toBe('TOPIC_AUTHORIZATION_FAILED')
    // The request reaches the controller, which rejects it because the topic is not tiered.
    expect(await create('CREATE TOPIC new', 'ALTER CLUSTER kafka-cluster')).toBe('INVALID_CONFIG')
  })

  it("receives the caller's principal and address", async () => {
    authorizer.asked.length = 0
    await served.send(metadataApi, { topics: [{ name: 'shop' }] })
    const { apiKey, principal, clientHost, listenerName } = authorizer.asked[0]!.request
    expect({ apiKey, principal, listenerName }).toEqual({
      apiKey: 3,
      principal: 'User:ANONYMOUS',
      listenerName: 'PLAINTEXT',
    })
    expect(clientHost).toBe('client of broker')
  })

  it('is specified for every served API', () => {
    const keys = new Set(requiredPermissions.map(({ api }) => api.key))
    expect(handlers.filter(({ key }) => !keys.has(key))).toEqual([])
  })
})

describe('authorization on a controller', () => {
  const controllerKeys = new Set(
    nodeHandlers.map(({ key }) => key).filter((key) => apisByKey.get(key)!.listeners.includes('controller')),
  )
  let connection: Connection
  beforeAll(async () => {
    const { network, clock, logger } = served.simulated.clientPlatform
    const where = { host: 'broker', port: 9093 }
    connection = await served.world.run(() => Connection.open({ network, clock, logger, ...where, clientId: 'test' }))
  })

  const needs = requiredPermissions.filter(
    ({ api }) => controllerKeys.has(api.key) && api.key !== describeClusterApi.key,
  )
  it.each(titled(needs))('is enforced for %s', (_name, need) =>
    expectNeeded(
      need,
      askOn(() => connection),
    ),
  )

  it('is required for DescribeCluster', async () => {
    const ask = async (rights: readonly string[]) => {
      authorizer.allowed = rights
      const answer = await served.world.run(() => connection.send(describeClusterApi, { endpointType: 2 }))
      return errorNameOf(answer.errorCode)
    }
    expect(await ask(['DESCRIBE CLUSTER kafka-cluster'])).toBe('CLUSTER_AUTHORIZATION_FAILED')
    expect(await ask(['ALTER CLUSTER kafka-cluster'])).toBe('NONE')
  })
})

// These run last, because share groups create an internal topic that the tests above expect to be missing.
describe('authorization for share groups', () => {
  beforeAll(async () => {
    authorizer.allowed = undefined
    const picker = { groupId: 'pickers', memberId: 'm', memberEpoch: 0, subscribedTopicNames: ['shop'] }
    await served.send(shareGroupHeartbeatApi, picker)
    await served.world.advance(2_000)
    await served.send(shareGroupHeartbeatApi, picker)
  })

  it.each(titled(onShareGroups))('is enforced for %s', (_name, need) =>
    expectNeeded(
      need,
      askOn(() => served.connection),
    ),
  )
})
