import type { ApiSpec, MessageInput } from '@ottla/protocol'
import { defineNodeHandler } from '../../server/handler.ts'

/** For what the nodes of a quorum ask each other. `endpointsFrom` is the first version with a field for the leader's address. */
export function quorumHandler<Request, Response>(
  api: ApiSpec<Request, Response>,
  refused: (errorCode: number) => MessageInput<Response>,
  endpointsFrom = 1,
) {
  return defineNodeHandler<Request, Response>({
    api,
    async handle(request, { access, apiVersion }) {
      const response = await access.cluster('CLUSTER_ACTION').quorum!.answer(api, request)
      return apiVersion < endpointsFrom ? { ...response, nodeEndpoints: [] } : response
    },
    failed: (_request, errorCode) => refused(errorCode),
  })
}
