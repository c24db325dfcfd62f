import { backoffAfter, endsWithin, maxOf, type Timer } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import type { Cluster } from '../cluster.ts'
import type { RecordDecoder } from '../consumer/records/record-decoder.ts'
import { isRetriableError } from '../errors.ts'
import type { HandlerWatch } from '../user-code/handler-watch.ts'
import type { AcknowledgementOutcome } from './acknowledgements.ts'
import type { Delivery, SharePartition } from './delivery.ts'
import { IgnoredOptions } from './ignored-options.ts'
import { type Acquired, readAcquired } from './read-acquired.ts'
import type { RetryPolicy } from './retry-policy.ts'
import { AGE_INTERVAL_MS, type Demand, ShareSession } from './share-session.ts'
import type { ShareConfig } from './share-settings.ts'

/** A broker whose response is this late no longer keeps the consumer from fetching from the others. */
const TURN_MARGIN_MS = 1_000
/** How long a record may wait for a slot of `run` before it is handed back, with and without prefetching. */
const PREFETCHED_WAIT_MS = 1_000
const SURPLUS_WAIT_MS = 50

/** What the fetcher needs to know of an active `run`. */
export interface FetchingRun {
  /** Returns how many more records it can start now, or `undefined` if it takes them ahead. */
  countFree(): number | undefined
}

/** An assignment as the coordinator sends it. */
export type AssignedTopics = readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[]

export interface ShareFetcherOptions {
  readonly cluster: Cluster
  readonly config: ShareConfig
  readonly memberId: string
  readonly watch: HandlerWatch
  readonly retryPolicy: RetryPolicy
  readonly topics: () => readonly string[]
  readonly decoderOf: (topic: string) => RecordDecoder<unknown, unknown>
  readonly onData: () => void
  readonly onOutcome: (outcome: AcknowledgementOutcome) => void
  readonly onProgress: () => void
  readonly isParked: () => boolean
  readonly isWaiting: () => boolean
  readonly onLost: () => void
  readonly onFailed: (error: unknown) => void
}

/**
 * Acquires records from the leaders of the assigned partitions. It does not prefetch, because a buffered record stays
 * locked while an idle member could be processing it.
 */
export class ShareFetcher {
  /** The assigned partitions whose topics are known by name. */
  partitions: readonly SharePartition[] = []
  fetchedBytes = 0
  readonly #options: ShareFetcherOptions
  readonly #sessions = new Map<number, ShareSession>()
  readonly #ready: Delivery[] = []
  readonly #decoding = new Set<Delivery>()
  readonly #ignoredOptions: IgnoredOptions
  readonly #stopListening: () => void
  #assigned: AssignedTopics = []
  #isWanted = false
  #run: FetchingRun | undefined
  #ageTimer: Timer | undefined
  #surplusTimer: Timer | undefined
  #isTurnTaken = false
  #isHandingOver = false
  #turnsWithoutRecords = 0
  #lookup: Timer | undefined
  #lookupCount = 0

  constructor(options: ShareFetcherOptions) {
    this.#options = options
    this.#ignoredOptions = new IgnoredOptions(options.cluster, options.config.groupId)
    this.#stopListening = options.cluster.onMetadata(() => this.#route())
  }

  assign(assigned: AssignedTopics): void {
    this.#assigned = this.#isHandingOver ? [] : assigned
    this.#route()
  }

  /**
   * Returns the oldest `Delivery` (the records that one ShareFetch acquired from a partition) that is still locked and
   * has records that the application has not received. Throws if a decoding failure is pending.
   */
  next(nowMs: number): Delivery | undefined {
    for (let first = this.#ready[0]; first !== undefined; first = this.#ready[0]) {
      if (first.handedCount < first.records.length && first.lossAt(nowMs) === undefined) return first
      this.#ready.shift()
      if (first.failure !== undefined) throw first.failure.error
    }
    return undefined
  }

  beginRun(run: FetchingRun): void {
    this.#run = run
    this.#askForAgesLater()
  }

  endRun(): void {
    this.#run = undefined
    this.#ageTimer?.cancel()
    this.#handBackSurplus(Number.POSITIVE_INFINITY)
  }

