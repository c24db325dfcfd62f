import { allocateProducerIdsApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** AllocateProducerIds: a broker wants ids for idempotent producers. */
export const handler = nodeRequestHandler(
  allocateProducerIdsApi,
  ({ allocateProducerIds }) => allocateProducerIds,
  (errorCode) => ({ errorCode }),
)
