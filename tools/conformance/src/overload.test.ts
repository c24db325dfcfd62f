// @module-tag conformance
import { expect, it } from 'vitest'
import { findReplayTimeout, isRetriedUnderLoad } from './overload.ts'

it('retries only timeouts, only under load, and at most twice', () => {
  const timeout = '[Error 7] RequestTimedOutError'
  expect(isRetriedUnderLoad(timeout, 1, 10)).toBe(true)
  expect(isRetriedUnderLoad(timeout, 1, 1)).toBe(false)
  expect(isRetriedUnderLoad(timeout, 3, 10)).toBe(false)
  expect(isRetriedUnderLoad('record 5 differs\nits broker said:\ntimeout', 1, 10)).toBe(false)
})

it('finds a timeout in a replay only if nothing else is wrong', () => {
  const timedOut = 'plain: kafka-topics: list: DIFFERS: exit 1, expected 0: the request timed out\n'
  const wrong = 'plain: kafka-configs: timed out setting: DIFFERS: line 2 is request.timeout.ms=5\n'
  expect(findReplayTimeout(timedOut, '')).toBe('exit 1, expected 0: the request timed out')
  expect(findReplayTimeout(wrong, '')).toBeUndefined()
  expect(findReplayTimeout(timedOut + wrong, '')).toBeUndefined()
  expect(findReplayTimeout('', 'the broker was not ready within 60000 ms\n')).toContain('not ready')
  expect(findReplayTimeout('', 'the worker differs from the recording\n')).toBeUndefined()
})
