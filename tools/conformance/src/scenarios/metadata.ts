import assert from 'node:assert/strict'
import type { Scenario } from '../scenario.ts'

export const metadata: Scenario = {
  name: 'metadata',
  promise: 'a client discovers the brokers at their bootstrap addresses, and the topics with their partitions',
  needs: [],
  async run(stage) {
    const [one, seven] = [await stage.createTopic(1), await stage.createTopic(7)]
    const view = await stage.client.cluster()
    assert.deepEqual(view.brokers.toSorted(), stage.broker.bootstrap.split(',').sort())
    assert.equal(view.topics[one], 1)
    assert.equal(view.topics[seven], 7)
  },
}
