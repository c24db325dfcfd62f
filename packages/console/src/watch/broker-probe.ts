import type { Clock, Timer } from '@ottla/platform'

/** A broker that the cluster lists as running, but that does not respond to the console. */
export interface SilentBroker {
  readonly id: number
  /** When the first of its unanswered requests was sent. */
  readonly sinceMs: number
}

export interface ProbeOptions {
  readonly clock: Clock
  /** Returns the ids of the brokers that are expected to respond. */
  readonly listBrokers: () => readonly number[]
  /** Sends a cheap request to a broker, and resolves when it responds. */
  readonly ping: (id: number) => Promise<unknown>
  /** Is called when a broker becomes silent, or stops being silent. */
  readonly onChange: () => void
}

interface Unanswered {
  readonly sinceMs: number
  rounds: number
  isInFlight: boolean
}

const ROUND_MS = 2_000
/**
 * A broker is silent after this many rounds without a response. Rounds are counted instead of time, so that a pause of
 * the console's own process does not make every broker look silent.
 */
const SILENT_ROUNDS = 3
/** The probe runs this many more rounds after `stopSoon`, so that a page that is reloaded still sees a silent broker. */
const LINGER_ROUNDS = 15

/**
 * Detects a frozen or unreachable broker within eight seconds. A snapshot of the cluster cannot do that, because its
 * requests wait for such a broker until they time out.
 */
export class BrokerProbe {
  silent: readonly SilentBroker[] = []
  readonly #options: ProbeOptions
  readonly #unanswered = new Map<number, Unanswered>()
  #timer: Timer | undefined
  #roundsLeft = Number.POSITIVE_INFINITY

  constructor(options: ProbeOptions) {
    this.#options = options
  }

  start(): void {
    this.#roundsLeft = Number.POSITIVE_INFINITY
    if (this.#timer === undefined) this.#runRound()
  }

  /** Stops after half a minute, unless `start` is called before then. */
  stopSoon(): void {
    this.#roundsLeft = LINGER_ROUNDS
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    this.#unanswered.clear()
    this.silent = []
  }

  #runRound(): void {
    if (this.#roundsLeft === 0) {
      this.stop()
      return
    }
    this.#roundsLeft -= 1
    const { clock, listBrokers } = this.#options
    this.#timer = clock.setTimer(ROUND_MS, () => this.#runRound())
    const ids = new Set(listBrokers())
    for (const id of this.#unanswered.keys()) if (!ids.has(id)) this.#unanswered.delete(id)
    for (const id of ids) {
      const state = this.#unanswered.get(id) ?? { sinceMs: clock.now(), rounds: -1, isInFlight: false }
      this.#unanswered.set(id, state)
      state.rounds += 1
      if (!state.isInFlight) this.#ping(id, state)
    }
    this.#report()
  }

  #ping(id: number, state: Unanswered): void {
    state.isInFlight = true
    this.#options.ping(id).then(
      () => {
        this.#unanswered.delete(id)
        this.#report()
      },
      // A failed request counts as no response. The next round sends another.
      () => {
        state.isInFlight = false
      },
    )
  }

  #report(): void {
    const silent = [...this.#unanswered]
      .filter(([, { rounds }]) => rounds >= SILENT_ROUNDS)
      .map(([id, { sinceMs }]) => ({ id, sinceMs }))
      .sort((a, b) => a.id - b.id)
    const isSame =
      silent.length === this.silent.length && silent.every(({ id }, index) => id === this.silent[index]!.id)
    this.silent = silent
    if (!isSame) this.#options.onChange()
  }
}
