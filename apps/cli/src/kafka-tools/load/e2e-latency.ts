import { untilStopped } from '@ottla/app-kit/stop-signal'
import { Command, Option } from 'commander'
import { UsageError } from '../../errors/user-errors.ts'
import { integerAtLeast } from '../../flags/value-parsers.ts'
import { print } from '../../output/print-text.ts'
import { randomLetters } from '../../perf/payloads.ts'
import { measureRoundTrips } from '../../perf/round-trips.ts'
import { commandTool } from '../runner/command-tool.ts'
import { withPerfClient } from './perf-client.ts'

interface Flags {
  readonly bootstrapServer?: string | undefined
  readonly topic?: string | undefined
  readonly numRecords?: string | undefined
  readonly producerAcks?: string | undefined
  readonly recordSize?: string | undefined
  readonly commandConfig?: string | undefined
  readonly recordKeySize?: number
  readonly numHeaders: number
  readonly recordHeaderKeySize: number
  readonly recordHeaderSize: number
}

const REPORTED_EVERY = 1_000

export const main = commandTool(kafkaEndToEndLatency, { suggestsHelp: true })

/** Defines `kafka-e2e-latency`, with Kafka's flags, older positional form and output. */
function kafkaEndToEndLatency(): Command {
  const size = (flag: string, text: string) => new Option(flag, text).argParser(integerAtLeast(flag.split(' ')[0]!))
  return new Command('kafka-e2e-latency')
    .configureOutput({ writeOut: (text) => process.stderr.write(text) })
    .description('Write one record at a time, and measure how long it takes to reach a consumer.')
    .argument(
      '[arguments...]',
      'the deprecated positional form: server, topic, records, acks, size and an optional properties file',
    )
    .option('--bootstrap-server <host:port>', 'brokers to connect to')
    .option('--topic <topic>', 'the topic')
    .option('--num-records <count>', 'the number of records to send')
    .option('--producer-acks <acks>', '1 or all')
    .option('--record-size <bytes>', 'the size of each value')
    .addOption(size('--record-key-size <bytes>', 'the size of each key'))
    .addOption(size('--num-headers <count>', 'the number of headers per record').default(0))
    .addOption(size('--record-header-key-size <bytes>', 'the size of each header key').default(0))
    .addOption(size('--record-header-size <bytes>', 'the size of each header value').default(0))
    .option('--command-config <file>', 'a client properties file')
    .action((words: string[], flags: Flags) => run(words.length === 0 ? flags : { ...flags, ...positional(words) }))
}

function positional(words: readonly string[]): Partial<Flags> {
  if (words.length !== 5 && words.length !== 6)
    throw new UsageError(`the old form has 5 or 6 arguments, not ${words.length}`)
  print('WARNING: positional arguments are deprecated: use --bootstrap-server, --topic and the other flags')
  const [bootstrapServer, topic, numRecords, producerAcks, recordSize, commandConfig] = words
  return { bootstrapServer, topic, numRecords, producerAcks, recordSize, commandConfig }
}

async function run(flags: Flags): Promise<void> {
  const { bootstrapServer, topic, producerAcks: acks, numRecords, recordSize } = flags
  if (topic === undefined || numRecords === undefined || recordSize === undefined) {
    throw new UsageError('--topic, --num-records and --record-size are all needed')
  }
  if (acks !== '1' && acks !== 'all') throw new UsageError('--producer-acks has to be 1 or all')
  const records = integerAtLeast('--num-records', 1)(numRecords)
  const nextRecord = recordsOf(integerAtLeast('--record-size')(recordSize), flags)
  const settings = { bootstrapServer, file: flags.commandConfig, defaults: {}, overrides: { acks, 'linger.ms': '0' } }
  const onTrip = (index: number, ms: number) => {
    if (index % REPORTED_EVERY === 0) print(`${index}\t${ms.toFixed(6)}`)
  }
  await withPerfClient(settings, async (client, { producer }) => {
    const latencies = await untilStopped((stop) =>
      measureRoundTrips(client, { topic, records, nextRecord, producer, stop, onTrip }),
    )
    const { averageMs, p50Ms, p99Ms, p999Ms } = latencies.summary()
    print(`Avg latency: ${averageMs.toFixed(4)} ms`)
    print(`Percentiles: 50th = ${Math.floor(p50Ms)}, 99th = ${Math.floor(p99Ms)}, 99.9th = ${Math.floor(p999Ms)}`)
  })
}

function recordsOf(size: number, { recordKeySize, numHeaders, recordHeaderKeySize, recordHeaderSize }: Flags) {
  const [values, names, headerValues] = [size, recordHeaderKeySize, recordHeaderSize].map((size) => randomLetters(size))
  const keys = recordKeySize ? randomLetters(recordKeySize) : () => null
  const header = () => ({ key: Buffer.from(names!()).toString(), value: headerValues!() })
  return () => ({ key: keys(), value: values!(), headers: Array.from({ length: numHeaders }, header) })
}
