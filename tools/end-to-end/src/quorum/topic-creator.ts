import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, succeeded } from '@ottla/client'

/** The pause between topic creations, which limits a run to hundreds of topics. */
const PAUSE_MS = 200

/** Creates topics one at a time and records which were acknowledged. */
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
        // The topic may or may not exist, so continue with a new name.
        this.unknownCount += 1
      }
      await delay(PAUSE_MS)
    }
  }
}
