import type { Controller } from '@ottla/controller'
import { KafkaError } from '@ottla/protocol'

export interface ProducerIdsOptions {
  readonly controller: Controller
  readonly brokerId: number
  readonly brokerEpoch: () => number
  /** Returns the lowest id that may be used. Lower ones may belong to the producers of a link's source. */
  readonly floor?: () => number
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
    if (this.#hasNext()) return this.#take()
    return this.#nextAfterLoad()
  }

  async #nextAfterLoad(): Promise<number> {
    // Loop, because other callers waiting for the same block may use it up.
    while (!this.#hasNext()) {
      this.#loading ??= this.#load().finally(() => {
        this.#loading = undefined
      })
      await this.#loading
    }
    return this.#take()
  }

  #hasNext(): boolean {
    this.#nextId = Math.max(this.#nextId, this.#options.floor?.() ?? 0)
    return this.#nextId < this.#endId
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
