/** A response of this size needs several packets on any network, so its arrival shows that records get through. */
const LARGE_BYTES = 16 * 1024
/** If only one follower is stalled, the fault may just as well be its own. */
const STALLED_FOLLOWERS_MIN = 2

/** A Fetch request from another broker. */
export interface PeerFetch {
  readonly brokerId: number
  /** Each of a follower's fetchers has its own client id. */
  readonly clientId: string
  readonly connectionId: number
  /** `probe` asks for a large response, and `ping` confirms it. Neither has partitions. */
  readonly kind: 'full' | 'incremental' | 'probe' | 'ping'
}

/** One of a follower's fetchers, as its leader sees it. */
export interface PeerFetcher {
  /** The size of the records in the last response. The handler sets it. */
  sentBytes: number
}

interface Fetcher extends PeerFetcher {
  connectionId: number
  deliveredMs: number
}

interface Follower {
  /** When its last request arrived. */
  contactMs: number
  /** When it last showed that it had received a response. */
  deliveredMs: number
  largeDeliveredMs: number
  readonly fetchers: Map<string, Fetcher>
}

export interface FollowerProgressOptions {
  /** The time without a delivered response after which a follower is stalled. */
  readonly stallMs: number
  /** The longer time that it gets if its requests still arrive, because the link may only be slow. */
  readonly slowMs: number
  /** Whether a follower has been behind on a partition for the given time, although nothing throttles it. */
  readonly isLagging: (brokerId: number, lagMs: number) => boolean
}

/**
 * Tracks whether a leader's responses reach its followers. A request alone does not show that: a follower that gets no
 * response connects again and repeats it. Only a further request on the same connection does, because a fetcher has one
 * request in flight. This needs no help from the follower, which may be Apache Kafka.
 */
export class FollowerProgress {
  readonly #options: FollowerProgressOptions
  readonly #followers = new Map<number, Follower>()
  /** Advances only with `check`. */
  #nowMs = 0

  constructor(options: FollowerProgressOptions) {
    this.#options = options
  }

  note({ brokerId, clientId, connectionId, kind }: PeerFetch): PeerFetcher | undefined {
    const follower = this.#followers.get(brokerId)
    if (follower === undefined) return undefined
    const nowMs = this.#nowMs
    follower.contactMs = nowMs
    if (kind === 'probe') return undefined
    if (kind === 'ping') {
      // The link works, so whatever stalls this follower is not this leader's fault.
      follower.deliveredMs = nowMs
      follower.largeDeliveredMs = nowMs
      follower.fetchers.clear()
      return undefined
    }
    let fetcher = follower.fetchers.get(clientId)
    if (fetcher === undefined) {
      fetcher = { connectionId: -1, deliveredMs: nowMs, sentBytes: 0 }
      follower.fetchers.set(clientId, fetcher)
    }
    if (kind === 'incremental' || fetcher.connectionId === connectionId) {
      fetcher.deliveredMs = nowMs
      follower.deliveredMs = nowMs
      if (fetcher.sentBytes >= LARGE_BYTES) follower.largeDeliveredMs = nowMs
    }
    fetcher.connectionId = connectionId
    fetcher.sentBytes = 0
    return fetcher
  }

  /** Gives the followers their full time again. */
  reset(): void {
    this.#followers.clear()
  }

  /** Advances the time, and returns the leader's fault. `followerIds` are the live brokers that should fetch from it. */
  check(elapsedMs: number, followerIds: ReadonlySet<number>): 'unreachable' | 'records-blocked' | undefined {
    this.#track(followerIds)
    this.#nowMs += elapsedMs
    const { stallMs, slowMs } = this.#options
    const others: Follower[] = []
    let isInContact = false
    let blockedCount = 0
    for (const [id, follower] of this.#followers) {
      const sinceMs = this.#findStall(id, follower)
      if (sinceMs === undefined) {
        others.push(follower)
        continue
      }
      isInContact ||= follower.contactMs > sinceMs + stallMs / 4
      if (this.#nowMs - sinceMs > slowMs) blockedCount += 1
    }
    if (!isInContact)
      return others.length === 0 && followerIds.size >= STALLED_FOLLOWERS_MIN ? 'unreachable' : undefined
    // A follower of idle partitions gets only small responses, which say nothing about records.
    const isCleared = others.some(({ largeDeliveredMs }) => this.#isRecent(largeDeliveredMs))
    return blockedCount >= STALLED_FOLLOWERS_MIN && !isCleared ? 'records-blocked' : undefined
  }

  #track(followerIds: ReadonlySet<number>): void {
    for (const id of this.#followers.keys()) if (!followerIds.has(id)) this.#followers.delete(id)
    const never = Number.NEGATIVE_INFINITY
    for (const id of followerIds) {
      if (this.#followers.has(id)) continue
      this.#followers.set(id, {
        contactMs: never,
        deliveredMs: this.#nowMs,
        largeDeliveredMs: never,
        fetchers: new Map(),
      })
    }
  }

  /** Returns the time since which a follower has been stalled, if it is. */
  #findStall(id: number, follower: Follower): number | undefined {
    if (!this.#isRecent(follower.deliveredMs)) return follower.deliveredMs
    // One fetcher can be stuck while another one continues. A silent fetcher has just ended if no partition lags.
    const { isLagging, stallMs } = this.#options
    for (const [clientId, { deliveredMs }] of follower.fetchers) {
      if (this.#isRecent(deliveredMs)) continue
      if (isLagging(id, stallMs / 2)) return deliveredMs
      follower.fetchers.delete(clientId)
    }
    return undefined
  }

  #isRecent(timeMs: number): boolean {
    return this.#nowMs - timeMs <= this.#options.stallMs
  }
}
