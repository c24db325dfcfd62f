import { expect, test } from 'vitest'
import { ConnectError, DataError, RetriableError } from './errors.ts'
import { shareClass } from './shared-class.ts'

test('recognises errors from another copy of the package, and keeps subclasses distinct', () => {
  class Copy extends Error {}
  class Special extends RetriableError {}
  shareClass(Copy, 'RetriableError')
  expect([RetriableError, DataError, Special].map((type) => new Copy() instanceof type)).toEqual([true, false, false])
  expect([RetriableError, ConnectError, Special].map((type) => new Special('') instanceof type)).toEqual([
    true,
    true,
    true,
  ])
})
