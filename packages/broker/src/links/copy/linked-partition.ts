import { assert, type SharedMemory } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { BatchView } from '@ottla/protocol/record'
import type { Partition } from '../../replica/partition.ts'
import { rethrowShared } from '../link-bugs.ts'
import type { LinkedPartitionStatus } from '../link-contract.ts'

/** A linked partition on its leader, for one leader epoch and one state of its topic. */
export class LinkedPartition {
  readonly partition: Partition
  readonly leaderEpoch: number
  /** The source's high watermark when it was last seen, or -1. */
  sourceEndOffset = -1
  /** The error that holds up the work. */
  problem: string | null = null
  readonly #state: string | undefined
  #isStopped = false

  constructor(partition: Partition) {
    this.partition = partition
    this.leaderEpoch = partition.leaderEpoch
    this.#state = partition.linked?.state
  }

  /** Whether this object may still write to the log. Check it again after every `await`. */
  get isCurrent(): boolean {
    const { partition } = this
    if (this.#isStopped || partition.linked?.state !== this.#state) return false
    return partition.requestError(this.leaderEpoch) === undefined
  }

  stop(): void {
    this.#isStopped = true
  }

  status(): LinkedPartitionStatus {
    const { topicId, partition, log } = this.partition
    const { leaderEpoch, sourceEndOffset, problem } = this
    const offsets = { copiedOffset: log.highWatermark, sourceEndOffset, producerIdMax: -1 }
    return {
      topicId,
      partition,
      leaderEpoch,
      ...offsets,
      isVerified: false,
      isSealed: false,
      hasAborted: false,
      problem,
    }
  }

  protected async append(batches: Uint8Array, memory?: SharedMemory): Promise<void> {
    const first = new BatchView(batches)
    assert(this.isCurrent, 'a link would write after its leader epoch or the state of its topic has changed')
    assert(first.baseOffset >= this.partition.log.logEndOffset, 'a link would write an offset twice')
    assert(first.partitionLeaderEpoch === this.leaderEpoch, 'a link would write a leader epoch of the source')
    const { errorName, errorMessage } = await this.partition.appendCopy(batches, memory).catch(rethrowShared)
    if (errorName !== 'NONE') throw new KafkaError(errorName, `cannot append to the copy: ${errorMessage}`)
  }
}
