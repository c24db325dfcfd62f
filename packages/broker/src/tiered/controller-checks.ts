import { type Controller, NODE_CONTEXT } from '@ottla/controller'
import type { Clock } from '@ottla/platform'
import { type ErrorName, errorNameOf, type Uuid } from '@ottla/protocol'
import { alterPartitionRequest } from '@ottla/protocol/messages'
import type { Partition } from '../replica/partition.ts'

export interface ControllerChecksOptions {
  readonly controller: Pick<Controller, 'alterPartition'>
  readonly clock: Clock
  readonly brokerId: number
  readonly brokerEpoch: () => number
}

const API_VERSION = 3
const DEADLINE_MS = 10_000

/**
 * Confirms facts with the active controller before remote segments are deleted or reported as lost. This broker's metadata
 * can be out of date: a topic that it does not know may be new, and a partition that it leads may have a new leader.
 *
 * Each check is an AlterPartition request with partition epoch -1. The controllers of both Ottla and Kafka always
 * reject it, and the error shows how far it got. The methods reject with a `KafkaError` if there is no response.
 */
export class ControllerChecks {
  readonly #options: ControllerChecksOptions

  constructor(options: ControllerChecksOptions) {
    this.#options = options
  }

  async isDeleted(topicId: Uuid): Promise<boolean> {
    return (await this.#ask(topicId, 0, -1)) === 'UNKNOWN_TOPIC_ID'
  }

  async isLeader({ topicId, partition, leaderEpoch }: Partition): Promise<boolean> {
    return (await this.#ask(topicId, partition, leaderEpoch)) === 'INVALID_UPDATE_VERSION'
  }

  async #ask(topicId: Uuid, partitionIndex: number, leaderEpoch: number): Promise<ErrorName> {
    const { controller, clock, brokerId, brokerEpoch } = this.#options
    const topics = [{ topicId, partitions: [{ partitionIndex, leaderEpoch, partitionEpoch: -1 }] }]
    const request = alterPartitionRequest.create({ brokerId, brokerEpoch: brokerEpoch(), topics })
    const context = { ...NODE_CONTEXT, apiVersion: API_VERSION, deadlineMs: clock.monotonicMs() + DEADLINE_MS }
    const response = await controller.alterPartition(request, context)
    return errorNameOf(response.topics[0]?.partitions[0]?.errorCode ?? response.errorCode)
  }
}
