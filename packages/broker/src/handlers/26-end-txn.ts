import { NO_PRODUCER } from '@ottla/coordinator'
import { errorCodes } from '@ottla/protocol'
import { type EndTxnRequest, type EndTxnResponse, endTxnApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { mapFencedError } from './partitions/transaction-errors.ts'

const FENCED_FROM = 2
/** From this version, the response carries the producer's next epoch (KIP-890). */
const RAISING_FROM = 5

/**
 * Handles EndTxn: commits or aborts a transaction. Responds once the decision is in the transaction log. The markers
 * are written afterwards.
 */
export const handler = defineHandler<EndTxnRequest, EndTxnResponse>({
  api: endTxnApi,

  async handle({ transactionalId, producerId, producerEpoch, committed }, { access, apiVersion }) {
    const clientVersion = apiVersion >= RAISING_FROM ? 2 : 0
    const result = committed ? 'COMMIT' : 'ABORT'
    const transactions = access.transactions.withId('WRITE', transactionalId)
    const answer = await transactions.end({ producerId, producerEpoch, result, clientVersion })
    if (answer.kind === 'done') return { producerId: answer.producerId, producerEpoch: answer.producerEpoch }
    const errorName = answer.kind === 'failed' ? answer.errorName : 'COORDINATOR_NOT_AVAILABLE'
    return { errorCode: errorCodes[mapFencedError(errorName, apiVersion, FENCED_FROM)], ...NO_PRODUCER }
  },

  failed: (_request, errorCode) => ({ errorCode, ...NO_PRODUCER }),
})
