import assert from 'node:assert'
import type { Client } from '../../client.ts'
import type { OffsetToCommit } from '../../consumer/consumer.ts'
import type { Producer as CoreProducer } from '../../producer/producer.ts'
import type { GroupReaders } from '../consumer/group-readers.ts'
import { offsetOf } from '../consumer/offsets-to-commit.ts'
import { KafkaJSNonRetriableError } from '../errors.ts'
import { kafkaJSErrorOf } from '../translate-error.ts'
import type { Offsets, ProducerBatch, ProducerRecord, RecordMetadata } from '../types/messages.ts'
import type { Transaction } from '../types/producer.ts'
import { MessageSender, type MessageSenderOptions } from './message-sender.ts'

export interface TransactionsOptions extends Omit<MessageSenderOptions, 'producerFor' | 'demandsAllAcks'> {
  readonly makeProducer: (client: Client) => CoreProducer
  readonly readers: GroupReaders
}

/** Runs the transactions of one producer, one at a time. */
export class Transactions {
  readonly #options: TransactionsOptions
  readonly #sender: MessageSender
  #client: Client | undefined
  #producer: CoreProducer | undefined
  #open: OpenTransaction | undefined

  constructor(options: TransactionsOptions) {
    this.#options = options
    this.#sender = new MessageSender({ ...options, demandsAllAcks: true, producerFor: () => this.#core })
  }

  async begin(): Promise<Transaction> {
    if (this.#open?.isOver === false) {
      const text =
        'There is already an ongoing transaction for this producer. Please end the transaction before beginning another.'
      throw new KafkaJSNonRetriableError(text)
    }
    const core = this.#core
    const open = new OpenTransaction(core, this.#sender, this.#options.readers)
    const before = this.#open
    this.#open = open
    try {
      // A failed commit has left the previous transaction open.
      if (before?.hasFailed === true) await core.abort()
      await core.begin()
    } catch (error) {
      this.#open = before
      throw kafkaJSErrorOf(error)
    }
    return open.methods
  }

  /** Rejects all unacknowledged sends. The transaction must then be aborted. */
  giveUp(error: Error): void {
    this.#producer?.giveUp(error)
  }

  /** Waits for a commit or abort in progress, and for sends that have not reached the core producer. */
  async settle(): Promise<void> {
    await Promise.allSettled([this.#open?.ending, this.#sender.waitForLookups()])
  }

  cancelLookups(reason: string): void {
    this.#sender.cancelLookups(reason)
  }

  /** The core producer. It lasts until disconnect, so that its epoch carries over between transactions. */
  get #core(): CoreProducer {
    const client = this.#options.client()
    if (this.#producer === undefined || this.#client !== client) {
      this.#client = client
      this.#producer = this.#options.makeProducer(client)
      this.#open = undefined
    }
    return this.#producer
  }
}

class OpenTransaction {
  readonly #core: CoreProducer
  readonly #sender: MessageSender
  readonly #readers: GroupReaders
  readonly #sentOffsets: { readonly groupId: string; readonly offsets: readonly OffsetToCommit[] }[] = []
  #state: 'active' | 'ending' | 'failed' | 'ended' = 'active'
  readonly #pendingSends = new Set<Promise<unknown>>()
  /** The result of the last commit or abort. */
  ending: Promise<void> | undefined

  constructor(core: CoreProducer, sender: MessageSender, readers: GroupReaders) {
    this.#core = core
    this.#sender = sender
    this.#readers = readers
  }

  /** Whether a new transaction may begin. */
  get isOver(): boolean {
    return this.#state === 'ended' || this.#state === 'failed'
  }

  get hasFailed(): boolean {
    return this.#state === 'failed'
  }

  get methods(): Transaction {
    return {
      send: (record: ProducerRecord) => this.#whileActive(() => this.#track(this.#sender.send(record))),
      sendBatch: (batch: ProducerBatch): Promise<RecordMetadata[]> =>
        this.#whileActive(() => this.#track(this.#sender.sendBatch(batch))),
      sendOffsets: (offsets) => this.#whileActive(() => this.#sendOffsets(offsets)),
      commit: () => this.#whileActive(() => this.#end(() => this.#commit())),
      // Abort is also allowed after a failed commit, as the only way to continue.
      abort: () => this.#whileActive(() => this.#end(() => this.#abort()), true),
      isActive: () => this.#state === 'active',
    }
  }

  async #whileActive<T>(act: () => Promise<T>, orFailed = false): Promise<T> {
    if (this.#state !== 'active' && !(orFailed && this.#state === 'failed')) {
      throw new KafkaJSNonRetriableError('Cannot continue to use transaction once ended')
    }
    return act()
  }

  #track<T>(send: Promise<T>): Promise<T> {
    this.#pendingSends.add(send)
    return send.finally(() => this.#pendingSends.delete(send))
  }

  async #commit(): Promise<void> {
    // A `sendBatch` rejects at its first failure, while its other topics may still be waiting for metadata.
    const results = await Promise.allSettled([...this.#pendingSends, this.#sender.waitForLookups()])
    for (const result of results) if (result.status === 'rejected') throw result.reason
    await this.#core.commit()
    for (const { groupId, offsets } of this.#sentOffsets) this.#readers.setCommitted(groupId, offsets)
  }

  async #abort(): Promise<void> {
    // A send that kept waiting for metadata would be written in the next transaction.
    this.#sender.cancelLookups('The transaction was aborted')
    await this.#sender.waitForLookups()
    await this.#core.abort()
  }

  async #end(act: () => Promise<void>): Promise<void> {
    this.#state = 'ending'
    try {
      this.ending = act()
      await this.ending
      this.#state = 'ended'
    } catch (error) {
      this.#state = 'failed'
      throw kafkaJSErrorOf(error)
    }
  }

  async #sendOffsets({ consumerGroupId, topics }: Offsets & { consumerGroupId: string }): Promise<void> {
    assert(consumerGroupId, 'Missing consumerGroupId')
    assert(topics, 'Missing offset topics')
    const offsets = topics.flatMap(({ topic, partitions }) =>
      partitions.map(({ partition, offset }) => ({ topic, partition: Number(partition), offset: offsetOf(offset) })),
    )
    try {
      const member = this.#readers.memberFor(consumerGroupId, offsets)
      await this.#core.sendOffsets(this.#readers.withTopicIds(consumerGroupId, offsets), member)
      this.#sentOffsets.push({ groupId: consumerGroupId, offsets })
    } catch (error) {
      throw kafkaJSErrorOf(error)
    }
  }
}
