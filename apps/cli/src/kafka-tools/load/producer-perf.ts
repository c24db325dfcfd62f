import { randomUUID } from 'node:crypto'
import { resolve } from 'node:path'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import { readTextFile } from '@ottla/app-kit/text-file'
import { Command, Option } from 'commander'
import { InputError, UsageError } from '../../errors/user-errors.ts'
import { integerAtLeast } from '../../flags/value-parsers.ts'
import { print } from '../../output/print-text.ts'
import { Latencies } from '../../perf/latencies.ts'
import { type Payloads, randomLetters, seededIntegers } from '../../perf/payloads.ts'
import { produceLoad, type WrittenSlice } from '../../perf/produce-load.ts'
import { commandTool } from '../runner/command-tool.ts'
import type { ToolMain } from '../runner/tool-main.ts'
import { MEGABYTE, metricsText, withPerfClient } from './perf-client.ts'

interface Flags {
  readonly bootstrapServer?: string
  readonly topic: string
  readonly numRecords: number
  readonly throughput: number
  readonly recordSize?: number
  readonly payloadFile?: string
  readonly payloadDelimiter: string
  readonly payloadMonotonic?: boolean
  readonly producerProps?: string[]
  readonly commandProperty?: string[]
  readonly 'producer.config'?: string
  readonly commandConfig?: string
  readonly printMetrics?: boolean
  readonly transactionalId?: string
  readonly transactionDurationMs?: number
  readonly keyDistribution: 'none' | 'range' | 'random'
  readonly recordKeyRange?: number
  readonly randomSeed: string
  readonly warmupRecords: number
  readonly reportingInterval: number
}

const TRANSACTION_MS = 3_000

const runCommand = commandTool(kafkaProducerPerfTest, { suggestsHelp: true })

/** Unlike Kafka's other tools, this one prints its help and succeeds when run without arguments. */
export const main: ToolMain = async (args) =>
  args.length === 0 ? kafkaProducerPerfTest().outputHelp() : runCommand(args)

/** Defines `kafka-producer-perf-test`, with Kafka's flags and output. */
function kafkaProducerPerfTest(): Command {
  const count = (flag: string, text: string, minimum = 1) =>
    new Option(flag, text).argParser(integerAtLeast(flag.split(' ')[0]!, minimum))
  return new Command('kafka-producer-perf-test')
    .description('Write records, and measure throughput and latency.')
    .option('--bootstrap-server <host:port>', 'brokers to connect to')
    .requiredOption('--topic <topic>', 'the topic')
    .addOption(count('--num-records <count>', 'the number of records to send').makeOptionMandatory())
    .requiredOption('--throughput <count>', 'records per second; -1 for no limit', throughputOf)
    .addOption(
      count('--record-size <bytes>', 'send random letters of this size').conflicts(['payloadFile', 'payloadMonotonic']),
    )
    .addOption(new Option('--payload-file <file>', 'send random lines of this file').conflicts('payloadMonotonic'))
    .option('--payload-delimiter <pattern>', 'the delimiter between payloads in the file', '\\n')
    .option('--payload-monotonic', 'send increasing numbers, starting at 0')
    .addOption(
      new Option('--producer-props <name=value...>', 'deprecated name of --command-property').conflicts(
        'commandProperty',
      ),
    )
    .option('--command-property <name=value...>', 'settings of the producer')
    .addOption(new Option('--producer.config <file>', 'deprecated name of --command-config').conflicts('commandConfig'))
    .option('--command-config <file>', 'a client properties file')
    .option('--print-metrics', "print the client's metrics at the end")
    .option('--transactional-id <id>', 'write in transactions')
    .addOption(count('--transaction-duration-ms <ms>', 'the duration of each transaction'))
    .addOption(
      count(
        '--warmup-records <count>',
        'exclude this many initial records from an additional steady-state summary',
        0,
      ).default(0),
    )
    .addOption(count('--reporting-interval <ms>', 'the time between progress lines').default(5_000))
    .addOption(
      new Option('--key-distribution <kind>', 'no keys, each key of the range in turn, or random ones')
        .choices(['none', 'range', 'random'])
        .default('none'),
    )
    .addOption(count('--record-key-range <count>', 'use the keys from 0 to one below this'))
    .option('--random-seed <seed>', 'the seed of random keys and payloads', '0')
    .action(run)
}

function throughputOf(text: string): number {
  const rate = Number(text)
  if (!Number.isFinite(rate) || rate === 0)
    throw new UsageError(`--throughput: '${text}' must be above 0, or -1 for no limit`)
  return rate
}

