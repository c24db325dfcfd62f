// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { sideBySide, type Untyped } from './side-by-side.ts'

const PREFIX = 'org.apache.kafka.common.security'
let broker: DiskBroker

beforeAll(async () => {
  const settings = {
    listeners: 'PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PREFIX}.plain.PlainLoginModule required user_shop="secret";`,
    'listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config': `${PREFIX}.scram.ScramLoginModule required;`,
    'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config': `${PREFIX}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="a";`,
    'listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class': `${PREFIX}.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
  }
  broker = await startDiskBroker({ settings })
})

afterAll(() => broker.stop())

const claims = [{ alg: 'none' }, { sub: 'shop', iat: 1, exp: 4_000_000_000 }]
const value = `${claims.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`

it.each<[string, string, object]>([
  ['the right password', 'result', { mechanism: 'PLAIN', username: 'shop', password: 'secret' }],
  ['a token', 'result', { mechanism: 'OAUTHBEARER', oauthBearerProvider: async () => ({ value }) }],
  ['a wrong password', 'rejected', { mechanism: 'plain', username: 'shop', password: 'wrong' }],
  ['an unknown SCRAM user', 'rejected', { mechanism: 'scram-sha-256', username: 'shop', password: 'wrong' }],
  ['no password', 'rejected', { mechanism: 'plain', username: 'shop' }],
  ['no SCRAM password', 'rejected', { mechanism: 'scram-sha-256', username: 'shop' }],
  ['a mechanism that is not enabled', 'rejected', { mechanism: 'scram-sha-512', username: 'a', password: 'b' }],
  ['no token provider', 'rejected', { mechanism: 'oauthbearer' }],
  ['no token', 'rejected', { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({}) }],
])('has the same outcome as KafkaJS for a login with %s', async (_, kind, sasl) => {
  const outcome = await sideBySide(async ({ Kafka }) => {
    const brokers = [`127.0.0.1:${broker.broker.listeners[1]!.port}`]
    // Copy the SASL options, because KafkaJS modifies them.
    const admin = new Kafka({ brokers, logLevel: 0, connectionTimeout: 20_000, sasl: { ...sasl } as Untyped }).admin()
    try {
      await admin.connect()
      return await admin.listTopics()
    } finally {
      await admin.disconnect()
    }
  })
  expect(outcome).toHaveProperty(kind)
})
