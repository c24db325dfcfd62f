/** IDs start above 2^53, so a conversion to a double changes them. */
const FIRST_ID = 9_000_000_000_000_000_001n
const FIRST_TIME_MS = Date.UTC(2024, 1, 29, 23, 59)
const CUSTOMERS = 101

/** Generates orders, and computes the line that the sink must write for each of them. */
export class OrderLedger {
  /** Whether orders use the field that the second schema version adds. */
  hasChannels = false
  readonly #expected: string[] = []
  readonly #totals = new Map<string, { orderCount: number; totalCents: number }>()

  get count(): number {
    return this.#expected.length
  }

  /** Returns the next order as JSON. */
  next(): string {
    const { count } = this
    const order = {
      customer: `Zoë-${count % CUSTOMERS}`,
      id: `${FIRST_ID + BigInt(count)}`,
      placedAt: FIRST_TIME_MS + count * 37,
      cents: ((count * 7919) % 50_000) - 500,
      coupon: count % 3 === 0 ? null : `春-${count % 7}`,
      channel: this.hasChannels && count % 5 > 0 ? 'web' : null,
    }
    const { orderCount = 0, totalCents = 0 } = this.#totals.get(order.customer) ?? {}
    const total = { orderCount: orderCount + 1, totalCents: totalCents + order.cents }
    this.#totals.set(order.customer, total)
    this.#expected.push(formatJson({ ...order, ...total }))
    return formatJson(order)
  }

  /** Counts the first `count` orders that have no line yet. Throws if a line is wrong or repeated. */
  countMissing(lines: readonly string[], count = this.count): number {
    const missing = new Set(this.#expected)
    for (const line of lines) {
      if (missing.delete(line)) continue
      throw new Error(`the sink wrote a ${this.#expected.includes(line) ? 'repeated' : 'wrong'} total: ${line}`)
    }
    return this.#expected.slice(0, count).filter((line) => missing.has(line)).length
  }
}

/** Writes the ID as a JSON number with all of its digits. */
function formatJson(order: { readonly id: string }): string {
  return JSON.stringify(order).replace(`"${order.id}"`, order.id)
}
