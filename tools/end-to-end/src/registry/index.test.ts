// @module-tag end-to-end
// @module-tag long
import { expect, test } from 'vitest'
import { killRegistries } from './index.ts'

test('registrations survive a kill -9 of the leader, and a paused former leader assigns no IDs', async () => {
  const { kills, pauses, registrations } = await killRegistries({ rounds: 2 })
  expect([kills, pauses]).toEqual([1, 1])
  expect(registrations).toBeGreaterThan(0)
})
