import { apis } from '@ottla/protocol'
import { describeGroupsApi, offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import type { Client } from '../../client.ts'
import { AdminContext } from '../admin/admin-context.ts'
import { reassignmentMethods } from '../admin/reassignments.ts'
import { throwFirst } from '../admin/topics.ts'
import type { CoreLink } from '../core-link.ts'
import type { ApiVersions, Broker } from '../types/assigner.ts'
import type { TopicOffsets } from '../types/messages.ts'
import { brokerMetadata } from './broker-metadata.ts'
import { fetchMessages } from './fetch-messages.ts'
import { groupDescription } from './group-description.ts'
import { produceMessages } from './produce-messages.ts'

/** The last OffsetFetch and OffsetCommit version that identifies topics by name. */
const NAMES_UP_TO = 9
/** The first OffsetFetch version that takes a list of groups. */
const GROUPS_FROM = 8

/** KafkaJS's `Broker` object for custom assigners. Its connection opens on demand and closes with the consumer. */
export function brokerView(link: CoreLink, nodeId: number): Broker {
  const client = (): Client => link.client
  const connection = () => client().connectionTo(nodeId)
  const { alterPartitionReassignments, listPartitionReassignments } = reassignmentMethods(new AdminContext(link))
  return {
    isConnected: () => link.isConnected,
    connect: async () => void (await connection()),
    disconnect: async () => undefined,
    alterPartitionReassignments,
    listPartitionReassignments,

    async apiVersions() {
      const open = await connection()
      const versions: ApiVersions = {}
      for (const { key } of Object.values(apis)) {
        const found = open.versionsOf(key)
        if (found !== undefined) versions[key] = { minVersion: found.min, maxVersion: found.max }
      }
      return versions
    },

    async metadata(topics) {
      await client().cluster.refresh({ topics })
      const { brokers, topicMetadata } = brokerMetadata(client())
      return { brokers, topicMetadata: topicMetadata.filter(({ topic }) => topics.includes(topic)) }
    },

    async describeGroups({ groupIds }) {
      const { groups } = await (await connection()).send(describeGroupsApi, { groups: groupIds })
      return { groups: groups.map(groupDescription) }
    },

    async offsetCommit({ groupId, groupGenerationId, memberId, topics }) {
      const request = {
        groupId,
        memberId,
        generationIdOrMemberEpoch: groupGenerationId,
        topics: topics.map(({ topic: name, partitions }) => ({
          name,
          partitions: partitions.map(({ partition, offset }) => ({
            partitionIndex: partition,
            committedOffset: Number(offset),
          })),
        })),
      }
      const response = await (await connection()).send(offsetCommitApi, request, { versionMax: NAMES_UP_TO })
      throwFirst(response.topics.flatMap(({ partitions }) => partitions))
      return response
    },

    async offsetFetch({ groupId, topics }) {
      const open = await connection()
      const wanted = topics.map(({ topic: name, partitions }) => ({
        name,
        partitionIndexes: partitions.map(({ partition }) => partition),
      }))
      const isForMany = open.versionFor(offsetFetchApi, NAMES_UP_TO) >= GROUPS_FROM
      const request = isForMany ? { groups: [{ groupId, topics: wanted }] } : { groupId, topics: wanted }
      const response = await open.send(offsetFetchApi, request, { versionMax: NAMES_UP_TO })
      const group = response.groups[0] ?? response
      throwFirst([group, ...group.topics.flatMap(({ partitions }) => partitions)])
      const responses = group.topics.map(
        ({ name: topic, partitions }): TopicOffsets => ({
          topic,
          partitions: partitions.map(({ partitionIndex: partition, committedOffset, metadata, errorCode }) => {
            return { partition, offset: String(committedOffset), metadata, errorCode }
          }),
        }),
      )
      return { responses }
    },

    fetch: async (request) => fetchMessages(await connection(), request),
    produce: (request) => produceMessages(client(), request),
  }
}
