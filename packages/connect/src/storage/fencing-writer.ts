import type { Client, Producer } from '@ottla/client'
import { Mutex } from '@ottla/platform'
import type { TextRecord } from './record-log.ts'

export interface FencingWriterOptions {
  readonly client: Client
  readonly topic: string
  readonly transactionalId: string
}

/** Writes to the config topic in transactions, so that a new leader fences the previous one (KIP-618). */
export class FencingWriter {
  readonly #options: FencingWriterOptions
  readonly #mutex = new Mutex()
  #producer: Producer | undefined

  constructor(options: FencingWriterOptions) {
    this.#options = options
  }

  /** Fences the previous leader, unless this writer already has. */
  claim(): Promise<void> {
    return this.#exclusive(async () => {
      if (this.#producer !== undefined) return
      const { client, transactionalId } = this.#options
      this.#producer = client.producer({ transactionalId, lingerMs: 0 })
      await this.#producer.transaction(() => Promise.resolve())
    })
  }

  /** Writes records that the topic's log has routed. */
  write(records: readonly TextRecord[]): Promise<void> {
    return this.#exclusive(async () => {
      if (this.#producer === undefined)
        throw new Error('this worker was fenced and can no longer write the config topic')
      await this.#producer.transaction((transaction) => transaction.send(this.#options.topic, records))
    })
  }

  release(): void {
    void this.#producer?.close({ timeoutMs: 0 })
    this.#producer = undefined
  }

  #exclusive(work: () => Promise<void>): Promise<void> {
    return this.#mutex.runExclusive(() =>
      work().catch((error: unknown) => {
        this.release()
        throw error
      }),
    )
  }
}
