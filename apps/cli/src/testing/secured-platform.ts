import { spawn } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect } from '@ottla/client'
import { TestAuthority } from '@ottla/platform/testing'
import { expect, onTestFinished, vi } from 'vitest'
import { runOttla } from './run-ottla.ts'

const CLI = fileURLToPath(new URL('../../bin/ottla.js', import.meta.url))
const SERVICES = ['schema-registry', 'connect', 'sql', 'tables'] as const
export const ALL_SERVICES = [...SERVICES, 'rest', 'console'] as const
const LOGIN = 'admin:admin-secret'

export type Service = (typeof ALL_SERVICES)[number]
export type SecuredNode = Awaited<ReturnType<typeof formatNode>>

export const eventually = <T>(check: () => T | Promise<T>) => vi.waitFor(check, { timeout: 120_000, interval: 500 })

/** Creates the directory that the clusters of a test share, with certificates and the key pair of their store. */
export function createSite(): string {
  const site = mkdtempSync(join(tmpdir(), 'ottla-platform-'))
  onTestFinished(() => rmSync(site, { recursive: true }))
  const authority = new TestAuthority()
  const { key, certificate } = authority.issue({ name: 'broker', hosts: ['127.0.0.1'] })
  writeFileSync(join(site, 'ca.pem'), authority.certificate)
  writeFileSync(join(site, 'node.pem'), key + certificate)
  for (const half of Object.values(generateKeyPairSync('rsa', { modulusLength: 2048 })))
    writeFileSync(join(site, half.type), half.export({ type: 'pkcs1', format: 'pem' }))
  return site
}

/** Formats a one-node cluster with TLS, SCRAM, ACLs and an encrypted store. A link to it has the same name. */
export async function formatNode(site: string, name: string, store: string) {
  const [bootstrap = '', controller, ...addresses] = await findAddresses(2 + ALL_SERVICES.length)
  const addressOf = (service: Service) => addresses[ALL_SERVICES.indexOf(service)]
  const trust = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': join(site, 'ca.pem') }
  const loginOf = (user: string) => ({
    ...trust,
    'bootstrap.servers': bootstrap,
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${user}-secret";`,
  })
  const write = (suffix: string, settings: object) => {
    const path = join(site, `${name}.${suffix}`)
    writeFileSync(
      path,
      Object.entries(settings)
        .map((entry) => entry.join('='))
        .join('\n'),
    )
    return path
  }
  const adminFile = write('admin', loginOf('admin'))
  write('properties', {
    ...loginOf('admin'),
    'schema.registry.url': `http://${addressOf('schema-registry')}`,
    'basic.auth.user.info': LOGIN,
  })
  const serverFile = write('server', {
    ...trust,
    'process.roles': 'broker,controller',
    'node.id': 1,
    'log.dirs': join(site, name),
    listeners: `CLIENTS://${bootstrap},CONTROLLER://${controller}`,
    'controller.quorum.voters': `1@${controller}`,
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'CLIENTS',
    'listener.security.protocol.map': 'CLIENTS:SASL_SSL,CONTROLLER:SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': join(site, 'node.pem'),
    'listener.name.controller.ssl.client.auth': 'required',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
    'listener.name.clients.scram-sha-512.sasl.jaas.config': loginOf('admin')['sasl.jaas.config'],
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:CN=broker',
    'confluent.basic.auth.user.info': LOGIN,
    ...Object.fromEntries(
      [
        'offsets.topic',
        'transaction.state.log',
        'share.coordinator.state.topic',
        'rlmm.config.remote.log.metadata.topic',
      ].flatMap((topic) => [
        [`${topic}.num.partitions`, 1],
        [`${topic}.replication.factor`, 1],
      ]),
    ),
    'transaction.state.log.min.isr': 1,
    'share.coordinator.state.topic.min.isr': 1,
    'group.initial.rebalance.delay.ms': 0,
    'log.retention.check.interval.ms': 500,
    'log.initial.task.delay.ms': 0,
    'cluster.link.config.dir': site,
    'cluster.link.sync.interval.ms': 1_000,
    'remote.log.storage.url': join(site, store),
    'remote.log.manager.task.interval.ms': 500,
    'remote.log.snapshot.interval.ms': 2_000,
    'rsm.config.encryption.enabled': true,
    'rsm.config.encryption.key.pair.id': 'a',
    'rsm.config.encryption.key.pairs': 'a',
    'rsm.config.encryption.key.pairs.a.public.key.file': join(site, 'public'),
    'rsm.config.encryption.key.pairs.a.private.key.file': join(site, 'private'),
  })
  const clusterId = (await run('storage', 'random-uuid')).trim()
  await run(
    'storage',
    'format',
    '-c',
    serverFile,
    `--cluster-id=${clusterId}`,
    '--add-scram',
    'SCRAM-SHA-512=[name=admin,password=admin-secret]',
  )
  let stop = async (_signal?: NodeJS.Signals) => {}
  onTestFinished(() => stop('SIGKILL'))
  return {
    bootstrap,
    serverFile,
    addressOf,
    loginOf,
    /** Writes a file for `--with-config` with the login of a user. */
    writeLogin: (user: string, settings: object) => write(user, { ...loginOf(user), ...settings }),
    stop: (signal?: NodeJS.Signals) => stop(signal),
    /** Starts or restarts the node. */
    async start(services: readonly Service[] = SERVICES, withConfig = adminFile, nodeFlags: readonly string[] = []) {
      await stop()
      const child = spawn(process.execPath, [
        ...nodeFlags,
        ...[CLI, 'broker', 'start', serverFile, '--with-config', withConfig, '--with-auth'],
        ...services.flatMap((service) => ['--with', `${service}=${addressOf(service)}`]),
        ...(services.includes('tables') ? ['--override', `iceberg.catalog.warehouse=${join(site, 'lake')}`] : []),
      ])
      const ended = once(child, 'close')
      stop = async (signal) => {
        child.kill(signal)
        await ended
      }
      let log = ''
      for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (log += chunk))
      await eventually(() => expect(child.exitCode !== null || log.includes('ready in'), log).toBe(true))
      expect(child.exitCode, log).toBeNull()
    },
    async logIn(user: string) {
      const client = await connect(loginOf(user) as Parameters<typeof connect>[0])
      onTestFinished(() => client.close())
      return client
    },
    ottla: (line: string) => run(...line.split(' '), '--command-config', adminFile),
    /** Runs a command of the CLI that talks to one of the services. */
    ask: (service: Service, ...args: string[]) =>
      run(service, ...args, '--url', `http://${addressOf(service)}`, '--user', LOGIN),
    async request(service: Service, method: string, path: string, body?: object): Promise<unknown> {
      const headers = { 'content-type': 'application/json', authorization: `Basic ${btoa(LOGIN)}` }
      const response = await fetch(`http://${addressOf(service)}${path}`, {
        method,
        headers,
        ...(body && { body: JSON.stringify(body) }),
      })
      const text = await response.text()
      expect(response.ok, `${path}: ${text}`).toBe(true)
      return text && JSON.parse(text)
    },
  }
}

async function run(...args: string[]): Promise<string> {
  const { code, out, err } = await runOttla(...args)
  expect(code, out + err).toBe(0)
  return out + err
}

export async function findAddresses(count: number): Promise<string[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const addresses = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`)
  await Promise.all(servers.map((server) => once(server.close(), 'close')))
  return addresses
}
