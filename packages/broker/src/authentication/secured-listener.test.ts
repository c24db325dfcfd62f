import { generateKeyPairSync, sign } from 'node:crypto'
import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Connection, saslLogin } from '@ottla/client/connection'
import { createLogger } from '@ottla/platform/node'
import { TestAuthority, type TestCertificate, temporaryDirectory } from '@ottla/platform/testing'
import { errorCodes } from '@ottla/protocol'
import {
  alterUserScramCredentialsApi,
  createDelegationTokenApi,
  describeDelegationTokenApi,
  expireDelegationTokenApi,
  incrementalAlterConfigsApi,
  metadataApi,
  renewDelegationTokenApi,
} from '@ottla/protocol/messages'
import { type SaslOptions, saltPassword, saslMechanism } from '@ottla/security'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { type DiskBroker, startDiskBroker } from '../testing/disk-broker.ts'
import { listenerSettings, plainSettings } from '../testing/secure-settings.ts'

const authority = new TestAuthority()
const folder = temporaryDirectory(afterAll)
const keySetUrl = pathToFileURL(join(folder, 'keys.json')).href
const logger = createLogger({ level: 'silent' })
const PATIENCE = { timeout: 15_000, interval: 100 }
let disk: DiskBroker
let providerKey = rotateProviderKey()

function replaceFile(name: string, text: string): string {
  writeFileSync(join(folder, 'next'), text)
  renameSync(join(folder, 'next'), join(folder, name))
  return join(folder, name)
}

function writeKeyStore(name: string, issuer: TestAuthority, subject = 'broker'): string {
  const { certificate, key } = issuer.issue({ name: subject, hosts: ['127.0.0.1'] })
  return replaceFile(name, key + certificate)
}

function rotateProviderKey() {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519')
  replaceFile('keys.json', JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }))
  return privateKey
}

function bearer(claims: object = {}, alg = 'EdDSA'): SaslOptions {
  const parts = [{ alg }, { sub: 'ann', iss: 'idp', aud: 'kafka', exp: Date.now() / 1000 + 600, ...claims }]
  const body = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  const signature = alg === 'none' ? '' : sign(null, Buffer.from(body), providerKey).toString('base64url')
  return { mechanism: 'OAUTHBEARER', token: () => `${body}.${signature}` }
}

const plain = (username: string): SaslOptions => ({ mechanism: 'PLAIN', username, password: `${username}-secret` })

beforeAll(async () => {
  const settings = {
    ...listenerSettings({ SASL: 'SASL_SSL', REQUIRED: 'SSL', REQUESTED: 'SSL', RENEWED: 'SSL' }),
    ...plainSettings('SASL', ['ann', 'bob']),
    'ssl.keystore.location': writeKeyStore('broker.pem', authority),
    'ssl.truststore.certificates': authority.certificate,
    'ssl.principal.mapping.rules': 'RULE:^CN=([A-Za-z]+)$/$1/L',
    'listener.name.required.ssl.client.auth': 'required',
    'listener.name.requested.ssl.client.auth': 'requested',
    'listener.name.renewed.ssl.keystore.location': writeKeyStore('renewed.pem', authority),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512,OAUTHBEARER',
    'sasl.oauthbearer.jwks.endpoint.url': keySetUrl,
    'sasl.oauthbearer.jwks.endpoint.refresh.ms': '1',
    'org.apache.kafka.sasl.oauthbearer.allowed.urls': keySetUrl,
    'sasl.oauthbearer.expected.issuer': 'idp',
    'sasl.oauthbearer.expected.audience': 'kafka',
    'delegation.token.secret.key': 'key of the test',
    'connection.failed.authentication.delay.ms': '0',
  }
  disk = await startDiskBroker({ settings, logger })
})

afterAll(() => disk.stop())

interface Credentials {
  readonly sasl?: SaslOptions
  readonly own?: TestCertificate
  readonly trusted?: TestAuthority
  readonly versionMax?: 'TLSv1.2' | 'TLSv1.3'
}

async function open(listener: string, { sasl, own, trusted = authority, versionMax }: Credentials = {}) {
  const { network, clock, random } = disk.platform
  const { host, port } = disk.broker.listeners.find(({ name }) => name === listener)!
  const identity = own && { certificateChain: own.certificate, key: own.key }
  const tls = async () => ({ authorities: trusted.certificate, identity, versionMax })
  const login = sasl && { authenticate: saslLogin(saslMechanism(sasl, { clock, random, fetch }), random) }
  const connection = await Connection.open({ network, clock, host, port, clientId: 'test', tls, ...login })
  onTestFinished(() => connection.close())
  return connection
}

