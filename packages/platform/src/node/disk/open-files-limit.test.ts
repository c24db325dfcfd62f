import { expect, test } from 'vitest'
import { openFilesLimit, parseOpenFilesLimit } from './open-files-limit.ts'

const limitsOf = (soft: string) =>
  [
    'Limit                     Soft Limit           Hard Limit           Units     ',
    'Max processes             7873                 7873                 processes ',
    `Max open files            ${soft.padEnd(20)} 524288               files     `,
    'Max locked memory         8388608              8388608              bytes     ',
  ].join('\n')

test('returns the soft limit', () => {
  expect(parseOpenFilesLimit(limitsOf('256'))).toBe(256)
})

test('returns undefined if the limit is unlimited or missing', () => {
  expect(parseOpenFilesLimit(limitsOf('unlimited'))).toBeUndefined()
  expect(parseOpenFilesLimit('')).toBeUndefined()
})

test('returns a plausible limit or undefined for this process', () => {
  expect(openFilesLimit() ?? Number.POSITIVE_INFINITY).toBeGreaterThan(10)
})
