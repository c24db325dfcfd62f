import type { Consumer, OffsetToCommit } from '../../consumer/consumer.ts'
import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { ClientError } from '../../errors.ts'
import type { TransactionGroup } from '../../producer/transaction-requests.ts'
import type { OffsetTracker } from './offset-tracker.ts'

type Reader = Pick<Consumer, 'assigned' | 'groupMember'>

/**
 * The running consumers of one `Kafka` instance. KafkaJS's `sendOffsets` takes only a group id. If a member of that
 * group runs here, its identity is sent too, so that offsets of reassigned partitions are not committed.
 */
export class GroupReaders {
  readonly #readers = new Map<string, Map<Reader, OffsetTracker>>()

  add(groupId: string, reader: Reader, tracker: OffsetTracker): void {
    const readers = this.#readers.get(groupId) ?? new Map()
    this.#readers.set(groupId, readers.set(reader, tracker))
  }

  delete(groupId: string, reader: Reader): void {
    const readers = this.#readers.get(groupId)
    readers?.delete(reader)
    if (readers?.size === 0) this.#readers.delete(groupId)
  }

  /** Removes the offsets that a transaction has committed from `uncommittedOffsets()`. */
  setCommitted(groupId: string, offsets: readonly OffsetToCommit[]): void {
    for (const tracker of this.#readers.get(groupId)?.values() ?? []) {
      for (const one of offsets) tracker.setCommitted(one, one.offset)
    }
  }

  /**
   * Returns the member identity for a transactional commit. Throws a `ClientError` if no local consumer owns a
   * partition, or if the owner is not currently in the group.
   */
  memberFor(groupId: string, partitions: readonly TopicPartition[]): TransactionGroup {
    const readers = [...(this.#readers.get(groupId)?.keys() ?? [])]
    if (readers.length === 0) return { groupId }
    const owners = partitions.map(({ topic, partition }) => {
      const isIt = (one: TopicPartition) => one.topic === topic && one.partition === partition
      const owner = readers.find(({ assigned }) => assigned.some(isIt))
      if (owner !== undefined) return owner
      const text = `Cannot send the offset of ${topic}-${partition}: no consumer of group ${groupId} in this process owns it. Abort the transaction`
      throw new ClientError('invalid-state', text)
    })
    return (owners[0] ?? readers[0]!).groupMember
  }
}
