/** Every built-in connector, with the system that it depends on. Connectors reach their systems only through gates. */
import { once } from 'node:events'
import { createServer as createHttpServer, type RequestListener, request as sendRequest } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { type Client, succeeded } from '@ottla/client'
import {
  BINLOG_FLAGS,
  findMariadb,
  findMongodb,
  findMysql,
  findPostgres,
  startMariadb,
  startMongodb,
  startMysql,
  startPostgres,
} from '@ottla/connect-databases/testing'
import { runProgram } from '@ottla/rig'
import { hasMinio, startMinio } from '@ottla/tiered-storage/testing'
import { readValues } from './destinations.ts'
import type { Gates } from './gates.ts'
import { hasRedis, startRedis } from './targets.ts'

export interface Site {
  readonly folder: string
  readonly client: Client
  readonly bootstrap: string
  /** The address of a gate to the broker's listener with logins. */
  readonly secured: string
  readonly gates: Gates
  onStop(stop: () => unknown): void
}

export interface OutageRow {
  readonly settings: Record<string, string>
  /** Whether the row with this number has arrived. Its text is `row-NUMBER`. */
  has(id: number): Promise<boolean>
}

export interface RunningSystem {
  /** One row for each of the system's classes, in their order. */
  readonly rows: readonly OutageRow[]
  /** Adds a row for the sources. Sinks get theirs from the topic `feed`. */
  write?(id: number): unknown
  setPassword(password: string): unknown
}

interface System {
  readonly classes: readonly string[]
  readonly isInstalled: boolean
  start(site: Site): Promise<RunningSystem>
}

export const PASSWORD = 'right'
const JDBC = ['io.confluent.connect.jdbc.JdbcSourceConnector', 'io.confluent.connect.jdbc.JdbcSinkConnector']
const POLLING = { mode: 'incrementing', 'incrementing.column.name': 'id', 'poll.interval.ms': '500' }
const SINK = { topics: 'feed' }
const CAPTURE = { 'retriable.restart.connector.wait.ms': '1000' }
const SPOOL = 'com.github.jcustenborder.kafka.connect.spooldir.SpoolDir'
const MIRROR = 'org.apache.kafka.connect.mirror.Mirror'

/** Their tasks use only local files and the worker's own clients, whose outages the worker's tests cover. */
export const WITHOUT_SYSTEM = [
  ...['Source', 'Sink'].map((kind) => `org.apache.kafka.connect.file.FileStream${kind}Connector`),
  ...['Csv', 'Json', 'LineDelimited', 'SchemaLessJson'].map((format) => `${SPOOL}${format}SourceConnector`),
  'io.confluent.kafka.connect.datagen.DatagenConnector',
  `${MIRROR}HeartbeatConnector`,
]

const within = (read: () => unknown) => async (id: number) => JSON.stringify(await read()).includes(`row-${id}`)
const inTopic = ({ client }: Site, topic: string) => within(() => readValues(client, topic))
const captureOf = (prefix: string, port: number) => ({
  ...CAPTURE,
  'topic.prefix': prefix,
  'database.hostname': '127.0.0.1',
  'database.port': String(port),
  'database.user': 'app',
  'database.password': PASSWORD,
})

