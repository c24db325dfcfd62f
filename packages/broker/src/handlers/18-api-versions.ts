import { KRAFT_VERSION, kraftVersionOf, supportedFeatures } from '@ottla/metadata'
import { errorCodes } from '@ottla/protocol'
import { type ApiVersionsRequest, type ApiVersionsResponse, apiVersionsApi } from '@ottla/protocol/messages'
import { ANONYMOUS } from '../server/authenticator.ts'
import type { NodeContext } from '../server/context.ts'
import { defineNodeHandler } from '../server/handler.ts'

/**
 * Handles ApiVersions, using the handler table. The router itself responds to an unsupported version of this request.
 */
export const handler = defineNodeHandler<ApiVersionsRequest, ApiVersionsResponse>({
  api: apiVersionsApi,

  handle(request, context) {
    if (context.apiVersion >= 3) {
      const { clientSoftwareName, clientSoftwareVersion } = request
      if (!isSoftwareName(clientSoftwareName) || !isSoftwareName(clientSoftwareVersion)) {
        return { errorCode: errorCodes.INVALID_REQUEST }
      }
      context.connection.clientSoftwareName = clientSoftwareName
      context.connection.clientSoftwareVersion = clientSoftwareVersion
    }
    if ((request.clusterId === null) !== (request.nodeId === -1)) return { errorCode: errorCodes.INVALID_REQUEST }
    if (isMisrouted(request, context)) return { errorCode: errorCodes.REBOOTSTRAP_REQUIRED }
    const apiKeys = context.broker.apis
      .all()
      .map(({ info, oldest, newest }) => ({ apiKey: info.key, minVersion: oldest, maxVersion: newest }))
    if (context.apiVersion < 3) return { apiKeys }
    const { image } = context.broker.metadata
    const kraftVersion = kraftVersionOf(image)
    const finalized = kraftVersion > 0 ? new Map([...image.features, [KRAFT_VERSION, kraftVersion]]) : image.features
    return {
      apiKeys,
      supportedFeatures: supportedFeaturesFor(context),
      finalizedFeaturesEpoch: image.offset,
      finalizedFeatures: [...finalized].map(([name, level]) => ({
        name,
        minVersionLevel: level,
        maxVersionLevel: level,
      })),
    }
  },

  failed: (_request, errorCode) => ({ errorCode }),
})

/** Whether the client expected another node at this address. As in Kafka, a client learns that only after its login. */
function isMisrouted(
  { clusterId, nodeId }: ApiVersionsRequest,
  { broker, connection, principal }: NodeContext,
): boolean {
  if (clusterId === null || (clusterId === broker.clusterId && nodeId === broker.brokerId)) return false
  const isBeforeLogin = connection.securityProtocol.startsWith('SASL') && principal === ANONYMOUS
  return (
    !isBeforeLogin &&
    !broker.config.controllerListenerNames?.some((name) => name.toUpperCase() === connection.listenerName)
  )
}

function supportedFeaturesFor(context: NodeContext) {
  const features = [...supportedFeatures].map(([name, { min, max }]) => ({ name, minVersion: min, maxVersion: max }))
  // Version 3 clients treat a feature range that starts at 0 as an error (KIP-1022).
  return context.apiVersion >= 4 ? features : features.filter(({ minVersion }) => minVersion > 0)
}

/**
 * Validates a client software name or version (KIP-511): letters and digits, with dots and hyphens allowed in between.
 */
function isSoftwareName(text: string): boolean {
  return /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/.test(text)
}
