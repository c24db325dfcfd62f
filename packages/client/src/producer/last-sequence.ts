import { KafkaError } from '@ottla/protocol'
import { describeProducersApi } from '@ottla/protocol/messages'
import type { Connection } from '../connection/connection.ts'
import { describeCode } from '../errors.ts'
import type { PartitionQueue } from './batching/partition-queue.ts'
import type { Identity } from './identity.ts'

/**
 * Returns the last sequence number that the leader has from a producer, or `undefined` if it has none. A restarted
 * broker remembers only each producer's last batch, and rejects a retry of an earlier one with
 * OUT_OF_ORDER_SEQUENCE_NUMBER. The last sequence shows whether such a batch was written.
 */
export async function lastSequenceOf(
  connection: Connection,
  queue: PartitionQueue,
  identity: Identity,
): Promise<number | undefined> {
  const response = await connection.send(describeProducersApi, {
    topics: [{ name: queue.topic, partitionIndexes: [queue.partition] }],
  })
  const partition = response.topics[0]?.partitions[0]
  if (partition === undefined)
    throw new KafkaError('UNKNOWN_SERVER_ERROR', `the DescribeProducers response has no result for ${queue.name}`)
  const error = describeCode(partition.errorCode, `producers of ${queue.name}`)
  if (error !== undefined) throw error
  const state = partition.activeProducers.find(
    ({ producerId, producerEpoch }) => producerId === identity.producerId && producerEpoch === identity.producerEpoch,
  )
  return state === undefined || state.lastSequence < 0 ? undefined : state.lastSequence
}
