import { isRetriableError, type Producer } from '@ottla/client'
import type { RecordToWrite } from '../runtime/task-host.ts'
import type { Instance } from './instance.ts'

/**
 * Writes the dead letters of the global stores, which have no transaction. Every instance reads those topics, and so
 * writes its own letter of a record. `ottla dead-letters replay` sends one of them.
 */
export class GlobalDeadLetters {
  readonly #instance: Instance
  readonly #waiting: RecordToWrite[] = []
  #producer: Producer | undefined

  constructor(instance: Instance) {
    this.#instance = instance
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0
  }

  /** Without the safe defaults, there are none, as in Kafka Streams. */
  add(letter: RecordToWrite): void {
    if (this.#instance.settings.task.failedRecordEffects === 'discard') this.#waiting.push(letter)
  }

  /** Keeps the letters for the next call if the brokers are unavailable. */
  async write(): Promise<void> {
    const { client, settings, logger } = this.#instance
    this.#producer ??= client.producer(settings.producer)
    try {
      for (; !this.isEmpty; this.#waiting.shift()) {
        const { topic, timestamp, ...letter } = this.#waiting[0]!
        await this.#producer.send(topic, { ...letter, timestampMs: timestamp })
      }
    } catch (error) {
      if (!isRetriableError(error)) throw error
      logger.warn({ error }, 'could not write the dead letter of a global store; retrying')
    }
  }

  async close(): Promise<void> {
    await this.#producer?.close()
  }
}
