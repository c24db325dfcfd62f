import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'
import type { Clock } from '@ottla/platform'
import type { Partition } from '../replica/partition.ts'
import type { FaultKind } from './broker-fault.ts'
import { FollowerProgress, type PeerFetch, type PeerFetcher } from './follower-progress.ts'
import type { Handover } from './handover.ts'
import type { PeerProbes } from './peer-probes.ts'

/** The time between two calls of `detect`. */
export const CHECK_MS = 500
/** A single failed write must not move all of a broker's partitions. */
const LOG_FAILURE_MS = 500
const METADATA_FAILURE_MS = 2_000
/** If only one other broker does not respond, the fault may just as well be its own. */
const FAILING_PEERS_MIN = 2

export interface FaultDetectorOptions {
  readonly clock: Clock
  readonly config: BrokerConfig
  readonly image: () => MetadataImage
  readonly partitions: () => Iterable<Partition>
  readonly handover: Pick<Handover, 'listFollowers'>
  readonly probes: Pick<PeerProbes, 'ping' | 'findFencedOffset'>
  /** Whether the cluster commits metadata that this node cannot store. */
  readonly isMetadataFailing: () => boolean
  /** The monotonic time of the controller's last response to a heartbeat. */
  readonly lastHeartbeatMs: () => number
  /** Returns the brokers at which this one's fetches or other requests have not advanced within the given time. */
  readonly stalledPeers: (stallMs: number) => readonly number[]
}

/**
 * Finds the faults of this broker, by whether its work advances: its writes, its responses to followers, and its own
 * requests to other brokers. It counts time in checks, so that a pause of the process is not taken for a fault.
 */
export class FaultDetector {
  readonly #options: FaultDetectorOptions
  /** Long enough for the controller to fence dead brokers, and if possible so short that live ones are still in sync. */
  readonly #stallMs: number
  readonly #followers: FollowerProgress
  /** The brokers that have sent a fetch since the last round of pings. */
  readonly #fetcherIds = new Set<number>()
  #leaderFault: FaultKind | undefined
  /** The time for which this broker's requests have been stalled, without a successful ping to any other broker. */
  #unansweredMs = 0
  #metadataFailingMs = 0
  /** The time for which this broker has asked to be fenced, without its metadata showing it. */
  #awaitsFenceMs = 0
  /** The offset of metadata in which another broker has seen this one fenced. */
  #fencedOffset = -1
  #checkCount = 0

