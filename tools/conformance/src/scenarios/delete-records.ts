import assert from 'node:assert/strict'
import { someRecords } from '../records.ts'
import { assertRejected } from '../rejected.ts'
import type { Scenario } from '../scenario.ts'

export const deleteRecords: Scenario = {
  name: 'delete records',
  promise: 'DeleteRecords advances the log start offset and keeps the later records',
  needs: ['delete records'],
  async run(stage) {
    const { client } = stage
    const topic = await stage.createTopic()
    const place = { topic, partition: 0 }
    const records = someRecords(client, 100)
    await client.produce(topic, records)
    await client.deleteRecords(place, 33)
    const [reader] = stage.readers()
    assert.deepEqual(await reader!.offsets(place), { earliest: 33, latest: 100 })
    await stage.assertHolds(place, records.slice(33), { fromOffset: 33 })
    await assertRejected('OFFSET_OUT_OF_RANGE', client.deleteRecords(place, 1_000))
  },
}
