import { KafkaError } from '@ottla/protocol'
import { deleteGroupsApi, leaveGroupApi, listGroupsApi } from '@ottla/protocol/messages'
import type { Connection } from '../../connection/connection.ts'
import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { coordinatorOf } from '../../coordinator.ts'
import type { Router } from '../../routing.ts'
import { askEach, atCoordinators } from '../ask-each.ts'
import { type Outcome, outcomesOf } from '../outcome.ts'
import { nameOf } from '../partition-results.ts'
import { PartitionAdmin } from '../partitions.ts'
import { throwIfFailed } from '../throw-if-failed.ts'
import { type DescribeGroupsOptions, describeGroups, type GroupDescription } from './group-descriptions.ts'
import { measureLag, type PartitionLag } from './group-lag.ts'
import {
  type CommittedOffset,
  committedOffsets,
  deleteOffsets,
  type OffsetToSet,
  setOffsets,
  type WantedOffsets,
} from './group-offsets.ts'
import {
  type LagChart,
  type LagHistoryOptions,
  type LagHistorySources,
  lagHistory,
  totalLagHistory,
} from './lag-history.ts'
import { ShareGroupAdmin } from './share-groups.ts'
import { describeStreamsGroups, type StreamsGroupDescription } from './streams-groups.ts'

export interface GroupListing {
  readonly groupId: string
  /** `consumer` for groups that share partitions, '' for bare offsets. */
  readonly protocolType: string
  /** `Stable`, `Empty` and so on; '' where the broker is too old to say. */
  readonly state: string
  /** `Classic`, `Consumer` and so on; '' where the broker is too old to say. */
  readonly type: string
}

export interface GroupsFilter {
  /** Only groups in one of these states. */
  readonly states?: readonly string[]
  /** Only groups of one of these types. */
  readonly types?: readonly string[]
}

/** What became of one partition. */
export interface PartitionOutcome extends TopicPartition {
  readonly error: KafkaError | undefined
}

/** A member by the name that it keeps through restarts, or by the id that the coordinator has given it. */
export type MemberToRemove = { readonly instanceId: string } | { readonly memberId: string }

/** Looks at groups and at what they have committed, and changes it while they have no members. */
export class GroupAdmin {
  /** Groups whose members share the records of partitions (KIP-932). */
  readonly share: ShareGroupAdmin
  readonly #router: Router

  constructor(router: Router) {
    this.share = new ShareGroupAdmin(router)
    this.#router = router
  }

