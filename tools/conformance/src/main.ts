import { resolve } from 'node:path'
import {
  apacheKafka,
  BrokerProcess,
  type BrokerProgram,
  type BrokerTarget,
  externalBroker,
  findJava,
  ottla,
  reportSkip,
  ToolError,
} from '@ottla/rig'
import { Command, type CommandOptions, Option } from 'commander'
import { judgeAdmin, kafkaSettings } from './admin/index.ts'
import { clientColumns } from './clients.ts'
import { judgeCluster } from './cluster/index.ts'
import { type CompareOptions, compareBrokers } from './compare/index.ts'
import { compareReplicatedDeletes } from './compare/replicated-deletes.ts'
import { Conformance } from './conformance.ts'
import { addConnectWorkerCommands } from './connect/worker-commands.ts'
import { addDebeziumCommands } from './debezium/commands.ts'
import { FailoverCluster } from './failover-cluster.ts'
import { type FolderOptions, judgeFolder } from './folder/index.ts'
import { differenceCount, renderRound } from './folder/report.ts'
import { type GoldenReport, runBatches, runGolden } from './golden.ts'
import { handOver } from './handover/index.ts'
import { judgeRestProxy } from './http/index.ts'
import { judgeSqlServer } from './http/sql-clients.ts'
import { judgeLinks } from './links/index.ts'
import { judgeLinkLimits } from './links/limits.ts'
import { addOperatingCommands } from './operating/commands.ts'
import { judgeCombinedNodes } from './quorum/combined-nodes.ts'
import { judgeQuorum } from './quorum/index.ts'
import { replayDeadLetters } from './release/dead-letters.ts'
import { replayRequests } from './release/requests.ts'
import { replaySettings } from './release/settings.ts'
import { renderCell, renderCount, renderTable } from './report.ts'
import type { Scenario } from './scenario.ts'
import { failoverScenarios } from './scenarios/failover.ts'
import { scenarios } from './scenarios/index.ts'
import { addSecurityCommands } from './security/commands.ts'
import { judgeShareGroups, type ShareOptions } from './share/index.ts'
import { addSqlCommands } from './sql/commands.ts'
import type { FuzzOptions } from './streams/fuzz/index.ts'
import type { MixedOptions } from './streams/mixed.ts'
import { addTieredCommands } from './tiered/commands.ts'
import type { ReplayOptions } from './tools/replay-tools.ts'
import { judgeZooKeeper } from './zookeeper/index.ts'

interface BrokerChoice {
  broker: 'ottla' | 'kafka'
  kafkaVersion: string
  bootstrap?: string
}

/**
 * Runs the command line and returns the exit code. Commands for Connect, Streams, SQL and the registry import their code when they
 * run, so that a change there leaves the stored results of the other commands valid.
 */
