import { brokerHeartbeatApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** BrokerHeartbeat: a broker is alive, and says how far it has followed the metadata. */
export const handler = nodeRequestHandler(
  brokerHeartbeatApi,
  ({ brokerHeartbeat }) => brokerHeartbeat,
  (errorCode) => ({ errorCode }),
)
