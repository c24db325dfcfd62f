import { type Client, connect, type JobOptions } from '@ottla/client'
import type { Row } from '../observer.ts'
import type { Site } from './site.ts'

/** The source application of the jobs that read a topic. It keeps the rows that its acknowledged records must become. */
export class Feed {
  readonly client: Client
  /** How far the timestamps of new records are in the past. */
  ageMs = 0
  readonly #producer: ReturnType<Client['producer']>
  readonly #topic: string
  readonly #acknowledged: Row[] = []
  readonly #inFlight = new Set<{ readonly sentMs: number }>()
  #failure: unknown

  static async open(site: Site, topic: string, settings: Parameters<typeof connect>[0]): Promise<Feed> {
    // The short age of the metadata lets the producer use new partitions within a cell.
    const client = await connect({ ...settings, logger: false, metadataMaxAgeMs: 5000 })
    const feed = new Feed(client, topic)
    site.defer(() => feed.close())
    return feed
  }

  private constructor(client: Client, topic: string) {
    this.client = client
    this.#topic = topic
    // A record that timed out might be stored or not, so the producer outlasts every outage.
    this.#producer = client.producer({ deliveryTimeoutMs: 900_000 })
  }

  get acknowledged(): Row[] {
    return [...this.#acknowledged]
  }

  /** How long the oldest record in flight has waited for its acknowledgement. */
  get stalledMs(): number {
    const [oldest] = this.#inFlight
    return oldest === undefined ? 0 : performance.now() - oldest.sentMs
  }

  /** Sends a record without waiting, and throws if an earlier one has failed. Without `row`, the job must leave it out. */
  send(
    key: string,
    value: string | Uint8Array,
    row?: Row,
    timestampMs = Date.now() - this.ageMs,
    options?: JobOptions,
  ): void {
    if (this.#failure !== undefined) throw this.#failure
    const flight = { sentMs: performance.now() }
    this.#inFlight.add(flight)
    void this.#producer
      .send(this.#topic, { key, value, timestampMs }, options)
      .then(
        () => row && this.#acknowledged.push(row),
        (error: unknown) => {
          this.#failure = error
        },
      )
      .finally(() => this.#inFlight.delete(flight))
  }

  /** Returns the right result. A record in flight adds a row that no result has, so a stalled job cannot look complete. */
  expected(): Row[] {
    const pending: Row[] = this.#inFlight.size > 0 ? [['unacknowledged', `${this.#inFlight.size} records`]] : []
    return [...pending, ...this.#acknowledged]
  }

  async close(): Promise<void> {
    await this.#producer.close({ timeoutMs: 0 })
    await this.client.close()
  }
}
