import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@ottla/client'
import { findJava, kafkaJars, lastLines, runProgram, workspaceFolder } from '@ottla/rig'
import { Kafka, Partitioners, type SASLOptions } from 'kafkajs'

/** A client-independent description of how to connect and authenticate. */
export interface Login {
  readonly bootstrap: string
  readonly protocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'
  /** The trusted CA certificate. `own` has the client's key and certificate. */
  readonly trusted?: Pem
  readonly own?: Pem
  readonly mechanism?: string
  readonly username?: string
  readonly password?: string
  readonly isToken?: boolean
  /** The scope claim of an unsigned OAUTHBEARER token. */
  readonly scope?: string
  readonly kerberos?: { readonly serviceName: string; readonly jaas: string }
}

export interface Pem {
  readonly text: string
  readonly file: string
}

/**
 * Produces a record to `orders` with each login. Each outcome is `ok`, the error message, or undefined if the client
 * does not support the mechanism.
 */
type Writer = (logins: readonly Login[], folder: string) => Promise<(string | undefined)[]>

const WAIT_MS = 8_000
const MODULES = 'org.apache.kafka.common.security'

export const writers: Readonly<Record<string, Writer>> = {
  ottla: oneByOne(async (login) => {
    const client = await connect(javaSettingsOf(login))
    await client.produce('orders', [{ value: 'ottla' }]).finally(() => client.close())
    return 'ok'
  }),
  kafkajs: oneByOne(writeByKafkaJs),
  kcat: oneByOne(writeByKcat),
  java: writeByJava,
}

function oneByOne(write: (login: Login) => Promise<string | undefined>): Writer {
  return async (logins) => {
    const outcomes: (string | undefined)[] = []
    for (const login of logins) outcomes.push(await write(login).catch((error: Error) => error.message))
    return outcomes
  }
}

function javaSettingsOf(login: Login): Record<string, string> {
  const { mechanism, username, password, trusted, own, kerberos } = login
  const byPassword = `required username="${username}" password="${password}"${login.isToken ? ' tokenauth=true' : ''};`
  const jaas: Record<string, string | undefined> = {
    PLAIN: `${MODULES}.plain.PlainLoginModule ${byPassword}`,
    OAUTHBEARER: `${MODULES}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="${username}" unsecuredLoginStringClaim_scope="${login.scope}";`,
    GSSAPI: kerberos?.jaas,
  }
  return {
    'bootstrap.servers': login.bootstrap,
    'security.protocol': login.protocol,
    ...(trusted && { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': trusted.file }),
    ...(own && { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': own.file }),
    ...(kerberos && { 'sasl.kerberos.service.name': kerberos.serviceName }),
    ...(mechanism && {
      'sasl.mechanism': mechanism,
      'sasl.jaas.config': jaas[mechanism] ?? `${MODULES}.scram.ScramLoginModule ${byPassword}`,
    }),
  }
}

async function writeByJava(logins: readonly Login[], folder: string): Promise<string[]> {
  const files = logins.map((login, index) => {
    const file = join(folder, `${index}.properties`)
    const settings = { ...javaSettingsOf(login), 'max.block.ms': WAIT_MS, 'enable.idempotence': false }
    writeFileSync(
      file,
      Object.entries(settings)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(''),
    )
    return file
  })
  const driver = join(workspaceFolder(), 'tools/conformance/drivers/SecureWrite.java')
  const realm = `-Djava.security.krb5.conf=${process.env.KRB5_CONFIG}`
  const args = ['-cp', join(await kafkaJars('4.4.0'), '*'), realm, '-XX:TieredStopAtLevel=1', driver, ...files]
  const { stdout, stderr } = await runProgram((await findJava()).java, args, { timeoutMs: 300_000 })
  const lines = stdout
    .toString()
    .split('\n')
    .filter((line) => /^(ok$|java|org)/.test(line))
  if (lines.length !== logins.length) throw new Error(`the Java driver failed: ${lastLines(stderr, 5)}`)
  return lines
}

async function writeByKcat(login: Login): Promise<string | undefined> {
  const { mechanism, username, password, trusted, own, kerberos } = login
  if (login.isToken) return undefined
  const settings = {
    'security.protocol': login.protocol,
    'message.timeout.ms': WAIT_MS,
    ...(trusted && { 'ssl.ca.location': trusted.file }),
    ...(own && { 'ssl.key.location': own.file, 'ssl.certificate.location': own.file }),
    ...(mechanism && { 'sasl.mechanism': mechanism }),
    ...(password && { 'sasl.username': username, 'sasl.password': password }),
    ...(kerberos && { 'sasl.kerberos.service.name': kerberos.serviceName, 'sasl.kerberos.min.time.before.relogin': 0 }),
    ...(login.scope && {
      'enable.sasl.oauthbearer.unsecure.jwt': true,
      'sasl.oauthbearer.config': `principal=${username} scope=${login.scope}`,
    }),
  }
  const flags = Object.entries(settings).flatMap(([name, value]) => ['-X', `${name}=${value}`])
  const { code, stderr } = await runProgram('kcat', ['-P', '-b', login.bootstrap, '-t', 'orders', ...flags], {
    input: 'kcat\n',
  })
  return code === 0 ? 'ok' : stderr.split('\n')[0]
}

async function writeByKafkaJs(login: Login): Promise<string | undefined> {
  const { mechanism, username, password, trusted, own, scope } = login
  if (login.isToken || login.kerberos) return undefined
  const token = [{ alg: 'none' }, { sub: username, scope, exp: Date.now() / 1000 + 600 }]
    .map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`)
    .join('')
  const sasl = {
    mechanism: mechanism?.toLowerCase(),
    username,
    password,
    oauthBearerProvider: async () => ({ value: token }),
  }
  const producer = new Kafka({
    brokers: [login.bootstrap],
    logLevel: 0,
    connectionTimeout: WAIT_MS,
    retry: { retries: 0 },
    ...(trusted && { ssl: { ca: trusted.text, ...(own && { key: own.text, cert: own.text }) } }),
    ...(mechanism && { sasl: sasl as SASLOptions }),
  }).producer({ createPartitioner: Partitioners.DefaultPartitioner })
  try {
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'kafkajs' }] })
    return 'ok'
  } finally {
    await producer.disconnect()
  }
}
