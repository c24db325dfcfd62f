import { listPartitionReassignmentsApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { ServedBroker } from '../testing/served-broker.ts'

it('is empty while nothing moves, whatever is asked for', async () => {
  const served = await ServedBroker.start('reassignments')
  await served.createTopic('t')
  for (const topics of [null, [], [{ name: 't', partitionIndexes: [0, 7] }], [{ name: 'no', partitionIndexes: [0] }]]) {
    const answer = await served.send(listPartitionReassignmentsApi, { topics })
    expect(answer).toMatchObject({ errorCode: 0, errorMessage: null, topics: [] })
  }
})
