import type { Controller, ControllerContext } from '@ottla/controller'
import type { ApiSpec, MessageInput } from '@ottla/protocol'
import { defineNodeHandler } from '../../server/handler.ts'
import { controllerContext } from './controller-context.ts'

/** For what brokers and controllers ask the active controller for themselves. */
export function nodeRequestHandler<Request, Response>(
  api: ApiSpec<Request, Response>,
  methodOf: (controller: Controller) => (request: Request, context: ControllerContext) => Promise<Response>,
  refused: (errorCode: number) => MessageInput<Response>,
) {
  return defineNodeHandler<Request, Response>({
    api,
    async handle(request, context) {
      const ask = methodOf(context.access.cluster('CLUSTER_ACTION').controller)
      return (await ask(request, controllerContext(context))) as MessageInput<Response>
    },
    failed: (_request, errorCode) => refused(errorCode),
  })
}
