import { expect, it } from 'vitest'
import type { Cluster } from '../types/assigner.ts'
import { AssignerProtocol } from './assigner-protocol.ts'
import { PartitionAssigners } from './assigners.ts'

const { MemberAssignment } = AssignerProtocol
const partitionCounts: Record<string, number> = { a: 3, b: 2, c: 1 }
const cluster = {
  findTopicPartitionMetadata: (topic: string) =>
    Array.from({ length: partitionCounts[topic] ?? 0 }, (_, partitionId) => ({ partitionId })),
} as Cluster
const assigner = PartitionAssigners.roundRobin({ cluster, groupId: 'g', logger: undefined as never })

async function assign(wanted: Record<string, string[]>, topics: string[]) {
  const members = Object.entries(wanted).map(([memberId, topics]) => {
    return { memberId, memberMetadata: assigner.protocol({ topics }).metadata }
  })
  const given = await assigner.assign({ members, topics })
  return Object.fromEntries(
    given.map(({ memberId, memberAssignment }) => [memberId, MemberAssignment.decode(memberAssignment)?.assignment]),
  )
}

it('encodes the same bytes as KafkaJS', () => {
  expect(assigner.protocol({ topics: ['b', 'a'] }).metadata.toString('hex')).toBe('00000000000200016200016100000000')
  const bytes = MemberAssignment.encode({ version: 0, assignment: { t: [1] }, userData: Buffer.alloc(0) })
  expect(bytes.toString('hex')).toBe('000000000001000174000000010000000100000000')
  expect(MemberAssignment.decode(Buffer.alloc(0))).toBeNull()
})

it('assigns the partitions of all topics in turn', async () => {
  const topics = ['a', 'b', 'c']
  expect(await assign({ two: topics, one: topics }, topics)).toEqual({
    one: { a: [0, 2], b: [1] },
    two: { a: [1], b: [0], c: [0] },
  })
})

it('assigns each member its own topics, even those that the leader does not subscribe to', async () => {
  expect(await assign({ one: ['a'], two: ['a', 'b'], three: ['c'] }, ['a'])).toEqual({
    one: { a: [0, 2] },
    two: { a: [1], b: [0, 1] },
    three: { c: [0] },
  })
})
