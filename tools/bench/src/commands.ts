import { type Command, Option } from 'commander'
import { parseBytes, parseCount, parseFolder, parseNumber } from './options.ts'

const PEER = ['--peer', '--kafka-version']
const STARTED_BROKERS = ['--override', '--folder']

/** The shared options that a command would ignore. It does not get them, so they are errors. */
const OMITTED_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  aged: ['--bootstrap', ...PEER, '--rounds', '--json'],
  cdc: STARTED_BROKERS,
  cluster: ['--folder'],
  connect: STARTED_BROKERS,
  connectors: ['--bootstrap', ...PEER, ...STARTED_BROKERS],
  databases: [...PEER, ...STARTED_BROKERS],
  'first-byte': ['--bootstrap', ...PEER],
  http: PEER,
  'live-view': ['--bootstrap', ...PEER, ...STARTED_BROKERS],
  memory: ['--only', '--no-librdkafka'],
  mirror: STARTED_BROKERS,
  native: ['--bootstrap', ...PEER, ...STARTED_BROKERS],
  plan: ['--bootstrap'],
  queue: ['--bootstrap', ...PEER, '--folder'],
  quorum: ['--folder'],
  registry: PEER,
  'store-engines': ['--bootstrap', ...PEER, '--override'],
  tables: STARTED_BROKERS,
  'test-broker': STARTED_BROKERS,
}

/** Adds a benchmark command with the options that benchmarks share. */
export function command(
  program: Command,
  name: string,
  description: string,
  rounds = 3,
  kafkaVersion = '3.9.1',
): Command {
  return addOptions(program.command(name).description(description), [
    new Option('--bootstrap <host:port>', 'measure a running broker instead of starting one'),
    new Option(
      '--peer <program>',
      'what to compare with: kafka, a built checkout or an ottla.js, unless the description says otherwise',
    ),
    new Option('--kafka-version <version>', 'the Apache Kafka version to use as the peer').default(kafkaVersion),
    new Option('--rounds <count>', 'rounds per row; the table shows the median').argParser(parseCount).default(rounds),
    new Option('--override <name=value...>', 'settings for the brokers that are started').default([]),
    new Option('--folder <path>', 'parent directory for the data of started brokers, which selects the disk').argParser(
      parseFolder,
    ),
    new Option('--json', 'print every round and the summary as JSON'),
  ])
}

/** Adds the options that shape a load of replayed batches. */
export function loadOptions(parent: Command, bytes = 1e9): Command {
  parent
    .option('--bytes <size>', 'data to transfer per round, before compression', parseBytes, bytes)
    .option('--batch-bytes <size>', 'batch size before compression', parseBytes, 1_000_000)
    .option('--connections <count>', 'connections of the load generator', parseNumber, 4)
    .option('--in-flight <count>', 'produce requests in flight per connection', parseNumber, 5)
    .option('--partitions <count>', 'partitions of the topic', parseNumber, 8)
    .option('--acks <acks>', "the producer's acks setting: -1 or 1", parseNumber, -1)
    .option('--passes <count>', 'how many times a consume round reads the topic', parseNumber, 5)
  return addOptions(parent, [
    new Option('--only <row...>', 'only rows with one of these names, or else whose name contains it'),
    new Option('--no-librdkafka', 'skip the librdkafka rows'),
  ])
}

function addOptions(parent: Command, options: readonly Option[]): Command {
  const omitted = OMITTED_OPTIONS[parent.name()] ?? []
  for (const option of options) if (!omitted.includes(option.long!)) parent.addOption(option)
  return parent
}
