import type { Client, ConsumedRecord, ReadOptions } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import type { Outage } from '../connection/outage.ts'
import { tell } from '../output/status-line.ts'

export interface ReadPartitionOptions extends Omit<ReadOptions, 'from' | 'until'> {
  readonly from: number
  /** Ends before this offset; without it reading goes on until it is stopped. */
  readonly until?: number
  readonly outage: Outage
}

/**
 * Records of a partition, as many at a time as the broker gives. After an outage it goes on behind the last record that it
 * gave, however long that was.
 */
export async function* readPartition(client: Client, options: ReadPartitionOptions): AsyncGenerator<ConsumedRecord[]> {
  const { outage, from, ...rest } = options
  let next = from
  const open = () => client.read({ ...rest, from: next }).batches()
  let batches = open()
  for (;;) {
    const { done, value: records } = await outage.outlast(async () => {
      try {
        return await batches.next()
      } catch (error) {
        // One that has failed says that it is done, when it is asked again.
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

/** Where to go on when the next record is gone, which is told. Throws where the partition ends before it. */
async function offsetAfterGap(
  client: Client,
  { topic, partition }: ReadPartitionOptions,
  next: number,
  cause: unknown,
): Promise<number> {
  const { earliest, latest } = await client.admin.partitions.bounds({ topic, partition })
  if (next > latest) {
    const text = `${topic}-${partition} ends at ${latest}, where ${next} comes next: it has been cut, or made anew`
    throw new KafkaError('OFFSET_OUT_OF_RANGE', text, { cause })
  }
  tell(`${topic}-${partition}: records ${next} to ${earliest - 1} were deleted before they were read`)
  return earliest
}
