import { backoffAfter, type Timer } from '@ottla/platform'
import { asExtension, extensionIn, KafkaError, type Uuid } from '@ottla/protocol'
import { type ShareFetchResponse, shareAcknowledgeApi, shareFetchApi } from '@ottla/protocol/messages'
import { deliveryLimit, deliveryLimitQuery } from '@ottla/protocol/records'
import type { Cluster } from '../cluster.ts'
import type { Connection } from '../connection/connection.ts'
import { ConnectionError } from '../connection/connection-error.ts'
import type { ConnectionPurpose } from '../connection/pool.ts'
import { ClientError, isRetriableError } from '../errors.ts'
import type { NodeEndpoint } from '../metadata-snapshot.ts'
import { type AcknowledgementOutcome, sortedRanges } from './acknowledgements.ts'
import type { Delivery, GroupRules, SharePartition } from './delivery.ts'
import { HeldRecords } from './held-records.ts'
import type { Acquired } from './read-acquired.ts'
import type { RetryPolicy } from './retry-policy.ts'
import { byTopicId, keyOf, type RequestedPartitions, responseError } from './share-requests.ts'
import type { ShareConfig } from './share-settings.ts'

const OPENING_EPOCH = 0
const CLOSING_EPOCH = -1
const EPOCH_MAX = 0x7fff_ffff
/** The first version of both requests with renewals and with `share.acquire.mode`. */
const RENEW_FROM = 2
/**
 * The fetch wait while the application holds records. It is short because acknowledgements queue behind a waiting
 * fetch.
 */
const BUSY_WAIT_MS = 50
/** Added to `maxWaitMs` to get a fetch's request timeout. */
const FETCH_MARGIN_MS = 30_000
/** Kafka's default lock duration, for a broker that does not report it. */
const LOCK_MS = 30_000
/** The number of consecutive failures before a warning, which takes about ten seconds with backoff. */
const WARN_AFTER = 15
/** How often the broker is asked for the age of its oldest due record. */
export const AGE_INTERVAL_MS = 5_000
/** An age that the broker has not confirmed for this long is unknown. */
const AGE_KEPT_MS = 3 * AGE_INTERVAL_MS

const RULES_QUERY = asExtension(deliveryLimitQuery, {})
const AGE_QUERY = asExtension(deliveryLimitQuery, { wantsAge: true })

/** What one fetch asks for. */
export interface Demand {
  /** How long the broker may wait for records. */
  readonly waitMs: number
  /** The most records to acquire, if `run` takes only what it can start. */
  readonly freeCount: number | undefined
}

export interface ShareSessionOptions {
  readonly cluster: Cluster
  readonly config: ShareConfig
  readonly memberId: string
  readonly retryPolicy: RetryPolicy
  readonly purpose: ConnectionPurpose
  /** Whether the application is waiting for records. */
  readonly isWanted: () => boolean
  /** Whether the age of the oldest due record is measured. */
  readonly wantsAge: () => boolean
  /** Calls `fetch` at once. */
  readonly runFetch: (fetch: (demand: Demand) => Promise<void>) => Promise<void>
  readonly onAcquired: (delivery: Delivery, acquired: Acquired) => void
  readonly onOutcome: (outcome: AcknowledgementOutcome) => void
  readonly onProgress: () => void
  readonly isParked: () => boolean
  readonly isWaiting: () => boolean
  readonly onLost: () => void
  /** Called when the partition leaders may have changed. */
  readonly onStale: () => void
  readonly onFailed: (error: unknown) => void
}

interface PartitionAnswer {
  readonly partitionIndex: number
  readonly currentLeader: { readonly leaderId: number; readonly leaderEpoch: number }
}

interface Answer<Partition extends PartitionAnswer> {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly responses: readonly { readonly topicId: Uuid; readonly partitions: readonly Partition[] }[]
  readonly nodeEndpoints: readonly NodeEndpoint[]
}

type FetchedPartition = ShareFetchResponse['responses'][number]['partitions'][number]

