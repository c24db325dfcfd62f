import { createLogger } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import { startRegistry } from './start.ts'

it.each([
  ['authentication.method', 'BASIC', 'restricts callers'],
  ['ssl.client.authentication', 'REQUIRED', 'restricts callers'],
  ['listeners', 'https://0.0.0.0:8081', 'an https listener needs ssl.keystore.location'],
  ['kafkastore.connection.url', 'zookeeper:2181', 'set kafkastore.bootstrap.servers'],
  ['broker.acls', 'maybe', 'broker.acls=maybe: expected true or false'],
])('does not start with %s=%s', async (name, value, message) => {
  const starting = startRegistry({
    settings: new Map([[name, value]]),
    env: {},
    logger: createLogger({ level: 'silent' }),
    waitForKafka: () => Promise.reject(new Error('the settings were accepted')),
  })
  await expect(starting).rejects.toThrow(message)
})
