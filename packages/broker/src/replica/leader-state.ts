import { type PartitionImage, replicaDirectory } from '@ottla/metadata'
import type { Uuid } from '@ottla/protocol'

/** What a follower shows of itself by a fetch. */
export interface FollowerFetch {
  /** It has everything below. */
  readonly fetchOffset: number
  /** Of the life of its broker in which it fetches; -1 where it does not say. */
  readonly brokerEpoch: number
  /** Where the log of the leader ends at that moment. */
  readonly logEndOffset: number
  /** Where its own log begins; -1 where it does not say. */
  readonly logStartOffset?: number
}

/** What published metadata says of the brokers that followers run on. */
export interface BrokerStandings {
  /** Whether the controller would call a replica in sync that has fetched in that broker epoch, from that directory. */
  canBeInSync(brokerId: number, brokerEpoch: number, directory?: Uuid): boolean
  epochOf(brokerId: number): number
  /** Whether it is registered, and not fenced. */
  isAlive(brokerId: number): boolean
  rackOf(brokerId: number): string | null
}

interface Follower {
  endOffset: number
  startOffset: number
  brokerEpoch: number
  /** When it last had all that the leader had. */
  caughtUpMs: number
  fetchedMs: number
  /** Where the leader's log ended at its last fetch. */
  leaderEndOffset: number
}

/** Replicas that the leader has asked the controller to call in sync. */
export interface IsrProposal {
  readonly leaderEpoch: number
  /** Of the partition as the leader knew it: any newer one decides about the proposal. */
  readonly partitionEpoch: number
  readonly isr: readonly { readonly brokerId: number; readonly brokerEpoch: number }[]
  /** Whether one leaves; otherwise one joins. */
  readonly isShrink: boolean
}

export interface LeaderStateOptions {
  readonly brokerId: number
  readonly image: PartitionImage
  readonly brokers: BrokerStandings
  readonly nowMs: () => number
  /** `replica.lag.time.max.ms` */
  readonly lagMaxMs: number
}

/**
 * What the leader of a partition knows of its followers in one leader epoch, and what follows from that. Pure: it learns
 * where the followers stand, and never looks into a log.
 *
 * A follower that asks for offset n has everything below n. What all in-sync replicas have is committed. While the controller
 * has not answered who is in sync, both the old and the new ones have to have it: either list may be the one that elects the
 * next leader.
 */
export class LeaderState {
  readonly leaderEpoch: number
  readonly #options: LeaderStateOptions
  readonly #brokerId: number
  readonly #beganMs: number
  #replicas: readonly number[] = []
  #directories: readonly Uuid[] = []
  #isr: readonly number[] = []
  #partitionEpoch = -1
  /** Those that have fetched in this epoch. */
  readonly #followers = new Map<number, Follower>()
  #proposal: IsrProposal | undefined

  constructor(options: LeaderStateOptions) {
    const { brokerId, image, nowMs } = options
    this.#options = options
    this.#brokerId = brokerId
    this.#beganMs = nowMs()
    this.leaderEpoch = image.leaderEpoch
    this.update(image)
  }

