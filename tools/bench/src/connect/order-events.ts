const CUSTOMERS = ['Ana Souza', 'Jürgen Weiß', 'Priya Nair', 'Tom Baker', 'Chloé Martin', 'Wei Chen', 'Omar Haddad']
const STATES = ['created', 'paid', 'packed', 'shipped', 'cancelled']
const FIRST_TIME_MS = Date.UTC(2026, 0, 1)

/** Returns the ID of an order. All IDs have the same length. */
export function orderId(index: number): string {
  return `ord-${String(index).padStart(12, '0')}`
}

/** Builds an order as one line of JSON, of 230 to 340 bytes. The same index always results in the same order. */
export function orderEvent(index: number): string {
  const hash = Math.imul(index + 1, 0x9e3779b1) >>> 8
  const items = Array.from({ length: 1 + (hash % 3) }, (_, item) => ({
    sku: `SKU-${(hash * (item + 3)) % 90_000}`,
    quantity: 1 + ((hash >>> item) % 4),
    price: ((hash >>> (item + 2)) % 20_000) / 100,
  }))
  return JSON.stringify({
    id: orderId(index),
    createdAt: new Date(FIRST_TIME_MS + index * 37).toISOString(),
    customer: { id: 4_000_000_000 + (hash % 250_000), name: CUSTOMERS[hash % CUSTOMERS.length] },
    state: STATES[hash % STATES.length],
    currency: 'EUR',
    coupon: hash % 11 === 0 ? `SAVE${hash % 50}` : null,
    isGift: hash % 13 === 0,
    items,
  })
}
