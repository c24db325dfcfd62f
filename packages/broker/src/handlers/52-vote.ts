import { linkStateOf } from '@ottla/metadata'
import { hasExtension, KafkaError } from '@ottla/protocol'
import { voteApi } from '@ottla/protocol/messages'
import { linkSupport } from '@ottla/protocol/records'
import { quorumHandler } from './controller/quorum-handler.ts'

const vote = quorumHandler(voteApi, (errorCode) => ({ errorCode }))

/**
 * Handles Vote: a controller requests a vote, or a pre-vote, to become the quorum leader. While a cluster link exists,
 * a candidate without cluster links gets none, because it would not protect the linked topics.
 */
export const handler: typeof vote = {
  ...vote,
  handle(request, context) {
    const isLinked = () => linkStateOf(context.access.cluster('CLUSTER_ACTION').metadata.image).links.size > 0
    if (!hasExtension(linkSupport, request) && isLinked()) {
      throw new KafkaError('INVALID_REQUEST', "the cluster has links, which the candidate's release does not support")
    }
    return vote.handle(request, context)
  },
}
