import type { TestAuthority } from '@ottla/platform/testing'
import { untilEachBroker } from './broker-views.ts'
import { CLIENT_LISTENER, LOOPBACK } from './machine/node-settings.ts'
import type { BrokerOptions, Settings } from './options.ts'
import type { TestContext } from './test-context.ts'

/** Client TLS options in PEM, named as in Node's `tls.connect` and the `ssl` option of KafkaJS. */
export interface TestCertificates {
  /** The CA certificate that signed the brokers' certificate. */
  readonly ca: string
  /** The certificate of the user, if one was named. */
  readonly cert?: string
  /** The private key of that certificate. */
  readonly key?: string
}

/** A value of Kafka's `security.protocol`. */
export type SecurityProtocol = 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'

const SCRAM = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
const ANY = 1
const ANY_RULE = {
  resourceTypeFilter: ANY,
  patternTypeFilter: ANY,
  operation: ANY,
  permissionType: ANY,
  resourceNameFilter: null,
  principalFilter: null,
  hostFilter: null,
}
const OF_LISTENER = `listener.name.${CLIENT_LISTENER.toLowerCase()}.`

/** The TLS, SASL and ACL setup of the client listener. Test helpers use another listener, as a super user. */
export class TestSecurity {
  readonly #options: BrokerOptions
  #authority: TestAuthority | undefined

  constructor(options: BrokerOptions) {
    const { tls = false, users, acls } = options
    if (![true, false, 'mutual'].includes(tls)) throw new TypeError("tls must be true, false or 'mutual'")
    if (users !== undefined && !isPasswordTable(users)) {
      throw new TypeError("users must be names with their passwords, such as { ann: 'secret' }")
    }
    if (acls !== undefined && !Array.isArray(acls)) throw new TypeError('acls must be an array of rules')
    if (acls !== undefined && users === undefined && tls !== 'mutual') {
      throw new TypeError("acls need clients with a name: add users, or tls: 'mutual'")
    }
    this.#options = options
  }

  get protocol(): SecurityProtocol {
    const { tls, users } = this.#options
    if (users === undefined) return tls ? 'SSL' : 'PLAINTEXT'
    return tls ? 'SASL_SSL' : 'SASL_PLAINTEXT'
  }

  /** The password check for PLAIN. A callback avoids the quoting that a JAAS string would need. */
  get authentication() {
    const { users } = this.#options
    return (
      users && {
        verifyPassword: ({ username, password }: { username: string; password: string }) =>
          Object.hasOwn(users, username) && users[username] === password,
      }
    )
  }

  /** Returns the security settings that every node starts with. */
  async settings(): Promise<Settings> {
    const { tls, users, acls } = this.#options
    return {
      'listener.security.protocol.map': `${CLIENT_LISTENER}:${this.protocol},INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT`,
      ...(tls && (await this.#tlsSettings())),
      ...(users && { 'sasl.enabled.mechanisms': ['PLAIN', ...SCRAM].join() }),
      ...(acls && {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
      }),
    }
  }

  certificates(user: string | undefined): TestCertificates {
    if (this.#authority === undefined) throw new Error('this Kafka has no certificates: start it with the option tls')
    const ca = this.#authority.certificate
    if (user === undefined) return { ca }
    const { certificate: cert, key } = this.#authority.issue({ name: user })
    return { ca, cert, key }
  }

  /** Stores the SCRAM credentials and the ACLs, and waits until every broker has them. */
  async store(context: TestContext): Promise<void> {
    const { users = {}, acls = [] } = this.#options
    const names = Object.keys(users)
    if (names.length + acls.length === 0) return
    const [{ admin }, helper] = await Promise.all([context.client(), import('./helper-client.ts')])
    const rules = acls.map(({ permission = 'allow', principal, ...rule }) => ({
      ...rule,
      permission,
      principal: principal.includes(':') ? principal : `User:${principal}`,
    }))
    const stored = rules.length === 0 ? [] : helper.succeeded(await admin.acls.create(rules))
    const ruleCount = new Set(stored.map(({ acl }) => JSON.stringify(Object.entries(acl).sort()))).size
    if (names.length > 0) {
      const credentials = names.flatMap((user) =>
        SCRAM.map((mechanism) => ({ user, mechanism, password: users[user]! })),
      )
      helper.succeeded(await admin.scramUsers.set(credentials))
    }
    await untilEachBroker(context, 'all brokers to know the users and ACLs', async (connection) => {
      const { results } = await connection.send(helper.describeUserScramCredentialsApi, { users: null })
      const known = results.filter(({ credentialInfos }) => credentialInfos.length === SCRAM.length)
      const { resources } = await connection.send(helper.describeAclsApi, ANY_RULE)
      const hasRules = resources.flatMap((resource) => resource.acls).length >= ruleCount
      return hasRules && names.every((name) => known.some(({ user }) => user === name))
    })
  }

  async #tlsSettings(): Promise<Settings> {
    const { tls, host = LOOPBACK, advertisedHost = host } = this.#options
    // Imported lazily, because most tests do not use TLS.
    this.#authority = new (await import('@ottla/platform/testing')).TestAuthority()
    const hosts = [...new Set(['localhost', LOOPBACK, advertisedHost])]
    const { certificate, key } = this.#authority.issue({ name: 'broker', hosts })
    return {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': key,
      'ssl.keystore.certificate.chain': certificate,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': this.#authority.certificate,
      'ssl.principal.mapping.rules': 'RULE:^CN=([^,]+)$/$1/,DEFAULT',
      ...(tls === 'mutual' && { [`${OF_LISTENER}ssl.client.auth`]: 'required' }),
    }
  }
}

function isPasswordTable(users: unknown): boolean {
  if (typeof users !== 'object' || users === null || Array.isArray(users)) return false
  return Object.entries(users).every(
    ([name, password]) => name !== '' && typeof password === 'string' && password !== '',
  )
}
