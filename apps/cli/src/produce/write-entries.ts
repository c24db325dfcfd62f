import { untilStopped } from '@ottla/app-kit/stop-signal'
import type { Client } from '@ottla/client'
import { isUnknownTopic } from '@ottla/operations'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { LastWarning } from '../connection/last-warning.ts'
import { Outage, outageClientOptions } from '../connection/outage.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { Progress } from '../output/progress.ts'
import { printNotice, withStatus } from '../output/status-line.ts'
import { type Entries, paced, repartitioned, repeated } from './entry-flow.ts'
import { RecordWriter, sizeOf, type WriterOptions } from './record-writer.ts'

/** The options that `produce` and `import` share. */
export interface WriteOptions extends ClusterAccess, Pick<WriterOptions, 'acks' | 'compression' | 'batchSize'> {
  readonly rate?: number
  readonly repeat?: number
  readonly repartition?: boolean
  readonly progress: boolean
  readonly output: OutputFormat
}

export interface Signals {
  readonly stop: AbortSignal
  /** Aborted when a record could not be written. */
  readonly failed: AbortSignal
}

export interface EntrySource {
  readonly entries: (signals: Signals, client: Client) => Entries
  /** Returns the fraction of the input that has been read. Absent if the size is unknown. */
  readonly fraction?: () => number
}

/** How long to keep retrying during a broker outage. It matches the producer's default `delivery.timeout.ms`. */
const OUTAGE_MS_MAX = 120_000
/** How long after a stop signal to wait before reporting that records are still in flight. */
const STOP_NOTICE_MS = 1_000

/** Writes a source's records to a topic and reports the count. Returns whether a signal stopped it. */
export function writeEntries(topic: string, options: WriteOptions, source: EntrySource): Promise<boolean> {
  const warnings = new LastWarning()
  const write = async (client: Client) => {
    const { acks, compression, batchSize } = options
    const outage = new Outage({ limitMs: (error) => (isUnknownTopic(error) ? 0 : OUTAGE_MS_MAX) })
    const writer = new RecordWriter(client, topic, { acks, compression, batchSize, outage, warnings })
    const progress = new Progress()
    const status = () => progress.text(options.repeat === undefined ? source.fraction?.() : undefined)
    try {
      return await untilStopped(async (stop) => {
        const signals = { stop, failed: writer.failed }
        const entries = shaped(source.entries(signals, client), options, signals)
        await withStatus(options.progress ? status : undefined, () => writeAll(writer, entries, progress, stop))
        return stop.aborted
      })
    } finally {
      // The count is also printed on failure, since the user needs it to resume.
      printNotice(`${counted(writer.writtenCount, 'record')} written to ${topic}${notWritten(writer)}`)
      printData({ topic, records: writer.writtenCount }, options.output)
    }
  }
  return withClient(options, write, { ...outageClientOptions, logger: warnings })
}

function shaped(source: Entries, { repartition, repeat, rate }: WriteOptions, { stop, failed }: Signals): Entries {
  const end = AbortSignal.any([stop, failed])
  const placed = repartition ? repartitioned(source) : source
  const all = repeat === undefined ? placed : repeated(placed, repeat, end)
  return rate === undefined ? all : paced(all, rate, end, ({ line }) => printNotice(`stopped before line ${line}`))
}

async function writeAll(writer: RecordWriter, source: Entries, progress: Progress, stop: AbortSignal): Promise<void> {
  const endNotice = noticeWhenStopped(writer, stop)
  try {
    for await (const entries of source) {
      await writer.write(entries)
      progress.records += entries.length
      for (const { record } of entries) progress.bytes += sizeOf(record)
    }
  } finally {
    // Also flushes after an invalid line, so that the lines before it are written.
    await writer.flush().finally(endNotice)
  }
}

/** The maximum number of line ranges to list in a message. */
const RANGES_MAX = 10

/** After a stop signal, reports how many records are still in flight. Returns a function that cancels the notice. */
function noticeWhenStopped(writer: RecordWriter, stop: AbortSignal): () => void {
  let timer: NodeJS.Timeout | undefined
  const notify = () => {
    const { writtenCount, waitingLines } = writer
    const waiting = waitingLines.length
    if (waiting === 0) return
    printNotice(
      `${counted(writtenCount, 'record')} written, ${waiting} not yet; press Ctrl-C again to exit without them`,
    )
  }
  const onStop = () => {
    timer = setTimeout(notify, STOP_NOTICE_MS)
  }
  stop.addEventListener('abort', onStop, { once: true })
  return () => {
    stop.removeEventListener('abort', onStop)
    clearTimeout(timer)
  }
}

/** Formats the lines that were read but not written, so that the user can resend them. */
function notWritten({ waitingLines: lines }: RecordWriter): string {
  if (lines.length === 0) return ''
  const ranges: { first: number; last: number }[] = []
  for (const line of new Set(lines)) {
    const range = ranges.at(-1)
    if (range !== undefined && line === range.last + 1) range.last = line
    else ranges.push({ first: line, last: line })
  }
  const named = ranges
    .slice(0, RANGES_MAX)
    .map(({ first, last }) => (first === last ? `${first}` : `${first} to ${last}`))
  const more = ranges.length > RANGES_MAX ? ' and others' : ''
  return `, and not these lines: ${named.join(', ')}${more}`
}
