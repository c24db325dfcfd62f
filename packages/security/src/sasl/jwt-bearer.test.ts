import { createPublicKey, generateKeyPairSync, verify } from 'node:crypto'
import { createServer } from 'node:http'
import { NodeClock, NodeRandom } from '@ottla/platform/node'
import { listenLocally } from '@ottla/platform/testing'
import { expect, it } from 'vitest'
import { claimsOf } from './json-web-token.ts'
import { type Assertion, jwtBearerTokens, signedAssertion } from './jwt-bearer.ts'

class SetClock extends NodeClock {
  override now(): number {
    return 1_700_000_000_500
  }
}
const world = { clock: new SetClock(), random: new NodeRandom(), fetch }
const pem = { type: 'pkcs8', format: 'pem' } as const
const locked = { ...pem, cipher: 'aes-256-cbc', passphrase: 'pw' }
const rsa = generateKeyPairSync('rsa', {
  modulusLength: 2048,
  privateKeyEncoding: locked,
  publicKeyEncoding: { type: 'spki', format: 'pem' },
})
const elliptic = generateKeyPairSync('ec', {
  namedCurve: 'P-256',
  privateKeyEncoding: pem,
  publicKeyEncoding: { type: 'spki', format: 'pem' },
})

const isSigned = (token: string, publicKey: string) => {
  const [header, claims, signature] = token.split('.') as [string, string, string]
  const key = { key: createPublicKey(publicKey), dsaEncoding: 'ieee-p1363' } as const
  return verify('sha256', Buffer.from(`${header}.${claims}`), key, Buffer.from(signature, 'base64url'))
}

it("signs the client's claims, with explicit claims taking precedence", () => {
  const assertion: Assertion = { privateKey: rsa.privateKey, passphrase: 'pw', issuer: 'shop', audience: 'provider' }
  const token = signedAssertion({ ...assertion, subject: 'a', claims: { sub: 'b' }, header: { kid: 'k' } }, world)
  expect(isSigned(token, rsa.publicKey)).toBe(true)
  expect(JSON.parse(Buffer.from(token.split('.')[0]!, 'base64url').toString())).toEqual({
    alg: 'RS256',
    typ: 'JWT',
    kid: 'k',
  })
  const times = { iat: 1_700_000_000, nbf: 1_699_999_940, exp: 1_700_000_300 }
  expect(claimsOf(token)).toEqual({ iss: 'shop', sub: 'b', aud: 'provider', ...times })
  const other = signedAssertion({ privateKey: elliptic.privateKey, algorithm: 'ES256', hasId: true }, world)
  expect(isSigned(other, elliptic.publicKey)).toBe(true)
  expect(claimsOf(other)).toMatchObject({ jti: expect.stringMatching(/^[\w-]{22}$/) })
})

it('says why a key cannot sign', () => {
  expect(() => signedAssertion({ privateKey: elliptic.privateKey }, world)).toThrow('its type does not match RS256')
  expect(() => signedAssertion({ privateKey: rsa.privateKey, passphrase: 'x' }, world)).toThrow('cannot sign')
})

it('exchanges an assertion for a token', async () => {
  let body = ''
  const server = createServer(async (request, response) => {
    for await (const chunk of request) body += chunk
    response.end(JSON.stringify({ access_token: 'abc', expires_in: 60 }))
  })
  const tokenEndpointUrl = `http://127.0.0.1:${await listenLocally(server)}/token`
  const tokens = jwtBearerTokens({ tokenEndpointUrl, scope: 'a b', assertion: async () => 'x.y.z' }, world)
  expect([await tokens(), await tokens()]).toEqual(['abc', 'abc'])
  expect(body).toBe('grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=x.y.z&scope=a+b')
  server.closeAllConnections()
  server.close()
})
