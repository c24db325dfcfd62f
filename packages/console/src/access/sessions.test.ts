import { listenerSettings, startDiskBroker } from '@ottla/broker/testing'
import { connect, succeeded } from '@ottla/client'
import { createLogger, NodeClock } from '@ottla/platform/node'
import { expect, it, onTestFinished } from 'vitest'
import { TestConsole } from '../testing/test-console.ts'

const WITHIN = { timeout: 30_000 }

class FastClock extends NodeClock {
  override sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return super.sleep(Math.min(delayMs, 50), signal)
  }
}

it('ends the sessions of a changed password and of a deleted user', { tags: 'slow' }, async () => {
  const mechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256'] as const
  const listeners = listenerSettings({ OPEN: 'PLAINTEXT', USERS: 'SASL_PLAINTEXT' })
  const disk = await startDiskBroker({ settings: { ...listeners, 'sasl.enabled.mechanisms': mechanisms.join() } })
  onTestFinished(() => disk.stop())
  await using client = await connect({ bootstrapServers: disk.bootstrap })
  const credentials = (user: string) => mechanisms.map((mechanism) => ({ user, mechanism, password: 'old' }))
  succeeded(await client.admin.scramUsers.set(['ann', 'bo'].flatMap(credentials)))
  const served = await TestConsole.start(disk, {
    kafka: { bootstrapServers: `127.0.0.1:${disk.broker.listeners[1]!.port}`, securityProtocol: 'SASL_PLAINTEXT' },
    signIn: { mechanisms },
    platform: { ...disk.platform, clock: new FastClock(), logger: createLogger({ destination: { write: () => {} } }) },
  })
  onTestFinished(() => served.running.stop())
  const status = async (headers = served.headers) => (await served.ask('/api/users', undefined, headers)).status
  await served.signIn('bo', 'old')
  const bo = served.headers
  await served.signIn('ann', 'old')
  expect(await status(bo)).toBe(200)

  await served.ask('/api/set-password', { user: 'bo', mechanism: 'SCRAM-SHA-512', password: 'new' })
  const signInAgain = async () => (await served.ask('/api/sign-in', { username: 'bo', password: 'old' })).status
  await expect.poll(() => status(bo), WITHIN).toBe(401)
  await expect.poll(signInAgain, WITHIN).toBe(403)
  expect(await status()).toBe(200)

  succeeded(await client.admin.scramUsers.delete(credentials('ann')))
  await expect.poll(() => status(), WITHIN).toBe(401)
})
