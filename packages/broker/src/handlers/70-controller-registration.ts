import { controllerRegistrationApi } from '@ottla/protocol/messages'
import { nodeRequestHandler } from './controller/node-request-handler.ts'

/** Handles ControllerRegistration: a controller registers its endpoints. */
export const handler = nodeRequestHandler(
  controllerRegistrationApi,
  ({ registerController }) => registerController,
  (errorCode) => ({ errorCode }),
)
