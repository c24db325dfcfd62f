import type { KafkaError } from '@ottla/protocol'
import { deleteGroupsApi, leaveGroupApi, listGroupsApi } from '@ottla/protocol/messages'
import type { Connection } from '../../connection/connection.ts'
import { checkOffsets } from '../../consumer/offsets/check-offsets.ts'
import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { coordinatorOf } from '../../coordinator.ts'
import { describeCode } from '../../errors.ts'
import type { Router } from '../../routing.ts'
import { PartitionAdmin } from '../partitions.ts'
import { askEach, atCoordinators, checkArray } from '../requests/ask-each.ts'
import { fetchBrokerIds } from '../requests/retry-outage.ts'
import { type Outcome, outcomesOf } from '../results/outcome.ts'
import { nameOf } from '../results/partition-results.ts'
import { throwIfFailed } from '../results/throw-if-failed.ts'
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

/** A group as `admin.groups.list` returns it. */
export interface GroupListing {
  /** The id of the group. */
  readonly groupId: string
  /** `consumer` for consumer groups, or '' for a group that only stores offsets. */
  readonly protocolType: string
  /** A state such as `Stable` or `Empty`; '' if the broker is too old to report it. */
  readonly state: string
  /** A type such as `Classic` or `Consumer`; '' if the broker is too old to report it. */
  readonly type: string
}

/** The filter of `admin.groups.list`. */
export interface GroupsFilter {
  /** Asks only these brokers, each for what it coordinates. Defaults to all brokers. */
  readonly brokerIds?: readonly number[]
  /** Only groups in one of these states. */
  readonly states?: readonly string[]
  /** Only groups of one of these types. */
  readonly types?: readonly string[]
}

/** The result of an operation on one partition. */
export interface PartitionOutcome extends TopicPartition {
  /** Why the operation has failed for this partition, or `undefined` if it has succeeded. */
  readonly error: KafkaError | undefined
}

/** Identifies a group member by its static instance id or by the member id that the coordinator assigned. */
export type MemberToRemove =
  | {
      /** The `group.instance.id` of a static member. */
      readonly instanceId: string
    }
  | {
      /** The id of the member, as in the group's description. */
      readonly memberId: string
    }

/**
 * Lists, describes and deletes groups, and manages their offsets. Offsets can be set only while a group is empty.
 * Available as `client.admin.groups`.
 *
 * @example
 * ```ts
 * import type { Client } from '@ottla/client'
 *
 * declare const client: Client
 * const { state } = await client.admin.groups.describe('billing')
 * if (state === 'Empty') await client.admin.groups.commit('billing', [{ topic: 'orders', partition: 0, offset: 0 }])
 * ```
 */
export class GroupAdmin {
  /** Administers share groups (KIP-932). */
  readonly share: ShareGroupAdmin
  readonly #router: Router

  constructor(router: Router) {
    this.share = new ShareGroupAdmin(router)
    this.#router = router
  }

  /** Lists the groups of all brokers. */
  async list(filter: GroupsFilter = {}): Promise<GroupListing[]> {
    const { states = [], types = [] } = filter
    const asked = (filter.brokerIds ?? (await fetchBrokerIds(this.#router))).map((brokerId) =>
      this.#router.retrying(async () => {
        const connection = await this.#router.connectionTo(brokerId)
        const response = await connection.send(listGroupsApi, {
          ...(states.length > 0 && { statesFilter: [...states] }),
          ...(types.length > 0 && { typesFilter: [...types] }),
        })
        throwIfFailed(response.errorCode, null, `groups of broker ${brokerId}`)
        return response.groups.map(({ groupId, protocolType, groupState: state, groupType }) => ({
          groupId,
          protocolType,
          state,
          // Brokers differ in capitalization: `classic` or `Classic`.
          type: groupType.charAt(0).toUpperCase() + groupType.slice(1),
        }))
      }),
    )
    return (await Promise.all(asked)).flat()
  }

