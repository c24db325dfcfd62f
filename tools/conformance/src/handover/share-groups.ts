import { setTimeout as delay } from 'node:timers/promises'
import { type Client, succeeded } from '@ottla/client'
import { errorCodes, KafkaError } from '@ottla/protocol'
import {
  alterShareGroupOffsetsApi,
  findCoordinatorApi,
  shareAcknowledgeApi,
  shareFetchApi,
  shareGroupDescribeApi,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { ask, produceBatch } from './requests.ts'

export const LIVING_SHARE = 'living-share'

export const patientShareGroups = {
  'group.share.max.session.timeout.ms': '1800000',
  'group.share.session.timeout.ms': '1800000',
  'share.coordinator.state.topic.num.partitions': '2',
} as const

const memberId = 'worker'
/** The acknowledgement types for offsets 0 to 3: accept, release, reject, accept. */
const VERDICTS = [1, 2, 3, 1]
const TRIES = 100

/**
 * Creates a share group with one member, and a topic of the same name with four records. Only offset 1 remains
 * available for delivery.
 */
export async function fillShareGroup(client: Client, groupId: string): Promise<void> {
  if (!(await servesShareGroups(client))) return
  succeeded(await client.admin.topics.create([{ name: groupId, partitions: 1 }]))
  const records = VERDICTS.map(() => ({ key: null, value: Buffer.from('job') }))
  await produceBatch(client, { topic: groupId, partition: 0 }, records)
  const key = `${groupId}:${(await client.topic(groupId)).id}:0`
  await ask(
    client,
    findCoordinatorApi,
    { keyType: 2, coordinatorKeys: [key] },
    (found) => found.coordinators[0]!.errorCode,
  )
  const topics = [{ topicName: groupId, partitions: [{ partitionIndex: 0, startOffset: 0 }] }]
  await ask(client, alterShareGroupOffsetsApi, { groupId, topics }, ({ errorCode }) => errorCode)
  await heartbeat(client, groupId, 0)
  await work(client, groupId, [{ firstOffset: 0, lastOffset: 3, acknowledgeTypes: VERDICTS }])
}

/** Checks that the share group keeps its epoch and redelivers only the released record. */
export async function goOnInShareGroup(client: Client, groupId: string): Promise<void> {
  const { groups } = await ask(
    client,
    shareGroupDescribeApi,
    { groupIds: [groupId] },
    (all) => all.groups[0]!.errorCode,
  )
  const before = groups[0]!.members[0]!.memberEpoch
  const { memberEpoch } = await heartbeat(client, groupId, before)
  const old = (await work(client, groupId, [])).filter(({ firstOffset }) => firstOffset < VERDICTS.length)
  const isRight = old.length === 1 && old[0]!.firstOffset === 1 && old[0]!.lastOffset === 1 && old[0]!.deliveryCount > 1
  if (isRight && memberEpoch === before) return
  throw new KafkaError('UNKNOWN_SERVER_ERROR', `epoch ${before} became ${memberEpoch}; acquired ${JSON.stringify(old)}`)
}

/**
 * Runs one share session: fetches until it acquires records, then acknowledges and closes. Returns the acquired ranges.
 */
async function work(
  client: Client,
  groupId: string,
  acknowledgementBatches: readonly { firstOffset: number; lastOffset: number; acknowledgeTypes: number[] }[],
) {
  const topicId = (await client.topic(groupId)).id!
  const connection = await client.anyConnection()
  const session = (shareSessionEpoch: number, batches: typeof acknowledgementBatches) => {
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: batches }] }]
    return { groupId, memberId, shareSessionEpoch, topics }
  }
  for (let epoch = 0; epoch < TRIES; epoch += 1) {
    const wish = { maxWaitMs: 200, minBytes: 1, maxRecords: 500, batchSize: 500 }
    const { responses } = await connection.send(shareFetchApi, { ...session(epoch, []), ...wish })
    const acquired = responses[0]?.partitions[0]?.acquiredRecords ?? []
    if (acquired.length > 0) {
      await connection.send(shareAcknowledgeApi, session(-1, acknowledgementBatches))
      return acquired
    }
    await delay(100)
  }
  throw new KafkaError('UNKNOWN_SERVER_ERROR', 'no record is delivered')
}

async function servesShareGroups(client: Client): Promise<boolean> {
  const connection = await client.anyConnection()
  if (connection.versionsOf(shareGroupDescribeApi.key) === undefined) return false
  const { groups } = await connection.send(shareGroupDescribeApi, { groupIds: ['no-such-group'] })
  return groups[0]!.errorCode !== errorCodes.UNSUPPORTED_VERSION
}

function heartbeat(client: Client, groupId: string, memberEpoch: number) {
  const request = { groupId, memberId, memberEpoch, subscribedTopicNames: [groupId] }
  return ask(client, shareGroupHeartbeatApi, request, ({ errorCode }) => errorCode)
}
