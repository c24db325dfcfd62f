import { Connection } from '@ottla/client/connection'
import { World } from '@ottla/platform/simulated'
import {
  type ApiSpec,
  encodeRequest,
  encodeResponse,
  errorCodes,
  errorNameOf,
  METADATA_TOPIC_ID,
  UnsupportedFieldError,
} from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { beforeAll, expect, it } from 'vitest'
import type { RequestContext } from '../server/context.ts'
import { SimulatedCluster } from '../testing/index.ts'
import { requiredPermissions } from '../testing/required-permissions.ts'
import { batchOf, UNKNOWN_ID } from '../testing/served-broker.ts'
import { handlers, quorumHandlers } from './index.ts'

type AnyApi = ApiSpec<unknown, unknown>

const world = new World('served versions')
const topicIds = new Map<string, string>()
const idOf = (topic: string) => topicIds.get(topic) ?? UNKNOWN_ID
let cluster: SimulatedCluster

const ofMetadataLog = (partition: object) => ({
  topics: [
    {
      topicName: '__cluster_metadata',
      topic: '__cluster_metadata',
      name: '__cluster_metadata',
      topicId: METADATA_TOPIC_ID,
      partitions: [partition],
    },
  ],
})
/** Raft requests with stale epochs, so that the responses name the leader and its address. */
const quorumRequests: readonly (readonly [{ readonly key: number }, object])[] = [
  [messages.fetchApi, ofMetadataLog({ currentLeaderEpoch: 0, lastFetchedEpoch: 0, partitionMaxBytes: 1_000 })],
  [messages.voteApi, ofMetadataLog({ replicaId: 2 })],
  [messages.beginQuorumEpochApi, ofMetadataLog({ leaderId: 2 })],
  [messages.endQuorumEpochApi, ofMetadataLog({ leaderId: 2 })],
  [messages.fetchSnapshotApi, ofMetadataLog({})],
  [messages.describeQuorumApi, ofMetadataLog({})],
]

/** Drops the fields that the version cannot carry. */
function fitted(api: AnyApi, version: number, request: object): object {
  const without = (value: unknown, field: string): unknown => {
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
    if (Array.isArray(value)) return value.map((element) => without(element, field))
    return Object.fromEntries(
      Object.entries(value).flatMap(([name, part]) => (name === field ? [] : [[name, without(part, field)]])),
    )
  }
  try {
    encodeRequest(api, version, { correlationId: 0, clientId: null }, request)
    return request
  } catch (error) {
    if (!(error instanceof UnsupportedFieldError)) throw error
    return fitted(api, version, without(request, error.fieldName.split('.').at(-1)!) as object)
  }
}

function* requestsOf(api: AnyApi): Generator<{ readonly version: number; readonly request: object }> {
  const samples = [
    {},
    ...requiredPermissions.filter((need) => need.api.key === api.key).map(({ request }) => request(idOf)),
    ...quorumRequests.filter(([{ key }]) => key === api.key).map(([, request]) => request),
  ]
  for (let version = api.oldest; version <= api.latestStable; version += 1) {
    for (const sample of samples) yield { version, request: fitted(api, version, sample) }
  }
}

beforeAll(async () => {
  cluster = await SimulatedCluster.prepare(world, { controllerIds: [1, 2], brokerIds: [1, 3] })
  await world.run(async () => {
    await cluster.start()
    const connection = await cluster.connect(1)
    const topics = ['shop', 'hidden', 'inbox'].map((name) => ({
      name,
      assignments: [{ brokerIds: [1, 3] }],
      numPartitions: -1,
      replicationFactor: -1,
    }))
    for (const { name, topicId } of (await connection.send(messages.createTopicsApi, { topics })).topics) {
      topicIds.set(name, topicId)
      const topicData = [{ topicId, partitionData: [{ records: batchOf(1) }] }]
      await connection.send(messages.produceApi, { acks: -1, timeoutMs: 5_000, topicData })
    }
  })
})

