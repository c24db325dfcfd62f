import type { Clock } from '@ottla/platform'
import { KafkaJSNonRetriableError } from './errors.ts'
import type { Logger } from './types/config.ts'
import type { InstrumentationEvent } from './types/events.ts'

type Listener = (event: InstrumentationEvent<unknown>) => unknown

/** Events are numbered over the whole process. */
let nextId = 0

/** Tells listeners what a producer, consumer or admin does. What a listener throws ends up in the log. */
export class EventEmitter {
  readonly #names: Readonly<Record<string, string>>
  readonly #owner: string
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #listeners = new Map<string, Set<Listener>>()

  constructor(options: {
    readonly names: Readonly<Record<string, string>>
    readonly owner: 'producer' | 'consumer' | 'admin'
    readonly clock: Clock
    readonly logger: Logger
  }) {
    this.#names = options.names
    this.#owner = options.owner
    this.#clock = options.clock
    this.#logger = options.logger
  }

  /** Gives a function that removes the listener. */
  on(name: string, listener: Listener): () => void {
    if (!Object.values(this.#names).includes(name)) {
      const known = Object.keys(this.#names).map((key) => `${this.#owner}.events.${key}`)
      throw new KafkaJSNonRetriableError(`Event name should be one of ${known.join(', ')}`)
    }
    const listeners = this.#listeners.get(name) ?? new Set()
    this.#listeners.set(name, listeners)
    // The same function may be given twice.
    const own: Listener = (event) => listener(event)
    listeners.add(own)
    return () => listeners.delete(own)
  }

  /** Whether an event is worth its payload. */
  has(name: string): boolean {
    return (this.#listeners.get(name)?.size ?? 0) > 0
  }

  emit(name: string, payload?: unknown): void {
    const listeners = this.#listeners.get(name)
    if (listeners === undefined || listeners.size === 0) return
    const event = { id: nextId as unknown as string, type: name, timestamp: this.#clock.now(), payload }
    nextId += 1
    for (const listener of [...listeners]) {
      void (async () => listener(event))().catch((error: unknown) => {
        const { message, stack } = error as Error
        this.#logger.error(`Failed to execute listener: ${message}`, { eventName: name, stack })
      })
    }
  }
}
