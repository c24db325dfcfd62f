import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { ToolError, workspaceFolder } from '@ottla/rig'
import { Argument, Command, Option } from 'commander'
import { type AgedOptions, benchAged } from './aged/index.ts'
import { benchDelays, type DelaysOptions, delaysColumns } from './broker/delays.ts'
import { benchGroups, type GroupsOptions, groupsColumns } from './broker/groups.ts'
import { benchLatency, type LatencyOptions, latencyColumns } from './broker/latency.ts'
import { benchMemory, memoryColumns } from './broker/memory.ts'
import { benchNative, nativeColumns } from './broker/native.ts'
import { benchPartitions, type PartitionsOptions, partitionsColumns, partitionsParts } from './broker/partitions.ts'
import { benchSecurity, type SecurityOptions, securityColumns, securityParts } from './broker/security.ts'
import { benchShare, type ShareOptions, shareColumns } from './broker/share.ts'
import {
  benchSmallRequests,
  type SmallRequestsOptions,
  smallRequestsColumns,
  smallRequestsRows,
} from './broker/small-requests.ts'
import { benchStartup, type StartupOptions, startupColumns } from './broker/startup.ts'
import { benchThreads, type ThreadsOptions, threadsColumns } from './broker/threads.ts'
import { benchConsume, benchDuel, benchProduce, duelColumns, throughputColumns } from './broker/throughput.ts'
import { benchTransactions, type TransactionsOptions, transactionsColumns } from './broker/transactions.ts'
import { benchClient, type ClientOptions, clientColumns } from './client.ts'
import { benchCluster, type ClusterOptions, clusterColumns } from './cluster/index.ts'
import { command, loadOptions } from './commands.ts'
import { benchCdc, type CdcOptions, cdcColumns } from './connect/cdc.ts'
import { cdcDatabases, cdcParts } from './connect/cdc-databases.ts'
import { benchConnect, type ConnectOptions, connectColumns } from './connect/connect-worker.ts'
import { benchConnectors, connectorColumns } from './connect/connectors.ts'
import { benchDatabases, type DatabasesOptions, databasesColumns } from './connect/databases.ts'
import { benchMirror, type MirrorOptions, mirrorColumns } from './connect/mirror-maker.ts'
import { benchReplication, replicationColumns } from './connect/replication.ts'
import { benchSync, syncColumns } from './connect/sync.ts'
import { benchTables, type TablesOptions, tablesColumns, tablesParts } from './connect/tables.ts'
import { benchConsole, type ConsoleOptions, consoleColumns } from './console.ts'
import {
  benchClientDuel,
  clientDuelColumns,
  type DuelOptions,
  prepareDuel,
  selectsReplayedBatches,
} from './duel/index.ts'
import { benchFirstByte, firstByteColumns } from './first-byte.ts'
import { benchGrowth, type GrowthOptions } from './growth/index.ts'
import { growthColumns } from './growth/meter.ts'
import { benchHttp, type HttpOptions, httpColumns } from './http.ts'
import { benchLinks, type LinksOptions, linksColumns, linksParts } from './links.ts'
import {
  brokersOf,
  type CommonOptions,
  parseBytes,
  parseCount,
  parseNumber,
  type ThroughputOptions,
} from './options.ts'
import { benchPlan, type PlanOptions, planColumns } from './plan.ts'
import { benchProduction, prepareProduction, productionParts } from './production/index.ts'
import { type ProductionOptions, productionColumns } from './production/stage.ts'
import { renderPublished } from './published/pages.ts'
import { readResults, recordResult } from './published/results.ts'
import { publishedTables } from './published/tables.ts'
import { benchQueue, type QueueOptions, queueColumns } from './queue.ts'
import { benchQuorum, type QuorumOptions, quorumColumns } from './quorum/index.ts'
import { benchRegistry, type RegistryOptions, registryColumns } from './registry.ts'
import { benchRegress, type RegressOptions, regressParts } from './regress.ts'
import { type Column, compareFirstWithEach, type Round, renderSummaries, summarize } from './report.ts'
import { rerunWithReno } from './same-network.ts'
import { benchSql, type SqlOptions, sqlColumns } from './sql/index.ts'
import { benchLiveView, type LiveViewOptions, liveViewColumns } from './sql/live-view.ts'
import { benchStoreEngines, type StoreEnginesOptions } from './store-engines.ts'
import { benchStreams, type StreamsOptions, streamsColumns } from './streams.ts'
import { benchTestBroker, type TestBrokerOptions, testBrokerColumns } from './test-broker.ts'
import { benchTiered, type TieredOptions, tieredColumns, tieredParts } from './tiered/index.ts'

