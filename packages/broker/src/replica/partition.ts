import type { PartitionImage } from '@ottla/metadata'
import { assert, type Clock, type SharedMemory } from '@ottla/platform'
import type { ErrorName, Uuid } from '@ottla/protocol'
import type { AppendOrigin, AppendResult, PartitionLog, ReadLimit, ReadOptions, ReadResult } from '@ottla/storage'
import { DeleteWaits } from './delete-waits.ts'
import { failedProduce } from './failed-produce.ts'
import { type BrokerStandings, type IsrProposal, LeaderState } from './leader-state.ts'
import { ProduceWaits } from './produce-waits.ts'
import type { DeleteRecordsResult, ProduceResult } from './replicas.ts'
import { isThrottled } from './replication-quota.ts'

/** Longer than producers take to find the new leader. A controller that refuses a resignation is not asked more often. */
const REST_MS = 10_000

/** Hears of a partition while a fetch waits for it. */
export interface PartitionWatcher {
  /** About so many bytes more can be read up to the limit that it watches. */
  onNewBytes(partition: Partition, sizeBytes: number): void
  /** It moved, went, or has another leader: what was read of it before does not hold any more. */
  onChanged(partition: Partition): void
}

/** How a topic's settings and the published metadata make this replica. */
export interface PartitionSettings {
  readonly minInsyncReplicas: number
  readonly leaderReplicationThrottledReplicas?: readonly string[]
  readonly followerReplicationThrottledReplicas?: readonly string[]
}

/** How a leader comes to know who may be in sync, and has it changed. */
export interface InSyncReplicas extends BrokerStandings {
  /** `replica.lag.time.max.ms` */
  readonly lagMaxMs: number
  /** Asks the controller. Newer metadata shows that it has agreed; `refused` is called where it has not. */
  propose(partition: IsrProposer, proposal: IsrProposal): void
}

/** A leader, as far as its proposals need it. */
export type IsrProposer = Pick<Partition, 'topic' | 'topicId' | 'partition' | 'isOpen' | 'refused'>

/**
 * One partition that this broker has a replica of: its log, its role as published metadata says, and who waits for what.
 *
 * Two things happen to a leader's log, at different times: records come to its end, and the high watermark moves. Followers
 * wait for the first, and by fetching they bring about the second, for which consumers and acks=all wait.
 */
export class Partition {
  readonly topicId: Uuid
  readonly topic: string
  readonly partition: number
  readonly log: PartitionLog
  readonly #brokerId: number
  readonly #clock: Clock
  readonly #inSync: InSyncReplicas
  #image: PartitionImage
  #settings: PartitionSettings
  /** `undefined` while this replica follows another one, or none. */
  #leading: LeaderState | undefined
  #isGone = false
  /** Those that wait for the high watermark, or the last stable offset, which moves with it. */
  readonly #consumers = new Set<PartitionWatcher>()
  /** Those that wait for the end of the log. */
  readonly #followers = new Set<PartitionWatcher>()
  readonly #produceWaits: ProduceWaits
  readonly #deleteWaits: DeleteWaits
  /** Bytes that were written and that the high watermark has not passed. */
  #uncommittedBytes = 0
  #restsUntilMs = Number.NEGATIVE_INFINITY

  constructor(options: {
    log: PartitionLog
    brokerId: number
    clock: Clock
    image: PartitionImage
    settings: PartitionSettings
    inSync: InSyncReplicas
  }) {
    this.log = options.log
    this.topicId = options.log.topicId
    this.topic = options.log.topic
    this.partition = options.log.partition
    this.#brokerId = options.brokerId
    this.#clock = options.clock
    this.#inSync = options.inSync
    this.#produceWaits = new ProduceWaits(options.clock, (result) => this.#replicated(result))
    this.#deleteWaits = new DeleteWaits(options.clock)
    this.#image = options.image
    this.#settings = options.settings
    this.#takeRole()
  }

  get isLeader(): boolean {
    return this.#leading !== undefined
  }

  get image(): PartitionImage {
    return this.#image
  }

  /** Whether a reassignment is adding this replica. */
  get isBeingAdded(): boolean {
    return this.#image.addingReplicas.includes(this.#brokerId)
  }

