import { expect, test } from 'vitest'
import { CopyWatch } from './copy-watch.ts'

const TOPIC = 'sync.shop.public.orders'

/** Watches a sync that is at the next of these moments at each poll, and then stays at the last. */
function watchSync(moments: { mark: string; end: number; applied: number }[]) {
  let polls = 0
  const now = () => moments[Math.min(polls, moments.length) - 1]!
  const connectors = {
    findWhole: async () => {
      polls++
      return { source: { info: { name: 'sync-shop-source' } }, sink: { info: { name: 'sync-shop-sink' } } }
    },
    readTables: async () =>
      new Map([['public.orders', { state: 'streaming', topic: TOPIC, read_ms: 1, mark: now().mark }]]),
    listGaps: async () => [],
    api: {
      offsets: async () => ({
        offsets: [{ partition: { kafka_topic: TOPIC }, offset: { kafka_offset: now().applied } }],
      }),
    },
  }
  const admin = {
    topics: { list: async () => [{ name: TOPIC }] },
    partitions: { offsets: async () => [{ topic: TOPIC, offset: now().end }] },
  }
  const watch = new CopyWatch({ connectors, client: { admin }, name: 'shop', timeoutMs: 60_000 } as never)
  return { catchUp: () => watch.catchUp('public.orders', 0), now }
}

test('waits for the records of a migration that the source has passed on between two polls', async () => {
  const { catchUp, now } = watchSync([
    { mark: 'six columns', end: 10, applied: 4 },
    { mark: 'seven columns', end: 12, applied: 10 },
    { mark: 'seven columns', end: 12, applied: 12 },
  ])
  expect((await catchUp()).problem).toBeUndefined()
  expect(now().applied).toBe(12)
})

test('has another version only if the source has written more of the table', async () => {
  const { catchUp } = watchSync([
    { mark: 'six columns', end: 10, applied: 10 },
    { mark: 'six columns', end: 10, applied: 10 },
    { mark: 'six columns', end: 11, applied: 11 },
  ])
  const [first, second, third] = [await catchUp(), await catchUp(), await catchUp()]
  expect(second.version).toBe(first.version)
  expect(third.version).not.toBe(first.version)
})