/** Returns the authenticated user. The CreateDelegationToken response names the caller even if the request fails. */
async function userOn(listener: string, credentials?: Credentials): Promise<string> {
  const connection = await open(listener, credentials)
  return (await connection.send(createDelegationTokenApi, {})).principalName
}

it.each(['TLSv1.2', 'TLSv1.3'] as const)(
  'derives the user only from a valid certificate, with %s',
  async (versionMax) => {
    expect(await userOn('REQUIRED', { own: authority.issue({ name: 'Ann' }), versionMax })).toBe('ann')
    expect(await userOn('REQUESTED', { versionMax })).toBe('ANONYMOUS')
    await expect(open('REQUIRED', { versionMax })).rejects.toThrow()
    const foreign = new TestAuthority().issue({ name: 'ann' })
    const expired = authority.issue({ name: 'ann', notAfter: new Date(Date.now() - 60_000) })
    for (const own of [foreign, expired, authority.issue({ name: 'matches no rule' })]) {
      await expect(open('REQUIRED', { own, versionMax })).rejects.toThrow()
      await expect(open('REQUESTED', { own, versionMax })).rejects.toThrow()
    }
  },
)

it('serves a renewed certificate to new connections, and keeps the open ones', async () => {
  const before = await open('RENEWED')
  const next = new TestAuthority('next authority')
  writeKeyStore('renewed.pem', next)
  await vi.waitFor(() => open('RENEWED', { trusted: next }), PATIENCE)
  expect((await before.send(metadataApi, { topics: [] })).brokers).toHaveLength(1)
})

it('keeps a valid certificate when its replacement is expired', async ({ onTestFinished }) => {
  const settings = {
    ...listenerSettings({ MAIN: 'SSL' }),
    'ssl.keystore.location': writeKeyStore('kept.pem', authority),
  }
  const own = await startDiskBroker({ settings, logger })
  onTestFinished(() => own.stop())
  const { certificate, key } = authority.issue({
    name: 'broker',
    hosts: ['127.0.0.1'],
    notAfter: new Date(Date.now() - 60_000),
  })
  const configs = [
    { name: 'listener.name.main.ssl.keystore.location', value: replaceFile('expired.pem', key + certificate) },
  ]
  const { host, port } = own.broker.listeners[0]!
  const tls = async () => ({ authorities: authority.certificate })
  const connection = await Connection.open({ ...own.platform, host, port, clientId: 'test', tls })
  onTestFinished(() => connection.close())
  const { responses } = await connection.send(incrementalAlterConfigsApi, {
    resources: [{ resourceType: 4, resourceName: '1', configs }],
  })
  expect(responses[0]!.errorMessage).toContain('the new certificate expired on')
})

it('authenticates a SCRAM user as soon as it is created', async () => {
  const secret = { salt: Buffer.from('salt'), iterations: 4096 }
  const saltedPassword = await saltPassword('SCRAM-SHA-512', 'pässword', secret)
  const admin = await open('SASL', { sasl: plain('ann') })
  await admin.send(alterUserScramCredentialsApi, {
    upsertions: [{ name: 'a=b', mechanism: 2, saltedPassword, ...secret }],
  })
  const sasl = { mechanism: 'SCRAM-SHA-512', username: 'a=b', password: 'pässword' } as const
  expect(await userOn('SASL', { sasl })).toBe('a=b')
  await expect(open('SASL', { sasl: { ...sasl, password: 'wrong' } })).rejects.toThrow('invalid credentials')
})

it('checks the issuer, audience, expiry and algorithm of bearer tokens, and follows key rotation', async () => {
  const old = bearer()
  expect(await userOn('SASL', { sasl: old })).toBe('ann')
  for (const sasl of [
    bearer({ iss: 'x' }),
    bearer({ aud: 'x' }),
    bearer({ exp: 1 }),
    bearer({}, 'none'),
    bearer({}, 'HS256'),
  ]) {
    await expect(open('SASL', { sasl })).rejects.toThrow('invalid_token')
  }
  providerKey = rotateProviderKey()
  await vi.waitFor(() => open('SASL', { sasl: bearer() }), PATIENCE)
  await expect(open('SASL', { sasl: old })).rejects.toThrow('invalid_token')
})

