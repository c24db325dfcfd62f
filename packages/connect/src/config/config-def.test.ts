import { expect, it } from 'vitest'
import { validateConfig } from './config-def.ts'

it.each([
  ['BOOLEAN', ' FALSE ', false],
  ['SHORT', '32768', null],
  ['INT', '+2147483647', 2 ** 31 - 1],
  ['INT', '1.0', null],
  ['LONG', '9223372036854775807', 2 ** 63],
  ['LONG', '9223372036854775808', null],
] as const)('parses the %s "%s" as %s', (type, size, value) => {
  expect(validateConfig({ size: { type, importance: 'LOW', doc: '' } }, { size })[0]!.value).toBe(value)
})
