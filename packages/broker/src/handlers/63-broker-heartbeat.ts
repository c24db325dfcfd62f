import { brokerHeartbeatApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** Handles BrokerHeartbeat: a broker renews its session and reports its metadata offset. */
export const handler = nodeRequestHandler(
  brokerHeartbeatApi,
  ({ brokerHeartbeat }) => brokerHeartbeat,
  (errorCode) => ({ errorCode }),
)
