import {
  type AssignableTopic,
  AssignmentBuilder,
  type Assignments,
  type Assignor,
  compareText,
  inMemberOrder,
  type MemberSubscription,
} from './assignor.ts'

/** Assigns the partitions of all topics in turn to the members that subscribe to them. */
export const roundRobinAssignor: Assignor = {
  name: 'roundrobin',
  isCooperative: false,
  assign: assignRoundRobin,
}

function assignRoundRobin(topics: readonly AssignableTopic[], members: readonly MemberSubscription[]): Assignments {
  const built = new AssignmentBuilder(members)
  const ordered = inMemberOrder(members).map(({ memberId, topics }) => ({ memberId, topics: new Set(topics) }))
  let turn = 0
  for (const { name, partitionCount } of [...topics].sort((a, b) => compareText(a.name, b.name))) {
    if (!ordered.some((member) => member.topics.has(name))) continue
    for (let partition = 0; partition < partitionCount; partition += 1) {
      while (!ordered[turn % ordered.length]!.topics.has(name)) turn += 1
      built.add(ordered[turn % ordered.length]!.memberId, name, partition)
      turn += 1
    }
  }
  return built.build()
}
