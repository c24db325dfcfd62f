import type { Client } from '@ottla/client'
import type { SeededRandom } from '@ottla/platform/simulated'

export interface Payment {
  /** The position of the payment in the input. */
  readonly id: number
  readonly account: string
  readonly region: string
  readonly amount: number
  readonly timestampMs: number
  readonly hasReceipt: boolean
}

export const INPUT_TOPICS = ['payments', 'receipts', 'accounts']
const ACCOUNTS = Array.from({ length: 6 }, (_, index) => `account-${index}`)
const ROUNDS = 20

/** Produces payments and their receipts in the order of their ids, and remembers them for the checkers. */
export class SqlInput {
  /** The payments that were sent. The brokers may not have the last ones yet. */
  readonly payments: Payment[] = []
  acknowledgedCount = 0
  readonly #client: Client
  readonly #random: SeededRandom

  constructor(client: Client, random: SeededRandom) {
    this.#client = client
    this.#random = random
  }

  /** The accounts are older than all payments, so a join must find each of them. */
  async writeAccounts(): Promise<void> {
    const timestampMs = this.#client.clock.now() - 1_000
    const records = ACCOUNTS.map((key) => ({ key, value: JSON.stringify({ owner: `owner of ${key}` }), timestampMs }))
    await this.#client.produce('accounts', records)
  }

  /** Produces payments gradually over `lengthMs`, so that faults occur while records are being processed. */
  async writeGradually(count: number, lengthMs: number): Promise<void> {
    for (let round = 0; round < ROUNDS; round++) {
      await this.write(count / ROUNDS)
      await this.#client.clock.sleep(lengthMs / ROUNDS)
    }
  }

  async write(count: number): Promise<void> {
    const random = this.#random
    const timestampMs = this.#client.clock.now()
    const payments = Array.from({ length: count }, (_, index) => ({
      id: this.payments.length + index,
      account: random.pick(ACCOUNTS),
      region: random.pick(['north', 'south', 'east', 'west']),
      amount: 1 + random.integer(99),
      hasReceipt: random.chance(0.6),
      timestampMs,
    }))
    this.payments.push(...payments)
    await this.#client.produce(
      'payments',
      payments.map(({ account, id, region, amount }) => ({
        key: account,
        value: JSON.stringify({ id, region, amount }),
        timestampMs,
      })),
    )
    const receipts = payments
      .filter(({ hasReceipt }) => hasReceipt)
      .map(({ id }) => ({ key: String(id), value: JSON.stringify({ id, code: `receipt ${id}` }), timestampMs }))
    if (receipts.length > 0) await this.#client.produce('receipts', receipts)
    this.acknowledgedCount = this.payments.length
  }
}
