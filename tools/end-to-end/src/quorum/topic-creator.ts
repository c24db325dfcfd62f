import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, succeeded } from '@ottla/client'

/** Thousands of topics would prove no more than hundreds. */
const PAUSE_MS = 200

/** Creates one topic after the other, and keeps what it was told. */
export class TopicCreator {
  readonly answered = new Set<string>()
  unknownCount = 0
  readonly #name: string
  readonly #client: Client
  #isStopped = false
  #running: Promise<void> = Promise.resolve()

  static async start(name: string, bootstrap: string): Promise<TopicCreator> {
    const creator = new TopicCreator(
      name,
      await connect({ logger: false, bootstrapServers: bootstrap, retryTimeoutMs: 30_000 }),
    )
    creator.#running = creator.#run()
    return creator
  }

  private constructor(name: string, client: Client) {
    this.#name = name
    this.#client = client
  }

  async stop(): Promise<void> {
    if (this.#isStopped) return
    this.#isStopped = true
    await this.#running
    await this.#client.close()
  }

  async #run(): Promise<void> {
    for (let number = 1; !this.#isStopped; number += 1) {
      const name = `${this.#name}-${number}`
      try {
        succeeded(await this.#client.admin.topics.create([{ name, partitions: 1 }]))
        this.answered.add(name)
      } catch {
        // Whether it is there is not known: the next one has another name.
        this.unknownCount += 1
      }
      await delay(PAUSE_MS)
    }
  }
}
