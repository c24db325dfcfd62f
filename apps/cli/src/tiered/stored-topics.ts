import { findStoredTopics } from '@ottla/tiered-storage/recovery'
import { bytesText } from '../output/amounts.ts'
import { type OutputFormat, printData, printRows } from '../output/format.ts'
import { printNotice } from '../output/status-line.ts'
import { type StoreAccess, withStore } from './store-access.ts'

export interface ListOptions extends StoreAccess {
  readonly output: OutputFormat
}

export async function listStoredTopics(options: ListOptions): Promise<void> {
  const topics = await withStore(options, findStoredTopics)
  const rows = topics.map(({ topic, topicId, partitions, storedBytes, lastWriteMs }) => ({
    topic,
    topicId,
    partitions: partitions.size,
    segments: [...partitions.values()].reduce((sum, { length }) => sum + length, 0),
    storedBytes,
    lastWrite: new Date(lastWriteMs).toISOString(),
  }))
  if (options.output !== 'table') return printData(rows, options.output)
  if (rows.length === 0) return printNotice('the store has no topics under this prefix')
  const shown = rows.map((row) => ({ ...row, stored: bytesText(row.storedBytes) }))
  printRows(shown, ['topic', 'topicId', 'partitions', 'segments', 'stored', 'lastWrite'], 'table')
}
