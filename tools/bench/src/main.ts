import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { workspaceFolder } from '@ottla/rig'
import { Command, Option } from 'commander'
import { benchClient, type ClientOptions, clientColumns } from './client.ts'
import { benchCluster, type ClusterOptions, clusterColumns } from './cluster/index.ts'
import { benchConnect, type ConnectOptions, connectColumns } from './connect-worker.ts'
import { benchConnectors, connectorColumns } from './connectors.ts'
import { benchConsole, type ConsoleOptions, consoleColumns } from './console.ts'
import { benchDatabases, type DatabasesOptions, databasesColumns } from './databases.ts'
import { benchDelays, type DelaysOptions, delaysColumns } from './delays.ts'
import { benchFirstByte, firstByteColumns } from './first-byte.ts'
import { benchGroups, type GroupsOptions, groupsColumns } from './groups.ts'
import { benchGrowth, type GrowthOptions } from './growth/index.ts'
import { growthColumns } from './growth/meter.ts'
import { benchHttp, type HttpOptions, httpColumns } from './http.ts'
import { benchLatency, type LatencyOptions, latencyColumns } from './latency.ts'
import { benchMemory, memoryColumns } from './memory.ts'
import { benchMirror, type MirrorOptions, mirrorColumns } from './mirror-maker.ts'
import { benchNative, nativeColumns } from './native.ts'
import { type CommonOptions, parseBytes, type ThroughputOptions } from './options.ts'
import { benchQuorum, type QuorumOptions, quorumColumns } from './quorum/index.ts'
import { benchRegistry, type RegistryOptions, registryColumns } from './registry.ts'
import { type Column, type Round, renderSummaries, summarize } from './report.ts'
import { benchSecurity, type SecurityOptions, securityColumns, securityParts } from './security.ts'
import { benchShare, type ShareOptions, shareColumns } from './share.ts'
import { benchStartup, type StartupOptions, startupColumns } from './startup.ts'
import { benchStoreEngines, type StoreEnginesOptions } from './store-engines.ts'
import { benchStreams, type StreamsOptions, streamsColumns } from './streams.ts'
import { benchTestBroker, type TestBrokerOptions, testBrokerColumns } from './test-broker.ts'
import { benchConsume, benchDuel, benchProduce, duelColumns, throughputColumns } from './throughput.ts'
import { benchTransactions, type TransactionsOptions, transactionsColumns } from './transactions.ts'

const TLS = ['--tls', 'move the records over TLS 1.3'] as const

