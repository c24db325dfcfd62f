import { NodeClock } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import { claimsOf } from './json-web-token.ts'
import { type SaslSettings, saslOptionsOf } from './sasl-settings.ts'

const none: SaslSettings = {
  saslMechanism: undefined,
  saslJaasConfig: undefined,
  saslOauthbearerTokenEndpointUrl: undefined,
  saslOauthbearerClientCredentialsClientId: undefined,
  saslOauthbearerClientCredentialsClientSecret: undefined,
  saslOauthbearerScope: undefined,
  saslOauthbearerHeaderUrlencode: false,
  saslLoginReadTimeoutMs: undefined,
}
const read = (settings: Partial<SaslSettings>) => saslOptionsOf({ ...none, ...settings }, new NodeClock())

it("reads user and delegation token logins in Java's format", () => {
  const saslJaasConfig = 'org.x.ScramLoginModule required username="alice" password="pw" tokenauth="true";'
  expect(read({ saslMechanism: 'SCRAM-SHA-512', saslJaasConfig })).toEqual({
    mechanism: 'SCRAM-SHA-512',
    username: 'alice',
    password: 'pw',
    isToken: true,
  })
})

it('says what is missing', () => {
  expect(() => read({})).toThrow('sasl.mechanism is missing')
  expect(() => read({ saslMechanism: 'PLAIN' })).toThrow('org.apache.kafka.common.security.plain.PlainLoginModule')
  const saslJaasConfig = 'org.x.Krb5LoginModule required username="alice";'
  expect(() => read({ saslMechanism: 'PLAIN', saslJaasConfig })).toThrow('has no password for org.x.Krb5LoginModule')
  expect(() => read({ saslMechanism: 'OAUTHBEARER' })).toThrow('sasl.oauthbearer.token.endpoint.url')
})

it('reads OAuth client credentials from their own settings or from the JAAS options', () => {
  const saslOauthbearerTokenEndpointUrl = 'https://id.example/token'
  const saslJaasConfig = 'org.x.OAuthBearerLoginModule required clientId="old" clientSecret="s" scope="kafka";'
  const settings = { saslMechanism: 'OAUTHBEARER', saslOauthbearerTokenEndpointUrl, saslJaasConfig }
  expect(read({ ...settings, saslOauthbearerClientCredentialsClientId: 'new' })).toMatchObject({
    tokenEndpointUrl: 'https://id.example/token',
    clientId: 'new',
    clientSecret: 's',
    scope: 'kafka',
  })
})

it('creates the same unsecured tokens as Java', async () => {
  const options = read({
    saslMechanism: 'OAUTHBEARER',
    saslJaasConfig: `org.x.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="alice"
      unsecuredLoginNumberClaim_level="3" unsecuredLoginListClaim_scope="|a|b" unsecuredLoginLifetimeSeconds="60"
      unsecuredLoginExtension_traceId="12";`,
  })
  if (!('token' in options)) throw new Error('it has no token')
  const token = await options.token()
  if (typeof token === 'string') throw new Error('it has no extensions')
  const claims = claimsOf(token.value)!
  expect(claims).toMatchObject({ sub: 'alice', level: 3, scope: ['a', 'b'] })
  expect(Number(claims.exp) - Number(claims.iat)).toBeCloseTo(60)
  expect(token.extensions).toEqual({ traceId: '12' })
})