  /** The groups of all brokers. */
  async list(filter: GroupsFilter = {}): Promise<GroupListing[]> {
    const { states = [], types = [] } = filter
    await this.#router.metadata.refresh(await this.#router.anyConnection(), [])
    const asked = [...this.#router.metadata.brokers.keys()].map((brokerId) =>
      this.#router.retrying(async () => {
        const connection = await this.#router.connectionTo(brokerId)
        const response = await connection.send(listGroupsApi, {
          ...(states.length > 0 && { statesFilter: [...states] }),
          ...(types.length > 0 && { typesFilter: [...types] }),
        })
        throwIfFailed(response.errorCode, `groups of broker ${brokerId}`)
        return response.groups.map(({ groupId, protocolType, groupState: state, groupType }) => ({
          groupId,
          protocolType,
          state,
          // Some brokers write `classic` and some `Classic`.
          type: groupType.charAt(0).toUpperCase() + groupType.slice(1),
        }))
      }),
    )
    return (await Promise.all(asked)).flat()
  }

  /** Throws GROUP_ID_NOT_FOUND for a group that its coordinator does not know. */
  describe(groupId: string): Promise<GroupDescription> {
    return this.#onCoordinator(groupId, async (connection, coordinatorId) => {
      const [group] = await describeGroups(connection, [groupId])
      if (group instanceof Error) throw group
      return { ...group!, coordinatorId }
    })
  }

  /** Groups of consumers by either protocol, and streams groups with the input partitions of their tasks. */
  async describeAll(
    groupIds: readonly string[],
    options: DescribeGroupsOptions = {},
  ): Promise<Outcome<{ groupId: string }, GroupDescription>[]> {
    const described = await askEach<string, GroupDescription>(this.#router, groupIds, {
      place: this.#atCoordinators,
      ask: async (connection, asked, place) => {
        const groups = await describeGroups(connection, asked, options)
        return groups.map((group) => (group instanceof Error ? group : { ...group, coordinatorId: Number(place) }))
      },
    })
    return outcomesOf(
      groupIds.map((groupId) => ({ groupId })),
      described,
    )
  }

  /** Groups of Kafka Streams (KIP-1071). */
  describeStreams(groupIds: readonly string[]): Promise<Outcome<{ groupId: string }, StreamsGroupDescription>[]> {
    return describeStreamsGroups(this.#router, groupIds)
  }

  /** All offsets that a group has committed. */
  committed(groupId: string): Promise<CommittedOffset[]> {
    return this.#onCoordinator(groupId, async (connection) => {
      const [offsets] = await committedOffsets(connection, [{ groupId }])
      if (offsets instanceof Error) throw offsets
      return offsets ?? []
    })
  }

  /** Offsets of many groups; -1 for a partition that was asked for and has none. */
  async committedOf(
    wanted: readonly WantedOffsets[],
  ): Promise<Outcome<{ groupId: string }, { offsets: readonly CommittedOffset[] }>[]> {
    const found = await askEach<WantedOffsets, { offsets: CommittedOffset[] }>(this.#router, wanted, {
      place: atCoordinators(this.#router, 'group', ({ groupId }) => groupId),
      ask: async (connection, asked) => {
        const groups = await committedOffsets(connection, asked)
        return groups.map((offsets) => (Array.isArray(offsets) ? { offsets } : offsets))
      },
    })
    return outcomesOf(
      wanted.map(({ groupId }) => ({ groupId })),
      found,
    )
  }

  /**
   * The current lag of a group in each partition that it has committed an offset for, and in those of `include`.
   *
   * @example
   * for (const { topic, partition, lag } of await client.admin.groups.lag('billing')) console.log(topic, partition, lag)
   */
  async lag(
    groupId: string,
    { include = [] }: { readonly include?: readonly TopicPartition[] } = {},
  ): Promise<PartitionLag[]> {
    return measureLag(new PartitionAdmin(this.#router), await this.committed(groupId), include)
  }

  /**
   * Lag over time as Ottla's brokers have recorded it, one chart for each group. Only topics that the user may describe count.
   * The chart of a group that is unknown, or that the user may not describe, is empty.
   */
  lagHistory(
    groupIds: readonly string[],
    options: LagHistoryOptions = {},
  ): Promise<LagHistorySources & { charts: LagChart[] }> {
    return lagHistory(this.#router, groupIds, options)
  }

  /** The same for all groups together: the sum of their records, and the largest of their ages. */
  totalLagHistory(options: LagHistoryOptions = {}): Promise<LagHistorySources & { chart: LagChart }> {
    return totalLagHistory(this.#router, options)
  }

  /** Sets offsets of a group without members; throws what the first partition that failed has. */
  async commit(groupId: string, offsets: readonly OffsetToSet[]): Promise<void> {
    for (const { error } of await this.setOffsets(groupId, offsets)) if (error !== undefined) throw error
  }

  /** The same, with an outcome for each partition. */
  setOffsets(groupId: string, offsets: readonly OffsetToSet[]): Promise<PartitionOutcome[]> {
    return this.#onCoordinator(groupId, async (connection) => {
      const errors = await setOffsets(connection, groupId, offsets)
      return offsets.map((one, index) => ({ ...nameOf(one), error: throwIfMoved(errors[index]) }))
    })
  }

  /** Deletes offsets of partitions that no member reads. Throws where the group as a whole refuses. */
  deleteOffsets(groupId: string, partitions: readonly TopicPartition[]): Promise<PartitionOutcome[]> {
    return this.#onCoordinator(groupId, async (connection) => {
      const errors = await deleteOffsets(connection, groupId, partitions)
      return partitions.map((one, index) => ({ ...nameOf(one), error: errors[index] }))
    })
  }

  /** Deletes a group with all its offsets; throws NON_EMPTY_GROUP where it has members. */
  async delete(groupId: string): Promise<void> {
    const [outcome] = await this.deleteAll([groupId])
    if (outcome?.error !== undefined) throw outcome.error
  }

  /** Deletes groups of any kind with all their offsets. */
  async deleteAll(groupIds: readonly string[]): Promise<Outcome<{ groupId: string }>[]> {
    const deleted = await askEach<string, object>(this.#router, groupIds, {
      place: this.#atCoordinators,
      ask: async (connection, asked) => {
        const { results } = await connection.send(deleteGroupsApi, { groupsNames: [...asked] })
        const found = new Map(results.map(({ groupId, errorCode }) => [groupId, errorCode]))
        return asked.map((groupId) => KafkaError.fromCode(found.get(groupId) ?? -1, `group ${groupId}`) ?? {})
      },
    })
    return outcomesOf(
      groupIds.map((groupId) => ({ groupId })),
      deleted,
    )
  }

  /** Takes members out of a group, or all of them; those that live come back at once. The reason is in the coordinator's log. */
  async removeMembers(
    groupId: string,
    members?: readonly MemberToRemove[],
    reason = 'removed by an admin',
  ): Promise<Outcome<{ member: MemberToRemove }>[]> {
    const all = async () => (await this.describe(groupId)).members.map(({ memberId }) => ({ memberId }))
    const asked: readonly MemberToRemove[] = members ?? (await all())
    if (asked.length === 0) return []
    return this.#onCoordinator(groupId, async (connection) => {
      const leaving = asked.map((member) => ({
        memberId: 'memberId' in member ? member.memberId : '',
        groupInstanceId: 'instanceId' in member ? member.instanceId : null,
        reason,
      }))
      const response = await connection.send(leaveGroupApi, { groupId, members: leaving })
      throwIfFailed(response.errorCode, `group ${groupId}`)
      return asked.map((member, index) => {
        const errorCode = response.members[index]?.errorCode ?? -1
        return { member, error: KafkaError.fromCode(errorCode, `group ${groupId}`) } as Outcome<{
          member: MemberToRemove
        }>
      })
    })
  }

  get #atCoordinators() {
    return atCoordinators<string>(this.#router, 'group', (groupId) => groupId)
  }

  #onCoordinator<T>(
    groupId: string,
    attempt: (connection: Connection, coordinatorId: number) => Promise<T>,
  ): Promise<T> {
    return this.#router.retrying(async () => {
      const { connection, brokerId } = await coordinatorOf(this.#router, 'group', groupId)
      return attempt(connection, brokerId)
    })
  }
}

/** All partitions have this error then, and all of them are asked about again. */
function throwIfMoved(error: KafkaError | undefined): KafkaError | undefined {
  if (error !== undefined && /COORDINATOR/.test(error.errorName)) throw error
  return error
}
