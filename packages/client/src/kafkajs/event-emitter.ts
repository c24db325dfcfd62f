import type { Clock } from '@ottla/platform'
import { KafkaJSNonRetriableError } from './errors.ts'
import type { Logger } from './types/config.ts'
import type { InstrumentationEvent } from './types/events.ts'

type Listener = (event: InstrumentationEvent<unknown>) => unknown

/** Event ids are unique within the process. */
let nextId = 0

/** Emits the instrumentation events of a producer, consumer or admin. Exceptions from listeners are logged. */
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

  /** Adds a listener and returns a function that removes it. */
  on(name: string, listener: Listener): () => void {
    if (!Object.values(this.#names).includes(name)) {
      const known = Object.keys(this.#names).map((key) => `${this.#owner}.events.${key}`)
      throw new KafkaJSNonRetriableError(`Event name should be one of ${known.join(', ')}`)
    }
    const listeners = this.#listeners.get(name) ?? new Set()
    this.#listeners.set(name, listeners)
    // Wrap the listener, so that the same function can be registered twice.
    const own: Listener = (event) => listener(event)
    listeners.add(own)
    return () => listeners.delete(own)
  }

  /** Whether an event has listeners, so that callers can skip building its payload. */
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
