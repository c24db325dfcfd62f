import type { Client } from '@ottla/client'

export const PARTITION_COUNT = 2
export const inputTopics = ['events', 'questions', 'answers', 'orders', 'customers']
/**
 * Output topics in which only the last record of a key counts. In the other output topics, each key must occur once.
 */
const tableTopics = ['digit-counts', 'session-counts', 'order-names']
export const outputTopics = [...tableTopics, 'closed-windows', 'dialogs']

const WINDOW_MS = 60_000
/** The event time between phases. It is shorter than a window, so that windows stay open across phases. */
const PHASE_MS = 25_000
const customers = Array.from({ length: 20 }, (_, index) => `customer-${index}`)

/** Produces input whose results depend on the state from earlier phases, and tracks the expected results. */
export class MixedLedger {
  readonly #client: Client
  readonly #startMs = Math.floor(Date.now() / WINDOW_MS - 30) * WINDOW_MS
  /** The expected values, keyed by `TOPIC KEY`. */
  readonly #expected = new Map<string, string>()
  #phase = 0

  constructor(client: Client) {
    this.#client = client
  }

  get resultCount(): number {
    return this.#expected.size
  }

  async writePhase(): Promise<void> {
    const phase = this.#phase++
    const timestampMs = this.#timeOf(phase)
    const write = (topic: string, pairOf: (customer: string, index: number) => [string, string]) =>
      this.#client.produce(
        topic,
        customers.map(pairOf).map(([key, value]) => ({ key, value, timestampMs })),
      )
    await write('events', (customer, index) => [customer, String(index)])
    await write('questions', (customer) => [`${customer}/${phase}`, 'question'])
    await write('answers', (customer) => [`${customer}/${phase - 1}`, 'answer'])
    await write('orders', (customer) => [`order/${customer}/${phase}`, customer])
    await write('customers', (customer) => [customer, `${customer} in phase ${phase}`])
    for (const [index, customer] of customers.entries()) this.#expect(customer, index, phase)
  }

  /** Describes the first wrong, duplicate or missing result in the committed output, if any. */
  async difference(): Promise<string | undefined> {
    const found = new Map<string, string>()
    for (const topic of outputTopics) {
      for (let partition = 0; partition < PARTITION_COUNT; partition++) {
        const options = { topic, partition, from: 'earliest', until: 'end', isolation: 'read-committed' } as const
        for await (const { key, value } of this.#client.read(options)) {
          const subject = `${topic} ${Buffer.from(key!)}`
          if (found.has(subject) && !tableTopics.includes(topic)) return `${subject} is repeated`
          found.set(subject, String(value && Buffer.from(value)))
        }
      }
    }
    const wrong = [...this.#expected.keys(), ...found.keys()].find((one) => found.get(one) !== this.#expected.get(one))
    return wrong && `${wrong} is ${found.get(wrong)}, and should be ${this.#expected.get(wrong)}`
  }

  #expect(customer: string, index: number, phase: number): void {
    const expected = this.#expected
    const increment = (subject: string) => expected.set(subject, String(Number(expected.get(subject) ?? 0) + 1))
    const windowOf = (one: number) => this.#timeOf(one) - (this.#timeOf(one) % WINDOW_MS)
    increment(`digit-counts ${index % 10}`)
    increment(`session-counts ${customer}`)
    if (phase > 0) expected.set(`dialogs ${customer}/${phase - 1}`, 'question answer')
    for (let earlier = 0; earlier <= phase; earlier++) {
      expected.set(`order-names order/${customer}/${earlier}`, `${customer} in phase ${phase}`)
      const closesNow = windowOf(earlier) === windowOf(phase - 1) && windowOf(earlier) < windowOf(phase)
      if (closesNow) increment(`closed-windows ${customer}@${windowOf(earlier)}`)
    }
  }

  #timeOf(phase: number): number {
    return this.#startMs + phase * PHASE_MS
  }
}
