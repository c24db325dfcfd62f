/** A real server for each built-in sink, behind the interface of the contract test. */
import { once } from 'node:events'
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener, request as sendRequest } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { type Client, succeeded } from '@ottla/client'
import { startMongodb, startPostgres } from '@ottla/connect-databases/testing'
import { runProgram, startOpenSearch, startTablesProcess, TableReader } from '@ottla/rig'
import { startRedis, startStore } from './targets.ts'
import type { TlsFront } from './tls-front.ts'

export type Row = {
  readonly id: string
  readonly version: string
  readonly note?: string | null
  readonly amount?: number | null
  readonly amount_double?: number | null
}

export interface Destination {
  /** A log has every value, and any other destination has the last value of each key. */
  readonly isLog?: boolean
  settings(topic: string): Record<string, string>
  read(topic: string): Promise<Row[]>
  /** Makes the destination reject or hold all writes, or accept them again. */
  block?(isBlocked: boolean, topic: string): unknown
  /** Makes the destination reject the connector's login, or accept it again. */
  lockOut?(isLocked: boolean): unknown
  /** Returns the settings with which the connector reaches the destination through TLS. */
  secure?(front: TlsFront, topic: string): Promise<object>
  /** If the sink stops when the integer `amount` gets a fraction: its advice, and a way to follow it. */
  readonly widening?: { readonly advice: string; apply(topic: string): Promise<object> }
  stop(): unknown
}

export interface Surroundings {
  readonly folder: string
  readonly bootstrap: string
  readonly client: Client
}

const STRINGS = { 'value.converter': 'StringConverter' }
const parseLines = (lines: string) =>
  lines
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line) => JSON.parse(line))
const unwrap = (lines: string): Row[] => parseLines(lines).map(({ payload }) => payload)

/** Starts an HTTP server that responds with `status` while it is blocked. */
async function serve(status: number, listener: RequestListener) {
  let rejection = 0
  const server = createServer((request, response) =>
    rejection ? response.writeHead(rejection).end() : listener(request, response),
  )
  // A sink without retries fails if the server closes an idle connection just as it is reused.
  server.keepAliveTimeout = 0
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    block(wanted: boolean) {
      rejection = wanted ? status : 0
    },
    lockOut(wanted: boolean) {
      rejection = wanted ? 403 : 0
    },
    stop: () => server.close().closeAllConnections(),
  }
}

async function startSql(settings: Record<string, string>): Promise<Destination> {
  const server = await startPostgres()
  const sql = (statement: string) => server.sql('postgres', `SET default_transaction_read_only = off; ${statement}`)
  await sql(`CREATE ROLE sink SUPERUSER LOGIN PASSWORD '${server.password}'`)
  const userSetting = 'pk.mode' in settings ? 'connection.user' : 'connection.username'
  const login = {
    'connection.url': server.url('postgres'),
    [userSetting]: 'sink',
    'connection.password': server.password,
  }
  return {
    settings: () => ({ ...login, 'insert.mode': 'upsert', 'delete.enabled': 'true', ...settings }),
    read: async (topic) => parseLines((await sql(`SELECT row_to_json(t) FROM ${topic} t`)).join('\n')),
    block: (isBlocked) => sql(`ALTER SYSTEM SET default_transaction_read_only = ${isBlocked}; SELECT pg_reload_conf()`),
    lockOut: (isLocked) =>
      sql(
        `ALTER ROLE sink PASSWORD '${isLocked ? 'other' : server.password}'; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'sink'`,
      ),
    widening: {
      advice: 'alter the column',
      apply: (topic) => sql(`ALTER TABLE ${topic} ALTER amount TYPE float8`).then(() => ({})),
    },
    stop: () => server.stop(),
  }
}

