import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { BrokerProcess, ConnectProcess, ottla, ottlaFile, reportSkip, ToolError } from '@ottla/rig'
import { parquetReadObjects } from 'hyparquet'
import { startApi, startRedis, startStore } from './targets.ts'

export interface ConnectorsOptions {
  /** The number of times that the worker is killed. */
  readonly rounds: number
  /** The number of rows per CSV file. Must be a multiple of 100. */
  readonly rows: number
  readonly say: (line: string) => void
}

type Settings = Readonly<Record<string, string>>

const GENERATED = 200
const formats = 'io.confluent.connect.s3.format'
const schemaless = { 'value.converter': 'JsonConverter', 'value.converter.schemas.enable': 'false' }
const valueSchema = JSON.stringify({
  type: 'STRUCT',
  fieldSchemas: { id: { type: 'INT32' }, city: { type: 'STRING' } },
})

/**
 * Runs a pipeline in `ottla connect start`, and kills the worker while rows flow:
 *
 *   CSV files -> S3 as Parquet, Redis, and an API -> from that API -> S3 as JSON;   datagen -> S3 as Avro
 */
export async function killConnectors({ rounds, rows, say }: ConnectorsOptions): Promise<void> {
  const broker = await BrokerProcess.launch(ottla(), {
    settings: { 'group.initial.rebalance.delay.ms': '0', 'transaction.state.log.num.partitions': '1' },
  })
  const { bootstrap, folder } = broker
  for (const name of ['in', 'done', 'bad']) mkdirSync(join(folder, name))
  const [store, api, redis] = await Promise.all([startStore(join(folder, 's3')), startApi(), startRedis(folder)])
  if (redis === undefined)
    reportSkip('redis-server is not installed (Debian: redis-server): the Redis sink does not take part')
  // A killed worker stays in its groups until the session timeout.
  const sessionMs = rounds > 0 ? '6000' : '60000'
  const settings = {
    'value.converter': 'JsonConverter',
    'exactly.once.source.support': 'enabled',
    'consumer.isolation.level': 'read_committed',
    'offset.flush.interval.ms': '1000',
    'offset.storage.partitions': '1',
    'session.timeout.ms': sessionMs,
    'consumer.session.timeout.ms': sessionMs,
  }
  const program = { name: 'ottla', file: process.execPath, args: [ottlaFile(), 'connect', 'start'] }
  const worker = await ConnectProcess.prepare(program, { bootstrap, folder, groupId: 'workers', settings })
  const total = (rounds + 1) * rows
  const until = (what: string, check: () => unknown) => untilOrFailed(worker, what, check)
  try {
    await worker.start()
    for (const [name, config] of Object.entries(pipeline(folder, store.settings, api.url, redis?.address)))
      await worker.put(name, config)
    for (let round = 0; round <= rounds; round += 1) {
      dropFile(folder, round * rows, rows)
      if (round === rounds) break
      await until('rows of the new file', () => api.items.size > round * rows)
      await worker.end('SIGKILL')
      say(`killed the worker when ${api.items.size} of ${(round + 1) * rows} rows had reached the API`)
      await worker.start()
    }
    await until('all rows at the API', () => api.items.size === total)
    await until('all files in finished.path', () => readdirSync(join(folder, 'done')).length === rounds + 1)
    if (redis !== undefined) await until('all keys in Redis', async () => (await redis.keyCount()) === total)
    const copies = {
      orders: (file: ArrayBuffer) => parquetReadObjects({ file }),
      echo: async (file: ArrayBuffer) =>
        Buffer.from(file)
          .toString()
          .trimEnd()
          .split('\n')
          .map((line) => JSON.parse(line)),
    }
    for (const [topic, read] of Object.entries(copies)) {
      let found: Record<string, unknown>[] = []
      await until(`the objects of ${topic}`, async () => {
        found = (await Promise.all((await store.objects(`topics/${topic}/`)).map(read))).flat()
        return found.length >= total
      })
      const wrong = found.findIndex(({ id, city }, index) => id !== index || city !== `Köln; ${index}`)
      if (wrong >= 0) throw new ToolError(`row ${wrong} of ${topic} in S3 is ${JSON.stringify(found[wrong])}`)
      say(`${topic}: ${total} rows in S3, each once and in order`)
    }
    await until('the generated records', async () => (await store.objects('topics/users/')).length === GENERATED / 100)
  } finally {
    await worker.end('SIGKILL')
    redis?.close()
    api.close()
    await store.close()
    await broker.dispose()
  }
}

function pipeline(
  folder: string,
  store: Settings,
  apiUrl: string,
  redis: string | undefined,
): Record<string, Settings> {
  const s3 = (topics: string, format: string) => ({
    ...store,
    'connector.class': 'io.confluent.connect.s3.S3SinkConnector',
    topics,
    'format.class': `${formats}.${format}`,
    'flush.size': '100',
  })
  return {
    files: {
      'connector.class': 'com.github.jcustenborder.kafka.connect.spooldir.SpoolDirCsvSourceConnector',
      topic: 'orders',
      'input.path': join(folder, 'in'),
      'finished.path': join(folder, 'done'),
      'error.path': join(folder, 'bad'),
      'input.file.pattern': '.*\\.csv',
      'csv.first.row.as.header': 'true',
      'batch.size': '30',
      'value.schema': valueSchema,
      'key.schema': valueSchema,
    },
    hook: {
      'connector.class': 'HttpSinkConnector',
      topics: 'orders',
      'http.api.url': apiUrl,
      'request.body.format': 'json',
      'batch.max.size': '50',
    },
    echo: {
      ...schemaless,
      'connector.class': 'HttpSourceConnector',
      url: `${apiUrl}?from=\${offset}`,
      'topic.name.pattern': 'echo',
      'request.interval.ms': '200',
    },
    users: {
      'connector.class': 'DatagenConnector',
      'kafka.topic': 'users',
      quickstart: 'users',
      'max.interval': '5',
      iterations: String(GENERATED),
    },
    parquet: s3('orders', 'parquet.ParquetFormat'),
    json: { ...s3('echo', 'json.JsonFormat'), ...schemaless },
    avro: { ...s3('users', 'avro.AvroFormat'), 'avro.codec': 'snappy' },
    ...(redis && {
      cache: {
        'connector.class': 'RedisSinkConnector',
        topics: 'orders',
        'redis.hosts': redis,
        'value.converter': 'StringConverter',
      },
    }),
  }
}

/** Writes a CSV file as German Excel does: Latin-1, with semicolons and CRLF. */
function dropFile(folder: string, firstId: number, count: number): void {
  const lines = Array.from({ length: count }, (_, index) => `${firstId + index};"Köln; ${firstId + index}"\r\n`)
  const path = join(folder, 'in', String(firstId).padStart(9, '0'))
  writeFileSync(path, `ID;City\r\n${lines.join('')}`, 'latin1')
  renameSync(path, `${path}.csv`)
}

async function untilOrFailed(worker: ConnectProcess, what: string, check: () => unknown): Promise<void> {
  let trace: string | undefined
  await worker.until(what, async () => {
    if (await check()) return true
    trace = (await worker.tasks()).find(({ state }) => state === 'FAILED')?.trace
    return trace
  })
  if (trace !== undefined) throw new ToolError(`a task failed while waiting for ${what}: ${trace}`)
}
