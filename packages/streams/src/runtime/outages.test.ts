import { TransientError } from '@ottla/client'
import { expect, test } from 'vitest'
import { retryDuringOutage } from './outages.ts'
import type { TaskHost } from './task-host.ts'

const hostThatWaits = (limitMs: number) =>
  ({ waitForRetry: async (waitedMs: number) => (waitedMs < limitMs ? 100 : undefined) }) as unknown as TaskHost

function failingTimes(count: number, error: Error) {
  let left = count
  return () => (left-- > 0 ? Promise.reject(error) : 'loaded')
}

test('retries a call until the outage ends', async () => {
  expect(await retryDuringOutage(hostThatWaits(1000), failingTimes(3, new TransientError('503')))).toBe('loaded')
})

test('gives up when the host cannot wait any longer', async () => {
  await expect(retryDuringOutage(hostThatWaits(200), failingTimes(9, new TransientError('503')))).rejects.toThrow(
    'unavailable: 503',
  )
})

test('does not retry a call that the registry has rejected', async () => {
  await expect(retryDuringOutage(hostThatWaits(1000), failingTimes(1, new Error('incompatible')))).rejects.toThrow(
    'incompatible',
  )
})
