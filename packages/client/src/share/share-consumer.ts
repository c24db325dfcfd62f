import type { Timer } from '@ottla/platform'
import { UUID_BYTES, uuidFromBytes } from '@ottla/protocol'
import type { Cluster } from '../cluster.ts'
import { CloseWait, SHORT_CLOSE_MS, STEP_CLOSE_MS } from '../consumer/close-wait.ts'
import type { ConsumedRecord } from '../consumer/consumed-record.ts'
import type { PollOptions } from '../consumer/consumer.ts'
import { coordinatorLink } from '../consumer/group/coordinator-link.ts'
import type { TopicPartition } from '../consumer/offsets/topic-partition.ts'
import { isPromise } from '../consumer/record-decoder.ts'
import { Supply } from '../consumer/supply.ts'
import { ClientError } from '../errors.ts'
import type { TracedRecords } from '../tracing/tracing.ts'
import { within } from '../within.ts'
import type { AcknowledgementOutcome } from './acknowledgements.ts'
import { createRetryPolicy, type ShareRetryOptions } from './retry-policy.ts'
import { ShareFetcher } from './share-fetcher.ts'
import { ShareMember } from './share-member.ts'
import { ShareOutcomes } from './share-outcomes.ts'
import { ShareBatch, type ShareRecord, type Verdict } from './share-record.ts'
import { checkRunOptions, type Handed, runShareHandlers, type ShareRunOptions } from './share-run.ts'
import { type ShareConfig, type ShareSettings, shareConfigOf } from './share-settings.ts'
import { type Decoding, ShareSubscription, type ShareTopics } from './share-subscription.ts'

/** Kafka's settings for share consumers, in camelCase or under Kafka's own names, and what is ours. */
export interface ShareConsumerOptions<K = Uint8Array, V = Uint8Array> extends ShareSettings, Decoding<K, V> {
  readonly topics?: ShareTopics | undefined
  /** The backoff of `record.retry` and of handlers that fail. */
  readonly retry?: ShareRetryOptions | undefined
  /** Hears the broker's answer to each acknowledgement, by partition. */
  readonly onAcknowledged?: ((outcome: AcknowledgementOutcome) => void) | undefined
  /** Ends loops and `run` after the records that are being handled. */
  readonly signal?: AbortSignal | undefined
}

/** The same record, as a share consumer hands it over. */
export type ShareRecordOf<R> = R extends ConsumedRecord<infer K, infer V> ? ShareRecord<K, V> : never
export type ShareBatchOf<R> = R extends ShareRecord<infer K, infer V> ? ShareBatch<K, V> : never

type AnyRecord = ShareRecord<unknown, unknown>
type AnyItem = AnyRecord | ShareBatch<unknown, unknown>
type Take<Item> = (nowMs: number) => Handed<Item> | undefined

const ownOptions = ['topics', 'key', 'value', 'undecodable', 'retry', 'onAcknowledged', 'signal']
/** How long `close` tries to acknowledge and leave. A cluster that is down must not hold up the program. */
const LEAVE_MS = 10_000
const ended = { done: true, value: undefined } as const

/**
 * Reads topics as a queue (KIP-932). Any number of members share the records of each partition, and each record is acknowledged
 * on its own.
 *
 *     await using worker = client.shareConsumer({ groupId: 'mailers', topics: [mails] })
 *     for await (const mail of worker) {
 *       if (!(await deliver(mail.value))) mail.retry()
 *     }
 *
 * A record without a verdict is accepted when the program asks for the next one, unless `share.acknowledgement.mode` is explicit.
 * JavaScript does not tell `break` from an error, so the record at which a loop was left is released unless it has a verdict.
 */
export class ShareConsumer<R extends AnyRecord = ShareRecord> implements AsyncIterable<R> {
  /** The id of this consumer in its group. */
  readonly memberId: string
  readonly #cluster: Cluster
  readonly #config: ShareConfig
  readonly #supply: Supply
  readonly #subscription: ShareSubscription
  readonly #outcomes: ShareOutcomes
  readonly #fetcher: ShareFetcher
  readonly #member: ShareMember
  readonly #cleanUps: (() => void)[]
  /** What a loop or `poll` has handed over last. */
  #inHand: Handed<unknown> | undefined
  /** The loop, `poll` or `run` that is going on. */
  readonly #closeWait: CloseWait
  #reader: { readonly closeMs: number } | undefined
  /** Whether the last reader was `poll`, which the program is expected to call again. */
  #isPolled = false
  #onReaderGone: (() => void) | undefined
  /** When the program last showed progress; `undefined` while it waits for records. */
  #progressMs: number | undefined
  #absence: Timer | undefined
  #recordCount = 0
  #closing: Promise<void> | undefined

