import { type Figure, own, peer, type Results, type Row, ratio, readRows } from './rows.ts'

/** All published comparisons with Kafka come from this version. */
const KAFKA_VERSION = ['--kafka-version', '4.4.0']
const KAFKA = ['--peer', 'kafka', ...KAFKA_VERSION]

export interface PublishedTable {
  /** The arguments of `pnpm bench`. */
  readonly args: readonly string[]
  readonly columns: Readonly<Record<string, Figure>>
  /** The readers' names for rows whose own names are short forms. */
  readonly labels?: Readonly<Record<string, string>>
  /** The rows that the command prints, but that the columns do not fit. */
  readonly omitted?: readonly string[]
  /** The caption of the table in the chart, which draws its column `CPU ratio`. */
  readonly caption?: string
}

const memory = (measure: string) => ({ MB: own(measure), 'MB, peer': peer(measure) })
const SAFE = ['--peer', 'safe-v2']
const safeCost = (rate: string, cpu: string) => ({
  'Records/s': peer(rate),
  'Times the time': ratio(rate),
  'Times the CPU time': ratio(cpu),
})
const jit = { 'JIT %, peer': peer('compilerPercent') }
const replicated = {
  'CPU µs per record': own('brokerMicros'),
  'CPU ratio': ratio('brokerMicros'),
  'p99 ms': own('p99Ms'),
  'p99 ms, peer': peer('p99Ms'),
  ...memory('residentMb'),
  ...jit,
}

