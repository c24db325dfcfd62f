// @module-tag release
import { writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { join } from 'node:path'
import type { TLSSocket } from 'node:tls'
import { connect, succeeded } from '@ottla/client'
import { TestAuthority, temporaryDirectory } from '@ottla/platform/testing'
import { AppProcess, BrokerProcess, freePorts, ottla, ottlaFile, SqlProcess } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'

const mechanism = 'SCRAM-SHA-512'
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
const WITHIN = { timeout: 60_000, interval: 500 }

test('six separate servers reload their certificate, and the registry and Connect drop a deleted user', {
  timeout: 600_000,
}, async () => {
  const [openPort, saslPort] = await freePorts(2)
  const broker = await BrokerProcess.launch(ottla(), {
    ports: [openPort!],
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:${openPort},SASL_PLAINTEXT://127.0.0.1:${saslPort}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': mechanism,
      'listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config': `${SCRAM};`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS;User:apps',
    },
  })
  onTestFinished(() => broker.dispose())
  await using client = await connect({ bootstrapServers: broker.bootstrap })
  const { scramUsers, acls } = client.admin
  succeeded(await scramUsers.set(['apps', 'ann', 'bob'].map((user) => ({ user, mechanism, password: 'secret' }))))
  const cluster = { resourceType: 'cluster', resourceName: 'kafka-cluster', permission: 'allow' } as const
  for (const operation of ['describe', 'describe-configs'] as const)
    succeeded(await acls.create([{ ...cluster, principal: 'User:ann', operation }]))

  const folder = temporaryDirectory(onTestFinished)
  const write = (name: string, ...lines: string[]) => {
    writeFileSync(join(folder, name), lines.join('\n'))
    return join(folder, name)
  }
  const authority = new TestAuthority()
  const issue = (name: string) => {
    const { certificate, key } = authority.issue({ name, hosts: ['127.0.0.1'] })
    return {
      store: write('store.pem', key, certificate),
      flags: ['--tls-certificate', write('tls.crt', certificate), '--tls-key', write('tls.key', key)],
    }
  }
  const { store, flags } = issue('first')
  const login = write(
    'login',
    'security.protocol=SASL_PLAINTEXT',
    `sasl.mechanism=${mechanism}`,
    `sasl.jaas.config=${SCRAM} username="apps" password="secret";`,
  )
  const start = async (...args: string[]) => {
    const common = ['-b', `127.0.0.1:${saslPort}`, '--command-config', login, '--listen', '127.0.0.1:0']
    const app = new AppProcess(args[0]!, process.execPath, [ottlaFile(), ...args, ...common])
    onTestFinished(() => app.stop())
    return (await app.printed(/ on (https:\/\/[\d.:]+)/, WITHIN.timeout))[1]!
  }
  const worker = write(
    'worker',
    'listeners=https://127.0.0.1:0',
    `listeners.https.ssl.keystore.location=${store}`,
    'rest.kafka.logins=true',
    `offset.storage.file.filename=${folder}/offsets`,
  )
  const connectUrl = await start('connect', 'start', worker)
  const guarded = [
    `${await start('schema-registry', 'start', '--kafka-logins', ...flags)}/config`,
    `${connectUrl}/connectors`,
  ]
  const sql = await SqlProcess.start({
    'bootstrap.servers': broker.bootstrap,
    listeners: 'https://127.0.0.1:0',
    'ssl.keystore.location': store,
  })
  onTestFinished(() => sql.process.stop())
  const urls = [
    ...guarded,
    sql.url,
    await start('rest', ...flags),
    await start('console', ...flags),
    await start('tables', 'start', '--warehouse', join(folder, 'lake'), '--connect', connectUrl, ...flags),
  ]
  const ask = (url: string, user: string) =>
    new Promise<{ status: unknown; name: unknown }>((resolve, reject) => {
      request(url, { ca: authority.certificate, agent: false, auth: `${user}:secret` }, (response) => {
        resolve({ status: response.statusCode, name: (response.socket as TLSSocket).getPeerCertificate().subject.CN })
        response.resume()
      })
        .on('error', reject)
        .end()
    })

  for (const url of guarded) {
    expect(await ask(url, 'ann'), url).toEqual({ status: 200, name: 'first' })
    expect(await ask(url, 'bob'), url).toMatchObject({ status: 403 })
  }
  issue('second')
  succeeded(await scramUsers.delete([{ user: 'ann', mechanism }]))
  for (const url of urls) await expect.poll(() => ask(url, 'apps'), WITHIN).toMatchObject({ name: 'second' })
  for (const url of guarded) await expect.poll(() => ask(url, 'ann'), WITHIN).toMatchObject({ status: 401 })
})
