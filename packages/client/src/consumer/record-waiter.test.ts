import { NodeClock } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import { RecordWaiter } from './record-waiter.ts'

/** Node.js lists only the timers that keep the process alive. */
const countTimers = () => process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length

it.each([
  ['without a deadline', undefined],
  ['with a deadline', 30_000],
])('keeps the process alive during a wait %s, until the consumer ends', async (_title, timeoutMs) => {
  const clock = new NodeClock()
  const waiter = new RecordWaiter(clock)
  const before = countTimers()
  const next = waiter.next(() => undefined, timeoutMs && clock.monotonicMs() + timeoutMs)
  expect(countTimers()).toBe(before + 1)
  waiter.end()
  expect(countTimers()).toBe(before)
  expect(await next).toBeUndefined()
})
