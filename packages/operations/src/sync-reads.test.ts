import { NodeClock } from '@ottla/platform/node'
import { expect, it, vi } from 'vitest'
import { stopConnector } from './sync-reads.ts'

it('keeps the process alive while a connector stops, so that a command can resume it', async () => {
  const states = ['UNASSIGNED', 'STOPPED']
  const status = async () => ({ connector: { state: states.shift() }, tasks: [] })
  const clock = new NodeClock()
  // Unlike a sleep, a timer lets the process exit.
  const setTimer = vi.spyOn(clock, 'setTimer')
  await stopConnector({ setState: async () => {}, status } as never, clock, 'sync-shop-source')
  expect([states, setTimer.mock.calls]).toEqual([[], []])
})
