import { isInternalTopic, type MetadataImage } from '@ottla/metadata'
import type { MutationQuota } from '@ottla/metadata/quota'
import { KafkaError } from '@ottla/protocol'
import type { ControllerState } from './operation.ts'

interface Totals {
  readonly topics: number
  readonly partitions: number
}

/**
 * Checks the new partitions of one request against the limits of the cluster and the quota of the caller.
 * Internal topics are exempt and not counted: a full cluster still needs its coordinators.
 */
export class PartitionBudget {
  readonly #state: ControllerState
  readonly #quota: MutationQuota
  /** The cluster's topic and partition counts, including the earlier topics of this request. */
  #totals: Totals

  constructor(state: ControllerState, quota: MutationQuota) {
    const { maxTopics, maxPartitions } = state.config
    this.#state = state
    this.#quota = quota
    const isLimited = maxTopics !== undefined || maxPartitions !== undefined
    this.#totals = isLimited ? totalsOf(state.image) : { topics: 0, partitions: 0 }
  }

  /** Counts new partitions of a topic. Throws POLICY_VIOLATION or THROTTLING_QUOTA_EXCEEDED without counting them. */
  take(topic: string, addedCount: number): void {
    if (isInternalTopic(topic)) return
    const { image, config } = this.#state
    const existing = image.topicsByName.get(topic)
    const topics = this.#totals.topics + (existing === undefined ? 1 : 0)
    const partitions = this.#totals.partitions + addedCount
    const ofTopic = (existing?.partitions.length ?? 0) + addedCount
    if (isAbove(ofTopic, config.maxPartitionsPerTopic)) {
      reject(
        `topic ${topic} would have ${ofTopic} partitions, and max.partitions.per.topic is ${config.maxPartitionsPerTopic}`,
      )
    }
    if (existing === undefined && isAbove(topics, config.maxTopics)) {
      reject(`the cluster would have ${topics} topics, and max.topics is ${config.maxTopics}`)
    }
    if (isAbove(partitions, config.maxPartitions)) {
      reject(`the cluster would have ${partitions} partitions, and max.partitions is ${config.maxPartitions}`)
    }
    this.#quota.take(addedCount)
    this.#totals = { topics, partitions }
  }
}

function isAbove(count: number, limit: number | undefined): boolean {
  return limit !== undefined && count > limit
}

function reject(detail: string): never {
  throw new KafkaError('POLICY_VIOLATION', detail)
}

function totalsOf(image: MetadataImage): Totals {
  const totals = { topics: 0, partitions: 0 }
  for (const { name, partitions } of image.topicsById.values()) {
    if (isInternalTopic(name)) continue
    totals.topics += 1
    totals.partitions += partitions.length
  }
  return totals
}
