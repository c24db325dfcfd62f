import { ConfigResourceType, type MetadataImage } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import {
  type ListConfigResourcesRequest,
  type ListConfigResourcesResponse,
  listConfigResourcesApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'

/**
 * Handles ListConfigResources (KIP-1142): returns all topics and brokers, and the groups and client metrics
 * subscriptions that have config overrides. Version 0 (KIP-714) lists only the subscriptions.
 */
export const handler = defineHandler<ListConfigResourcesRequest, ListConfigResourcesResponse>({
  api: listConfigResourcesApi,

  handle({ resourceTypes }, { apiVersion, access }) {
    const { image } = access.cluster('DESCRIBE_CONFIGS').metadata
    const known: readonly number[] = Object.values(ConfigResourceType)
    const unknown = resourceTypes.find((type) => !known.includes(type))
    if (unknown !== undefined) throw new KafkaError('UNSUPPORTED_VERSION', `resources of type ${unknown} are not known`)
    const asked = apiVersion === 0 ? [ConfigResourceType.CLIENT_METRICS] : resourceTypes
    const wanted = new Set(asked.length === 0 ? known : asked)
    return {
      configResources: [...wanted].flatMap((resourceType) =>
        namesOf(image, resourceType).map((resourceName) => ({ resourceName, resourceType })),
      ),
    }
  },

  failed: (_request, errorCode) => ({ errorCode }),
})

function namesOf(image: MetadataImage, resourceType: number): string[] {
  switch (resourceType) {
    case ConfigResourceType.TOPIC:
      return [...image.topicsByName.keys()]
    case ConfigResourceType.BROKER:
    case ConfigResourceType.BROKER_LOGGER:
      return [...image.brokers.values()].filter(({ isFenced }) => !isFenced).map(({ id }) => String(id))
    default:
      return namesWithSettings(image, resourceType)
  }
}

function namesWithSettings({ configs }: MetadataImage, resourceType: number): string[] {
  const prefix = `${resourceType}:`
  return [...configs.keys()].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length))
}
