import { NodeClock, NodeRandom } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import { expect, it, vi } from 'vitest'
import { type SaslOptions, saslMechanism } from './sasl-options.ts'

const make = (options: unknown) =>
  saslMechanism(options as SaslOptions, { clock: new NodeClock(), random: new NodeRandom(), fetch })

it('accepts mechanism names in any case, and custom mechanisms', () => {
  const login = { username: 'a', password: 'b' }
  expect(make({ mechanism: 'scram-sha-256', ...login }).mechanism).toBe('SCRAM-SHA-256')
  expect(make({ mechanism: 'plain', ...login }).mechanism).toBe('PLAIN')
  expect(make({ mechanism: 'oauthbearer', token: () => 'x' }).mechanism).toBe('OAUTHBEARER')
  const own = { mechanism: 'AWS_MSK_IAM', authenticate: async () => undefined }
  expect(make(own)).toBe(own)
})

it.each([
  [{ mechanism: 'GSSAPI' }, 'GSSAPI needs serviceName'],
  [{ mechanism: 'OTP' }, 'OTP is not a built-in SASL mechanism (PLAIN, SCRAM-SHA-256'],
  [{ mechanism: 'PLAIN', username: 'a' }, 'the login has no password'],
  [{ mechanism: 'SCRAM-SHA-256', username: '', password: 'b' }, 'the login has no username'],
  [{ mechanism: 'OAUTHBEARER', token: () => 'x', extensions: new Map([['a', 'b']]) }, 'must be a plain object'],
  [{ mechanism: 'OAUTHBEARER', clientId: 'a' }, 'OAUTHBEARER needs a token'],
  [
    { mechanism: 'OAUTHBEARER', tokenEndpointUrl: 'file:///etc/passwd', clientId: 'a', clientSecret: 'b' },
    'the token endpoint must be an https:// URL',
  ],
])('says what is wrong with %j', (options, problem) => {
  expect(() => make(options)).toThrow(problem)
})

async function logIn(options: object, response = '{"access_token":"abc"}') {
  const [warn, send] = [vi.fn(), vi.fn(async (_: Uint8Array) => new Uint8Array())]
  const fetch = vi.fn<typeof globalThis.fetch>(async () => new Response(response))
  const world = { clock: new NodeClock(), random: new NodeRandom(), fetch, logger: { warn } }
  const mechanism = saslMechanism({ mechanism: 'OAUTHBEARER', ...options } as SaslOptions, world)
  await mechanism.authenticate({ host: 'h', port: 1, send })
  return { warn, sent: Buffer.from(send.mock.calls[0]![0]).toString(), form: String(fetch.mock.calls[0]?.[1]?.body) }
}

const provider = { tokenEndpointUrl: 'https://login.example/token', clientId: 'a', clientSecret: 'b' }

it('warns of a misspelt option, and ignores one that is undefined', async () => {
  const { warn } = await logIn({ ...provider, token: undefined, extension: { logicalCluster: 'lkc-1' } })
  expect(warn.mock.calls).toMatchObject([[{ option: 'extension' }, 'ignoring an unknown option of sasl']])
})

it('removes the line break after a token or an assertion that was read from a file', async () => {
  expect((await logIn({ token: () => 'abc\r\n' })).sent).toContain('Bearer abc\x01')
  expect((await logIn({ ...provider, clientAssertion: () => 'a.b.c\n' })).form).toContain('client_assertion=a.b.c&')
})

it.each([undefined, { token: 'abc' }])('rejects %j as the result of a token function', async (result) => {
  await expect(logIn({ token: () => result })).rejects.toThrow('the token function must return a string')
})

it('treats a maintenance page of the provider as an outage, not as a rejected login', async () => {
  const failure = logIn(provider, '<html>Back soon</html>')
  await expect(failure).rejects.toThrow('the response has no access_token')
  await expect(failure).rejects.not.toBeInstanceOf(KafkaError)
})
