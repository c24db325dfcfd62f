import { AsyncLocalStorage } from 'node:async_hooks'
import type { Consumer, OffsetToCommit } from '../../consumer/consumer.ts'
import type { TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { ClientError } from '../../errors.ts'
import type { OffsetToSend, TransactionGroup } from '../../producer/transaction-requests.ts'
import type { OffsetTracker } from './offset-tracker.ts'

type Reader = Pick<Consumer, 'assigned' | 'groupMember' | 'findTopicId'>

interface RunningHandler extends TopicPartition {
  readonly groupId: string
  readonly reader: Reader
}

/**
 * The running consumers of one `Kafka` instance. KafkaJS's `sendOffsets` takes only a group id. If a member of that
 * group runs here, its identity is sent too, so that offsets of reassigned partitions are not committed.
 */
export class GroupReaders {
  readonly #readers = new Map<string, Map<Reader, OffsetTracker>>()
  /** Oldest first. */
  readonly #handlers = new Set<RunningHandler>()
  readonly #caller = new AsyncLocalStorage<RunningHandler>()

  add(groupId: string, reader: Reader, tracker: OffsetTracker): void {
    const readers = this.#readers.get(groupId) ?? new Map()
    this.#readers.set(groupId, readers.set(reader, tracker))
  }

  delete(groupId: string, reader: Reader): void {
    const readers = this.#readers.get(groupId)
    readers?.delete(reader)
    if (readers?.size === 0) this.#readers.delete(groupId)
  }

  /**
   * Runs a handler. If a stalled handler is still working on the same partition, the new handler gets an async context,
   * so that `memberFor` can distinguish the two. Contexts are otherwise avoided, because they slow down every promise
   * in the process.
   */
  async track(handler: RunningHandler, handle: () => Promise<void>): Promise<void> {
    const hasRival = this.#findCaller(handler.groupId, handler) !== undefined
    this.#handlers.add(handler)
    try {
      await (hasRival ? this.#caller.run(handler, handle) : handle())
    } finally {
      this.#handlers.delete(handler)
      if (this.#handlers.size === 0) this.#caller.disable()
    }
  }

  /** Removes the offsets that a transaction has committed from `uncommittedOffsets()`. */
  setCommitted(groupId: string, offsets: readonly OffsetToCommit[]): void {
    for (const tracker of this.#readers.get(groupId)?.values() ?? []) {
      for (const one of offsets) tracker.setCommitted(one, one.offset)
    }
  }

  /**
   * Returns the member identity for a transactional commit. Throws a `ClientError` if no local consumer owns a
   * partition, if the calling handler's consumer has lost it, or if the owner is not currently in the group.
   */
  memberFor(groupId: string, partitions: readonly TopicPartition[]): TransactionGroup {
    const readers = [...(this.#readers.get(groupId)?.keys() ?? [])]
    // A handler can outlive its consumer, and the broker cannot fence offsets that name no member.
    if (readers.length === 0 && !partitions.some((one) => this.#findCaller(groupId, one))) return { groupId }
    const owners = partitions.map(({ topic, partition }) => {
      const isIt = (one: TopicPartition) => one.topic === topic && one.partition === partition
      const owner = readers.find(({ assigned }) => assigned.some(isIt))
      const caller = this.#findCaller(groupId, { topic, partition })?.reader
      if (caller?.assigned.some(isIt)) return caller
      if (caller === undefined && owner !== undefined) return owner
      const reason =
        owner === undefined
          ? `no consumer of group ${groupId} in this process owns it`
          : 'it has moved to another consumer since the handler started'
      const text = `Cannot send the offset of ${topic}-${partition}: ${reason}. Abort the transaction`
      throw new ClientError('invalid-state', text)
    })
    return (owners[0] ?? readers[0]!).groupMember
  }

  /** Adds the id of the topic from which each offset was read. */
  withTopicIds(groupId: string, offsets: readonly OffsetToSend[]): OffsetToSend[] {
    const readers = [...(this.#readers.get(groupId)?.keys() ?? [])]
    return offsets.map((one) => ({
      ...one,
      fetchedTopicId: readers.map((reader) => reader.findTopicId(one, one.offset)).find(Boolean),
    }))
  }

  #findCaller(groupId: string, { topic, partition }: TopicPartition): RunningHandler | undefined {
    const running = [...this.#handlers].filter(
      (one) => one.partition === partition && one.topic === topic && one.groupId === groupId,
    )
    return running.find((one) => one === this.#caller.getStore()) ?? running[0]
  }
}
