import { errorCodes, KafkaError } from '@ottla/protocol'
import { type DescribeGroupsResponse, describeGroupsApi } from '@ottla/protocol/messages'
import type { Client } from '../../client.ts'
import { coordinatorOf } from '../../coordinator.ts'
import type { ConsumerGroupState, GroupDescription } from '../types/admin.ts'

type Described = DescribeGroupsResponse['groups'][number]

/** Describes a group at its coordinator. An unknown group has the state `Dead`. */
export async function describeGroup(client: Client, groupId: string): Promise<GroupDescription> {
  const { connection } = await coordinatorOf(client, 'group', groupId)
  const { groups } = await connection.send(describeGroupsApi, { groups: [groupId] })
  const description = groupDescription(groups[0]!)
  const error = KafkaError.fromCode(description.errorCode, `group ${groupId}`)
  if (error !== undefined) throw error
  return description
}

export function groupDescription(group: Described): GroupDescription & { errorCode: number } {
  const { groupId, groupState, protocolType, protocolData: protocol, members } = group
  // Kafka 4 returns GROUP_ID_NOT_FOUND for an unknown group, but KafkaJS expects only the state `Dead`.
  const errorCode = group.errorCode === errorCodes.GROUP_ID_NOT_FOUND ? 0 : group.errorCode
  return {
    errorCode,
    groupId,
    protocolType,
    protocol,
    state: (groupState || 'Dead') as ConsumerGroupState,
    members: members.map(({ memberId, clientId, clientHost, memberMetadata, memberAssignment }) => ({
      memberId,
      clientId,
      clientHost,
      memberMetadata: Buffer.from(memberMetadata),
      memberAssignment: Buffer.from(memberAssignment),
    })),
  }
}
