import type { Client, SettingsByOwner } from '@ottla/client'
import type { SimpleDateFormat } from '@ottla/java-compat/dates'
import { UsageError } from '../../errors/report.ts'
import { print } from '../../output/print-text.ts'
import { flagTool } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { ACCESS_FLAGS, serversOf, withToolClient } from '../runner/tool-client.ts'
import { mergedSettings, untilSignal } from '../runner/tool-settings.ts'
import { localDateFormat } from './date-text.ts'
import { MEGABYTE, metricsText } from './perf-client.ts'

const HEADER = 'start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms'
/** The poll timeout, which bounds how long a consumer takes to notice that the record limit is reached. */
const POLL_MS = 100

export const main = flagTool({
  about: 'Read records as members of a share group, and measure the throughput.',
  flags: {
    ...ACCESS_FLAGS,
    'topic <topic>': 'the topic; required',
    'num-records <count>': 'the number of records to read; required',
    'group <group>': 'the share group; perf-share-consumer by default',
    'threads <count>': 'the number of share consumers, each with its own connections; 1 by default',
    'timeout <ms>': 'exit if no record arrives for this long; 10000 by default',
    'fetch-size <bytes>': 'ignored, as in Kafka; a share fetch has no per-partition limit',
    'socket-buffer-size <bytes>': 'ignored; the operating system sizes the buffer',
    'date-format <pattern>': "in the syntax of Java's SimpleDateFormat; yyyy-MM-dd HH:mm:ss:SSS by default",
    'hide-header': 'omit the column names',
    'show-detailed-stats': 'print a line for each interval and consumer',
    'reporting-interval <ms>': 'the length of an interval; 5000 by default',
    'show-consumer-stats': 'print a line for each consumer at the end',
    'print-metrics': "print the clients' metrics at the end",
    'command-property <name=value>': 'a consumer setting; can be repeated',
    'messages <count>': 'deprecated name of --num-records',
    'consumer.config <file>': 'deprecated name of --command-config',
  },
  async run(flags) {
    const [topic, servers] = [flags.required('topic'), serversOf(flags)]
    const recordsMax = countOf(flags, flags.exactlyOne(['num-records', 'messages']), 0)
    const file = flags.atMostOne(['command-config', 'consumer.config']) ?? 'command-config'
    if (flags.has('messages')) print('Warning: --messages is deprecated. Use --num-records instead.')
    if (flags.has('consumer.config')) print('Warning: --consumer.config is deprecated. Use --command-config instead.')
    const settings = new Map([
      ['client.id', 'perf-share-consumer-client'],
      ['check.crcs', 'false'],
      ...mergedSettings(flags, file, 'command-property'),
      ['group.id', flags.text('group') ?? 'perf-share-consumer'],
      ['share.acknowledgement.mode', 'explicit'],
    ])
    const clientId = settings.get('client.id')!
    const count = countOf(flags, 'threads', 1)
    const clientIds = Array.from({ length: count }, (_, index) => (count === 1 ? clientId : `${clientId}-${index + 1}`))
    const load = new Load(flags, topic, recordsMax)
    if (!flags.has('hide-header')) print(HEADER)
    await untilSignal(async (stop) => {
      const readers = await Promise.all(
        clientIds.map((id, index) =>
          withToolClient({ servers, stop, settings: new Map([...settings, ['client.id', id]]) }, (client, sorted) =>
            load.read(client, sorted, index + 1, stop),
          ),
        ),
      )
      for (const [index, { own }] of flags.has('show-consumer-stats') ? readers.entries() : []) {
        print(`Share consumer ${index + 1} having client id ${clientIds[index]} consumption metrics- ${load.line(own)}`)
      }
      load.printSummary(stop)
      if (!flags.has('print-metrics')) return
      for (const [index, { metrics }] of readers.entries()) process.stdout.write(metricsText(metrics, clientIds[index]))
    })
  },
})

function countOf(flags: Flags, name: string, byDefault: number): number {
  const count = flags.integer(name) ?? byDefault
  if (count < 1) throw new UsageError(`--${name} must be at least 1`)
  return count
}

/** The records and bytes read in a time span. */
interface Amount {
  readonly startMs: number
  endMs: number
  records: number
  bytes: number
}

const nothing = (): Amount => ({ startMs: Date.now(), endMs: Date.now(), records: 0, bytes: 0 })

class Load {
  readonly #flags: Flags
  readonly #dateFormat: SimpleDateFormat
  readonly #topic: string
  readonly #recordsMax: number
  readonly #idleMsMax: number
  readonly #intervalMs: number
  readonly #total = nothing()

  constructor(flags: Flags, topic: string, recordsMax: number) {
    this.#flags = flags
    this.#dateFormat = localDateFormat(flags.text('date-format') ?? 'yyyy-MM-dd HH:mm:ss:SSS')
    this.#topic = topic
    this.#recordsMax = recordsMax
    this.#idleMsMax = countOf(flags, 'timeout', 10_000)
    this.#intervalMs = countOf(flags, 'reporting-interval', 5_000)
  }

  /** Runs one share consumer. Records that are polled beyond the record limit are not acknowledged as accepted. */
  async read(client: Client, sorted: SettingsByOwner, number: number, stop: AbortSignal) {
    if (this.#flags.has('print-metrics')) client.metrics()
    const consumer = client.shareConsumer({ ...sorted.shareConsumer, topics: [this.#topic] })
    const [total, own] = [this.#total, nothing()]
    let interval = nothing()
    while (total.records < this.#recordsMax && Date.now() - total.endMs < this.#idleMsMax && !stop.aborted) {
      const records = (await consumer.poll({ timeoutMs: POLL_MS })).slice(0, this.#recordsMax - total.records)
      if (records.length === 0) continue
      let bytes = 0
      for (const record of records) {
        bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
        record.accept()
      }
      for (const amount of [total, own, interval]) {
        amount.records += records.length
        amount.bytes += bytes
        amount.endMs = Date.now()
      }
      if (!this.#flags.has('show-detailed-stats') || interval.endMs - interval.startMs < this.#intervalMs) continue
      print(`${this.line(interval, own)} for share consumer ${number}`)
      interval = nothing()
    }
    await consumer.commit()
    return { own, metrics: this.#flags.has('print-metrics') ? client.metrics() : [] }
  }

  printSummary(stop: AbortSignal): void {
    if (this.#total.records < this.#recordsMax && !stop.aborted) {
      print(`WARNING: fewer records than expected: none came for ${this.#idleMsMax} ms, which --timeout sets.`)
    }
    print(this.line(this.#total))
  }

  /**
   * Formats an output line. The rates are calculated from `span`, and the megabyte and record counts come from
   * `totals`.
   */
  line(span: Amount, totals: Amount = span): string {
    const elapsedMs = span.endMs - span.startMs
    const rate = (amount: number) => ((amount * 1_000) / Math.max(elapsedMs, 1)).toFixed(4)
    const times = [span.startMs, span.endMs].map((ms) => this.#dateFormat.format(ms))
    const megabytes = (totals.bytes / MEGABYTE).toFixed(4)
    return [...times, megabytes, rate(span.bytes / MEGABYTE), rate(span.records), totals.records, elapsedMs].join(', ')
  }
}
