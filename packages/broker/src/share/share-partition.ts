import type { SharePartitionId, StoredState } from '@ottla/coordinator'
import type { QuotaCaller } from '@ottla/metadata/quota'
import { KafkaError } from '@ottla/protocol'
import type { ShareGroupConfig } from '../coordinator/share-group-config.ts'
import type { Partition, PartitionWatcher } from '../replica/partition.ts'
import type { Acknowledgement } from './acknowledgements.ts'
import { DeadLetterQueue } from './dead-letter-queue.ts'
import { Deliveries } from './deliveries.ts'
import { type DispenseOptions, Dispenser, type Portion } from './dispenser.ts'
import { firstOffsetOf } from './first-offset.ts'
import { PartitionReader } from './partition-reader.ts'
import { readState } from './read-state.ts'
import { retryWhile } from './retry-while.ts'
import type { ShareContext } from './share-context.ts'
import { StateWriter } from './state-writer.ts'

export interface SharePartitionOptions {
  readonly groupId: string
  readonly context: ShareContext
  readonly partition: Partition
  readonly config: () => ShareGroupConfig
  /** Called when all changes are persisted. */
  readonly onIdle: () => void
  readonly onClosed: () => void
}

interface Loaded {
  readonly deliveries: Deliveries
  readonly dispenser: Dispenser
  readonly writer: StateWriter
  readonly deadLetters: DeadLetterQueue
}

/**
 * How long an acknowledgement waits to be persisted before it times out. The write continues after the timeout. The
 * time is below the clients' 30 second request timeout.
 */
const ACKNOWLEDGE_TIMEOUT_MS = 20_000

/**
 * One share group's view of one partition during one leader epoch. It loads its state from the share coordinator,
 * serves one fetch at a time, and wakes one waiting fetch at a time. After a failure it is closed, and the next request
 * creates a new instance.
 */
export class SharePartition implements PartitionWatcher {
  /** The client that last fetched or acknowledged. Dead letters count against its produce quota. */
  lastCaller: QuotaCaller | undefined
  readonly id: SharePartitionId
  readonly partition: Partition
  /** The waiting fetches, oldest first, with the `servedTurn` of their sessions. Each removes itself when it is woken. */
  readonly waiters = new Map<() => void, number>()
  readonly #options: SharePartitionOptions
  readonly #leaderEpoch: number
  #loaded: Loaded | undefined
  #failure: KafkaError | undefined
  #isReading = false
  /**
   * True while the share coordinator's state may differ from the state that this leader loaded, until a state write has
   * checked it.
   */
  #isInDoubt = false

  constructor(options: SharePartitionOptions) {
    const { groupId, partition } = options
    this.#options = options
    this.id = { groupId, topicId: partition.topicId, partition: partition.partition }
    this.partition = partition
    this.#leaderEpoch = partition.leaderEpoch
    partition.watch(this, 'high-watermark')
    this.#load().catch((error: unknown) => this.#fail(error))
  }

  /** The error with which the partition was closed, if it is closed. */
  get failure(): KafkaError | undefined {
    return this.#failure
  }

