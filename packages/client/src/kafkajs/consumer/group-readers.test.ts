import { expect, it } from 'vitest'
import { GroupReaders } from './group-readers.ts'
import { OffsetBook } from './offset-book.ts'

const reader = (memberId: string, partition: number) => ({
  assigned: [{ topic: 't', partition }],
  groupMember: { groupId: 'g', memberId, generationId: 3, groupInstanceId: null },
})
const offsets = [{ topic: 't', partition: 1 }]

it('names the member that has read the partition, and nobody where the group has no member here', () => {
  const readers = new GroupReaders()
  expect(readers.memberFor('g', offsets)).toEqual({ groupId: 'g' })
  const [first, second] = [reader('first', 0), reader('second', 1)]
  readers.add('g', first, new OffsetBook())
  // It has had the partition before, or it would not have read it.
  expect(() => readers.memberFor('g', offsets)).toThrow('t-1 is not assigned to a consumer of group g here any more')
  readers.add('g', second, new OffsetBook())
  expect(readers.memberFor('g', offsets)).toMatchObject({ memberId: 'second' })
  readers.delete('g', first)
  readers.delete('g', second)
  expect(readers.memberFor('g', offsets)).toEqual({ groupId: 'g' })
})
