import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { cachedTokens } from './token-cache.ts'

const HOUR_MS = 3_600_000

function setUp() {
  const world = new World(1)
  const { clock } = world.node('client').platform
  const provider = { state: 'up' as 'up' | 'down' | 'hanging', requestCount: 0 }
  const warnings: string[] = []
  const request = async () => {
    provider.requestCount += 1
    if (provider.state === 'hanging') await world.sleep(10_000)
    if (provider.state !== 'up') throw new Error('503')
    return { token: `token-${provider.requestCount}`, expiresAtMs: clock.now() + HOUR_MS }
  }
  const tokens = cachedTokens(request, { clock, logger: { warn: (_, message) => void warnings.push(message) } })
  return { world, clock, provider, warnings, tokens }
}

it('uses the valid token while the provider is down, and fails once it has expired', async () => {
  const { world, provider, warnings, tokens } = setUp()
  await world.run(async () => {
    await tokens()
    provider.state = 'down'
    await world.sleep(0.9 * HOUR_MS)
    expect([await tokens(), await tokens(), await tokens()]).toEqual(['token-1', 'token-1', 'token-1'])
    expect([provider.requestCount, warnings.length]).toEqual([2, 1])
    await world.sleep(0.1 * HOUR_MS)
    await expect(tokens()).rejects.toThrow('503')
    provider.state = 'up'
    expect(await tokens()).toBe('token-4')
  })
})

it('does not make logins wait for a provider that hangs, and refreshes when it is back', async () => {
  const { world, clock, provider, tokens } = setUp()
  await world.run(async () => {
    await tokens()
    provider.state = 'hanging'
    await world.sleep(0.9 * HOUR_MS)
    const beginMs = clock.now()
    expect([await tokens(), await tokens()]).toEqual(['token-1', 'token-1'])
    expect(clock.now() - beginMs).toBeLessThan(3_000)
    await world.sleep(20_000)
    provider.state = 'up'
    await tokens()
    await world.sleep(1)
    expect(await tokens()).toBe('token-3')
  })
})
