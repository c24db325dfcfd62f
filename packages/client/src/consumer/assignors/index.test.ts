// @ts-nocheck
import { describe, expect, it } from 'vitest'
import { assignorOf, assignors } from './index.ts'

const member = (memberId, topics, more = {}) => ({
  memberId,
  topics,
  ownedPartitions: [],
  generationId: -1,
  userData: null,
  rackId: null,
  ...more,
})
const owns = (generationId, ...partitions) => ({ generationId, ownedPartitions: [{ topic: 'a', partitions }] })
const flat = (assignments) =>
  Object.fromEntries(
    [...assignments].map(([id, topics]) => [
      id,
      topics.flatMap(({ topic, partitions }) => partitions.map((one) => topic + one)).join(' '),
    ]),
  )
const share = (name, topics, members) => flat(assignors[name].assign(topics, members))
const topic = (name, partitionCount, racks = undefined) => ({ name, partitionCount, ...(racks && { racks }) })
const two = [member('x', ['a', 'b']), member('y', ['a', 'b'])]

// The expected values are Kafka 3.9.1's assignments for the same groups.
it.each([
  ['range', [topic('a', 3), topic('b', 3)], two, { x: 'a0 a1 b0 b1', y: 'a2 b2' }],
  ['roundrobin', [topic('b', 3), topic('a', 3)], two, { x: 'a0 a2 b1', y: 'a1 b0 b2' }],
  ['roundrobin', [topic('a', 2), topic('b', 3)], [member('x', ['a']), two[1]], { x: 'a0', y: 'a1 b0 b1 b2' }],
  ['sticky', [topic('a', 3), topic('b', 3)], two, { x: 'a0 a2 b1', y: 'a1 b0 b2' }],
  // A member with an instance id comes first.
  ['range', [topic('a', 1)], [member('x', ['a']), member('y', ['a'], { groupInstanceId: 'i' })], { x: '', y: 'a0' }],
])('%s assigns partitions as Kafka does', (name, topics, members, expected) => {
  expect(share(name, topics, members)).toEqual(expected)
})

it("assigns ranges to members in a replica's rack and keeps co-partitioned topics together", () => {
  const racks = [['r2'], ['r1'], ['r3']]
  const members = ['r1', 'r2', 'r3'].map((rackId) => member(`of-${rackId}`, ['a', 'b'], { rackId }))
  const expected = { 'of-r1': 'a1 b1', 'of-r2': 'a0 b0', 'of-r3': 'a2 b2' }
  expect(share('range', [topic('a', 3, racks), topic('b', 3, racks)], members)).toEqual(expected)
})

it('encodes and decodes owned partitions as Kafka does', () => {
  const hex = (name, ...given) => Buffer.from(assignors[name].userData(...given)).toString('hex')
  const had = [{ topic: 'a', partitions: [0, 1, 2] }]
  expect(hex('sticky', had, 7)).toBe('000000010001610000000300000000000000010000000200000007')
  expect(hex('cooperative-sticky', had, 7)).toBe('00000007')
  const userData = assignors.sticky.userData(had, 7)
  // Version 0 of the user data has no generation, and another member may send malformed user data.
  for (const known of [userData, userData.subarray(0, -4)]) {
    const members = [member('x', ['a']), member('y', ['a'], { userData: known })]
    expect(share('sticky', [topic('a', 4)], members)).toEqual({ x: 'a0 a3', y: 'a1 a2' })
  }
  const damaged = [member('x', ['a'], { userData: userData.subarray(0, 9) })]
  expect(share('sticky', [topic('a', 1)], damaged)).toEqual({ x: 'a0' })
})

describe('cooperative-sticky', () => {
  it('moves a partition only after its owner has revoked it', () => {
    const first = [member('x', ['a'], owns(1, 0, 1, 2, 3)), member('y', ['a'])]
    expect(share('cooperative-sticky', [topic('a', 4)], first)).toEqual({ x: 'a2 a3', y: '' })
    const second = [member('x', ['a'], owns(2, 2, 3)), member('y', ['a'], { generationId: 2 })]
    expect(share('cooperative-sticky', [topic('a', 4)], second)).toEqual({ x: 'a2 a3', y: 'a0 a1' })
  })

  it('prefers the later generation, and withholds a partition that two members claim', () => {
    const members = [member('x', ['a'], owns(4, 0, 1)), member('y', ['a'], owns(3, 0, 1))]
    expect(share('cooperative-sticky', [topic('a', 2)], members)).toEqual({ x: '', y: '' })
    const known = [member('x', ['a'], owns(4, 0, 1)), member('y', ['a'], owns(4))]
    expect(share('cooperative-sticky', [topic('a', 3)], known)).toEqual({ x: 'a0 a1', y: 'a2' })
  })
})

it('moves no partition unnecessarily, and balances members to within one partition', () => {
  let seed = 5
  const random = (bound) => {
    seed = (Math.imul(seed, 1_103_515_245) + 12_345) >>> 0
    return (seed >>> 8) % bound
  }
  for (let round = 0; round < 200; round += 1) {
    const topics = ['a', 'b', 'c'].map((name) => topic(name, 1 + random(12)))
    let members = Array.from({ length: 1 + random(6) }, (_, index) => member(`m${index}`, ['a', 'b', 'c']))
    let before = assignors.sticky.assign(topics, members)
    const isLeaving = members.length > 1 && random(2) === 0
    members = isLeaving ? members.slice(1) : [...members, member('new', ['a', 'b', 'c'])]
    members = members.map((one) => ({ ...one, userData: assignors.sticky.userData(before.get(one.memberId) ?? [], 3) }))
    const after = flat(assignors.sticky.assign(topics, members))
    before = flat(before)
    const counts = Object.values(after).map((text) => text.split(' ').filter(Boolean).length)
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThan(2)
    expect(counts.reduce((sum, count) => sum + count)).toBe(topics.reduce((sum, one) => sum + one.partitionCount, 0))
    for (const { memberId } of members) {
      const had = (before[memberId] ?? '').split(' ').filter(Boolean)
      const has = after[memberId].split(' ')
      const kept = had.filter((one) => has.includes(one)).length
      // No member both loses a partition and gains another.
      if (kept < had.length) expect(has.length).toBe(kept)
    }
  }
})

it('finds assignors by Java class name, and lists the valid names for an unknown one', () => {
  expect(assignorOf('org.apache.kafka.clients.consumer.StickyAssignor')).toBe(assignors.sticky)
  for (const name of ['random', 'toString']) expect(() => assignorOf(name)).toThrow(`'${name}' is not one of range`)
})
