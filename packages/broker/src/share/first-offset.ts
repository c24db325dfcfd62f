import { resetDurationMs } from '@ottla/broker-config'
import { KafkaError } from '@ottla/protocol'
import { ListOffsetsTimestamp } from '../replica/local-replicas.ts'
import type { PartitionId, Replicas } from '../replica/replicas.ts'

/**
 * Returns the initial start offset of a share partition, according to `share.auto.offset.reset`. Rejects with a
 * `KafkaError`.
 */
export async function firstOffsetOf(
  replicas: Pick<Replicas, 'listOffsets'>,
  partition: PartitionId & { readonly currentLeaderEpoch: number },
  { reset, nowMs }: { readonly reset: string; readonly nowMs: number },
): Promise<number> {
  const offsetAt = async (timestampMs: number) => {
    const [found] = await replicas.listOffsets([{ ...partition, timestampMs, isolation: 'read-uncommitted' }])
    if (found.errorName !== 'NONE') throw new KafkaError(found.errorName)
    return found.offset
  }
  if (reset === 'earliest') return offsetAt(ListOffsetsTimestamp.EARLIEST)
  // Get the latest offset first, so that a record that arrives during the timestamp search is not skipped.
  const latest = await offsetAt(ListOffsetsTimestamp.LATEST)
  const durationMs = resetDurationMs(reset)
  const offset = durationMs === undefined ? -1 : await offsetAt(Math.max(0, nowMs - durationMs))
  return offset === -1 ? latest : offset
}
