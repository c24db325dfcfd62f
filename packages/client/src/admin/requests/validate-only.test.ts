import { expect, test } from 'vitest'
import { readValidateOnly } from './validate-only.ts'

test.each(['dryRun', 'validateonly', 'validate_only', 'isValidateOnly'])(
  'rejects %s in place of validateOnly',
  (name) => {
    expect(() => readValidateOnly({ [name]: true })).toThrow(`${name} is not an option; use validateOnly`)
  },
)

test.each<[object, boolean]>([
  [{}, false],
  [{ dryRun: false, timeoutMs: 5 }, false],
  [{ dryRun: true, validateOnly: true }, true],
])('reads %o as %s', (options, expected) => {
  expect(readValidateOnly(options)).toBe(expected)
})
