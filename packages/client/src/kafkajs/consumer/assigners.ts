import { bufferOf } from '@ottla/platform'
import type { Assignor } from '../../consumer/assignors/index.ts'
import { KafkaJSNonRetriableError } from '../errors.ts'
import type { Assigner, Assignment, Cluster, PartitionAssigner } from '../types/assigner.ts'
import type { Logger } from '../types/config.ts'
import { AssignerProtocol } from './assigner-protocol.ts'

const { MemberMetadata, MemberAssignment } = AssignerProtocol

/**
 * Assigns all partitions in turn to the members that subscribe to their topic. If all members have the same
 * subscription, the result matches KafkaJS's byte for byte, so either client may lead a mixed group.
 */
const roundRobin: PartitionAssigner = ({ cluster }) => ({
  name: 'RoundRobinAssigner',
  version: 0,
  async assign({ members, topics }) {
    const wanted = new Map(
      members.map(({ memberId, memberMetadata }) => [
        memberId,
        MemberMetadata.decode(memberMetadata)?.topics ?? topics,
      ]),
    )
    const memberIds = [...wanted.keys()].sort()
    const all = new Set([...topics, ...[...wanted.values()].flat()])
    const assignments = new Map<string, Assignment>()
    let turn = 0
    for (const topic of all) {
      const among = memberIds.filter((memberId) => wanted.get(memberId)!.includes(topic))
      if (among.length === 0) continue
      for (const { partitionId } of cluster.findTopicPartitionMetadata(topic)) {
        while (!among.includes(memberIds[turn % memberIds.length]!)) turn += 1
        const memberId = memberIds[turn % memberIds.length]!
        turn += 1
        const assignment = assignments.get(memberId) ?? {}
        assignments.set(memberId, { ...assignment, [topic]: [...(assignment[topic] ?? []), partitionId] })
      }
    }
    return [...assignments].map(([memberId, assignment]) => ({
      memberId,
      memberAssignment: MemberAssignment.encode({ version: 0, assignment, userData: noBytes }),
    }))
  },
  protocol: ({ topics }) => ({
    name: 'RoundRobinAssigner',
    metadata: MemberMetadata.encode({ version: 0, topics, userData: noBytes }),
  }),
})

const noBytes = Buffer.alloc(0)

/** The built-in partition assigners. */
export const PartitionAssigners = { roundRobin }

/** Adapts KafkaJS assigners to the core client's `Assignor` interface. */
export function assignorsOf(
  assigners: readonly PartitionAssigner[] | undefined,
  context: { readonly cluster: Cluster; readonly groupId: string; readonly logger: Logger },
): Assignor[] {
  return (assigners ?? [roundRobin]).map((create) => assignorOf(create(context)))
}

function assignorOf(assigner: Assigner): Assignor {
  return {
    name: assigner.name,
    isCooperative: false,
    protocol: {
      metadata: (topics) => assigner.protocol({ topics: [...topics] }).metadata,
      async assign(members, topics) {
        const group = members.map(({ memberId, metadata }) => ({ memberId, memberMetadata: bufferOf(metadata) }))
        const given = await assigner.assign({ members: group, topics: [...topics] })
        return new Map(given.map(({ memberId, memberAssignment }) => [memberId, memberAssignment]))
      },
    },
    assign() {
      throw new KafkaJSNonRetriableError(`${assigner.name} has a protocol of its own`)
    },
  }
}
