import { type Client, connect, succeeded } from '@ottla/client'
import type { DatabaseServer } from '@ottla/connect-databases/testing'
import {
  BrokerProcess,
  ConnectProcess,
  type ConnectProgram,
  cpuSecondsOf,
  debeziumPluginPath,
  kafkaConnect,
  memoryOf,
  ottla,
  ottlaConnect,
  ToolError,
} from '@ottla/rig'
import { type CommonOptions, inTurn, programOf } from '../options.ts'
import type { Column, Measures, Round } from '../report.ts'
import { type CapturedDatabase, cdcDatabases, cdcParts, type Part } from './cdc-databases.ts'

export interface CdcOptions extends CommonOptions {
  readonly database: keyof typeof cdcDatabases
  readonly rows: number
  readonly only?: readonly Part[]
  readonly debeziumVersion?: string
  /** Whether each JSON record includes its schema. */
  readonly schemas?: true
  readonly sync?: true
  readonly compact?: true
  readonly replication?: true
  /** A limit for the heap of each worker. */
  readonly heapMb?: number
}

export const cdcColumns: readonly Column[] = [
  { measure: 'rowsPerSecond', title: 'rows/s', digits: 0, better: 'more' },
  { measure: 'cpuUs', title: 'CPU µs/row of the worker', digits: 1, better: 'less' },
  { measure: 'peakMb', title: 'peak MB of the worker', digits: 0, better: 'less' },
]

const TITLES: Readonly<Record<Part, string>> = {
  snapshot: 'snapshot',
  streaming: 'streaming, transactions of 10 rows',
  transaction: 'streaming, one transaction',
}
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
/** The share of the rows that passes before the measurement starts, so that it leaves out start-up and compilation. */
const WARM_UP_SHARE = 0.2

type Server = Pick<DatabaseServer, 'stop'>

interface Contender {
  readonly name: string
  readonly program: ConnectProgram
  readonly settings: Readonly<Record<string, string>>
}

interface Stage {
  readonly options: CdcOptions
  readonly server: Server
  readonly broker: BrokerProcess
  readonly client: Client
}

/** Benchmarks change data capture. With `--peer kafka`, Debezium runs in Kafka Connect on the same data. Another peer is a build's worker. */
export async function benchCdc(options: CdcOptions, onRound: (round: Round) => void): Promise<void> {
  if (options.bootstrap !== undefined) throw new ToolError('cdc starts its own broker and takes no --bootstrap')
  const database: CapturedDatabase<Server> = cdcDatabases[options.database]
  const contenders = await contendersOf(options)
  const server = await database.start()
  await using _server = { [Symbol.asyncDispose]: server.stop }
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  await using _broker = { [Symbol.asyncDispose]: () => broker.dispose() }
  await using client = await connect({ bootstrapServers: broker.bootstrap })
  for (const part of options.only ?? cdcParts) {
    await database.fill(server, part, options.rows)
    for (let round = 0; round < options.rounds; round += 1) {
      const measures = new Map<Contender, Measures>()
      for (const contender of inTurn(contenders, round)) {
        const name = `${part}_${round}_${contenders.indexOf(contender)}`
        process.stderr.write(`measuring ${TITLES[part]}, ${contender.name} ...\n`)
        measures.set(contender, await measure({ options, server, broker, client }, contender, part, name))
      }
      for (const contender of contenders)
        onRound({ row: TITLES[part], broker: contender.name, measures: measures.get(contender)! })
    }
  }
}

async function contendersOf({
  database,
  peer,
  heapMb,
  kafkaVersion,
  debeziumVersion = cdcDatabases[database].debeziumVersion,
}: CdcOptions): Promise<Contender[]> {
  const own = ottlaConnect()
  const limit = heapMb === undefined ? [] : [`--max-old-space-size=${heapMb}`]
  const first = { name: 'ottla', program: { ...own, args: [...limit, ...own.args] }, settings: {} }
  if (peer === undefined) return [first]
  if (peer !== 'kafka') {
    const args = [...limit, programOf(peer), ...own.args.slice(1)]
    return [first, { name: 'peer', program: { ...own, args }, settings: {} }]
  }
  const settings = {
    'plugin.path': await debeziumPluginPath(cdcDatabases[database].debeziumConnector, debeziumVersion),
  }
  const program = await kafkaConnect(kafkaVersion, heapMb === undefined ? undefined : [`-Xmx${heapMb}M`])
  return [first, { name: `debezium ${debeziumVersion}`, program, settings }]
}

/** Each run has a new worker, so that its peak memory belongs to that run. */
async function measure(
  { options, server, broker, client }: Stage,
  contender: Contender,
  part: Part,
  name: string,
): Promise<Measures> {
  const { rows } = options
  const database: CapturedDatabase<Server> = cdcDatabases[options.database]
  const topic = `${name}.${database.table}`
  succeeded(await client.admin.topics.create([{ name: topic, partitions: 1 }]))
  const own = await database.prepareRun(server, { part, name, bootstrap: broker.bootstrap })
  const converters = ['key', 'value'].flatMap((side) => [
    [`${side}.converter`, JSON_CONVERTER],
    [`${side}.converter.schemas.enable`, String(options.schemas ?? false)],
  ])
  const worker = await ConnectProcess.prepare(contender.program, {
    bootstrap: broker.bootstrap,
    folder: broker.folder,
    groupId: name,
    settings: { ...Object.fromEntries(converters), ...contender.settings },
  })
  await using _worker = { [Symbol.asyncDispose]: () => worker.end('SIGKILL') }
  await worker.start()
  await worker.put(name, {
    ...own,
    'topic.prefix': name,
  })
  const reach = async (wanted: number) => {
    let count = 0
    // Each wait has a time limit, so a long run waits for one step of progress at a time.
    while (count < wanted) {
      const previous = count
      await worker.until('more rows', async () => {
        count = (await client.admin.partitions.bounds({ topic, partition: 0 })).latest
        return count >= wanted || count > previous + 100_000
      })
    }
    return { count, atMs: performance.now(), cpuSeconds: await cpuSecondsOf(worker.pid) }
  }
  const [first, last] = [await reach(rows * WARM_UP_SHARE), await reach(rows)]
  if (first.count >= rows) throw new ToolError('all rows arrived at once; use more --rows')
  if (last.count > rows) throw new ToolError(`${contender.name} wrote ${last.count} records for ${rows} rows`)
  const { peakBytes } = await memoryOf(worker.pid)
  succeeded(await client.admin.topics.delete([topic]))
  const count = last.count - first.count
  return {
    rowsPerSecond: (count * 1000) / (last.atMs - first.atMs),
    cpuUs: ((last.cpuSeconds - first.cpuSeconds) * 1e6) / count,
    peakMb: peakBytes / 1e6,
  }
}
