import { expect, it } from 'vitest'
import { isRetriedUnderLoad } from './overload.ts'

it('retries only timeouts, only under load, and at most twice', () => {
  const timeout = '[Error 7] RequestTimedOutError'
  expect(isRetriedUnderLoad(timeout, 1, 10)).toBe(true)
  expect(isRetriedUnderLoad(timeout, 1, 1)).toBe(false)
  expect(isRetriedUnderLoad(timeout, 3, 10)).toBe(false)
  expect(isRetriedUnderLoad('record 5 differs\nits broker said:\ntimeout', 1, 10)).toBe(false)
})
