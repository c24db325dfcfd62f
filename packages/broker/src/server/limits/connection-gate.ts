import { ACCOUNT_LIMITS, WindowedRate, type Windows } from '@ottla/metadata/quota'
import { type Clock, type Endpoint, type Metrics, maxOf, RecentMap, type Timer } from '@ottla/platform'
import { lazyMap } from '../../instruments/lazy-map.ts'
import { listenerMetrics } from '../../instruments/request-metrics.ts'
import { ConnectionRate } from './connection-rate.ts'

/** The limits on new connections per second. They are read for each connection, because they are dynamic. */
export interface CreationRates {
  readonly windows: Windows
  /** `max.connection.creation.rate` */
  total(): number
  /** Whether the connections of a listener count towards `total`. */
  isInTotal(listenerName: string): boolean
  ofListener(listenerName: string): number
  /** The `connection_creation_rate` quota of an address. */
  ofAddress(host: string): number | undefined
}

export interface GatedConnection {
  readonly listenerName: string
  readonly remote: Endpoint
  hold(): void
  letIn(): void
  close(reason: string): void
}

/** The longest interval between checks of waiting connections, because a rate may have been raised. */
const WAIT_MS_MAX = 1_000

/**
 * Limits the rate of new connections (KIP-612). A connection over the broker or listener rate waits in a queue. A
 * connection over its address's rate is closed after a delay that slows the client down.
 */
export class ConnectionGate {
  readonly #rates: CreationRates
  readonly #clock: Clock
  readonly #total: ConnectionRate
  readonly #ofListener
  readonly #ofAddress = new RecentMap<WindowedRate>(ACCOUNT_LIMITS)
  readonly #closing = new Map<GatedConnection, Timer>()

  constructor(rates: CreationRates, { clock, metrics }: { readonly clock: Clock; readonly metrics: Metrics }) {
    const burstSeconds = Math.max(1, ((rates.windows.count - 1) * rates.windows.sizeMs) / 1_000)
    this.#rates = rates
    this.#clock = clock
    this.#total = new ConnectionRate(() => rates.total(), burstSeconds)
    this.#ofListener = lazyMap((listener: string) => ({
      rate: new ConnectionRate(() => rates.ofListener(listener), burstSeconds),
      /** Waiting connections with their arrival times, oldest first. */
      waiting: new Map<GatedConnection, number>(),
      timer: undefined as Timer | undefined,
      created: metrics.counter(listenerMetrics.created, { listener }),
      closed: metrics.counter(listenerMetrics.closed, { listener }),
      throttleMs: metrics.histogram(listenerMetrics.acceptThrottleMs, { listener }),
      addressThrottleMs: metrics.histogram(listenerMetrics.addressThrottleMs, { listener }),
    }))
  }

  enter(connection: GatedConnection): void {
    const { listenerName } = connection
    const listener = this.#ofListener(listenerName)
    listener.created.add(1)
    if (!this.#admitAddress(connection)) return
    if (listener.waiting.size === 0 && this.#takeTurn(listenerName) === 0) return
    connection.hold()
    listener.waiting.set(connection, this.#clock.monotonicMs())
    if (listener.timer === undefined) this.#letIn(listenerName)
  }

  /** Called when a connection has closed. */
  leave(connection: GatedConnection): void {
    const listener = this.#ofListener(connection.listenerName)
    listener.closed.add(1)
    listener.waiting.delete(connection)
    this.#closing.get(connection)?.cancel()
    this.#closing.delete(connection)
    if (listener.waiting.size > 0) return
    listener.timer?.cancel()
    listener.timer = undefined
  }

  #admitAddress(connection: GatedConnection): boolean {
    const { host } = connection.remote
    const limit = this.#rates.ofAddress(host)
    if (limit === undefined) return true
    const { windows } = this.#rates
    const nowMs = this.#clock.monotonicMs()
    const rate = this.#ofAddress.get(host, nowMs) ?? this.#ofAddress.set(host, new WindowedRate(windows), nowMs)
    const throttleMs = Math.min(windows.sizeMs, rate.throttleMs(limit, nowMs, 1))
    if (throttleMs === 0) {
      rate.record(1, nowMs)
      return true
    }
    const close = () => connection.close(`the address is over its connection_creation_rate of ${limit} a second`)
    connection.hold()
    this.#closing.set(connection, this.#clock.setTimer(throttleMs, close))
    this.#ofListener(connection.listenerName).addressThrottleMs.record(throttleMs)
    return false
  }

  /** Counts a connection and returns 0 if the rates allow it. Otherwise returns the time to wait, in milliseconds. */
  #takeTurn(listenerName: string): number {
    const nowMs = this.#clock.monotonicMs()
    const rates = [this.#ofListener(listenerName).rate]
    if (this.#rates.isInTotal(listenerName)) rates.push(this.#total)
    const waitMs = maxOf(rates.map((rate) => rate.waitMs(nowMs)))
    if (waitMs === 0) for (const rate of rates) rate.take(nowMs)
    return Math.ceil(waitMs)
  }

  #letIn(listenerName: string): void {
    const listener = this.#ofListener(listenerName)
    listener.timer = undefined
    for (const [connection, sinceMs] of listener.waiting) {
      const waitMs = this.#takeTurn(listenerName)
      if (waitMs > 0) {
        listener.timer = this.#clock.setTimer(Math.min(waitMs, WAIT_MS_MAX), () => this.#letIn(listenerName))
        return
      }
      listener.waiting.delete(connection)
      listener.throttleMs.record(this.#clock.monotonicMs() - sinceMs)
      connection.letIn()
    }
  }
}