/**
 * The share session with one broker. It sends one request at a time, because each carries the next epoch. The broker
 * ties the session to the connection, and releases the session's records when either ends.
 */
export class ShareSession {
  readonly #nodeId: number
  readonly #options: ShareSessionOptions
  readonly #held: HeldRecords
  /** The assigned partitions that this broker leads. */
  #wanted: ReadonlyMap<string, SharePartition> = new Map()
  /** The partitions that the broker has in the session. */
  #known: ReadonlyMap<string, SharePartition> = new Map()
  #rules: GroupRules | undefined
  #ageAskedMs = Number.NEGATIVE_INFINITY
  #age: { readonly ageMs: number; readonly atMs: number } | undefined
  #connection: Connection | undefined
  #epoch = OPENING_EPOCH
  #isBusy = false
  #isAcknowledging = false
  #isEnding = false
  #flushes: (() => void)[] = []
  #failureCount = 0
  #lastError: unknown
  #pause: Timer | undefined

  constructor(nodeId: number, options: ShareSessionOptions) {
    this.#nodeId = nodeId
    this.#options = options
    this.#held = new HeldRecords({ ...options, clock: options.cluster.clock, onDue: () => this.pump() })
  }

  /**
   * Sets the partitions to fetch. Records of other partitions can still be acknowledged, unless their leader has moved.
   */
  assign(partitions: readonly SharePartition[]): void {
    this.#wanted = new Map(partitions.map((partition) => [keyOf(partition), partition]))
    const { metadata } = this.#options.cluster
    const moved = new KafkaError('NOT_LEADER_OR_FOLLOWER', `broker ${this.#nodeId} no longer leads the partition`)
    this.#held.lose(moved, ({ topic, partition }) => {
      const leader = metadata.partition(topic, partition)?.leader ?? -1
      return leader >= 0 && leader !== this.#nodeId
    })
    this.pump()
  }

  /** The last error, if fetches have been failing for several seconds. */
  get lastingFailure(): unknown {
    return this.#wanted.size > 0 && this.#failureCount >= WARN_AFTER ? this.#lastError : undefined
  }

  /** The rules in the broker's last response, unless it is Apache Kafka. */
  get rules(): GroupRules | undefined {
    return this.#rules
  }

  /** How long the oldest available record of this broker's partitions has been due, if that is known. */
  get oldestDueAgeMs(): number | undefined {
    if (this.#wanted.size === 0 || this.#age === undefined) return undefined
    return this.#options.cluster.clock.monotonicMs() - this.#age.atMs < AGE_KEPT_MS ? this.#age.ageMs : undefined
  }

  get #isAgeDue(): boolean {
    if (this.#rules?.takesBack !== true || !this.#options.wantsAge()) return false
    return this.#options.cluster.clock.monotonicMs() - this.#ageAskedMs >= AGE_INTERVAL_MS
  }

  /** Sends any fetches, acknowledgements and renewals that are due. */
  pump(): void {
    if (this.#isBusy) return
    this.#isBusy = true
    void this.#work()
  }

  /** Resolves when every acknowledgement made so far has its outcome. */
  flush(): Promise<void> | undefined {
    if (!this.#held.hasUnsent && !this.#isAcknowledging) return undefined
    return this.#afterAcknowledging()
  }

  /** Sends the last acknowledgements and closes the session, which releases the remaining records. */
  end(): Promise<void> {
    this.#isEnding = true
    this.#wanted = new Map()
    return this.#afterAcknowledging()
  }

  #afterAcknowledging(): Promise<void> {
    return new Promise((resolve) => {
      this.#flushes.push(resolve)
      this.pump()
    })
  }

  async #work(): Promise<void> {
    for (;;) {
      const isFetching =
        this.#wanted.size > 0 && this.#pause === undefined && (this.#options.isWanted() || this.#isAgeDue)
      if (isFetching && this.#flushes.length === 0 && this.#held.fitsFetchOf(this.#wanted)) await this.#fetch()
      else if (isFetching || this.#flushes.length > 0 || this.#held.isDue) await this.#acknowledgeAll()
      // A session without partitions or records only takes one of the broker's limited slots.
      else if (this.#wanted.size === 0 && this.#epoch !== OPENING_EPOCH && !this.#held.isHolding) void this.end()
      else break
    }
    this.#isBusy = false
  }

  async #acknowledgeAll(): Promise<void> {
    const flushes = this.#flushes.splice(0)
    const isEnding = this.#isEnding
    this.#isEnding = false
    this.#isAcknowledging = true
    this.#noticeDisconnect()
    await this.#acknowledge(this.#held.takeAcknowledgements(), isEnding ? 'close' : 'settle')
    if (isEnding) {
      this.#reset(new ClientError('closed', 'the share consumer has left its group and released its records'))
      this.#pause?.cancel()
      this.#pause = undefined
    }
    // Send renewals separately: if the group rejects them, acknowledgements in the same request would fail too.
    await this.#acknowledge(this.#held.takeRenewals(), 'renew')
    this.#isAcknowledging = false
    for (const resolve of flushes) resolve()
  }

  async #acknowledge(requested: RequestedPartitions, aim: 'settle' | 'renew' | 'close'): Promise<void> {
    const connection = this.#connection
    const isOpen = connection !== undefined && this.#epoch !== OPENING_EPOCH
    if (requested.size === 0 && !(aim === 'close' && isOpen)) return
    const { cluster, config, memberId } = this.#options
    const sentMs = cluster.clock.monotonicMs()
    try {
      if (!isOpen) throw new KafkaError('SHARE_SESSION_NOT_FOUND', `the session with broker ${this.#nodeId} has ended`)
      if (aim === 'renew' && connection.versionFor(shareAcknowledgeApi) < RENEW_FROM) {
        this.#rejectRenewals(requested)
        return
      }
      const response = await connection.send(shareAcknowledgeApi, {
        groupId: config.groupId,
        memberId,
        shareSessionEpoch: aim === 'close' ? CLOSING_EPOCH : this.#epoch,
        isRenewAck: aim === 'renew',
        topics: requested.topics,
      })
      const answers = this.#read(response, requested)
      for (const [key, { partition, deliveries }] of requested) {
        const { errorCode = -1, errorMessage = null } = answers.get(key) ?? {}
        const error = errorOf(partition, errorCode, errorMessage)
        for (const delivery of aim === 'renew' ? deliveries : []) {
          if (error === undefined) delivery.lockedMs = sentMs
          else if (!error.retriable) delivery.isRenewable = false
          if (response.acquisitionLockTimeoutMs > 0) delivery.lockDurationMs = response.acquisitionLockTimeoutMs
        }
        this.#report(requested, key, error)
      }
    } catch (error) {
      this.#fail(error, requested)
    }
  }

  #rejectRenewals(requested: RequestedPartitions): void {
    const text = `broker ${this.#nodeId} cannot renew locks, which needs Kafka 4.2 or later`
    for (const [key, { deliveries }] of requested) {
      for (const delivery of deliveries) delivery.isRenewable = false
      this.#report(requested, key, new ClientError('invalid-state', text))
    }
  }

  async #fetch(): Promise<void> {
    const { cluster, purpose } = this.#options
    this.#noticeDisconnect()
    if (this.#connection === undefined) {
      try {
        this.#connection = await cluster.connection(this.#nodeId, purpose)
      } catch (error) {
        this.#fail(error)
      }
      // Let the session decide again which request to send, because the application may have stopped waiting for
      // records while the connection was opening.
      return
    }
    const connection = this.#connection
    // A worker without a free slot still asks for the age, with a fetch of no records.
    if (!this.#options.isWanted()) return this.#sendFetch(connection, { waitMs: 0, freeCount: 0 })
    await this.#options.runFetch((demand) => this.#sendFetch(connection, demand))
  }

  async #sendFetch(connection: Connection, demand: Demand): Promise<void> {
    const requested = this.#held.takeAcknowledgements()
    this.#isAcknowledging = requested.size > 0
    try {
      const request = this.#fetchRequest(connection, requested, demand)
      const timeoutMs = request.maxWaitMs + FETCH_MARGIN_MS
      this.#fetched(await connection.send(shareFetchApi, request, { timeoutMs }), requested)
    } catch (error) {
      this.#fail(error, requested)
    }
    this.#isAcknowledging = false
  }

  /** Builds an incremental request: only changed partitions, and those with acknowledgements. */
  #fetchRequest(connection: Connection, requested: RequestedPartitions, { waitMs, freeCount }: Demand) {
    const { cluster, config, memberId } = this.#options
    const hasModes = connection.versionFor(shareFetchApi) >= RENEW_FROM
    const isLimited = config.shareAcquireMode === 'record_limit'
    if (isLimited && !hasModes) {
      throw new ClientError('invalid-config', 'share.acquire.mode=record_limit needs Kafka 4.2 or later')
    }
    for (const [key, partition] of this.#wanted) if (!this.#known.has(key)) requested.include(partition)
    const forgotten = [...this.#known].flatMap(([key, partition]) => (this.#wanted.has(key) ? [] : [{ partition }]))
    this.#known = this.#wanted
    const maxRecords = Math.min(config.maxPollRecords, freeCount ?? Number.POSITIVE_INFINITY)
    const wantsAge = this.#isAgeDue
    if (wantsAge) this.#ageAskedMs = cluster.clock.monotonicMs()
    return {
      groupId: config.groupId,
      memberId,
      shareSessionEpoch: this.#epoch,
      maxWaitMs: this.#held.isHolding ? Math.min(waitMs, BUSY_WAIT_MS) : waitMs,
      minBytes: config.fetchMinBytes,
      maxBytes: config.fetchMaxBytes,
      maxRecords,
      batchSize: config.maxPollRecords,
      shareAcquireMode: isLimited || (hasModes && freeCount !== undefined) ? 1 : 0,
      topics: requested.topics,
      forgottenTopicsData: byTopicId(forgotten, ({ partition }) => partition.partition),
      unknownTags: wantsAge ? AGE_QUERY : RULES_QUERY,
    }
  }

  #fetched(response: ShareFetchResponse, requested: RequestedPartitions): void {
    const answers = this.#read(response, requested)
    for (const [key, { partition }] of requested) {
      const { acknowledgeErrorCode = -1, acknowledgeErrorMessage = null } = answers.get(key) ?? {}
      this.#report(requested, key, errorOf(partition, acknowledgeErrorCode, acknowledgeErrorMessage))
    }
    const lockMs = response.acquisitionLockTimeoutMs > 0 ? response.acquisitionLockTimeoutMs : LOCK_MS
    this.#rules = extensionIn(deliveryLimit, response)
    const ageMs = this.#rules?.oldestDueAgeMs ?? -1
    if (ageMs >= 0) this.#age = { ageMs, atMs: this.#options.cluster.clock.monotonicMs() }
    let failure: KafkaError | undefined
    let hasRecords = false
    for (const [key, answer] of answers) {
      const partition = this.#known.get(key)
      if (partition === undefined) continue
      failure = this.#take(partition, answer, lockMs) ?? failure
      hasRecords ||= answer.acquiredRecords.length > 0
    }
    // One failing partition must not slow down the others.
    if (failure === undefined || hasRecords) this.#failureCount = 0
    else this.#backOff(failure)
  }

  /** Processes one partition's fetch result, and returns its error if it has one. */
  #take(partition: SharePartition, answer: FetchedPartition, lockMs: number): KafkaError | undefined {
    const { onAcquired, onFailed, onStale } = this.#options
    const error = errorOf(partition, answer.errorCode, answer.errorMessage)
    if (error === undefined && answer.acquiredRecords.length > 0) {
      const bytes = answer.records ?? new Uint8Array(0)
      const delivery = this.#held.hold(partition, lockMs)
      delivery.rules = this.#rules
      onAcquired(delivery, { bytes, ranges: answer.acquiredRecords })
    }
    if (error === undefined) return undefined
    this.#noticeMove(partition, error)
    if (error.retriable || error.errorName === 'UNKNOWN_SERVER_ERROR') onStale()
    else onFailed(error)
    return error
  }

  /** Returns the results by partition and advances the session epoch. Throws a top-level error. */
  #read<Partition extends PartitionAnswer>(
    response: Answer<Partition>,
    requested: RequestedPartitions,
  ): Map<string, Partition> {
    if (response.errorCode !== 0) {
      const subject = `group ${this.#options.config.groupId} at broker ${this.#nodeId}`
      throw responseError(subject, response.errorCode, response.errorMessage)
    }
    this.#epoch = this.#epoch === EPOCH_MAX ? 1 : this.#epoch + 1
    const answers = new Map<string, Partition>()
    for (const { topicId, partitions } of response.responses) {
      for (const answer of partitions) answers.set(keyOf({ topicId, partition: answer.partitionIndex }), answer)
    }
    if (response.nodeEndpoints.length === 0) return answers
    const hints = [...answers].flatMap(([key, { currentLeader }]) => {
      const partition = this.#known.get(key) ?? requested.get(key)?.partition
      return partition === undefined ? [] : [{ ...partition, ...currentLeader }]
    })
    this.#options.cluster.learnLeaders(hints, response.nodeEndpoints)
    return answers
  }

  #report(requested: RequestedPartitions, key: string, error: unknown): void {
    const { partition, ranges } = requested.get(key)!
    if (ranges.length === 0) return
    this.#noticeMove(partition, error)
    const { topic, partition: index } = partition
    this.#options.onOutcome({ topic, partition: index, ranges: sortedRanges(ranges), error })
  }

  /**
   * Drops a partition's records after a leader change. Locks exist only in the leader's memory, so the new leader
   * redelivers them.
   */
  #noticeMove(partition: SharePartition, error: unknown): void {
    if (!(error instanceof KafkaError)) return
    if (error.errorName !== 'NOT_LEADER_OR_FOLLOWER' && error.errorName !== 'FENCED_LEADER_EPOCH') return
    this.#held.lose(error, (held) => keyOf(held) === keyOf(partition))
  }

  #noticeDisconnect(): void {
    if (this.#connection === undefined || this.#connection.isOpen) return
    this.#reset(new ConnectionError('closed', `the connection to broker ${this.#nodeId} was lost, with its locks`))
  }

  /**
   * Resets the session after a failed request, since its epoch is unknown. Closing the connection releases the records
   * immediately.
   */
  #fail(error: unknown, requested?: RequestedPartitions): void {
    const { cluster, onFailed, onStale } = this.#options
    for (const key of requested?.keys() ?? []) this.#report(requested!, key, error)
    this.#reset(error)
    this.#backOff(error)
    if (cluster.isClosed) onFailed(new ClientError('closed', 'the client was closed'))
    else if (isRetriableError(error)) onStale()
    else onFailed(error)
  }

  #reset(reason: unknown): void {
    this.#held.lose(reason)
    this.#connection?.close()
    this.#connection = undefined
    this.#epoch = OPENING_EPOCH
    this.#known = new Map()
  }

  #backOff(error: unknown): void {
    const { clock, random, logger } = this.#options.cluster
    this.#failureCount += 1
    this.#lastError = error
    const fields = { groupId: this.#options.config.groupId, nodeId: this.#nodeId, error }
    if (this.#failureCount === 1) logger?.debug(fields, 'could not fetch for the share group; trying again')
    if (this.#failureCount === WARN_AFTER) logger?.warn(fields, 'still cannot fetch for the share group')
    this.#pause?.cancel()
    this.#pause = clock.setTimer(backoffAfter(this.#failureCount, { random }), () => {
      this.#pause = undefined
      this.pump()
    })
  }
}

function errorOf({ topic, partition }: SharePartition, code: number, message: string | null): KafkaError | undefined {
  return code === 0 ? undefined : responseError(`${topic}-${partition}`, code, message)
}
