import { parseProperties } from '@ottla/platform'
import { describe, expect, it } from 'vitest'
import { parseBrokerConfig, withDynamicConfigs } from './parse-broker-config.ts'

const minimal = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  listeners: 'PLAINTEXT://:9092,CONTROLLER://localhost:9093',
  'controller.listener.names': 'CONTROLLER',
  'allow.insecure.listeners': 'true',
}

function parse(settings: Record<string, string> = {}, overrides: Record<string, string> = {}) {
  return parseBrokerConfig(new Map(Object.entries({ ...minimal, ...settings })), {
    overrides: new Map(Object.entries(overrides)),
    hostName: 'here.example',
  })
}

function configOf(settings: Record<string, string> = {}, overrides: Record<string, string> = {}) {
  const { config, problems } = parse(settings, overrides)
  expect(problems).toEqual([])
  if (config === undefined) throw new Error('no config')
  return config
}

describe('parseBrokerConfig', () => {
  it('reads the server.properties that Kafka ships for combined mode', () => {
    const { entries } = parseProperties(`
      process.roles=broker,controller
      node.id=1
      controller.quorum.bootstrap.servers=localhost:9093
      listeners=PLAINTEXT://:9092,CONTROLLER://:9093
      inter.broker.listener.name=PLAINTEXT
      advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
      controller.listener.names=CONTROLLER
      listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
      num.network.threads=3
      num.io.threads=8
      socket.request.max.bytes=104857600
      log.dirs=/tmp/kraft-combined-logs
      num.partitions=1
      offsets.topic.replication.factor=1
      log.retention.hours=168
      log.segment.bytes=1073741824
    `)
    const { config, problems, warnings } = parseBrokerConfig(entries)
    expect(problems).toEqual([])
    expect(config).toMatchObject({
      nodeId: 1,
      brokerId: 1,
      processRoles: ['broker', 'controller'],
      logDirs: ['/tmp/kraft-combined-logs'],
      metadataLogDir: '/tmp/kraft-combined-logs',
      offsetsTopicReplicationFactor: 1,
      logRetentionMs: 604_800_000,
      advertisedListeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 9092, securityProtocol: 'PLAINTEXT' }],
      advertisedControllerListeners: [
        { name: 'CONTROLLER', host: 'localhost', port: 9093, securityProtocol: 'PLAINTEXT' },
      ],
      interBrokerListenerName: 'PLAINTEXT',
    })
    expect(warnings).toEqual([
      { message: 'settings have no effect here', settings: ['num.io.threads'] },
      {
        message: expect.stringContaining('without authentication'),
        settings: ['PLAINTEXT://:9092', 'CONTROLLER://:9093'],
      },
    ])
  })

  it('lets command-line overrides take precedence over the file', () => {
    expect(configOf({ 'num.partitions': '3' }, { 'num.partitions': ' 5 ' }).numPartitions).toBe(5)
  })

  it('reports all invalid values and violated rules together', () => {
    expect(
      parse({ 'num.partitions': '0', 'log.dirs': '', 'log.segment.bytes': '5', 'compression.type': 'zip' }).problems,
    ).toEqual([
      'num.partitions=0: expected an integer of at least 1',
      'log.segment.bytes=5: expected an integer of at least 1048576',
      'compression.type=zip: expected one of uncompressed, zstd, lz4, snappy, gzip, producer',
      'log.dirs=: expected at least one directory and no empty name',
    ])
    expect(parse({ 'node.id': '2', 'broker.id': '3', 'log.retention.ms': '0' }).problems).toEqual([
      'broker.id=3: expected the same as node.id, which is 2',
      'log.retention.ms=0: expected at least 1, or -1 for no limit',
    ])
  })

  it.each([
    [{ 'node.id': 'x' }, 'node.id=x: expected an integer of at least 0'],
    [{ 'broker.id': 'x' }, 'broker.id=x: expected an integer of at least 0'],
    [{ 'broker.id': '-1' }, 'broker.id=-1: expected an integer of at least 0'],
  ])('reports an invalid node id once, under the configured name: %j', (id, problem) => {
    const { 'node.id': _, ...rest } = minimal
    expect(parseBrokerConfig(new Map(Object.entries({ ...rest, ...id }))).problems).toEqual([problem])
  })

  it('states the range if a number is too large for its type', () => {
    const settings = { 'num.partitions': '2147483648', 'log.retention.bytes': '9223372036854775808' }
    expect(parse(settings).problems).toEqual([
      'num.partitions=2147483648: expected an integer from 1 to 2147483647',
      'log.retention.bytes=9223372036854775808: expected an integer from -9223372036854775808 to 9223372036854775807',
    ])
    expect(parse({ 'node.id': '99999999999' }).problems).toEqual([
      'node.id=99999999999: expected an integer from 0 to 2147483647',
    ])
  })

  it('reports the other problems too if the node id is missing', () => {
    const problems = parseBrokerConfig(
      new Map([
        ['listeners', 'BROKEN'],
        ['authorizer.class.name', 'org.example.Authorizer'],
      ]),
    ).problems
    expect(problems.slice(-2)).toEqual([
      'listeners="BROKEN": expected NAME://HOST:PORT, with a port from 0 to 65535',
      'authorizer.class.name=org.example.Authorizer cannot be honoured: Ottla loads no Java classes, and the only built-in authorizer is org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    ])
  })

  it('reports only the syntax error of a malformed listener', () => {
    expect(parse({ listeners: 'BROKEN,CONTROLLER://127.0.0.1:9093' }).problems).toEqual([
      'listeners="BROKEN": expected NAME://HOST:PORT, with a port from 0 to 65535',
    ])
  })

  it('does not report follow-up errors of an invalid setting', () => {
    expect(parse({ listeners: '' }).problems).toEqual(['listeners=: expected at least one, as NAME://HOST:PORT'])
    expect(parse({ 'advertised.listeners': 'EXTERNAL://a:1' }).problems).toEqual([
      'advertised.listeners="EXTERNAL://a:1": expected listener.security.protocol.map to define the protocol of EXTERNAL',
    ])
  })

  it('reports missing required settings', () => {
    expect(parseBrokerConfig(new Map()).problems).toContain(
      'process.roles is missing: expected a comma-separated list of broker, controller',
    )
    expect(parseBrokerConfig(new Map()).problems).toContain('node.id is missing: expected an integer of at least 0')
  })

  it('accepts a controller-only node only with controller listeners', () => {
    const alone = { 'process.roles': 'controller', listeners: 'CONTROLLER://localhost:9093' }
    expect(parse(alone)).toMatchObject({ config: { processRoles: ['controller'] }, problems: [] })
    expect(parse({ 'process.roles': 'controller' }).problems).toEqual([
      'listeners=PLAINTEXT://:9092,CONTROLLER://localhost:9093: expected only listeners from controller.listener.names, because process.roles=controller',
    ])
  })

  it('accepts a broker-only node with remote controllers', () => {
    const alone = { 'process.roles': 'broker', 'node.id': '7', listeners: 'PLAINTEXT://localhost:9092' }
    const voters = { 'controller.quorum.voters': '1@a:9093,2@b:9093' }
    expect(parse({ ...alone, ...voters })).toMatchObject({ config: { processRoles: ['broker'] }, problems: [] })
    const servers = (text: string) => parse({ ...alone, 'controller.quorum.bootstrap.servers': text })
    expect(servers('a:9093,[::1]:9093').config?.controllerQuorumBootstrapServers).toEqual([
      { host: 'a', port: 9093 },
      { host: '::1', port: 9093 },
    ])
    expect(servers('1@a').problems[0]).toBe('controller.quorum.bootstrap.servers="1@a": expected HOST:PORT')
    expect(parse(alone).problems).toEqual([
      'controller.quorum.bootstrap.servers is missing: expected the controllers of this broker, as HOST:PORT',
    ])
    expect(parse({ ...alone, ...voters, 'node.id': '2' }).problems).toEqual([
      'node.id=2: expected an id that is not in controller.quorum.voters, because process.roles=broker',
    ])
    expect(parse({ 'process.roles': 'broker', 'node.id': '7', ...voters }).problems).toEqual([
      'listeners=PLAINTEXT://:9092,CONTROLLER://localhost:9093: expected no listener from controller.listener.names, because process.roles=broker',
    ])
  })

  it('accepts broker.id in place of node.id', () => {
    const { 'node.id': _, ...rest } = minimal
    const { config } = parseBrokerConfig(new Map(Object.entries({ ...rest, 'broker.id': '4' })))
    expect(config?.nodeId).toBe(4)
  })

  it.each([
    [
      { 'authorizer.class.name': 'org.example.Authorizer' },
      'authorizer.class.name=org.example.Authorizer cannot be honoured: Ottla loads no Java classes, and the only built-in authorizer is org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    ],
    [
      { 'listener.name.plaintext.principal.builder.class': 'a.B' },
      'listener.name.plaintext.principal.builder.class=a.B cannot be honoured: Ottla loads no Java classes; a program can pass buildPrincipal to Broker.start',
    ],
    [
      { 'remote.log.storage.system.enable': 'true' },
      'remote.log.storage.url is missing: expected the store for tiered storage, such as s3://BUCKET/PREFIX',
    ],
    [
      { 'zookeeper.connect': 'localhost:2181' },
      'zookeeper.connect=localhost:2181 cannot be honoured: metadata in ZooKeeper cannot be used',
    ],
    [
      { 'config.providers': 'env', 'broker.rack': `\${env:RACK}` },
      'broker.rack refers to a config provider, but the application did not pass the providersOf option',
    ],
  ])('rejects a security setting that it cannot honour, by name: %j', (settings, problem) => {
    expect(parse(settings as Record<string, string>).problems).toEqual([problem])
  })

  it('starts with the harmless values of the same settings', () => {
    configOf({
      'authorizer.class.name': '',
      'ssl.client.auth': 'none',
      'remote.log.storage.system.enable': 'FALSE',
    })
  })

  it('warns once about all unknown settings, and suggests the nearest known name', () => {
    const { config, warnings } = parse({
      'log.retntion.ms': '5',
      'retention.ms': '5',
      'confluent.support.metrics.enable': 'true',
      'rsm.config.bucket': 'b',
      'config.providers.env.class': 'c',
      'listener.name.plaintext.custom.plugin.key': 'x',
    })
    expect(config).toBeDefined()
    expect(warnings).toEqual([
      {
        message: 'unknown settings are ignored',
        settings: [
          'log.retntion.ms (nearest known: log.retention.ms)',
          'retention.ms (nearest known: log.retention.ms)',
          'confluent.support.metrics.enable',
        ],
      },
    ])
  })

  it('validates a setting with a listener prefix like its base setting', () => {
    expect(parse({ 'listener.name.plaintext.max.connections': 'many' }).problems).toEqual([
      'listener.name.plaintext.max.connections=many: expected an integer of at least 0',
    ])
    expect(parse({ 'listener.name.plaintext.max.connections': '5' }).warnings).toEqual([])
    expect(parse({ 'listener.name.plaintext.connections.max.idle.ms': '5' }).warnings).toEqual([
      {
        message: 'settings are not supported yet and have no effect',
        settings: ['listener.name.plaintext.connections.max.idle.ms'],
      },
    ])
  })

  it('does not print secrets', () => {
    const secret = { 'ssl.keystore.password': 'hunter2', 'num.partitions': 'x', 'ssl.client.auth': 'required' }
    expect(JSON.stringify(parse(secret).problems)).not.toContain('hunter2')
    expect(String(configOf({ 'ssl.keystore.password': 'hunter2' }).sslKeystorePassword)).toBe('[redacted]')
  })

  it('prefers the finer unit if a setting is given in two units', () => {
    expect(configOf({ 'log.retention.hours': '2', 'log.retention.minutes': '3' }).logRetentionMs).toBe(180_000)
    expect(configOf({ 'log.retention.minutes': '3', 'log.retention.ms': '5' }).logRetentionMs).toBe(5)
    expect(configOf({ 'log.retention.hours': '0', 'log.retention.ms': '5' }).logRetentionMs).toBe(5)
    expect(configOf({ 'log.retention.hours': '-1' }).logRetentionMs).toBe(-1)
    expect(configOf({ 'log.roll.hours': '2' }).logRollMs).toBe(7_200_000)
    expect(configOf({ 'log.roll.jitter.ms': '7', 'log.roll.jitter.hours': '1' }).logRollJitterMs).toBe(7)
    expect(configOf().logFlushIntervalMs).toBe(Number.POSITIVE_INFINITY)
  })

  it('limits the bytes of queued requests even if no limit is configured', () => {
    expect(configOf().queuedMaxRequestBytes).toBe(134_217_728)
    expect(configOf({ 'socket.request.max.bytes': '200000000' }).queuedMaxRequestBytes).toBe(200_000_000)
    expect(parse({ 'queued.max.request.bytes': '1000' }).problems).toHaveLength(1)
  })
})

describe('listeners', () => {
  it('advertises the host name of the machine if a listener has no host', () => {
    const config = configOf()
    expect(config.listeners.map(({ name, host, port }) => [name, host, port])).toEqual([
      ['PLAINTEXT', '', 9092],
      ['CONTROLLER', 'localhost', 9093],
    ])
    expect(config.advertisedListeners).toEqual([
      { name: 'PLAINTEXT', host: 'here.example', port: 9092, securityProtocol: 'PLAINTEXT' },
    ])
  })

  it('accepts custom listener names in any case, and IPv6 addresses', () => {
    const config = configOf({
      listeners: 'internal://[::1]:19092, External://0.0.0.0:0 ,ctl://:9093',
      'advertised.listeners': 'INTERNAL://[::1]:19092,EXTERNAL://kafka.example:443',
      'listener.security.protocol.map': 'internal:PLAINTEXT,EXTERNAL:plaintext,ctl:PLAINTEXT',
      'controller.listener.names': 'ctl',
      'inter.broker.listener.name': 'internal',
    })
    expect(config.listeners[0]).toEqual({ name: 'INTERNAL', host: '::1', port: 19092, securityProtocol: 'PLAINTEXT' })
    expect(config.advertisedListeners[1]?.host).toBe('kafka.example')
    expect(config.controllerListenerNames).toEqual(['CTL'])
    expect(config.interBrokerListenerName).toBe('INTERNAL')
  })

  it.each([
    [
      { listeners: 'PLAINTEXT://::1:9092,CONTROLLER://:9093' },
      'listeners="PLAINTEXT://::1:9092": expected NAME://HOST:PORT, with a port from 0 to 65535 and an IPv6 address in brackets, as in [::1]:9092',
    ],
    [
      { listeners: '127.0.0.1:9092' },
      'listeners="127.0.0.1:9092": expected NAME://HOST:PORT, with a port from 0 to 65535',
    ],
    [
      { listeners: 'PLAINTEXT://:99999,CONTROLLER://:9093' },
      'listeners="PLAINTEXT://:99999": expected NAME://HOST:PORT, with a port from 0 to 65535',
    ],
    [
      { listeners: 'FOO://:9092,CONTROLLER://:9093' },
      'listeners="FOO://:9092": expected listener.security.protocol.map to define the protocol of FOO',
    ],
    [
      { listeners: 'PLAINTEXT://:9092,PLAINTEXT://:9094,CONTROLLER://:9093' },
      'listeners=PLAINTEXT://:9092,PLAINTEXT://:9094,CONTROLLER://:9093: expected each name once, but PLAINTEXT appears twice',
    ],
    [
      { listeners: 'PLAINTEXT://:9092,CONTROLLER://:9092' },
      'listeners=PLAINTEXT://:9092,CONTROLLER://:9092: expected each address once, but :9092 appears twice',
    ],
    [{ listeners: 'PLAINTEXT://:9092' }, 'controller.listener.names=CONTROLLER: expected one of listeners, PLAINTEXT'],
    [
      { listeners: 'CONTROLLER://:9093' },
      'listeners=CONTROLLER://:9093: expected at least one listener that is not in controller.listener.names',
    ],
    [
      { 'advertised.listeners': 'PLAINTEXT://0.0.0.0:9092' },
      'advertised.listeners=PLAINTEXT://0.0.0.0:9092: expected an address that a client can connect to',
    ],
    [
      { 'listener.security.protocol.map': 'PLAINTEXT:TLS' },
      'listener.security.protocol.map="PLAINTEXT:TLS": expected NAME:PROTOCOL, with one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL',
    ],
    [
      { 'inter.broker.listener.name': 'OTHER' },
      'inter.broker.listener.name=OTHER: expected one of advertised.listeners, PLAINTEXT',
    ],
    [
      { 'controller.quorum.voters': 'localhost:9093' },
      'controller.quorum.voters="localhost:9093": expected ID@HOST:PORT',
    ],
    [
      { 'controller.quorum.voters': '2@localhost:9093' },
      'controller.quorum.voters=2@localhost:9093: expected node.id 1 among them',
    ],
    [
      { 'max.connections.per.ip.overrides': '10.0.0.1' },
      'max.connections.per.ip.overrides="10.0.0.1": expected HOST:COUNT',
    ],
  ])('reports the problem with %j', (settings, problem) => {
    expect(parse(settings as Record<string, string>).problems).toContain(problem)
  })

  it('parses per-IP connection limits', () => {
    const config = configOf({ 'max.connections.per.ip.overrides': '10.0.0.1:5,[::1]:7' })
    expect([...config.maxConnectionsPerIpOverrides]).toEqual([
      ['10.0.0.1', 5],
      ['::1', 7],
    ])
  })
})

describe('withDynamicConfigs', () => {
  it('reads per-listener connection limits from static and dynamic settings', () => {
    const name = 'listener.name.plaintext.max.connections'
    const started = configOf({ [name]: '7' })
    expect([...started.maxConnectionsPerListener]).toEqual([['PLAINTEXT', 7]])
    const altered = { allBrokers: new Map<string, string>(), thisBroker: new Map([[name, '9']]) }
    expect([...withDynamicConfigs(started, altered).config.maxConnectionsPerListener]).toEqual([['PLAINTEXT', 9]])
    expect(configOf({}).maxConnectionsPerListener.size).toBe(0)
  })

  it('ranks per-broker settings above cluster-wide defaults, and both above static settings', () => {
    const started = configOf({ 'message.max.bytes': '1000', 'max.connections': '10', 'log.retention.hours': '1' })
    const { config, problems } = withDynamicConfigs(started, {
      allBrokers: new Map([
        ['message.max.bytes', '2000'],
        ['max.connections', '20'],
        ['log.retention.ms', '77'],
      ]),
      thisBroker: new Map([
        ['message.max.bytes', '3000'],
        ['num.partitions', '9'],
        ['no.such.setting', 'x'],
      ]),
    })
    expect(problems).toEqual([])
    expect(config).toMatchObject({ messageMaxBytes: 3000, maxConnections: 20, logRetentionMs: 77, numPartitions: 1 })
    expect(config.topicDefaults).toMatchObject({ maxMessageBytes: 3000, retentionMs: 77 })
    expect(config.listeners).toBe(started.listeners)
    expect(config.advertisedListeners).toBe(started.advertisedListeners)
  })

  it('uses the default for a value that cannot be parsed, and reports it', () => {
    const { config, problems } = withDynamicConfigs(configOf(), {
      allBrokers: new Map([['max.connections', 'many']]),
      thisBroker: new Map(),
    })
    expect(config.maxConnections).toBe(2147483647)
    expect(problems).toEqual([{ name: 'max.connections', value: 'many', expected: 'an integer of at least 0' }])
  })
})

it.each([
  ['https://a.example:8081, http://ann:secret@b.example', []],
  ['registry:8081', ['confluent.schema.registry.url']],
  ['https://a.example,ftp://b.example', ['confluent.schema.registry.url']],
])('warns if the registry URL %s cannot be used', (url, expected) => {
  const { warnings } = parse({ 'confluent.schema.registry.url': url })
  expect(warnings.flatMap(({ settings }) => settings)).toEqual(expected)
})

it.each(['', '0.0.0.0'])('advertises its voter address for a controller listener on "%s" (KAFKA-20380)', (host) => {
  const config = configOf({
    listeners: `PLAINTEXT://:9092,CONTROLLER://${host}:9093`,
    'controller.quorum.voters': '1@one.example:19093',
  })
  expect(config.advertisedControllerListeners).toMatchObject([{ host: 'one.example', port: 19093 }])
})

it('warns if one lost heartbeat can fence the broker', () => {
  expect(parse({ 'broker.heartbeat.interval.ms': '4500' }).warnings).toEqual([])
  expect(parse({ 'broker.heartbeat.interval.ms': '4501' }).warnings).toMatchObject([
    { message: expect.stringContaining('fence') },
  ])
})

it.each(['localhost', '127.0.0.1'])('does not advertise the voter address %s to other machines', (host) => {
  const settings = { listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093', 'controller.quorum.voters': `1@${host}:9093` }
  const { config } = parseBrokerConfig(configOf(settings).layers.static, { hostName: 'one.example' })
  expect(config?.advertisedControllerListeners).toMatchObject([{ host: 'one.example', port: 9093 }])
})

it('warns of a controller listener as the inter-broker listener of a controller (KAFKA-18305)', () => {
  const controller = { 'process.roles': 'controller', listeners: 'CONTROLLER://localhost:9093' }
  expect(parse(controller).warnings).toEqual([])
  expect(parse({ ...controller, 'inter.broker.listener.name': 'controller' })).toMatchObject({
    problems: [],
    warnings: [{ settings: ['inter.broker.listener.name'] }],
  })
})