  constructor(options: FaultDetectorOptions) {
    const { config, partitions } = options
    const fencingMs = config.brokerSessionTimeoutMs + 2 * config.brokerHeartbeatIntervalMs
    this.#options = options
    this.#stallMs = Math.max(config.replicaLagTimeMaxMs / 2, fencingMs) + config.replicaFetchWaitMaxMs
    this.#followers = new FollowerProgress({
      stallMs: this.#stallMs,
      slowMs: this.#slowMs,
      isLagging: (id, lagMs) => [...partitions()].some((partition) => partition.isFollowerLagging(id, lagMs)),
    })
  }

  get reachesController(): boolean {
    const { clock, config, lastHeartbeatMs } = this.#options
    return clock.monotonicMs() - lastHeartbeatMs() <= 2 * config.brokerHeartbeatIntervalMs + CHECK_MS
  }

  noteFetch(fetch: PeerFetch): PeerFetcher | undefined {
    if (!this.#options.image().brokers.has(fetch.brokerId)) return undefined
    this.#fetcherIds.add(fetch.brokerId)
    if (fetch.kind === 'ping') this.#leaderFault = undefined
    return this.#followers.note(fetch)
  }

  /** Gives the other brokers their full time again. */
  forgetStalls(): void {
    this.#followers.reset()
    this.#leaderFault = undefined
    this.#unansweredMs = 0
  }

  /** Returns the most serious fault. A broker that has stepped aside leads nothing, so only pings end a network fault. */
  detect(isAside: boolean): FaultKind | undefined {
    const { image, config, isMetadataFailing, stalledPeers } = this.#options
    this.#checkCount += 1
    this.#metadataFailingMs = isMetadataFailing() ? this.#metadataFailingMs + CHECK_MS : 0
    this.#awaitsFenceMs = isAside && !this.#isFenced(config.nodeId) ? this.#awaitsFenceMs + CHECK_MS : 0
    const stalledIds = stalledPeers(this.#pingIntervalMs)
    if (!isAside) this.#countStalls(stalledIds)
    if (this.reachesController) this.#pingPeers(stalledIds)
    // Heartbeats are small, and may get through while the metadata with their result does not.
    if (!this.reachesController || this.#awaitsFenceMs > config.brokerSessionTimeoutMs) this.#askPeer()
    if (this.#metadataFailingMs >= METADATA_FAILURE_MS) return 'metadata-storage'
    if (this.#fencedOffset > image().offset) return 'cut-off'
    if (this.#leaderFault !== undefined) return this.#leaderFault
    // The count starts one ping interval after the stall, so peers that are themselves unreachable step aside first.
    if (this.#unansweredMs > this.#slowMs) return 'requests-fail'
    return this.#doWritesFail() ? 'writes-fail' : undefined
  }

  /** Leaves the time for a ping over a saturated link. */
  get #slowMs(): number {
    return 1.5 * this.#stallMs
  }

  get #pingIntervalMs(): number {
    return this.#stallMs / 4
  }

  #countStalls(stalledIds: readonly number[]): void {
    // Without a controller, dead brokers are not fenced, and would count as live ones that do not respond.
    if (!this.reachesController) {
      this.forgetStalls()
      return
    }
    this.#leaderFault = this.#followers.check(CHECK_MS, this.#options.handover.listFollowers())
    const liveIds = this.#listLivePeers()
    const isStalled = liveIds.length >= FAILING_PEERS_MIN && stalledIds.some((id) => liveIds.includes(id))
    this.#unansweredMs = isStalled ? this.#unansweredMs + CHECK_MS : 0
  }

  #doWritesFail(): boolean {
    const { clock, config, partitions } = this.#options
    // A follower repeats a failed write after its backoff, so an older failure has ended.
    const sinceMs = clock.monotonicMs() - 3 * (config.replicaFetchBackoffMs + config.replicaFetchWaitMaxMs)
    for (const { failedWrites, log } of partitions()) {
      if (failedWrites === undefined || failedWrites.lastMs < sinceMs || log.failure !== undefined) continue
      if (failedWrites.lastMs - failedWrites.firstMs >= LOG_FAILURE_MS) return true
    }
    return false
  }

  /**
   * Pings the brokers that may wrongly blame themselves: those at which this broker's work is stalled, for example because
   * its own disk hangs, and fenced brokers that are evidently running. If that does not clear this broker, it pings all.
   */
  #pingPeers(stalledIds: readonly number[]): void {
    const { probes, config } = this.#options
    if (this.#checkCount % Math.ceil(this.#pingIntervalMs / CHECK_MS) !== 0) return
    const fencedIds = [...this.#fetcherIds].filter((id) => this.#isFenced(id))
    this.#fetcherIds.clear()
    const ids = [
      ...(this.#isFenced(config.nodeId) ? [] : [...fencedIds, ...stalledIds]),
      ...(this.#unansweredMs > this.#pingIntervalMs ? this.#listLivePeers() : []),
    ]
    for (const id of new Set(ids)) {
      void probes.ping(id, this.#stallMs).then((isAnswered) => {
        if (isAnswered && !this.#isFenced(id)) this.#unansweredMs = 0
      })
    }
  }

  /** Without any active controller, no broker has newer metadata that fences this one, and so it keeps serving. */
  #askPeer(): void {
    const { image, probes, config } = this.#options
    const { brokers, offset } = image()
    const others = [...brokers.values()].filter(({ id }) => id !== config.nodeId)
    const peer = others[this.#checkCount % others.length]
    if (peer === undefined || this.#fencedOffset > offset) return
    void probes.findFencedOffset(peer.id).then((found = -1) => {
      this.#fencedOffset = Math.max(this.#fencedOffset, found)
    })
  }

  #listLivePeers(): number[] {
    return listLivePeers(this.#options.image(), this.#options.config.nodeId)
  }

  #isFenced(id: number): boolean {
    return this.#options.image().brokers.get(id)?.isFenced === true
  }
}

/** Returns the other brokers that are registered and not fenced. */
export function listLivePeers({ brokers }: MetadataImage, brokerId: number): number[] {
  return [...brokers.values()].filter(({ id, isFenced }) => id !== brokerId && !isFenced).map(({ id }) => id)
}
