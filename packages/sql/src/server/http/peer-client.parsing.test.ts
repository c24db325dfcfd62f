// @ts-nocheck
import { expect, test } from 'vitest'
import { parseTableRead, toBase64 } from './peer-client.ts'

const read = { table: 'T', partitions: [1], windowStart: { min: 1, max: 2 }, windowEnd: { min: 3, max: 4 } }

test('reads every field, and each partition once', () => {
  expect(parseTableRead({ ...read, partitions: [1, 1], isStale: true })).toEqual({
    ...read,
    isStale: true,
    isCommitted: false,
  })
  expect(parseTableRead({ ...read, keys: toBase64([['a']]), isCommitted: true })).toEqual({
    ...read,
    keys: [['a']],
    isStale: false,
    isCommitted: true,
  })
})

test.each([
  { table: 1 },
  { partitions: 1 },
  { partitions: [1, 0.5] },
  { keys: toBase64([['a'], 'b']) },
  { windowStart: { min: 1 } },
  { windowEnd: { max: 1 } },
  { windowEnd: null },
])('rejects %j', (change) => {
  expect(() => parseTableRead({ ...read, ...change })).toThrow(
    expect.objectContaining({
      kind: 'badRequest',
      cause: expect.any(TypeError),
      message: expect.stringMatching(/valid: a (field|range)/),
    }),
  )
})
