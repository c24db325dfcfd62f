import type { Controller } from '@ottla/controller'
import { KafkaError } from '@ottla/protocol'

export interface ProducerIdsOptions {
  readonly controller: Controller
  readonly brokerId: number
  readonly brokerEpoch: () => number
}

/**
 * Allocates producer ids from the block that the controller assigned to this broker. The rest of a block is discarded
 * at shutdown, so that an id is never reused.
 */
export class ProducerIds {
  readonly #options: ProducerIdsOptions
  #nextId = 0
  #endId = 0
  #loading: Promise<void> | undefined

  constructor(options: ProducerIdsOptions) {
    this.#options = options
  }

  /** Returns the next producer id, synchronously unless a new block is needed. */
  next(): number | Promise<number> {
    if (this.#nextId < this.#endId) return this.#take()
    return this.#nextAfterLoad()
  }

  async #nextAfterLoad(): Promise<number> {
    // Loop, because other callers waiting for the same block may use it up.
    while (this.#nextId >= this.#endId) {
      this.#loading ??= this.#load().finally(() => {
        this.#loading = undefined
      })
      await this.#loading
    }
    return this.#take()
  }

  #take(): number {
    const id = this.#nextId
    this.#nextId += 1
    return id
  }

  async #load(): Promise<void> {
    const { controller, brokerId, brokerEpoch } = this.#options
    const block = await controller.allocateProducerIds(
      { brokerId, brokerEpoch: brokerEpoch() },
      { apiVersion: 0, principal: 'User:ANONYMOUS' },
    )
    const error = KafkaError.fromCode(block.errorCode)
    if (error !== undefined) throw error
    this.#nextId = block.producerIdStart
    this.#endId = block.producerIdStart + block.producerIdLen
  }
}
