import type { TopicImage } from '@ottla/metadata'
import { errorCodes, KafkaError } from '@ottla/protocol'
import { produceApi } from '@ottla/protocol/messages'
import type { Replicas } from '../replica/replicas.ts'
import type { OtherBrokers } from './other-brokers.ts'

interface AppendParts {
  readonly brokerId: number
  readonly replicas: Pick<Replicas, 'produce'>
  readonly others: Pick<OtherBrokers, 'ask'>
}

const REQUEST = { acks: -1, timeoutMs: 10_000 } as const

/**
 * Appends a batch that this broker created, with acks=all, on whichever broker leads the partition, and returns
 * its base offset. Rejects with a `KafkaError`.
 */
export async function appendToLeader(
  { brokerId, replicas, others }: AppendParts,
  { id: topicId, name, partitions }: TopicImage,
  partition: number,
  records: Uint8Array,
): Promise<number> {
  const { leader } = partitions[partition]!
  if (leader === brokerId) {
    const [result] = await replicas.produce({ ...REQUEST, partitions: [{ topicId, partition, records }] })
    if (result!.errorName !== 'NONE') throw new KafkaError(result!.errorName)
    return result!.baseOffset
  }
  const topicData = [{ name, topicId, partitionData: [{ index: partition, records }] }]
  const { responses } = await others.ask(leader, produceApi, { ...REQUEST, transactionalId: null, topicData })
  const response = responses[0]?.partitionResponses[0]
  const error = KafkaError.fromCode(response?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR)
  if (error !== undefined) throw error
  return response!.baseOffset
}
