import type { BrokerImage, MetadataImage } from '@ottla/metadata'

interface Session {
  readonly epoch: number
  lastContactMs: number
  metadataOffset: number
  controlledShutdownOffset: number | undefined
}

/**
 * Tracks the last heartbeat of each broker. This state is only in the active controller's memory and is lost on
 * failover. The session of an unfenced broker without a heartbeat starts when the controller became active.
 *
 * The session of the broker in the controller's own process never expires. That broker cannot be down while the
 * controller runs, and a process that was paused would otherwise fence itself when it resumes.
 */
export class BrokerSessions {
  readonly #ownBrokerId: number
  readonly #timeoutMs: number
  readonly #startMs: number
  readonly #sessions = new Map<number, Session>()

  constructor(options: { ownBrokerId: number; timeoutMs: number; startMs: number }) {
    this.#ownBrokerId = options.ownBrokerId
    this.#timeoutMs = options.timeoutMs
    this.#startMs = options.startMs
  }

  recordHeartbeat(broker: { id: number; epoch: number }, metadataOffset: number, nowMs: number): void {
    const session = this.#sessions.get(broker.id)
    if (session !== undefined && session.epoch === broker.epoch) {
      session.lastContactMs = nowMs
      session.metadataOffset = metadataOffset
      return
    }
    this.#sessions.set(broker.id, {
      epoch: broker.epoch,
      lastContactMs: nowMs,
      metadataOffset,
      controlledShutdownOffset: undefined,
    })
  }

  beganControlledShutdown(brokerId: number, offset: number): void {
    const session = this.#sessions.get(brokerId)
    if (session !== undefined) session.controlledShutdownOffset = offset
  }

  controlledShutdownOffset(brokerId: number): number | undefined {
    return this.#sessions.get(brokerId)?.controlledShutdownOffset
  }

  /** Returns the lowest metadata offset reported by the unfenced brokers other than `exceptBrokerId`. */
  lowestActiveOffset(image: MetadataImage, exceptBrokerId: number): number {
    let lowest = Number.POSITIVE_INFINITY
    for (const broker of image.brokers.values()) {
      if (broker.isFenced || broker.id === exceptBrokerId) continue
      lowest = Math.min(lowest, this.#sessions.get(broker.id)?.metadataOffset ?? -1)
    }
    return lowest
  }

  /** Whether another process holds a live session for this broker id. */
  isAlive(broker: BrokerImage, nowMs: number): boolean {
    return broker.id !== this.#ownBrokerId && this.isRunning(broker, nowMs)
  }

  isRunning(broker: BrokerImage, nowMs: number): boolean {
    return broker.id === this.#ownBrokerId || (!broker.isFenced && !this.#isSilent(broker, nowMs))
  }

  /** Returns the unfenced brokers whose sessions have expired. */
  silent(image: MetadataImage, nowMs: number): BrokerImage[] {
    return [...image.brokers.values()].filter(
      (broker) => broker.id !== this.#ownBrokerId && !broker.isFenced && this.#isSilent(broker, nowMs),
    )
  }

  /**
   * Returns the time until the next session expires if no heartbeat arrives, or infinity if there is no live session.
   */
  untilNextEndMs(image: MetadataImage, nowMs: number): number {
    let leftMs = Number.POSITIVE_INFINITY
    for (const broker of image.brokers.values()) {
      if (this.isAlive(broker, nowMs)) leftMs = Math.min(leftMs, this.#timeoutMs - this.silentMs(broker, nowMs) + 1)
    }
    return leftMs
  }

  /** Returns the time since the broker's last heartbeat. */
  silentMs(broker: BrokerImage, nowMs: number): number {
    const session = this.#sessions.get(broker.id)
    const lastContactMs = session?.epoch === broker.epoch ? session.lastContactMs : this.#startMs
    return nowMs - lastContactMs
  }

  #isSilent(broker: BrokerImage, nowMs: number): boolean {
    return this.silentMs(broker, nowMs) > this.#timeoutMs
  }
}
