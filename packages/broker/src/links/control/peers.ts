/** The requests of the link coordinator to the cluster's brokers, and their handling there. */
import { COPIED_OFFSET_EPOCH, type GroupShard, type Operation } from '@ottla/coordinator'
import { linkedTopicOf, SHARE_VERSION } from '@ottla/metadata'
import { asExtension, errorCodes, extensionIn, KafkaError } from '@ottla/protocol'
import { describeLogDirsApi, offsetCommitRequest } from '@ottla/protocol/messages'
import { type LinkPeerQuery, type LinkPeerReport, linkPeerQuery, linkPeerReport } from '@ottla/protocol/records'
import { rethrowShared } from '../link-bugs.ts'
import type { LinkContext } from '../link-context.ts'
import { setShareOffsets } from './share-groups.ts'
import { awaitMetadata } from './stored-links.ts'

export type CopiedGroup = LinkPeerQuery['groups'][number]
export type GroupResult = LinkPeerReport['groups'][number]

const COMMITTER = { apiVersion: 9, clientId: 'cluster-link', clientHost: '', maySee: () => true }

/** An unchanged offset is committed again at this share of its retention, or it could expire just after a cutover. */
const RENEWAL_SHARE = 0.1

/** Asks a broker to commit the offsets of some groups, or else for the link's partitions that it leads. */
export async function askPeer(
  context: LinkContext,
  brokerId: number,
  link: string,
  { groups = [], shareGroups = [] }: Partial<Pick<LinkPeerQuery, 'groups' | 'shareGroups'>> = {},
): Promise<LinkPeerReport> {
  const query = { link, metadataOffset: context.metadata.image.offset, groups, shareGroups }
  if (brokerId === context.brokerId) return answerPeer(context, query)
  const request = { topics: [], unknownTags: asExtension(linkPeerQuery, query) }
  const response = await context.coordinators.others.ask(brokerId, describeLogDirsApi, request)
  const report = extensionIn(linkPeerReport, response)
  if (report !== undefined) return report
  throw (
    KafkaError.fromCode(response.errorCode) ??
    new KafkaError('UNSUPPORTED_VERSION', `the release of broker ${brokerId} has no cluster links`)
  )
}

export async function answerPeer(context: LinkContext, query: LinkPeerQuery): Promise<LinkPeerReport> {
  await awaitMetadata(context, query.metadataOffset)
  const isShare = query.shareGroups.length > 0 && Boolean(context.metadata.image.features.get(SHARE_VERSION))
  const groups = isShare ? query.shareGroups : query.groups
  if (groups.length === 0) return { groups: [], partitions: [...context.status(query.link)] }
  const commit = async (group: CopiedGroup): Promise<GroupResult> => {
    try {
      if (isShare) return await setShareOffsets(context, group)
      return await context.coordinators.groups.run(group.groupId, commitCopiedOffsets(context, group))
    } catch (error) {
      if (!(error instanceof KafkaError)) rethrowShared(error)
      return { errorCode: error.code, isAhead: false }
    }
  }
  return { groups: await Promise.all(groups.map(commit)), partitions: [] }
}

/**
 * Commits the offsets that differ. The topics' states are checked in the same turn as the write, so a delayed request
 * can overwrite neither the final offsets nor a consumer's commit after the promotion.
 */
function commitCopiedOffsets(context: LinkContext, group: CopiedGroup): Operation<GroupShard, GroupResult> {
  return (shard) => {
    const { image } = context.metadata
    const renewBeforeMs =
      context.platform.clock.now() - context.config().offsetsRetentionMinutes * 60_000 * RENEWAL_SHARE
    const { groupId } = group
    let isAhead = false
    const topics = group.topics.flatMap(({ topicId, state, partitions }) => {
      const name = image.topicsById.get(topicId)?.name
      if (name === undefined || linkedTopicOf(image, topicId)?.state !== state) return []
      const changed = partitions.filter(({ partitionIndex, committedOffset, committedMetadata }) => {
        const own = shard.storedOffset({ groupId, topic: name, partition: partitionIndex }, topicId)
        if (own === undefined) return true
        // An offset without the mark is from a consumer that has already moved here.
        if (own.leaderEpoch !== COPIED_OFFSET_EPOCH && own.offset >= committedOffset) {
          isAhead ||= own.offset > committedOffset
          return false
        }
        return (
          own.offset !== committedOffset || own.metadata !== committedMetadata || own.commitTimestampMs < renewBeforeMs
        )
      })
      const marked = changed.map((partition) => ({ ...partition, committedLeaderEpoch: COPIED_OFFSET_EPOCH }))
      return marked.length === 0 ? [] : [{ name, topicId, partitions: marked }]
    })
    if (topics.length === 0) return { records: [], response: { errorCode: errorCodes.NONE, isAhead } }
    const outcome = shard.commitOffsets(offsetCommitRequest.create({ groupId, topics }), COMMITTER)
    const response = Promise.resolve(outcome.response).then(({ topics: results = [] }) => {
      const failed = results.flatMap(({ partitions = [] }) => partitions).find(({ errorCode }) => errorCode)
      return { errorCode: failed?.errorCode ?? errorCodes.NONE, isAhead }
    })
    return { records: outcome.records, isDivisible: true, response }
  }
}
