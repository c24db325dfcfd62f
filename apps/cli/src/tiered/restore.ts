import {
  adoptTopic,
  countPartitions,
  describeLosses,
  planTopic,
  type RestoreOptions as RestoreChoices,
  reportLosses,
  restoredConfigs,
} from '@ottla/operations/restore'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, printRows } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { printNotice } from '../output/status-line.ts'
import { type ConfirmOptions, isConfirmed } from '../prompts/confirm.ts'
import { type StoreAccess, withStore } from './store-access.ts'

export interface RestoreOptions extends ClusterAccess, StoreAccess, ConfirmOptions, Omit<RestoreChoices, 'onNotice'> {
  readonly topicId?: string
  readonly output: OutputFormat
}

export function onNotice(message: string): void {
  printNotice(printable(message))
}

/**
 * Creates the topic with its old id and with `remote.log.restore.from`. The partition leaders then restore the logs,
 * because only a leader can block clients until its log is ready. This command computes the restore plan only to show
 * and validate it.
 */
export async function restore(topic: string, flags: RestoreOptions): Promise<void> {
  const options = { ...flags, onNotice }
  const { topicId, plans, notes } = await withStore(options, (storage) => planTopic(storage, topic, options.topicId))
  reportLosses(describeLosses(plans), options)
  for (const note of notes) onNotice(`note: ${note}`)
  const partitions = countPartitions(plans, options)
  const configs = restoredConfigs(plans, options)

  const action = `restore ${topic} with ${counted(partitions, 'partition')} and the id ${topicId}`
  if (await isConfirmed(options, options.takeOver ? `${action}, and take its objects from the old cluster` : action)) {
    const isTakenOver = await withClient(options, (client) =>
      adoptTopic(client, { name: topic, topicId, partitions, configs }, plans, options),
    )
    printNotice(
      `restored ${topic}. Records that were not yet in the store are lost, and new records reuse their offsets`,
    )
    if (!isTakenOver) {
      printNotice(
        'until it is taken over, the topic only reads the store and keeps new records on disk. If the old cluster will never run again, repeat this command with --take-over',
      )
    }
  }
  const rows = plans.map(({ partition: { partition }, startOffset, endOffset, segments }) => ({
    topic,
    partition,
    startOffset,
    endOffset,
    segments: segments.length,
  }))
  printRows(rows, ['topic', 'partition', 'startOffset', 'endOffset', 'segments'], options.output)
}
