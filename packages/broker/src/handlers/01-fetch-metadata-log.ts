import { errorCodes } from '@ottla/protocol'
import { type FetchRequest, type FetchResponse, fetchApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { quorumHandler } from './controller/quorum-handler.ts'

/**
 * The first Fetch version that can replicate the metadata log. Earlier versions have no fields for the leader, a
 * diverging epoch or a snapshot.
 */
const QUORUM_FROM = 12
const NODE_ENDPOINTS_FROM = 16

const quorum = quorumHandler<FetchRequest, FetchResponse>(fetchApi, (errorCode) => ({ errorCode }), NODE_ENDPOINTS_FROM)

/** Handles Fetch on a controller listener, where other nodes use it to replicate the metadata log. */
export const handler = defineNodeHandler<FetchRequest, FetchResponse>({
  ...quorum,
  handle(request, context) {
    if (context.apiVersion >= QUORUM_FROM) return quorum.handle(request, context)
    context.access.cluster('CLUSTER_ACTION')
    return { errorCode: errorCodes.INVALID_REQUEST }
  },
})
