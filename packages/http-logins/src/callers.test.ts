import { createLogger, NodeClock, NodeNetwork, NodeRandom } from '@ottla/platform/node'
import { expect, it, onTestFinished } from 'vitest'
import { callerSettingsOf, type KafkaAccess } from './caller-settings.ts'
import { Callers } from './callers.ts'
import { loginsOf } from './credentials.ts'

const logger = createLogger({ destination: { write: () => {} } })
const platform = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom(), logger }
const SASL = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN' }
const OWN_LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="own" password="secret";'
const basic = (login: string) => `Basic ${btoa(login)}`

function toSettings({ client, ...access }: Omit<KafkaAccess, 'platform'>) {
  const names = { serverName: 'the server', sharedLoginSetting: '--shared-login', clientId: 'test' }
  // No test connects to this address.
  const all = { ...access, client: { 'bootstrap.servers': '127.0.0.1:1', ...client }, platform }
  return callerSettingsOf(all, { bodyBytes: 1024 }, names)
}

function open(access: Omit<KafkaAccess, 'platform'>): Callers {
  const callers = new Callers({ ...toSettings(access), limits: { callers: 1, loginValidMs: 1000 }, logger })
  onTestFinished(() => callers.close())
  return callers
}

it('gives all requests one caller if the brokers have no logins', () => {
  const callers = open({ client: {} })
  expect(callers.of(undefined)).toMatchObject({ authorization: undefined })
  expect(callers.of(basic('ann:secret'))).toBe(callers.of(undefined))
  expect(callers.find(basic('ann:secret'))).toBe(callers.of(undefined))
})

it("lends the server's login only to requests without credentials, and only if the operator says so", async () => {
  const client = { ...SASL, 'sasl.jaas.config': OWN_LOGIN }
  const [strict, sharing] = [open({ client }), open({ client, sharesLogin: true })]
  expect(() => strict.of(undefined)).toThrow(expect.objectContaining({ statusCode: 401 }))
  expect(strict.find(undefined)).toBeUndefined()
  expect(sharing.find(undefined)).toBe(sharing.of(undefined))
  expect(sharing.find(basic('ann:secret'))).toBeUndefined()
  await expect(sharing.of('Digest x')).rejects.toMatchObject({ statusCode: 401 })
})

it("rejects settings with which all callers would act with the server's certificate", () => {
  const client = { 'security.protocol': 'ssl', 'ssl.keystore.location': 'server.p12' }
  expect(() => toSettings({ client })).toThrow('--shared-login')
  expect(toSettings({ client, sharesLogin: true })).toMatchObject({ hasLogins: false })
})

it.each<[Omit<KafkaAccess, 'platform'>, string[]]>([
  [{ client: SASL }, ['PLAIN']],
  [{ client: { ...SASL, 'sasl.mechanism': 'OAUTHBEARER' } }, ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN']],
  [{ client: SASL, saslMechanisms: ['PLAIN', 'GSSAPI', 'SCRAM-SHA-256'] }, ['SCRAM-SHA-256', 'PLAIN']],
])('chooses the mechanisms for passwords, the strongest first, in case %#', (access, mechanisms) => {
  expect(toSettings(access).mechanisms).toEqual(mechanisms)
})

it('converts an Authorization header to SASL logins', () => {
  expect(loginsOf(basic('ann:a:b'), ['PLAIN'])).toEqual([{ mechanism: 'PLAIN', username: 'ann', password: 'a:b' }])
  expect(loginsOf('Bearer abc', ['PLAIN'])).toMatchObject([{ mechanism: 'OAUTHBEARER' }])
  for (const login of ['ann:', ':secret', 'admin\0ann:secret'])
    expect(() => loginsOf(basic(login), ['PLAIN'])).toThrow('neither Basic')
})