  get hasWork(): boolean {
    if (this.#isReading || this.#isInDoubt || this.#failure !== undefined) return false
    return this.#loaded?.dispenser.hasWork === true
  }

  /** Whether the partition can be closed without losing changes. */
  get isIdle(): boolean {
    return this.#loaded === undefined || (this.#loaded.writer.isIdle && this.#loaded.deadLetters.count === 0)
  }

  get lockedCount(): number {
    return this.#loaded?.deliveries.lockedCount ?? 0
  }

  get delayedCount(): number {
    return this.#loaded?.dispenser.waitingCount ?? 0
  }

  /** The next available offset, or `undefined` while the state is still loading. */
  get nextOffset(): number | undefined {
    return this.#loaded?.deliveries.available.lowest
  }

  /**
   * Acquires records. Call it only if `hasWork` is true. Rejects if the log cannot be read, leaving other members'
   * locks intact.
   */
  acquire(limits: DispenseOptions): Promise<Portion> {
    return this.#read(() => this.#loaded!.dispenser.dispense(limits))
  }

  /** Returns when the oldest available record became due, or infinity. Rejects if the log cannot be read. */
  async findOldestDueMs(): Promise<number> {
    const dispenser = this.#loaded?.dispenser
    if (dispenser === undefined || this.#failure !== undefined) return Number.POSITIVE_INFINITY
    if (this.hasWork) await this.#read(() => dispenser.lookAhead())
    return dispenser.findOldestDueMs()
  }

  async #read<Result>(read: () => Promise<Result>): Promise<Result> {
    this.#isReading = true
    try {
      return await read()
    } finally {
      this.#isReading = false
      this.wakeOne()
    }
  }

  /** Applies acknowledgements immediately. Resolves when they are persisted, or with the error if that fails. */
  acknowledge(memberId: string, acknowledgements: readonly Acknowledgement[]): Promise<KafkaError | undefined> {
    const { parts, meter } = this.#options.context
    if (this.#loaded === undefined) throw new KafkaError('INVALID_RECORD_STATE', NO_LOCKS)
    const { deliveries, writer, deadLetters } = this.#loaded
    const deadCount = deadLetters.count
    deliveries.acknowledge(memberId, acknowledgements)
    for (const { first, last, type } of acknowledgements) meter.acknowledgements[type]?.add(last - first + 1)
    if (acknowledgements.some(({ isUncounted }) => isUncounted)) this.wakeOne()
    return new Promise((resolve) => {
      const timer = parts.clock.setTimer(ACKNOWLEDGE_TIMEOUT_MS, () =>
        resolve(new KafkaError('REQUEST_TIMED_OUT', 'The acknowledgement is not stored yet; the broker keeps trying.')),
      )
      const answer = (error?: KafkaError) => {
        timer.cancel()
        resolve(error)
      }
      if (deadLetters.count === deadCount) writer.whenStored(answer)
      else void deadLetters.settled.then(() => writer.whenStored(answer))
    })
  }

  releaseMember(memberId: string): void {
    this.#loaded?.deliveries.releaseMember(memberId)
  }

  /**
   * Checks whether an administrator has reset the group's offsets since the last state write. It schedules a write to
   * do so, because the only sign of a reset is that the share coordinator fences the next write.
   */
  verify(): void {
    const loaded = this.#loaded
    if (loaded === undefined || !loaded.writer.isIdle || this.lockedCount > 0) return
    this.#isInDoubt = true
    loaded.deliveries.touch()
  }

  close(failure = new KafkaError('NOT_LEADER_OR_FOLLOWER')): void {
    if (this.#failure !== undefined) return
    this.#failure = failure
    this.partition.unwatch(this)
    this.#loaded?.deliveries.close()
    this.#loaded?.dispenser.close()
    this.#loaded?.deadLetters.close()
    this.#loaded?.writer.close(failure)
    this.#options.onClosed()
    for (const wake of [...this.waiters.keys()]) wake()
  }

  onNewBytes(): void {
    this.wakeOne()
  }

  onChanged(): void {
    this.close()
  }

  /**
   * If there is work, wakes the member that has had none for longest. By the age of the fetches, a member that waits only
   * briefly each time would never get any.
   */
  wakeOne(): void {
    if (this.waiters.size === 0 || !this.hasWork) return
    let next: [wake: () => void, turn: number] | undefined
    for (const waiter of this.waiters) if (next === undefined || waiter[1] < next[1]) next = waiter
    next![0]()
  }

  async #load(): Promise<void> {
    const { states, parts, meter } = this.#options.context
    const startedMs = parts.clock.monotonicMs()
    const isOpen = () => this.#failure === undefined
    let stored = await readState(this.#options.context, this.id, this.partition, isOpen)
    if (stored.startOffset < 0) {
      // Persist the initial start offset before delivering any record. Otherwise the next leader would compute a
      // different one, because the log end will have moved.
      const first = { startOffset: await this.#firstOffset(), deliveryCompleteCount: 0, stateBatches: [] }
      await states.write(this.id, { ...first, stateEpoch: stored.stateEpoch, leaderEpoch: this.#leaderEpoch }, isOpen)
      stored = { ...stored, ...first }
    }
    if (!isOpen()) return
    this.#loaded = this.#partsOf(stored)
    meter.loadTimeMs.record(parts.clock.monotonicMs() - startedMs)
    this.wakeOne()
  }

  #firstOffset(): Promise<number> {
    const { clock, replicas } = this.#options.context.parts
    const partition = { ...this.id, currentLeaderEpoch: this.#leaderEpoch }
    return retryWhile(
      clock,
      () => firstOffsetOf(replicas, partition, { reset: this.#options.config().autoOffsetReset, nowMs: clock.now() }),
      ({ errorName }) => errorName === 'OFFSET_NOT_AVAILABLE' && this.#failure === undefined,
    )
  }

  #partsOf({ stateEpoch, startOffset, stateBatches }: StoredState): Loaded {
    const { context, partition, config, onIdle } = this.#options
    const { clock, replicas } = context.parts
    const epochs = { stateEpoch, leaderEpoch: this.#leaderEpoch }
    const onFailure = (error: unknown) => this.#fail(error)
    const reader = new PartitionReader(replicas, partition, () => config().isReadCommitted)
    const deliveries = new Deliveries({
      startOffset,
      stateBatches,
      clock,
      config,
      onChange: () => writer.onChange(),
      onDead: (run) => deadLetters.add(run),
      onLost: (what, count) => context.meter[what].add(count),
    })
    const writer: StateWriter = new StateWriter({
      clock,
      deliveries,
      onFailure,
      write: (changes) => context.states.write(this.id, { ...changes, ...epochs }, () => this.#failure === undefined),
      onStored: () => {
        this.#isInDoubt = false
        this.wakeOne()
        if (this.isIdle) onIdle()
      },
    })
    const { topic } = partition
    const deadLetters: DeadLetterQueue = new DeadLetterQueue({
      ...this.id,
      topic,
      context,
      reader,
      deliveries,
      config,
      payer: () => this.lastCaller,
      onFailure,
    })
    const dispenser = new Dispenser({
      context,
      partition,
      reader,
      deliveries,
      config,
      onDue: () => this.wakeOne(),
      onDeleted: (count) =>
        context.logger.warn(
          { groupId: this.id.groupId, topic, partition: this.id.partition, count },
          'records were deleted before their share group finished them; check the retention of the topic',
        ),
    })
    deliveries.resumeDeadLetters()
    return { deliveries, writer, deadLetters, dispenser }
  }

  /**
   * Closes the partition with an error that clients understand. Fencing is reported as a leader change, which they
   * retry.
   */
  #fail(error: unknown): void {
    if (this.#failure !== undefined) return
    const isFenced = error instanceof KafkaError && FENCED.includes(error.errorName)
    if (!isFenced) this.#options.context.logger.warn({ ...this.id, error }, 'a share partition failed')
    const detail = error instanceof KafkaError ? error.message : undefined
    this.close(new KafkaError(isFenced ? 'NOT_LEADER_OR_FOLLOWER' : 'UNKNOWN_SERVER_ERROR', detail))
  }
}

export const NO_LOCKS = 'The member holds no locks in this partition. Its leader may have changed.'

const FENCED = ['FENCED_LEADER_EPOCH', 'FENCED_STATE_EPOCH', 'NOT_LEADER_OR_FOLLOWER']
