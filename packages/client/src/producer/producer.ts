import { KafkaError } from '@ottla/protocol'
import type { CompressionType } from '@ottla/protocol/compression'
import type { Cluster } from '../cluster.ts'
import { producerSettings } from '../config/producer-settings.ts'
import { warnOfUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import type { Topic } from '../serde/topic.ts'
import { Accumulator } from './accumulator.ts'
import { NO_IDENTITY, ProducerIdentity } from './identity.ts'
import type { ProducerInterceptor } from './interceptor.ts'
import type { Partitioner } from './partitioner.ts'
import { PartialSendError, type ProducedBatch, type ProducedRecord } from './pending-send.ts'
import { type ProducerConfig, type ProducerSettingOptions, parseProducerOptions } from './producer-config.ts'
import type { RecordToSend } from './queued-send.ts'
import { Sender } from './sender.ts'
import { TransactionManager } from './transaction-manager.ts'
import { type GroupReader, initProducerId, type OffsetToSend, type TransactionGroup } from './transaction-requests.ts'

/** Kafka's settings for producers, in camelCase or under Kafka's own names, and what is code. */
export type ProducerOptions = ProducerSettingOptions & {
  readonly partitioner?: Partitioner | undefined
  readonly interceptors?: readonly ProducerInterceptor[] | undefined
}

export interface SendOptions {
  /**
   * Gives up the waiting for metadata, memory or a serializer. Records that have a place in a batch by then are written
   * all the same.
   */
  readonly signal?: AbortSignal | undefined
  /** In place of `compression.type`. */
  readonly compression?: CompressionType | undefined
  /**
   * Lets a transaction commit without these records if the client rejects them before they are sent, for example because they
   * are too large. By default, any failed send makes the commit fail.
   */
  readonly isSkippable?: boolean | undefined
}

export interface CloseOptions {
  /** How long to wait for what was sent; then it is given up. */
  readonly timeoutMs?: number
}

/** What a transaction offers to the function that fills it. */
export interface Transaction {
  send: Producer['send']
  /** Commits what was read as part of the transaction; `group` is the consumer that has read it. */
  sendOffsets(offsets: readonly OffsetToSend[], group: GroupReader | TransactionGroup | string): Promise<void>
}

type Bytes = Uint8Array | string

const sendOptionNames = ['signal', 'compression', 'isSkippable']

/**
 * Writes records. Everything that is sent in the same moment goes out together; a batch that fails is sent again, in order,
 * and the broker takes it once.
 *
 *     await using producer = client.producer()
 *     const { partition, offset } = await producer.send(orders, { key: order.customer, value: order })
 *
 * With a `transactionalId` records are written in transactions:
 *
 *     await producer.transaction(async (transaction) => {
 *       await transaction.send(bills, { key: order.customer, value: billOf(order) })
 *       await transaction.sendOffsets([order], consumer)
 *     })
 */
export class Producer {
  readonly #cluster: Cluster
  readonly #config: ProducerConfig
  readonly #interceptors: readonly ProducerInterceptor[]
  readonly #accumulator: Accumulator
  readonly #sender: Sender
  readonly #transactions: TransactionManager | undefined
  readonly #stop: (() => void)[]
  readonly #topics = new Map<string, Topic<unknown, unknown>>()
  #closing: Promise<void> | undefined

  /** `onClosed` is for the client that has made it. */
  constructor(cluster: Cluster, options: ProducerOptions = {}, onClosed: () => void = () => undefined) {
    const config = parseProducerOptions(options)
    if (config.compressionLz4Level !== producerSettings['compression.lz4.level'].defaultValue) {
      cluster.logger?.warn({ setting: 'compression.lz4.level' }, 'a setting has no effect: the lz4 codec has one level')
    }
    this.#cluster = cluster
    this.#config = config
    this.#interceptors = options.interceptors ?? []
    this.#accumulator = new Accumulator({
      cluster,
      config,
      partitioner: options.partitioner ?? 'default',
      onDue: (lane) => this.#sender.due(lane),
      onUnsendable: (batch, error) => this.#sender.drop(batch, error),
      onGivenUp: (error) => this.#transactions?.onBatchFailed(error),
    })
    const identity = new ProducerIdentity(() =>
      this.#transactions === undefined ? this.#initProducerId() : this.#transactions.identify(identity.current),
    )
    if (!config.enableIdempotence) identity.replace(NO_IDENTITY)
    const { transactionalId } = config
    const shared = { cluster, config, identity, accumulator: this.#accumulator }
    this.#transactions =
      transactionalId === undefined
        ? undefined
        : new TransactionManager({ ...shared, transactionalId, onAdmitted: (lane) => this.#sender.due(lane) })
    this.#sender = new Sender({ ...shared, gate: this.#transactions })
    this.#stop = [
      onClosed,
      cluster.metrics.addProducer({ labels: { transactional_id: transactionalId } }),
      cluster.onMetadata(() => {
        this.#accumulator.learnMetadata()
        this.#sender.wake()
      }),
      cluster.keepFresh(() => {
        this.#accumulator.forgetIdle(cluster.clock.monotonicMs() - config.metadataMaxIdleMs)
        return this.#accumulator.topicNames
      }),
    ]
  }

  /**
   * Sends one record or many and resolves when the brokers have them, with the place of each. Records of one partition keep
   * the order of the calls, whether they are awaited or not. A topic that is only named takes text and bytes.
   *
   * Rejects with the error of the records, and with a `PartialSendError` where only some of them failed.
   */
  send<K, V>(topic: Topic<K, V>, record: RecordToSend<K, V>, options?: SendOptions): Promise<ProducedRecord>
  send<K, V>(
    topic: Topic<K, V>,
    records: readonly RecordToSend<K, V>[],
    options?: SendOptions,
  ): Promise<ProducedRecord[]>
  send(topic: string, record: RecordToSend<Bytes, Bytes>, options?: SendOptions): Promise<ProducedRecord>
  send(topic: string, records: readonly RecordToSend<Bytes, Bytes>[], options?: SendOptions): Promise<ProducedRecord[]>
  // biome-ignore lint/suspicious/noExplicitAny: the forms above are what callers see
  send(topic: string | Topic<any, any>, records: any, options?: SendOptions): Promise<any> {
    const isMany = Array.isArray(records)
    const list = (isMany ? records : [records]) as readonly RecordToSend<unknown, unknown>[]
    try {
      this.#demandOpen()
    } catch (error) {
      return Promise.reject(error)
    }
    return this.#tracked(this.#send(topic, list, isMany, options), options)
  }

  #send(
    topic: string | Topic<unknown, unknown>,
    list: readonly RecordToSend<unknown, unknown>[],
    isMany: boolean,
    options: SendOptions | undefined,
  ): Promise<ProducedRecord | ProducedRecord[]> {
    try {
      if (options !== undefined) warnOfUnknownOptions(this.#cluster.logger, 'send', options, sendOptionNames)
      const target = typeof topic === 'string' ? this.#rawTopic(topic) : topic
      if (typeof target?.name !== 'string') {
        throw new ClientError('invalid-argument', "send takes a topic or its name first: send('orders', { value })")
      }
      const sendOptions = { isMany, signal: options?.signal, compression: options?.compression }
      if (this.#interceptors.length > 0) return this.#sendIntercepted(target, list, sendOptions)
      return this.#write(target, list, sendOptions)
    } catch (error) {
      return Promise.reject(error)
    }
  }

  /**
   * As `send`, and tells the places of the records by the batches that they were written in: no object for each record. Where a
   * send before it has begun a batch, its first records come first in that one.
   */
  async sendInBatches(
    topic: string,
    records: readonly RecordToSend<Bytes, Bytes>[],
    options: SendOptions = {},
  ): Promise<ProducedBatch[]> {
    this.#demandOpen()
    const { tracing } = this.#cluster
    const send = (list: readonly RecordToSend<unknown, unknown>[]) =>
      this.#accumulator.sendInBatches(this.#rawTopic(topic), list, options)
    const sending = tracing?.isOn === true ? tracing.send(topic, records, { isMany: true, send }) : send(records)
    return this.#tracked(sending, options)
  }

  /** Sends everything now and resolves when all of it has settled, well or not: each `send` tells its own outcome. */
  flush(options: SendOptions = {}): Promise<void> {
    return this.#accumulator.flush(options.signal)
  }

  /**
   * Gives up everything that was sent and is not acknowledged: each `send` rejects with the error. What a broker had at that moment may be
   * written all the same. For programs that know sooner than `delivery.timeout.ms` that waiting is of no use.
   */
  giveUp(error: unknown): void {
    this.#accumulator.giveUp(error)
  }

  /** Begins a transaction; the first time this fences off other producers with the same transactional id. */
  begin(): Promise<void> {
    return this.#transactional.begin()
  }

  /**
   * Commits offsets of a group as part of the transaction. `group` is the consumer that has read the records, so that nothing is
   * committed for partitions that another member has by now; or the name of a group that has no members.
   */
  async sendOffsets(offsets: readonly OffsetToSend[], group: GroupReader | TransactionGroup | string): Promise<void> {
    const transactions = this.#transactional
    transactions.demandOpen('send offsets')
    const send = async () => {
      const named = typeof group === 'string' ? { groupId: group } : 'groupMember' in group ? group.groupMember : group
      await transactions.sendOffsets(offsets, named)
    }
    await transactions.track(send())
  }

  /** Waits for all records of the transaction and makes them visible together. Rejects if any of its sends has failed. */
  commit(): Promise<void> {
    return this.#transactional.commit()
  }

  /** Gives up the transaction; readers of committed data see nothing of it. */
  abort(): Promise<void> {
    return this.#transactional.abort()
  }

  /** Runs `fill` in a transaction and commits it, or aborts it and rejects with what `fill` or the commit threw. */
  async transaction<T>(fill: (transaction: Transaction) => Promise<T>): Promise<T> {
    const transactions = this.#transactional
    await transactions.begin()
    try {
      const result = await fill({
        send: this.send.bind(this) as Producer['send'],
        sendOffsets: (offsets, group) => this.sendOffsets(offsets, group),
      })
      await transactions.commit()
      return result
    } catch (error) {
      try {
        if (transactions.hasTransaction) await transactions.abort()
      } catch (cause) {
        // A record that is refused for its epoch is the first sign of a producer that has taken over.
        const isEpochRefused = error instanceof KafkaError && error.errorName === 'INVALID_PRODUCER_EPOCH'
        if (isEpochRefused && cause instanceof ClientError && cause.kind === 'fenced') throw cause
        this.#cluster.logger?.warn({ error: cause }, 'could not abort a transaction')
      }
      throw error
    }
  }

  /** Sends what is left, waits for it and lets go of everything. An open transaction is aborted. */
  close(options: CloseOptions = {}): Promise<void> {
    this.#closing ??= this.#close(options)
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  get #transactional(): TransactionManager {
    if (this.#transactions !== undefined) return this.#transactions
    throw new ClientError('invalid-state', 'the producer has no transactions: give it a transactionalId')
  }

  #demandOpen(): void {
    if (this.#closing !== undefined) throw new ClientError('closed', 'cannot send: the producer was closed')
    this.#transactions?.demandOpen('send')
  }

  #tracked<T>(sending: Promise<T>, options: SendOptions | undefined): Promise<T> {
    return this.#transactions === undefined || options?.isSkippable === true
      ? sending
      : this.#transactions.track(sending)
  }

  async #close({ timeoutMs }: CloseOptions): Promise<void> {
    const { clock } = this.#cluster
    const deadline = new AbortController()
    const timer =
      timeoutMs === undefined ? undefined : clock.setTimer(timeoutMs, () => deadline.abort(), { holdsProcess: true })
    try {
      if (this.#transactions?.hasTransaction) await this.#transactions.abort()
      else await this.#accumulator.flush(deadline.signal)
    } catch (error) {
      this.#cluster.logger?.warn({ error }, 'the producer was closed before all was done')
    }
    timer?.cancel()
    for (const stop of this.#stop) stop()
    this.#sender.close()
    this.#accumulator.abandon(new ClientError('closed', 'the producer was closed before the record was written'))
    this.#accumulator.close()
  }

  #initProducerId() {
    return this.#cluster.retrying(
      async () => {
        const connection = await this.#cluster.connection('any', 'control')
        return initProducerId(connection, { transactionalId: null, timeoutMs: this.#config.transactionTimeoutMs })
      },
      { timeoutMs: this.#config.maxBlockMs },
    )
  }

  #write(
    topic: Topic<unknown, unknown>,
    records: readonly RecordToSend<unknown, unknown>[],
    options: { isMany: boolean } & SendOptions,
  ): Promise<ProducedRecord | ProducedRecord[]> {
    const { tracing } = this.#cluster
    if (tracing?.isOn !== true) return this.#accumulator.send(topic, records, options)
    const send = (traced: typeof records) => this.#accumulator.send(topic, traced, options)
    return tracing.send(topic.name, records, { isMany: options.isMany, send })
  }

  async #sendIntercepted(
    topic: Topic<unknown, unknown>,
    given: readonly RecordToSend<unknown, unknown>[],
    options: { isMany: boolean } & SendOptions,
  ): Promise<ProducedRecord | ProducedRecord[]> {
    const { name } = topic
    const records = given.map((record) =>
      this.#interceptors.reduce((changed, interceptor) => interceptor.onSend?.(changed, name) ?? changed, record),
    )
    const tell = (outcomeOf: (index: number) => ProducedRecord | { readonly error: unknown }) => {
      for (const [index, record] of records.entries()) {
        for (const interceptor of this.#interceptors) interceptor.onSettled?.(record, name, outcomeOf(index))
      }
    }
    try {
      const result = await this.#write(topic, records, options)
      tell((index) => (Array.isArray(result) ? result[index]! : result))
      return result
    } catch (error) {
      tell((index) => (error instanceof PartialSendError ? error.outcomes[index]! : { error }))
      throw error
    }
  }

  /** A topic without serdes: text and bytes go through, and anything else is named. */
  #rawTopic(name: string): Topic<unknown, unknown> {
    let topic = this.#topics.get(name)
    if (topic === undefined) {
      const asItIs = { serialize: (value: unknown) => value as Bytes, deserialize: (bytes: Uint8Array) => bytes }
      topic = { name, key: asItIs, value: asItIs }
      this.#topics.set(name, topic)
    }
    return topic
  }
}
