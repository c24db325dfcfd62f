// @ts-nocheck
import { expect, test } from 'vitest'
import { SqlError } from '../../errors.ts'
import { createStubContext } from '../../testing/stub-context.ts'
import { checkCacheRoom, PullBudget, PullMemory } from './memory-limits.ts'

test('pull queries share twice the memory of one, and release their share once', () => {
  const memory = new PullMemory(createStubContext().settings)
  const [a, b, c] = [1, 2, 3].map(() => new PullBudget(memory))
  for (const budget of [a, b]) budget.add(memory.queryMaxBytes)
  expect(() => c.add(1)).toThrow(expect.objectContaining({ kind: 'tooManyRequests' }))
  a.release()
  a.release()
  expect(memory.usedBytes).toBe(memory.queryMaxBytes)
  expect(() => b.add(1)).toThrow(SqlError)
})

test.each([
  [-1, 9, true],
  [0, 0, true],
  [0, 1, false],
  [10, 3, true],
  [10, 4, false],
])('with the limit %i and 7 bytes in use, a cache of %i bytes fits: %s', (limit, bytes, fits) => {
  const { settings } = createStubContext({ 'ksql.query.transient.max.bytes.buffering.total': `${limit}` })
  const check = () => checkCacheRoom(settings, 'transient', bytes, [3, 4])
  if (fits) expect(check).not.toThrow()
  else
    expect(check).toThrow(
      expect.objectContaining({ code: 'limit-exceeded', message: expect.stringContaining('have 7. Lower') }),
    )
})
