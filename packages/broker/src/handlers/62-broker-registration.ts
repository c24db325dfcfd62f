import { brokerRegistrationApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** BrokerRegistration: a broker has started. */
export const handler = nodeRequestHandler(
  brokerRegistrationApi,
  ({ registerBroker }) => registerBroker,
  (errorCode) => ({ errorCode }),
)
