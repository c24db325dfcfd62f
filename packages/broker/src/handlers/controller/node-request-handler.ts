import type { Controller, ControllerContext } from '@ottla/controller'
import type { ApiSpec, MessageInput } from '@ottla/protocol'
import { defineNodeHandler } from '../../server/handler.ts'
import { controllerContext } from './controller-context.ts'

/** Creates a handler for an API that brokers and controllers send to the active controller on their own behalf. */
export function nodeRequestHandler<Request, Response>(
  api: ApiSpec<Request, Response>,
  methodOf: (controller: Controller) => (request: Request, context: ControllerContext) => Promise<Response>,
  rejected: (errorCode: number) => MessageInput<Response>,
) {
  return defineNodeHandler<Request, Response>({
    api,
    async handle(request, context) {
      const ask = methodOf(context.access.cluster('CLUSTER_ACTION').controller)
      return (await ask(request, controllerContext(context))) as MessageInput<Response>
    },
    failed: (_request, errorCode) => rejected(errorCode),
  })
}
