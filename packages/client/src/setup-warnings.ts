import type { Clock, Logger, Timer } from '@ottla/platform'
import type { MetadataSnapshot } from './metadata-snapshot.ts'

interface WatchedCluster {
  readonly clock: Clock
  readonly logger: Logger | undefined
  refresh(options: { readonly topics: readonly string[] }): Promise<MetadataSnapshot>
}

/** Long enough for a topic that is being created, or a broker that is starting. */
const PATIENCE_MS = 3_000

/** Warns of the two mistakes for which a client would otherwise wait in silence. */
export class SetupWarnings {
  readonly #cluster: WatchedCluster
  /** The topics that are awaited. An entry stays after its warning, until the topic has appeared. */
  readonly #awaited = new Map<string, Timer>()
  #unreachableSinceMs: number | undefined
  #isAddressSettled = false

  constructor(cluster: WatchedCluster) {
    this.#cluster = cluster
  }

  /** Warns once if the topic is still missing in a few seconds, and somebody still waits for it. */
  awaitTopic(topic: string, isWanted: () => boolean): void {
    const { clock, logger } = this.#cluster
    if (logger === undefined || this.#awaited.has(topic)) return
    const check = async () => {
      const error = isWanted() ? (await this.#cluster.refresh({ topics: [topic] })).errors.get(topic) : undefined
      if (error?.errorName !== 'UNKNOWN_TOPIC_OR_PARTITION') return void this.#awaited.delete(topic)
      logger.warn({ topic }, 'waiting for a topic that does not exist: check its name, or create it')
    }
    const onFailed = (error: unknown) => {
      this.#awaited.delete(topic)
      logger.debug({ topic, error }, 'could not look up a missing topic')
    }
    this.#awaited.set(
      topic,
      clock.setTimer(PATIENCE_MS, () => void check().catch(onFailed)),
    )
  }

  onMetadata(metadata: MetadataSnapshot): void {
    for (const [topic, timer] of this.#awaited) {
      if (metadata.topic(topic) === undefined) continue
      timer.cancel()
      this.#awaited.delete(topic)
    }
  }

  /** Called after each attempt to connect to an address from the metadata. One success shows that they are usable. */
  onAdvertised(address: { readonly host: string; readonly port: number }, isReached: boolean): void {
    if (this.#isAddressSettled) return
    const nowMs = this.#cluster.clock.monotonicMs()
    this.#unreachableSinceMs ??= nowMs
    this.#isAddressSettled = isReached || nowMs - this.#unreachableSinceMs >= PATIENCE_MS
    if (isReached || !this.#isAddressSettled) return
    this.#cluster.logger?.warn(
      { address: `${address.host}:${address.port}` },
      "a bootstrap server has responded, but no broker can be reached at the address that it advertises: check the brokers' advertised.listeners",
    )
  }

  stop(): void {
    for (const timer of this.#awaited.values()) timer.cancel()
  }
}
