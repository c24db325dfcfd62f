// @module-tag release
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { type Client, connect, succeeded } from '@ottla/client'
import { temporaryDirectory } from '@ottla/platform/testing'
import {
  BrokerProcess,
  ConnectProcess,
  driverPath,
  installTableEngines,
  ottla,
  ottlaConnect,
  runProgram,
  startTablesProcess,
  TableReader,
  until,
} from '@ottla/rig'
import { hasMinio, type Minio, startMinio } from '@ottla/tiered-storage/testing'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { oldBuild } from '../upgrade/old-build.ts'
import { PATIENCE } from './lake.ts'

type Settings = Record<string, string>

const cleanups: (() => unknown)[] = []
const folder = temporaryDirectory((remove) => cleanups.push(remove))
let broker: BrokerProcess
let client: Client
let worker: ConnectProcess
let minio: Minio
let store: Settings

const prefixed = (catalog: Settings) =>
  Object.entries(catalog).map(([name, value]) => [`iceberg.catalog.${name}`, value])

async function startWorker(program = ottlaConnect()): Promise<ConnectProcess> {
  const settings = { 'offset.storage.partitions': '1', 'status.storage.partitions': '1' }
  const started = await ConnectProcess.prepare(program, {
    bootstrap: broker.bootstrap,
    groupId: 'lake',
    folder,
    settings,
  })
  cleanups.push(() => started.end('SIGKILL'))
  await started.start()
  return started
}

async function createSink(name: string, catalog: Settings, partitions = 1): Promise<void> {
  succeeded(await client.admin.topics.create([{ name, partitions }]))
  await worker.put(name, {
    'connector.class': 'IcebergSink',
    topics: name,
    'tasks.max': String(partitions),
    'tables.mode': 'upsert',
    'value.converter': 'DetectingConverter',
    'iceberg.control.commit.interval-ms': '1000',
    ...Object.fromEntries(prefixed(catalog)),
  })
  onTestFinished(() => worker.request(`DELETE /connectors/${name}`))
}

/** Writes a value for each of the keys 0, 1, and so on, and waits for the table's commit. */
async function write(name: string, values: readonly (object | null)[]): Promise<void> {
  const sent = await client.produce(
    name,
    values.map((value, id) => ({ key: String(id), value: value && JSON.stringify(value) })),
  )
  const hasCommitted = async () => {
    expect((await worker.tasks()).filter(({ state }) => state === 'FAILED')).toEqual([])
    const offsets = await client.admin.groups.committed(`connect-${name}`)
    return sent.every(({ partition, offset }) =>
      offsets.some((one) => one.partition === partition && one.offset > offset),
    )
  }
  await until(`the table ${name} has committed`, hasCommitted, PATIENCE)
}

async function read(engine: 'spark' | 'clickhouse', name: string, catalog: Settings) {
  const file = join(folder, `${name}.properties`)
  writeFileSync(
    file,
    prefixed(catalog)
      .map((entry) => entry.join('='))
      .join('\n'),
  )
  await using server = await startTablesProcess(broker.bootstrap, file)
  const response = await fetch(`${server.uri}/v1/namespaces/default/tables/${name}?snapshots=refs`)
  expect(await response.json()).toMatchObject({ metadata: { snapshots: [{}] } })
  const reader = await TableReader.startEngine(engine)
  onTestFinished(() => reader.stop())
  const rows = await reader.read({ catalog: { uri: server.uri, ...store }, table: `default.${name}` })
  return rows.map(({ _kafka, ...row }) => row).sort((one, other) => Number(one.id) - Number(other.id))
}

