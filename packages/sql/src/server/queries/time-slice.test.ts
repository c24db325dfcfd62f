// @ts-nocheck
import { expect, test } from 'vitest'
import { SteppedClock } from '../../testing/stub-context.ts'
import { TimeSlice } from './time-slice.ts'

test('each slice lasts 20 ms from the turn in which it starts', async () => {
  const clock = new SteppedClock()
  const slice = new TimeSlice(clock)
  for (let count = 0; count < 2; count++) {
    clock.advance(19)
    expect(slice.isOver).toBe(false)
    clock.advance(1)
    expect(slice.isOver).toBe(true)
    const renewing = slice.renew()
    clock.advance(5)
    await renewing
  }
})