  /** Describes one group. Throws GROUP_ID_NOT_FOUND if the group does not exist. */
  describe(groupId: string): Promise<GroupDescription> {
    return this.#onCoordinator(groupId, async (connection, coordinatorId) => {
      const [group] = await describeGroups(connection, [groupId])
      if (group instanceof Error) throw group
      return { ...group!, coordinatorId }
    })
  }

  /**
   * Describes classic, consumer and streams groups. A streams member's assignment is the input partitions of its tasks.
   */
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

  /** Describes streams groups with their tasks and topics (KIP-1071). `includeTopology` adds their processors. */
  describeStreams(
    groupIds: readonly string[],
    {
      includeTopology = false,
    }: {
      /** Also returns the processors of each group's topology. Default: false. */
      readonly includeTopology?: boolean
    } = {},
  ): Promise<Outcome<{ groupId: string }, StreamsGroupDescription>[]> {
    return describeStreamsGroups(this.#router, groupIds, includeTopology)
  }

  /** Returns all offsets that a group has committed. */
  committed(groupId: string): Promise<CommittedOffset[]> {
    return this.#onCoordinator(groupId, async (connection) => {
      const [offsets] = await committedOffsets(connection, [{ groupId }])
      if (offsets instanceof Error) throw offsets
      return offsets ?? []
    })
  }

  /** Returns the committed offsets of several groups. A requested partition without a commit has offset -1. */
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
   * Returns a group's current lag for each partition with a committed offset, and for the partitions in `include`.
   *
   * @example
   * ```ts
   * import type { Client } from '@ottla/client'
   *
   * declare const client: Client
   * for (const { topic, partition, lag } of await client.admin.groups.lag('billing')) console.log(topic, partition, lag)
   * ```
   */
  async lag(
    groupId: string,
    {
      include = [],
    }: {
      /** Partitions to report even if the group has no committed offset for them. */
      readonly include?: readonly TopicPartition[]
    } = {},
  ): Promise<PartitionLag[]> {
    return measureLag(new PartitionAdmin(this.#router), await this.committed(groupId), include)
  }

  /**
   * Returns the lag history that Ottla's brokers have recorded, as one chart per group. Only topics that the user may
   * describe are counted. The chart is empty if the group is unknown or the user may not describe it.
   */
  lagHistory(
    groupIds: readonly string[],
    options: LagHistoryOptions = {},
  ): Promise<LagHistorySources & { charts: LagChart[] }> {
    return lagHistory(this.#router, groupIds, options)
  }

  /**
   * Returns the lag history of all groups combined: the sum of their lag in records and the maximum of their lag in
   * seconds.
   */
  totalLagHistory(options: LagHistoryOptions = {}): Promise<LagHistorySources & { chart: LagChart }> {
    return totalLagHistory(this.#router, options)
  }

  /** Commits offsets for an empty group. Throws the error of the first partition that fails. */
  async commit(groupId: string, offsets: readonly OffsetToSet[]): Promise<void> {
    for (const { error } of await this.setOffsets(groupId, offsets)) if (error !== undefined) throw error
  }

  /** Commits offsets for an empty group and returns an outcome for each partition. */
  async setOffsets(groupId: string, offsets: readonly OffsetToSet[]): Promise<PartitionOutcome[]> {
    checkArray(offsets)
    checkOffsets(offsets)
    return this.#onCoordinator(groupId, async (connection) => {
      const errors = await setOffsets(connection, groupId, offsets)
      return offsets.map((one, index) => ({ ...nameOf(one), error: throwIfMoved(errors[index]) }))
    })
  }

  /** Deletes the offsets of partitions that no member consumes. Throws on a group-level error. */
  async deleteOffsets(groupId: string, partitions: readonly TopicPartition[]): Promise<PartitionOutcome[]> {
    checkArray(partitions)
    return this.#onCoordinator(groupId, async (connection) => {
      const errors = await deleteOffsets(connection, groupId, partitions)
      return partitions.map((one, index) => ({ ...nameOf(one), error: errors[index] }))
    })
  }

  /** Deletes a group and its offsets. Throws NON_EMPTY_GROUP if the group has members. */
  async delete(groupId: string): Promise<void> {
    const [outcome] = await this.deleteAll([groupId])
    if (outcome?.error !== undefined) throw outcome.error
  }

  /** Deletes groups of any type and their offsets, and returns an outcome for each group. */
  async deleteAll(groupIds: readonly string[]): Promise<Outcome<{ groupId: string }>[]> {
    const deleted = await askEach<string, object>(this.#router, groupIds, {
      place: this.#atCoordinators,
      ask: async (connection, asked) => {
        const { results } = await connection.send(deleteGroupsApi, { groupsNames: [...asked] })
        const found = new Map(results.map((result) => [result.groupId, result]))
        return asked.map((groupId) => {
          const { errorCode = -1, errorMessage } = found.get(groupId) ?? {}
          return describeCode(errorCode, `group ${groupId}`, errorMessage) ?? {}
        })
      },
    })
    return outcomesOf(
      groupIds.map((groupId) => ({ groupId })),
      deleted,
    )
  }

  /**
   * Removes the given members from a group, or all members by default. Running members rejoin immediately. The
   * coordinator logs `reason`.
   */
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
      throwIfFailed(response.errorCode, null, `group ${groupId}`)
      return asked.map((member, index) => {
        const errorCode = response.members[index]?.errorCode ?? -1
        return { member, error: describeCode(errorCode, `group ${groupId}`) } as Outcome<{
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

/**
 * Throws a coordinator error and returns any other error. A coordinator error applies to all partitions, so throwing it
 * retries the whole request.
 */
function throwIfMoved(error: KafkaError | undefined): KafkaError | undefined {
  if (error !== undefined && /COORDINATOR/.test(error.errorName)) throw error
  return error
}
