// @module-tag slow
import { connect, succeeded } from '@ottla/client'
import { expect, it } from 'vitest'
import { startBroker } from './start.ts'

it('keeps a service running while its password is wrong, and serves its probes', async () => {
  await using kafka = await startBroker({
    topics: ['orders'],
    users: { shop: 'secret', root: 'secret' },
    timeout: '60s',
  })
  const loginOf = (username: string) =>
    ({
      bootstrapServers: kafka.bootstrapServers,
      securityProtocol: 'SASL_PLAINTEXT',
      sasl: { mechanism: 'SCRAM-SHA-512', username, password: 'secret' },
      logger: false,
    }) as const
  await using root = await connect(loginOf('root'))
  await using client = await connect({ ...loginOf('shop'), defaults: 'safe-v1', prometheus: { port: 0 } })
  const setPassword = async (password: string) =>
    succeeded(await root.admin.scramUsers.set([{ user: 'shop', mechanism: 'SCRAM-SHA-512', password }]))
  const get = (route: string) => fetch(`http://127.0.0.1:${client.prometheusPort}/${route}`)
  const probe = () => Promise.all(['health', 'live'].map(async (route) => (await get(route)).status))
  const wait = { timeout: 60_000 }
  const consumer = client.consumer({ groupId: 'billing', topics: ['orders'] })
  const ended = expect(consumer.run({ eachRecords: () => Promise.reject(new Error('a bad order')) })).rejects.toThrow(
    'a bad order',
  )
  await expect.poll(probe, wait).toEqual([200, 200])

  await setPassword('other')
  await kafka.broker(1).restart()
  await expect
    .poll(async () => (await get('health')).json(), wait)
    .toMatchObject({ status: 'waiting', message: expect.stringContaining('logging in again') })
  expect(await probe()).toEqual([503, 200])
  await setPassword('secret')
  await expect.poll(probe, wait).toEqual([200, 200])

  await kafka.topic('orders').produce('a')
  await ended
  expect(await probe()).toEqual([503, 503])
})
