import { NO_PRODUCER } from '@ottla/coordinator'
import { errorCodes } from '@ottla/protocol'
import { type InitProducerIdRequest, type InitProducerIdResponse, initProducerIdApi } from '@ottla/protocol/messages'
import type { RequestContext } from '../server/context.ts'
import { defineHandler } from '../server/handler.ts'
import { mapFencedError } from './partitions/transaction-errors.ts'

const FENCED_FROM = 4

/**
 * Handles InitProducerId: allocates an id for an idempotent producer, or gets the id and epoch of a transactional
 * producer from its coordinator.
 */
export const handler = defineHandler<InitProducerIdRequest, InitProducerIdResponse>({
  api: initProducerIdApi,

  handle(request, context) {
    const { transactionalId, producerId, producerEpoch } = request
    if ((producerId === -1) !== (producerEpoch === -1)) return failure(errorCodes.INVALID_REQUEST)
    if (transactionalId !== null) return beginTransactions(transactionalId, request, context)
    // A non-transactional producer gets a new id even if it asks to keep its old one. No other producer has the new id,
    // so nothing has to be fenced.
    const next = context.access.nextProducerId()
    return next instanceof Promise ? next.then(success) : success(next)
  },

  failed: (_request, errorCode) => failure(errorCode),
})

async function beginTransactions(
  transactionalId: string,
  request: InitProducerIdRequest,
  { access, broker, apiVersion }: RequestContext,
) {
  const { producerId, producerEpoch, transactionTimeoutMs: timeoutMs, enable2Pc, keepPreparedTxn } = request
  const transactions = access.transactions.withId('WRITE', transactionalId)
  if (transactionalId === '') return failure(errorCodes.INVALID_REQUEST)
  if (enable2Pc) {
    access.rights.require('TWO_PHASE_COMMIT', 'TRANSACTIONAL_ID', transactionalId)
    if (!broker.config.transactionTwoPhaseCommitEnable) return failure(errorCodes.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
  }
  // `keepPreparedTxn` is not supported. As in Kafka 4.3, a two-phase transaction may stay open until the external
  // system decides, but a restarted producer cannot resume a prepared transaction (KIP-939).
  if (keepPreparedTxn) return failure(errorCodes.UNSUPPORTED_VERSION)
  const expected = producerId === -1 ? undefined : { producerId, producerEpoch }
  const answer = await transactions.begin({ timeoutMs: enable2Pc ? 'unlimited' : timeoutMs, expected })
  if (answer.kind === 'done') return { producerId: answer.producerId, producerEpoch: answer.producerEpoch }
  const errorName = answer.kind === 'failed' ? answer.errorName : 'COORDINATOR_NOT_AVAILABLE'
  return failure(errorCodes[mapFencedError(errorName, apiVersion, FENCED_FROM)])
}

function success(producerId: number) {
  return { producerId, producerEpoch: 0 }
}

function failure(errorCode: number) {
  return { errorCode, ...NO_PRODUCER }
}
