import { controllerRegistrationApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** ControllerRegistration: a controller says where it can be reached. */
export const handler = nodeRequestHandler(
  controllerRegistrationApi,
  ({ registerController }) => registerController,
  (errorCode) => ({ errorCode }),
)
