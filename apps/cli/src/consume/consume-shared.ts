import type { Client, ShareConsumer } from '@ottla/client'
import { shareOffsets } from '@ottla/operations'
import { UsageError } from '../errors/report.ts'
import { printFlushed, survivingClosedPipe } from '../output/print-text.ts'
import { Progress } from '../output/progress.ts'
import { withStatus } from '../output/status-line.ts'
import type { GroupReading } from './consume-in-group.ts'
import { countRecords } from './planned-reader.ts'
import { WAITING } from './waiting.ts'

const POLL_MS = 200
const POLL_RECORDS_MAX = 500

export interface ShareOptions {
  readonly shareGroup?: string
  readonly acknowledge?: 'accept' | 'release' | 'reject'
}

/** Rejects flags that do not apply to a share group, before connecting. */
export function checkShareOptions(options: ShareOptions & { readonly from: string | null }): void {
  const { shareGroup, acknowledge, from } = options
  if (shareGroup === undefined && acknowledge !== undefined) throw new UsageError('--acknowledge needs --share-group')
  if (shareGroup === undefined || from === null) return
  throw new UsageError(
    '--from cannot be used with --share-group, because the group decides where it begins; ' +
      'ottla groups reset-offsets GROUP --share --topic TOPIC --to-earliest --execute moves it',
  )
}

/** Reads as a member of a share group, and acknowledges a record only after it was printed. */
export async function consumeShared(
  client: Client,
  groupId: string,
  options: ShareOptions & { readonly max?: number; readonly exitAtEnd?: boolean; readonly progress: boolean },
  { topics, select, printer, stop }: GroupReading,
): Promise<void> {
  const { acknowledge = 'accept', max } = options
  const consumer: ShareConsumer = client.shareConsumer({
    groupId,
    topics: topics as readonly string[],
    shareAcknowledgementMode: 'explicit',
    allowAutoCreateTopics: false,
    // Acquire no more records than will be printed, because acquiring a record uses up one of its delivery attempts.
    ...(max !== undefined && { shareAcquireMode: 'record_limit', maxPollRecords: Math.min(max, POLL_RECORDS_MAX) }),
  })
  const progress = new Progress()
  let isIdle = false
  const status = () => {
    if (!printer.isAtLineStart) return undefined
    if (consumer.assigned.length === 0) return `joining ${groupId} ...`
    return isIdle ? `${WAITING}  ${progress.text()}` : progress.text()
  }
  const read = async () => {
    while (!stop.aborted && printer.room > 0) {
      const records = await consumer.poll({ timeoutMs: POLL_MS, recordsMax: Math.min(printer.room, POLL_RECORDS_MAX) })
      isIdle = records.length === 0
      countRecords(progress, records)
      await printer.print(await select(records), printFlushed)
      for (const record of records) record[acknowledge]()
      if (options.exitAtEnd && records.length === 0 && (await isDrained(client, groupId, consumer))) break
    }
    await consumer.commit()
  }
  await survivingClosedPipe(() =>
    withStatus(options.progress ? status : undefined, read).finally(() => consumer.close()),
  )
}

/** Whether the share group has no lag on any of this member's partitions. */
async function isDrained(client: Client, groupId: string, { assigned }: ShareConsumer): Promise<boolean> {
  if (assigned.length === 0) return false
  const offsets = await shareOffsets(client, groupId)
  return assigned.every(({ topic, partition }) =>
    offsets.some((one) => one.topic === topic && one.partition === partition && one.lag === 0),
  )
}
