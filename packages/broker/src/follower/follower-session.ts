import type { MessageInput, Uuid } from '@ottla/protocol'
import type { FetchRequest } from '@ottla/protocol/messages'
import { partitionKey } from '@ottla/storage'
import type { FollowedPartition } from './followed-partition.ts'

type SessionFields = Pick<MessageInput<FetchRequest>, 'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'>
type AskedTopic = NonNullable<MessageInput<FetchRequest>['topics']>[number]

/**
 * The partitions that are fetched over one connection, and what the leader has been told of them (KIP-227). A request names what
 * is new or has another offset since the last one, so partitions in which nothing happens cost nothing.
 */
export class FollowerSession {
  readonly #partitionMaxBytes: number
  #sessionId = NO_SESSION
  /** Of the next request; 0 begins a new session. */
  #sessionEpoch = 0
  readonly #partitions = new Map<string, FollowedPartition>()
  /** As of the last request. */
  readonly #told = new Map<string, FollowedPartition>()
  readonly #changed = new Set<FollowedPartition>()
  readonly #forgotten = new Map<string, FollowedPartition>()
  /** Partitions of which the last answer was not used. */
  readonly #missed = new Set<string>()

  constructor(partitionMaxBytes: number) {
    this.#partitionMaxBytes = partitionMaxBytes
  }

  get isEmpty(): boolean {
    return this.#partitions.size === 0
  }

  add(followed: FollowedPartition): void {
    const key = partitionKey(followed.topicId, followed.partition.partition)
    const before = this.#partitions.get(key)
    if (before !== undefined) this.#changed.delete(before)
    this.#partitions.set(key, followed)
    this.#changed.add(followed)
    this.#forgotten.delete(key)
  }

  remove(followed: FollowedPartition): void {
    const key = partitionKey(followed.topicId, followed.partition.partition)
    if (this.#partitions.get(key) !== followed) return
    this.#partitions.delete(key)
    this.#changed.delete(followed)
    const told = this.#told.get(key)
    if (told !== undefined) this.#forgotten.set(key, told)
  }

  /** Its log ends elsewhere than the leader has been told. */
  moved(followed: FollowedPartition): void {
    if (this.#partitions.get(partitionKey(followed.topicId, followed.partition.partition)) === followed) {
      this.#changed.add(followed)
    }
  }

  /** What the next request says. */
  next(): SessionFields {
    for (const key of this.#missed) if (this.#partitions.has(key)) this.restart()
    this.#missed.clear()
    const isFull = this.#sessionEpoch === 0
    if (isFull) this.#told.clear()
    const topics = this.#asked(isFull ? this.#partitions.values() : this.#changed)
    const forgotten = isFull ? [] : grouped(this.#forgotten.values())
    for (const key of this.#forgotten.keys()) this.#told.delete(key)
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

  /** The partition as it was in the last request; `undefined` where it has gone since. */
  asked(topicId: Uuid, partition: number): FollowedPartition | undefined {
    const key = partitionKey(topicId, partition)
    const told = this.#told.get(key)
    return told !== undefined && this.#partitions.get(key) === told ? told : undefined
  }

  /**
   * The high watermark in this answer was not used. The leader repeats it only in a new session, and without it consumers of this
   * replica would not get the last records.
   */
  missed(topicId: Uuid, partition: number): void {
    this.#missed.add(partitionKey(topicId, partition))
  }

  /** The leader has answered; without a session the next request is a full one again. */
  answered(sessionId: number): void {
    this.#sessionId = sessionId
    if (sessionId === NO_SESSION) this.#sessionEpoch = 0
    else this.#sessionEpoch = this.#sessionEpoch === EPOCH_MAX ? 1 : this.#sessionEpoch + 1
  }

  /** It is unknown what the leader knows. The next request ends the session, if there still is one, and begins another. */
  restart(): void {
    this.#sessionEpoch = 0
  }

  #asked(partitions: Iterable<FollowedPartition>): AskedTopic[] {
    return grouped(partitions).map(([topicId, all]) => ({
      topicId,
      partitions: all.map((followed) => {
        const { log, partition, leaderEpoch } = followed
        this.#told.set(partitionKey(topicId, partition.partition), followed)
        return {
          partition: partition.partition,
          currentLeaderEpoch: leaderEpoch,
          fetchOffset: log.logEndOffset,
          lastFetchedEpoch: log.leaderEpoch,
          logStartOffset: log.logStartOffset,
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
