import type { Platform } from '@ottla/platform'
import { within } from '../runtime/waiting.ts'

/** The timeout for each shutdown step, so that unavailable brokers cannot keep a worker from exiting. */
const STEP_MS = 6_000

/** Stops a worker's components in reverse order of starting. A step that fails or hangs does not block the rest. */
export class Shutdown {
  readonly #platform: Platform
  readonly #steps: (() => Promise<unknown>)[] = []
  #done: Promise<void> | undefined

  constructor(platform: Platform) {
    this.#platform = platform
  }

  /** Registers a shutdown step. `isBounded` means that the step enforces its own timeout. */
  add(part: string, stop: () => Promise<unknown>, { isBounded = false } = {}): void {
    const limit = { timeoutMs: STEP_MS, what: `stopping the ${part}` }
    this.#steps.unshift(isBounded ? stop : () => within(this.#platform.clock, limit, stop()))
  }

  run(): Promise<void> {
    this.#done ??= this.#run()
    return this.#done
  }

  async #run(): Promise<void> {
    for (let step = this.#steps.shift(); step !== undefined; step = this.#steps.shift()) {
      await step().catch((error: unknown) => this.#platform.logger.warn({ error }, 'the worker did not stop cleanly'))
    }
  }
}
