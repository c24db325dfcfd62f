import { expect, it } from 'vitest'
import { isThrottled, ReplicationQuota } from './replication-quota.ts'

it('allows a large transfer, and then blocks until the rate has paid it off', () => {
  let nowMs = 0
  let rate = 1_000
  const quota = new ReplicationQuota(
    () => nowMs,
    () => rate,
  )
  expect(quota.waitMs).toBe(0)
  quota.record(2_000)
  expect(quota.waitMs).toBe(2_000)
  nowMs += 500
  quota.record(1_000)
  expect(quota.waitMs).toBe(2_500)
  // A raised rate takes effect immediately.
  rate = 5_000
  expect(quota.waitMs).toBe(500)
  nowMs += 10_000
  expect(quota.waitMs).toBe(0)
  quota.record(1)
  expect(quota.waitMs).toBe(1)
})

it('limits nothing without a rate, and everything at 0', () => {
  const quota = new ReplicationQuota(
    () => 0,
    () => Number.POSITIVE_INFINITY,
  )
  quota.record(1e12)
  expect(quota.waitMs).toBe(0)
  const closed = new ReplicationQuota(
    () => 0,
    () => 0,
  )
  closed.record(1)
  expect(closed.waitMs).toBe(Number.POSITIVE_INFINITY)
})

it('matches replicas by partition and broker, or by wildcard', () => {
  expect([isThrottled(['0:1', '3:2'], 3, 2), isThrottled(['0:1', '3:2'], 3, 1), isThrottled(['*'], 9, 9)]).toEqual([
    true,
    false,
    true,
  ])
})