export async function main(argv: readonly string[]): Promise<number> {
  let exitCode = 0
  const program = new Command('conformance')
    .description('Test a broker with real clients and with recordings of Apache Kafka')
    .configureHelp({ sortSubcommands: false })

  const withBroker = (name: string, kafkaVersion: string, options?: CommandOptions) =>
    program
      .command(name, options)
      .addOption(new Option('--broker <program>', 'which broker to start').choices(['ottla', 'kafka']).default('ottla'))
      .option('--kafka-version <version>', 'the Apache Kafka version, with --broker kafka', kafkaVersion)
      .option('--bootstrap <host:port>', 'use a running broker, and skip scenarios that stop or kill it')

  withBroker('clients', '3.9.1', { isDefault: true })
    .description('start a broker and run every scenario with real clients')
    .option('--only <scenario...>', 'only scenarios whose name contains one of these')
    .option('--client <name...>', 'only clients whose name contains one of these')
    .option('--no-java', 'skip the Java clients')
    .option('--parallel <count>', 'how many clients to test in parallel', Number, 2)
    .addOption(
      new Option(
        '--failover',
        'test three nodes while a leader and coordinators are killed; one client at a time',
      ).conflicts('bootstrap'),
    )
    .action(async (options: ClientsOptions) => {
      exitCode = await (options.failover ? judgeThroughFailover(options) : judgeClients(options))
    })

  withBroker('client', '4.4.0')
    .description('test the Ottla client alongside the Java, librdkafka and KafkaJS clients')
    .option('--only <scenario...>', 'only scenarios whose name contains one of these; skips the admin checks')
    .action(async (options: BrokerChoice & { only?: string[] }) => {
      const adminCode = options.only === undefined ? await judgeAdminOf(options) : 0
      const rows = scenarios.filter(({ needs }) => !needs.includes('console tools'))
      exitCode = (await judgeClients({ ...options, ...ownClientOnly }, rows)) || adminCode
    })

  withBroker('share', '4.4.0')
    .description('test Java, librdkafka and Ottla share consumers, alone and in one group; needs Maven and pip')
    .option('--only <scenario...>', 'only scenarios whose name contains one of these')
    .option('--client <name...>', 'only clients whose name contains one of these')
    .addOption(
      new Option('--failover', 'test three nodes while leaders and the coordinator are killed').conflicts('bootstrap'),
    )
    .action(async (options: ShareOptions) => {
      exitCode = await judgeSteps((onStep) => judgeShareGroups(options, onStep))
    })

  withBroker('http', '4.4.0')
    .description('test ottla rest with third-party REST, event stream and WebSocket clients; needs pip')
    .action(async ({ broker, kafkaVersion, bootstrap }: BrokerChoice) => {
      if (bootstrap !== undefined) throw new ToolError('this command starts its broker itself and takes no --bootstrap')
      const chosen = await (broker === 'ottla' ? ottla() : apacheKafka(kafkaVersion))
      exitCode = (await judgeRestProxy(chosen, (line) => process.stdout.write(`${line}\n`))) ? 0 : 1
    })

  withBroker('sql-clients', '4.4.0')
    .description("test ottla-sql with ksqlDB's clients from npm and PyPI")
    .action(async ({ broker, kafkaVersion, bootstrap }: BrokerChoice) => {
      if (bootstrap !== undefined) throw new ToolError('this command starts its broker itself and takes no --bootstrap')
      const chosen = await (broker === 'ottla' ? ottla() : apacheKafka(kafkaVersion))
      exitCode = (await judgeSqlServer(chosen, (line) => process.stdout.write(`${line}\n`))) ? 0 : 1
    })

  withBroker('admin', '4.4.0')
    .description('run every admin client operation against a broker')
    .action(async (options: BrokerChoice) => {
      exitCode = await judgeAdminOf(options)
    })

  program
    .command('compare')
    .description('send the same requests to Ottla and to Apache Kafka, and print the fields that differ')
    .option('--ottla <host:port>', 'use a running Ottla broker; cases that restart it cannot finish')
    .option(
      '--peer <peer...>',
      'HOST:PORT, or an Apache Kafka version to start; the first peer that supports a request version is the reference',
    )
    .option('--only <case...>', 'only cases whose name contains one of these')
    .option('--verbose', 'print every step with its response')
    .action(async (options: CompareOptions) => {
      exitCode = await compareBrokers(options)
    })

  program
    .command('release')
    .argument('<version>', 'a version of Apache Kafka 4')
    .description(
      'list the APIs, errors, records, feature levels and settings in which it differs; needs Java and Maven',
    )
    .action(async (version: string) => {
      const { listReleaseDifferences } = await import('./release/differences.ts')
      exitCode = (await listReleaseDifferences(version)) ? 0 : 1
    })

  for (const [name, replay] of Object.entries({
    requests: replayRequests,
    settings: replaySettings,
    'dead-letters': replayDeadLetters,
  })) {
    program
      .command(name)
      .argument('<file>', 'the recording')
      .description(`replay ${name}.jsonl, a recording of what is new in Kafka 4.4`)
      .action(async (file: string) => {
        exitCode = (await replay(fromHere(file))) ? 0 : 1
      })
  }

  program
    .command('compare-deletes')
    .description('send the same DeleteRecords to a leader and a follower of Ottla and of Apache Kafka; needs Java')
    .option('--kafka-version <version>', 'the Apache Kafka version', '4.4.0')
    .action(async ({ kafkaVersion }: { kafkaVersion: string }) => {
      exitCode = await compareReplicatedDeletes(kafkaVersion, (line) => process.stdout.write(`${line}\n`))
    })

  program
    .command('folder')
    .argument('<folder>', 'a data directory, or a .tar.gz archive of one; the broker opens a copy')
    .argument('<expected>', 'the data that clients must see, as JSON lines, optionally gzipped')
    .description('open a data directory and compare what clients see with an expectation file')
    .option('--kafka <version>', 'open it with this version of Apache Kafka instead')
    .option('--reopen <version>', 'afterwards, open what Ottla has written with this version of Apache Kafka')
    .option('--clock-now', 'use the real clock instead of the time of the newest record')
    .action(async (folder: string, expected: string, options: FolderOptions) => {
      const rounds = await judgeFolder(fromHere(folder), fromHere(expected), options)
      for (const round of rounds) process.stdout.write(`${renderRound(round)}\n`)
      const count = differenceCount(rounds)
      process.stdout.write(`${count} differences\n`)
      exitCode = count === 0 ? 0 : 1
    })

  program
    .command('tools')
    .argument('<folder>', 'a recording: tool-runs.jsonl, setups.json and files/')
    .description("replay recorded runs of Apache Kafka's tools with Ottla's tools of the same names")
    .option('--setup <name...>', 'only the runs that use these setups')
    .option('--kafka <version>', 'run against this Apache Kafka version instead of Ottla; needs Java and Maven')
    .option('--quick', 'skip the runs that wait for a client timeout or report at intervals')
    .option(
      '--record <pattern>',
      'with --kafka: run its own tool for each "TOOL: NAME" that matches, and store the output',
    )
    .option('--in-process', 'call the tools in this process if possible, which is much faster')
    .action(async (folder: string, options: ReplayOptions) => {
      const { replayTools } = await import('./tools/replay-tools.ts')
      exitCode = (await replayTools(fromHere(folder), options)) ? 0 : 1
    })

  addOperatingCommands(program, async (replay, file) => {
    exitCode = (await replay(fromHere(file))) ? 0 : 1
  })

  addTieredCommands(program, fromHere, async (judge) => {
    exitCode = await judgeSteps(judge)
  })

  addSecurityCommands(program, fromHere, (holds) => {
    exitCode = holds ? 0 : 1
  })

  program
    .command('handover')
    .description('hand a data directory from Ottla to Apache Kafka and back; needs Java and Maven')
    .option('--only <handover>', 'only handovers whose name contains this')
    .action(async ({ only }: { only?: string }) => {
      exitCode = await judgeSteps((onStep) =>
        handOver({
          ...(only === undefined ? {} : { only }),
          onStep: ({ handover, step, differences }) => onStep(handover, step, differences),
        }),
      )
    })

  program
    .command('quorum')
    .description('run Ottla and Apache Kafka controllers and brokers in one cluster; needs Java and Maven')
    .option('--only <scenario>', 'only scenarios whose name contains this, such as "2 kafka 4.4.0"')
    .action(async ({ only }: { only?: string }) => {
      exitCode = await judgeSteps((onStep) =>
        judgeQuorum({
          ...(only === undefined ? {} : { only }),
          onStep: ({ scenario, step, problems }) => onStep(scenario, step, problems),
        }),
      )
    })

  program
    .command('cluster')
    .description('replicate partitions between Ottla and Apache Kafka brokers; needs Java and Maven')
    .option('--only <scenario>', 'only scenarios whose name contains this, such as "2 kafka 4.4.0"')
    .addOption(
      new Option('--broker <id>', 'fail over only this broker; Kafka has the lowest ids').choices(['1', '2', '3']),
    )
    .action(async ({ only, broker }: { only?: string; broker?: string }) => {
      exitCode = await judgeSteps((onStep) =>
        judgeCluster({
          brokerId: broker === undefined ? undefined : Number(broker),
          ...(only === undefined ? {} : { only }),
          onStep: ({ scenario, step, problems }) => onStep(scenario, step, problems),
        }),
      )
    })

  program
    .command('combined')
    .description('run a Kafka node and two Ottla nodes, each as broker and controller; needs Java and Maven')
    .option('--kafka <version>', 'the Kafka version', '3.6.0')
    .action(async ({ kafka }: { kafka: string }) => {
      exitCode = await judgeSteps(async (onStep) => {
        await findJava()
        await judgeCombinedNodes(kafka, (step, problems) => onStep(`kafka ${kafka}`, step, problems))
      })
    })

  program
    .command('links')
    .description('migrate running Java applications from Apache Kafka with a cluster link; needs Java and Maven')
    .option('--only <version>', 'only this Kafka version, such as 4.4', '')
    .action(async ({ only }: { only: string }) => {
      exitCode = await judgeSteps((onStep) => judgeLinks(only, onStep))
    })

  program
    .command('link-limits')
    .description('check that a promoted copy accepts and rejects the same records as its source; needs Java and Maven')
    .option('--only <source>', 'only this source: 4.4, 3.9 or ottla', '')
    .action(async ({ only }: { only: string }) => {
      exitCode = await judgeSteps((onStep) => judgeLinkLimits(only, onStep))
    })

  program
    .command('zookeeper')
    .description('migrate Apache Kafka 2.8 and 3.6 from ZooKeeper to Ottla and back; needs Java and Maven')
    .option('--only <version>', 'only this Kafka version, such as 2.8')
    .option('--record <dir>', 'save the znodes and small files of each stopped cluster in this directory')
    .action(async ({ only, record }: { only?: string; record?: string }) => {
      exitCode = await judgeSteps((onStep) => judgeZooKeeper({ only, record: record && fromHere(record), onStep }))
    })

  program
    .command('golden')
    .argument('<dir>', 'a folder that holds a messages.jsonl')
    .description('check that recorded Kafka messages decode to their JSON and encode back to their bytes')
    .action(async (dir: string) => {
      exitCode = printGolden(await runGolden(fromHere(dir)))
    })

  program
    .command('batches')
    .argument('<file>', 'a file with one recorded batch per line')
    .description('check recorded record batches; compressed ones must re-encode to the same records')
    .action(async (file: string) => {
      exitCode = printGolden(await runBatches(fromHere(file)))
    })

  program
    .command('registry')
    .argument('[folder]', 'replay the compatibility results recorded from another registry instead')
    .option('--url <url>', 'use a running registry')
    .description('test a Schema Registry with the Confluent and KafkaJS registry clients; needs npm and pip')
    .action(async (folder: string | undefined, { url }: { url?: string }) => {
      const tell = (line: string) => process.stdout.write(`${line}\n`)
      const { judgeRegistry } = await import('./registry/index.ts')
      const { replayRecorded } = await import('./registry/replay.ts')
      const isGood = folder === undefined ? await judgeRegistry(url, tell) : replayRecorded(fromHere(folder), tell)
      exitCode = isGood ? 0 : 1
    })

  addConnectWorkerCommands(program, fromHere)

  program
    .command('connect')
    .argument('<folder>', 'a folder with a converters.jsonl and a transforms.jsonl')
    .description('compare converters and transforms with recorded results of Kafka Connect')
    .action(async (folder: string) => {
      const { replayConnect } = await import('./connect/replay.ts')
      exitCode = (await replayConnect(fromHere(folder), (line) => process.stdout.write(`${line}\n`))) ? 0 : 1
    })

  program
    .command('converters')
    .argument('<folder>', 'a folder with an avro.jsonl, a protobuf.jsonl or a json-schema.jsonl')
    .option('--verbose', 'also list the cases that a rule leaves out')
    .description("pass values from the formats' reference implementations through Connect's registry converters")
    .action(async (folder: string, { verbose = false }: { verbose?: boolean }) => {
      const print = (line: string) => void process.stdout.write(`${line}\n`)
      const { replayConverters } = await import('./converters/replay.ts')
      exitCode = (await replayConverters(fromHere(folder), { isVerbose: verbose, print })) ? 0 : 1
    })

  addDebeziumCommands(program, fromHere)

  addSqlCommands(program, fromHere, (holds) => {
    exitCode = holds ? 0 : 1
  })

  program
    .command('streams')
    .argument('<folder>', 'recorded programs of Kafka Streams')
    .option('--only <program>', 'only programs whose file or name contains this')
    .option('--verbose', 'print every difference')
    .description('run recorded Kafka Streams programs and compare every record')
    .action(async (folder: string, { only, verbose }: { only?: string; verbose?: boolean }) => {
      const tell = (line: string) => process.stdout.write(`${line}\n`)
      const { replayStreams } = await import('./streams/replay.ts')
      exitCode = (await replayStreams(fromHere(folder), { only, isVerbose: verbose, tell })) ? 0 : 1
    })

  program
    .command('streams-fuzz')
    .option('--seeds <range>', 'one seed, or a range', '1-1000')
    .option('--shrink <count>', 'reduce and print this many of the programs that differ', Number, 3)
    .option('--save <file>', "append the reduced programs with Kafka's results to this file", fromHere)
    .option('--kafka-version <version>', "the version of Kafka's Streams library", '4.4.0')
    .description("run random programs in Kafka's TopologyTestDriver and in Ottla's, and compare every record")
    .action(async (options: FuzzOptions) => {
      const { fuzzStreams } = await import('./streams/fuzz/index.ts')
      exitCode = (await fuzzStreams(options, (line) => process.stdout.write(`${line}\n`))) ? 0 : 1
    })

  program
    .command('streams-mixed')
    .option('--kafka-version <version>', "the version of Kafka's Streams library", '4.4.0')
    .addOption(new Option('--protocol <name>', 'the group protocol').choices(['classic', 'streams']).default('classic'))
    .addOption(new Option('--broker <name>', 'which broker to start').choices(['ottla', 'kafka']).default('ottla'))
    .option('--watermarks', 'turn on task.time.alignment in the TypeScript instances')
    .description("run one Streams application on Java and TypeScript instances that take over each other's state")
    .action(async (options: MixedOptions) => {
      const { runMixedApplication } = await import('./streams/mixed.ts')
      await runMixedApplication(options, (line) => process.stdout.write(`${line}\n`))
    })

  program
    .command('list')
    .description('list scenarios and clients')
    .action(() => {
      for (const { name, promise } of [...scenarios, ...failoverScenarios])
        process.stdout.write(`${name.padEnd(32)}${promise}\n`)
      process.stdout.write(`\nclients: ${clientColumns.map(({ name }) => name).join(', ')}\n`)
    })

  await program.parseAsync(argv, { from: 'user' })
  return exitCode
}

