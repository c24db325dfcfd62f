import {
  LINK_STATE,
  type LinkedTopicState,
  type LinkImage,
  linkStateOf,
  type MetadataImage,
  type MetadataRecord,
  sumLeaderEpochs,
} from '@ottla/metadata'
import { shorten } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { AllocateProducerIdsRequest } from '@ottla/protocol/messages'
import type { LinkChange } from '@ottla/protocol/records'
import { linkStateRecord } from '../operations/link-guards.ts'
import { skipProducerIds } from '../operations/producer-ids.ts'

/** The states that can follow each state. There is no cycle, so a repeated or late step changes nothing. */
const NEXT_STATES: Readonly<Record<LinkedTopicState, readonly string[]>> = {
  copying: ['failed', 'promoting', 'failing-over'],
  failed: ['failing-over'],
  promoting: ['failing-over', 'promoted'],
  'failing-over': ['promoted'],
  promoted: [],
}

const CAUSE_LENGTH_MAX = 2_000

/** Moves topics to their next states, all in one batch. A step to `copying` only stores its cause as a warning. */
export function stepTopics(
  image: MetadataImage,
  link: LinkImage,
  change: LinkChange,
  sender: AllocateProducerIdsRequest,
): MetadataRecord[] {
  const { topics } = linkStateOf(image)
  // Ottla forgets the source's producers at promotion, but Apache Kafka would restore them if it recovered the log.
  const records = skipProducerIds(image, change.producerIdMax, sender)
  for (const { topicId, state, cause, missingCount, leaderEpochSum } of change.steps) {
    const before = topics.get(topicId)
    const topic = image.topicsById.get(topicId)
    if (topic === undefined || before?.link !== link.name) continue
    if (state === 'promoting' && before.state === 'failed') {
      throw new KafkaError('POLICY_VIOLATION', `topic ${topic.name} has failed: ${before.cause}`)
    }
    if (state === 'copying' && cause && before.warning === undefined) {
      const warning = shorten(cause, CAUSE_LENGTH_MAX)
      records.push(linkStateRecord(LINK_STATE.topicPrefix + topicId, { ...before, warning }))
    }
    if (!NEXT_STATES[before.state].includes(state)) continue
    // After an unclean election, the new leader may lack records that the sender has counted.
    if (leaderEpochSum >= 0 && leaderEpochSum !== sumLeaderEpochs(topic)) {
      throw new KafkaError('FENCED_LEADER_EPOCH', `a leader of topic ${topic.name} has changed`)
    }
    const after = {
      ...before,
      state,
      cause: cause === null ? before.cause : shorten(cause, CAUSE_LENGTH_MAX),
      ...(state === 'promoted' && { missingCount }),
      ...(state === 'failing-over' && before.state === 'copying' && { isFailedOver: true }),
    }
    records.push(linkStateRecord(LINK_STATE.topicPrefix + topicId, after))
  }
  if (change.closesLink && !link.isClosed) {
    records.push(linkStateRecord(LINK_STATE.linkPrefix + link.name, { ...link, isClosed: true }))
  }
  return records
}

/** Forgets the warnings of these topics, so that each can store its next one. */
export function clearWarnings(image: MetadataImage, link: LinkImage, names: readonly string[]): MetadataRecord[] {
  return [...linkStateOf(image).topics].flatMap(([id, { warning, ...rest }]) =>
    warning !== undefined && rest.link === link.name && names.includes(image.topicsById.get(id)?.name ?? '')
      ? linkStateRecord(LINK_STATE.topicPrefix + id, rest)
      : [],
  )
}
