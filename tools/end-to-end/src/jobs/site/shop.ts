import { randomOf } from '@ottla/rig'
import type { Database } from './databases.ts'

export const COUNTRIES = ['DE', 'FR', 'JP', 'BR', 'US']
const CUSTOMERS = 40
/** The examples' own rows have lower ids. */
const FIRST_ID = 100

/** The source application of the jobs that read a database. It inserts, updates and deletes in the tables of shop.sql. */
export class Shop {
  readonly #database: Database
  readonly #random = randomOf(1)
  #nextOrder = FIRST_ID

  constructor(database: Database) {
    this.#database = database
  }

  async fill(orders: number): Promise<void> {
    await this.#database.query(`
      INSERT INTO customers (id, name, country)
      SELECT ${FIRST_ID} + n, 'Zoë O''Brien 顧客 ' || n, ('{${COUNTRIES}}'::text[])[n % ${COUNTRIES.length} + 1]
      FROM generate_series(0, ${CUSTOMERS - 1}) n;
      ${this.#placeOrders(orders)}`)
  }

  async backfill(): Promise<void> {
    await this.#database.queryAsApplication(this.#placeOrders(300, "now() - interval '30 days'"))
  }

  async step(): Promise<void> {
    // The first orders and customers never change, so that no country loses all of its rows.
    const pickOrder = () => this.#pick(FIRST_ID + CUSTOMERS, this.#nextOrder)
    const customer = this.#pick(FIRST_ID + COUNTRIES.length, FIRST_ID + CUSTOMERS)
    const changes = [
      `UPDATE items SET amount = amount + 0.05 WHERE order_id = ${pickOrder()}`,
      `UPDATE orders SET customer_id = ${customer} WHERE id = ${pickOrder()}`,
      `UPDATE customers SET country = '${COUNTRIES[this.#pick(0, COUNTRIES.length)]}' WHERE id = ${customer}`,
      `DELETE FROM orders WHERE id = ${pickOrder()}`,
    ]
    await this.#database.queryAsApplication(`${changes[this.#nextOrder % changes.length]}; ${this.#placeOrders(1)}`)
  }

  #pick(from: number, below: number): number {
    return from + Math.floor(this.#random() * (below - from))
  }

  #placeOrders(count: number, time = 'now()'): string {
    const ids = `generate_series(${this.#nextOrder}, ${this.#nextOrder + count - 1}) n`
    this.#nextOrder += count
    return `
      INSERT INTO orders (id, customer_id, placed_at) SELECT n, ${FIRST_ID} + n % ${CUSTOMERS}, ${time} FROM ${ids};
      INSERT INTO items (id, order_id, amount)
      SELECT 2 * n + line, n, (n * 7919 + line) % 20000 / 100.0 FROM ${ids}, generate_series(0, 1) line`
  }
}
