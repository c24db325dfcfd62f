import type { Client, ConsumedRecord, ReadOptions } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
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
 * record yielded.
 */
export async function* readPartition(client: Client, options: ReadPartitionOptions): AsyncGenerator<ConsumedRecord[]> {
  const { outage, from, ...rest } = options
  let next = from
  const open = () => client.read({ ...rest, from: next }).batches()
  let batches = open()
  for (;;) {
    const { done, value: records } = await outage.retry(async () => {
      try {
        return await batches.next()
      } catch (error) {
        // A generator that has thrown reports `done` on the next call, so the read must be reopened.
        batches = open()
        if (!isOutOfRange(error)) throw error
        next = await offsetAfterGap(client, options, next, error)
        batches = open()
        return batches.next()
      }
    })
    if (done || records === undefined) return
    next = records.at(-1)!.offset + 1
    yield records
  }
}

function isOutOfRange(error: unknown): boolean {
  return error instanceof KafkaError && error.errorName === 'OFFSET_OUT_OF_RANGE'
}

/**
 * Returns the offset to resume from when the next records were deleted, and reports the gap. Throws if the partition
 * ends before the next offset.
 */
async function offsetAfterGap(
  client: Client,
  { topic, partition }: ReadPartitionOptions,
  next: number,
  cause: unknown,
): Promise<number> {
  const { earliest, latest } = await client.admin.partitions.bounds({ topic, partition })
  if (next > latest) {
    const text = `${topic}-${partition} ends at ${latest}, before the next offset ${next}: it was truncated or recreated`
    throw new KafkaError('OFFSET_OUT_OF_RANGE', text, { cause })
  }
  printNotice(`${topic}-${partition}: records ${next} to ${earliest - 1} were deleted before they were read`)
  return earliest
}
