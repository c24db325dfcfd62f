import { NodeClock, NodeRandom } from '@ottla/platform/node'
import { expect, test, vi } from 'vitest'
import { LoginTokens, TOKEN_VALID_MS } from './login-tokens.ts'

test('accepts only its own tokens, unchanged and until they expire', () => {
  const platform = { clock: new NodeClock(), random: new NodeRandom() }
  const now = vi.spyOn(platform.clock, 'now').mockReturnValue(0)
  const tokens = new LoginTokens(platform)
  const header = `Bearer ${tokens.issue('Basic YTpi')}`
  expect([header, 'Bearer a.b.c', undefined].map((each) => tokens.resolve(each))).toEqual([
    'Basic YTpi',
    'Bearer a.b.c',
    undefined,
  ])
  for (const damaged of [header.slice(0, -4), 'Bearer ottla_'])
    expect(() => tokens.resolve(damaged)).toThrow('log in again')
  expect(() => new LoginTokens(platform).resolve(header)).toThrow('not from this run')
  now.mockReturnValue(TOKEN_VALID_MS)
  expect(() => tokens.resolve(header)).toThrow('has expired')
})
