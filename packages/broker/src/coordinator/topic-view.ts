import type { TopicView } from '@ottla/coordinator'
import type { MetadataImage } from '@ottla/metadata'

/** Adapts the metadata image to the view of topics that the group coordinator uses. */
export function topicViewOf(image: MetadataImage): TopicView {
  return {
    version: image.offset,
    byName(name) {
      const topic = image.topicsByName.get(name)
      return topic === undefined ? undefined : { id: topic.id, partitionCount: topic.partitions.length }
    },
    nameOf: (id) => image.topicsById.get(id)?.name,
    names: () => image.topicsByName.keys(),
    racksOf(name) {
      const partitions = image.topicsByName.get(name)?.partitions ?? []
      return partitions.map(({ replicas }) => {
        const racks = replicas.map((replica) => image.brokers.get(replica)?.rack ?? null)
        return racks.filter((rack) => rack !== null)
      })
    },
  }
}
