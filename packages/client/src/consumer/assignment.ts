import { endsWithin, type Timer } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { Cluster } from '../cluster.ts'
import type { ConfigOf } from '../config/parse-settings.ts'
import { ClientError } from '../errors.ts'
import { announceCommit } from '../test-hooks.ts'
import { RunningCallbacks } from './callbacks/running-callbacks.ts'
import type { consumerSettings } from './consumer-settings.ts'
import { AssignedPartition } from './fetch/assigned-partition.ts'
import type { Fetcher } from './fetch/fetcher.ts'
import type { ReadPosition } from './fetch/read-position.ts'
import type { RecordSource, Taken } from './fetch/record-source.ts'
import type { AssignmentOwner } from './group/membership.ts'
import type { OffsetCommitter } from './offsets/offset-committer.ts'
import type { PositionFinder } from './offsets/position-finder.ts'
import { partitionKey, type TopicPartition } from './offsets/topic-partition.ts'
import { type PauseOptions, Pauses } from './pauses.ts'

/** Callbacks for changes to a consumer's assignment. The rebalance waits for each returned promise. */
export interface RebalanceHandlers {
  /**
   * Called before the first record of newly assigned partitions is delivered. To choose their start positions, call
   * `seek` in this callback.
   */
  readonly onAssigned?: ((partitions: readonly TopicPartition[]) => void | Promise<void>) | undefined
  /**
   * Called as soon as partitions are to be revoked. The rebalance waits for their running handlers, so a long handler
   * can use this to stop early.
   */
  readonly onLeaving?: ((partitions: readonly TopicPartition[]) => void) | undefined
  /** Called before partitions move to other members. Auto-commit has already run, and `commit` still works. */
  readonly onRevoked?: ((partitions: readonly TopicPartition[]) => void | Promise<void>) | undefined
  /** Called after partitions were lost without a clean revocation. Other members may already be consuming them. */
  readonly onLost?: ((partitions: readonly TopicPartition[]) => void | Promise<void>) | undefined
}

export interface AssignmentOptions {
  readonly cluster: Cluster
  readonly config: ConfigOf<typeof consumerSettings>
  readonly handlers: RebalanceHandlers
  readonly fetcher: Fetcher
  // biome-ignore lint/suspicious/noExplicitAny: the record types do not matter here
  readonly source: RecordSource<any, any>
  readonly finder: PositionFinder
  readonly committer: OffsetCommitter | undefined
  /** It is set if only marked records count as processed. */
  readonly unmarkedMax?: number | undefined
  /** Called when partitions stop delivering, so that their collected or waiting records are released. */
  readonly onLeaving?: () => void
  readonly isSubscribed: (topic: string) => boolean
  /** Returns the offsets that the periodic commit must not pass. */
  readonly commitLimits: () => ReadonlyMap<AssignedPartition, number>
}

/** How long a revocation waits for the `onRevoked` of an earlier one, which may itself be awaiting `close` or `assign`. */
const EARLIER_CALLBACK_MS = 10_000
/** How long a revocation waits for the marks of records that are still in a stream's buffers. */
const LAST_MARKS_MS = 5_000
const FORMER_PARTITIONS_MAX = 10_000

/** A consumer's current partitions, and the steps of assigning, revoking and losing them. */
export class Assignment implements AssignmentOwner {
  /** Whether the consumer is about to leave its group, and therefore ignores partitions that the group assigns. */
  isLeavingGroup = false
  /** Whether `run` commits in transactions. An automatic commit could arrive late, and move their offsets back. */
  isTransactional = false
  readonly callbacks: RunningCallbacks
  readonly #options: AssignmentOptions
  readonly #partitions = new Map<string, AssignedPartition>()
  /** Callbacks to run when the application has finished the records that it is processing. */
  readonly #waiting = new Set<() => void>()
  readonly #pauses = new Pauses()
  /** Partitions that deliver nothing, because `onAssigned` or `onRevoked` has thrown. */
  readonly #interrupted = new WeakSet<AssignedPartition>()
  /** The `onRevoked` call of each partition. A rebalance, `close` and `assign` can revoke it at the same time. */
  readonly #revocations = new WeakMap<AssignedPartition, Promise<unknown>>()
  /** How far partitions had been read when they were removed. The application may commit those offsets later. */
  readonly #former = new Map<string, ReadPosition['replaced']>()
  #commits: Timer | undefined

  constructor(options: AssignmentOptions) {
    this.#options = options
    this.callbacks = new RunningCallbacks(options.cluster.clock)
  }

