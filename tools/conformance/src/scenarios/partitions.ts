import { someRecords } from '../records.ts'
import { assertRejected } from '../rejected.ts'
import type { Scenario } from '../scenario.ts'
import { until } from '../stage.ts'

export const partitions: Scenario = {
  name: 'more partitions',
  promise: "a topic's partition count can grow but not shrink, and new partitions accept records",
  needs: ['administer'],
  async run(stage) {
    const topic = await stage.createTopic(1)
    await stage.client.createPartitions(topic, 4)
    await until('the topic has four partitions', async () => (await stage.client.cluster()).topics[topic] === 4)
    await assertRejected('INVALID_PARTITIONS', stage.client.createPartitions(topic, 2))
    const records = someRecords(stage.client, 10, { partition: 3 })
    await stage.client.produce(topic, records)
    await stage.assertHolds({ topic, partition: 3 }, records)
  },
}
