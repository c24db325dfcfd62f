import { untilStopped } from '@ottla/app-kit/stop-signal'
import type { Client } from '@ottla/client'
import { isUnknownTopic } from '@ottla/operations'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { LastWarning } from '../connection/last-warning.ts'
import { Outage, outlasting } from '../connection/outage.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { Progress } from '../output/progress.ts'
import { tell, withStatus } from '../output/status-line.ts'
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
  /** A record could not be written. */
  readonly failed: AbortSignal
}

export interface EntrySource {
  readonly entries: (signals: Signals, client: Client) => Entries
  /** How much of the input is read, where its size is known. */
  readonly fraction?: () => number
}

/** As long as the producer itself goes on trying. */
const OUTAGE_MS_MAX = 120_000
/** How long the last records may take after a signal before that is told. */
const STOP_NOTICE_MS = 1_000

/** Writes the records of a source to a topic, and says how far that came. Gives whether a signal stopped it. */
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
      // Also before an error is told: to go on from there one has to know how far this came.
      tell(`${counted(writer.writtenCount, 'record')} written to ${topic}${notWritten(writer)}`)
      printData({ topic, records: writer.writtenCount }, options.output)
    }
  }
  return withClient(options, write, { ...outlasting, logger: warnings })
}

function shaped(source: Entries, { repartition, repeat, rate }: WriteOptions, { stop, failed }: Signals): Entries {
  const end = AbortSignal.any([stop, failed])
  const placed = repartition ? repartitioned(source) : source
  const all = repeat === undefined ? placed : repeated(placed, repeat, end)
  return rate === undefined ? all : paced(all, rate, end, ({ line }) => tell(`stopped before line ${line}`))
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
    // Also where a line cannot be read: those before it count.
    await writer.flush().finally(endNotice)
  }
}

/** More would only fill the screen. */
const RANGES_MAX = 10

/** A user who wants to leave is told what that waits for. Gives a function that ends this. */
function noticeWhenStopped(writer: RecordWriter, stop: AbortSignal): () => void {
  let timer: NodeJS.Timeout | undefined
  const notify = () => {
    const { writtenCount, waitingLines } = writer
    const waiting = waitingLines.length
    if (waiting === 0) return
    tell(`${counted(writtenCount, 'record')} written, ${waiting} not yet; Ctrl-C again leaves without`)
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

/** Which lines of those that were read are missing, for a user who wants to send them again. */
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
