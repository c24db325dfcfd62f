import type { Consumer, OffsetToCommit } from '../../consumer/consumer.ts'
import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { ClientError } from '../../errors.ts'
import type { TransactionGroup } from '../../producer/transaction-requests.ts'
import type { OffsetBook } from './offset-book.ts'

type Reader = Pick<Consumer, 'assigned' | 'groupMember'>

/**
 * The running consumers of one `Kafka`. A transaction of KafkaJS names only the group whose offsets it commits. Where one of its
 * members is here, its place in the group is named as well, so that nothing is committed for partitions that others have by now.
 */
export class GroupReaders {
  readonly #readers = new Map<string, Map<Reader, OffsetBook>>()

  add(groupId: string, reader: Reader, book: OffsetBook): void {
    const readers = this.#readers.get(groupId) ?? new Map()
    this.#readers.set(groupId, readers.set(reader, book))
  }

  delete(groupId: string, reader: Reader): void {
    const readers = this.#readers.get(groupId)
    readers?.delete(reader)
    if (readers?.size === 0) this.#readers.delete(groupId)
  }

  /** Takes offsets that a transaction has committed out of `uncommittedOffsets()`. */
  setCommitted(groupId: string, offsets: readonly OffsetToCommit[]): void {
    for (const book of this.#readers.get(groupId)?.values() ?? []) {
      for (const one of offsets) book.setCommitted(one, one.offset)
    }
  }

  /** Throws a `ClientError` for a partition that none of them has any more, or where its reader is not in the group at the moment. */
  memberFor(groupId: string, partitions: readonly TopicPartition[]): TransactionGroup {
    const readers = [...(this.#readers.get(groupId)?.keys() ?? [])]
    if (readers.length === 0) return { groupId }
    const owners = partitions.map(({ topic, partition }) => {
      const isIt = (one: TopicPartition) => one.topic === topic && one.partition === partition
      const owner = readers.find(({ assigned }) => assigned.some(isIt))
      if (owner !== undefined) return owner
      const text = `${topic}-${partition} is not assigned to a consumer of group ${groupId} here any more`
      throw new ClientError('invalid-state', text)
    })
    return (owners[0] ?? readers[0]!).groupMember
  }
}
