import { type StreamsGroupDescribeResponse, streamsGroupDescribeApi } from '@ottla/protocol/messages'
import { describeCode } from '../../errors.ts'
import type { Router } from '../../routing.ts'
import { askEach, atCoordinators } from '../requests/ask-each.ts'
import { indexBy } from '../results/index-by.ts'
import { type Outcome, outcomesOf } from '../results/outcome.ts'

/** The state, topology and members of a streams group. */
export interface StreamsGroupDescription {
  /** The state of the group, such as `Stable` or `Empty`. */
  readonly state: string
  /** The group epoch, which grows when members or subscriptions change. */
  readonly epoch: number
  /** The group epoch for which the assignment was computed. */
  readonly assignmentEpoch: number
  /** The version of the group's topology. */
  readonly topologyEpoch: number | undefined
  /** The id of the broker that coordinates the group. */
  readonly coordinatorId: number
  /** The parts of the topology, which repartition topics separate. */
  readonly subtopologies: readonly Subtopology[]
  /** The current members of the group. */
  readonly members: readonly StreamsGroupMember[]
  /** Brokers before Kafka 4.4 do not report the assignor. */
  readonly assignor?: string | undefined
  /**
   * With `includeTopology`, the application's processors. It is `none` if the broker has no description, `error` if it
   * cannot read it, and `unsupported` before Kafka 4.4.
   */
  readonly topology?: TopologyDescription | 'none' | 'error' | 'unsupported'
}

/** The nodes of each subtopology and global store. `nodeType` is 1 for a source, 2 for a processor and 3 for a sink. */
export type TopologyDescription = NonNullable<Group['topologyDescription']>

const DESCRIPTION_UNREADABLE = 2

/** The topics of one subtopology of a Streams application. */
export interface Subtopology {
  /** The id of the subtopology. */
  readonly id: string
  /** The application's input topics that it reads. */
  readonly sourceTopics: readonly string[]
  /** The repartition topics that it writes. */
  readonly repartitionSinkTopics: readonly string[]
  /** The repartition topics that it reads. */
  readonly repartitionSourceTopics: readonly string[]
  /** The changelogs of its stores. */
  readonly changelogTopics: readonly string[]
}

/** Identifies a Streams task by subtopology and partition. */
export interface StreamsTask {
  /** The id of the subtopology. */
  readonly subtopologyId: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
}

/** A member's active, standby and warm-up tasks. */
export interface StreamsTasks {
  /** The tasks that process records. */
  readonly active: readonly StreamsTask[]
  /** The tasks that keep a copy of their stores, to take over after a failure. */
  readonly standby: readonly StreamsTask[]
  /** The tasks whose stores are being restored before they move to this member. */
  readonly warmup: readonly StreamsTask[]
}

/** A member of a streams group, with its current and target tasks. */
export interface StreamsGroupMember {
  /** The id that the coordinator has given this member of the group. */
  readonly memberId: string
  /** The `group.instance.id` of a static member. Other members have none. */
  readonly instanceId: string | null
  /** The `client.id` of the client. */
  readonly clientId: string
  /** The address from which the member has connected. */
  readonly host: string
  /** The member's epoch, which grows with each assignment that it accepts. */
  readonly epoch: number
  /** The id of the instance. All its threads have the same one. */
  readonly processId: string
  /** The address at which the member's instance serves interactive queries. */
  readonly endpoint:
    | {
        /** The host of the instance's `application.server`. */
        readonly host: string
        /** The port of the instance's `application.server`. */
        readonly port: number
      }
    | undefined
  /** The `client.rack` of the member, or null. */
  readonly rackId: string | null
  /** The tags that say where the instance runs. */
  readonly clientTags: Readonly<Record<string, string>>
  /** The tasks that the member has now. */
  readonly assignment: StreamsTasks
  /** The tasks that the member will have when the rebalance is complete. */
  readonly target: StreamsTasks
  /** Whether the member uses the classic protocol inside a streams group. */
  readonly isClassic: boolean
}

type Group = StreamsGroupDescribeResponse['groups'][number]
type Member = Group['members'][number]

export async function describeStreamsGroups(
  router: Router,
  groupIds: readonly string[],
  includeTopology = false,
): Promise<Outcome<{ groupId: string }, StreamsGroupDescription>[]> {
  const described = await askEach<string, StreamsGroupDescription>(router, groupIds, {
    place: atCoordinators(router, 'group', (groupId) => groupId),
    ask: async (connection, asked, place) => {
      const includeTopologyDescription = includeTopology && connection.versionFor(streamsGroupDescribeApi) >= 1
      const { groups } = await connection.send(streamsGroupDescribeApi, {
        groupIds: [...asked],
        includeTopologyDescription,
      })
      const byId = indexBy(groups, (group) => group.groupId)
      return asked.map((groupId) => {
        const group = byId.get(groupId)
        if (group === undefined) return undefined
        const error = describeCode(group.errorCode, `group ${groupId}`, group.errorMessage)
        const missing = group.topologyDescriptionStatus === DESCRIPTION_UNREADABLE ? 'error' : 'none'
        const topology = includeTopologyDescription ? (group.topologyDescription ?? missing) : 'unsupported'
        return error ?? { ...descriptionOf(group, Number(place)), ...(includeTopology && { topology }) }
      })
    },
  })
  return outcomesOf(
    groupIds.map((groupId) => ({ groupId })),
    described,
  )
}

function descriptionOf(group: Group, coordinatorId: number): StreamsGroupDescription {
  const { groupState: state, groupEpoch: epoch, assignmentEpoch, topology, members } = group
  const namesOf = (topics: readonly { readonly name: string }[]) => topics.map(({ name }) => name)
  return {
    state,
    epoch,
    assignmentEpoch,
    topologyEpoch: topology?.epoch,
    coordinatorId,
    assignor: group.assignorName ?? undefined,
    subtopologies: (topology?.subtopologies ?? []).map((one) => ({
      id: one.subtopologyId,
      sourceTopics: one.sourceTopics,
      repartitionSinkTopics: one.repartitionSinkTopics,
      repartitionSourceTopics: namesOf(one.repartitionSourceTopics),
      changelogTopics: namesOf(one.stateChangelogTopics),
    })),
    members: members.map((member) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      clientId: member.clientId,
      host: member.clientHost,
      epoch: member.memberEpoch,
      processId: member.processId,
      endpoint: member.userEndpoint ? { host: member.userEndpoint.host, port: member.userEndpoint.port } : undefined,
      rackId: member.rackId,
      clientTags: Object.fromEntries(member.clientTags.map(({ key, value }) => [key, value])),
      assignment: tasksOf(member.assignment),
      target: tasksOf(member.targetAssignment),
      isClassic: member.isClassic,
    })),
  }
}

function tasksOf({ activeTasks, standbyTasks, warmupTasks }: Member['assignment']): StreamsTasks {
  const flat = (tasks: typeof activeTasks) =>
    tasks.flatMap(({ subtopologyId, partitions }) => partitions.map((partition) => ({ subtopologyId, partition })))
  return { active: flat(activeTasks), standby: flat(standbyTasks), warmup: flat(warmupTasks) }
}
