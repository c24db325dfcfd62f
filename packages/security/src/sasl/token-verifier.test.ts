import { constants, generateKeyPairSync, type KeyObject, sign } from 'node:crypto'
import type { Clock } from '@ottla/platform'
import { beforeEach, expect, it } from 'vitest'
import { InvalidTokenError, TokenVerifier } from './token-verifier.ts'

const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 })
const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const edwards = generateKeyPairSync('ed25519')
const stranger = generateKeyPairSync('rsa', { modulusLength: 2048 })

const jwk = (key: KeyObject, kid: string) => ({ ...key.export({ format: 'jwk' }), kid, use: 'sig' })
let published: object[]
let askedCount: number
let nowMs: number

beforeEach(() => {
  published = [jwk(rsa.publicKey, 'a'), jwk(ec.publicKey, 'b'), jwk(edwards.publicKey, 'c')]
  askedCount = 0
  nowMs = 1_800_000_000_000
})

function verifier(options: Partial<ConstructorParameters<typeof TokenVerifier>[0]> = {}): TokenVerifier {
  return new TokenVerifier({
    keySet: async () => {
      askedCount += 1
      return JSON.stringify({ keys: published })
    },
    issuer: 'https://id.example',
    audiences: ['registry', 'kafka'],
    clock: { now: () => nowMs, monotonicMs: () => nowMs } as Clock,
    ...options,
  })
}

const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString('base64url')
const valid = () => ({ iss: 'https://id.example', aud: ['other', 'registry'], exp: nowMs / 1000 + 60, sub: 'ann' })

function rs256(
  claims: object,
  { key = rsa.privateKey, header = {} }: { key?: KeyObject; header?: object } = {},
): string {
  const text = `${encode({ alg: 'RS256', kid: 'a', ...header })}.${encode(claims)}`
  return `${text}.${sign('sha256', Buffer.from(text), key).toString('base64url')}`
}

it('verifies tokens with each signature algorithm', async () => {
  const pss = {
    key: rsa.privateKey,
    padding: constants.RSA_PKCS1_PSS_PADDING,
    saltLength: constants.RSA_PSS_SALTLEN_DIGEST,
  }
  const signers = {
    PS384: (data: Buffer) => sign('sha384', data, pss),
    ES256: (data: Buffer) => sign('sha256', data, { key: ec.privateKey, dsaEncoding: 'ieee-p1363' }),
    EdDSA: (data: Buffer) => sign(undefined, data, edwards.privateKey),
  }
  const tokens = verifier()
  expect(await tokens.userOf(rs256(valid()))).toBe('ann')
  for (const [alg, signer] of Object.entries(signers)) {
    // Without a key id, all keys that fit the algorithm are tried.
    const text = `${encode({ alg })}.${encode(valid())}`
    expect(await tokens.userOf(`${text}.${signer(Buffer.from(text)).toString('base64url')}`)).toBe('ann')
  }
  expect(askedCount).toBe(1)
})

it.each([
  ['expired', () => rs256({ ...valid(), exp: nowMs / 1000 - 31 }), 'it has expired'],
  ['without an end', () => rs256({ ...valid(), exp: undefined }), 'it has expired'],
  ['from tomorrow', () => rs256({ ...valid(), nbf: nowMs / 1000 + 31 }), 'it is not valid yet'],
  ['of another issuer', () => rs256({ ...valid(), iss: 'https://id.example.evil' }), 'it is from another issuer'],
  ['for others', () => rs256({ ...valid(), aud: 'other' }), 'it is meant for another audience'],
  ['for nobody', () => rs256({ ...valid(), aud: undefined }), 'it is meant for another audience'],
  ['without a user', () => rs256({ ...valid(), sub: '' }), 'its claim sub names no user'],
  [
    'of a stranger',
    () => rs256(valid(), { key: stranger.privateKey }),
    'no key of the identity provider has signed it',
  ],
  [
    'without a signature',
    () => `${encode({ alg: 'none' })}.${encode(valid())}.`,
    'tokens signed with "none" are not accepted',
  ],
  ['with a secret', () => rs256(valid(), { header: { alg: 'HS256' } }), 'tokens signed with "HS256" are not accepted'],
  ['with a condition', () => rs256(valid(), { header: { crit: ['b64'] } }), 'are not accepted'],
  ['with other claims', () => rs256(valid()).replace(/\.[^.]+\./, `.${encode({ ...valid(), sub: 'eve' })}.`), 'no key'],
  ['that is none', () => 'a.b.c', 'it is not a JWT'],
])('rejects a token %s', async (_what, make, problem) => {
  const rejected = verifier().userOf(make())
  await expect(rejected).rejects.toBeInstanceOf(InvalidTokenError)
  await expect(rejected).rejects.toThrow(problem)
})

it('tries every key for a token without a key id, except short RSA keys', async () => {
  const short = generateKeyPairSync('rsa', { modulusLength: 1024 })
  const lax = { ...jwk(rsa.publicKey, 'a'), alg: null, use: null }
  published = [{ kty: 'unknown' }, jwk(short.publicKey, 'x'), jwk(stranger.publicKey, 'y'), lax]
  const header = { kid: undefined }
  expect(await verifier().userOf(rs256(valid(), { header }))).toBe('ann')
  await expect(verifier().userOf(rs256(valid(), { header, key: short.privateKey }))).rejects.toThrow('no key')
  const withKeyId = rs256(valid(), { header: { kid: 'x' }, key: short.privateKey })
  await expect(verifier().userOf(withKeyId)).rejects.toThrow('its RSA key has fewer than 2048 bits')
})

it('reloads the keys for an unknown key id, at a limited rate', async () => {
  const tokens = verifier()
  expect(await tokens.userOf(rs256(valid()))).toBe('ann')
  const next = () => rs256(valid(), { key: stranger.privateKey, header: { kid: 'new' } })
  await expect(tokens.userOf(next())).rejects.toThrow('no key')
  published = [jwk(stranger.publicKey, 'new')]
  await expect(tokens.userOf(next())).rejects.toThrow('no key')
  expect(askedCount).toBe(1)
  nowMs += 10_000
  expect(await tokens.userOf(next())).toBe('ann')
  expect(askedCount).toBe(2)
})

it('keeps using the known keys while the identity provider is down', async () => {
  let isAway = true
  const keySet = async () => {
    if (isAway) throw new Error('no answer')
    return JSON.stringify({ keys: published })
  }
  const tokens = verifier({ keySet, userClaim: 'name' })
  const token = () => rs256({ ...valid(), name: 'Ann' })
  await expect(tokens.userOf(token())).rejects.toThrow('no answer')
  isAway = false
  await expect(tokens.userOf(token())).rejects.toThrow('no answer')
  nowMs += 10_000
  expect(await tokens.userOf(token())).toBe('Ann')
  isAway = true
  nowMs += 3_600_000
  expect(await tokens.userOf(token())).toBe('Ann')
})