/** Starts a stand-in for a catalog of AWS, which needs a location and issues the store's credentials. */
async function startAwsCatalog() {
  const requests: { method: string; url: string; headers: IncomingHttpHeaders; body: string }[] = []
  const tables = new Map<string, object>()
  const server = createServer(async (request, response) => {
    const { method = '', url = '', headers } = request
    const body = await text(request)
    requests.push({ method, url, headers, body })
    const {
      name = url.split(/[/?]/)[6],
      location,
      schema,
      properties,
      'partition-spec': spec,
    } = JSON.parse(body || '{}')
    if (url.includes('/config'))
      return response.end('{"defaults":{"prefix":"arn%3Aaws%3Abucket%2Flake"},"overrides":{}}')
    if (location !== undefined) {
      const counters = { 'last-column-id': 99, 'last-sequence-number': 0, 'current-schema-id': 0, 'default-spec-id': 0 }
      const identity = { 'format-version': 2, 'table-uuid': crypto.randomUUID(), location }
      tables.set(name, { ...identity, ...counters, properties, schemas: [schema], 'partition-specs': [spec] })
    }
    if (!tables.has(name)) return response.writeHead(404).end('{"error":{"message":"no table"}}')
    const { 's3.endpoint': endpoint, ...config } = store
    const access = { config: { 's3.endpoint': endpoint }, 'storage-credentials': [{ prefix: 's3://lake', config }] }
    return response.end(
      JSON.stringify({ metadata: tables.get(name), 'metadata-location': 's3://lake/m.json', ...access }),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return { requests, uri: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
}

describe.skipIf(!hasMinio)('tables with other programs (needs MinIO)', { timeout: 1_800_000 }, () => {
  beforeAll(async () => {
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
    cleanups.push(() => vi.unstubAllEnvs())
    broker = await BrokerProcess.launch(ottla(), {
      settings: { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '1' },
    })
    client = await connect({ bootstrapServers: broker.bootstrap })
    minio = await startMinio()
    cleanups.push(
      () => broker.dispose(),
      () => client.close(),
      () => minio.stop(),
    )
    await minio.createBucket('lake')
    store = {
      's3.endpoint': minio.endpoint,
      's3.region': minio.region,
      's3.access-key-id': minio.accessKeyId,
      's3.secret-access-key': minio.secretAccessKey,
    }
    worker = await startWorker()
  }, 600_000)
  afterAll(async () => {
    for (const cleanup of cleanups.reverse()) await cleanup()
  }, 600_000)

  test.for(['spark', 'clickhouse'] as const)(
    '%s reads upserts with times, large values and reserved names',
    async (engine) => {
      const catalog =
        engine === 'spark' ? { warehouse: join(folder, 'lake') } : { warehouse: 's3://lake/tables', ...store }
      const strings = ['id', 'body', '_file', '_deleted', '_partition'].map((field) => ({ field, type: 'string' }))
      const schema = {
        type: 'struct',
        fields: [...strings, { field: 'at', type: 'int64', name: 'io.debezium.time.MicroTime' }],
      }
      const row = (id: string, body = id.repeat(20_000)) => ({
        schema,
        payload: { id, body, _file: 'f', _deleted: 'd', _partition: 'p', at: 1 },
      })
      await createSink(engine, catalog)
      await write(
        engine,
        ['0', '1', '2'].map((id) => row(id)),
      )
      await write(engine, [null, row('1', '__debezium_unavailable_value')])
      const rest = { _file_: 'f', _deleted_: 'd', _partition_: 'p', at: '00:00:00.000001' }
      expect(await read(engine, engine, catalog)).toEqual(
        ['1', '2'].map((id) => ({ id, body: id.repeat(20_000), ...rest })),
      )
    },
  )

  test("signs and creates as PyIceberg does, and writes with the catalog's credentials", async () => {
    const { uri, requests } = await startAwsCatalog()
    const common = {
      uri,
      warehouse: 'arn:aws:bucket/lake',
      'rest.sigv4-enabled': 'true',
      'rest.signing-name': 's3tables',
      'rest.signing-region': 'eu-west-1',
    }
    const login = (prefix: string) => ({
      ...common,
      [`${prefix}.access-key-id`]: 'AKID',
      [`${prefix}.secret-access-key`]: 'made-up',
    })
    const runPeer = async (command: string, argument: string) => {
      const args = [driverPath('aws-catalog.py'), command, JSON.stringify(login('client')), argument]
      const { code, stdout, stderr } = await runProgram(await installTableEngines(), args, { timeoutMs: 400_000 })
      expect(code, stderr).toBe(0)
      return String(stdout)
    }
    const summarize = ({ method, url, headers, body }: (typeof requests)[number]) => {
      const { name, location, 'stage-create': isStaged } = JSON.parse(body || '{}')
      return [
        method,
        url,
        /\d{8}\/(\S+),/.exec(headers.authorization!)![1],
        headers['x-iceberg-access-delegation'],
        name,
        location,
        isStaged,
      ].join(' ')
    }
    await runPeer('create', 's3://lake/aws/default/peer')
    const expected = requests.splice(0).map((request) => summarize(request).replaceAll('peer', 'own'))
    await createSink('own', {
      ...login('rest'),
      'table-root': 's3://lake/aws',
      'header.X-Iceberg-Access-Delegation': 'vended-credentials',
    })
    await write('own', [{ id: 1 }])
    const own = requests.slice()
    expect(own.map(summarize)).toEqual(expect.arrayContaining(expected))
    writeFileSync(join(folder, 'requests.json'), JSON.stringify(own))
    expect(await runPeer('verify', join(folder, 'requests.json'))).toBe('True\n'.repeat(own.length))
  })

  test('shares a table with a worker of release 0.3.0', async () => {
    const catalog = { warehouse: 's3://lake/tables', ...store }
    const old = await startWorker({
      ...ottlaConnect(),
      args: [await oldBuild('0.3.0', console.log), 'connect-distributed'],
    })
    const rows = (round: string) => Array.from({ length: 20 }, (_, id) => ({ id: String(id), round }))
    await createSink('mixed', catalog, 2)
    await worker.untilShared(2, [worker, old])
    for (const round of 'abc') await write('mixed', rows(round))
    await worker.end('SIGTERM')
    worker = old
    await write('mixed', rows('d'))
    expect(await read('clickhouse', 'mixed', catalog)).toEqual(rows('d'))
  })
})
