import type { Client, ConsumedRecord, ReadOptions } from '@ottla/client'
import { describeVerdict, identityOf, LostPositionError } from '@ottla/client/parts'
import type { Outage } from '../connection/outage.ts'
import { printNotice } from '../output/status-line.ts'

export interface ReadPartitionOptions extends Omit<ReadOptions, 'from' | 'until'> {
  readonly from: number
  /** The exclusive end offset. Without it, reading continues until stopped. */
  readonly until?: number
  readonly outage: Outage
}

/**
 * Yields the records of a partition in the batches that the broker returns. After an outage, resumes after the last
 * record yielded. It reports records that were deleted before they were read, and throws if the log was truncated or
 * the topic was created again.
 */
export async function* readPartition(client: Client, options: ReadPartitionOptions): AsyncGenerator<ConsumedRecord[]> {
  const { outage, from, ...rest } = options
  let position = { offset: from, topicId: identityOf(client, rest.topic).topicId }
  const open = () => {
    const reader = client.read({ ...rest, from: position.offset, topicId: position.topicId })
    return { reader, batches: reader.batches() }
  }
  let reading = open()
  const readNext = async (): Promise<IteratorResult<ConsumedRecord[]>> => {
    try {
      return await reading.batches.next()
    } catch (error) {
      const verdict = error instanceof LostPositionError && error.verdict.kind === 'overtaken' && error.verdict
      if (verdict) position = { offset: verdict.next.offset, topicId: verdict.next.topicId }
      // A generator that has thrown reports `done` on the next call, so the read must be reopened.
      reading = open()
      if (!verdict) throw error
      printNotice(describeVerdict(verdict))
      return readNext()
    }
  }
  for (;;) {
    const { done, value: records } = await outage.retry(readNext)
    if (done || records === undefined) return
    position = { offset: records.at(-1)!.offset + 1, topicId: reading.reader.position?.topicId }
    yield records
  }
}
