import type { Client, Consumer, TopicPartition } from '@ottla/client'
import { UsageError } from '../errors/report.ts'
import { countText } from '../output/amounts.ts'
import { printFlushed, survivingClosedPipe } from '../output/print-text.ts'
import { Progress } from '../output/progress.ts'
import { canShowStatus, withStatus } from '../output/status-line.ts'
import { countRecords } from './planned-reader.ts'
import type { RangeOptions } from './read-plan.ts'
import type { RecordPrinter } from './record-printer.ts'
import type { Select } from './record-selection.ts'
import { rangeOf } from './start-position.ts'
import { WAITING } from './waiting.ts'

const POLL_MS = 200
const POLL_RECORDS_MAX = 2_000

export interface GroupOptions extends RangeOptions {
  readonly group: string
  readonly exitAtEnd?: boolean
  readonly progress: boolean
}

export interface GroupReading {
  readonly topics: readonly string[] | RegExp
  readonly select: Select
  readonly printer: RecordPrinter
  readonly stop: AbortSignal
}

/** Reads as a member of a consumer group. A record is committed only after it was printed or filtered out. */
export async function consumeInGroup(client: Client, options: GroupOptions, reading: GroupReading): Promise<void> {
  const { select, printer, stop } = reading
  let ends: Map<string, number> | undefined
  const consumer: Consumer = client.consumer({
    groupId: options.group,
    topics: reading.topics,
    autoOffsetReset: resetOf(options.from),
    isolationLevel: options.isolation === 'read-committed' ? 'read_committed' : 'read_uncommitted',
    allowAutoCreateTopics: false,
    onAssigned: async (partitions) => {
      const latest = options.exitAtEnd
        ? await client.admin.partitions.offsetsAt(partitions, 'latest', options.isolation)
        : []
      ends = new Map([...(ends ?? []), ...latest.map((end, index) => [nameOf(partitions[index]!), end] as const)])
    },
  })
  const progress = new Progress()
  let lag: number | undefined
  const status = () => {
    if (!printer.isAtLineStart) return undefined
    if (ends === undefined) return `joining ${options.group} ...`
    return lag === 0 ? `${WAITING}  ${progress.text()}` : `${progress.text()}  lag ${countText(lag ?? 0)}`
  }
  const isLagShown = options.progress && canShowStatus()
  const read = async () => {
    while (!stop.aborted && printer.room > 0) {
      // Polls no more records than may be printed, because every polled record gets committed.
      const records = await consumer.poll({ timeoutMs: POLL_MS, recordsMax: Math.min(printer.room, POLL_RECORDS_MAX) })
      countRecords(progress, records)
      await printer.print(await select(records), printFlushed)
      if (options.exitAtEnd && ends !== undefined && (await isAtEnd(consumer, ends))) break
      if (isLagShown) lag = await consumer.lag().catch(() => lag)
    }
    if (consumer.assigned.length > 0) await consumer.commit()
  }
  // The consumer must close cleanly: a member that exits without leaving keeps its partitions until its session
  // expires.
  await survivingClosedPipe(() =>
    withStatus(options.progress ? status : undefined, read).finally(() => consumer.close({ timeoutMs: 0 })),
  )
}

function resetOf(from: string): 'earliest' | 'latest' {
  const range = rangeOf(from)
  if (typeof range.from === 'string' && range.until === undefined) return range.from
  throw new UsageError(
    'with --group, --from is earliest or latest, and applies only if the group has no offset; ottla groups ' +
      'reset-offsets moves a group',
  )
}

async function isAtEnd(consumer: Consumer, ends: ReadonlyMap<string, number>): Promise<boolean> {
  for (const partition of consumer.assigned) {
    const end = ends.get(nameOf(partition))
    if (end === undefined || (await consumer.position(partition)) < end) return false
  }
  return true
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}
