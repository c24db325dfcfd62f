import { brokerRegistrationApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** Handles BrokerRegistration: a starting broker registers with the controller. */
export const handler = nodeRequestHandler(
  brokerRegistrationApi,
  ({ registerBroker }) => registerBroker,
  (errorCode) => ({ errorCode }),
)