  get partitions(): readonly AssignedPartition[] {
    return [...this.#partitions.values()]
  }

  /** Returns a partition's state. Throws a `ClientError` if the partition is not assigned. */
  get(partition: TopicPartition): AssignedPartition {
    const found = this.#partitions.get(partitionKey(partition))
    if (found !== undefined) return found
    throw new ClientError('invalid-state', `${partition.topic}-${partition.partition} is not assigned to this consumer`)
  }

  find(partition: TopicPartition): AssignedPartition | undefined {
    return this.#partitions.get(partitionKey(partition))
  }

  has(partition: TopicPartition): boolean {
    return this.#partitions.has(partitionKey(partition))
  }

  /** Returns the id of the topic from which an offset to commit was read, if it is known. */
  topicIdAt(partition: TopicPartition, offset: number): string | undefined {
    if (this.has(partition)) return this.get(partition).position.topicIdAt(offset)
    const former = this.#former.get(partitionKey(partition))
    return former !== undefined && offset > 0 && offset <= former.endOffset ? former.topicId : undefined
  }

  /**
   * Pauses the given partitions, or all partitions. Throws for an unassigned partition, unless the pause has the option
   * `isSticky`.
   */
  pause(partitions: readonly TopicPartition[] | undefined, options: PauseOptions): void {
    const given = options.isSticky === true ? partitions?.filter((one) => this.has(one)) : partitions
    const assigned = given?.map((one) => this.get(one)) ?? this.partitions
    if (partitions === undefined) this.#pauses.addAll(assigned, options)
    else this.#pauses.add(partitions, options)
    for (const partition of assigned) partition.setHold('paused', true)
  }

  /**
   * Resumes the given partitions, or all. Unassigned partitions are allowed, because a rebalance may be in progress.
   */
  resume(partitions: readonly TopicPartition[] | undefined): void {
    if (partitions === undefined) this.#pauses.clear()
    else this.#pauses.remove(partitions)
    for (const partition of partitions ?? this.partitions)
      if (this.has(partition)) this.get(partition).setHold('paused', false)
  }

  /** Stops or resumes the delivery of assigned partitions according to the subscription. */
  applySubscription(): void {
    for (const partition of this.#partitions.values())
      partition.setHold('unsubscribed', !this.#options.isSubscribed(partition.topic))
  }

  /** Adds partitions. With `isSought`, positions are not looked up yet, so that the application can seek first. */
  async take(partitions: readonly TopicPartition[], { isSought = false, isManual = false } = {}): Promise<void> {
    if (this.isLeavingGroup && !isManual) return
    const { handlers, fetcher, source, finder } = this.#options
    const taken = partitions.map(
      ({ topic, partition }) => new AssignedPartition(topic, partition, 'arriving', this.#options.unmarkedMax),
    )
    for (const partition of taken) {
      partition.position.replaced = this.#former.get(partitionKey(partition))
      this.#partitions.set(partitionKey(partition), partition)
    }
    this.#pauses.apply(this.#partitions)
    this.applySubscription()
    // Fetching starts only after `onAssigned`, so that the application can seek first.
    if (handlers.onAssigned !== undefined && !isManual) await finder.noteEnds(taken)
    await this.#notify(taken, () => handlers.onAssigned?.(partitions))
    for (const partition of taken) {
      if (!this.#isCurrent(partition)) continue
      partition.advance('owned')
      source.add(partition)
      fetcher.add(partition)
    }
    if (!isSought) void finder.find()
    this.#commitLater()
  }

  /**
   * Revokes partitions. With `skipsProcessing`, it does not wait for records in processing; the next owner receives them
   * again.
   */
  async revoke(partitions: readonly TopicPartition[], { skipsProcessing = false } = {}): Promise<void> {
    const { handlers, unmarkedMax } = this.#options
    const leaving = partitions.flatMap((one) => this.#partitions.get(partitionKey(one)) ?? [])
    if (leaving.length === 0) return
    for (const partition of leaving) partition.advance('leaving')
    this.#options.onLeaving?.()
    handlers.onLeaving?.(leaving.map(toTopicPartition))
    if (!skipsProcessing) await this.#finished(leaving)
    const needsMarks = !skipsProcessing && leaving.some(hasUnmarked)
    if (needsMarks && !this.#mayFlushMarks) await this.#waitForMarks(leaving)
    // The partitions may have been lost while their last records were processed.
    const left = leaving.filter((partition) => this.#isCurrent(partition))
    if (left.length === 0) return
    if (this.#commitsAutomatically) await this.#commitLast(left)
    // `onRevoked` promises that no other member has the partitions yet, which may have changed during the commit.
    const held = left.filter((partition) => this.#isCurrent(partition))
    if (held.every(({ isLost }) => isLost)) return this.#lose(held)
    await this.#notifyRevoked(held, skipsProcessing)
    if (needsMarks && this.#mayFlushMarks) await this.#waitForMarks(held)
    // `onRevoked` may have flushed and marked more records.
    if (this.#commitsAutomatically && unmarkedMax !== undefined) await this.#commitLast(held)
    // The application may have assigned them again meanwhile.
    this.#remove(held.filter((partition) => this.#isCurrent(partition)))
  }

  /**
   * Whether `onRevoked` runs before the wait for marks, because it is the place to flush. Without auto-commit, it is the
   * place for the last commit instead, which needs the marks first.
   */
  get #mayFlushMarks(): boolean {
    return this.#options.handlers.onRevoked !== undefined && this.#commitsAutomatically
  }

  #waitForMarks(partitions: readonly AssignedPartition[]): Promise<unknown> {
    return endsWithin(this.#options.cluster.clock, LAST_MARKS_MS, this.#finished(partitions, hasUnmarked))
  }

  get #commitsAutomatically(): boolean {
    return this.#options.config.enableAutoCommit && this.#options.committer !== undefined && !this.isTransactional
  }

  async #commitLast(partitions: readonly AssignedPartition[]): Promise<void> {
    const { committer, cluster } = this.#options
    try {
      await committer!.commitHandled(partitions)
    } catch (error) {
      // The next owner starts at the last successful commit and processes some records again.
      cluster.logger?.warn(
        { error, partitions: partitions.map(String) },
        'could not commit before partitions were revoked',
      )
    }
  }

  /** Revokes all other partitions, and those that a failed callback has left half assigned or half revoked. */
  keepOnly(wanted: readonly TopicPartition[]): Promise<void> {
    const keys = new Set(wanted.map(partitionKey))
    return this.revoke(this.partitions.filter((one) => !keys.has(partitionKey(one)) || this.#interrupted.has(one)))
  }

  stopAll(): void {
    for (const partition of this.#partitions.values()) {
      partition.advance('lost')
      // The records that are still being processed no longer belong to this consumer. Reset the partition's position,
      // so that no caller keeps waiting for those records to finish.
      this.#dropPosition(partition)
    }
    this.#options.onLeaving?.()
    this.#options.handlers.onLeaving?.(this.partitions.map(toTopicPartition))
    this.#wake()
  }

  loseAll(): Promise<void> {
    return this.#lose(this.partitions.filter(({ isLeaving }) => isLeaving))
  }

  async #lose(lost: readonly AssignedPartition[]): Promise<void> {
    this.#remove(lost)
    if (lost.length > 0) await this.#options.handlers.onLost?.(lost.map(toTopicPartition))
  }

  /** Marks a delivered record or batch as processed. */
  finish({ progress, offset, partition }: Taken<unknown>): void {
    progress.finish(offset)
    if (this.#waiting.size > 0 && !partition.position.isProcessing) this.#wake()
  }

  /**
   * Rewinds a partition to its first unprocessed record, so that the record is delivered again. Does not rewind if a
   * seek or a rebalance has happened since the application received the record.
   */
  giveBack({ progress, partition }: Taken<unknown>): void {
    partition.setHold('busy', false)
    partition.position.forgetSuperseded()
    if (partition.position.progress === progress)
      partition.moveTo(partition.position.handledOffset, -1, progress.topicId)
    this.#options.fetcher.pump()
    this.#wake()
  }

  /** Records that the application stopped working on a record or batch without finishing it. */
  abandon({ progress, partition }: Taken<unknown>): void {
    progress.abandon()
    if (this.#waiting.size > 0 && !partition.position.isProcessing) this.#wake()
  }

  /** Called when a partition has no unmarked record left. */
  onMarked(): void {
    if (this.#waiting.size > 0) this.#wake()
  }

  /** Waits until no record is being processed, and with `needsMarks` until all are marked. */
  settled({ needsMarks = false } = {}): Promise<void> {
    return this.#finished(this.partitions, (one) => isProcessing(one) || (needsMarks && hasUnmarked(one)))
  }

  /** Lets `onRevoked` flush the unmarked records of a closing member, which waits for their marks meanwhile. */
  async flushMarks(): Promise<void> {
    if (!this.#mayFlushMarks || !this.partitions.some(hasUnmarked)) return
    await this.settled()
    if (!this.partitions.some(hasUnmarked)) return
    await this.#commitLast(this.partitions)
    await this.#notifyRevoked(
      this.partitions.filter(({ isLost }) => !isLost),
      true,
    )
  }

  /** Waits until none of these partitions is busy. A lost partition is not. */
  async #finished(partitions: readonly AssignedPartition[], isBusy = isProcessing): Promise<void> {
    while (partitions.some(isBusy)) {
      await new Promise<void>((resolve) => {
        this.#waiting.add(resolve)
      })
    }
  }

  /** Calls `onRevoked` once for each partition, and again only if it has thrown. */
  async #notifyRevoked(partitions: readonly AssignedPartition[], isClosing: boolean): Promise<void> {
    const { handlers, cluster } = this.#options
    const earlier = partitions.flatMap((one) => this.#revocations.get(one) ?? [])
    if (earlier.length > 0) await endsWithin(cluster.clock, EARLIER_CALLBACK_MS, Promise.allSettled(earlier))
    const rest = partitions.filter((one) => this.#isCurrent(one) && !this.#revocations.has(one))
    if (rest.length === 0) return
    // The callback starts after it is registered, because it may revoke the partitions itself.
    const { ended, blocked } = this.callbacks.start(() =>
      this.#notify(rest, () => handlers.onRevoked?.(rest.map(toTopicPartition))),
    )
    const call = Promise.race([Promise.allSettled([ended]), blocked])
    for (const partition of rest) this.#revocations.set(partition, call)
    if (!isClosing) return ended
    await Promise.race([ended, blocked])
    ended.catch((error: unknown) => cluster.logger?.warn({ error }, 'onRevoked failed after the consumer was closed'))
  }

  async #notify(partitions: readonly AssignedPartition[], callback: () => unknown): Promise<void> {
    try {
      await callback()
    } catch (error) {
      for (const partition of partitions) {
        this.#interrupted.add(partition)
        this.#revocations.delete(partition)
      }
      throw error
    }
  }

  #isCurrent(partition: AssignedPartition): boolean {
    return this.#partitions.get(partitionKey(partition)) === partition
  }

  #wake(): void {
    for (const resolve of this.#waiting) resolve()
    this.#waiting.clear()
  }

  #remove(partitions: readonly AssignedPartition[]): void {
    const { fetcher, source } = this.#options
    for (const partition of partitions) {
      partition.advance('lost')
      this.#dropPosition(partition)
      this.#partitions.delete(partitionKey(partition))
      fetcher.delete(partition)
      source.delete(partition)
    }
  }

  #dropPosition(partition: AssignedPartition): void {
    const { topicId, offset: endOffset, replaced } = partition.position
    partition.moveTo(undefined)
    if (endOffset === undefined && this.#former.get(partitionKey(partition))) return
    this.#former.set(partitionKey(partition), topicId !== undefined && endOffset ? { topicId, endOffset } : replaced)
    if (this.#former.size > FORMER_PARTITIONS_MAX) this.#former.delete(this.#former.keys().next().value!)
  }

  #commitLater(): void {
    const { config, committer, cluster } = this.#options
    if (!config.enableAutoCommit || committer === undefined || this.#commits !== undefined) return
    const { groupId, autoCommitIntervalMs: intervalMs } = config
    const commitNow = () => {
      withdraw()
      this.#commits?.cancel()
      this.#commits = undefined
      return committer
        .commitHandled(this.isTransactional ? [] : this.partitions, this.#options.commitLimits)
        .catch((error: unknown) => {
          const level = cluster.isClosed || isCausedByRebalance(error) ? 'debug' : 'warn'
          cluster.logger?.[level](
            { groupId: config.groupId, error },
            'could not commit offsets; the next auto-commit will include them',
          )
        })
        .finally(() => this.#partitions.size > 0 && this.#commitLater())
    }
    const withdraw = announceCommit({ clusterId: cluster.metadata.clusterId, groupId, intervalMs, commitNow })
    this.#commits = cluster.clock.setTimer(intervalMs, () => void commitNow())
  }
}

const rebalanceErrors = ['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID', 'STALE_MEMBER_EPOCH']

export function isCausedByRebalance(error: unknown): boolean {
  if (error instanceof ClientError) return error.kind === 'invalid-state'
  return error instanceof KafkaError && rebalanceErrors.includes(error.errorName)
}

const isProcessing = ({ position }: AssignedPartition) => position.isProcessing
const hasUnmarked = ({ position }: AssignedPartition) => position.unmarkedCount > 0

function toTopicPartition({ topic, partition }: AssignedPartition): TopicPartition {
  return { topic, partition }
}
