import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { TestAuthority } from '@ottla/platform/testing'
import { adopt, findOldJava, freePorts, kafkaJars, lastLines, QUICK_START_FLAGS, workspaceFolder } from '@ottla/rig'

export interface OldClusterOptions {
  readonly kafkaVersion: string
  /** Whether the brokers connect to ZooKeeper with TLS and a client certificate. They always log in with SASL. */
  readonly hasTls: boolean
  /** The SASL mechanism between brokers. */
  readonly mechanism: 'PLAIN' | 'SCRAM-SHA-512'
  readonly settings: Readonly<Record<string, string>>
}

export const BROKER_IDS = [1, 2, 3]
export const CHROOT = '/prod/kafka'
/** The `digest` login of ZooKeeper's super user. */
export const SUPER_LOGIN = 'super:super-secret'
export const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule required'

const JAAS = `Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_kafka="zk-secret"; };
Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="kafka" password="zk-secret"; };
`

/** ZooKeeper and three Kafka brokers in one JVM. Each broker has two log directories, and requires logins and ACLs. */
export class OldCluster {
  readonly folder = mkdtempSync(join(tmpdir(), 'ottla-zookeeper-'))
  readonly jaasFile = join(this.folder, 'jaas.conf')
  readonly #ports: readonly number[]
  readonly #child: ChildProcessWithoutNullStreams
  readonly #responses: AsyncIterator<string>
  #output = ''

  static async launch(options: OldClusterOptions): Promise<OldCluster> {
    const java = findOldJava()
    const cluster = new OldCluster(options, java, await kafkaJars(options.kafkaVersion), await freePorts(11))
    try {
      for (const path of ['/prod', CHROOT]) await cluster.ask('shell', `create ${path}`)
      // Brokers that log in to each other with SCRAM need their user before they start.
      const user = ['--entity-type', 'users', '--entity-name', 'admin']
      const change = ['--alter', '--add-config', 'SCRAM-SHA-512=[password=admin-secret]']
      await cluster.ask('configs', '--zookeeper', `127.0.0.1:${cluster.#ports[0]}${CHROOT}`, ...user, ...change)
      for (const id of BROKER_IDS) await cluster.start(id)
    } catch (cause) {
      cluster.dispose()
      throw new Error(`Kafka ${options.kafkaVersion} did not start:\n${cluster.output}`, { cause })
    }
    return cluster
  }

