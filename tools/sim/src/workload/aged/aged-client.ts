import { OBSERVER, type ReplicaStage } from '@ottla/broker/testing'
import { type ApiSpec, encodeCoordinatorKey, encodeCoordinatorValue, type MessageInput } from '@ottla/protocol'
import {
  consumerGroupHeartbeatApi,
  endTxnApi,
  fetchApi,
  initProducerIdApi,
  offsetCommitApi,
  produceApi,
} from '@ottla/protocol/messages'
import { batches, RecordBatchBuilder } from '@ottla/protocol/record'
import {
  consumerGroupMetadataKey,
  consumerGroupMetadataValue,
  transactionLogKey,
  transactionLogValue,
} from '@ottla/protocol/records'
import { demand } from '../../checkers/violation.ts'

export const TRANSACTION_TIMEOUT_MS = 8_000
const transactionalId = 'payments'
const groupId = 'billing'

/** A transactional producer and a `read_committed` consumer. */
export class AgedClient {
  readonly #stage: ReplicaStage
  #producer = { producerId: 2 ** 40, producerEpoch: 0 }
  #groupEpoch = 0

  constructor(stage: ReplicaStage) {
    this.#stage = stage
  }

  /** Starts in the given epochs, by writing the previous ones into the coordinators' logs. */
  async start(epoch: number, groupEpoch: number): Promise<void> {
    const { cluster } = this.#stage
    const nowMs = cluster.node(OBSERVER).node.time.wallMs
    const state = { ...this.#producer, producerEpoch: epoch - 1, transactionLastUpdateTimestampMs: nowMs }
    await this.#createWithRecord(
      '__transaction_state',
      encodeCoordinatorKey(transactionLogKey, { transactionalId }),
      encodeCoordinatorValue(transactionLogValue, state, 1),
    )
    this.#groupEpoch = groupEpoch - 1
    await this.#createWithRecord(
      '__consumer_offsets',
      encodeCoordinatorKey(consumerGroupMetadataKey, { groupId }),
      encodeCoordinatorValue(consumerGroupMetadataValue, { epoch: this.#groupEpoch }, 0),
    )
    await cluster.stop([OBSERVER])
    await cluster.start([OBSERVER])
    await this.#renew(initProducerIdApi, { transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS })
    demand(this.#producer.producerEpoch === epoch, () => `the producer did not start in epoch ${epoch}`)
  }

  /** A new member joins the group, gets the partition in a later epoch, commits an offset and leaves. */
  async joinAndCommit(committedOffset: number): Promise<void> {
    const member = { groupId, memberId: `member-${this.#groupEpoch}` }
    const join = { ...member, rebalanceTimeoutMs: 10_000, subscribedTopicNames: ['t'], topicPartitions: [] }
    const { memberEpoch, assignment } = await this.#send(OBSERVER, consumerGroupHeartbeatApi, join)
    demand(memberEpoch > this.#groupEpoch, () => `group epoch ${memberEpoch} follows ${this.#groupEpoch}`)
    demand(assignment?.topicPartitions.length === 1, () => `no assignment in group epoch ${memberEpoch}`)
    this.#groupEpoch = memberEpoch
    const topics = [{ name: 't', topicId: this.#stage.topicId, partitions: [{ partitionIndex: 0, committedOffset }] }]
    const commit = { ...member, generationIdOrMemberEpoch: memberEpoch, topics }
    const { errorCode } = (await this.#send(OBSERVER, offsetCommitApi, commit)).topics[0]!.partitions[0]!
    demand(errorCode === 0, () => `the commit in group epoch ${memberEpoch} returned error ${errorCode}`)
    await this.#send(OBSERVER, consumerGroupHeartbeatApi, { ...member, memberEpoch: -1 })
  }

  /** Begins a transaction with one record. */
  begin(leader: number, key: string): Promise<void> {
    const options = { ...this.#producer, key, transactionalId, baseSequence: 0, isTransactional: true }
    return this.#stage.cluster.until(
      `${key} is written`,
      async () => (await this.#stage.write(leader, key, options)) === 'NONE',
    )
  }

  end(committed: boolean): Promise<void> {
    return this.#renew(endTxnApi, { ...this.#producer, transactionalId, committed })
  }

  async fetch(leader: number, fetchOffset: number) {
    const topics = [
      { topicId: this.#stage.topicId, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 500 }] },
    ]
    const fetched = (await this.#send(leader, fetchApi, { topics, isolationLevel: 1 })).responses[0]!.partitions[0]!
    demand(fetched.errorCode === 0, () => `broker ${leader} returned error ${fetched.errorCode} at ${fetchOffset}`)
    return fetched
  }

  /** Returns the keys that have a committed value. */
  async readKeys(leader: number, startOffset: number): Promise<Set<string>> {
    const keys = new Set<string>()
    for (let offset = startOffset; ;) {
      const { records, abortedTransactions } = await this.fetch(leader, offset)
      if (!records?.length) return keys
      let aborted = abortedTransactions ?? []
      for (const batch of batches(records)) {
        offset = batch.lastOffset + 1
        const own = aborted.filter(
          ({ producerId, firstOffset }) => producerId === batch.producerId && firstOffset < offset,
        )
        if (batch.isControl) aborted = aborted.filter((each) => !own.includes(each))
        if (batch.isControl || own.length > 0) continue
        for (const cursor = batch.recordCursor(); cursor.moveNext();) {
          keys[cursor.value === null ? 'delete' : 'add'](Buffer.from(cursor.key!).toString())
        }
      }
    }
  }

  async #createWithRecord(topic: string, key: Uint8Array, value: Uint8Array): Promise<void> {
    const stage = this.#stage
    await stage.create({}, [[OBSERVER]], topic)
    const builder = new RecordBatchBuilder()
    builder.append(stage.cluster.node(OBSERVER).node.time.wallMs, key, value)
    const topicData = [{ topicId: stage.topicId, partitionData: [{ index: 0, records: builder.buildSync() }] }]
    await this.#send(OBSERVER, produceApi, { acks: -1, timeoutMs: 5_000, topicData })
  }

  /** Repeats a request until it succeeds, and continues with the producer id and epoch of its response. */
  #renew<Request, Response extends { errorCode: number; producerId: number; producerEpoch: number }>(
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
  ): Promise<void> {
    return this.#stage.cluster.until(`${api.name} succeeds`, async () => {
      const { errorCode, producerId, producerEpoch } = await this.#send(OBSERVER, api, request)
      if (errorCode === 0) this.#producer = { producerId, producerEpoch }
      return errorCode === 0
    })
  }

  async #send<Request, Response>(
    id: number,
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
  ): Promise<Response> {
    // Only this client id may write to an internal topic.
    const connection = await this.#stage.cluster.node(id).connect('__admin_client')
    return connection.send(api, request).finally(() => connection.close())
  }
}
