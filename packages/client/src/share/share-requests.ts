import { asExtension, errorNameOf, errorText, KafkaError, type Uuid } from '@ottla/protocol'
import { deliveryFailure } from '@ottla/protocol/records'
import { type AcknowledgedRange, acknowledgeTypes, sortedRanges } from './acknowledgements.ts'
import type { Delivery, SharePartition } from './delivery.ts'

/** One partition's acknowledgements in a request. */
export interface RequestedPartition {
  readonly partition: SharePartition
  readonly ranges: AcknowledgedRange[]
  /** The `Delivery` objects that hold the records acknowledged in `ranges`. */
  readonly deliveries: Delivery[]
}

/** Returns a partition's map key. It uses the topic id, because a recreated topic is a different topic. */
export function keyOf({ topicId, partition }: { readonly topicId: Uuid; readonly partition: number }): string {
  return `${partition} ${topicId}`
}

/** The partitions of a ShareFetch or ShareAcknowledge request, by `keyOf`. */
export class RequestedPartitions extends Map<string, RequestedPartition> {
  include(partition: SharePartition): RequestedPartition {
    const key = keyOf(partition)
    const requested = this.get(key) ?? { partition, ranges: [], deliveries: [] }
    this.set(key, requested)
    return requested
  }

  acknowledge(delivery: Delivery, ranges: readonly AcknowledgedRange[]): void {
    const requested = this.include(delivery.partition)
    for (const range of ranges) requested.ranges.push(range)
    requested.deliveries.push(delivery)
  }

  /** The `topics` field, which has the same form in both requests. */
  get topics() {
    return byTopicId(this.values(), ({ partition, ranges }) => ({
      partitionIndex: partition.partition,
      acknowledgementBatches: sortedRanges(ranges).map(({ firstOffset, lastOffset, type, failure, isUncounted }) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes: [acknowledgeTypes[type]],
        ...((failure !== undefined || isUncounted) && {
          unknownTags: asExtension(deliveryFailure, { message: failure ?? '', isUncounted: isUncounted === true }),
        }),
      })),
    }))
  }
}

export function byTopicId<One extends { readonly partition: SharePartition }, Item>(
  all: Iterable<One>,
  itemOf: (one: One) => Item,
): { topicId: Uuid; partitions: Item[] }[] {
  const topics = new Map<Uuid, { topicId: Uuid; partitions: Item[] }>()
  for (const one of all) {
    const { topicId } = one.partition
    const topic = topics.get(topicId) ?? { topicId, partitions: [] }
    topic.partitions.push(itemOf(one))
    topics.set(topicId, topic)
  }
  return [...topics.values()]
}

/** Builds the error for a response's error code, with its subject and the broker's message if there is one. */
export function responseError(subject: string, errorCode: number, message: string | null): KafkaError {
  const errorName = errorNameOf(errorCode)
  return new KafkaError(errorName, `${subject}: ${message || errorText(errorName)}`)
}
