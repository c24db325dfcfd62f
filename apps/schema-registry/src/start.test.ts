import { createLogger } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import { enforceFileSecurity } from './file-security.ts'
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

const https = { listeners: 'https://127.0.0.1:8081' }
const extension = 'resource.extension.class'

it.each<[Record<string, string>, string]>([
  [{ 'authentication.method': 'BASIC' }, 'Add --users or --token-keys'],
  [{ ...https, 'ssl.client.auth': 'true' }, 'ssl.client.auth=true restricts callers'],
  [{ [extension]: 'com.example.SecurityResourceExtension' }, 'restricts callers'],
  [https, 'an https listener needs ssl.keystore.location'],
])('the command does not start from a file with %j', async (settings, message) => {
  await expect(enforceFileSecurity(new Map(Object.entries(settings)), {}, false)).rejects.toThrow(message)
})

it.each<[Record<string, string>, object, boolean]>([
  [{ 'authentication.method': 'BASIC' }, { users: 'users.txt' }, false],
  [{ 'authentication.method': 'NONE', 'ssl.client.auth': 'true', [extension]: 'com.example.Rules' }, {}, false],
  [{ ...https, 'ssl.client.authentication': 'REQUESTED' }, { tlsCertificate: 'cert.pem' }, false],
  [https, {}, true],
])('the command starts from a file with %j, the flags %j and --listen: %s', async (settings, flags, hasListen) => {
  await expect(enforceFileSecurity(new Map(Object.entries(settings)), flags, hasListen)).resolves.toBeUndefined()
})
