import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'
import type { Clock } from '@ottla/platform'
import type { Partition } from '../replica/partition.ts'
import type { FaultKind } from './broker-fault.ts'
import type { Handover } from './handover.ts'
import type { PeerProbes } from './peer-probes.ts'

/** The time between two calls of `detect`. */
export const CHECK_MS = 500
/** A single failed write must not move all of a broker's partitions. */
const LOG_FAILURE_MS = 500
const METADATA_FAILURE_MS = 2_000
/** If only one follower is silent, the fault may just as well be its own. */
const SILENT_FOLLOWERS_MIN = 2

export interface FaultDetectorOptions {
  readonly clock: Clock
  readonly config: BrokerConfig
  readonly image: () => MetadataImage
  readonly partitions: () => Iterable<Partition>
  readonly handover: Pick<Handover, 'countFollowers'>
  readonly probes: Pick<PeerProbes, 'ping' | 'findFencedOffset'>
  /** Whether the cluster commits metadata that this node cannot store. */
  readonly isMetadataFailing: () => boolean
  /** The monotonic time of the controller's last response to a heartbeat. */
  readonly lastHeartbeatMs: () => number
  /** Returns the leaders from which no fetch response has arrived for the given time. */
  readonly quietLeaders: (quietMs: number) => Iterable<number>
}

/** Finds the faults of this broker. It counts time in checks, so that a pause of the process is not taken for one. */
export class FaultDetector {
  readonly #options: FaultDetectorOptions
  /** The brokers that have fetched since the last round of pings. */
  readonly #fetcherIds = new Set<number>()
  /** The time for which followers should have fetched, but none has. */
  #silentMs = 0
  #metadataFailingMs = 0
  /** The offset of metadata in which another broker has seen this one fenced. */
  #fencedOffset = -1
  #checkCount = 0

  constructor(options: FaultDetectorOptions) {
    this.#options = options
  }

  get reachesController(): boolean {
    const { clock, config, lastHeartbeatMs } = this.#options
    return clock.monotonicMs() - lastHeartbeatMs() <= 2 * config.brokerHeartbeatIntervalMs + CHECK_MS
  }

  noteFollowerFetch(brokerId: number): void {
    if (!this.#options.image().brokers.has(brokerId)) return
    this.#silentMs = 0
    this.#fetcherIds.add(brokerId)
  }

  /** Gives the followers their full time again. */
  forgetSilence(): void {
    this.#silentMs = 0
  }

  /** Returns the most serious fault. A broker that has stepped aside leads nothing, so only a ping ends its silence. */
  detect(isAside: boolean): FaultKind | undefined {
    const { image, isMetadataFailing } = this.#options
    this.#checkCount += 1
    this.#metadataFailingMs = isMetadataFailing() ? this.#metadataFailingMs + CHECK_MS : 0
    if (!isAside) this.#countSilence()
    if (this.reachesController) this.#pingPeers()
    else this.#askPeer()
    if (this.#metadataFailingMs >= METADATA_FAILURE_MS) return 'metadata-storage'
    if (this.#fencedOffset > image().offset) return 'cut-off'
    if (this.#silentMs > this.#silenceMaxMs) return 'unreachable'
    return this.#doWritesFail() ? 'writes-fail' : undefined
  }

  /** Long enough for the controller to fence dead followers, and if possible so short that live ones are still in sync. */
  get #silenceMaxMs(): number {
    const { config } = this.#options
    const fencingMs = config.brokerSessionTimeoutMs + 2 * config.brokerHeartbeatIntervalMs
    return Math.max(config.replicaLagTimeMaxMs / 2, fencingMs) + config.replicaFetchWaitMaxMs
  }

  #countSilence(): void {
    const { config, handover } = this.#options
    // Idle followers are silent while their fetches wait, which is no reason to visit all partitions.
    const isUsual = this.#silentMs <= config.replicaFetchWaitMaxMs
    const isCounted = isUsual || (this.reachesController && handover.countFollowers() >= SILENT_FOLLOWERS_MIN)
    this.#silentMs = isCounted ? this.#silentMs + CHECK_MS : 0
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
   * Pings the brokers that may wrongly believe that they are unreachable: leaders from which this broker fetches nothing,
   * for example because its own disk hangs, and fenced brokers that are evidently running.
   */
  #pingPeers(): void {
    const { image, probes, quietLeaders, config } = this.#options
    const intervalMs = this.#silenceMaxMs / 4
    if (this.#checkCount % Math.ceil(intervalMs / CHECK_MS) !== 0) return
    const isFenced = (id: number) => image().brokers.get(id)?.isFenced === true
    const fenced = [...this.#fetcherIds].filter(isFenced)
    this.#fetcherIds.clear()
    if (isFenced(config.nodeId)) return
    for (const id of [...fenced, ...quietLeaders(intervalMs)]) void probes.ping(id)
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
}
