// @ts-nocheck
import { SeededRandom } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { assignSticky } from './sticky-assignment.ts'

it('gives each partition to one subscriber, leaves no move that would improve the balance, and then moves nothing', () => {
  const random = new SeededRandom('sticky')
  const pick = (choices) => random.shuffled(choices)[0]
  for (let round = 0; round < 100; round += 1) {
    const topics = [...'abcd'].map((name) => ({ name, partitionCount: pick([1, 2, 5, 8]) }))
    const members = [...'vwxyz'].map((memberId) => ({
      memberId,
      rackId: null,
      topics: random.shuffled([...'abcd']).slice(pick([1, 2, 3])),
    }))
    const assign = (group, before) =>
      assignSticky(topics, group, ({ memberId }) => ({ generationId: 1, partitions: before?.get(memberId) ?? [] }))
    const result = assign(members, assign(members.slice(pick([1, 3]))))
    const ownedBy = ({ memberId }) =>
      result.get(memberId).flatMap(({ topic, partitions }) => partitions.map((one) => topic + one))
    for (const { name, partitionCount } of topics) {
      const readers = members.filter((member) => member.topics.includes(name))
      const ofTopic = (member) => ownedBy(member).filter((one) => one.startsWith(name))
      expect(readers.flatMap(ofTopic).sort()).toEqual(
        Array.from({ length: readers.length > 0 ? partitionCount : 0 }, (_, index) => name + index),
      )
      const least = Math.min(...readers.map((member) => ownedBy(member).length))
      expect(readers.filter((member) => ofTopic(member).length > 0 && ownedBy(member).length > least + 1)).toEqual([])
    }
    expect(assign(members, result)).toEqual(result)
  }
})
