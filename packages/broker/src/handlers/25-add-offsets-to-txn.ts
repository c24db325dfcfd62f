import { CONSUMER_OFFSETS } from '@ottla/metadata'
import { errorCodes } from '@ottla/protocol'
import { type AddOffsetsToTxnRequest, type AddOffsetsToTxnResponse, addOffsetsToTxnApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { mapFencedError } from './partitions/transaction-errors.ts'

const FENCED_FROM = 2

/**
 * Handles AddOffsetsToTxn: adds a group's `__consumer_offsets` partition to the transaction, so that the transaction
 * can commit offsets.
 */
export const handler = defineHandler<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>({
  api: addOffsetsToTxnApi,

  async handle({ transactionalId, producerId, producerEpoch, groupId }, { access, apiVersion }) {
    const transactions = access.transactions.withId('WRITE', transactionalId)
    const { partition } = await access.groups.withId('READ', groupId).findCoordinator()
    const partitions = [{ topic: CONSUMER_OFFSETS, partitions: [partition] }]
    const errorName = await transactions.add({ producerId, producerEpoch, partitions, clientVersion: 0 })
    return { errorCode: errorCodes[mapFencedError(errorName, apiVersion, FENCED_FROM)] }
  },

  failed: (_request, errorCode) => ({ errorCode }),
})