/** Resolves to the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  let exitCode = 0
  const program = new Command('bench').description('One command per question of speed')

  loadOptions(
    command(program, 'produce', 'records in: how many a second, how soon, and what it costs the broker').option(...TLS),
  ).action((options: ThroughputOptions) =>
    report(options, throughputColumns, (onRound) => benchProduce(options, onRound)),
  )
  loadOptions(command(program, 'consume', 'records out, from the page cache').option(...TLS)).action(
    (options: ThroughputOptions) => report(options, throughputColumns, (onRound) => benchConsume(options, onRound)),
  )
  loadOptions(
    command(program, 'duel', 'records in and out for two brokers that are both up, in alternating rounds', 5),
    300e6,
  ).action((options: ThroughputOptions) => report(options, duelColumns, (onRound) => benchDuel(options, onRound)))
  command(program, 'latency', 'from a producer to a waiting consumer, at a steady rate')
    .option('--rate <records>', 'records a second, each a request of its own', Number, 1_000)
    .option('--seconds <seconds>', 'how long a round lasts', Number, 10)
    .option('--record-bytes <size>', 'size of a record', parseBytes, 1_000)
    .option('--acks <acks>', 'what the producer waits for: -1, 0 or 1', Number, -1)
    .action((options: LatencyOptions) => report(options, latencyColumns, (onRound) => benchLatency(options, onRound)))
  command(program, 'startup', 'from exec to the first answered ApiVersions')
    .option('--topics <count>', 'topics to find after the kill', Number, 50)
    .option('--partitions <count>', 'partitions of each', Number, 20)
    .action((options: StartupOptions) => report(options, startupColumns, (onRound) => benchStartup(options, onRound)))
  command(program, 'first-byte', 'the command line: from exec to its first byte of output, against bare Node').action(
    (options: CommonOptions) => report(options, firstByteColumns, (onRound) => benchFirstByte(options, onRound)),
  )
  command(program, 'native', 'lz4 and CRC-32C as the broker runs them, against native code alone; needs liblz4').action(
    (options: CommonOptions) => report(options, nativeColumns, (onRound) => benchNative(options, onRound)),
  )
  command(program, 'test-broker', '@ottla/testing: the time and memory of a broker in a test, and of a suite of them')
    .option('--brokers <count>', 'brokers that run side by side', Number, 100)
    .option('--files <count>', 'test files of the suite', Number, 20)
    .action((options: TestBrokerOptions) =>
      report(options, testBrokerColumns, (onRound) => benchTestBroker(options, onRound)),
    )
  loadOptions(command(program, 'memory', 'resident memory, idle and under load')).action((options: ThroughputOptions) =>
    report(options, memoryColumns, (onRound) => benchMemory(options, onRound)),
  )
  command(program, 'growth', 'time, CPU and memory as partitions, connections, groups and messages grow')
    .option('--only <subject...>', "only some of them, such as partitions or '1,000 groups'")
    .action((options: GrowthOptions) => report(options, growthColumns, (onRound) => benchGrowth(options, onRound)))
  command(program, 'groups', 'members that settle, offsets committed, listed and loaded')
    .option('--members <count>', 'members of the group that settles', Number, 100)
    .option('--groups <count>', 'groups to list and to load', Number, 10_000)
    .option('--commits <count>', 'offsets to commit in each round', Number, 200_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: GroupsOptions) => report(options, groupsColumns, (onRound) => benchGroups(options, onRound)))
  command(program, 'share', 'queues: workers of a share group acknowledge a backlog', 3, '4.3.1')
    .option('--records <count>', 'records of 100 bytes in the backlog', Number, 2_000_000)
    .option('--workers <count>', 'members of the group', Number, 10)
    .option('--delayed <count>', 'messages that wait for their time', Number, 1_000_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: ShareOptions) => report(options, shareColumns, (onRound) => benchShare(options, onRound)))
  command(program, 'delays', 'delayed records of a share group: memory while they wait, and how late they come', 1)
    .option('--records <count>', 'records of 100 bytes that wait', Number, 1_000_000)
    .option('--lead-seconds <seconds>', 'from the start until the first is due', Number, 20)
    .option('--seconds <seconds>', 'from the first that is due to the last', Number, 60)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: DelaysOptions) =>
      report(options, delaysColumns, (onRound) => benchDelays(options, onRound), { hasPeer: false }),
    )
  command(program, 'transactions', 'transactions a second, and what they cost a stream of records')
    .option('--producers <count>', 'producers of small transactions', Number, 100)
    .option('--transactions <count>', 'small transactions in each round', Number, 50_000)
    .option('--seconds <seconds>', 'how long a stream lasts', Number, 10)
    .option('--batch-bytes <size>', 'size of a batch of a stream', parseBytes, 64_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: TransactionsOptions) =>
      report(options, transactionsColumns, (onRound) => benchTransactions(options, onRound)),
    )
  command(program, 'security', 'what ACLs, idle TLS connections and failing logins cost', 5)
    .option('--bytes <size>', 'values to produce in each round, with ACLs and without', parseBytes, 1e9)
    .option('--connections <count>', 'idle TLS connections', Number, 10_000)
    .option('--seconds <seconds>', 'how long logins fail in each round', Number, 5)
    .addOption(new Option('--only <part...>', 'leave the other parts out').choices(securityParts))
    .action((options: SecurityOptions) =>
      report(options, securityColumns, (onRound) => benchSecurity(options, onRound)),
    )
  command(program, 'quorum', 'controllers that take over, and changes of metadata')
    .option('--topics <count>', 'topics to create, at once and one by one', Number, 1_000)
    .option('--changes <count>', 'settings to change in each round', Number, 20_000)
    .option('--partitions <count>', 'partitions that a controller finds when it starts', Number, 100_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: QuorumOptions) => report(options, quorumColumns, (onRound) => benchQuorum(options, onRound)))
  command(program, 'cluster', 'three brokers: what replicas cost, and how soon others take over')
    .option('--bytes <size>', 'values to move in each round', parseBytes, 1e9)
    .option('--batch-bytes <size>', 'size of a batch', parseBytes, 1_000_000)
    .option('--partitions <count>', 'partitions that change their leader at once', Number, 10_000)
    .option('--followed <count>', 'partitions of a broker that follows, and is restarted or idle', Number, 2_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: ClusterOptions) => report(options, clusterColumns, (onRound) => benchCluster(options, onRound)))
  command(program, 'connect', 'Connect workers: lines through the file connectors, a start, and a rebalance')
    .option('--lines <count>', 'lines of 100 bytes to move each way', Number, 2_000_000)
    .addOption(new Option('--only <part...>', 'leave the other parts out').choices(['files', 'start', 'cluster']))
    .action((options: ConnectOptions) => report(options, connectColumns, (onRound) => benchConnect(options, onRound)))
  command(program, 'mirror', 'MirrorMaker: a backlog is copied from one broker to another')
    .option('--records <count>', 'records of 100 bytes in the backlog', Number, 5_000_000)
    .action((options: MirrorOptions) => report(options, mirrorColumns, (onRound) => benchMirror(options, onRound)))
  command(program, 'streams', 'Streams programs: map, count, windows, a join, a restore; the peer is kafka-streams')
    .option('--records <count>', 'records of 100 bytes that each program processes', Number, 3_000_000)
    .option('--keys <count>', 'keys of the store that is written and restored', Number, 1_000_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: StreamsOptions) => report(options, streamsColumns, (onRound) => benchStreams(options, onRound)))
  command(
    program,
    'store-engines',
    'the disk engine of Streams beside lmdb and classic-level, installed when first asked for',
  )
    .option('--keys <count>', 'keys with values of 100 bytes', Number, 1_000_000)
    .action((options: StoreEnginesOptions) =>
      report(options, streamsColumns, (onRound) => benchStoreEngines(options, onRound), { hasPeer: false }),
    )
  command(program, 'databases', "connectors for PostgreSQL, with the JDBC sink against the bare driver's inserts")
    .option('--rows <count>', 'rows to move in each round', Number, 500_000)
    .addOption(
      new Option('--only <part...>', 'leave the other parts out').choices(['insert', 'upsert', 'source', 'cdc']),
    )
    .action((options: DatabasesOptions) =>
      report(options, databasesColumns, (onRound) => benchDatabases(options, onRound)),
    )
  command(program, 'connectors', 'the CSV source and the S3 sink beside their bare libraries').action(
    (options: CommonOptions) => report(options, connectorColumns, (onRound) => benchConnectors(options, onRound)),
  )
  command(program, 'http', 'the REST proxy: produce, consume and streams, against the same work with the client')
    .option('--seconds <seconds>', 'how long each load of requests lasts', Number, 3)
    .option('--records <count>', 'records that are streamed and read', Number, 200_000)
    .option('--connections <count>', 'connections that produce at the same time', Number, 16)
    .action((options: HttpOptions) => report(options, httpColumns, (onRound) => benchHttp(options, onRound)))
  command(program, 'console', 'the first paint of the console in Chromium, with many topics and groups', 5)
    .option('--count <count>', 'topics, and as many groups', Number, 10_000)
    .action((options: ConsoleOptions) => report(options, consoleColumns, (onRound) => benchConsole(options, onRound)))
  command(program, 'registry', 'a schema registry: cached reads, registrations, and a start with many schemas')
    .option('--seconds <seconds>', 'how long each load lasts', Number, 5)
    .option('--connections <count>', 'connections that ask at the same time', Number, 16)
    .option('--schemas <count>', 'schemas that are there before it starts', Number, 100_000)
    .addOption(new Option('--only <part>', 'leave the other part out').choices(['server', 'serdes']))
    .action((options: RegistryOptions) =>
      report(options, registryColumns, (onRound) => benchRegistry(options, onRound), { hasPeer: false }),
    )
  command(
    program,
    'client',
    'clients for Node side by side: KafkaJS and @platformatic/kafka, installed when first asked for',
  )
    .option('--seconds <seconds>', 'how long each client sends', Number, 4)
    .option('--records <count>', 'records that each client reads', Number, 2_000_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: ClientOptions) =>
      report(options, clientColumns, (onRound) => benchClient(options, onRound), { hasPeer: false }),
    )
  for (const name of ['protocol', 'storage']) {
    program
      .command(name)
      .description(`the benchmarks of packages/${name}, on the built packages`)
      .allowExcessArguments()
      .allowUnknownOption()
      .helpOption(false)
      .action(async (_options, { args }: Command) => {
        exitCode = await runPackageBench(name, args)
      })
  }
  await program.parseAsync(argv, { from: 'user' })
  return exitCode
}

function command(program: Command, name: string, description: string, rounds = 3, kafkaVersion = '3.9.1'): Command {
  return program
    .command(name)
    .description(description)
    .option('--bootstrap <host:port>', 'measure a broker that runs already, instead of starting one')
    .option('--peer <program>', 'the same work for another broker, in turn: kafka, or bin/ottla.js of another build')
    .option('--kafka-version <version>', 'which Apache Kafka is the peer', kafkaVersion)
    .option('--rounds <count>', 'rounds of each row; the table shows the median', Number, rounds)
    .option('--override <name=value...>', 'settings for the brokers that are started', [])
    .option('--folder <path>', 'where the brokers that are started keep their data: on the disk that is in question')
    .option('--json', 'print every round and the summary as JSON')
}

function loadOptions(parent: Command, bytes = 1e9): Command {
  return parent
    .option('--bytes <size>', 'values to move in each round, before compression', parseBytes, bytes)
    .option('--batch-bytes <size>', 'size of a batch before compression', parseBytes, 1_000_000)
    .option('--connections <count>', 'connections of the generator', Number, 4)
    .option('--in-flight <count>', 'produce requests on their way on each', Number, 5)
    .option('--partitions <count>', 'partitions of the topic', Number, 8)
    .option('--acks <acks>', 'what the producer waits for: -1 or 1', Number, -1)
    .option('--passes <count>', 'how often a round of reading goes through the topic', Number, 5)
    .option('--only <row...>', 'only rows of these names, or whose names contain one of them')
    .option('--no-librdkafka', 'leave the rows with librdkafka out')
}

/** Runs a benchmark. Prints each round to stderr as it finishes, and the medians to stdout. */
async function report(
  options: CommonOptions,
  columns: readonly Column[],
  contest: (onRound: (round: Round) => void) => Promise<void>,
  { hasPeer = true } = {},
): Promise<void> {
  const rounds: Round[] = []
  await contest((round) => {
    rounds.push(round)
    process.stderr.write(`${round.row}, ${round.broker}: ${describeRound(round, columns)}\n`)
  })
  const summary = summarize(rounds, columns, hasPeer)
  process.stdout.write(
    options.json === true ? `${JSON.stringify({ summary, rounds }, null, 2)}\n` : renderSummaries(summary, columns),
  )
}

function describeRound({ measures }: Round, columns: readonly Column[]): string {
  return columns.map(({ measure, title, digits }) => `${measures[measure]?.toFixed(digits) ?? '-'} ${title}`).join(', ')
}

async function runPackageBench(name: string, args: readonly string[]): Promise<number> {
  const bench = spawn('npm', ['run', '--silent', 'bench', '--', ...args], {
    cwd: `${workspaceFolder()}/packages/${name}`,
    stdio: 'inherit',
  })
  const [code] = await once(bench, 'exit')
  return code ?? 1
}
