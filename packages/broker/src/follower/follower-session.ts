import { noteSituation } from '@ottla/platform'
import type { MessageInput, Uuid } from '@ottla/protocol'
import type { FetchRequest } from '@ottla/protocol/messages'
import { partitionKey } from '@ottla/storage'
import type { FollowedPartition } from './followed-partition.ts'

type SessionFields = Pick<MessageInput<FetchRequest>, 'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'>
type AskedTopic = NonNullable<MessageInput<FetchRequest>['topics']>[number]

/**
 * The follower's side of an incremental fetch session (KIP-227): the partitions fetched over one connection, and what
 * the leader has been told about them. A request lists only partitions that are new or whose offset changed, so idle
 * partitions cost nothing.
 */
export class FollowerSession {
  readonly #partitionMaxBytes: number
  #sessionId = NO_SESSION
  /** The epoch of the next request. 0 starts a new session. */
  #sessionEpoch = 0
  readonly #partitions = new Map<string, FollowedPartition>()
  /** The partitions in the leader's session, as of the last request. */
  readonly #inLeaderSession = new Map<string, FollowedPartition>()
  readonly #changed = new Set<FollowedPartition>()
  readonly #forgotten = new Map<string, FollowedPartition>()
  /** Partitions whose data in the last response was ignored. */
  readonly #missed = new Set<string>()
  /** Partitions with a new log start offset that the leader has not been told, because it must be stored first. */
  readonly #storingStart = new Set<FollowedPartition>()

  constructor(partitionMaxBytes: number) {
    this.#partitionMaxBytes = partitionMaxBytes
  }

  get isEmpty(): boolean {
    return this.#partitions.size === 0
  }

  /** Whether the last request has left a new log start offset for a later one to report. */
  get isStoringStart(): boolean {
    return this.#storingStart.size > 0
  }

  add(followed: FollowedPartition): void {
    const key = partitionKey(followed.topicId, followed.partition.partition)
    const before = this.#partitions.get(key)
    if (before !== undefined) {
      this.#changed.delete(before)
      this.#storingStart.delete(before)
    }
    this.#partitions.set(key, followed)
    this.#changed.add(followed)
    this.#forgotten.delete(key)
  }

  /** Returns whether the partition was in the session. */
  remove(followed: FollowedPartition): boolean {
    const key = partitionKey(followed.topicId, followed.partition.partition)
    if (this.#partitions.get(key) !== followed) return false
    this.#partitions.delete(key)
    this.#changed.delete(followed)
    this.#storingStart.delete(followed)
    const sent = this.#inLeaderSession.get(key)
    if (sent !== undefined) this.#forgotten.set(key, sent)
    return true
  }

  /** Marks a partition whose offsets changed, so that the next request lists it. */
  moved(followed: FollowedPartition): void {
    if (this.#has(followed)) this.#changed.add(followed)
  }

  /** Marks a partition whose log start offset changed, so that the first request after its checkpoint lists it. */
  startMoved(followed: FollowedPartition): void {
    if (this.#has(followed)) this.#storingStart.add(followed)
  }

  /** Builds the session fields of the next request. */
  next(): SessionFields {
    for (const key of this.#missed) {
      if (!this.#partitions.has(key)) continue
      noteSituation('follower-drops-fetch-response')
      this.restart()
    }
    this.#missed.clear()
    for (const followed of this.#storingStart) {
      if (followed.log.storedStartOffset !== followed.reportedStartOffset) this.#changed.add(followed)
    }
    const isFull = this.#sessionEpoch === 0
    if (isFull) this.#inLeaderSession.clear()
    const topics = this.#asked(isFull ? this.#partitions.values() : this.#changed)
    const forgotten = isFull ? [] : grouped(this.#forgotten.values())
    for (const key of this.#forgotten.keys()) this.#inLeaderSession.delete(key)
    this.#changed.clear()
    this.#forgotten.clear()
    return {
      sessionId: this.#sessionId,
      sessionEpoch: this.#sessionEpoch,
      topics,
      forgottenTopicsData: forgotten.map(([topicId, followed]) => ({
        topicId,
        partitions: followed.map(({ partition }) => partition.partition),
      })),
    }
  }

  /** Returns the partition that the last request fetched, or `undefined` if it has been removed or replaced since. */
  asked(topicId: Uuid, partition: number): FollowedPartition | undefined {
    const key = partitionKey(topicId, partition)
    const sent = this.#inLeaderSession.get(key)
    return sent !== undefined && this.#partitions.get(key) === sent ? sent : undefined
  }

  /**
   * Records that the follower ignored a partition's data in a fetch response, including the high watermark. The leader
   * sends an unchanged high watermark again only in a new fetch session. Until the follower has that high watermark,
   * consumers that read from this replica do not get the last records.
   */
  missed(topicId: Uuid, partition: number): void {
    this.#missed.add(partitionKey(topicId, partition))
  }

  /**
   * Advances the session after a response. If the leader created no session, the next request is a full fetch again.
   */
  answered(sessionId: number): void {
    this.#sessionId = sessionId
    if (sessionId === NO_SESSION) this.#sessionEpoch = 0
    else this.#sessionEpoch = this.#sessionEpoch === EPOCH_MAX ? 1 : this.#sessionEpoch + 1
  }

  /**
   * Makes the next request close the current session and start a new one. Used when the leader's session state is
   * unknown.
   */
  restart(): void {
    this.#sessionEpoch = 0
  }

  #has(followed: FollowedPartition): boolean {
    return this.#partitions.get(partitionKey(followed.topicId, followed.partition.partition)) === followed
  }

  #asked(partitions: Iterable<FollowedPartition>): AskedTopic[] {
    return grouped(partitions).map(([topicId, all]) => ({
      topicId,
      partitions: all.map((followed) => {
        const { log, partition, leaderEpoch } = followed
        this.#inLeaderSession.set(partitionKey(topicId, partition.partition), followed)
        // The leader completes DeleteRecords by this offset, so it must survive a crash.
        followed.reportedStartOffset = log.storedStartOffset
        if (log.storedStartOffset < log.servedStartOffset) this.#storingStart.add(followed)
        else this.#storingStart.delete(followed)
        // Offset 0 tells the leader that this replica must not count as having any record.
        const { needsCopy } = log
        followed.hasReportedDamage = needsCopy
        return {
          partition: partition.partition,
          currentLeaderEpoch: leaderEpoch,
          fetchOffset: needsCopy ? 0 : log.logEndOffset,
          lastFetchedEpoch: needsCopy ? -1 : log.leaderEpoch,
          logStartOffset: followed.reportedStartOffset,
          partitionMaxBytes: this.#partitionMaxBytes,
        }
      }),
    }))
  }
}

function grouped(partitions: Iterable<FollowedPartition>): [Uuid, FollowedPartition[]][] {
  const byTopic = new Map<Uuid, FollowedPartition[]>()
  for (const followed of partitions) {
    const known = byTopic.get(followed.topicId)
    if (known === undefined) byTopic.set(followed.topicId, [followed])
    else known.push(followed)
  }
  return [...byTopic]
}

const NO_SESSION = 0
const EPOCH_MAX = 0x7fffffff