/** The tables of the performance page, by the name that their marker and `pnpm bench publish` use. */
export const publishedTables: Readonly<Record<string, PublishedTable>> = {
  broker: {
    args: ['duel', ...KAFKA],
    caption: 'Broker: work per CPU second, times Apache Kafka',
    columns: {
      'Records/s': own('recordsPerSecond'),
      'Rate ratio': ratio('recordsPerSecond'),
      'CPU ratio': ratio('cpuMs'),
      'Times the floor': own('ofFloor'),
      ...memory('peakMb'),
      ...jit,
    },
    labels: {
      '1kb-in': 'Produce 1 KB records',
      '1kb-in-acks-all': 'Produce 1 KB records, `acks=all`',
      '16kb-batches-in': 'Produce batches of 16 KB, `acks=all`',
      '100b-in': 'Produce 100-byte records',
      '16-partitions-in': 'Produce to 16 partitions',
      'tls-in': 'Produce over TLS',
      'lz4-in': 'Produce lz4',
      'zstd-in': 'Produce zstd',
      'snappy-in': 'Produce snappy',
      'gzip-in': 'Produce gzip',
      '1kb-out': 'Fetch 1 KB records',
      '100b-out': 'Fetch 100-byte records',
      '16-partitions-out': 'Fetch from 16 partitions',
      'tls-out': 'Fetch over TLS',
      '100-clients': '100 clients, one record per request',
      '1-client': 'One client, one record per request',
      'end-to-end': 'End to end at 1,000 records a second',
    },
  },
  production: {
    args: ['production', ...KAFKA, '--only', 'partitions', '--seconds', '5'],
    columns: replicated,
  },
  'many-partitions': {
    args: ['production', ...KAFKA, '--only', 'many-partitions', '--seconds', '5'],
    columns: replicated,
  },
  client: {
    args: ['client', '--seconds', '2', '--folder', '/dev/shm'],
    caption: 'Client: records per CPU second, times the best other Node.js client',
    columns: {
      'Records/s': own('recordsPerSecond'),
      'CPU µs per record': own('cpuPerMillion'),
      'Rate ratio': own('ofBestOther'),
      'CPU ratio': own('cpuOfBestOther'),
      MB: own('residentMb'),
    },
    labels: {
      'in: 100 B, 1,000 a send, ottla': 'Produce 100-byte records',
      'in: 1 KB, 1,000 a send, ottla': 'Produce 1 KB records',
      'in: one awaited send at a time, ottla': 'Produce one at a time, each awaited',
      'out: 100 B, by batch, ottla': 'Consume 100-byte records',
      'out: 1 KB, by batch, ottla': 'Consume 1 KB records',
      'in and out at once, ottla': 'Produce and consume together',
    },
    omitted: ['out: 100 B, by run, ottla'],
  },
  queue: {
    args: ['queue'],
    columns: {
      'Jobs/s': own('jobsPerSecond'),
      'Rate ratio': ratio('jobsPerSecond'),
      'Jobs per CPU s': own('perCpuSecond'),
      'CPU ratio': ratio('perCpuSecond'),
      'p99 ms': own('p99Ms'),
      'p99 ms, peer': peer('p99Ms'),
      ...memory('serverMb'),
    },
  },
  streams: {
    args: [
      'streams',
      '--peer',
      'kafka-streams',
      ...KAFKA_VERSION,
      '--warm-up-records',
      '6000000',
      '--records',
      '1000000',
      '--only',
      'map',
      'windowed',
    ],
    caption: 'Streams: records per CPU second, times Kafka Streams',
    columns: {
      'Records/s': own('recordsPerSecond'),
      'Rate ratio': ratio('recordsPerSecond'),
      'CPU ratio': ratio('cpuPerMillion'),
      ...memory('peakMb'),
      ...jit,
    },
  },
  'streams-calls': {
    args: ['streams', '--peer', 'kafka-streams', ...KAFKA_VERSION, '--records', '1', '--only', 'calls', 'timers'],
    columns: {
      'Records/s': own('recordsPerSecond'),
      'Records/s, peer': peer('recordsPerSecond'),
      ...memory('peakMb'),
    },
  },
  sql: {
    args: [
      'sql',
      '--peer',
      'flink',
      '--records',
      '300000',
      '--no-hand-written',
      '--only',
      'filter',
      'projection',
      'count',
      'window',
      'join',
    ],
    caption: 'SQL: records per CPU second, times Flink with its state on the heap',
    columns: {
      'Records/s': own('perSecond'),
      'Rate ratio': ratio('perSecond'),
      'CPU ratio': ratio('perCpuSecond'),
      'CPU ratio, RocksDB': ratio('perCpuSecond', 1),
      ...memory('peakMb'),
    },
    labels: { 'grouped count': 'Count by key', 'repartitioned count': 'Count by another column' },
  },
  'live-view': {
    args: ['live-view'],
    columns: {
      Seconds: own('seconds'),
      'Times the peer': (row) => (ratio('seconds')(row) ? 1 / ratio('seconds')(row)! : undefined),
      Growth: own('growth'),
      'CPU growth': own('cpuGrowth'),
      'p99 ms': own('p99Ms'),
      'p99 ratio': ratio('p99Ms'),
      'MB, SQL': own('sqlMb'),
      'MB, worker': own('workerMb'),
      'MB, broker': own('brokerMb'),
    },
  },
  'safe-connect': {
    args: ['connect', ...SAFE, '--only', 'files', '--lines', '1000000'],
    columns: safeCost('linesPerSecond', 'cpuMicros'),
  },
  'safe-streams': {
    args: ['streams', ...SAFE, '--warm-up-records', '100000', '--records', '300000', '--only', 'windowed'],
    columns: safeCost('recordsPerSecond', 'cpuPerMillion'),
  },
  'safe-sql': {
    args: ['sql', ...SAFE, '--no-hand-written', '--records', '200000', '--only', 'grouped count'],
    columns: safeCost('perSecond', 'perCpuSecond'),
    labels: { 'grouped count': 'Count by key' },
  },
  threads: {
    args: ['threads', '--folder', '/dev/shm'],
    columns: {
      'MB per main-thread second': own('mbPerMainSecond'),
      'Gain for the main thread': ratio('mainMs'),
      'Total CPU time': (row) => 1 / ratio('cpuMs')(row)!,
      'Rate ratio': ratio('requestsPerSecond'),
    },
  },
  startup: {
    args: ['startup', ...KAFKA],
    columns: { Milliseconds: own('readyMs'), 'Milliseconds, peer': peer('readyMs'), Ratio: ratio('readyMs') },
    labels: { 'node -e 0': '`node -e 0`', 'a new folder': 'A new log directory', again: 'After a clean stop' },
  },
  memory: {
    args: ['memory', ...KAFKA, '--folder', '/dev/shm'],
    columns: { ...memory('residentMb'), Ratio: ratio('residentMb') },
  },
  growth: {
    args: ['growth', '--folder', '/dev/shm', '--only', '10,000 partitions', '10,000 connections', '20,000 groups'],
    columns: { Milliseconds: own('tookMs'), 'CPU ms': own('cpuMs'), MB: own('residentMb') },
  },
  cluster: {
    args: [
      'cluster',
      '--bytes',
      '500MB',
      '--partitions',
      '1000',
      '--followed',
      '500',
      '--only',
      'acks',
      'leader',
      'ISRs',
    ],
    columns: { 'MB/s': own('mbPerSecond'), '% of one broker': own('share'), Milliseconds: own('tookMs') },
  },
  tiered: {
    args: ['tiered', '--only', 'directory', '--bytes', '1GB', '--seconds', '3'],
    columns: { 'MB/s': own('mbPerSecond'), 'p99 ms': own('p99Ms'), 'Peak MB': own('peakMb') },
    labels: {
      'directory: copy': 'Copy to the store',
      'directory: catch up, 1 consumer': 'One consumer catches up',
      'directory: catch up, 4 consumers': 'Four consumers catch up',
      'directory: produce, without tiering': 'Produce without tiering',
      'directory: produce, with copying and cold reads': 'Produce with tiering',
    },
  },
  native: {
    args: ['native'],
    columns: { 'CPU s per GB': own('cpuSecondsPerGb'), 'CPU s per GB, native': peer('cpuSecondsPerGb') },
  },
  'store-engines': {
    args: ['store-engines'],
    columns: {
      Ottla: own('cpuPerMillion'),
      '`classic-level`': peer('cpuPerMillion', 1),
      '`lmdb`': peer('cpuPerMillion', 0),
    },
  },
  serdes: {
    args: ['registry', '--only', 'serdes', '--seconds', '1'],
    columns: { 'Times the bare library': own('ofBare'), "Times Confluent's serdes": own('ofConfluent') },
  },
  registry: {
    args: ['registry', '--only', 'server', '--seconds', '2'],
    columns: { 'Per second': own('perSecond'), 'Ready ms': own('readyMs'), MB: own('residentMb') },
  },
  'test-broker': { args: ['test-broker'], columns: { Milliseconds: own('ms'), MB: own('megabytes') } },
  connect: {
    args: ['connect', '--only', 'files', 'start', '--lines', '1000000'],
    columns: { 'Records/s': own('linesPerSecond'), 'Ready ms': own('readyMs'), MB: own('residentMb') },
  },
  cdc: {
    args: ['cdc', '--only', 'snapshot', 'streaming', '--rows', '300000', '--peer', 'kafka'],
    columns: {
      'Rows/s': own('rowsPerSecond'),
      'Rate ratio': ratio('rowsPerSecond'),
      'CPU µs per row': own('cpuUs'),
      'CPU ratio': ratio('cpuUs'),
      ...memory('peakMb'),
    },
  },
  replication: {
    args: ['cdc', '--replication'],
    columns: {
      'Rows/s': own('rowsPerSecond'),
      'Rate ratio': ratio('rowsPerSecond'),
      'Rows/s with events': peer('rowsPerSecond'),
      'CPU µs per row': own('cpuUs'),
      'CPU µs, peer': peer('cpuUs', 1),
      MB: own('peakMb'),
    },
  },
  sync: {
    args: ['cdc', '--sync', '--rows', '5000000', '--rounds', '1', '--peer', '../ottla-0.5.0'],
    columns: {
      Seconds: own('seconds'),
      'Rate ratio': ratio('seconds'),
      Growth: own('growth'),
      'Rows read': own('rowsRead'),
      'Lag ms': own('lagMs'),
      'Wait ms': own('waitMs'),
      MB: own('peakMb'),
    },
  },
  http: {
    args: ['http', '--seconds', '1'],
    columns: { 'Records/s': own('perSecond'), 'CPU ratio to the client': ratio('perCpuSecond') },
    labels: {
      'v2 produce, 1 a request': 'Produce with v2, one record per request',
      'v2 produce, 100 a request': 'Produce with v2, 100 records per request',
      'v3 streaming produce': 'Produce with v3, streaming',
      'v2 consume': 'Consume with v2',
      'the same with a filter': 'Server-sent events with a filter',
    },
  },
}

export function listShownRows(results: Results, table: string): Row[] {
  return readRows(results, table).filter(({ name }) => !publishedTables[table]!.omitted?.includes(name))
}

export function labelOf({ labels }: PublishedTable, { name }: Row): string {
  return labels?.[name] ?? name[0]!.toUpperCase() + name.slice(1)
}