export const DESTINATIONS: Record<string, (surroundings: Surroundings) => Promise<Destination>> = {
  jdbc: () =>
    startSql({
      'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector',
      'pk.mode': 'record_key',
      'pk.fields': 'id',
      'auto.create': 'true',
      'auto.evolve': 'true',
    }),
  debezium: () =>
    startSql({
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      'primary.key.mode': 'record_key',
      'primary.key.fields': 'id',
      'schema.evolution': 'basic',
    }),

  async mongodb() {
    const { url, port, client, stop } = await startMongodb()
    return {
      settings: () => ({
        'connector.class': 'MongoSinkConnector',
        'connection.uri': url,
        database: 'copy',
        'document.id.strategy': 'com.mongodb.kafka.connect.sink.processor.id.strategy.FullKeyStrategy',
        'delete.on.null.values': 'true',
        transforms: 'key',
        'transforms.key.type': 'org.apache.kafka.connect.transforms.HoistField$Key',
        'transforms.key.field': 'id',
      }),
      read: (topic) => client.db('copy').collection<Row>(topic).find().toArray(),
      secure: async (front) => ({
        'connection.uri': `mongodb://${await front.add(port)}/?directConnection=true&tls=true&tlsCAFile=${front.trustFile}&serverSelectionTimeoutMS=5000`,
      }),
      block: (global) => client.db('admin').command(global ? { fsync: 1, lock: true } : { fsyncUnlock: 1 }),
      stop,
    }
  },

  async opensearch() {
    const { url, stop } = await startOpenSearch()
    return {
      settings: () => ({
        'connector.class': 'ElasticsearchSinkConnector',
        'connection.url': url,
        'behavior.on.null.values': 'delete',
        'read.timeout.ms': '120000',
      }),
      async read(topic) {
        await fetch(`${url}/${topic}/_refresh`)
        const { hits } = (await (await fetch(`${url}/${topic}/_search?size=1000`)).json()) as {
          hits: { hits: { _source: Row }[] }
        }
        return hits.hits.map(({ _source }) => _source)
      },
      secure: async (front) => ({
        'connection.url': `https://${await front.add(new URL(url).port)}`,
        'elastic.https.ssl.truststore.location': front.trustFile,
      }),
      widening: { advice: 'schema.ignore=true', apply: async () => ({ 'schema.ignore': 'true' }) },
      block: (isBlocked, topic) =>
        fetch(`${url}/${topic}/_settings`, {
          method: 'PUT',
          headers: { 'content-type': 'application/json' },
          body: `{"index.blocks.write":${isBlocked}}`,
        }),
      stop,
    }
  },

  async redis({ folder }) {
    const server = await startRedis(folder)
    if (server === undefined) throw new Error('Redis is not installed')
    const topics: string[] = []
    const databaseOf = (topic: string) => String(topics.indexOf(topic) + 1 || topics.push(topic))
    const run = async (...args: string[]) =>
      String((await runProgram('redis-cli', ['-u', `redis://${server.address}`, ...args])).stdout)
    return {
      settings: (topic) => ({
        'connector.class': 'RedisSinkConnector',
        'redis.hosts': server.address,
        'redis.username': 'sink',
        'redis.password': 'secret',
        'redis.database': databaseOf(topic),
        ...STRINGS,
      }),
      read: async (topic) =>
        unwrap(
          await run('-n', databaseOf(topic), 'eval', "return redis.call('mget', unpack(redis.call('keys', '*')))", '0'),
        ),
      block: (isBlocked) => run('config', 'set', 'min-replicas-to-write', isBlocked ? '1' : '0'),
      lockOut: (isLocked) =>
        isLocked ? run('acl', 'deluser', 'sink') : run('acl', 'setuser', 'sink', 'on', '>secret', '~*', '+@all'),
      secure: async (front) => ({
        'redis.hosts': await front.add(server.address.split(':')[1]!),
        'redis.ssl.enabled': 'true',
        'redis.ssl.truststore.path': front.trustFile,
      }),
      stop: server.close,
    }
  },

  async http() {
    const rows = new Map<string, Row>()
    const server = await serve(429, async (request, response) => {
      if (request.method === 'DELETE') rows.delete(request.url!)
      else rows.set(request.url!, JSON.parse(await text(request))[0])
      response.end()
    })
    return {
      ...server,
      settings: (topic) => ({
        'connector.class': 'HttpSinkConnector',
        'http.api.url': `${server.url}/${topic}/\${key}`,
        'request.body.format': 'json',
        'behavior.on.null.values': 'delete',
        'max.retries': '0',
      }),
      secure: async (front, topic) => ({
        'http.api.url': `https://${await front.add(new URL(server.url).port)}/${topic}/\${key}`,
        'https.ssl.truststore.location': front.trustFile,
      }),
      read: async (topic) => [...rows].filter(([path]) => path.startsWith(`/${topic}/`)).map(([, row]) => row),
    }
  },

  async s3({ folder }) {
    const store = await startStore(join(folder, 'store'))
    const gate = await serve(503, (request, response) => {
      const { method, headers, url } = request
      request.pipe(
        sendRequest(store.settings['store.url'] + url, { method, headers }, (inner) =>
          inner.pipe(response.writeHead(inner.statusCode!, inner.headers)),
        ),
      )
    })
    return {
      isLog: true,
      settings: () => ({
        ...store.settings,
        'store.url': gate.url,
        'connector.class': 'S3SinkConnector',
        'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
        'flush.size': '1000',
        'rotate.schedule.interval.ms': '1000',
        timezone: 'UTC',
        'behavior.on.null.values': 'ignore',
      }),
      read: async (topic) =>
        (await store.objects(`topics/${topic}/`)).flatMap((bytes) => parseLines(Buffer.from(bytes).toString())),
      block: gate.block,
      lockOut: gate.lockOut,
      stop: () => store.close().then(gate.stop),
    }
  },

  async file({ folder }) {
    return {
      isLog: true,
      settings: (topic) => ({ 'connector.class': 'FileStreamSink', file: join(folder, `${topic}.txt`), ...STRINGS }),
      read: async (topic) => unwrap(readFileSync(join(folder, `${topic}.txt`), 'utf8')),
      stop() {},
    }
  },

  async table({ folder, bootstrap }) {
    const warehouse = join(folder, 'lake')
    mkdirSync(warehouse)
    const server = await startTablesProcess(bootstrap, '--warehouse', warehouse)
    const reader = await TableReader.start('duckdb')
    return {
      settings: () => ({
        'connector.class': 'IcebergSink',
        'iceberg.catalog.warehouse': warehouse,
        'iceberg.control.commit.interval-ms': '1000',
        'tables.mode': 'upsert',
      }),
      read: (topic) => reader.read({ catalog: { uri: server.uri }, table: `default.${topic}` }) as Promise<Row[]>,
      block(isBlocked) {
        const [path, aside] = [join(warehouse, 'default'), join(folder, 'aside')]
        if (!isBlocked) rmSync(path)
        renameSync(isBlocked ? path : aside, isBlocked ? aside : path)
        if (isBlocked) writeFileSync(path, '')
      },
      stop() {
        reader.stop()
        return server[Symbol.asyncDispose]()
      },
    }
  },

  async mirror({ bootstrap, client }) {
    return {
      isLog: true,
      settings: () => ({
        'connector.class': 'MirrorSourceConnector',
        'source.cluster.alias': 'east',
        'source.cluster.bootstrap.servers': bootstrap,
        'target.cluster.bootstrap.servers': bootstrap,
        'source.consumer.isolation.level': 'read_committed',
        'replication.factor': '1',
        'offset-syncs.topic.replication.factor': '1',
        'refresh.topics.interval.seconds': '2',
        'producer.override.max.request.size': '4000000',
        'key.converter': 'ByteArrayConverter',
        'value.converter': 'ByteArrayConverter',
      }),
      read: async (topic) => unwrap((await readValues(client, `east.${topic}`)).join('\n')),
      async block(isBlocked, topic) {
        const rule = {
          resourceType: 'topic',
          resourceName: `east.${topic}`,
          patternType: 'literal',
          principal: 'User:*',
          host: '*',
        } as const
        const denial = { ...rule, operation: 'write', permission: 'deny' } as const
        if (isBlocked)
          succeeded(await client.admin.acls.create([{ ...rule, operation: 'all', permission: 'allow' }, denial]))
        else await client.admin.acls.delete([denial])
      },
      stop() {},
    }
  },
}

export async function readValues(client: Client, topic: string): Promise<string[]> {
  const values: string[] = []
  const [found] = await client.admin.topics.metadata([topic])
  for (const partition of found?.partitions.keys() ?? [])
    for await (const { value } of client.read({ topic, partition, from: 'earliest', until: 'end' }))
      values.push(Buffer.from(value ?? []).toString())
  return values
}
