import { endpointOf, liveEndpoint } from '@ottla/metadata'
import { asExtension, errorCodes, hasExtension } from '@ottla/protocol'
import { brokerFaultQuery, brokerFaultReport } from '@ottla/protocol/internal'
import { type DescribeClusterRequest, type DescribeClusterResponse, describeClusterApi } from '@ottla/protocol/messages'
import { describeFault } from '../faults/broker-fault.ts'
import { CLUSTER_NAME } from '../security/authorizer.ts'
import type { NodeContext } from '../server/context.ts'
import { defineNodeHandler } from '../server/handler.ts'
import { OPERATIONS_NOT_ASKED } from './groups/authorized-operations.ts'

const EndpointType = { BROKER: 1, CONTROLLER: 2 } as const
const VERSION_WITH_TYPES = 1

/**
 * Handles DescribeCluster: returns the endpoints of the brokers, or of the controllers, for the listener that received
 * the request.
 */
export const handler = defineNodeHandler<DescribeClusterRequest, DescribeClusterResponse>({
  api: describeClusterApi,

  handle(request, context) {
    const { access, broker } = context
    const { listener } = broker.apis
    // Every client may list the brokers, but only admin tools may list the controllers.
    if (listener === 'controller') access.cluster('ALTER')
    const endpointType = listener === 'broker' ? EndpointType.BROKER : EndpointType.CONTROLLER
    if (request.endpointType !== endpointType) return wrongEndpoint(request.endpointType, context)
    const fault = hasExtension(brokerFaultQuery, request) ? access.cluster('DESCRIBE').faults?.fault() : undefined
    const message = fault && `broker ${broker.brokerId} ${describeFault(fault)}`
    return {
      ...(message && { unknownTags: asExtension(brokerFaultReport, { message }) }),
      endpointType,
      clusterId: broker.clusterId,
      ...(listener === 'broker' ? describeBrokers(request, context) : describeControllers(context)),
      clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
        ? access.rights.operationsOn('CLUSTER', CLUSTER_NAME)
        : OPERATIONS_NOT_ASKED,
    }
  },

  failed: (_request, errorCode, _context, errorMessage) => ({ errorCode, errorMessage }),
})

function describeBrokers({ includeFencedBrokers }: DescribeClusterRequest, { broker, connection }: NodeContext) {
  const { image } = broker.metadata
  const brokers = [...image.brokers.values()].flatMap((registered) => {
    const endpoint = endpointOf(registered, connection.listenerName)
    if (endpoint === undefined || (registered.isFenced && !includeFencedBrokers)) return []
    const { id: brokerId, rack, isFenced } = registered
    return [{ brokerId, host: endpoint.host, port: endpoint.port, rack, isFenced }]
  })
  const isUp = liveEndpoint(image, broker.brokerId, connection.listenerName) !== undefined
  return {
    controllerId: isUp ? broker.brokerId : (brokers.find(({ isFenced }) => !isFenced)?.brokerId ?? -1),
    brokers,
  }
}

/** Lists the controllers (KIP-919). A standalone node reports itself as the active controller. */
function describeControllers({ access, broker, connection }: NodeContext) {
  const { quorum } = access.cluster('ALTER')
  const brokers = [...broker.metadata.image.controllers.values()].flatMap((registered) => {
    const endpoint = endpointOf(registered, connection.listenerName)
    return endpoint === undefined ? [] : [{ brokerId: registered.id, host: endpoint.host, port: endpoint.port }]
  })
  return { controllerId: quorum === undefined ? broker.brokerId : (quorum.leader?.id ?? -1), brokers }
}

function wrongEndpoint(endpointType: number, { apiVersion, broker }: NodeContext) {
  if (endpointType !== EndpointType.BROKER && endpointType !== EndpointType.CONTROLLER) {
    const errorMessage = `there are no endpoints of type ${endpointType}`
    return { errorCode: errorCodes.UNSUPPORTED_ENDPOINT_TYPE, errorMessage }
  }
  return {
    errorCode: apiVersion < VERSION_WITH_TYPES ? errorCodes.INVALID_REQUEST : errorCodes.MISMATCHED_ENDPOINT_TYPE,
    errorMessage:
      broker.apis.listener === 'broker'
        ? 'the request is for a controller, but was sent to a broker'
        : 'the request is for a broker, but was sent to a controller',
  }
}
