import type { TopicPartitions } from '@ottla/coordinator'
import type { MetadataImage } from '@ottla/metadata'
import type { Clock } from '@ottla/platform'
import { type ErrorName, errorNameOf, KafkaError, type MessageInput } from '@ottla/protocol'
import {
  type WriteTxnMarkersRequestWritableTxnMarker,
  type WriteTxnMarkersResponse,
  writeTxnMarkersApi,
} from '@ottla/protocol/messages'
import type { OtherBrokers } from './other-brokers.ts'
import { RequestBatcher } from './request-batcher.ts'
import type { TransactionMarker, TransactionMarkers } from './transaction-markers.ts'

export interface MarkerRoutesOptions {
  readonly brokerId: number
  readonly image: () => MetadataImage
  readonly here: TransactionMarkers
  readonly others: OtherBrokers
  readonly clock: Clock
}

/** The transaction version whose markers bump the producer epoch (KIP-890). */
const RAISING_VERSION = 2

/** Routes transaction markers to the leaders of the transaction's partitions. */
export class MarkerRoutes implements Pick<TransactionMarkers, 'write'> {
  readonly #options: MarkerRoutesOptions
  readonly #requests: RequestBatcher<MessageInput<WriteTxnMarkersRequestWritableTxnMarker>, WriteTxnMarkersResponse>

  constructor(options: MarkerRoutesOptions) {
    this.#options = options
    this.#requests = new RequestBatcher(options.clock, (leader, markers) =>
      options.others.ask(leader, writeTxnMarkersApi, { markers }),
    )
  }

  async write(marker: TransactionMarker, topics: readonly TopicPartitions[]): Promise<ErrorName[][]> {
    const { brokerId, here } = this.#options
    const byLeader = this.#byLeader(topics)
    if (byLeader.size === 0 || (byLeader.size === 1 && byLeader.has(brokerId))) return here.write(marker, topics)
    const outcomes = new Map<string, ErrorName>()
    await Promise.all(
      [...byLeader].map(async ([leader, asked]) => {
        const answers = leader === brokerId ? await here.write(marker, asked) : await this.#send(leader, marker, asked)
        for (const [index, { topic, partitions }] of asked.entries()) {
          for (const [place, partition] of partitions.entries()) {
            outcomes.set(`${topic}-${partition}`, answers[index]![place]!)
          }
        }
      }),
    )
    return topics.map(({ topic, partitions }) => partitions.map((partition) => outcomes.get(`${topic}-${partition}`)!))
  }

  /**
   * Groups partitions by leader. Leaderless partitions are assigned to this broker, whose local append returns the
   * right error.
   */
  #byLeader(topics: readonly TopicPartitions[]): Map<number, { topic: string; partitions: number[] }[]> {
    const { brokerId, image } = this.#options
    const { topicsByName } = image()
    const byLeader = new Map<number, { topic: string; partitions: number[] }[]>()
    for (const { topic, partitions } of topics) {
      for (const partition of partitions) {
        const known = topicsByName.get(topic)?.partitions[partition]?.leader ?? -1
        const leader = known === -1 ? brokerId : known
        const asked = byLeader.get(leader) ?? []
        byLeader.set(leader, asked)
        if (asked.at(-1)?.topic === topic) asked.at(-1)!.partitions.push(partition)
        else asked.push({ topic, partitions: [partition] })
      }
    }
    return byLeader
  }

  async #send(
    leader: number,
    { producerId, producerEpoch, coordinatorEpoch, result, raisesEpoch }: TransactionMarker,
    topics: readonly TopicPartitions[],
  ): Promise<ErrorName[][]> {
    const marker = {
      producerId,
      producerEpoch,
      coordinatorEpoch,
      transactionResult: result === 'COMMIT',
      transactionVersion: raisesEpoch ? RAISING_VERSION : 0,
      topics: topics.map(({ topic, partitions }) => ({ name: topic, partitionIndexes: [...partitions] })),
    }
    try {
      const { markers } = await this.#requests.add(leader, producerId, marker)
      const answers = new Map<string, ErrorName>()
      for (const { name, partitions } of markers.find((one) => one.producerId === producerId)?.topics ?? []) {
        for (const { partitionIndex, errorCode } of partitions) {
          answers.set(`${name}-${partitionIndex}`, errorNameOf(errorCode))
        }
      }
      return topics.map(({ topic, partitions }) =>
        partitions.map((partition) => answers.get(`${topic}-${partition}`) ?? 'UNKNOWN_SERVER_ERROR'),
      )
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return topics.map(({ partitions }) => partitions.map(() => error.errorName))
    }
  }
}
