import { untilStopped } from '@ottla/app-kit/stop-signal'
import type { Client } from '@ottla/client'
import { withClient } from '../connection/cluster-access.ts'
import { outageClientOptions } from '../connection/outage.ts'
import { UsageError } from '../errors/report.ts'
import { counted } from '../output/amounts.ts'
import { printText } from '../output/print-text.ts'
import { printNotice, withStatus } from '../output/status-line.ts'
import { consumeInGroup, type GroupReading } from './consume-in-group.ts'
import { checkShareOptions, consumeShared, type ShareOptions } from './consume-shared.ts'
import { needsOrigin } from './format-string.ts'
import { PlannedReader } from './planned-reader.ts'
import {
  chosenPartitions,
  chosenTopics,
  noTopicMatches,
  planReads,
  type RangeOptions,
  topicPattern,
  wantedRange,
} from './read-plan.ts'
import { type PrintOptions, RecordPrinter } from './record-printer.ts'
import { isSelective, type SelectionOptions, withSelection } from './record-selection.ts'
import type { PositionRange } from './start-position.ts'
import { announceWaiting, READING, WAITING, WAITING_AT_END } from './waiting.ts'

export interface ConsumeOptions extends Omit<RangeOptions, 'from'>, SelectionOptions, PrintOptions, ShareOptions {
  /** `null` if the user gave no start position. */
  readonly from: string | null
  readonly regex?: boolean
  readonly group?: string
  readonly exitAtEnd?: boolean
  readonly controlRecords?: boolean
  readonly progress: boolean
}

type Settled = ConsumeOptions & RangeOptions

/** Runs `ottla consume`, with or without a group. */
export async function runConsume(names: readonly string[], given: ConsumeOptions): Promise<void> {
  checkShareOptions(given)
  // Starts at the earliest offset if the user gave only an end position, or a search that stops at the end of the log.
  // Starting at the latest offset would find nothing in either case.
  const looksBack = given.until !== undefined || (given.exitAtEnd && isSelective(given))
  const isForPeople = process.stdout.isTTY === true && /^(value|table)$/.test(given.output)
  const options: Settled = { readable: isForPeople, ...given, from: given.from ?? (looksBack ? 'earliest' : 'latest') }
  const range = wantedRange(options, options.exitAtEnd === true)
  const topics = options.regex ? topicPattern(names) : names
  const printer = new RecordPrinter(options, options.regex === true || names.length > 1)
  const includeOrigin = needsOrigin(options.format ?? '')
  if (includeOrigin && (options.group ?? options.shareGroup) !== undefined) {
    throw new UsageError('--format: %e, %x, %y, %a, %[, %| and %] cannot be used with --group or --share-group')
  }
  const consume = async (client: Client, reading: GroupReading) => {
    const found = await chosenTopics(client, topics)
    if (found.length === 0 && range.until !== undefined) throw noTopicMatches(names)
    if (found.length === 0) printNotice(`no topic matches ${names.join(' or ')} yet`)
    const { group, shareGroup } = options
    const isAtEnd = options.from === 'latest' && (group ?? shareGroup) === undefined
    if (range.until === undefined && options.progress) announceWaiting(isAtEnd ? WAITING_AT_END : READING)
    if (shareGroup !== undefined) return consumeShared(client, shareGroup, options, reading)
    if (group !== undefined) return consumeInGroup(client, { ...options, group }, reading)
    const plan = await planReads(client, chosenPartitions(found, options.partition), range, options.isolation)
    const reader = new PlannedReader(client, plan, {
      isolation: options.isolation,
      isBounded: range.until !== undefined,
      includeControl: options.controlRecords === true,
      includeOrigin,
      stop: reading.stop,
      discover: async () => chosenPartitions(await chosenTopics(client, topics), options.partition),
    })
    await printAll(reader, options, reading)
    // An empty result may be a mistake in the arguments, so the message describes what was searched.
    if (printer.count === 0 && range.until !== undefined) {
      printNotice(`no records: ${whyNone(names, options, range, reader.progress.records)}`)
    }
  }
  await withSelection(options, (select) =>
    withClient(
      options,
      (client) => untilStopped((stop) => consume(client, { topics, select, printer, stop })),
      outageClientOptions,
    ),
  )
}

function printAll(reader: PlannedReader, options: Settled, { select, printer }: GroupReading): Promise<void> {
  const status = () => {
    if (!printer.isAtLineStart) return undefined
    if (options.from === 'latest' && reader.progress.records === 0) return WAITING_AT_END
    const found = isSelective(options) ? `  ${printer.count} found` : ''
    return reader.isWaiting ? `${WAITING}  ${reader.status()}${found}` : reader.status() + found
  }
  return withStatus(options.progress ? status : undefined, () =>
    reader.run(async (records) => {
      await printer.print(await select(records), printText)
      if (printer.room === 0) reader.end()
    }),
  )
}

function whyNone(names: readonly string[], options: Settled, range: PositionRange, readCount: number): string {
  const { from, partition } = options
  if (readCount > 0) return `${counted(readCount, 'record')} read, and none matches`
  const where = names.flatMap((topic) => partition?.map((number) => `${topic}-${number}`) ?? [topic]).join(', ')
  if (range.from === 'latest')
    return `--from latest starts after the last record; --from earliest reads all of ${where}`
  if (range.until !== 'latest') return `${where} has none in this range`
  return range.from === 'earliest' ? `${where} has none` : `${where} has none from ${from} on`
}