  /** Takes the replicas and the in-sync ones of newer metadata, within the same leader epoch. */
  update({ replicas, directories, isr, partitionEpoch }: PartitionImage): void {
    this.#directories = directories
    this.#replicas = replicas
    this.#isr = isr
    // The controller has either taken the proposal into this, or refuses it for being late.
    if (partitionEpoch !== this.#partitionEpoch) this.#proposal = undefined
    this.#partitionEpoch = partitionEpoch
    // A replica that comes back later begins with an empty folder.
    for (const id of this.#followers.keys()) if (!replicas.includes(id)) this.#followers.delete(id)
  }

  get proposal(): IsrProposal | undefined {
    return this.#proposal
  }

  get hasFollowers(): boolean {
    return this.#replicas.length > 1
  }

  hasFollower(brokerId: number): boolean {
    return brokerId !== this.#brokerId && this.#replicas.includes(brokerId)
  }

  noteFetch(brokerId: number, fetch: FollowerFetch): void {
    const { fetchOffset, brokerEpoch, logEndOffset, logStartOffset = -1 } = fetch
    const nowMs = this.#options.nowMs()
    const known = this.#followers.get(brokerId)
    let caughtUpMs = known?.caughtUpMs ?? Number.NEGATIVE_INFINITY
    if (fetchOffset >= logEndOffset) caughtUpMs = nowMs
    // With records coming all the time it never has the last one. It keeps up if it has what there was a fetch ago.
    else if (known !== undefined && fetchOffset >= known.leaderEndOffset) {
      caughtUpMs = Math.max(caughtUpMs, known.fetchedMs)
    }
    const next = {
      endOffset: fetchOffset,
      startOffset: logStartOffset,
      brokerEpoch,
      caughtUpMs,
      fetchedMs: nowMs,
      leaderEndOffset: logEndOffset,
    }
    if (known === undefined) this.#followers.set(brokerId, next)
    else Object.assign(known, next)
  }

  /**
   * Where the high watermark may stand; -1 while an in-sync follower has not fetched in this epoch. It waits too for a follower
   * that keeps up and is about to join, or under steady load that one would always be a few records behind.
   */
  committedOffset(logEndOffset: number): number {
    let committed = logEndOffset
    if (this.#replicas.length === 1) return committed
    for (const id of this.#isr) {
      if (id !== this.#brokerId) committed = Math.min(committed, this.#followers.get(id)?.endOffset ?? -1)
    }
    for (const [id, follower] of this.#followers) {
      if (follower.endOffset >= committed || this.#isr.includes(id)) continue
      const isProposed = this.#proposal?.isr.some(({ brokerId }) => brokerId === id) === true
      if (isProposed || this.#isAboutToJoin(id, follower)) committed = follower.endOffset
    }
    return committed
  }

  /** Up to where no replica on a live broker has records any more; -1 while one of them has not fetched in this epoch. */
  lowWatermark(logStartOffset: number): number {
    let low = logStartOffset
    for (const id of this.#replicas) {
      if (id === this.#brokerId || !this.#options.brokers.isAlive(id)) continue
      low = Math.min(low, this.#followers.get(id)?.startOffset ?? -1)
    }
    return low
  }

  /** The in-sync follower in that rack that has most, and at least what is asked for; `undefined` where the leader is as near. */
  nearest(rack: string, fetchOffset: number): number | undefined {
    const { brokers } = this.#options
    if (!this.hasFollowers || brokers.rackOf(this.#brokerId) === rack) return undefined
    let nearest: number | undefined
    let farthest = fetchOffset
    for (const id of this.#isr) {
      const follower = this.#followers.get(id)
      if (follower === undefined || follower.endOffset < farthest || brokers.rackOf(id) !== rack) continue
      if (!this.#isEligible(id, follower)) continue
      nearest = id
      farthest = follower.endOffset
    }
    return nearest
  }

  /** Whether acks=all can be promised. A topic cannot ask for more in-sync replicas than it has replicas. */
  hasEnoughReplicas(minInsyncReplicas: number): boolean {
    return this.spareReplicas(minInsyncReplicas) >= 0
  }

  /** How many replicas may leave the ISR before acks=all cannot be promised any more; below 0 where that is so now. */
  spareReplicas(minInsyncReplicas: number): number {
    return this.#isr.length - Math.min(minInsyncReplicas, this.#replicas.length)
  }

  /**
   * Proposes a follower that has all that is committed, and all from before this leader: a leader that has just been elected
   * does not know yet how much is committed (KAFKA-7128). `undefined` where it is not to join now.
   */
  proposeToAdd(
    brokerId: number,
    { highWatermark, epochStartOffset }: { readonly highWatermark: number; readonly epochStartOffset: number },
  ): IsrProposal | undefined {
    const follower = this.#followers.get(brokerId)
    if (this.#proposal !== undefined || follower === undefined || this.#isr.includes(brokerId)) return undefined
    if (follower.endOffset < highWatermark || follower.endOffset < epochStartOffset) return undefined
    if (!this.#isEligible(brokerId, follower)) return undefined
    // In the order of the replicas, so that the same members make the same list.
    const isr = this.#replicas.filter((id) => id === brokerId || this.#isr.includes(id))
    return this.#propose(isr)
  }

  /** Proposes to go on without the followers that have not caught up for too long; `undefined` where all do. */
  proposeWithoutLaggards(logEndOffset: number): IsrProposal | undefined {
    if (this.#proposal !== undefined) return undefined
    const isr = this.#isr.filter((id) => id === this.#brokerId || !this.#isLaggard(id, logEndOffset))
    return isr.length === this.#isr.length ? undefined : this.#propose(isr)
  }

  /** Proposes to go on without this leader; `undefined` where the others would be too few for acks=all. */
  proposeToResign(minInsyncReplicas: number): IsrProposal | undefined {
    if (this.#proposal !== undefined || this.spareReplicas(minInsyncReplicas) < 1) return undefined
    return this.#propose(this.#isr.filter((id) => id !== this.#brokerId))
  }

  /** The controller has refused it and changed nothing. */
  dropProposal(proposal: IsrProposal): void {
    if (this.#proposal === proposal) this.#proposal = undefined
  }

  #propose(isr: readonly number[]): IsrProposal {
    const { brokers } = this.#options
    this.#proposal = {
      leaderEpoch: this.leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
      isr: isr.map((brokerId) => ({
        brokerId,
        brokerEpoch: this.#followers.get(brokerId)?.brokerEpoch ?? brokers.epochOf(brokerId),
      })),
      isShrink: isr.length < this.#isr.length,
    }
    return this.#proposal
  }

  #isAboutToJoin(id: number, follower: Follower): boolean {
    const { nowMs, lagMaxMs } = this.#options
    return nowMs() - follower.caughtUpMs <= lagMaxMs && this.#isEligible(id, follower)
  }

  #isEligible(id: number, { brokerEpoch }: Follower): boolean {
    const directory = replicaDirectory({ replicas: this.#replicas, directories: this.#directories }, id)
    return this.#options.brokers.canBeInSync(id, brokerEpoch, directory)
  }

  /** Of one in sync. At the beginning of an epoch each has the whole time to be heard of. */
  #isLaggard(id: number, logEndOffset: number): boolean {
    const { nowMs, lagMaxMs } = this.#options
    const follower = this.#followers.get(id)
    if (follower?.endOffset === logEndOffset) return false
    return nowMs() - Math.max(follower?.caughtUpMs ?? this.#beganMs, this.#beganMs) > lagMaxMs
  }
}
