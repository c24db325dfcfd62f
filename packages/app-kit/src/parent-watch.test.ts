import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { isWholeScript, whenParentEnds } from './parent-watch.ts'

beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

it('calls back once when the parent changes, and never for a broker in the background', () => {
  const parent = vi.spyOn(process, 'ppid', 'get').mockReturnValue(70)
  const onEnd = vi.fn()
  const onBackground = vi.fn()
  whenParentEnds(onEnd, { npm_lifecycle_script: 'ottla broker start' })
  whenParentEnds(onBackground, { npm_lifecycle_script: 'ottla broker start &' })
  whenParentEnds(onBackground, {})
  vi.advanceTimersByTime(10_000)
  expect(onEnd).not.toHaveBeenCalled()
  parent.mockReturnValue(1)
  vi.advanceTimersByTime(10_000)
  expect([onEnd.mock.calls.length, onBackground.mock.calls.length]).toEqual([1, 0])
})

it.each([
  'ottla broker start',
  "'ottla'",
  'ottla broker start server.properties --override num.partitions=3',
  'OTTLA_LOG_LEVEL=warn ./node_modules/.bin/ottla broker start',
  'exec node tools/workspace/start.mjs',
  'node apps/cli/bin/ottla.js broker start',
])('ties the broker to its shell in: %s', (script) => {
  expect(isWholeScript(script)).toBe(true)
})

it.each([
  '',
  'ottla broker start &',
  'ottla broker start & sleep 3; vitest run',
  'ottla broker start > log 2>&1 &',
  './up.sh',
  'concurrently "ottla broker start" vite',
])('lets the broker outlive its shell in: %s', (script) => {
  expect(isWholeScript(script)).toBe(false)
})