it('serves consumers from a follower from Fetch version 11, without a replica selector', async () => {
  const outcomes = await world.run(async () => {
    const leader = await cluster.connect(1)
    const topics = [{ name: 'near', assignments: [{ brokerIds: [1, 3] }], numPartitions: -1, replicationFactor: -1 }]
    await leader.send(messages.createTopicsApi, { topics })
    const topicData = [{ name: 'near', partitionData: [{ records: batchOf(1) }] }]
    const produce = { acks: -1, timeoutMs: 5_000, topicData }
    await cluster.until('the leader takes records', async () => {
      const { responses } = await leader.send(messages.produceApi, produce, { versionMax: 12 })
      return responses[0]!.partitionResponses[0]!.errorCode === errorCodes.NONE
    })
    await world.sleep(2_000)
    const follower = await cluster.connect(3)
    const request = { topics: [{ topic: 'near', partitions: [{ partitionMaxBytes: 1_000 }] }] }
    const responses = await Promise.all(
      [10, 11].map((versionMax) => follower.send(messages.fetchApi, request, { versionMax })),
    )
    return responses.map(({ responses: [topic] }) => topic!.partitions[0]!)
  })
  expect(outcomes.map(({ errorCode, records }) => [errorNameOf(errorCode), records!.length > 0])).toEqual([
    ['NOT_LEADER_OR_FOLLOWER', false],
    ['NONE', true],
  ])
})

it('describes producers on a follower, and lists its offsets for the debugging replica id', async () => {
  const codes = await world.run(async () => {
    const follower = await cluster.connect(3)
    const described = await follower.send(messages.describeProducersApi, {
      topics: [{ name: 'near', partitionIndexes: [0] }],
    })
    const topics = [{ name: 'near', partitions: [{ timestamp: -1 }] }]
    const listed = await Promise.all(
      [-1, -2].map((replicaId) => follower.send(messages.listOffsetsApi, { replicaId, topics })),
    )
    return [described, ...listed].map(({ topics: [topic] }) => errorNameOf(topic!.partitions[0]!.errorCode))
  })
  expect(codes).toEqual(['NONE', 'NOT_LEADER_OR_FOLLOWER', 'NONE'])
})

it('encodes the failure response of every handler at every version', async () => {
  const codes = [errorCodes.UNKNOWN_SERVER_ERROR, errorCodes.GROUP_AUTHORIZATION_FAILED, errorCodes.POLICY_VIOLATION]
  for (const { load } of [...handlers, ...quorumHandlers]) {
    const { api, failed } = (await load()).handler
    for (const { version, request } of requestsOf(api)) {
      const context = { apiVersion: version, principal: 'User:ann' } as RequestContext
      for (const code of codes) {
        const encode = () => encodeResponse(api, version, 0, failed(api.request.create(request), code, context, 'why'))
        expect(encode, `${api.name} v${version} with ${errorNameOf(code)}`).not.toThrow()
      }
    }
  }
})

it.each([
  ['a leader', 1, 9092],
  ['a follower', 3, 9092],
  ['one controller', 1, 9093],
  ['the other controller', 2, 9093],
])('encodes the responses of %s at every version', { tags: 'slow' }, async (_role, id, port) => {
  const { network, clock } = cluster.node(id).clientPlatform
  const failures: string[] = []
  const apis = await Promise.all(
    [...handlers, ...quorumHandlers].map(async ({ load }) => (await load()).handler.api as AnyApi),
  )
  await world.run(async () => {
    for (const api of new Set(apis)) {
      for (const { version, request } of requestsOf(api)) {
        // Some requests close their connection, or get no response.
        const connection = await Connection.open({ network, clock, host: `node-${id}`, port, clientId: 'test' })
        if (connection.versionsOf(api.key) !== undefined) {
          await Promise.allSettled([connection.send(api, request, { versionMax: version, timeoutMs: 1_000 })])
        }
        connection.close()
        const logged = world.log.tail(20).filter((line) => /failed unexpectedly|cannot be encoded/.test(line))
        failures.push(...logged.filter((line) => !failures.includes(line)))
      }
    }
  })
  expect(failures).toEqual([])
})
