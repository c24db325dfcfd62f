import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { findServiceAccess } from '../profile/service-access.ts'

const folder = mkdtempSync(join(tmpdir(), 'ottla-login-'))
const file = join(folder, 'client.properties')
writeFileSync(
  file,
  'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="shop" password="p:w";',
)
afterAll(() => rmSync(folder, { recursive: true }))

test.each([
  [{ url: 'https://connect.example.com' }, 'shop:p:w'],
  [{ url: '127.0.0.1:8083' }, 'shop:p:w'],
  [{ url: 'http://connect.example.com' }, undefined],
  [{ url: 'http://127.0.0.1.example.com' }, undefined],
  [{ url: 'https://connect.example.com', user: 'own:secret' }, 'own:secret'],
  [{ url: 'https://connect.example.com', token: 'own' }, undefined],
  [{}, undefined],
])('a service with %j gets the login %s', (options, user) => {
  expect(findServiceAccess('connect', options, file).user).toBe(user)
})
