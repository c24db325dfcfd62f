/** The environments in these tests follow the examples of apache/kafka, cp-kafka and bitnami/kafka. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Broker, STANDARD_AUTHORIZER } from '@ottla/broker'
import { connect, type SaslOptions } from '@ottla/client'
import { MetricRegistry } from '@ottla/platform'
import { createLogger, nodePlatform } from '@ottla/platform/node'
import { beforeEach, expect, it } from 'vitest'
import { loadBrokerConfig } from '../broker-config.ts'
import { planBroker } from './plan-broker.ts'
import { DEFAULT_CLUSTER_ID } from './prepare-storage.ts'
import { readBrokerSettings } from './read-settings.ts'

let root: string
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'ottla-image-'))
  return () => rmSync(root, { recursive: true })
})

const logger = createLogger({ level: 'silent' })

function mount(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
}

/** Plans a broker from an environment with one `NAME=value` per line. */
function plan(variables: string, overrides: [string, string][] = []) {
  const pairs = [...variables.matchAll(/^ *(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value])
  const env = { OTTLA_CONTAINER: '1', ...Object.fromEntries(pairs) }
  const given = readBrokerSettings({ file: undefined, overrides: new Map(overrides) }, env, root)
  const { loaded, prepareStorage } = planBroker(given, { env, logger, root })
  expect(loaded.parsed.problems).toEqual([])
  const config = loaded.parsed.config!
  const platform = nodePlatform({ logger, metrics: new MetricRegistry() })
  return {
    config,
    platform,
    settings: Object.fromEntries(config.layers.static),
    unknown: loaded.parsed.warnings.find(({ message }) => message.startsWith('unknown'))?.settings ?? [],
    prepare: () => prepareStorage!(config, platform),
  }
}

it('runs a single node that serves clients on the host when no variables are set', () => {
  expect(plan('').settings).toMatchObject({
    listeners: 'PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093',
    'advertised.listeners': 'PLAINTEXT://localhost:9092',
    'log.dirs': join(root, 'var/lib/kafka/data'),
    'offsets.topic.replication.factor': '1',
  })
  expect(plan('OTTLA_CONTAINER=').settings.listeners).toBe('PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093')
})

it("accepts cp-kafka's single-node setup, next to a Kubernetes Service named kafka", async () => {
  const { config, unknown, prepare } = plan(`
    KAFKA_BROKER_ID=1
    KAFKA_NODE_ID=1
    KAFKA_PROCESS_ROLES=broker,controller
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
    KAFKA_LISTENERS=PLAINTEXT://broker:29092,CONTROLLER://broker:29093,PLAINTEXT_HOST://0.0.0.0:9092
    KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://broker:29092,PLAINTEXT_HOST://localhost:9092
    KAFKA_CONTROLLER_QUORUM_VOTERS=1@broker:29093
    KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
    KAFKA_METRIC_REPORTERS=io.confluent.metrics.reporter.ConfluentMetricsReporter
    KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR=1
    KAFKA_JMX_PORT=9101
    KAFKA_PORT=tcp://10.0.0.1:9092
    KAFKA_SERVICE_HOST=10.0.0.1
    KAFKA_REST_HOST_NAME=rest
    OTTLA_METRICS_LISTEN=:9404
    CLUSTER_ID=MkU3OEVBNTcwNTJENDM2Qk`)
  expect(config).toMatchObject({ interBrokerListenerName: 'PLAINTEXT', metricsListen: { host: '', port: 9404 } })
  expect(unknown).toEqual(['confluent.license.topic.replication.factor'])
  expect(await prepare()).toEqual({ clusterId: 'MkU3OEVBNTcwNTJENDM2Qk' })
})

it('derives the listeners of three nodes, and gives them one cluster id and replicated internal topics', async () => {
  const { settings, config, prepare } = plan(`
    KAFKA_NODE_ID=2
    KAFKA_PROCESS_ROLES=broker,controller
    KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
    KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka-2:19092`)
  expect(settings.listeners).toBe('PLAINTEXT://0.0.0.0:19092,CONTROLLER://kafka-2:9093')
  expect(config.offsetsTopicReplicationFactor).toBe(3)
  expect(await prepare()).toEqual({ clusterId: DEFAULT_CLUSTER_ID })
})

it('prefers an override to a variable, and a variable to the mounted file', () => {
  mount({
    'mnt/shared/config/server.properties':
      'process.roles=controller\nnode.id=9\ncontroller.listener.names=CONTROLLER\nnum.partitions=2\nlog.retention.hours=2\nlog.roll.hours=2',
  })
  const variables =
    'KAFKA_LISTENERS=CONTROLLER://:29092\nKAFKA_ADVERTISED_LISTENERS=\nKAFKA_NUM_PARTITIONS=3\nKAFKA_LOG_ROLL_HOURS=3'
  expect(plan(variables, [['num.partitions', '4']]).settings).toMatchObject({
    'log.retention.hours': '2',
    'log.roll.hours': '3',
    'num.partitions': '4',
  })
})

it('finds key stores, their passwords and the JAAS file of a broker', () => {
  const variables = `
    KAFKA_NODE_ID=4
    KAFKA_PROCESS_ROLES=broker
    KAFKA_CONTROLLER_QUORUM_VOTERS=1@controller-1:29092
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT,SSL-INTERNAL:SSL
    KAFKA_LISTENERS=SSL-INTERNAL://:19093,SASL_SSL://:9093
    KAFKA_INTER_BROKER_LISTENER_NAME=SSL-INTERNAL
    KAFKA_SSL_KEYSTORE_FILENAME=kafka.jks
    KAFKA_SSL_KEYSTORE_CREDENTIALS=hunter2
    KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM=
    KAFKA_LISTENER_NAME_SSL__INTERNAL_SSL_CLIENT_AUTH=required
    KAFKA_LISTENER_NAME_SASL_SSL_SCRAM_SHA_256_SASL_JAAS_CONFIG=a.Module required;
    KAFKA_OPTS=-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf`
  expect(() => plan(variables)).toThrow(/^KAFKA_SSL_KEYSTORE_CREDENTIALS does not name a readable text file$/)
  mount({ 'etc/kafka/secrets/hunter2': 'changeit\n' })
  expect(plan(variables).settings).toMatchObject({
    'ssl.keystore.location': join(root, 'etc/kafka/secrets/kafka.jks'),
    'ssl.keystore.password': 'changeit',
    'ssl.endpoint.identification.algorithm': '',
    'listener.name.ssl-internal.ssl.client.auth': 'required',
    'listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config': 'a.Module required;',
    'java.security.auth.login.config': '/etc/kafka/secrets/jaas.conf',
  })
})

it('runs the same single node with and without the ZooKeeper variable', () => {
  const variables = `
    KAFKA_BROKER_ID=7
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
    KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:29092,PLAINTEXT_HOST://localhost:9092`
  const { config } = plan(variables)
  expect(config).toMatchObject({ nodeId: 7, processRoles: ['broker', 'controller'] })
  const { nodeId, processRoles, listeners } = config
  expect(plan(`${variables}\nKAFKA_ZOOKEEPER_CONNECT=zookeeper:2181`).config).toMatchObject({
    nodeId,
    processRoles,
    listeners,
  })
})

it.each([
  ['old data', { 'data/meta.properties': 'version=0\nbroker.id=0\n' }, '', 'ottla migrate from-zookeeper'],
  ['migrated data', { 'data/zookeeper-migration.json': '{}' }, '', 'Start with the settings file that'],
  ['several brokers', {}, 'default.replication.factor=3', 'controller.quorum.voters='],
])('rejects ZooKeeper settings with %s', (_, files, line, advice) => {
  mount({ ...files, 'server.properties': `zookeeper.connect=zk:2181\nlog.dirs=${join(root, 'data')}\n${line}` })
  expect(() => loadBrokerConfig({ file: join(root, 'server.properties'), overrides: new Map() })).toThrow(advice)
  const variables = `KAFKA_ZOOKEEPER_CONNECT=zk:2181\nKAFKA_LOG_DIRS=${join(root, 'data')}`
  expect(() => plan(variables, line === '' ? [] : [line.split('=') as [string, string]])).toThrow(advice)
})

it('runs a file for ZooKeeper mode as a single node, and says that ZooKeeper is not needed', () => {
  const lines = [
    'broker.id=0',
    'port=9192',
    'zookeeper.connect=zk:2181',
    'authorizer.class.name=kafka.security.authorizer.AclAuthorizer',
  ]
  mount({ 'server.properties': [...lines, `log.dirs=${join(root, 'data')}`].join('\n') })
  const { parsed } = loadBrokerConfig({ file: join(root, 'server.properties'), overrides: new Map() })
  expect(parsed.config).toMatchObject({
    nodeId: 0,
    authorizerClassName: STANDARD_AUTHORIZER,
    offsetsTopicReplicationFactor: 1,
  })
  expect(parsed.config?.layers.static.get('listeners')).toBe('PLAINTEXT://:9192,CONTROLLER://127.0.0.1:9193')
  expect(parsed.warnings[0]?.message).toContain('ZooKeeper is not needed')
})

const bitnami = `
  KAFKA_ENABLE_KRAFT=yes
  KAFKA_CFG_NODE_ID=0
  KAFKA_CFG_PROCESS_ROLES=controller,broker
  KAFKA_KRAFT_CLUSTER_ID=abcdefghijklmnopqrstuv`

it("uses Bitnami's data directory and certificates", () => {
  const certs = 'opt/bitnami/kafka/config/certs'
  mount({ 'bitnami/kafka/.keep': '', [`${certs}/kafka.keystore.jks`]: '', [`${certs}/kafka.truststore.jks`]: '' })
  const { settings, unknown } = plan(`${bitnami}
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@kafka:9093
    KAFKA_CFG_LISTENERS=SSL://:9092,CONTROLLER://:9093
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:SSL,SSL:SSL
    KAFKA_TLS_SSL_CLIENT_AUTH=none
    KAFKA_CERTIFICATE_PASSWORD=changeit
    ALLOW_PLAINTEXT_LISTENER=yes`)
  expect(unknown).toEqual([])
  expect(settings).toMatchObject({
    'log.dirs': join(root, 'bitnami/kafka/data'),
    'offsets.topic.replication.factor': '1',
    'ssl.keystore.location': join(root, certs, 'kafka.keystore.jks'),
    'ssl.truststore.password': 'changeit',
    'ssl.client.auth': 'required',
    'listener.name.ssl.ssl.client.auth': 'none',
  })
})

it("lets Bitnami's client users log in with PLAIN and SCRAM, and has no default password", async () => {
  const variables = `${bitnami}
    KAFKA_CFG_LISTENERS=CLIENT://127.0.0.1:0,CONTROLLER://127.0.0.1:0
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT
    KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN
    KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@127.0.0.1:0
    KAFKA_CLIENT_USERS=ann,bob
    KAFKA_CLIENT_PASSWORDS=one,t"wo
    KAFKA_INTER_BROKER_PASSWORD=three`
  expect(() => plan(variables)).toThrow('needs KAFKA_CONTROLLER_PASSWORD')
  const { config, platform, prepare } = plan(`${variables}\nKAFKA_CONTROLLER_PASSWORD=four`)
  const broker = await Broker.start({ config, platform, unformatted: 'refuse', ...(await prepare()) })
  try {
    const logIn = async (mechanism: 'PLAIN' | 'SCRAM-SHA-512', password: string) => {
      const bootstrapServers = `127.0.0.1:${broker.listeners[0]!.port}`
      const client = await connect({
        bootstrapServers,
        logger: false,
        securityProtocol: 'SASL_PLAINTEXT',
        sasl: { mechanism, username: 'bob', password } as SaslOptions,
      })
      await client.close()
      return client.metadata.clusterId
    }
    expect(await logIn('PLAIN', 't"wo')).toBe('abcdefghijklmnopqrstuv')
    expect(await logIn('SCRAM-SHA-512', 't"wo')).toBe('abcdefghijklmnopqrstuv')
    await expect(logIn('PLAIN', 'one')).rejects.toMatchObject({ errorName: 'SASL_AUTHENTICATION_FAILED' })
  } finally {
    await broker.stop()
  }
})

it('rejects a node of a cluster that names no quorum, instead of running it alone', () => {
  expect(() => plan('KAFKA_NODE_ID=2\nKAFKA_PROCESS_ROLES=broker,controller')).toThrow(
    'process.roles is set, but no controller quorum is configured',
  )
  expect(() => plan('KAFKA_CONTROLLER_QUORUM_VOTER=1@a:9093,2@b:9093,3@c:9093')).toThrow(
    'controller.quorum.voter is not a setting',
  )
})

it.each([
  ['/kafka', '', 'kafka/kafka-logs-4'],
  ['/kafka/data', '', 'kafka/data/4'],
  ['/bitnami/kafka', '', 'bitnami/kafka/data'],
  ['/kafka/certs', '', 'var/lib/kafka/data'],
  ['/kafka', `kafka/kafka-logs-${hostname()}`, `kafka/kafka-logs-${hostname()}`],
  ['/kafka', 'var/lib/kafka/data', 'var/lib/kafka/data'],
  ['/kafka/data', 'var/lib/kafka/data', 'var/lib/kafka/data'],
])('chooses the log directory for a volume at %s (case %#)', (volume, withData, expected) => {
  const mounts = ['/var/lib/kafka/data', volume].map((path) => `/dev/sda1 ${path} ext4 rw 0 0\n`).join('')
  mount({ 'proc/self/mounts': mounts, [`${volume}/.keep`]: '' })
  if (withData) mount({ [`${withData}/meta.properties`]: 'version=1\nnode.id=4' })
  expect(plan('KAFKA_BROKER_ID=4').config.logDirs).toEqual([join(root, expected)])
})

it("takes the node id from Debezium's variable, unless 0.5.0 has written data as node 1", () => {
  expect(plan('BROKER_ID=4').config.nodeId).toBe(4)
  expect(plan('BROKER_ID=4\nOTTLA_CONTAINER=').config.nodeId).toBe(1)
  mount({ 'var/lib/kafka/data/meta.properties': 'version=1\nnode.id=1' })
  expect(plan('BROKER_ID=4').config.nodeId).toBe(1)
})

it("is node 1 if Debezium's NODE_ROLE comes without an id", () => {
  expect(plan('NODE_ROLE=combined\nKAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka:9093').config.nodeId).toBe(1)
})

it("accepts Debezium's variables for KRaft, but keeps the replication of a node with roles of its own", () => {
  const variables = 'NODE_ID=2\nKAFKA_CONTROLLER_QUORUM_VOTERS=2@kafka:9093\nADVERTISED_HOST_NAME=kafka'
  expect(plan(variables).settings).toMatchObject({
    'process.roles': 'broker,controller',
    'advertised.listeners': 'PLAINTEXT://kafka:9092',
    'offsets.topic.replication.factor': '1',
  })
  expect(plan(`${variables}\nKAFKA_PROCESS_ROLES=broker,controller`).config.offsetsTopicReplicationFactor).toBe(3)
  expect(() => plan('NODE_ROLE=both')).toThrow('expected combined, broker or controller')
})

it.each([
  'KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181',
  'KAFKA_PROCESS_ROLES=broker,controller\nKAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9190,2@b:9190',
])('listens on 9092 behind an advertised port, with %j', (mode) => {
  const { settings } = plan(
    `${mode}\nKAFKA_BROKER_ID=1\nKAFKA_ADVERTISED_HOST_NAME=laptop\nKAFKA_ADVERTISED_PORT=29092`,
  )
  expect(settings.listeners).toMatch(/^PLAINTEXT:\/\/:9092,/)
  expect(settings['advertised.listeners']).toBe('PLAINTEXT://laptop:29092')
})

it.skipIf(process.platform === 'win32')("runs wurstmeister's commands, and rejects one that prints nothing", () => {
  const listeners = 'KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://_{HOSTNAME_COMMAND}:9092'
  expect(plan(`${listeners}\nHOSTNAME_COMMAND=echo laptop\nRACK_COMMAND=echo west`).settings).toMatchObject({
    'advertised.listeners': 'PLAINTEXT://laptop:9092',
    'broker.rack': 'west',
  })
  expect(() => plan(`${listeners}\nHOSTNAME_COMMAND=true`)).toThrow('write the value into KAFKA_ADVERTISED_LISTENERS')
})