type OnStep = (group: string, step: string, problems: readonly string[]) => void

/** Prints steps as they finish. Without Java, the checks are skipped rather than failed. */
async function judgeSteps(judge: (onStep: OnStep) => Promise<unknown>): Promise<number> {
  let last = ''
  let count = 0
  let failedCount = 0
  try {
    await judge((group, step, problems) => {
      if (group !== last) process.stdout.write(`${group}\n`)
      last = group
      count += 1
      if (problems.length > 0) failedCount += 1
      process.stdout.write(`  ${problems.length === 0 ? 'ok  ' : 'FAIL'} ${step}\n`)
      for (const line of problems.slice(0, 10)) process.stdout.write(`         ${line.slice(0, 600)}\n`)
    })
    process.stdout.write(`${count} steps, ${failedCount} failed\n`)
    return count === 0 || failedCount > 0 ? 1 : 0
  } catch (error) {
    if (!(error instanceof ToolError)) throw error
    reportSkip(error.message)
    return failedCount > 0 ? 1 : 0
  }
}

function printGolden({ lines, decoded, encoded, failures }: GoldenReport): number {
  for (const failure of failures) process.stdout.write(`${failure}\n`)
  process.stdout.write(`${decoded} of ${lines} lines decode to their values, ${encoded} encode back to their bytes\n`)
  return lines > 0 && failures.length === 0 && decoded === lines && encoded === lines ? 0 : 1
}