  private constructor(options: OldClusterOptions, java: string, jars: string, ports: readonly number[]) {
    this.#ports = ports
    const authority = new TestAuthority()
    const { certificate, key } = authority.issue({ name: 'localhost', hosts: ['localhost', '127.0.0.1'] })
    const stores = {
      keys: this.#write('keys.pem', key + certificate),
      trust: this.#write('ca.pem', authority.certificate),
    }
    this.#write('jaas.conf', JAAS)
    for (const id of BROKER_IDS)
      this.#write(`server-${id}.properties`, lines(this.#brokerSettings(id, options, stores)))
    const zooKeeper = lines({
      dataDir: join(this.folder, 'zookeeper'),
      clientPortAddress: '127.0.0.1',
      clientPort: ports[0],
      maxSessionTimeout: 120_000,
      forceSync: 'no',
      'admin.enableServer': false,
      'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
      ...(options.hasTls && {
        secureClientPortAddress: '127.0.0.1',
        secureClientPort: ports[1],
        serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
        'ssl.keyStore.location': stores.keys,
        'ssl.trustStore.location': stores.trust,
      }),
    })
    const log4j = lines({
      'log4j.rootLogger': 'WARN, stderr',
      'log4j.appender.stderr': 'org.apache.log4j.ConsoleAppender',
      'log4j.appender.stderr.layout': 'org.apache.log4j.SimpleLayout',
    })
    const superDigest = `super:${createHash('sha1').update(SUPER_LOGIN).digest('base64')}`
    this.#child = spawn(java, [
      ...['-Xmx512M', ...QUICK_START_FLAGS, '-Xshare:auto'],
      `-Dlog4j.configuration=file:${this.#write('log4j.properties', log4j)}`,
      `-Djava.security.auth.login.config=${this.jaasFile}`,
      `-Dzookeeper.DigestAuthenticationProvider.superDigest=${superDigest}`,
      ...['-cp', join(jars, '*'), join(workspaceFolder(), 'tools/conformance/drivers/ZooKeeperCluster.java')],
      ...[this.#write('zoo.cfg', zooKeeper), `127.0.0.1:${ports[0]}`],
    ])
    adopt(this.#child)
    this.#child.stderr.on('data', (chunk: Buffer) => {
      this.#output = (this.#output + chunk.toString()).slice(-64 * 1024)
    })
    this.#responses = createInterface(this.#child.stdout)[Symbol.asyncIterator]()
  }

  get output(): string {
    return lastLines(this.#output.replace(/^\s+at .*\n/gm, ''), 20)
  }

  get bootstrap(): string {
    return BROKER_IDS.map((id) => `127.0.0.1:${this.portsOf(id).clients}`).join()
  }

  portsOf(id: number): { clients: number; internal: number; controller: number } {
    const [clients, internal, controller] = this.#ports.slice(3 * id - 1)
    return { clients: clients!, internal: internal!, controller: controller! }
  }

  settingsFileOf(id: number): string {
    return join(this.folder, `server-${id}.properties`)
  }

  logDirsOf(id: number): string[] {
    return ['a', 'b'].map((disk) => join(this.folder, `data-${id}${disk}`))
  }

  async start(id: number): Promise<void> {
    await this.ask('start', this.settingsFileOf(id))
  }

  async stop(id: number): Promise<void> {
    await this.ask('stop', this.settingsFileOf(id))
  }

  /** Returns the version and data of each znode of the cluster, by path. */
  async znodes(): Promise<Record<string, [number, string]>> {
    return (await this.ask('dump', CHROOT)) as Record<string, [number, string]>
  }

  /** Runs a command of `drivers/ZooKeeperCluster.java`. Calls must not overlap. */
  async ask(...words: string[]): Promise<unknown> {
    this.#child.stdin.write(`${JSON.stringify(words)}\n`)
    const { done, value } = await this.#responses.next()
    const { ok, error } = done ? { ok: undefined, error: 'the JVM has ended' } : JSON.parse(value)
    if (error !== undefined) throw new Error(`${words.join(' ')}: ${error}`)
    return ok
  }

  dispose(): void {
    this.#child.kill('SIGKILL')
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 })
  }

  #write(name: string, text: string): string {
    writeFileSync(join(this.folder, name), text)
    return join(this.folder, name)
  }

  #brokerSettings(
    id: number,
    { hasTls, mechanism, settings }: OldClusterOptions,
    stores: Record<'keys' | 'trust', string>,
  ) {
    const { clients, internal } = this.portsOf(id)
    const admin = 'username="admin" password="admin-secret"'
    return {
      'broker.id': id,
      'broker.rack': `rack-${id}`,
      'log.dirs': this.logDirsOf(id).join(),
      'zookeeper.connect': `localhost:${this.#ports[hasTls ? 1 : 0]}${CHROOT}`,
      'zookeeper.set.acl': true,
      'zookeeper.session.timeout.ms': 120_000,
      ...(hasTls && {
        'zookeeper.ssl.client.enable': true,
        'zookeeper.clientCnxnSocket': 'org.apache.zookeeper.ClientCnxnSocketNetty',
        'zookeeper.ssl.keystore.location': stores.keys,
        'zookeeper.ssl.truststore.location': stores.trust,
      }),
      listeners: `CLIENTS://127.0.0.1:${clients},INTERNAL://127.0.0.1:${internal}`,
      'listener.security.protocol.map': 'CLIENTS:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT',
      'inter.broker.listener.name': 'INTERNAL',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
      'sasl.mechanism.inter.broker.protocol': mechanism,
      'listener.name.internal.sasl.enabled.mechanisms': mechanism,
      [`listener.name.internal.${mechanism.toLowerCase()}.sasl.jaas.config`]:
        mechanism === 'PLAIN' ? `${PLAIN_MODULE} ${admin} user_admin="admin-secret";` : `${SCRAM_MODULE} ${admin};`,
      'listener.name.clients.plain.sasl.jaas.config': `${PLAIN_MODULE} user_admin="admin-secret";`,
      'listener.name.clients.scram-sha-256.sasl.jaas.config': `${SCRAM_MODULE};`,
      'listener.name.clients.scram-sha-512.sasl.jaas.config': `${SCRAM_MODULE};`,
      'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
      'super.users': 'User:admin',
      'password.encoder.secret': `encoder-secret-${id}`,
      'delegation.token.master.key': 'token-secret',
      'offsets.topic.num.partitions': 2,
      'transaction.state.log.num.partitions': 2,
      'group.initial.rebalance.delay.ms': 0,
      'log.cleaner.dedupe.buffer.size': 2_097_152,
      'auto.create.topics.enable': false,
      ...settings,
    }
  }
}

function lines(settings: Readonly<Record<string, unknown>>): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('')
}