  constructor(cluster: Cluster, options: ShareConsumerOptions<unknown, unknown>, onClosed = () => {}) {
    const config = shareConfigOf(options, ownOptions)
    const { groupId } = config
    const memberId = uuidFromBytes(cluster.random.bytes(UUID_BYTES), 0)
    const supply = new Supply(cluster.clock)
    const subscription = new ShareSubscription(options)
    if (options.topics !== undefined) subscription.replace(options.topics)
    const onFailed = (error: unknown) => supply.fail(error)
    const shared = { cluster, config, memberId, onFailed, topics: () => subscription.names }
    this.memberId = memberId
    this.#cluster = cluster
    this.#closeWait = new CloseWait(cluster.clock)
    this.#config = config
    this.#supply = supply
    this.#subscription = subscription
    const { onAcknowledged, signal } = options
    this.#outcomes = new ShareOutcomes({ groupId, logger: cluster.logger, onAcknowledged, onFailed })
    this.#fetcher = new ShareFetcher({
      ...shared,
      retryPolicy: createRetryPolicy(options.retry, cluster.random),
      decoderOf: (topic) => subscription.decoderOf(topic),
      onData: () => supply.wake(),
      onOutcome: (outcome) => this.#outcomes.report(outcome),
      onProgress: () => this.#noteProgress(),
      isParked: () => this.#reader === undefined && !this.#isPolled,
    })
    const link = coordinatorLink(cluster, groupId, memberId)
    this.#member = new ShareMember({ ...shared, link, onAssigned: (assigned) => this.#fetcher.assign(assigned) })
    const end = () => supply.end()
    signal?.addEventListener('abort', end, { once: true })
    if (signal?.aborted === true) end()
    this.#cleanUps = [() => signal?.removeEventListener('abort', end), this.#measure(), onClosed]
  }

  /** Records one by one. Only one loop at a time. */
  [Symbol.asyncIterator](): AsyncIterator<R, undefined> {
    this.#closeWait.ownCaller.beginLoop(this[Symbol.asyncIterator])
    return this.#iterator(this.#takeRecord) as AsyncIterator<R, undefined>
  }

  /** The records of a partition that were acquired together: the fastest way to read. */
  batches(): AsyncIterable<ShareBatchOf<R>> {
    const iterate = () => {
      this.#closeWait.ownCaller.beginLoop(iterate)
      return this.#iterator(this.#takeBatch) as AsyncIterator<ShareBatchOf<R>>
    }
    return { [Symbol.asyncIterator]: iterate }
  }

  /** The next records, or none when none came in time. In implicit mode, those of the last call are accepted. */
  async poll({ timeoutMs = 1_000, recordsMax = this.#config.maxPollRecords }: PollOptions = {}): Promise<R[]> {
    if (!Number.isInteger(recordsMax) || recordsMax < 1) {
      throw new ClientError('invalid-argument', `recordsMax=${recordsMax}: expected a whole number of at least 1`)
    }
    const reader = this.#beginReading(SHORT_CLOSE_MS)
    this.#isPolled = true
    const { clock } = this.#cluster
    const sinceMs = clock.now()
    try {
      const take = (nowMs: number) => this.#takeBatch(nowMs, recordsMax)
      const handed = await this.#next(take, clock.monotonicMs() + timeoutMs)
      if (handed === undefined) return []
      this.#hand(handed, sinceMs)
      return [...handed.item.records] as R[]
    } finally {
      this.#endReading(reader)
    }
  }

  /**
   * Calls a function for each record or batch, several at once where `concurrency` says so. In implicit mode, what a call leaves
   * without a verdict is accepted when it returns. Resolves when the consumer is closed or its signal aborted.
   */
  async run(options: ShareRunOptions<R, ShareBatchOf<R>>): Promise<void> {
    checkRunOptions(options)
    const reader = this.#beginReading(STEP_CLOSE_MS)
    const { tracing, logger } = this.#cluster
    const { groupId } = this.#config
    const handler = (options.eachRecord ?? options.eachBatch) as (item: AnyItem) => unknown
    const take: Take<AnyItem> = options.eachRecord === undefined ? this.#takeBatch : this.#takeRecord
    try {
      await runShareHandlers<AnyItem>(
        {
          next: (isStopped) => this.#next(take, undefined, isStopped),
          handle: (item) =>
            tracing?.isOn === true ? tracing.process(traced(item), groupId, () => handler(item)) : handler(item),
          finish: (handed) => this.#finish(handed),
          onFailure: (error, { topic, partition, offset, deliveryCount }, verdict) =>
            logger?.warn({ groupId, topic, partition, offset, deliveryCount, verdict, error }, 'a handler failed'),
          wake: () => this.#supply.wake(),
          closeWait: this.#closeWait,
        },
        options,
      )
    } finally {
      this.#endReading(reader)
    }
  }

  /** Reads these topics from now on, in place of those before. Records that are already acquired are still handed over. */
  subscribe(topics: ShareTopics): void {
    this.#subscription.replace(topics)
    if (this.#member.isJoined) this.#join()
  }

  /** The partitions that this member fetches from at the moment. Other members may have the same ones. */
  get assigned(): TopicPartition[] {
    return this.#fetcher.partitions.map(({ topic, partition }) => ({ topic, partition }))
  }

  /**
   * Sends all acknowledgements now and waits for the answers. In implicit mode it first accepts what a loop or `poll` has in hand.
   * Rejects with the error of the first acknowledgement that has failed since the last commit.
   */
  commit(): Promise<void> {
    this.#finishInHand()
    return this.#outcomes.commit(() => this.#fetcher.flush())
  }

  /**
   * Ends loops and `run` after the records that are being handled, and waits for those for `timeoutMs` at most. Then it sends
   * the last acknowledgements, releases all other records, and leaves the group.
   */
  close({ timeoutMs = this.#reader?.closeMs ?? 0 }: { readonly timeoutMs?: number } = {}): Promise<void> {
    this.#closing ??= this.#close(timeoutMs)
    return this.#reader === undefined ? this.#closing : this.#closeWait.join(this.#closing)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(timeoutMs: number): Promise<void> {
    const { clock } = this.#cluster
    const readerGone = new Promise<void>((resolve) => {
      this.#onReaderGone = resolve
    })
    this.#supply.end()
    if (this.#reader !== undefined) await this.#closeWait.wait(readerGone, timeoutMs)
    this.#absence?.cancel()
    await within(clock, LEAVE_MS, this.#member.leave(this.#fetcher.end()))
    this.#fetcher.close()
    for (const cleanUp of this.#cleanUps) cleanUp()
  }

  readonly #takeRecord: Take<AnyRecord> = (nowMs) => {
    const delivery = this.#fetcher.next(nowMs)
    if (delivery === undefined) return undefined
    const start = delivery.handedCount
    delivery.handedCount += 1
    delivery.touchedMs = nowMs
    this.#recordCount += 1
    return { item: delivery.records[start]!, delivery, start, end: start + 1 }
  }

  readonly #takeBatch = (nowMs: number, recordsMax = Number.POSITIVE_INFINITY) => {
    const delivery = this.#fetcher.next(nowMs)
    if (delivery === undefined) return undefined
    const start = delivery.handedCount
    const end = Math.min(delivery.records.length, start + recordsMax)
    delivery.handedCount = end
    delivery.touchedMs = nowMs
    this.#recordCount += end - start
    return { item: new ShareBatch(delivery.records.slice(start, end), delivery, start), delivery, start, end }
  }

  #iterator<Item extends AnyItem>(take: Take<Item>): AsyncIterator<Item, undefined> {
    const reader = this.#beginReading(STEP_CLOSE_MS)
    return {
      next: async () => {
        if (this.#reader !== reader) return ended
        try {
          const sinceMs = this.#cluster.tracing?.isOn === true ? this.#cluster.clock.now() : 0
          const next = this.#next(take)
          const handed = isPromise(next) ? await next : next
          if (handed !== undefined) return { done: false, value: this.#hand(handed, sinceMs) }
        } catch (error) {
          this.#endReading(reader)
          throw error
        }
        this.#endReading(reader)
        return ended
      },
      return: async () => {
        if (this.#reader !== reader) return ended
        this.#settleInHand('release')
        this.#endReading(reader)
        return ended
      },
    }
  }

  /** The program wants more, so what it had is done. Gives a promise only where it has to wait. */
  #next<Item>(take: Take<Item>, deadlineMs?: number, isStopped = () => false) {
    const nowMs = this.#cluster.clock.monotonicMs()
    this.#finishInHand()
    this.#progressMs = nowMs
    const handed = this.#supply.isFlowing(nowMs) && this.#member.isJoined ? take(nowMs) : undefined
    return handed ?? this.#wait(take, deadlineMs, isStopped)
  }

  async #wait<Item>(take: Take<Item>, deadlineMs: number | undefined, isStopped: () => boolean) {
    const { clock } = this.#cluster
    this.#progressMs = undefined
    try {
      if (!this.#supply.isFlowing(clock.monotonicMs())) await this.#supply.turn()
      this.#supply.throwIfFailed()
      if (!this.#member.isJoined && !this.#supply.isOver) this.#join()
      const found = await this.#supply.next(() => {
        if (isStopped()) return null
        const handed = take(clock.monotonicMs())
        this.#fetcher.want(handed === undefined)
        return handed
      }, deadlineMs)
      return found ?? undefined
    } finally {
      this.#fetcher.want(false)
      this.#progressMs = clock.monotonicMs()
    }
  }

  #hand<Item extends AnyItem>(handed: Handed<Item>, sinceMs: number): Item {
    const { tracing } = this.#cluster
    this.#inHand = handed
    if (tracing?.isOn === true) tracing.polled([traced(handed.item)], sinceMs, this.#config.groupId)
    return handed.item
  }

  #finish({ delivery, start, end }: Handed<unknown>): void {
    if (this.#config.shareAcknowledgementMode === 'implicit') delivery.settleRange(start, end, 'accept')
  }

  #finishInHand(): void {
    this.#settleInHand('accept')
  }

  /** In explicit mode the program may keep records beyond the loop, and gives every verdict itself. */
  #settleInHand(verdict: Verdict): void {
    const handed = this.#inHand
    this.#inHand = undefined
    if (this.#config.shareAcknowledgementMode === 'implicit') {
      handed?.delivery.settleRange(handed.start, handed.end, verdict)
    }
  }

  #beginReading(closeMs: number): { readonly closeMs: number } {
    if (this.#closing !== undefined) throw new ClientError('closed', 'the consumer was closed')
    if (this.#reader !== undefined) {
      throw new ClientError('invalid-state', 'another loop, poll or run of this consumer is going on')
    }
    if (this.#subscription.names.length === 0) {
      throw new ClientError('invalid-state', 'the share consumer has no topics: give `topics`, or call `subscribe`')
    }
    this.#reader = { closeMs }
    this.#isPolled = false
    return this.#reader
  }

  #endReading(reader: object): void {
    if (this.#reader !== reader) return
    this.#reader = undefined
    this.#onReaderGone?.()
  }

  #join(): void {
    const { names: topics } = this.#subscription
    const { logger } = this.#cluster
    this.#cluster
      .refresh({ topics, allowAutoTopicCreation: this.#config.allowAutoCreateTopics })
      .catch((error: unknown) => logger?.debug({ error, topics }, 'could not look up the topics'))
    this.#member.join()
    this.#watchAbsence()
  }

  #noteProgress(): void {
    if (this.#progressMs !== undefined) this.#progressMs = this.#cluster.clock.monotonicMs()
  }

  /** A partition may be assigned to this member alone, so a member that reads no more has to leave. It joins again when it reads. */
  #watchAbsence(): void {
    const { clock, logger } = this.#cluster
    const { groupId, maxPollIntervalMs } = this.#config
    const nowMs = clock.monotonicMs()
    const leftMs = (this.#progressMs ?? nowMs) + maxPollIntervalMs - nowMs
    this.#absence?.cancel()
    if (!this.#member.isJoined) return
    if (leftMs > 0) {
      this.#absence = clock.setTimer(leftMs, () => this.#watchAbsence())
      return
    }
    logger?.warn(
      { groupId, maxPollIntervalMs },
      'left the group: the program has asked for no more records for too long',
    )
    void this.#member.leave(this.#fetcher.end())
  }

  #measure(): () => void {
    const [fetcher, supply, recordCount] = [this.#fetcher, this.#supply, () => this.#recordCount]
    return this.#cluster.metrics.addConsumer({
      labels: { group_id: this.#config.groupId, group_member_id: this.memberId },
      lagMax: undefined,
      get assignedCount() {
        return fetcher.partitions.length
      },
      get idleMs() {
        return supply.idleMs
      },
      get recordCount() {
        return recordCount()
      },
      get byteCount() {
        return fetcher.fetchedBytes
      },
    })
  }
}

function traced(item: AnyItem): TracedRecords {
  const { topic, partition } = item
  if (!(item instanceof ShareBatch)) return { topic, partition, record: item, recordCount: 1, headers: [item.headers] }
  return { topic, partition, recordCount: item.recordCount, headers: item.records.map(({ headers }) => headers) }
}
