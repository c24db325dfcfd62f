import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type DiskBroker, listenerSettings, tlsSettings } from '@ottla/broker/testing'
import { connect, succeeded } from '@ottla/client'
import { TestAuthority } from '@ottla/platform/testing'
import { reportSkip } from '@ottla/rig'
import { Tally } from '../operating/recorded-lines.ts'
import { type Login, type Pem, writers } from './client-logins.ts'
import { addressOf, startSecured, UNSECURED_VALIDATOR, WITH_AUTHORIZER } from './secured-broker.ts'
import { missingForRealm, TestRealm } from './test-realm.ts'

type Case = readonly [name: string, isRight: boolean, login: Login]

const SCRAM = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
const SASL_LISTENERS = ['SASL_PLAINTEXT', 'SASL_SSL'] as const
/** The errors that are expected from an invalid login. Any other error indicates a mistake in the setup. */
const REJECTION =
  /authenticat|authoriz|may not|invalid_|insufficient_scope|ssl|tls|certificate|closed|disconnect|reset|EPIPE|not present in metadata|brokers are down|SASL state/i

/**
 * Has each client produce through each listener type and SASL mechanism, with valid and invalid credentials. Only `ann`
 * has an ACL.
 */
export async function judgeSecureClients(only = ''): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-logins-'))
  const authority = new TestAuthority()
  if (missingForRealm !== undefined) reportSkip(`GSSAPI: ${missingForRealm}`)
  const services = ['localhost', '127.0.0.1'].map((host) => [`kafka/${host}`, `other/${host}`] as const)
  const keytabs = { ann: ['ann'], broker: services.map(([own]) => own), other: services.map(([, other]) => other) }
  const realm = missingForRealm === undefined ? await TestRealm.start(keytabs) : undefined
  const disk = await startSecured(settingsOf(authority, realm))
  const tally = new Tally()
  try {
    const pemOf = (name: string, text: string): Pem => {
      writeFileSync(join(folder, name), text)
      return { text, file: join(folder, name) }
    }
    const trusted = pemOf('authority.pem', authority.certificate)
    const cases = [
      ...tlsCases(disk, authority, trusted, pemOf),
      ...saslCases(disk, trusted, await prepare(disk), realm),
    ]
    for (const [client, write] of Object.entries(writers).filter(([name]) => new RegExp(only).test(name))) {
      const outcomes = await write(
        cases.map(([, , login]) => login),
        folder,
      )
      for (const [index, [name, isRight]] of cases.entries()) {
        const outcome = outcomes[index]
        const holds = outcome === undefined || (isRight ? outcome === 'ok' : REJECTION.test(outcome))
        process.stdout.write(`${client}, ${name}: ${outcome?.slice(0, 140) ?? 'the client lacks it'}\n`)
        if (outcome !== undefined) tally.add(`${client}, ${name}`, holds ? undefined : outcome)
      }
    }
  } finally {
    await disk.stop()
    await realm?.stop()
    rmSync(folder, { recursive: true })
  }
  return tally.finish()
}

function settingsOf(authority: TestAuthority, realm: TestRealm | undefined): Record<string, string> {
  const ofListeners = SASL_LISTENERS.map((name) => `listener.name.${name.toLowerCase()}`).flatMap((prefix) => [
    [`${prefix}.oauthbearer.sasl.server.callback.handler.class`, UNSECURED_VALIDATOR],
    [
      `${prefix}.oauthbearer.sasl.jaas.config`,
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredValidatorRequiredScope="kafka";',
    ],
    ...(realm ? [[`${prefix}.gssapi.sasl.jaas.config`, realm.login('*', 'broker')]] : []),
  ])
  return {
    ...listenerSettings(Object.fromEntries([...SASL_LISTENERS, 'SSL', 'PLAINTEXT'].map((name) => [name, name]))),
    ...tlsSettings(authority),
    ...WITH_AUTHORIZER,
    ...Object.fromEntries(ofListeners),
    'listener.name.ssl.ssl.client.auth': 'required',
    'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/',
    'sasl.enabled.mechanisms': ['PLAIN', ...SCRAM, 'OAUTHBEARER', ...(realm ? ['GSSAPI'] : [])].join(),
  }
}

