import type { Connection } from '@ottla/client/connection'
import {
  type ShareFetchResponsePartitionData,
  shareAcknowledgeApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'
import { AcknowledgeType } from '../share/acknowledgements.ts'
import { errorLines, GROUP, optionsIn, QUEUE, type ShareStage } from './share-stage.ts'

/**
 * One member of the share group in a test scenario. It reads the first partition of the scenario's topic from whichever
 * broker leads it.
 */
export class ShareWorker {
  readonly #stage: ShareStage
  readonly #memberId: string
  #memberEpoch = 0
  #session: { readonly connection: Connection; readonly leader: number; epoch: number } | undefined

  constructor(stage: ShareStage, memberId: string) {
    this.#stage = stage
    this.#memberId = memberId
  }

  /**
   * heartbeat [epoch=N] [topics=A,B]: prints the member epoch, the assignment if there is one, and the heartbeat
   * interval.
   */
  async heartbeat(words: readonly string[]): Promise<string[]> {
    const { epoch = this.#memberEpoch, topics = Number(epoch) === 0 ? QUEUE : undefined } = optionsIn(words)
    const answer = await this.#stage.askGroup(shareGroupHeartbeatApi, {
      groupId: GROUP,
      memberId: this.#memberId,
      memberEpoch: Number(epoch),
      subscribedTopicNames: topics?.split(',').filter((name) => name !== '') ?? null,
    })
    if (answer.errorCode !== 0) return errorLines(answer)
    this.#memberEpoch = Math.max(0, answer.memberEpoch)
    if (answer.memberEpoch < 0) return []
    const partitions = answer.assignment?.topicPartitions.map((topic) => `[${topic.partitions}]`).join(' ')
    const assignment = partitions === undefined ? '' : `, has ${partitions || 'nothing'}`
    // Round the interval, because its exact value changes with every other event in the simulation.
    const againMs = Math.round(answer.heartbeatIntervalMs / 100) * 100
    return [`${this.#memberId}: epoch ${answer.memberEpoch}${assignment}, again in ${againMs}`]
  }

  /**
   * fetch [max=N] [strict] [wait=MS] [min-bytes=N] [epoch=N] [ACKNOWLEDGEMENT...]: prints each record as
   * `OFFSET:VALUE`, with `#N` from its second delivery.
   */
  async fetch(words: readonly string[]): Promise<string[]> {
    const { max = 500, wait = 500, 'min-bytes': minBytes = 1, epoch } = optionsIn(words)
    const { topicId, leader } = await this.#stage.topic(QUEUE)
    if (this.#session?.leader !== leader) {
      this.disconnect()
      this.#session = { connection: await this.#stage.cluster.connect(leader), leader, epoch: 0 }
    }
    const startedMs = this.#stage.world.nowMs
    const answer = await this.#session.connection.send(shareFetchApi, {
      ...this.#head(topicId, words, epoch),
      maxWaitMs: Number(wait),
      minBytes: Number(minBytes),
      maxRecords: Number(max),
      batchSize: Number(max),
      shareAcquireMode: words.includes('strict') ? 1 : 0,
    })
    if (answer.errorCode !== 0) return errorLines(answer)
    const partition = answer.responses[0]?.partitions[0]
    const { acknowledgeErrorCode: errorCode = 0, acknowledgeErrorMessage: errorMessage = null } = partition ?? {}
    const errors = [...errorLines({ errorCode, errorMessage }), ...errorLines(partition ?? { errorCode: 0 })]
    const tookMs = Math.round((this.#stage.world.nowMs - startedMs) / 100) * 100
    return [...errors, `${this.#memberId} gets ${formatRecords(partition)}${wait === 500 ? '' : ` after ${tookMs} ms`}`]
  }

  /**
   * ack [epoch=N] ACKNOWLEDGEMENT...: each acknowledgement is a type and offsets, such as `accept:0-2` or `release:3`.
   */
  async acknowledge(words: readonly string[]): Promise<string[]> {
    const { topicId } = await this.#stage.topic(QUEUE)
    const { epoch } = optionsIn(words)
    const isRenewAck = words.some((word) => word.startsWith('renew:'))
    const request = { ...this.#head(topicId, words, epoch), isRenewAck }
    const answer = await this.#session!.connection.send(shareAcknowledgeApi, request)
    if (epoch === '-1') this.#session!.epoch = 0
    return [answer, ...answer.responses.flatMap(({ partitions }) => partitions)].flatMap(errorLines)
  }

  disconnect(): void {
    this.#session?.connection.close()
    this.#session = undefined
  }

  #head(topicId: string, words: readonly string[], epoch: string | undefined) {
    const acknowledgementBatches = words.flatMap((word) => {
      const [, type, first, last = first] = /^(\w+):(\d+)(?:-(\d+))?$/.exec(word) ?? []
      if (type === undefined) return []
      const acknowledgeTypes = [AcknowledgeType[type.toUpperCase() as keyof typeof AcknowledgeType]]
      return [{ firstOffset: Number(first), lastOffset: Number(last), acknowledgeTypes }]
    })
    const shareSessionEpoch = Number(epoch ?? this.#session!.epoch)
    if (epoch === undefined) this.#session!.epoch += 1
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }]
    return { groupId: GROUP, memberId: this.#memberId, shareSessionEpoch, topics }
  }
}

/** Formats acquired records. More than ten are printed as a range. An offset without a record has the value `-`. */
function formatRecords(partition: ShareFetchResponsePartitionData | undefined): string {
  const values = new Map<number, string>()
  for (const batch of batches(partition?.records ?? new Uint8Array())) {
    for (const { offset, value } of batch.decodedRecordsSync(2 ** 24))
      values.set(offset, Buffer.from(value!).toString())
  }
  const words = (partition?.acquiredRecords ?? []).flatMap(({ firstOffset, lastOffset, deliveryCount }) => {
    const count = deliveryCount === 1 ? '' : `#${deliveryCount}`
    const offsets = Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => firstOffset + index)
    if (offsets.length > 10 && offsets.every((offset) => values.has(offset)))
      return `${firstOffset}-${lastOffset}${count}`
    return offsets.map((offset) => `${offset}:${values.get(offset) ?? '-'}${count}`)
  })
  return words.join(' ') || 'nothing'
}
