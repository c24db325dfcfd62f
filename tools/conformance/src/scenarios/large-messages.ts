import { someRecords } from '../records.ts'
import { assertRejected } from '../rejected.ts'
import type { Scenario } from '../scenario.ts'

export const largeMessages: Scenario = {
  name: '1 MB message',
  promise: 'a message of one million bytes is produced and consumed',
  needs: [],
  async run(stage) {
    const topic = await stage.createTopic()
    const records = someRecords(stage.client, 3)
    records[1]!.value = Buffer.alloc(1_000_000, 'large ')
    await stage.client.produce(topic, records)
    await stage.assertHolds({ topic, partition: 0 }, records)
  },
}

export const tooLargeMessages: Scenario = {
  name: 'too large a message',
  promise: 'a message above max.message.bytes is rejected with MESSAGE_TOO_LARGE, and the next one is accepted',
  needs: [],
  async run(stage) {
    const { client } = stage
    const topic = await stage.createTopic()
    const [tooLarge, ordinary] = someRecords(client, 2)
    tooLarge!.value = Buffer.alloc(2_000_000, 'too large ')
    const requestBytesMax = 8_000_000
    await assertRejected('MESSAGE_TOO_LARGE', client.produce(topic, [tooLarge!], { requestBytesMax }))
    await client.produce(topic, [ordinary!], { requestBytesMax })
    await stage.assertHolds({ topic, partition: 0 }, [ordinary!])
  },
}
