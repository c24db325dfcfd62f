import { listPartitionReassignmentsApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { ServedBroker } from '../testing/served-broker.ts'

it('returns an empty list for any filter if no reassignment is running', async () => {
  const served = await ServedBroker.start('reassignments')
  await served.createTopic('t')
  for (const topics of [null, [], [{ name: 't', partitionIndexes: [0, 7] }], [{ name: 'no', partitionIndexes: [0] }]]) {
    const answer = await served.send(listPartitionReassignmentsApi, { topics })
    expect(answer).toMatchObject({ errorCode: 0, errorMessage: null, topics: [] })
  }
})
