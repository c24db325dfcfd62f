import type { KafkaError } from '@ottla/protocol'
import {
  alterShareGroupOffsetsApi,
  deleteShareGroupOffsetsApi,
  describeShareGroupOffsetsApi,
  shareGroupDescribeApi,
} from '@ottla/protocol/messages'
import { checkOffsets } from '../../consumer/offsets/check-offsets.ts'
import { byTopic, type TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { describeCode } from '../../errors.ts'
import type { Router } from '../../routing.ts'
import { type Operation, operationsIn } from '../authorized-operations.ts'
import { askEach, atCoordinators, checkArray } from '../requests/ask-each.ts'
import { indexBy } from '../results/index-by.ts'
import { type Outcome, outcomesOf } from '../results/outcome.ts'
import { byPartition, errorAt, nameOf } from '../results/partition-results.ts'
import { type DescribeGroupsOptions, partitionsOf } from './group-descriptions.ts'
import type { WantedOffsets } from './group-offsets.ts'

/** The state and members of a share group. */
export interface ShareGroupDescription {
  /** The state of the group, such as `Stable` or `Empty`. */
  readonly state: string
  /** The name of the broker's assignor. */
  readonly assignor: string
  /** The group epoch, which grows when members or subscriptions change. */
  readonly epoch: number
  /** The group epoch for which the assignment was computed. */
  readonly assignmentEpoch: number
  /** The id of the broker that coordinates the group. */
  readonly coordinatorId: number
  /** The current members of the group. */
  readonly members: readonly ShareGroupMember[]
  /** The operations that the caller may perform on the group, if `includeAuthorizedOperations` was set. */
  readonly authorizedOperations?: readonly Operation[] | undefined
}

/** A member of a share group, with its subscription and assignment. */
export interface ShareGroupMember {
  /** The id that the coordinator has given this member of the group. */
  readonly memberId: string
  /** The `client.id` of the client. */
  readonly clientId: string
  /** The address from which the member has connected. */
  readonly host: string
  /** The member's epoch, which grows with each assignment that it accepts. */
  readonly epoch: number
  /** The topics to which the member subscribes. */
  readonly topics: readonly string[]
  /** The partitions that the member has now. */
  readonly assignment: readonly TopicPartition[]
}

/** A share group's progress in one partition. */
export interface ShareOffset extends TopicPartition {
  /** The offset of the first unacknowledged record, or -1 if the group has not started on this partition. */
  readonly startOffset: number
  /** The epoch of the leader that last wrote the group's state; `undefined` if the broker does not report it. */
  readonly leaderEpoch: number | undefined
  /** The group's lag in records; `undefined` if the broker does not report it. */
  readonly lag: number | undefined
}

/** Describes share groups and manages their start offsets. Available as `client.admin.groups.share`. */
export class ShareGroupAdmin {
  readonly #router: Router

  constructor(router: Router) {
    this.#router = router
  }

  /** Describes share groups and their members. */
  async describe(
    groupIds: readonly string[],
    { includeAuthorizedOperations = false }: DescribeGroupsOptions = {},
  ): Promise<Outcome<{ groupId: string }, ShareGroupDescription>[]> {
    const described = await askEach<string, ShareGroupDescription>(this.#router, groupIds, {
      place: atCoordinators(this.#router, 'group', (groupId) => groupId),
      ask: async (connection, asked, place) => {
        const { groups } = await connection.send(shareGroupDescribeApi, {
          groupIds: [...asked],
          includeAuthorizedOperations,
        })
        const byId = indexBy(groups, (group) => group.groupId)
        return asked.map((groupId) => {
          const group = byId.get(groupId)
          if (group === undefined) return undefined
          const { groupState: state, assignorName: assignor, groupEpoch: epoch, assignmentEpoch } = group
          const members = group.members.map((member) => ({
            memberId: member.memberId,
            clientId: member.clientId,
            host: member.clientHost,
            epoch: member.memberEpoch,
            topics: member.subscribedTopicNames,
            assignment: partitionsOf(member.assignment.topicPartitions),
          }))
          const description = {
            state,
            assignor,
            epoch,
            assignmentEpoch,
            coordinatorId: Number(place),
            members,
            ...(includeAuthorizedOperations && { authorizedOperations: operationsIn(group.authorizedOperations) }),
          }
          return describeCode(group.errorCode, `group ${groupId}`, group.errorMessage) ?? description
        })
      },
    })
    return outcomesOf(
      groupIds.map((groupId) => ({ groupId })),
      described,
    )
  }

  /** Returns the start offset and lag of each partition of the given share groups. */
  async offsets(
    wanted: readonly WantedOffsets[],
  ): Promise<Outcome<{ groupId: string }, { offsets: readonly Outcome<TopicPartition, ShareOffset>[] }>[]> {
    type Offsets = { offsets: Outcome<TopicPartition, ShareOffset>[] }
    const found = await askEach<WantedOffsets, Offsets>(this.#router, wanted, {
      place: atCoordinators(this.#router, 'group', ({ groupId }) => groupId),
      ask: async (connection, asked) => {
        const requested = asked.map(({ groupId, partitions }) => ({
          groupId,
          topics:
            partitions === undefined
              ? null
              : byTopic(partitions, ({ partition }) => partition).map(({ name: topicName, partitions }) => ({
                  topicName,
                  partitions,
                })),
        }))
        const { groups } = await connection.send(describeShareGroupOffsetsApi, { groups: requested })
        const byId = indexBy(groups, (group) => group.groupId)
        return asked.map(({ groupId }) => {
          const group = byId.get(groupId)
          if (group === undefined) return undefined
          const offsets = group.topics.flatMap(({ topicName: topic, partitions }) =>
            partitions.map((result): Outcome<TopicPartition, ShareOffset> => {
              const name = { topic, partition: result.partitionIndex }
              const error = errorAt(name, result)
              const lag = result.lag < 0 ? undefined : result.lag
              const leaderEpoch = result.leaderEpoch < 0 ? undefined : result.leaderEpoch
              return error === undefined
                ? { ...name, startOffset: result.startOffset, leaderEpoch, lag, error }
                : { ...name, error }
            }),
          )
          return describeCode(group.errorCode, `group ${groupId}`, group.errorMessage) ?? { offsets }
        })
      },
    })
    return outcomesOf(
      wanted.map(({ groupId }) => ({ groupId })),
      found,
    )
  }

  /** Sets the start offsets of an empty share group. */
  async setOffsets(
    groupId: string,
    offsets: readonly (TopicPartition & {
      /** The offset from which the group will deliver records. */
      readonly startOffset: number
    })[],
  ): Promise<Outcome<TopicPartition>[]> {
    checkArray(offsets)
    checkOffsets(offsets, 'startOffset')
    const [set] = await askEach<string, { errors: (KafkaError | undefined)[] }>(this.#router, [groupId], {
      place: atCoordinators(this.#router, 'group', () => groupId),
      ask: async (connection) => {
        const topics = byTopic(offsets, ({ partition, startOffset }) => ({ partitionIndex: partition, startOffset }))
        const response = await connection.send(alterShareGroupOffsetsApi, {
          groupId,
          topics: topics.map(({ name: topicName, partitions }) => ({ topicName, partitions })),
        })
        const whole = describeCode(response.errorCode, `group ${groupId}`, response.errorMessage)
        const resultOf = byPartition(response.responses, ({ topicName: topic, partitions }) =>
          partitions.map((result) => [{ topic, partition: result.partitionIndex }, result]),
        )
        return [whole ?? { errors: offsets.map((one) => errorAt(one, resultOf(one) ?? { errorCode: -1 })) }]
      },
    })
    if (set instanceof Error) throw set
    return outcomesOf(
      offsets.map(nameOf),
      set!.errors.map((error) => error ?? {}),
    )
  }

  /** Deletes an empty share group's offsets for the given topics. */
  async deleteOffsets(groupId: string, topics: readonly string[]): Promise<Outcome<{ topic: string }>[]> {
    checkArray(topics)
    const [deleted] = await askEach<string, { errors: (KafkaError | undefined)[] }>(this.#router, [groupId], {
      place: atCoordinators(this.#router, 'group', () => groupId),
      ask: async (connection) => {
        const request = { groupId, topics: topics.map((topicName) => ({ topicName })) }
        const response = await connection.send(deleteShareGroupOffsetsApi, request)
        const whole = describeCode(response.errorCode, `group ${groupId}`, response.errorMessage)
        const byTopic = indexBy(response.responses, ({ topicName }) => topicName)
        const errors = topics.map((topic) => {
          const result = byTopic.get(topic)
          return describeCode(result?.errorCode ?? -1, topic, result?.errorMessage)
        })
        return [whole ?? { errors }]
      },
    })
    if (deleted instanceof Error) throw deleted
    return outcomesOf(
      topics.map((topic) => ({ topic })),
      deleted!.errors.map((error) => error ?? {}),
    )
  }
}
