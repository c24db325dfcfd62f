import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { NetworkError } from '@ottla/platform'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startRegistryCompanion } from './registry-companion.ts'

let kafka: DiskBroker

beforeAll(async () => {
  kafka = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
})

afterAll(() => kafka?.stop())

it('stores schemas in the broker of the same process, and reports an address that is in use', {
  tags: 'slow',
}, async () => {
  const { bootstrap, platform } = kafka
  const access = { settings: { 'bootstrap.servers': bootstrap }, saslMechanisms: [], userClaim: 'sub' }
  const startOn = (port: number) =>
    startRegistryCompanion({
      access,
      platform,
      listener: { host: '127.0.0.1', port },
      dataFolder: '',
      authorizer: undefined,
      find: async () => undefined,
    })
  const registry = await startOn(0)
  const response = await fetch(`${registry.url}/subjects/a/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"int"' }),
  })
  expect(await response.json()).toMatchObject({ id: 1, version: 1 })
  const taken = startOn(Number(new URL(registry.url).port))
  await expect(taken).rejects.toBeInstanceOf(NetworkError)
  await registry.stop()
})
