/** Input for the four Streams examples, and the expected results, computed without Streams. */
export interface LoadRecord {
  readonly topic: string
  readonly key: string | null
  readonly value: string
  readonly partition?: number
}

export interface ExampleLoad {
  readonly example: string
  readonly outputs: readonly string[]
  /** Whether the output is a table, in which only the last record of each key is compared. */
  readonly isTable?: boolean
  /** Generates the input records for one second of event time. */
  next(timeMs: number): LoadRecord[]
  /** Returns a record that produces no output but advances a partition's stream time, so that its windows close. */
  tick?(timeMs: number, partition: number): LoadRecord
  /** Returns the expected results as `TOPIC KEY VALUE` lines. */
  expected(): string[]
}

type Draw = (count: number) => number

const MINUTE_MS = 60_000
const at = (timeMs: number) => new Date(timeMs).toISOString()

export function exampleLoads(random: () => number): ExampleLoad[] {
  const draw: Draw = (count) => Math.floor(random() * count)
  return [wordCount(draw), clicksPerWindow(draw), ordersAndPayments(draw), fraudByVelocity(draw)]
}

function wordCount(draw: Draw): ExampleLoad {
  const counts = new Map<string, number>()
  return {
    example: 'word-count',
    outputs: ['word-counts'],
    isTable: true,
    next() {
      const words = Array.from({ length: 5 }, () => `word${draw(500)}`)
      for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1)
      return [{ topic: 'lines', key: null, value: words.join(' ') }]
    },
    expected: () => [...counts].map(([word, count]) => `word-counts ${word} ${count}`),
  }
}

function clicksPerWindow(draw: Draw): ExampleLoad {
  const minutes = new Map<string, { page: string; minute: string; clicks: number }>()
  return {
    example: 'clicks-per-window',
    outputs: ['clicks-per-minute'],
    next(nowMs) {
      // Make the record late, but keep it within the grace period.
      const timeMs = nowMs - draw(9000)
      const [page, minute] = [`/page/${draw(10)}`, at(timeMs - (timeMs % MINUTE_MS))]
      minutes.set(page + minute, { page, minute, clicks: (minutes.get(page + minute)?.clicks ?? 0) + 1 })
      return [{ topic: 'clicks', key: page, value: JSON.stringify({ at: at(timeMs) }) }]
    },
    tick: (timeMs, partition) => ({
      topic: 'clicks',
      key: 'tick',
      value: JSON.stringify({ at: at(timeMs) }),
      partition,
    }),
    expected: () =>
      [...minutes.values()].map(({ page, ...rest }) => `clicks-per-minute ${page} ${JSON.stringify(rest)}`),
  }
}

function ordersAndPayments(draw: Draw): ExampleLoad {
  const orders = new Map<string, { total: number; paid: number | null }>()
  /** Order IDs by payment time. */
  const due = new Map<number, { id: string; isInTime: boolean }[]>()
  return {
    example: 'orders-and-payments',
    outputs: ['paid-orders', 'unpaid-orders'],
    next(timeMs) {
      const [id, total, delayMs] = [`order-${orders.size}`, 1 + draw(100), 1000 * draw(20 * 60)]
      orders.set(id, { total, paid: null })
      due.set(timeMs + delayMs, [...(due.get(timeMs + delayMs) ?? []), { id, isInTime: delayMs <= 15 * MINUTE_MS }])
      const payments = (due.get(timeMs) ?? []).map(({ id, isInTime }) => {
        const order = orders.get(id)!
        if (isInTime) order.paid = order.total
        return { topic: 'payments', key: id, value: JSON.stringify({ amount: order.total, at: at(timeMs) }) }
      })
      return [{ topic: 'orders', key: id, value: JSON.stringify({ total, at: at(timeMs) }) }, ...payments]
    },
    tick: (timeMs, partition) => ({
      topic: 'payments',
      key: 'tick',
      value: JSON.stringify({ amount: 0, at: at(timeMs) }),
      partition,
    }),
    expected: () =>
      [...orders].map(([id, one]) => `${one.paid === null ? 'un' : ''}paid-orders ${id} ${JSON.stringify(one)}`),
  }
}

function fraudByVelocity(draw: Draw): ExampleLoad {
  const alerts: string[] = []
  let lastMinute: { card: string; amount: number; timeMs: number }[] = []
  return {
    example: 'fraud-by-velocity',
    outputs: ['fraud-alerts'],
    next(timeMs) {
      const [card, amount] = [`card-${draw(20)}`, 1 + draw(100)]
      lastMinute = [...lastMinute.filter((one) => one.timeMs > timeMs - MINUTE_MS), { card, amount, timeMs }]
      const own = lastMinute.filter((one) => one.card === card)
      const alert = { at: at(timeMs), charges: own.length, total: own.reduce((sum, one) => sum + one.amount, 0) }
      if (own.length > 3) alerts.push(`fraud-alerts ${card} ${JSON.stringify(alert)}`)
      return [{ topic: 'charges', key: card, value: JSON.stringify({ amount, at: at(timeMs) }) }]
    },
    expected: () => alerts,
  }
}
