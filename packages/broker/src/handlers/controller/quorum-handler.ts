import type { ApiSpec, MessageInput } from '@ottla/protocol'
import { defineNodeHandler } from '../../server/handler.ts'

/** Creates a handler for a Raft API. `endpointsFrom` is the first version whose response has the leader's endpoint. */
export function quorumHandler<Request, Response>(
  api: ApiSpec<Request, Response>,
  rejected: (errorCode: number) => MessageInput<Response>,
  endpointsFrom = 1,
) {
  return defineNodeHandler<Request, Response>({
    api,
    async handle(request, { access, apiVersion }) {
      const response = await access.cluster('CLUSTER_ACTION').quorum!.answer(api, request)
      return apiVersion < endpointsFrom ? { ...response, nodeEndpoints: [] } : response
    },
    failed: (_request, errorCode) => rejected(errorCode),
  })
}