  get hasDeadLetterTopic(): boolean {
    return [...this.#decoding].some(({ rules }) => rules?.hasDeadLetterTopic === true)
  }

  /** How long the oldest record that no member has acquired has been due, if a broker has reported that. */
  get oldestDueAgeMs(): number | undefined {
    const ages = [...this.#sessions.values()].flatMap(({ oldestDueAgeMs }) => oldestDueAgeMs ?? [])
    return ages.length === 0 ? undefined : maxOf(ages)
  }

  /** Sets whether the application is waiting for records. */
  want(isWanted: boolean): void {
    this.#isWanted = isWanted
    if (isWanted) for (const session of this.#sessions.values()) session.pump()
  }

  /** Resolves when every acknowledgement made so far has its outcome. */
  async flush(): Promise<void> {
    await Promise.all([...this.#sessions.values()].map((session) => session.flush()))
  }

  /** The error of a broker from which fetches have been failing for several seconds. */
  get lastingFailure(): unknown {
    return [...this.#sessions.values()].find((session) => session.lastingFailure !== undefined)?.lastingFailure
  }

  /** Stops fetching for good, and releases the records that the application has not received. It can still acknowledge the others. */
  handOver(): void {
    this.#isHandingOver = true
    this.#handBackAll()
    this.assign([])
  }

  /** Drops the assignment and closes the sessions. A later assignment opens new ones. */
  async end(): Promise<void> {
    // Closing a session releases its records too, but counts their delivery.
    this.#handBackAll()
    this.assign([])
    await Promise.all([...this.#sessions.values()].map((session) => session.end()))
  }

  close(): void {
    this.#stopListening()
    this.assign([])
    this.#ready.length = 0
    for (const timer of [this.#lookup, this.#ageTimer, this.#surplusTimer]) timer?.cancel()
    this.#options.cluster.closeConnections(this.#purpose)
  }

  get #purpose() {
    return `fetch:${this.#options.memberId}` as const
  }

  #handBackAll(): void {
    for (const delivery of [...this.#ready, ...this.#decoding]) delivery.handBackRest()
  }

  /** Lets other members have the records that have waited too long, unless the broker would count that as a delivery. */
  #handBackSurplus(readyBeforeMs: number): void {
    for (const delivery of this.#ready) {
      if (delivery.rules?.takesBack && delivery.readyMs <= readyBeforeMs) delivery.handBackRest()
    }
  }

  #watchSurplus(): void {
    if (this.#run === undefined || this.#surplusTimer !== undefined) return
    const oldest = this.#ready.find(
      ({ rules, handedCount, records }) => rules?.takesBack && handedCount < records.length,
    )
    if (oldest === undefined) return
    const { clock } = this.#options.cluster
    const { readyMs } = oldest
    const waitMs = this.#run.countFree() === undefined ? PREFETCHED_WAIT_MS : SURPLUS_WAIT_MS
    this.#surplusTimer = clock.setTimer(Math.max(0, readyMs + waitMs - clock.monotonicMs()), () => {
      this.#surplusTimer = undefined
      if (this.#run !== undefined) this.#handBackSurplus(readyMs)
      this.#watchSurplus()
    })
  }

  #askForAgesLater(): void {
    this.#ageTimer = this.#options.cluster.clock.setTimer(AGE_INTERVAL_MS / 5, () => {
      this.#askForAgesLater()
      if (this.#options.cluster.metrics.isMeasuring) for (const session of this.#sessions.values()) session.pump()
    })
  }

  /** Assigns each session the partitions that its broker leads. */
  #route(): void {
    const { metadata } = this.#options.cluster
    this.partitions = this.#assigned.flatMap(({ topicId, partitions }) => {
      const topic = metadata.topicById(topicId)?.name
      return topic === undefined ? [] : partitions.map((partition) => ({ topic, topicId, partition }))
    })
    const led = new Map<number, SharePartition[]>([...this.#sessions.keys()].map((nodeId) => [nodeId, []]))
    let missingCount = this.#assigned.reduce((sum, { partitions }) => sum + partitions.length, 0)
    for (const one of this.partitions) {
      const leader = metadata.partition(one.topic, one.partition)?.leader ?? -1
      if (leader < 0) continue
      if (!led.has(leader)) led.set(leader, [])
      led.get(leader)!.push(one)
      missingCount -= 1
    }
    for (const [nodeId, partitions] of led) this.#sessionWith(nodeId).assign(partitions)
    if (missingCount > 0) this.#lookUp()
    else this.#lookupCount = 0
  }

  #lookUp(): void {
    const { cluster, topics, onFailed } = this.#options
    if (this.#lookup !== undefined || this.#assigned.length === 0) return
    const delayMs = this.#lookupCount === 0 ? 0 : backoffAfter(this.#lookupCount, { random: cluster.random })
    this.#lookupCount += 1
    this.#lookup = cluster.clock.setTimer(delayMs, async () => {
      try {
        await cluster.refresh({ topics: topics() })
      } catch (error) {
        if (cluster.isClosed) return
        if (!isRetriableError(error)) onFailed(error)
      }
      this.#lookup = undefined
      this.#route()
    })
  }

  #sessionWith(nodeId: number): ShareSession {
    const session =
      this.#sessions.get(nodeId) ??
      new ShareSession(nodeId, {
        ...this.#options,
        purpose: this.#purpose,
        isWanted: () => this.#isWanted && this.#decoding.size === 0 && !this.#isTurnTaken,
        wantsAge: () => this.#run !== undefined && this.#options.cluster.metrics.isMeasuring,
        runFetch: (fetch) => this.#runFetch(nodeId, fetch),
        onAcquired: (delivery, acquired) => void this.#decode(delivery, acquired),
        onStale: () => this.#lookUp(),
      })
    this.#sessions.set(nodeId, session)
    return session
  }

  /** If the number of records is limited, the brokers take turns, because each of them would lock that many. */
  async #runFetch(nodeId: number, fetch: (demand: Demand) => Promise<void>): Promise<void> {
    const { cluster, config } = this.#options
    const { size } = this.#sessions
    const freeCount = this.#run?.countFree()
    const isLimited = config.shareAcquireMode === 'record_limit' || freeCount !== undefined
    // Once all brokers are empty, a run waits on all of them at once, and hands back what it cannot start.
    const waitsOnAll =
      freeCount !== undefined && this.#turnsWithoutRecords >= size && this.#sessionWith(nodeId).rules?.takesBack
    if (!isLimited || size === 1 || waitsOnAll) return fetch({ waitMs: config.fetchMaxWaitMs, freeCount })
    // An idle broker must not delay the records of the others, so none waits until all have been found empty.
    const waitMs = this.#turnsWithoutRecords++ < size ? 0 : Math.ceil(config.fetchMaxWaitMs / size)
    this.#isTurnTaken = true
    const fetching = fetch({ waitMs, freeCount })
    await endsWithin(cluster.clock, waitMs + TURN_MARGIN_MS, fetching)
    this.#isTurnTaken = false
    // The sessions get their turns in the order of the map.
    const session = this.#sessionWith(nodeId)
    this.#sessions.delete(nodeId)
    this.#sessions.set(nodeId, session)
    this.want(this.#isWanted)
    await fetching
  }

  async #decode(delivery: Delivery, acquired: Acquired): Promise<void> {
    const { cluster, config, decoderOf, onData, watch } = this.#options
    const decoder = decoderOf(delivery.partition.topic)
    this.fetchedBytes += acquired.bytes.length
    this.#turnsWithoutRecords = 0
    if (this.#isHandingOver) {
      for (const { firstOffset, lastOffset } of acquired.ranges) delivery.handBackOffsets(firstOffset, lastOffset)
      delivery.endDecoding()
      return
    }
    this.#decoding.add(delivery)
    await readAcquired(delivery, acquired, {
      decoder,
      isCrcChecked: config.checkCrcs,
      codecs: cluster.codecs,
      cluster,
      watch,
    })
    this.#decoding.delete(delivery)
    this.#isWanted = false
    this.#ignoredOptions.check(delivery)
    delivery.readyMs = cluster.clock.monotonicMs()
    this.#ready.push(delivery)
    this.#watchSurplus()
    onData()
  }
}