async function run(flags: Flags): Promise<void> {
  const { topic, numRecords: records, throughput, warmupRecords, transactionalId, transactionDurationMs } = flags
  if (warmupRecords >= records) throw new UsageError('--warmup-records has to be less than --num-records')
  if (flags.producerProps) print('--producer-props is deprecated: use --command-property')
  if (flags['producer.config']) print('--producer.config is deprecated: use --command-config')
  const keys = keysOf(flags)
  const payloads = payloadsOf(flags)
  const settings = {
    bootstrapServer: flags.bootstrapServer,
    file: flags.commandConfig ?? flags['producer.config'],
    properties: flags.commandProperty ?? flags.producerProps,
    defaults: {
      'client.id': 'perf-producer-client',
      ...(transactionDurationMs !== undefined && { 'transactional.id': `performance-producer-${randomUUID()}` }),
    },
    overrides: transactionalId === undefined ? {} : { 'transactional.id': transactionalId },
  }
  await withPerfClient(settings, async (client, { client: connection, producer: config }) => {
    // Call `metrics()` before producing, because the client collects metrics only after the first call.
    if (flags.printMetrics) client.metrics()
    if (warmupRecords > 0) print(`The first ${warmupRecords} records are a warm-up; a second summary excludes them.`)
    const transactionMs = 'transactional.id' in config ? (transactionDurationMs ?? TRANSACTION_MS) : undefined
    const report = new Report(flags)
    const load = { topic, records, payloads, keys, transactionMs, rate: throughput > 0 ? throughput : undefined }
    await untilStopped((stop) =>
      produceLoad(client.producer(config), { ...load, stop, onWritten: (slice) => report.add(slice) }),
    )
    report.end()
    if (flags.printMetrics) process.stdout.write(metricsText(client.metrics(), connection['client.id']))
  })
}

function keysOf({ keyDistribution, recordKeyRange, randomSeed }: Flags): (() => string) | undefined {
  if ((keyDistribution === 'none') !== (recordKeyRange === undefined)) {
    throw new UsageError('--key-distribution range or random and --record-key-range must be used together')
  }
  if (recordKeyRange === undefined) return undefined
  let count = 0
  const draw = keyDistribution === 'range' ? () => count++ % recordKeyRange : seededIntegers(randomSeed, recordKeyRange)
  return () => String(draw())
}

function payloadsOf({ recordSize, payloadFile, payloadDelimiter, payloadMonotonic, randomSeed }: Flags): Payloads {
  if (recordSize !== undefined) return randomLetters(recordSize, randomSeed)
  let next = 0
  if (payloadMonotonic) return () => Buffer.from(String(next++))
  if (payloadFile === undefined)
    throw new UsageError('give one of --record-size, --payload-file and --payload-monotonic')
  print(`Reading payloads from: ${resolve(payloadFile)}`)
  const lines = readTextFile(payloadFile).text.split(
    payloadDelimiter === '\\n' ? /\r?\n/ : new RegExp(payloadDelimiter),
  )
  const values = (lines.at(-1) === '' ? lines.slice(0, -1) : lines).map((line) => Buffer.from(line))
  if (values.length === 0) throw new InputError(`${payloadFile} is empty`)
  print(`Number of records read: ${values.length}`)
  const draw = seededIntegers(`payloads ${randomSeed}`, values.length)
  return () => values[draw()]!
}

/** Statistics for the records sent since a point in time. */
class Period {
  readonly latencies = new Latencies()
  readonly startMs: number
  #bytes = 0

  constructor(startMs = performance.now()) {
    this.startMs = startMs
  }

  add({ count, bytes, latencyMs }: WrittenSlice): void {
    this.latencies.add(latencyMs, count)
    this.#bytes += bytes
  }

  text(kind: '' | 'steady state ', isSummary: boolean): string {
    const { count } = this.latencies
    const { averageMs, maxMs, p50Ms, p95Ms, p99Ms, p999Ms } = this.latencies.summary()
    const seconds = (performance.now() - this.startMs) / 1_000
    const digits = isSummary ? 2 : 1
    const rates = `${(count / seconds).toFixed(isSummary ? 6 : 1)} records/sec (${(this.#bytes / MEGABYTE / seconds).toFixed(2)} MB/sec)`
    const head = `${count} ${kind}records sent, ${rates}, ${averageMs.toFixed(digits)} ms avg latency, ${maxMs.toFixed(digits)} ms max latency`
    const [p50, p95, p99, p999] = [p50Ms, p95Ms, p99Ms, p999Ms].map(Math.floor)
    return isSummary ? `${head}, ${p50} ms 50th, ${p95} ms 95th, ${p99} ms 99th, ${p999} ms 99.9th.` : `${head}.`
  }
}

class Report {
  readonly #flags: Flags
  readonly #whole = new Period()
  #window = new Period()
  #steady: Period | undefined

  constructor(flags: Flags) {
    this.#flags = flags
  }

  add(slice: WrittenSlice): void {
    const { warmupRecords, reportingInterval } = this.#flags
    this.#whole.add(slice)
    this.#window.add(slice)
    const count = Math.min(slice.first + slice.count - warmupRecords, slice.count)
    if (warmupRecords > 0 && count > 0) {
      this.#steady ??= new Period(performance.now() - slice.latencyMs)
      this.#steady.add({ ...slice, count, bytes: (slice.bytes * count) / slice.count })
    }
    if (performance.now() - this.#window.startMs < reportingInterval) return
    print(this.#window.text('', false))
    this.#window = new Period()
  }

  end(): void {
    print(this.#whole.text('', true))
    if (this.#steady !== undefined) print(this.#steady.text('steady state ', true))
  }
}
