/** Queries that depend on event time, each with a batch computation of its result. */

export interface TimedEvent {
  readonly id: number
  readonly topic: 'clicks' | 'orders'
  readonly shop: number
  readonly timestampMs: number
}

export interface WindowQuery {
  readonly type: 'STREAM' | 'TABLE'
  /** Its rows have a string `TAG` that identifies them, and a number `N`. */
  readonly select: string
  /** True if no row may be written twice with exactly-once processing. */
  readonly isFinal: boolean
  compute(clicks: readonly TimedEvent[], orders: readonly TimedEvent[]): Map<string, number>
}

export const GRACE_MS = 1000
const SIZE_MS = 2000
const WITHIN_MS = 3000
const GRACE = `GRACE PERIOD ${GRACE_MS} MILLISECONDS`
const TUMBLING = `WINDOW TUMBLING (SIZE ${SIZE_MS} MILLISECONDS, ${GRACE})`
const tagOf = (key: string) => `CAST(${key} AS STRING) + '@' + CAST(WINDOWSTART AS STRING) tag`
const COUNTS = `SELECT shop, ${tagOf('shop')}, COUNT(*) n FROM clicks`
const startOf = (timestampMs: number, advanceMs = SIZE_MS) => timestampMs - (timestampMs % advanceMs)

function count(tags: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const tag of tags) counts.set(tag, (counts.get(tag) ?? 0) + 1)
  return counts
}

const countByShop = (clicks: readonly TimedEvent[]) =>
  count(clicks.map((one) => `${one.shop}@${startOf(one.timestampMs)}`))

const findOrder = (click: TimedEvent, orders: readonly TimedEvent[]) =>
  orders.find(({ id, timestampMs }) => id === click.id && Math.abs(timestampMs - click.timestampMs) <= WITHIN_MS)

const leftJoin = (on: string): WindowQuery => ({
  type: 'STREAM',
  select: `SELECT c.${on}, CAST(c.id AS STRING) tag, CASE WHEN o.shop IS NULL THEN 1 ELSE 2 END n
    FROM clicks c LEFT JOIN orders o WITHIN ${WITHIN_MS} MILLISECONDS ${GRACE} ON c.${on} = o.${on}`,
  isFinal: true,
  compute: (clicks, orders) => new Map(clicks.map((click) => [`${click.id}`, findOrder(click, orders) ? 2 : 1])),
})

export const WINDOW_QUERIES = {
  UPDATES: { type: 'TABLE', select: `${COUNTS} ${TUMBLING} GROUP BY shop`, isFinal: false, compute: countByShop },
  FINALS: {
    type: 'TABLE',
    select: `${COUNTS} ${TUMBLING} GROUP BY shop EMIT FINAL`,
    isFinal: true,
    compute: countByShop,
  },
  HOPS: {
    type: 'TABLE',
    select: `${COUNTS} WINDOW HOPPING (SIZE ${2 * SIZE_MS} MILLISECONDS, ADVANCE BY ${SIZE_MS} MILLISECONDS, ${GRACE}) GROUP BY shop`,
    isFinal: false,
    compute: (clicks) =>
      count(
        clicks.flatMap(({ shop, timestampMs }) => [0, SIZE_MS].map((ms) => `${shop}@${startOf(timestampMs) - ms}`)),
      ),
  },
  SESSIONS: {
    type: 'TABLE',
    select: `${COUNTS} WINDOW SESSION (${SIZE_MS} MILLISECONDS, ${GRACE}) GROUP BY shop EMIT FINAL`,
    isFinal: true,
    compute(clicks) {
      const sessions = new Map<number, { startMs: number; endMs: number }>()
      const tags = clicks
        .toSorted((a, b) => a.timestampMs - b.timestampMs)
        .map(({ shop, timestampMs }) => {
          const last = sessions.get(shop)
          const startMs = last !== undefined && timestampMs - last.endMs <= SIZE_MS ? last.startMs : timestampMs
          sessions.set(shop, { startMs, endMs: timestampMs })
          return `${shop}@${startMs}`
        })
      return count(tags)
    },
  },
  REPARTITIONED_JOIN: leftJoin('id'),
  KEYED_JOIN: leftJoin('k'),
  // The final results of the first window pass through another repartition topic, long after their timestamps.
  TOTALS: {
    type: 'TABLE',
    select: `SELECT parity, ${tagOf('parity')}, SUM(n) n
      FROM (SELECT shop, shop % 2 parity, COUNT(*) n FROM clicks ${TUMBLING} GROUP BY shop EMIT FINAL)
      ${TUMBLING} GROUP BY parity`,
    isFinal: false,
    compute: (clicks) => countByShop(clicks.map((click) => ({ ...click, shop: click.shop % 2 }))),
  },
  // The unmatched rows of the join do the same.
  UNMATCHED: {
    type: 'TABLE',
    select: `SELECT c.shop, ${tagOf('c.shop')}, COUNT(*) n
      FROM clicks c LEFT JOIN orders o WITHIN ${WITHIN_MS} MILLISECONDS ${GRACE} ON c.id = o.id
      ${TUMBLING} WHERE o.shop IS NULL GROUP BY c.shop`,
    isFinal: false,
    compute: (clicks, orders) => countByShop(clicks.filter((click) => findOrder(click, orders) === undefined)),
  },
} as const satisfies Record<string, WindowQuery>
