import { hasControllerRegistration, type MetadataPublisher } from '@ottla/metadata'
import { backoffAfter, type Clock, type Logger, rateLimited, type Timer } from '@ottla/platform'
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
/** The pauses between successful registrations, which are repeated only if another process has this node's id. */
const DUPLICATE_BACKOFF = { backoffMs: 5_000, backoffMaxMs: 3_600_000 }
const WARNING_INTERVAL_MS = 60_000

/** Keeps this controller's endpoints registered in the cluster metadata (KIP-919). */
export class ControllerRegistrar {
  readonly #options: ControllerRegistrarOptions
  readonly #rateLimitedLogger: Logger
  readonly #unsubscribe: () => void
  /** Whether a request is in flight, or the pause after one has not ended. */
  #isAsking = false
  #registrationCount = 0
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
    const registered = image.controllers.get(registration.controllerId)
    if (registered?.incarnationId === registration.incarnationId) return
    if (this.#registrationCount > 1) {
      const addresses = registered?.endpoints.map(({ host, port }) => `${host}:${port}`)
      const fields = { nodeId: registration.controllerId, addresses }
      this.#rateLimitedLogger.error(fields, 'another process keeps registering with this node.id; stop one of the two')
    }
    this.#isAsking = true
    void this.#register().then((isDone) => {
      if (this.#isStopped) return
      if (isDone) this.#registrationCount += 1
      const pauseMs = isDone ? backoffAfter(this.#registrationCount, DUPLICATE_BACKOFF) : RETRY_MS
      this.#timer = this.#options.clock.setTimer(pauseMs, () => {
        this.#isAsking = false
        this.#check()
      })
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
