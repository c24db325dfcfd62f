import { string } from '@ottla/client'
import { expect, test } from 'vitest'
import { type SerdeTimerStore, timerStore } from '../state/timer-store.ts'
import { MockProcessorContext } from '../testing/index.ts'
import { Timers } from './timers.ts'

test('fires timers by the wall clock at least as fast as records add them', () => {
  const builder = timerStore('timers', { key: string(), by: 'wallClock' })
  const store = new MockProcessorContext().addStateStore(builder) as SerdeTimerStore<unknown, unknown>
  const timers = new Timers()
  timers.add({ store, clock: undefined, fireFirst: () => void store.takeFirst() })
  for (let turn = 0; turn < 3; turn++) {
    for (let index = 0; index < 3000; index++) store.set(`${turn}-${index}`, turn + 1)
    timers.fireByWallClock(turn)
    expect(store.earliestMs).toBe(turn + 1)
  }
})
