import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { Scheduler } from './scheduler.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function start(jobs: string[], limits: { capacity: number; max: number }, weights: Record<string, number> = {}) {
  const state = { hasRoom: false, running: new Map<string, () => void>() }
  const scheduler = new Scheduler({ ...limits, periodMs: 1000, idleCores: 1 }, () => state.hasRoom)
  for (const job of jobs) {
    const work = () => new Promise<void>((resolve) => state.running.set(job, resolve))
    void scheduler
      .run(work, { lock: job.split(':')[1], priority: job.endsWith('!') ? 1 : 0, weight: weights[job] ?? 1 })
      .then(() => state.running.delete(job))
  }
  const after = async (periods: number) => {
    await vi.advanceTimersByTimeAsync(periods * 1000)
    return [...state.running.keys()]
  }
  return { state, after }
}

it('starts a further job in each period in which a core is idle, up to its limit', async () => {
  const { state, after } = start(['a', 'b', 'c', 'd', 'e'], { capacity: 1, max: 3 })
  expect(await after(5)).toEqual(['a'])
  state.hasRoom = true
  expect(await after(1)).toEqual(['a', 'b'])
  expect(await after(5)).toEqual(['a', 'b', 'c'])
  state.hasRoom = false
  for (const finish of state.running.values()) finish()
  expect(await after(5)).toEqual(['d'])
})

it('lets other jobs pass one whose lock is held', async () => {
  const { state, after } = start(['a:x', 'b:x', 'c'], { capacity: 3, max: 3 })
  expect(await after(1)).toEqual(['a:x', 'c'])
  state.running.get('a:x')!()
  expect(await after(0)).toEqual(['c', 'b:x'])
})

it('starts a waiting job with a higher priority first', async () => {
  const { state, after } = start(['a!', 'b', 'c!', 'd!'], { capacity: 1, max: 4 })
  state.hasRoom = true
  expect(await after(3)).toEqual(['a!', 'c!', 'd!', 'b'])
})

it('fills the capacity by weight, and runs a job that is heavier than all of it alone', async () => {
  const { state, after } = start(['a', 'b', 'c', 'd'], { capacity: 2, max: 9 }, { a: 1.5, b: 3, d: 0.5 })
  expect(await after(1)).toEqual(['a', 'd'])
  for (const finish of state.running.values()) finish()
  expect(await after(1)).toEqual(['b'])
})

it('does not let light jobs keep the one with the highest priority waiting', async () => {
  const { state, after } = start(['a!', 'b', 'c!', 'd'], { capacity: 2, max: 9 }, { 'c!': 2 })
  expect(await after(1)).toEqual(['a!', 'b'])
  state.running.get('a!')!()
  expect(await after(1)).toEqual(['b', 'c!'])
})
