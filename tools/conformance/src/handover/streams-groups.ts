import type { Client } from '@ottla/client'
import { errorCodes, KafkaError, type MessageInput } from '@ottla/protocol'
import {
  type StreamsGroupHeartbeatRequest,
  streamsGroupDescribeApi,
  streamsGroupHeartbeatApi,
  streamsGroupTopologyDescriptionUpdateApi,
} from '@ottla/protocol/messages'
import { ask } from './requests.ts'

export const LIVING_STREAMS = 'living-streams'

export const patientStreamsGroups = {
  'group.streams.max.session.timeout.ms': '1800000',
  'group.streams.session.timeout.ms': '1800000',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
} as const

/** Leaves a streams group mid-rebalance, with `first` required to revoke a task for `second`. */
export async function fillStreamsGroup(client: Client, groupId: string, topic: string): Promise<void> {
  if (!(await servesStreamsGroups(client))) return
  const topology = { subtopologies: [{ subtopologyId: '0', sourceTopics: [topic] }] }
  const join = (memberId: string, port: number) =>
    heartbeat(client, {
      groupId,
      memberId,
      topology,
      processId: `process-of-${memberId}`,
      rebalanceTimeoutMs: 1_800_000,
      userEndpoint: { host: 'app', port },
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
    })
  const { memberEpoch } = await join('first', 1)
  await join('second', 2)
  // Kafka must be able to load the record in which Ottla stores the description.
  const topologyDescription = { subtopologies: [{ nodes: [{ name: 'read', nodeType: 1, sourceTopics: [topic] }] }] }
  await ask(
    client,
    streamsGroupTopologyDescriptionUpdateApi,
    { groupId, memberId: 'first', topologyDescription },
    ({ errorCode }) => errorCode,
  )
  await heartbeat(client, { groupId, memberId: 'first', memberEpoch })
}

/** Checks that the streams group's rebalance is still pending and that the broker has not started another. */
export async function goOnInStreamsGroup(client: Client, groupId: string): Promise<void> {
  if (!(await servesStreamsGroups(client))) return
  const describe = async () =>
    (await ask(client, streamsGroupDescribeApi, { groupIds: [groupId] }, ({ groups }) => groups[0]!.errorCode))
      .groups[0]!
  for (const { memberId, memberEpoch } of (await describe()).members)
    await heartbeat(client, { groupId, memberId, memberEpoch })
  const { groupState, groupEpoch, members } = await describe()
  const owners = members.filter(({ assignment }) => assignment.activeTasks.length > 0).map(({ memberId }) => memberId)
  const found = `${groupState} at epoch ${groupEpoch}, tasks with ${owners}`
  if (found !== 'Reconciling at epoch 3, tasks with first') throw new KafkaError('UNKNOWN_SERVER_ERROR', found)
}

async function servesStreamsGroups(client: Client): Promise<boolean> {
  const connection = await client.anyConnection()
  if (connection.versionsOf(streamsGroupDescribeApi.key) === undefined) return false
  const { groups } = await connection.send(streamsGroupDescribeApi, { groupIds: ['no-such-group'] })
  return groups[0]!.errorCode !== errorCodes.UNSUPPORTED_VERSION
}

function heartbeat(client: Client, request: MessageInput<StreamsGroupHeartbeatRequest>) {
  return ask(client, streamsGroupHeartbeatApi, request, ({ errorCode }) => errorCode)
}
