import { expect, it } from 'vitest'
import { Partitioners } from './partitioners.ts'

const partitions = (leaders: readonly number[]) =>
  leaders.map((leader, partitionId) => ({ partitionErrorCode: 0, partitionId, leader, replicas: [], isr: [] }))

it('spreads messages without a key over the partitions that have a leader', () => {
  const partition = Partitioners.DefaultPartitioner()
  const partitionMetadata = partitions([1, -1, 2, 1])
  const place = () => partition({ topic: 't', partitionMetadata, message: { value: 'v' } })
  const places = Array.from({ length: 6 }, place)
  expect([...new Set(places)].sort()).toEqual([0, 2, 3])
  expect(places.slice(0, 3)).toEqual(places.slice(3))
})

it("uses a message's explicit partition, and always maps a key to the same partition", () => {
  const partitionMetadata = partitions([1, 1, 1, 1, 1, 1, 1])
  for (const create of [Partitioners.DefaultPartitioner, Partitioners.LegacyPartitioner]) {
    const place = (message: object) => create()({ topic: 't', partitionMetadata, message: { value: 'v', ...message } })
    expect(place({ key: 'a', partition: 3 })).toBe(3)
    expect(place({ key: 'order-4711' })).toBe(place({ key: Buffer.from('order-4711') }))
  }
})
