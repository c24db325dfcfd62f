import {
  type ShareAcknowledgeRequest,
  type ShareAcknowledgeResponse,
  shareAcknowledgeApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { CLOSE_EPOCH } from '../share/share-sessions.ts'
import { ShareExchange } from './groups/share-exchange.ts'
import { type ErrorFields, errorFields, withErrorMessage } from './groups/share-group-gate.ts'

/** Handles ShareAcknowledge: a member accepts, releases, rejects or renews records, and may close its session. */
export const handler = defineHandler<ShareAcknowledgeRequest, ShareAcknowledgeResponse>({
  api: shareAcknowledgeApi,

  handle: (request, context) =>
    withErrorMessage(async () => {
      const exchange = new ShareExchange<ErrorFields>(request, context)
      const { queues, groupId, memberId } = exchange
      const session = queues.sessions.next(groupId, memberId, request.shareSessionEpoch)
      const acknowledging = exchange.acknowledge(session)
      if (request.shareSessionEpoch === CLOSE_EPOCH) queues.closeSession(session)
      context.accepted()
      for (const each of await acknowledging) exchange.answer(each, errorFields(each.error), each.error)
      return exchange.response()
    }),

  failed: (_request, errorCode) => ({ errorCode }),
})