it('lets a delegation token act as its owner until the owner expires it', async () => {
  const owner = await open('SASL', { sasl: plain('ann') })
  const created = await owner.send(createDelegationTokenApi, {})
  const hmac = Buffer.from(created.hmac)
  const sasl = {
    mechanism: 'SCRAM-SHA-512',
    username: created.tokenId,
    password: hmac.toString('base64'),
    isToken: true,
  } as const
  expect(await userOn('SASL', { sasl })).toBe('ann')
  const renewedBy = async (login: SaslOptions) =>
    (await (await open('SASL', { sasl: login })).send(renewDelegationTokenApi, { hmac })).errorCode
  expect(await renewedBy(sasl)).toBe(errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED)
  expect(await renewedBy(plain('bob'))).toBe(errorCodes.DELEGATION_TOKEN_OWNER_MISMATCH)
  expect(await renewedBy(plain('ann'))).toBe(errorCodes.NONE)
  const { tokens } = await owner.send(describeDelegationTokenApi, { owners: null })
  expect(tokens.map(({ tokenId }) => tokenId)).toContain(created.tokenId)
  await owner.send(expireDelegationTokenApi, { hmac, expiryTimePeriodMs: -1 })
  await expect(open('SASL', { sasl })).rejects.toThrow('invalid credentials')
})

it('rejects a dynamic key store that cannot be opened, and accepts a valid one', async () => {
  const admin = await open('SASL', { sasl: plain('ann') })
  const set = async (value: string) => {
    const configs = [{ name: 'listener.name.requested.ssl.keystore.location', value }]
    const resources = [{ resourceType: 4, resourceName: String(disk.broker.nodeId), configs }]
    return (await admin.send(incrementalAlterConfigsApi, { resources })).responses[0]!
  }
  expect((await set(join(folder, 'missing.pem'))).errorMessage).toMatch(/^listener REQUESTED: .*missing\.pem/)
  expect((await set(writeKeyStore('other.pem', authority))).errorCode).toBe(errorCodes.NONE)
})

const oauth = { 'sasl.enabled.mechanisms': 'OAUTHBEARER' }
const jndi = { 'listener.name.main.plain.sasl.jaas.config': 'com.sun.security.auth.module.JndiLoginModule required;' }

it.each([
  ['a TLS listener without a key', listenerSettings({ MAIN: 'SSL' }), 'listener MAIN: TLS needs ssl.keystore.location'],
  ['PLAIN without users', {}, 'PLAIN needs users: listener.name.main.plain.sasl.jaas.config='],
  ['unsigned tokens by default', oauth, 'OAUTHBEARER needs sasl.oauthbearer.jwks.endpoint.url'],
  ['an unlisted URL (CVE-2025-27817)', { ...oauth, 'sasl.oauthbearer.jwks.endpoint.url': keySetUrl }, 'is not allowed'],
  ['a JNDI login (CVE-2025-27819)', jndi, 'JndiLoginModule is not supported'],
])('refuses to start with %s', async (_title, own, message) => {
  const settings = { ...listenerSettings({ MAIN: 'SASL_PLAINTEXT' }), 'sasl.enabled.mechanisms': 'PLAIN', ...own }
  await expect(startDiskBroker({ settings, logger })).rejects.toThrow(message)
})

it.each([false, true])(
  'starts without an expected audience and issuer, with allow.unverified=%s',
  async (isAllowed) => {
    const warnings: string[] = []
    const own = await startDiskBroker({
      logger: createLogger({ level: 'warn', destination: { write: (line) => void warnings.push(line) } }),
      settings: {
        ...listenerSettings({ SASL: 'SASL_PLAINTEXT' }),
        'sasl.enabled.mechanisms': 'OAUTHBEARER',
        'sasl.oauthbearer.jwks.endpoint.url': keySetUrl,
        'org.apache.kafka.sasl.oauthbearer.allowed.urls': keySetUrl,
        'sasl.oauthbearer.allow.unverified.audience': `${isAllowed}`,
        'sasl.oauthbearer.allow.unverified.issuer': `${isAllowed}`,
      },
    })
    onTestFinished(() => own.stop())
    const { network, clock, random } = own.platform
    const logIn = async (aud?: string) => {
      const authenticate = saslLogin(saslMechanism(bearer({ aud }), { clock, random, fetch }), random)
      ;(await Connection.open({ ...own.broker.listeners[0]!, network, clock, clientId: 'test', authenticate })).close()
    }
    await logIn()
    expect((await Promise.allSettled([logIn('billing')]))[0].status).toBe(isAllowed ? 'fulfilled' : 'rejected')
    expect(warnings.join().match(/unverified\.\w+/g)).toEqual(
      isAllowed ? null : ['unverified.audience', 'unverified.issuer'],
    )
  },
)
