import { failedElections } from '@ottla/controller'
import { type ElectLeadersRequest, type ElectLeadersResponse, electLeadersApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles ElectLeaders by forwarding it to the controller. */
export const handler = defineNodeHandler<ElectLeadersRequest, ElectLeadersResponse>({
  api: electLeadersApi,

  handle(request, context) {
    return context.access
      .cluster('ALTER')
      .controller.electLeaders(request, controllerContext(context, request.timeoutMs))
  },

  failed({ topicPartitions }, errorCode, { apiVersion }, detail) {
    const replicaElectionResults = failedElections(topicPartitions, errorCode, detail)
    // Version 0 has no top-level error code.
    return apiVersion === 0 ? { replicaElectionResults } : { errorCode, replicaElectionResults }
  },
})
