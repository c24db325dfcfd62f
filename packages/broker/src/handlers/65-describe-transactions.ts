import { errorCodes, KafkaError } from '@ottla/protocol'
import {
  type DescribeTransactionsRequest,
  type DescribeTransactionsResponse,
  describeTransactionsApi,
} from '@ottla/protocol/messages'
import type { RequestContext } from '../server/context.ts'
import { defineHandler } from '../server/handler.ts'
import { mapInChunks } from './admin/map-in-chunks.ts'

/** Handles DescribeTransactions: returns the coordinator's state for each transactional id. */
export const handler = defineHandler<DescribeTransactionsRequest, DescribeTransactionsResponse>({
  api: describeTransactionsApi,

  async handle({ transactionalIds }, context) {
    // Remove duplicates, so that repeating an id cannot inflate the response.
    const asked = [...new Set(transactionalIds)]
    return { transactionStates: await mapInChunks(asked, (id) => describe(id, context)) }
  },

  failed: ({ transactionalIds }, errorCode) => ({
    transactionStates: transactionalIds.map((transactionalId) => ({ transactionalId, errorCode })),
  }),
})

async function describe(transactionalId: string, { access }: RequestContext) {
  if (transactionalId === '') return { transactionalId, errorCode: errorCodes.INVALID_REQUEST }
  try {
    const found = await access.transactions
      .withId('DESCRIBE', transactionalId)
      .run((shard) => shard.describe(transactionalId))
    if (found === undefined) return { transactionalId, errorCode: errorCodes.TRANSACTIONAL_ID_NOT_FOUND }
    return {
      transactionalId,
      transactionState: found.state,
      transactionTimeoutMs: found.timeoutMs,
      transactionStartTimeMs: found.startMs,
      producerId: found.producerId,
      producerEpoch: found.producerEpoch,
      topics: [...found.partitions]
        .filter(([topic]) => access.rights.sees('DESCRIBE', 'TOPIC', topic))
        .map(([topic, partitions]) => ({ topic, partitions: [...partitions] })),
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { transactionalId, errorCode: error.code }
  }
}
