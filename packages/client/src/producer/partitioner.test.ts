import { SeededRandom } from '@ottla/platform/simulated'
import { partitionForKey } from '@ottla/protocol'
import { describe, expect, it } from 'vitest'
import { PartitionQueue } from './batching/partition-queue.ts'
import { ANY_PARTITION, type Partitioner, TopicPartitioner } from './partitioner.ts'

const isStalled = ({ retryAtMs }: PartitionQueue) => retryAtMs > 0

function made(partitioner: Partitioner = 'default', partitionCount = 4) {
  const queues = Array.from({ length: partitionCount }, (_, partition) => new PartitionQueue('orders', partition))
  const random = new SeededRandom(3)
  const options = { partitioner, ignoresKeys: false, isAdaptive: true, batchSize: 100, random, isStalled }
  return { queues, chooser: new TopicPartitioner(queues, options) }
}

describe('TopicPartitioner', () => {
  it('maps string and byte keys to the same partitions as the Java client', () => {
    const { chooser } = made()
    for (const key of ['', 'customer-1', 'grüße', 'k'.repeat(400)]) {
      const expected = partitionForKey(Buffer.from(key), 4)
      expect(chooser.choose('orders', key, null, null)).toBe(expected)
      expect(chooser.choose('orders', Buffer.from(key), null, null)).toBe(expected)
    }
    expect(chooser.choose('orders', null, null, null)).toBe(ANY_PARTITION)
  })

  it('hashes keys with CRC-32 as librdkafka does', () => {
    const { chooser } = made('consistent-random', 1000)
    expect(chooser.choose('orders', 'customer-1', null, null)).toBe(CRC_OF_CUSTOMER_1 % 1000)
    expect(chooser.choose('orders', '', null, null)).toBe(ANY_PARTITION)
  })

  it('rotates over the partitions that have a leader', () => {
    const { chooser } = made('round-robin')
    chooser.setAvailable([0, 2, 3])
    const chosen = Array.from({ length: 6 }, () => chooser.choose('orders', 'key', null, null))
    expect(chosen.slice(0, 3).sort()).toEqual([0, 2, 3])
    expect(chosen.slice(3)).toEqual(chosen.slice(0, 3))
  })

  it('sticks to a partition for a batch, and favours partitions with shorter queues', () => {
    const { queues, chooser } = made()
    chooser.setAvailable([0, 1, 2, 3])
    queues[1]!.waiting.length = 9
    const counts = [0, 0, 0, 0]
    for (let batch = 0; batch < 2000; batch += 1) {
      const partition = chooser.nextSticky(false)
      expect(chooser.sticky()).toBe(partition)
      chooser.addStickyBytes(50)
      expect(chooser.nextSticky(false)).toBe(partition)
      chooser.addStickyBytes(50)
      counts[partition]! += 1
    }
    // Partition 1 has a weight of 1 and the others of 10, so it gets about 1 batch in 31.
    expect(counts[1]).toBeLessThan(120)
    for (const partition of [0, 2, 3]) expect(counts[partition]).toBeGreaterThan(500)
  })

  it('avoids stalled partitions unless all are stalled', () => {
    const { queues, chooser } = made()
    for (const queue of queues.slice(1)) queue.retryAtMs = 1
    for (let batch = 0; batch < 20; batch += 1) expect(chooser.nextSticky(true)).toBe(0)
    queues[0]!.retryAtMs = 1
    const chosen = new Set(Array.from({ length: 100 }, () => chooser.nextSticky(true)))
    expect(chosen.size).toBe(4)
  })

  it('rejects an out-of-range partition from a custom partitioner', () => {
    const { chooser } = made(({ key }) => (key === 'a' ? 2 : 9))
    expect(chooser.choose('orders', 'a', null, null)).toBe(2)
    expect(() => chooser.choose('orders', 'b', null, null)).toThrow('chose 9 for a record of orders')
  })
})

const CRC_OF_CUSTOMER_1 = 3958365309
