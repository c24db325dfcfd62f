import { type Client, type Subtopology, succeeded, type TopicPartition, type TopologyDescription } from '@ottla/client'
import type { GroupSample } from '../watch/sample.ts'

export interface Member {
  readonly memberId: string
  readonly clientId: string
  readonly host: string
  readonly assignment: readonly TopicPartition[]
}

export interface DescribedGroup {
  readonly state: string
  readonly assignor: string
  readonly coordinatorId: number
  readonly members: readonly Member[]
  readonly subtopologies: readonly Subtopology[]
  /** The processors of a streams group, if they were requested and the broker has them. */
  readonly processors?: TopologyDescription | undefined
}

/** `consumer`, `share`, `streams`, `classic`, or the protocol of a classic group that does not consume, such as `connect`. */
export function kindOf({ type, protocolType }: GroupSample): string {
  const kind = type.toLowerCase() || 'classic'
  return kind === 'classic' && !['', 'consumer'].includes(protocolType) ? protocolType : kind
}

/** Describes a group of any type in one common form. */
export async function describeGroup(
  { admin: { groups } }: Client,
  group: GroupSample,
  includeTopology = false,
): Promise<DescribedGroup> {
  const memberOf = ({ memberId, clientId, host }: Omit<Member, 'assignment'>, assignment: Member['assignment']) => {
    return { memberId, clientId, host: host.replace(/^\//, ''), assignment }
  }
  const type = group.type.toLowerCase()
  if (type !== 'streams') {
    const { state, assignor, coordinatorId, members } =
      type === 'share' ? succeeded(await groups.share.describe([group.id]))[0]! : await groups.describe(group.id)
    const shown = members.map((one) => memberOf(one, one.assignment))
    return { state, assignor, coordinatorId, members: shown, subtopologies: [] }
  }
  const {
    state,
    coordinatorId,
    members,
    subtopologies,
    topology,
    assignor = '',
  } = succeeded(await groups.describeStreams([group.id], { includeTopology }))[0]!
  const sources = new Map(subtopologies.map((one) => [one.id, [...one.sourceTopics, ...one.repartitionSourceTopics]]))
  const shown = members.map((one) =>
    memberOf(
      one,
      one.assignment.active.flatMap(({ subtopologyId, partition }) =>
        (sources.get(subtopologyId) ?? []).map((topic) => ({ topic, partition })),
      ),
    ),
  )
  return {
    state,
    assignor,
    coordinatorId,
    members: shown,
    subtopologies,
    processors: typeof topology === 'object' ? topology : undefined,
  }
}
