import { backoffAfter } from '@ottla/platform'
import type { Peer } from './effects.ts'
import type { Request } from './messages.ts'

/** One request and its answer. A peer gets one at a time. */
export interface Exchange {
  readonly number: number
  readonly peer: Peer
  readonly request: Request
}

interface PeerState {
  /** The request that is on its way. */
  exchange: Exchange | undefined
  /** When it is given up, or when a peer that has failed is asked again. */
  untilMs: number
  /** In a row. */
  failureCount: number
}

export interface ExchangeLimits {
  readonly requestTimeoutMs: number
  readonly retryBackoffMs: number
}

/** A peer that fails again and again, or has nothing to say, is asked this often. */
const BACKOFF_MAX_MS = 500

/** Who was asked what, and who has to be left alone for a while. */
export class Exchanges {
  readonly #limits: ExchangeLimits
  readonly #peers = new Map<string, PeerState>()
  #lastNumber = 0

  constructor(limits: ExchangeLimits) {
    this.#limits = limits
  }

  /** When this peer can be asked; not after `nowMs` where it can be asked now. */
  readyMs(peer: Peer): number {
    return this.#peers.get(keyOf(peer))?.untilMs ?? Number.NEGATIVE_INFINITY
  }

  /** Whether the last request to this peer has failed, or is unanswered for too long. */
  hasFailed(peer: Peer, nowMs: number): boolean {
    const state = this.#peers.get(keyOf(peer))
    if (state === undefined) return false
    return state.exchange === undefined ? state.failureCount > 0 : state.untilMs <= nowMs
  }

  /** When the last of the answers that are still awaited is given up; `undefined` where none is. */
  awaitedUntilMs(nowMs: number): number | undefined {
    let lastMs: number | undefined
    for (const { exchange, untilMs } of this.#peers.values()) {
      if (exchange !== undefined && untilMs > nowMs) lastMs = Math.max(lastMs ?? untilMs, untilMs)
    }
    return lastMs
  }

  begin(peer: Peer, request: Request, nowMs: number): Exchange {
    this.#lastNumber += 1
    const exchange = { number: this.#lastNumber, peer, request }
    const failureCount = this.#peers.get(keyOf(peer))?.failureCount ?? 0
    this.#peers.set(keyOf(peer), { exchange, untilMs: nowMs + this.#limits.requestTimeoutMs, failureCount })
    return exchange
  }

  /** What this number was about; `undefined` where the answer is not awaited any more. */
  find(number: number): Exchange | undefined {
    return this.#stateOf(number)?.exchange
  }

  succeed(number: number): void {
    const exchange = this.find(number)
    if (exchange !== undefined) this.#peers.delete(keyOf(exchange.peer))
  }

  /** It has come to nothing, or to nothing new: the peer is left alone for a while, each time for longer. */
  fail(number: number, nowMs: number): void {
    const state = this.#stateOf(number)
    if (state === undefined) return
    state.exchange = undefined
    state.failureCount += 1
    const backoff = { backoffMs: this.#limits.retryBackoffMs, backoffMaxMs: BACKOFF_MAX_MS }
    state.untilMs = nowMs + backoffAfter(state.failureCount, backoff)
  }

  /** No answer is awaited any more, and every peer can be asked. */
  clear(): void {
    this.#peers.clear()
  }

  #stateOf(number: number): PeerState | undefined {
    for (const state of this.#peers.values()) if (state.exchange?.number === number) return state
    return undefined
  }
}

function keyOf({ host, port }: Peer): string {
  return `${host}:${port}`
}