  /**
   * How long a leader that resigned still waits before it follows. If it fetched at once, it would rejoin the ISR before the
   * next write, and then hold up acks=all for the whole lag time.
   */
  get restMs(): number {
    return Math.max(0, this.#restsUntilMs - this.#clock.monotonicMs())
  }

  get waitingProduceCount(): number {
    return this.#produceWaits.count
  }

  get waitingDeleteCount(): number {
    return this.#deleteWaits.count
  }

  /** -1 where no replica leads. */
  get leaderId(): number {
    return this.#image.leader
  }

  get leaderEpoch(): number {
    return this.#image.leaderEpoch
  }

  /**
   * Whether this leader does not know yet all that the one before has committed. Until followers have fetched from it, the end that
   * consumers may see lies before what they have seen (KIP-207).
   */
  get isBehindLastLeader(): boolean {
    return this.isLeader && this.log.highWatermark < this.#epochStartOffset
  }

  /** Takes what newer metadata says. */
  update(image: PartitionImage): void {
    const before = this.#image
    this.#image = image
    this.#takeRole()
    // A new leader always has a new epoch.
    if (before.leaderEpoch !== image.leaderEpoch) this.#tellOfChange()
  }

  setSettings(settings: PartitionSettings): void {
    this.#settings = settings
    if (this.#leading !== undefined) this.#advanceHighWatermark(this.#leading)
  }

  /** The topic was deleted, or the replica moved to another broker. */
  leave(): void {
    this.#isGone = true
    this.#tellOfChange()
  }

  /**
   * Why a request that says `currentLeaderEpoch` (-1: says nothing) is not served here; `undefined` where it is. Some readers may be
   * served by a follower.
   */
  refusalOf(currentLeaderEpoch: number, isFollowerEnough = false): ErrorName | undefined {
    if (this.#isGone) return 'UNKNOWN_TOPIC_OR_PARTITION'
    if (this.log.failure !== undefined) return 'KAFKA_STORAGE_ERROR'
    const { leaderEpoch } = this.#image
    if (currentLeaderEpoch !== -1 && currentLeaderEpoch !== leaderEpoch) {
      return currentLeaderEpoch < leaderEpoch ? 'FENCED_LEADER_EPOCH' : 'UNKNOWN_LEADER_EPOCH'
    }
    if (!this.isLeader && !(isFollowerEnough && this.leaderId >= 0)) return 'NOT_LEADER_OR_FOLLOWER'
    return undefined
  }

  /** The place in the log is fixed when this returns. */
  append(
    records: Uint8Array,
    options: {
      acks: -1 | 0 | 1
      timeoutMs: number
      memory?: SharedMemory | undefined
      origin?: AppendOrigin | undefined
      raisesEpoch?: boolean | undefined
      guard?: number | undefined
      leaderEpoch?: number
    },
  ): Promise<ProduceResult> {
    const { acks, timeoutMs, memory, guard, origin = 'client', raisesEpoch } = options
    const { leaderEpoch: expectedEpoch = -1 } = options
    const refusal =
      this.refusalOf(expectedEpoch) ?? (acks === -1 && !this.#hasEnoughReplicas ? 'NOT_ENOUGH_REPLICAS' : undefined)
    if (refusal !== undefined) return Promise.resolve(failedProduce(refusal, this.log.failure?.told))
    const { leaderEpoch } = this.#image
    const sizeBytes = records.length
    return this.log.append(records, { leaderEpoch, origin, memory, raisesEpoch, guard }).then((result) => {
      if (result.errorName === 'KAFKA_STORAGE_ERROR') this.#resign()
      if (result.errorName !== 'NONE') return result
      if (!result.isDuplicate) this.#onAppended(result.lastOffset, sizeBytes)
      return acks === -1 ? this.#whenReplicated(result, timeoutMs) : result
    })
  }

  /** Deletes everything before an offset, and waits until the replicas on live brokers have done the same. */
  deleteRecords(offset: number, timeoutMs: number): DeleteRecordsResult | Promise<DeleteRecordsResult> {
    const refusal = this.refusalOf(-1)
    const leading = this.#leading
    if (refusal !== undefined || leading === undefined) {
      return { errorName: refusal ?? 'NOT_LEADER_OR_FOLLOWER', lowWatermark: -1 }
    }
    const { log } = this
    const before = log.logStartOffset
    if (offset < 0 || !Number.isSafeInteger(offset) || !log.incrementLogStartOffset(offset)) {
      return { errorName: 'OFFSET_OUT_OF_RANGE', lowWatermark: -1 }
    }
    const lowWatermark = leading.lowWatermark(log.logStartOffset)
    if (lowWatermark >= offset) return { errorName: 'NONE', lowWatermark }
    const done = this.#deleteWaits.add(offset, lowWatermark, timeoutMs)
    // Followers hear of it in the answer to the fetch that they wait for, and say in the next one what they have made of it.
    if (log.logStartOffset > before) for (const follower of [...this.#followers]) follower.onChanged(this)
    return done
  }

  /** At once where there is nothing to read, or it is in memory; `undefined` where the disk has to be asked. */
  readFromMemory(options: ReadOptions): ReadResult | undefined {
    return this.log.readFromMemory(options)
  }

  read(options: ReadOptions): Promise<ReadResult> {
    return this.log.read(options)
  }

  /**
   * Whether another broker has a replica that follows this one. An earlier process of that broker has not: it knows nothing of
   * what the new one has lost.
   */
  hasFollower(brokerId: number, brokerEpoch: number): boolean {
    if (this.#leading?.hasFollower(brokerId) !== true) return false
    return brokerEpoch === -1 || brokerEpoch >= this.#inSync.epochOf(brokerId)
  }

  /** A follower asks for what comes from this offset on: it has everything below, as far as its log goes back. */
  noteFetch(brokerId: number, fetchOffset: number, brokerEpoch: number, logStartOffset = -1): void {
    const leading = this.#leading
    const { logEndOffset } = this.log
    // One that is ahead of its leader went another way, and says nothing about what comes to this log.
    if (leading === undefined || fetchOffset > logEndOffset) return
    leading.noteFetch(brokerId, { fetchOffset, brokerEpoch, logEndOffset, logStartOffset })
    this.#advanceHighWatermark(leading)
    this.#settleDeletions(leading)
    const { highWatermark } = this.log
    this.#propose(leading.proposeToAdd(brokerId, { highWatermark, epochStartOffset: this.#epochStartOffset }))
  }

  /** To be called now and then, and when brokers come or go: nothing else tells of a follower that has fallen silent. */
  checkFollowers(): void {
    const leading = this.#leading
    if (leading === undefined || !leading.hasFollowers) return
    if (this.log.failure !== undefined) {
      this.#resign()
      return
    }
    this.#advanceHighWatermark(leading)
    this.#settleDeletions(leading)
    this.#propose(leading.proposeWithoutLaggards(this.log.logEndOffset))
  }

  /** The controller has not taken a proposal, and nothing has changed. */
  refused(proposal: IsrProposal): void {
    const leading = this.#leading
    if (leading === undefined) return
    leading.dropProposal(proposal)
    this.#advanceHighWatermark(leading)
  }

  /** Whether metadata that came since has decided about a proposal. */
  isOpen(proposal: IsrProposal): boolean {
    return !this.#isGone && this.#leading?.proposal === proposal
  }

  /** Whether what this replica copies counts against the quota; as a leader only what is copied by followers that are behind. */
  get isThrottledFollower(): boolean {
    const { followerReplicationThrottledReplicas: list } = this.#settings
    return list !== undefined && list.length > 0 && isThrottled(list, this.partition, this.#brokerId)
  }

  isThrottledFor(followerId: number): boolean {
    const { leaderReplicationThrottledReplicas: list } = this.#settings
    if (list === undefined || list.length === 0 || this.#image.isr.includes(followerId)) return false
    return isThrottled(list, this.partition, this.#brokerId)
  }

  /** The follower that a consumer in that rack had better read from, where there is one. */
  nearestReplica(rack: string, fetchOffset: number): number | undefined {
    return this.#leading?.nearest(rack, fetchOffset)
  }

  /** What the leader of this follower has told of its log, after `sizeBytes` of it were written here. */
  follow(
    { highWatermark, logStartOffset }: { readonly highWatermark: number; readonly logStartOffset: number },
    sizeBytes = 0,
  ): void {
    const { log } = this
    this.#uncommittedBytes += sizeBytes
    this.#moveHighWatermark(highWatermark)
    log.incrementLogStartOffset(Math.min(logStartOffset, log.highWatermark))
  }

  watch(watcher: PartitionWatcher, limit: ReadLimit): void {
    if (limit === 'log-end') this.#followers.add(watcher)
    else this.#consumers.add(watcher)
  }

  unwatch(watcher: PartitionWatcher): void {
    this.#consumers.delete(watcher)
    this.#followers.delete(watcher)
  }

  get watcherCount(): number {
    return this.#consumers.size + this.#followers.size
  }

  #takeRole(): void {
    const image = this.#image
    if (image.leader !== this.#brokerId) {
      this.#leading = undefined
      return
    }
    if (this.#leading?.leaderEpoch === image.leaderEpoch) this.#leading.update(image)
    else this.#lead(image)
    assert(this.#leading !== undefined, 'a partition that this broker leads has leader state')
    this.#advanceHighWatermark(this.#leading)
  }

  #lead(image: PartitionImage): void {
    const { log } = this
    const clock = this.#clock
    const { lagMaxMs } = this.#inSync
    this.#leading = new LeaderState({
      brokerId: this.#brokerId,
      image,
      brokers: this.#inSync,
      nowMs: () => clock.monotonicMs(),
      lagMaxMs,
    })
    // An epoch is noted even where no record will ever bear it: followers and consumers ask where it ended (KIP-101).
    log.beginLeaderEpoch(image.leaderEpoch)
    // What came from an earlier leader was counted by no append, and consumers are to hear of it all the same. What was
    // counted here before may have been cut off since.
    this.#uncommittedBytes = log.logEndOffset > log.highWatermark ? Math.max(1, this.#uncommittedBytes) : 0
  }

  #onAppended(lastOffset: number, sizeBytes: number): void {
    this.#tellOfBytes(this.#followers, sizeBytes)
    if (this.#leading !== undefined) this.#advanceHighWatermark(this.#leading)
    // One write may bring several appends, and the first of them to come here moves the high watermark for all.
    if (this.log.highWatermark > lastOffset) this.#tellOfBytes(this.#consumers, sizeBytes)
    else this.#uncommittedBytes += sizeBytes
  }

  /** A leader that has no room for a write lets another in-sync replica lead. A failed disk is reported with its whole folder. */
  #resign(): void {
    if (this.log.failure?.isPassing === false || this.restMs > 0) return
    const proposal = this.#leading?.proposeToResign(this.#settings.minInsyncReplicas)
    if (proposal === undefined) return
    this.#restsUntilMs = this.#clock.monotonicMs() + REST_MS
    this.#propose(proposal)
  }

  #propose(proposal: IsrProposal | undefined): void {
    if (proposal !== undefined) this.#inSync.propose(this, proposal)
  }

  /** Infinite before the log knows: an append that came in an earlier epoch is still to be placed. */
  get #epochStartOffset(): number {
    const last = this.log.epochs.at(-1)
    return last?.epoch === this.leaderEpoch ? last.startOffset : Number.POSITIVE_INFINITY
  }

  #advanceHighWatermark(leading: LeaderState): void {
    // A replica that leaves an ISR too small to acknowledge anything is to have all that consumers have seen (KIP-966).
    if (!leading.hasEnoughReplicas(this.#settings.minInsyncReplicas)) return
    if (this.#moveHighWatermark(leading.committedOffset(this.log.logEndOffset))) {
      this.#produceWaits.settle(this.log.highWatermark)
    }
  }

  /** True where it has moved; consumers have heard of it then. */
  #moveHighWatermark(offset: number): boolean {
    const { log } = this
    const before = log.highWatermark
    if (!log.advanceHighWatermark(offset)) return false
    if (this.#uncommittedBytes === 0) return true
    // Where it has passed a part of the records, about that part of the bytes.
    const share = (log.highWatermark - before) / (log.logEndOffset - before)
    const newBytes = Math.ceil(this.#uncommittedBytes * share)
    this.#uncommittedBytes -= newBytes
    this.#tellOfBytes(this.#consumers, newBytes)
    return true
  }

  #settleDeletions(leading: LeaderState): void {
    if (!this.#deleteWaits.isEmpty) this.#deleteWaits.settle(leading.lowWatermark(this.log.logStartOffset))
  }

  #tellOfBytes(watchers: ReadonlySet<PartitionWatcher>, sizeBytes: number): void {
    for (const watcher of watchers) watcher.onNewBytes(this, sizeBytes)
  }

  /** In-sync replicas beyond those that acks=all needs; `undefined` where another broker leads. */
  get spareReplicas(): number | undefined {
    return this.#leading?.spareReplicas(this.#settings.minInsyncReplicas)
  }

  get #hasEnoughReplicas(): boolean {
    return this.#leading?.hasEnoughReplicas(this.#settings.minInsyncReplicas) === true
  }

  #whenReplicated(result: AppendResult, timeoutMs: number): ProduceResult | Promise<ProduceResult> {
    if (this.log.highWatermark > result.lastOffset) return this.#replicated(result)
    if (this.#isGone || !this.isLeader) return failedProduce('NOT_LEADER_OR_FOLLOWER')
    return this.#produceWaits.add(result, timeoutMs)
  }

  #replicated(result: AppendResult): ProduceResult {
    return this.#hasEnoughReplicas ? result : failedProduce('NOT_ENOUGH_REPLICAS_AFTER_APPEND')
  }

  #tellOfChange(): void {
    const errorName = this.log.failure === undefined ? 'NOT_LEADER_OR_FOLLOWER' : 'KAFKA_STORAGE_ERROR'
    this.#produceWaits.fail(failedProduce(errorName, this.log.failure?.told))
    this.#deleteWaits.fail({ errorName, lowWatermark: -1 })
    for (const watcher of [...this.#consumers, ...this.#followers]) watcher.onChanged(this)
  }
}
