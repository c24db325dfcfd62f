import type { BrokerConfig } from '@ottla/broker-config'
import { type MetadataImage, TRANSACTION_STATE } from '@ottla/metadata'
import type { Clock } from '@ottla/platform'
import { coordinatorPartition, type ErrorName, errorNameOf, KafkaError, type MessageInput } from '@ottla/protocol'
import {
  type AddPartitionsToTxnRequestAddPartitionsToTxnTransaction,
  type AddPartitionsToTxnResponse,
  addPartitionsToTxnApi,
} from '@ottla/protocol/messages'
import type { VerificationMeter } from './coordinator-metrics.ts'
import type { OtherBrokers } from './other-brokers.ts'
import { RequestBatcher } from './request-batcher.ts'
import { type AdmissionRequest, retryWhileConcurrent, type TransactionAdmission } from './transaction-coordinator.ts'

export interface AdmissionRoutesOptions {
  readonly brokerId: number
  readonly image: () => MetadataImage
  readonly here: TransactionAdmission
  readonly others: Pick<OtherBrokers, 'ask'>
  readonly config: () => BrokerConfig
  readonly clock: Clock
  readonly meter: VerificationMeter
}

/** Verifies or adds the partitions of a transaction at its coordinator, which may be on this broker or another. */
export class AdmissionRoutes implements TransactionAdmission {
  readonly #options: AdmissionRoutesOptions
  readonly #requests: RequestBatcher<
    MessageInput<AddPartitionsToTxnRequestAddPartitionsToTxnTransaction>,
    AddPartitionsToTxnResponse
  >

  constructor(options: AdmissionRoutesOptions) {
    this.#options = options
    this.#requests = new RequestBatcher(options.clock, (coordinator, transactions) =>
      options.others.ask(coordinator, addPartitionsToTxnApi, { transactions }),
    )
  }

  admit(request: AdmissionRequest): Promise<ErrorName[][]> | undefined {
    const { clock, meter } = this.#options
    const startedMs = clock.monotonicMs()
    return this.#route(request)?.then((outcomes) => {
      meter.timeMs.record(clock.monotonicMs() - startedMs)
      meter.failures.add(outcomes.flat().filter((errorName) => errorName !== 'NONE').length)
      return outcomes
    })
  }

  #route(request: AdmissionRequest): Promise<ErrorName[][]> | undefined {
    const { brokerId, image, here, clock, config } = this.#options
    const partitions = image().topicsByName.get(TRANSACTION_STATE)?.partitions ?? []
    const coordinator = partitions[coordinatorPartition(request.transactionalId, partitions.length)]?.leader ?? -1
    if (coordinator === -1 || coordinator === brokerId) return here.admit(request)
    const ask = () => this.#ask(coordinator, request)
    return request.admittance === 'add' ? retryWhileConcurrent(ask, clock, config()) : ask()
  }

  async #ask(
    coordinator: number,
    { transactionalId, producerId, producerEpoch, partitions: topics, admittance }: AdmissionRequest,
  ): Promise<ErrorName[][]> {
    const failed = (errorName: ErrorName) => topics.map(({ partitions }) => partitions.map(() => errorName))
    const byName = new Map<string, number[]>()
    for (const { topic, partitions } of topics) byName.set(topic, [...(byName.get(topic) ?? []), ...partitions])
    const asked = [...byName].map(([name, partitions]) => ({ name, partitions }))
    const verifyOnly = admittance === 'verify'
    const transaction = { transactionalId, producerId, producerEpoch, verifyOnly, topics: asked }
    try {
      const answer = await this.#requests.add(coordinator, transactionalId, transaction)
      if (answer.errorCode !== 0) return failed(errorNameOf(answer.errorCode))
      const answers = new Map<string, ErrorName>()
      const result = answer.resultsByTransaction.find((one) => one.transactionalId === transactionalId)
      for (const { name, resultsByPartition } of result?.topicResults ?? []) {
        for (const { partitionIndex, partitionErrorCode } of resultsByPartition) {
          answers.set(`${name}-${partitionIndex}`, errorNameOf(partitionErrorCode))
        }
      }
      return topics.map(({ topic, partitions }) =>
        partitions.map((partition) => answers.get(`${topic}-${partition}`) ?? 'UNKNOWN_SERVER_ERROR'),
      )
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return failed(error.errorName)
    }
  }
}
