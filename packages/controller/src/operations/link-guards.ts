/** The rules that linked topics add to other operations. */
import {
  LINK_STATE,
  linkedTopicOf,
  linkStateOf,
  type MetadataImage,
  type MetadataRecord,
  metadataRecord,
  supportsLinks,
  type TopicImage,
} from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'

const LOCAL_SETTING =
  /^(min\.insync\.replicas$|message\.format\.version$|(unclean|leader|follower|remote|local|confluent|internal)\.)/

/** Whether a topic setting follows the source. The others depend on a cluster's own brokers, storage or registry. */
export function isLinkedSetting(name: string): boolean {
  return !LOCAL_SETTING.test(name)
}

/** Throws if a topic is linked. `subject` names the part that a client wants to change. */
export function rejectIfLinked(image: MetadataImage, name: string, subject: string): void {
  const topic = image.topicsByName.get(name)
  const linked = topic && linkedTopicOf(image, topic.id)
  if (linked === undefined) return
  throw new KafkaError(
    'POLICY_VIOLATION',
    `${subject} of topic ${name} follows the source of link ${linked.link}. Change it there, or promote the topic first`,
  )
}

/** A broker without cluster links would accept writes as a leader, so it gets no replica of a linked topic. */
export function checkLinkedReplicas(image: MetadataImage, topic: TopicImage, replicas: readonly number[]): void {
  if (linkedTopicOf(image, topic.id) === undefined) return
  const unable = replicas.find((id) => !supportsLinks(image.brokers.get(id)))
  if (unable === undefined) return
  throw new KafkaError(
    'INVALID_REPLICA_ASSIGNMENT',
    `topic ${topic.name} is linked, and the release of broker ${unable} has no cluster links`,
  )
}

/** Rejects a downgraded broker that has a linked replica. It stays fenced, so no kind of election can choose it. */
export function rejectLinkedBroker(image: MetadataImage, brokerId: number): void {
  for (const [id, { state }] of linkStateOf(image).topics) {
    const topic = image.topicsById.get(id)
    if (state === 'promoted' || !topic?.partitions.some(({ replicas }) => replicas.includes(brokerId))) continue
    throw new KafkaError(
      'UNSUPPORTED_VERSION',
      `broker ${brokerId} has a replica of the linked topic ${topic.name}, and its release has no cluster links`,
    )
  }
}

/** Returns the records that remove a deleted topic from its link, if it has one. */
export function unlinkRecords(image: MetadataImage, { id, name }: TopicImage): MetadataRecord[] {
  const entry = linkStateOf(image).topics.get(id)
  if (entry === undefined) return []
  const removal = linkStateRecord(LINK_STATE.topicPrefix + id, null)
  return entry.state === 'promoted' && !entry.isFailedOver
    ? [removal, linkStateRecord(LINK_STATE.deletedPrefix + name, entry.link)]
    : [removal]
}

/** Builds the record that stores an entry of the link state, or removes it if `value` is null. */
export function linkStateRecord(name: string, value: unknown): MetadataRecord {
  return metadataRecord('config', 0, {
    ...LINK_STATE.resource,
    name,
    value: value === null ? null : JSON.stringify(value),
  })
}
