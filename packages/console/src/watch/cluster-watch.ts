import type { Client } from '@ottla/client'
import { pingBroker } from '@ottla/operations'
import type { Timer } from '@ottla/platform'
import { type History, NO_VALUE } from '@ottla/platform/history'
import { BrokerProbe, type SilentBroker } from './broker-probe.ts'
import { LinkLags } from './link-lags.ts'
import { RecordAges } from './record-ages.ts'
import { largestOf, type Sample, sumOf, sumRates } from './sample.ts'
import { takeSample } from './take-sample.ts'

export interface WatchOptions {
  readonly client: Client
  readonly history: History
  /** The interval between snapshots of the cluster while the console is open in a browser. */
  readonly everyMs: number
  /** Whether to keep taking cluster snapshots for the chart history while no browser has the console open. */
  readonly isAlwaysOn: boolean
}

const UNWATCHED_EVERY_MS = 15_000
const PAUSE_MAX_MS = 60_000
/**
 * The pause between samples, as a multiple of the time that the last sample took. A large cluster is thus sampled less
 * often, and sampling takes at most a tenth of the time.
 */
const PAUSE_PER_WORK = 9
/** The maximum age of a sample that is served without waiting for a new one. */
const USABLE_MS = 120_000
/** A sample is overdue when it takes this much longer than the previous one. */
const OVERDUE_MS = 10_000

/**
 * Periodically takes a snapshot (`Sample`) of the cluster with one user's credentials. The console serves requests from
 * the latest snapshot, so they do not wait for the brokers.
 */
export class ClusterWatch {
  readonly history: History
  /** The error of the last attempt, or `undefined` if it succeeded. */
  failure: Error | undefined
  latest: Sample | undefined
  readonly links: LinkLags
  readonly #options: WatchOptions
  readonly #ages: RecordAges
  readonly #probe: BrokerProbe
  readonly #listeners = new Set<() => void>()
  #sampling: Promise<void> | undefined
  /** When the attempt in flight started, on the monotonic clock. */
  #startedMs: number | undefined
  #timer: Timer | undefined
  /** How long the last sample took. */
  #workMs = 0
  /** Whether a broker has been silent during the current or last attempt. */
  #wasStalled = false
  #isStopped = false

  constructor(options: WatchOptions) {
    this.#options = options
    this.history = options.history
    this.links = new LinkLags(options.client)
    this.#ages = new RecordAges(options.client)
    this.#probe = new BrokerProbe({
      clock: options.client.clock,
      listBrokers: () => (this.latest?.brokers ?? []).filter(({ isFenced }) => !isFenced).map(({ id }) => id),
      ping: (id) => pingBroker(options.client, id),
      onChange: () => {
        this.#wasStalled = true
        this.#notify()
      },
    })
    if (options.isAlwaysOn) void this.#sample()
  }

  /** The brokers that have stopped responding. They are probed while there is a listener, and briefly after it. */
  get silentBrokers(): readonly SilentBroker[] {
    return this.#probe.silent
  }

  /** The time until the next sample is overdue. It is negative if the sample is overdue already. */
  get overdueInMs(): number {
    const { clock } = this.#options.client
    const startsInMs = this.#startedMs === undefined ? this.#pauseMs() : this.#startedMs - clock.monotonicMs()
    return startsInMs + this.#workMs + OVERDUE_MS
  }

  /** Whether `current` resolves without waiting for a new sample. */
  get isCurrent(): boolean {
    return this.latest !== undefined && (this.failure !== undefined || this.#ageMs() <= USABLE_MS)
  }

  /** Returns the latest sample, even while the cluster is unreachable. Throws if there has never been one. */
  async current(): Promise<Sample> {
    if (!this.isCurrent) await this.#sample()
    if (this.latest === undefined) throw this.failure
    return this.latest
  }

  /**
   * Resolves with a cluster snapshot that was started after this call, so that it includes any change made before the
   * call.
   */
  async refresh(): Promise<Sample> {
    await this.#sampling
    await this.#sample()
    return this.current()
  }

  /**
   * Calls `listener` after each sampling attempt, and when `silentBrokers` changes. Returns a function that
   * unsubscribes.
   */
  listen(listener: () => void): () => void {
    this.#listeners.add(listener)
    if (this.#listeners.size === 1) this.#schedule(Math.max(0, this.#pauseMs() - this.#ageMs()))
    if (!this.#isStopped) this.#probe.start()
    return () => {
      this.#listeners.delete(listener)
      if (this.#listeners.size === 0) this.#probe.stopSoon()
    }
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
    this.#probe.stop()
  }

  #notify(): void {
    for (const listener of this.#listeners) listener()
  }

  #ageMs(): number {
    return this.#options.client.clock.now() - (this.latest?.atMs ?? 0)
  }

  #sample(): Promise<void> {
    this.#sampling ??= this.#attempt().finally(() => {
      this.#sampling = undefined
    })
    return this.#sampling
  }

  async #attempt(): Promise<void> {
    const { client, isAlwaysOn } = this.#options
    const startMs = client.clock.monotonicMs()
    this.#startedMs = startMs
    this.#wasStalled = this.silentBrokers.length > 0
    void this.links.measure()
    try {
      this.latest = await takeSample(client, this.#ages, this.latest)
      this.failure = undefined
      await this.history.add(
        this.latest.clusterId,
        Math.floor(this.latest.atMs / 1000),
        figuresOf(this.latest, this.links),
      )
    } catch (error) {
      this.failure = error as Error
    }
    this.#startedMs = undefined
    // Time spent waiting for an unreachable broker does not count as sampling work.
    const isWhole = this.failure === undefined && this.latest?.gaps.length === 0 && !this.#wasStalled
    this.#workMs = isWhole ? client.clock.monotonicMs() - startMs : 0
    this.#notify()
    if (this.#listeners.size > 0 || isAlwaysOn) this.#schedule(this.#pauseMs())
  }

  #pauseMs(): number {
    const leastMs = this.#listeners.size > 0 ? this.#options.everyMs : UNWATCHED_EVERY_MS
    return Math.max(leastMs, Math.min(this.#workMs * PAUSE_PER_WORK, PAUSE_MAX_MS))
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel()
    if (!this.#isStopped) this.#timer = this.#options.client.clock.setTimer(delayMs, () => void this.#sample())
  }
}

/**
 * Yields the values that a cluster snapshot adds to the chart history: each topic's produce rate and size, each
 * group's lag in records and in seconds, and each link's lag.
 */
function* figuresOf({ topics, groups }: Sample, links: LinkLags): Generator<[string, number, number]> {
  const own = [...topics.values()].filter(({ isInternal }) => !isInternal)
  yield ['topics', sumRates(own) ?? NO_VALUE, sumOf(own, ({ bytes }) => bytes)]
  const lag = sumOf(groups.values(), (one) => one.lag)
  const isUnknown = lag === 0 && [...groups.values()].some(({ isLagPartial }) => isLagPartial)
  yield isUnknown
    ? ['groups', NO_VALUE, NO_VALUE]
    : ['groups', lag, largestOf(groups.values(), (one) => one.lagSeconds)]
  for (const { name, rate = NO_VALUE, bytes = 0 } of topics.values()) yield [`topic:${name}`, rate, bytes]
  for (const [name, lag] of links.latest) yield [`link:${name}`, lag, NO_VALUE]
  for (const { id, lag, lagSeconds, isLagPartial } of groups.values())
    yield isLagPartial && lag === 0 ? [`group:${id}`, NO_VALUE, NO_VALUE] : [`group:${id}`, lag, lagSeconds]
}