const TLS = ['--tls', 'use TLS 1.3 for the load'] as const

/** The options of `duel` that apply only to replayed batches. */
const REPLAY_OPTIONS = 'replay bytes batchBytes connections inFlight partitions acks passes librdkafka'.split(' ')

/** Runs the benchmark CLI and resolves to the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  let exitCode = 0
  const program = new Command('bench').description('Benchmarks of Ottla, optionally compared with Apache Kafka')
  // Bad arguments exit with 2, because 1 means that a comparison has failed.
  program.exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2))

  loadOptions(command(program, 'produce', 'produce throughput, latency and broker cost').option(...TLS)).action(
    (options: ThroughputOptions) => report(options, throughputColumns, (onRound) => benchProduce(options, onRound)),
  )
  loadOptions(command(program, 'consume', 'fetch throughput from the page cache').option(...TLS)).action(
    (options: ThroughputOptions) => report(options, throughputColumns, (onRound) => benchConsume(options, onRound)),
  )
  loadOptions(
    command(program, 'duel', 'two brokers under the load of the franz-go client, in alternating rounds', 3, '4.4.0'),
    300e6,
  )
    .option('--scale <factor>', 'multiply the number of records in every row', parseNumber, 1)
    .option(
      '--warm-ups <count>',
      'the most runs before the rounds of a row; fewer if CPU time stops falling',
      parseNumber,
      100,
    )
    .option('--warm-up-seconds <seconds>', 'the least time for those runs, for each broker', parseNumber, 10)
    .option('--no-floor', 'skip the minimal server that only moves the same bytes')
    .option('--replay', 'replay prebuilt batches instead; --bytes and the other options that shape the load imply it')
    .action(async (options: DuelOptions, duel: Command) => {
      const shapesLoad = REPLAY_OPTIONS.some((name) => duel.getOptionValueSource(name) === 'cli')
      if (selectsReplayedBatches(options.only ?? []) || shapesLoad)
        return report(options, duelColumns, (onRound) => benchDuel(options, onRound))
      await prepareDuel(options)
      const rerunCode = options.bootstrap === undefined ? await rerunWithReno() : undefined
      if (rerunCode !== undefined) exitCode = rerunCode
      else await report(options, clientDuelColumns, (onRound) => benchClientDuel(options, onRound))
    })
  command(program, 'latency', 'end-to-end latency at a steady rate')
    .option('--rate <records>', 'records per second, one per request', parseNumber, 1_000)
    .option('--seconds <seconds>', 'duration of a round', parseNumber, 10)
    .option('--record-bytes <size>', 'record size', parseBytes, 1_000)
    .option('--acks <acks>', "the producer's acks setting: -1, 0 or 1", parseNumber, -1)
    .action((options: LatencyOptions) => report(options, latencyColumns, (onRound) => benchLatency(options, onRound)))
  command(program, 'startup', 'time from exec to the first ApiVersions response')
    .option('--topics <count>', 'topics that exist when the broker is killed', parseNumber, 50)
    .option('--partitions <count>', 'partitions per topic', parseNumber, 20)
    .action((options: StartupOptions) => report(options, startupColumns, (onRound) => benchStartup(options, onRound)))
  command(program, 'first-byte', 'time from exec to the first output of the CLI, against plain Node').action(
    (options: CommonOptions) => report(options, firstByteColumns, (onRound) => benchFirstByte(options, onRound)),
  )
  command(program, 'native', "the broker's lz4 and CRC-32C compared with pure native code; needs liblz4").action(
    (options: CommonOptions) => report(options, nativeColumns, (onRound) => benchNative(options, onRound)),
  )
  command(program, 'plan', 'the time of ottla plan for a file with many topics')
    .option('--topics <count>', 'number of topics', parseNumber, 10_000)
    .action((options: PlanOptions) => report(options, planColumns, (onRound) => benchPlan(options, onRound)))
  command(program, 'test-broker', 'startup time and memory of the @ottla/testing broker, alone and in a test suite')
    .option('--brokers <count>', 'number of concurrent brokers', parseNumber, 100)
    .option('--files <count>', 'number of test files in the suite', parseNumber, 20)
    .action((options: TestBrokerOptions) =>
      report(options, testBrokerColumns, (onRound) => benchTestBroker(options, onRound)),
    )
  loadOptions(command(program, 'memory', 'resident memory, idle and under load')).action((options: ThroughputOptions) =>
    report(options, memoryColumns, (onRound) => benchMemory(options, onRound)),
  )
  command(program, 'growth', 'time, CPU and memory as partitions, connections, groups and messages grow')
    .option('--only <subject...>', "run only these subjects, such as partitions or '1,000 groups'")
    .action((options: GrowthOptions) => report(options, growthColumns, (onRound) => benchGrowth(options, onRound)))
  command(program, 'aged', 'stalls, CPU time and memory with the state of an old cluster; fails if a target is missed')
    .option('--only <subject...>', 'run only these subjects, such as offsets or transactions')
    .action(async (options: AgedOptions) => {
      if (!(await benchAged(options))) exitCode = 1
    })
  command(program, 'requests', 'Heartbeat, OffsetCommit and waiting Fetch requests of many clients', 3, '4.4.0')
    .option('--clients <count>', 'connections, each with one request in flight', parseNumber, 100)
    .option('--requests <count>', 'requests per round', parseNumber, 40_000)
    .option('--warm-ups <count>', 'unmeasured rounds before the measured ones', parseNumber, 3)
    .addOption(new Option('--only <row...>', 'run only these rows').choices(smallRequestsRows))
    .action((options: SmallRequestsOptions) =>
      report(options, smallRequestsColumns, (onRound) => benchSmallRequests(options, onRound)),
    )
  command(program, 'partitions', 'first writes to many partitions, their stop, new topics and log rolls', 3, '4.4.0')
    .option(
      '--partitions <count>',
      'partitions to create, write and stop, rounded up to thousands',
      parseNumber,
      10_000,
    )
    .option('--topics <count>', 'topics to create one by one', parseNumber, 200)
    .option('--bytes <size>', 'data to produce per round of rolls', parseBytes, 200e6)
    .addOption(new Option('--only <part...>', 'run only these parts').choices(partitionsParts).default(partitionsParts))
    .action((options: PartitionsOptions) =>
      report(options, partitionsColumns, (onRound) => benchPartitions(options, onRound)),
    )
  command(program, 'groups', 'rebalances, offset commits, and listing and loading groups')
    .option('--members <count>', 'members of the rebalancing group', parseNumber, 100)
    .option('--groups <count>', 'groups to list and to load', parseNumber, 10_000)
    .option('--commits <count>', 'offset commits per round', parseNumber, 200_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: GroupsOptions) => report(options, groupsColumns, (onRound) => benchGroups(options, onRound)))
  command(program, 'live-view', 'a live view of three tables, compared with a materialized view; needs PostgreSQL', 1)
    .option('--rows <count>', 'items of the larger source; the smaller has a tenth', parseCount, 1_000_000)
    .option('--rate <changes>', 'changes per second', parseNumber, 200)
    .option('--seconds <seconds>', 'duration of the changes', parseNumber, 20)
    .action((options: LiveViewOptions) =>
      report(options, liveViewColumns, (onRound) => benchLiveView(options, onRound)),
    )
  command(program, 'queue', 'a worker with empty jobs, compared with BullMQ; needs redis-server')
    .option('--jobs <count>', 'jobs in the backlog', parseCount, 100_000)
    .option('--concurrency <count>', 'slots of the worker', parseCount, 50)
    .option('--rate <jobs>', 'jobs per second in the steady flow', parseNumber, 1_000)
    .option('--seconds <seconds>', 'duration of a round of the steady flow', parseNumber, 10)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: QueueOptions) => report(options, queueColumns, (onRound) => benchQueue(options, onRound)))
  command(program, 'share', 'throughput of share group workers that drain a backlog', 3, '4.4.0')
    .option('--records <count>', 'JSON events of about 300 bytes in the backlog', parseCount, 1_000_000)
    .option('--workers <count>', 'members of the share group', parseNumber, 10)
    .option('--delayed <count>', 'number of delayed records', parseNumber, 1_000_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action(async (options: ShareOptions) => {
      // This downloads Kafka if necessary, which is not possible in the network namespace.
      await brokersOf(options)
      const rerunCode = options.bootstrap === undefined ? await rerunWithReno() : undefined
      if (rerunCode !== undefined) exitCode = rerunCode
      else await report(options, shareColumns, (onRound) => benchShare(options, onRound))
    })
  command(
    program,
    'tiered',
    'tiered storage: copying, catch-up reads, their effect on producers, and startup',
    3,
    '4.3.1',
  )
    .option('--bytes <size>', 'data to copy and to read back per round', parseBytes, 2e9)
    .option('--segment-bytes <size>', 'segment size', parseBytes, 128e6)
    .option('--seconds <seconds>', 'duration of each latency measurement', parseNumber, 20)
    .option('--background-rate <size>', 'bytes per second of writes and of cold reads during it', parseBytes, 25e6)
    .option('--segments <count...>', 'remote segments at startup', ['100', '100000', '1000000'])
    .addOption(new Option('--only <part...>', 'run only these parts').choices(tieredParts).default(tieredParts))
    .action((options: TieredOptions) => report(options, tieredColumns, (onRound) => benchTiered(options, onRound)))
  command(program, 'delays', 'memory use and delivery lateness of delayed share group records', 1)
    .option('--records <count>', 'number of delayed 100-byte records', parseCount, 1_000_000)
    .option('--lead-seconds <seconds>', 'time until the first record is due', parseNumber, 20)
    .option('--seconds <seconds>', 'time between the first and the last due record', parseNumber, 60)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: DelaysOptions) =>
      report(options, delaysColumns, (onRound) => benchDelays(options, onRound), { hasPeer: false }),
    )
  command(program, 'transactions', 'transactions per second, and their effect on throughput')
    .option('--producers <count>', 'number of producers that run one-record transactions', parseNumber, 100)
    .option('--transactions <count>', 'one-record transactions per round', parseNumber, 50_000)
    .option('--seconds <seconds>', 'duration of each throughput run', parseNumber, 10)
    .option('--batch-bytes <size>', 'batch size in the throughput runs', parseBytes, 64_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: TransactionsOptions) =>
      report(options, transactionsColumns, (onRound) => benchTransactions(options, onRound)),
    )
  command(program, 'security', 'the cost of ACLs, idle TLS connections and failing logins', 5)
    .option('--bytes <size>', 'data to produce per round, with and without ACLs', parseBytes, 1e9)
    .option('--connections <count>', 'idle TLS connections', parseNumber, 10_000)
    .option('--seconds <seconds>', 'duration of the failing logins in each round', parseNumber, 5)
    .addOption(new Option('--only <part...>', 'run only these parts').choices(securityParts))
    .action((options: SecurityOptions) =>
      report(options, securityColumns, (onRound) => benchSecurity(options, onRound)),
    )
  command(program, 'threads', "the main thread's share of the work, with network threads on and off; needs Linux", 3)
    .option('--bytes <size>', 'data per round', parseBytes, 5e8)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: ThreadsOptions) => report(options, threadsColumns, (onRound) => benchThreads(options, onRound)))
  command(program, 'quorum', 'controller failover and metadata changes')
    .option('--topics <count>', 'topics to create, in one request and one by one', parseNumber, 1_000)
    .option('--changes <count>', 'config changes per round', parseNumber, 20_000)
    .option('--partitions <count>', 'partitions in the metadata of the restarted controller', parseNumber, 100_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: QuorumOptions) => report(options, quorumColumns, (onRound) => benchQuorum(options, onRound)))
  command(program, 'cluster', 'replication cost and failover time with three brokers')
    .option('--bytes <size>', 'data to produce per round', parseBytes, 1e9)
    .option('--batch-bytes <size>', 'batch size', parseBytes, 1_000_000)
    .option('--partitions <count>', 'partitions that change leader at once', parseNumber, 10_000)
    .option('--followed <count>', 'partitions that the restarted or idle broker follows', parseNumber, 2_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: ClusterOptions) => report(options, clusterColumns, (onRound) => benchCluster(options, onRound)))
  command(program, 'production', 'three brokers with TLS and ACLs: replication, transactions, many groups', 3, '4.4.0')
    .option('--seconds <seconds>', 'duration of a round', parseNumber, 3)
    .option('--warm-up-seconds <seconds>', 'the longest warm-up of a cluster for each part', parseNumber, 60)
    .option('--record-bytes <size>', 'average size of the JSON events', parseBytes, 1_000)
    .option('--backlog-bytes <size>', 'data that a consumer reads from the disk', parseBytes, 500e6)
    .addOption(new Option('--only <part...>', 'run only these parts').choices(productionParts))
    .action(async (options: ProductionOptions) => {
      await prepareProduction(options)
      const rerunCode = await rerunWithReno()
      if (rerunCode !== undefined) exitCode = rerunCode
      else await report(options, productionColumns, (onRound) => benchProduction(options, onRound))
    })
  command(program, 'connect', 'Connect workers: file connector throughput, startup time and rebalance time')
    .option('--lines <count>', 'orders in JSON, of about 300 bytes, to copy in each direction', parseNumber, 2_000_000)
    .addOption(new Option('--only <part...>', 'run only these parts').choices(['files', 'start', 'cluster']))
    .action((options: ConnectOptions) => report(options, connectColumns, (onRound) => benchConnect(options, onRound)))
  command(program, 'mirror', 'MirrorMaker throughput when replicating a backlog')
    .option('--records <count>', 'orders in JSON, of about 300 bytes, in the backlog', parseCount, 3_000_000)
    .action((options: MirrorOptions) => report(options, mirrorColumns, (onRound) => benchMirror(options, onRound)))
  command(
    program,
    'links',
    "cluster links: throughput, lag, promotion and idle cost; the peer is kafka's MirrorMaker",
    1,
    '4.3.1',
  )
    .option('--records <count>', 'orders in JSON, of about 300 bytes, in the backlog', parseCount, 5_000_000)
    .option('--partitions <count>', 'idle partitions, of which 1,000 are promoted', parseNumber, 10_000)
    .addOption(new Option('--only <part...>', 'run only these parts').choices(linksParts).default(linksParts))
    .action((options: LinksOptions) => report(options, linksColumns, (onRound) => benchLinks(options, onRound)))
  command(
    program,
    'streams',
    'Streams applications: map, count, windows, join, restore, calls and timers; the peer is kafka-streams or a built checkout',
  )
    .option('--records <count>', '100-byte records that each application processes', parseCount, 3_000_000)
    .option('--warm-up-records <count>', 'further records that it processes before it is measured', parseNumber, 0)
    .option('--keys <count>', 'keys in the store that is written and restored, and timers', parseNumber, 1_000_000)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: StreamsOptions) => report(options, streamsColumns, (onRound) => benchStreams(options, onRound)))
  command(
    program,
    'sql',
    'the SQL server: Nexmark-style queries, lookups, startup and idle cost; the peer is flink or a built checkout',
  )
    .option(
      '--records <count>',
      'bids that are measured; slow queries read a part, and too few give no rates',
      parseCount,
      1_000_000,
    )
    .option('--seconds <seconds>', 'duration of the lookups and of the idle measurement', parseNumber, 4)
    .option('--only <row...>', 'only rows whose name contains one of these')
    .option('--no-hand-written', 'skip the topologies that are written by hand in @ottla/streams')
    .option('--no-rocksdb', 'run Flink only with its state on the heap')
    .option('--profile <directory>', 'write a CPU profile of each Node process, named after its row')
    .option('--flink-version <version>', 'the Flink version to use as the peer', '2.3.0')
    .option('--flink-connector-version <version>', "the version of Flink's Kafka connector", '5.1.0-2.3')
    .action((options: SqlOptions) =>
      report(options, sqlColumns, (onRound) => benchSql(options, onRound), { hasSeveralPeers: true }),
    )
  command(
    program,
    'store-engines',
    'the Streams disk engine compared with lmdb and classic-level, which are installed on first use',
  )
    .option('--keys <count>', 'keys with values of 100 bytes', parseNumber, 1_000_000)
    .action((options: StoreEnginesOptions) =>
      report(options, streamsColumns, (onRound) => benchStoreEngines(options, onRound), { hasPeer: false }),
    )
  command(program, 'databases', 'PostgreSQL connectors, with the JDBC sink compared with the plain driver')
    .option('--rows <count>', 'rows to copy per round', parseNumber, 500_000)
    .addOption(new Option('--only <part...>', 'run only these parts').choices(['insert', 'upsert', 'source', 'cdc']))
    .action((options: DatabasesOptions) =>
      report(options, databasesColumns, (onRound) => benchDatabases(options, onRound)),
    )
  command(program, 'cdc', 'change data capture; the peer kafka is Debezium in Kafka Connect')
    .addOption(
      new Option('--database <name>', 'the database to capture').choices(Object.keys(cdcDatabases)).default('postgres'),
    )
    .option('--rows <count>', 'rows to capture per round', parseNumber, 1_000_000)
    .addOption(new Option('--only <part...>', 'run only these parts').choices(cdcParts))
    .option(
      '--debezium-version <version>',
      'the Debezium version to use as the peer (default: 2.7.4.Final, or 3.6.1.Final for MongoDB)',
    )
    .option('--schemas', 'include the schema in each JSON record')
    .option('--heap-mb <size>', 'limit the heap of each worker; Kafka defaults to 2,048', parseNumber)
    .option('--sync', 'measure ottla sync through migrations instead; its peer is another build of Ottla')
    .addOption(new Option('--compact', 'like --sync, with compact records').implies({ sync: true }).conflicts('peer'))
    .addOption(
      new Option('--replication', "compare ottla sync with PostgreSQL's logical replication instead").conflicts([
        'sync',
        'compact',
      ]),
    )
    .action((options: CdcOptions) => {
      if (options.replication)
        return report(options, replicationColumns, (onRound) => benchReplication(options, onRound))
      if (options.sync) return report(options, syncColumns, (onRound) => benchSync(options, onRound))
      return report(options, cdcColumns, (onRound) => benchCdc(options, onRound))
    })
  command(program, 'connectors', 'the CSV source and the S3 sink compared with their underlying libraries').action(
    (options: CommonOptions) => report(options, connectorColumns, (onRound) => benchConnectors(options, onRound)),
  )
  command(program, 'tables', "the Iceberg sink; the peer kafka is Apache Iceberg's sink in Kafka Connect", 1, '4.3.1')
    .option('--rows <count>', 'orders in JSON, of about 300 bytes, to write to each table', parseNumber, 1_000_000)
    .option(
      '--interval-ms <ms>',
      'the time between commits; 1,000 partitions are written with two minutes',
      parseNumber,
      5000,
    )
    .addOption(
      new Option('--only <part...>', 'run only these parts')
        .choices(Object.keys(tablesParts))
        .default(['unpartitioned', '1000-partitions']),
    )
    .action((options: TablesOptions) => report(options, tablesColumns, (onRound) => benchTables(options, onRound)))
  command(program, 'http', 'REST proxy produce, consume and streaming throughput, compared with the client')
    .option('--seconds <seconds>', 'duration of each produce run', parseNumber, 3)
    .option('--records <count>', 'records to stream and consume', parseCount, 200_000)
    .option('--connections <count>', 'concurrent producing connections', parseNumber, 16)
    .action((options: HttpOptions) => report(options, httpColumns, (onRound) => benchHttp(options, onRound)))
  command(program, 'console', "the console's time to first paint in Chromium, with many topics and groups", 5)
    .option('--count <count>', 'number of topics, and also of groups', parseNumber, 10_000)
    .action((options: ConsoleOptions) => report(options, consoleColumns, (onRound) => benchConsole(options, onRound)))
  command(program, 'registry', 'schema registry: cached reads, registrations, and startup with many schemas')
    .option('--seconds <seconds>', 'duration of each run', parseNumber, 5)
    .option('--connections <count>', 'concurrent connections', parseNumber, 16)
    .option('--schemas <count>', 'schemas that exist before startup', parseNumber, 100_000)
    .addOption(new Option('--only <part>', 'run only this part').choices(['server', 'serdes']))
    .action((options: RegistryOptions) =>
      report(options, registryColumns, (onRound) => benchRegistry(options, onRound), { hasPeer: false }),
    )
  command(program, 'client', "Ottla's client compared with four other Node clients, which are installed on first use")
    .option('--seconds <seconds>', 'how long each client sends', parseNumber, 4)
    .option('--records <count>', 'records that each client reads, up to 500 MB', parseCount, 2_000_000)
    .option('--clients <name...>', 'only these of kafkajs, platformatic, kafka-crab-js and confluent')
    .option('--only <row...>', 'only rows whose name contains one of these')
    .action((options: ClientOptions) =>
      report(options, clientColumns, (onRound) => benchClient(options, onRound), { hasPeer: false }),
    )
  program
    .command('regress')
    .description('the headline rows on this build and on another; fails if one has lost more than its noise')
    .requiredOption('--peer <path>', 'a built checkout of the other build, or its bin/ottla.js')
    .option('--rounds <count>', 'rounds per row; the short rows of startup and broker get two more', parseCount, 3)
    .addOption(new Option('--only <part...>', 'run only these parts').choices(regressParts))
    .action(async (options: RegressOptions) => {
      if (!(await benchRegress(options, (line) => process.stdout.write(`${line}\n`)))) exitCode = 1
    })
  program
    .command('publish')
    .alias('chart')
    .description(
      'measure the named tables again, and write every table, figure and chart of the manual from the results',
    )
    .addArgument(new Argument('[table...]', 'the tables to measure').choices(Object.keys(publishedTables)))
    .action(async (names: readonly string[]) => {
      for (const name of names) await recordResult(name)
      for (const [path, text] of renderPublished(readResults())) writeFileSync(path, text)
    })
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

/** Runs a benchmark. Prints each round to stderr as it finishes, and the medians to stdout. */
async function report(
  options: CommonOptions,
  columns: readonly Column[],
  contest: (onRound: (round: Round) => void) => Promise<void>,
  { hasPeer = true, hasSeveralPeers = false } = {},
): Promise<void> {
  const rounds: Round[] = []
  await contest((round) => {
    rounds.push(round)
    process.stderr.write(`${round.row}, ${round.broker}: ${describeRound(round, columns)}\n`)
  })
  if (rounds.length === 0) throw new ToolError('no row was measured; check --only')
  const summary = hasSeveralPeers ? compareFirstWithEach(rounds, columns) : summarize(rounds, columns, hasPeer)
  process.stdout.write(
    options.json === true ? `${JSON.stringify({ summary, rounds }, null, 2)}\n` : renderSummaries(summary, columns),
  )
}

function describeRound({ measures }: Round, columns: readonly Column[]): string {
  return columns
    .flatMap(({ measure, title, digits }) => {
      const value = measures[measure]
      return value === undefined ? [] : `${value.toFixed(digits)} ${title}`
    })
    .join(', ')
}

async function runPackageBench(name: string, args: readonly string[]): Promise<number> {
  const bench = spawn('npm', ['run', '--silent', 'bench', '--', ...args], {
    cwd: `${workspaceFolder()}/packages/${name}`,
    stdio: 'inherit',
  })
  const [code] = await once(bench, 'exit')
  return code ?? 1
}
