import { SeededRandom } from '@ottla/platform/simulated'
import { metadataResponse } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { MetadataSnapshot } from '../../metadata-snapshot.ts'
import { parseProducerOptions } from '../producer-config.ts'
import { TopicQueues } from './topic-queues.ts'

// The first four rows are the partitions that the producer of Apache Kafka 4.4.0 uses.
it.each([
  [undefined, [1, 2, 1, 2], [0, 1, 2, 3]],
  ['a', [1, 2, 1, 2], [0, 2]],
  ['b', [1, 2, 1, 2], [1, 3]],
  ['z', [1, 2, 1, 2], [0, 1, 2, 3]],
  ['a', [-1, 2, -1, 2], [1, 3]],
])('in rack %s, with the leaders %j, sends records without a key to %j', (rack, leaders, used) => {
  const topic = new TopicQueues('orders', {
    rack,
    partitioner: 'default',
    ignoresKeys: false,
    isAdaptive: true,
    batchSize: 100,
    random: new SeededRandom(3),
    isStalled: () => false,
  })
  const brokers = ['a', 'b'].map((rack, index) => ({ nodeId: index + 1, rack }))
  const partitions = leaders.map((leaderId, partitionIndex) => ({ leaderId, partitionIndex }))
  topic.updatePartitions(
    MetadataSnapshot.empty.with(metadataResponse.create({ brokers, topics: [{ name: 'orders', partitions }] })),
  )
  expect(new Set(Array.from({ length: 100 }, () => topic.partitioner.nextSticky(true)))).toEqual(new Set(used))
})

it('rejects partitioner.rack.aware without a rack', () => {
  expect(() => parseProducerOptions({ partitionerRackAware: true })).toThrow('needs client.rack')
})
