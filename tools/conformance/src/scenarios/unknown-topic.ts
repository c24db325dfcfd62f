import { someRecords } from '../records.ts'
import { assertRejected } from '../rejected.ts'
import type { Scenario } from '../scenario.ts'

export const unknownTopic: Scenario = {
  name: 'unknown topic',
  promise: 'without automatic topic creation, producing to an unknown topic fails instead of hanging',
  needs: [],
  async run(stage) {
    await stage.useOwnBroker({ settings: { 'auto.create.topics.enable': 'false' } })
    // Use a short retry timeout, because some clients report the error only when it expires.
    await stage.open(undefined, 4_000)
    const { client } = stage
    const topic = stage.topicName()
    await assertRejected('UNKNOWN_TOPIC_OR_PARTITION', client.produce(topic, someRecords(client, 1)), {
      orTimeout: true,
    })
  },
}

export const autoCreate: Scenario = {
  name: 'automatic topic',
  promise: 'producing to an unknown topic creates it',
  needs: ['auto-create'],
  async run(stage) {
    const { client } = stage
    const topic = stage.topicName()
    const records = someRecords(client, 5)
    await client.produce(topic, records)
    await stage.assertHolds({ topic, partition: 0 }, records)
  },
}
