import { expect, it } from 'vitest'
import { GroupReaders } from './group-readers.ts'
import { OffsetTracker } from './offset-tracker.ts'

const reader = (memberId: string, partition: number) => ({
  assigned: [{ topic: 't', partition }],
  findTopicId: () => undefined,
  groupMember: { groupId: 'g', memberId, generationId: 3, groupInstanceId: null },
})
const offsets = [{ topic: 't', partition: 1 }]

it('returns the member that owns the partition, or only the group id if no member is local', () => {
  const readers = new GroupReaders()
  expect(readers.memberFor('g', offsets)).toEqual({ groupId: 'g' })
  const [first, second] = [reader('first', 0), reader('second', 1)]
  readers.add('g', first, new OffsetTracker())
  // A consumer that read from the partition must have owned it, so it has been reassigned.
  expect(() => readers.memberFor('g', offsets)).toThrow('t-1: no consumer of group g in this process owns it')
  readers.add('g', second, new OffsetTracker())
  expect(readers.memberFor('g', offsets)).toMatchObject({ memberId: 'second' })
  readers.delete('g', first)
  readers.delete('g', second)
  expect(readers.memberFor('g', offsets)).toEqual({ groupId: 'g' })
})
