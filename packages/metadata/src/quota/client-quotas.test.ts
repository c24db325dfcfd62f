import type { Clock } from '@ottla/platform'
import { expect, it } from 'vitest'
import { ClientQuotas } from './client-quotas.ts'

const LIMIT = 1_000_000
const SECONDS = 600

it.each([
  { smallBytes: 30_000, largeBytes: 10 * LIMIT },
  { smallBytes: 80_000, largeBytes: 5 * LIMIT },
  { smallBytes: 100, largeBytes: 15 * LIMIT },
])('shares a quota between fetches of $smallBytes and $largeBytes bytes', ({ smallBytes, largeBytes }) => {
  let nowMs = 0
  const stored = { entity: [{ type: 'user', name: 'ann' }], quotas: new Map([['consumer_byte_rate', LIMIT]]) }
  const quotas = new ClientQuotas({
    windows: { count: 11, sizeMs: 1_000 },
    clock: { monotonicMs: () => nowMs } as Clock,
    metadata: { image: { clientQuotas: new Map([['ann', stored]]) } },
  })
  const small = { sizeBytes: smallBytes, dueMs: 0, count: 0 }
  const large = { sizeBytes: largeBytes, dueMs: 20_000, count: 0 }
  for (; nowMs < SECONDS * 1_000; nowMs += 100) {
    for (const consumer of [small, large]) {
      if (consumer.dueMs > nowMs) continue
      const { isAllowed, throttleMs } = quotas.chargeFetch({ principal: 'User:ann' }, consumer.sizeBytes)
      consumer.dueMs = nowMs + throttleMs
      if (isAllowed) consumer.count += 1
    }
  }
  expect(large.count).toBeGreaterThan(10)
  expect(small.count).toBeGreaterThan(1_000)
  expect(small.count * smallBytes + large.count * largeBytes).toBeLessThan(LIMIT * SECONDS * 1.05)
})