/** Creates the topic, SCRAM credentials and ACL, and returns the credentials of a delegation token for ann. */
async function prepare(disk: DiskBroker): Promise<Pick<Login, 'username' | 'password'>> {
  const sasl = { mechanism: 'PLAIN', username: 'admin', password: 'admin-secret' } as const
  const client = await connect({ bootstrapServers: disk.bootstrap, securityProtocol: 'SASL_PLAINTEXT', sasl })
  try {
    const { admin } = client
    succeeded(await admin.topics.create([{ name: 'orders' }]))
    succeeded(
      await admin.scramUsers.set(SCRAM.map((mechanism) => ({ user: 'ann', mechanism, password: 'ann-secret' }))),
    )
    const rule = { resourceType: 'topic', resourceName: 'orders', operation: 'write', permission: 'allow' } as const
    succeeded(await admin.acls.create([{ ...rule, principal: 'User:ann' }]))
    const { id, hmac } = await admin.delegationTokens.create({ owner: 'User:ann' })
    return { username: id, password: Buffer.from(hmac).toString('base64') }
  } finally {
    await client.close()
  }
}

function at(disk: DiskBroker, protocol: Login['protocol']): Login {
  return { protocol, bootstrap: `127.0.0.1:${addressOf(disk, protocol).port}` }
}

function tlsCases(
  disk: DiskBroker,
  authority: TestAuthority,
  trusted: Pem,
  pemOf: (name: string, text: string) => Pem,
): Case[] {
  const other = new TestAuthority('other')
  const [ann, bob, stranger] = (
    [
      [authority, 'ann'],
      [authority, 'bob'],
      [other, 'ann'],
    ] as const
  ).map(([issuer, name], index) => {
    const { key, certificate } = issuer.issue({ name })
    return pemOf(`client-${index}.pem`, key + certificate)
  }) as [Pem, Pem, Pem]
  const ssl = { ...at(disk, 'SSL'), trusted }
  return [
    ['PLAINTEXT without a rule', false, at(disk, 'PLAINTEXT')],
    ['SSL', true, { ...ssl, own: ann }],
    ['SSL without a rule', false, { ...ssl, own: bob }],
    ['SSL without a certificate', false, ssl],
    ['SSL with a foreign certificate', false, { ...ssl, own: stranger }],
    [
      'SSL to a broker that it does not trust',
      false,
      { ...ssl, own: ann, trusted: pemOf('other.pem', other.certificate) },
    ],
  ]
}

function saslCases(disk: DiskBroker, trusted: Pem, token: Partial<Login>, realm: TestRealm | undefined): Case[] {
  const jaas = realm?.login('ann', 'ann')
  const ways: (readonly [name: string, right: Partial<Login>, wrong: Partial<Login>])[] = [
    ...['PLAIN', ...SCRAM].map(
      (mechanism) => [mechanism, { mechanism, password: 'ann-secret' }, { password: 'wrong' }] as const,
    ),
    ['token', { mechanism: SCRAM[0], ...token, isToken: true }, { password: 'wrong' }],
    ['OAUTHBEARER', { mechanism: 'OAUTHBEARER', scope: 'kafka' }, { scope: 'other' }],
  ]
  if (jaas !== undefined) {
    ways.push([
      'GSSAPI',
      { mechanism: 'GSSAPI', kerberos: { serviceName: 'kafka', jaas } },
      { kerberos: { serviceName: 'other', jaas } },
    ])
  }
  return SASL_LISTENERS.flatMap((protocol) =>
    ways.flatMap(([name, right, wrong]): Case[] => {
      const login = { ...at(disk, protocol), ...(protocol === 'SASL_SSL' && { trusted }), username: 'ann', ...right }
      return [
        [`${protocol} ${name}`, true, login],
        [`${protocol} ${name} wrong`, false, { ...login, ...wrong }],
      ]
    }),
  )
}