/** Starts an HTTP server that responds with `status` while its password is another. */
async function serve(site: Site, status: number, listener: RequestListener) {
  let isLocked = false
  const server = createHttpServer((request, response) =>
    isLocked ? response.writeHead(status).end() : listener(request, response),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  site.onStop(() => server.close().closeAllConnections())
  return {
    url: `http://127.0.0.1:${await site.gates.add((server.address() as AddressInfo).port)}`,
    setPassword(password: string) {
      isLocked = password !== PASSWORD
    },
  }
}

async function startBinlog(site: Site, name: string, start: typeof startMysql): Promise<RunningSystem> {
  const server = await start(BINLOG_FLAGS)
  site.onStop(server.stop)
  const sql = (statements: string) => server.sql('mysql', statements)
  await sql(
    `CREATE DATABASE shop; CREATE TABLE shop.t (id int PRIMARY KEY, note text); CREATE DATABASE copies; CREATE TABLE copies.a LIKE shop.t;
    CREATE USER app@'127.0.0.1'; GRANT ALL ON *.* TO app@'127.0.0.1'`,
  )
  const port = await site.gates.add(server.port)
  const jdbcOf = (database: string) => ({
    'connection.url': `jdbc:mysql://127.0.0.1:${port}/${database}`,
    'connection.user': 'app',
    'connection.password': PASSWORD,
  })
  const settings = {
    ...captureOf(name, port),
    'database.server.id': '77',
    'database.include.list': 'shop',
    'schema.history.internal.kafka.bootstrap.servers': site.bootstrap,
    'schema.history.internal.kafka.topic': `${name}-history`,
  }
  return {
    rows: [
      { settings, has: inTopic(site, `${name}.shop.t`) },
      {
        settings: { ...jdbcOf('shop'), ...POLLING, 'table.whitelist': 't', 'topic.prefix': `${name}-poll-` },
        has: inTopic(site, `${name}-poll-t`),
      },
      {
        settings: { ...SINK, ...jdbcOf('copies'), 'table.name.format': 'a' },
        has: within(() => sql('SELECT * FROM copies.a')),
      },
    ],
    write: (id) => sql(`INSERT INTO shop.t VALUES (${id}, 'row-${id}')`),
    setPassword: (password) => sql(`ALTER USER app@'127.0.0.1' IDENTIFIED BY '${password}'`),
  }
}

export const SYSTEMS: Record<string, System> = {
  postgres: {
    classes: [
      'io.debezium.connector.postgresql.PostgresConnector',
      ...JDBC,
      'io.debezium.connector.jdbc.JdbcSinkConnector',
    ],
    isInstalled: findPostgres() !== undefined,
    async start(site) {
      const server = await startPostgres()
      site.onStop(server.stop)
      const sql = (statements: string) => server.sql('postgres', statements)
      await sql(
        'CREATE ROLE app SUPERUSER LOGIN; CREATE TABLE t (id int PRIMARY KEY, note text); CREATE TABLE a (LIKE t); CREATE TABLE b (LIKE t)',
      )
      const port = await site.gates.add(server.port)
      const jdbc = { 'connection.url': `jdbc:postgresql://127.0.0.1:${port}/postgres`, 'connection.password': PASSWORD }
      return {
        rows: [
          {
            settings: { ...captureOf('pg', port), 'database.dbname': 'postgres', 'table.include.list': 'public.t' },
            has: inTopic(site, 'pg.public.t'),
          },
          {
            settings: {
              ...jdbc,
              ...POLLING,
              'connection.user': 'app',
              'table.whitelist': 't',
              'topic.prefix': 'poll-',
            },
            has: inTopic(site, 'poll-t'),
          },
          {
            settings: { ...SINK, ...jdbc, 'connection.user': 'app', 'table.name.format': 'a' },
            has: within(() => sql('TABLE a')),
          },
          {
            settings: {
              ...SINK,
              ...jdbc,
              'connection.username': 'app',
              'collection.name.format': 'b',
              'tables.on.error': 'stop-table',
            },
            has: within(() => sql('TABLE b')),
          },
        ],
        write: (id) => sql(`INSERT INTO t VALUES (${id}, 'row-${id}')`),
        setPassword: (password) => sql(`ALTER ROLE app PASSWORD '${password}'`),
      }
    },
  },
  mysql: {
    classes: ['io.debezium.connector.mysql.MySqlConnector', ...JDBC],
    isInstalled: findMysql() !== undefined,
    start: (site) => startBinlog(site, 'mysql', startMysql),
  },
  mariadb: {
    classes: ['io.debezium.connector.mariadb.MariaDbConnector', ...JDBC],
    isInstalled: findMariadb() !== undefined,
    start: (site) => startBinlog(site, 'mariadb', startMariadb),
  },
  mongodb: {
    classes: [
      'io.debezium.connector.mongodb.MongoDbConnector',
      'com.mongodb.kafka.connect.MongoSourceConnector',
      'com.mongodb.kafka.connect.MongoSinkConnector',
    ],
    isInstalled: findMongodb() !== undefined,
    async start(site) {
      const { client, port, stop } = await startMongodb()
      site.onStop(stop)
      await client.db('admin').command({ createUser: 'app', pwd: PASSWORD, roles: ['root'] })
      const uri = `mongodb://app:${PASSWORD}@127.0.0.1:${await site.gates.add(port)}/?directConnection=true&serverSelectionTimeoutMS=2000`
      return {
        rows: [
          {
            settings: {
              ...CAPTURE,
              'mongodb.connection.string': uri,
              'topic.prefix': 'mongo',
              'database.include.list': 'shop',
            },
            has: inTopic(site, 'mongo.shop.t'),
          },
          {
            settings: { 'connection.uri': uri, database: 'shop', 'startup.mode': 'copy_existing' },
            has: inTopic(site, 'shop.t'),
          },
          {
            settings: { ...SINK, 'connection.uri': uri, database: 'copy' },
            has: within(() => client.db('copy').collection('feed').find().toArray()),
          },
        ],
        write: (id) =>
          client
            .db('shop')
            .collection('t')
            .insertOne({ note: `row-${id}` }),
        setPassword: (pwd) => client.db('admin').command({ updateUser: 'app', pwd }),
      }
    },
  },
  redis: {
    classes: ['com.github.jcustenborder.kafka.connect.redis.RedisSinkConnector'],
    isInstalled: hasRedis,
    async start(site) {
      const { address, close } = (await startRedis(site.folder))!
      site.onStop(close)
      const run = async (...args: string[]) =>
        String((await runProgram('redis-cli', ['-u', `redis://${address}`, '-n', '1', ...args])).stdout)
      const settings = {
        ...SINK,
        'redis.hosts': `127.0.0.1:${await site.gates.add(address.split(':')[1]!)}`,
        'redis.username': 'app',
        'redis.password': PASSWORD,
        'value.converter': 'StringConverter',
      }
      return {
        rows: [{ settings, has: within(() => run('keys', '*')) }],
        setPassword: (password) => run('acl', 'setuser', 'app', 'on', 'resetpass', `>${password}`, '~*', '+@all'),
      }
    },
  },
  // One small server stands in for an API, for Elasticsearch and for OpenSearch.
  http: {
    classes: [
      'io.confluent.connect.http.HttpSourceConnector',
      'io.confluent.connect.http.HttpSinkConnector',
      'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
      'io.aiven.kafka.connect.opensearch.OpensearchSinkConnector',
    ],
    isInstalled: true,
    async start(site) {
      const [items, requests]: [object[], string[]] = [[], []]
      const { url, setPassword } = await serve(site, 401, async (request, response) => {
        // A gate can close in the middle of a request.
        const body = await text(request).catch(() => '')
        requests.push(`${request.url} ${body}`)
        const from = request.url!.split('from=')[1]
        const results = body.match(/"_index"/g)?.map(() => ({ index: { status: 201 } }))
        response.end(JSON.stringify(from === undefined ? { items: results } : items.slice(Number(from))))
      })
      // The short backoff makes each outage outlast the default number of retries.
      const sink = (setting: string, path: string) => ({
        settings: { ...SINK, [setting]: url + path, 'retry.backoff.ms': '10' },
        has: within(() => requests.filter((one) => one.startsWith(path))),
      })
      const source = {
        url: `${url}/?from=\${offset}`,
        'topic.name.pattern': 'api',
        'request.interval.ms': '500',
        'retry.backoff.ms': '10',
      }
      return {
        rows: [
          { settings: source, has: inTopic(site, 'api') },
          sink('http.api.url', '/api'),
          sink('connection.url', '/elastic'),
          sink('connection.url', '/open'),
        ],
        write: (id) => items.push({ note: `row-${id}` }),
        setPassword,
      }
    },
  },
  s3: {
    classes: ['io.confluent.connect.s3.S3SinkConnector', 'IcebergSink'],
    isInstalled: hasMinio,
    async start(site) {
      const store = await startMinio()
      site.onStop(() => store.stop())
      await store.createBucket('lake')
      const { url, setPassword } = await serve(site, 403, (request, response) => {
        const { method, headers } = request
        const inner = sendRequest(store.endpoint + request.url, { method, headers }, (result) =>
          result.pipe(response.writeHead(result.statusCode!, result.headers)),
        )
        request.on('error', () => inner.destroy()).pipe(inner.on('error', () => response.destroy()))
      })
      // Both sinks commit only the offsets that the store has.
      const isCommitted = (name: string) => async (id: number) =>
        (await site.client.admin.groups.committed(`connect-${name}`)).some(({ offset }) => offset >= id)
      const objects = {
        'store.url': url,
        's3.bucket.name': 'lake',
        's3.region': store.region,
        'aws.access.key.id': store.accessKeyId,
        'aws.secret.access.key': store.secretAccessKey,
        'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
        'flush.size': '1',
      }
      const table = {
        'iceberg.catalog.warehouse': 's3://lake/tables',
        'iceberg.catalog.s3.endpoint': url,
        'iceberg.catalog.client.region': store.region,
        'iceberg.catalog.s3.access-key-id': store.accessKeyId,
        'iceberg.catalog.s3.secret-access-key': store.secretAccessKey,
        'iceberg.control.commit.interval-ms': '1000',
      }
      return {
        rows: [objects, table].map((settings, index) => ({
          settings: { ...SINK, ...settings },
          has: isCommitted(`s3-${index}`),
        })),
        setPassword,
      }
    },
  },
  kafka: {
    classes: [`${MIRROR}SourceConnector`, `${MIRROR}CheckpointConnector`],
    isInstalled: true,
    async start(site) {
      const { admin } = site.client
      const settings = {
        topics: 'feed',
        'source.cluster.alias': 'east',
        'source.cluster.bootstrap.servers': site.secured,
        'source.cluster.security.protocol': 'SASL_PLAINTEXT',
        'source.cluster.sasl.mechanism': 'SCRAM-SHA-256',
        'source.cluster.sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required username="app" password="${PASSWORD}";`,
        'target.cluster.bootstrap.servers': site.bootstrap,
        'key.converter': 'ByteArrayConverter',
        'value.converter': 'ByteArrayConverter',
      }
      return {
        rows: [
          {
            settings: {
              ...settings,
              'replication.factor': '1',
              'offset-syncs.topic.replication.factor': '1',
              'offset.lag.max': '0',
            },
            has: inTopic(site, 'east.feed'),
          },
          {
            settings: {
              ...settings,
              groups: 'reader',
              'checkpoints.topic.replication.factor': '1',
              'emit.checkpoints.interval.seconds': '1',
            },
            has: inTopic(site, 'east.checkpoints.internal'),
          },
        ],
        write: (offset) =>
          admin.groups.commit('reader', [{ topic: 'feed', partition: 0, offset, metadata: `row-${offset}` }]),
        setPassword: async (password) =>
          succeeded(await admin.scramUsers.set([{ user: 'app', mechanism: 'SCRAM-SHA-256', password }])),
      }
    },
  },
}
