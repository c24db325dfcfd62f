import { HttpError } from '@ottla/http-server'
import type { Clock } from '@ottla/platform'
import { createLogger } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import type { Grant } from './oidc.ts'
import { keepRenewed } from './renewal.ts'

/**
 * Runs a session whose access tokens last 100 seconds. Each renewal gets the next entry of `answers` from the identity
 * provider: a string is the user of the new token, and a number is an HTTP error status.
 */
async function sessionWith(answers: (string | number)[] | undefined, signOutAtSeconds = Number.POSITIVE_INFINITY) {
  let nowMs = 0
  const end = new AbortController()
  const sleep = async (delayMs: number) => {
    nowMs = Math.min(nowMs + delayMs, signOutAtSeconds * 1000)
    if (nowMs === signOutAtSeconds * 1000) end.abort()
    end.signal.throwIfAborted()
  }
  const renew = async () => {
    const answer = answers!.shift() ?? 502
    if (typeof answer === 'number') throw new HttpError(answer, 'no')
    return grantOf(answer)
  }
  const grantOf = (user: string): Grant => ({
    user,
    token: `${user} at ${nowMs / 1000}`,
    lifetimeMs: 100_000,
    renew: answers && renew,
  })
  const tokens: string[] = []
  await keepRenewed(grantOf('ann'), {
    clock: { monotonicMs: () => nowMs, sleep } as Partial<Clock> as Clock,
    logger: createLogger({ level: 'silent' }),
    signal: end.signal,
    onToken: (token) => tokens.push(token),
  })
  return { tokens, seconds: Math.floor(nowMs / 1000) }
}

it('ends when the token expires if there is no refresh token or the provider is down', async () => {
  expect(await sessionWith(undefined)).toEqual({ tokens: [], seconds: 100 })
  expect(await sessionWith([])).toEqual({ tokens: [], seconds: 100 })
})

it('renews before expiry, retries while the provider is down, and stops when it rejects the renewal', async () => {
  expect(await sessionWith(['ann', 502, 'ann', 400, 'ann'])).toEqual({
    tokens: ['ann at 60', 'ann at 144'],
    seconds: 244,
  })
})

it('accepts no token of another user, and none after sign-out', async () => {
  expect(await sessionWith(['bob', 'ann'])).toEqual({ tokens: [], seconds: 100 })
  expect(await sessionWith(['ann', 'ann'], 70)).toEqual({ tokens: ['ann at 60'], seconds: 70 })
})