/** Resolves a path against the user's directory, because pnpm runs scripts in the workspace root. */
function fromHere(path: string): string {
  return resolve(process.env.INIT_CWD ?? '.', path)
}

interface ClientsOptions extends BrokerChoice {
  only?: string[]
  client?: string[]
  java: boolean
  parallel: number
  witnesses?: string[]
  failover?: true
}

const ownClientOnly = {
  client: ['ottla client'],
  witnesses: ['java 4.4.0', 'confluent-kafka'],
  java: false,
  parallel: 1,
}

/** Runs each client through the failover scenarios, and then through the remaining scenarios on the same cluster. */
async function judgeThroughFailover(options: ClientsOptions): Promise<number> {
  const cluster = await FailoverCluster.launch(options.broker === 'ottla' ? undefined : options.kafkaVersion)
  try {
    // The console tool scenarios expect the output of a single-broker cluster.
    const others = scenarios.filter(({ needs }) => !needs.includes('console tools'))
    return await judgeClients({ ...options, parallel: 1 }, [...failoverScenarios, ...others], cluster)
  } finally {
    await cluster.dispose()
  }
}

async function judgeClients(
  options: ClientsOptions,
  among: readonly Scenario[] = scenarios,
  running?: BrokerTarget,
): Promise<number> {
  const isWanted = (name: string, wanted?: string[]) => wanted?.some((part) => name.includes(part)) ?? true
  const columns = clientColumns.filter(
    ({ name, isJava }) => isWanted(name, options.client) && (options.java || !isJava),
  )
  const rows = among.filter(({ name }) => isWanted(name, options.only))
  const broker = running ?? (await chosenBroker(options))
  process.stdout.write(`Judging ${broker.name} by ${columns.map(({ name }) => name).join(', ')}\n`)
  const startedAt = performance.now()
  const conformance = new Conformance({
    columns,
    scenarios: rows,
    broker,
    parallel: options.parallel,
    ...(options.witnesses !== undefined && { witnesses: options.witnesses }),
    onCell: (cell) => process.stdout.write(renderCell(cell)),
  })
  const cells = await conformance.run()
  const names = [columns.map(({ name }) => name), rows.map(({ name }) => name)] as const
  process.stdout.write(`\n${renderTable(cells, ...names)}\n`)
  process.stdout.write(`${Math.round((performance.now() - startedAt) / 1000)} s: ${renderCount(cells)}`)
  const unused = names[0].filter((name) => cells.every((cell) => cell.client !== name || cell.verdict === 'not here'))
  if (unused.length > 0) reportSkip(`no scenario ran with ${unused.join(', ')}`)
  return cells.some(({ verdict }) => verdict === 'fail') ? 1 : 0
}

async function judgeAdminOf(options: BrokerChoice): Promise<number> {
  const tell = (line: string) => process.stdout.write(`${line}\n`)
  if (options.bootstrap !== undefined) return (await judgeAdmin(options.bootstrap, tell)) ? 0 : 1
  const program = await (options.broker === 'ottla' ? ottla() : apacheKafka(options.kafkaVersion))
  const settings = options.broker === 'ottla' ? {} : kafkaSettings
  const broker = await BrokerProcess.launch(program, { settings })
  try {
    return (await judgeAdmin(broker.bootstrap, tell)) ? 0 : 1
  } finally {
    await broker.dispose()
  }
}

async function chosenBroker(choice: BrokerChoice): Promise<BrokerProgram | BrokerTarget> {
  if (choice.bootstrap !== undefined) return externalBroker(choice.bootstrap)
  return choice.broker === 'ottla' ? ottla() : apacheKafka(choice.kafkaVersion)
}
