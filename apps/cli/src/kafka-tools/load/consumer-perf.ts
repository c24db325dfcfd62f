import { randomInt } from 'node:crypto'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import { Command, Option } from 'commander'
import { topicPattern } from '../../consume/read-plan.ts'
import { UsageError } from '../../errors/user-errors.ts'
import { collectValues, integerAtLeast } from '../../flags/value-parsers.ts'
import { print } from '../../output/print-text.ts'
import { Progress } from '../../output/progress.ts'
import { consumeLoad } from '../../perf/consume-load.ts'
import { commandTool } from '../runner/command-tool.ts'
import { KAFKA_VERSION } from '../runner/tool-main.ts'
import { localDateFormat } from './date-text.ts'
import { MEGABYTE, metricsText, withPerfClient } from './perf-client.ts'

interface Flags {
  readonly bootstrapServer: string
  readonly topic?: string
  readonly include?: string
  readonly numRecords?: number
  readonly messages?: number
  readonly group?: string
  readonly fromLatest?: boolean
  readonly fetchSize: number
  readonly timeout: number
  readonly dateFormat: string
  readonly hideHeader?: boolean
  readonly showDetailedStats?: boolean
  readonly reportingInterval: number
  readonly printMetrics?: boolean
  readonly commandProperty?: string[]
  readonly commandConfig?: string
  readonly 'consumer.config'?: string
}

const COLUMNS =
  'data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec'

export const main = commandTool(kafkaConsumerPerfTest, { suggestsHelp: true })

/** Defines `kafka-consumer-perf-test`, with Kafka's flags and output columns. */
function kafkaConsumerPerfTest(): Command {
  const count = (flag: string, text: string) => new Option(flag, text).argParser(integerAtLeast(flag.split(' ')[0]!, 1))
  return new Command('kafka-consumer-perf-test')
    .version(KAFKA_VERSION, '--version')
    .configureOutput({ writeOut: (text) => process[text.startsWith(KAFKA_VERSION) ? 'stdout' : 'stderr'].write(text) })
    .description('Read records as a member of a group, and measure the throughput.')
    .requiredOption('--bootstrap-server <host:port>', 'brokers to connect to')
    .addOption(new Option('--topic <topic>', 'the topic').conflicts('include'))
    .option('--include <pattern>', 'all topics whose names match')
    .addOption(count('--num-records <count>', 'the number of records to read').conflicts('messages'))
    .addOption(count('--messages <count>', 'deprecated name of --num-records'))
    .option('--group <group>', 'the consumer group; defaults to a new one')
    .option('--from-latest', 'start at the latest offset if the group has no committed offset')
    .addOption(count('--fetch-size <bytes>', 'the bytes to fetch per partition and request').default(MEGABYTE))
    .addOption(count('--socket-buffer-size <bytes>', 'ignored; the operating system sizes the buffer'))
    .addOption(count('--timeout <ms>', 'exit if no record arrives for this long').default(10_000))
    .option('--date-format <pattern>', "in the syntax of Java's SimpleDateFormat", 'yyyy-MM-dd HH:mm:ss:SSS')
    .option('--hide-header', 'omit the column names')
    .option('--show-detailed-stats', 'print a line for each interval, and no summary')
    .addOption(count('--reporting-interval <ms>', 'the length of an interval').default(5_000))
    .option('--print-metrics', "print the client's metrics at the end")
    .option('--command-property <name=value>', 'a consumer setting', collectValues)
    .option('--command-config <file>', 'a client properties file')
    .addOption(new Option('--consumer.config <file>', 'deprecated name of --command-config').conflicts('commandConfig'))
    .action(run)
}

/** The totals at a point in time. */
interface Reading {
  readonly atMs: number
  readonly records: number
  readonly bytes: number
  readonly joiningMs: number
}

async function run(flags: Flags): Promise<void> {
  const { showDetailedStats, timeout: idleMs } = flags
  const topics = flags.include === undefined ? flags.topic : topicPattern([flags.include])
  const records = flags.numRecords ?? flags.messages
  if (topics === undefined) throw new UsageError('give one of --topic and --include')
  if (records === undefined) throw new UsageError('--num-records is missing')
  const dateFormat = localDateFormat(flags.dateFormat)
  if (flags.messages !== undefined) print('--messages is deprecated: use --num-records')
  if (flags['consumer.config'] !== undefined) print('--consumer.config is deprecated: use --command-config')
  if (!flags.hideHeader) print(`${showDetailedStats ? 'time, threadId' : 'start.time, end.time'}, ${COLUMNS}`)
  await withPerfClient(settingsOf(flags), async (client, settings) => {
    if (flags.printMetrics) client.metrics()
    const progress = new Progress()
    let joiningMs = 0
    const read = (): Reading => ({ atMs: Date.now(), records: progress.records, bytes: progress.bytes, joiningMs })
    const start = read()
    let reported = start
    const onAssigned = () => {
      joiningMs ||= Date.now() - start.atMs
    }
    const onBatch = () => {
      if (!showDetailedStats || Date.now() - reported.atMs < flags.reportingInterval) return
      const now = read()
      print(`${dateFormat.format(now.atMs)}, 0, ${figures(reported, now)}`)
      reported = now
    }
    const consumer = client.consumer({ ...settings.consumer, topics, onAssigned })
    await untilStopped((stop) => consumeLoad(consumer, { records, idleMs, progress, stop, onBatch }))
    const end = read()
    if (end.records < records)
      print(`WARNING: fewer records than expected: none came for ${idleMs} ms, which --timeout sets.`)
    const times = [start, end].map(({ atMs }) => dateFormat.format(atMs))
    if (!showDetailedStats) print(`${times.join(', ')}, ${figures(start, end)}`)
    if (flags.printMetrics) process.stdout.write(metricsText(client.metrics(), settings.client['client.id']))
  })
}

function settingsOf(flags: Flags) {
  return {
    bootstrapServer: flags.bootstrapServer,
    file: flags.commandConfig ?? flags['consumer.config'],
    properties: flags.commandProperty,
    defaults: { 'client.id': 'perf-consumer-client', 'check.crcs': 'false' },
    overrides: {
      'group.id': flags.group ?? `perf-consumer-${randomInt(100_000)}`,
      'auto.offset.reset': flags.fromLatest ? 'latest' : 'earliest',
      'max.partition.fetch.bytes': String(flags.fetchSize),
    },
  }
}

/**
 * Formats the statistics columns of an output line. The megabyte and record counts are totals for the whole run, and
 * the rates cover the time since `before`.
 */
function figures(before: Reading, now: Reading): string {
  const [megabytes, records] = [(now.bytes - before.bytes) / MEGABYTE, now.records - before.records]
  const [elapsedMs, joiningMs] = [now.atMs - before.atMs, now.joiningMs - before.joiningMs]
  const rate = (amount: number, ms: number) => ((amount * 1_000) / Math.max(ms, 1)).toFixed(4)
  const fetchingMs = elapsedMs - joiningMs
  return [
    ...[(now.bytes / MEGABYTE).toFixed(4), rate(megabytes, elapsedMs), now.records, rate(records, elapsedMs)],
    ...[joiningMs, fetchingMs, rate(megabytes, fetchingMs), rate(records, fetchingMs)],
  ].join(', ')
}
