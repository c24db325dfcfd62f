import { errorNameOf } from '@ottla/protocol'
import {
  addPartitionsToTxnApi,
  endTxnApi,
  findCoordinatorApi,
  initProducerIdApi,
  offsetFetchApi,
  produceApi,
  txnOffsetCommitApi,
} from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'
import { beforeAll, describe, expect, it } from 'vitest'
import { batchOf, ServedBroker } from '../../testing/served-broker.ts'

const ANSWER_MS = 50

let served: ServedBroker
beforeAll(async () => {
  served = await ServedBroker.start(
    'coordinator elsewhere',
    {},
    {
      // The coordinator decides immediately, but its response reaches the partition after a delay.
      admission: (local) => ({
        async admit(request) {
          const outcomes = await local.admit(request)
          await served.simulated.node.platform.clock.sleep(ANSWER_MS)
          return outcomes ?? request.partitions.map(({ partitions }) => partitions.map(() => 'NONE'))
        },
      }),
    },
  )
  await served.createTopic('orders')
  for (const keyType of [0, 1]) await served.send(findCoordinatorApi, { keyType, coordinatorKeys: ['t'] })
  await served.world.advance(1_000)
})

/** Sends a request, and ends the transaction while the coordinator's verification response is in flight. */
async function whileEnding<Answer>(
  transactionalId: string,
  ask: (producer: { producerId: number; producerEpoch: number }) => Promise<Answer>,
): Promise<Answer> {
  const producer = await served.send(initProducerIdApi, { transactionalId, transactionTimeoutMs: 60_000 })
  return served.world.run(async () => {
    const other = await served.simulated.connect()
    const asking = ask(producer)
    await served.world.sleep(ANSWER_MS / 2)
    const { producerId, producerEpoch } = producer
    const request = { transactionalId, producerId, producerEpoch, committed: false }
    const { errorCode } = await other.send(endTxnApi, request, { versionMax: 4 })
    expect(errorNameOf(errorCode)).toBe('NONE')
    return asking
  })
}

describe('when a transaction ends during verification', () => {
  it.each([
    [12, 'TRANSACTION_ABORTABLE', null],
    [11, 'TRANSACTION_ABORTABLE', null],
    [9, 'INVALID_TXN_STATE', 'The partition does not belong to the transaction.'],
  ] as const)('its records are rejected, and do not block consumers (Produce %i)', async (versionMax, ...expected) => {
    const transactionalId = `produces ${versionMax}`
    const { responses } = await whileEnding(transactionalId, async ({ producerId, producerEpoch }) => {
      const topics = [{ name: 'orders', partitions: [0] }]
      const added = { v3AndBelowTransactionalId: transactionalId, v3AndBelowProducerId: producerId }
      const request = { ...added, v3AndBelowProducerEpoch: producerEpoch, v3AndBelowTopics: topics }
      await served.connection.send(addPartitionsToTxnApi, request, { versionMax: 3 })
      const records = batchOf(1, { producerId, producerEpoch, baseSequence: 0, isTransactional: true })
      const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
      return served.connection.send(
        produceApi,
        { acks: -1, timeoutMs: 1_000, transactionalId, topicData },
        { versionMax },
      )
    })
    const { errorCode, errorMessage } = responses[0]!.partitionResponses[0]!
    expect([errorNameOf(errorCode), errorMessage]).toEqual(expected)
    const { partition } = await served.fetch('orders', 0, { request: { isolationLevel: 1 } })
    expect(partition!.lastStableOffset).toBe(partition!.highWatermark)
    const read = [...batches(partition!.records!)]
    expect(read.length).toBeGreaterThan(0)
    expect(read.every(({ isControl }) => isControl)).toBe(true)
  })

  it('its offsets are rejected, and do not block the group', async () => {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 3, committedMetadata: '' }] }]
    const { topics: answers } = await whileEnding('commits', ({ producerId, producerEpoch }) =>
      served.connection.send(
        txnOffsetCommitApi,
        { transactionalId: 'commits', groupId: 'g', producerId, producerEpoch, topics },
        { versionMax: 5 },
      ),
    )
    expect(errorNameOf(answers[0]!.partitions[0]!.errorCode)).toBe('TRANSACTION_ABORTABLE')
    const group = { groupId: 'g', topics: [{ name: 'orders', partitionIndexes: [0] }] }
    const answer = await served.send(offsetFetchApi, { requireStable: true, groups: [group] }, { versionMax: 9 })
    expect(answer.groups[0]!.topics[0]!.partitions[0]).toMatchObject({ errorCode: 0, committedOffset: -1 })
  })
})
