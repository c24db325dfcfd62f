import { encryptedNetwork, TestAuthority } from '@ottla/platform/testing'
import { metadataApi, saslAuthenticateApi, saslHandshakeApi } from '@ottla/protocol/messages'
import { clientKeyOf, ScramServer, saltPassword, serverKeyOf, storedKeyOf } from '@ottla/security'
import { expect, it } from 'vitest'
import { type ClientOptions, connect } from './client.ts'
import { ScriptedBroker, type ScriptedRequest } from './testing/scripted-broker.ts'

const problemOf = (options: ClientOptions) =>
  connect({ bootstrapServers: '127.0.0.1:1', ...options }).then(
    () => 'none',
    (error: Error & { kind?: string }) => `${error.kind}: ${error.message}`,
  )

it.each<[ClientOptions, string]>([
  [{ sasl: { mechanism: 'PLAIN', username: 'a', password: 'b' } }, 'sasl: set securityProtocol to SASL_SSL'],
  [{ securityProtocol: 'SASL_SSL' }, 'sasl.mechanism is missing'],
  [{ 'security.protocol': 'sasl_ssl', 'sasl.mechanism': 'GSSAPI' }, 'GSSAPI'],
  [{ securityProtocol: 'SSL', sslTruststoreLocation: '/no/such/file' }, 'ssl.truststore.location=/no/such/file cannot'],
  [{ securityProtocol: 'SSL', sslKeystoreKey: 'secret' }, 'must be set together'],
])('rejects conflicting settings: %j', async (options, problem) => {
  const said = await problemOf(options)
  expect(said).toContain(problem)
  expect(said).toMatch(/^invalid-config: /)
})

it('does not print an invalid secret', async () => {
  const said = await problemOf({ saslJaasConfig: ['secret'] as unknown as string })
  expect(said).toBe('invalid-config: saslJaasConfig: expected a non-empty string')
})

const mechanism = 'SCRAM-SHA-512'

/** Plays the broker's side of a SCRAM login by alice, whose password is `secret`. */
async function letIn(broker: ScriptedBroker): Promise<void> {
  const handshake = await broker.next()
  handshake.answer(saslHandshakeApi, { mechanisms: [mechanism] })
  const textOf = ({ body, header }: ScriptedRequest) =>
    Buffer.from(saslAuthenticateApi.request.read(body, header.apiVersion).authBytes).toString()
  const server = new ScramServer(mechanism, 'nonce')
  const first = await broker.next()
  expect(server.first(textOf(first)).username).toBe('alice')
  const challenge = { salt: Buffer.from('salt'), iterations: 4_096 }
  const salted = await saltPassword(mechanism, 'secret', challenge)
  const storedKey = storedKeyOf(mechanism, clientKeyOf(mechanism, salted))
  const credential = { ...challenge, storedKey, serverKey: serverKeyOf(mechanism, salted) }
  first.answer(saslAuthenticateApi, { authBytes: Buffer.from(server.challenge(credential)) })
  const last = await broker.next()
  last.answer(saslAuthenticateApi, { authBytes: Buffer.from(server.final(textOf(last))) })
}

it.each<[string, ClientOptions]>([
  ['an object', { sasl: { mechanism, username: 'alice', password: 'secret' } }],
  [
    "the settings of Java's clients",
    { 'sasl.mechanism': mechanism, 'sasl.jaas.config': 'x.Y required username="alice" password="secret";' },
  ],
])('encrypts and authenticates with %s', async (_title, login) => {
  const authority = new TestAuthority()
  const broker = new ScriptedBroker({
    versions: [
      [3, 0, 12],
      [17, 1, 1],
      [18, 0, 4],
      [36, 0, 2],
    ],
  })
  const address = await broker.listen(encryptedNetwork(authority.issue({ name: 'broker', hosts: ['127.0.0.1'] })))
  const connecting = connect({
    bootstrapServers: `127.0.0.1:${address.port}`,
    securityProtocol: 'SASL_SSL',
    sslTruststoreCertificates: authority.certificate,
    ...login,
  })
  await Promise.race([letIn(broker), connecting])
  const metadata = await broker.next()
  metadata.answer(metadataApi, { clusterId: 'safe' })
  const client = await connecting
  expect(client.metadata.clusterId).toBe('safe')
  await client.close()
  await broker.close()
})
