import { setTimeout as delay } from 'node:timers/promises'
import { type Client, succeeded } from '@ottla/client'

/** Creates and alters topics one at a time, and records the acknowledged changes. */
export class MetadataChanges {
  /** The last acknowledged retention of each created topic, or `undefined` if it is uncertain. */
  readonly #retention = new Map<string, string | undefined>()
  readonly #client: Client
  #unknownCount = 0
  #isStopped = false
  #running: Promise<void> | undefined

  constructor(client: Client) {
    this.#client = client
  }

  get count(): number {
    return this.#retention.size
  }

  /** The number of changes that failed and may or may not have been applied. */
  get unknownCount(): number {
    return this.#unknownCount
  }

  start(): void {
    this.#running = this.#run()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
  }

  /** Lists the acknowledged changes that `client` cannot see. Brokers may lag briefly. */
  async missing(client: Client): Promise<string[]> {
    const answered = new Map(this.#retention)
    const deadlineMs = performance.now() + KNOWN_WITHIN_MS
    for (;;) {
      const missing = await missingOf(answered, client)
      if (missing.length === 0 || performance.now() > deadlineMs) return missing
      await delay(PAUSE_MS)
    }
  }

  async #run(): Promise<void> {
    const { admin } = this.#client
    for (let number = 1; !this.#isStopped; number += 1) {
      const name = `topic-${number}`
      const isThere = await this.#tried(() =>
        admin.topics.create([{ name, partitions: 1 + (number % 3) }]).then(succeeded),
      )
      if (isThere) {
        this.#retention.set(name, undefined)
        const value = String(1_000_000 + number)
        const changes = [{ name: 'retention.ms', operation: 'set', value }] as const
        if (
          await this.#tried(() => admin.configs.alter([{ resource: { type: 'topic', name }, changes }]).then(succeeded))
        )
          this.#retention.set(name, value)
      }
      await delay(PAUSE_MS)
    }
  }

  async #tried(change: () => Promise<unknown>): Promise<boolean> {
    try {
      await change()
      return true
    } catch {
      this.#unknownCount += 1
      return false
    }
  }
}

async function missingOf(answered: ReadonlyMap<string, string | undefined>, client: Client): Promise<string[]> {
  const known = new Set((await client.admin.topics.list()).map(({ name }) => name))
  const missing = [...answered.keys()].filter((name) => !known.has(name)).map((name) => `topic ${name}`)
  const looked = [...answered].slice(-SETTINGS_LOOKED_AT)
  for (const [name, expected] of looked) {
    if (expected === undefined || !known.has(name)) continue
    const described = await client.admin.configs.describe([{ type: 'topic', name }], { names: ['retention.ms'] })
    const [entry] = succeeded(described)[0]!.settings
    if (entry?.value !== expected) missing.push(`${name}: retention.ms is ${entry?.value} and not ${expected}`)
  }
  return missing
}

const PAUSE_MS = 20
const KNOWN_WITHIN_MS = 60_000
/** The number of topics whose settings are checked, at one request each. */
const SETTINGS_LOOKED_AT = 20
