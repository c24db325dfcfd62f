import { hasCordonedDirectories, type MetadataImage } from '@ottla/metadata'
import { asExtension, errorCodes, extensionIn, hasExtension } from '@ottla/protocol'
import { type DescribeLogDirsRequest, type DescribeLogDirsResponse, describeLogDirsApi } from '@ottla/protocol/messages'
import { linkPeerQuery, linkPeerReport, tieringQuery, tieringReport, writeFailureReport } from '@ottla/protocol/records'
import type { LogDirDescription, PartitionId } from '../replica/replicas.ts'
import { defineHandler } from '../server/handler.ts'

/** Handles DescribeLogDirs: returns this broker's log directories and the replicas in them. */
export const handler = defineHandler<DescribeLogDirsRequest, DescribeLogDirsResponse>({
  api: describeLogDirsApi,

  async handle(request, context) {
    if (hasExtension(linkPeerQuery, request)) {
      const links = await context.access.cluster('CLUSTER_ACTION').links!.service()
      return { unknownTags: asExtension(linkPeerReport, await links.answerPeer(extensionIn(linkPeerQuery, request)!)) }
    }
    const { metadata, replicas } = context.access.cluster('DESCRIBE')
    const reportsCordons = hasCordonedDirectories(metadata.image.features)
    const directories = await replicas.describeLogDirs(wantedPartitions(request, metadata.image))
    const query = extensionIn(tieringQuery, request)
    const topics = query && replicas.describeTiering()
    return {
      ...(topics && { unknownTags: asExtension(tieringReport, { topics }) }),
      results: directories.map((directory) => ({
        errorCode: errorCodes[directory.errorName],
        logDir: directory.path,
        topics: topicsOf(directory, metadata.image),
        totalBytes: directory.totalBytes,
        usableBytes: directory.usableBytes,
        isCordoned: reportsCordons && directory.isCordoned,
        ...(query &&
          directory.writeFailure && {
            unknownTags: asExtension(writeFailureReport, { message: directory.writeFailure }),
          }),
      })),
    }
  },

  failed: (_request, errorCode) => ({ errorCode }),
})

/** Returns the requested partitions, or `undefined` for all. Unknown topics are skipped, as in Kafka. */
function wantedPartitions(
  { topics }: DescribeLogDirsRequest,
  { topicsByName }: MetadataImage,
): PartitionId[] | undefined {
  if (topics === null) return undefined
  return topics.flatMap(({ topic, partitions }) => {
    const topicId = topicsByName.get(topic)?.id
    return topicId === undefined ? [] : partitions.map((partition) => ({ topicId, partition }))
  })
}

function topicsOf(directory: LogDirDescription, { topicsById }: MetadataImage) {
  const topics = new Map<string, { partitionIndex: number; partitionSize: number; offsetLag: number }[]>()
  for (const { topicId, partition, sizeBytes, offsetLag, isFuture } of directory.partitions) {
    const name = topicsById.get(topicId)?.name
    if (name === undefined) continue
    const described = { partitionIndex: partition, partitionSize: sizeBytes, offsetLag, isFutureKey: isFuture }
    const partitions = topics.get(name)
    if (partitions === undefined) topics.set(name, [described])
    else partitions.push(described)
  }
  return [...topics].map(([name, partitions]) => ({ name, partitions }))
}
