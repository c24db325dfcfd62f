// @ts-nocheck

import { expect, it } from 'vitest'
import { cooperativeStickyAssignor } from './cooperative-sticky-assignor.ts'
import { assignorOf } from './index.ts'
import { hasReplicaInRack, needsRacks } from './rack-awareness.ts'
import { stickyAssignor } from './sticky-assignor.ts'

const member = (memberId, more = {}) => ({
  memberId,
  topics: ['a', 'b'],
  userData: null,
  ownedPartitions: [],
  generationId: -1,
  rackId: null,
  ...more,
})
/** Each argument has the racks of one partition, a letter each. */
const placed = (name, ...racks) => ({ name, partitionCount: racks.length, racks: racks.map((one) => [...one]) })
const owning = (generationId, ...partitions) => ({ generationId, ownedPartitions: [{ topic: 'a', partitions }] })
const claiming = (generationId, ...partitions) => ({
  userData: stickyAssignor.userData([{ topic: 'a', partitions }], generationId),
})
const assign = (name, topics, members) =>
  [...assignorOf(name).assign(topics, members).values()].map((own) =>
    own.flatMap(({ topic, partitions }) => partitions.map((one) => topic + one)).join(' '),
  )
const [inX, inY] = [member('m', { rackId: 'x' }), member('n', { rackId: 'y' })]

it.each(['range', 'roundrobin', 'sticky'])(
  '%s puts static members first, by instance id, and skips a topic that nobody reads',
  (name) => {
    const members = [
      member('k'),
      member('m', { groupInstanceId: 'z' }),
      member('n', { groupInstanceId: 'y' }),
      member('j'),
    ]
    const topics = [
      { name: 'a', partitionCount: 4 },
      { name: 'unread', partitionCount: 1 },
    ]
    expect(assign(name, topics, members)).toEqual(['a3', 'a1', 'a0', 'a2'])
    expect(assign(name, topics, members.toReversed())).toEqual(['a2', 'a0', 'a1', 'a3'])
  },
)

it.each(['range', 'sticky', 'cooperative-sticky'])(
  "%s prefers the member's rack, but not at the cost of balance",
  (name) => {
    expect(assign(name, [placed('a', 'y', 'x', 'y', 'x')], [inX, inY])).toEqual(['a1 a3', 'a0 a2'])
    expect(assign(name, [placed('a', 'y', 'y', 'y', 'x')], [inX, inY])).toEqual(['a2 a3', 'a0 a1'])
    expect(assign(name, [placed('a', 'z', 'x')], [inX, inY])).toEqual(['a1', 'a0'])
  },
)

it('range keeps equal partition numbers of two topics together', () => {
  expect(assign('range', [placed('a', 'y', 'y', 'y', 'z'), placed('b', 'x', 'y', 'y', 'z')], [inX, inY])).toEqual([
    'a0 a3 b0 b3',
    'a1 a2 b1 b2',
  ])
  expect(assign('range', [placed('a', 'y', 'y'), placed('b', 'y', 'xy')], [inX, inY])).toEqual(['a1 b1', 'a0 b0'])
  expect(assign('range', [placed('a', 'y', 'x')], [member('m'), inY])).toEqual(['a0', 'a1'])
})

it('ignores racks if every partition is in all of them, or no member is in any', () => {
  expect(needsRacks([placed('a', 'xy', 'yx')], [inX])).toBe(false)
  expect(needsRacks([placed('a', 'y', 'z')], [inX, member('o')])).toBe(false)
  expect(needsRacks([placed('a', 'x', 'xy')], [inX])).toBe(true)
  expect(hasReplicaInRack({ name: 'a', partitionCount: 1 }, 0, 'x')).toBe(false)
})

it('sticky moves an owned partition only to a member that is nearer', () => {
  const members = [
    { ...inX, ...claiming(1, 0, 3) },
    { ...inY, ...claiming(1, 1, 2) },
  ]
  expect(assign('sticky', [placed('a', 'y', 'x', 'z', 'z')], members)).toEqual(['a1 a3', 'a0 a2'])
  expect(assign('sticky', [placed('a', 'x', 'xy', 'x')], [{ ...inX, ...claiming(1, 0, 1, 2) }, inY])).toEqual([
    'a0 a2',
    'a1',
  ])
})

it.each([
  ['the later generation', claiming(2, 1), claiming(1, 1), ['a1', 'a0']],
  ['the later generation of the second member', claiming(0, 0), claiming(1, 0), ['a1', 'a0']],
  ['neither claim of one generation', claiming(1, 0), claiming(1, 0), ['a0', 'a1']],
  ['a repeated claim', {}, claiming(0, 0, 0), ['a1', 'a0']],
  ['no damaged claim', { userData: Uint8Array.of(0, 0, 0, 9) }, { userData: new Uint8Array(0) }, ['a0', 'a1']],
  ['no claim of an unsubscribed member', {}, { ...claiming(1, 0), topics: ['b'] }, ['a0 a1', '']],
])('sticky honours %s', (_, first, second, expected) => {
  expect(assign('sticky', [{ name: 'a', partitionCount: 2 }], [member('m', first), member('n', second)])).toEqual(
    expected,
  )
})

it('sticky reads a claim without a generation, and writes none before its first assignment', () => {
  const userData = claiming(1, 0, 1, 2, 3, 4).userData.subarray(0, -4)
  expect(assign('sticky', [{ name: 'a', partitionCount: 9 }], [member('m'), member('n', { userData })])[1]).toBe(
    'a0 a1 a2 a3 a4',
  )
  expect(stickyAssignor.userData([], -1)).toBeNull()
})

it("cooperative-sticky takes an old member's generation from its user data, and withholds a disputed partition", () => {
  const old = member('n', { ...owning(-1, 0), userData: cooperativeStickyAssignor.userData([], 5) })
  expect([
    ...cooperativeStickyAssignor.assign([{ name: 'a', partitionCount: 2 }], [member('m', owning(4, 0)), old]).values(),
  ]).toEqual([[{ topic: 'a', partitions: [1] }], []])
})
