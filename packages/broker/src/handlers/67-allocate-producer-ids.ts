import { allocateProducerIdsApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** Handles AllocateProducerIds: a broker requests a block of producer ids. */
export const handler = nodeRequestHandler(
  allocateProducerIdsApi,
  ({ allocateProducerIds }) => allocateProducerIds,
  (errorCode) => ({ errorCode }),
)
