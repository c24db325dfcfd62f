import type { Clock } from '@ottla/platform'
import { expect, it, vi } from 'vitest'
import { HttpError } from '../http-error.ts'
import { LoginCache } from './login-cache.ts'

it('checks a login once until it expires, and a rejected one every time', async () => {
  let nowMs = 0
  const cache = new LoginCache<string | undefined>({
    expiry: { clock: { monotonicMs: () => nowMs } as Clock, afterMs: 10 },
  })
  const check = vi.fn(async (): Promise<string | undefined> => 'ann')
  expect(await Promise.all([cache.verify('a', check), cache.verify('a', check)])).toEqual(['ann', 'ann'])
  expect([cache.verify('a', check), check.mock.calls.length]).toEqual(['ann', 1])
  nowMs = 10
  check.mockResolvedValueOnce(undefined)
  expect([await cache.verify('a', check), await cache.verify('a', check)]).toEqual([undefined, 'ann'])
})

it('limits the checks in flight', async () => {
  const cache = new LoginCache<string>({ limit: { checksMax: 1, error: () => new HttpError(429, 'busy') } })
  void cache.verify('a', async () => 'ann')
  expect(() => cache.verify('b', async () => 'bob')).toThrow('busy')
  await cache.settled()
  expect(await cache.verify('b', async () => 'bob')).toBe('bob')
})

it('evicts the oldest login, and does not keep one that was forgotten during its check', async () => {
  const cache = new LoginCache<string>({ keptMax: 1 })
  for (const header of ['a', 'b']) await cache.verify(header, async () => 'first')
  await cache.verify('a', async (digest) => {
    await Promise.resolve()
    cache.forget(digest)
    return 'second'
  })
  expect(await cache.verify('a', async () => 'third')).toBe('third')
})
