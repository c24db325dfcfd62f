import { hasControllerRegistration, type MetadataPublisher } from '@ottla/metadata'
import { type Clock, type Logger, rateLimited, type Timer } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { type Controller, NODE_CONTEXT } from '../api/controller.ts'
import { type ControllerRegistration, registrationRequest } from '../operations/brokers.ts'

export interface ControllerRegistrarOptions {
  /** The active controller, which may be on another node. */
  readonly controller: Controller
  readonly metadata: MetadataPublisher
  readonly registration: ControllerRegistration
  readonly clock: Clock
  readonly logger: Logger
}

const RETRY_MS = 1_000
const WARNING_INTERVAL_MS = 60_000

/** Keeps this controller's endpoints registered in the cluster metadata (KIP-919). */
export class ControllerRegistrar {
  readonly #options: ControllerRegistrarOptions
  readonly #rateLimitedLogger: Logger
  readonly #unsubscribe: () => void
  #isAsking = false
  #isStopped = false
  #timer: Timer | undefined

  constructor(options: ControllerRegistrarOptions) {
    const { metadata, logger, clock } = options
    this.#options = options
    this.#rateLimitedLogger = rateLimited(logger, clock, WARNING_INTERVAL_MS)
    this.#unsubscribe = metadata.onMoved(() => this.#check())
    this.#check()
  }

  stop(): void {
    this.#isStopped = true
    this.#unsubscribe()
    this.#timer?.cancel()
  }

  #check(): void {
    const { metadata, registration } = this.#options
    const { image } = metadata
    if (this.#isAsking || this.#isStopped || !hasControllerRegistration(image.features)) return
    if (image.controllers.get(registration.controllerId)?.incarnationId === registration.incarnationId) return
    this.#isAsking = true
    void this.#register().then((isDone) => {
      this.#isAsking = false
      // After a success no retry is needed: the image with the registration will arrive.
      if (!isDone && !this.#isStopped) this.#timer = this.#options.clock.setTimer(RETRY_MS, () => this.#check())
    })
  }

  async #register(): Promise<boolean> {
    const { controller, registration } = this.#options
    try {
      await controller.registerController(registrationRequest(registration), NODE_CONTEXT)
      return true
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#rateLimitedLogger.warn({ error }, 'this controller cannot be registered yet; retrying')
      return false
    }
  }
}
