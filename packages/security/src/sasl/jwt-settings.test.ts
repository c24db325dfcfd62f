import { expect, it } from 'vitest'
import { fileTokens, type JwtSettings, jwtBearerOf, retrieverOf } from './jwt-settings.ts'

const none: JwtSettings = {
  saslOauthbearerTokenEndpointUrl: 'https://provider/token',
  saslOauthbearerScope: undefined,
  saslLoginReadTimeoutMs: undefined,
}
const contents: Record<string, string> = {
  '/key': 'a key\n',
  '/template': '{ "payload": { "sub": "b" } }',
  '/signed': 'x.y.z\n',
  '/broken': '{',
}
const files = {
  async readFile(path: string) {
    const text = contents[path]
    if (text === undefined) throw new Error('there is no such file')
    return Buffer.from(text)
  },
}
const assertionBy = (settings: Partial<JwtSettings>) => {
  const { assertion } = jwtBearerOf('https://provider/token', { ...none, ...settings }, files)
  return (assertion as () => Promise<unknown>)()
}

it('uses the configured retriever class, or the default for the endpoint', () => {
  const named = (saslOauthbearerJwtRetrieverClass?: string, url = 'https://a') =>
    retrieverOf({ ...none, saslOauthbearerTokenEndpointUrl: url, saslOauthbearerJwtRetrieverClass })
  expect(named()).toBe('ClientCredentialsJwtRetriever')
  expect(named(undefined, 'file:///token')).toBe('FileJwtRetriever')
  expect(named('org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever')).toBe('JwtBearerJwtRetriever')
  expect(() => named('com.example.Mine')).toThrow('Mine is a Java class')
})

it('reads key, template and signed assertions from their files each time', async () => {
  const settings = { saslOauthbearerAssertionPrivateKeyFile: '/key', saslOauthbearerAssertionClaimIss: 'shop' }
  expect(await assertionBy({ ...settings, saslOauthbearerAssertionTemplateFile: '/template' })).toMatchObject({
    privateKey: 'a key',
    issuer: 'shop',
    algorithm: 'RS256',
    claims: { sub: 'b' },
  })
  expect(await assertionBy({ ...settings, saslOauthbearerAssertionFile: '/signed' })).toBe('x.y.z')
  expect(await fileTokens('file:///signed', files)()).toBe('x.y.z')
})

it('names the setting whose file is unusable', async () => {
  const key = { saslOauthbearerAssertionPrivateKeyFile: '/key' }
  await expect(assertionBy({ saslOauthbearerAssertionPrivateKeyFile: '/none' })).rejects.toThrow(
    'sasl.oauthbearer.assertion.private.key.file=/none cannot be read',
  )
  await expect(assertionBy({ ...key, saslOauthbearerAssertionTemplateFile: '/broken' })).rejects.toThrow(
    'sasl.oauthbearer.assertion.template.file=/broken is not JSON',
  )
  expect(() => jwtBearerOf('https://a', none, files)).toThrow('needs sasl.oauthbearer.assertion.private.key.file')
  expect(() => fileTokens('https://a', files)).toThrow('expected file://')
})
